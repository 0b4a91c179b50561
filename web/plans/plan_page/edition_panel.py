"""Builds the panel above a decision form, with the edition's files and the warnings about them.

An edition is a numbered version of a plan. A "sending" is the record of its submission to the next step: from the
planners to the unit's committee, and then to the signer. A step can be skipped by an administrator, which is recorded
as a decision with the outcome `SKIPPED`. A custom step is one that an office added to the process.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Final

from saanphaen.engine import Task
from saanphaen.workflows.organization.bodies import SIGNERS, DecisionBody, DecisionOutcome
from saanphaen.workflows.plans.consultation.consultations import ACCEPTING_DISPOSITIONS
from saanphaen.workflows.plans.consultation.unamended_drafts import editions_with_same_draft
from saanphaen.workflows.plans.editions.required_files import COMMITTEE_STEP, SIGN_SUBMISSION_STEP, UNIT_DECISION_STEPS
from saanphaen.workflows.plans.queries import PlanPage
from saanphaen.workflows.plans.queries.notice_period import MeetingNotice
from saanphaen.workflows.plans.queries.registers import DecisionView, EditionView, SendingView, latest_valid_decision
from saanphaen.workflows.plans.queries.rounds import ConsultationView
from saanphaen.workflows.plans.states import NATIONAL_BODIES, DecisionSubject, Sector, uninvited

_COMMITTEES: Final = frozenset({DecisionBody.PROVINCE_COMMITTEE, DecisionBody.CLUSTER_COMMITTEE})


@dataclass(frozen=True, slots=True)
class EditionPanel:
    """The edition that a task decides on. For an ended task, the facts are as of its end."""

    number: int
    edition: EditionView | None  # None if the user may not read the edition.
    other_editions: tuple[EditionView, ...]
    explained_submissions: tuple[SendingView, ...]
    """The submissions that explain why files were missing, or why the committee's edition was replaced."""
    resolution: DecisionView | None
    """The committee's last resolution, if it is on another edition or was bypassed by skipping the committee."""
    committee_skip: DecisionView | None
    """The record that the committee was skipped, on this edition or on the last one that reached it."""
    unchanged_submission: SendingView | None
    """The submission that brought identical files to a custom step again."""
    unapplied_opinion_count: int
    """The number of opinions accepted in consultations on the same draft that this edition still has."""
    unconsulted_sectors: dict[int, list[Sector]]
    """The sectors that were not consulted, by round. Only the signer of the submission sees them."""
    signature_skip: DecisionView | None
    """The record that the edition's signature was skipped."""
    correction_request: tuple[str, dt.date | None] | None
    """The body that returned the plan, and the deadline if it set one."""
    submitted_at: dt.datetime | None
    """When the edition last left the unit, with a signature or with a skipped one."""
    ended_at: dt.datetime | None
    has_later_decision: bool
    """Whether a decision was made on the edition after the task ended."""


def build_edition_panel(page: PlanPage, task: Task, number: int) -> EditionPanel:
    """Build the panel for an edition from the facts that were known while the task was open."""
    ended_at = task.ended_at

    def was_known(moment: dt.datetime) -> bool:
        return ended_at is None or moment <= ended_at

    decisions = [
        decision for decision in page.decisions if decision.edition and decision.stands and was_known(decision.at)
    ]
    edition_decisions = [decision for decision in decisions if decision.edition == number]
    sendings = [sending for sending in page.sendings if sending.edition == number and was_known(sending.at)]
    edition = next((candidate for candidate in page.editions if candidate.number == number), None)
    signs_submission = task.element_id == SIGN_SUBMISSION_STEP
    is_outside_plan = task.business_key != page.summary.plan_key  # as a task of the national review is
    resolution: DecisionView | None = None
    committee_skip: DecisionView | None = None
    if signs_submission or is_outside_plan:  # The edition leaves the unit.
        committee_skip = _latest_committee_skip(decisions, number)
        resolution = _unfollowed_resolution(decisions, number, is_committee_skipped=committee_skip is not None)
    is_complete_for_signing = signs_submission and ended_at is None and edition is not None and not edition.missing
    explained = _explained_sendings(sendings, has_resolution=resolution is not None)
    if is_complete_for_signing:  # The files that the committee lacked have been added since.
        explained = [sending for sending in explained if sending.element_id != COMMITTEE_STEP]
    return EditionPanel(
        number=number,
        edition=edition,
        other_editions=tuple(other_edition for other_edition in page.editions if other_edition.number != number),
        explained_submissions=tuple(explained) if edition is not None else (),
        resolution=resolution,
        committee_skip=committee_skip,
        unchanged_submission=_unchanged_sending(page, task) if edition is not None else None,
        unapplied_opinion_count=_count_unapplied_opinions(page, task, number),
        unconsulted_sectors=find_unconsulted_sectors(page.consultations, number) if signs_submission else {},
        signature_skip=_signature_skip(edition_decisions) if is_outside_plan and not signs_submission else None,
        correction_request=_returning_body_and_deadline(page, task, decisions),
        submitted_at=_last_submitted_at(edition_decisions),
        ended_at=ended_at,
        has_later_decision=any(
            decision.edition == number and not was_known(decision.at) for decision in page.decisions
        ),
    )


