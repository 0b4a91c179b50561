"""Recognises a list whose activities stand above their project, and puts each project first."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import groupby

from workflows.imports.readers.interpretation.model import RowRole
from workflows.imports.readers.subtotals.wording import Rank, rank_of
from workflows.plans.content.project_reader.row_kinds import CALLED_PROJECT, Entry
from workflows.plans.content.project_reader.suggested_choices import Proposals


@dataclass(frozen=True, slots=True)
class _Run:
    """Activities in a row, with the projects directly above and below them."""

    activities: Sequence[Entry]
    above: Entry | None
    below: Entry | None

    def ends_in_project(self, *, may_be_unmarked: bool) -> bool:
        """Tell whether the row below can be a project, and not a detail of the last activity."""
        if self.below is None or not self.below.money.amount:
            return False
        if self.below.number:
            return self.below.number.isdecimal()
        return bool(CALLED_PROJECT.match(self.below.name)) or (may_be_unmarked and not self.activities[-1].number)

    def adds_up_to(self, project: Entry | None) -> bool:
        """Tell whether the activities of the highest rank have as much money as a project."""
        top = min(rank_of(entry.name) for entry in self.activities)
        amount = sum(entry.money.amount for entry in self.activities if rank_of(entry.name) is top)
        return project is not None and 0 < amount == project.money.amount


def with_projects_first(entries: Sequence[Entry], proposals: Proposals) -> Sequence[Entry]:
    """Return the rows with each project before its activities, if more activities add up downwards than upwards."""
    if not any("กิจกรรม" in entry.cells.texts.get(entry.layout.name, "") for entry in entries):
        return entries
    runs = list(_runs(entries))
    upwards = sum(run.adds_up_to(run.above) or bool(run.above and not run.above.money.amount) for run in runs)
    closed = [run for run in runs if run.ends_in_project(may_be_unmarked=runs[0].above is None)]
    downwards = sum(run.adds_up_to(run.below) for run in closed)
    if downwards <= upwards or 2 * downwards < len(runs):
        return entries
    projects = {
        run.below.cells.at.row: (run.below, run.activities)
        for run in closed
        if run.below and not proposals.chosen_role(run.below.cells.at.row)
    }
    are_numbered = all(
        project.number and not any(entry.number for entry in activities) for project, activities in projects.values()
    )
    are_bold = all(row in proposals.table.sheet.bold_rows for row in projects)
    is_shown = downwards > 1 and (are_numbered or are_bold)
    if not projects or not (is_shown or proposals.are_subtotals(list(projects))):
        return entries
    return _reordered(entries, list(projects.values()))


def _runs(entries: Sequence[Entry]) -> Iterator[_Run]:
    """Yield the runs of activities. The heading of a group or a total separates them from a project."""
    rows = [entry for entry in entries if entry.group or entry.role is RowRole.TOTAL or _begins_item(entry)]
    start = 0
    for is_activity, group in groupby(rows, _is_activity):
        members = list(group)
        end = start + len(members)
        if is_activity:
            yield _Run(members, _project_at(rows, start - 1), _project_at(rows, end))
        start = end


def _begins_item(entry: Entry) -> bool:
    return entry.role is RowRole.DATA and bool(entry.name) and not entry.is_wrapped


def _is_activity(entry: Entry) -> bool:
    return entry.role is RowRole.DATA and rank_of(entry.name) >= Rank.MAIN_ACTIVITY


def _project_at(rows: Sequence[Entry], index: int) -> Entry | None:
    return rows[index] if 0 <= index < len(rows) and rows[index].role is RowRole.DATA else None


def _reordered(entries: Sequence[Entry], projects: Sequence[tuple[Entry, Sequence[Entry]]]) -> list[Entry]:
    """Move each project, with the further lines of its texts, before its first activity."""
    positions = {id(entry): index for index, entry in enumerate(entries)}
    result = list(entries)
    for project, activities in projects:
        first, own = positions[id(activities[0])], positions[id(project)]
        end = own + 1
        while end < len(entries) and entries[end].is_wrapped:
            end += 1
        result[first:end] = [*entries[own:end], *entries[first:own]]
        for entry in activities:
            entry.is_activity = True
    return result
