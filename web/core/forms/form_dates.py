"""What forms know of days: those of a plan and its cycle in words, and the days off of an office."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Collection
from typing import Final

from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from engine import Task
from web.core.composition import Reading
from web.core.task_forms.date_limits import Days, KnownDay
from web.core.text.formatting import bangkok_date, weekday_date
from web.core.text.translated_names import translated
from workflows.core.calendar import read_calendar
from workflows.organization.geography import NATION, areas_or_nation
from workflows.organization.roles import unit_of
from workflows.plans.schedule.reference_dates import PLAN_DAY, PlanDay, TaskDays
from workflows.processes.calendar_steps import CALENDAR_NAMES
from workflows.processes.cycle_dates import CYCLE_DUE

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


def day_names() -> dict[str, str]:
    """Return in words the days that limits can name."""
    path = {f"{PLAN_DAY}{day}": str(words) for day, words in _PLAN_DAYS.items()}
    due = {
        f"{CYCLE_DUE}{code}": _("the due date of “%(step)s”", step=translated(name))
        for code, name in CALENDAR_NAMES.items()
    }
    return path | due


def days_of_task(read: Reading, task: Task, *, plans: Collection[str] = ()) -> Days:
    """Return the days of a task's form; nothing is read until a limit asks."""
    return Days(_OfTask(read, task, plans).known, days_off(read, unit_of(task.candidate_groups)))


class _OfTask:
    """The days of one task, each read once."""

    def __init__(self, read: Reading, task: Task, plans: Collection[str]) -> None:
        self._read, self._task, self._plans = read, task, plans
        self._found: dict[str, KnownDay | None] = {}
        self._days: TaskDays | None = None

    def known(self, name: str) -> KnownDay | None:
        """Return the day that a limit names; None where it names none, or that day is not there yet."""
        if name not in self._found:
            self._found[name] = self._find(name)
        return self._found[name]

    def _find(self, name: str) -> KnownDay | None:
        what = day_names().get(name)
        if what is None:
            return None
        if self._days is None:
            self._days = TaskDays(self._read.session, self._task, today=bangkok_date(self._read.now), plans=self._plans)
        kind = name.partition(":")[2]
        day = self._days.due(kind) if name.startswith(CYCLE_DUE) else self._days.of(PlanDay(kind))
        if day is None:
            return None
        cycle = self._days.cycle
        is_notice = cycle is not None and name == f"{PLAN_DAY}{PlanDay.NOTICE}"
        return KnownDay(day, what, told_notice(cycle.notice_days, day) if cycle and is_notice else "")


def days_off(read: Reading, unit: str = NATION) -> Callable[[dt.date], str]:
    """Return what tells the name of a day off at a unit, and nothing of a working day."""

    def name(day: dt.date) -> str:
        found = read_calendar(read.session, areas_or_nation(unit)).days_off.find(day)
        return translated(found.name) if found is not None else ""

    return name


def told_notice(days: int, first: dt.date) -> str:
    """Say how long before a consultative meeting it is called, and for which day it can be."""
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
