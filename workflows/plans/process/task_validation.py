"""Validates a completed task before the commit, so that a bad answer is rejected instead of causing an incident.

`check_submission` listens to the engine's events. If the task submits an edition (a version of a plan), it also seals
the edition, which makes it read-only and records its hash. Later approvals check that the content still matches this
seal.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.workflows.core.calendar.recorded_dates import ensure_recorded_time
from saanphaen.workflows.core.form_values import as_day, code, day, number, rows, text, time_of_day
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.consultation.consultations import find_consulted_edition, set_consulted_edition
from saanphaen.workflows.plans.data_requests.inputs import ACCEPT, is_signed
from saanphaen.workflows.plans.editions.generated_files import generated_file_errors
from saanphaen.workflows.plans.editions.integrity import ensure_intact
from saanphaen.workflows.plans.editions.lifecycle import (
    files_of,
    find_document,
    find_edition,
    get_edition,
    has_content,
    signer_of,
)
from saanphaen.workflows.plans.editions.printed_documents import ensure_printed
from saanphaen.workflows.plans.editions.required_files import (
    ANNOUNCE_STEP,
    PLAN_MEETING_STEP,
    RANKED_LIST_STEPS,
    SENDING_STEPS,
    SIGN_INVITATION_STEP,
    SIGN_SUBMISSION_STEP,
    UNIT_DECISION_STEPS,
    SendingStep,
)
from saanphaen.workflows.plans.errors import (
    CalendarRefused,
    InputTooLate,
    InvalidClosingTime,
    LetterRequired,
    NoticeTooShort,
)
from saanphaen.workflows.plans.handover.omitted_files import BEFORE_SIGNATURE
from saanphaen.workflows.plans.handover.ranked_list_sealing import validate_or_seal_ranked_list
from saanphaen.workflows.plans.handover.seal_on_send import (
    ensure_sent,
    last_submitted_number,
    record_omission_reason,
    stays_in_consultation,
    submit_edition,
    submit_signed_edition,
)
from saanphaen.workflows.plans.models import Cycle, Document, Edition, PaperRecordKind, PlanStep
from saanphaen.workflows.plans.review.decisions import DecisionTarget, ensure_complete, ensure_may_end, record_decision
from saanphaen.workflows.plans.review.national_review import ensure_agenda_intact
from saanphaen.workflows.plans.review.pinned_remarks import plan_keys_with_pins
from saanphaen.workflows.plans.rules.paper_source import (
    RECORD_LETTER,
    is_before_adoption,
    paper_audit_details,
    paper_record_of_task,
)
from saanphaen.workflows.plans.schedule.cycles import find_cycle
from saanphaen.workflows.plans.schedule.local_calendar import required_steps
from saanphaen.workflows.plans.schedule.reference_dates import first_meeting_day
from saanphaen.workflows.plans.signing.decision_authority import ensure_may_decide
from saanphaen.workflows.plans.signing.document_evidence import EDITION_DECIDED, authority_details, edition_evidence
from saanphaen.workflows.plans.states import CONSENTING_OUTCOMES, ENDING_OUTCOMES
from saanphaen.workflows.processes.calendar_steps import CALENDAR

Values = Mapping[str, object]


def check_submission(session: Session, event: object, now: dt.datetime) -> None:
    """Validate a completed task's answers, and seal the edition that it submits.

    Raises:
        DomainError: An answer is missing or invalid. Nothing was changed.
    """
    if not isinstance(event, engine.events.TaskCompleted):
        return
    actor = engine.Actor.recorded(event.actor, event.capacity)
    ensure_may_decide(session, event.task_id, (event.process_id, event.element_id), actor, now)
    values = event.variables
    outcome = event.outcome or text(values, "outcome")
    if outcome or "outcomes" in values:
        _ensure_body_may_end_plan(session, event, outcome)
        _ensure_complete(session, event, outcome, {**values, "comment": text(values, "comment") or event.comment})
        for row in rows(values.get("outcomes")):
            _ensure_complete(session, event, code(DecisionOutcome, row.get("decision")), row)
    check = _CHECKS.get((event.process_id, event.element_id))
    if check is not None:
        check(session, event, now)
    if (event.process_id, event.element_id) in RANKED_LIST_STEPS and (document := _find_plan(session, event)):
        validate_or_seal_ranked_list(session, document, event, outcome, now)
        return
    _submit_named_edition(session, event, now)
    if (
        event.element_id in UNIT_DECISION_STEPS
        and outcome != DecisionOutcome.RETURN
        and (document := _find_plan(session, event))
    ):
        ensure_sent(session, document)
        _ensure_ready_for_decision(session, event, document)
        if outcome in CONSENTING_OUTCOMES and (event.process_id, event.element_id) in BEFORE_SIGNATURE:
            record_omission_reason(session, document, event, now)
    _ensure_intact(session, event, outcome)
    if event.element_id == SIGN_SUBMISSION_STEP:
        _handle_signing(session, event, now, outcome=outcome)


def _ensure_complete(session: Session, event: engine.events.TaskCompleted, outcome: str, answers: Values) -> None:
    """Reject a decision that lacks its reason or remarks. Remarks pinned to objects count as given."""
    if outcome == DecisionOutcome.APPROVE_WITH_OBSERVATIONS and not text(answers, "observations"):
        pinned = plan_keys_with_pins(session, event.task_id)
        if pinned and text(answers, "plan_key") in {"", *pinned}:
            return
    ensure_complete(outcome, answers)


def _ensure_ready_for_decision(session: Session, event: engine.events.TaskCompleted, document: Document) -> None:
    """Reject a decision if the content's seal is broken or its documents are still being generated."""
    edition_number = last_submitted_number(session, document) if has_content(session, document.plan_key) else None
    files = files_of(session, get_edition(session, document, edition_number)) if edition_number is not None else ()
    if event.element_id != SIGN_SUBMISSION_STEP:  # the signing step validates the content itself
        for error in generated_file_errors(session, files, SendingStep(event.process_id, event.element_id)):
            raise error
    # A decision from before the unit began to use the application needs no generated documents.
    if files and not is_before_adoption(session, event.task_id):
        ensure_printed(session, files)


