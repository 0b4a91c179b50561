"""Collects the numbers in the imported rows of a file, column by column.

Printed pages with the same headings share their column keys, so they count as one table here.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise, zip_longest
from typing import Final

from saanphaen.workflows.core.money import to_baht
from saanphaen.workflows.core.thai import shortened
from saanphaen.workflows.imports.readers.columns import IGNORE
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, ChoiceOrigin, InterpretationChoice
from saanphaen.workflows.imports.readers.interpretation.interpreter import Interpreter
from saanphaen.workflows.imports.readers.interpretation.model import Interpretation, RowRole
from saanphaen.workflows.imports.readers.personal_numbers import find_personal_number
from saanphaen.workflows.imports.readers.sheets import Sheet, SheetRow, Value, column_to_letters, format_cell_value
from saanphaen.workflows.imports.readers.tables import SheetColumn, SheetTable
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell, read_amount, read_number
from saanphaen.workflows.imports.readers.values.scales import in_unit

_PLAIN_NUMBER: Final = re.compile(r"(?:\d{1,20}|\d{1,3}(?:,\d{3}){1,5})(?:\.\d{1,20})?", re.ASCII)  # 1,250.50
_BEGINS_LIKE_NUMBER: Final = re.compile(r"[-\u2212(฿.\s]{0,4}\d")
_MAX_NUMBER_LENGTH: Final = 60  # characters, with a unit or a remark
_MAX_PLACEHOLDER_LENGTH: Final = 20  # characters of a text such as "n/a"
_LEADING_ZERO: Final = re.compile(r"0\d+")
_MIN_IDENTIFIER: Final = 10**10
_YEARS: Final = (range(2_540, 2_601), range(1_997, 2_058))
_MIN_SHARE_OF_STEPS: Final = 0.8  # Deleted rows leave gaps in running numbers.
_MIN_CODES: Final = 5
_ROUND_STEP: Final = 50
_SAMPLED_CELLS: Final = 20
_MAX_HEADING_LENGTH: Final = 80  # characters


@dataclass(frozen=True, slots=True, kw_only=True, eq=False)
class NumberColumn:
    """The cells of one column in the imported rows of its table."""

    header: SheetColumn
    choice: InterpretationChoice
    meaning: str
    """The field that the column is read as. It is `ignore` also if a later answer overrules the user's `choice`."""
    is_dismissed: bool
    """Whether the reader understands the column and leaves it out."""
    cells: Sequence[Value]
    numbers: Sequence[float]
    """The number in each of the `cells`, or 0."""
    scale: int
    """The unit of a column of money in baht, and otherwise 1."""
    is_mostly_text: bool

    @property
    def letters(self) -> str:
        """The column's name, such as `C`."""
        return column_to_letters(self.header.at)

    @property
    def heading(self) -> str:
        """The heading to show. A guessed header may be a record, so a phone or ID number is not quoted."""
        heading = self.header.replaced_heading or self.header.heading
        return "" if find_personal_number(heading) else shortened(heading, _MAX_HEADING_LENGTH)

    def holds_codes(self, *, follows_figures: bool) -> bool:
        """Return whether the numbers are running numbers, years or identifiers. In doubt, they are amounts.

        To the right of imported figures, a few numbers such as 1, 2, 3 or 2,000 may as well be further amounts.
        """
        numbers = list(filter(None, self.numbers))
        if not numbers or not all(map(float.is_integer, numbers)):
            return False
        steps = sum(after - before == 1 or before > after == 1 for before, after in pairwise(numbers))
        is_running = steps >= _MIN_SHARE_OF_STEPS * (len(numbers) - 1) if numbers[1:] else numbers == [1]
        are_years = any(all(int(number) in years for number in numbers) for years in _YEARS)
        are_long = min(numbers) >= _MIN_IDENTIFIER and len(f"{min(numbers):.0f}") == len(f"{max(numbers):.0f}")
        are_round = not any(number % _ROUND_STEP for number in numbers)
        are_enough = not follows_figures or len(numbers) >= _MIN_CODES
        is_pattern = are_enough and (is_running or (are_years and not are_round))
        return is_pattern or are_long or any(map(_LEADING_ZERO.fullmatch, self._sample()))

    def holds_personal_numbers(self) -> bool:
        """Return whether most cells are phone or ID numbers, which a sum of few rows would disclose."""
        sample = self._sample()
        return 2 * sum(find_personal_number(text) is not None for text in sample) > len(sample)

    def _sample(self) -> list[str]:
        filled = (cell for cell, number in zip(self.cells, self.numbers, strict=True) if number)
        return [format_cell_value(cell) for cell, _index in zip(filled, range(_SAMPLED_CELLS), strict=False)]


@dataclass(frozen=True, slots=True, kw_only=True)
class NumberTable:
    """The imported rows of one table, and the columns in which they have numbers."""

    sheet: Sheet
    first_row: int
    """The number of the first row, which is normally the header."""
    rows: Sequence[SheetRow]
    columns: Sequence[NumberColumn]
    positions: Collection[int]
    """The visible columns, with or without numbers."""
    total_rows: Sequence[SheetRow]
    has_rejected_rows: bool
    lists_only_records: bool
    """Whether no row can be a total, because the user has chosen the flat layout or the application wrote the rows."""


