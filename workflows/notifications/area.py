"""Declares the commands, listeners and scheduled jobs of the notifications area."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Final

from saanphaen.workflows.core.ordering import Ordered
from saanphaen.workflows.imports.subscription_notices import SUBSCRIPTION_NOTIFIER, SubscriptionNotifier
from saanphaen.workflows.notifications.acting_orders import notify_of_early_end, notify_of_moved_end, notify_of_order
from saanphaen.workflows.notifications.approval_requests import (
    ProposalNotices,
    notify_of_request,
    withdraw_request_notices,
)
from saanphaen.workflows.notifications.new_tasks import TaskEventRecorder
from saanphaen.workflows.notifications.new_tasks.exclusions import track_exclusions
from saanphaen.workflows.notifications.new_tasks.unassignable import notify_vacated_positions
from saanphaen.workflows.notifications.staff_departures import (
    notify_of_dismissal,
    notify_of_reinstatement,
    notify_of_service_change,
)
from saanphaen.workflows.notifications.subscriptions import dismiss_refresh_notice, notify_of_refresh
from saanphaen.workflows.notifications.template_commands import ChangeMessageText
from saanphaen.workflows.notifications.unmigrated_cases import MigrationJob
from saanphaen.workflows.organization.approvals.notices import NOTIFY_OF_REQUEST, WITHDRAW_REQUEST_NOTICES
from saanphaen.workflows.organization.authority import Authority
from saanphaen.workflows.organization.declarations import AreaDeclarations
from saanphaen.workflows.organization.delegation.dependent_terms import listen_for_term_changes
from saanphaen.workflows.organization.delegation.task_reassignment import TaskReassignmentJob
from saanphaen.workflows.organization.staffing.notices import STAFF_NOTIFIER, StaffNotifier

if TYPE_CHECKING:
    from saanphaen.engine import Duty, EventListener


def _listeners() -> list[Ordered[EventListener]]:
    return [
        Ordered(20, TaskEventRecorder()),
        Ordered(25, track_exclusions),
        Ordered(30, ProposalNotices()),
    ]


def _scheduled_jobs(authority: Authority) -> list[Ordered[Duty]]:
    return [
        Ordered(10, TaskReassignmentJob(authority, on_vacated=notify_vacated_positions)),
        Ordered(80, MigrationJob()),
    ]


_STAFF_NOTIFIER: Final = StaffNotifier(
    order_issued=notify_of_order,
    acting_ended=notify_of_early_end,
    acting_end_moved=notify_of_moved_end,
    dismissed=notify_of_dismissal,
    reinstated=notify_of_reinstatement,
    service_changed=notify_of_service_change,
)

AREA: Final = AreaDeclarations(
    commands=(ChangeMessageText,),
    provides=(
        NOTIFY_OF_REQUEST.provided_by(notify_of_request),
        WITHDRAW_REQUEST_NOTICES.provided_by(withdraw_request_notices),
        STAFF_NOTIFIER.provided_by(_STAFF_NOTIFIER),
        SUBSCRIPTION_NOTIFIER.provided_by(SubscriptionNotifier(send=notify_of_refresh, dismiss=dismiss_refresh_notice)),
    ),
    listeners=_listeners,
    scheduled_jobs=_scheduled_jobs,
    session_listeners=(Ordered(10, partial(listen_for_term_changes, notify_of_moved_end)),),
)
