"""The inbox and the task page: read, take, give back, hand over, keep the draft, finish."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any
from urllib.parse import urlencode

import structlog
from flask import Blueprint, Response, flash, make_response, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response as AnyResponse

from engine import (
    PART_LIMIT,
    NotAuthorized,
    StateConflict,
    TaskList,
    TaskNotActive,
    TaskNotFound,
    TaskState,
    UnitOfWork,
)
from web.core.approvals import waiting_acts, waiting_proposals, waiting_repairs
from web.core.composition import Reading, composition, directory, reading, unit_of_work
from web.core.confirm_effects import MARK, NotShown, told_effects, transact_shown
from web.core.double_submit import was_done
from web.core.errors import status_of
from web.core.request_limits import takes_long_form
from web.core.route_guards import opens, signed_in
from web.core.visibility import task_filter, visible_task
from web.task_forms import BoundForm
from web.tasks import drafts
from web.tasks.confirmation import confirmation
from web.tasks.enclosures import chosen_edition
from web.tasks.holders import NAMED, holders_of
from web.tasks.inbox import Wish, read_inbox
from web.tasks.inbox_rows import row_writer
from web.tasks.kept import UNSENT, told_end
from web.tasks.optional_work import OptionalPage, optional_work
from web.tasks.other_positions import work_elsewhere
from web.tasks.owed_inputs import counted_with, owed_inputs
from web.tasks.page import (
    TaskPageView,
    build_page,
    describe_typed,
    read_form,
)
from web.tasks.refusals import UNFIT, mark_refusal
from web.text import labels
from web.text.formatting import Urgency
from web.text.ladders import present_names
from workflows.effects import Effects
from workflows.errors import DomainError
from workflows.organization.lanes import with_present_names
from workflows.plans.queries import any_cycle
from workflows.plans.showing import ShownChanged, ensure_shown, read_shown, shown_by

log = structlog.get_logger("web.tasks")
blueprint = Blueprint("tasks", __name__)
TABS = (
    (TaskList.MINE, _l("Mine")),
    (TaskList.TAKEABLE, _l("Can take")),
    (TaskList.WAITING, _l("Waiting for others")),
    (TaskList.DONE, _l("Done")),
)
OWN_TABS = frozenset({TaskList.MINE, TaskList.TAKEABLE})
"""The lists of what somebody has to do: changes of processes that wait for their approval stand there, too."""

URGENCY_NAMES = {
    Urgency.OVERDUE: _l("Overdue"),
    Urgency.TODAY: _l("Today"),
    Urgency.THIS_WEEK: _l("This week"),
    Urgency.LATER: _l("Later"),
}
LONGEST_REASON = 1_000


@blueprint.get("/")
@signed_in
def home() -> AnyResponse:
    """Lead to the inbox; an administrator of an installation without any cycle to what comes first there."""
    if opens("audit.index"):  # an auditor has no tasks
        return redirect(url_for("audit.index"), code=303)
    if current_user.capacity is not None and current_user.capacity.role == "system_admin":
        with reading() as read:
            if not any_cycle(read.session):
                return redirect(url_for("first_steps.index"), code=303)
    return redirect(url_for("tasks.inbox"), code=303)


@blueprint.get("/tasks")
@signed_in
def inbox() -> str:
    """Show one list, and beside it the opened task."""
    wish = Wish.from_query(request.args)
    with reading() as read:
        count_days = directory().day_counter(read.session, read.now)
        found = read_inbox(
            read,
            current_user,
            wish,
            panels=composition().panels,
            count_days=count_days,
            holders=lambda tasks: holders_of(read, tasks, reader=current_user),
        )
        owed = [] if found.searched else owed_inputs(read, current_user)
        optional = OptionalPage()
        if found.wish.tab in OWN_TABS and not (found.filtered or found.wish.after):
            optional = optional_work(read, current_user, after=request.args.get("runs_after", ""))
        open_id = request.args.get("task", "")
        page = _pane(read, open_id, found.wish) if open_id else None
        return render_template(
            "tasks/inbox.html",
            inbox=counted_with(found, owed),
            owed=owed if found.wish.tab is TaskList.WAITING and not (found.filtered or found.wish.after) else (),
            optional=optional,
            tabs=TABS,
            urgency_names=URGENCY_NAMES,
            open_id=open_id if page else "",
            page=page,
            task=page.task if page else None,
            now=read.now,
            part_limit=PART_LIMIT,
            written=row_writer(found.wish.tab, open_id if page else "", read.now),
            pane_query=urlencode({"pane": 1, **found.wish.query()}),
            proposals=waiting_proposals(read) if found.wish.tab in OWN_TABS else (),
            repairs=waiting_repairs(read) if found.wish.tab in OWN_TABS else (),
            acts=waiting_acts(read) if found.wish.tab in OWN_TABS else (),
            elsewhere=work_elsewhere(read, current_user) if found.wish.tab in OWN_TABS else (),
        )


@blueprint.get("/tasks/<task_id>")
@signed_in
def show(task_id: str) -> str:
    """Show one task, as a page or as the right side of the inbox."""
    with reading() as read:
        task = visible_task(read, current_user, task_id)
        page = build_page(read, current_user, task, back=_back(request.args), chosen=_chosen(request.args))
        return _render(read, page)


@blueprint.post("/tasks/<task_id>/claim")
@signed_in
def claim(task_id: str) -> AnyResponse:
    """Take a task of one's group."""
    with unit_of_work() as uow:
        visible_task(uow, current_user, task_id)
        uow.tasks.claim(task_id)
    flash(_("The task is yours now."), "done")
    return to_task(task_id, tab=TaskList.MINE)


