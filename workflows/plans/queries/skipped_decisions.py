"""Reads the decisions that were skipped on a plan: by whom, why and on what legal basis.

Administrators can skip a step of a running process, including the decision of a body (a committee or signer). A skip is
stored under the business key of its plan, or of its planning cycle if it affects all plans.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Final

from sqlalchemy import BindParameter, Select, exists, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.read_cache import shared_row
from saanphaen.workflows.core.database.registers import Register, plain_register
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.models import Consultation, Cycle, Decision, Document, PlanStep, SkippedPlanStep
from saanphaen.workflows.plans.rules.paper_source import RECORD_LETTER
from saanphaen.workflows.plans.states import NATIONAL_BODIES

CONSULT_STEP: Final = "consult"  # the step of a plan that calls its consultation
CONSULTATION: Final = "consultation"  # the stage of that step
_MEETING: Final = "hold_meeting"
_REQUIRED_ROUND_STEPS: Final = frozenset({"sign_invitation", _MEETING, "answer", "publish_answers"})  # required by law
_SKIPS: Final[Register[str, SkippedPlanStep]] = plain_register(
    select(SkippedPlanStep.__table__).order_by(SkippedPlanStep.id), SkippedPlanStep.business_key
)


@dataclass(frozen=True, slots=True)
class SkippedDecisionView:
    """A skipped decision, which pages show in place of the signature."""

    task_ids: tuple[str, ...]
    name: str  # the step's name
    body: str  # role@unit
    people: tuple[str, ...]  # the requester and the approver; one person if there is only one administrator
    reason: str
    legal_basis: str
    at: dt.datetime
    instance_id: int
    element_id: str


@dataclass(frozen=True, slots=True)
class RoundSkips:
    """The skipped steps of a consultation round. `whole_round_skip` is the skip that cancelled the entire round."""

    steps: tuple[SkippedDecisionView, ...] = ()
    whole_round_skip: SkippedDecisionView | None = None


def skips_of_plan(session: Session, document: Document) -> tuple[SkippedDecisionView, ...]:
    """Return a plan's skipped steps, oldest first, including those that its cycle skipped for all plans."""
    return skips_for_keys(session, _keys_of(session, document))


def skips_of_cycle(session: Session, cycle: Cycle) -> tuple[SkippedDecisionView, ...]:
    """Return the skipped steps of the cycle itself."""
    return skips_for_keys(session, [cycle.code])


def skips_for_keys(session: Session, keys: Collection[str]) -> tuple[SkippedDecisionView, ...]:
    """Return the skipped steps of the plans and cycles with these business keys, oldest first."""
    rows = [row for rows in _SKIPS.of_each(session, keys).values() for row in rows]
    return tuple(map(build_skip_view, sorted(rows, key=lambda row: row.id)))


def find_skipped_consultations(
    session: Session, plan_keys: Collection[str]
) -> dict[str, tuple[SkippedDecisionView, ...]]:
    """Return by plan key the consultations that were skipped entirely."""
    skips_by_plan = {
        key: tuple(skip for skip in skips if skip.element_id == CONSULT_STEP)
        for key, skips in group_skips_by_key(session, plan_keys).items()
    }
    return {key: skips for key, skips in skips_by_plan.items() if skips}


def group_skips_by_key(session: Session, keys: Collection[str]) -> dict[str, tuple[SkippedDecisionView, ...]]:
    """Return the skipped steps of plans and cycles by business key."""
    return {key: tuple(map(build_skip_view, rows)) for key, rows in _SKIPS.of_each(session, keys).items() if rows}


def latest_skip_by_stage(
    session: Session, documents: Sequence[Document], skips: Sequence[SkippedDecisionView]
) -> dict[tuple[int, str], SkippedDecisionView]:
    """Return the latest skip in each stage of the plans, by plan id and stage."""
    plan_ids = {document.plan_key: document.id for document in documents}
    skip_by_task = {task: skip for skip in skips for task in skip.task_ids}
    steps = select(PlanStep.task_id, PlanStep.document_id, PlanStep.stage).where(
        PlanStep.document_id.in_(plan_ids.values()), PlanStep.outcome == DecisionOutcome.SKIPPED
    )
    stage_skips = [
        ((plan or 0, stage), skip_by_task[task]) for task, plan, stage in session.execute(steps) if task in skip_by_task
    ]
    consultation_skips = find_skipped_consultations(session, plan_ids)
    stage_skips += [
        ((plan_ids[key], CONSULTATION), skip) for key, plan_skips in consultation_skips.items() for skip in plan_skips
    ]
    return dict(sorted(stage_skips, key=lambda pair: pair[1].at))


