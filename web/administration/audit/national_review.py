"""Collects facts from the national review for a plan's audit report.

A province signs and submits an edition (numbered version) of its plan. An intake collects the submitted plans, the
central team screens them, national bodies decide, and a circular (official letter) announces the result. This module
finds skipped signatures, missed intakes, approvals and circulars.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Final

from sqlalchemy import or_, select

from saanphaen.engine import HistoryEntry
from saanphaen.web.administration.audit.history_entries import load_entries
from saanphaen.web.core.composition import Reading
from saanphaen.workflows.core.form_values import mapping
from saanphaen.workflows.organization.bodies import SIGNERS, DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.editions.required_files import SIGN_SUBMISSION_STEP, SIGNING_STEP_IDS
from saanphaen.workflows.plans.models import Document, PlanStep
from saanphaen.workflows.plans.queries import PlanPage, SkippedDecisionView
from saanphaen.workflows.plans.queries.registers import DecisionView, latest_valid_decision
from saanphaen.workflows.plans.queries.review.circulars import Circular, circulars_to
from saanphaen.workflows.plans.states import NATIONAL_BODIES, StepState

_SUBMITTING_OUTCOMES: Final = (DecisionOutcome.SIGN, DecisionOutcome.SKIPPED)


@dataclass(frozen=True, slots=True)
class UnsignedSubmission:
    """A submission whose signature was skipped. `missing` names the required files that it lacked."""

    skip: SkippedDecisionView
    edition: int | None
    missing: Sequence[str]


@dataclass(frozen=True, slots=True)
class MissedIntake:
    """The latest intake that closed without a plan, and the time at which that plan was submitted."""

    closed_at: dt.datetime
    submitted_at: dt.datetime


@dataclass(frozen=True, slots=True)
class Acceptance:
    """A national body's approval of an edition, with the signature on that edition.

    `later_decision` is the latest national decision after the approval, if there is one. It is never an approval.
    """

    decision: DecisionView
    signature: DecisionView | None
    later_decision: DecisionView | None


def unsigned_submissions(read: Reading, page: PlanPage) -> list[UnsignedSubmission]:
    """Return each submission of a plan, or of a notice that it is unchanged, that was sent without a signature."""
    edition_by_skip_time = {
        decision.skipped_step.at: decision.edition
        for decision in page.decisions
        if decision.body in SIGNERS and decision.skipped_step
    }
    # `SIGNING_STEP_IDS` are the steps that sign the plan (`SIGN_SUBMISSION_STEP`) or the notice that it is unchanged.
    skips = [skip for skip in page.skips if skip.element_id in SIGNING_STEP_IDS]
    received_messages = _messages(read, page, "message_received") if skips else []

    def missing_files(skip: SkippedDecisionView) -> list[str]:
        for message in received_messages:
            if message.at < skip.at:
                continue
            submission = mapping(mapping(message.details.get("variables")).get("submission"))
            if submission and submission.get("edition") == edition_by_skip_time.get(skip.at):
                names = submission.get("missing")
                return [str(name) for name in names] if isinstance(names, list) else []
        return []

    return [
        UnsignedSubmission(skip, edition_by_skip_time.get(skip.at), missing_files(skip))
        for skip in skips
        if skip.at in edition_by_skip_time or skip.element_id != SIGN_SUBMISSION_STEP
    ]


def still_unsigned(page: PlanPage, unsigned: Sequence[UnsignedSubmission]) -> UnsignedSubmission | None:
    """Return the latest unsigned submission, unless the plan was signed and submitted after it."""
    signing_times = [signature.at for signature in _signatures(page)]
    return next(
        (submission for submission in reversed(unsigned) if all(at <= submission.skip.at for at in signing_times)), None
    )


def _signatures(page: PlanPage) -> list[DecisionView]:
    """Return the unit's signatures that are still valid."""
    return [
        decision
        for decision in page.decisions
        if decision.body in SIGNERS and decision.outcome == DecisionOutcome.SIGN and decision.stands
    ]


def last_signature(page: PlanPage) -> DecisionView | None:
    """Return the unit's latest signature on an edition."""
    return next((signature for signature in reversed(_signatures(page)) if signature.edition), None)


