"""Tells the rows of year headings in a table of figures from the data rows, whose values can look like years."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import pairwise, takewhile
from typing import Final

from saanphaen.workflows.core.fiscal_years import to_common_year
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL
from saanphaen.workflows.imports.readers.sheets import Sheet, SheetRow, Value, format_cell_value
from saanphaen.workflows.imports.readers.tables import YEAR_FIELD_PREFIX, FieldOf, IsDataRow, possible_header_rows
from saanphaen.workflows.imports.readers.values.amounts import read_number
from saanphaen.workflows.imports.readers.values.areas import is_province

# A number between these two is neither a year nor a date in the form YYYYMMDD, which is quick to check.
_LATEST_YEAR = 9_999
_EARLIEST_DATE = 19_000_101
_MAX_SHORT_YEAR: Final = 99


def data_row_detector(sheet: Sheet, field_of: FieldOf) -> IsDataRow:
    """Return a function that says whether a row holds data rather than year headings."""
    finder = _DataRowFinder(field_of)
    for row in possible_header_rows(sheet):
        finder.read(row)
    return lambda row: row.number in finder.data_rows


class _DataRowFinder:
    """Tells the data rows of a sheet from its year headers, reading from top to bottom.

    The cells `2565 | 2566` may head two columns, or count the cattle of a district. The decision therefore also depends
    on the row's words and on the rows above. The corner of a header is its cells before the first year.
    """

    def __init__(self, field_of: FieldOf) -> None:
        self._field_of = field_of
        self.data_rows: set[int] = set()
        self._known_headers: set[tuple[tuple[int, ...], bool]] = set()  # the years, and whether a province is named
        self._known_corners: set[tuple[Value, ...]] = set()
        self._follows_title = True
        self._has_year_header = False
        self._label_column: int | None = None  # the first column with a known heading
        self._words_above: SheetRow | None = None  # the previous row, if it has only words

    def read(self, row: SheetRow) -> None:
        """Add the next row to `data_rows` if it holds data."""
        years = _possible_years(row, self._field_of)
        if years is None or (self._label_column is not None and _is_year_label(row, years, self._label_column)):
            self.data_rows.add(row.number)
        elif years and (header := (years, _names_province(row))) not in self._known_headers:
            corner = tuple(takewhile(lambda value: read_number(value) is None, row.values))
            if self._is_new_header(row, years, corner):
                self._known_headers.add(header)
                self._known_corners.add(corner)
            else:
                self.data_rows.add(row.number)
        if row.number not in self.data_rows:
            self._remember_headings(row)
        has_only_words = years == ()
        self._follows_title = has_only_words and sum(value is not None for value in row.values) == 1
        self._words_above = row if has_only_words else None

    def _is_new_header(self, row: SheetRow, years: tuple[int, ...], corner: tuple[Value, ...]) -> bool:
        """Return whether a row whose numbers could all be years is a header. No header above has the same years."""
        texts = map(format_cell_value, row.values)
        word_fields = [self._field_of(text) for text in texts if any(map(str.isalpha, text))]
        steps = self._consecutive_steps(row, allows_repeats=not word_fields)
        has_short_year = min(years) <= _MAX_SHORT_YEAR
        # An empty corner and two-digit years are weak evidence, so each requires one more consecutive year.
        required_steps = sum((not any(corner), has_short_year))
        if corner and corner in self._known_corners and all(steps) and len(steps) >= required_steps:
            return True  # The table continues with further years.
        if has_short_year and max(years) > _MAX_SHORT_YEAR:
            return False  # A header does not mix 66 with 2567.

        has_known_heading = any(field and not _is_year_field(field) for field in word_fields)
        first_text = next(format_cell_value(value) for value in row.values if value is not None)
        precedes_data = self._precedes_data(row)
        is_in_table_body = (
            self._label_column is not None and not self._follows_title and (self._has_year_header or not precedes_data)
        )
        if is_in_table_body and not has_known_heading and self._is_row_label(first_text):
            return False

        has_only_headings = has_known_heading and len(set(word_fields)) > 1 and all(word_fields) and not has_short_year
        if has_only_headings and not TOTAL.match(first_text):
            return True
        runs_like_years = _run_like_years(years, steps, has_words=bool(word_fields), precedes_data=precedes_data)
        if self._follows_title or not self._has_year_header:  # A header is expected here, so one sign is enough.
            return has_known_heading or runs_like_years
        return runs_like_years and (
            has_known_heading or (len(years) > 1 and _names_fields(self._words_above, self._field_of))
        )

    def _consecutive_steps(self, row: SheetRow, *, allows_repeats: bool) -> list[bool]:
        """Return for each two neighbouring years of a row whether they are consecutive. `2566 (p)` is a year too."""
        fields = (self._field_of(format_cell_value(value)) or "" for value in row.values)
        years = [int(field.removeprefix(YEAR_FIELD_PREFIX)) for field in fields if _is_year_field(field)]
        return [abs(after - before) == 1 or (allows_repeats and after == before) for before, after in pairwise(years)]

    def _precedes_data(self, row: SheetRow) -> bool:
        """Return whether no data has been read yet, and a row leaves the columns of the labels empty."""
        if self.data_rows:
            return False
        return self._label_column is None or not any(row.values[: self._label_column + 1])

    def _is_row_label(self, text: str) -> bool:
        return any(map(str.isalpha, text)) and not self._field_of(text)

    def _remember_headings(self, row: SheetRow) -> None:
        """Note the first year heading and the first column of labels in a row that holds no data."""
        if not self._has_year_header:
            fields = (self._field_of(format_cell_value(value)) for value in row.values)
            self._has_year_header = any(map(_is_year_field, fields))
        if self._label_column is None and len(row.values) - row.values.count(None) > 1:
            known = (column for column, cell in enumerate(row.values) if isinstance(cell, str) and self._field_of(cell))
            self._label_column = next(known, None)


def _is_year_field(field: str | None) -> bool:
    return field is not None and field.startswith(YEAR_FIELD_PREFIX)


def _run_like_years(years: Sequence[int], steps: Sequence[bool], *, has_words: bool, precedes_data: bool) -> bool:
    """Return whether numbers follow each other as the years of a header do.

    At least half of the `steps` between them must be consecutive. Above all data, it is enough that they rise, as the
    census years 2543, 2553 and 2563 do.
    """
    are_several_full_years = bool(steps) and years[0] > _MAX_SHORT_YEAR
    if 2 * sum(steps) >= len(steps) and (are_several_full_years or not has_words):
        return True
    return precedes_data and len(years) > 1 and years[0] > _MAX_SHORT_YEAR and list(years) == sorted(set(years))


def _names_fields(row: SheetRow | None, field_of: FieldOf) -> bool:
    """Return whether a row has several known headings, none of them a year."""
    fields = {field_of(value) for value in (row.values if row else ()) if isinstance(value, str)}
    return len(fields - {None}) > 1 and not any(field.startswith(YEAR_FIELD_PREFIX) for field in fields if field)


def _is_year_label(row: SheetRow, years: Sequence[int], label_column: int) -> bool:
    """Return whether a row has a year as its label, and repeats it in the common era beyond the values."""
    is_translated = bool(years) and list(years[1:]) == [to_common_year(years[0])]
    return is_translated and [*map(format_cell_value, row.values[label_column : label_column + 2])] == [
        str(years[0]),
        "",
    ]


def _names_province(row: SheetRow) -> bool:
    texts = (value for value in row.values if isinstance(value, str))
    return any(is_province(text) or is_province(text.partition(" ")[0]) for text in texts)


def _possible_years(row: SheetRow, field_of: FieldOf) -> tuple[int, ...] | None:
    """Return the numbers of a row if each of them may be a year, and otherwise None."""
    if any(isinstance(value, int) and _LATEST_YEAR < value < _EARLIEST_DATE for value in row.values):
        return None
    if any(isinstance(value, float) and not value.is_integer() for value in row.values):
        return None
    years = []
    for value in row.values:
        if value is not None and (number := read_number(value)) is not None:
            if number != int(number) or not (field_of(format_cell_value(value)) or "").startswith(YEAR_FIELD_PREFIX):
                return None
            years.append(abs(int(number)))  # (2022) is not negative
    return tuple(years)
