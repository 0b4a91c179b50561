"""The "check your answers" page: when a task needs it, and what it shows.

The completion is tried in a transaction to learn its effects on other people's work. If the user must confirm first,
the transaction is rolled back. The confirmation carries a fingerprint of the effects that the page showed.
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace

from flask import render_template
from flask.typing import ResponseReturnValue

from saanphaen.engine import Task, TaskNotActive, UnitOfWork
from saanphaen.web.core.composition import Reading, present_user, reading, transact
from saanphaen.web.core.forms.confirm_effects import ConfirmationNeeded, confirmed_fingerprint, told_effects
from saanphaen.web.core.forms.confirm_questions import Questions
from saanphaen.web.core.task_forms.checks import SURE
from saanphaen.web.processes.tasks.completion.draft_actions import (
    carried_inputs,
    rebuild_page,
    save_input,
)
from saanphaen.web.processes.tasks.completion.submitted_form import SubmittedForm
from saanphaen.web.processes.tasks.page import TaskPageView
from saanphaen.web.processes.tasks.page_sections.answers import describe_form_answers
from saanphaen.web.processes.tasks.submission import TaskSubmission
from saanphaen.workflows.deadlines.conversation.return_requests import is_asked_back
from saanphaen.workflows.plans.process.action_preview import Effects, SideEffectKind, collect_side_effects
from saanphaen.workflows.plans.process.completion import Completion, check_ahead_of_locks, complete_task
from saanphaen.workflows.plans.process.irreversible_steps import is_irreversible, opens_work_for_others
from saanphaen.workflows.plans.process.prepared_content import content_prepared
from saanphaen.workflows.processes.claiming import claim_for_work
from saanphaen.workflows.processes.tasks.approvals import RETURN


def complete_if_confirmed(submitted: SubmittedForm) -> tuple[Completion, Effects]:
    """Claim and complete a task in one transaction, and return the result with its effects on other people's work.

    Raises:
        ConfirmationNeeded: The user has not confirmed, or the effects have changed since. Nothing was saved.
    """
    task = submitted.task
    sent = TaskSubmission()
    submission = submitted.to_submission()

    def attempt(uow: UnitOfWork) -> tuple[Completion, Effects]:
        uow.prepare_reads()
        check_ahead_of_locks(uow, task, submission)
        if task.assignee != uow.actor.id and sent.is_from_page:
            with suppress(TaskNotActive):  # Completing the task tells a repeated submission from a late one.
                claim_for_work(uow, task.id)
        # The request may have arrived after the page was opened, and the confirmation page shows it.
        is_decision = sent.is_from_page and submission.outcome not in {None, RETURN}
        ignores_request = is_decision and is_asked_back(uow, task)
        first_event_index = len(uow.happened)
        completion = complete_task(uow, task, submission)
        if not completion.is_new:
            return completion, Effects()
        effects = collect_side_effects(uow, first_event_index=first_event_index)
        effects = replace(effects, can_be_withdrawn=completion.is_reversible)
        must_confirm = ignores_request or _needs_confirmation(uow, task, submission.outcome, effects)
        if (must_confirm and effects.fingerprint != confirmed_fingerprint()) or submitted.questions.are_open:
            raise ConfirmationNeeded(effects)
        return completion, effects

    # The key makes a submission take effect once, however often it arrives.
    key = f"complete:{task.id}:{present_user().person_id}:{sent.once}" if sent.once else None
    with content_prepared(reading, task, submission):
        return transact(attempt, idempotency_key=key)


def ask_for_confirmation(submitted: SubmittedForm, effects: Effects) -> ResponseReturnValue:
    """Save the form as the draft, and show the page on which the user checks it."""
    version = save_input(submitted)
    with reading() as read:
        page = rebuild_page(read, submitted.task.id, submitted.bound, version)
        return _render(read, page, effects, submitted.questions), 422 if submitted.questions.are_open else 200


def _needs_confirmation(uow: UnitOfWork, task: Task, outcome: str | None, effects: Effects) -> bool:
    sent = TaskSubmission()
    is_confirmed_by_reason = sent.is_from_reason_page and outcome == RETURN
    if confirmed_fingerprint() is not None or (
        sent.is_from_page and is_irreversible(task, outcome) and not is_confirmed_by_reason
    ):
        return True
    is_far_reaching = not effects.can_be_withdrawn or SideEffectKind.LATER in effects.counts
    return bool(effects.found) and (is_far_reaching or opens_work_for_others(uow))


def _render(read: Reading, page: TaskPageView, effects: Effects, questions: Questions) -> str:
    """Render the page. It carries the submission unchanged, including the token of the edition that was shown."""
    form = page.form
    outcome = str(form.outcome.value) if form and form.outcome else None
    return render_template(
        "tasks/confirm.html",
        page=page,
        task=page.task,
        now=read.now,
        answers=describe_form_answers(form) if form else None,
        questions=questions.texts,
        shown=told_effects(read, effects),
        is_final=bool(effects.found) or is_irreversible(page.task, outcome),
        # `SURE` is the field with which the user confirms the questions about unusual answers.
        sent=carried_inputs(page, {SURE: questions.fingerprint}),
    )
