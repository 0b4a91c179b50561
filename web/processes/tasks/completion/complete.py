"""Finishing a task: its form is checked and sent; what is refused or comes too late keeps all that was typed."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress

import structlog
from flask import flash, redirect, render_template, request
from flask_babel import gettext as _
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
from web.core.error_pages.error_handlers import status_of
from web.core.error_pages.field_errors import UNFIT
from web.core.forms.confirm_effects import NotShown
from web.core.forms.confirm_questions import GO_BACK, Questions, read_answers
from web.core.http.post_redirect_get import keep_page
from web.core.http.prefetch import prefetches
from web.core.http.request_limits import takes_long_form
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import visible_task
from web.core.task_forms import BoundForm, TaskForm
from web.core.task_forms.descriptions import told_by_row
from web.core.text import labels
from web.processes.tasks.completion.check_answers import FROM_PAGE, complete_if_confirmed, confirmation_page
from web.processes.tasks.completion.confirmation import LOOKED_AT, confirmation, with_effects
from web.processes.tasks.completion.error_display import mark_refusal
from web.processes.tasks.completion.next_task import OpenWork
from web.processes.tasks.completion.preconditions import foreseen
from web.processes.tasks.concurrent_edits import Met, meet
from web.processes.tasks.form_drafts import store
from web.processes.tasks.form_drafts.others_drafts import is_anothers, taken_over
from web.processes.tasks.form_drafts.rows import rows_of
from web.processes.tasks.form_drafts.unsent_answers import keep_unsent, told_end, went_with_it
from web.processes.tasks.page import (
    TaskPageView,
    build_page,
    read_form,
)
from web.processes.tasks.page_sections.newer_drafts import NewerDraftUntold, ensure_seen, ensure_told
from web.processes.tasks.page_sections.required_files import chosen_edition
from web.processes.tasks.return_url import back_sent, to_task
from web.processes.tasks.views import blueprint
from workflows.core.errors import DomainError
from workflows.plans.editions.integrity import ensure_arrival_intact
from workflows.plans.handover.shown_content import Shown, ShownChanged, ensure_shown, read_shown, shown_by
from workflows.plans.process.irreversible_steps import is_irreversible
from workflows.processes.claiming import can_work_on, claim_for_work

log = structlog.get_logger("web.tasks")
blueprint.add_app_template_global(is_irreversible)


@blueprint.post("/tasks/<task_id>/complete")
@prefetches(lambda read, task_id: read.tasks.prefetch(task_id))
@takes_long_form
@signed_in
def complete(task_id: str) -> str | tuple[str, int] | AnyResponse:
    """Claim and complete a task, and open the next one. A submission that does not complete it still claims it."""
    try:
        return _submit(task_id)
    except TaskAlreadyClaimed:
        return _lost(task_id, request.form.to_dict(flat=False))


def _submit(task_id: str) -> str | tuple[str, int] | AnyResponse:
    sent = request.form
    typed = sent.to_dict(flat=False)
    with reading() as read:
        task = visible_task(read, present_user(), task_id)
        decides = shown_by(read.session, task)
        form = read_form(read, task, for_page=FROM_PAGE in sent)
        if sent.get("draft_keep") == "ask":  # a page that has missed the answer to its form; nothing changes
            is_mine = task.completed_by == current_user.person_id
            has_arrived = form is not None and is_mine and went_with_it(read, task, form, form.keep_declared(typed))
            return "", 204 if has_arrived else 409
        bound, questions = None, Questions()
        if form:
            bound, questions = read_answers(form, composition().panels.variables(read, task), typed)
        met = _meanwhile(read, task, form, typed) if form else None
    version = met.version if met else store.sent_version(sent)
    is_unseen = "draft_keep" in sent or bool(met and (met.lines or met.brings_news))
    if task.ended_at and (is_unseen or GO_BACK in sent or (bound and bound.errors)):
        return _lost(task_id, typed)
    if form and is_unseen:
        takes = sent.get("draft_keep") == "take"
        return _take_over(task, form) if takes else _look_first(task_id, form.keep_declared(typed), met)
    if GO_BACK in sent:
        return _not_finished(task_id, bound, version), 200
    if bound and bound.errors:
        return _refused(task_id, bound, version), 422
    return _finish(task, bound, questions, decides, version)


def _finish(
    task: Task, bound: BoundForm | None, questions: Questions, decides: Sequence[Shown], version: int
) -> str | tuple[str, int] | AnyResponse:
    """Finish a task whose form is in order; `version` is that of the draft which its page knows."""
    task_id = task.id
    values = dict(bound.values) if bound else {}
    outcome = str(bound.outcome.value) if bound and bound.outcome else None
    sends = chosen_edition(bound)
    said, words = (bound.reason, bound.words) if bound else (None, None)

    def finish(uow: UnitOfWork, can_reopen: bool) -> Task:  # noqa: FBT001 - a callback
        if decides or sends is not None:
            with suppress(TaskNotActive):  # what was sent twice has its answer, and who was slower is told
                mark = request.form.get("shown", "")
                ensure_shown(
                    uow.session, uow.tasks.hold(task_id), read_shown(mark), sends=sends, capacity=uow.actor.capacity
                )
                ensure_arrival_intact(uow.session, task, outcome)
                ensure_told(uow, task, decides, mark)
                if sends is not None and not decides:
                    ensure_seen(uow, task, sends, mark)
        done = uow.tasks.complete(task_id, values, outcome=outcome, comment=said, words=words)
        if can_reopen and bound:  # a reopened task starts with what was typed
            by = {"person_id": current_user.person_id, "version": version, "force": True, "now": uow.now}
            store.save_draft(uow.session, task_id, bound.typed, **by)
        else:
            store.drop_draft(uow.session, task_id)
        return done

    try:
        result = complete_if_confirmed(task, outcome, questions, finish, _once(task_id))
    except NotShown as unseen:
        version = _keep_answers(task_id, bound, version)
        with reading() as read:
            page = confirmation_page(read, _page(read, task_id, bound, version), unseen.effects, questions)
        return page, 422 if questions.are_open else 200
    except DecidedByOthers as denied:  # the task is this person's, but the decision is not
        log.warning("access_denied", endpoint=request.endpoint, code=denied.code, task_id=task_id)
        return _refused(task_id, bound, version, denied), 403
    except (StateConflict, TaskNotFound, NotAuthorized) as conflict:
        log.info("complete_lost", task_id=task_id, code=conflict.code)
        told = _lost(task_id, request.form.to_dict(flat=False))
        if isinstance(conflict, NotAuthorized):
            log.warning("access_denied", endpoint=request.endpoint, code=conflict.code, task_id=task_id)
        return told
    except (DomainError, *UNFIT) as refused:
        log.info("complete_refused", task_id=task_id, code=refused.code)
        return _refused(task_id, bound, version, refused), status_of(refused)
    composition().panels.follow_up(task, is_repeated=not result.is_new)
    with reading() as read:
        work = OpenWork(read, task)
        opened = work.in_instance(limit=LOOKED_AT)
        ended_at = result.task.ended_at or read.now
        following = work.to_next_task(ended_at)
        chosen = labels.outcome_word({"outcome": outcome, "words": words}) if result.is_new else None
        message = confirmation(read, task, ended_at, decides, chosen, opened=opened)
        flash(with_effects(read, message, task, result.effects), "done")
        return following


def _meanwhile(read: Reading, task: Task, form: TaskForm, typed: store.Typed) -> Met | None:
    """Return what is sent, joined with what was saved elsewhere since its page was shown; None where nothing was."""
    if "draft_base" not in request.form or not can_work_on(read, task, current_user.actor):
        return None
    present = store.find_draft(read.session, task.id)
    if present is None or present.version == store.sent_version(request.form):
        return None
    if is_anothers(read, task, form, present, current_user.person_id):
        return None
    keep = request.form.get("draft_keep", "")
    return meet(read, task, form, form.keep_declared(typed), present, keep=keep if keep in {"mine", "theirs"} else "")


def _take_over(task: Task, form: TaskForm) -> AnyResponse:
    """Make the draft that another has left one's own, and show it: nothing is sent on."""
    with reading() as read:
        may = can_work_on(read, task, current_user.actor)
        taken = taken_over(read, task, form, current_user.person_id) if may else None
    if taken is not None:
        _keep(task.id, taken, 0, force=True)
    return to_task(task.id, tab=TaskList.TO_DO)


