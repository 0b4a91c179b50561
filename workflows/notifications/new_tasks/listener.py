"""Records each task event as a small row in the same transaction, for a worker to send notifications later."""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Mapping
from typing import Final

from sqlalchemy import bindparam, insert, update
from sqlalchemy.orm import Session

import engine
from engine import HandlerContext, Prepared
from workflows.notifications.kinds import Loss
from workflows.notifications.models import ARRIVED, Notification
from workflows.notifications.new_tasks.models import ArrivalEvent, Happening
from workflows.notifications.new_tasks.returned_tasks import BACK_TO_AUTHOR
from workflows.organization.custom_cases import is_matter

_KINDS: Final[Mapping[type[engine.events.TaskEvent], Happening]] = {
    engine.events.TaskCreated: Happening.OPENED,
    engine.events.TaskOffered: Happening.OFFERED,
    engine.events.TaskMigrated: Happening.OFFERED,
    engine.events.TaskClaimed: Happening.TAKEN,
    engine.events.TaskAssigned: Happening.HANDED_OVER,
    engine.events.TaskReleased: Happening.GIVEN_BACK,
    engine.events.TaskReopened: Happening.REOPENED,
    engine.events.TaskCompleted: Happening.OVER,
}
_COMES: Final = frozenset({Happening.OPENED, Happening.OFFERED, Happening.GOES_ON})
_N: Final = Notification.__table__.c
_PUT: Final = Prepared(insert(ArrivalEvent).inline())  # without RETURNING
# When a user claims, completes or reassigns a task, their notification of it is marked as read immediately.
_KNOWS: Final = Prepared(
    update(Notification)
    .where(_N.task_id == bindparam("task"), _N.person_id == bindparam("person"), ARRIVED)
    .values(read_at=bindparam("now"))
)


class ArrivalKeeper:
    """An engine listener that stores the events of which people must be notified."""

    def __call__(self, session: Session, event: object, now: dt.datetime) -> None:
        """Store an event if it is relevant to notifications."""
        if isinstance(event, engine.events.TaskEvent):
            _of_task(session, event, now)
        elif isinstance(event, engine.events.InstanceRepaired):
            _put(session, event, Happening.REPAIRED, event.reason, now)
        elif isinstance(event, engine.events.InstanceEnded) and is_matter(event.process_id, event.business_key):
            _put(session, event, Happening.ENDED, "", now)
        elif isinstance(event, engine.events.IncidentCreated):
            row = _row(event.instance_id or "0", event.actor, Happening.STUCK, str(event.incident_id), now)
            _PUT.put(session.connection(), row)


def _of_task(session: Session, event: engine.events.TaskEvent, now: dt.datetime) -> None:
    kind, detail = _happening(event)
    if kind is None:
        return
    task = int(event.task_id)
    _put(session, event, kind, detail, now, task=task)
    if kind is not Happening.LOST and (removal := _taken_away(event)):
        _put(session, event, Happening.LOST, removal, now, task=task)
    if kind not in _COMES:
        _KNOWS.put(session.connection(), {"task": task, "person": event.actor, "now": now})


def sent_back(context: HandlerContext, reason: str, *, rejected: bool = False) -> None:
    """Record a return or rejection, so that tasks created in this transaction are notified with its reason."""
    kind = Happening.REJECTED if rejected else Happening.SENT_BACK
    row = _row(context.instance_id, context.actor.id, kind, reason, context.now)
    _PUT.put(context.session.connection(), row)


def _put(
    session: Session,
    event: engine.events.InstanceEvent,
    kind: Happening,
    detail: str,
    now: dt.datetime,
    *,
    task: int | None = None,
) -> None:
    row = _row(event.instance_id, event.actor, kind, detail, now)
    _PUT.put(session.connection(), {**row, "task_id": task})


def _row(instance_id: str, actor: str, kind: Happening, detail: str, now: dt.datetime) -> Mapping[str, object]:
    columns = {"instance_id": int(instance_id), "task_id": None, "kind": str(kind), "detail": detail}
    return {**columns, "at": now, "actor": actor, "later_at": None}


def _happening(event: engine.events.TaskEvent) -> tuple[Happening | None, str]:
    """Return the kind and detail to store for an event. The kind is None if nobody needs to be notified."""
    kind = _KINDS.get(type(event))
    detail = ""
    match event:
        case engine.events.TaskCreated(resumes=str(earlier)):
            kind = Happening.GOES_ON
            detail = earlier
        case engine.events.TaskCompleted(outcome="return"):
            kind = Happening.SENT_BACK
            detail = event.comment or ""
        case engine.events.TaskCancelled(handed_on=True):
            kind = None  # The task that continues it has its own event.
        case engine.events.TaskCancelled():
            kind = Happening.LOST
            detail = _loss(Loss.WITHDRAWN, event.assignee, event.reason)
        case engine.events.TaskAssigned() if (event.actor, event.reason) == (engine.SYSTEM.id, BACK_TO_AUTHOR):
            kind = None  # The author is notified of the return instead.
        case engine.events.TaskAssigned():
            kind, detail = (Happening.TAKEN, "") if event.assignee == event.actor else (kind, event.reason)
        case engine.events.TaskReopened():
            detail = event.reason
        case engine.events.TaskMigrated() if not (event.candidate_groups or event.candidate_users or event.assignee):
            pass  # The task now names nobody, so administrators are notified.
        case engine.events.TaskOffered() | engine.events.TaskMigrated():
            kind, detail = (kind, ",".join(event.further_groups)) if event.further_groups else (None, "")
    return kind, detail


def _taken_away(event: engine.events.TaskEvent) -> str:
    """Return the detail for an open task that someone else took from its assignee, or "" otherwise."""
    if not isinstance(event, engine.events.TaskAssigned | engine.events.TaskReleased | engine.events.TaskMigrated):
        return ""
    if event.previous_assignee in {None, event.actor, event.assignee}:
        return ""
    if isinstance(event, engine.events.TaskReleased):
        return _loss(Loss.RELEASED, event.previous_assignee, "")
    return _loss(Loss.HANDED_ON, event.previous_assignee, event.reason)


def _loss(how: Loss, person: str | None, reason: str) -> str:
    return json.dumps({"how": how, "from": person, "reason": reason}, ensure_ascii=False)
