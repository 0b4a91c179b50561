"""Builds a plan's history from its completed steps, decisions, editions and rescheduled deadlines.

A "sending" passes an edition to the next step, and a submission is the signed letter to the national level. A circular
is the letter that announces the Cabinet's decision. A custom step is one that an office added to the process, and
`checks` holds the results of such steps.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from flask_babel import gettext as _

from saanphaen.web.core.text import labels
from saanphaen.web.core.text.formatting import long_date, short_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.editions.required_files import SIGNING_STEP_IDS
from saanphaen.workflows.plans.queries import DueView, PlanPage, PlanSubmission, SkippedDecisionView, StepView
from saanphaen.workflows.plans.queries.registers import SendingView
from saanphaen.workflows.plans.queries.rejection_answers import ANSWER_STEP_IDS
from saanphaen.workflows.plans.queries.review.circulars import Circular
from saanphaen.workflows.plans.queries.review.custom_step_results import CustomStepResult
from saanphaen.workflows.plans.states import DecisionSubject, StepState


@dataclass(frozen=True, slots=True)
class PlanEvent:
    """One event in a plan's history. Fields that do not apply are empty."""

    at: dt.datetime
    icon: str
    text: str
    actor: str = ""
    # The position in which the actor worked.
    capacity: str = ""
    on_behalf_of: str = ""  # The colleague for whom the actor was substituting.
    outcome: str = ""
    outcome_label: str = ""  # The label of the outcome, if a body chose it.
    remarks: Sequence[str] = ()
    correction: str = ""  # The reason why this record replaces an earlier version.
    is_replaced: bool = False
    comment: str = ""
    edition: int | None = None
    hash: str = ""
    missing_file_names: str = ""  # The names of the required files that a submission lacked.
    late_days: int = 0
    arrived_overdue: bool = False  # If true, `late_days` counts from the task's arrival.
    skipped_step: SkippedDecisionView | None = None  # Set if the step was skipped, so that nobody decided.
    is_major: bool = False  # True for a major event: a decision, submission or publication.
    paper_id: int | None = None  # Set for a paper record, which `actor` entered at the time `at`.
    task_id: str | None = None  # The task whose correction notes belong to the event.

    @property
    def alike(self) -> str:
        """The key by which repeated events are grouped.

        It is empty for events that are shown separately, such as decisions, comments and submissions.
        """
        is_distinct = (
            self.is_major or self.outcome or self.comment or self.edition or self.on_behalf_of or self.paper_id
        )
        return "" if is_distinct else self.text


def build_plan_history(
    page: PlanPage,
    calendar: Sequence[DueView],
    submissions: Sequence[PlanSubmission],
    circulars: Sequence[Circular],
    answers: Mapping[str, tuple[str, str]],
    *,
    substitutions: Mapping[str, str],
    checks: Sequence[CustomStepResult],
    instance_events: Sequence[PlanEvent],
) -> list[PlanEvent]:
    """Return a plan's events, newest first. `answers` holds the outcome label and reason by task ID."""
    decision_events = [*_circular_events(page, circulars), *_decision_events(page), *_skipped_step_events(page)]
    submission_events = _submission_events(page, submissions)
    step_events = [*_completed_step_events(page, page.steps, answers, checks), *instance_events, *_repair_events(page)]
    events = [
        *decision_events,
        *_cluster_input_events(page),
        *step_events,
        *_edition_events(page),
        *submission_events,
        *_rescheduling_events(calendar),
    ]
    absent_colleagues = {
        (step.done_at, step.actor): substitutions[step.task_id] for step in page.steps if step.task_id in substitutions
    }
    events = [
        replace(event, on_behalf_of=absent_colleagues[key])
        if (key := (event.at, event.actor)) in absent_colleagues
        else event
        for event in events
    ]
    # One request enters several paper records at the same moment, each in chronological order.
    paper_events = [event for event in events if event.paper_id]
    online_events = [event for event in events if not event.paper_id]
    events = [*reversed(paper_events), *online_events]
    return sorted(events, key=lambda event: (event.at, event.paper_id or 0), reverse=True)


def events_between_decisions(
    page: PlanPage, circulars: Sequence[Circular], answers: Mapping[str, tuple[str, str]]
) -> list[PlanEvent]:
    """Return the unit's answers to rejections and postponements, and the circulars, oldest first."""
    answering = [step for step in page.steps if step.element_id in ANSWER_STEP_IDS]
    return sorted(
        [*_completed_step_events(page, answering, answers), *_circular_events(page, circulars)],
        key=lambda event: event.at,
    )


