"""The page of a task's clock, and orders that change it."""

from __future__ import annotations

import datetime as dt
from functools import cache
from typing import Final

from flask import Blueprint, abort, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import NotAuthorized, Task, UnitOfWork
from web.core.composition import Reading, composition, directory, reading, transact
from web.core.display.due_date_explanations import sum_facts
from web.core.display.skipped_tasks import skipped_tasks
from web.core.forms.page_forms import (
    A_DUE_DATE,
    ON_A_PAPER,
    add_error,
    choice_field,
    choices,
    date_field,
    page_form,
    reason_field,
    schema,
    text_field,
)
from web.core.http.preferences import select_locale
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import opens_task, readable_task
from web.core.task_forms import BoundForm, TaskForm
from web.core.task_forms.schema import FormSchema
from web.core.text.escalation import when_words
from web.core.text.formatting import long_date
from web.deadlines.due_dates.labels import ORDERS, STATES, say_history
from workflows.core.calendar import late_from
from workflows.core.form_values import as_day
from workflows.deadlines.due_dates import ClockState, ClockView, find_clock, plan_ahead
from workflows.deadlines.due_dates.errors import OrderRefused
from workflows.deadlines.due_dates.extensions import FURTHEST, Order, OrderKind, Orders
from workflows.organization.authority import Authority, may_read_clocks
from workflows.organization.positions.capacities import Directory
from workflows.organization.structure.calendar_areas import areas_of

_POLICY: Final = Authority(Directory())
blueprint = Blueprint("clocks", __name__, url_prefix="/clocks")
_POSSIBLE: Final = {
    ClockState.RUNNING: (OrderKind.EXTEND, OrderKind.PAUSE),
    ClockState.PAUSED: (OrderKind.RESUME,),
    ClockState.MET: (OrderKind.EXTEND,),
    ClockState.MISSED: (OrderKind.EXTEND,),
}
_FIELDS: Final = {name: name for name in ("number", "authority", "reason", "dated", "due")} | {"far": "due"}


@blueprint.get("/<task_id>")
@signed_in
def show(task_id: str) -> str:
    """Show until when a task is due and why, what happened to that date, and who is told next."""
    with reading() as read:
        task, may_order = _task(read, task_id)
        clock = find_clock(read.session, task.id)
        bound = _form(read).open(_choices(clock)) if may_order and clock is not None else None
        return _page(read, task, clock, bound)


@blueprint.post("/<task_id>")
@signed_in
def order(task_id: str) -> str | tuple[str, int] | Response:
    """Record an order by which the date is extended, stands still or goes on."""
    with reading() as read:
        task, may_order = _task(read, task_id)
        if not may_order:
            abort(403)
        clock = find_clock(read.session, task.id)
        bound = _form(read).submit(_choices(clock), request.form.to_dict(flat=False))
        if clock is None or bound.errors:
            return _page(read, task, clock, bound if clock else None), 422
        if bound.values["act"] == OrderKind.EXTEND and not bound.values.get("due"):
            add_error(bound, "due", _("Enter the new due date."))
            return _page(read, task, clock, bound), 422
    values = bound.values
    kind = OrderKind(str(values["act"]))
    what = Order(
        number=str(values["number"]), dated=as_day(values["dated"]), authority=str(values["authority"]),
        reason=str(values["reason"]),
    )  # fmt: skip
    day = as_day(values["due"]) if kind is OrderKind.EXTEND else None
    try:
        transact(lambda uow: _carry_out(uow, task.id, kind, what, day))
    except OrderRefused as refused:
        with reading() as read:
            add_error(bound, _FIELDS.get(str(refused.facts["why"]), "act"), _refusal(refused, clock))
            return _page(read, task, find_clock(read.session, task.id), bound), 422
    flash(_("The order is recorded. The due date and the reminders follow it."), "done")
    return redirect(url_for("clocks.show", task_id=task_id), code=303)


def _carry_out(uow: UnitOfWork, task_id: str, kind: OrderKind, what: Order, day: dt.date | None) -> None:
    orders = Orders(areas_of)
    if kind is OrderKind.EXTEND and day is not None:
        orders.extend(uow, task_id, what, day)
    elif kind is OrderKind.PAUSE:
        orders.pause(uow, task_id, what)
    else:
        orders.resume(uow, task_id, what)


def _task(read: Reading, task_id: str) -> tuple[Task, bool]:
    """Return a task whose clock this person may see, and whether they may record orders on it."""
    found = read.tasks.get(task_id)
    try:
        _POLICY.check_task(read.session, "set_due", found, current_user.actor, read.now)
    except NotAuthorized:
        if may_read_clocks(current_user.actor.groups):
            return found, False  # orders on due dates are read by auditors, whosever work they are about
        return readable_task(read, current_user, task_id), False
    return found, True


def _page(read: Reading, task: Task, clock: ClockView | None, bound: BoundForm | None) -> str:
    subject = (
        composition().panels.subjects(read, [task.business_key]).get(task.business_key) if task.business_key else None
    )
    return render_template(
        "clocks/clock.html",
        **sum_facts(read, clock),
        task=task,
        opens_task=opens_task(read, current_user, task.id),
        subject=subject,
        state=skipped_tasks(read, [task]).get(task.id, STATES[clock.state]) if clock else "",
        now=read.now,
        working_days=directory().day_counter(read.session, read.now)(late_from(clock.due, clock.started_at), clock.unit)
        if clock
        else None,
        history=say_history(read, clock) if clock else [],
        ahead=[(when_words(step.days), at) for step, at in plan_ahead(read.session, clock, areas_of)] if clock else [],
        form=bound,
    )


def _form(read: Reading) -> TaskForm:
    return page_form(read, _order(select_locale()))


@cache
def _order(_locale: str) -> FormSchema:
    return schema(
        "clock-order",
        choice_field("act", _("What the order does"), valuesKey="acts"),
        date_field(
            "due",
            _("New due date"),
            hint=_("Only needed for an extension."),
            required=False,
            within={**A_DUE_DATE, "dayOff": True},
        ),
        text_field("number", _("Number of the order"), hint=_("For example: ที่ นร 1100/ว 9")),
        date_field("dated", _("Date of the order"), within=ON_A_PAPER),
        text_field("authority", _("Who decided it"), hint=_("For example: ก.น.บ., the governor")),
        reason_field(_("Reason"), hint=_("It is kept permanently and shown with the date.")),
    )


def _choices(clock: ClockView | None) -> dict[str, object]:
    possible = _POSSIBLE.get(clock.state, ()) if clock else ()
    return {"acts": choices([(kind.value, str(ORDERS[kind])) for kind in possible])}


def _refusal(refused: OrderRefused, clock: ClockView) -> str:
    furthest = long_date(clock.due + FURTHEST)
    texts = {
        "due": _("Choose a day after %(date)s.", date=long_date(clock.due)),
        "far": _("Choose a day up to %(date)s. One order extends by ten years at most.", date=furthest),
        "dated": _("The order cannot be dated later than today."),
        "number": _("Enter the number of the order."),
        "authority": _("Enter who decided it."),
        "reason": _("Enter a reason."),
    }
    return str(texts.get(str(refused.facts["why"]), _("The deadline has changed in the meantime. Check it again.")))
