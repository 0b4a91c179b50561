"""Protects individuals in a statistical table that is published as open data.

This module recognises rows about single people, and chooses the values to hide. A small count is never shown, and
cannot be derived from one total minus its other parts or from a rate in the same row.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict, deque
from collections.abc import Collection, Hashable, Iterable, Iterator, Sequence
from decimal import Decimal
from functools import lru_cache
from itertools import chain, combinations, permutations
from operator import itemgetter
from typing import Final, NamedTuple, TypeAlias

from saanphaen.workflows.core.names.name_titles import split_title
from saanphaen.workflows.core.personal_data.citizen_numbers import find_citizen_numbers
from saanphaen.workflows.core.personal_data.masking import NAME_PLACEHOLDER, NUMBER_PLACEHOLDER, PUBLIC_OUTPUT
from saanphaen.workflows.core.personal_data.patterns import NAME, NO_PERSON
from saanphaen.workflows.data.periods import first_day, last_day, period_containing
from saanphaen.workflows.imports.readers.non_data_rows import TOTAL

MIN_PUBLIC_COUNT: Final = 5
HIDDEN: Final = "hidden"
_THIRTEEN_DIGITS: Final = range(10**12, 10**13)
_NEAR_A_TRILLION: Final = range(10**11, 10**14)
_MILLION: Final = 10**6
_BAHT: Final = re.compile("บาท|baht|thb", re.IGNORECASE)
_SAMPLE_ROWS: Final = 24  # the number of rows in which to look for columns that add up
_FEW_COLUMNS: Final = 10  # up to this number, every combination of columns is tried
_STRIDES: Final = (1, 2, 3, 4)  # as in male, female, total, male, female, total
_RATE_BASES: Final = (100, 1_000, 10_000, 100_000)
# Finds a heading that identifies people: `ชื่อ-สกุล` (full name), `เลขบัตรประชาชน` (ID number) or `HN` (patient number),
# but not `ชื่อผู้รับจ้าง` (contractor's name).
_IDENTIFYING_HEADING: Final = re.compile(
    r"ชื่อ\W*(?:และ)?สกุล|นามสกุล|เลข(?:ที่)?(?:บัตร|ประจำตัว(?!ผู้เสียภาษี))|^รายชื่อผู้(?!ประกอบ)|^HN$"
    r"|ชื่อผู้(?:ป่วย|รับ(?!จ้าง|เหมา|สัมปทาน))|(?:full|first|last|sur)[ _]?name|(?:citizen|national)[ _]?id",
    re.IGNORECASE,
)
# Matches a word such as `อายุ` (age) or `พิการ` (disabled), which shows that "boys ..." labels a group and not a child.
_GROUP_WORDS: Final = re.compile(
    rf"{NO_PERSON.pattern}|ผู้|อายุ|วัย|ระดับ|ประเภท|ทั้งหมด|รวม|อื่น|ทั่วไป|พิการ|โรค|ตำบล|แรกเกิด|น้ำหนัก|ส่วนสูง|ปฐมวัย|"
    r"ชั้น|อนุบาล|ประถม|มัธยม|ที่|ใน|นอก|ไทย|ต่าง|ไร้|ยากจน|กำพร้า|ภาวะ|เตี้ย|อ้วน|ผอม|และ|เด็ก|ราย"
)
# These titles of children are also the ordinary words for "boy" and "girl".
_CHILD_TITLES: Final = frozenset({"เด็กชาย", "เด็กหญิง"})
_FULL_NAME: Final = re.compile(r"[ก-๎]{2,20} +(?:ณ )?[ก-๎]{2,30}")
_ROW_NUMBER: Final = re.compile(r"^\d+[.)]? *")
_REMARK: Final = re.compile(r" *(?:[(\[,\d]|หมู่|บ้านเลขที่|โทร).*")
_Numbers: TypeAlias = Sequence[Decimal | int]


class SuppressionCell(NamedTuple):
    """A number and its place in the table."""

    number: Decimal
    period: str
    kind: str
    area: str
    parents: tuple[str, ...] = ()  # the areas that contain this one, nearest first
    level: str = ""
    dimensions: frozenset[tuple[str, str]] = frozenset()
    is_total: bool = False
    column: int = 0  # the measure, if the table has several

    @property
    def row(self) -> Hashable:
        """The key that the cell shares with the other cells of its row."""
        return self.area, self.dimensions, self.kind, self.period


def are_individuals(heading: str, labels: Collection[str]) -> bool:
    """Return whether the distinct labels under a heading identify single people.

    They do if the heading asks for a personal name or ID number, or if most labels are full names with a title. Names
    without a title under any other heading are not recognised.
    """
    labels = [_ROW_NUMBER.sub("", label.strip()) or label for label in labels if label.strip()]
    if not labels:
        return False
    if _IDENTIFYING_HEADING.search(heading):
        return True
    rows = [label for label in labels if not TOTAL.match(label)]
    return 2 * sum(map(_is_person, rows)) > len(rows)


def _is_person(label: str) -> bool:
    """Return whether a label begins with a titled full name, or was masked when it was imported."""
    if label in {NAME_PLACEHOLDER, NUMBER_PLACEHOLDER} or PUBLIC_OUTPUT.split_by_data_kind(label)[0][1] == NAME:
        return True
    title, name = split_title(_REMARK.sub("", label))
    is_full_name = _FULL_NAME.fullmatch(name) is not None
    return title in _CHILD_TITLES and is_full_name and not any(map(_GROUP_WORDS.match, name.split()))


def citizen_numbers_among(numbers: Iterable[Decimal], unit: str) -> set[Decimal]:
    """Return the values of a measure that may be citizen numbers: those with 13 digits and a valid check digit.

    One in ten amounts of trillions of baht has such a digit by chance. Whole millions are therefore exempt, and so is
    a measure in baht if most of its values with 12 to 14 digits cannot be citizen numbers.
    """
    large = {number for number in numbers if int(number) in _NEAR_A_TRILLION}
    whole = (number for number in large if number == int(number))
    candidates = (number for number in whole if int(number) in _THIRTEEN_DIGITS and number % _MILLION)
    valid = {number for number in candidates if any(find_citizen_numbers(str(int(number))))}
    are_amounts = _BAHT.search(unit) and 2 * len(valid) < len(large)
    return set() if are_amounts else valid


def cells_to_hide(cells: Sequence[SuppressionCell], protected_columns: Collection[int] = (0,)) -> set[int]:
    """Return the indexes of the counts above zero and below the threshold, and of the cells that protect them."""
    small = (index for index, cell in enumerate(cells) if 0 < cell.number < MIN_PUBLIC_COUNT)
    hidden = {index for index in small if cells[index].column in protected_columns}
    if not hidden:
        return hidden
    # Each hidden cell needs further hidden cells in every sum that it belongs to, and so do those in turn.
    groups = _sum_groups(cells) + [(members, False) for members in _sums_across_columns(cells)]
    groups_of = defaultdict(list)
    for group_index, (members, _is_one_dimension) in enumerate(groups):
        for index in members:
            groups_of[index].append(group_index)
    waiting = deque(sorted(hidden))
    protected = set()
    while waiting:
        for group_index in groups_of[waiting.popleft()]:
            if group_index not in protected:
                protected.add(group_index)  # hiding more cells later cannot expose this group again
                members, is_one_dimension = groups[group_index]
                complement = _complementary_cells(cells, members, hidden, is_one_dimension=is_one_dimension)
                hidden.update(complement)
                waiting.extend(complement)
    return hidden


def revealing_rates(
    rates: Sequence[SuppressionCell], counts: Sequence[SuppressionCell], hidden: Collection[int]
) -> set[int]:
    """Return the indexes of the rates that are calculated from a hidden count and another count of their row."""
    rows = _index_by_row(counts)
    revealing = set()
    for index, rate in enumerate(rates):
        pairs = permutations(rows.get(rate.row, {}).values(), 2)
        secret = ((counts[part], counts[whole]) for part, whole in pairs if part in hidden or whole in hidden)
        if any(_is_rate(rate.number, part.number, whole.number) for part, whole in secret):
            revealing.add(index)
    return revealing


def _is_rate(rate: Decimal, part: Decimal, whole: Decimal) -> bool:
    if not (part and whole):
        return False
    last_digit = Decimal(1).scaleb(max(-6, min(0, int(rate.as_tuple().exponent))))
    return any(abs(base * part / whole - rate) < last_digit for base in _RATE_BASES)


def _index_by_row(cells: Sequence[SuppressionCell]) -> dict[Hashable, dict[int, int]]:
    """Return the index of each cell by row and column."""
    rows: dict[Hashable, dict[int, int]] = {}
    for index, cell in enumerate(cells):
        rows.setdefault(cell.row, {})[cell.column] = index
    return rows


def _sums_across_columns(cells: Sequence[SuppressionCell]) -> Iterator[list[int]]:
    """Yield the cells of each row that are a total and its parts. A workbook's tables have different columns."""
    tables = defaultdict(list)
    for row in _index_by_row(cells).values():
        if len(row) > 1:
            tables[frozenset(row)].append(row)
    for table, rows in tables.items():
        columns = sorted(table)
        indexes = [[row[column] for column in columns] for row in rows]
        numbers = [[_int_if_whole(cells[index].number) for index in row] for row in indexes]
        for positions in _find_column_sums([row for row in numbers if any(row)]):
            yield from ([row[position] for position in positions] for row in indexes)


