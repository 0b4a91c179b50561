"""Stores drafts, the autosaved answers of task forms. Version numbers prevent overwriting a draft unseen.

A draft that its task did not accept is kept as "unsent", so that its author can still read it.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final

from sqlalchemy import bindparam, delete, select
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session

from saanphaen.engine import NotAuthorized, Prepared, Task, TaskState, UnitOfWork
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.processes.tasks.models import TaskDraft

_DELETE_DRAFT: Final = Prepared(delete(TaskDraft).where(TaskDraft.task_id == bindparam("task")))

DraftAnswers = Mapping[str, Sequence[str]]
_INSERT_BY_DIALECT = {
    "sqlite": sqlite.insert(TaskDraft).on_conflict_do_nothing().returning(TaskDraft.task_id),
    "postgresql": postgresql.insert(TaskDraft).on_conflict_do_nothing().returning(TaskDraft.task_id),
}
MAX_DRAFT_LENGTH = 6_000_000  # characters of one draft
_ROW_KEY_PREFIX: Final = "row of "  # Marks the keys under which a draft identifies its rows.

_UNSENT: Final[DraftAnswers] = {"unsent": ["1"]}  # An unmarked draft of a completed task was submitted.


@dataclass(frozen=True, slots=True)
class Draft:
    """A snapshot of a stored draft."""

    person_id: str
    version: int
    # The entered texts, by input name.
    typed: dict[str, list[str]]
    updated_at: dt.datetime
    # The answers of another window or person that this draft overwrote.
    previous: dict[str, list[str]] | None = None
    # The name and fingerprint of each answered row, by the prefix of its inputs.
    rows: dict[str, list[str]] = field(default_factory=dict)


class StaleDraft(Exception):
    """Expected the draft as this window knew it, but another window or person has saved since."""

    def __init__(self, present: Draft) -> None:
        self.present = present
        super().__init__("Expected the draft as this window knew it, but another one was saved since.")


class DraftTooLarge(Exception):
    """Expected a draft of a size that a form can have, but it is larger."""


@once_per_reading
def find_draft(session: Session, task_id: str) -> Draft | None:
    """Return the draft of a task, or None if nothing has been typed yet."""
    row = session.get(TaskDraft, task_id)
    return None if row is None else _draft_from_row(row)


def draft_authors(session: Session, task_ids: Collection[str]) -> set[str]:
    """Return the people who have a draft for any of the given tasks."""
    return set(session.scalars(select(TaskDraft.person_id).where(TaskDraft.task_id.in_(task_ids))))


def save_draft(
    session: Session,
    task_id: str,
    answers: DraftAnswers,
    *,
    person_id: str,
    version: int,
    force: bool,
    now: dt.datetime,
    rows: DraftAnswers | None = None,
) -> Draft:
    """Save a task's draft. `rows` identifies the form's rows, and is merged with those already stored.

    Raises:
        StaleDraft: A different draft was saved since `version`, and `force` is not set.
        DraftTooLarge: The draft exceeds the size limit.
    """
    row = session.get(TaskDraft, task_id, with_for_update=True)
    row_identities = {**(_draft_from_row(row).rows if row is not None else {}), **(rows or {})}
    entries = {**answers, **{f"{_ROW_KEY_PREFIX}{name}": identity for name, identity in row_identities.items()}}
    content = json.dumps({name: list(values) for name, values in sorted(entries.items())}, ensure_ascii=False)
    if len(content) > MAX_DRAFT_LENGTH:
        raise DraftTooLarge
    if row is None:
        values = {"person_id": person_id, "version": 1, "typed": content, "updated_at": now}
        insert_statement = _INSERT_BY_DIALECT[session.connection().dialect.name]
        added = session.connection().execute(insert_statement, {"task_id": task_id, **values}).first()
        # Another window may have inserted the first draft concurrently. This save is then an update.
        row = session.get_one(TaskDraft, task_id, with_for_update=True)
        if added is not None:
            return _draft_from_row(row)
    # Unchanged answers keep their version and cannot conflict.
    if _parse_inputs(row.typed) == _parse_inputs(content):
        row.person_id = person_id
        row.typed = content
        return _draft_from_row(row)
    if row.version != version:
        if not force:
            raise StaleDraft(_draft_from_row(row))
        row.previous = row.typed
    row.person_id = person_id
    row.version += 1
    row.typed = content
    row.updated_at = now
    session.flush()
    return _draft_from_row(row)


def is_unsent(task: Task, draft: Draft) -> bool:
    """Return whether a task ended without this draft being submitted."""
    return task.state is TaskState.CANCELLED or (task.ended_at is not None and _UNSENT.keys() <= draft.typed.keys())


def save_unsent_answers(uow: UnitOfWork, task: Task, inputs: DraftAnswers, version: int) -> bool:
    """Save input that the task did not accept, unless that would replace a colleague's draft. Return if it was saved.

    Raises:
        NotAuthorized: The actor can only view the task, and it has another person's draft.
    """
    person_id = uow.actor.id
    stored = find_draft(uow.session, task.id)
    other_author = stored.person_id if stored and stored.person_id != person_id else None
    if other_author and not task.is_offered_to(person_id, uow.actor.groups):
        raise NotAuthorized(act="save_draft", task_id=task.id)
    if task.ended_at is None:
        is_reserved = task.assignee not in {None, person_id}
    else:
        is_reserved = other_author is not None and other_author == task.completed_by
    if is_reserved or not inputs:
        return False
    answers = {**inputs, **_UNSENT} if task.ended_at else inputs
    save_draft(uow.session, task.id, answers, person_id=person_id, version=version, force=True, now=uow.now)
    return True


def mark_draft_unsent(uow: UnitOfWork, task_id: str) -> Draft | None:
    """Keep the draft of a task that was completed without its form, and return it."""
    draft = find_draft(uow.session, task_id)
    if draft is None:
        return None
    answers = {**draft.typed, **_UNSENT}
    return save_draft(
        uow.session, task_id, answers, person_id=draft.person_id, version=draft.version, force=True, now=uow.now
    )


def drop_draft(session: Session, task_id: str) -> None:
    """Delete the draft of a completed task."""
    _DELETE_DRAFT.put(session.connection(), {"task": task_id})


def _draft_from_row(row: TaskDraft) -> Draft:
    rows = {
        name.removeprefix(_ROW_KEY_PREFIX): identity
        for name, identity in json.loads(row.typed).items()
        if name.startswith(_ROW_KEY_PREFIX)
    }
    previous = _parse_inputs(row.previous) if row.previous else None
    return Draft(row.person_id, row.version, _parse_inputs(row.typed), row.updated_at, previous, rows)


def _parse_inputs(content: str) -> dict[str, list[str]]:
    return {name: texts for name, texts in json.loads(content).items() if not name.startswith(_ROW_KEY_PREFIX)}
