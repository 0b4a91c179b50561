"""Resolves the due dates in diagrams, using the cycle's calendar or the working-day calendar.

A diagram gives a task either a period or a step of the planning cycle's calendar. An imposed date, such as a reviewer's
deadline for resubmission, can override both. The engine calls `spell` to learn how a date is calculated, and `resolve`
to get the time.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import replace
from itertools import dropwhile
from typing import Final

from sqlalchemy import bindparam, or_, select
from sqlalchemy.orm import Session

from saanphaen.engine import DueDateCalendar, SpelledDueDates, Variables
from saanphaen.workflows.core.calendar import SAME_DAY, CalendarPeriod, CountedDate, Unit, day_of, end_of, read_period
from saanphaen.workflows.core.form_values import day as day_in
from saanphaen.workflows.core.form_values import text
from saanphaen.workflows.plans.models import Cycle, CycleDue
from saanphaen.workflows.plans.schedule.imposed_dates import last_day_of_notice, resubmission_deadline
from saanphaen.workflows.processes.calendar_steps import CALENDAR
from saanphaen.workflows.processes.cycle_dates import CycleDate, read_cycle_date

FALLBACK_PERIOD: Final = CalendarPeriod(10, Unit.WORKING)
"""The period for a task whose calendar step has no date yet. A task without a due date would be overlooked."""

MEETING_DATE_VARIABLE: Final = "gives_notice_of"
"""The task variable with the date of a meeting that the task announces. The task is due in time to give notice."""

PREPARED_STEP_VARIABLE: Final = "prepares"
"""The task variable naming the calendar date that the task prepares for, such as `cycle:consultation`.