def _look_first(task_id: str, typed: store.Typed, met: Met | None) -> tuple[str, int]:
    """Show two drafts as one, or this one with the choice that is open: nothing is sent on that was not seen."""
    version, choice = store.sent_version(request.form), met if met and met.lines else None
    if choice is None:
        typed = met.typed if met else typed
        version = _keep(task_id, typed, met.version if met else version)
    was_sent = "draft_keep" not in request.form
    with reading() as read:
        task = visible_task(read, current_user, task_id)
        form = read_form(read, task)
        bound = form.open(composition().panels.variables(read, task), typed) if form else None
        page = build_page(read, current_user, task, back=back_sent(), bound=bound)
        page.draft_version, page.looked_at = version, request.form.get("shown", "")
        if choice is not None:
            page.sent_base = request.form.get("draft_base", "")
            page.in_the_way = [_("The same fields were changed elsewhere. Choose which answers to keep, then send.")]
        elif was_sent:
            page.in_the_way = [_("Changes made elsewhere have been merged with yours. Check them, then submit.")]
        return _render_whole(read, page, choice), 409 if was_sent else 200


def _refused(task_id: str, bound: BoundForm | None, version: int, met: DomainError | EngineError | None = None) -> str:
    """Show the form with the refusal that it has met, and with all others that can be known by now."""
    with reading() as read:
        ahead = foreseen(read, visible_task(read, current_user, task_id), bound, request.form.get("shown", ""))
    refusals = [*([met] if met is not None else []), *(one for one in ahead if type(one) is not type(met))]
    lines = [line for one in refusals for line in mark_refusal(one, bound)]
    is_told = any(isinstance(one, ShownChanged | NewerDraftUntold) for one in refusals)
    return _not_finished(task_id, bound, version, in_the_way=lines, tells_change=is_told)


