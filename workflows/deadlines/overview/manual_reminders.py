"""Reminding the owner of a step by hand: once a day for each due date, and kept in its history."""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Final

from sqlalchemy import insert, select

from workflows.core.calendar import came_late, day_of
from workflows.deadlines.due_dates.escalation_recipients import Ownership, Told, people_of
from workflows.deadlines.due_dates.listener import line
from workflows.deadlines.due_dates.models import RUNNING, Clock, ClockEvent
from workflows.deadlines.due_dates.notifications import key_of_reminder
from workflows.deadlines.due_dates.states import ClockEventKind
from workflows.deadlines.overview.board import DaysOffOf, Lateness
from workflows.deadlines.overview.errors import AlreadyReminded, DeadlineNotFound, NobodyToRemind
from workflows.deadlines.overview.visibility import Extent
from workflows.deadlines.overview.worklist import WorkItem, find_item
from workflows.notifications.kinds import Audience, MessageKind
from workflows.notifications.messages import Notice, notify
from workflows.organization.authority import Authority
from workflows.organization.directory.position_holders import OrganizationPositions, Remembered
from workflows.organization.positions.capacities import Directory

if TYPE_CHECKING:
    from engine import UnitOfWork

_C: Final = Clock.__table__.c
_POLICY: Final = Authority(Directory())
_POSITIONS: Final = OrganizationPositions()


def remind(uow: UnitOfWork, extent: Extent, clock_id: int, *, days_off_of: DaysOffOf) -> tuple[str, ...]:
    """Remind the owner of a step that its due date is near or has passed; returns the persons who were told.

    Who has the task is told, else all who may take it; a position that nobody holds is answered for by the one above.

    Raises:
        DeadlineNotFound: The due date does not run, or lies outside of the extent.
        NotAuthorized: The actor may not remind the unit whose work it is.
        AlreadyReminded: Somebody has reminded of it today.
        NobodyToRemind: Nobody holds the position, nor one above it.
    """
    session, now, actor = uow.session, uow.now, uow.actor
    # Whoever comes second waits here, and then sees the reminder of the first.
    session.connection().execute(select(_C.id).where(_C.id == clock_id, RUNNING).with_for_update())
    item = find_item(session, extent, clock_id, now=now, days_off_of=days_off_of)
    if item is None:
        raise DeadlineNotFound(clock_id=clock_id)
    _POLICY.check_unit(session, "remind", actor, now, unit=item.unit)
    if item.reminded_at is not None and day_of(item.reminded_at) == day_of(now):
        raise AlreadyReminded(clock_id=clock_id, at=item.reminded_at)
    ownership = Ownership(item.assignee, item.users, item.groups, item.unit)
    people = people_of(Remembered(_POSITIONS, session, now), ownership, (Audience.OWNER,))
    if not people:
        raise NobodyToRemind(clock_id=clock_id)
    key = key_of_reminder(clock_id, day_of(now))
    facts = _facts(item) | {"by": actor.id, "by_capacity": actor.capacity}
    notices = [
        Notice(person_id=told.person, kind=_kind(item), key=key, facts=facts | _part(told), urgent=True)
        for told in people
    ]
    notify(session, notices, now=now)
    session.connection().execute(
        insert(ClockEvent),
        line(
            clock_id,
            ClockEventKind.REMINDED,
            now,
            actor=actor.id,
            capacity=actor.capacity,
            due=item.due,
            told=json.dumps({told.person: str(told.part) for told in people}, ensure_ascii=False),
        ),
    )
    return tuple(told.person for told in people)


def _kind(item: WorkItem) -> MessageKind:
    if item.lateness is Lateness.LATE:
        return MessageKind.OVERDUE
    return MessageKind.DUE_TODAY if item.working_days == 0 else MessageKind.DUE_SOON


def _part(told: Told) -> dict[str, object]:
    return {"as": str(told.part), "group": told.group}


def _facts(item: WorkItem) -> dict[str, object]:
    """Return the facts that every message about a due date has (`MessageKind`)."""
    late = item.lateness is Lateness.LATE
    return {
        "clock": item.clock_id,
        "task_id": item.task_id,
        "name": item.name,
        "process_id": item.process_id,
        "element_id": item.element_id,
        "business_key": item.business_key,
        "unit": item.unit,
        "due": item.due.isoformat(),
        "rung": item.working_days if late else -item.working_days,
        "working_days_late": item.working_days if late else 0,
        "working_days_left": 0 if late else item.working_days,
        "came_late": came_late(item.due, item.started_at),
        "assignee": item.assignee,
        "late_seconds": 0,
    }
