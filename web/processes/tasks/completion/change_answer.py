"""Changes one answer of a returned form. Its page carries all other answers, so none of them is lost."""

from __future__ import annotations

from flask import render_template
from flask.typing import ResponseReturnValue

from saanphaen.web.core.composition import Reading, present_user, reading
from saanphaen.web.core.task_forms import BoundForm, Control
from saanphaen.web.core.task_forms.summary import answer_controls, first_error
from saanphaen.web.processes.tasks.completion.draft_actions import claim_and_save, rebuild_page, review_merge
from saanphaen.web.processes.tasks.completion.submitted_form import SubmittedForm
from saanphaen.web.processes.tasks.form_drafts.rows import identify_answered_rows
from saanphaen.web.processes.tasks.page import build_page
from saanphaen.web.processes.tasks.return_url import redirect_to_full_page, redirect_to_task
from saanphaen.web.processes.tasks.submission import TaskSubmission


def save_changed_answer(submitted: SubmittedForm, bound: BoundForm) -> ResponseReturnValue:
    """Save the answer with the draft. Then ask for any answer that it has made necessary, or show the summary."""
    index = TaskSubmission().changed_field
    changed = next((control for control in answer_controls(bound.controls) if control.field.index == index), None)
    if changed is not None and first_error(changed):
        with reading() as read:
            return _render_again(read, submitted, bound, changed), 422
    merge = submitted.merge
    if merge and merge.lines:
        return review_merge(submitted)
    answers = {**submitted.removed_inputs, **(merge.merged_answers if merge else bound.typed)}
    version = claim_and_save(submitted.task.id, answers, submitted.draft_version, identify_answered_rows(bound))
    with reading() as read:
        page = build_page(read, present_user(), read.tasks.get(submitted.task.id), back={})
        is_saved = page.can_act and page.draft is not None and page.draft.version == version
        if changed is not None and not is_saved:
            return _render_again(read, submitted, bound, changed), 409
        wanted = [line.control for line in page.returned_answers if line.is_wrong and line.can_change]
    if wanted:
        return redirect_to_full_page(submitted.task.id, change=wanted[0].field.index)
    return redirect_to_task(submitted.task.id)


def _render_again(read: Reading, submitted: SubmittedForm, bound: BoundForm, changed: Control) -> str:
    """Show the answer again, with any error or the result of a paste. Nothing was saved, so the merge base stays."""
    sent = TaskSubmission()
    page = rebuild_page(read, submitted.task.id, bound, sent.draft_version)
    page.submitted_merge_base = sent.draft_base
    return render_template("tasks/change.html", page=page, task=page.task, control=changed, is_refused=True)
