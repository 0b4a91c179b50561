"""Finds the plans that went on without a body's decision, their signature or their consultation.

`Document.state` says only how far the process has come. Check this module before showing a plan as approved.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable
from typing import Final

from sqlalchemy import ColumnElement, and_, exists, or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.models import Consultation, Decision, Document, SkippedPlanStep
from saanphaen.workflows.plans.states import DecisionSubject, DocumentState, ReviewStage

_NEXT: Final = Decision.__table__.alias("next_decision").c
_STILL_SKIPPED: Final = and_(
    Decision.outcome == DecisionOutcome.SKIPPED,
    Decision.subject == DecisionSubject.PLAN,
    ~exists().where(_NEXT.document_id == Decision.document_id, _NEXT.body == Decision.body, _NEXT.id > Decision.id),
)
_HELD_LATER: Final = (
    exists()
    .where(Consultation.document_id == Document.id, Consultation.held_on.is_not(None))
    .where(Consultation.closed_at > SkippedPlanStep.at)
    .correlate_except(Consultation)
)
CONSULTATION_SKIPPED: Final = exists().where(
    SkippedPlanStep.business_key == Document.plan_key,
    SkippedPlanStep.element_id.in_(("consult", "hold_meeting")),
    ~_HELD_LATER,
)
HAS_SKIPPED_REVIEW: Final[ColumnElement[bool]] = or_(
    exists().where(Decision.document_id == Document.id, _STILL_SKIPPED), CONSULTATION_SKIPPED
)
"""A condition on `Document`. A later decision of the same body, or a later consultation, replaces a skip."""


def finished_with_skips(session: Session, documents: Iterable[Document]) -> set[int]:
    """Return the ids of the plans that are past the national review although a review step was skipped."""
    ids = [document.id for document in documents if _is_past_review(document)]
    return set(session.scalars(select(Document.id).where(Document.id.in_(ids), HAS_SKIPPED_REVIEW))) if ids else set()


def skipped_decisions(session: Session, document_ids: Collection[int]) -> list[Decision]:
    """Return the skips that no later decision of the same body has replaced, oldest first."""
    skipped = select(Decision).where(Decision.document_id.in_(document_ids), _STILL_SKIPPED)
    return list(session.scalars(skipped.order_by(Decision.id)))


def _is_past_review(document: Document) -> bool:
    if document.state == DocumentState.SUBMITTED:
        return document.review_stage == ReviewStage.FINAL
    return document.state in {DocumentState.APPROVED, DocumentState.ANNOUNCED}
