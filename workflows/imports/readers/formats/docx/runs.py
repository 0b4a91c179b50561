"""The text of a paragraph as it reads once all changes are accepted: of fields their result, in whole words."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from itertools import groupby
from typing import Final

from engine import mended
from workflows.core.richtext.validation import is_safe_link
from workflows.imports.readers.formats.docx.bookmarks import mark_in
from workflows.imports.readers.formats.docx.elements import NONE, Element
from workflows.imports.readers.formats.docx.passages import Odd, Piece, too_long
from workflows.imports.readers.formats.docx.styles import Settings, Styles, settings
from workflows.imports.readers.formats.docx.symbols import UNKNOWN, equation, field_text, form_value, in_font, symbol
from workflows.imports.readers.formats.formatting import Font

GONE: Final = ("del", "moveFrom")
COME: Final = ("ins", "moveTo")
_SIGNS: Final = {"tab": "\t", "ptab": "\t", "br": "\n", "cr": "\n", "noBreakHyphen": "-"}
_OF_THE_LETTER_BEFORE: Final = re.compile("[\u0e30-\u0e3a\u0e47-\u0e4e]*")
_GAP: Final = re.compile(r"[^\S\n]+")
_HYPERLINK: Final = re.compile(r'HYPERLINK +(?:"([^"]+)"|([^\\" ]+))(?: +\\l +"([^"]+)")?', re.IGNORECASE)
_LONGEST_INSTRUCTION: Final = 4_000
_MOST_IN_NOTES: Final = 2_000_000

Aside = tuple[str, Sequence[tuple[Odd, str]]]
"""The text of a footnote or comment, and what it has lost."""


@dataclass(slots=True)
class Gathered:
    """What the runs of a paragraph hold."""

    pieces: list[Piece] = field(default_factory=list)
    runs: list[tuple[str, Settings]] = field(default_factory=list)  # including hidden and struck-out ones
    sizes: Counter[int] = field(default_factory=Counter)  # letters by their size
    odd: list[tuple[Odd, str]] = field(default_factory=list)
    drawings: list[tuple[Element, bool]] = field(default_factory=list)  # each with whether it precedes all text
    has_page_break: bool = False
    is_contents: bool = False
    mark: str = ""


class Runs:
    """Reads the paragraphs of one flow of text in their order: a field may go on through many."""

    def __init__(self, styles: Styles, asides: Mapping[tuple[str, str], Aside], links: Mapping[str, str]) -> None:
        """`asides` has the texts of footnotes and comments, by the name and id of what refers to them."""
        self._styles, self._asides, self._links = styles, asides, links
        self._note_signs = 0
        self._field_link = (0, "")  # how many fields are open while it applies, and its target
        self._form_field: int | None = None  # which field has its value from its form data
        self._fields: list[str] = []  # the instructions of those that are open
        self._unsaid: list[int] = []  # which of them have not come to their result
        self._contents: int | None = None  # which is a table of contents
        self._marks: dict[str, str] = {}  # by the ids of bookmarks that have begun

    def gather(self, element: Element, looks: Settings, into: Gathered, link: str = "") -> None:
        """Add what a paragraph, or anything in it, says."""
        for part in element.shown():
            if part.name in GONE or part.name in COME:
                into.odd.append((Odd.TRACKED, ""))
            if part.name == "r":
                self._run(part, looks, into, link)
            elif part.name == "bookmarkStart":
                self._marks[part.said("id")] = mark_in(part.said("name"))
            elif part.name == "bookmarkEnd":  # paragraphs that are typed before a heading take its start with them
                mark = self._marks.pop(part.said("id"), "")
                into.mark = mark if mark and into.pieces else into.mark
            elif part.name in {"oMath", "oMathPara"}:
                into.pieces.append(Piece(equation(part)))
                into.odd.append((Odd.FORMULA, into.pieces[-1].text))
            elif part.name == "fldSimple" and not part.parts:
                self._add(_without_result(part.said("instr"), into), looks, into, link)
            elif part.name not in {*GONE, "pPr"} and not part["sdtPr"]["showingPlcHdr"].is_on:
                into.is_contents |= part.name == "fldSimple" and _is_contents(part.said("instr"))
                self.gather(part, looks, into, self._target(part) or link)

    def _count(self, signs: int) -> None:
        """Many references to one long note would multiply its text."""
        self._note_signs += signs
        if self._note_signs > _MOST_IN_NOTES:
            raise too_long()

    def _target(self, part: Element) -> str:
        if part.name == "hyperlink" and (target := self._links.get(part.said("id"))):
            return "#".join(filter(None, (target, part.said("anchor"))))
        return _link_in(part.said("instr").lstrip())

    def _run(self, run: Element, looks: Settings, into: Gathered, link: str) -> None:
        if own := run["rPr"]:
            looks = looks | (self._styles[own["rStyle"].said()].run if own["rStyle"] else {}) | settings(own)
        for part in run.parts:
            if part.name in {"fldChar", "instrText"} or (part.name == "sym" and self._unsaid):
                text = self._field(part, into)
            elif self._unsaid or self._form_field is not None or part.name == "rPr":
                continue
            elif part.text:
                text = in_font(part.text, looks.get("rFonts", NONE), is_thai=_is(looks, "cs"))
            else:
                into.has_page_break |= part.name == "lastRenderedPageBreak" or part.said("type") == "page"
                text = _SIGNS.get(part.name) or self._other(part, looks, into)
            self._add(text, looks, into, link or self._field_link[1])
            if part.name.endswith("noteReference") and part.said("customMarkFollows") in {"1", "true"}:
                break

    def _add(self, text: str, looks: Settings, into: Gathered, link: str) -> None:
        if UNKNOWN in text:
            into.odd.append((Odd.SYMBOL, ""))
        if not (text := text.replace(UNKNOWN, "")):
            return
        into.runs.append((text, looks))
        into.is_contents |= self._contents is not None
        if code := _removed(looks):
            into.odd += [(code, text)] if text.strip() else []
            return
        is_underlined = not link and "u" in looks and looks["u"].said() not in {"none", ""}
        if link and not is_safe_link(link := link.strip().replace(" ", "%20")):
            into.odd.append((Odd.LINK, link))
            link = ""
        shift = looks["vertAlign"].said() if "vertAlign" in looks else ""
        bold, italic = _is(looks, "b", "bCs"), _is(looks, "i", "iCs")
        into.pieces.append(Piece(text, bold, italic, is_underlined, shift == "superscript", shift == "subscript", link))
        into.sizes[max(looks.get(name, NONE).number() or 0 for name in ("sz", "szCs"))] += len(text.strip())

    def _field(self, part: Element, into: Gathered) -> str:
        """Follow the steps of a field; returns the value of a form field, or of one that stores no result."""
        step, last = part.said("fldCharType"), len(self._fields) - 1
        text = _without_result(self._fields[last], into) if step == "end" and self._unsaid == [last] else ""
        if step == "begin":
            self._fields.append("")
            self._unsaid.append(last + 1)
            if value := form_value(part["ffData"]):
                self._form_field = last + 1
                return value
        elif self._fields and part.name != "fldChar":
            more = symbol(part) if part.name == "sym" else part.text
            self._fields[last] = (self._fields[last] + more).lstrip()[:_LONGEST_INSTRUCTION]
        elif self._fields:
            if self._unsaid[-1:] == [last]:
                self._unsaid.pop()
            if step == "end":
                self._fields.pop()
                self._contents = None if self._contents == last else self._contents
                self._form_field = None if self._form_field == last else self._form_field
                self._field_link = (0, "") if self._field_link[0] > last else self._field_link
            elif self._contents is None and _is_contents(self._fields[last]):
                self._contents = last
            elif link := _link_in(self._fields[last]):
                self._field_link = last + 1, link
        return text

    def _other(self, part: Element, looks: Settings, into: Gathered) -> str:
        """Collect what is no plain text; returns the sign that stands for it, if any."""
        if sign := part if part.name == "sym" else part["Choice"]["symEx"]:
            return symbol(sign)
        if part.name.endswith("Reference"):
            text, odd = self._asides.get((part.name, part.said("id")), ("", ()))
            if part.name == "commentReference" or not text or _removed(looks):
                into.odd.append((Odd.COMMENT if part.name == "commentReference" else Odd.FOOTNOTE, text))
            else:
                into.pieces.append(Piece("", footnote=text))
                into.odd += odd
                self._count(len(text) + len(odd))
        elif part.name in {"drawing", "pict", "object", "AlternateContent"}:
            if _is(looks, "vanish"):
                into.odd.append((Odd.PICTURE, ""))
            else:
                into.drawings.append((part, not into.sizes.total()))
        return part["rubyBase"].words()


def joined(pieces: Sequence[Piece]) -> list[Piece]:
    """Return each look in one mended piece, with one blank for each gap; Word cuts runs anywhere, also in a letter."""
    whole: list[Piece] = []
    for piece in pieces:
        marks = _OF_THE_LETTER_BEFORE.match(piece.text) if whole and whole[-1].text else None
        is_gap = marks and piece.text.isspace() and whole[-1][3:] == piece[3:]  # a blank shows neither bold nor italics
        cut = len(piece.text) if is_gap else marks.end() if marks else 0
        whole += [whole[-1]._replace(text=piece.text[:cut])] if cut else []
        whole += [piece._replace(text=piece.text[cut:])] if piece.text[cut:] or piece.footnote else []
    found: list[Piece] = []
    for look, same in groupby(whole, lambda one: one._replace(text="")):
        text = _GAP.sub(" ", mended("".join(one.text for one in same)))
        text = text.lstrip() if not found else text.lstrip(" ") if found[-1].text[-1:].isspace() else text
        if text or look.footnote:
            found.append(look._replace(text=text))
    while found and found[-1].text.isspace():
        found.pop()
    return [*found[:-1], found[-1]._replace(text=found[-1].text.rstrip())] if found else []


def font_of(looks: Settings) -> Font:
    """Return the formatting of a run that affects how a table cell is read."""
    return Font(
        is_struck=_is(looks, "strike", "dstrike"),
        is_superscript=looks.get("vertAlign", NONE).said() == "superscript",
        is_invisible=_is(looks, "vanish"),
    )


def _without_result(instruction: str, into: Gathered) -> str:
    text = field_text(instruction[:_LONGEST_INSTRUCTION])
    if instruction.upper().split()[:1] == ["EQ"]:
        into.odd.append((Odd.FORMULA, text))
    return text


def _removed(looks: Settings) -> Odd | None:
    return Odd.HIDDEN_TEXT if _is(looks, "vanish") else Odd.STRUCK if _is(looks, "strike", "dstrike") else None


def _link_in(instruction: str) -> str:
    found = _HYPERLINK.match(instruction)
    return "#".join(filter(None, found.groups())) if found else ""


def _is(looks: Settings, *names: str) -> bool:
    return any(name in looks and looks[name].is_on for name in names)


def _is_contents(instruction: str) -> bool:
    return instruction.upper().split()[:1] == ["TOC"]
