"""Gives a task that nobody can do to the right people, by hand or once a repair supplies its missing variable."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from saanphaen.engine import FeelError, TaskFilter, compile_expression
from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.organization.positions.capacities import capacities_of
from saanphaen.workflows.organization.roles import READ_ONLY_ROLES, split_group

if TYPE_CHECKING:
    import datetime as dt
    from collections.abc import Mapping

    from saanphaen.engine import Element, UnitOfWork

_MAX_TASKS: Final = 500


class PersonNotInPosition(DomainError):
    """Expected a holder of the position, but the person holds another or none."""

    code = "person_not_in_position"
    fields = ("person",)
    user_message = N_("This person is in no position, or not in the chosen one. Choose another.")


class PositionReadOnly(DomainError):
    """Expected a position that can have tasks, but it only reads."""

    code = "position_read_only"
    fields = ("position",)
    user_message = N_("This position is read-only and cannot have tasks. Choose another.")


def give_task(uow: UnitOfWork, task_id: str, *, position: str, person: str, reason: str) -> None:
    """Give a task to a position, to a person, or to a person in a position. Without either, only release it.

    A person without a chosen position gets the task in one of their own that can have tasks.
    """
    if person:
        held = [capacity.position for capacity in capacities_of(uow.session, person, uow.now)]
        position = position or min(held, key=_is_read_only, default="")
        if position not in held:
            raise PersonNotInPosition
    if _is_read_only(position):
        raise PositionReadOnly
    task = uow.tasks.offer(task_id, [position], reason=reason) if position else uow.tasks.hold(task_id)
    if person:
        uow.tasks.assign(task_id, person, reason=reason)
    elif task.assignee is not None:
        uow.tasks.release(task_id)


def _is_read_only(position: str) -> bool:
    return split_group(position)[0] in READ_ONLY_ROLES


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