def consultations_without_tasks(documents: BindParameter[int]) -> Select[int, str]:
    """Select the plan id and step name of consultations that were skipped while no task was open.

    A skip is ignored if a later consultation was completed.
    """
    completed_later = exists().where(
        Consultation.document_id == Document.id,
        Consultation.opened_at > SkippedPlanStep.at,
        Consultation.closed_at.is_not(None),
    )
    return (
        select(Document.id, SkippedPlanStep.name)
        .join(SkippedPlanStep, SkippedPlanStep.business_key == Document.plan_key)
        .where(
            Document.id.in_(documents),
            SkippedPlanStep.element_id == CONSULT_STEP,
            SkippedPlanStep.task_id == "",
            ~completed_later,
        )
    )


def skip_of_decision(decision: Decision, skips: tuple[SkippedDecisionView, ...]) -> SkippedDecisionView | None:
    """Return the skip that replaced a decision, or None if the body did decide."""
    return (
        latest_skip_of_body(decision.body, decision.at, skips) if decision.outcome == DecisionOutcome.SKIPPED else None
    )


def latest_skip_of_body(body: str, at: dt.datetime, skips: Sequence[SkippedDecisionView]) -> SkippedDecisionView | None:
    """Return the skip that replaced the decision that a body would have made at the time `at`."""
    matching_skips = (skip for skip in skips if _replaces(skip, body) and skip.at <= at)
    return max(matching_skips, key=lambda skip: skip.at, default=None)


def _replaces(skip: SkippedDecisionView, body: str) -> bool:
    """Return whether a skip replaces a body's decision.

    Skipping the task that records a letter covers all national bodies.
    """
    return body in NATIONAL_BODIES if skip.element_id == RECORD_LETTER[1] else skip.body.partition("@")[0] == body


def skip_by_decision_id(session: Session, decision_id: int) -> SkippedDecisionView | None:
    """Return the skip that replaced a decision, for lists that have only the decision's id."""
    decision = session.get(Decision, decision_id)
    if decision is None or decision.outcome != DecisionOutcome.SKIPPED:
        return None
    if decision.document_id is None:
        return skip_of_decision(decision, skips_of_cycle(session, session.get_one(Cycle, decision.cycle_id)))
    return skip_of_decision(decision, skips_of_plan(session, session.get_one(Document, decision.document_id)))


def skips_of_rounds(session: Session, rounds: Sequence[Consultation]) -> dict[int, RoundSkips]:
    """Return the skipped steps of consultation rounds by round id."""
    plans = [shared_row(session, Document, plan_id) for plan_id in {round_.document_id for round_ in rounds}]
    skips = skips_for_keys(session, {key for plan in plans for key in _keys_of(session, plan)})
    skips_by_round = {}
    for consultation in rounds:
        round_skips = tuple(step for step in skips if str(step.instance_id) == str(consultation.process_instance_id))
        # Any other skip with a legal basis was made on the step that calls the round, and so ended the whole round.
        outer_skips = (
            step for step in round_skips if step.legal_basis and step.element_id not in _REQUIRED_ROUND_STEPS
        )
        ending_skip = next(outer_skips, None) if consultation.closed_at is None else None
        meeting_skip = next(
            (step for step in round_skips if step.element_id == _MEETING and consultation.held_on is None), None
        )
        skips_by_round[consultation.id] = RoundSkips(round_skips, ending_skip or meeting_skip)
    return skips_by_round


def _keys_of(session: Session, document: Document) -> tuple[str, str]:
    """Return the business keys under which the skips of a plan are recorded."""
    return document.plan_key, shared_row(session, Cycle, document.cycle_id).code


def build_skip_view(row: SkippedPlanStep) -> SkippedDecisionView:
    """Return a skip as pages show it."""
    return SkippedDecisionView(
        task_ids=tuple(row.task_id.split()),
        name=row.name,
        body=row.body,
        people=tuple(dict.fromkeys([row.asked_by, row.approved_by])),
        reason=row.reason,
        legal_basis=row.legal_basis,
        at=row.at,
        instance_id=row.instance_id,
        element_id=row.element_id,
    )
