"""Finds the skipped steps and omitted consultations of many plans at once, for a list or an agenda.

Administrators can skip a step of a plan's process, and a `SkippedDecisionView` describes such a skip. The consultation
is the stage in which organisations and the public comment on the draft.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from enum import StrEnum
from functools import cache
from typing import Final

from sqlalchemy import Executable, bindparam, exists, select
from sqlalchemy.orm import Session, aliased

from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.models import Consultation, Cycle, Decision, Document, PlanStep, SkippedPlanStep
from saanphaen.workflows.plans.queries.skipped_decisions import (
    CONSULT_STEP,
    SkippedDecisionView,
    build_skip_view,
    group_skips_by_key,
    latest_skip_of_body,
    skips_of_cycle,
)
from saanphaen.workflows.plans.states import FINAL_STATES, NATIONAL_BODIES, CycleKind, StepState

_DRAFTING: Final = "draft"  # the step in which the unit declares whether the substance changes
_RESOLVING: Final = "committee_resolution"  # the step after the consultation


class Unconsulted(StrEnum):
    """Why a plan has no round of consultation."""

    NOT_YET = "not_yet"
    NONE_HELD = "none_held"
    SAME_SUBSTANCE = "same_substance"  # the unit declared that the revision does not change the substance


def outstanding_skips(session: Session, plan_keys: Collection[str]) -> dict[str, list[SkippedDecisionView]]:
    """Return the skipped steps that have not been done since, by plan key.

    They include a plan's own steps and the national agendas that listed the plan.
    """
    done_since = exists().where(
        PlanStep.document_id == Document.id,
        PlanStep.element_id == SkippedPlanStep.element_id,
        PlanStep.state == StepState.DONE,
        PlanStep.done_at > SkippedPlanStep.at,
    )
    consulted_since = exists().where(
        SkippedPlanStep.element_id == CONSULT_STEP,
        Consultation.document_id == Document.id,
        Consultation.opened_at > SkippedPlanStep.at,
        Consultation.closed_at.is_not(None),
    )
    # A national body's task belongs to the cycle even if it concerns one plan, so only its decision shows the repeat.
    reviewed_since = exists().where(
        Decision.document_id == Document.id,
        Decision.body.in_(NATIONAL_BODIES),
        SkippedPlanStep.body.startswith(Decision.body + "@"),
        Decision.outcome != DecisionOutcome.SKIPPED,
        Decision.at > SkippedPlanStep.at,
    )
    plan_skips = select(SkippedPlanStep).join(Document, Document.plan_key == SkippedPlanStep.business_key)
    plan_skips = plan_skips.where(SkippedPlanStep.business_key.in_(plan_keys))
    plan_skips = plan_skips.where(~done_since, ~consulted_since, ~reviewed_since)
    # Skips from before a new start no longer count.
    plan_skips = plan_skips.where(Document.opened_at.is_(None) | (SkippedPlanStep.at >= Document.opened_at))
    skips: dict[str, list[SkippedDecisionView]] = {}
    for row in session.scalars(plan_skips.order_by(SkippedPlanStep.id)):
        skips.setdefault(row.business_key, []).append(build_skip_view(row))
    later = aliased(Decision)
    decided_since = exists().where(
        later.document_id == Document.id, later.body == Decision.body, later.id > Decision.id
    )
    undecided = session.execute(
        select(Document.plan_key, Cycle.code, Decision.body, Decision.at)
        .join(Cycle, Cycle.id == Document.cycle_id)
        .join(Decision, Decision.document_id == Document.id)
        .where(Document.plan_key.in_(plan_keys), Decision.outcome == DecisionOutcome.SKIPPED, ~decided_since)
        .order_by(Decision.id)
    ).all()
    skips_by_cycle = group_skips_by_key(session, {decision.code for decision in undecided})
    for key, cycle, body, at in undecided:
        if skip := latest_skip_of_body(body, at, skips_by_cycle.get(cycle, ())):
            skips.setdefault(key, []).append(skip)
    return skips


def outstanding_skips_of_cycle(session: Session, cycle: Cycle) -> list[SkippedDecisionView]:
    """Return the steps that a cycle has skipped for all its plans and has not done since, such as its criteria.

    A skipped agenda concerns only the plans that it listed, so `outstanding_skips` returns it instead.
    """
    if not (skips := skips_of_cycle(session, cycle)):
        return []
    undecided = select(Decision.body, Decision.at).filter_by(cycle_id=cycle.id, outcome=DecisionOutcome.SKIPPED)
    undecided = undecided.where(Decision.document_id.is_not(None)).distinct()
    agendas = {latest_skip_of_body(body, at, skips) for body, at in session.execute(undecided)}
    done = select(PlanStep.element_id, PlanStep.done_at).filter_by(cycle_id=cycle.id, state=StepState.DONE)
    done = done.where(PlanStep.document_id.is_(None), PlanStep.element_id.in_({skip.element_id for skip in skips}))
    done_since = {
        skip
        for element_id, done_at in session.execute(done)
        for skip in skips
        if skip.element_id == element_id and done_at and done_at > skip.at
    }
    return [skip for skip in skips if skip not in agendas and skip not in done_since]


@cache
def _consultation_progress_query() -> Executable:
    """Select whether each plan has reached its committee, and whether it got past drafting without a skip."""
    belongs_to_plan = (PlanStep.document_id == Document.id) & ~PlanStep.discarded
    reached_committee = exists().where(belongs_to_plan, PlanStep.element_id == _RESOLVING)
    drafted = exists().where(
        belongs_to_plan,
        PlanStep.element_id == _DRAFTING,
        PlanStep.state == StepState.DONE,
        PlanStep.outcome.is_distinct_from(DecisionOutcome.SKIPPED),
    )
    skipped = exists().where(
        SkippedPlanStep.business_key == Document.plan_key, SkippedPlanStep.element_id == CONSULT_STEP
    )
    query = select(Document.id, Document.state, Cycle.kind, reached_committee, drafted & ~skipped)
    return query.join(Cycle, Cycle.id == Document.cycle_id).where(Document.id.in_(bindparam("documents")))


def why_unconsulted(session: Session, documents: Sequence[Document]) -> dict[int, Unconsulted]:
    """Return why each of these plans has no consultation round, by plan ID."""
    reasons = {}
    rows = session.execute(_consultation_progress_query(), {"documents": [plan.id for plan in documents]})
    for document_id, state, kind, reached_committee, was_units_choice in rows:
        if reached_committee and was_units_choice and kind == CycleKind.REVISION:
            reasons[document_id] = Unconsulted.SAME_SUBSTANCE
        else:
            reasons[document_id] = (
                Unconsulted.NONE_HELD if reached_committee or state in FINAL_STATES else Unconsulted.NOT_YET
            )
    return reasons
