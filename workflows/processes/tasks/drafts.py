"""Stores drafts, the autosaved answers of task forms. A draft belongs to one person and one task.

Only its author changes a draft. Version numbers prevent them from overwriting another window's answers unseen. Input
that has no place in the form, such as one that came too late, is set aside, so that its author can still read it.
`draft_sharing` decides what a person sees of their colleagues' drafts.
"""

from __future__ import annotations

import datetime as dt
import hashlib
import json
from collections.abc import Collection
from dataclasses import dataclass, field
from typing import Final

from sqlalchemy import bindparam, delete, func, select
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session

from saanphaen.engine import NotAuthorized, Prepared, Task, UnitOfWork
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.processes.tasks.draft_merging import DraftAnswers, gives_way, inherited_base
from saanphaen.workflows.processes.tasks.models import TaskDraft

FILLS_FORM: Final = TaskDraft.aside == ""
_DRAFTS_OF_TASK: Final = Prepared(
    select(TaskDraft.__table__)
    .where(TaskDraft.task_id == bindparam("task"))
    .order_by(TaskDraft.version.desc(), TaskDraft.aside)
)
_DELETE_DRAFT: Final = Prepared(
    delete(TaskDraft).where(
        TaskDraft.task_id == bindparam("task"), TaskDraft.person_id == bindparam("person"), FILLS_FORM
    )
)
_INSERT_BY_DIALECT = {
    "sqlite": sqlite.insert(TaskDraft).on_conflict_do_nothing().returning(TaskDraft.task_id),
    "postgresql": postgresql.insert(TaskDraft).on_conflict_do_nothing().returning(TaskDraft.task_id),
}
MAX_INPUTS_SET_ASIDE = 50  # of one person on one task
MAX_DRAFT_LENGTH = 6_000_000  # characters of one draft
_ROW_KEY_PREFIX: Final = "row of "  # Marks the keys under which a draft identifies its rows.


@dataclass(frozen=True, slots=True)
class Draft:
    """A snapshot of a stored draft."""

    person_id: str
    version: int
    # The entered texts, by input name.
    typed: dict[str, list[str]]
    updated_at: dt.datetime
    # The name and fingerprint of each answered row, by the prefix of its inputs.
    rows: dict[str, list[str]] = field(default_factory=dict)
    inherited: str = ""  # The merge base of the answers that came from colleagues.
    is_aside: bool = False  # It fills no form, and only its author reads it.


class StaleDraft(Exception):
    """Expected the draft as this window knew it, but another window or person has saved since."""

    def __init__(self, present: Draft) -> None:
        self.present = present
        super().__init__("Expected the draft as this window knew it, but another one was saved since.")


class DraftTooLarge(Exception):
    """Expected a draft of a size that a form can have, but it is larger."""


@once_per_reading
def task_drafts(session: Session, task_id: str) -> tuple[Draft, ...]:
    """Return everybody's drafts of a task and the input that is set aside, newest first."""
    session.flush()
    rows = _DRAFTS_OF_TASK.rows(session.connection(), {"task": task_id})
    return tuple(_draft_from_row(TaskDraft(**row)) for row in rows)


def prefetch_drafts(session: Session, task_id: str) -> None:
    """Send the query of `task_drafts` with the next one, which saves a round trip to PostgreSQL."""
    _DRAFTS_OF_TASK.ahead(session.connection(), {"task": task_id})


def find_draft(session: Session, task_id: str, person_id: str | None = None) -> Draft | None:
    """Return a person's draft of a task, or without a person the newest of anybody."""
    drafts = (draft for draft in task_drafts(session, task_id) if not draft.is_aside)
    return next((draft for draft in drafts if person_id in {None, draft.person_id}), None)


def draft_authors(session: Session, task_ids: Collection[str]) -> set[str]:
    """Return the people who have a draft for any of the given tasks."""
    return set(session.scalars(select(TaskDraft.person_id).where(TaskDraft.task_id.in_(task_ids), FILLS_FORM)))


def save_draft(
    session: Session,
    task_id: str,
    answers: DraftAnswers,
    *,
    person_id: str,
    now: dt.datetime,
    rows: DraftAnswers | None = None,
    seen: Draft | None = None,
) -> Draft:
    """Save a person's draft of a task. `rows` identifies the form's rows, and is merged with those already stored.

    `seen` is the colleague's draft from which answers may have come. If one of them takes the place of an answer that
    the person wrote, their earlier draft is set aside.

    Raises:
        DraftTooLarge: The draft exceeds the size limit.
    """
    key = (task_id, person_id, "")
    row = session.get(TaskDraft, key, with_for_update=True)
    earlier_rows = {**(seen.rows if seen else {}), **(_draft_from_row(row).rows if row else {})}
    content = _serialise(answers, {**earlier_rows, **(rows or {})})
    if row is None:
        inherited = inherited_base("", {}, answers, seen.typed) if seen else ""
        values = {"version": _next_version(session, task_id), "typed": content, "inherited": inherited}
        insert_statement = _INSERT_BY_DIALECT[session.connection().dialect.name]
        values |= {"task_id": task_id, "person_id": person_id, "aside": "", "updated_at": now}
        added = session.connection().execute(insert_statement, values).first()
        # Another window may have inserted the first draft concurrently. This save is then an update.
        row = session.get_one(TaskDraft, key, with_for_update=True)
        if added is not None:
            return _draft_from_row(row)
    before = _draft_from_row(row)
    # Unchanged answers keep their version and do not make another window stale.
    if before.typed == _parse_inputs(content) and seen is None:
        row.typed = content
        return _draft_from_row(row)
    if seen:
        if gives_way(before.inherited, before.typed, answers, seen.typed):
            _set_aside(session, (task_id, person_id, _aside_name("replaced", row.typed)), row.typed, now)
        row.inherited = inherited_base(before.inherited, before.typed, answers, seen.typed)
    row.version = _next_version(session, task_id)
    row.typed = content
    row.updated_at = now
    session.flush()
    return _draft_from_row(row)


