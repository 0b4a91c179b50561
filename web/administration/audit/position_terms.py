"""Facts about terms of office that both the audit page and the export need.

A term is an appointment, or an acting order that lets a substitute work in another position. A capacity is the audit
log's name for the term under which a person acted. An operator runs commands on the server.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM
from saanphaen.web.organization.accounts.models import AccountAction
from saanphaen.workflows.organization.models import ActingOrder, PositionAppointment, RegisterCorrection
from saanphaen.workflows.organization.positions.term_history import TermChange, import_operators_at


def term_capacity(term: PositionAppointment | ActingOrder) -> str:
    """Return the capacity under which the audit log records a term of office."""
    return f"{term.position}#{term.id}" if isinstance(term, ActingOrder) else term.position


def causing_appointments(session: Session, changes: Iterable[TermChange]) -> dict[int | None, PositionAppointment]:
    """Return the appointments that automatically caused any of these changes, by ID."""
    cause_ids = {change.cause for change in changes} - {None}
    if not cause_ids:
        return {}
    appointments = session.scalars(select(PositionAppointment).where(PositionAppointment.id.in_(cause_ids)))
    return {appointment.id: appointment for appointment in appointments}


def operators_of_records(
    session: Session, rows: Iterable[PositionAppointment | ActingOrder | RegisterCorrection]
) -> dict[dt.datetime, str]:
    """Return the operators whose commands wrote these rows as the system, by time of recording."""
    return operators_by_time(session, {row.recorded_at for row in rows if row.recorded_by == SYSTEM.id})


def operators_by_time(session: Session, moments: Collection[dt.datetime]) -> dict[dt.datetime, str]:
    """Return the operators who ran an account command or imported a staff list at these times, by time."""
    if not moments:
        return {}
    query = select(AccountAction.at, AccountAction.operator).where(
        AccountAction.at.in_(moments), AccountAction.operator != ""
    )
    return {row.at: row.operator for row in session.execute(query.distinct())} | import_operators_at(session, moments)
