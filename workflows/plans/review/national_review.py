"""Moves plans through national review: central team, regions, policy committee and Cabinet.

The intake collects submitted plans into a batch, which the stored data calls a "bundle". The returned dictionaries
become variables of the review process. If the installation serves only one province or cluster, the review happens
elsewhere and is reported by letter.

`make_bundle`, `national_item` and `count_rest` serve earlier process versions, which handle one batch at a time.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Mapping, Sequence

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.core.form_values import code, mapping, number, rows, text
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.organization.structure.installation_scope import served_unit_code
from saanphaen.workflows.plans.editions.edition_status import signature_on
from saanphaen.workflows.plans.editions.integrity import ensure_intact, once_per_transaction
from saanphaen.workflows.plans.editions.lifecycle import get_document, get_edition, has_content, planner_group_of
from saanphaen.workflows.plans.editions.submission_package import SIGNED_LETTER
from saanphaen.workflows.plans.models import Cycle, Decision, Document, Edition
from saanphaen.workflows.plans.review.decisions import DecisionTarget, record_decision
from saanphaen.workflows.plans.schedule.cycles import plans_of_cycle, units_of
from saanphaen.workflows.plans.states import (
    ADVANCING_OUTCOMES,
    CONSENTING_OUTCOMES,
    NATIONAL_BODIES,
    DecisionSubject,
    DocumentState,
    ReviewStage,
)
from saanphaen.workflows.plans.tracking.decision_notifications import notify_meeting_results, notify_objection
from saanphaen.workflows.plans.tracking.plan_status import DEFERRED, REFUSED, SKIPPED_REVIEW_STATUSES, plan_statuses
from saanphaen.workflows.plans.tracking.skipped_reviews import skipped_decisions

CanAnswerRejection = Callable[[Document], bool]
"""A function that returns whether a plan's diagram lets its unit answer a rejection.

In earlier process versions, a rejection ends the plan.
"""

_REVIEW_STAGE_LABELS = {
    ReviewStage.AWAITED: "ยังไม่ส่ง",
    ReviewStage.ARRIVED: "ส่งพิจารณาแล้ว รอกลั่นกรอง",
    ReviewStage.SCREENED: "ผ่านการกลั่นกรอง",
    ReviewStage.REGIONAL: "ผ่าน อ.ก.น.บ. ภาค",
    ReviewStage.POLICY: "ผ่าน ก.น.บ.",
    ReviewStage.FINAL: "พิจารณาเสร็จสิ้นแล้ว",
}
_STATUS_LABELS: Mapping[str, str] = {
    DocumentState.RETURNED: "ส่งแล้ว ถูกส่งกลับแก้ไข",
    REFUSED: "ไม่ได้รับความเห็นชอบ หน่วยงานยังไม่เสนอใหม่",
    DEFERRED: "เลื่อนการพิจารณา",
    **dict.fromkeys((DecisionOutcome.SKIPPED, *SKIPPED_REVIEW_STATUSES.values()), "ข้ามขั้นตอนการพิจารณา"),
    DocumentState.REJECTED: "ไม่ได้รับความเห็นชอบ ยุติในรอบนี้",
    DocumentState.CANCELLED: "ยกเลิกแล้ว",
    DocumentState.UNCHANGED: "ไม่ทบทวน ใช้แผนเดิม",
}
_STAGE_AFTER_APPROVAL = {
    DecisionBody.REGIONAL_SUBCOMMITTEE: ReviewStage.REGIONAL,
    DecisionBody.POLICY_COMMITTEE: ReviewStage.POLICY,
    DecisionBody.CABINET: ReviewStage.FINAL,
}
_STAGE_AFTER_POSTPONEMENT = {
    DecisionBody.REGIONAL_SUBCOMMITTEE: ReviewStage.SCREENED,
    DecisionBody.POLICY_COMMITTEE: ReviewStage.REGIONAL,
    DecisionBody.CABINET: ReviewStage.REGIONAL,  # the policy committee presents a postponed plan again
}


def open_bundle(session: Session, cycle: Cycle) -> dict[str, object]:
    """Open the next batch, and list the unfinished plans with whether each has been screened."""
    cycle.bundle += 1
    by_letter = served_unit_code(session) != NATION
    # `gathering` is the number of the batch that is collecting plans, or 0 for none.
    cycle.gathering = 0 if by_letter else cycle.bundle
    awaited = [awaited_plan(plan) for plan in plans_of_cycle(session, cycle) if plan.review_stage != ReviewStage.FINAL]
    session.flush()
    return {"bundle": cycle.bundle, "awaited": awaited, "by_letter": by_letter}


def awaited_plan(document: Document) -> dict[str, object]:
    """Describe a plan for the review's list of awaited plans."""
    return {
        "plan_key": document.plan_key,
        "unit": document.unit,
        "name": document.title,
        "screened": document.review_stage not in (ReviewStage.AWAITED, ReviewStage.ARRIVED),
        "status": _status_label(document, document.state),
    }


