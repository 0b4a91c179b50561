"""Records the decisions of bodies, each tied to an edition and its hash, and their remarks.

A body is a committee or signer, and an edition is a version of a plan. A remark (`Observation`) is a comment that the
planners must answer. A `Pin` is a draft remark on one object of the plan, which becomes a remark when the body decides.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, attest, make_final
from saanphaen.workflows.core.form_values import code, day, join_points, mapping, split_into_points, text
from saanphaen.workflows.core.typed_values.meeting_numbers import meeting_number
from saanphaen.workflows.organization.bodies import SIGNERS, DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.editions.lifecycle import (
    files_of,
    hash_files,
    lock_edition,
    planner_group_of,
    seal_edition,
)
from saanphaen.workflows.plans.editions.required_files import COMMITTEE_STEP, SIGN_SUBMISSION_STEP
from saanphaen.workflows.plans.errors import NotTheEndingBody, ProofRequired, ReasonRequired, RemarkRequired
from saanphaen.workflows.plans.models import Cycle, Decision, Document, Edition, Observation, PaperRecord, Pin
from saanphaen.workflows.plans.review.pinned_remarks import as_remark, find_pending_pins
from saanphaen.workflows.plans.rules.paper_source import paper_record_of_latest_step
from saanphaen.workflows.plans.signing.document_evidence import EDITION_DECIDED, decision_evidence
from saanphaen.workflows.plans.states import (
    ADVANCING_OUTCOMES,
    ENDING_OUTCOMES,
    NATIONAL_BODIES,
    NEEDS_REASON,
    DecisionSubject,
    DocumentState,
    EditionState,
    RemarkState,
)
from saanphaen.workflows.plans.tracking.carried_remarks import due_year, reopen_answered_remarks
from saanphaen.workflows.plans.tracking.decision_notifications import notify_decision
from saanphaen.workflows.processes.final_steps import FinalReason


@dataclass(frozen=True, slots=True, kw_only=True)
class DecisionTarget:
    """The subject of a decision, which is an edition of a plan or, without a document, the cycle's criteria."""

    cycle: Cycle
    body: DecisionBody
    subject: DecisionSubject = DecisionSubject.PLAN
    document: Document | None = None
    edition: Edition | None = None
    paper_record: PaperRecord | None = None  # the letter that reports the decision of an external body


def ensure_complete(outcome: str, answers: Mapping[str, object]) -> None:
    """Check that an outcome has the reason or remarks that it requires.

    If the form has no field for remarks, the comment counts as the remark.

    Raises:
        ReasonRequired: The outcome asks for a reason and there is none.
        RemarkRequired: The outcome is "with observations", but there are none.
    """
    if outcome in NEEDS_REASON and not text(answers, "comment"):
        raise ReasonRequired(f"Expected a reason for {outcome}, but there is none.", outcome=outcome)
    if outcome == DecisionOutcome.APPROVE_WITH_OBSERVATIONS and not split_into_points(
        answers.get("observations", answers.get("comment"))
    ):
        raise RemarkRequired


def ensure_may_end(cycle: Cycle, body: str) -> None:
    """Check that a national body is the one that the cycle allows to end plans.

    Raises:
        NotTheEndingBody: The cycle names another body.
    """
    if body in NATIONAL_BODIES and body != cycle.ending_body:
        raise NotTheEndingBody(
            f"Expected {cycle.ending_body} to end a plan, but {body} would; return it, or pass it on with an opinion.",
            ending_body=cycle.ending_body,
        )


def record_decision(
    session: Session,
    target: DecisionTarget,
    decision: object,
    *,
    actor: Actor,
    now: dt.datetime,
    is_agenda_item: bool = False,
) -> Decision:
    """Record a decision, mark its edition as decided, and open its remarks.

    With `is_agenda_item`, the plan's cluster or member provinces are not notified here. `notify_meeting_results`
    notifies them once for the whole meeting.

    Raises:
        NotTheEndingBody: A national body would end a plan, but the cycle reserves that for another body.
        ReasonRequired: The outcome asks for a reason and there is none.
        ValueRefused: The outcome is unknown.
    """
    values = mapping(decision)
    outcome = code(DecisionOutcome, values.get("outcome"))
    if target.document is not None and outcome in ENDING_OUTCOMES:
        ensure_may_end(target.cycle, target.body)
    comment = text(values, "comment")
    if outcome in NEEDS_REASON and not comment:
        raise ReasonRequired(f"Expected a reason for {outcome}, but there is none.", outcome=outcome)
    remarks = split_into_points(values.get("observations"))
    pins = _pending_pins(session, target) if outcome not in {DecisionOutcome.SKIPPED, DecisionOutcome.RECALLED} else ()
    uid_by_remark = {as_remark(pin): pin.uid for pin in pins}
    remarks += uid_by_remark
    if outcome is DecisionOutcome.APPROVE_WITH_OBSERVATIONS and not remarks and comment:
        remarks = [comment]
    edition = target.edition
    if edition is not None:
        lock_edition(session, edition)
    recorded = Decision(
        cycle_id=target.cycle.id,
        document_id=target.document.id if target.document is not None else None,
        body=target.body,
        subject=target.subject,
        outcome=outcome,
        edition_number=edition.number if edition is not None else None,
        edition_hash=hash_files(files_of(session, edition)) if edition is not None else None,
        comment=comment,
        meeting_no=meeting_number(text(values, "meeting_no")),
        meeting_date=day(values, "meeting_date"),
        actor=actor.id,
        capacity=actor.capacity,
        at=now,
        # The outcome's label in the form.
        word=text(mapping(values.get("words")), outcome),
        remarks=join_points(remarks),
        task_id=text(values, "task_id") or None,
        fix_by=day(values, "fix_by") if outcome in {DecisionOutcome.RETURN, DecisionOutcome.DEFER} else None,
        paper_id=paper.id if (paper := _source_paper(session, target)) else None,
    )
    session.add(recorded)
    make_final(session, FinalReason.DECIDED)
    if edition is not None:
        seal_edition(session, edition, EditionState.DECIDED, now=now)
    session.flush()
    if target.document is not None:
        if edition is not None:
            attest(session, EDITION_DECIDED, decision_evidence(session, target.document, edition, recorded), by=actor)
        reopen_answered_remarks(session, recorded)
        for remark in remarks:
            add_remark(session, target, remark, decision=recorded, now=now).about = uid_by_remark.get(remark)
        for pin in pins:
            pin.decision_id = recorded.id
        notify_decision(
            session,
            target.document,
            recorded,
            notify_related=not is_agenda_item,
            letter=text(values, "document_number"),
        )
    return recorded


