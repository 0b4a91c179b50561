"""Lists how a project's contracts and payments developed, with the date and source of each figure."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.budget.ledger.balances import YearPosition
from workflows.budget.ledger.lines import assigned_lines, statement_is_valid
from workflows.budget.ledger.models import LedgerStatement, YearProject
from workflows.budget.ledger.reconciliation import SpendingFigure, imported_figures, known_sum, reconcile
from workflows.budget.ledger.states import StatementKind


class SpendingEvent(NamedTuple):
    """A project's totals in satang after a sheet or a report. `statement_id` is None for an office's report."""

    as_of: dt.date
    contracted: int | None
    paid: int | None
    statement_id: int | None


def spending_history(session: Session, position: YearPosition, project: YearProject) -> list[SpendingEvent]:
    """Return a project's totals for each day and source, oldest first, with at most three queries."""
    activity_ids = position.project_activities.get(project.id, [])
    updates = _imported_updates(session, position, activity_ids)
    for activity_id in activity_ids:
        for figure in position.reported.get(activity_id, ()):
            updates[figure.as_of, None][activity_id] = figure
    imported: dict[int, SpendingFigure] = {}
    reported: dict[int, SpendingFigure] = {}
    events = []
    for day, statement_id in sorted(updates, key=lambda source: (source[0], source[1] is None)):
        source_figures = imported if statement_id else reported
        source_figures.update(updates[day, statement_id])
        counted = imported | {key: reconcile(figure, imported.get(key)) for key, figure in reported.items()}
        contracted = known_sum(figure.contracted for figure in counted.values())
        paid = known_sum(figure.paid for figure in counted.values())
        if contracted is not None or paid is not None:
            events.append(SpendingEvent(day, contracted, paid, statement_id))
    return events


def _imported_updates(
    session: Session, position: YearPosition, activity_ids: Collection[int]
) -> defaultdict[tuple[dt.date, int | None], dict[int, SpendingFigure]]:
    """Return the figures by day and statement id, without those that a statement only carries forward."""
    updates: defaultdict[tuple[dt.date, int | None], dict[int, SpendingFigure]] = defaultdict(dict)
    current = position.statements.get(StatementKind.SPENDING)
    if current is None:
        return updates
    query = select(LedgerStatement).filter_by(year_id=current.year_id, kind=current.kind).where(statement_is_valid())
    statements = session.scalars(query.order_by(LedgerStatement.as_of, LedgerStatement.id)).all()
    lines = (
        assigned_lines(session, statements, activity_ids=activity_ids)
        if statements[1:]
        else {current.id: position.lines[current.kind]}
    )
    latest: dict[int, SpendingFigure] = {}
    for statement in statements:
        figures, _remainders = imported_figures(lines[statement.id], statement.as_of)
        for activity_id in activity_ids:
            figure = figures.get(activity_id)
            if figure and figure != latest.get(activity_id):
                updates[figure.as_of, statement.id][activity_id] = latest[activity_id] = figure
    return updates