def _unfollowed_resolution(
    decisions: Sequence[DecisionView], number: int, *, is_committee_skipped: bool
) -> DecisionView | None:
    """Return the committee's last resolution if it is on another edition, or is a refusal that a skip bypassed."""
    resolution = last_unskipped_resolution(decisions)
    if resolution is None:
        return None
    is_bypassed = is_committee_skipped and not resolution.consents
    return resolution if resolution.edition != number or is_bypassed else None


def _explained_sendings(sendings: Sequence[SendingView], *, has_resolution: bool) -> list[SendingView]:
    """Return the sendings of the last pass that lacked files, or that give a reason for departing from a resolution."""
    last_pass = _sendings_of_last_pass(sendings)
    return [sending for sending in last_pass if sending.missing or (has_resolution and sending.reason)]


def _signature_skip(edition_decisions: Sequence[DecisionView]) -> DecisionView | None:
    latest = latest_valid_decision(edition_decisions, SIGNERS)
    return latest if latest is not None and latest.outcome == DecisionOutcome.SKIPPED else None


def _last_submitted_at(edition_decisions: Sequence[DecisionView]) -> dt.datetime | None:
    for decision in reversed(edition_decisions):
        if decision.body in SIGNERS and decision.outcome in (DecisionOutcome.SIGN, DecisionOutcome.SKIPPED):
            return decision.at
    return None


def sendings_with_missing_files(sendings: Sequence[SendingView], number: int) -> list[SendingView]:
    """Return the submissions that lacked required files in an edition's last pass towards signing."""
    edition_sendings = [sending for sending in sendings if sending.edition == number]
    return [sending for sending in _sendings_of_last_pass(edition_sendings) if sending.missing]


def short_notices(consultations: Sequence[ConsultationView], number: int) -> list[MeetingNotice]:
    """Return the meeting notices that were too short, in consultations up to an edition."""
    rounds = (consultation for consultation in consultations if (consultation.edition or 0) <= number)
    return [
        consultation.notice
        for consultation in rounds
        if consultation.notice is not None and consultation.notice.is_short
    ]


def find_unconsulted_sectors(consultations: Sequence[ConsultationView], number: int) -> dict[int, list[Sector]]:
    """Return the sectors that were neither invited nor present, for each round up to an edition."""
    rounds = (
        consultation for consultation in consultations if (consultation.edition or 0) <= number and consultation.sectors
    )
    sectors_by_round = {consultation.round: {count.sector for count in consultation.sectors} for consultation in rounds}
    return {
        round_number: missing for round_number, sectors in sectors_by_round.items() if (missing := uninvited(sectors))
    }


def was_signature_skipped(decisions: Sequence[DecisionView], number: int) -> bool:
    """Return whether the signature of an edition was skipped.

    In that case, no signer has recorded which required files the edition lacks.
    """
    last_decision = latest_valid_decision([decision for decision in decisions if decision.edition == number], SIGNERS)
    return last_decision is not None and last_decision.outcome == DecisionOutcome.SKIPPED


def edition_sent_without_resolution(page: PlanPage) -> int | None:
    """Return the number of the last submitted edition if the unit's committee has not approved it."""
    valid_decisions = [
        decision
        for decision in page.decisions
        if decision.edition and decision.stands and decision.subject != DecisionSubject.REVIEW
    ]
    signatures = [
        decision
        for decision in valid_decisions
        if decision.body in SIGNERS and decision.outcome in (DecisionOutcome.SIGN, DecisionOutcome.SKIPPED)
    ]
    if not signatures:
        return None
    resolutions = [
        decision
        for decision in valid_decisions
        if decision.body in _COMMITTEES and decision.edition == signatures[-1].edition
    ]
    is_resolved = resolutions and resolutions[-1].consents and resolutions[-1].outcome != DecisionOutcome.SKIPPED
    return None if is_resolved else signatures[-1].edition


def last_resolution(page: PlanPage) -> DecisionView | None:
    """Return the last decision of the unit's committee on any edition."""
    return latest_valid_decision(
        [decision for decision in page.decisions if decision.edition and decision.subject != DecisionSubject.REVIEW],
        _COMMITTEES,
    )


