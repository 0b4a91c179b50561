"""Updates the deadlines and notifies the owners of tasks when an order reschedules a calendar step."""

from __future__ import annotations

import datetime as dt

from sqlalchemy.orm import Session

from saanphaen.workflows.deadlines.due_dates import OrganizationPositions, store_calculations
from saanphaen.workflows.deadlines.recalculation.notifications import notify_rescheduled_owners
from saanphaen.workflows.plans.schedule.rescheduling import RescheduledDate


def update_rescheduled_deadlines(session: Session, rescheduled: RescheduledDate, now: dt.datetime) -> None:
    """Record how the due dates are now counted, and notify the owners of the tasks that moved."""
    order = rescheduled.order
    # `following` holds all tasks that are due at some distance from the step's date. Those whose due date stays are
    # included, because it now comes from the order.
    store_calculations(session, ((task.task_id, task.offset, rescheduled.day) for task in rescheduled.following))
    notify_rescheduled_owners(
        session,
        {task.task_id: task.due for task in rescheduled.moved},
        order.new_due,
        key=f"reissue:{order.id}",
        reason=f"{order.reason} ({order.order_ref})",
        positions=OrganizationPositions(),
        now=now,
    )
