"""An independent model that predicts due dates and reminders by counting day by day."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Final, NamedTuple

from saanphaen.workflows.core.calendar.shipped_holidays import shipped_holidays
from tests.support.core.reference_calendar import slow_count
from tests.support.deadlines.reference_escalation import (
    THAILAND,
    ReferenceDeadline,
    earliest_reminder_time,
    reference_level_time,
)

ESCALATION_DAYS: Final = (-5, -1, 0, 1, 3, 5)
_END: Final = dt.time(23, 59, 59)


class ReachedLevel(NamedTuple):
    """An escalation level that a deadline reached, with its planned and actual times."""

    clock: int
    days: int
    due: dt.datetime
    planned: dt.datetime
    at: dt.datetime


@dataclass(frozen=True, slots=True)
class Office:
    """A unit, the areas whose holidays apply to it, and the positions notified at each level."""

    unit: str
    areas: tuple[str, ...]
    tells: Mapping[int, tuple[str, ...]]


@dataclass
class ModelDeadline(ReferenceDeadline):
    """A deadline in the model. `counted` holds its start day and its number of working days."""

    number: int = 0
    office: Office | None = None
    counted: tuple[dt.date, int] | None = None
    waits: bool = False
    """Whether reminders are paused until the due date is recalculated after a holiday change."""


class ReminderModel:
    """The open deadlines and all reminders that should have been sent."""

    def __init__(self, holders: Mapping[str, list[str]]) -> None:
        self.clocks: dict[str, ModelDeadline] = {}
        self.told: set[tuple[str, str]] = set()  # once, also where a due date moves away and comes back
        self.rungs: list[ReachedLevel] = []
        self.acting: list[tuple[str, str, dt.datetime, dt.datetime]] = []  # position, who, from, until
        self._holders = holders
        self._closed: dict[str, set[dt.date]] = {}
        for day in shipped_holidays():
            self._closed.setdefault(day.area, set()).add(day.date)
        self._counted_at: dt.datetime | None = None
        self._known: dict[tuple[object, ...], dt.datetime] = {}

    def begin(self, clock: ModelDeadline) -> None:
        """Note a due date that begins to run."""
        clock.due = self._calculate_due_date(clock)
        self._plan(clock)
        self.clocks[clock.task] = clock

    def extend(self, task: str, day: dt.date, now: dt.datetime) -> None:
        """Note that an order lets a due date run until another day, or the next working day."""
        clock = self.clocks[task]
        clock.counted = None
        clock.waits = False
        assert clock.office is not None
        self._move(clock, _end_of(slow_count(day, 0, "calendar", self._days_off(clock.office))[0]), now)

    def is_closed(self, day: dt.date, area: str) -> bool:
        """Return whether a day is a holiday in an area."""
        return day in self._closed.get(area, ())

    def announce(self, day: dt.date, area: str, now: dt.datetime, *, withdraw: bool = False) -> None:
        """Add or withdraw a holiday."""
        if not withdraw:
            self._close(day, area)
        days = self._closed.setdefault(area, set())
        (days.remove if withdraw else days.add)(day)
        self._known.clear()
        self._counted_at = max(now, self._counted_at or now)
        for clock in self.clocks.values():
            if clock.counted is None:
                self._plan(clock)
            else:
                clock.waits = True

    def _close(self, day: dt.date, area: str) -> None:
        """Mark fixed due dates that fall on a new holiday for moving to the next working day."""
        for clock in self.clocks.values():
            assert clock.office is not None
            is_set = clock.counted is None and clock.due == _end_of(day)
            if is_set and area in clock.office.areas and day not in self._days_off(clock.office):
                clock.counted = day, 0

    def climb(self, now: dt.datetime) -> None:
        """Record the reminders that workers should send when they run at `now`."""
        if self._counted_at is not None and self._counted_at <= now:
            self._counted_at = None
            self._count_again(now)
        for clock in self.clocks.values():
            while not clock.waits and clock.look is not None and clock.look <= now:
                next_level = self._next(clock)
                if next_level is not None and next_level[1] <= now:
                    if (morning := earliest_reminder_time(now, self._days_off(clock.office))) > now:
                        clock.look = morning
                        break
                    self._record_reminder(clock, *next_level, now)
                self._plan(clock)

    def _count_again(self, now: dt.datetime) -> None:
        for clock in self.clocks.values():
            if clock.waits:
                clock.waits = False
                due = self._calculate_due_date(clock)
                if due == clock.due:
                    self._plan(clock)
                else:
                    self._move(clock, due, now)

    def _move(self, clock: ModelDeadline, due: dt.datetime, now: dt.datetime) -> None:
        clock.move(due, now, ESCALATION_DAYS, lambda days: self._level_time(clock, days))
        self._plan(clock)

    def _plan(self, clock: ModelDeadline) -> None:
        next_level = self._next(clock)
        clock.look = next_level[1] if next_level is not None else None

    def _next(self, clock: ModelDeadline) -> tuple[int, dt.datetime] | None:
        return clock.next(ESCALATION_DAYS, lambda days: self._level_time(clock, days))

    def _record_reminder(self, clock: ModelDeadline, days: int, planned: dt.datetime, now: dt.datetime) -> None:
        assert clock.office is not None
        clock.climbed = days
        self.rungs.append(ReachedLevel(clock.number, days, clock.due, planned, now))
        key = f"clock:{clock.number}:{days:+d}:{clock.due.isoformat()}"
        positions = clock.office.tells.get(days, ())
        people = {person for position in positions for person in self._holders[position]}
        people |= {
            person for position, person, start, end in self.acting if position in positions and start <= now < end
        }
        # Day 1 is the last level that names the owner, and no later level repeats an audience.
        self.told |= {(person, key) for person in clock.tell(days, people, repeated=people if days <= 1 else set())}

    def _calculate_due_date(self, clock: ModelDeadline) -> dt.datetime:
        assert clock.office is not None
        assert clock.counted is not None
        start, number = clock.counted
        key = (clock.office.areas, start, number)
        if key not in self._known:
            self._known[key] = _end_of(
                slow_count(start, number, "working" if number else "calendar", self._days_off(clock.office))[0]
            )
        return self._known[key]

    def _level_time(self, clock: ModelDeadline, days: int) -> dt.datetime:
        assert clock.office is not None
        key = (clock.office.areas, clock.due, days)
        if key not in self._known:
            due = clock.due.astimezone(THAILAND).date()
            self._known[key] = reference_level_time(due, days, self._days_off(clock.office))
        return self._known[key]

    def _days_off(self, office: Office) -> set[dt.date]:
        return {day for area in office.areas for day in self._closed.get(area, ())}


def _end_of(day: dt.date) -> dt.datetime:
    return dt.datetime.combine(day, _END, THAILAND).astimezone(dt.UTC)
