"""Reports the columns from which a reader took nothing, so that no column is dropped without a finding."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from saanphaen.workflows.core.thai import shortened, tidy
from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding, RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import ChoiceOrigin, InterpretationChoice
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, RowRole
from saanphaen.workflows.imports.readers.personal_numbers import find_personal_number
from saanphaen.workflows.imports.readers.sheets import OpenedFile, SheetRow, column_to_letters, format_cell_value
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell

_MAX_HEADING_LENGTH: Final = 80  # characters


def unused_columns(
    opened: OpenedFile, result: Interpretation, findings: Sequence[ReaderFinding]
) -> Iterator[ReaderFinding]:
    """Yield a finding for each ignored column that has a value in a data row, unless the reader or user named it."""
    reported = {(finding.sheet, finding.column) for finding in findings}
    sheets = {sheet.name: {row.number: row for row in sheet.rows} for sheet in opened.sheets}
    for table in result.tables:
        rows = sheets.get(table.sheet, {})
        numbers = range(table.range.first_row, table.range.last_row + 1)
        for column, choice in table.columns.items():
            if (
                choice.value != IGNORE
                or choice.origin is ChoiceOrigin.USER
                or (table.sheet, column_to_letters(column)) in reported
            ):
                continue
            candidates = numbers if len(numbers) < len(rows) else [number for number in rows if number in numbers]
            filled = (
                number for number in candidates if number in rows and not is_blank_cell(rows[number].cell(column))
            )
            data_rows = (
                number for number in filled if result.roles.get(RowLocation(table.sheet, number)) is RowRole.DATA
            )
            texts = (format_cell_value(rows[number].values[column]).strip(". ") for number in data_rows)
            # Running numbers carry no information.
            if any(text != str(count) for count, text in enumerate(texts, 1)):
                reported.add((table.sheet, column_to_letters(column)))
                heading = _heading(choice, rows) if table.header_rows else ""
                yield ReaderFinding(
                    code=Code.COLUMN_UNUSED, sheet=table.sheet, column=column_to_letters(column), text=heading or "–"
                )


def _heading(choice: InterpretationChoice, rows: dict[int, SheetRow]) -> str:
    source = choice.source
    if source is None or source.row not in rows or source.column is None:
        return ""
    text = tidy("".join(map(format_cell_value, rows[source.row].values[source.column : source.column + 1])))
    return "" if find_personal_number(text) else shortened(text, _MAX_HEADING_LENGTH)
