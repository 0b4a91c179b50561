"""Finds the lists in a sheet: their headings, of one or several rows, on each printed page, and what is below."""

from __future__ import annotations

import dataclasses
import re
from bisect import bisect_left
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass
from functools import cache
from itertools import takewhile
from typing import Final

from workflows.core.thai import canonical, tidy
from workflows.imports.readers.interpretation.choices import CellRef
from workflows.imports.readers.merged_cells import across, down
from workflows.imports.readers.page_headers import RepeatedHeader
from workflows.imports.readers.sheets import Row, Sheet, letters, shown

FieldOf = Callable[[str], str | None]
"""Finds the field that a heading means; it gets the letters and digits alone, small ones (see `plain_heading`)."""

IsLine = Callable[[Row], bool]

OF_YEAR: Final = "year:"
"""Begins the field of a column of one year: `year:2028`."""

_HIGHEST: Final = 4  # rows of headings
_HIGHEST_OF_FIGURES: Final = 10  # Yearbooks type each line of a heading, in two languages, in a row of its own.
_LONGEST: Final = 120  # letters of one
_SIGNS: Final = re.compile(r"[^0-9a-z\u0e01-\u0e3a\u0e40-\u0e4e]+")
_NUMBERED: Final = re.compile(r"\(?(\d{1,2})\)?")
_UNIT_OF_ALL: Final = re.compile("หน่วย ?:")
_FEWEST_NUMBERED: Final = 3
_GROUP_PREFIX: Final = 5  # letters that the headings of sibling groups share


