"""Reassigns a task to an eligible colleague, from a dialog or from a separate page."""

from __future__ import annotations

from dataclasses import replace

import structlog
from flask import redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, reading, unit_of_work
from saanphaen.web.core.display.acting_orders import describe_forwarding
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import visible_task
from saanphaen.web.core.task_forms.record_search import Lookup, look_up
from saanphaen.web.processes.tasks.forms import ReassignForm
from saanphaen.web.processes.tasks.page import reassignment_candidates
from saanphaen.web.processes.tasks.views import blueprint
from saanphaen.workflows.processes.tasks.assignment import CannotDoTask, reassign_task, why_not_reassign

log = structlog.get_logger(__name__)


@blueprint.get("/tasks/<task_id>/hand-over")
@signed_in
@describe_route(_l("Choose a colleague for a task"), expect.TASK_HANDOVER_FORM)
def choose_colleague(task_id: str) -> str:
    """Ask for the new assignee of a task, and for the reason."""
    with reading() as read:
        task = visible_task(read, current_user, task_id)
        _ensure_reassignable(read, task)
        form = ReassignForm(instance=task.id)
        return _render_page(task, _look_up_colleague(read, task, form), form)


@blueprint.post("/tasks/<task_id>/hand-over")
@signed_in
@describe_route(_l("Reassign a task to a colleague"), expect.TASK_HANDOVER)
def hand_over(task_id: str) -> str | tuple[str, int] | Response:
    """Reassign a task to a colleague who may do it."""
    with reading() as read:
        task = visible_task(read, current_user, task_id)
    form = ReassignForm(instance=task.id)
    name = ""
    try:
        with reading() as read:
            _ensure_reassignable(read, task)
            lookup = _look_up_colleague(read, task, form)
            if lookup.searched:
                form.initial["reason"] = form.typed_reason
                return _render_page(task, lookup, form), 422
            if not form.validate() or lookup.chosen is None:
                # Only colleagues are offered, but one may have left since.
                if form.colleague and lookup.chosen is None:
                    log.warning("access_denied", endpoint=request.endpoint, code="no_colleague", task_id=task_id)
                return _render_page(task, lookup, form), 422
        name = lookup.chosen.label
        with unit_of_work() as uow:
            is_reassigned = reassign_task(uow, task_id, lookup.chosen.code, form.reason)
    except CannotDoTask:
        message = _("%(name)s may not do this task. Choose another colleague.", name=name)
        with reading() as read:
            return _render_page(
                task, replace(_look_up_colleague(read, task, form), chosen=None, wrong=message), form
            ), 422
    with reading() as read:
        forwarding = describe_forwarding(read, task_id, lookup.chosen.code)
    confirm_outcome(is_reassigned, forwarding or _("Reassigned to %(name)s.", name=name))
    return redirect(url_for("tasks.inbox"), code=303)


def _ensure_reassignable(read: Reading, task: Task) -> None:
    if refusal := why_not_reassign(read, task, current_user.actor):
        raise refusal


def _look_up_colleague(read: Reading, task: Task, form: ReassignForm) -> Lookup:
    return look_up(
        reassignment_candidates(read, task, current_user),
        "colleague",
        form.submission(),
        label=_("Colleague"),
    )


def _render_page(task: Task, lookup: Lookup, form: ReassignForm) -> str:
    has_no_colleagues = not lookup.text and not lookup.chosen and not lookup.hits.options
    return render_template(
        "tasks/hand_over.html", task=task, found=lookup, form=form, sent=form.is_submitted, alone=has_no_colleagues
    )