@blueprint.post("/tasks/<task_id>/release")
@signed_in
def release(task_id: str) -> AnyResponse:
    """Give a task back to the group; the draft stays with it."""
    with reading() as read:
        run = visible_task(read, current_user, task_id).instance_id
    try:
        with unit_of_work() as uow:
            uow.tasks.release(task_id)
    except StateConflict:
        if not was_done(run, "task_released", task=task_id):
            raise
    flash(_("The task is given back, and others may take it; your draft stays with it."), "done")
    return redirect(url_for("tasks.inbox"), code=303)


@blueprint.post("/tasks/<task_id>/complete")
@takes_long_form
@signed_in
def complete(task_id: str) -> str | tuple[str, int] | AnyResponse:
    """Finish a task and go on to the next one of the list."""
    typed = request.form.to_dict(flat=False)
    with reading() as read:
        task = visible_task(read, current_user, task_id)
        decides = shown_by(read.session, task)
        form = read_form(read, task)
        bound = form.submit(composition().panels.variables(read, task), typed) if form else None
    if bound and bound.errors:
        return _lost(task_id, typed) if task.ended_at else (_not_finished(task_id, bound), 422)
    if "effects_leave" in request.form:
        return _not_finished(task_id, bound)
    values = dict(bound.values) if bound else {}
    outcome = str(bound.outcome.value) if bound and bound.outcome else None
    comment, sends = values.get("comment"), chosen_edition(bound)
    said, words = comment if isinstance(comment, str) else None, bound.words if bound else None

    def finish(uow: UnitOfWork) -> bool:
        if decides or sends is not None:
            with suppress(TaskNotActive):  # what was sent twice has its answer, and who was slower is told
                seen = read_shown(request.form.get("shown", ""))
                ensure_shown(uow.session, uow.tasks.hold(task_id), seen, sends=sends)
        uow.tasks.complete(task_id, values, outcome=outcome, comment=said, words=words)
        if MARK in request.form and form:  # it may be taken back: then what was typed is there again
            kept, version = form.keep_declared(typed), drafts.sent_version(request.form)
            by = {"person_id": current_user.person_id, "version": version, "force": True, "now": uow.now}
            drafts.save_draft(uow.session, task_id, kept, **by)
        else:
            drafts.drop_draft(uow.session, task_id)
        return bool(uow.happened)  # nothing does where the same form has come before

    try:
        is_new = transact_shown(finish, task_id=task_id, idempotency_key=_once(task_id))
    except NotShown as unseen:
        return _not_finished(task_id, bound, effects=unseen.effects)
    except (StateConflict, TaskNotFound, NotAuthorized) as conflict:
        log.info("complete_lost", task_id=task_id, code=conflict.code)
        told = _lost(task_id, typed)
        if isinstance(conflict, NotAuthorized):
            log.warning("access_denied", endpoint=request.endpoint, code=conflict.code, task_id=task_id)
        return told
    except (DomainError, *UNFIT) as refused:
        log.info("complete_refused", task_id=task_id, code=refused.code)
        lines, is_told = mark_refusal(refused, bound), isinstance(refused, ShownChanged)
        return _not_finished(task_id, bound, in_the_way=lines, tells_change=is_told), status_of(refused)
    with reading() as read:
        read.tasks.ask_open_in_ahead(task.instance_id, limit=NAMED)
        following = _to_next(read)
        chosen = labels.outcome_word({"outcome": outcome, "words": words}) if is_new else None
        flash(confirmation(read, task, decides, chosen), "done")
        return following


@blueprint.get("/tasks/<task_id>/diagram.bpmn")
@signed_in
def diagram(task_id: str) -> Response:
    """Answer the diagram of the task's process version."""
    with reading() as read:
        task = visible_task(read, current_user, task_id)
        answer = make_response(with_present_names(read.deployments.drawing(task.definition_id), present_names()))
    answer.mimetype = "application/xml"
    return answer


def _not_finished(
    task_id: str,
    bound: BoundForm | None,
    *,
    effects: Effects | None = None,
    in_the_way: Sequence[str] = (),
    tells_change: bool = False,
) -> str:
    """Show the form as it was sent, with what is in the way or what it would do to others; it is the draft now."""
    version = drafts.sent_version(request.form)
    if bound and bound.typed:
        version = _keep(task_id, bound.typed, version)
    with reading() as read:
        page = build_page(read, current_user, visible_task(read, current_user, task_id), back=_back_sent(), bound=bound)
        page.draft_version, page.in_the_way = version, in_the_way
        page.looked_at = "" if tells_change else request.form.get("shown", "")
        page.effects = told_effects(read, effects) if effects is not None else None
        return _render_whole(read, page)


