"""Finds the tables in an imported sheet. A header can span several rows and repeat on each printed page.

A field is the meaning of a column, such as "name" or "province". Each kind of import supplies a function that maps
headings to its fields.
"""

from __future__ import annotations

import dataclasses
import re
from bisect import bisect_left
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass
from functools import cache
from itertools import islice, takewhile
from typing import Final

from saanphaen.workflows.core.thai import canonical, tidy
from saanphaen.workflows.imports.readers.merged_cells import horizontal_merges, vertical_merges
from saanphaen.workflows.imports.readers.page_headers import RepeatedHeader
from saanphaen.workflows.imports.readers.sheets import CellRef, Sheet, SheetRow, column_to_letters, format_cell_value

FieldOf = Callable[[str], str | None]
"""Returns the field for a heading, which it receives in normalised form (see `plain_heading`)."""

IsDataRow = Callable[[SheetRow], bool]

YEAR_FIELD_PREFIX: Final = "year:"
"""The prefix of the field of a column that holds one year, as in `year:2028`."""

_MAX_HEADER_ROWS: Final = 4
_MAX_STATISTICS_HEADER_ROWS: Final = 10  # Yearbooks put each line of a bilingual heading in its own row.
_TOP_ROWS: Final = 30  # The only header of a sheet is within these rows.
_MAX_HEADING_LENGTH: Final = 120
_NON_ALPHANUMERIC: Final = re.compile(r"[^0-9a-z\u0e01-\u0e3a\u0e40-\u0e4e]+")
_NUMBERED: Final = re.compile(r"\(?(\d{1,2})\)?")
_TABLE_UNIT_LABEL: Final = re.compile("หน่วย ?:")
_MIN_NUMBERED_COLUMNS: Final = 3
_GROUP_PREFIX_LENGTH: Final = 5  # The number of leading letters that the headings of sibling groups share.


@dataclass(frozen=True, slots=True)
class SheetColumn:
    """One column of a table."""

    at: int  # The index in the sheet, from 0.
    heading: str
    """The column's header cells from top to bottom, joined into one line."""
    field: str | None
    is_hidden: bool = False
    levels: Sequence[str] = dataclasses.field(default=(), compare=False)
    """The column's separate header cells, from top to bottom."""
    is_chosen: bool = False
    """Whether the user has chosen the field."""
    replaced_heading: str = dataclasses.field(default="", compare=False)
    """The heading in the file, if a chosen year or total has taken its place."""


@dataclass(frozen=True, slots=True, kw_only=True)
class SheetTable:
    """A table in a sheet, with its columns, the rows below its header and the titles above it."""

    sheet: Sheet
    columns: Sequence[SheetColumn]
    rows: Sequence[SheetRow]
    title_texts: Sequence[str] = ()
    titles: Sequence[tuple[CellRef, str]] = ()
    """The title texts with their cells."""
    header_rows: Sequence[int] = ()
    repeated_rows: Sequence[int] = ()
    """The rows of titles, headings and column numbers that are repeated on printed pages."""
    span: range | None = None
    """The table's column indexes, if it shares its rows with another table."""
    # Distinguishes this table's column keys from those of an earlier table on the sheet.
    key_suffix: str = ""
    record_rows: Collection[int] = frozenset()
    """The rows of a flat table that are records whatever their words are."""
    is_literal: bool = False
    """Whether the user has chosen the flat layout, so that no row takes anything from the row above."""

    def subject(self, position: int) -> str:
        """Return how the user's choices name a column: `C`, or `C40` in a further table that begins in row 40."""
        return f"{column_to_letters(position)}{self.key_suffix}"

    def heading_cell(self, position: int) -> CellRef:
        """Return the lowest filled header cell of a column, or else its first cell."""
        rows = self.sheet.rows
        top = self.header_rows[0] if self.header_rows else next((row.number for row in self.rows), 1)
        first = bisect_left(rows, top, key=lambda row: row.number)
        filled = (
            row.number
            for row in rows[first : first + len(self.header_rows)]
            if any(row.values[position : position + 1])
        )
        return CellRef(self.sheet.name, max(filled, default=top), position)

    def positions(self) -> list[int]:
        """Return the visible columns that have a heading or a value."""
        headed = {column.at for column in self.columns}
        others = set(self.span or range(max((len(row.values) for row in self.rows), default=0))) - headed
        filled = {
            position
            for position in others
            if any(position < len(row.values) and row.values[position] for row in self.rows)
        }
        return sorted((headed | filled).difference(self.sheet.hidden_columns))

    def columns_with_field(self, field: str) -> list[int]:
        """Return the columns of a field, from left to right."""
        return [column.at for column in self.columns if column.field == field and not column.is_hidden]


