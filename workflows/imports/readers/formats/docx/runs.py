"""Reads the text of a Word paragraph, with tracked changes accepted and fields replaced by their results.

A run is Word's term for a stretch of text with uniform formatting. A field is an instruction, such as HYPERLINK or TOC,
followed by its stored result. A note reports content that the import changed or lost.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from itertools import groupby
from typing import Final

from saanphaen.engine import mended
from saanphaen.workflows.core.richtext.validation import is_safe_link
from saanphaen.workflows.imports.readers.errors import SizeLimit, too_large
from saanphaen.workflows.imports.readers.formats.docx.bookmarks import mark_in_bookmark
from saanphaen.workflows.imports.readers.formats.docx.elements import MISSING_ELEMENT, XmlElement
from saanphaen.workflows.imports.readers.formats.docx.passages import NoteCode, TextFragment
from saanphaen.workflows.imports.readers.formats.docx.styles import Settings, Styles, properties_by_name
from saanphaen.workflows.imports.readers.formats.docx.symbols import (
    UNKNOWN_SYMBOL,
    decode_symbol_font,
    equation_text,
    field_text,
    form_value,
    symbol_text,
)
from saanphaen.workflows.imports.readers.formats.formatting import Font

DELETION_TAGS: Final = ("del", "moveFrom")
INSERTION_TAGS: Final = ("ins", "moveTo")
_SPECIAL_CHARACTERS: Final = {"tab": "\t", "ptab": "\t", "br": "\n", "cr": "\n", "noBreakHyphen": "-"}
# Thai vowels and tone marks that belong to the preceding letter.
_THAI_TRAILING_MARKS: Final = re.compile("[\u0e30-\u0e3a\u0e47-\u0e4e]*")
_GAP: Final = re.compile(r"[^\S\n]+")
_HYPERLINK: Final = re.compile(r'HYPERLINK +(?:"([^"]+)"|([^\\" ]+))(?: +\\l +"([^"]+)")?', re.IGNORECASE)
_MAX_INSTRUCTION_LENGTH: Final = 4_000
_MAX_FOOTNOTE_CHARACTERS: Final = 2_000_000

Annotation = tuple[str, Sequence[tuple[NoteCode, str]]]
"""The text of a footnote or comment, and notes on what could not be read in it."""


@dataclass(slots=True)
class ParagraphContent:
    """The text, drawings and notes that were collected from the runs of a paragraph."""

    fragments: list[TextFragment] = field(default_factory=list)
    runs: list[tuple[str, Settings]] = field(default_factory=list)  # including hidden and struck-out ones
    sizes: Counter[int] = field(default_factory=Counter)  # the number of characters in each font size
    notes: list[tuple[NoteCode, str]] = field(default_factory=list)
    drawings: list[tuple[XmlElement, bool]] = field(default_factory=list)  # each with whether it precedes all text
    has_page_break: bool = False
    # Whether the paragraph is part of a table of contents.
    is_contents: bool = False
    # The bookmark code that identifies the paragraph, if Saanphaen exported the document.
    mark: str = ""


class RunReader:
    """Reads the paragraphs of one text flow in order, because a field can span many paragraphs."""

    def __init__(
        self, styles: Styles, annotations_by_reference: Mapping[tuple[str, str], Annotation], links: Mapping[str, str]
    ) -> None:
        """Create a reader. Footnotes and comments are keyed by the name and id of their references."""
        self._styles = styles
        self._annotations = annotations_by_reference
        self._links = links
        self._footnote_characters = 0
        self._field_link = (0, "")  # the nesting depth and the target of the open hyperlink field
        self._form_field: int | None = None  # the index of the field whose value comes from its form data
        self._fields: list[str] = []  # the instructions of the open fields
        self._awaiting_result: list[int] = []  # the indexes of the open fields whose result has not begun
        self._toc_field: int | None = None  # the index of the field that is a table of contents
        self._marks: dict[str, str] = {}  # the marks of the open bookmarks, by id

    def collect_content(
        self, element: XmlElement, formatting: Settings, content: ParagraphContent, link: str = ""
    ) -> None:
        """Add the content of a paragraph, or of an element inside it, to `content`."""
        for part in element.visible_children():
            if part.name in DELETION_TAGS or part.name in INSERTION_TAGS:
                content.notes.append((NoteCode.TRACKED, ""))
            if part.name == "r":
                self._read_run(part, formatting, content, link)
            elif part.name == "bookmarkStart":
                self._marks[part.attribute("id")] = mark_in_bookmark(part.attribute("name"))
            # Use the end, because text typed before a heading moves the start.
            elif part.name == "bookmarkEnd":
                mark = self._marks.pop(part.attribute("id"), "")
                content.mark = mark if mark and content.fragments else content.mark
            elif part.name in {"oMath", "oMathPara"}:
                content.fragments.append(TextFragment(equation_text(part)))
                content.notes.append((NoteCode.FORMULA, content.fragments[-1].text))
            elif part.name == "fldSimple" and not part.parts:
                self._add_text(_text_of_resultless_field(part.attribute("instr"), content), formatting, content, link)
            elif part.name not in {*DELETION_TAGS, "pPr"} and not part["sdtPr"]["showingPlcHdr"].is_on:
                content.is_contents |= part.name == "fldSimple" and _is_contents(part.attribute("instr"))
                self.collect_content(part, formatting, content, self._link_target(part) or link)

    def _count_footnote_text(self, length: int) -> None:
        """Enforce the limit on footnote text, because many references to one long note would multiply it."""
        self._footnote_characters += length
        if self._footnote_characters > _MAX_FOOTNOTE_CHARACTERS:
            raise too_large(SizeLimit.FOOTNOTES, _MAX_FOOTNOTE_CHARACTERS)

    def _link_target(self, part: XmlElement) -> str:
        if part.name == "hyperlink" and (target := self._links.get(part.attribute("id"))):
            return "#".join(filter(None, (target, part.attribute("anchor"))))
        return _link_in(part.attribute("instr").lstrip())

    def _read_run(self, run: XmlElement, formatting: Settings, content: ParagraphContent, link: str) -> None:
        if properties := run["rPr"]:
            formatting = (
                formatting
                | (self._styles[properties["rStyle"].attribute()].run if properties["rStyle"] else {})
                | properties_by_name(properties)
            )
        for part in run.parts:
            if part.name in {"fldChar", "instrText"} or (part.name == "sym" and self._awaiting_result):
                text = self._track_field(part, content)
            elif self._awaiting_result or self._form_field is not None or part.name == "rPr":
                continue
            elif part.text:
                text = decode_symbol_font(
                    part.text, formatting.get("rFonts", MISSING_ELEMENT), is_thai=_is_any_on(formatting, "cs")
                )
            else:
                content.has_page_break |= part.name == "lastRenderedPageBreak" or part.attribute("type") == "page"
                text = _SPECIAL_CHARACTERS.get(part.name) or self._read_non_text(part, formatting, content)
            self._add_text(text, formatting, content, link or self._field_link[1])
            if part.name.endswith("noteReference") and part.attribute("customMarkFollows") in {"1", "true"}:
                break

    def _add_text(self, text: str, formatting: Settings, content: ParagraphContent, link: str) -> None:
        """Add formatted text to `content`. Hidden or struck-out text becomes a note instead of a piece."""
        if UNKNOWN_SYMBOL in text:
            content.notes.append((NoteCode.SYMBOL, ""))
        if not (text := text.replace(UNKNOWN_SYMBOL, "")):
            return
        content.runs.append((text, formatting))
        content.is_contents |= self._toc_field is not None
        if code := _removal_reason(formatting):
            if text.strip():
                content.notes.append((code, text))
            return
        is_underlined = not link and "u" in formatting and formatting["u"].attribute() not in {"none", ""}
        if link and not is_safe_link(link := link.strip().replace(" ", "%20")):
            content.notes.append((NoteCode.LINK, link))
            link = ""
        shift = formatting["vertAlign"].attribute() if "vertAlign" in formatting else ""
        bold = _is_any_on(formatting, "b", "bCs")
        italic = _is_any_on(formatting, "i", "iCs")
        piece = TextFragment(
            text,
            bold=bold,
            italic=italic,
            underline=is_underlined,
            superscript=shift == "superscript",
            subscript=shift == "subscript",
            link=link,
        )
        content.fragments.append(piece)
        content.sizes[max(formatting.get(name, MISSING_ELEMENT).number() or 0 for name in ("sz", "szCs"))] += len(
            text.strip()
        )

    def _track_field(self, part: XmlElement, content: ParagraphContent) -> str:
        """Track the start, instruction and end of a field.

        Return the value of a form field or of a field that stores no result, and otherwise an empty string.
        """
        step = part.attribute("fldCharType")
        last = len(self._fields) - 1
        text = (
            _text_of_resultless_field(self._fields[last], content)
            if step == "end" and self._awaiting_result == [last]
            else ""
        )
        if step == "begin":
            self._fields.append("")
            self._awaiting_result.append(last + 1)
            if value := form_value(part["ffData"]):
                self._form_field = last + 1
                return value
        elif self._fields and part.name != "fldChar":
            more = symbol_text(part) if part.name == "sym" else part.text
            self._fields[last] = (self._fields[last] + more).lstrip()[:_MAX_INSTRUCTION_LENGTH]
        elif self._fields:
            if self._awaiting_result[-1:] == [last]:
                self._awaiting_result.pop()
            if step == "end":
                self._fields.pop()
                self._toc_field = None if self._toc_field == last else self._toc_field
                self._form_field = None if self._form_field == last else self._form_field
                self._field_link = (0, "") if self._field_link[0] > last else self._field_link
            elif self._toc_field is None and _is_contents(self._fields[last]):
                self._toc_field = last
            elif link := _link_in(self._fields[last]):
                self._field_link = last + 1, link
        return text

    def _read_non_text(self, part: XmlElement, formatting: Settings, content: ParagraphContent) -> str:
        """Collect a symbol, note reference or drawing, and return the text that represents it, if any."""
        if symbol_element := part if part.name == "sym" else part["Choice"]["symEx"]:
            return symbol_text(symbol_element)
        if part.name.endswith("Reference"):
            text, notes = self._annotations.get((part.name, part.attribute("id")), ("", ()))
            if part.name == "commentReference" or not text or _removal_reason(formatting):
                content.notes.append((NoteCode.COMMENT if part.name == "commentReference" else NoteCode.FOOTNOTE, text))
            else:
                content.fragments.append(TextFragment("", footnote=text))
                content.notes += notes
                self._count_footnote_text(len(text) + len(notes))
        elif part.name in {"drawing", "pict", "object", "AlternateContent"}:
            if _is_any_on(formatting, "vanish"):
                content.notes.append((NoteCode.PICTURE, ""))
            else:
                content.drawings.append((part, not content.sizes.total()))
        return part["rubyBase"].plain_text()


def merge_pieces(pieces: Sequence[TextFragment]) -> list[TextFragment]:
    """Merge adjacent pieces with the same formatting, normalise their text and collapse their spaces.

    Word can split a run anywhere, even between a Thai letter and its marks.
    """
    regrouped: list[TextFragment] = []
    for piece in pieces:
        marks = _THAI_TRAILING_MARKS.match(piece.text) if regrouped and regrouped[-1].text else None
        # A space shows no bold or italics, so compare only the other formatting (`[3:]`).
        is_gap = marks and piece.text.isspace() and regrouped[-1][3:] == piece[3:]
        mark_count = marks.end() if marks else 0
        cut = len(piece.text) if is_gap else mark_count
        if cut:
            regrouped.append(regrouped[-1]._replace(text=piece.text[:cut]))
        if piece.text[cut:] or piece.footnote:
            regrouped.append(piece._replace(text=piece.text[cut:]))
    merged: list[TextFragment] = []
    for style, group in groupby(regrouped, lambda piece: piece._replace(text="")):
        text = _GAP.sub(" ", mended("".join(piece.text for piece in group)))
        if not merged:
            text = text.lstrip()
        elif merged[-1].text[-1:].isspace():
            text = text.lstrip(" ")
        if text or style.footnote:
            merged.append(style._replace(text=text))
    while merged and merged[-1].text.isspace():
        merged.pop()
    return [*merged[:-1], merged[-1]._replace(text=merged[-1].text.rstrip())] if merged else []


def font_of(formatting: Settings) -> Font:
    """Return the formatting of a run that affects how a table cell is read."""
    return Font(
        is_struck=_is_any_on(formatting, "strike", "dstrike"),
        is_superscript=formatting.get("vertAlign", MISSING_ELEMENT).attribute() == "superscript",
        is_invisible=_is_any_on(formatting, "vanish"),
    )


def _text_of_resultless_field(instruction: str, content: ParagraphContent) -> str:
    """Return the text of a field that stores no result, and add a note if the field is an equation."""
    text = field_text(instruction[:_MAX_INSTRUCTION_LENGTH])
    if instruction.upper().split()[:1] == ["EQ"]:
        content.notes.append((NoteCode.FORMULA, text))
    return text


def _removal_reason(formatting: Settings) -> NoteCode | None:
    if _is_any_on(formatting, "vanish"):
        return NoteCode.HIDDEN_TEXT
    return NoteCode.STRUCK if _is_any_on(formatting, "strike", "dstrike") else None


def _link_in(instruction: str) -> str:
    match = _HYPERLINK.match(instruction)
    return "#".join(filter(None, match.groups())) if match else ""


def _is_any_on(formatting: Settings, *names: str) -> bool:
    return any(name in formatting and formatting[name].is_on for name in names)


def _is_contents(instruction: str) -> bool:
    return instruction.upper().split()[:1] == ["TOC"]
