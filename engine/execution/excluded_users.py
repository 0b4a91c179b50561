"""Stores which candidates the application's policy keeps from an open task, so that their lists omit it."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import Final

from sqlalchemy import delete, insert, select
from sqlalchemy.orm import Session

from saanphaen.engine.store import TaskCandidateRow, TaskRow
from saanphaen.engine.store.task import EXCLUDED, NEVER
from saanphaen.engine.views import Task

_CANDIDATE: Final = TaskCandidateRow.__table__.c
_TASK: Final = TaskRow.__table__.c


def set_excluded_users(session: Session, instance_id: str, exclusions: Iterable[tuple[Task, str]]) -> None:
    """Replace an instance's pairs of an open task and a person to whom the inbox does not offer it.

    This affects only lists. The authority policy still decides who may act. Call it again when such a task ends.
    """
    connection = session.connection()
    task_ids = select(_TASK.id).where(_TASK.instance_id == int(instance_id))
    connection.execute(
        delete(TaskCandidateRow).where(_CANDIDATE.candidate == EXCLUDED, _CANDIDATE.task_id.in_(task_ids))
    )
    rows = [
        {
            "candidate": EXCLUDED,
            "assignee": person,
            "due_at": NEVER,
            "task_id": int(task.id),
            "definition_id": task.definition_id,
            "element_id": task.element_id,
            "business_key": task.business_key,
        }
        for task, person in exclusions
    ]
    if rows:
        connection.execute(insert(TaskCandidateRow), rows)


def excluded_users(session: Session, task_ids: Collection[int] | None = None) -> dict[str, frozenset[str]]:
    """Return the people whom `set_excluded_users` has stored for these tasks, or for all, by task ID."""
    people: dict[str, frozenset[str]] = {}
    query = select(_CANDIDATE.task_id, _CANDIDATE.assignee).where(_CANDIDATE.candidate == EXCLUDED)
    if task_ids is not None:
        query = query.where(_CANDIDATE.task_id.in_(task_ids))
    for task_id, person in session.connection().execute(query):
        people[str(task_id)] = people.get(str(task_id), frozenset()) | {person}
    return people
