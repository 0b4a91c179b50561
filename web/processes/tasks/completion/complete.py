"""The route to which a task's form is submitted. It chooses a handler, and completes the task if the form is valid."""

from __future__ import annotations

import re
from dataclasses import replace
from typing import Final

from flask import flash, redirect, url_for
from flask.typing import ResponseReturnValue
from flask_babel import lazy_gettext as _l

from saanphaen.engine import (
    NotAuthorized,
    StateConflict,
    TaskAlreadyClaimed,
    TaskNotFound,
)
from saanphaen.web.core.composition import Reading, composition, reading
from saanphaen.web.core.error_pages.field_errors import INVALID_INPUT_ERRORS
from saanphaen.web.core.forms.confirm_effects import ConfirmationNeeded
from saanphaen.web.core.http.prefetch import prefetches
from saanphaen.web.core.http.request_limits import takes_files, takes_long_form
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.task_forms.summary import hidden_inputs
from saanphaen.web.core.text import labels
from saanphaen.web.processes.tasks.completion.change_answer import save_changed_answer
from saanphaen.web.processes.tasks.completion.check_answers import ask_for_confirmation, complete_if_confirmed
from saanphaen.web.processes.tasks.completion.confirmation import (
    MAX_OPEN_TASKS_READ,
    append_undoable_effects,
    completion_message,
)
from saanphaen.web.processes.tasks.completion.draft_actions import (
    adopt_draft,
    review_merge,
    save_form,
)
from saanphaen.web.processes.tasks.completion.next_task import OpenWork
from saanphaen.web.processes.tasks.completion.refusals import show_errors, show_lost_race, show_refusal
from saanphaen.web.processes.tasks.completion.submitted_form import (
    SubmittedForm,
    has_already_arrived,
    read_submitted_form,
)
from saanphaen.web.processes.tasks.plan_turns import plan_turn
from saanphaen.web.processes.tasks.submission import TaskSubmission
from saanphaen.web.processes.tasks.views import blueprint
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.requests.readers import prefetch_request
from saanphaen.workflows.plans.process.action_preview import Effects
from saanphaen.workflows.plans.process.completion import Completion
from saanphaen.workflows.plans.process.irreversible_steps import is_irreversible
from saanphaen.workflows.plans.review.agendas import AGENDA_STEPS
from saanphaen.workflows.plans.review.delivery import delivery_progress
from saanphaen.workflows.processes.tasks.drafts import prefetch_drafts

_TASK_ID: Final = re.compile(r"[0-9]{1,18}")

blueprint.add_app_template_global(is_irreversible)
blueprint.add_app_template_global(hidden_inputs)


def _prefetch_task(read: Reading, task_id: str) -> None:
    read.tasks.prefetch(task_id)
    if _TASK_ID.fullmatch(task_id):
        prefetch_request(read.session, int(task_id))
        prefetch_drafts(read.session, task_id)


@blueprint.post("/tasks/<task_id>/complete")
@prefetches(_prefetch_task)
@takes_long_form
@takes_files
@signed_in
@describe_route(_l("Complete a task"), expect.TASK_WORKERS)
def complete(task_id: str) -> ResponseReturnValue:
    """Claim and complete a task, and open the next one. A submission that does not complete it still claims it."""
    if TaskSubmission().draft_keep == "ask":  # The page lost its connection, and asks whether its form arrived.
        return "", 204 if has_already_arrived(task_id) else 409
    try:
        return _handle(read_submitted_form(task_id))
    except TaskAlreadyClaimed:
        return show_lost_race(task_id)


def _handle(submitted: SubmittedForm) -> ResponseReturnValue:
    # A valid form goes on even if its task has ended, because it may repeat the submission that completed it.
    is_change = TaskSubmission().changed_field is not None
    if submitted.task.ended_at and (
        is_change or submitted.needs_review or submitted.only_saves or submitted.has_errors
    ):
        return show_lost_race(submitted.task.id)
    if is_change:  # A migration may have removed the form, but saving an answer never completes a task.
        return save_changed_answer(submitted, submitted.bound) if submitted.bound else save_form(submitted)
    return _handle_whole_form(submitted)


def _handle_whole_form(submitted: SubmittedForm) -> ResponseReturnValue:
    if submitted.form and TaskSubmission().draft_keep == "take":
        return adopt_draft(submitted.task, submitted.form)
    if submitted.form and submitted.needs_review:
        return review_merge(submitted)
    if submitted.only_saves:
        return save_form(submitted)
    if submitted.has_errors:
        return show_errors(submitted)
    with plan_turn(submitted.task):
        return _complete_form(submitted)


def _complete_form(submitted: SubmittedForm) -> ResponseReturnValue:
    try:
        completion, effects = complete_if_confirmed(submitted)
    except ConfirmationNeeded as unconfirmed:
        if asking_form := submitted.questions.asking_form:
            return show_errors(replace(submitted, bound=asking_form))
        return ask_for_confirmation(submitted, unconfirmed.effects)
    except (DomainError, StateConflict, TaskNotFound, NotAuthorized, *INVALID_INPUT_ERRORS) as refusal:
        return show_refusal(submitted, refusal)
    composition().panels.follow_up(submitted.task, is_repeated=not completion.is_new)
    return _open_next_task(submitted, completion, effects)


def _open_next_task(submitted: SubmittedForm, completion: Completion, effects: Effects) -> ResponseReturnValue:
    """Confirm the completion with a message, on the page of the user's next task or of its delivery's progress."""
    task = submitted.task
    submission = submitted.to_submission()
    outcome_label = labels.outcome_word({"outcome": submission.outcome, "words": submission.labels})
    with reading() as read:
        work = OpenWork(read, task)
        open_tasks = work.in_instance(limit=MAX_OPEN_TASKS_READ)
        ended_at = completion.task.ended_at or read.now
        if task.element_id in AGENDA_STEPS and delivery_progress(read, task):
            response = redirect(url_for("tasks.show", task_id=task.id), code=303)
        else:
            response = work.redirect_to_next_task(ended_at)
        message = completion_message(
            read,
            task,
            ended_at,
            submitted.decided_editions,
            outcome_label if completion.is_new else None,
            open_tasks=open_tasks,
        )
        flash(append_undoable_effects(read, message, task, effects), "done")
        return response
