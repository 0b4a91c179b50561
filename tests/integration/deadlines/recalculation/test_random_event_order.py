"""Due dates match a reference calendar after random sequences of holiday changes, tasks and orders."""

from __future__ import annotations

import datetime as dt
import shutil
import tempfile
from dataclasses import dataclass
from pathlib import Path

from hypothesis import HealthCheck, settings
from hypothesis import strategies as st
from hypothesis.stateful import (
    RuleBasedStateMachine,
    initialize,
    invariant,
    precondition,
    rule,
    run_state_machine_as_test,
)

from saanphaen.workflows.core.calendar import CalendarChange, HolidayKind, SeedHoliday, end_of
from saanphaen.workflows.core.calendar.shipped_holidays import shipped_holidays
from saanphaen.workflows.core.places.geography import areas_or_nation
from saanphaen.workflows.deadlines.recalculation import preview
from tests.integration.deadlines.due_dates.conftest import areas_of
from tests.integration.deadlines.recalculation.conftest import Announcements
from tests.support.core.reference_calendar import DAY, SATURDAY, slow_count
from tests.support.engine.driver import Driver

FIRST = dt.date(2026, 1, 5)
PROVINCES = ("TH-52", "TH-40")
NAMES = {"working": "working-days", "calendar": "calendar-days", "months": "months"}
WHICH = st.integers(0, 10**6)


@dataclass
class Deadline:
    """A due date as the test keeps it."""

    unit: str
    start: dt.date
    number: int
    kind: str
    fixed: dt.date | None = None
    closes: bool = False  # offices were closed on that day after it had been set; nobody has looked at it yet
    runs_on: bool = False