def plain_heading(text: str) -> str:
    """Normalise a heading for lookup, leaving only lower-case letters and Arabic digits."""
    return _NON_ALPHANUMERIC.sub("", canonical(text).lower())


def find_tables(
    sheet: Sheet,
    field_of: FieldOf,
    is_enough: Callable[[Collection[str]], bool],
    is_data_row: IsDataRow = lambda _row: False,
    *,
    labels: Collection[str] = (),
) -> list[SheetTable]:
    """Return the tables of a sheet, from top to bottom.

    Args:
        sheet: The sheet to search.
        field_of: Returns the field for a heading.
        is_enough: Returns whether a set of fields is enough to recognise the table.
        is_data_row: Recognises a data row, which is never a header, whatever text it has.
        labels: For a table of statistics, the fields that say what a row is about. In such a table, numbers may be
            headings, text directly above and below the figures' headings belongs to the header, and each printed page
            is a separate table with its own titles.
    """
    finder = _HeaderFinder(sheet, field_of, is_enough, is_data_row, labels)
    headers = list(islice(finder.find_headers(), 1 if sheet.has_one_header else None))
    if not headers:
        return []
    page_titles = _repeatable_titles(sheet.rows[: headers[0].first])
    blocks: list[tuple[_Header, list[SheetRow], list[int]]] = []
    for header, end in zip(
        headers, [*(next_header.first for next_header in headers[1:]), len(sheet.rows)], strict=True
    ):
        rows, repeated = _split_body(sheet.rows[header.last + 1 : end], page_titles)
        # The table continues on the next printed page.
        if blocks and not labels and blocks[-1][0].columns == header.columns:
            blocks[-1][1].extend(rows)
            blocks[-1][2].extend([*repeated, *(row.number for row in sheet.rows[header.first : header.last + 1])])
        else:
            blocks.append((header, rows, repeated))
    tables = []
    for header, rows, repeated in blocks:
        table = _build_table(sheet, header, rows, repeated, is_first=header is headers[0])
        parts = _side_by_side(header.columns)
        for columns in parts:
            span = range(columns[0].at, columns[-1].at + 1) if len(parts) > 1 else None
            tables.append(dataclasses.replace(table, columns=columns, span=span))
    return tables


def possible_header_rows(sheet: Sheet) -> Sequence[SheetRow]:
    """Return the rows in which to look for headers."""
    return sheet.rows[:_TOP_ROWS] if sheet.has_one_header else sheet.rows


