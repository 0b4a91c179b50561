"""Tells the owners of tasks that their due dates have moved: one message a person and change, whatever it moved."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, Final

from sqlalchemy import Row, select
from sqlalchemy.orm import Session

from workflows.core.calendar.models import CalendarRevision
from workflows.deadlines.due_dates import Positions
from workflows.deadlines.due_dates.escalation_recipients import Told, groups_of_all, ownership_of, people_of
from workflows.deadlines.due_dates.models import Clock
from workflows.deadlines.recalculation.models import Recount, RecountedClock
from workflows.notifications.kinds import Audience, MessageKind
from workflows.notifications.messages import Notice, notify
from workflows.organization.directory.position_holders import Remembered

_TOGETHER: Final = 500
_C: Final = Clock.__table__.c

Moved = tuple[Row[Any], dt.datetime, dt.datetime]
"""A clock, when it was due, and when it is due now."""


def tell_owners(session: Session, recount: Recount, positions: Positions, *, now: dt.datetime) -> int:
    """Tell everybody whose due dates a recount has moved; who was told is not told again. Returns how many people."""
    note = session.scalar(select(CalendarRevision.note).where(CalendarRevision.id == recount.revision_id)) or ""
    found = (
        select(Clock.__table__, RecountedClock.old_due.label("was_due"), RecountedClock.due.label("now_due"))
        .join(RecountedClock, RecountedClock.clock_id == _C.id)
        .where(RecountedClock.recount_id == recount.id)
        .order_by(RecountedClock.due, _C.id)
    )
    moved = ((row, row.was_due, row.now_due) for row in session.execute(found))
    return tell_moved(session, moved, key=f"recount:{recount.id}", reason=note, positions=positions, now=now)


def tell_reissued(
    session: Session,
    tasks: Mapping[str, dt.datetime | None],
    due: dt.datetime,
    *,
    key: str,
    reason: str,
    positions: Positions,
    now: dt.datetime,
) -> int:
    """Tell the owners of tasks that got another date by an order: their ids, each with when it was due before."""
    found = select(Clock.__table__).where(_C.task_id.in_([int(task) for task in tasks])).order_by(_C.id)
    moved = ((row, tasks[str(row.task_id)] or due, due) for row in session.execute(found))
    return tell_moved(session, moved, key=key, reason=reason, positions=positions, now=now)


def tell_moved(
    session: Session, moved: Iterable[Moved], *, key: str, reason: str, positions: Positions, now: dt.datetime
) -> int:
    """Tell the owners of clocks that they are due at another time; returns how many people."""
    notices = list(_notices(session, moved, positions, now, key=key, reason=reason))
    parts = (notices[start : start + _TOGETHER] for start in range(0, len(notices), _TOGETHER))
    return sum(len(notify(session, part, now=now)) for part in parts)


def _notices(
    session: Session, moved: Iterable[Moved], positions: Positions, now: dt.datetime, *, key: str, reason: str
) -> Iterator[Notice]:
    owners: dict[tuple[str | None, str, str], list[Told]] = {}
    first: dict[str, tuple[Told, Moved]] = {}  # of each person, what comes first
    counts: dict[str, int] = {}
    moved = list(moved)
    asked = Remembered(positions, session, now, groups_of_all(each[0] for each in moved))
    for each in moved:
        clock = each[0]
        whose = (clock.assignee, clock.users, clock.groups)
        if whose not in owners:
            owners[whose] = people_of(asked, ownership_of(clock), (Audience.OWNER,))
        for owner in owners[whose]:
            counts[owner.person] = counts.get(owner.person, 0) + 1
            first.setdefault(owner.person, (owner, each))
    for told, (clock, old_due, due) in first.values():
        yield Notice(
            person_id=told.person,
            kind=MessageKind.DUE_MOVED,
            key=key,
            facts={
                "count": counts[told.person],
                "reason": reason,
                "clock": clock.id,
                "task_id": str(clock.task_id),
                "name": clock.name,
                "process_id": clock.process_id,
                "element_id": clock.element_id,
                "business_key": clock.business_key,
                "unit": clock.unit,
                "old_due": old_due.isoformat(),
                "due": due.isoformat(),
                "as": str(told.part),
                "group": told.group,
                "assignee": clock.assignee,
            },
        )
