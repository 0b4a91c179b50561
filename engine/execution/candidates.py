"""Maintains the search rows that record who may claim each open task.

The rows are inserted when a task opens, replaced when it changes and deleted when it ends. A task without candidates
gets the key `ANYBODY`. The placeholders `NO_ASSIGNEE` and `NEVER` stand for a missing assignee and due date.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable
from functools import lru_cache
from operator import itemgetter
from typing import Any, Final

from sqlalchemy import bindparam, delete, insert, update

from saanphaen.engine.execution.rows import Columns, read_names
from saanphaen.engine.execution.transaction import Transaction
from saanphaen.engine.store import TaskCandidateRow
from saanphaen.engine.store.prepared import Prepared
from saanphaen.engine.store.task import ANYBODY, NEVER, NO_ASSIGNEE

_CANDIDATE: Final = TaskCandidateRow.__table__.c
_FILTER_COLUMNS: Final = ("definition_id", "element_id", "business_key")  # Task lists can be filtered by these.
_CANDIDATE_COLUMNS: Final = itemgetter("candidate_groups", "candidate_users", "handed_by")
_ADD: Final = Prepared(insert(TaskCandidateRow))
_DROP: Final = Prepared(
    delete(TaskCandidateRow).where(
        _CANDIDATE.candidate == bindparam("candidate"),
        _CANDIDATE.assignee == bindparam("assignee"),
        _CANDIDATE.due_at == bindparam("due_at"),
        _CANDIDATE.task_id == bindparam("task_id"),
    )
)
_SET_FILTER_VALUES: Final = Prepared(
    update(TaskCandidateRow)
    .where(*(_CANDIDATE[name] == bindparam(f"its_{name}") for name in ("candidate", "assignee", "due_at", "task_id")))
    .values({name: bindparam(f"its_{name}") for name in _FILTER_COLUMNS})
)


def candidate_names(groups: Iterable[str], users: Iterable[str], handed_by: Iterable[str] = ()) -> list[str]:
    """Return a task's search keys: `g:` for a group, `u:` for a user and `h:` for a person who handed it over."""
    names = sorted({f"g:{group}" for group in groups} | {f"u:{user}" for user in users}) or [ANYBODY]
    return [*names, *sorted({f"h:{person}" for person in handed_by})]


def add_candidates(tx: Transaction, *tasks: Columns) -> None:
    """Insert the candidate rows of the given tasks."""
    _ADD.put(tx.connection, *(row for task in tasks for row in _candidate_rows(task)))


def move_candidates(tx: Transaction, *tasks: tuple[Columns, Columns]) -> None:
    """Replace the candidate rows of tasks whose indexed values changed. Each task is an (old, new) pair of rows."""
    moved = []
    for task, changed in tasks:
        if _key_values(task) != _key_values(changed):
            moved.append((task, changed))
        elif any(task[name] != changed[name] for name in _FILTER_COLUMNS):
            rows = ({f"its_{name}": value for name, value in row.items()} for row in _candidate_rows(changed))
            _SET_FILTER_VALUES.put(tx.connection, *rows)
    drop_candidates(tx, *(task for task, _changed in moved))
    add_candidates(tx, *(changed for _task, changed in moved))


def drop_candidates(tx: Transaction, *tasks: Columns) -> None:
    """Delete the candidate rows of tasks. Each task must have the values that it had while it was open."""
    _DROP.put(tx.connection, *(key for task in tasks for key in _candidate_keys(task)))


def _candidate_rows(task: Columns) -> list[dict[str, Any]]:
    filter_values = {name: task[name] for name in _FILTER_COLUMNS}
    return [key | filter_values for key in _candidate_keys(task)]


def _candidate_keys(task: Columns) -> list[dict[str, Any]]:
    assignee, due_at = _assignee_and_due_at(task)
    names = _cached_candidate_names(*_CANDIDATE_COLUMNS(task))
    return [{"candidate": name, "assignee": assignee, "due_at": due_at, "task_id": task["id"]} for name in names]


def _key_values(task: Columns) -> tuple[object, ...]:
    return *_assignee_and_due_at(task), *_CANDIDATE_COLUMNS(task)


@lru_cache(maxsize=2_048)
def _cached_candidate_names(groups: str | None, users: str | None, handed_by: str | None) -> tuple[str, ...]:
    return tuple(candidate_names(read_names(groups), read_names(users), read_names(handed_by)))


def _assignee_and_due_at(task: Columns) -> tuple[str, dt.datetime]:
    return task["assignee"] or NO_ASSIGNEE, task["due_at"] or NEVER
