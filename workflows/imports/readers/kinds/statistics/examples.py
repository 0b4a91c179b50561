"""Picks example values from each imported table, so that a user can check their measure, area and period.

An `IndicatorLine` is one series. A choice is a decision on how to read the table, such as its unit or its subject (the
topic from its title). The user can correct a choice by its key.
"""

from __future__ import annotations

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from itertools import islice
from typing import Final

from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect, choice_key, split_key
from saanphaen.workflows.imports.readers.kinds.statistics.headings import MEASURE
from saanphaen.workflows.imports.readers.kinds.statistics.series import IndicatorLine, ValueCell
from saanphaen.workflows.imports.readers.sheets import CellRef
from saanphaen.workflows.imports.readers.values.examples import Example, TableExamples

_MAX_TABLES: Final = 12
_EXAMPLES_FOR_SINGLE_TABLE = 3
_EXAMPLES_PER_TABLE = 2
_MAX_SERIES_COMPARED: Final = 500


@dataclass(frozen=True, slots=True)
class TableFacts:
    """The rows of a table with all its printed pages, and the keys of the choices that describe it."""

    sheet: str | None
    first_row: int
    last_row: int
    choice_keys: Sequence[str]
    subject_key: str = ""
    """The key of the subject choice, if the file adds a subject to the names of the series."""


def lines_by_table(lines: Sequence[IndicatorLine], tables: Sequence[TableFacts]) -> list[list[IndicatorLine]]:
    """Return the series that have values in each table."""
    starts: defaultdict[str | None, list[tuple[int, int]]] = defaultdict(list)
    for index, table in sorted(enumerate(tables), key=lambda numbered: numbered[1].first_row):
        starts[table.sheet].append((table.first_row, index))
    table_lines: list[list[IndicatorLine]] = [[] for _table in tables]
    for line in lines:
        places = {figure.at for figure in line.figures.values()} if tables[1:] else {line.at}
        for index in {_table_at(starts[place.sheet], place) for place in places if starts[place.sheet]}:
            table_lines[index].append(line)
    return table_lines


def pick_table_examples(
    lines: Sequence[IndicatorLine], tables: Sequence[TableFacts], provinces: Collection[str]
) -> list[TableExamples]:
    """Return examples from the first tables, preferring the user's provinces and dissimilar series."""
    by_table = zip(tables, lines_by_table(lines, tables), strict=True)
    filled = [(table, table_lines) for table, table_lines in by_table if any(map(_has_number, table_lines))]
    count = _EXAMPLES_PER_TABLE if filled[1:] else _EXAMPLES_FOR_SINGLE_TABLE
    return [
        TableExamples(_choice_keys(table), _pick_examples(table, table_lines, provinces, count))
        for table, table_lines in filled[:_MAX_TABLES]
    ]


def _has_number(line: IndicatorLine) -> bool:
    return any(figure.value is not None for figure in line.figures.values())


def _choice_keys(table: TableFacts) -> list[str]:
    """Return a table's choice keys. A table without a subject also gets the key for the sheet's measure."""
    has_subject = any(split_key(key)[0] is Aspect.SUBJECT for key in table.choice_keys)
    return (
        [*table.choice_keys] if has_subject else [*table.choice_keys, choice_key(Aspect.CONTEXT, MEASURE, table.sheet)]
    )


def _table_at(starts: Sequence[tuple[int, int]], place: RowLocation) -> int:
    """Return the index of the table that contains a row. `starts` has each table's first row and index."""
    return starts[max(0, bisect_right(starts, place.row, key=lambda start: start[0]) - 1)][1]


def _pick_examples(
    table: TableFacts, lines: Sequence[IndicatorLine], provinces: Collection[str], count: int
) -> list[Example]:
    def is_inside(figure: ValueCell) -> bool:
        is_on_sheet = figure.at.sheet == table.sheet
        return figure.value is not None and is_on_sheet and table.first_row <= figure.at.row <= table.last_row

    own_first = sorted(lines, key=lambda line: line.location.province not in provinces)
    candidates = list(
        islice((line for line in own_first if any(map(is_inside, line.figures.values()))), _MAX_SERIES_COMPARED)
    )
    picked: list[IndicatorLine] = []
    while candidates and len(picked) < count:
        names = {line.name for line in picked}
        areas = {line.location for line in picked}
        likeness = [(line.name in names, line.name in names and line.location in areas) for line in candidates]
        picked.append(candidates.pop(likeness.index(min(likeness))))
    # The second example shows the first period, and the others the last.
    figures = [
        list(filter(is_inside, line.figures_by_date()))[0 if index == 1 else -1] for index, line in enumerate(picked)
    ]
    return list(map(_example, picked, figures))


def _example(line: IndicatorLine, figure: ValueCell) -> Example:
    return Example(
        cell=CellRef(figure.at.sheet, figure.at.row, figure.column),
        measure=line.measure or "",
        area=line.area or "",
        place=line.place or "",
        period=figure.period.text,
        is_fiscal=line.is_fiscal,
        value=str(figure.value),
        unit=line.unit or "",
    )
