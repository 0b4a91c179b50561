"""Reads a submitted task form: validates its answers, and merges them with a draft that was saved meanwhile."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field

from flask_login import current_user

from saanphaen.engine import (
    NotAuthorized,
    Task,
)
from saanphaen.web.core.composition import Reading, composition, present_user, reading
from saanphaen.web.core.forms.confirm_questions import Questions, read_answers
from saanphaen.web.core.permissions.partner_masking import partner_mask_for
from saanphaen.web.core.permissions.visibility import is_own_task, is_waiting_agency, visible_task
from saanphaen.web.core.task_forms import BoundForm, TaskForm
from saanphaen.web.processes.tasks.concurrent_edits import DraftMerge, merge_with_stored_draft
from saanphaen.web.processes.tasks.form_drafts.others_drafts import read_drafts
from saanphaen.web.processes.tasks.form_drafts.removed_answers import (
    inputs_of_any_version,
    removed_inputs,
    texts_missing_from_page,
    with_row_lists,
)
from saanphaen.web.processes.tasks.form_drafts.rows import inputs_of_removed_rows
from saanphaen.web.processes.tasks.form_drafts.unsent_answers import was_submitted_with_task
from saanphaen.web.processes.tasks.form_loading import read_form
from saanphaen.web.processes.tasks.page_sections.required_files import chosen_edition
from saanphaen.web.processes.tasks.submission import TaskSubmission
from saanphaen.web.processes.tasks.uploads import receive_uploads
from saanphaen.workflows.plans.handover.shown_content import (
    ShownEdition,
    editions_shown_by_task,
)
from saanphaen.workflows.plans.process.completion import Submission
from saanphaen.workflows.processes.claiming import can_work_on
from saanphaen.workflows.processes.tasks.draft_merging import DraftAnswers
from saanphaen.workflows.processes.tasks.drafts import Draft


@dataclass(frozen=True, slots=True)
class SubmittedForm:
    """A task with the input that its page has sent. `form` and `bound` are None for a step without a form."""

    task: Task
    form: TaskForm | None
    answers: DraftAnswers
    bound: BoundForm | None
    questions: Questions  # About answers that are valid but unusual.
    merge: DraftMerge | None
    decided_editions: Sequence[ShownEdition]
    removed_inputs: DraftAnswers  # The answers whose field or option a migration has removed.
    removed_rows: DraftAnswers = field(default_factory=dict)  # The draft's answers in rows that are gone.

    @property
    def draft_version(self) -> int:
        """The version of the stored draft that this input includes."""
        return self.merge.version if self.merge else TaskSubmission().draft_version

    @property
    def has_errors(self) -> bool:
        """Whether an answer is missing or invalid."""
        return bool(self.bound and self.bound.errors)

    @property
    def needs_review(self) -> bool:
        """Whether the user has to see the result of a merge before the task can be completed."""
        has_news = self.merge is not None and bool(self.merge.lines or self.merge.has_unseen_answers)
        return has_news or TaskSubmission().draft_keep is not None

    @property
    def only_saves(self) -> bool:
        """Whether the user has attached a file that was accepted, or has left the confirmation page."""
        sent = TaskSubmission()
        is_file_refused = bool(self.form and self.form.upload_errors) and self.has_errors
        return sent.goes_back or (sent.attaches and not is_file_refused)

    def to_submission(self) -> Submission:
        """Return what the domain needs to complete the task."""
        bound = self.bound
        shown = TaskSubmission().shown
        if bound is None:
            return Submission(inputs={}, removed_inputs=self.removed_inputs, shown=shown)
        return Submission(
            values=bound.values,
            outcome=str(bound.outcome.value) if bound.outcome else None,
            comment=bound.reason,
            labels=bound.words,
            inputs=bound.typed,
            removed_inputs={**with_row_lists(self.removed_inputs, self.answers), **self.removed_rows},
            shown=shown,
            chosen_edition=chosen_edition(bound),
        )


def read_submitted_form(task_id: str) -> SubmittedForm:
    """Store the request's files, and validate its answers against the task's form."""
    sent = TaskSubmission()
    uploaded, upload_errors = receive_uploads(task_id)
    answers = sent.answers | uploaded
    with reading() as read:
        task = visible_task(read, present_user(), task_id)
        _ensure_form_is_readable(read, task)
        editions = editions_shown_by_task(read.session, task)
        form = read_form(read, task, for_page=sent.is_from_page)
        drafts = read_drafts(read, task, form, current_user.person_id)
        known = inputs_of_any_version(read, task, form, answers)
        removed = removed_inputs(form, drafts.own.typed if drafts.own else {}) | removed_inputs(form, known)
        if form is None:
            return SubmittedForm(task, None, {}, None, Questions(), None, editions, removed)
        form.upload_errors = upload_errors
        answers = form.keep_declared(known) | answers
        removed |= texts_missing_from_page(read, task, form, drafts.own, answers)
        bound, questions = read_answers(form, composition().panels.variables(read, task), answers)
        declared = form.keep_declared(answers)
        merge = _merge_with_newer_draft(read, task, form, declared, drafts.latest)
    removed_rows = inputs_of_removed_rows(form.schema, drafts.own, declared)
    return SubmittedForm(task, form, declared, bound, questions, merge, editions, removed, removed_rows)


def has_already_arrived(task_id: str) -> bool:
    """Return whether the user has completed the task with exactly this input. The page asks if it lost the response."""
    sent = TaskSubmission()
    uploaded, _upload_errors = receive_uploads(task_id)
    with reading() as read:
        task = visible_task(read, present_user(), task_id)
        form = read_form(read, task, for_page=sent.is_from_page)
        if form is None or task.completed_by != current_user.person_id:
            return False
        return was_submitted_with_task(read, task, form, form.keep_declared(sent.answers | uploaded))


def _ensure_form_is_readable(read: Reading, task: Task) -> None:
    """Refuse agencies and partners who only wait for a task, because a rejected submission would show its form."""
    user = present_user()
    if is_waiting_agency(user, task) or (not is_own_task(user, task) and partner_mask_for(read, task.business_key)):
        raise NotAuthorized


def _merge_with_newer_draft(
    read: Reading, task: Task, form: TaskForm, answers: DraftAnswers, stored: Draft | None
) -> DraftMerge | None:
    """Merge the input with a draft that was saved since its page was shown. Return None if there is none."""
    sent = TaskSubmission()
    if sent.draft_base is None or stored is None or stored.version == sent.draft_version:
        return None
    if not can_work_on(read, task, current_user.actor):
        return None
    keep = sent.draft_keep if sent.draft_keep in {"mine", "theirs"} else ""
    return merge_with_stored_draft(read, task, form, answers, stored, keep=keep or "")
