"""Groups the plans in national review into batches, which the stored data calls bundles.

The intake collects the plans that arrive for the first time, until all have arrived or it is closed. A later plan opens
the next batch. Plans that a body (committee) returned or postponed form their own batch for that body's next meeting.

`Document.bundle` is a plan's batch number, and `Cycle.bundle` the last number used. `Cycle.gathering` is the number of
the open intake. Zero means none. The returned dictionaries become variables of the review process.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Sequence
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.form_values import code, mapping, number
from saanphaen.workflows.core.places.geography import regions
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.editions.edition_status import last_outcomes
from saanphaen.workflows.plans.models import IS_CURRENT_DECISION, Cycle, Decision, Document, PlanStep
from saanphaen.workflows.plans.review.national_review import agenda_items, plan_message
from saanphaen.workflows.plans.rules.steps import ANSWER_POSTPONEMENT_STEP
from saanphaen.workflows.plans.schedule.cycles import plans_of_cycle, units_of
from saanphaen.workflows.plans.states import ReviewStage, StepState
from saanphaen.workflows.plans.tracking.decision_notifications import (
    notify_intake_closed,
    notify_meeting_results,
    withdraw_intake_closed,
)

NEXT_BATCH_SUFFIX: Final = "next"
"""The suffix of the message key that notifies the intake that the next batch is open."""
_PENDING_STAGES: Final = (ReviewStage.AWAITED, ReviewStage.ARRIVED)
STAGE_BEFORE_BODY: Final = {
    DecisionBody.REGIONAL_SUBCOMMITTEE: ReviewStage.SCREENED,
    DecisionBody.POLICY_COMMITTEE: ReviewStage.REGIONAL,
    DecisionBody.CABINET: ReviewStage.POLICY,
}
"""The stage that a plan has while it waits for each body."""


def assign_to_batch(session: Session, cycle: Cycle, document: Document) -> dict[str, object]:
    """Assign a plan that needs no more screening to its own batch, or to the batch being collected.

    Returns:
        `formed` is a batch that goes to a body now. `turn` is a message to the intake, saying that all plans have
            arrived or that the next batch is open. Each is None if it does not apply.
    """
    if document.bundle and document.review_stage != ReviewStage.FINAL:
        return {"formed": create_batch(session, cycle, [document], _returned_by(session, document)), "turn": None}
    if not _unbatched_plans(session, cycle, *_PENDING_STAGES):
        if cycle.gathering:
            return {"formed": None, "turn": _intake_message(cycle, str(cycle.gathering))}
        return form_batch(session, cycle) | {"turn": None}
    if document.review_stage == ReviewStage.FINAL or cycle.gathering:
        return {"formed": None, "turn": None}
    return {"formed": None, "turn": open_next_batch(session, cycle)}


def open_next_batch(session: Session, cycle: Cycle) -> dict[str, object]:
    """Open the next batch for first-time plans, and return the message for the intake."""
    cycle.bundle += 1
    cycle.gathering = cycle.bundle
    session.flush()
    return _intake_message(cycle, NEXT_BATCH_SUFFIX)


def form_batch(session: Session, cycle: Cycle) -> dict[str, object]:
    """Close the intake and form a batch of the screened plans for the regional subcommittees.

    In the result, `more` is true if further plans are expected.
    """
    cycle.gathering = 0
    screened = _unbatched_plans(session, cycle, ReviewStage.SCREENED)
    formed = create_batch(session, cycle, screened, DecisionBody.REGIONAL_SUBCOMMITTEE) if screened else None
    session.flush()
    return {"formed": formed, "more": has_pending_plans(session, cycle)}


def close_intake(session: Session, cycle: Cycle, *, now: dt.datetime) -> dict[str, object]:
    """Form the batch, and notify the drafters of each plan that missed it."""
    for document in _unbatched_plans(session, cycle, *_PENDING_STAGES):
        notify_intake_closed(session, document, cycle.gathering, now=now)
    return form_batch(session, cycle)


def undo_intake_closing(session: Session, cycle: Cycle, formed: int | None, opened: int, *, now: dt.datetime) -> None:
    """Reopen intake number `opened`, and dissolve the batch `formed` that closing it created."""
    for document in plans_of_cycle(session, cycle):
        if formed is not None and document.bundle == formed:
            document.bundle = 0
    if formed is not None and cycle.bundle == formed:
        cycle.bundle -= 1
    for document in _unbatched_plans(session, cycle, *ReviewStage):
        withdraw_intake_closed(session, document, opened, now=now)
    cycle.gathering = opened
    session.flush()


def create_batch(
    session: Session, cycle: Cycle, documents: Iterable[Document], body: DecisionBody
) -> dict[str, object]:
    """Put plans into a new batch for a body. Regional agendas also name the plans still missing."""
    cycle.bundle += 1
    batch_plans = list(documents)
    for document in batch_plans:
        document.bundle = cycle.bundle
        document.review_stage = STAGE_BEFORE_BODY[body]
    session.flush()
    regional_agendas = (
        build_regional_agendas(session, cycle, batch_plans) if body is DecisionBody.REGIONAL_SUBCOMMITTEE else []
    )
    return {"number": cycle.bundle, "body": body, "regions": regional_agendas}


def agenda(session: Session, cycle: Cycle, formed: object, body: DecisionBody) -> dict[str, object]:
    """Return the plans of a batch that wait for a body, and whether that body may end a plan.

    A plan is `objected` if its latest decision is a rejection. A plan that was revised instead would have a later
    screening decision.
    """
    batch_number = number(mapping(formed), "number")
    waiting = [
        document
        for document in plans_of_cycle(session, cycle)
        if document.bundle == batch_number and document.review_stage == STAGE_BEFORE_BODY[body]
    ]
    default_outcome = (
        code(DecisionOutcome, cycle.cabinet_verb)
        if body is DecisionBody.CABINET
        else DecisionOutcome.APPROVE_WITH_OBSERVATIONS
    )
    latest_outcomes = last_outcomes(session, waiting, ignored_outcomes=(DecisionOutcome.DEFER,))
    plans = [
        agenda_item | {"objected": latest_outcomes.get(document.id) == DecisionOutcome.REJECT}
        for document, agenda_item in zip(waiting, agenda_items(session, waiting, default_outcome), strict=True)
    ]
    return {"plans": plans, "ends": body == cycle.ending_body}


def has_pending_plans(session: Session, cycle: Cycle) -> bool:
    """Return whether any plans that have never been in a batch are still expected."""
    return bool(_unbatched_plans(session, cycle, *_PENDING_STAGES))


def meeting_results(
    session: Session, cycle: Cycle, body: DecisionBody, decided: Sequence[tuple[Document, Decision]]
) -> dict[str, object]:
    """Notify related planners of a meeting's recorded decisions, and sort the plans by what follows for them.

    Returns:
        `told` holds the results that units receive at once. `settled` holds the Cabinet's final results, which units
            receive by circular. `again` holds the batch of postponed plans, if any, for the body's next meeting.
    """
    notify_meeting_results(session, cycle, decided)
    awaiting_answer = _asked_to_answer(session, cycle)
    immediate = []
    settled = []
    postponed = []
    for document, decision in decided:
        row = plan_message(document, decision)
        review = mapping(row.get("review"))
        if body is not DecisionBody.CABINET or document.review_stage != ReviewStage.FINAL:
            immediate.append(row)
        else:
            settled.append(row)
            if document.id in awaiting_answer:  # The unit's task ends with the meeting, not with the circular.
                immediate.append({**row, "review": {**review, "final": False}})
        if review.get("outcome") == DecisionOutcome.DEFER:
            postponed.append(document)
    return {
        "told": immediate,
        "settled": settled,
        "again": [create_batch(session, cycle, postponed, body)] if postponed else [],
    }


def _asked_to_answer(session: Session, cycle: Cycle) -> set[int | None]:
    """Return the plans whose units have not yet answered a postponement."""
    conditions = (
        PlanStep.cycle_id == cycle.id,
        PlanStep.state == StepState.OPEN,
        PlanStep.element_id == ANSWER_POSTPONEMENT_STEP,
    )
    return set(session.scalars(select(PlanStep.document_id).where(*conditions)))


def _unbatched_plans(session: Session, cycle: Cycle, *stages: ReviewStage) -> list[Document]:
    """Return the plans at these stages that have never been in a batch."""
    return [plan for plan in plans_of_cycle(session, cycle) if not plan.bundle and plan.review_stage in stages]


def _returned_by(session: Session, document: Document) -> DecisionBody:
    """Return the body that last sent a plan back, which is the body that reviews it again."""
    body = session.scalar(
        select(Decision.body)
        .where(Decision.document_id == document.id, Decision.body.in_(tuple(STAGE_BEFORE_BODY)))
        .where(Decision.outcome.in_((DecisionOutcome.RETURN, DecisionOutcome.REJECT)), IS_CURRENT_DECISION)
        .order_by(Decision.id.desc())
        .limit(1)
    )
    return DecisionBody(body) if body is not None else DecisionBody.REGIONAL_SUBCOMMITTEE


def build_regional_agendas(session: Session, cycle: Cycle, batch_plans: Sequence[Document]) -> list[dict[str, object]]:
    """Group plans into one agenda for each region."""
    region_by_unit = {unit.unit: unit.region for unit in units_of(session, cycle)}
    return [
        {
            "unit": region,
            "name": regions()[region].name_th,
            "plans": agenda_items(
                session,
                [plan for plan in batch_plans if region_by_unit[plan.unit] == region],
                DecisionOutcome.APPROVE_WITH_OBSERVATIONS,
            ),
            "missing": outstanding_plan_titles(session, cycle, region),
        }
        for region in sorted({region_by_unit[plan.unit] for plan in batch_plans})
    ]


def outstanding_plan_titles(session: Session, cycle: Cycle, region: str) -> list[str]:
    """Return the titles of a region's plans that are still expected for their first batch."""
    region_units = {unit.unit for unit in units_of(session, cycle) if unit.region == region}
    return [plan.title for plan in _unbatched_plans(session, cycle, *_PENDING_STAGES) if plan.unit in region_units]


def _intake_message(cycle: Cycle, suffix: str) -> dict[str, object]:
    return {"bundle": cycle.gathering, "key": f"{cycle.code}/{suffix}"}
