"""Views that show a task's deadline and record the orders that change it."""

from __future__ import annotations

from typing import Final

from flask import Blueprint, abort, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import NotAuthorized, Task, TaskNotFound
from saanphaen.web.core.composition import Reading, composition, directory, reading
from saanphaen.web.core.display.due_date_explanations import due_date_context
from saanphaen.web.core.display.skipped_tasks import skipped_tasks
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import may_open_task, readable_task
from saanphaen.web.core.text.escalation import describe_timing
from saanphaen.web.deadlines.conversation.days_off import with_day_off_note
from saanphaen.web.deadlines.conversation.thread import TaskThread
from saanphaen.web.deadlines.due_dates.forms import OrderForm
from saanphaen.web.deadlines.due_dates.labels import STATES
from saanphaen.workflows.core.calendar import late_from
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.deadlines.conversation.queries import find_delay
from saanphaen.workflows.deadlines.due_dates import DeadlineView, find_deadline, upcoming_escalations
from saanphaen.workflows.organization.authority import Authority, may_read_all_deadlines
from saanphaen.workflows.organization.positions.capacities import Directory
from saanphaen.workflows.organization.requests.readers import is_hidden_from

_POLICY: Final = Authority(Directory())
blueprint = Blueprint("due_dates", __name__, url_prefix="/clocks")
set_access_heading(blueprint, "tasks")


@blueprint.get("/<task_id>")
@signed_in
@describe_route(_l("A task's due date and its history"), expect.DUE_DATE_READERS)
def show(task_id: str) -> str:
    """Show when and why a task is due, the history of that date, and the upcoming reminders."""
    with reading() as read:
        task, may_order = _task_with_permission(read, task_id)
        deadline = find_deadline(read.session, task.id)
        if not may_order or deadline is None:
            return _render_page(read, task, deadline, None)
        asked = find_delay(read.session, task.id).open_request
        return _render_page(read, task, deadline, OrderForm(task.id, deadline, asked.until if asked else None))


@blueprint.post("/<task_id>")
@signed_in
@describe_route(_l("Extend or pause a deadline by order"), expect.DUE_DATE_MANAGERS.checked)
def order(task_id: str) -> str | tuple[str, int] | Response:
    """Record an order that extends, pauses or resumes a deadline."""
    with reading() as read:
        task, may_order = _task_with_permission(read, task_id)
        if not may_order:
            abort(403)
        deadline = find_deadline(read.session, task.id)
        if deadline is None:
            return _render_page(read, task, None, None), 422
        form = OrderForm(task.id, deadline)
    if not (saved := form.submit(form.record_order)):
        with reading() as read:
            return _render_page(read, task, find_deadline(read.session, task.id), form), form.status
    message = _("The order is recorded. The due date and the reminders follow it.")
    flash(with_day_off_note(message, form.due, saved.result), "done")
    return redirect(url_for("due_dates.show", task_id=task_id), code=303)


def _task_with_permission(read: Reading, task_id: str) -> tuple[Task, bool]:
    """Return a task whose deadline the user may see, and whether they may record orders on it."""
    task = read.tasks.get(task_id)
    if is_hidden_from(read.session, task, current_user.person_id, read.now):
        raise TaskNotFound
    try:
        _POLICY.check_task(read.session, "set_due", task, current_user.actor, read.now)
    except NotAuthorized:
        if may_read_all_deadlines(current_user.actor.groups):
            return task, False  # Auditors may read the orders on any unit's deadlines.
        return readable_task(read, current_user, task_id), False
    return task, True


def _render_page(read: Reading, task: Task, deadline: DeadlineView | None, form: OrderForm | None) -> str:
    subject = (
        composition().panels.subjects(read, [task.business_key]).get(task.business_key) if task.business_key else None
    )
    return render_template(
        "due_dates/deadline.html",
        **due_date_context(read, deadline),
        task=task,
        opens_task=may_open_task(read, current_user, task.id),
        subject=subject,
        state=skipped_tasks(read, [task]).get(task.id, STATES[deadline.state]) if deadline else "",
        now=read.now,
        working_days=directory().day_counter(read.session, read.now)(
            late_from(deadline.due, deadline.started_at), deadline.unit
        )
        if deadline
        else None,
        thread=TaskThread(read, task),
        upcoming_reminders=[
            (describe_timing(step.days), at) for step, at in upcoming_escalations(read.session, deadline, areas_of)
        ]
        if deadline
        else [],
        form=form,
    )