def signature_before(page: PlanPage, decision: DecisionView) -> DecisionView | None:
    """Return the latest signature before a decision on exactly the edition that was decided."""
    same_edition = [
        signature
        for signature in _signatures(page)
        if (signature.edition, signature.hash) == (decision.edition, decision.hash)
    ]
    return next(
        (
            signature
            for signature in reversed(same_edition)
            if (signature.at, signature.id) < (decision.at, decision.id)
        ),
        None,
    )


def last_acceptance(page: PlanPage) -> Acceptance | None:
    """Return the latest approval of an edition by a national body, or None if there is none."""
    decisions = [
        decision
        for decision in page.decisions
        if decision.body in NATIONAL_BODIES and decision.stands and decision.edition
    ]
    decisions = [
        decision for decision in decisions if decision.outcome != DecisionOutcome.SKIPPED and not decision.is_receipt
    ]
    approval = next((decision for decision in reversed(decisions) if decision.consents), None)
    if not approval:
        return None
    later_decision = None if decisions[-1] is approval else decisions[-1]
    return Acceptance(approval, signature_before(page, approval), later_decision)


def is_accepted(page: PlanPage, unsigned: UnsignedSubmission) -> bool:
    """Return whether the central team's screening approved an edition that was submitted unsigned."""
    later_decisions = [
        decision
        for decision in page.decisions
        if decision.at >= unsigned.skip.at and decision.edition == unsigned.edition
    ]
    screening = latest_valid_decision(later_decisions, {DecisionBody.CENTRAL_TEAM})
    return screening is not None and screening.consents and screening.outcome != DecisionOutcome.SKIPPED


def missed_intake(read: Reading, document: Document, page: PlanPage) -> MissedIntake | None:
    """Return the latest intake that closed before the plan first passed screening, or None."""
    submitted_at = next(
        (
            decision.at
            for decision in page.decisions
            if decision.body in SIGNERS and decision.outcome in _SUBMITTING_OUTCOMES
        ),
        None,
    )
    # National decisions that were recorded from paper did not pass through an intake here.
    if submitted_at is None or any(
        decision.paper_id for decision in page.decisions if decision.body in NATIONAL_BODIES
    ):
        return None
    screenings = (
        decision for decision in page.decisions if decision.body == DecisionBody.CENTRAL_TEAM and decision.stands
    )
    passed_at = next((decision.at for decision in screenings if decision.outcome != DecisionOutcome.RETURN), None)
    closings = select(PlanStep.done_at).where(
        PlanStep.cycle_id == document.cycle_id,
        PlanStep.element_id == "close_intake",
        or_(PlanStep.state == StepState.DONE, PlanStep.outcome == DecisionOutcome.SKIPPED),
    )
    if passed_at is not None:
        closings = closings.where(PlanStep.done_at < passed_at)
    closed_at = read.session.scalar(closings.order_by(PlanStep.done_at.desc()).limit(1))
    return MissedIntake(closed_at, submitted_at) if closed_at is not None else None


def circulars_with_recorders(read: Reading, page: PlanPage) -> list[Circular]:
    """Return the circulars that a plan received, each with the person who recorded it."""
    circulars = circulars_to(read, page.summary.instance_id)
    if not circulars:
        return []
    sent_messages = [entry for entry in _messages(read, page, "message_thrown") if entry.element_id == "tell_cabinet"]
    completions = [
        entry
        for entry in load_entries(read, ("task_completed",), {page.summary.cycle: ""})
        if entry.element_id == "circulate"
    ]

    def with_recorder(circular: Circular) -> Circular:
        """Add who completed the last `circulate` task before the circular's message was sent."""
        message = next((entry for entry in reversed(sent_messages) if entry.at <= circular.at), None)
        earlier = [
            entry
            for entry in completions
            if message and entry.instance_id == message.instance_id and entry.seq < message.seq
        ]
        return replace(circular, actor=earlier[-1].actor, capacity=earlier[-1].capacity) if earlier else circular

    return [with_recorder(circular) for circular in circulars]


def _messages(read: Reading, page: PlanPage, kind: str) -> list[HistoryEntry]:
    """Return the cycle's audit entries of one kind whose message key is the plan's key."""
    key = page.summary.plan_key
    entries = load_entries(read, (kind,), {page.summary.cycle: json.dumps(key, ensure_ascii=False)})
    return [entry for entry in entries if entry.details.get("key") == key]