class AnyOrder(RuleBasedStateMachine):
    """An office whose calendar changes under its open tasks."""

    template: Path

    @initialize()
    def open(self) -> None:
        self.folder = tempfile.TemporaryDirectory()
        path = Path(self.folder.name) / "any.db"
        shutil.copyfile(type(self).template, path)
        self.office = Announcements(Driver(f"sqlite:///{path}"))
        self.deadlines: dict[str, Deadline] = {}
        self.days: dict[int, tuple[dt.date, str]] = {}  # what was announced here: number, day, area
        self.today = FIRST
        self.settled = True
        self.office.deploy("=due")

    def teardown(self) -> None:
        if hasattr(self, "office"):
            self.office.driver.close()
            self.folder.cleanup()

    @rule(unit=st.sampled_from(PROVINCES), kind=st.sampled_from(sorted(NAMES)), number=st.integers(0, 15))
    def start(self, unit: str, kind: str, number: int) -> None:
        number = min(number, 2) if kind == "months" else number
        run = self.office.driver.start("p", {"unit": unit, "due": f"{NAMES[kind]}:{number}"})
        task = self.office.driver.task("draft", run)
        self.deadlines[task.id] = Deadline(unit, self.today, number, kind)

    @rule(after=st.integers(0, 40), area=st.sampled_from(["TH", "NORTH", *PROVINCES]), run=st.booleans())
    def announce(self, after: int, area: str, *, run: bool) -> None:
        day = FIRST + after * DAY
        if (day, area) in self.days.values():
            return
        holiday = SeedHoliday(day, f"day off {day} {area}", HolidayKind.SPECIAL, area=area)
        self._change(CalendarChange(add=[holiday]), run=run)
        number = self.office.rows("SELECT max(id) FROM cal_holiday")[0][0]
        self.days[number] = (day, area)

    @precondition(lambda self: self.days)
    @rule(which=WHICH, run=st.booleans())
    def withdraw(self, which: int, *, run: bool) -> None:
        number = sorted(self.days)[which % len(self.days)]
        del self.days[number]
        self._change(CalendarChange(withdraw=[number]), run=run)

    @precondition(lambda self: self.deadlines)
    @rule(which=WHICH, after=st.integers(0, 60))
    def order(self, which: int, after: int) -> None:
        task, deadline = self._pick(which)
        day = FIRST + after * DAY
        due = end_of(day)
        self.office.driver.clock.advance(seconds=1)
        with self.office.driver.engine.unit_of_work("boss") as uow:
            before = uow.tasks.get(task).due_at
            uow.tasks.set_due(task, due, reason="order", order_ref="1/2569")
        if before != due:
            deadline.fixed, deadline.closes, deadline.runs_on = day, False, False
            deadline.unit = PROVINCES[0]  # no period says whose days off count: those of the office that has the task

    @precondition(lambda self: self.deadlines)
    @rule(which=WHICH)
    def finish(self, which: int) -> None:
        task, _deadline = self._pick(which)
        self.office.driver.engine.complete(task)
        del self.deadlines[task]

    @rule(days=st.integers(1, 4))
    def pass_days(self, days: int) -> None:
        self.today += days * DAY
        self.office.driver.clock.set(f"{self.today}T09:00:00+07:00")
        self.settle()

    @rule()
    def settle(self) -> None:
        self.office.driver.engine.run_due()
        self.settled = True

    @invariant()
    def due_dates_are_those_of_the_wall_calendar(self) -> None:
        if not hasattr(self, "office") or not self.settled:
            return
        for deadline in self.deadlines.values():
            closed = deadline.closes and deadline.fixed in self._closed(deadline.unit)
            deadline.runs_on |= closed and deadline.fixed is not None and deadline.fixed.weekday() < SATURDAY
            deadline.closes = False
        rows = self.office.rows("SELECT id, due_at FROM bpm_task WHERE state IN ('created', 'assigned')")
        clocks = dict(self.office.rows("SELECT task_id, due FROM clock_clock WHERE ended_at IS NULL"))
        found = {str(key): due for key, due in rows if str(key) in self.deadlines}
        assert found.keys() == self.deadlines.keys()
        for key, deadline in self.deadlines.items():
            assert dt.datetime.fromisoformat(found[key]).replace(tzinfo=dt.UTC) == self._expected(deadline), deadline
            assert clocks[int(key)] == found[key]

    def _change(self, change: CalendarChange, *, run: bool) -> None:
        with self.office.driver.engine.reading() as read:
            seen = preview(read.session, change, areas_of=areas_of, now=read.now)
        for clock in seen.moved:
            assert clock.due == self._expected(self.deadlines[clock.task_id], change)
        self.office.driver.clock.advance(seconds=1)
        self.office.change(change, run=run)
        for deadline in self.deadlines.values():
            deadline.closes |= deadline.fixed in {day.date for day in change.add}
        self.settled = run

    def _expected(self, deadline: Deadline, change: CalendarChange | None = None) -> dt.datetime:
        closed = self._closed(deadline.unit)
        closed |= {day.date for day in change.add if day.area in areas_or_nation(deadline.unit)} if change else set()
        if deadline.fixed is None:
            return end_of(slow_count(deadline.start, deadline.number, deadline.kind, closed)[0])
        if deadline.runs_on or (change and deadline.fixed in {day.date for day in change.add}):
            return end_of(slow_count(deadline.fixed, 0, "calendar", closed)[0])
        return end_of(deadline.fixed)

    def _closed(self, unit: str) -> set[dt.date]:
        areas = areas_or_nation(unit)
        closed = {day.date for day in shipped_holidays() if day.area in areas}
        return closed | {day for day, area in self.days.values() if area in areas}

    def _pick(self, which: int) -> tuple[str, Deadline]:
        key = sorted(self.deadlines)[which % len(self.deadlines)]
        return key, self.deadlines[key]


def test_every_due_date_is_that_of_the_wall_calendar(sqlite_template: Path) -> None:

    machine = type("Machine", (AnyOrder,), {"template": sqlite_template})

    run_state_machine_as_test(
        machine,
        settings=settings(
            max_examples=12, stateful_step_count=20, deadline=None, suppress_health_check=list(HealthCheck)
        ),
    )
