"""Finds the approvals in a case of an office's own process, whether the step dialog added them or a person drew them.

An approval is a task whose form can return the work. Its request is the task to which the return leads, unless that is
an approval too.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Mapping
from typing import Final

from saanphaen.engine import SYSTEM, Task, TaskFilter, TaskState, UnitOfWork
from saanphaen.workflows.core.form_values import mapping, rows, text
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.organization.form_fields import is_outcome_field
from saanphaen.workflows.processes.tasks.return_paths import returns_to, tasks_ahead

RETURN: Final = "return"
_MAX_TASKS: Final = 100


def open_approvals_of(read: UnitOfWork, request: Task) -> list[Task]:
    """Return the open approvals that can give a completed request back to its sender."""
    return [task for task in _open_tasks_after(read, request) if _gives_back(read, task, request)]


def is_with_approvers(read: UnitOfWork, request: Task) -> bool:
    """Return whether only an approver can give a completed request back, now or when the next approval opens."""
    later_tasks = _open_tasks_after(read, request)
    if any(_gives_back(read, task, request) for task in later_tasks):
        return True
    is_back = any(task.element_id == request.element_id for task in later_tasks)
    if is_back or not _leads_to_approval(read, later_tasks, request):
        return False
    refusal = read.reopenings.refusal(request.id, SYSTEM, ignore_claims=True)
    return refusal is not None and refusal.facts.get("kind") != "instance_suspended"


def is_own_request(read: UnitOfWork, task: Task, person_id: str) -> bool:
    """Return whether a task is a request that a person, or a colleague in their position, has completed."""
    if not _may_be_request(read, task) or not _leads_to_approval(read, [task], task):
        return False
    by_person = TaskFilter(instance_id=task.instance_id, completed_by=person_id)
    return task.completed_by == person_id or not read.tasks.find(by_person, limit=1)


def takes_return_path(read: UnitOfWork, task: Task, asker_id: str) -> bool:
    """Return whether a task gives work back to a person by the diagram's return path, and not by reopening theirs.

    A person who has completed nothing in the case asks for the request of a colleague in the same position.
    """
    if not _is_approval(read, task):
        return False
    completed = read.tasks.find(TaskFilter(instance_id=task.instance_id, completed_by=asker_id), limit=_MAX_TASKS)
    return not completed or any(_gives_back(read, task, sent) and not _is_approval(read, sent) for sent in completed)


def request_before(read: UnitOfWork, approval: Task) -> Task | None:
    """Return the request that an approval was about, unless it has been withdrawn or sent again since."""
    completed = read.tasks.find(
        TaskFilter(instance_id=approval.instance_id, state=TaskState.COMPLETED), limit=_MAX_TASKS
    )
    requests = (task for task in completed if _gives_back(read, approval, task) and not _is_approval(read, task))
    latest = max(requests, key=lambda task: int(task.id), default=None)
    return latest if latest and latest.ended_at and latest.ended_at <= approval.created_at else None


def approval_may_follow(read: UnitOfWork, completed: Task, request: Task) -> bool:
    """Return whether a case can still reach an approval that gives a request back, after a task that was just done."""
    if read.instances.get_many([completed.instance_id])[completed.instance_id].ended_at is not None:
        return False
    return _leads_to_approval(read, [completed, *_open_tasks_after(read, request)], request)


def return_answers(read: UnitOfWork, approval: Task) -> tuple[dict[str, object], dict[str, str]]:
    """Return the values with which an approval's form returns the work without a remark, and that outcome's label."""
    field = _returning_field(read, approval)
    reason_key = text(mapping(field.get("saanphaen")), "reason") or "comment"
    return {text(field, "key"): RETURN, reason_key: None}, {RETURN: _labels_by_outcome(field)[RETURN]}


def _may_be_request(read: UnitOfWork, task: Task) -> bool:
    return task.process_id not in SHIPPED and task.state is TaskState.COMPLETED and not _is_approval(read, task)


def _open_tasks_after(read: UnitOfWork, request: Task) -> list[Task]:
    open_tasks = read.tasks.open_in(request.instance_id, limit=_MAX_TASKS) if _may_be_request(read, request) else ()
    return [task for task in open_tasks if request.ended_at and task.created_at >= request.ended_at]


def _leads_to_approval(read: UnitOfWork, tasks: Iterable[Task], request: Task) -> bool:
    """Return whether a step that returns the work to a request can follow one of the tasks."""
    places = ((read.deployments.process(task.definition_id), task.element_id) for task in tasks)
    return any(
        returns_to(process, ahead, request.element_id)
        for process, step in places
        for ahead in tasks_ahead(process, step)
    )


def _is_approval(read: UnitOfWork, task: Task) -> bool:
    return task.process_id not in SHIPPED and bool(_returning_field(read, task))


def _gives_back(read: UnitOfWork, task: Task, request: Task) -> bool:
    process = read.deployments.process(task.definition_id)
    return returns_to(process, task.element_id, request.element_id) and _is_approval(read, task)


def _returning_field(read: UnitOfWork, task: Task) -> Mapping[str, object]:
    """Return the outcome field of a task's form if it can return the work, and otherwise an empty mapping."""
    return next((field for field in outcome_fields(read, task) if RETURN in _labels_by_outcome(field)), {})


def outcome_fields(read: UnitOfWork, task: Task) -> list[Mapping[str, object]]:
    """Return the fields of a task's form with which a person decides."""
    form = mapping(json.loads(read.deployments.form(task.definition_id, task.form_id))) if task.form_id else {}
    return [field for field in _fields(form) if is_outcome_field(field)]


def _fields(component: Mapping[str, object]) -> Iterator[Mapping[str, object]]:
    for child in rows(component.get("components")):
        yield child
        yield from _fields(child)


def _labels_by_outcome(field: Mapping[str, object]) -> dict[str, str]:
    return {text(option, "value"): text(option, "label") for option in rows(field.get("values"))}