@dataclass(frozen=True, slots=True)
class Column:
    """One column of a table."""

    at: int  # from 0
    heading: str
    """All that stands above it, from top to bottom, in one line."""
    field: str | None
    is_hidden: bool = False
    levels: Sequence[str] = dataclasses.field(default=(), compare=False)
    """Its headings one by one, from top to bottom."""
    is_chosen: bool = False
    """The user has set its field."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Table:
    """A list: its columns, the rows below its headings, and what stands above them."""

    sheet: Sheet
    columns: Sequence[Column]
    rows: Sequence[Row]
    above: Sequence[str] = ()
    titles: Sequence[tuple[CellRef, str]] = ()
    """The texts of `above`, with their cells."""
    header_rows: Sequence[int] = ()
    repeated_rows: Sequence[int] = ()
    """The titles, headings and column numbers that its printed pages repeat."""
    span: range | None = None
    """Its columns, if it shares its rows with another table."""
    key_suffix: str = ""

    def subject(self, at: int) -> str:
        """Return how choices name a column: `C`, or `C40` in a different table whose header begins in row 40."""
        return f"{letters(at)}{self.key_suffix}"

    def heading_cell(self, at: int) -> CellRef:
        """Return the lowest filled header cell of a column, or else its first cell."""
        rows = self.sheet.rows
        top = self.header_rows[0] if self.header_rows else next((row.number for row in self.rows), 1)
        first = bisect_left(rows, top, key=lambda row: row.number)
        filled = (row.number for row in rows[first : first + len(self.header_rows)] if any(row.values[at : at + 1]))
        return CellRef(self.sheet.name, max(filled, default=top), at)

    def positions(self) -> list[int]:
        """Return the visible columns that have a heading or a value."""
        headed = {column.at for column in self.columns}
        others = set(self.span or range(max((len(row.values) for row in self.rows), default=0))) - headed
        filled = {at for at in others if any(at < len(row.values) and row.values[at] for row in self.rows)}
        return sorted((headed | filled).difference(self.sheet.hidden_columns))

    def of_field(self, field: str) -> list[int]:
        """Return the columns of a field, from left to right."""
        return [column.at for column in self.columns if column.field == field and not column.is_hidden]


def plain_heading(text: str) -> str:
    """Return a heading by which it is known, whatever spaces, dots, brackets and digits it is written with."""
    return _SIGNS.sub("", canonical(text).lower())


def find_tables(
    sheet: Sheet,
    field_of: FieldOf,
    is_enough: Callable[[Collection[str]], bool],
    is_line: IsLine = lambda _row: False,
    *,
    labels: Collection[str] = (),
) -> list[Table]:
    """Return the lists of a sheet, from top to bottom.

    Args:
        sheet: Where they may be.
        field_of: Knows the headings.
        is_enough: Whether headings of these fields are those of such a list.
        is_line: Knows a line of the list, which is no heading, whatever words it has.
        labels: Of a table of figures, the fields that say what a row is about. There numbers may be headings, so are
            all words right above and below those of the figures, and each printed page is a table with its titles.
    """
    heads = list(_Finder(sheet, field_of, is_enough, is_line, labels).heads())
    if not heads:
        return []
    printed = _printed(sheet.rows[: heads[0].first])
    blocks: list[tuple[_Head, list[Row], list[int]]] = []
    for head, end in zip(heads, [*(one.first for one in heads[1:]), len(sheet.rows)], strict=True):
        rows, repeated = _body(sheet.rows[head.last + 1 : end], printed)
        if blocks and not labels and blocks[-1][0].columns == head.columns:  # the next printed page
            blocks[-1][1].extend(rows)
            blocks[-1][2].extend([*repeated, *(row.number for row in sheet.rows[head.first : head.last + 1])])
        else:
            blocks.append((head, rows, repeated))
    tables = []
    for head, rows, repeated in blocks:
        table = _table(sheet, head, rows, repeated, is_first=head is heads[0])
        parts = _side_by_side(head.columns)
        for columns in parts:
            span = range(columns[0].at, columns[-1].at + 1) if len(parts) > 1 else None
            tables.append(dataclasses.replace(table, columns=columns, span=span))
    return tables


def guessed_tables(sheet: Sheet, field_of: FieldOf) -> list[Table]:
    """Return the list, if any, of a sheet with unknown headings: they stand in the first row that is well filled."""
    filled = [len(_texts(row)) for row in sheet.rows]
    least = max(2, max(filled, default=0) // 2)
    first = next((index for index, count in enumerate(filled[:-1]) if count >= least), None)
    if first is None:
        return []
    return [_only_table(sheet, _Finder(sheet, field_of, bool, bool, ()).head_at(first))]


def table_below(sheet: Sheet, field_of: FieldOf, header_rows: range) -> Table:
    """Return the table with the given header rows. Without any, it begins below the titles."""
    found = [index for index, row in enumerate(sheet.rows) if row.number in header_rows]
    if found:
        return _only_table(sheet, _Finder(sheet, field_of, bool, bool, ()).head(found[0], found[-1]))
    first = next((at for at, row in enumerate(sheet.rows) if row.number >= header_rows.stop and _texts(row)[1:]), 0)
    return _only_table(sheet, _Head(first, first - 1, ()))


def _only_table(sheet: Sheet, head: _Head) -> Table:
    copies = RepeatedHeader(sheet.rows, range(head.first, head.last + 1)).rows_below()
    header = {tuple(_texts(row)) for row in (*sheet.rows[head.first : head.last + 1], *copies)}
    rows, repeated = _body(sheet.rows[head.last + 1 :], _printed(sheet.rows[: head.first]) | header)
    return _table(sheet, head, rows, repeated, is_first=True)


def _table(sheet: Sheet, head: _Head, rows: Sequence[Row], repeated: Sequence[int], *, is_first: bool) -> Table:
    """The titles of the first table are all rows above it. Those of a further one are the lone texts above it."""
    near = reversed(sheet.rows[max(0, head.first - _HIGHEST) : head.first])
    above = sheet.rows[: head.first] if is_first else [*takewhile(lambda row: len(_texts(row)) == 1, near)][::-1]
    titles = [
        (CellRef(sheet.name, row.number, at), tidy(shown(value)))
        for row in above
        for at, value in enumerate(row.values)
        if value is not None
    ]
    return Table(
        sheet=sheet,
        columns=head.columns,
        rows=rows,
        above=[text for _cell, text in titles],
        titles=titles,
        header_rows=tuple(row.number for row in sheet.rows[head.first : head.last + 1]),
        repeated_rows=repeated,
    )


def _texts(row: Row) -> list[str]:
    return [tidy(shown(value)) for value in row.values if value is not None]


def _printed(titles: Sequence[Row]) -> set[tuple[str, ...]]:
    """Return the rows that a further printed page may repeat. A row with a figure could be a record."""
    texts = (tuple(_texts(row)) for row in titles)
    return {one for one in texts if len(one) == 1 or all(any(map(str.isalpha, text)) for text in one)}


def _body(rows: Sequence[Row], printed: Collection[tuple[str, ...]]) -> tuple[list[Row], list[int]]:
    """Split the rows below a header into those of the table and the numbers of those that each page repeats."""
    widths = {len(texts) for texts in printed}
    body, repeated = [], []
    groups: set[str] = set()  # how the lone texts between the rows begin
    is_top = True
    for index, row in enumerate(rows):
        texts = tuple(_texts(row)) if len(row.values) - row.values.count(None) in widths else ()
        is_printed = bool(texts) and texts in printed
        if len(texts) == 1 and not is_printed:
            groups.add(texts[0][:_GROUP_PREFIX])
        elif len(texts) == 1 and texts[0][:_GROUP_PREFIX] in groups and index + 1 < len(rows):
            is_printed = len(_texts(rows[index + 1])) == 1  # Otherwise the group that the title began continues here.
        if is_printed or (is_top and _numbers_columns(row)):
            repeated.append(row.number)
        else:
            body.append(row)
        is_top = is_printed or len(body) <= 1
    return body, repeated


def _numbers_columns(row: Row) -> bool:
    """Tell whether a row reads (1) (2) (3)."""
    numbers = [_NUMBERED.fullmatch(canonical(text)) for text in _texts(row)]
    counted = [int(found[1]) if found else 0 for found in numbers]
    return len(counted) >= _FEWEST_NUMBERED and counted == list(range(1, len(counted) + 1))


@dataclass(frozen=True, slots=True)
class _Head:
    first: int  # index of its first row
    last: int
    columns: Sequence[Column]

    @property
    def fields(self) -> set[str]:
        return {column.field for column in self.columns if column.field is not None and not column.is_hidden}


class _Finder:
    def __init__(
        self,
        sheet: Sheet,
        field_of: FieldOf,
        is_enough: Callable[[Collection[str]], bool],
        is_line: IsLine,
        labels: Collection[str],
    ) -> None:
        self._is_line, self._labels = is_line, labels
        self._sheet, self._is_enough = sheet, is_enough
        self._across, self._down = across(sheet), down(sheet)
        self._field_of = cache(lambda text: field_of(plain_heading(text)) if text else None)

    def heads(self) -> Iterator[_Head]:
        rows = self._sheet.rows
        known = [self._known_in(row) for row in rows]
        index = free = 0
        repeats: RepeatedHeader | None = None
        columns: Sequence[Column] = ()
        while index < len(rows):
            near = known[index] and set().union(*known[index : index + _HIGHEST])
            head = self._head_from(index) if near and self._is_enough(near) else None
            if repeats and (found := repeats.partial_from(range(index, head.first + 1 if head else index + 1), known)):
                head = _Head(found[0], found[-1], columns)
            elif head is not None:
                head = self._with_words_of_figures(head, free) if self._labels else head
                repeats, columns = RepeatedHeader(rows, range(head.first, head.last + 1)), head.columns
            if head is not None:
                yield head
                index, free = head.last, head.last + 1
            index += 1

    def head_at(self, index: int) -> _Head:
        return self._with_all_below(self.head(index, index))

    def _known_in(self, row: Row) -> set[str]:
        """Return the fields that a row names; those of people or projects name hardly any."""
        if self._labels:
            texts = [] if self._is_line(row) else _texts(row)
        else:
            texts = [value for value in row.values if isinstance(value, str)]
        return {field for text in texts if len(text) <= _LONGEST and (field := self._field_of(text)) is not None}

    def _head_from(self, index: int) -> _Head | None:
        """Return the headings that begin in a row or little below it: those that tell most in fewest rows."""
        rows = self._sheet.rows
        lines = {at for at in range(index, min(index + 2 * _HIGHEST, len(rows))) if self._is_line(rows[at])}
        end = min(index + _HIGHEST, len(rows))
        is_above_figures = self._labels and index + 1 in lines and len(_texts(rows[index])) > 1
        if is_above_figures and self._is_enough(self._known_in(rows[index])):
            end = index + 1  # Further headings below its figures are those of another table.
        found = [
            self.head(first, last)
            for first in range(index, end)
            for last in range(first, min(first + _HIGHEST, len(self._sheet.rows)))
            if lines.isdisjoint(range(first, last + 1))
            and not any(self._is_filled_in(first, row) for row in range(first + 1, last + 1))
        ]
        best = max(found, key=lambda head: (len(head.fields), head.first - head.last, -head.first), default=None)
        if best is None or not self._is_enough(best.fields):
            return None
        return self._with_all_below(best)

    def _is_filled_in(self, first: int, row: int) -> bool:
        """Tell whether a row below headings is the first of the list: hardly anything in it is a heading."""
        above, values = self._sheet.rows[first].values, self._sheet.rows[row].values
        known = [self._field_of(tidy(shown(value))) if len(shown(value)) <= _LONGEST else None for value in values]
        filled = sum(
            value is not None and field is None and self._field_of(tidy(shown(above[at]))) is not None
            for at, (value, field) in enumerate(zip(values, known, strict=True))
            if at < len(above) and above[at] is not None
        )
        return filled > 0 and filled >= sum(field is not None for field in known)

    def _with_all_below(self, head: _Head) -> _Head:
        """Add the rows into which merged headings reach."""
        rows = self._sheet.rows
        lowest = max((self._down.get((rows[head.first].number, column.at), 0) for column in head.columns), default=0)
        last = head.last
        while last + 1 < len(rows) and rows[last + 1].number <= lowest and last - head.first < _HIGHEST:
            last += 1
        return self.head(head.first, last) if last > head.last else head

    def _with_words_of_figures(self, head: _Head, free: int) -> _Head:
        """Add the rows above and below that have words over the figures alone: measures, units, ชาย and หญิง."""
        rows = self._sheet.rows
        labels = {head.columns[0].at, *(column.at for column in head.columns if column.field in self._labels)}

        def belongs(row: Row) -> bool:
            said = {at for at, value in enumerate(row.values) if any(map(str.isalpha, shown(value)))}
            is_beside = not any(shown(row.values[at]).strip() for at in labels - over if at < len(row.values))
            is_title = any(_UNIT_OF_ALL.search(text) for text in _texts(row))
            is_title = is_title or (0 in said and all(shown(row.values[at]).startswith("(") for at in said - {0}))
            return len(said) > 1 and is_beside and not is_title and not self._is_line(row)

        over = {column.at for column in head.columns if (column.field or "").startswith(OF_YEAR)}
        first, last = head.first, head.last
        while first > free and last - first < _HIGHEST and belongs(rows[first - 1]):
            first -= 1
        while last + 1 < len(rows) and last - first < _HIGHEST_OF_FIGURES and belongs(rows[last + 1]):
            last += 1
        return self.head(first, last)

    def head(self, first: int, last: int) -> _Head:
        rows = self._sheet.rows[first : last + 1]
        width = max(len(row.values) for row in rows)
        levels = [self._texts(row, width, rows[number + 1 :]) for number, row in enumerate(rows)]
        several = [len({*level, ""}) > 2 for level in levels]  # noqa: PLR2004 (one text is a title)
        levels = [
            level
            for number, level in enumerate(levels)
            if several[number] or (self._labels and any(several[:number]) and not level[0])
        ] or levels
        columns = []
        for at in range(width):
            said = [level[at] for level in levels if level[at]]
            if said:
                is_hidden = at in self._sheet.hidden_columns
                each = tuple(dict.fromkeys(said))
                columns.append(Column(at, " ".join(each), self._field(said), is_hidden=is_hidden, levels=each))
        return _Head(first, last, columns)

    def _field(self, said: Sequence[str]) -> str | None:
        """Return what a column holds: its own heading tells first, then with those above it, then they alone."""
        for text in (said[-1], " ".join(said), *reversed(said[:-1])):
            if len(text) <= _LONGEST and (field := self._field_of(text)) is not None:
                return field
        return None

    def _texts(self, row: Row, width: int, below: Sequence[Row]) -> list[str]:
        """Return the headings of a row; one above several others stands above each of them."""
        texts = [tidy(shown(value)) for value in row.values] + [""] * (width - len(row.values))
        for at, last in self._across.get(row.number, ()):
            texts[at : last + 1] = [texts[at]] * (min(last + 1, width) - at) if at < width else []
        if (self._labels or not self._sheet.merged) and below:  # a CSV file does not say what was merged
            told = [any(at < len(other.values) and other.values[at] for other in below) for at in range(width)]
            for at in range(1, width):
                if not texts[at] and told[at] and told[at - 1]:
                    texts[at] = texts[at - 1]
        return texts


def _side_by_side(columns: Sequence[Column]) -> list[Sequence[Column]]:
    """Return the columns of each list where the same one stands several times beside itself."""
    known = [column for column in columns if column.field is not None and not column.is_hidden]
    fields = [column.field for column in known]
    for width in range(2, len(fields) // 2 + 1):
        if len(fields) % width == 0 and fields == fields[:width] * (len(fields) // width):
            return [known[at : at + width] for at in range(0, len(known), width)]
    return [columns]