def _decision_events(page: PlanPage) -> Iterator[PlanEvent]:
    task_ids = {(step.done_at, step.actor): step.task_id for step in page.steps}
    for decision in page.decisions:
        if decision.is_receipt:
            text = _("The system has recorded the receipt of the letter that the plan is not revised")
            yield PlanEvent(at=decision.at, icon="check-lg", text=str(text))
            continue
        body = labels.label(labels.BODIES, decision.body)
        text = _("%(body)s: whether to revise", body=body) if decision.subject == DecisionSubject.REVIEW else body
        if decision.meeting_date and not decision.meeting_no:
            text = f"{text} · {short_date(decision.meeting_date)}"
        elif decision.meeting_no:
            day = f" {short_date(decision.meeting_date)}" if decision.meeting_date else ""
            text = _("%(body)s, meeting %(number)s", body=text, number=f"{decision.meeting_no}{day}".strip())
        yield PlanEvent(
            at=decision.at,
            icon="check-circle-fill" if decision.consents else "exclamation-triangle",
            text=str(text),
            actor=decision.actor,
            capacity=decision.capacity,
            outcome=decision.outcome,
            outcome_label=labels.decision_word(decision),
            remarks=decision.remarks,
            correction=decision.correction,
            is_replaced=decision.is_replaced,
            comment=decision.comment,
            edition=decision.edition,
            hash=decision.hash or "",
            skipped_step=decision.skipped_step,
            paper_id=decision.paper_id,
            task_id=decision.task_id or task_ids.get((decision.at, decision.actor)),
            is_major=True,
        )


def _circular_events(page: PlanPage, circulars: Iterable[Circular]) -> Iterator[PlanEvent]:
    if any(stage.paper for stage in page.stages if stage.code == "review"):
        return  # Decisions recorded from paper already cite the letter.
    for circular in circulars:
        text = _("Cabinet's resolution was announced by circular %(number)s", number=circular.number)
        if circular.outcome == DecisionOutcome.SKIPPED:
            text = _("Circular %(number)s was sent without a resolution of cabinet", number=circular.number)
        yield PlanEvent(
            at=circular.at, icon="send", text=str(text), actor=circular.actor, capacity=circular.capacity, is_major=True
        )


def _cluster_input_events(page: PlanPage) -> Iterator[PlanEvent]:
    """Yield the closing of a cluster's intake, naming any missing provinces, and each input received."""
    is_from_paper = any(stage.paper for stage in page.stages if stage.code == "cluster_inputs")
    if page.inputs_closed_at is not None and not is_from_paper:
        members = [member for member in page.inputs if not member.joined_after_closing]
        received_provinces = {member.province for member in members if member.received_at and not member.after_closing}
        missing_names = dict.fromkeys(
            _("Province %(name)s", name=translated(member.name))
            for member in members
            if member.province not in received_provinces
        )
        text = _("The intake was closed with the input of all provinces")
        if missing_names:
            text = _("The intake was closed without the input of %(names)s", names=", ".join(missing_names))
        yield PlanEvent(at=page.inputs_closed_at, icon="check-lg", text=str(text), is_major=True)
    for member in page.inputs:
        if member.received_at is not None:
            text = _("Input received from %(name)s province", name=translated(member.name))
            late = f" · {_('after the cut-off date')}" if member.late else ""
            if member.in_time_but_closed:
                late = f" · {labels.IN_TIME_BUT_CLOSED}"
            yield PlanEvent(
                at=member.received_at,
                icon="clock" if late else "check-lg",
                text=f"{text}{late}",
                paper_id=member.paper_id,
            )


def _skipped_step_events(page: PlanPage) -> Iterator[PlanEvent]:
    """Yield the skipped steps that are not already listed as decisions on the plan."""
    already_listed = {decision.skipped_step for decision in page.decisions}
    for skip in page.skips:
        if skip not in already_listed:
            yield PlanEvent(
                at=skip.at,
                icon="exclamation-triangle",
                text=translated(skip.name),
                outcome=DecisionOutcome.SKIPPED,
                comment=skip.reason,
                skipped_step=skip,
                is_major=True,
            )


