"""A task that names nobody, because its run lacked a value, goes to its people as soon as a repair has given that."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from engine import FeelError, TaskFilter, compile_expression
from workflows.core.calendar import BANGKOK

if TYPE_CHECKING:
    import datetime as dt
    from collections.abc import Mapping

    from engine import Element, UnitOfWork

_MOST_TASKS: Final = 500


def _groups_by(step: Element, variables: Mapping[str, object], now: dt.datetime) -> list[str]:
    """Return the positions that the formula of a step names with these values."""
    try:
        found = compile_expression(_formula(step)).evaluate(variables, now=now, zone=BANGKOK)
    except FeelError:
        return []
    named = found.split(",") if isinstance(found, str) else found if isinstance(found, list) else []
    return [one.strip() for one in named if isinstance(one, str) and one.strip()]


def lacking_for(step: Element, variables: Mapping[str, object]) -> list[str]:
    """Return the values by which a step is given to somebody, and that are missing or empty among these."""
    return sorted(name for name in compile_expression(_formula(step)).names if variables.get(name) in (None, "", []))


def offer_anew(uow: UnitOfWork, instance_id: str, *, reason: str) -> None:
    """Offer the tasks of a run that name nobody to the positions that their steps name by now."""
    for task in uow.tasks.find(TaskFilter(instance_id=instance_id, without_candidates=True), limit=_MOST_TASKS):
        step = uow.deployments.process(task.definition_id).elements[task.element_id]
        if groups := _groups_by(step, uow.tasks.get(task.id).variables, uow.now):
            uow.tasks.offer(task.id, groups, reason=reason)


def _formula(step: Element) -> str:
    groups = step.user_task.candidate_groups if step.user_task is not None else None
    return groups.text if groups is not None and groups.is_feel else "null"