def drop_bundle(session: Session, cycle: Cycle) -> None:
    """Discard the most recently opened batch, because closing the previous one was undone."""
    cycle.bundle -= 1
    session.flush()


def list_intake_statuses(session: Session, cycle: Cycle) -> list[dict[str, object]]:
    """Return every plan of a cycle with its current status, for the person who closes the intake."""
    documents = plans_of_cycle(session, cycle)
    statuses = plan_statuses(session, documents)
    submitted = {plan.id: plan.submitted_at for plan in documents if statuses[plan.id] == DocumentState.SUBMITTED}
    for skip in skipped_decisions(session, list(submitted)):
        if skip.document_id and skip.body in NATIONAL_BODIES and skip.at >= (submitted[skip.document_id] or skip.at):
            statuses[skip.document_id] = DecisionOutcome.SKIPPED
    return [{**awaited_plan(plan), "status": _status_label(plan, statuses[plan.id])} for plan in documents]


def _arrived_unsigned(session: Session, document: Document, edition: int | None) -> bool:
    signature = signature_on(session, document, edition)
    return signature is not None and signature.outcome == DecisionOutcome.SKIPPED


def log_arrival(
    session: Session, cycle: Cycle, document: Document, submission: object, *, actor: Actor, now: dt.datetime
) -> dict[str, object]:
    """Record a plan's arrival. A plan that is unchanged or has ended needs no further review.

    The receipt of an unchanged plan is recorded as noted by the central team.
    """
    values = mapping(submission)
    unchanged = values.get("unchanged") is True
    ended = values.get("ended") is True
    if values.get("cancelled") is not True:  # A cancellation has set the stage, and the plan may have started again.
        document.review_stage = ReviewStage.FINAL if unchanged or ended else ReviewStage.ARRIVED
    if values.get("objection") is True:
        document.state = DocumentState.SUBMITTED
        notify_objection(session, document, text(values, "reason"), now=now)
    is_external = served_unit_code(session) != NATION
    if unchanged and not is_external:
        target = DecisionTarget(
            cycle=cycle, body=DecisionBody.CENTRAL_TEAM, subject=DecisionSubject.REVIEW, document=document
        )
        record_decision(session, target, {"outcome": DecisionOutcome.NOTE}, actor=actor, now=now)
    session.flush()
    reported_missing = values.get("missing")
    edition = number(values, "edition")
    missing = (
        list(reported_missing)
        if isinstance(reported_missing, Sequence) and not isinstance(reported_missing, str)
        else []
    )
    if SIGNED_LETTER not in missing and _arrived_unsigned(session, document, edition):
        missing.insert(0, SIGNED_LETTER)
    return {
        "edition": edition,
        "missing": missing,
        "unchanged": unchanged or ended,  # earlier process versions screen every plan that is not "unchanged"
        "settled": unchanged or ended,
        "objection": values.get("objection") is True,
        # The position that records the national bodies' letters.
        "recorders": planner_group_of(document) if is_external and not (unchanged or ended) else None,
    }