def _ensure_intact(session: Session, event: engine.events.TaskCompleted, outcome: str) -> None:
    """Check the edition's seal for approvals outside the unit's deciding steps, and for the announcement.

    This includes the approval of each plan on an agenda.
    """
    ensure_agenda_intact(session, event.variables)
    if (
        outcome in CONSENTING_OUTCOMES or event.element_id == ANNOUNCE_STEP
    ) and event.element_id not in UNIT_DECISION_STEPS:
        document = _find_plan(session, event)
        if document is not None and has_content(session, document.plan_key):
            ensure_intact(session, document, last_submitted_number(session, document))


def _ensure_body_may_end_plan(session: Session, event: engine.events.TaskCompleted, outcome: str) -> None:
    """Reject an outcome that ends a plan if the body may not end it, even if its form offered that outcome."""
    outcomes = {outcome, *(text(row, "decision") for row in rows(event.variables.get("outcomes")))}
    # The process "planning-cycle" decides on criteria only, and so ends no plan.
    if outcomes.isdisjoint(ENDING_OUTCOMES) or event.process_id == "planning-cycle":
        return
    step = session.scalar(select(PlanStep).where(PlanStep.task_id == event.task_id))
    if step is not None:
        for group in step.groups.split(","):
            # A group has the form role@unit.
            ensure_may_end(session.get_one(Cycle, step.cycle_id), group.partition("@")[0])


def _check_calendar(session: Session, event: engine.events.TaskCompleted, _now: dt.datetime) -> None:
    cycle = find_cycle(session, event.business_key or "")
    dates = {text(row, "step"): day(row, "due") for row in rows(event.variables.get("calendar"))}
    steps = required_steps(session, cycle, dates) if cycle is not None else CALENDAR
    missing = [step.name for step in steps if dates.get(step.code) is None]
    if missing:
        raise CalendarRefused(
            f"Expected a date for every step, but these have none: {', '.join(missing)}.", undated_steps=missing
        )


def _submit_named_edition(session: Session, event: engine.events.TaskCompleted, now: dt.datetime) -> None:
    """Seal the edition that a step submits, in a built-in process or in any other whose form names an edition."""
    edition_variable = event.variables.get("edition")
    step = SendingStep(event.process_id, event.element_id)
    is_edition_required = step in SENDING_STEPS
    document = _find_plan(session, event) if is_edition_required or edition_variable is not None else None
    if document is None:
        return
    if is_edition_required:
        submit_edition(
            session, document, get_edition(session, document, number(event.variables, "edition") or 0), event, now
        )
    elif step == PLAN_MEETING_STEP:
        chosen_edition = get_edition(session, document, number(event.variables, "edition") or 0)
        if not stays_in_consultation(session, step, document, chosen_edition):
            submit_edition(session, document, chosen_edition, event, now)
        set_consulted_edition(session, event.instance_id, chosen_edition.number)
    elif (edition := _known_edition(session, document, edition_variable)) is not None:
        submit_edition(session, document, edition, event, now)


