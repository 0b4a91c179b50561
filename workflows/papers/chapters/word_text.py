"""Writes the paragraphs of the Word book, and collects their lists, footnotes, links and pictures."""

from __future__ import annotations

from collections.abc import Mapping
from itertools import count
from typing import Final

from workflows.papers import word
from workflows.papers.chapters.word_lists import WordLists
from workflows.papers.paragraphs import CAPTION_LABELS, Paragraph, Picture, encoded_url
from workflows.papers.sheets import Cell
from workflows.papers.style import Digits, Style
from workflows.richtext.blocks import Run

FIELD_END: Final = '<w:r><w:fldChar w:fldCharType="end"/></w:r>'
_TWIPS: Final = 20  # in a point
_ROLE_STYLES: Final = dict.fromkeys((*CAPTION_LABELS, "caption"), "Caption") | {"source": "Source"}
_NOTE_MARK: Final = '<w:r><w:rPr><w:rStyle w:val="FootnoteReference"/></w:rPr>{}</w:r>'


def field_start(instruction: str) -> str:
    """Return the runs that precede the result of a field."""
    return (
        f'<w:r><w:fldChar w:fldCharType="begin"/></w:r><w:r><w:instrText xml:space="preserve"> {instruction} '
        '</w:instrText></w:r><w:r><w:fldChar w:fldCharType="separate"/></w:r>'
    )


class WordText:
    """Writes the paragraphs of one document in reading order. `pictures` are keyed by hash or by SVG source."""

    def __init__(self, style: Style, pictures: Mapping[str, bytes]) -> None:
        self._digits = "THAIARABIC" if style.digits is Digits.THAI else "ARABIC"
        self._pictures, self._drawings, self._lists = pictures, count(1), WordLists()
        self._footnotes: list[str] = []
        self._picture_ids: dict[str, str] = {}
        self._link_ids: dict[str, str] = {}

    def runs(self, one: Paragraph, size: int = 0) -> str:
        """Return the content of a paragraph."""
        if one.picture:
            return self._drawing(one.picture)
        if one.role in CAPTION_LABELS:
            label, number, text = (word.run(run.text, size) for run in one.runs)
            return label + field_start(rf"SEQ {CAPTION_LABELS[one.role]} \* {self._digits}") + number + FIELD_END + text
        return "".join(self._run(run, size) for run in one.runs)

    def properties(self, one: Paragraph, cell_style: str = "", spacing: str = "") -> str:
        """Return the properties of a paragraph, in the order that the schema requires."""
        name = _ROLE_STYLES.get(one.role) or cell_style or ("List" if one.marker else "BodyText")
        if one.picture:
            name, spacing = "Figure", ""
        elif one.level:
            name = f"Heading{one.level}"
        numbering = indent = ""
        if one.position:
            numbering = self._lists.add(one.position, in_cell=bool(cell_style))
            indent = f'<w:ind w:left="{round(one.indent * _TWIPS)}" w:hanging="{round(one.hanging * _TWIPS)}"/>'
        elif name == "BodyText" and one.align in {"center", "right"}:
            indent = '<w:ind w:firstLine="0"/>'
        align = word.ALIGNED["center" if one.role in {"figure", "caption"} else one.align]
        return f'<w:pStyle w:val="{name}"/>{"<w:keepNext/>" * one.stays}{numbering}{spacing}{indent}{align}'

    def cell(self, cell: Cell, size: int, spacing: str, is_header: bool, /) -> str:  # noqa: FBT001 (a callback)
        """Return the paragraphs of a cell. Styles carry the layout, so that an import can tell it from the content."""
        name = "TableHeading" if is_header else "TableNumber" if cell.align == "right" else "TableText"
        label = f"<w:rPr>{word.letters(size)}</w:rPr>"
        return "".join(
            word.paragraph(self.runs(one, size), self.properties(one, name, spacing) + label) for one in cell.parts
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

    def _run(self, run: Run, size: int) -> str:
        if run.footnote:
            number = len(self._footnotes) + 1
            runs = _NOTE_MARK.format("<w:footnoteRef/>") + word.run(f" {run.footnote}", 0)
            note = word.paragraph(runs, '<w:pStyle w:val="FootnoteText"/>')
            self._footnotes.append(f'<w:footnote w:id="{number}">{note}</w:footnote>')
            return _NOTE_MARK.format(f'<w:footnoteReference w:id="{number}"/>')
        shift = "superscript" if run.superscript else "subscript" if run.subscript else ""
        written = word.formatted_run(
            run.text,
            '<w:rStyle w:val="Hyperlink"/>' * bool(run.link)
            + word.letters(size, bold=run.bold, italic=run.italic)
            + '<w:u w:val="single"/>' * run.underline
            + f'<w:vertAlign w:val="{shift}"/>' * bool(shift),
        )
        if not run.link:
            return written
        name = self._link_ids.setdefault(encoded_url(run.link), f"hyperlink{len(self._link_ids) + 1}")
        return f'<w:hyperlink r:id="{name}">{written}</w:hyperlink>'

    def _drawing(self, picture: Picture) -> str:
        name = self._picture_ids.setdefault(picture.sha256 or picture.svg, f"image{len(self._picture_ids) + 1}")
        return word.drawing(name, next(self._drawings), picture.width * _TWIPS, picture.height * _TWIPS, picture.alt)