def record_screening(
    session: Session,
    cycle: Cycle,
    document: Document,
    arrival: object,
    decision: object,
    *,
    actor: Actor,
    now: dt.datetime,
) -> dict[str, object]:
    """Record the central team's result on one plan, and return the message for the plan's process."""
    if text(mapping(decision), "outcome") in CONSENTING_OUTCOMES:
        ensure_intact(session, document, number(mapping(arrival), "edition"))
    target = DecisionTarget(
        cycle=cycle,
        body=DecisionBody.CENTRAL_TEAM,
        document=document,
        edition=_optional_edition(session, document, number(mapping(arrival), "edition")),
    )
    recorded = record_decision(session, target, decision, actor=actor, now=now)
    document.review_stage = ReviewStage.AWAITED if recorded.outcome == DecisionOutcome.RETURN else ReviewStage.SCREENED
    session.flush()
    return build_review_message(recorded, final=False)


def make_bundle(session: Session, cycle: Cycle) -> dict[str, object]:
    """Group the screened plans by region, and name each region's missing plans."""
    region_by_unit = {unit.unit: unit.region for unit in units_of(session, cycle)}
    regions: dict[str, dict[str, list[object]]] = {}
    for document in plans_of_cycle(session, cycle):
        region = regions.setdefault(region_by_unit[document.unit], {"plans": [], "missing": []})
        if document.review_stage == ReviewStage.SCREENED:
            region["plans"].append(_agenda_item(session, document, DecisionOutcome.APPROVE_WITH_OBSERVATIONS))
        elif document.review_stage in (ReviewStage.AWAITED, ReviewStage.ARRIVED):
            region["missing"].append(document.title)
    agendas = [{"unit": region, **agenda} for region, agenda in sorted(regions.items()) if agenda["plans"]]
    return {"regions": agendas, "more": True}


def national_item(session: Session, cycle: Cycle) -> dict[str, object]:
    """Return all plans that passed their region, as the policy committee's single agenda item."""
    return {
        "plans": _agenda_items_at_stage(session, cycle, ReviewStage.REGIONAL, DecisionOutcome.APPROVE_WITH_OBSERVATIONS)
    }


def meeting_results(
    session: Session, cycle: Cycle, body: DecisionBody, decided: Sequence[tuple[Document, Decision]]
) -> dict[str, object]:
    """Notify related planners of a meeting's recorded decisions, and return them as variables.

    The result has the message for each plan in `told`. For the policy committee, it also has the plans that go to the
    Cabinet in `forwarded`.
    """
    notify_meeting_results(session, cycle, decided)
    result: dict[str, object] = {"told": [plan_message(document, decision) for document, decision in decided]}
    if body is DecisionBody.POLICY_COMMITTEE:
        result["forwarded"] = _agenda_items_at_stage(
            session, cycle, ReviewStage.POLICY, code(DecisionOutcome, cycle.cabinet_verb)
        )
    return result


def plan_message(document: Document, decision: Decision) -> dict[str, object]:
    """Return a plan's key, unit and name, with the message that reports a meeting's decision to it."""
    final = decision.body == DecisionBody.CABINET and decision.outcome in ADVANCING_OUTCOMES
    plan = {"plan_key": document.plan_key, "unit": document.unit, "name": document.title}
    return {**plan, "review": build_review_message(decision, final=final)}


def count_rest(session: Session, cycle: Cycle) -> dict[str, object]:
    """Return in `more` whether another batch is needed for plans whose review is unfinished."""
    return {"more": any(document.review_stage != ReviewStage.FINAL for document in plans_of_cycle(session, cycle))}


