"""Finds the skipped steps and omitted consultations of many plans at once, for a list or an agenda."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from enum import StrEnum
from functools import cache
from typing import Final

from sqlalchemy import Executable, bindparam, exists, select
from sqlalchemy.orm import Session, aliased

from workflows.organization.bodies import Outcome
from workflows.plans.models import Consultation, Cycle, Decision, Document, LeftOutStep, Step
from workflows.plans.queries.skipped_decisions import CONSULTING, LeftOutView, instead_of_body, left_out_by_key, view_of
from workflows.plans.states import FINAL_STATES, CycleKind, StepState

_DRAFTING: Final = "draft"  # the step in which the unit declares whether the substance changes
_RESOLVING: Final = "committee_resolution"  # the step after the consultation


class Unconsulted(StrEnum):
    """Why a plan has no round of consultation."""

    NOT_YET = "not_yet"
    NONE_HELD = "none_held"
    SAME_SUBSTANCE = "same_substance"  # the unit declared that the revision does not change the substance


def standing_skips(session: Session, plan_keys: Collection[str]) -> dict[str, list[LeftOutView]]:
    """Return the skipped steps that have not been done since, by plan key.

    They include a plan's own steps and the national agendas that listed the plan.
    """
    done_since = exists().where(
        Step.document_id == Document.id,
        Step.element_id == LeftOutStep.element_id,
        Step.state == StepState.DONE,
        Step.done_at > LeftOutStep.at,
    )
    consulted_since = exists().where(
        LeftOutStep.element_id == CONSULTING,
        Consultation.document_id == Document.id,
        Consultation.opened_at > LeftOutStep.at,
        Consultation.closed_at.is_not(None),
    )
    plan_skips = select(LeftOutStep).join(Document, Document.plan_key == LeftOutStep.business_key)
    plan_skips = plan_skips.where(LeftOutStep.business_key.in_(plan_keys), ~done_since, ~consulted_since)
    skips: dict[str, list[LeftOutView]] = {}
    for row in session.scalars(plan_skips.order_by(LeftOutStep.id)):
        skips.setdefault(row.business_key, []).append(view_of(row))
    later = aliased(Decision)
    decided_since = exists().where(
        later.document_id == Document.id, later.body == Decision.body, later.id > Decision.id
    )
    undecided = session.execute(
        select(Document.plan_key, Cycle.code, Decision.body, Decision.at)
        .join(Cycle, Cycle.id == Document.cycle_id)
        .join(Decision, Decision.document_id == Document.id)
        .where(Document.plan_key.in_(plan_keys), Decision.outcome == Outcome.SKIPPED, ~decided_since)
        .order_by(Decision.id)
    ).all()
    skips_by_cycle = left_out_by_key(session, {decision.code for decision in undecided})
    for key, cycle, body, at in undecided:
        if skip := instead_of_body(body, at, skips_by_cycle.get(cycle, ())):
            skips.setdefault(key, []).append(skip)
    return skips


@cache
def _how_far() -> Executable:
    """Select whether each plan has reached its committee, and whether it got past drafting without a skip."""
    belongs_to_plan = Step.document_id == Document.id
    reached_committee = exists().where(belongs_to_plan, Step.element_id == _RESOLVING)
    drafted = exists().where(
        belongs_to_plan,
        Step.element_id == _DRAFTING,
        Step.state == StepState.DONE,
        Step.outcome.is_distinct_from(Outcome.SKIPPED),
    )
    skipped = exists().where(LeftOutStep.business_key == Document.plan_key, LeftOutStep.element_id == CONSULTING)
    query = select(Document.id, Document.state, Cycle.kind, reached_committee, drafted & ~skipped)
    return query.join(Cycle, Cycle.id == Document.cycle_id).where(Document.id.in_(bindparam("documents")))


def why_unconsulted(session: Session, documents: Sequence[Document]) -> dict[int, Unconsulted]:
    """Return why each of these plans has no consultation round, by plan ID."""
    reasons = {}
    rows = session.execute(_how_far(), {"documents": [plan.id for plan in documents]})
    for document_id, state, kind, reached_committee, was_units_choice in rows:
        if reached_committee and was_units_choice and kind == CycleKind.REVISION:
            reasons[document_id] = Unconsulted.SAME_SUBSTANCE
        else:
            reasons[document_id] = (
                Unconsulted.NONE_HELD if reached_committee or state in FINAL_STATES else Unconsulted.NOT_YET
            )
    return reasons
