"""Saves, merges and adopts the answers of a submitted task form, without completing the task."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress

from flask import render_template
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_login import current_user

from saanphaen.engine import (
    NotAuthorized,
    StateConflict,
    Task,
    TaskAlreadyClaimed,
    TaskList,
)
from saanphaen.web.core.composition import Reading, composition, reading, unit_of_work
from saanphaen.web.core.forms.confirm_effects import sent_again
from saanphaen.web.core.http.post_redirect_get import keep_page
from saanphaen.web.core.permissions.visibility import visible_task
from saanphaen.web.core.task_forms import BoundForm, TaskForm
from saanphaen.web.processes.tasks.completion.submitted_form import SubmittedForm
from saanphaen.web.processes.tasks.concurrent_edits import DraftMerge, keep_late_input
from saanphaen.web.processes.tasks.form_drafts.others_drafts import answers_to_adopt, save_form_draft
from saanphaen.web.processes.tasks.form_drafts.rows import identify_answered_rows
from saanphaen.web.processes.tasks.form_loading import read_form
from saanphaen.web.processes.tasks.page import TaskPageView, build_page
from saanphaen.web.processes.tasks.return_url import list_from_form, redirect_to_full_page, redirect_to_task
from saanphaen.web.processes.tasks.submission import TaskSubmission
from saanphaen.workflows.processes.claiming import can_work_on, claim_for_work
from saanphaen.workflows.processes.tasks.draft_merging import DraftAnswers
from saanphaen.workflows.processes.tasks.drafts import DraftTooLarge, StaleDraft


def save_form(submitted: SubmittedForm) -> ResponseReturnValue:
    """Save the draft after the user has attached a file or left the confirmation page, and show the form again."""
    version = save_input(submitted)
    sent = TaskSubmission()
    if sent.attaches and sent.is_from_whole_form:
        return redirect_to_full_page(submitted.task.id, form="whole")
    if sent.attaches or sent.is_from_summary or sent.is_from_reason_page:
        return redirect_to_task(submitted.task.id)
    with reading() as read:
        return render_task_page(read, rebuild_page(read, submitted.task.id, submitted.bound, version))


def adopt_draft(task: Task, form: TaskForm) -> ResponseReturnValue:
    """Make another person's draft the user's own, and show it."""
    with reading() as read:
        may_work = can_work_on(read, task, current_user.actor)
        answers = answers_to_adopt(read, task, form, current_user.person_id) if may_work else None
    if answers is not None:
        claim_and_save(task.id, answers, 0, force=True)
    return redirect_to_task(task.id, tab=TaskList.TO_DO)


def review_merge(submitted: SubmittedForm) -> ResponseReturnValue:
    """Save and show the merged answers, so that the user submits nothing unseen. Conflicts are resolved first."""
    merge = submitted.merge
    status = 409 if TaskSubmission().draft_keep is None else 200  # With `draft_keep`, the user only meant to merge.
    if merge and merge.lines:
        if merge.is_with_colleague:
            with suppress(DraftTooLarge), unit_of_work() as uow:
                keep_late_input(uow, submitted.task, submitted.answers)
        with reading() as read:
            page = _page_with_answers(read, submitted.task.id, submitted.answers, TaskSubmission().draft_version)
            page.submitted_merge_base = TaskSubmission().draft_base or ""
            page.blocking_messages = [
                _("The same fields were changed elsewhere. Choose which answers to keep, then send.")
            ]
            return render_task_page(read, page, merge), status
    answers = merge.merged_answers if merge else submitted.answers
    version = claim_and_save(submitted.task.id, {**submitted.removed_inputs, **answers}, submitted.draft_version)
    with reading() as read:
        page = _page_with_answers(read, submitted.task.id, answers, version)
        if TaskSubmission().draft_keep is None:
            page.blocking_messages = [_("Changes made elsewhere have been merged with yours. Check them, then submit.")]
        return render_task_page(read, page), status


def save_input(submitted: SubmittedForm) -> int:
    """Claim the task, save the submitted form as its draft, and return the page's new draft version."""
    bound = submitted.bound
    answers = {**submitted.removed_inputs, **(bound.typed if bound else {})}
    # Cancel on the page that asks for a reason may send no answer, and must still clear the draft's outcome.
    if bound and (answers or TaskSubmission().is_from_reason_page):
        return claim_and_save(submitted.task.id, answers, submitted.draft_version, identify_answered_rows(bound))
    return claim_and_save(submitted.task.id, None, submitted.draft_version)


def rebuild_page(read: Reading, task_id: str, bound: BoundForm | None, version: int) -> TaskPageView:
    """Build the task's page around submitted input. It keeps the token of the editions that the user has seen."""
    task = visible_task(read, current_user, task_id)
    page = build_page(read, current_user, task, back=list_from_form(), bound=bound)
    page.draft_version = version
    page.submitted_editions_token = TaskSubmission().shown
    return page


def render_task_page(read: Reading, page: TaskPageView, conflict: DraftMerge | None = None) -> str:
    """Render a task's page as the response to a submission."""
    keep_page()
    return render_template("tasks/task.html", page=page, task=page.task, draft=None, difference=conflict, now=read.now)


def carried_inputs(page: TaskPageView, changed: Mapping[str, str]) -> list[tuple[str, str]]:
    """Return the submitted inputs for a page that asks one more thing before it sends them again."""
    updated = {"draft_version": str(page.draft_version), "draft_base": page.draft_base, **changed}
    if page.form:  # The page carries the files that came with the submission by their answers.
        updated |= {control.field.name: control.value() for control in page.form.walk() if control.field.is_upload}
    return sent_again(updated)


def _page_with_answers(read: Reading, task_id: str, answers: DraftAnswers, version: int) -> TaskPageView:
    task = visible_task(read, current_user, task_id)
    form = read_form(read, task)
    bound = form.open(composition().panels.variables(read, task), answers) if form else None
    return rebuild_page(read, task_id, bound, version)


def claim_and_save(
    task_id: str, answers: DraftAnswers | None, version: int, rows: DraftAnswers | None = None, *, force: bool = False
) -> int:
    """Claim a task and save its draft in one transaction. Return the page's new draft version.

    Raises:
        TaskAlreadyClaimed: A colleague holds the task.
    """
    try:
        with unit_of_work() as uow:
            task = claim_for_work(uow, task_id)
            if answers is not None:
                # A newer draft from another window is not overwritten. The next save from this page shows both.
                with suppress(StaleDraft, DraftTooLarge):
                    return save_form_draft(
                        uow, task, read_form(uow, task), answers, version, rows=rows, force=force
                    ).version
    except (NotAuthorized, StateConflict) as refused:
        if isinstance(refused, TaskAlreadyClaimed):
            raise
    return version
