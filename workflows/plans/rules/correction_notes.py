"""Reads correction notes. The record that a note corrects is called its original."""

from __future__ import annotations

from collections.abc import Sequence
from enum import StrEnum
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import HistoryEntry
from saanphaen.workflows.core.database.entry_notes.models import EntryNote, NoteAction
from saanphaen.workflows.core.database.entry_notes.queries import notes_of
from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.plans.models import Decision, Document, IssuedFile, PaperRecord, PaperRecordKind, PlanStep
from saanphaen.workflows.plans.rules.paper_source import paper_record_of_task

CORRECTION_ADDED: Final = "correction_added"
"""The kind of the audit entry that repeats a correction note."""


class OriginalKind(StrEnum):
    """The kinds of record that take correction notes."""

    TASK = "completed_task"  # This covers the task's signature, seal, letters and transfer.
    PAPER_RECORD = "paper_record"  # The key is the ID of the approval request.
    ISSUED_FILE = "issued_file"
    AUDIT_ENTRY = "audit_entry"  # The key is the instance's ID and the entry's number, joined by a hyphen.


@once_per_reading
def corrected_keys(session: Session) -> dict[str, set[str]]:
    """Return the keys of all corrected originals by kind. Corrections are rare, so one query serves a whole page."""
    keys: dict[str, set[str]] = {kind.value: set() for kind in OriginalKind}
    query = select(EntryNote.kind, EntryNote.entry_key).where(EntryNote.kind.in_(keys))
    for kind, key in session.execute(query):
        keys[kind].add(key)
    return keys


@once_per_reading
def corrections_for(session: Session, kind: str, key: str | int | None) -> Sequence[EntryNote]:
    """Return the correction notes of an original, oldest first."""
    if not key or str(key) not in corrected_keys(session)[kind]:
        return ()
    return [note for note in notes_of(session, kind, [key])[key] if note.action == NoteAction.CORRECTED]


def corrected_letter_number(session: Session, kind: str, key: str | int) -> str:
    """Return the letter number that was last given in a correction, or an empty string."""
    return next((note.value for note in reversed(corrections_for(session, kind, key)) if note.value), "")


def original_of_entry(entry: HistoryEntry) -> tuple[OriginalKind, str]:
    """Return the kind and key under which an audit entry is corrected. A completion shares its task's notes."""
    if entry.kind == "task_completed":
        return OriginalKind.TASK, text(entry.details, "task")
    return OriginalKind.AUDIT_ENTRY, f"{entry.instance_id}-{entry.seq}"


def original_of_decision(session: Session, decision: Decision) -> tuple[OriginalKind, str | int | None]:
    """Return the kind and key under which a resolution is corrected: its paper record, or else its task."""
    if decision.paper_id:
        return OriginalKind.PAPER_RECORD, session.get_one(PaperRecord, decision.paper_id).request_id
    return OriginalKind.TASK, decision.task_id


def corrected_original_of_signature(session: Session, task_id: str) -> tuple[OriginalKind, str | int | None]:
    """Return the kind and key that hold a signature's notes, if it has any: its paper record, or else its task.

    A record of work before adoption is left out, because its notes may concern other steps, which are not public.
    """
    if task_id and corrected_keys(session)[OriginalKind.PAPER_RECORD]:
        paper = paper_record_of_task(session, task_id)
        if paper and paper.kind == PaperRecordKind.WET_SIGNATURE:
            return OriginalKind.PAPER_RECORD, paper.request_id
    return OriginalKind.TASK, task_id


@once_per_reading
def corrected_tasks_by_decision(session: Session) -> dict[int, str]:
    """Return the corrected tasks of decisions that store no task ID, such as signatures."""
    if not (task_ids := corrected_keys(session)[OriginalKind.TASK]):
        return {}
    query = select(Decision.id, PlanStep.task_id).where(
        PlanStep.task_id.in_(task_ids),
        PlanStep.document_id == Decision.document_id,
        PlanStep.actor == Decision.actor,
        PlanStep.done_at == Decision.at,
    )
    return {row.id: row.task_id for row in session.execute(query)}


@once_per_reading
def plans_of_original(session: Session, kind: str, key: str) -> Sequence[Document]:
    """Return the plans that an original concerns. One task of the national review can decide on several."""
    match kind:
        case OriginalKind.TASK:
            steps = select(PlanStep.document_id).filter_by(task_id=key)
            condition = Document.id.in_(steps.union(select(Decision.document_id).filter_by(task_id=key)))
        case OriginalKind.PAPER_RECORD:
            condition = Document.id.in_(select(PaperRecord.document_id).filter_by(request_id=int(key)))
        case OriginalKind.ISSUED_FILE:
            condition = Document.id.in_(select(IssuedFile.document_id).filter_by(id=int(key)))
        case _:
            return ()
    return session.scalars(select(Document).where(condition)).all()
