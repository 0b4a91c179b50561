"""Reads the notes on tasks, and the questions and requests that wait for an answer."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from sqlalchemy import literal, or_, select
from sqlalchemy.orm import Session

from saanphaen.engine import Task
from saanphaen.workflows.deadlines.conversation.errors import NoteNotFound
from saanphaen.workflows.deadlines.conversation.models import AWAITS_ANSWER, CaseFile, CaseNote, NoteKind, is_unanswered
from saanphaen.workflows.deadlines.conversation.permissions import TASK_SIDE, TASKS, Participant, participant_in
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.organization.requests.readers import task_is_readable

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

MAX_ASKED: Final = 100
MAX_THREAD_NOTES: Final = 1_000


@dataclass(frozen=True, slots=True)
class AskedNote:
    """An unanswered question or request. A colleague who is asked must not be shown the task's name or case."""

    note: CaseNote
    task_name: str
    business_key: str | None


@dataclass(frozen=True, slots=True)
class Delay:
    """A task's latest note with a cause, and its unanswered request for time."""

    explanation: CaseNote | None
    open_request: CaseNote | None


def asked_of(session: Session, person: str, positions: Collection[str]) -> list[AskedNote]:
    """Return the questions and requests on open tasks that wait for a person's answer, oldest first."""
    deciders = literal(",") + CaseNote.deciders + ","
    is_candidate = or_(
        TASKS.c.candidate_users.contains(f'"{person}"', autoescape=True),
        *(TASKS.c.candidate_groups.contains(f'"{position}"', autoescape=True) for position in positions),
    )
    is_holder = (TASKS.c.assignee == person) | (TASKS.c.assignee.is_(None) & is_candidate)
    # A superior who has the task, for example as a substitute, cannot give themselves more time.
    is_others_task = is_holder.is_not(True)
    is_asked = or_(
        (CaseNote.kind == NoteKind.RETURN_REQUEST) & is_holder,
        CaseNote.addressee == person,
        *(deciders.contains(f",{position},", autoescape=True) & is_others_task for position in positions),
    )
    rows = session.execute(
        select(CaseNote, TASKS.c.name, TASKS.c.business_key, TASKS.c.due_at)
        .join(TASKS, TASKS.c.id == CaseNote.task_id)
        .where(AWAITS_ANSWER, TASKS.c.ended_at.is_(None), CaseNote.author != person, is_asked)
        .order_by(CaseNote.id)
    )
    asked = [AskedNote(note, name, key) for note, name, key, due in rows if is_unanswered(note, due)][:MAX_ASKED]
    return _without_private_details(session, asked, person) if asked else []


def _without_private_details(session: Session, asked: Sequence[AskedNote], person: str) -> list[AskedNote]:
    """Leave out what a person may not know of requests. They still get questions, and requests for more time."""
    is_readable = task_is_readable(TASKS.c.id, person, session.info["now"])
    task_ids = {entry.note.task_id for entry in asked}
    hidden = set(session.scalars(select(TASKS.c.id).where(TASKS.c.id.in_(task_ids), ~is_readable)))
    return [
        AskedNote(entry.note, "", None) if entry.note.task_id in hidden else entry
        for entry in asked
        if entry.note.task_id not in hidden or entry.note.kind != NoteKind.RETURN_REQUEST
    ]


def find_delay(session: Session, task_id: str) -> Delay:
    """Return what the holder has said about a task's delay. The caller checks who may read the notes' texts."""
    rows = session.execute(
        select(CaseNote, TASKS.c.due_at, TASKS.c.ended_at)
        .join(TASKS, TASKS.c.id == CaseNote.task_id)
        .where(CaseNote.task_id == int(task_id), CaseNote.kind == NoteKind.REQUEST)
        .order_by(CaseNote.id.desc())
        .execution_options(populate_existing=True)
    ).all()
    unanswered = (note for note, due, ended_at in rows if ended_at is None and is_unanswered(note, due))
    return Delay(rows[0][0] if rows else None, next(unanswered, None))


def find_task_without_groups(session: Session, deadline_id: int) -> str | None:
    """Return the ID of a deadline's task, if that task names only people."""
    task_id = session.scalar(select(TaskDeadline.task_id).filter_by(id=deadline_id, groups=""))
    return None if task_id is None else str(task_id)


