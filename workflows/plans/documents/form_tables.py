"""The tables of the form จ.1, with the columns, groups and totals that a layout gives them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import groupby

from workflows.plans.content.objects.issue_numbers import without_number
from workflows.plans.documents.rendering.fields import OUTSIDE, Subject, cell_of, is_sum, is_yearly, names, told, worded
from workflows.plans.documents.rendering.filled_forms import NOTHING, Cell, Row, Table
from workflows.plans.documents.rendering.layout import COLUMN, GROUP, TOTAL, Section


@dataclass(frozen=True, slots=True)
class _Column:
    above: str  # the heading that it shares with its neighbours
    heading: str
    width: int
    text: str
    year: int


def grouped(section: Section, rows: Sequence[Subject]) -> list[Subject]:
    """Return projects in the order in which the groups of a table hold them."""

    def ordered(levels: Sequence[Sequence[str]], members: Sequence[Subject]) -> list[Subject]:
        if not levels:
            return list(members)
        return [one for alike in _alike(levels[0][0], members).values() for one in ordered(levels[1:], alike)]

    return ordered(section.get(GROUP, ()), rows)


def table_of(section: Section, whole: Subject, rows: Sequence[Subject], years: Sequence[int] = ()) -> Table:
    """Return a table with a row for each subject; `whole` is what they add up to, `years` are else the plan's."""
    columns = list(_columns(section, whole, years or whole.words.content.frame.years))
    made = list(_rows(columns, section.get(GROUP, ()), rows, 0))
    made += [_sums(columns, Cell(worded(text, whole), align="right"), whole) for (text,) in section.get(TOTAL, ())]
    return Table([one.width for one in columns], _head(columns), made)


def _columns(section: Section, whole: Subject, years: Sequence[int]) -> Iterator[_Column]:
    """Yield the columns; that of money outside the plan's years only where there is some, so that rows add up."""
    for place, (heading, width, text) in enumerate(section[COLUMN]):
        if not place or OUTSIDE not in names(text) or whole.words.has_money_outside:
            for year in years if is_yearly(heading) else [0]:
                above, _sign, own = (
                    worded(part.strip(), replace(whole, year=year)) for part in heading.rpartition(">")
                )
                yield _Column(above, own, int(width), text, year)


def _head(columns: Sequence[_Column]) -> list[Row]:
    below = [Cell(one.heading) for one in columns if one.above]
    first: list[Cell] = []
    for above, alike in groupby(columns, lambda one: one.above):
        own = [Cell(one.heading, down=2 if below else 1) for one in alike]
        first += [Cell(above, across=len(own))] if above else own
    return [first, below] if below else [first]


def _rows(
    columns: Sequence[_Column], levels: Sequence[Sequence[str]], rows: Sequence[Subject], depth: int
) -> Iterator[Row]:
    if depth == len(levels):
        yield from ([_cell(column, one) for column in columns] for one in rows)
        return
    by, named, others = levels[depth]
    groups = _alike(by, rows)
    for number, (name, members) in enumerate(groups.items(), 1):
        words = members[0].words
        shown = without_number(name) if "ลำดับ" in names(named) else name
        group = Subject(words, shown, words.style.number(number), [one.item for one in members])
        if name or len(groups) > 1:
            yield _sums(columns, Cell(worded(named if name else others, group), leads=depth + 1), group)
        yield from _rows(columns, levels, members, depth + 1)


def _alike(by: str, rows: Sequence[Subject]) -> dict[str, list[Subject]]:
    """Return rows by the first line of what a text says of them; those of which it says nothing come last."""
    groups: defaultdict[str, list[Subject]] = defaultdict(list)
    for one in rows:
        name = told(by, one).partition("\n")[0]
        groups["" if name == NOTHING else name].append(one)
    return dict(sorted(groups.items(), key=lambda group: not group[0]))


def _sums(columns: Sequence[_Column], name: Cell, it: Subject) -> Row:
    across = next((place for place, one in enumerate(columns) if is_sum(one.text)), len(columns))
    cells = (_cell(one, it) if is_sum(one.text) else Cell() for one in columns[across:])
    return [replace(one, bold=True) for one in (replace(name, across=across), *cells)]


def _cell(column: _Column, it: Subject) -> Cell:
    return cell_of(column.text, replace(it, year=column.year) if column.year else it)
