"""Finds the hidden content of an imported file, and its columns of phone or ID numbers.

Such columns are never imported. Each is reported to the user as a finding.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import Final

from saanphaen.workflows.core.personal_data.numbers import PersonalNumberKind
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.personal_numbers import find_personal_number, personal_number_kind_of_heading
from saanphaen.workflows.imports.readers.sheets import OpenedFile, column_to_letters, format_cell_value, join_truncated
from saanphaen.workflows.imports.readers.tables import SheetTable, plain_heading

_MAJORITY: Final = 0.5


def find_skipped_columns(
    table: SheetTable, figure_columns: Collection[int] = ()
) -> tuple[set[int], list[ReaderFinding]]:
    """Return the columns that are skipped because they are hidden or personal, and findings about them.

    A column of personal numbers is recognised by its heading or its cells. The `figure_columns` hold statistics and are
    never treated as personal, even if they count telephones.
    """
    sheet = table.sheet
    texts = _texts_by_column(table, {*figure_columns}.difference(table.sheet.hidden_columns))
    headings = {column.at: plain_heading(column.heading) for column in table.columns}
    imported = {column.at for column in table.columns if column.field is not None and not column.is_hidden}
    personal_kinds = {
        index: _personal_number_kind(headings.get(index, ""), texts[index], is_imported=index in imported)
        for index in sorted(texts)
        if index not in figure_columns
    }
    hidden = sorted(texts.keys() & set(sheet.hidden_columns))
    findings = [
        *(
            ReaderFinding(code=Code.PERSONAL_DATA, sheet=sheet.name, column=column_to_letters(index), kind=kind)
            for index, kind in personal_kinds.items()
            if kind is not None
        ),
        *(ReaderFinding(code=Code.HIDDEN, sheet=sheet.name, column=column_to_letters(index)) for index in hidden),
    ]
    return {*hidden, *(index for index, kind in personal_kinds.items() if kind is not None)}, findings


def _personal_number_kind(heading: str, texts: Sequence[str], *, is_imported: bool) -> PersonalNumberKind | None:
    """Return the kind of personal number that a column holds, or None."""
    kind = personal_number_kind_of_heading(heading)
    if kind is not None:
        return kind if any(any(map(str.isdigit, text)) or find_personal_number(text) for text in texts) else None
    numbers = [] if is_imported else [number[0] for text in texts if (number := find_personal_number(text))]
    return max(set(numbers), key=numbers.count) if len(numbers) > _MAJORITY * len(texts) else None


def hidden_row_findings(table: SheetTable) -> Iterator[ReaderFinding]:
    """Yield a finding if a table has hidden rows, for example after filtering. Such rows are still read."""
    hidden = [str(row.number) for row in table.rows if row.number in table.sheet.hidden_rows]
    if hidden:
        yield ReaderFinding(code=Code.HIDDEN_ROWS, sheet=table.sheet.name, text=join_truncated(hidden))


def unread_content_findings(opened: OpenedFile) -> list[ReaderFinding]:
    """Return findings for content that is not read: hidden sheets and formulas saved without values."""
    findings = [ReaderFinding(code=Code.HIDDEN_SHEET, sheet=name) for name in opened.hidden]
    for sheet in opened.sheets:
        if cells := [(row, column) for row, column in sheet.uncomputed if column not in sheet.hidden_columns]:
            addresses = join_truncated([f"{column_to_letters(column)}{row}" for row, column in cells])
            findings.append(
                ReaderFinding(code=Code.UNCOMPUTED, at=RowLocation(sheet.name, cells[0][0]), text=addresses)
            )
    return findings


def _texts_by_column(table: SheetTable, skipped: Collection[int]) -> dict[int, list[str]]:
    """Return the non-empty texts of each column that is not in `skipped`."""
    texts: dict[int, list[str]] = {}
    for row in table.rows:
        for column, value in enumerate(row.values):
            if value is not None and column not in skipped and (text := format_cell_value(value).strip()):
                texts.setdefault(column, []).append(text)
    return texts
