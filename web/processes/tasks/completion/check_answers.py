"""The "check your answers" page: when a task needs it, and what it shows.

The completion is tried in a transaction to learn its effects on other people's work. If the user must confirm first,
the transaction is rolled back. The confirmation carries a hash (`mark`) of the effects that the page showed.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, replace

from flask import render_template

from engine import Task, TaskNotActive, UnitOfWork
from web.core.composition import Reading, transact
from web.core.forms.confirm_effects import ConfirmationNeeded, confirmed_mark, sent_again, told_effects
from web.core.forms.confirm_questions import Questions
from web.core.task_forms.checks import SURE
from web.processes.tasks.form_drafts.store import DraftAnswers
from web.processes.tasks.page import TaskPageView
from web.processes.tasks.page_sections.answers import describe_form_answers
from web.processes.tasks.submission import TaskSubmission
from workflows.plans.process.action_preview import Effects, SideEffectKind, collect_side_effects
from workflows.plans.process.irreversible_steps import is_irreversible, opens_work_for_others
from workflows.processes.claiming import claim_for_work


@dataclass(frozen=True, slots=True)
class Completion:
    """The result of completing a task."""

    task: Task
    is_new: bool  # False if the same submission had arrived before
    effects: Effects


def complete_if_confirmed(
    task: Task,
    outcome: str | None,
    questions: Questions,
    complete_task: Callable[[UnitOfWork], Task],
    key: str | None,
    *,
    typed: DraftAnswers,
) -> Completion:
    """Claim and complete a task in one transaction, which is rolled back if the user has to confirm first.

    Args:
        task: The task as it was read.
        outcome: The chosen outcome.
        questions: The questions about the answers.
        complete_task: Completes the task.
        key: The idempotency key.
        typed: The form's inputs, with which the task starts if it is reopened.

    Raises:
        ConfirmationNeeded: The user has not confirmed, or the consequences have changed since the confirmation page.
    """
    confirmed = confirmed_mark()
    from_page = TaskSubmission().is_from_page
    must_ask = confirmed is not None or (from_page and is_irreversible(task, outcome))

    def attempt(uow: UnitOfWork) -> Completion:
        uow.prepare_reads()
        if task.assignee != uow.actor.id and from_page:
            with suppress(TaskNotActive):  # Completing the task distinguishes a repeat from a late submission.
                claim_for_work(uow, task.id)
        first_entry_index = len(uow.happened)
        with uow.reopenings.keeping(task.id, memo=typed) as journal:
            completed_task = complete_task(uow)
        # No audit entry was written, so this submission repeats an earlier one.
        if not uow.happened:
            return Completion(completed_task, is_new=False, effects=Effects())
        effects = collect_side_effects(uow, first_event_index=first_entry_index)
        effects = replace(effects, can_be_taken_back=journal.is_reversible)
        is_far_reaching = not effects.can_be_taken_back or SideEffectKind.LATER in effects.counts
        needs_confirmation = must_ask or (effects.found and (is_far_reaching or opens_work_for_others(uow)))
        if questions.are_open or (needs_confirmation and effects.mark != confirmed):
            raise ConfirmationNeeded(effects)
        return Completion(completed_task, is_new=True, effects=effects)

    return transact(attempt, idempotency_key=key)


def confirmation_page(read: Reading, page: TaskPageView, effects: Effects, questions: Questions) -> str:
    """Render the page. It carries the submission unchanged, including the mark of the edition that was shown."""
    form = page.form
    outcome = str(form.outcome.value) if form and form.outcome else None
    # `SURE` is the field with which the user confirms the questions about unusual answers.
    updated_fields = {SURE: questions.mark, "draft_version": str(page.draft_version), "draft_base": page.draft_base}
    if form:  # The page carries the files that came with the submission by their answers.
        updated_fields |= {control.field.name: control.value() for control in form.walk() if control.field.is_upload}
    return render_template(
        "tasks/confirm.html",
        page=page,
        task=page.task,
        now=read.now,
        answers=describe_form_answers(form) if form else None,
        questions=questions.texts,
        shown=told_effects(read, effects),
        is_final=bool(effects.found) or is_irreversible(page.task, outcome),
        sent=sent_again(updated_fields),
    )
