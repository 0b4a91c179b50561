"""Lists how a project's totals and payments developed, with the date and source of each figure."""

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


class SpendingEvent(NamedTuple):
    """A project's amounts in satang after a sheet or a report. `statement_id` is None for an office's entry."""

    as_of: dt.date
    total: int | None
    paid: int | None
    statement_id: int | None
    is_contract: bool = False  # A recorded contract changed on this day. It states no payments.


def spending_history(session: Session, position: YearPosition, project: YearProject) -> list[SpendingEvent]:
    """Return a project's amounts for each day and source, oldest first, with at most four queries.

    A sheet or a report shows the totals that it states, even if others count. A change of a contract shows what counts.
    """
    activity_ids = position.project_activities.get(project.id, [])
    whole = position.whole_project(project.id)
    rows = _row_events(whole) if whole else []
    updates = _imported_updates(session, position, activity_ids)
    for activity_id in activity_ids:
        for figure in (figure for figure in position.spending_of(activity_id).figures if figure.report_id):
            of_day = updates[figure.as_of, None]
            of_day[activity_id] = _with_earlier_total(figure, of_day.get(activity_id))
    known = {key: replace(position.spending_of(key), figures=()) for key in activity_ids}
    events = []
    for day, statement_id in sorted(updates, key=lambda source: (source[0], source[1] is None)):
        stated = {key: figure for key, figure in updates[day, statement_id].items() if figure.is_stated}
        for key, figure in stated.items():
            known[key] = replace(known[key], figures=[*known[key].figures, figure])
        totals = {key: figure for key, figure in stated.items() if None not in (figure.committed, figure.paid)}
        figures = (_counted(known, day) | totals).values()
        events.append(SpendingEvent(day, _total(figures), known_sum(figure.paid for figure in figures), statement_id))
    row_sources = {(row.as_of, row.statement_id) for row in rows}
    events = [*rows, *(event for event in events if (event.as_of, event.statement_id) not in row_sources)]
    for day in {day for spending in known.values() for day in spending.contract_days}:
        counted = {key: figure for key, figure in _counted(known, day).items() if key not in position.whole_projects}
        counted |= {whole.key: whole.spending.on(day).figure} if whole else {}
        events.append(SpendingEvent(day, _total(counted.values()), None, None, is_contract=True))
    events.sort(key=lambda event: (event.as_of, event.is_contract))
    return [event for event in events if event.total is not None or event.paid is not None]


def _row_events(whole: WholeProject) -> list[SpendingEvent]:
    return [
        SpendingEvent(row.known_on, _total([row]), row.paid, whole.statement_ids[row.known_on])
        for row in whole.spending.row.figures
    ]


def _with_earlier_total(report: SpendingFigure, earlier: SpendingFigure | None) -> SpendingFigure:
    """Keep the total of a day's earlier report if its last one states only payments."""
    if report.committed is not None or earlier is None or earlier.committed is None:
        return report
    return report._replace(committed=max(0, earlier.used - report.used))


def _counted(known: Mapping[int, ActivitySpending], day: dt.date) -> dict[int, SpendingFigure]:
    return {key: spending.on(day).figure for key, spending in known.items()}


def _total(figures: Collection[SpendingFigure]) -> int | None:
    """Return the paid plus the unpaid money, or None if only payments are stated."""
    if all(figure.committed is None for figure in figures):
        return None
    return sum(figure.used for figure in figures)


def _imported_updates(
    session: Session, position: YearPosition, activity_ids: Collection[int]
) -> defaultdict[tuple[dt.date, int | None], dict[int, SpendingFigure]]:
    """Return the figures by day and statement id, without those that a statement only carries forward."""
    updates: defaultdict[tuple[dt.date, int | None], dict[int, SpendingFigure]] = defaultdict(dict)
    latest: dict[int, SpendingFigure] = {}
    for statement, lines in _imported_versions(session, position, activity_ids):
        figures, _remainders = imported_figures(lines, statement.as_of)
        for activity_id in activity_ids:
            figure = figures.get(activity_id)
            if figure and figure != latest.get(activity_id):
                updates[figure.as_of, statement.id][activity_id] = latest[activity_id] = figure
    return updates


def _imported_versions(
    session: Session, position: YearPosition, activity_ids: Collection[int]
) -> Iterator[tuple[LedgerStatement, Sequence[AssignedLine]]]:
    """Yield the lines of the replaced complete statements, and then those that counted after each sheet."""
    if complete := next((statement for statement, _lines in position.sheets if not statement.is_partial), None):
        query = select(LedgerStatement).filter_by(year_id=complete.year_id, kind=complete.kind, is_partial=False)
        query = query.where(statement_is_valid(), LedgerStatement.id != complete.id)
        if replaced := session.scalars(query.order_by(LedgerStatement.as_of, LedgerStatement.id)).all():
            by_id = assigned_lines(session, replaced, keys=keys_of_activities(session, complete.year_id, activity_ids))
            yield from ((statement, by_id[statement.id]) for statement in replaced)
    sheets = [
        SpendingSheet(statement, [assigned for assigned in lines if assigned.portions.keys() & activity_ids])
        for statement, lines in position.sheets
    ]
    yield from ((statement, lines) for _day, statement, lines in replay_sheets(sheets))
