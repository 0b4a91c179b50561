"""Finds waivers, which are the only exception to the consultation preconditions.

A waiver is a step that two administrators have skipped, with a reason and a legal basis. `ANSWER_OPINIONS_STEP` and
`PUBLISH_ANSWERS_STEP` are pairs of a process ID and an element ID.
"""

from __future__ import annotations

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.plans.editions.required_files import ANSWER_OPINIONS_STEP, PUBLISH_ANSWERS_STEP
from saanphaen.workflows.plans.models import SkippedPlanStep
from saanphaen.workflows.plans.queries.skipped_decisions import CONSULT_STEP, SkippedDecisionView, build_skip_view


def waiver_of(session: Session, round_: Round) -> SkippedDecisionView | None:
    """Return the latest repair that let a round continue without all its answers, or without publishing them."""
    query = select(SkippedPlanStep).where(
        SkippedPlanStep.business_key == round_.document.plan_key,
        SkippedPlanStep.instance_id == round_.consultation.process_instance_id,
        SkippedPlanStep.at >= round_.consultation.opened_at,
        SkippedPlanStep.element_id.in_((ANSWER_OPINIONS_STEP[1], PUBLISH_ANSWERS_STEP[1], CONSULT_STEP)),
        SkippedPlanStep.legal_basis != "",
    )
    skipped_step = session.scalar(query.order_by(SkippedPlanStep.id.desc()).limit(1))
    return build_skip_view(skipped_step) if skipped_step is not None else None


def is_publication_waived(session: Session, round_: Round) -> bool:
    """Return whether the publication of a round was skipped, alone or with the whole consultation."""
    waiver = waiver_of(session, round_)
    return waiver is not None and waiver.element_id != ANSWER_OPINIONS_STEP[1]
