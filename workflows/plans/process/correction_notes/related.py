"""Collects the correction notes that belong to a public plan, a step, a sealed file or a case."""

from __future__ import annotations

import hashlib
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.database.entry_notes.models import EntryNote
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.documents.models import StoredLetter
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.editions.required_files import SIGNING_STEP_IDS
from saanphaen.workflows.plans.models import Document, IssuedFile, PaperRecord, PlanStep
from saanphaen.workflows.plans.records import STEPS
from saanphaen.workflows.plans.rules.correction_notes import (
    CORRECTION_ADDED,
    OriginalKind,
    corrected_keys,
    corrections_for,
)

_PUBLIC_STEPS: Final = SIGNING_STEP_IDS | {"announce"}


def corrections_of_public_plan(session: Session, document: Document) -> dict[EntryNote, PlanStep]:
    """Return the notes on a plan's last signature and its announcement. A signer's return is not public."""
    if not any(corrected_keys(session).values()):
        return {}
    last_steps = {
        step.element_id: step
        for step in STEPS.of(session, document.id)
        if step.element_id in _PUBLIC_STEPS and step.done_at and step.outcome != DecisionOutcome.RETURN
    }
    notes: dict[EntryNote, PlanStep] = {}
    for step in last_steps.values():
        notes |= dict.fromkeys(corrections_for(session, OriginalKind.TASK, step.task_id), step)
        if step.paper_id:
            request_id = session.get_one(PaperRecord, step.paper_id).request_id
            notes |= dict.fromkeys(corrections_for(session, OriginalKind.PAPER_RECORD, request_id), step)
    return notes


def corrected_task_of_step(session: Session, plan_key: str, element_id: str, unit: str = "") -> str | None:
    """Return the task that last completed a plan's step, if it has notes. `unit` selects one office's reply."""
    task_ids = corrected_keys(session)[OriginalKind.TASK]
    document = find_document(session, plan_key) if task_ids else None
    completed = [
        step.task_id
        for step in (STEPS.of(session, document.id) if document else ())
        if step.element_id == element_id and step.actor and (not unit or f"@{unit}," in f"{step.groups},")
    ]
    return completed[-1] if completed and completed[-1] in task_ids else None


def corrections_of_sealed_file(session: Session, pdf: bytes) -> list[EntryNote]:
    """Return the notes on the letter or exchange file that this installation sealed as these bytes."""
    keys = corrected_keys(session)
    letters = select(StoredLetter.task_id).where(
        StoredLetter.task_id.in_(keys[OriginalKind.TASK]), StoredLetter.pdf_sha256 == hashlib.sha256(pdf).hexdigest()
    )
    notes = list(corrections_for(session, OriginalKind.TASK, session.scalar(letters.limit(1))))
    serials = [int(key) for key in keys[OriginalKind.ISSUED_FILE]]
    for file in session.scalars(
        select(IssuedFile).where(IssuedFile.id.in_(serials), IssuedFile.size == len(pdf))
    ).all():
        if file.pdf == pdf:
            notes += corrections_for(session, OriginalKind.ISSUED_FILE, file.id)
    return notes


def corrections_of_case(read: UnitOfWork, instance_id: str) -> list[EntryNote]:
    """Return the notes on the completed tasks of a case."""
    entries = read.history.of_instance(instance_id, kinds=(CORRECTION_ADDED,))
    originals = dict.fromkeys(text(entry.details, "original").partition(":") for entry in entries)
    return [
        note
        for kind, _colon, key in originals
        if kind == OriginalKind.TASK
        for note in corrections_for(read.session, kind, key)
    ]
