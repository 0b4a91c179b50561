"""Seals the editions that an earlier release submitted to a committee or signer while they were still drafts.

Sealing makes an edition (a version of a plan) read-only. The current release seals on submission and stores a `Sending`
record.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.web.conversions.conversion import Conversion, Installation
from saanphaen.workflows.core.form_values import number
from saanphaen.workflows.plans.editions.lifecycle import seal_edition
from saanphaen.workflows.plans.editions.required_files import UNIT_DECISION_STEPS
from saanphaen.workflows.plans.handover.seal_on_send import completed_submission_steps
from saanphaen.workflows.plans.models import Document, Edition, PlanStep, Sending
from saanphaen.workflows.plans.states import EditionState, StepState

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def _submitted_drafts(read: UnitOfWork) -> list[int]:
    """Return the IDs of the drafts on which an open task decides."""
    return [
        edition_id
        for task_id, edition_id, edition_number in _drafts_with_open_decision(read.session)
        if number(read.tasks.get(task_id).variables, "edition") == edition_number
    ]


def _drafts_with_open_decision(session: Session) -> list[tuple[str, int, int]]:
    """Return the task ID, edition ID and edition number of each draft whose plan awaits a decision.

    Only plans that the planners submitted without a `Sending` record are included.
    """
    has_sending = select(Sending.id).where(Sending.document_id == Edition.document_id).exists()
    rows = session.execute(
        select(PlanStep.task_id, Edition.id, Edition.number, Edition.document_id)
        .join(PlanStep, PlanStep.document_id == Edition.document_id)
        .where(
            Edition.state == EditionState.DRAFT,
            PlanStep.state == StepState.OPEN,
            PlanStep.element_id.in_(UNIT_DECISION_STEPS),
            ~has_sending,
        )
    ).all()
    return [
        (task_id, edition_id, edition_number)
        for task_id, edition_id, edition_number, document_id in rows
        if completed_submission_steps(session, session.get_one(Document, document_id))
    ]


def _seal(uow: UnitOfWork, edition_id: int, _installation: Installation) -> None:
    edition = uow.session.get_one(Edition, edition_id)
    uow.session.get_one(Document, edition.document_id, with_for_update=True)  # same lock order as uploads
    seal_edition(uow.session, edition, EditionState.SUBMITTED, now=uow.now)


CONVERSION: Final = Conversion("Sealing the submitted drafts", _submitted_drafts, _seal, batch_size=20)
