"""Notifies the person or position to whom a case belongs when somebody else returns it, ends it or undoes its end.

A case is an instance of a custom process. Stored kinds and keys call it a "matter". `events` are rows of
`QueuedTaskEvent`.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Row, select

from saanphaen.engine import SYSTEM
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.notifications.muting import WITHDRAWN, withdraw
from saanphaen.workflows.notifications.new_tasks.models import TaskEventKind
from saanphaen.workflows.organization.custom_cases import is_custom_case
from saanphaen.workflows.organization.requests.readers import find_request, result_recipients

if TYPE_CHECKING:
    from saanphaen.engine import HistoryEntry, Instance, Task, UnitOfWork

ENDING_FACTS: Final = Hook[Callable[["UnitOfWork", str], Mapping[str, object]]]("ending_facts")
"""Takes the ID of a case that has ended, and returns its result with what led to it."""
_COMPLETION_KINDS: Final = ("task_completed",)
_HISTORY_LIMIT: Final = 20  # Allows for steps that are completed before the worker handles the event.


def build_case_notices(
    uow: UnitOfWork, events: Sequence[Row[Any]], tasks: Mapping[str, Task], *, returned_to: Collection[tuple[str, str]]
) -> Iterator[Notice]:
    """Yield the notices. `returned_to` holds the (person, business key) pairs already notified by a returned task."""
    for event in events:
        task = tasks.get(str(event.task_id))
        if event.kind == TaskEventKind.REOPENED and task and is_custom_case(task.process_id, task.business_key):
            yield from _retract_result(uow, event)
        has_ended = event.kind == TaskEventKind.ENDED
        if not has_ended and not (
            task and is_custom_case(task.process_id, task.business_key) and was_returned(uow, event, task)
        ):
            continue
        instance = uow.instances.get(str(event.instance_id))
        root = instance if instance.parent_id is None else uow.instances.get(instance.root_id)
        if has_ended and instance is not root:
            continue
        if has_ended and root.ended_at is None:  # The last step was undone.
            continue
        for person in _addressees(uow, root):
            if person == event.actor or (not has_ended and (person, root.business_key) in returned_to):
                continue
            how = str(root.state) if has_ended else "returned"
            yield Notice(
                person_id=person,
                kind=MessageKind.OWN_MATTER,
                key=f"matter:{root.id}:{how}:{event.at.isoformat()}",
                facts={
                    "business_key": root.business_key,
                    "as": "concerned",
                    "how": how,
                    **_cause_facts(uow, instance, event),
                },
                urgent=True,
            )


def _addressees(uow: UnitOfWork, case: Instance) -> list[str]:
    if request := find_request(uow.session, case.id):
        return result_recipients(uow.session, request, uow.now)
    return [] if case.started_by == SYSTEM.id else [case.started_by]


def _retract_result(uow: UnitOfWork, event: Row[Any]) -> Iterator[Notice]:
    """Withdraw any notification that a case has finished, and yield a notice that tells its recipient why."""
    case = uow.instances.get(str(event.instance_id))
    results = select(Notification.person_id, Notification.key).where(
        Notification.person_id.in_(_addressees(uow, case)),
        Notification.key.startswith(f"matter:{case.id}:completed:"),
        ~Notification.key.contains(WITHDRAWN),
    )
    for person, key in uow.session.execute(results).all():
        withdraw(uow.session, [person], key, now=uow.now)
        yield Notice(
            person_id=person,
            kind=MessageKind.OWN_MATTER,
            key=f"matter:{case.id}:reopened:{event.at.isoformat()}",
            facts={"business_key": case.business_key, "as": "concerned", "how": "reopened", "reason": event.detail},
            urgent=True,
        )


def was_returned(uow: UnitOfWork, event: Row[Any], task: Task) -> bool:
    """Return whether the case was returned explicitly, or its first step has reopened after other steps."""
    if event.kind != TaskEventKind.OPENED:
        return bool(event.kind == TaskEventKind.SENT_BACK)
    completions = uow.history.of_instance(task.instance_id, limit=_HISTORY_LIMIT, kinds=_COMPLETION_KINDS)
    steps = [
        entry.element_id
        for entry in completions
        if entry.at <= event.at and int(str(entry.details["task"])) < int(task.id)
    ]
    return steps[:1] == [task.element_id] and len(set(steps)) > 1


def _cause_facts(uow: UnitOfWork, instance: Instance, event: Row[Any]) -> dict[str, object]:
    """Return the result of a case that has ended, or else the step that returned it, with its outcome and reason."""
    if event.kind == TaskEventKind.ENDED:
        return dict(ENDING_FACTS.get()(uow, instance.id))
    completions = uow.history.latest(instance.id, limit=_HISTORY_LIMIT, kinds=_COMPLETION_KINDS)
    last = next((entry for entry in completions if entry.at <= event.at), None)
    if last is None:
        return {}
    step = uow.deployments.process(instance.definition_id).elements.get(last.element_id or "")
    return {
        "name": step.name if step else None,
        "word": _outcome_label(last),
        "reason": last.details.get("comment", ""),
    }


def _outcome_label(completion: HistoryEntry) -> object:
    """Return the label that the outcome had on the task's page."""
    labels = completion.details.get("words")
    return labels.get(completion.details.get("outcome")) if isinstance(labels, Mapping) else None
