"""Postpones deliveries and combines them into parcels, each of which is sent as one message.

A delivery is one notification on one channel. A parcel holds either a morning digest or a person's recent new tasks,
and has the ID of its first delivery. A resent delivery has `again_of` set, and `asked_by` if an administrator requested
it. The `trouble` column says why a delivery failed or was dropped.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import Final

from sqlalchemy import ColumnElement, and_, exists, func, select, update
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import DaysOff, day_of, moment_of, read_calendar
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.kinds import OFFICE_HOUR_KINDS, SECURITY_KINDS, MessageKind
from saanphaen.workflows.notifications.models import WAITING, Delivery, Notification
from saanphaen.workflows.notifications.preferences import NotificationPreferences
from saanphaen.workflows.notifications.scheduling import DIGEST_DELAY, after_quiet_hours
from saanphaen.workflows.notifications.states import DeliveryState
from saanphaen.workflows.organization.positions.capacities import capacities_of
from saanphaen.workflows.organization.roles import split_group

GROUPING_WINDOW: Final = dt.timedelta(minutes=30)
"""The minimum interval between two messages about a person's new tasks."""

ALREADY_READ: Final = "read"
"""The reason in the delivery log for a new task that the recipient saw before it was due to be sent."""

_DELIVERY: Final = Delivery.__table__.c
_NOTIFICATION: Final = Notification.__table__.c
IS_WAITING: Final = and_(WAITING, _DELIVERY.state == str(DeliveryState.WAITING))
_IS_NEW_TASK: Final = _DELIVERY.kind == str(MessageKind.NEW_TASK)


def postpone_for_quiet_hours(
    session: Session, channel: Channel, preferences: Mapping[str, NotificationPreferences], now: dt.datetime
) -> set[str]:
    """Postpone due deliveries until quiet hours end, and return the people who are in quiet hours now."""
    ends = {person: after_quiet_hours(now, preference.quiet) for person, preference in preferences.items()}
    in_quiet_hours = {person for person, end in ends.items() if end > now}
    for person in in_quiet_hours:
        due = and_(IS_WAITING, _DELIVERY.channel == str(channel), _DELIVERY.due_at <= now, _DELIVERY.asked_by.is_(None))
        due = and_(due, _DELIVERY.kind.not_in(sorted(map(str, SECURITY_KINDS))))
        session.execute(update(Delivery).where(due, _DELIVERY.person_id == person).values(due_at=ends[person]))
    return in_quiet_hours


def postpone_to_working_morning(
    session: Session, channel: Channel, preferences: Mapping[str, NotificationPreferences], now: dt.datetime
) -> set[str]:
    """Postpone reminders and events to the next working morning, in the digest for those who have one.

    Returns:
        The people for whom it is now night or a non-working day.
    """
    mornings = {person: _non_working_days_for_person(session, person, now).awake(now) for person in preferences}
    off_work = {person for person, morning in mornings.items() if morning > now}
    for person in off_work:
        is_postponable = and_(
            _DELIVERY.kind.in_(sorted(map(str, OFFICE_HOUR_KINDS))),
            _DELIVERY.due_at <= now,
            _DELIVERY.again_of.is_(None),
        )
        new_values = {"digest": preferences[person].digest, "due_at": mornings[person] + DIGEST_DELAY}
        session.execute(update(Delivery).where(_is_unpacked(person, channel, is_postponable)).values(new_values))
    return off_work


def pack_digest(session: Session, channel: Channel, person: str, now: dt.datetime) -> int | None:
    """Pack a person's digest and return the parcel ID, or None if it is not due or was already packed today."""
    waiting = _is_unpacked(person, channel, _DELIVERY.digest.is_(True))
    morning = _next_digest_time(session, channel, person, _non_working_days_for_person(session, person, now), now)
    if morning > now:
        session.execute(update(Delivery).where(waiting).values(due_at=morning))
        return None
    return _pack(session, waiting, now)


def pack_new_tasks(session: Session, channel: Channel, person: str, now: dt.datetime) -> int | None:
    """Pack a person's new tasks and return the parcel ID, or None if they are postponed or were already seen.

    Tasks that arrive on a non-working day or before offices open go into the next digest. Two messages about new tasks
    are at least `GROUPING_WINDOW` apart.
    """
    waiting = _is_unpacked(person, channel, and_(_IS_NEW_TASK, _DELIVERY.digest.is_(False)))
    days_off = _non_working_days_for_person(session, person, now)
    today = day_of(now)
    if not days_off.is_working(today) or now < days_off.opening(today):
        morning = _next_digest_time(session, channel, person, days_off, now)
        session.execute(update(Delivery).where(waiting).values(digest=True, due_at=morning))
        return None
    last_packed_query = select(func.max(_DELIVERY.packed_at)).where(
        _DELIVERY.person_id == person,
        _DELIVERY.channel == str(channel),
        _IS_NEW_TASK,
        _DELIVERY.digest.is_(False),
        _DELIVERY.packed_at > now - GROUPING_WINDOW,
        _DELIVERY.again_of.is_(None),
    )
    last_packed_at: dt.datetime | None = session.scalar(last_packed_query)
    if last_packed_at is not None:
        session.execute(update(Delivery).where(waiting).values(due_at=last_packed_at + GROUPING_WINDOW))
        return None
    return _pack(session, waiting, now)


def _pack(session: Session, waiting: ColumnElement[bool], now: dt.datetime) -> int | None:
    """Combine deliveries into one parcel, dropping new tasks that the recipient has already seen."""
    seen = exists().where(_NOTIFICATION.id == _DELIVERY.notification_id, _NOTIFICATION.read_at.is_not(None))
    dropped = {"state": str(DeliveryState.DROPPED), "due_at": None, "trouble": ALREADY_READ}
    session.execute(update(Delivery).where(waiting, _IS_NEW_TASK, seen).values(**dropped))
    parcel_id: int | None = session.scalar(select(func.min(_DELIVERY.id)).where(waiting))
    if parcel_id is not None:
        session.execute(update(Delivery).where(waiting).values(parcel=parcel_id, packed_at=now))
    return parcel_id


def _is_unpacked(person: str, channel: Channel, condition: ColumnElement[bool]) -> ColumnElement[bool]:
    return and_(
        IS_WAITING,
        _DELIVERY.person_id == person,
        _DELIVERY.channel == str(channel),
        _DELIVERY.parcel.is_(None),
        condition,
    )


def _non_working_days_for_person(session: Session, person: str, now: dt.datetime) -> DaysOff:
    unit = next((split_group(capacity.position)[1] for capacity in capacities_of(session, person, now)), NATION)
    return read_calendar(session, areas_of(session, unit)).non_working_days


def _next_digest_time(
    session: Session, channel: Channel, person: str, days_off: DaysOff, now: dt.datetime
) -> dt.datetime:
    """Return the earliest time for a person's next digest, which is `now` if it can be sent immediately."""
    today = day_of(now)
    packed_today = select(_DELIVERY.id).where(
        _DELIVERY.person_id == person,
        _DELIVERY.channel == str(channel),
        _DELIVERY.digest.is_(True),
        _DELIVERY.packed_at >= moment_of(today, dt.time.min),
        _DELIVERY.again_of.is_(None),
    )
    if days_off.is_working(today) and session.scalar(packed_today.limit(1)) is None:
        return max(now, days_off.opening(today) + DIGEST_DELAY)
    return days_off.opening(days_off.next_working(today + dt.timedelta(days=1))) + DIGEST_DELAY
