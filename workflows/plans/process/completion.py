"""Completes a task for the task page, the API and other commands, and says in advance why that would be refused.

The answers themselves are checked while the engine completes the task, by the listener in `task_validation.py`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Final

from saanphaen.engine import Actor, EngineError, Task, TaskNotActive, UnitOfWork
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.calendar.recorded_dates import ensure_recorded_time
from saanphaen.workflows.core.database.read_cache import is_reading
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import day, time_of_day
from saanphaen.workflows.core.hooks import Hook
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.notifications.kinds import MessageKind, RequestChange, TaskRemoval
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.editions.integrity import ensure_screened_edition_intact
from saanphaen.workflows.plans.editions.lifecycle import find_document, find_edition
from saanphaen.workflows.plans.editions.required_files import SIGN_SUBMISSION_STEP, SendingStep
from saanphaen.workflows.plans.editions.task_edition import editions_for_task
from saanphaen.workflows.plans.handover.newer_drafts import NewerDraftNotShown, why_not_choose, why_not_decide_on
from saanphaen.workflows.plans.handover.seal_on_send import stays_in_consultation, submission_errors
from saanphaen.workflows.plans.handover.shown_content import (
    editions_shown_by_task,
    find_changes_since_shown,
    parse_shown_editions,
)
from saanphaen.workflows.plans.review.national_review import ensure_agenda_intact
from saanphaen.workflows.plans.states import PLANS_AT_ONCE
from saanphaen.workflows.processes.rounds import is_return
from saanphaen.workflows.processes.tasks.approvers import notify_approvers
from saanphaen.workflows.processes.tasks.assignment import why_not_work_on
from saanphaen.workflows.processes.tasks.draft_merging import DraftAnswers
from saanphaen.workflows.processes.tasks.drafts import draft_authors, drop_draft, keep_removed_answers

AFTER_COMPLETION: Final = Hook[Callable[[UnitOfWork, Task, str | None], None]]("after a task of an office's process")
"""Gets a completed task and its outcome once the process has run on, if that process has approvals."""

_RESOLUTION_FORMS: Final = frozenset({"plan-committee", "plan-review-decision"})


@dataclass(frozen=True, slots=True, kw_only=True)
class Submission:
    """What a person or a program sends to complete a task.

    Attributes:
        values: The variables for the process.
        outcome: The chosen outcome, such as "approve".
        comment: The reason for the history.
        labels: The labels of the chosen outcomes, by code.
        inputs: The raw input of the task page, which returns if the task is withdrawn. It is None for other senders.
        removed_inputs: The answers whose field, option or row the form no longer has.
        shown: The token that identifies the editions of a plan that the page showed.
        chosen_edition: The number of the edition that the form submits.
    """

    values: Mapping[str, object] = field(default_factory=dict)
    outcome: str | None = None
    comment: str | None = None
    labels: Mapping[str, str] | None = None
    inputs: DraftAnswers | None = None
    removed_inputs: DraftAnswers = field(default_factory=dict)
    shown: str = ""
    chosen_edition: int | None = None


@dataclass(frozen=True, slots=True)
class Completion:
    """The result of completing a task."""

    task: Task
    is_new: bool  # False if the same submission had arrived before.
    is_reversible: bool


def why_not_complete(
    read: UnitOfWork, task: Task, actor: Actor, submission: Submission | None = None
) -> EngineError | DomainError | None:
    """Return why a person cannot complete a task now, or None. A submission must also have seen the right editions.

    It checks permission.
    """
    if refusal := why_not_work_on(read, task, actor):
        return refusal
    return next(_unseen_changes(read, task, actor, submission), None) if submission else None


def check_ahead_of_locks(uow: UnitOfWork, task: Task, submission: Submission) -> None:
    """Read the seals that a national decision needs before the country's one review is locked, because that is slow.

    It raises nothing, and leaves the refusal to `complete_task`.
    """
    with suppress(DomainError):
        ensure_screened_edition_intact(uow.session, task, submission.outcome)
        ensure_agenda_intact(uow.session, submission.values)


def complete_task(uow: UnitOfWork, task: Task, submission: Submission) -> Completion:
    """Complete a task and run its process on, or raise what `why_not_complete` returns.

    The engine itself enforces `why_not_work_on`, so only tasks with editions need the other checks here.

    Only a submission from the task page can be withdrawn, and only it includes the sender's draft. All other drafts
    stay for their authors to read.
    """
    _ensure_meeting_has_begun(uow, task, submission)
    editions = editions_for_task(uow.session, task)
    if submission.chosen_edition is not None or editions:
        with suppress(TaskNotActive):  # The engine tells a repeated submission from a late one.
            if refusal := why_not_complete(uow, uow.tasks.hold(task.id), uow.actor, submission):
                raise refusal
            ensure_screened_edition_intact(uow.session, task, submission.outcome)
    completion = _complete_with_draft(uow, task, submission)
    if len(editions) > PLANS_AT_ONCE and completion.is_new:
        # Many plans are locked only now, just before the commit, and so must be compared again.
        seen = parse_shown_editions(submission.shown)
        changed = find_changes_since_shown(
            uow.session, task, seen, chosen_edition=None, capacity=uow.actor.capacity, lock=True
        )
        if changed:
            raise changed
    return completion


def _ensure_meeting_has_begun(uow: UnitOfWork, task: Task, submission: Submission) -> None:
    """Refuse a resolution of today whose typed time has not come yet. A meeting's agenda supplies the notice's time."""
    if task.form_id not in _RESOLUTION_FORMS:
        return
    today = day_of(uow.now)
    time = time_of_day(submission.values, "meeting_time")
    if time and day(submission.values, "meeting_date") == today:
        ensure_recorded_time(today, time, uow.now, field="meeting_time")


def _complete_with_draft(uow: UnitOfWork, task: Task, submission: Submission) -> Completion:
    if submission.inputs is None:
        completed = _complete_in_engine(uow, task, submission)
        _notify_draft_authors(uow, task)
        return Completion(completed, is_new=not uow.replayed, is_reversible=False)
    with uow.reopenings.keeping(task.id, memo=submission.inputs) as journal:
        completed = _complete_in_engine(uow, task, submission)
        keep_removed_answers(uow, task.id, submission.removed_inputs)
        drop_draft(uow.session, task.id, uow.actor.id)
    return Completion(completed, is_new=not uow.replayed, is_reversible=journal.is_reversible)


def predict_refusals(
    read: UnitOfWork, task: Task, actor: Actor, submission: Submission, reason: str
) -> list[DomainError]:
    """Return all errors about a submission's editions, so that the user sees them at once and not one by one.

    `reason` is the explanation that the user has given for missing files.
    """
    changes = list(_unseen_changes(read, task, actor, submission)) if submission.shown else []
    if any(isinstance(change, NewerDraftNotShown) and change.is_choice for change in changes):
        return changes  # The user must choose the edition again, so errors about the old one do not matter.
    return [*changes, *_unmet_requirements(read, task, submission, reason)]


def is_decision(read: UnitOfWork, task: Task, *, has_outcome: bool) -> bool:
    """Return whether a task decides something, because its form has an outcome or it concerns an edition."""
    return has_outcome or bool(editions_shown_by_task(read.session, task))


def _complete_in_engine(uow: UnitOfWork, task: Task, submission: Submission) -> Task:
    completed = uow.tasks.complete(
        task.id, submission.values, outcome=submission.outcome, comment=submission.comment, words=submission.labels
    )
    if task.process_id not in SHIPPED and not uow.replayed:
        if submission.outcome == DecisionOutcome.RETURN:
            notify_approvers(uow, task, RequestChange.RETURNED)
        # A process without approvals is spared the hook's query.
        flows = uow.deployments.process(task.definition_id).flows.values()
        if (submission.outcome or any(map(is_return, flows))) and (after_completion := AFTER_COMPLETION.find()):
            after_completion(uow, completed, submission.outcome)
    return completed


def _notify_draft_authors(uow: UnitOfWork, task: Task) -> None:
    authors = sorted(draft_authors(uow.session, [task.id]) - {uow.actor.id})
    if not authors:
        return
    facts = {
        "task_id": task.id,
        "name": task.name,
        "process_id": task.process_id,
        "business_key": task.business_key,
        "group": next(iter(task.candidate_groups), ""),
        "how": TaskRemoval.WITHDRAWN,
    }
    key = f"unsent:{task.id}"
    notices = [Notice(person_id=author, kind=MessageKind.TAKEN_BACK, key=key, facts=facts) for author in authors]
    notify(uow.session, notices, now=uow.now)


def _unseen_changes(read: UnitOfWork, task: Task, actor: Actor, submission: Submission) -> Iterator[DomainError]:
    """Yield the errors about changed editions and newer drafts that the sender's page did not show."""
    if submission.inputs is None and task.process_id not in SHIPPED:
        return  # A program has no page. It completes only tasks of an office's own process, which sign nothing.
    session = read.session
    chosen = submission.chosen_edition
    decided = editions_shown_by_task(session, task)
    if not decided and chosen is None:
        return
    seen = parse_shown_editions(submission.shown)
    is_locked_now = not is_reading(session) and len(decided) <= PLANS_AT_ONCE
    changed = find_changes_since_shown(
        session, task, seen, chosen_edition=chosen, capacity=actor.capacity, lock=is_locked_now
    )
    if changed:
        yield changed
    if decided:
        newer = why_not_decide_on(session, task, decided, submission.shown, actor.capacity)
    else:
        newer = why_not_choose(session, task.business_key or "", chosen or 0, submission.shown, actor.capacity)
    if newer:
        yield newer


def _unmet_requirements(read: UnitOfWork, task: Task, submission: Submission, reason: str) -> Iterator[DomainError]:
    """Yield the errors that prevent an edition from being signed or submitted."""
    session = read.session
    is_signing = task.element_id == SIGN_SUBMISSION_STEP and submission.outcome not in {None, DecisionOutcome.RETURN}
    signed = editions_shown_by_task(session, task) if is_signing else ()
    number = signed[0].edition if signed else submission.chosen_edition
    document = find_document(session, task.business_key or "")
    if document is None or number is None:
        return
    edition = find_edition(session, document, number)
    step = SendingStep(task.process_id, task.element_id)
    if edition is not None and not stays_in_consultation(session, step, document, edition):
        yield from submission_errors(session, step, document, edition, reason=reason)