def _not_finished(
    task_id: str,
    bound: BoundForm | None,
    version: int,
    *,
    in_the_way: Sequence[str] = (),
    tells_change: bool = False,
) -> str:
    """Show the form as it was sent, with the reasons why it was refused; it is the draft now."""
    version = _keep_answers(task_id, bound, version)
    with reading() as read:
        page = _page(read, task_id, bound, version)
        page.in_the_way = in_the_way
        if tells_change:
            page.slots.opened.add("documents")
        page.looked_at = "" if tells_change else request.form.get("shown", "")
        return _render_whole(read, page)


def _page(read: Reading, task_id: str, bound: BoundForm | None, version: int) -> TaskPageView:
    page = build_page(read, current_user, visible_task(read, current_user, task_id), back=back_sent(), bound=bound)
    page.draft_version = version
    return page


def _keep_answers(task_id: str, bound: BoundForm | None, version: int) -> int:
    if bound and bound.typed:
        return _keep(task_id, bound.typed, version, rows_of(bound))
    return _keep(task_id, None, version)


def _keep(
    task_id: str, typed: store.Typed | None, version: int, rows: store.Typed | None = None, *, force: bool = False
) -> int:
    """Claim a task and save its draft in one transaction; return the draft version that the page knows from now on.

    Raises:
        TaskAlreadyClaimed: A colleague holds the task.
    """
    try:
        with unit_of_work() as uow:
            task = claim_for_work(uow, task_id)
            if typed is None:
                return version
            present = store.find_draft(uow.session, task_id)
            over = force or is_anothers(uow, task, read_form(uow, task), present, current_user.person_id)
            by = {"person_id": current_user.person_id, "version": version, "force": over, "now": uow.now}
            # What another window has saved since is not overwritten: the next save of this page shows both.
            with suppress(store.StaleDraft, store.DraftTooLarge):
                return store.save_draft(uow.session, task_id, typed, rows=rows, **by).version
    except (NotAuthorized, StateConflict) as refused:
        if isinstance(refused, TaskAlreadyClaimed):
            raise
    return version


def _render_whole(read: Reading, page: TaskPageView, choice: Met | None = None) -> str:
    keep_page()
    return render_template("tasks/task.html", page=page, task=page.task, draft=None, difference=choice, now=read.now)


def _lost(task_id: str, typed: Mapping[str, list[str]]) -> tuple[str, int] | AnyResponse:
    """Tell who was faster, and keep what the slower one typed."""
    with unit_of_work() as uow:
        task = visible_task(uow, current_user, task_id)
        if "draft_keep" not in request.form and (url := composition().panels.fallback(uow, task)):
            return redirect(url, 307)
        if task.state is TaskState.CREATED and not can_work_on(uow, task, current_user.actor):
            raise NotAuthorized  # nobody was faster: this person may not do it
        form = read_form(uow, task)
        kept = form.keep_declared(typed) if form else {}
        present = store.find_draft(uow.session, task_id)
        is_offered = task.is_offered_to(current_user.person_id, current_user.actor.groups)
        if not is_offered and present and present.person_id != current_user.person_id:
            raise NotAuthorized  # one who only looks on does not write over what another has typed
        is_saved = bool(kept) and keep_unsent(uow, task, kept, store.sent_version(request.form))
    with reading() as read:
        page = build_page(read, current_user, task, back={})
        if task.ended_at is not None:
            page.conflict = told_end(read, task, current_user.person_id)
        elif task.assignee and task.assignee != current_user.person_id:
            page.conflict = _("%(name)s has this task now.", name=page.holder)
        else:
            page.conflict = page.refused or _("This task has changed in the meantime.")
        if form and (task.ended_at is None or (kept and not is_saved)):
            page.kept = told_by_row(form.open(composition().panels.variables(read, task), kept))
        return _render_whole(read, page), 409


def _once(task_id: str) -> str | None:
    """Return the key under which this very submission is carried out once, however often it arrives."""
    once = request.form.get("once", "")[:64]
    return f"complete:{task_id}:{present_user().person_id}:{once}" if once else None