def last_unskipped_resolution(decisions: Sequence[DecisionView]) -> DecisionView | None:
    """Return the last decision that the unit's committee itself made on an edition, ignoring skips."""
    return latest_valid_decision(
        [decision for decision in decisions if decision.edition and decision.outcome != DecisionOutcome.SKIPPED],
        _COMMITTEES,
    )


def committee_skipped(decisions: Sequence[DecisionView], edition: int | None) -> DecisionView | None:
    """Return the record that the committee's resolution on an edition was skipped, if it was."""
    last_decision = latest_valid_decision(
        [decision for decision in decisions if decision.edition and decision.edition == edition], _COMMITTEES
    )
    return last_decision if last_decision is not None and last_decision.outcome == DecisionOutcome.SKIPPED else None


def _latest_committee_skip(decisions: Sequence[DecisionView], number: int) -> DecisionView | None:
    """Return the skip record, if any, of the last edition up to `number` that reached the committee."""
    edition_numbers = [
        decision.edition
        for decision in decisions
        if decision.body in _COMMITTEES and decision.edition and decision.edition <= number
    ]
    return committee_skipped(decisions, max(edition_numbers, default=None))


def _returning_body_and_deadline(
    page: PlanPage, task: Task, decisions: list[DecisionView]
) -> tuple[str, dt.date | None] | None:
    """Return the national body that returned the plan, and the deadline if it set one.

    The result is None except for open tasks of the plan's own unit.
    """
    last_decision = (
        latest_valid_decision(decisions, NATIONAL_BODIES)
        if task.business_key == page.summary.plan_key and not task.ended_at
        else None
    )
    if last_decision is None or last_decision.outcome != DecisionOutcome.RETURN:
        return None
    return last_decision.body, last_decision.fix_by


def _unchanged_sending(page: PlanPage, task: Task) -> SendingView | None:
    """Return the submission that brought a custom step the same files as before, if any.

    The steps of deciding bodies are excluded because they have their own dossier.
    """
    if task.element_id in UNIT_DECISION_STEPS or task.business_key != page.summary.plan_key:
        return None
    step_visits = (
        step for step in page.steps if (step.process_id, step.element_id) == (task.process_id, task.element_id)
    )
    earlier_completions = [
        step.done_at
        for step in step_visits
        if step.task_id != task.id and step.done_at and step.done_at <= task.created_at
    ]
    sendings = [
        sending
        for sending in page.sendings
        if sending.element_id != SIGN_SUBMISSION_STEP and sending.at <= task.created_at
    ]
    sendings = _sendings_by_planners(sendings)
    if not earlier_completions or not sendings[1:] or sendings[-1].at < earlier_completions[-1]:
        return None
    return sendings[-1] if sendings[-1].hash == sendings[-2].hash else None


def _count_unapplied_opinions(page: PlanPage, task: Task, number: int) -> int:
    """Count the opinions that were accepted in closed rounds on the draft that an edition still has.

    The result is 0 except for tasks of the plan's own unit.
    """
    if task.business_key != page.summary.plan_key or not any(round_.closed_at for round_ in page.rounds):
        return 0
    closed = (
        consultation
        for consultation in page.consultations
        if consultation.closed_at is not None and consultation.closed_at <= task.created_at
    )
    same_draft_editions = editions_with_same_draft(
        number, ((edition.number, file) for edition in page.editions for file in edition.files)
    )
    return sum(
        consultation.answers.get(answer_kind, 0)
        for consultation in closed
        if consultation.edition in same_draft_editions
        for answer_kind in ACCEPTING_DISPOSITIONS
    )


def _sendings_of_last_pass(sendings: Sequence[SendingView]) -> list[SendingView]:
    """Return the submissions of an edition's last pass from its planners to the signer."""
    by_writers = _sendings_by_planners(sendings)
    start = next((index for index, sending in enumerate(sendings) if by_writers and sending is by_writers[-1]), 0)
    last_pass = list(sendings[start:])
    if (
        last_pass[1:]
        and last_pass[-1].missing
        and (last_pass[-1].missing, last_pass[-1].reason) == (last_pass[-2].missing, last_pass[-2].reason)
    ):
        return last_pass[:-1]  # The signature only repeats the reason, so name the person who gave it.
    if last_pass[1:] and last_pass[-2].missing:  # Do not quote the office's reason as part of the signer's own comment.
        last_pass[-1] = replace(last_pass[-1], reason=last_pass[-1].reason.removeprefix(f"{last_pass[-2].reason}\n"))
    return last_pass


def _sendings_by_planners(sendings: Sequence[SendingView]) -> list[SendingView]:
    """Return the submissions other than signatures and the secretary's explanations.

    Those at the committee step are kept if there are no others, because only its committee submits an action plan.
    """
    unsigned = [sending for sending in sendings if sending.element_id != SIGN_SUBMISSION_STEP]
    return [sending for sending in unsigned if sending.element_id != COMMITTEE_STEP] or unsigned