def _source_paper(session: Session, target: DecisionTarget) -> PaperRecord | None:
    """Return the paper record from which a decision is being entered, if any."""
    if target.body in NATIONAL_BODIES or target.document is None:
        return target.paper_record
    if target.subject is DecisionSubject.REVIEW:
        step = "decide_review"
    elif target.body in SIGNERS:
        step = SIGN_SUBMISSION_STEP
    else:
        step = COMMITTEE_STEP
    return paper_record_of_latest_step(session, target.document, [step])


def _pending_pins(session: Session, target: DecisionTarget) -> Sequence[Pin]:
    if target.body not in NATIONAL_BODIES or target.document is None or target.edition is None:
        return ()
    return find_pending_pins(session, target.document, target.edition.number, target.body)


def add_remark(
    session: Session, target: DecisionTarget, remark: str, *, decision: Decision | None, now: dt.datetime
) -> Observation:
    """Open a remark for the unit's drafters, due in the year that `due_year` calculates."""
    document = target.document
    assert document is not None
    observation = Observation(
        document_id=document.id,
        decision_id=decision.id if decision is not None else None,
        unit=document.unit,
        body=target.body,
        text=remark,
        owner=planner_group_of(document),
        raised_on=target.edition.number if target.edition is not None else None,
        due_fiscal_year=due_year(target.cycle, decision),
        state=RemarkState.OPEN,
        raised_at=now,
        proof="",
    )
    session.add(observation)
    session.flush()
    return observation


def close_remark(
    session: Session,
    observation: Observation,
    *,
    proof: str,
    document: Document,
    edition: int,
    actor: Actor,
    now: dt.datetime,
) -> None:
    """Close an observation with the proof of how an edition answers it.

    Raises:
        ProofRequired: There is no proof.
    """
    if not proof.strip():
        raise ProofRequired
    observation.state = RemarkState.CLOSED
    observation.proof = proof.strip()
    observation.closed_in = edition
    observation.closed_document_id = document.id
    observation.closed_at = now
    observation.closed_by = actor.id
    observation.closed_capacity = actor.capacity
    session.flush()


def open_remarks(session: Session, unit: str) -> Sequence[Observation]:
    """Return the remarks that a unit still has to answer, earliest due first."""
    return session.scalars(
        select(Observation)
        .where(Observation.unit == unit, Observation.state == RemarkState.OPEN)
        .order_by(Observation.due_fiscal_year, Observation.id)
    ).all()


def latest(session: Session, document: Document, body: DecisionBody) -> Decision | None:
    """Return a body's last decision on a plan, or None if it has not decided."""
    return session.scalar(
        select(Decision)
        .where(Decision.document_id == document.id, Decision.body == body, Decision.subject == DecisionSubject.PLAN)
        .order_by(Decision.id.desc())
        .limit(1)
    )


def note_outcome(session: Session, document: Document, review: object, *, can_answer_rejection: bool) -> None:
    """Set a plan's state from a national body's result.

    With `can_answer_rejection`, a rejection only returns the plan, because the unit may still respond to it.
    """
    values = mapping(review)
    outcome = code(DecisionOutcome, values.get("outcome"))
    if outcome is DecisionOutcome.RETURN:
        document.state = DocumentState.RETURNED
    elif outcome is DecisionOutcome.REJECT:
        document.state = DocumentState.RETURNED if can_answer_rejection else DocumentState.REJECTED
    elif values.get("final") is True and outcome in ADVANCING_OUTCOMES:
        document.state = DocumentState.APPROVED
    session.flush()
