"""Reads the dated figures of the rows that sheets have for whole projects."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field

from saanphaen.workflows.budget.ledger.lines import AssignedLine
from saanphaen.workflows.budget.ledger.models import LedgerStatement
from saanphaen.workflows.budget.ledger.reconciliation import SheetVersion, SpendingFigure, SpendingSheet, known_sum


@dataclass(slots=True)
class RowHistory:
    """The activities that a project's row covers, and what the sheets have stated for them together."""

    activity_ids: set[int] = field(default_factory=set)
    figures: dict[dt.date, SpendingFigure] = field(default_factory=dict)  # By day, oldest first.
    statement_ids: dict[dt.date, int] = field(default_factory=dict)  # The source of each day's figure.
    # By day, the activities whose own lines are a part of the figure.
    parts: dict[dt.date, set[int]] = field(default_factory=dict)


def projects_with_rows(lines: Iterable[AssignedLine], activity_projects: Mapping[int, int]) -> dict[int, RowHistory]:
    """Return an empty history for each project that has a row among the lines that count, by project id."""
    histories: dict[int, RowHistory] = {}
    for assigned in lines:
        if assigned.is_project_row:
            project_id = activity_projects[next(iter(assigned.portions))]
            histories.setdefault(project_id, RowHistory()).activity_ids.update(assigned.portions)
    return histories


def add_row_figures(
    histories: Iterable[RowHistory], sheets: Sequence[SpendingSheet], versions: Iterable[SheetVersion]
) -> None:
    """Fill in histories from the lines that counted after each sheet.

    Lines that a sheet lists side by side add up. So if it has a line for one activity, and a line with a name that fits
    only the project, both belong to the project's figure. A line that release 1.1.0 divided counts as it was stated.
    """
    by_activity = {key: history for history in histories for key in history.activity_ids}
    listings = _listings(sheets) if by_activity else {}
    for day, statement, lines in versions:
        lines_by_project = defaultdict(list)
        for assigned in lines:
            history = by_activity.get(next(iter(assigned.portions), 0))
            if history and not assigned.remainder and assigned.portions.keys() <= history.activity_ids:
                lines_by_project[min(history.activity_ids)].append(assigned)
        for key, project_lines in lines_by_project.items():
            rows = [assigned for assigned in project_lines if len(assigned.portions) > 1]
            if any(assigned.line.statement_id == statement.id for assigned in rows):
                beside = {listing for assigned in rows for listing in listings[assigned.line.key]}
                summed = [assigned for assigned in project_lines if not beside.isdisjoint(listings[assigned.line.key])]
                _add_figure(by_activity[key], day, statement, summed)


def _listings(sheets: Sequence[SpendingSheet]) -> dict[str, set[tuple[int, dt.date | None]]]:
    """Return the statements that list each key. Those of a progress sheet come with the day of the line."""
    listings = defaultdict(set)
    for statement, lines in sheets:
        for assigned in lines:
            listings[assigned.line.key].add((statement.id, assigned.line.as_of if statement.is_partial else None))
    return listings


def _add_figure(history: RowHistory, day: dt.date, statement: LedgerStatement, lines: Sequence[AssignedLine]) -> None:
    figure = SpendingFigure(
        min(assigned.line.as_of or day for assigned in lines),
        known_sum(assigned.line.committed for assigned in lines),
        known_sum(assigned.line.paid for assigned in lines),
        changed_on=max(assigned.line.as_of or day for assigned in lines),
    )
    if figure.is_stated:
        history.figures[figure.known_on] = figure
        history.statement_ids[figure.known_on] = statement.id
        own_lines = (assigned for assigned in lines if len(assigned.portions) == 1)
        history.parts[figure.known_on] = {key for assigned in own_lines for key in assigned.portions}
