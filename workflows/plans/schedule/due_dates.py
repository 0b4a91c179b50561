"""Due dates as diagrams write them: a step of the cycle's calendar, or what the working-day calendar understands."""

from __future__ import annotations

import datetime as dt
from dataclasses import replace
from typing import Final

from sqlalchemy import bindparam, or_, select
from sqlalchemy.orm import Session

from engine import DueDateCalendar, Prepared, SpelledDueDates, Variables
from workflows.core.calendar import THAT_DAY, CountedDate, Period, Unit, day_of, end_of, read_period
from workflows.core.form_values import day as day_in
from workflows.core.form_values import text
from workflows.plans.models import Cycle, CycleDue
from workflows.plans.schedule.imposed_dates import date_to_be_back, last_day_of_notice
from workflows.processes.cycle_dates import CycleDate, read_cycle_date

WITHOUT_DATE: Final = Period(10, Unit.WORKING)
"""Before the calendar is issued nothing is promised; a task without any date would never be looked at."""

NOTICE_OF: Final = "gives_notice_of"
"""A variable of a task: the day of a meeting of which it gives notice. It is due in time for that."""

PREPARES: Final = "prepares"
"""A variable of a task: the date of the calendar (`cycle:consultation`) that it works for. It is not due later."""

UNAFFECTED_BY_RETURN: Final = frozenset({"cluster_inputs", "announcement"})
_DAY_BEFORE: Final = str(Period(-1, Unit.WORKING))

# The unit's own date of a step, else that of all.
_DUE: Final = Prepared(
    select(CycleDue.due, CycleDue.original_due)
    .join(Cycle, Cycle.id == CycleDue.cycle_id)
    .where(Cycle.code == bindparam("cycle"), CycleDue.step == bindparam("step"))
    .where(or_(CycleDue.unit == "", CycleDue.unit == bindparam("unit")))
    .order_by(CycleDue.unit.desc())
    .limit(1)
)


class _Spelled(str):
    """A due date as `spell` has left it: no other day holds in its place."""

    __slots__ = ()


class CycleDueDates:
    """Answers `cycle:<step>`, and days before or after it, from the cycle's calendar as it stands; else another one."""

    def __init__(self, otherwise: DueDateCalendar) -> None:
        self._otherwise = otherwise

    def resolve(self, session: Session, value: object, *, now: dt.datetime, variables: Variables) -> dt.datetime:
        """Return the due moment in UTC: when the day of the step is over in the unit.

        What was read for a date that was spelled is not read again.
        """
        bound = None if isinstance(value, CountedDate | _Spelled) else self._bound(session, value, now, variables)
        return self._resolve(session, bound or value, now, variables)

    def _bound(self, session: Session, value: object, now: dt.datetime, variables: Variables) -> str | None:
        """Return the day that holds in the place of a due date, where one does.

        The date that a body has set replaces those of the calendar until the plan is handed in again. A period ends
        on that date at the latest, else on that of the step that it prepares, and in time for the notice of a meeting.
        """
        named, plan = read_cycle_date(value), text(variables, "plan_key")
        is_on_the_way = named.step not in UNAFFECTED_BY_RETURN if named else read_period(value) is not None
        if not plan or not is_on_the_way:
            return None
        back = self._return_day(session, plan)
        ends = (back or self._prepared(session, now, variables), self._notice(session, now, variables))
        last = min(filter(None, ends), default=None)
        if last is None:
            return None
        if (named and back) or last < day_of(self._resolve(session, value, now, variables)):
            return last.isoformat()
        return None

    def _prepared(self, session: Session, now: dt.datetime, variables: Variables) -> dt.date | None:
        """Return the day of the step that a task prepares; one that has passed leaves the task its own period."""
        step = text(variables, PREPARES)
        day = day_of(self._resolve(session, step, now, variables)) if read_cycle_date(step) else None
        return day if day is not None and day >= day_of(now) else None

    def _notice(self, session: Session, now: dt.datetime, variables: Variables) -> dt.date | None:
        """Return the last working day that gives notice of a meeting; today, where only days off are left for it."""
        meeting = day_in(variables, NOTICE_OF)
        last = last_day_of_notice(session, text(variables, "cycle"), meeting) if meeting else None
        if last is None:
            return None
        after = end_of(last + dt.timedelta(days=1))
        working = day_of(self._otherwise.resolve(session, _DAY_BEFORE, now=after, variables=variables))
        return max(working, min(day_of(now), last))

    def _resolve(self, session: Session, value: object, now: dt.datetime, variables: Variables) -> dt.datetime:
        if isinstance(value, CountedDate):
            now = end_of(value.since)
            value = str(value.period)
        elif (named := read_cycle_date(value)) is not None:
            day, period = self._read(session, named, now, variables)
            if period is None:
                value = day
            else:
                value, now = str(period), end_of(day)
        return self._otherwise.resolve(session, value, now=now, variables=variables)

    def spell(self, session: Session, value: object, *, now: dt.datetime, variables: Variables) -> object:
        """Return a due date with what it was counted by, where the calendars tell that."""
        if (bound := self._bound(session, value, now, variables)) is not None:
            return bound
        named = read_cycle_date(value)
        if named is not None:
            day, period = self._read(session, named, now, variables)
            if period is None:
                return _Spelled(value)
            return CountedDate(str(value), replace(period, whose=period.whose or text(variables, "unit")), day)
        if isinstance(self._otherwise, SpelledDueDates):
            value = self._otherwise.spell(session, value, now=now, variables=variables)
        return _Spelled(value) if isinstance(value, str) else value

    def _read(
        self, session: Session, named: CycleDate, now: dt.datetime, variables: Variables
    ) -> tuple[dt.date, Period | None]:
        """Return the day of a step, and what is counted from it: nothing where an order says the very day."""
        found = self._calendar_day(session, named.step, variables)
        if found is None:
            return day_of(now), WITHOUT_DATE
        day, by_order = found
        return day, named.distance or (None if by_order else THAT_DAY)

    def _calendar_day(self, session: Session, step: str, variables: Variables) -> tuple[dt.date, bool] | None:
        """Return the date of a step in the cycle's calendar, and whether an order has changed it."""
        session.flush()  # the calendar may have been set in this very transaction
        asked = {"cycle": text(variables, "cycle"), "step": step, "unit": text(variables, "unit")}
        found = _DUE.row(session.connection(), asked)
        return None if found is None else (day_of(found["due"]), found["due"] != found["original_due"])

    def _return_day(self, session: Session, plan_key: str) -> dt.date | None:
        return date_to_be_back(session, plan_key)
