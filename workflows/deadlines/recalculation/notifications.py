"""Notifies the owners of tasks that their due dates have moved, with one message per person and change."""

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
"""A deadline's row, its old due date and its new due date."""


def tell_owners(session: Session, recalculation: Recount, positions: Positions, *, now: dt.datetime) -> int:
    """Notify everybody whose due dates a recalculation moved, once each, and return their number."""
    note = session.scalar(select(CalendarRevision.note).where(CalendarRevision.id == recalculation.revision_id)) or ""
    query = (
        select(Clock.__table__, RecountedClock.old_due.label("was_due"), RecountedClock.due.label("now_due"))
        .join(RecountedClock, RecountedClock.clock_id == _C.id)
        .where(RecountedClock.recount_id == recalculation.id)
        .order_by(RecountedClock.due, _C.id)
    )
    moved = ((row, row.was_due, row.now_due) for row in session.execute(query))
    return tell_moved(session, moved, key=f"recount:{recalculation.id}", reason=note, positions=positions, now=now)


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
    """Notify the owners of tasks that an order rescheduled. `tasks` holds the old due dates by task ID."""
    query = select(Clock.__table__).where(_C.task_id.in_([int(task) for task in tasks])).order_by(_C.id)
    moved = ((row, tasks[str(row.task_id)] or due, due) for row in session.execute(query))
    return tell_moved(session, moved, key=key, reason=reason, positions=positions, now=now)


def tell_moved(
    session: Session, moved: Iterable[Moved], *, key: str, reason: str, positions: Positions, now: dt.datetime
) -> int:
    """Notify the owners of moved deadlines, and return the number of people notified."""
    notices = list(_notices(session, moved, positions, now, key=key, reason=reason))
    batches = (notices[start : start + _TOGETHER] for start in range(0, len(notices), _TOGETHER))
    return sum(len(notify(session, batch, now=now)) for batch in batches)


def _notices(
    session: Session, moved: Iterable[Moved], positions: Positions, now: dt.datetime, *, key: str, reason: str
) -> Iterator[Notice]:
    """Yield one notice for each owner, which names their first moved deadline and counts all of them."""
    owners: dict[tuple[str | None, str, str], list[Told]] = {}
    first_moves: dict[str, tuple[Told, Moved]] = {}  # By person.
    counts: dict[str, int] = {}
    moved = list(moved)
    holders = Remembered(positions, session, now, groups_of_all(move[0] for move in moved))
    for move in moved:
        deadline = move[0]
        ownership_key = (deadline.assignee, deadline.users, deadline.groups)
        if ownership_key not in owners:
            owners[ownership_key] = people_of(holders, ownership_of(deadline), (Audience.OWNER,))
        for owner in owners[ownership_key]:
            counts[owner.person] = counts.get(owner.person, 0) + 1
            first_moves.setdefault(owner.person, (owner, move))
    for recipient, (deadline, old_due, due) in first_moves.values():
        yield Notice(
            person_id=recipient.person,
            kind=MessageKind.DUE_MOVED,
            key=key,
            facts={
                "count": counts[recipient.person],
                "reason": reason,
                "clock": deadline.id,
                "task_id": str(deadline.task_id),
                "name": deadline.name,
                "process_id": deadline.process_id,
                "element_id": deadline.element_id,
                "business_key": deadline.business_key,
                "unit": deadline.unit,
                "old_due": old_due.isoformat(),
                "due": due.isoformat(),
                "as": str(recipient.part),
                "group": recipient.group,
                "assignee": deadline.assignee,
            },
        )
