"""Writes the paragraphs of the Word book, and collects their lists, footnotes, links and pictures.

The lists get numbering definitions with which Word calculates the same labels as the editor.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from itertools import count
from typing import Final

from saanphaen.workflows.core.richtext.blocks import LEVELS, NumberFormat, Run
from saanphaen.workflows.plans.documents.rendering import word
from saanphaen.workflows.plans.documents.rendering.filled_forms import Cell
from saanphaen.workflows.plans.documents.rendering.paragraphs import (
    CAPTION_LABELS,
    ListPosition,
    Paragraph,
    Picture,
    encoded_url,
)
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle
from saanphaen.workflows.plans.documents.rendering.word import NAMESPACES, escaped

_FORMATS: Final = {
    NumberFormat.DECIMAL: "decimal",
    NumberFormat.THAI_DIGITS: "thaiNumbers",
    NumberFormat.THAI_LETTERS: "thaiLetters",
    NumberFormat.LOWER_LETTERS: "lowerLetter",
    NumberFormat.UPPER_LETTERS: "upperLetter",
    NumberFormat.LOWER_ROMAN: "lowerRoman",
    NumberFormat.UPPER_ROMAN: "upperRoman",
}
_INDENT_STEP: Final = 480

FIELD_END: Final = '<w:r><w:fldChar w:fldCharType="end"/></w:r>'
_TWIPS_PER_POINT: Final = 20
_ROLE_STYLES: Final = dict.fromkeys((*CAPTION_LABELS, "caption"), "Caption") | {"source": "Source"}
_NOTE_MARK: Final = '<w:r><w:rPr><w:rStyle w:val="FootnoteReference"/></w:rPr>{}</w:r>'


@dataclass(slots=True)
class _ListDefinition:
    id: int
    bullet: str = ""
    numbers: tuple[int, ...] = ()  # The numbers of the latest item, one for each level.
    starts: dict[int, int] = field(default_factory=dict)
    formats: dict[int, NumberFormat] = field(default_factory=dict)
    patterns: dict[int, str] = field(default_factory=dict)

    def continues_with(self, item: ListPosition) -> bool:
        """Return whether Word would give the item its label as the next one of this list."""
        depth = item.depth
        number = self.numbers[depth] + 1 if depth < len(self.numbers) else self.starts.get(depth, item.numbers[-1])
        return (
            (*self.numbers[:depth], number) == item.numbers
            and self.patterns.get(depth, item.pattern) == item.pattern
            and all(
                self.formats.get(level, number_format) is number_format
                for level, number_format in enumerate(item.formats)
            )
        )

    def add(self, item: ListPosition) -> None:
        self.numbers = item.numbers
        self.starts = dict(enumerate(item.numbers)) | self.starts
        self.formats.update(enumerate(item.formats))
        self.patterns[item.depth] = item.pattern

    def level(self, depth: int) -> str:
        kind = "bullet" if self.bullet else _FORMATS[self.formats.get(depth, NumberFormat.DECIMAL)]
        pattern = self.patterns.get(depth, f"%{depth + 1}.")
        label = self.bullet or re.sub("%([1-9])", lambda match: f"%{min(int(match[1]), depth + 1)}", pattern)
        return (
            f'<w:lvl w:ilvl="{depth}"><w:start w:val="{self.starts.get(depth, 1)}"/><w:numFmt w:val="{kind}"/>'
            f'<w:lvlText w:val="{escaped(label)}"/><w:lvlJc w:val="left"/>'
            f'<w:pPr><w:ind w:left="{_INDENT_STEP * (depth + 2)}" w:hanging="{_INDENT_STEP}"/></w:pPr></w:lvl>'
        )


class WordLists:
    """Collects the lists of one document, whose items must be added in reading order."""

    def __init__(self) -> None:
        self._lists: list[_ListDefinition] = []
        self._bullets: dict[str, _ListDefinition] = {}
        # the current numbered list, by whether it is in a table cell
        self._latest: dict[bool, _ListDefinition] = {}

    def add(self, item: ListPosition, *, in_cell: bool) -> str:
        """Return the numbering properties of an item's paragraph."""
        if item.numbers:
            definition = self._latest.get(in_cell)
            if definition is None or not definition.continues_with(item):
                definition = self._latest[in_cell] = self._add_definition()
            definition.add(item)
        else:
            definition = self._bullets[item.pattern] = self._bullets.get(item.pattern) or self._add_definition(
                item.pattern
            )
        return f'<w:numPr><w:ilvl w:val="{item.depth}"/><w:numId w:val="{definition.id}"/></w:numPr>'

    def xml(self) -> str:
        """Return numbering.xml."""
        definitions = "".join(
            f'<w:abstractNum w:abstractNumId="{definition.id}"><w:nsid w:val="{definition.id:08X}"/>'
            f'<w:multiLevelType w:val="multilevel"/>{"".join(map(definition.level, LEVELS))}</w:abstractNum>'
            for definition in self._lists
        )
        uses = "".join(
            f'<w:num w:numId="{definition.id}"><w:abstractNumId w:val="{definition.id}"/></w:num>'
            for definition in self._lists
        )
        return f"<w:numbering {NAMESPACES}>{definitions}{uses}</w:numbering>"

    def _add_definition(self, bullet: str = "") -> _ListDefinition:
        self._lists.append(_ListDefinition(len(self._lists) + 1, bullet))
        return self._lists[-1]


