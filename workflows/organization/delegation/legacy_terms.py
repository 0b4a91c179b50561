"""Orders and absences that an earlier release let outlast their terms: they are cut at the start, without a worker."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import TYPE_CHECKING

from sqlalchemy import ColumnElement, or_, select, union
from sqlalchemy.orm import Session

from workflows.organization.delegation.dependent_terms import Tell, tell_of_own_term
from workflows.organization.models import Absence, ActingOrder, Holding
from workflows.organization.positions.departures import Resting, end_with, ending_with, let_go, over_at, successor_of
from workflows.organization.positions.endings import acted_until

if TYPE_CHECKING:
    from engine import ProcessEngine


def cut_what_outlasts(engine: ProcessEngine, tell: Tell) -> None:
    """Give each of them the end of its term; where there is none, nothing is written."""
    with engine.reading() as read:
        due = [one.id for one in _suspects(read.session, read.now) if _outlasting(read.session, one, read.now)]
    for key in due:
        with engine.unit_of_work() as uow:
            _cut(uow.session, uow.session.get_one(Holding, key, with_for_update=True), uow.now, tell)


def _suspects(session: Session, now: dt.datetime) -> Sequence[Holding]:
    """Return the holdings after whose end something goes on that names their person, the earliest end first."""

    def goes_on(table: type[Resting]) -> ColumnElement[bool]:
        later = (table.valid_to > now) & (table.valid_to > Holding.valid_to)
        return Holding.valid_to.is_not(None) & or_(table.valid_to.is_(None), later)

    named = union(
        select(Holding.id).join(ActingOrder, ActingOrder.person_id == Holding.person_id).where(goes_on(ActingOrder)),
        select(Holding.id).join(Absence, Absence.person_id == Holding.person_id).where(goes_on(Absence)),
        select(Holding.id).join(Absence, Absence.substitute_id == Holding.person_id).where(goes_on(Absence)),
    )
    return session.scalars(select(Holding).where(Holding.id.in_(named)).order_by(Holding.valid_to, Holding.id)).all()


def _outlasting(session: Session, holding: Holding, now: dt.datetime) -> list[Resting]:
    if (end := over_at(holding)) is None:
        return []
    rows = ending_with(session, holding, end, successor_of(session, holding, max(end, now)))
    return [row for row in rows if row.valid_to is None or row.valid_to > max(end, row.valid_from, now)]


def _cut(session: Session, holding: Holding, now: dt.datetime, tell: Tell) -> None:
    """Cut what outlasts one holding; what was done by an order up to now stays valid."""
    if (end := over_at(holding)) is None:
        return
    for row in _outlasting(session, holding, now):
        acted = acted_until(row, end, now) if isinstance(row, ActingOrder) and row.valid_from < now else None
        end_with(row, holding, end, now)
        if isinstance(row, ActingOrder):
            row.acted_until = acted
        tell_of_own_term(session, row, holding, now, tell)
    if end <= now:
        let_go(session, holding, successor_of(session, holding, now), now)