def _keep(task_id: str, typed: drafts.Typed, version: int) -> int:
    """Keep what the holder of a task has sent; returns the version that the page knows from now on."""
    # What another window has saved since is not written over unseen: the next save of this page shows both.
    with suppress(drafts.StaleDraft, drafts.DraftTooLarge, NotAuthorized, StateConflict), unit_of_work() as uow:
        task = uow.tasks.hold(task_id)
        if task.assignee == current_user.person_id:
            uow.tasks.check("save_draft", task)
            by = {"person_id": current_user.person_id, "version": version, "force": False, "now": uow.now}
            return drafts.save_draft(uow.session, task_id, typed, **by).version
    return version


def _pane(read: Reading, task_id: str, wish: Wish) -> TaskPageView | None:
    try:
        task = visible_task(read, current_user, task_id)
    except TaskNotFound:
        return None
    return build_page(read, current_user, task, back={"pane": "1", **wish.query()})


def _render(read: Reading, page: TaskPageView) -> str:
    draft_now = drafts.find_draft(read.session, page.task.id)
    by = ""
    if draft_now and draft_now.person_id != current_user.person_id:
        by = directory().names_of(read.session, [draft_now.person_id]).get(draft_now.person_id, "")
    template = "tasks/_task.html" if request.headers.get("HX-Request") else "tasks/task.html"
    return render_template(template, page=page, task=page.task, draft=draft_now, draft_by=by, now=read.now, level=2)


def _render_whole(read: Reading, page: TaskPageView) -> str:
    return render_template("tasks/task.html", page=page, task=page.task, draft=None, now=read.now)


def _lost(task_id: str, typed: Mapping[str, list[str]]) -> tuple[str, int]:
    """Tell who was faster, and keep what the slower one typed."""
    with unit_of_work() as uow:
        task = visible_task(uow, current_user, task_id)
        if task.state is TaskState.CREATED:
            raise NotAuthorized  # nobody was faster: this person may not do it, or has not taken it
        form = read_form(uow, task)
        kept = form.keep_declared(typed) if form else {}
        present = drafts.find_draft(uow.session, task_id)
        is_offered = task.is_offered_to(current_user.person_id, current_user.actor.groups)
        if not is_offered and present and present.person_id != current_user.person_id:
            raise NotAuthorized  # one who only looks on does not write over what another has typed
        if kept:
            drafts.save_draft(
                uow.session,
                task_id,
                {**kept, **UNSENT} if task.ended_at else kept,
                person_id=current_user.person_id,
                version=drafts.sent_version(request.form),
                force=True,
                now=uow.now,
            )
    with reading() as read:
        page = build_page(read, current_user, task, back={})
        if task.ended_at is not None:
            page.conflict = told_end(read, task, current_user.person_id)
        elif task.assignee and task.assignee != current_user.person_id:
            page.conflict = _("%(name)s has this task now.", name=page.holder)
        else:
            page.conflict = page.refused or _("This task has changed meanwhile.")
        if form and task.ended_at is None:
            page.kept = describe_typed(form, composition().panels.variables(read, task), kept)
        return _render_whole(read, page), 409


def _to_next(read: Reading) -> AnyResponse:
    """Open the next task of the list from which the finished one was opened."""
    page = read.inbox.page(TaskList.MINE, task_filter(current_user), limit=1)
    back = _back_sent()
    if not page.items:
        return redirect(url_for("tasks.inbox"), code=303)
    if back.get("pane"):
        return redirect(url_for("tasks.inbox", task=page.items[0].id), code=303)
    return redirect(url_for("tasks.show", task_id=page.items[0].id), code=303)


def to_task(task_id: str, tab: TaskList | None = None) -> AnyResponse:
    """Lead to a task: beside the list from which the form was sent, or as a page."""
    back = _back_sent()
    if back.pop("pane", None):
        if tab:
            back["tab"] = tab.value
        query: dict[str, Any] = {**back, "task": task_id}
        return redirect(url_for("tasks.inbox", **query), code=303)
    return redirect(url_for("tasks.show", task_id=task_id), code=303)


BACK = ("pane", "tab", "q", "process", "due")


def _chosen(query: Mapping[str, str]) -> dict[str, str]:
    """Return the record that was made beside the form and is to be chosen in it, by kind."""
    return {"edition": query["edition"][:20]} if query.get("edition") else {}


def _back(query: Mapping[str, str]) -> dict[str, str]:
    return {name: query[name] for name in BACK if query.get(name)}


def _back_sent() -> dict[str, str]:
    return {name: request.form[f"back_{name}"] for name in BACK if request.form.get(f"back_{name}")}


def _once(task_id: str) -> str | None:
    """Return the key under which this very submission is carried out once, however often it arrives."""
    once = request.form.get("once", "")[:64]
    return f"complete:{task_id}:{current_user.person_id}:{once}" if once else None
