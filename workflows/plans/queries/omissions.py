"""What plans have gone on without, read at once for a list or an agenda: skipped steps, and the consultation."""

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

_DRAFTING: Final = "draft"  # in which the unit says whether the substance changes
_RESOLVING: Final = "committee_resolution"  # the step after the consultation


class Unconsulted(StrEnum):
    """Why a plan has no round of consultation."""

    NOT_YET = "not_yet"
    NONE_HELD = "none_held"
    SAME_SUBSTANCE = "same_substance"  # a revision of which the unit has said so


def standing_skips(session: Session, plan_keys: Collection[str]) -> dict[str, list[LeftOutView]]:
    """Return by plan the skips that nothing has made up for since: of its own steps, and of agendas that it was on."""
    done_since = exists().where(
        Step.document_id == Document.id,
        Step.element_id == LeftOutStep.element_id,
        Step.state == StepState.DONE,
        Step.done_at > LeftOutStep.at,
    )
    heard_since = exists().where(
        LeftOutStep.element_id == CONSULTING,
        Consultation.document_id == Document.id,
        Consultation.opened_at > LeftOutStep.at,
        Consultation.closed_at.is_not(None),
    )
    own = select(LeftOutStep).join(Document, Document.plan_key == LeftOutStep.business_key)
    own = own.where(LeftOutStep.business_key.in_(plan_keys), ~done_since, ~heard_since)
    found: dict[str, list[LeftOutView]] = {}
    for row in session.scalars(own.order_by(LeftOutStep.id)):
        found.setdefault(row.business_key, []).append(view_of(row))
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
    of_cycles = left_out_by_key(session, {one.code for one in undecided})
    for key, cycle, body, at in undecided:
        if instead := instead_of_body(body, at, of_cycles.get(cycle, ())):
            found.setdefault(key, []).append(instead)
    return found


@cache
def _how_far() -> Executable:
    of_plan = Step.document_id == Document.id
    went_on = exists().where(of_plan, Step.element_id == _RESOLVING)
    drafted = exists().where(
        of_plan,
        Step.element_id == _DRAFTING,
        Step.state == StepState.DONE,
        Step.outcome.is_distinct_from(Outcome.SKIPPED),
    )
    skipped = exists().where(LeftOutStep.business_key == Document.plan_key, LeftOutStep.element_id == CONSULTING)
    wanted = select(Document.id, Document.state, Cycle.kind, went_on, drafted & ~skipped)
    return wanted.join(Cycle, Cycle.id == Document.cycle_id).where(Document.id.in_(bindparam("documents")))


def why_unconsulted(session: Session, documents: Sequence[Document]) -> dict[int, Unconsulted]:
    """Return for plans without a round of consultation whether one may still come, and else why none was held."""
    found = {}
    rows = session.execute(_how_far(), {"documents": [one.id for one in documents]})
    for document, state, kind, is_past, by_the_unit in rows:
        if is_past and by_the_unit and kind == CycleKind.REVISION:
            found[document] = Unconsulted.SAME_SUBSTANCE
        else:
            found[document] = Unconsulted.NONE_HELD if is_past or state in FINAL_STATES else Unconsulted.NOT_YET
    return found