def _int_if_whole(number: Decimal) -> Decimal | int:
    """Return a whole number as an integer, which is much faster to add and to look up."""
    return int(number) if number == int(number) else number


def _find_column_sums(rows: Sequence[_Numbers]) -> Iterator[tuple[int, ...]]:
    """Yield the position of each total with those of its parts. Headings do not say which these are."""
    if not rows:
        return
    sample = _sample(rows)
    positions = [_positions_by_number(row) for row in sample]
    for parts in sorted(_possible_parts(range(len(rows[0])))):
        sums = (sum(numbers) for numbers in map(itemgetter(*parts), sample))
        totals = [by_number.get(number, ()) for by_number, number in zip(positions, sums, strict=True) if number]
        for total, count in Counter(chain.from_iterable(totals)).items():
            if 2 * count >= len(totals) and total not in parts and _adds_up(rows, total, parts):
                yield total, *parts


def _sample(rows: Sequence[_Numbers]) -> list[_Numbers]:
    """Return evenly spaced rows, and a further row for each column that has only zeros in those."""
    sample = list(rows[:: len(rows) // _SAMPLE_ROWS + 1])
    for position in range(len(rows[0])):
        if not any(row[position] for row in sample):
            sample += [row for row in rows if row[position]][:1]
    return sample


def _positions_by_number(row: _Numbers) -> dict[Decimal | int, list[int]]:
    positions: dict[Decimal | int, list[int]] = {}
    for position, number in enumerate(row):
        positions.setdefault(number, []).append(position)
    return positions


def _adds_up(rows: Sequence[_Numbers], total: int, parts: tuple[int, ...]) -> bool:
    """Return whether at least half of the rows add up. Rows such as 0 = 0 + 0 are not counted.

    One row must have two parts above zero, because 7 = 7 + 0 also holds for unrelated columns with many zeros.
    """
    parts_of = itemgetter(*parts)
    counted = [row for row in rows if row[total] or any(parts_of(row))]
    matching = [row for row in counted if row[total] == sum(parts_of(row))]
    return 2 * len(matching) >= len(counted) and any(sum(map(bool, parts_of(row))) > 1 for row in matching)


def _possible_parts(columns: Sequence[int]) -> Iterable[tuple[int, ...]]:
    """Return the sets of columns that may form a sum. Wide tables get only pairs and evenly spaced sets."""
    if len(columns) <= _FEW_COLUMNS:
        return [parts for size in range(2, len(columns)) for parts in combinations(columns, size)]
    spaced = (
        tuple(columns[first : last + 1 : stride])
        for stride in _STRIDES
        for first in range(len(columns))
        for last in range(first + stride, len(columns), stride)
    )
    return {*combinations(columns, 2), *spaced}


def _complementary_cells(
    cells: Sequence[SuppressionCell], members: list[int], hidden: set[int], *, is_one_dimension: bool
) -> list[int]:
    """Return the further cells to hide, so that a group's hidden numbers cannot be worked out.

    The group needs two hidden numbers whose sum can be split in several ways. The smallest cells are chosen.
    """
    numbers = [cells[index].number for index in members if index in hidden]
    visible = sorted(set(members) - hidden, key=lambda index: (not cells[index].number, cells[index].number, index))
    is_ambiguous = len(numbers) > 1 and sum(numbers) >= MIN_PUBLIC_COUNT and set(numbers) != {MIN_PUBLIC_COUNT - 1}
    to_hide = [] if is_ambiguous else [index for index in visible[:1] if cells[index].number or len(numbers) == 1]
    totals = sorted((index for index in members if cells[index].is_total), key=lambda index: cells[index].number)
    if is_one_dimension and len(totals) < len(members):
        # A table does not say which rows a subtotal covers, so only the largest total stays visible.
        to_hide += [index for index in totals[:-1] if index not in hidden]
    return to_hide


def _sum_groups(cells: Sequence[SuppressionCell]) -> list[tuple[list[int], bool]]:
    """Return the sets of parts with their total, and whether each runs along a single dimension."""
    index_of = {(cell.column, cell.row): index for index, cell in enumerate(cells)}
    kinds = tuple(sorted({cell.kind for cell in cells}))
    groups: dict[Hashable, tuple[list[int], bool]] = {}
    for index, cell in enumerate(cells):
        for axis, detail, row in _possible_totals(cell, kinds):
            total = cell.column, row
            # The total of a dimension or of the nearest area is often published elsewhere.
            if total in index_of or axis in {"dimension", "table", "nearest"}:
                start = [index_of[total]] if total in index_of else []
                groups.setdefault((axis, detail, total), (start, axis == "dimension"))[0].append(index)
    return [group for group in groups.values() if len(group[0]) > 1]


def _possible_totals(
    cell: SuppressionCell, kinds: tuple[str, ...]
) -> Iterator[tuple[str, str, tuple[str, frozenset[tuple[str, str]], str, str]]]:
    """Yield each direction in which a cell can be added up, as (axis, detail, row key of the total).

    The axis is one "dimension", all dimensions ("table"), the "nearest" larger area, a further "area", or "time". The
    detail separates the different sums that have the same total.
    """
    area = cell.area
    dimensions = cell.dimensions
    kind = cell.kind
    period = cell.period
    for pair in sorted(dimensions):
        yield "dimension", pair[0], (area, dimensions - {pair}, kind, period)
    if len(dimensions) > 1:
        yield "table", "|".join(sorted(name for name, _value in dimensions)), (area, frozenset(), kind, period)
    for distance, parent in enumerate(cell.parents):
        yield "area" if distance else "nearest", cell.level, (parent, dimensions, kind, period)
    for longer in _periods_around(period, kind, kinds):
        yield "time", kind, (area, dimensions, *longer)


@lru_cache(maxsize=4096)
def _periods_around(period: str, kind: str, kinds: tuple[str, ...]) -> list[tuple[str, str]]:
    """Return the kind and the period of each period of another kind that fully contains this one."""
    first = first_day(period, kind)
    last = last_day(period, kind)
    others = ((other, period_containing(first, other)) for other in kinds if other != kind)
    return [(other, around) for other, around in others if around == period_containing(last, other)]
