"""Recognises a spreadsheet whose activities are listed above their project, and puts each project first.

An entry is one classified row. Its rank follows from its first word, such as "project" or "activity", and a smaller
rank is higher in the hierarchy.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import groupby

from saanphaen.workflows.imports.readers.interpretation.model import RowRole
from saanphaen.workflows.imports.readers.kinds.projects.row_kinds import PROJECT_PREFIX, ClassifiedRow
from saanphaen.workflows.imports.readers.kinds.projects.suggested_choices import TableGuesses
from saanphaen.workflows.imports.readers.subtotals.wording import Rank, rank_of


@dataclass(frozen=True, slots=True)
class _ActivityGroup:
    """Consecutive activity rows, with the projects directly above and below them."""

    activities: Sequence[ClassifiedRow]
    above: ClassifiedRow | None
    below: ClassifiedRow | None

    def ends_in_project(self, *, may_be_unmarked: bool) -> bool:
        """Return whether the row below can be a project, and not a detail of the last activity."""
        if self.below is None or not self.below.money.amount:
            return False
        if self.below.number:
            return self.below.number.isdecimal()
        return bool(PROJECT_PREFIX.match(self.below.name)) or (may_be_unmarked and not self.activities[-1].number)

    def adds_up_to(self, project: ClassifiedRow | None) -> bool:
        """Return whether the activities of the highest rank add up to a project's amount."""
        top = min(rank_of(entry.name) for entry in self.activities)
        amount = sum(entry.money.amount for entry in self.activities if rank_of(entry.name) is top)
        return project is not None and 0 < amount == project.money.amount


def with_projects_first(entries: Sequence[ClassifiedRow], guesses: TableGuesses) -> Sequence[ClassifiedRow]:
    """Return the rows with each project before its activities, if more activities add up downwards than upwards."""
    # Skip tables in which no name contains the word "activity".
    if not any("กิจกรรม" in entry.cells.texts.get(entry.layout.name, "") for entry in entries):
        return entries
    groups = list(_activity_groups(entries))
    upwards = sum(
        group.adds_up_to(group.above) or bool(group.above and not group.above.money.amount) for group in groups
    )
    closed = [group for group in groups if group.ends_in_project(may_be_unmarked=groups[0].above is None)]
    downwards = sum(group.adds_up_to(group.below) for group in closed)
    if downwards <= upwards or 2 * downwards < len(groups):
        return entries
    projects = {
        group.below.cells.at.row: (group.below, group.activities)
        for group in closed
        if group.below and not guesses.chosen_role(group.below.cells.at.row)
    }
    are_numbered = all(
        project.number and not any(entry.number for entry in activities) for project, activities in projects.values()
    )
    are_bold = all(row in guesses.table.sheet.bold_rows for row in projects)
    is_evident = downwards > 1 and (are_numbered or are_bold)
    if not projects or not (is_evident or guesses.are_subtotals(list(projects))):
        return entries
    return _reordered(entries, list(projects.values()))


def _activity_groups(entries: Sequence[ClassifiedRow]) -> Iterator[_ActivityGroup]:
    """Yield the groups of consecutive activities. A group heading or a total separates them from a project."""
    rows = [entry for entry in entries if entry.group or entry.role is RowRole.TOTAL or _begins_item(entry)]
    start = 0
    for is_activity, group in groupby(rows, _is_activity):
        members = list(group)
        end = start + len(members)
        if is_activity:
            yield _ActivityGroup(members, _project_at(rows, start - 1), _project_at(rows, end))
        start = end


def _begins_item(entry: ClassifiedRow) -> bool:
    return entry.role is RowRole.DATA and bool(entry.name) and not entry.is_wrapped


def _is_activity(entry: ClassifiedRow) -> bool:
    return entry.role is RowRole.DATA and rank_of(entry.name) >= Rank.MAIN_ACTIVITY


def _project_at(rows: Sequence[ClassifiedRow], index: int) -> ClassifiedRow | None:
    return rows[index] if 0 <= index < len(rows) and rows[index].role is RowRole.DATA else None


def _reordered(
    entries: Sequence[ClassifiedRow], projects: Sequence[tuple[ClassifiedRow, Sequence[ClassifiedRow]]]
) -> list[ClassifiedRow]:
    """Move each project, with the further lines of its texts, before its first activity."""
    positions = {id(entry): index for index, entry in enumerate(entries)}
    reordered = list(entries)
    for project, activities in projects:
        first_activity = positions[id(activities[0])]
        project_index = positions[id(project)]
        end = project_index + 1
        while end < len(entries) and entries[end].is_wrapped:
            end += 1
        reordered[first_activity:end] = [*entries[project_index:end], *entries[first_activity:project_index]]
        for entry in activities:
            entry.is_activity = True
    return reordered