def _completed_step_events(
    page: PlanPage,
    steps: Sequence[StepView],
    answers: Mapping[str, tuple[str, str]],
    checks: Sequence[CustomStepResult] = (),
) -> Iterator[PlanEvent]:
    # A decision step is completed in the transaction that records the decision. List only the decision.
    decision_keys = {(decision.at, decision.actor, decision.paper_id) for decision in page.decisions}
    sendings = {(sending.at, sending.actor, sending.element_id): sending for sending in page.sendings}
    checks_by_task = {check.task_id: check for check in checks}
    for step in steps:
        if (
            step.state != StepState.DONE
            or step.done_at is None
            or (step.done_at, step.actor, step.paper_id) in decision_keys
        ):
            continue
        sending = sendings.get((step.done_at, step.actor or "", step.element_id))
        outcome_label, reason = answers.get(step.task_id, ("", ""))
        event = PlanEvent(
            at=step.done_at,
            icon="check-lg" if sending is None else "send",
            text=translated(step.name),
            actor=step.actor or "",
            capacity=step.capacity or "",
            # The name of a signing step already says that it was signed.
            outcome="" if step.outcome in {None, DecisionOutcome.SIGN} else str(step.outcome),
            late_days=step.working_days_late,
            arrived_overdue=step.came_late,
            outcome_label=outcome_label,
            comment=sending.reason if sending is not None else reason,
            edition=sending.edition if sending is not None else None,
            hash=sending.hash if sending is not None else "",
            missing_file_names=_missing_file_names(page, sending),
            paper_id=step.paper_id if step.actor else None,
            task_id=step.task_id if step.actor else None,
        )
        yield _with_custom_step_result(event, checks_by_task[step.task_id]) if step.task_id in checks_by_task else event


def _with_custom_step_result(event: PlanEvent, check: CustomStepResult) -> PlanEvent:
    """Add a custom step's result and edition to its event. With an outcome, it is shown like a decision."""
    event_with_result = replace(
        event, outcome_label=check.word, comment=check.comment, edition=check.edition, hash=check.hash
    )
    if check.is_return:
        return replace(event_with_result, icon="exclamation-triangle", outcome=DecisionOutcome.RETURN, is_major=True)
    return replace(event_with_result, is_major=bool(check.outcome))


def _repair_events(page: PlanPage) -> Iterator[PlanEvent]:
    for sending in page.sendings:
        if not sending.element_id:
            yield PlanEvent(
                at=sending.at,
                icon="send",
                text=str(_("An administrator put another edition before the body that decides")),
                actor=sending.actor,
                capacity=sending.capacity,
                comment=sending.reason,
                edition=sending.edition,
                hash=sending.hash,
            )


def _missing_file_names(page: PlanPage, sending: SendingView | None) -> str:
    return labels.file_roles(sending.missing, page.summary.level) if sending is not None else ""


def _edition_events(page: PlanPage) -> Iterator[PlanEvent]:
    for edition in page.editions:
        yield PlanEvent(
            at=edition.created_at,
            icon="file-earmark-text",
            text=str(_("Edition %(number)s started", number=edition.number)),
            actor=edition.created_by,
            capacity=edition.capacity,
            comment=edition.note,
        )


def _submission_events(page: PlanPage, submissions: Sequence[PlanSubmission]) -> Iterator[PlanEvent]:
    for submission in submissions:
        text = _("Handed in, letter %(number)s", number=submission.letter) if submission.letter else _("Handed in")
        missing_names = next(
            (_missing_file_names(page, sending) for sending in page.sendings if sending.at == submission.at), ""
        )
        paper_id = next(
            (
                step.paper_id
                for step in reversed(page.steps)
                if step.element_id in SIGNING_STEP_IDS and step.done_at == submission.at
            ),
            None,
        )
        yield PlanEvent(
            at=submission.at,
            icon="send",
            text=str(text),
            missing_file_names=missing_names,
            is_major=True,
            paper_id=paper_id,
        )


def _rescheduling_events(calendar: Iterable[DueView]) -> Iterator[PlanEvent]:
    for due in calendar:
        for change in due.reschedulings:
            text = _(
                "“%(step)s” is due on %(new)s instead of %(old)s",
                step=translated(due.name),
                new=long_date(change.new_due),
                old=long_date(change.old_due),
            )
            yield PlanEvent(
                at=change.at,
                icon="calendar-event",
                text=str(text),
                actor=change.actor,
                capacity=change.capacity,
                comment=f"{change.reason} ({change.order_ref})",
            )