def task_notes(session: Session, task_id: str) -> list[CaseNote]:
    """Return all notes of a task, oldest first, whoever may read them."""
    return list(session.scalars(select(CaseNote).where(CaseNote.task_id == int(task_id)).order_by(CaseNote.id)))


def unanswered_return_requests(session: Session, instance_id: str) -> list[CaseNote]:
    """Return the requests to have work back that await an answer on any task of a case, oldest first."""
    requests = select(CaseNote).filter_by(instance_id=int(instance_id), kind=NoteKind.RETURN_REQUEST)
    return list(session.scalars(requests.where(AWAITS_ANSWER).order_by(CaseNote.id)))


def copies_of_return_request(session: Session, request: CaseNote) -> list[CaseNote]:
    """Return a request to have work back with its copies on the case's other approvals, unless they are withdrawn."""
    same = select(CaseNote).filter_by(instance_id=request.instance_id, kind=request.kind, author=request.author)
    notes = session.scalars(same.order_by(CaseNote.id))
    return [note for note in notes if note.text == request.text and not note.is_withdrawn]


def thread_notes(session: Session, task: Task) -> list[CaseNote]:
    """Return the notes of a task and of its case's earlier tasks, oldest first, whoever may read them."""
    is_earlier = (TASKS.c.id < int(task.id)) & (TASKS.c.ended_at <= task.created_at)
    notes = session.scalars(
        select(CaseNote)
        .join(TASKS, TASKS.c.id == CaseNote.task_id)
        .where(CaseNote.instance_id == int(task.instance_id), (TASKS.c.id == int(task.id)) | is_earlier)
        .order_by(CaseNote.id.desc())
        .limit(MAX_THREAD_NOTES)
    )
    return list(notes)[::-1]


def readable_notes(read: UnitOfWork, notes: Collection[CaseNote], reader: Participant) -> list[tuple[Task, CaseNote]]:
    """Return those notes of several tasks that a person may read there, each with its task."""
    if not notes:
        return []
    tasks = {int(earlier.id): earlier for earlier in read.tasks.named({str(note.task_id) for note in notes}).values()}
    readers = {key: participant_in(read, earlier, reader.person, reader.positions) for key, earlier in tasks.items()}
    return [(tasks[note.task_id], note) for note in notes if readers[note.task_id].may_read(note)]


def readable_note(read: UnitOfWork, note_id: int, person: str, positions: Collection[str]) -> tuple[Task, CaseNote]:
    """Return a note with its task.

    Raises:
        NoteNotFound: The note does not exist, or the person may not read it.
    """
    note = read.session.get(CaseNote, note_id)
    if note is None:
        raise NoteNotFound
    task = read.tasks.get(str(note.task_id))
    if not participant_in(read, task, person, positions).may_read(note):
        raise NoteNotFound
    return task, note


def answers_to(session: Session, note: CaseNote) -> Sequence[CaseNote]:
    """Return the answers to a question or request, oldest first. All but the last were withdrawn."""
    return session.scalars(select(CaseNote).where(CaseNote.answers_id == note.id).order_by(CaseNote.id)).all()


def files_of(session: Session, notes: Collection[CaseNote]) -> dict[int, list[CaseFile]]:
    """Return the files of notes by note ID."""
    files: dict[int, list[CaseFile]] = {note.id: [] for note in notes}
    if files:
        for file in session.scalars(select(CaseFile).where(CaseFile.note_id.in_(files)).order_by(CaseFile.id)):
            assert file.note_id is not None
            files[file.note_id].append(file)
    return files


def addressable_sides(writer: Participant, notes: Collection[CaseNote]) -> list[str]:
    """Return the other sides that a comment can address. The task's side can reply to those that wrote to it."""
    if not writer.is_on_task_side:
        return [TASK_SIDE]
    return sorted({note.side for note in notes if note.shared_with == TASK_SIDE})


def unused_by_notes(session: Session, hashes: frozenset[str]) -> frozenset[str]:
    """Return the file hashes among `hashes` that no note or task form uses."""
    return hashes.difference(session.scalars(select(CaseFile.sha256).where(CaseFile.sha256.in_(hashes))))
