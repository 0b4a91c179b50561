"""The text of a paragraph as it reads once all changes are accepted: of fields their result, in whole words."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from itertools import groupby
from typing import Final

from engine import mended
from workflows.lists.formats.docx.elements import NONE, Element
from workflows.lists.formats.docx.marks import mark_in
from workflows.lists.formats.docx.passages import Odd, Piece
from workflows.lists.formats.docx.styles import Settings, Styles, settings
from workflows.lists.formats.formatting import Font

GONE: Final = ("del", "moveFrom")
COME: Final = ("ins", "moveTo")
_SIGNS: Final = {"tab": "\t", "ptab": "\t", "br": "\n", "cr": "\n", "noBreakHyphen": "-"}
_SYMBOLS: Final = {
    "symbol": {"B3": "≥", "A3": "≤", "B1": "±", "B4": "×", "B0": "°", "B7": "•", "AE": "→", "6D": "μ", "2D": "−"},
    "wingdings": {"FC": "✓", "FB": "✗", "FE": "☑", "A8": "☐", "6F": "☐", "E0": "→", "9F": "•", "A7": "▪"},
    "wingdings 2": {"50": "✓", "4F": "✗", "52": "☑", "A3": "☐"},
}
_PLAIN: Final = "0123456789๐๑๒๓๔๕๖๗๘๙+-−=()n.,"
_SHIFTED: Final = {
    "superscript": (str.maketrans(_PLAIN, "⁰¹²³⁴⁵⁶⁷⁸⁹⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁻⁼⁽⁾ⁿ.,"), "^"),
    "subscript": (str.maketrans(_PLAIN, "₀₁₂₃₄₅₆₇₈₉₀₁₂₃₄₅₆₇₈₉₊₋₋₌₍₎ₙ.,"), "_"),
}
_OF_THE_LETTER_BEFORE: Final = re.compile("[\u0e30-\u0e3a\u0e47-\u0e4e]*")
_GAP: Final = re.compile(r"[^\S\n]+")
_DRAWN: Final = ("blip", "imagedata", "chart", "relIds", "OLEObject")


@dataclass(slots=True)
class Gathered:
    """What the runs of a paragraph hold."""

    pieces: list[Piece] = field(default_factory=list)
    runs: list[tuple[str, Settings]] = field(default_factory=list)  # including hidden and struck-out ones
    sizes: Counter[int] = field(default_factory=Counter)  # letters by their size
    odd: list[tuple[Odd, str]] = field(default_factory=list)
    pictures_after: bool = False  # one follows the text
    boxes: list[Element] = field(default_factory=list)
    is_contents: bool = False
    mark: str = ""


class Runs:
    """Reads the paragraphs of one flow of text in their order: a field may go on through many."""

    def __init__(self, styles: Styles, asides: Mapping[tuple[str, str], str]) -> None:
        """`asides` has the texts of footnotes and comments, by the name and id of what refers to them."""
        self._styles, self._asides = styles, asides
        self._fields: list[str] = []  # the instructions of those that are open
        self._unsaid: list[int] = []  # which of them have not come to their result
        self._contents: int | None = None  # which is a table of contents
        self._marks: dict[str, str] = {}  # by the ids of bookmarks that have begun

    def gather(self, element: Element, looks: Settings, into: Gathered) -> None:
        """Add what a paragraph, or anything in it, says."""
        for part in element.shown():
            if part.name in GONE or part.name in COME:
                into.odd.append((Odd.TRACKED, ""))
            if part.name == "r":
                self._run(part, looks, into)
            elif part.name == "bookmarkStart":
                self._marks[part.said("id")] = mark_in(part.said("name"))
            elif part.name == "bookmarkEnd":  # paragraphs that are typed before a heading take its start with them
                mark = self._marks.pop(part.said("id"), "")
                into.mark = mark if mark and into.pieces else into.mark
            elif part.name in {"oMath", "oMathPara"}:
                into.odd.append((Odd.FORMULA, part.words()))
            elif part.name not in {*GONE, "pPr"} and not part["sdtPr"]["showingPlcHdr"].is_on:
                into.is_contents |= part.name == "fldSimple" and _is_contents(part.said("instr"))
                self.gather(part, looks, into)

    def _run(self, run: Element, looks: Settings, into: Gathered) -> None:
        if own := run["rPr"]:
            looks = looks | (self._styles[own["rStyle"].said()].run if own["rStyle"] else {}) | settings(own)
        texts = []
        for part in run.parts:
            if part.name in {"fldChar", "instrText"}:
                self._field(part)
            elif not self._unsaid:
                texts.append(part.text or _SIGNS.get(part.name) or self._other(part, into))
        if not (text := "".join(texts)):
            return
        into.runs.append((text, looks))
        into.is_contents |= self._contents is not None
        if code := Odd.HIDDEN_TEXT if _is(looks, "vanish") else Odd.STRUCK if _is(looks, "strike", "dstrike") else None:
            into.odd += [(code, text)] if text.strip() else []
            return
        if shifted := _SHIFTED.get(looks.get("vertAlign", NONE).said()):
            signs, mark = shifted
            text = re.sub(r"\S+", lambda w: f"{mark}({w[0]})" if w[0].strip(_PLAIN) else w[0].translate(signs), text)
        into.pieces.append(Piece(text, _is(looks, "b", "bCs"), _is(looks, "i", "iCs")))
        into.sizes[max(looks.get(name, NONE).number() or 0 for name in ("sz", "szCs"))] += len(text.strip())

    def _field(self, part: Element) -> None:
        step, last = part.said("fldCharType"), len(self._fields) - 1
        if step == "begin":
            self._fields.append("")
            self._unsaid.append(last + 1)
        elif self._fields and part.name == "instrText":
            self._fields[last] = (self._fields[last] + part.text).lstrip()[: len("TOC ")]
        elif self._fields:
            if self._unsaid[-1:] == [last]:
                self._unsaid.pop()
            if step == "end":
                self._fields.pop()
                self._contents = None if self._contents == last else self._contents
            elif self._contents is None and _is_contents(self._fields[last]):
                self._contents = last

    def _other(self, part: Element, into: Gathered) -> str:
        """Note what is no plain text; returns the sign that stands for it, if any."""
        if part.name == "sym":
            sign = _SYMBOLS.get(part.said("font").lower(), {}).get(part.said("char")[-2:].upper(), "")
            into.odd += [] if sign else [(Odd.SYMBOL, "")]
            return sign
        if part.name.endswith("Reference"):
            code = Odd.COMMENT if part.name == "commentReference" else Odd.FOOTNOTE
            into.odd.append((code, self._asides.get((part.name, part.said("id")), "")))
        elif part.name in {"drawing", "pict", "object", "AlternateContent"}:
            boxes = list(part.within(("txbxContent",)))
            into.boxes += boxes
            if not boxes or any(one.name in _DRAWN for one in part.within(("txbxContent", *_DRAWN))):
                into.pictures_after |= into.sizes.total() > 0
                into.odd += [] if into.pictures_after else [(Odd.PICTURE, "")]
        elif part.name == "ruby":
            return part["rubyBase"].words()
        return ""


def joined(pieces: Sequence[Piece]) -> list[Piece]:
    """Return each look in one mended piece, with one blank for each gap; Word cuts runs anywhere, also in a letter."""
    whole: list[Piece] = []
    for piece in pieces:
        marks = _OF_THE_LETTER_BEFORE.match(piece.text) if whole else None
        cut = len(piece.text) if whole and piece.text.isspace() else marks.end() if marks else 0
        whole += [whole[-1]._replace(text=piece.text[:cut])] if cut else []
        whole += [piece._replace(text=piece.text[cut:])] if piece.text[cut:] else []
    found: list[Piece] = []
    for look, same in groupby(whole, lambda one: one[1:]):
        text = _GAP.sub(" ", mended("".join(one.text for one in same)))
        if text := text.lstrip() if not found else text.lstrip(" ") if found[-1].text[-1].isspace() else text:
            found.append(Piece(text, *look))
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


def _is(looks: Settings, *names: str) -> bool:
    return any(name in looks and looks[name].is_on for name in names)


def _is_contents(instruction: str) -> bool:
    return instruction.upper().split()[:1] == ["TOC"]
