"""Reassigns a task to an eligible colleague, from a dialog or from a separate page."""

from __future__ import annotations

from contextlib import AbstractContextManager
from dataclasses import replace

import structlog
from flask import flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import NotAuthorized, Task, TaskNotActive
from web.core.composition import Reading, composition, directory, reading, unit_of_work
from web.core.http.double_submit import was_just_done_by_user
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import visible_task
from web.core.task_forms.record_search import Lookup, look_up
from web.core.text.typed_text import validate_text_length
from web.processes.tasks.page import reassignment_candidates
from web.processes.tasks.views import blueprint

log = structlog.get_logger("web.tasks")
MAX_REASON_LENGTH = 1_000


@blueprint.get("/tasks/<task_id>/hand-over")
@signed_in
@describe_route(_l("Choose a colleague for a task"), expect.TASK_HANDOVER_FORM)
def choose_colleague(task_id: str) -> str:
    """Ask for the new assignee of a task, and for the reason."""
    with _reading_as_user() as read:
        task = _reassignable_task(read, task_id)
        return _render_page(task, _look_up_colleague(read, task))


@blueprint.post("/tasks/<task_id>/hand-over")
@signed_in
@describe_route(_l("Reassign a task to a colleague"), expect.TASK_HANDOVER)
def hand_over(task_id: str) -> str | tuple[str, int] | Response:
    """Reassign a task to a colleague who may do it."""
    with reading() as read:
        instance_id = visible_task(read, current_user, task_id).instance_id
    colleague = request.form.get("colleague", "")
    reason = validate_text_length(request.form.get("reason", "").strip(), MAX_REASON_LENGTH)
    try:
        with _reading_as_user() as read:
            task = _reassignable_task(read, task_id)
            lookup = _look_up_colleague(read, task)
            if lookup.searched or lookup.chosen is None or not reason:
                # Only colleagues are offered, but one may have left since.
                if colleague and lookup.chosen is None:
                    log.warning("access_denied", endpoint=request.endpoint, code="no_colleague", task_id=task_id)
                return _render_page(task, lookup, reason=reason, was_submitted=not lookup.searched), 422
            if read.tasks.refusal("assign", task, current_user.actor, assignee=lookup.chosen.code) is not None:
                error_message = _("%(name)s may not do this task. Choose another colleague.", name=lookup.chosen.label)
                return _render_page(
                    task, replace(lookup, chosen=None, wrong=error_message), reason=reason, was_submitted=True
                ), 422
        with unit_of_work() as uow:
            uow.tasks.assign(task_id, lookup.chosen.code, reason=reason)
        name = lookup.chosen.label
    except NotAuthorized:
        # A repeated submission is refused, because the task now belongs to the colleague. That is not an error.
        if not was_just_done_by_user(instance_id, "task_assigned", task=task_id, assignee=colleague, reason=reason):
            raise
        with reading() as read:
            name = directory().names_of(read.session, [colleague]).get(colleague, "")
    flash(_("Reassigned to %(name)s.", name=name), "done")
    return redirect(url_for("tasks.inbox"), code=303)


def _reading_as_user() -> AbstractContextManager[Reading]:
    """Open a read transaction as the current user, so that permission checks apply to that user."""
    return composition().engine.reading(current_user.actor)


def _reassignable_task(read: Reading, task_id: str) -> Task:
    """Return a task that the current user may reassign, which needs the permission to release it."""
    task = visible_task(read, current_user, task_id)
    if task.completed_by is not None:
        raise TaskNotActive
    read.tasks.check("release", task)
    return task


def _look_up_colleague(read: Reading, task: Task) -> Lookup:
    return look_up(
        reassignment_candidates(read, task, current_user),
        "colleague",
        request.form.to_dict(flat=False),
        label=_("Colleague"),
    )


def _render_page(task: Task, lookup: Lookup, *, reason: str = "", was_submitted: bool = False) -> str:
    has_no_colleagues = not lookup.text and not lookup.chosen and not lookup.hits.options
    return render_template(
        "tasks/hand_over.html", task=task, found=lookup, reason=reason, sent=was_submitted, alone=has_no_colleagues
    )
