"""Shows a task's page again after its completion was refused. The user's input is always kept."""

from __future__ import annotations

from dataclasses import replace

import structlog
from flask import redirect, render_template, request
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.engine import (
    DecidedByOthers,
    EngineError,
    NotAuthorized,
    StateConflict,
    TaskNotFound,
    TaskState,
)
from saanphaen.web.core.composition import Reading, composition, reading, unit_of_work
from saanphaen.web.core.error_pages.error_handlers import http_status_for_error
from saanphaen.web.core.permissions.visibility import visible_task
from saanphaen.web.core.task_forms import BoundForm, Control
from saanphaen.web.core.task_forms.descriptions import describe_with_row_numbers
from saanphaen.web.processes.tasks.completion.draft_actions import (
    carried_inputs,
    rebuild_page,
    render_task_page,
    save_input,
)
from saanphaen.web.processes.tasks.completion.error_display import attach_error_to_form
from saanphaen.web.processes.tasks.completion.remedies import remedy_links
from saanphaen.web.processes.tasks.completion.submitted_form import SubmittedForm
from saanphaen.web.processes.tasks.concurrent_edits import keep_late_input
from saanphaen.web.processes.tasks.form_drafts.removed_answers import inputs_of_any_version
from saanphaen.web.processes.tasks.form_drafts.unsent_answers import describe_task_end
from saanphaen.web.processes.tasks.form_loading import read_form
from saanphaen.web.processes.tasks.page import TaskPageView, build_page
from saanphaen.web.processes.tasks.page_sections.required_files import read_entered_reason
from saanphaen.web.processes.tasks.submission import TaskSubmission
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.plans.handover.newer_drafts import NewerDraftNotShown
from saanphaen.workflows.plans.handover.shown_content import (
    ShownChanged,
)
from saanphaen.workflows.plans.process.completion import predict_refusals
from saanphaen.workflows.processes.claiming import can_work_on

log = structlog.get_logger(__name__)


def show_refusal(submitted: SubmittedForm, refusal: DomainError | EngineError) -> ResponseReturnValue:
    """Show an error that the user can fix in the form, or else say what has happened to the task."""
    task_id = submitted.task.id
    is_about_task = isinstance(refusal, StateConflict | TaskNotFound | NotAuthorized)
    # With `DecidedByOthers`, the user still has the task, but may not make its decision.
    if is_about_task and not isinstance(refusal, DecidedByOthers):
        log.info("complete_lost", task_id=task_id, code=refusal.code)
        response = show_lost_race(task_id)
    else:
        log.info("complete_refused", task_id=task_id, code=refusal.code)
        response = show_errors(submitted, refusal)
    # This comes last, because the error page logs a denial that `show_lost_race` raises again.
    if isinstance(refusal, NotAuthorized):
        log.warning("access_denied", endpoint=request.endpoint, code=refusal.code, task_id=task_id)
    return response


def show_errors(submitted: SubmittedForm, raised: DomainError | EngineError | None = None) -> ResponseReturnValue:
    """Save the form, and show it with the error that was raised and all other errors that can be predicted."""
    errors: list[DomainError | EngineError] = [] if raised is None else [raised]
    errors += [error for error in _predict_errors(submitted) if type(error) is not type(raised)]
    messages = [message for error in errors for message in attach_error_to_form(error, submitted.bound)]
    version = save_input(submitted)
    with reading() as read:
        page = rebuild_page(read, submitted.task.id, submitted.bound, version)
        may_ask = page.document and TaskSubmission().is_from_page and not errors
        if may_ask and submitted.bound and (remark := submitted.bound.missing_remark):
            return _ask_for_reason(page, submitted.bound, remark)
        page.blocking_messages = messages
        page.remedy_links = remedy_links(errors)
        if any(isinstance(error, ShownChanged | NewerDraftNotShown) for error in errors):
            page.slots.opened.add("documents")
            page.submitted_editions_token = ""  # The user now sees the current editions.
        return render_task_page(read, page), http_status_for_error(raised) if raised else 422


def _ask_for_reason(page: TaskPageView, form: BoundForm, remark: Control) -> ResponseReturnValue:
    """Render the page that asks only for the reason of a decision on a document."""
    is_repeated = TaskSubmission().is_from_reason_page
    asked = replace(remark, needed=True, error=remark.error if is_repeated else "")
    decision = form.outcome_control
    # The page's button sends the outcome, so that leaving the page chooses none.
    own_inputs = [remark.field.name, "reason_asked", *(decision.field.names() if decision else ())]
    sent = carried_inputs(page, dict.fromkeys(own_inputs, ""))
    return render_template("tasks/reason.html", page=page, task=page.task, remark=asked, sent=sent), 422


def show_lost_race(task_id: str) -> ResponseReturnValue:
    """Report who claimed or completed the task first, and keep the user's input."""
    sent = TaskSubmission()
    with unit_of_work() as uow:
        task = visible_task(uow, current_user, task_id)
        # A feature may accept the late submission at another URL. Status 307 posts the form there again.
        if sent.draft_keep is None and (url := composition().panels.fallback(uow, task)):
            return redirect(url, 307)
        if task.state is TaskState.CREATED and not can_work_on(uow, task, current_user.actor):
            raise NotAuthorized  # There was no race. This user may not do the task.
        form = read_form(uow, task)
        answers = inputs_of_any_version(uow, task, form, sent.answers)
        is_saved = keep_late_input(uow, task, answers)
    with reading() as read:
        page = build_page(read, current_user, task, back={})
        page.conflict = _describe_conflict(read, page)
        if form and answers and not is_saved:
            bound = form.open(composition().panels.variables(read, task), answers)
            page.unrecorded_answers = describe_with_row_numbers(bound)
        return render_task_page(read, page), 409


def _describe_conflict(read: Reading, page: TaskPageView) -> str:
    task = page.task
    if task.ended_at is not None:
        return describe_task_end(read, task, current_user.person_id)
    if task.assignee and task.assignee != current_user.person_id:
        return str(_("%(name)s has this task now.", name=page.holder))
    return page.refusal_text or str(_("This task has changed in the meantime."))


def _predict_errors(submitted: SubmittedForm) -> list[DomainError]:
    bound = submitted.bound
    if bound is None or any(error.searched or error.filled for error in bound.errors):
        return []  # The user searched or pasted rows, and did not mean to submit.
    with reading() as read:
        task = visible_task(read, current_user, submitted.task.id)
        if not can_work_on(read, task, current_user.actor):
            return []
        return predict_refusals(read, task, current_user.actor, submitted.to_submission(), read_entered_reason(bound))
