"""Reads a plan's official letters: the covering letter of each submission, and the consultation invitations."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass
from itertools import dropwhile
from typing import TYPE_CHECKING, Final

from sqlalchemy import select

from saanphaen.workflows.core.form_values import as_day, day, mapping, text, time_of_day
from saanphaen.workflows.organization.bodies import SIGNERS, DecisionOutcome
from saanphaen.workflows.plans.editions.required_files import (
    PLAN_MEETING_STEP,
    SIGN_INVITATION_STEP,
    SIGN_SUBMISSION_STEP,
)
from saanphaen.workflows.plans.models import Consultation, Document, PlanStep
from saanphaen.workflows.plans.queries.plan import PlanPage
from saanphaen.workflows.plans.rules.registry_numbers import numbered_completions

if TYPE_CHECKING:
    from saanphaen.engine import Task, UnitOfWork

_MAX_STEPS: Final = 1_000


@dataclass(frozen=True, slots=True)
class PlanSubmission:
    """One submission. `letter` is the letter's number, and is empty if there is none or nobody signed."""

    at: dt.datetime
    letter: str


@dataclass(frozen=True, slots=True)
class InvitationDetails:
    """The details of an invitation that only the audit log has, including the meeting form's answers."""

    meeting_answers: Mapping[str, object]
    time: dt.time | None
    dated: dt.date | None  # the date of the letter, or None until it is signed
    signing_task_id: str = ""


def read_invitation_details(read: UnitOfWork, instance_id: str, *, until: str | None = None) -> InvitationDetails:
    """Return a round's last invitation from the audit log, or the one that the task `until` dealt with."""
    # The audit entries of completed tasks, newest first.
    completions = numbered_completions(read, instance_id)
    if until is not None:
        completions = list(dropwhile(lambda entry: entry.details.get("task") != until, completions))
    dated = None
    signing_task_id = ""
    for entry in completions:
        answers = mapping(entry.details.get("variables"))
        if entry.element_id == SIGN_INVITATION_STEP and answers.get("outcome") == DecisionOutcome.SIGN:
            dated = day(answers, "document_date") or as_day(entry.at)
            signing_task_id = text(entry.details, "task")
        elif entry.element_id == PLAN_MEETING_STEP.element_id:
            return InvitationDetails(answers, time_of_day(answers, "meeting_time"), dated, signing_task_id)
    return InvitationDetails({}, None, dated)


def invitation_of(read: UnitOfWork, consultation: Consultation) -> InvitationDetails:
    """Return the last invitation of a round, which is empty if the round has no process instance."""
    instance_id = consultation.process_instance_id
    return read_invitation_details(read, str(instance_id)) if instance_id else InvitationDetails({}, None, None)


def find_invitation_signing_task(read: UnitOfWork, document: Document, round_: int | None) -> Task | None:
    """Return the task that issued a round's invitation, or None. Without `round_`, use the last invitation."""
    invited = select(Consultation).where(
        Consultation.document_id == document.id, Consultation.meeting_date.is_not(None), Consultation.paper_id.is_(None)
    )
    rounds = read.session.scalars(invited.limit(_MAX_STEPS))
    instance_ids = {
        str(consultation.process_instance_id) for consultation in rounds if round_ in {None, consultation.round}
    }
    signing_tasks = select(PlanStep.task_id).where(
        PlanStep.document_id == document.id, PlanStep.element_id == SIGN_INVITATION_STEP
    )
    signing_tasks = signing_tasks.where(PlanStep.outcome.in_((DecisionOutcome.SIGN, DecisionOutcome.SKIPPED))).order_by(
        PlanStep.id.desc()
    )
    tasks = (read.tasks.get(task_id) for task_id in read.session.scalars(signing_tasks.limit(_MAX_STEPS)).all())
    return next((task for task in tasks if task.instance_id in instance_ids), None)


def list_plan_submissions(read: UnitOfWork, page: PlanPage) -> tuple[PlanSubmission, ...]:
    """Return a plan's submissions, oldest first. If there are several, letter numbers come from the audit log."""
    if page.submitted_at is None:
        return ()
    signatures = [
        decision
        for decision in page.decisions
        if decision.body in SIGNERS and decision.outcome in (DecisionOutcome.SIGN, DecisionOutcome.SKIPPED)
    ]
    if len(signatures) <= 1 or page.summary.instance_id is None:
        return (PlanSubmission(page.submitted_at, page.submission_number or ""),)
    completions = numbered_completions(read, page.summary.instance_id)
    signing_entries = [entry for entry in completions if entry.element_id == SIGN_SUBMISSION_STEP]

    def letter_number_at(at: dt.datetime) -> str:
        answers = next((entry.details.get("variables") for entry in signing_entries if entry.at <= at), None)
        return text(mapping(answers), "document_number")

    return tuple(
        PlanSubmission(decision.at, letter_number_at(decision.at) if decision.outcome == DecisionOutcome.SIGN else "")
        for decision in signatures
    )


def letter_number_of_task(read: UnitOfWork, task: Task) -> str:
    """Return the letter number that was entered in a completed task, or an empty string."""
    completions = numbered_completions(read, task.instance_id)
    answers = next(
        (entry.details.get("variables") for entry in completions if entry.details.get("task") == task.id), None
    )
    return text(mapping(answers), "document_number")


def submission_letters(read: UnitOfWork, document: Document) -> list[tuple[str, dt.date]]:
    """Return the number and date of each letter that submitted a plan, the latest first."""
    if document.process_instance_id is None:
        return []
    completions = numbered_completions(read, str(document.process_instance_id))
    signings = (
        (mapping(entry.details.get("variables")), entry.at)
        for entry in completions
        if entry.element_id == SIGN_SUBMISSION_STEP
    )
    return [
        (text(answers, "document_number"), day(answers, "document_date") or as_day(at))
        for answers, at in signings
        if answers.get("outcome") != DecisionOutcome.RETURN
    ]
