"""The form that records an official order to extend, pause or resume a task's deadline.

Its fields describe the order, so none of them is filled from the stored deadline.
"""

from __future__ import annotations

import datetime as dt
from typing import Final

from flask import abort
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.forms.date_ranges import DUE_DATE_LIMITS, RECENT_DATE_LIMITS
from saanphaen.web.core.record_forms import (
    Choice,
    EditForm,
    LongText,
    PastDay,
    PlannedDay,
    Text,
)
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.deadlines.due_dates.labels import ORDERS
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.deadlines.conversation.time_requests import extend_by_order
from saanphaen.workflows.deadlines.due_dates import DeadlineState, DeadlineView, find_deadline
from saanphaen.workflows.deadlines.due_dates.errors import OrderRefused
from saanphaen.workflows.deadlines.due_dates.extensions import MAX_EXTENSION, Order, OrderKind, Orders

_ORDERS_BY_STATE: Final = {
    DeadlineState.RUNNING: (OrderKind.EXTEND, OrderKind.PAUSE),
    DeadlineState.PAUSED: (OrderKind.RESUME,),
    DeadlineState.MET: (OrderKind.EXTEND,),
    DeadlineState.MISSED: (OrderKind.EXTEND,),
}
_FIELD_BY_ERROR_REASON: Final = {name: name for name in ("number", "authority", "reason", "due")} | {"far": "due"}


class OrderForm(EditForm[DeadlineView]):
    """Extends, pauses or resumes a due date. An extension replaces the due date, so the user must have seen it."""

    # The HTML inputs have the same name prefix as those of task forms.
    name_prefix = "v:"

    act = Choice[str](_l("What the order does"), stored=False)
    due = PlannedDay(
        _l("New due date"),
        required=False,
        hint=_l("Only needed for an extension."),
        within={**DUE_DATE_LIMITS, "dayOff": True},
        stored=False,
    )
    number = Text(_l("Number of the order"), limit=300, hint=_l("For example: ที่ นร 1100/ว 9"), stored=False)
    dated = PastDay(_l("Date of the order"), within=RECENT_DATE_LIMITS, stored=False)
    authority = Text(_l("Who decided it"), limit=300, hint=_l("For example: ก.น.บ., the governor"), stored=False)
    reason = LongText(
        _l("Reason"), limit=MAX_REASON_LENGTH, hint=_l("It is kept permanently and shown with the date."), stored=False
    )

    def __init__(self, task_id: str, deadline: DeadlineView, requested: dt.date | None = None) -> None:
        super().__init__(deadline, {"act": OrderKind.EXTEND.value, "due": requested} if requested else None)
        self.task_id = task_id
        self.change("act", choices={kind.value: ORDERS[kind] for kind in _ORDERS_BY_STATE.get(deadline.state, ())})

    def record_order(self, uow: UnitOfWork) -> dt.date | None:
        """Record the order of a valid form. For an extension, return the day that applies."""
        orders = Orders(areas_of)
        order = Order(number=self.number, dated=self.dated, authority=self.authority, reason=self.reason)
        if self.act == OrderKind.EXTEND and self.due is not None:
            return extend_by_order(uow, self.task_id, order, self.due)
        if self.act == OrderKind.PAUSE:
            orders.pause(uow, self.task_id, order)
        else:
            orders.resume(uow, self.task_id, order)
        return None

    @override
    def state_of(self, deadline: DeadlineView, /) -> object:
        return deadline.due

    @override
    def lock(self, uow: UnitOfWork) -> DeadlineView:
        """Read the deadline without a lock. The engine rejects a concurrent change to its task."""
        return find_deadline(uow.session, self.task_id) or abort(404)

    @override
    def check(self, _read: Reading, /) -> None:
        if self.act == OrderKind.EXTEND and self.due is None:
            self.add_error("due", _("Enter the new due date."))

    @override
    def show_refusal(self, error: DomainError) -> None:
        if isinstance(error, OrderRefused):
            self.add_error(
                _FIELD_BY_ERROR_REASON.get(str(error.facts["why"]), "act"), _refusal_message(error, self.record)
            )
        else:
            super().show_refusal(error)


def _refusal_message(error: OrderRefused, deadline: DeadlineView) -> str:
    furthest = long_date(deadline.due + MAX_EXTENSION)
    texts = {
        "due": _("Choose a day after %(date)s.", date=long_date(deadline.due)),
        "far": _("Choose a day up to %(date)s. One order extends by ten years at most.", date=furthest),
        "number": _("Enter the number of the order."),
        "authority": _("Enter who decided it."),
        "reason": _("Enter a reason."),
    }
    return str(texts.get(str(error.facts["why"]), _("The deadline has changed in the meantime. Check it again.")))
