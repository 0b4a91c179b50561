"""Keeps apart the columns of a statistical table whose headings are equal.

Each such column gets a qualifier, which is added in brackets to the name of its measure.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence

from saanphaen.workflows.imports.readers.kinds.statistics.headings import ValueHeading
from saanphaen.workflows.imports.readers.kinds.statistics.series import ValueRow


def column_qualifiers(headings: Mapping[int, ValueHeading], groups: Sequence[Sequence[int]]) -> dict[int, str]:
    """Return a qualifier for the first column of each group whose heading also occurs above another group.

    The headings to the left qualify the columns if they all differ, as in "borrowers, amount, projects, amount".
    Otherwise the repeats are numbered from 2. If only some periods of a measure are repeated, or an area or a total is,
    a heading is probably mistyped. Such a column gets no qualifier, and its values are reported as duplicates.
    """
    by_measure: defaultdict[object, defaultdict[object, list[int]]] = defaultdict(lambda: defaultdict(list))
    for position, *_others in groups:
        heading = headings[position]
        if not heading.is_total:
            by_measure[heading.measure, heading.unit][heading.period, heading.span, heading.location].append(position)
    repeats = [
        positions
        for by_period in by_measure.values()
        if all(len(columns) > 1 for columns in by_period.values())
        for positions in by_period.values()
    ]
    repeated = {position for positions in repeats for position in positions}
    names = {group[-1]: headings[group[0]].measure for group in groups if group[0] not in repeated}
    qualifiers: dict[int, str] = {}
    for positions in repeats:
        neighbours = {position: names.get(position - 1, "") for position in positions}
        numbers = {position: str(number) for number, position in enumerate(positions[1:], 2)}
        qualifiers |= neighbours if len({*neighbours.values()} - {""}) == len(positions) else numbers
    return qualifiers


def with_qualifiers(rows: Iterable[ValueRow]) -> Iterator[ValueRow]:
    """Add the qualifiers to the names of the measures."""
    for row in rows:
        subject = row.subject
        if not (subject.qualifier and subject.name):
            yield row
            continue
        suffix = f" ({subject.qualifier})"
        label = subject.label + suffix if subject.label else ""
        qualified = subject._replace(name=subject.name + suffix, measure=f"{subject.measure}{suffix}", label=label)
        yield ValueRow(qualified, row.figures)
