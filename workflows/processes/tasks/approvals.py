"""Finds the approvals in a case of an office's own process, whether the step dialog added them or a person drew them.

An approval is a task whose form can return the work, and to which the diagram can lead back afterwards. A request is
any other task that was completed before it.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from typing import Final

from engine import Process, Task, TaskState, UnitOfWork, walk_from
from workflows.core.form_values import mapping, rows, text
from workflows.core.process_ids import SHIPPED
from workflows.processes.deploy_rules.form_rules import is_outcome_field

RETURN: Final = "return"
_MAX_OPEN_TASKS: Final = 100


def open_approvals_of(read: UnitOfWork, request: Task) -> list[Task]:
    """Return the open approvals that follow a completed request."""
    if request.process_id in SHIPPED or request.state is not TaskState.COMPLETED or is_approval(read, request):
        return []
    open_tasks = read.tasks.open_in(request.instance_id, limit=_MAX_OPEN_TASKS)
    later_tasks = (task for task in open_tasks if request.ended_at and task.created_at >= request.ended_at)
    return [task for task in later_tasks if is_approval(read, task)]


def is_approval(read: UnitOfWork, task: Task) -> bool:
    """Return whether a task is an approval in an office's own process."""
    return (
        task.process_id not in SHIPPED
        and _can_be_reached_again(read.deployments.process(task.definition_id), task.element_id)
        and bool(_returning_field(read, task))
    )


def return_answers(read: UnitOfWork, approval: Task) -> tuple[dict[str, object], dict[str, str]]:
    """Return the values with which an approval's form returns the work without a remark, and that outcome's label."""
    field = _returning_field(read, approval)
    reason_key = text(mapping(field.get("saanphaen")), "reason") or "comment"
    return {text(field, "key"): RETURN, reason_key: None}, {RETURN: _labels_by_outcome(field)[RETURN]}


def _can_be_reached_again(process: Process, element_id: str) -> bool:
    """Return whether a step, or a sub-process around it, lies on a loop."""
    element = process.elements.get(element_id)
    if element is None:
        return False

    def following(step_id: str) -> list[str]:
        return [process.flows[flow_id].target for flow_id in process.elements[step_id].outgoing]

    return element_id in walk_from(following(element_id), following) or _can_be_reached_again(process, element.scope)


def _returning_field(read: UnitOfWork, task: Task) -> Mapping[str, object]:
    """Return the outcome field of a task's form if it can return the work, and otherwise an empty mapping."""
    form = mapping(json.loads(read.deployments.form(task.definition_id, task.form_id))) if task.form_id else {}
    return next(
        (field for field in _fields(form) if is_outcome_field(field) and RETURN in _labels_by_outcome(field)), {}
    )


def _fields(component: Mapping[str, object]) -> Iterator[Mapping[str, object]]:
    for child in rows(component.get("components")):
        yield child
        yield from _fields(child)


def _labels_by_outcome(field: Mapping[str, object]) -> dict[str, str]:
    return {text(option, "value"): text(option, "label") for option in rows(field.get("values"))}