The task is due on that date at the latest.
"""

# The calendar steps that keep their date when a reviewer returns the plan with a deadline.
UNAFFECTED_BY_RETURN: Final = frozenset({"cluster_inputs", "announcement"})
_SEQUENTIAL_STEPS: Final = tuple(step.code for step in CALENDAR if step.code != "cluster_inputs")
_DAY_BEFORE: Final = str(CalendarPeriod(-1, Unit.WORKING))

# Selects the unit's own date for a step, or else the date that applies to all units.
_DUE: Final = (
    select(CycleDue.due, CycleDue.original_due)
    .join(Cycle, Cycle.id == CycleDue.cycle_id)
    .where(Cycle.code == bindparam("cycle"), CycleDue.step == bindparam("step"))
    .where(or_(CycleDue.unit == "", CycleDue.unit == bindparam("unit")))
    .order_by(CycleDue.unit.desc())
    .limit(1)
)


class _CheckedDueDate(str):
    """A due date that `spell` has already checked, so no imposed date overrides it."""

    __slots__ = ()


class CycleDueDates:
    """Resolves `cycle:<step>` dates, with optional offsets, and passes other dates to another calendar."""

    def __init__(self, fallback_calendar: DueDateCalendar) -> None:
        self._fallback_calendar = fallback_calendar

    def resolve(self, session: Session, value: object, *, now: dt.datetime, variables: Variables) -> dt.datetime:
        """Return the due time in UTC, which is the end of the due day in the unit.

        For a value that `spell` returned, the imposed dates are not read again.
        """
        imposed = (
            None
            if isinstance(value, CountedDate | _CheckedDueDate)
            else self._imposed_date(session, value, now, variables)
        )
        return self._resolve(session, imposed or value, now, variables)

    def _imposed_date(self, session: Session, value: object, now: dt.datetime, variables: Variables) -> str | None:
        """Return the ISO date that overrides a due date, or None if there is none.

        A resubmission date set by a body replaces the calendar's dates until the plan is submitted again. A period ends
        no later than that date or, without one, than the date of the step that it prepares. It also ends in time to
        give notice of a meeting.
        """
        cycle_date = read_cycle_date(value)
        plan = text(variables, "plan_key")
        can_be_overridden = (
            cycle_date.step not in UNAFFECTED_BY_RETURN if cycle_date else read_period(value) is not None
        )
        if not plan or not can_be_overridden:
            return None
        resubmit_by = self._return_day(session, plan)
        limits = (
            resubmit_by or self._prepared_step_date(session, now, variables),
            self._notice_deadline(session, now, variables),
        )
        earliest_limit = min(filter(None, limits), default=None)
        if earliest_limit is None:
            return None
        if (cycle_date and resubmit_by) or earliest_limit < day_of(self._resolve(session, value, now, variables)):
            return earliest_limit.isoformat()
        return None

    def _prepared_step_date(self, session: Session, now: dt.datetime, variables: Variables) -> dt.date | None:
        """Return the date of the step that a task prepares, or None if there is none or it has passed."""
        step = text(variables, PREPARED_STEP_VARIABLE)
        day = day_of(self._resolve(session, step, now, variables)) if read_cycle_date(step) else None
        return day if day is not None and day >= day_of(now) else None

    def _notice_deadline(self, session: Session, now: dt.datetime, variables: Variables) -> dt.date | None:
        """Return the last working day to give notice of a meeting, or today if only holidays remain."""
        meeting = day_in(variables, MEETING_DATE_VARIABLE)
        last_day = last_day_of_notice(session, text(variables, "cycle"), meeting) if meeting else None
        if last_day is None:
            return None
        day_after = end_of(last_day + dt.timedelta(days=1))
        last_working_day = day_of(
            self._fallback_calendar.resolve(session, _DAY_BEFORE, now=day_after, variables=variables)
        )
        return max(last_working_day, min(day_of(now), last_day))

    def _resolve(self, session: Session, value: object, now: dt.datetime, variables: Variables) -> dt.datetime:
        if isinstance(value, CountedDate):
            now = end_of(value.since)
            value = str(value.period)
        elif (cycle_date := read_cycle_date(value)) is not None:
            day, period = self._base_day_and_offset(session, cycle_date, now, variables)
            if period is None:
                value = day
            else:
                value = str(period)
                now = end_of(day)
        return self._fallback_calendar.resolve(session, value, now=now, variables=variables)

    def spell(self, session: Session, value: object, *, now: dt.datetime, variables: Variables) -> object:
        """Return a due date together with how it was calculated, if the calendars provide that."""
        if (imposed := self._imposed_date(session, value, now, variables)) is not None:
            return imposed
        cycle_date = read_cycle_date(value)
        if cycle_date is not None:
            day, period = self._base_day_and_offset(session, cycle_date, now, variables)
            if period is None:
                return _CheckedDueDate(value)
            return CountedDate(
                str(value), replace(period, calendar_unit=period.calendar_unit or text(variables, "unit")), day
            )
        if isinstance(self._fallback_calendar, SpelledDueDates):
            value = self._fallback_calendar.spell(session, value, now=now, variables=variables)
        return _CheckedDueDate(value) if isinstance(value, str) else value

    def _base_day_and_offset(
        self, session: Session, cycle_date: CycleDate, now: dt.datetime, variables: Variables
    ) -> tuple[dt.date, CalendarPeriod | None]:
        """Return a step's date and the period to count from it. The period is None if an order set the exact day."""
        calendar_day = self._calendar_day(session, cycle_date.step, variables)
        if calendar_day is None:
            return self._fallback(session, cycle_date.step, now, variables)
        day, by_order = calendar_day
        return day, cycle_date.distance or (None if by_order else SAME_DAY)

    def _fallback(
        self, session: Session, step: str, now: dt.datetime, variables: Variables
    ) -> tuple[dt.date, CalendarPeriod]:
        """Give an undated step the fallback period, or the date of the next dated step if that lies within it."""
        later_steps = list(dropwhile(lambda code: code != step, _SEQUENTIAL_STEPS))[1:]
        if dated := next(filter(None, (self._calendar_day(session, code, variables) for code in later_steps)), None):
            next_day, _by_order = dated
            end = self._fallback_calendar.resolve(session, str(FALLBACK_PERIOD), now=now, variables=variables)
            if day_of(now) <= next_day < day_of(end):
                return next_day, SAME_DAY
        return day_of(now), FALLBACK_PERIOD

    def _calendar_day(self, session: Session, step: str, variables: Variables) -> tuple[dt.date, bool] | None:
        """Return the date of a step in the cycle's calendar, and whether an order has changed it."""
        session.flush()  # the calendar may have been set in this very transaction
        parameters = {"cycle": text(variables, "cycle"), "step": step, "unit": text(variables, "unit")}
        row = session.connection().execute(_DUE, parameters).mappings().first()
        return None if row is None else (day_of(row["due"]), row["due"] != row["original_due"])

    def _return_day(self, session: Session, plan_key: str) -> dt.date | None:
        return resubmission_deadline(session, plan_key)
