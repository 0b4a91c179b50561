"""Supports resubmitting a postponed or rejected edition unchanged. The unit's additions are attached separately."""

from __future__ import annotations

from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.editions.lifecycle import files_of, last_edition
from saanphaen.workflows.plans.models import IS_CURRENT_DECISION, Decision, Document, PlanStep
from saanphaen.workflows.plans.rules.steps import ANSWER_POSTPONEMENT_STEP, ANSWER_REJECTION_STEP
from saanphaen.workflows.plans.states import NATIONAL_BODIES, DocumentState, EditionState, StepState

_IN_NATIONAL_REVIEW: Final = (DocumentState.SUBMITTED, DocumentState.RETURNED)


def is_answering_national_decision(session: Session, document: Document) -> bool:
    """Return whether a unit may answer, or has answered, a national postponement or rejection.

    In that case no new edition is expected.
    """
    if document.state not in _IN_NATIONAL_REVIEW:
        return False
    decisions = select(Decision).where(Decision.document_id == document.id, IS_CURRENT_DECISION)
    last = session.scalar(decisions.order_by(Decision.id.desc()).limit(1))
    if (
        last is None
        or last.body not in NATIONAL_BODIES
        or last.outcome not in {DecisionOutcome.DEFER, DecisionOutcome.REJECT}
    ):
        return False
    open_answer_steps = select(PlanStep.id).where(PlanStep.document_id == document.id, PlanStep.state == StepState.OPEN)
    open_answer_steps = open_answer_steps.where(
        PlanStep.element_id.in_((ANSWER_REJECTION_STEP, ANSWER_POSTPONEMENT_STEP))
    )
    return document.state == DocumentState.SUBMITTED or session.scalar(open_answer_steps.limit(1)) is not None


def unsubmitted_file_names(session: Session, document: Document) -> list[str]:
    """Return the names of the files that exist only in a draft, which no reviewing body can read."""
    edition = last_edition(session, document)
    if edition is None or edition.state != EditionState.DRAFT:
        return []
    return [file.name for file in files_of(session, edition) if not file.copied]