def record_agenda_item(
    session: Session,
    target: DecisionTarget,
    row: Mapping[str, object],
    meeting: Mapping[str, object],
    *,
    actor: Actor,
    now: dt.datetime,
) -> Decision:
    """Record the decision on one plan of an agenda, and update the plan's review stage."""
    decision = {
        "outcome": row.get("decision"),
        "comment": row.get("comment"),
        "observations": row.get("observations"),
        **{name: meeting.get(name) for name in ("meeting_no", "meeting_date", "fix_by", "task_id", "words")},
    }
    recorded = record_decision(session, target, decision, actor=actor, now=now, is_agenda_item=True)
    document = target.document
    assert document is not None
    if recorded.outcome in ADVANCING_OUTCOMES:
        document.review_stage = _STAGE_AFTER_APPROVAL[target.body]
    elif document.state == DocumentState.REJECTED:
        document.review_stage = ReviewStage.FINAL
    elif recorded.outcome in {DecisionOutcome.RETURN, DecisionOutcome.REJECT}:
        # The unit will correct the plan, object, or let it end.
        document.review_stage = ReviewStage.AWAITED
    else:
        document.review_stage = _STAGE_AFTER_POSTPONEMENT[target.body]
    return recorded


def _status_label(document: Document, status: str) -> str:
    """Return a plan's status label for the intake. Only a plan never submitted shows as "not sent"."""
    is_in_transit = status == DocumentState.SUBMITTED and document.review_stage == ReviewStage.AWAITED
    stage = ReviewStage.ARRIVED if is_in_transit else ReviewStage(document.review_stage)
    return _STATUS_LABELS.get(status, _REVIEW_STAGE_LABELS[stage])


def build_review_message(decision: Decision, *, final: bool) -> dict[str, object]:
    """Return the message that reports a decision to the plan's process.

    `asks` is true for a postponement with remarks or a deadline, which the unit must answer.
    """
    message = {"body": decision.body, "outcome": decision.outcome, "comment": decision.comment or None}
    asks = decision.outcome == DecisionOutcome.DEFER and bool(decision.remarks or decision.fix_by)
    return {**message, "final": final, "fix_by": decision.fix_by, "asks": asks}


def agenda_items(
    session: Session, documents: Iterable[Document], default_outcome: DecisionOutcome
) -> list[dict[str, object]]:
    """Return plans as the agenda of a body shows them."""
    return [_agenda_item(session, document, default_outcome) for document in documents]


def _agenda_items_at_stage(
    session: Session, cycle: Cycle, stage: ReviewStage, default_outcome: DecisionOutcome
) -> list[dict[str, object]]:
    return agenda_items(
        session, (plan for plan in plans_of_cycle(session, cycle) if plan.review_stage == stage), default_outcome
    )


def _agenda_item(session: Session, document: Document, default_outcome: DecisionOutcome) -> dict[str, object]:
    edition = screened_edition(session, document)
    return {
        "plan_key": document.plan_key,
        "unit": document.unit,
        "name": document.title,
        "edition": edition.number if edition is not None else None,
        "usual": default_outcome,
    }


def _optional_edition(session: Session, document: Document, edition: int | None) -> Edition | None:
    return get_edition(session, document, edition) if edition is not None else None


def ensure_agenda_intact(session: Session, answers: Mapping[str, object]) -> None:
    """Check the seal of each plan that a meeting's answers approve."""
    for row in rows(answers.get("outcomes")):
        if text(row, "decision") in CONSENTING_OUTCOMES:
            _ensure_screened_intact(session, text(row, "plan_key"))


@once_per_transaction
def _ensure_screened_intact(session: Session, plan_key: str) -> None:
    if has_content(session, plan_key):
        plan = get_document(session, plan_key)
        edition = screened_edition(session, plan)
        ensure_intact(session, plan, edition.number if edition else None)


def screened_edition(session: Session, document: Document) -> Edition | None:
    """Return the edition that the central team screened last, on which the higher bodies decide."""
    screened = session.scalar(
        select(Decision.edition_number)
        .where(Decision.document_id == document.id, Decision.body.in_(NATIONAL_BODIES))
        .where(
            (Decision.body == DecisionBody.CENTRAL_TEAM) | Decision.paper_id.is_not(None)
        )  # a letter may omit the screening
        .order_by(Decision.id.desc())
        .limit(1)
    )
    return _optional_edition(session, document, screened)