def guessed_tables(sheet: Sheet, field_of: FieldOf) -> list[SheetTable]:
    """Return the table, if any, of a sheet with unknown headings. The first well-filled row is its header."""
    cell_counts = [len(_texts(row)) for row in sheet.rows]
    min_cells = max(2, max(cell_counts, default=0) // 2)
    first = next((index for index, count in enumerate(cell_counts[:-1]) if count >= min_cells), None)
    if first is None:
        return []
    # The two predicates are only placeholders, because no header is searched for.
    finder = _HeaderFinder(sheet, field_of, is_enough=bool, is_data_row=bool, labels=())
    return [_only_table(sheet, finder.header_at(first))]


def table_below(sheet: Sheet, field_of: FieldOf, header_rows: range) -> SheetTable:
    """Return the table with the given header rows. Without any, it begins below the titles."""
    header_indexes = [index for index, row in enumerate(sheet.rows) if row.number in header_rows]
    if header_indexes:
        finder = _HeaderFinder(sheet, field_of, is_enough=bool, is_data_row=bool, labels=())
        return _only_table(sheet, finder.build_header(header_indexes[0], header_indexes[-1]))
    first = next(
        (position for position, row in enumerate(sheet.rows) if row.number >= header_rows.stop and _texts(row)[1:]), 0
    )
    return _only_table(sheet, _Header(first, first - 1, ()))


def _only_table(sheet: Sheet, header: _Header) -> SheetTable:
    """Build one table from all rows below a header."""
    copies = RepeatedHeader(sheet.rows, range(header.first, header.last + 1)).repeated_rows()
    header_texts = {tuple(_texts(row)) for row in (*sheet.rows[header.first : header.last + 1], *copies)}
    rows, repeated = _split_body(
        sheet.rows[header.last + 1 :], _repeatable_titles(sheet.rows[: header.first]) | header_texts
    )
    return _build_table(sheet, header, rows, repeated, is_first=True)


def _build_table(
    sheet: Sheet, header: _Header, rows: Sequence[SheetRow], repeated: Sequence[int], *, is_first: bool
) -> SheetTable:
    """Build a table with its titles.

    All rows above the first table are its titles. A later table gets only the single-cell rows directly above it.
    """
    near = reversed(sheet.rows[max(0, header.first - _MAX_HEADER_ROWS) : header.first])
    above = sheet.rows[: header.first] if is_first else [*takewhile(lambda row: len(_texts(row)) == 1, near)][::-1]
    titles = [
        (CellRef(sheet.name, row.number, position), tidy(format_cell_value(value)))
        for row in above
        for position, value in enumerate(row.values)
        if value is not None
    ]
    return SheetTable(
        sheet=sheet,
        columns=header.columns,
        rows=rows,
        title_texts=[text for _cell, text in titles],
        titles=titles,
        header_rows=tuple(row.number for row in sheet.rows[header.first : header.last + 1]),
        repeated_rows=repeated,
    )


def _texts(row: SheetRow) -> list[str]:
    return [tidy(format_cell_value(value)) for value in row.values if value is not None]


def _repeatable_titles(titles: Sequence[SheetRow]) -> set[tuple[str, ...]]:
    """Return the rows that a further printed page may repeat. A row with a figure could be a record."""
    texts = (tuple(_texts(row)) for row in titles)
    return {
        row_texts
        for row_texts in texts
        if len(row_texts) == 1 or all(any(map(str.isalpha, text)) for text in row_texts)
    }


def _split_body(rows: Sequence[SheetRow], page_titles: Collection[tuple[str, ...]]) -> tuple[list[SheetRow], list[int]]:
    """Return the rows of a table's body, and the numbers of the rows that each printed page repeats."""
    widths = {len(texts) for texts in page_titles}
    body = []
    repeated = []
    group_prefixes: set[str] = set()  # The prefixes of the single-cell rows in the body.
    is_top = True
    for index, row in enumerate(rows):
        texts = tuple(_texts(row)) if len(row.values) - row.values.count(None) in widths else ()
        is_page_title = bool(texts) and texts in page_titles
        if len(texts) == 1 and not is_page_title:
            group_prefixes.add(texts[0][:_GROUP_PREFIX_LENGTH])
        elif len(texts) == 1 and texts[0][:_GROUP_PREFIX_LENGTH] in group_prefixes and index + 1 < len(rows):
            is_page_title = (
                len(_texts(rows[index + 1])) == 1
            )  # Otherwise the group that the title began continues here.
        if is_page_title or (is_top and _is_column_numbering(row)):
            repeated.append(row.number)
        else:
            body.append(row)
        is_top = is_page_title or len(body) <= 1
    return body, repeated


def _is_column_numbering(row: SheetRow) -> bool:
    """Return whether a row only numbers the columns, as in (1) (2) (3)."""
    matches = [_NUMBERED.fullmatch(canonical(text)) for text in _texts(row)]
    column_numbers = [int(match[1]) if match else 0 for match in matches]
    return len(column_numbers) >= _MIN_NUMBERED_COLUMNS and column_numbers == list(range(1, len(column_numbers) + 1))


@dataclass(frozen=True, slots=True)
class _Header:
    first: int  # The index of the first header row.
    last: int
    columns: Sequence[SheetColumn]

    @property
    def fields(self) -> set[str]:
        return {column.field for column in self.columns if column.field is not None and not column.is_hidden}


class _HeaderFinder:
    """Finds the headers in a sheet. See `find_tables` for the arguments."""

    def __init__(
        self,
        sheet: Sheet,
        field_of: FieldOf,
        is_enough: Callable[[Collection[str]], bool],
        is_data_row: IsDataRow,
        labels: Collection[str],
    ) -> None:
        self._is_data_row: IsDataRow = lambda row: row.number in sheet.data_rows or is_data_row(row)
        self._label_fields = labels
        self._sheet = sheet
        self._is_enough = is_enough
        self._horizontal_merges = horizontal_merges(sheet)
        self._vertical_merges = vertical_merges(sheet)
        self._field_of = cache(lambda text: field_of(plain_heading(text)) if text else None)

    def find_headers(self) -> Iterator[_Header]:
        rows = possible_header_rows(self._sheet)
        fields_by_row = [self._fields_in_row(row) for row in rows]
        index = first_free_row = 0
        repeats: RepeatedHeader | None = None
        columns: Sequence[SheetColumn] = ()
        while index < len(rows):
            nearby_fields = fields_by_row[index] and set().union(*fields_by_row[index : index + _MAX_HEADER_ROWS])
            header = self._best_header_from(index) if nearby_fields and self._is_enough(nearby_fields) else None
            if header and repeats and self._is_record(header):
                header = None
            repetition = None
            if repeats and rows[index].number not in self._sheet.data_rows:
                starts = range(index, header.first + 1 if header else index + 1)
                repetition = repeats.find_partial_repetition(starts, fields_by_row)
                if header and not repetition:
                    repetition = repeats.find_within(range(header.first, header.last + 1))
            if repetition:
                header = _Header(repetition[0], repetition[-1], columns)
            elif header is not None:
                header = self._with_figure_labels(header, first_free_row) if self._label_fields else header
                repeats = RepeatedHeader(rows, range(header.first, header.last + 1))
                columns = header.columns
            if header is not None:
                yield header
                index = header.last
                first_free_row = header.last + 1
            index += 1

    def _is_record(self, header: _Header) -> bool:
        """Return whether a later header repeats several values of the data directly around it, as only records do."""
        rows = self._sheet.rows
        around = [*rows[header.first - 1 : header.first], *rows[header.last + 1 : header.last + 2]]
        data = {cell for row in around if self._is_data_row(row) for cell in enumerate(row.values) if cell[1]}
        shared = data.intersection(enumerate(rows[header.first].values))
        return len(shared) > 1 and not all(self._field_of(format_cell_value(value)) for _column, value in shared)

    def header_at(self, index: int) -> _Header:
        return self._with_merged_rows(self.build_header(index, index))

    def _fields_in_row(self, row: SheetRow) -> set[str]:
        """Return the fields whose headings occur in a row. Rows of people or projects have hardly any."""
        if self._label_fields:
            texts = [] if self._is_data_row(row) else _texts(row)
        else:
            texts = [value for value in row.values if isinstance(value, str)]
        return {
            field for text in texts if len(text) <= _MAX_HEADING_LENGTH and (field := self._field_of(text)) is not None
        }

    def _best_header_from(self, index: int) -> _Header | None:
        """Return the header starting at or just below a row that has the most fields in the fewest rows."""
        rows = self._sheet.rows
        data_rows = {
            position
            for position in range(index, min(index + 2 * _MAX_HEADER_ROWS, len(rows)))
            if self._is_data_row(rows[position])
        }
        end = min(index + _MAX_HEADER_ROWS, len(rows))
        is_above_figures = self._label_fields and index + 1 in data_rows and len(_texts(rows[index])) > 1
        if is_above_figures and self._is_enough(self._fields_in_row(rows[index])):
            end = index + 1  # Any headings below these figures belong to another table.
        candidates = [
            self.build_header(first, last)
            for first in range(index, end)
            for last in range(first, min(first + _MAX_HEADER_ROWS, len(self._sheet.rows)))
            if data_rows.isdisjoint(range(first, last + 1))
            and not any(self._starts_body(first, row) for row in range(first + 1, last + 1))
        ]
        best = max(
            candidates, key=lambda header: (len(header.fields), header.first - header.last, -header.first), default=None
        )
        if best is None or not self._is_enough(best.fields):
            return None
        return self._with_merged_rows(best)

    def _starts_body(self, first: int, row: int) -> bool:
        """Return whether a row below a header starts the body, because few of its cells are headings."""
        above = self._sheet.rows[first].values
        values = self._sheet.rows[row].values
        fields = [
            self._field_of(tidy(format_cell_value(value)))
            if len(format_cell_value(value)) <= _MAX_HEADING_LENGTH
            else None
            for value in values
        ]
        filled = sum(
            value is not None and field is None and self._field_of(tidy(format_cell_value(above[position]))) is not None
            for position, (value, field) in enumerate(zip(values, fields, strict=True))
            if position < len(above) and above[position] is not None
        )
        return filled > 0 and filled >= sum(field is not None for field in fields)

    def _with_merged_rows(self, header: _Header) -> _Header:
        """Extend a header to the rows that its vertically merged cells cover."""
        rows = self._sheet.rows
        lowest = max(
            (self._vertical_merges.get((rows[header.first].number, column.at), 0) for column in header.columns),
            default=0,
        )
        last = header.last
        while last + 1 < len(rows) and rows[last + 1].number <= lowest and last - header.first < _MAX_HEADER_ROWS:
            last += 1
        return self.build_header(header.first, last) if last > header.last else header

    def _with_figure_labels(self, header: _Header, first_free_row: int) -> _Header:
        """Extend a header to the adjacent rows that only label the figures.

        Such labels are measures, units, or ชาย and หญิง (male and female).
        """
        rows = self._sheet.rows
        label_columns = {
            header.columns[0].at,
            *(column.at for column in header.columns if column.field in self._label_fields),
        }

        def is_header_row(row: SheetRow) -> bool:
            text_columns = {
                position for position, value in enumerate(row.values) if any(map(str.isalpha, format_cell_value(value)))
            }
            has_empty_labels = not any(
                format_cell_value(row.values[position]).strip()
                for position in label_columns - year_columns
                if position < len(row.values)
            )
            is_title = any(_TABLE_UNIT_LABEL.search(text) for text in _texts(row))
            is_title = is_title or (
                0 in text_columns
                and all(format_cell_value(row.values[position]).startswith("(") for position in text_columns - {0})
            )
            return len(text_columns) > 1 and has_empty_labels and not is_title and not self._is_data_row(row)

        year_columns = {column.at for column in header.columns if (column.field or "").startswith(YEAR_FIELD_PREFIX)}
        first = header.first
        last = header.last
        while first > first_free_row and last - first < _MAX_HEADER_ROWS and is_header_row(rows[first - 1]):
            first -= 1
        while last + 1 < len(rows) and last - first < _MAX_STATISTICS_HEADER_ROWS and is_header_row(rows[last + 1]):
            last += 1
        return self.build_header(first, last)

    def build_header(self, first: int, last: int) -> _Header:
        rows = self._sheet.rows[first : last + 1]
        width = max(len(row.values) for row in rows)
        levels = [self._texts(row, width, rows[number + 1 :]) for number, row in enumerate(rows)]
        has_several_texts = [len({*level, ""}) > 2 for level in levels]  # noqa: PLR2004 (one text is a title)
        levels = [
            level
            for number, level in enumerate(levels)
            if has_several_texts[number] or (self._label_fields and any(has_several_texts[:number]) and not level[0])
        ] or levels
        columns = []
        for position in range(width):
            headings = [level[position] for level in levels if level[position]]
            if headings:
                is_hidden = position in self._sheet.hidden_columns
                distinct_headings = tuple(dict.fromkeys(headings))
                columns.append(
                    SheetColumn(
                        position,
                        " ".join(distinct_headings),
                        self._field(headings),
                        is_hidden=is_hidden,
                        levels=distinct_headings,
                    )
                )
        return _Header(first, last, columns)

    def _field(self, headings: Sequence[str]) -> str | None:
        """Return a column's field. Try its lowest heading, then all headings joined, then each upper one."""
        for text in (headings[-1], " ".join(headings), *reversed(headings[:-1])):
            if len(text) <= _MAX_HEADING_LENGTH and (field := self._field_of(text)) is not None:
                return field
        return None

    def _texts(self, row: SheetRow, width: int, below: Sequence[SheetRow]) -> list[str]:
        """Return the headings of a row. A heading that spans several columns is copied to each of them."""
        texts = [tidy(format_cell_value(value)) for value in row.values] + [""] * (width - len(row.values))
        for position, last in self._horizontal_merges.get(row.number, ()):
            texts[position : last + 1] = (
                [texts[position]] * (min(last + 1, width) - position) if position < width else []
            )
        if (self._label_fields or not self._sheet.merged) and below:  # A CSV file does not record merged cells.
            is_filled_below = [
                any(position < len(other.values) and other.values[position] for other in below)
                for position in range(width)
            ]
            for position in range(1, width):
                if not texts[position] and is_filled_below[position] and is_filled_below[position - 1]:
                    texts[position] = texts[position - 1]
        return texts


def _side_by_side(columns: Sequence[SheetColumn]) -> list[Sequence[SheetColumn]]:
    """Split the columns into several tables if the same fields are repeated side by side."""
    known = [column for column in columns if column.field is not None and not column.is_hidden]
    fields = [column.field for column in known]
    for width in range(2, len(fields) // 2 + 1):
        if len(fields) % width == 0 and fields == fields[:width] * (len(fields) // width):
            return [known[position : position + width] for position in range(0, len(known), width)]
    return [columns]
