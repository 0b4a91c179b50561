"""Editions that an earlier release sent to a committee or a signer as drafts: they are sealed where they lie."""

from __future__ import annotations

import datetime as dt
from typing import TYPE_CHECKING

from sqlalchemy import select
from sqlalchemy.orm import Session

from workflows.core.form_values import number
from workflows.plans.editions.lifecycle import seal
from workflows.plans.editions.required_files import DECIDING
from workflows.plans.handover.seal_on_send import sent_by_writers
from workflows.plans.models import Document, Edition, Sending, Step
from workflows.plans.states import EditionState, StepState

if TYPE_CHECKING:
    from engine import ProcessEngine


def seal_what_was_sent(engine: ProcessEngine) -> None:
    """Seal the drafts on which an open task decides; where there is none, nothing is written."""
    with engine.reading() as read:
        waiting = _drafts_beside_decisions(read.session)
        before = [key for task, key, edition in waiting if number(read.tasks.get(task).variables, "edition") == edition]
    for key in before:
        with engine.unit_of_work() as uow:
            _seal(uow.session, key, uow.now)


def _drafts_beside_decisions(session: Session) -> list[tuple[str, int, int]]:
    """Return task, and key and number of the draft, where writers have sent something on and no sending is kept."""
    kept = select(Sending.id).where(Sending.document_id == Edition.document_id).exists()
    found = session.execute(
        select(Step.task_id, Edition.id, Edition.number, Edition.document_id)
        .join(Step, Step.document_id == Edition.document_id)
        .where(Edition.state == EditionState.DRAFT, Step.state == StepState.OPEN, Step.element_id.in_(DECIDING), ~kept)
    ).all()
    return [
        (task, key, edition)
        for task, key, edition, plan in found
        if sent_by_writers(session, session.get_one(Document, plan))
    ]


def _seal(session: Session, key: int, now: dt.datetime) -> None:
    edition = session.get_one(Edition, key)
    session.get_one(Document, edition.document_id, with_for_update=True)  # in the order in which uploads lock
    seal(session, edition, EditionState.SUBMITTED, now=now)
