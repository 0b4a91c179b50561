"""Sends manual reminders about a deadline, at most one a day, and records them in its history.

`extent` holds the units that the user may see. In stored names, `clock` is the deadline, `capacity` is the position in
which the user acted, and `told` maps each notified person to their role as a recipient (`part`).
"""

from __future__ import annotations

import json
from typing import TYPE_CHECKING, Final

from sqlalchemy import insert, select

from saanphaen.workflows.core.calendar import day_of, was_overdue_on_arrival
from saanphaen.workflows.deadlines.due_dates.escalation_policy_lookup import read_escalation_policies
from saanphaen.workflows.deadlines.due_dates.escalation_recipients import (
    EscalationRecipient,
    find_recipients,
    ownership_of,
    record_escalations,
)
from saanphaen.workflows.deadlines.due_dates.listener import deadline_event_row
from saanphaen.workflows.deadlines.due_dates.models import IS_RUNNING, DeadlineEvent, TaskDeadline
from saanphaen.workflows.deadlines.due_dates.notifications import reminder_notification_key
from saanphaen.workflows.deadlines.due_dates.states import DeadlineEventKind
from saanphaen.workflows.deadlines.overview.board import Lateness, NonWorkingDaysLookup
from saanphaen.workflows.deadlines.overview.errors import AlreadyReminded, DeadlineNotFound, NobodyToRemind
from saanphaen.workflows.deadlines.overview.visibility import VisibleUnits
from saanphaen.workflows.deadlines.overview.worklist import WorkItem, find_work_item
from saanphaen.workflows.notifications.kinds import Audience, MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.authority import Authority
from saanphaen.workflows.organization.directory.position_holders import CachedPositions, OrganizationPositions
from saanphaen.workflows.organization.positions.capacities import Directory

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

_DEADLINE: Final = TaskDeadline.__table__.c
_POLICY: Final = Authority(Directory())
_POSITIONS: Final = OrganizationPositions()


def remind(
    uow: UnitOfWork, extent: VisibleUnits, deadline_id: int, *, days_off_of: NonWorkingDaysLookup
) -> tuple[str, ...]:
    """Remind the owners of a step that its due date is near or has passed, and return their IDs.

    The assignee is notified, or else everybody who may claim the task. A vacant position is replaced by the one above
    it.

    Raises:
        DeadlineNotFound: The deadline is not running, or is outside the visible units.
        NotAuthorized: The actor may not remind the responsible unit.
        AlreadyReminded: A reminder has already been sent today.
        NobodyToRemind: Nobody holds the position, nor one above it.
    """
    session = uow.session
    now = uow.now
    actor = uow.actor
    # Lock the row, so that a concurrent request waits and then sees this reminder.
    running = select(TaskDeadline.__table__).where(_DEADLINE.id == deadline_id, IS_RUNNING)
    deadline = session.connection().execute(running.with_for_update()).first()
    work_item = find_work_item(session, extent, deadline_id, now=now, days_off_of=days_off_of)
    if deadline is None or work_item is None:
        raise DeadlineNotFound(clock_id=deadline_id)
    _POLICY.check_unit(session, "remind", actor, now, unit=work_item.unit)
    if work_item.reminded_at is not None and day_of(work_item.reminded_at) == day_of(now):
        raise AlreadyReminded(clock_id=deadline_id, at=work_item.reminded_at)
    ownership = ownership_of(deadline, stays_local=read_escalation_policies(session).stays_local(deadline))
    recipients = find_recipients(CachedPositions(_POSITIONS, session, now), ownership, (Audience.OWNER,))
    if not recipients:
        raise NobodyToRemind(clock_id=deadline_id)
    record_escalations(session, [(deadline, recipient) for recipient in recipients])
    key = reminder_notification_key(deadline_id, day_of(now))
    facts = _facts(work_item) | {"by": actor.id, "by_capacity": actor.capacity}
    notices = [
        Notice(
            person_id=recipient.person,
            kind=_message_kind(work_item),
            key=key,
            facts=facts | _recipient_facts(recipient),
            urgent=True,
        )
        for recipient in recipients
    ]
    notify(session, notices, now=now)
    session.connection().execute(
        insert(DeadlineEvent),
        deadline_event_row(
            deadline_id,
            DeadlineEventKind.REMINDED,
            now,
            actor=actor.id,
            capacity=actor.capacity,
            due=work_item.due,
            told=json.dumps(
                {recipient.person: str(recipient.audience) for recipient in recipients}, ensure_ascii=False
            ),
        ),
    )
    return tuple(recipient.person for recipient in recipients)


def _message_kind(work_item: WorkItem) -> MessageKind:
    if work_item.lateness is Lateness.LATE:
        return MessageKind.OVERDUE
    return MessageKind.DUE_TODAY if work_item.working_days == 0 else MessageKind.DUE_SOON


def _recipient_facts(recipient: EscalationRecipient) -> dict[str, object]:
    return {"as": str(recipient.audience), "group": recipient.group}


def _facts(work_item: WorkItem) -> dict[str, object]:
    """Return the values from which the text of a notification about a due date is rendered."""
    late = work_item.lateness is Lateness.LATE
    return {
        "clock": work_item.deadline_id,
        "task_id": work_item.task_id,
        "name": work_item.name,
        "process_id": work_item.process_id,
        "element_id": work_item.element_id,
        "business_key": work_item.business_key,
        "unit": work_item.unit,
        "due": work_item.due.isoformat(),
        # The escalation level, which is the distance from the due date in working days.
        "rung": work_item.working_days if late else -work_item.working_days,
        "working_days_late": work_item.working_days if late else 0,
        "working_days_left": 0 if late else work_item.working_days,
        "came_late": was_overdue_on_arrival(work_item.due, work_item.started_at),
        "assignee": work_item.assignee,
        "late_seconds": 0,
    }
