"""Refuses any change that would leave an installation without an administrator who can sign in."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator
from functools import cache
from typing import TYPE_CHECKING, Final

from sqlalchemy import ColumnElement, Select, and_, event, or_, select
from sqlalchemy.orm import Session, UOWTransaction
from sqlalchemy.orm.attributes import get_history

from saanphaen.workflows.organization.errors import AdministratorNeeded
from saanphaen.workflows.organization.models import Person, Position, PositionAppointment
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.organization.safeguards.account_status import HostQuery

if TYPE_CHECKING:
    from saanphaen.engine import ProcessEngine

_ENDING_ADMINISTRATORS_KEY: Final = "administrators whose position ends"
_LOST_SIGN_IN_KEY: Final = "people who can no longer sign in"
_WHO_CAN_SIGN_IN: Final = HostQuery()


def protect_last_administrator(engine: ProcessEngine, who_signs_in: Select[str]) -> None:
    """From now on, refuse every transaction that leaves no administrator who can sign in.

    Only open-ended appointments count. One must have begun by now, or by the time the other administrator leaves.

    Args:
        engine: The engine whose transactions are checked.
        who_signs_in: A query for the ids of all people who can sign in. The host application manages accounts.
    """
    _listen()
    _WHO_CAN_SIGN_IN.register(engine, who_signs_in)


@cache
def _listen() -> None:
    event.listen(Session, "after_flush", _record_ending_administrators)
    event.listen(Session, "before_commit", check_administrator_remains)


def is_only_administrator(session: Session, person_id: str, at: dt.datetime | None) -> bool:
    """Return whether a person is the only administrator who can sign in, so that no second person can approve."""
    return administrators(session, at) == [person_id]


def is_appointed_administrator(session: Session, person_id: str, at: dt.datetime) -> bool:
    """Return whether a person is an administrator, or will become one."""
    return person_id in appointed_administrators(session, at)


def appointed_administrators(session: Session, at: dt.datetime) -> set[str]:
    """Return the people who are administrators or will become one, whether or not they can sign in."""
    is_unexpired = or_(PositionAppointment.valid_to.is_(None), PositionAppointment.valid_to > at)
    return set(
        session.scalars(
            select(PositionAppointment.person_id).where(PositionAppointment.position == ADMIN, is_unexpired)
        )
    )


def administrators(session: Session, at: dt.datetime | None) -> list[str]:
    """Return up to two administrators who can sign in, which is enough to know whether there is a second.

    If `at` is None, only open-ended appointments count.
    """
    is_in_office = (
        PositionAppointment.valid_to.is_(None)
        if at is None
        else and_(
            PositionAppointment.valid_from <= at,
            or_(PositionAppointment.valid_to.is_(None), PositionAppointment.valid_to > at),
        )
    )
    return list(session.scalars(_administrators_query(session, is_in_office).limit(2)))


def can_sign_in(session: Session, people: Collection[str]) -> set[str]:
    """Return the given people who can sign in."""
    return _WHO_CAN_SIGN_IN.filter_people(session, people, otherwise=people)


def _administrators_query(session: Session, *conditions: ColumnElement[bool]) -> Select[str]:
    """Return a query for the administrators who can sign in and whose appointments meet these conditions."""
    query = select(PositionAppointment.person_id).distinct().join(Person, Person.id == PositionAppointment.person_id)
    query = query.where(PositionAppointment.position == ADMIN, Person.left_at.is_(None), *conditions)
    who_signs_in = _WHO_CAN_SIGN_IN.query_for(session)
    if who_signs_in is None:
        return query
    return query.where(who_signs_in.where(who_signs_in.selected_columns[0] == PositionAppointment.person_id).exists())


def lock_administration(session: Session) -> None:
    """Take the lock that serialises changes of rules and rights, so that each change sees the previous one."""
    session.execute(select(Position.code).where(Position.code == ADMIN).with_for_update(key_share=True))


def record_loss_of_sign_in(session: Session, person_id: str) -> None:
    """Note in the session that a person can no longer sign in, which counts like the end of their appointment."""
    session.info.setdefault(_LOST_SIGN_IN_KEY, set()).add(person_id)


def _record_ending_administrators(session: Session, _flush: UOWTransaction) -> None:
    for row in session.dirty:
        if isinstance(row, PositionAppointment) and row.position == ADMIN:
            ending = session.info.setdefault(_ENDING_ADMINISTRATORS_KEY, {})
            ending.update((row.person_id, end) for end in _vacated_from(row))


def _vacated_from(appointment: PositionAppointment) -> Iterator[dt.datetime]:
    """Yield the new end of a previously open-ended appointment, or its old start if it now begins later."""
    end_history = get_history(appointment, "valid_to")
    start_history = get_history(appointment, "valid_from")
    if end_history.deleted and end_history.deleted[0] is None and appointment.valid_to is not None:
        yield appointment.valid_to
    elif appointment.valid_to is None and start_history.deleted and start_history.deleted[0] < appointment.valid_from:
        yield start_history.deleted[0]


def check_administrator_remains(session: Session) -> None:
    """Raise `AdministratorNeeded` if this transaction leaves no administrator. Every commit runs this."""
    session.flush()
    ending = session.info.get(_ENDING_ADMINISTRATORS_KEY, {})
    locked_out = session.info.get(_LOST_SIGN_IN_KEY, ())
    if not ending and not locked_out:
        return
    who_signs_in = _WHO_CAN_SIGN_IN.query_for(session)
    if who_signs_in is None:
        return
    lock_administration(session)
    able_to_sign_in = select(Person.id).where(Person.id.in_(ending), Person.id.in_(who_signs_in))
    lost_administrators = set(session.scalars(able_to_sign_in)) if ending else set()
    if locked_out:
        conditions = (
            PositionAppointment.position == ADMIN,
            PositionAppointment.valid_to.is_(None),
            PositionAppointment.person_id.in_(locked_out),
        )
        lost_administrators |= set(session.scalars(select(PositionAppointment.person_id).where(*conditions)))
    if not lost_administrators:
        return
    needed_by = max([session.info["now"], *(ending[person] for person in lost_administrators if person in ending)])
    remaining = _administrators_query(
        session, PositionAppointment.valid_to.is_(None), PositionAppointment.valid_from <= needed_by
    )
    if session.scalar(remaining.limit(1)) is None:
        raise AdministratorNeeded(
            "Expected an administrator to remain who can sign in, but this would end the last one: "
            "appoint another one without a last day first, and let them sign in once."
        )
