"""Finds the people whom a diagram keeps from a task: the requester, and those who take part in the same round.

A round is one pass through a step that all of several roles must answer.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from enum import Enum
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Row, select
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import EngineTables, Task, TaskState
from saanphaen.workflows.core.database.read_cache import once_per_reading

if TYPE_CHECKING:
    from saanphaen.engine import Element

NOT_BY: Final = "saanphaen:notBy"
"""The attribute that lists, separated by commas, the user tasks whose performers may not do a step."""
_DIALOG_ANSWER: Final = re.compile(r"(?:approval|step)_[0-9a-f]{6}_answer")


class Exclusion(Enum):
    """Why a person may not do a task."""

    REQUESTER = "requester"
    SAME_ROUND = "same_round"
    OTHERS_REQUEST = "others_request"


def excluded_steps(element: Element) -> tuple[str, ...]:
    """Return the IDs of the steps whose performers may not do this step."""
    return tuple(element.properties.get(NOT_BY, "").replace(",", " ").split())


def has_rounds(element: Element | None) -> bool:
    """Return whether a step opens one task for each role, and collects the answers as the step dialog writes it.

    Other loops have no rounds, because an office's diagram may rely on one person doing several of their tasks.
    """
    loop = element.multi_instance if element is not None and element.user_task is not None else None
    if loop is None or loop.sequential or loop.output_element is None:
        return False
    return loop.input_element == "role" and bool(_DIALOG_ANSWER.fullmatch(loop.output_element.text.strip()))


def has_exclusions(element: Element | None) -> bool:
    """Return whether a step can exclude anybody."""
    return element is not None and (NOT_BY in element.properties or has_rounds(element))


def excluded_by_diagram(session: Session, task: Task) -> Mapping[str, Exclusion]:
    """Return whom the diagram keeps from a task in any position. An ordinary task costs no query.

    A requester of any earlier round stays excluded, even if a colleague has withdrawn their request and sent it again.
    If another system completed a task, its assignee counts too.
    Holding one task of a round excludes a person from the others, so that nobody keeps work that they cannot finish.
    """
    element = engine.element_of(session, task)
    if element is None or not has_exclusions(element):
        return {}
    others = set(round_task_ids(session, task)) - {task.id}
    requests = excluded_steps(element)
    people: dict[str, Exclusion] = {}
    for other in _tasks_at(session, task.instance_id, element.id, *requests):
        is_completed = other.state == TaskState.COMPLETED
        performers = filter(None, (other.completed_by, other.assignee))
        is_held = other.state == TaskState.ASSIGNED and other.assignee != task.assignee
        if is_completed and other.element_id in requests and str(other.id) != task.id:
            people |= dict.fromkeys(performers, Exclusion.REQUESTER)
        elif str(other.id) in others and (is_completed or is_held):
            people = dict.fromkeys(performers, Exclusion.SAME_ROUND) | people
    other_steps = (step for step in requests if step != element.id)
    return people | dict.fromkeys(_senders_at(session, task.instance_id, *other_steps), Exclusion.REQUESTER)


def round_task_ids(session: Session, task: Task) -> list[str]:
    """Return the IDs of all tasks in a task's round, or nothing if its step has no rounds."""
    element = engine.element_of(session, task)
    if element is None or not has_rounds(element):
        return []
    rows = _tasks_at(session, task.instance_id, element.id, *excluded_steps(element))
    # A task's state part is named after the round's token, followed by a dot and the task's index.
    rounds = {str(row.id): row.part.rpartition(".")[0] for row in rows if row.element_id == element.id}
    return [task_id for task_id, token in rounds.items() if token == rounds.get(task.id)]


@once_per_reading
def _tasks_at(session: Session, instance_id: str, *element_ids: str) -> Sequence[Row[Any]]:
    tasks = EngineTables.tasks
    query = select(tasks).where(tasks.c.instance_id == int(instance_id), tasks.c.element_id.in_(element_ids))
    return session.connection().execute(query.order_by(tasks.c.id)).all()


@once_per_reading
def _senders_at(session: Session, instance_id: str, *element_ids: str) -> Sequence[str]:
    """Return everybody who has ever completed one of these steps. A reopened task no longer says so itself."""
    history = EngineTables.history
    completions = select(history.c.actor).where(
        history.c.instance_id == int(instance_id),
        history.c.kind == "task_completed",
        history.c.element_id.in_(element_ids),
    )
    return session.connection().scalars(completions).all() if element_ids else ()
