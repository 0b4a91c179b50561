"""Records each task event as a small row in the same transaction, for a worker to send notifications later."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Mapping
from typing import Final

from sqlalchemy import bindparam, insert, update
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import HandlerContext, Prepared
from saanphaen.workflows.notifications.kinds import TaskRemoval
from saanphaen.workflows.notifications.models import UNREAD_NEW_TASK, Notification
from saanphaen.workflows.notifications.new_tasks.models import QueuedTaskEvent, TaskEventKind
from saanphaen.workflows.notifications.new_tasks.returned_tasks import BACK_TO_AUTHOR
from saanphaen.workflows.organization.custom_cases import is_custom_case

_KINDS: Final[Mapping[type[engine.events.TaskEvent], TaskEventKind]] = {
    engine.events.TaskCreated: TaskEventKind.OPENED,
    engine.events.TaskOffered: TaskEventKind.OFFERED,
    engine.events.TaskMigrated: TaskEventKind.OFFERED,
    engine.events.TaskClaimed: TaskEventKind.TAKEN,
    engine.events.TaskAssigned: TaskEventKind.HANDED_OVER,
    engine.events.TaskReleased: TaskEventKind.GIVEN_BACK,
    engine.events.TaskReopened: TaskEventKind.REOPENED,
    engine.events.TaskCompleted: TaskEventKind.OVER,
}
_NEW_TASK_KINDS: Final = frozenset({TaskEventKind.OPENED, TaskEventKind.OFFERED, TaskEventKind.GOES_ON})
_NOTIFICATION: Final = Notification.__table__.c
_INSERT_EVENT: Final = Prepared(insert(QueuedTaskEvent).inline())  # without RETURNING
# When a user claims, completes or reassigns a task, their notification of it is marked as read immediately.
_MARK_READ: Final = Prepared(
    update(Notification)
    .where(_NOTIFICATION.task_id == bindparam("task"), _NOTIFICATION.person_id == bindparam("person"), UNREAD_NEW_TASK)
    .values(read_at=bindparam("now"))
)


class TaskEventRecorder:
    """An engine listener that stores the events of which people must be notified."""

    def __call__(self, session: Session, event: object, now: dt.datetime) -> None:
        """Store an event if it is relevant to notifications."""
        if isinstance(event, engine.events.TaskEvent):
            _record_task_event(session, event, now)
        elif isinstance(event, engine.events.InstanceRepaired):
            _store_event(session, event, TaskEventKind.REPAIRED, event.reason, now)
        elif isinstance(event, engine.events.InstanceEnded) and is_custom_case(event.process_id, event.business_key):
            _store_event(session, event, TaskEventKind.ENDED, "", now)
        elif isinstance(event, engine.events.IncidentCreated):
            row = _event_row(event.instance_id or "0", event.actor, TaskEventKind.STUCK, str(event.incident_id), now)
            _INSERT_EVENT.put(session.connection(), row)


def _record_task_event(session: Session, event: engine.events.TaskEvent, now: dt.datetime) -> None:
    kind, detail = _classify_event(event)
    if kind is None:
        return
    task = int(event.task_id)
    _store_event(session, event, kind, detail, now, task=task)
    if kind is not TaskEventKind.LOST and (removal := _removal_detail(event)):
        _store_event(session, event, TaskEventKind.LOST, removal, now, task=task)
    if kind not in _NEW_TASK_KINDS:
        _MARK_READ.put(session.connection(), {"task": task, "person": event.actor, "now": now})


def record_sent_back(context: HandlerContext, reason: str, *, rejected: bool = False) -> None:
    """Record a return or rejection, so that tasks created in this transaction are notified with its reason."""
    kind = TaskEventKind.REJECTED if rejected else TaskEventKind.SENT_BACK
    row = _event_row(context.instance_id, context.actor.id, kind, reason, context.now)
    _INSERT_EVENT.put(context.session.connection(), row)


def _store_event(
    session: Session,
    event: engine.events.InstanceEvent,
    kind: TaskEventKind,
    detail: str,
    now: dt.datetime,
    *,
    task: int | None = None,
) -> None:
    row = _event_row(event.instance_id, event.actor, kind, detail, now)
    _INSERT_EVENT.put(session.connection(), {**row, "task_id": task})


def _event_row(
    instance_id: str, actor: str, kind: TaskEventKind, detail: str, now: dt.datetime
) -> Mapping[str, object]:
    columns = {"instance_id": int(instance_id), "task_id": None, "kind": str(kind), "detail": detail}
    return {**columns, "at": now, "actor": actor, "later_at": None}


def _classify_event(event: engine.events.TaskEvent) -> tuple[TaskEventKind | None, str]:
    """Return the kind and detail to store for an event. The kind is None if nobody needs to be notified."""
    kind = _KINDS.get(type(event))
    detail = ""
    match event:
        case engine.events.TaskCreated(resumes=str(earlier)):
            kind = TaskEventKind.GOES_ON
            detail = earlier
        case engine.events.TaskCompleted(outcome="return"):
            kind = TaskEventKind.SENT_BACK
            detail = event.comment or ""
        case engine.events.TaskCancelled(handed_on=True):
            kind = None  # The task that continues it has its own event.
        case engine.events.TaskCancelled():
            kind = TaskEventKind.LOST
            detail = _encode_removal(TaskRemoval.WITHDRAWN, event.assignee, event.reason)
        case engine.events.TaskAssigned() if (event.actor, event.reason) == (engine.SYSTEM.id, BACK_TO_AUTHOR):
            kind = None  # The author is notified of the return instead.
        case engine.events.TaskAssigned():
            kind, detail = (TaskEventKind.TAKEN, "") if event.assignee == event.actor else (kind, event.reason)
        case engine.events.TaskReopened():
            detail = event.reason
        case engine.events.TaskMigrated() if not (event.candidate_groups or event.candidate_users or event.assignee):
            pass  # The task now names nobody, so administrators are notified.
        case engine.events.TaskOffered() | engine.events.TaskMigrated():
            kind, detail = (kind, ",".join(event.further_groups)) if event.further_groups else (None, "")
    return kind, detail


def _removal_detail(event: engine.events.TaskEvent) -> str:
    """Return the detail for an open task that someone else took from its assignee, or "" otherwise."""
    if not isinstance(event, engine.events.TaskAssigned | engine.events.TaskReleased | engine.events.TaskMigrated):
        return ""
    if event.previous_assignee in {None, event.actor, event.assignee}:
        return ""
    if isinstance(event, engine.events.TaskReleased):
        return _encode_removal(TaskRemoval.RELEASED, event.previous_assignee, "")
    return _encode_removal(TaskRemoval.HANDED_ON, event.previous_assignee, event.reason)


def _encode_removal(how: TaskRemoval, person: str | None, reason: str) -> str:
    return json.dumps({"how": how, "from": person, "reason": reason}, ensure_ascii=False)
