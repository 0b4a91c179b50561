"""Puts together what leaves as one: the summary of a morning, and the new tasks of a while."""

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
"""The reason that stands in the delivery log of a new task that its person has seen before it was to leave."""

_D: Final = Delivery.__table__.c
_N: Final = Notification.__table__.c
IS_WAITING: Final = and_(WAITING, _D.state == str(DeliveryState.WAITING))
_IS_NEW_TASK: Final = _D.kind == str(MessageKind.NEW_TASK)


def let_sleep(session: Session, channel: Channel, wishes: Mapping[str, Wishes], now: dt.datetime) -> set[str]:
    """Let what is due wait for the end of its person's quiet hours; returns whose those are now."""
    ends = {person: after_quiet(now, wanted.quiet) for person, wanted in wishes.items()}
    asleep = {person for person, end in ends.items() if end > now}
    for person in asleep:
        due = and_(IS_WAITING, _D.channel == str(channel), _D.due_at <= now, _D.asked_by.is_(None))
        due = and_(due, _D.kind.not_in(sorted(map(str, OF_ACCOUNTS))))
        session.execute(update(Delivery).where(due, _D.person_id == person).values(due_at=ends[person]))
    return asleep


def let_rest(session: Session, channel: Channel, wishes: Mapping[str, Wishes], now: dt.datetime) -> set[str]:
    """Let reminders and events wait for the next working morning, in its summary where people have one.

    Returns:
        Those for whom it is night, or a day off.
    """
    mornings = {person: _days_off(session, person, now).awake(now) for person in wishes}
    resting = {person for person, morning in mornings.items() if morning > now}
    for person in resting:
        of_work = and_(_D.kind.in_(sorted(map(str, OF_OFFICE_HOURS))), _D.due_at <= now, _D.again_of.is_(None))
        later = {"digest": wishes[person].digest, "due_at": mornings[person] + GATHERING}
        session.execute(update(Delivery).where(_loose(person, channel, of_work)).values(later))
    return resting


def pack_digest(session: Session, channel: Channel, person: str, now: dt.datetime) -> int | None:
    """Put all that waits for a person's morning together; None where this is no morning for it, or it was done."""
    waiting = _loose(person, channel, _D.digest.is_(True))
    morning = _morning(session, channel, person, _days_off(session, person, now), now)
    if morning > now:
        session.execute(update(Delivery).where(waiting).values(due_at=morning))
        return None
    return _pack(session, waiting, now)


def pack_new_tasks(session: Session, channel: Channel, person: str, now: dt.datetime) -> int | None:
    """Put all new tasks of a person together; None where they wait on, or the person has seen them.

    What comes on a day off, or before the offices open, goes with the next summary. Another letter leaves `SPAN` after
    the last one at the earliest.
    """
    waiting = _loose(person, channel, and_(_IS_NEW_TASK, _D.digest.is_(False)))
    days_off, today = _days_off(session, person, now), day_of(now)
    if not days_off.is_working(today) or now < days_off.opening(today):
        morning = _morning(session, channel, person, days_off, now)
        session.execute(update(Delivery).where(waiting).values(digest=True, due_at=morning))
        return None
    before = select(func.max(_D.packed_at)).where(
        _D.person_id == person, _D.channel == str(channel), _IS_NEW_TASK, _D.digest.is_(False),
        _D.packed_at > now - SPAN, _D.again_of.is_(None),
    )  # fmt: skip
    last: dt.datetime | None = session.scalar(before)
    if last is not None:
        session.execute(update(Delivery).where(waiting).values(due_at=last + SPAN))
        return None
    return _pack(session, waiting, now)


def _pack(session: Session, waiting: ColumnElement[bool], now: dt.datetime) -> int | None:
    """Let these leave as one, but for new tasks that their person has seen meanwhile."""
    seen = exists().where(_N.id == _D.notification_id, _N.read_at.is_not(None))
    dropped = {"state": str(DeliveryState.DROPPED), "due_at": None, "trouble": READ}
    session.execute(update(Delivery).where(waiting, _IS_NEW_TASK, seen).values(**dropped))
    first: int | None = session.scalar(select(func.min(_D.id)).where(waiting))
    if first is not None:
        session.execute(update(Delivery).where(waiting).values(parcel=first, packed_at=now))
    return first


def _loose(person: str, channel: Channel, which: ColumnElement[bool]) -> ColumnElement[bool]:
    return and_(IS_WAITING, _D.person_id == person, _D.channel == str(channel), _D.parcel.is_(None), which)


def _days_off(session: Session, person: str, now: dt.datetime) -> DaysOff:
    unit = next((split_group(held.position)[1] for held in capacities_of(session, person, now)), NATION)
    return read_calendar(session, areas_of(session, unit)).days_off


def _morning(session: Session, channel: Channel, person: str, days_off: DaysOff, now: dt.datetime) -> dt.datetime:
    """Return when the next digest of a person may leave; `now` where it may at once."""
    today = day_of(now)
    packed_today = select(_D.id).where(
        _D.person_id == person, _D.channel == str(channel), _D.digest.is_(True),
        _D.packed_at >= moment_of(today, dt.time.min), _D.again_of.is_(None),
    )  # fmt: skip
    if days_off.is_working(today) and session.scalar(packed_today.limit(1)) is None:
        return max(now, days_off.opening(today) + GATHERING)
    return days_off.opening(days_off.next_working(today + dt.timedelta(days=1))) + GATHERING
