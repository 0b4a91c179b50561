"""Reopens a completed task, and the work that it ended, as long as nobody has acted on its result."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass, replace

from flask import flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import Task, TaskFollowed, TaskState, UnitOfWork
from web.core.composition import Reading, composition, directory, reading
from web.core.forms.confirm_effects import NotShown, sent_again, told_effects, transact_shown
from web.core.forms.confirm_questions import GO_BACK
from web.core.http.post_redirect_get import keep_page
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import visible_task
from web.core.text import labels
from web.core.text.formatting import date_time
from web.core.text.translated_names import translated
from web.core.text.typed_text import whole
from web.processes.tasks.form_drafts.store import drafted
from web.processes.tasks.views import blueprint
from workflows.plans.editions.required_files import MINUTES
from workflows.plans.process.action_preview import Effects, Fate, own_ended

LONGEST_REASON = 1_000


@dataclass(frozen=True, slots=True)
class Return:
    """Whether a completed task can be reopened."""

    in_the_way: str = ""  # Why the task cannot be reopened. Empty if it can.
    instead: str = ""  # What the user can do instead.
    reason: str = ""


@blueprint.get("/tasks/<task_id>/take-back")
@signed_in
def ask_take_back(task_id: str) -> str:
    """Ask for the reason for reopening a completed task."""
    with reading() as read:
        task = visible_task(read, current_user, task_id)
        return _page(read, task, return_of(read, task))


@blueprint.post("/tasks/<task_id>/take-back")
@signed_in
def take_back(task_id: str) -> str | tuple[str, int] | Response:
    """Show how reopening a task affects other users or, once confirmed, reopen it."""
    reason = whole(request.form.get("reason", "").strip(), LONGEST_REASON)
    with reading() as read:
        task = visible_task(read, current_user, task_id)
        if GO_BACK in request.form:
            keep_page()
            return _page(read, task, replace(return_of(read, task), reason=reason))

    def reopen_task(uow: UnitOfWork) -> None:
        uow.reopenings.reopen(task_id, reason=reason)

    try:
        transact_shown(reopen_task, further=own_ended)
    except NotShown as unconfirmed:
        with reading() as read:
            return render_template(
                "tasks/confirm_take_back.html",
                task=task,
                shown=told_effects(read, _typed(read, unconfirmed.effects)),
                sent=sent_again(),
                lines=[(_("Reason (others read it)"), reason)] if reason else [],
                is_minutes=(task.process_id, task.element_id) == MINUTES,
            )
    except TaskFollowed:
        with reading() as read:
            return _page(read, task, return_of(read, task)), 409
    flash(_("“%(name)s” has been reopened with your input.", name=translated(task.name)), "done")
    return redirect(url_for("tasks.show", task_id=task_id), code=303)


def _typed(read: Reading, effects: Effects) -> Effects:
    """Return the effects with a flag on each ending task that has a draft."""
    drafted_ids = drafted(read.session, [effect.key for effect in effects.found if effect.fate is Fate.ENDS])
    return replace(
        effects, found=tuple(replace(effect, is_typed=effect.key in drafted_ids) for effect in effects.found)
    )


def return_of(read: Reading, task: Task) -> Return:
    """Return whether the current user can reopen a task and, if not, why and what to do instead."""
    if task.state is TaskState.CANCELLED:
        return Return(str(_("This task has ended without anybody finishing it.")), instead=_instead())
    if task.state is not TaskState.COMPLETED:
        return Return(str(_("This task is still open. You can continue on its page.")))
    if task.completed_by != current_user.person_id:
        name = directory().names_of(read.session, [task.completed_by or ""]).get(task.completed_by or "", "")
        return Return(str(_("Only the person who completed a task can reopen it. Ask %(name)s.", name=name)))
    refused = read.reopenings.refusal(task.id, current_user.actor)
    if refused is None:
        return Return()
    if isinstance(refused, TaskFollowed):
        return Return(_followed(read, task, refused), instead=_instead())
    message = _("In your current position you may not do this task. Switch to the one in which you finished it.")
    return Return(str(message), instead=_instead())


def _instead() -> str:
    return str(
        _(
            "If something must be changed, ask whoever has the next step to return the work to you. If that is not "
            "possible, ask the administrator to repair the step."
        )
    )


def _followed(read: Reading, task: Task, followed: TaskFollowed) -> str:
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
    action = ": ".join(filter(None, [labels.history_words(kind, actor_id), step]))
    description = " · ".join(filter(None, [action, actor_name, date_time(acted_at)]))
    return str(_("This can no longer be undone, because it has been acted on: %(what)s.", what=description))


def _page(read: Reading, task: Task, found: Return) -> str:
    subject = composition().panels.subjects(read, [task.business_key or ""]).get(task.business_key or "")
    return render_template("tasks/take_back.html", task=task, found=found, subject=subject, now=read.now)
