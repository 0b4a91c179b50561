"""Lists how a project's totals and payments developed, with the date and source of each figure.

A total is the money that is paid, plus the money that is committed but still unpaid. Figures come from imported
spending sheets, from the progress reports that offices enter, and from recorded contracts. If they disagree,
`ActivitySpending.on` decides which figure counts in the ledger.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.balances import YearPosition
from saanphaen.workflows.budget.ledger.balances.positions import WholeProject
from saanphaen.workflows.budget.ledger.contracts.committed import ActivitySpending
from saanphaen.workflows.budget.ledger.lines import AssignedLine, assigned_lines, keys_of_activities, statement_is_valid
from saanphaen.workflows.budget.ledger.models import LedgerStatement, YearProject
from saanphaen.workflows.budget.ledger.reconciliation import (
    SpendingFigure,
    SpendingSheet,
    imported_figures,
    known_sum,
    replay_sheets,
)

_Source = tuple[dt.date, int | None]
"""A day, and the ID of an imported sheet's statement. The ID is None for the offices' reports of that day."""
_FiguresByActivity = dict[int, SpendingFigure]


class SpendingEvent(NamedTuple):
    """A project's amounts in satang after a sheet or a report. `statement_id` is None unless it was a sheet."""

    as_of: dt.date
    total: int | None
    paid: int | None
    statement_id: int | None
    is_contract: bool = False  # A recorded contract changed on this day. It states no payments.


def spending_history(session: Session, position: YearPosition, project: YearProject) -> list[SpendingEvent]:
    """Return a project's amounts for each day and source, oldest first, with at most four queries.

    The event of a sheet or a report shows the totals that it states, even where the ledger counts a different amount,
    such as that of larger contracts. The event of a contract's change shows the total that the ledger counts.
    """
    activity_ids = position.project_activities.get(project.id, [])
    # A sheet may have one row for the whole project instead of a row for each activity.
    whole_project = position.whole_project(project.id)
    row_events = _project_row_events(whole_project) if whole_project else []

    figures_by_source = _figures_of_sheets(session, position, activity_ids)
    figures_by_source |= _figures_of_reports(position, activity_ids)
    activity_events, spending_by_activity = _replay(figures_by_source, position, activity_ids)

    sources_with_row = {(event.as_of, event.statement_id) for event in row_events}
    events = [
        *row_events,
        *(event for event in activity_events if (event.as_of, event.statement_id) not in sources_with_row),
        *_contract_events(spending_by_activity, position, whole_project),
    ]
    events.sort(key=lambda event: (event.as_of, event.is_contract))
    return [event for event in events if event.total is not None or event.paid is not None]


def _project_row_events(whole_project: WholeProject) -> list[SpendingEvent]:
    """Return an event for each figure that a sheet states for the project as a whole."""
    return [
        SpendingEvent(figure.known_on, _total([figure]), figure.paid, whole_project.statement_ids[figure.known_on])
        for figure in whole_project.spending.row.figures
    ]


def _figures_of_sheets(
    session: Session, position: YearPosition, activity_ids: Collection[int]
) -> dict[_Source, _FiguresByActivity]:
    """Return the figures of imported sheets, without those that a sheet only repeats from an earlier one."""
    figures_by_source: defaultdict[_Source, _FiguresByActivity] = defaultdict(dict)
    latest: _FiguresByActivity = {}
    for statement, lines in _lines_after_each_sheet(session, position, activity_ids):
        figures, _remainders = imported_figures(lines, statement.as_of)
        for activity_id in activity_ids:
            figure = figures.get(activity_id)
            if figure and figure != latest.get(activity_id):
                figures_by_source[figure.as_of, statement.id][activity_id] = latest[activity_id] = figure
    return figures_by_source


