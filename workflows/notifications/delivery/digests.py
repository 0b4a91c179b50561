"""Postpones deliveries and combines them into parcels, each of which is sent as one message.

A parcel holds either a morning digest or a person's recent new tasks.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import Final

from sqlalchemy import ColumnElement, and_, exists, func, select, update
from sqlalchemy.orm import Session

from workflows.core.calendar import DaysOff, day_of, moment_of, read_calendar
from workflows.notifications.channels import Channel
from workflows.notifications.grouping import SPAN
from workflows.notifications.kinds import OF_ACCOUNTS, OF_OFFICE_HOURS, MessageKind
from workflows.notifications.models import WAITING, Delivery, Notification
from workflows.notifications.preferences import Wishes
from workflows.notifications.scheduling import GATHERING, after_quiet
from workflows.notifications.states import DeliveryState
from workflows.organization.geography import NATION
from workflows.organization.positions.capacities import capacities_of
from workflows.organization.roles import split_group
from workflows.organization.structure.calendar_areas import areas_of

READ: Final = "read"
"""The reason in the delivery log for a new task that the recipient saw before it was due to be sent."""

_D: Final = Delivery.__table__.c
_N: Final = Notification.__table__.c
IS_WAITING: Final = and_(WAITING, _D.state == str(DeliveryState.WAITING))
_IS_NEW_TASK: Final = _D.kind == str(MessageKind.NEW_TASK)


def let_sleep(session: Session, channel: Channel, preferences: Mapping[str, Wishes], now: dt.datetime) -> set[str]:
    """Postpone due deliveries until quiet hours end, and return the people who are in quiet hours now."""
    ends = {person: after_quiet(now, preference.quiet) for person, preference in preferences.items()}
    in_quiet_hours = {person for person, end in ends.items() if end > now}
    for person in in_quiet_hours:
        due = and_(IS_WAITING, _D.channel == str(channel), _D.due_at <= now, _D.asked_by.is_(None))
        due = and_(due, _D.kind.not_in(sorted(map(str, OF_ACCOUNTS))))
        session.execute(update(Delivery).where(due, _D.person_id == person).values(due_at=ends[person]))
    return in_quiet_hours


def let_rest(session: Session, channel: Channel, preferences: Mapping[str, Wishes], now: dt.datetime) -> set[str]:
    """Postpone reminders and events to the next working morning, in the digest for those who have one.

    Returns:
        The people for whom it is now night or a non-working day.
    """
    mornings = {person: _days_off(session, person, now).awake(now) for person in preferences}
    off_work = {person for person, morning in mornings.items() if morning > now}
    for person in off_work:
        is_postponable = and_(_D.kind.in_(sorted(map(str, OF_OFFICE_HOURS))), _D.due_at <= now, _D.again_of.is_(None))
        new_values = {"digest": preferences[person].digest, "due_at": mornings[person] + GATHERING}
        session.execute(update(Delivery).where(_loose(person, channel, is_postponable)).values(new_values))
    return off_work


def pack_digest(session: Session, channel: Channel, person: str, now: dt.datetime) -> int | None:
    """Pack a person's digest and return the parcel ID, or None if it is not due or was already packed today."""
    waiting = _loose(person, channel, _D.digest.is_(True))
    morning = _morning(session, channel, person, _days_off(session, person, now), now)
    if morning > now:
        session.execute(update(Delivery).where(waiting).values(due_at=morning))
        return None
    return _pack(session, waiting, now)


def pack_new_tasks(session: Session, channel: Channel, person: str, now: dt.datetime) -> int | None:
    """Pack a person's new tasks and return the parcel ID, or None if they are postponed or were already seen.

    Tasks that arrive on a non-working day or before offices open go into the next digest. Two messages about new tasks
    are at least `SPAN` apart.
    """
    waiting = _loose(person, channel, and_(_IS_NEW_TASK, _D.digest.is_(False)))
    days_off = _days_off(session, person, now)
    today = day_of(now)
    if not days_off.is_working(today) or now < days_off.opening(today):
        morning = _morning(session, channel, person, days_off, now)
        session.execute(update(Delivery).where(waiting).values(digest=True, due_at=morning))
        return None
    last_packed_query = select(func.max(_D.packed_at)).where(
        _D.person_id == person,
        _D.channel == str(channel),
        _IS_NEW_TASK,
        _D.digest.is_(False),
        _D.packed_at > now - SPAN,
        _D.again_of.is_(None),
    )
    last_packed_at: dt.datetime | None = session.scalar(last_packed_query)
    if last_packed_at is not None:
        session.execute(update(Delivery).where(waiting).values(due_at=last_packed_at + SPAN))
        return None
    return _pack(session, waiting, now)


def _pack(session: Session, waiting: ColumnElement[bool], now: dt.datetime) -> int | None:
    """Combine deliveries into one parcel, dropping new tasks that the recipient has already seen."""
    seen = exists().where(_N.id == _D.notification_id, _N.read_at.is_not(None))
    dropped = {"state": str(DeliveryState.DROPPED), "due_at": None, "trouble": READ}
    session.execute(update(Delivery).where(waiting, _IS_NEW_TASK, seen).values(**dropped))
    parcel_id: int | None = session.scalar(select(func.min(_D.id)).where(waiting))
    if parcel_id is not None:
        session.execute(update(Delivery).where(waiting).values(parcel=parcel_id, packed_at=now))
    return parcel_id


def _loose(person: str, channel: Channel, condition: ColumnElement[bool]) -> ColumnElement[bool]:
    return and_(IS_WAITING, _D.person_id == person, _D.channel == str(channel), _D.parcel.is_(None), condition)


def _days_off(session: Session, person: str, now: dt.datetime) -> DaysOff:
    unit = next((split_group(capacity.position)[1] for capacity in capacities_of(session, person, now)), NATION)
    return read_calendar(session, areas_of(session, unit)).days_off


def _morning(session: Session, channel: Channel, person: str, days_off: DaysOff, now: dt.datetime) -> dt.datetime:
    """Return the earliest time for a person's next digest, which is `now` if it can be sent immediately."""
    today = day_of(now)
    packed_today = select(_D.id).where(
        _D.person_id == person,
        _D.channel == str(channel),
        _D.digest.is_(True),
        _D.packed_at >= moment_of(today, dt.time.min),
        _D.again_of.is_(None),
    )
    if days_off.is_working(today) and session.scalar(packed_today.limit(1)) is None:
        return max(now, days_off.opening(today) + GATHERING)
    return days_off.opening(days_off.next_working(today + dt.timedelta(days=1))) + GATHERING
