"""Converts all digits of a book to Thai or Arabic ones, including its generated parts and appendices."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from saanphaen.workflows.core.richtext.digits import convert_run_digits
from saanphaen.workflows.plans.documents.rendering.filled_forms import Cell, Row, Sheet, Table
from saanphaen.workflows.plans.documents.rendering.paragraphs import Paragraph
from saanphaen.workflows.plans.documents.rendering.passages import Appendix, Book
from saanphaen.workflows.plans.documents.rendering.style import Digits, DocumentStyle


def book_in_digits(book: Book, style: DocumentStyle) -> Book:
    """Return the book with one kind of digits. The verification code is unchanged, because readers type it."""
    code = book.forms.imprint.code
    return replace(
        book,
        title=style.text(book.title),
        cover=[line if code and line.endswith(code) else style.text(line) for line in book.cover],
        passages=[
            _convert_table(passage, style) if isinstance(passage, Table) else _convert_paragraph(passage, style)
            for passage in book.passages
        ],
        appendices=[
            Appendix(style.text(appendix.title), [_convert_sheet(sheet, style) for sheet in appendix.sheets])
            for appendix in book.appendices
        ],
    )


def _convert_paragraph(paragraph: Paragraph, style: DocumentStyle) -> Paragraph:
    return replace(paragraph, runs=convert_run_digits(paragraph.runs, thai=style.digits is Digits.THAI))


def _convert_table(table: Table, style: DocumentStyle) -> Table:
    return replace(table, head=_convert_rows(table.head, style), rows=_convert_rows(table.rows, style))


def _convert_rows(rows: Sequence[Row], style: DocumentStyle) -> list[Row]:
    return [[_convert_cell(cell, style) for cell in row] for row in rows]


def _convert_cell(cell: Cell, style: DocumentStyle) -> Cell:
    text = style.text(cell.text)
    if text == cell.text:
        return cell
    return replace(cell, text=text, parts=[_convert_paragraph(part, style) for part in cell.parts])


def _convert_sheet(sheet: Sheet, style: DocumentStyle) -> Sheet:
    return replace(
        sheet,
        form=style.text(sheet.form),
        name=style.text(sheet.name),
        title=[style.text(line) for line in sheet.title],
        lines=[(style.text(label), style.text(text)) for label, text in sheet.lines],
        tables=[_convert_table(table, style) for table in sheet.tables],
        notes=[style.text(note) for note in sheet.notes],
    )
