"""Offers a task that has no candidates to the right positions once a repair supplies the missing variable."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from engine import FeelError, TaskFilter, compile_expression
from workflows.core.calendar import BANGKOK

if TYPE_CHECKING:
    import datetime as dt
    from collections.abc import Mapping

    from engine import Element, UnitOfWork

_MAX_TASKS: Final = 500


def _evaluate_candidate_groups(step: Element, variables: Mapping[str, object], now: dt.datetime) -> list[str]:
    """Return the positions that a step's candidate group expression yields for these variables."""
    try:
        groups = compile_expression(_candidate_group_expression(step)).evaluate(variables, now=now, zone=BANGKOK)
    except FeelError:
        return []
    names = groups.split(",") if isinstance(groups, str) else groups
    if not isinstance(names, list):
        return []
    return [name.strip() for name in names if isinstance(name, str) and name.strip()]


def missing_assignment_variables(step: Element, variables: Mapping[str, object]) -> list[str]:
    """Return the missing or empty variables that a step's candidate group expression reads."""
    return sorted(
        name
        for name in compile_expression(_candidate_group_expression(step)).names
        if variables.get(name) in (None, "", [])
    )


def offer_unassignable_tasks(uow: UnitOfWork, instance_id: str, *, reason: str) -> None:
    """Re-evaluate the candidate groups of an instance's tasks that have no candidates, and offer them the tasks."""
    for task in uow.tasks.find(TaskFilter(instance_id=instance_id, without_candidates=True), limit=_MAX_TASKS):
        step = uow.deployments.process(task.definition_id).elements[task.element_id]
        if groups := _evaluate_candidate_groups(step, uow.tasks.get(task.id).variables, uow.now):
            uow.tasks.offer(task.id, groups, reason=reason)


def _candidate_group_expression(step: Element) -> str:
    """Return the FEEL expression for a step's candidate groups, or "null" if the step has no such expression."""
    groups = step.user_task.candidate_groups if step.user_task is not None else None
    return groups.text if groups is not None and groups.is_feel else "null"
