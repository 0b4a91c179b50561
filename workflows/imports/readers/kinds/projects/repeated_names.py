"""Joins the rows of a list that has one row for each activity and repeats the project's name beside it.

Each row can have its own running number, and the list can be sorted by district, so only the names show the projects.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterator, Sequence
from itertools import groupby
from typing import Final

from saanphaen.workflows.core.thai import comparison_key
from saanphaen.workflows.imports.readers.figures import OF_PROVINCE
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.kinds.projects import headings
from saanphaen.workflows.imports.readers.kinds.projects.row_kinds import ClassifiedRow
from saanphaen.workflows.imports.readers.kinds.projects.suggested_choices import TableGuesses
from saanphaen.workflows.imports.readers.sheets import CellRef

ACTIVITIES: Final = "activities"
PROJECTS: Final = "projects"

_Rows = list[ClassifiedRow]


def join_repeated_names(entries: Sequence[ClassifiedRow], guesses: TableGuesses) -> list[ClassifiedRow] | None:
    """Return the rows with each project's activities together, or None if no rows are joined.

    Namesakes of different offices or with numbers of their own can be separate projects. If their offices differ, or
    if they are not neighbours, the user is asked.
    """
    if guesses.table.is_literal or not any(entry.activity for entry in entries):
        return None
    groups = list(_namesakes(entries))
    separate = [group for group in groups if _are_read_separately(group)]
    if not separate or _choose(separate, guesses) == PROJECTS:
        return None
    for head, *rest in separate:
        for entry in rest:
            entry.number = None
            entry.is_activity = entry.repeats_project = True
        head.repeats_project = True
    return [entry for group in groups for entry in group]


def _namesakes(entries: Sequence[ClassifiedRow]) -> Iterator[_Rows]:
    """Group the activity rows that share a project between two headings or totals. Other rows stay in their places."""
    for is_data, run in groupby(entries, lambda entry: entry.role is RowRole.DATA and not entry.is_subtotal):
        groups: dict[Hashable, _Rows] = {}
        key: Hashable = None
        for entry in run:
            if is_data and entry.name and entry.activity and not entry.is_wrapped:
                key = (comparison_key(entry.name), *map(entry.texts.get, (*headings.GROUPS, OF_PROVINCE)))
            elif (entry.name and not entry.is_wrapped) or not is_data:
                key = entry.cells.at
            groups.setdefault(key, []).append(entry)
        yield from groups.values()


def _named(group: _Rows) -> _Rows:
    return [entry for entry in group if entry.name and entry.activity and not entry.is_wrapped]


def _are_neighbours(group: _Rows) -> bool:
    return group[-1].cells.at.row - group[0].cells.at.row < len(group)


def _are_read_separately(group: _Rows) -> bool:
    """Return whether several rows name the project, and their numbers or the rows between them keep them apart."""
    named = _named(group)
    return len(named) > 1 and (
        any(entry.number not in (None, named[0].number) for entry in named) or not _are_neighbours(group)
    )


def _choose(groups: Sequence[_Rows], guesses: TableGuesses) -> str:
    def is_doubtful(group: _Rows) -> bool:
        offices = {entry.texts.get(headings.OFFICE) for entry in group} - {None}
        return len(offices) > 1 or not _are_neighbours(group)

    doubtful = next(filter(is_doubtful, groups), None)
    example = _named(doubtful or groups[0])
    first = example[0]
    source = CellRef(first.cells.at.sheet, first.cells.at.row, first.layout.name)
    options = (ACTIVITIES, PROJECTS)
    if doubtful is None:
        return guesses.decide(Aspect.REPEATED_NAMES, ACTIVITIES, source, options=options)
    names = ", ".join(f"“{entry.activity}”" for entry in example[:3])
    return guesses.ask(
        "repeated_names",
        Aspect.REPEATED_NAMES,
        PROJECTS,
        source,
        options=options,
        text=first.name,
        count=f"{len(example):,}",
        other=names,
    )
