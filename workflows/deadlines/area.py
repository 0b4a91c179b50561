"""Declares the commands, listeners and scheduled jobs of the deadlines feature.

The number in `Ordered` sorts an entry among those of other features. `Duty` is the engine's term for a scheduled job,
and `provides` supplies the implementations of hooks that other features declare.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from saanphaen.workflows.core.calendar.commands import CALENDAR_GUARD
from saanphaen.workflows.core.ordering import Ordered
from saanphaen.workflows.core.places.calendar_areas import areas_of
from saanphaen.workflows.deadlines.conversation.listener import close_unanswered_notes
from saanphaen.workflows.deadlines.conversation.return_requests import pass_on_return_requests
from saanphaen.workflows.deadlines.due_dates import DeadlineListener, EscalationActionJob, EscalationJob
from saanphaen.workflows.deadlines.due_dates.escalation_commands import AssignPolicy, SavePolicy
from saanphaen.workflows.deadlines.due_dates.notifications import SETTLE_NOTIFICATIONS
from saanphaen.workflows.deadlines.holidays.commands import ChangeCalendar, refuse_unapproved_calendar_change
from saanphaen.workflows.deadlines.holidays.undo import UndoHolidayImport
from saanphaen.workflows.deadlines.outdated_notifications import settle_notifications
from saanphaen.workflows.deadlines.recalculation import DueDateRecalculationJob
from saanphaen.workflows.deadlines.recalculation.reschedulings import update_rescheduled_deadlines
from saanphaen.workflows.organization.authority import Authority
from saanphaen.workflows.organization.declarations import AreaDeclarations
from saanphaen.workflows.organization.directory.position_holders import OrganizationPositions
from saanphaen.workflows.plans.process.completion import AFTER_COMPLETION
from saanphaen.workflows.plans.queries.provenance import finished_at
from saanphaen.workflows.plans.schedule.rescheduling import DATE_RESCHEDULED
from saanphaen.workflows.processes.definitions import legal_basis_of

if TYPE_CHECKING:
    from saanphaen.engine import Duty, EventListener


def calendar_recalculation_job() -> DueDateRecalculationJob:
    """Return the scheduled job that moves open due dates after a change of the calendar."""
    return DueDateRecalculationJob(areas_of=areas_of, positions=OrganizationPositions())


def _listeners() -> list[Ordered[EventListener]]:
    return [
        Ordered(10, DeadlineListener(areas_of=areas_of, basis_of=legal_basis_of, finished_at=finished_at)),
        Ordered(11, close_unanswered_notes),
    ]


def _scheduled_jobs(_authority: Authority) -> list[Ordered[Duty]]:
    positions = OrganizationPositions()
    return [
        Ordered(30, calendar_recalculation_job()),
        Ordered(50, EscalationJob(areas_of=areas_of, positions=positions, announces_new_tasks=True)),
        Ordered(60, EscalationActionJob(positions=positions)),
    ]


AREA: Final = AreaDeclarations(
    commands=(
        AssignPolicy,
        SavePolicy,
        ChangeCalendar,
        UndoHolidayImport,
    ),
    provides=(
        CALENDAR_GUARD.provided_by(refuse_unapproved_calendar_change),
        AFTER_COMPLETION.provided_by(pass_on_return_requests),
        SETTLE_NOTIFICATIONS.provided_by(settle_notifications),
        DATE_RESCHEDULED.provided_by(update_rescheduled_deadlines),
    ),
    listeners=_listeners,
    scheduled_jobs=_scheduled_jobs,
)
