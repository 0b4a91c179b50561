"""Provides the dates that forms validate against: those of a plan and its cycle, and an office's holidays.

A form's date limit refers to such a date by name. The prefix `PLAN_DAY` names an event in the plan's history, and
`CYCLE_DUE` names a due date in the schedule of the planning cycle.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection
from functools import cached_property
from typing import Final

from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.task_forms.date_limits import Days, KnownDay
from saanphaen.web.core.text.formatting import bangkok_date, weekday_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.workflows.budget.project_changes.decisions import earliest_decision_day
from saanphaen.workflows.core.calendar import read_calendar
from saanphaen.workflows.core.places.geography import NATION, areas_or_nation
from saanphaen.workflows.organization.roles import unit_of
from saanphaen.workflows.plans.schedule.reference_dates import PLAN_DAY, PlanDay, TaskMilestones
from saanphaen.workflows.processes.calendar_steps import CALENDAR_NAMES
from saanphaen.workflows.processes.cycle_dates import CYCLE_DUE

CASE_STARTED: Final = "case:started"
"""The day on which a task's process instance started. The real request may be earlier, so its limits only ask."""
CHANGE_EARLIEST: Final = "change:earliest"
"""The first day on which a task's decision on a project change can have been made."""
_PLAN_DAYS: Final[dict[PlanDay, LazyString]] = {
    PlanDay.CIRCULAR: _l("the date of the circular that started the cycle"),
    PlanDay.NOTICE: _l("the first day for which a consultative meeting can be called"),
    PlanDay.INVITED: _l("the day on which the invitation was signed here"),
    PlanDay.EDITION: _l("the day on which the files of this edition were uploaded"),
    PlanDay.CONSULTED: _l("the day of the consultative meeting"),
    PlanDay.COMMITTEE: _l("the day on which the committee of the province or cluster resolved"),
    PlanDay.SUBMITTED: _l("the day on which the plan was submitted"),
    PlanDay.REGIONAL: _l("the day on which the regional sub-committee resolved"),
    PlanDay.NATIONAL: _l("the day on which the policy committee resolved"),
    PlanDay.CABINET: _l("the day on which cabinet resolved"),
}


def reference_date_descriptions() -> dict[str, str]:
    """Return a description of each date that a date limit can refer to, by its name."""
    plan_dates = {f"{PLAN_DAY}{day}": str(description) for day, description in _PLAN_DAYS.items()}
    due = {
        f"{CYCLE_DUE}{code}": _("the due date of “%(step)s”", step=translated(name))
        for code, name in CALENDAR_NAMES.items()
    }
    case_dates = {
        CASE_STARTED: str(_("the day on which this matter was entered here")),
        CHANGE_EARLIEST: str(_("the first possible day of this decision on a project change")),
    }
    return case_dates | plan_dates | due


def task_reference_dates(read: Reading, task: Task, *, plans: Collection[str] = ()) -> Days:
    """Return the reference dates for a task's form. They are loaded only when a limit needs them."""
    lookup = _TaskDateLookup(read, task, plans)
    return Days(lookup.known, holiday_name_lookup(read, unit_of(task.candidate_groups)), lookup.may_be_from_paper)


class _TaskDateLookup:
    """Looks up the reference dates of one task, and caches each one."""

    def __init__(self, read: Reading, task: Task, plans: Collection[str]) -> None:
        self._read = read
        self._task = task
        self._plans = plans
        self._cache: dict[str, KnownDay | None] = {}

    @cached_property
    def _days(self) -> TaskMilestones:
        return TaskMilestones(self._read.session, self._task, today=bangkok_date(self._read.now), plans=self._plans)

    def may_be_from_paper(self, name: str, day: dt.date) -> bool:
        """Return whether a day may precede the named date, because that only says when paper work was entered."""
        return name.startswith(PLAN_DAY) and self._days.may_be_from_paper(PlanDay(name.removeprefix(PLAN_DAY)), day)

    def known(self, name: str) -> KnownDay | None:
        """Return the date that a limit refers to, or None if the name is unknown or the date is not set yet."""
        if name not in self._cache:
            self._cache[name] = self._find(name)
        return self._cache[name]

    def _find(self, name: str) -> KnownDay | None:
        description = reference_date_descriptions().get(name)
        if description is None:
            return None
        if name == CHANGE_EARLIEST:
            event = earliest_decision_day(self._read, self._task)
            return KnownDay(event.day, _(event.description)) if event and event.day else None
        if name == CASE_STARTED:
            started_at = self._read.instances.get(self._task.instance_id).started_at
            return KnownDay(bangkok_date(started_at), description, is_answered=True)
        kind = name.partition(":")[2]
        day = self._days.due(kind) if name.startswith(CYCLE_DUE) else self._days.of(PlanDay(kind))
        if day is None:
            return None
        cycle = self._days.cycle
        is_notice = cycle is not None and name == f"{PLAN_DAY}{PlanDay.NOTICE}"
        return KnownDay(day, description, notice_period_message(cycle.notice_days, day) if cycle and is_notice else "")


def holiday_name_lookup(read: Reading, unit: str = NATION) -> Callable[[dt.date], str]:
    """Return a function that gives the name of a unit's day off, or an empty string for a working day."""

    def name(day: dt.date) -> str:
        day_off = read_calendar(read.session, areas_or_nation(unit)).non_working_days.find(day)
        return translated(day_off.name) if day_off is not None else ""

    return name


def notice_period_message(days: int, first: dt.date) -> str:
    """Return a message with the notice that a consultative meeting requires, and its earliest date."""
    if not days:
        return str(
            _("This date is in the past. The earliest possible meeting date is %(day)s.", day=weekday_date(first))
        )
    return str(
        ngettext(
            "Notice of %(num)d day is required. The earliest possible meeting date is %(day)s.",
            "Notice of %(num)d days is required. The earliest possible meeting date is %(day)s.",
            days,
            day=weekday_date(first),
        )
    )
