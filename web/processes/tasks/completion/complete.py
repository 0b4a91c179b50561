"""Validates a task's form and completes the task. A rejected or late submission keeps all its input."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress

import structlog
from flask import flash, redirect, render_template, request
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response as AnyResponse

from engine import (
    DecidedByOthers,
    EngineError,
    NotAuthorized,
    StateConflict,
    Task,
    TaskAlreadyClaimed,
    TaskList,
    TaskNotActive,
    TaskNotFound,
    TaskState,
    UnitOfWork,
)
from web.core.composition import Reading, composition, present_user, reading, unit_of_work
from web.core.error_pages.error_handlers import http_status_for_error
from web.core.error_pages.field_errors import INVALID_INPUT_ERRORS
from web.core.forms.confirm_effects import ConfirmationNeeded
from web.core.forms.confirm_questions import Questions, read_answers
from web.core.http.post_redirect_get import keep_page
from web.core.http.prefetch import prefetches
from web.core.http.request_limits import takes_files, takes_long_form
from web.core.navigation import Link
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.partner_masking import partner_mask_for
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import is_own_task, is_waiting_agency, visible_task
from web.core.task_forms import BoundForm, TaskForm
from web.core.task_forms.descriptions import describe_with_row_numbers
from web.core.text import labels
from web.processes.tasks.completion.check_answers import complete_if_confirmed, confirmation_page
from web.processes.tasks.completion.confirmation import MAX_OPEN_TASKS_READ, append_undoable_effects, completion_message
from web.processes.tasks.completion.error_display import attach_error_to_form
from web.processes.tasks.completion.next_task import OpenWork
from web.processes.tasks.completion.preconditions import predict_completion_errors
from web.processes.tasks.completion.remedies import remedy_links
from web.processes.tasks.concurrent_edits import DraftMerge, merge_with_stored_draft
from web.processes.tasks.form_drafts import store
from web.processes.tasks.form_drafts.others_drafts import answers_to_adopt, is_others_decision_draft
from web.processes.tasks.form_drafts.rows import identify_answered_rows
from web.processes.tasks.form_drafts.unsent_answers import (
    describe_task_end,
    save_unsent_answers,
    was_submitted_with_task,
)
from web.processes.tasks.form_loading import read_form
from web.processes.tasks.page import TaskPageView, build_page
from web.processes.tasks.page_sections.newer_drafts import (
    NewerDraftNotShown,
    ensure_newer_draft_unchanged,
    ensure_newer_draft_was_shown,
)
from web.processes.tasks.page_sections.required_files import chosen_edition
from web.processes.tasks.return_url import list_from_form, redirect_to_task
from web.processes.tasks.submission import TaskSubmission
from web.processes.tasks.uploads import receive_uploads
from web.processes.tasks.views import blueprint
from workflows.core.errors import DomainError
from workflows.plans.editions.integrity import ensure_screened_edition_intact
from workflows.plans.handover.shown_content import (
    ShownChanged,
    ShownEdition,
    editions_shown_by_task,
    ensure_shown_editions_unchanged,
    parse_shown_editions,
)
from workflows.plans.process.irreversible_steps import is_irreversible
from workflows.processes.claiming import can_work_on, claim_for_work

log = structlog.get_logger("web.tasks")
blueprint.add_app_template_global(is_irreversible)


@blueprint.post("/tasks/<task_id>/complete")
@prefetches(lambda read, task_id: read.tasks.prefetch(task_id))
@takes_long_form
@takes_files
@signed_in
@describe_route(_l("Complete a task"), expect.TASK_WORKERS)
def complete(task_id: str) -> str | tuple[str, int] | AnyResponse:
    """Claim and complete a task, and open the next one. A submission that does not complete it still claims it."""
    try:
        return _handle_submission(task_id)
    except TaskAlreadyClaimed:
        return _render_lost_race(task_id)


def _handle_submission(task_id: str) -> str | tuple[str, int] | AnyResponse:
    """Validate a submission, merge it with any newer draft, and complete the task if nothing prevents it."""
    submission = TaskSubmission()
    uploaded, upload_errors = receive_uploads(task_id)
    answers = submission.answers | uploaded
    with reading() as read:
        task = visible_task(read, present_user(), task_id)
        shown_editions = editions_shown_by_task(read.session, task)
        form = read_form(read, task, for_page=submission.is_from_page)
        if submission.draft_keep == "ask":  # The page missed the response and asks if its form arrived.
            is_mine = task.completed_by == current_user.person_id
            has_arrived = (
                form is not None and is_mine and was_submitted_with_task(read, task, form, form.keep_declared(answers))
            )
            return "", 204 if has_arrived else 409
        _ensure_form_is_readable(read, task)
        bound = None
        questions = Questions()
        if form:
            form.upload_errors = upload_errors
            bound, questions = read_answers(form, composition().panels.variables(read, task), answers)
        merge = _merge_with_newer_draft(read, task, form, answers) if form else None
    version = merge.version if merge else submission.draft_version
    needs_review = submission.draft_keep is not None or bool(merge and (merge.lines or merge.has_unseen_answers))
    only_saves = submission.goes_back or (submission.attaches and not (upload_errors and bound and bound.errors))
    if task.ended_at and (needs_review or only_saves or (bound and bound.errors)):
        return _render_lost_race(task_id)
    if form and needs_review:
        adopts_draft = submission.draft_keep == "take"
        return (
            _adopt_draft(task, form)
            if adopts_draft
            else _show_merge_for_review(task_id, form.keep_declared(answers), merge)
        )
    if only_saves:
        return _return_to_form(task_id, bound, version)
    if bound and bound.errors:
        return _render_errors(task_id, bound, version), 422
    return _complete_valid_task(task, bound, questions, shown_editions, version)


def _ensure_form_is_readable(read: Reading, task: Task) -> None:
    """Refuse agencies and partners who only wait for a task, because a rejected submission would show its form."""
    user = present_user()
    if is_waiting_agency(user, task) or (not is_own_task(user, task) and partner_mask_for(read, task.business_key)):
        raise NotAuthorized


def _return_to_form(task_id: str, bound: BoundForm | None, version: int) -> tuple[str, int] | AnyResponse:
    """Save the draft after the user has attached a file or left the confirmation page."""
    if not TaskSubmission().attaches:
        return _save_and_redisplay(task_id, bound, version), 200
    _save_answers(task_id, bound, version)
    return redirect_to_task(task_id)


def _complete_valid_task(
    task: Task, bound: BoundForm | None, questions: Questions, shown_editions: Sequence[ShownEdition], version: int
) -> str | tuple[str, int] | AnyResponse:
    """Complete a task whose form is valid. `version` is the draft version that the page last saw."""
    task_id = task.id
    values = dict(bound.values) if bound else {}
    outcome = str(bound.outcome.value) if bound and bound.outcome else None
    edition_to_submit = chosen_edition(bound)
    comment, answer_labels = (bound.reason, bound.words) if bound else (None, None)

    def finish(uow: UnitOfWork) -> Task:
        if shown_editions or edition_to_submit is not None:
            with suppress(TaskNotActive):  # Completing the task below handles repeated and late submissions.
                shown_token = TaskSubmission().shown
                ensure_shown_editions_unchanged(
                    uow.session,
                    uow.tasks.hold(task_id),
                    parse_shown_editions(shown_token),
                    chosen_edition=edition_to_submit,
                    capacity=uow.actor.capacity,
                )
                ensure_screened_edition_intact(uow.session, task, outcome)
                # Here, a newer draft is a later edition of the plan, not autosaved answers.
                ensure_newer_draft_was_shown(uow, task, shown_editions, shown_token)
                if edition_to_submit is not None and not shown_editions:
                    ensure_newer_draft_unchanged(uow, task, edition_to_submit, shown_token)
        completed_task = uow.tasks.complete(task_id, values, outcome=outcome, comment=comment, words=answer_labels)
        store.drop_draft(uow.session, task_id)
        return completed_task

    try:
        result = complete_if_confirmed(
            task, outcome, questions, finish, _idempotency_key(task_id), typed=bound.typed if bound else {}
        )
    except ConfirmationNeeded as unconfirmed:
        version = _save_answers(task_id, bound, version)
        with reading() as read:
            page = confirmation_page(
                read, _build_task_page(read, task_id, bound, version), unconfirmed.effects, questions
            )
        return page, 422 if questions.are_open else 200
    except DecidedByOthers as denied:  # The user has the task, but may not make its decision.
        log.warning("access_denied", endpoint=request.endpoint, code=denied.code, task_id=task_id)
        return _render_errors(task_id, bound, version, denied), 403
    except (StateConflict, TaskNotFound, NotAuthorized) as conflict:
        log.info("complete_lost", task_id=task_id, code=conflict.code)
        response = _render_lost_race(task_id)
        if isinstance(conflict, NotAuthorized):
            log.warning("access_denied", endpoint=request.endpoint, code=conflict.code, task_id=task_id)
        return response
    except (DomainError, *INVALID_INPUT_ERRORS) as refused:
        log.info("complete_refused", task_id=task_id, code=refused.code)
        return _render_errors(task_id, bound, version, refused), http_status_for_error(refused)
    composition().panels.follow_up(task, is_repeated=not result.is_new)
    with reading() as read:
        work = OpenWork(read, task)
        opened = work.in_instance(limit=MAX_OPEN_TASKS_READ)
        ended_at = result.task.ended_at or read.now
        next_response = work.redirect_to_next_task(ended_at)
        outcome_label = labels.outcome_word({"outcome": outcome, "words": answer_labels}) if result.is_new else None
        message = completion_message(read, task, ended_at, shown_editions, outcome_label, open_tasks=opened)
        flash(append_undoable_effects(read, message, task, result.effects), "done")
        return next_response


def _merge_with_newer_draft(
    read: Reading, task: Task, form: TaskForm, answers: store.DraftAnswers
) -> DraftMerge | None:
    """Merge a submission with a draft saved since its page was shown. Return None if there is none."""
    submission = TaskSubmission()
    if submission.draft_base is None or not can_work_on(read, task, current_user.actor):
        return None
    stored_draft = store.find_draft(read.session, task.id)
    if stored_draft is None or stored_draft.version == submission.draft_version:
        return None
    if is_others_decision_draft(read, task, form, stored_draft, current_user.person_id):
        return None
    keep = submission.draft_keep or ""
    return merge_with_stored_draft(
        read, task, form, form.keep_declared(answers), stored_draft, keep=keep if keep in {"mine", "theirs"} else ""
    )


def _adopt_draft(task: Task, form: TaskForm) -> AnyResponse:
    """Make another person's draft the user's own and show it, without completing the task."""
    with reading() as read:
        may_work = can_work_on(read, task, current_user.actor)
        adopted_answers = answers_to_adopt(read, task, form, current_user.person_id) if may_work else None
    if adopted_answers is not None:
        _claim_and_save_draft(task.id, adopted_answers, 0, force=True)
    return redirect_to_task(task.id, tab=TaskList.TO_DO)


def _show_merge_for_review(task_id: str, answers: store.DraftAnswers, merge: DraftMerge | None) -> tuple[str, int]:
    """Show the merged draft, or the conflicts to resolve, so that the user submits nothing unseen."""
    submission = TaskSubmission()
    version = submission.draft_version
    conflict = merge if merge and merge.lines else None
    if conflict is None:
        answers = merge.merged_answers if merge else answers
        version = _claim_and_save_draft(task_id, answers, merge.version if merge else version)
    was_sent = submission.draft_keep is None
    with reading() as read:
        task = visible_task(read, current_user, task_id)
        form = read_form(read, task)
        bound = form.open(composition().panels.variables(read, task), answers) if form else None
        page = build_page(read, current_user, task, back=list_from_form(), bound=bound)
        page.draft_version = version
        page.submitted_editions_token = submission.shown
        if conflict is not None:
            page.submitted_merge_base = submission.draft_base or ""
            page.blocking_messages = [
                _("The same fields were changed elsewhere. Choose which answers to keep, then send.")
            ]
        elif was_sent:
            page.blocking_messages = [_("Changes made elsewhere have been merged with yours. Check them, then submit.")]
        return _render_task_page(read, page, conflict), 409 if was_sent else 200


def _render_errors(
    task_id: str, bound: BoundForm | None, version: int, raised: DomainError | EngineError | None = None
) -> str:
    """Show the form with the error that was raised and all other errors that can be predicted."""
    with reading() as read:
        predicted = predict_completion_errors(
            read, visible_task(read, current_user, task_id), bound, TaskSubmission().shown
        )
    errors: list[DomainError | EngineError] = [] if raised is None else [raised]
    errors += [error for error in predicted if type(error) is not type(raised)]
    messages = [message for error in errors for message in attach_error_to_form(error, bound)]
    reports_change = any(isinstance(error, ShownChanged | NewerDraftNotShown) for error in errors)
    return _save_and_redisplay(
        task_id, bound, version, blockers=messages, remedies=remedy_links(errors), reports_change=reports_change
    )


def _save_and_redisplay(
    task_id: str,
    bound: BoundForm | None,
    version: int,
    *,
    blockers: Sequence[str] = (),
    remedies: Sequence[Link] = (),
    reports_change: bool = False,
) -> str:
    """Save the submitted form as the draft, and show it again with the reasons for its rejection."""
    version = _save_answers(task_id, bound, version)
    with reading() as read:
        page = _build_task_page(read, task_id, bound, version)
        page.blocking_messages = blockers
        page.remedy_links = remedies
        if reports_change:
            page.slots.opened.add("documents")
        page.submitted_editions_token = "" if reports_change else TaskSubmission().shown
        return _render_task_page(read, page)


def _build_task_page(read: Reading, task_id: str, bound: BoundForm | None, version: int) -> TaskPageView:
    page = build_page(read, current_user, visible_task(read, current_user, task_id), back=list_from_form(), bound=bound)
    page.draft_version = version
    return page


def _save_answers(task_id: str, bound: BoundForm | None, version: int) -> int:
    if bound and bound.typed:
        return _claim_and_save_draft(task_id, bound.typed, version, identify_answered_rows(bound))
    return _claim_and_save_draft(task_id, None, version)


def _claim_and_save_draft(
    task_id: str,
    answers: store.DraftAnswers | None,
    version: int,
    rows: store.DraftAnswers | None = None,
    *,
    force: bool = False,
) -> int:
    """Claim a task and save its draft in one transaction. Return the page's new draft version.

    Raises:
        TaskAlreadyClaimed: A colleague holds the task.
    """
    try:
        with unit_of_work() as uow:
            task = claim_for_work(uow, task_id)
            if answers is None:
                return version
            stored_draft = store.find_draft(uow.session, task_id)
            overwrite = force or is_others_decision_draft(
                uow, task, read_form(uow, task), stored_draft, current_user.person_id
            )
            draft_options = {
                "person_id": current_user.person_id,
                "version": version,
                "force": overwrite,
                "now": uow.now,
            }
            # A newer draft from another window is not overwritten. The next save from this page shows both.
            with suppress(store.StaleDraft, store.DraftTooLarge):
                return store.save_draft(uow.session, task_id, answers, rows=rows, **draft_options).version
    except (NotAuthorized, StateConflict) as refused:
        if isinstance(refused, TaskAlreadyClaimed):
            raise
    return version


def _render_task_page(read: Reading, page: TaskPageView, conflict: DraftMerge | None = None) -> str:
    keep_page()
    return render_template("tasks/task.html", page=page, task=page.task, draft=None, difference=conflict, now=read.now)


def _render_lost_race(task_id: str) -> tuple[str, int] | AnyResponse:
    """Report who claimed or completed the task first, and keep the user's input."""
    submission = TaskSubmission()
    with unit_of_work() as uow:
        task = visible_task(uow, current_user, task_id)
        # A feature may accept the late submission at another URL. Status 307 posts the form there again.
        if submission.draft_keep is None and (url := composition().panels.fallback(uow, task)):
            return redirect(url, 307)
        if task.state is TaskState.CREATED and not can_work_on(uow, task, current_user.actor):
            raise NotAuthorized  # There was no race. This user may not do the task.
        form = read_form(uow, task)
        declared_answers = form.keep_declared(submission.answers) if form else {}
        stored_draft = store.find_draft(uow.session, task_id)
        is_offered = task.is_offered_to(current_user.person_id, current_user.actor.groups)
        if not is_offered and stored_draft and stored_draft.person_id != current_user.person_id:
            raise NotAuthorized  # A user who can only view the task must not overwrite another person's draft.
        is_saved = bool(declared_answers) and save_unsent_answers(uow, task, declared_answers, submission.draft_version)
    with reading() as read:
        page = build_page(read, current_user, task, back={})
        if task.ended_at is not None:
            page.conflict = describe_task_end(read, task, current_user.person_id)
        elif task.assignee and task.assignee != current_user.person_id:
            page.conflict = _("%(name)s has this task now.", name=page.holder)
        else:
            page.conflict = page.refusal_text or _("This task has changed in the meantime.")
        if form and (task.ended_at is None or (declared_answers and not is_saved)):
            page.unrecorded_answers = describe_with_row_numbers(
                form.open(composition().panels.variables(read, task), declared_answers)
            )
        return _render_task_page(read, page), 409


def _idempotency_key(task_id: str) -> str | None:
    """Return the key that makes a submission take effect once, however often it arrives."""
    token = TaskSubmission().once
    return f"complete:{task_id}:{present_user().person_id}:{token}" if token else None