def field_start(instruction: str) -> str:
    """Return the runs that precede the result of a field."""
    return (
        f'<w:r><w:fldChar w:fldCharType="begin"/></w:r><w:r><w:instrText xml:space="preserve"> {instruction} '
        '</w:instrText></w:r><w:r><w:fldChar w:fldCharType="separate"/></w:r>'
    )


class WordText:
    """Writes the paragraphs of one document in reading order. `pictures` are keyed by hash or by SVG source."""

    def __init__(self, style: DocumentStyle, pictures: Mapping[str, bytes]) -> None:
        self._digits = "THAIARABIC" if style.digits is Digits.THAI else "ARABIC"
        self._pictures = pictures
        self._drawings = count(1)
        self._lists = WordLists()
        self._footnotes: list[str] = []
        self._picture_ids: dict[str, str] = {}
        self._link_ids: dict[str, str] = {}

    def paragraph_content_xml(self, paragraph: Paragraph, size: int = 0) -> str:
        """Return the content of a paragraph."""
        if paragraph.picture:
            return self._drawing(paragraph.picture)
        if paragraph.role in CAPTION_LABELS:
            label, number, text = (word.text_run_xml(run.text, size) for run in paragraph.runs)
            return (
                label
                + field_start(rf"SEQ {CAPTION_LABELS[paragraph.role]} \* {self._digits}")
                + number
                + FIELD_END
                + text
            )
        return "".join(self._text_run_xml(run, size) for run in paragraph.runs)

    def properties(self, paragraph: Paragraph, cell_style: str = "", spacing: str = "") -> str:
        """Return the properties of a paragraph, in the order that the schema requires."""
        name = _ROLE_STYLES.get(paragraph.role) or cell_style or ("List" if paragraph.marker else "BodyText")
        if paragraph.picture:
            name = "Figure"
            spacing = ""
        elif paragraph.level:
            name = f"Heading{paragraph.level}"
        numbering = indent = ""
        if paragraph.position:
            numbering = self._lists.add(paragraph.position, in_cell=bool(cell_style))
            indent = (
                f'<w:ind w:left="{round(paragraph.indent * _TWIPS_PER_POINT)}"'
                f' w:hanging="{round(paragraph.hanging * _TWIPS_PER_POINT)}"/>'
            )
        elif name == "BodyText" and paragraph.align in {"center", "right"}:
            indent = '<w:ind w:firstLine="0"/>'
        align = word.ALIGNMENT_XML["center" if paragraph.role in {"figure", "caption"} else paragraph.align]
        keep_next = "<w:keepNext/>" if paragraph.stays else ""
        return f'<w:pStyle w:val="{name}"/>{keep_next}{numbering}{spacing}{indent}{align}'

    def cell(self, cell: Cell, size: int, spacing: str, is_header: bool, /) -> str:  # noqa: FBT001 (a callback)
        """Return the paragraphs of a cell. The layout is in styles, so an import can separate it from the content."""
        if is_header:
            name = "TableHeading"
        elif cell.align == "right":
            name = "TableNumber"
        else:
            name = "TableText"
        label = f"<w:rPr>{word.character_properties(size)}</w:rPr>"
        return "".join(
            word.paragraph(self.paragraph_content_xml(part, size), self.properties(part, name, spacing) + label)
            for part in cell.parts
        )

    def parts(self, styles: str) -> word.BookParts:
        """Return everything that the written paragraphs refer to."""
        separators = "".join(
            f'<w:footnote w:type="{kind}" w:id="{number}">{word.paragraph(f"<w:r><w:{kind}/></w:r>")}</w:footnote>'
            for number, kind in enumerate(("separator", "continuationSeparator"), -1)
        )
        footnotes = f"<w:footnotes {word.NAMESPACES}>{separators}{''.join(self._footnotes)}</w:footnotes>"
        return word.BookParts(
            styles=styles,
            xml={"numbering": self._lists.xml(), "footnotes": footnotes},
            pictures={name: self._pictures[key] for key, name in self._picture_ids.items()},
            links={name: url for url, name in self._link_ids.items()},
        )

    def _text_run_xml(self, run: Run, size: int) -> str:
        if run.footnote:
            number = len(self._footnotes) + 1
            runs = _NOTE_MARK.format("<w:footnoteRef/>") + word.text_run_xml(f" {run.footnote}", 0)
            note = word.paragraph(runs, '<w:pStyle w:val="FootnoteText"/>')
            self._footnotes.append(f'<w:footnote w:id="{number}">{note}</w:footnote>')
            return _NOTE_MARK.format(f'<w:footnoteReference w:id="{number}"/>')
        properties = '<w:rStyle w:val="Hyperlink"/>' if run.link else ""
        properties += word.character_properties(size, bold=run.bold, italic=run.italic)
        if run.underline:
            properties += '<w:u w:val="single"/>'
        if run.superscript or run.subscript:
            shift = "superscript" if run.superscript else "subscript"
            properties += f'<w:vertAlign w:val="{shift}"/>'
        run_xml = word.formatted_run_xml(run.text, properties)
        if not run.link:
            return run_xml
        name = self._link_ids.setdefault(encoded_url(run.link), f"hyperlink{len(self._link_ids) + 1}")
        return f'<w:hyperlink r:id="{name}">{run_xml}</w:hyperlink>'

    def _drawing(self, picture: Picture) -> str:
        name = self._picture_ids.setdefault(picture.sha256 or picture.svg, f"image{len(self._picture_ids) + 1}")
        return word.drawing(
            name, next(self._drawings), picture.width * _TWIPS_PER_POINT, picture.height * _TWIPS_PER_POINT, picture.alt
        )
