"""What the deadlines area contributes to the engine."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from workflows.calendar.commands import CALENDAR_GUARD
from workflows.clocks import ClockKeeper, Deeds, LadderSweep
from workflows.clocks.positions import OrganizationPositions
from workflows.configuration.escalation import AssignPolicy, SavePolicy
from workflows.configuration.holidays import ChangeCalendar, guard_calendar
from workflows.core.ordering import Ordered
from workflows.declarations import Area
from workflows.definitions import basis_of
from workflows.organization.areas import areas_of
from workflows.organization.authority import Authority
from workflows.plans.provenance import finished_at
from workflows.plans.schedule.reissues import DATE_REISSUED
from workflows.recounts import Recounting
from workflows.recounts.reissues import follow_reissued_date
from workflows.undo.holidays import UndoHolidayImport

if TYPE_CHECKING:
    from engine import Duty, EventListener


def calendar_recount() -> Recounting:
    """Return the scheduled job that moves open due dates after a change of the calendar."""
    return Recounting(areas_of=areas_of, positions=OrganizationPositions())


def _listeners() -> list[Ordered[EventListener]]:
    return [Ordered(10, ClockKeeper(areas_of=areas_of, basis_of=basis_of, finished_at=finished_at))]


def _scheduled_jobs(_authority: Authority) -> list[Ordered[Duty]]:
    positions = OrganizationPositions()
    return [
        Ordered(30, calendar_recount()),
        Ordered(50, LadderSweep(areas_of=areas_of, positions=positions, tells_with_task=True)),
        Ordered(60, Deeds(positions=positions)),
    ]


AREA: Final = Area(
    commands=(
        AssignPolicy,
        SavePolicy,
        ChangeCalendar,
        UndoHolidayImport,
    ),
    provides=(
        CALENDAR_GUARD.provided_by(guard_calendar),
        DATE_REISSUED.provided_by(follow_reissued_date),
    ),
    listeners=_listeners,
    scheduled_jobs=_scheduled_jobs,
)