def _handle_signing(session: Session, event: engine.events.TaskCompleted, now: dt.datetime, *, outcome: str) -> None:
    """Submit the signed edition with its required files, or record a return, which no process step records."""
    document = _find_plan(session, event)
    cycle = session.get(Cycle, document.cycle_id) if document is not None else None
    edition_number = last_submitted_number(session, document) if document is not None else None
    if document is None or cycle is None or edition_number is None:
        return
    edition = get_edition(session, document, edition_number)
    if outcome != DecisionOutcome.RETURN:
        submit_signed_edition(session, document, edition, event, now)
        return
    target = DecisionTarget(cycle=cycle, body=signer_of(document), document=document, edition=edition)
    answers = {"outcome": DecisionOutcome.RETURN, "comment": text(event.variables, "comment") or event.comment}
    record_decision(session, target, answers, actor=engine.Actor.recorded(event.actor, event.capacity), now=now)


def _known_edition(session: Session, document: Document, edition_variable: object) -> Edition | None:
    """Return the edition that a variable names, or None. A custom process may use `edition` for something else."""
    if isinstance(edition_variable, bool) or not str(edition_variable).isdecimal():
        return None
    return find_edition(session, document, int(str(edition_variable)))


def _check_notice_period(session: Session, event: engine.events.TaskCompleted, now: dt.datetime) -> None:
    document = _find_plan(session, event)
    cycle = session.get(Cycle, document.cycle_id) if document is not None else None
    meeting_date = None if is_before_adoption(session, event.task_id) else day(event.variables, "meeting_date")
    if cycle is None or meeting_date is None:
        return
    earliest = first_meeting_day(cycle, as_day(now))
    if meeting_date < earliest:
        raise NoticeTooShort(
            f"Expected at least {cycle.notice_days} days before the meeting, but it is on {meeting_date.isoformat()}.",
            days=cycle.notice_days,
            first=earliest,
        )


def _check_meeting_times(_session: Session, event: engine.events.TaskCompleted, now: dt.datetime) -> None:
    """Refuse times of today's meeting that have not come yet, and a meeting that ends before it begins."""
    times = {field: time_of_day(event.variables, field) for field in ("began_at", "ended_at")}
    today = as_day(now)
    for field, time in times.items():
        if time and day(event.variables, "held_on") == today:
            ensure_recorded_time(today, time, now, field=field)
    began_at, ended_at = times.values()
    if began_at and ended_at and ended_at <= began_at:
        raise InvalidClosingTime(field="ended_at")


def _attest_invitation(session: Session, event: engine.events.TaskCompleted, now: dt.datetime) -> None:
    """Record in the audit log on which edition an invitation was signed or returned. No `Decision` stores this."""
    document = _find_plan(session, event)
    edition = (
        _known_edition(session, document, find_consulted_edition(session, event.instance_id)) if document else None
    )
    paper = paper_record_of_task(session, event.task_id)
    if paper is not None and paper.kind == PaperRecordKind.BEFORE_ADOPTION:
        return  # that evidence covers the meeting, and does not show who signed the invitation
    if document is not None and edition is not None:
        decision = {"body": str(signer_of(document)), "outcome": event.outcome or text(event.variables, "outcome")}
        actor = engine.Actor.recorded(event.actor, event.capacity)
        evidence = edition_evidence(session, document, edition) | authority_details(session, actor, now)
        if paper is not None:
            evidence["paper"] = paper_audit_details(session, paper)
        engine.attest(session, EDITION_DECIDED, evidence | decision, by=actor)


def _require_letter(session: Session, event: engine.events.TaskCompleted, _now: dt.datetime) -> None:
    if paper_record_of_task(session, event.task_id) is None:
        raise LetterRequired


def _check_addendum(session: Session, event: engine.events.TaskCompleted, _now: dt.datetime) -> None:
    """Refuse to accept a province's late input after the cluster has signed its plan."""
    cluster = _find_plan(session, event)
    if cluster is not None and is_signed(cluster) and (event.outcome or text(event.variables, "outcome")) == ACCEPT:
        raise InputTooLate


def _find_plan(session: Session, event: engine.events.InstanceEvent) -> Document | None:
    """Return the plan to which an event belongs, or None if it belongs to a cycle or to no plan."""
    key = event.business_key or ""
    return find_document(session, key) if find_cycle(session, key) is None else None


_CHECKS: Mapping[tuple[str, str], Callable[[Session, engine.events.TaskCompleted, dt.datetime], None]] = {
    ("planning-cycle", "draft_criteria"): _check_calendar,
    ("planning-cycle", "adopt_criteria"): _check_calendar,
    ("cluster-plan", "settle_addendum"): _check_addendum,
    ("consultation", "plan_meeting"): _check_notice_period,
    ("consultation", "hold_meeting"): _check_meeting_times,
    ("consultation", SIGN_INVITATION_STEP): _attest_invitation,
    RECORD_LETTER: _require_letter,
}