def save_unsent_answers(uow: UnitOfWork, task: Task, inputs: DraftAnswers, *, page_token: str) -> bool:
    """Keep the actor's input that came after a colleague's answers or the task's end. Return whether it was saved.

    It replaces only the earlier input of the same page, which `page_token` identifies. The input of a further page is
    not saved once the person has `MAX_INPUTS_SET_ASIDE` on this task.

    Raises:
        NotAuthorized: The actor can only view the task, and somebody else has begun it.
        DraftTooLarge: The input exceeds the size limit.
    """
    person_id = uow.actor.id
    own = find_draft(uow.session, task.id, person_id)
    has_worked_on_task = own is not None or person_id in {task.assignee, task.completed_by}
    has_part = has_worked_on_task or task.is_offered_to(person_id, uow.actor.groups)
    if not has_part and find_draft(uow.session, task.id):
        raise NotAuthorized(act="save_draft", task_id=task.id)
    if not inputs or not has_part:
        return False
    content = _serialise(inputs, own.rows if own else {})
    name = _aside_name("late", page_token or content)
    kept = select(func.count()).select_from(TaskDraft).filter_by(task_id=task.id, person_id=person_id)
    if (uow.session.scalar(kept.where(~FILLS_FORM, TaskDraft.aside != name)) or 0) >= MAX_INPUTS_SET_ASIDE:
        return False
    _set_aside(uow.session, (task.id, person_id, name), content, uow.now)
    return True


def drop_draft(session: Session, task_id: str, person_id: str) -> None:
    """Delete a person's draft, because they have submitted it or it has moved to another task."""
    _DELETE_DRAFT.put(session.connection(), {"task": task_id, "person": person_id})


def keep_removed_answers(uow: UnitOfWork, task_id: str, inputs: DraftAnswers) -> None:
    """Set aside the actor's answers whose field, option or row the form no longer has. Their draft names the rows."""
    if inputs:
        own = find_draft(uow.session, task_id, uow.actor.id)
        content = _serialise(inputs, own.rows if own else {})
        _set_aside(uow.session, (task_id, uow.actor.id, _aside_name("removed", content)), content, uow.now)


def restore_submitted_answers(uow: UnitOfWork, task: Task, inputs: DraftAnswers) -> None:
    """Make the answers of a withdrawn completion their author's draft again. `task` is the task as it was completed.

    A colleague who withdraws it continues with these answers, unless they have a draft of their own.
    """
    session = uow.session
    author = task.completed_by or uow.actor.id
    draft = save_draft(session, task.id, inputs, person_id=author, now=uow.now)
    if author != uow.actor.id and find_draft(session, task.id, uow.actor.id) is None:
        save_draft(session, task.id, inputs, person_id=uow.actor.id, now=uow.now, seen=draft)


def _aside_name(cause: str, source: str) -> str:
    """Name input that is set aside, so that no input from another source replaces it."""
    return f"{cause} {hashlib.sha256(source.encode()).hexdigest()[:16]}"


def _set_aside(session: Session, key: tuple[str, str, str], content: str, now: dt.datetime) -> None:
    task_id, person_id, aside = key
    values = {"task_id": task_id, "person_id": person_id, "aside": aside, "version": 0, "typed": content}
    insert_statement = _INSERT_BY_DIALECT[session.connection().dialect.name]
    session.connection().execute(insert_statement, {**values, "updated_at": now})
    row = session.get_one(TaskDraft, key, with_for_update=True)
    row.typed = content
    row.updated_at = now
    session.flush()


def _next_version(session: Session, task_id: str) -> int:
    return (session.scalar(select(func.max(TaskDraft.version)).filter_by(task_id=task_id)) or 0) + 1


def _serialise(answers: DraftAnswers, rows: DraftAnswers) -> str:
    entries = {**answers, **{f"{_ROW_KEY_PREFIX}{name}": identity for name, identity in rows.items()}}
    content = json.dumps({name: list(values) for name, values in sorted(entries.items())}, ensure_ascii=False)
    if len(content) > MAX_DRAFT_LENGTH:
        raise DraftTooLarge
    return content


def _draft_from_row(row: TaskDraft) -> Draft:
    rows = {
        name.removeprefix(_ROW_KEY_PREFIX): identity
        for name, identity in json.loads(row.typed).items()
        if name.startswith(_ROW_KEY_PREFIX)
    }
    typed = _parse_inputs(row.typed)
    return Draft(row.person_id, row.version, typed, row.updated_at, rows, row.inherited, is_aside=bool(row.aside))


def _parse_inputs(content: str) -> dict[str, list[str]]:
    return {name: texts for name, texts in json.loads(content).items() if not name.startswith(_ROW_KEY_PREFIX)}