def number_tables(interpreter: Interpreter, result: Interpretation) -> Iterator[NumberTable]:
    """Yield the tables that have imported rows."""
    roles: defaultdict[str | None, dict[int, RowRole]] = defaultdict(dict)
    for place, role in result.roles.items():
        roles[place.sheet][place.row] = role
    corrections = _corrections(result)
    pages: defaultdict[object, list[SheetTable]] = defaultdict(list)
    choices: dict[object, Mapping[int, InterpretationChoice]] = {}
    for table, layout in zip(interpreter.table_cells, result.tables, strict=True):
        key = (layout.sheet, table.key_suffix, table.span)
        pages[key].append(table)
        choices[key] = {**layout.columns, **choices.get(key, {})}
    for shared_key, same_tables in pages.items():
        first = same_tables[0]
        role_of = roles[first.sheet.name].get
        corrected = corrections[first.sheet.name]
        rows = [
            _with_corrections(row, corrected[row.number]) if row.number in corrected else row
            for table in same_tables
            for row in table.rows
        ]
        if imported := [row for row in rows if role_of(row.number) is RowRole.DATA]:
            yield NumberTable(
                sheet=first.sheet,
                first_row=min(first.header_rows, default=rows[0].number),
                rows=imported,
                columns=list(_number_columns(first, choices[shared_key], imported, interpreter)),
                positions=choices[shared_key].keys(),
                total_rows=[row for row in rows if role_of(row.number) is RowRole.TOTAL],
                has_rejected_rows=any(role_of(row.number) is RowRole.REJECTED for row in rows),
                lists_only_records=first.is_literal or bool(first.columns_with_field("mark")),
            )


def hundredths(number: float) -> int:
    """Return a figure as a whole number, which can be added and compared exactly."""
    return round(number * 100)


def number_in(value: Value, scale: int) -> float | None:
    """Return the number in a cell. An amount that names its own unit is converted to the `scale` of its column."""
    if not isinstance(value, str):
        value = in_unit(value, scale)
        return float(value) if isinstance(value, int | float) else None
    if _PLAIN_NUMBER.fullmatch(value):
        return float(value.replace(",", ""))
    if len(value) > _MAX_NUMBER_LENGTH or not _BEGINS_LIKE_NUMBER.match(value):
        return None
    if (number := read_number(value)) is not None:
        return float(number)
    satang = read_amount(value, scale)
    return None if satang is None else float(to_baht(satang)) / scale


def _number_columns(
    table: SheetTable, choices: Mapping[int, InterpretationChoice], rows: Sequence[SheetRow], interpreter: Interpreter
) -> Iterator[NumberColumn]:
    headers = {column.at: column for column in table.columns}
    for position, cells in enumerate(zip_longest(*(row.values for row in rows))):
        if position not in choices:
            continue
        choice = choices[position]
        scale = interpreter.scales.get(choice.key, 1)
        is_dismissed = choice.key in interpreter.dismissed_columns
        counts = Counter(cells)
        parsed = {value: number for value in counts if (number := number_in(value, scale)) is not None}
        if not parsed:
            continue
        # A text that recurs among numbers, such as "no budget needed", counts once.
        texts = sum(value not in parsed and _is_text(value) for value in counts)
        yield NumberColumn(
            header=headers.get(position, SheetColumn(position, "", None)),
            choice=choice,
            meaning=IGNORE if is_dismissed and choice.origin is ChoiceOrigin.USER else choice.value,
            is_dismissed=is_dismissed,
            cells=cells,
            numbers=[parsed.get(cell, 0.0) for cell in cells],
            scale=scale,
            is_mostly_text=texts > sum(map(counts.__getitem__, parsed)),
        )


def _is_text(value: Value) -> bool:
    return (isinstance(value, str) and len(value) > _MAX_PLACEHOLDER_LENGTH) or not is_blank_cell(value)


def _corrections(result: Interpretation) -> defaultdict[str | None, dict[int, dict[int, str]]]:
    """Return the texts that the user has typed for cells, by sheet, row and column."""
    corrections: defaultdict[str | None, dict[int, dict[int, str]]] = defaultdict(dict)
    for choice in result.choices:
        cell = choice.source
        is_typed = choice.aspect is Aspect.CELL and choice.origin is ChoiceOrigin.USER and choice.value != "keep"
        if is_typed and cell and cell.row and cell.column is not None:
            corrections[cell.sheet].setdefault(cell.row, {})[cell.column] = choice.value
    return corrections


def _with_corrections(row: SheetRow, texts: Mapping[int, str]) -> SheetRow:
    width = max(len(row.values), max(texts) + 1)
    return SheetRow(row.number, [texts.get(column, row.cell(column)) for column in range(width)])