def _lines_after_each_sheet(
    session: Session, position: YearPosition, activity_ids: Collection[int]
) -> Iterator[tuple[LedgerStatement, Sequence[AssignedLine]]]:
    """Yield each spending sheet of the year, with the activities' lines that counted after it.

    A complete sheet replaces the complete sheets before it. `position` holds only the sheets in force, so the replaced
    ones are read from the database, and come first.
    """
    if complete := next((statement for statement, _lines in position.sheets if not statement.is_partial), None):
        query = select(LedgerStatement).filter_by(year_id=complete.year_id, kind=complete.kind, is_partial=False)
        query = query.where(statement_is_valid(), LedgerStatement.id != complete.id)
        if replaced := session.scalars(query.order_by(LedgerStatement.as_of, LedgerStatement.id)).all():
            line_keys = keys_of_activities(session, complete.year_id, activity_ids)
            lines_by_statement = assigned_lines(session, replaced, keys=line_keys)
            yield from ((statement, lines_by_statement[statement.id]) for statement in replaced)
    sheets_in_force = [
        SpendingSheet(statement, [assigned for assigned in lines if assigned.portions.keys() & activity_ids])
        for statement, lines in position.sheets
    ]
    yield from ((statement, lines) for _day, statement, lines in replay_sheets(sheets_in_force))


def _figures_of_reports(position: YearPosition, activity_ids: Collection[int]) -> dict[_Source, _FiguresByActivity]:
    """Return the figures that offices have reported, with one for each activity and day."""
    figures_by_source: defaultdict[_Source, _FiguresByActivity] = defaultdict(dict)
    for activity_id in activity_ids:
        for figure in position.spending_of(activity_id).figures:
            if figure.report_id:
                figures_of_day = figures_by_source[figure.as_of, None]
                figures_of_day[activity_id] = _with_earlier_total(figure, figures_of_day.get(activity_id))
    return figures_by_source


def _with_earlier_total(report: SpendingFigure, earlier: SpendingFigure | None) -> SpendingFigure:
    """Return a report's figure. If it states only payments, it keeps the total of the same day's earlier report."""
    if report.committed is not None or earlier is None or earlier.committed is None:
        return report
    return report._replace(committed=max(0, earlier.used - report.used))


def _replay(
    figures_by_source: Mapping[_Source, _FiguresByActivity], position: YearPosition, activity_ids: Collection[int]
) -> tuple[list[SpendingEvent], dict[int, ActivitySpending]]:
    """Start with only the contracts, and add the figures source by source. A day's reports follow its sheets.

    Return an event for each source, and what is known about each activity after the last.
    """
    spending = {activity_id: replace(position.spending_of(activity_id), figures=()) for activity_id in activity_ids}
    events = []
    for day, statement_id in sorted(figures_by_source, key=lambda source: (source[0], source[1] is None)):
        stated_totals: _FiguresByActivity = {}
        for activity_id, figure in figures_by_source[day, statement_id].items():
            if figure.is_stated:
                before = spending[activity_id]
                spending[activity_id] = replace(before, figures=[*before.figures, figure])
            if figure.committed is not None and figure.paid is not None:
                stated_totals[activity_id] = figure
        # The ledger's figures fill in for the activities whose total this source does not state.
        figures = (_ledger_figures(spending, day) | stated_totals).values()
        events.append(SpendingEvent(day, _total(figures), known_sum(figure.paid for figure in figures), statement_id))
    return events, spending


def _contract_events(
    spending_by_activity: Mapping[int, ActivitySpending], position: YearPosition, whole_project: WholeProject | None
) -> Iterator[SpendingEvent]:
    """Yield an event for each day on which a contract changed. A project's row stands for the activities it covers."""
    for day in {day for spending in spending_by_activity.values() for day in spending.contract_days}:
        figures = {
            activity_id: figure
            for activity_id, figure in _ledger_figures(spending_by_activity, day).items()
            if activity_id not in position.whole_projects
        }
        if whole_project:
            figures[whole_project.key] = whole_project.spending.on(day).figure
        yield SpendingEvent(day, _total(figures.values()), paid=None, statement_id=None, is_contract=True)


def _ledger_figures(spending_by_activity: Mapping[int, ActivitySpending], day: dt.date) -> _FiguresByActivity:
    """Return the figure that the ledger counts for each activity on a day."""
    return {activity_id: spending.on(day).figure for activity_id, spending in spending_by_activity.items()}


def _total(figures: Collection[SpendingFigure]) -> int | None:
    """Return the paid plus the unpaid money, or None if only payments are stated."""
    if all(figure.committed is None for figure in figures):
        return None
    return sum(figure.used for figure in figures)
