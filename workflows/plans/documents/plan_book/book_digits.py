"""Gives a whole book the digits of its template, including its generated parts and appendices."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from workflows.core.richtext.digits import runs_in_digits
from workflows.plans.documents.rendering.filled_forms import Cell, Row, Sheet, Table
from workflows.plans.documents.rendering.paragraphs import Paragraph
from workflows.plans.documents.rendering.passages import Appendix, Book
from workflows.plans.documents.rendering.style import Digits, Style


def book_in_digits(book: Book, style: Style) -> Book:
    """Return the book with one kind of digits. The verification code is unchanged, because readers type it."""
    code = book.forms.imprint.code
    return replace(
        book,
        title=style.text(book.title),
        cover=[line if code and line.endswith(code) else style.text(line) for line in book.cover],
        passages=[
            _table(passage, style) if isinstance(passage, Table) else _paragraph(passage, style)
            for passage in book.passages
        ],
        appendices=[
            Appendix(style.text(appendix.title), [_sheet(sheet, style) for sheet in appendix.sheets])
            for appendix in book.appendices
        ],
    )


def _paragraph(paragraph: Paragraph, style: Style) -> Paragraph:
    return replace(paragraph, runs=runs_in_digits(paragraph.runs, thai=style.digits is Digits.THAI))


def _table(table: Table, style: Style) -> Table:
    return replace(table, head=_rows(table.head, style), rows=_rows(table.rows, style))


def _rows(rows: Sequence[Row], style: Style) -> list[Row]:
    return [[_cell(cell, style) for cell in row] for row in rows]


def _cell(cell: Cell, style: Style) -> Cell:
    text = style.text(cell.text)
    if text == cell.text:
        return cell
    return replace(cell, text=text, parts=[_paragraph(part, style) for part in cell.parts])


def _sheet(sheet: Sheet, style: Style) -> Sheet:
    return replace(
        sheet,
        form=style.text(sheet.form),
        name=style.text(sheet.name),
        title=[style.text(line) for line in sheet.title],
        lines=[(style.text(label), style.text(text)) for label, text in sheet.lines],
        tables=[_table(table, style) for table in sheet.tables],
        notes=[style.text(note) for note in sheet.notes],
    )
