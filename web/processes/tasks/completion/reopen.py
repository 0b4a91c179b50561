"""Reopens a completed task, and the work that it ended, as long as nobody has acted on its result."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass, replace

from flask import flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import Task, TaskFollowed, TaskState, UnitOfWork
from web.core.composition import Reading, composition, directory, reading
from web.core.forms.confirm_effects import NotShown, sent_again, told_effects, transact_shown
from web.core.http.post_redirect_get import keep_page
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import visible_task
from web.core.task_forms import told
from web.core.text import labels
from web.core.text.formatting import date_time
from web.core.text.translated_names import translated
from web.processes.tasks.form_drafts.store import task_ids_with_drafts
from web.processes.tasks.forms import ReopenForm
from web.processes.tasks.views import blueprint
from workflows.plans.editions.required_files import HOLD_MEETING_STEP
from workflows.plans.process.action_preview import Effects, SideEffectKind, own_cancelled_tasks


@dataclass(frozen=True, slots=True)
class ReopenStatus:
    """Whether a completed task can be reopened."""

    blocking_reason: str = ""  # Why the task cannot be reopened. Empty if it can.
    alternative_advice: str = ""  # What the user can do instead.


@blueprint.get("/tasks/<task_id>/take-back")
@signed_in
@describe_route(_l("Check whether a completed task can be reopened"), expect.TASK_VIEWERS)
def ask_take_back(task_id: str) -> str:
    """Ask for the reason for reopening a completed task."""
    with reading() as read:
        task = visible_task(read, current_user, task_id)
        return _render_reopen_page(read, task, ReopenForm())


@blueprint.post("/tasks/<task_id>/take-back")
@signed_in
@describe_route(_l("Reopen a task you completed"), expect.TASK_VIEWERS.conflict)
def take_back(task_id: str) -> str | tuple[str, int] | Response:
    """Show how reopening a task affects other users or, once confirmed, reopen it."""
    form = ReopenForm()
    with reading() as read:
        task = visible_task(read, current_user, task_id)
        if not form.validate():
            keep_page()
            return _render_reopen_page(read, task, form), 200 if form.goes_back else form.status
    reason = form.reason

    def reopen_task(uow: UnitOfWork) -> None:
        uow.reopenings.reopen(task_id, reason=reason)

    try:
        # This raises `NotShown` and rolls back until the user has confirmed the effects on other people's work.
        transact_shown(reopen_task, further=own_cancelled_tasks)
    except NotShown as unconfirmed:
        with reading() as read:
            return render_template(
                "tasks/confirm_take_back.html",
                task=task,
                shown=told_effects(read, _mark_drafted_tasks(read, unconfirmed.effects)),
                sent=sent_again(),
                lines=[(_("Reason (others read it)"), reason)] if reason else [],
                is_minutes=(task.process_id, task.element_id) == HOLD_MEETING_STEP,
            )
    except TaskFollowed:
        with reading() as read:
            return _render_reopen_page(read, task, form), 409
    flash(_("“%(name)s” has been reopened with your input.", name=translated(task.name)), "done")
    return redirect(url_for("tasks.show", task_id=task_id), code=303)


def _mark_drafted_tasks(read: Reading, effects: Effects) -> Effects:
    """Return the effects with a flag on each ending task that has a draft."""
    drafted_ids = task_ids_with_drafts(
        read.session, [effect.key for effect in effects.found if effect.fate is SideEffectKind.ENDS]
    )
    return replace(
        effects, found=tuple(replace(effect, is_typed=effect.key in drafted_ids) for effect in effects.found)
    )


def check_reopening(read: Reading, task: Task) -> ReopenStatus:
    """Return whether the current user can reopen a task and, if not, why and what to do instead."""
    if task.state is TaskState.CANCELLED:
        return ReopenStatus(
            str(_("This task has ended without anybody finishing it.")), alternative_advice=_alternative_advice()
        )
    if task.state is not TaskState.COMPLETED:
        return ReopenStatus(str(_("This task is still open. You can continue on its page.")))
    if task.completed_by != current_user.person_id:
        name = directory().names_of(read.session, [task.completed_by or ""]).get(task.completed_by or "", "")
        return ReopenStatus(str(_("Only the person who completed a task can reopen it. Ask %(name)s.", name=name)))
    refused = read.reopenings.refusal(task.id, current_user.actor)
    if refused is None:
        return ReopenStatus()
    if isinstance(refused, TaskFollowed):
        return ReopenStatus(_describe_follow_up(read, task, refused), alternative_advice=_alternative_advice())
    message = _("In your current position you may not do this task. Switch to the one in which you finished it.")
    return ReopenStatus(str(message), alternative_advice=_alternative_advice())


def _alternative_advice() -> str:
    return str(
        _(
            "If something must be changed, ask whoever has the next step to return the work to you. If that is not "
            "possible, ask the administrator to repair the step."
        )
    )


def _describe_follow_up(read: Reading, task: Task, followed: TaskFollowed) -> str:
    """Explain what has happened since a task was completed that prevents reopening it."""
    facts = followed.facts
    kind = str(facts.get("kind") or "")
    actor_id = str(facts.get("by") or "")
    acted_at = facts.get("at")
    if not kind or not isinstance(acted_at, dt.datetime):
        return str(
            _(
                "“%(name)s” cannot be reopened because its result has moved to the next step. Only steps that close "
                "other people's work, such as closing a collection, can be reopened, and only until someone acts on "
                "the result.",
                name=translated(task.name),
            )
        )
    process = read.deployments.process(task.definition_id)
    element = process.elements.get(str(facts.get("element_id") or ""))
    step = (translated(element.name)) if element is not None else ""
    actor_name = directory().names_of(read.session, [actor_id]).get(actor_id, "")
    action = ": ".join(filter(None, [labels.history_entry_label(kind, actor_id), step]))
    description = " · ".join(filter(None, [action, actor_name, date_time(acted_at)]))
    return str(_("This can no longer be undone, because it has been acted on: %(what)s.", what=description))


def _render_reopen_page(read: Reading, task: Task, form: ReopenForm) -> str:
    status = check_reopening(read, task)
    subject = composition().panels.subjects(read, [task.business_key or ""]).get(task.business_key or "")
    return render_template(
        "tasks/take_back.html",
        task=task,
        found=status,
        form=form,
        unsaved_answers=told(form.bound),
        subject=subject,
        now=read.now,
    )
