"""Notifies the owners of tasks that their due dates have moved, with one message per person and change.

A task's owner is its assignee, or else everybody who may claim it. In stored names, `clock` is a deadline and `recount`
is a recalculation after a calendar change.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, Final

from sqlalchemy import Row, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar.models import CalendarRevision
from saanphaen.workflows.deadlines.due_dates import PositionLookup
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import read_escalation_policies
from saanphaen.workflows.deadlines.due_dates.escalation_recipients import (
    EscalationRecipient,
    all_candidate_groups,
    excluded_candidates,
    find_recipients,
    ownership_of,
    prefetch_excluded_candidates,
)
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.deadlines.recalculation.models import DeadlineRecalculation, RecalculatedDeadline
from saanphaen.workflows.notifications.kinds import Audience, MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.directory.position_holders import CachedPositions
from saanphaen.workflows.organization.requests.readers import is_case_hidden_from

_BATCH_SIZE: Final = 500
_DEADLINE: Final = TaskDeadline.__table__.c

DueDateMove = tuple[Row[Any], dt.datetime, dt.datetime]
"""A deadline's row, its old due date and its new due date."""


def notify_recalculated_owners(
    session: Session, recalculation: DeadlineRecalculation, positions: PositionLookup, *, now: dt.datetime
) -> int:
    """Notify everybody whose due dates a recalculation moved, once each, and return their number."""
    note = session.scalar(select(CalendarRevision.note).where(CalendarRevision.id == recalculation.revision_id)) or ""
    query = (
        select(
            TaskDeadline.__table__,
            RecalculatedDeadline.old_due.label("was_due"),
            RecalculatedDeadline.due.label("now_due"),
        )
        .join(RecalculatedDeadline, RecalculatedDeadline.clock_id == _DEADLINE.id)
        .where(RecalculatedDeadline.recount_id == recalculation.id)
        .order_by(RecalculatedDeadline.due, _DEADLINE.id)
    )
    moved = ((row, row.was_due, row.now_due) for row in session.execute(query))
    return notify_of_moved_deadlines(
        session, moved, key=f"recount:{recalculation.id}", reason=note, positions=positions, now=now
    )


def notify_rescheduled_owners(
    session: Session,
    tasks: Mapping[str, dt.datetime | None],
    due: dt.datetime,
    *,
    key: str,
    reason: str,
    positions: PositionLookup,
    now: dt.datetime,
) -> int:
    """Notify the owners of tasks that an order rescheduled. `tasks` holds the old due dates by task ID."""
    query = (
        select(TaskDeadline.__table__)
        .where(_DEADLINE.task_id.in_([int(task) for task in tasks]))
        .order_by(_DEADLINE.id)
    )
    moved = ((row, tasks[str(row.task_id)] or due, due) for row in session.execute(query))
    return notify_of_moved_deadlines(session, moved, key=key, reason=reason, positions=positions, now=now)


def notify_of_moved_deadlines(
    session: Session,
    moved: Iterable[DueDateMove],
    *,
    key: str,
    reason: str,
    positions: PositionLookup,
    now: dt.datetime,
) -> int:
    """Notify the owners of moved deadlines, and return the number of people notified."""
    notices = list(_notices(session, moved, positions, now, key=key, reason=reason))
    batches = (notices[start : start + _BATCH_SIZE] for start in range(0, len(notices), _BATCH_SIZE))
    return sum(len(notify(session, batch, now=now)) for batch in batches)


def _notices(
    session: Session,
    moved: Iterable[DueDateMove],
    positions: PositionLookup,
    now: dt.datetime,
    *,
    key: str,
    reason: str,
) -> Iterator[Notice]:
    """Yield one notice for each owner, which names their first moved deadline and counts all of them."""
    owners: dict[tuple[str | None, str, str, bool, frozenset[str]], list[EscalationRecipient]] = {}
    first_moves: dict[str, tuple[EscalationRecipient, DueDateMove]] = {}  # By person.
    counts: dict[str, int] = {}
    moved = list(moved)
    holders = CachedPositions(positions, session, now, all_candidate_groups(move[0] for move in moved))
    policies = read_escalation_policies(session)
    ownerships = [ownership_of(deadline, stays_local=policies.stays_local(deadline)) for deadline, *_dates in moved]
    prefetch_excluded_candidates(holders, ownerships)
    for move, ownership in zip(moved, ownerships, strict=True):
        deadline = move[0]
        ownership_key = (
            deadline.assignee,
            deadline.users,
            deadline.groups,
            ownership.stays_local,
            excluded_candidates(holders, ownership),
        )
        if ownership_key not in owners:
            owners[ownership_key] = find_recipients(holders, ownership, (Audience.OWNER,))
        for owner in owners[ownership_key]:
            stands_in = ownership.may_be_request and owner.audience != Audience.OWNER
            if stands_in and is_case_hidden_from(session, str(deadline.instance_id), owner.person, now):
                continue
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
                # The role in which the person receives the message.
                "as": str(recipient.audience),
                "group": recipient.group,
                "assignee": deadline.assignee,
            },
        )
