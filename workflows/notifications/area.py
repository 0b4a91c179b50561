"""Declares the commands, listeners and scheduled jobs of the notifications area."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Final

from workflows.core.ordering import Ordered
from workflows.imports.subscription_notices import SUBSCRIPTION_NOTIFIER, SubscriptionNotifier
from workflows.notifications.acting_orders import tell_of_end, tell_of_order, tell_of_other_end
from workflows.notifications.approval_requests import ProposalNotices, notify_of_request, withdraw_request_notices
from workflows.notifications.new_tasks import ArrivalKeeper
from workflows.notifications.new_tasks.unassignable import tell_of_vacant
from workflows.notifications.staff_departures import tell_of_dismissal, tell_of_service
from workflows.notifications.subscriptions import dismiss_refresh_notice, notify_of_refresh
from workflows.notifications.template_commands import ChangeMessageText
from workflows.organization.approvals.notices import NOTIFY_OF_REQUEST, WITHDRAW_REQUEST_NOTICES
from workflows.organization.authority import Authority
from workflows.organization.declarations import Area
from workflows.organization.delegation.dependent_terms import follow_terms
from workflows.organization.delegation.legacy_terms import cut_what_outlasts
from workflows.organization.delegation.task_reassignment import LapsedTasks
from workflows.organization.staffing.notices import STAFF_NOTIFIER, StaffNotifier

if TYPE_CHECKING:
    from engine import Duty, EventListener


def _listeners() -> list[Ordered[EventListener]]:
    return [
        Ordered(20, ArrivalKeeper()),
        Ordered(30, ProposalNotices()),
    ]


def _scheduled_jobs(authority: Authority) -> list[Ordered[Duty]]:
    return [
        Ordered(10, LapsedTasks(authority, left=tell_of_vacant)),
    ]


_STAFF_NOTIFIER: Final = StaffNotifier(
    order_issued=tell_of_order,
    acting_ended=tell_of_end,
    acting_end_moved=tell_of_other_end,
    dismissed=tell_of_dismissal,
    service_changed=tell_of_service,
)

AREA: Final = Area(
    commands=(ChangeMessageText,),
    provides=(
        NOTIFY_OF_REQUEST.provided_by(notify_of_request),
        WITHDRAW_REQUEST_NOTICES.provided_by(withdraw_request_notices),
        STAFF_NOTIFIER.provided_by(_STAFF_NOTIFIER),
        SUBSCRIPTION_NOTIFIER.provided_by(SubscriptionNotifier(send=notify_of_refresh, dismiss=dismiss_refresh_notice)),
    ),
    listeners=_listeners,
    scheduled_jobs=_scheduled_jobs,
    session_listeners=(Ordered(10, partial(follow_terms, tell_of_other_end)),),
    start_up=(Ordered(20, partial(cut_what_outlasts, tell=tell_of_other_end)),),
)
