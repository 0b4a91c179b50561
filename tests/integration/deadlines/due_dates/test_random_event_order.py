"""Deadline notifications are sent exactly once in random sequences of outages, migrations, repairs and orders.

Who was told what, and which timers have fired, is what a slow count says.
"""

from __future__ import annotations

import datetime as dt
import shutil
import tempfile
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Final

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
from sqlalchemy import select

from saanphaen.engine import SYSTEM, RepairAct, RepairPlan, RepairStep, TimeChoice, UnitOfWork
from saanphaen.workflows.core.calendar import day_of, moment_of
from saanphaen.workflows.core.calendar.shipped_holidays import shipped_holidays
from saanphaen.workflows.core.places.geography import areas_or_nation
from saanphaen.workflows.deadlines.due_dates.escalation_defaults import SHIPPED_POLICIES
from saanphaen.workflows.deadlines.due_dates.escalation_policy import EscalationLevel
from saanphaen.workflows.deadlines.due_dates.escalation_policy_changes import save_escalation_policy
from saanphaen.workflows.deadlines.due_dates.extensions import Order, Orders
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from tests.integration.deadlines.due_dates.conftest import DESK, GOVERNOR, HEAD, PLANNER, areas_of
from tests.integration.deadlines.recalculation.conftest import Announcements
from tests.support.core.reference_calendar import SATURDAY, slow_count
from tests.support.deadlines.reference_escalation import ReferenceDeadline, earliest_reminder_time, reference_level_time
from tests.support.engine.driver import Driver

DAY: Final = dt.timedelta(days=1)
OTHERS: Final = (
    (EscalationLevel(days=-2, tells=("owner",)), EscalationLevel(days=1, tells=("superior",), every=2, times=3)),
    (EscalationLevel(days=0, tells=("group", "role:governor")), EscalationLevel(days=4, tells=("second_superior",))),
    SHIPPED_POLICIES["default"].levels,
)
WHICH = st.integers(0, 10**6)


@dataclass
class Kept(ReferenceDeadline):
    """A clock as the test keeps it."""

    run: str = ""
    came: dt.datetime = dt.datetime(2000, 1, 1, tzinfo=dt.UTC)
    """Where that was after its due date, its rungs stand around that day."""
    assignee: str | None = None
    paused: bool = False
    counted: tuple[dt.date, int] | None = None
    """Of what its due date is the sum: working days after a day. A date that an order has set is the sum of nothing."""
    speaks: bool = False
    """Its ladder is not over."""
    fired: bool = False
    """The timer at its edge, which stands for the due date."""


class AnyOrder(RuleBasedStateMachine):
    """An office of four, a worker that runs now and then, and whatever may happen to a due date."""

    template: Path

    @initialize()
    def open(self) -> None:
        self.folder = tempfile.TemporaryDirectory()
        path = Path(self.folder.name) / "any.db"
        shutil.copyfile(type(self).template, path)
        self.work = Announcements(Driver(f"sqlite:///{path}"))
        for name in ("first", "second"):
            self.work.deploy_with_timer(name, then="sign")
        self.off = {one.date for one in shipped_holidays() if one.area in areas_or_nation("TH-52")}
        self.escalation_levels: tuple[EscalationLevel, ...] = SHIPPED_POLICIES["default"].levels
        self.clocks: list[Kept] = []
        self.told: set[tuple[str, str, int, dt.datetime]] = set()
        self.to_be_counted = False

    def teardown(self) -> None:
        if hasattr(self, "work"):
            self.work.driver.close()
            self.folder.cleanup()

    @property
    def now(self) -> dt.datetime:
        return self.work.driver.clock.now()

    # -- what happens -------------------------------------------------------------------------------------------------

    @rule()
    def begin(self) -> None:
        run = self.work.driver.start("p", {"unit": "TH-52"}, f"run {len(self.clocks)}")
        (task,) = self.work.driver.engine.tasks(instance_id=run.id)
        assert task.due_at is not None
        clock = Kept(task.id, task.due_at, self.now, run=run.id, counted=(day_of(self.now), 10))
        self._plan(clock)
        self.clocks.append(clock)

    @rule(hours=st.integers(-30, 24 * 9), works=st.booleans())
    def time_passes(self, hours: int, works: bool) -> None:
        self.work.driver.clock.advance(hours=abs(hours) if self.to_be_counted else hours)
        if works:
            self.work.driver.engine.run_due()
            self._count_again()
            self._climb()
            self._fire()

    @rule()
    def restart(self) -> None:
        self.work.driver.restart()

    @precondition(lambda self: self.clocks)
    @rule(which=WHICH, person=st.sampled_from(["ann", "bob", None]))
    def somebody_takes_it(self, which: int, person: str | None) -> None:
        clock = self._one(which)
        engine = self.work.driver.engine
        if str(engine.instance(clock.run).state) != "active":
            return
        if person is not None:
            engine.assign(clock.task, person, SYSTEM)
        elif clock.assignee is not None:
            engine.release(clock.task, SYSTEM)
        clock.assignee = person

    @precondition(lambda self: self.clocks)
    @rule(which=WHICH)
    def a_run_is_suspended_or_goes_on(self, which: int) -> None:
        run, engine = self._one(which).run, self.work.driver.engine
        (engine.suspend if str(engine.instance(run).state) == "active" else engine.resume)(run)

    @precondition(lambda self: self.clocks)
    @rule(which=WHICH)
    def a_run_goes_over_to_the_other_version(self, which: int) -> None:
        run, engine = self._one(which).run, self.work.driver.engine
        here = engine.instance(run).version
        plan = engine.plan_migration("p", here, 3 - here).edited(times={"draft": "keep", "too_late": "keep"})
        verdict = engine.migrate(plan, run)
        assert verdict.moves, verdict.obstacles

    @precondition(lambda self: self.clocks)
    @rule(which=WHICH, choice=st.sampled_from(["keep", "keep", "restart", "rebase"]), done=st.booleans())
    def a_step_begins_again(self, which: int, choice: str, done: bool) -> None:
        """With its due date its clock goes on, and says nothing twice; with a new one another clock begins.

        So it is when the plan is put back to a step that was done.
        """
        clock, engine = self._one(which), self.work.driver.engine
        if str(engine.instance(clock.run).state) != "active":
            return
        if done:
            engine.complete(clock.task, {}, SYSTEM)
        here = "sign" if done else "draft"
        tokens = tuple(token.id for token in engine.tokens(clock.run) if token.element_id == here)
        again = RepairStep(RepairAct.REPEAT, tokens, "draft")
        begun = engine.task(clock.task).created_at
        engine.repair(RepairPlan(clock.run, (again,), {"draft": TimeChoice(choice)}), reason="x")
        task = next(task for task in engine.tasks(instance_id=clock.run) if task.element_id == "draft")
        if choice == "keep":
            assert task.due_at == (None if clock.paused else clock.due)
            clock.task, clock.assignee = task.id, None
            return
        assert task.due_at is not None
        since = day_of(begun if choice == "rebase" else self.now)
        new = Kept(task.id, task.due_at, self.now, run=clock.run, came=self.now, counted=(since, 10), fired=clock.fired)
        self._plan(new)
        self.clocks[self.clocks.index(clock)] = new

    @precondition(lambda self: self.clocks)
    @rule(which=WHICH, days=st.integers(1, 30))
    def an_order_extends_pauses_or_lets_go_on(self, which: int, days: int) -> None:
        clock, orders = self._one(which), Orders(areas_of)
        self.work.driver.clock.advance(seconds=1)
        order = Order(number="1", dated=day_of(self.now), authority="ก.น.บ.", reason="x")
        with self.work.driver.engine.unit_of_work(SYSTEM) as uow:
            if clock.paused:
                clock.due = orders.resume(uow, clock.task, order)
                clock.counted = self._what_is_left(uow, clock.task)
                clock.paused, clock.climbed, clock.since = False, None, self.now
            elif days % 3:
                later = day_of(clock.due) + days * DAY
                orders.extend(uow, clock.task, order, later)
                clock.counted = None
                self._move(clock, moment_of(slow_count(later, 0, "calendar", self.off)[0], dt.time(23, 59, 59)))
            else:
                orders.pause(uow, clock.task, order)
                clock.paused, clock.look, clock.counted = True, None, None
                return
        self._plan(clock)

    @rule(ahead=st.integers(-20, 20))
    def a_day_off_is_announced(self, ahead: int) -> None:
        day = day_of(self.now) + ahead * DAY
        if day in self.off:
            return
        self.work.announce(day, "TH-52", run=False)
        self.off.add(day)
        self.to_be_counted = True
        for clock in self.clocks:
            # Until its due date is counted again nobody hears of it.
            clock.look = min(clock.look, self.now) if clock.look and clock.counted is None else None
            if clock.counted is None and not clock.paused and day_of(clock.due) == day and day.weekday() < SATURDAY:
                clock.counted = (day, 0)  # it was set for that very day

    @rule(which=st.integers(0, len(OTHERS) - 1))
    def the_policy_changes(self, which: int) -> None:
        with self.work.driver.engine.unit_of_work() as uow:
            save_escalation_policy(uow.session, "default", "บันได", OTHERS[which], actor=SYSTEM, reason="x", now=uow.now)
        if OTHERS[which] == self.escalation_levels:
            return
        self.escalation_levels = OTHERS[which]
        for clock in (clock for clock in self.clocks if not clock.paused):
            if clock.look is None or clock.look > self.now:
                clock.since = self.now
            clock.look = self.now

    @rule(
        group=st.sampled_from([PLANNER, HEAD, GOVERNOR]),
        people=st.lists(st.sampled_from("abcd"), max_size=2, unique=True),
    )
    def others_act_in_a_position(self, group: str, people: list[str]) -> None:
        self.work.office.holders[group] = people

    # -- what must be so ----------------------------------------------------------------------------------------------

    @invariant()
    def told_is_what_the_slow_count_says(self) -> None:
        if not hasattr(self, "work"):
            return
        with self.work.driver.engine.reading() as read:
            rows = read.session.connection().exec_driver_sql(
                "SELECT person_id, json_extract(facts, '$.task_id'), json_extract(facts, '$.rung'), "
                "json_extract(facts, '$.due') FROM note_notification"
            )
            found = [(row[0], row[1], row[2], dt.datetime.fromisoformat(row[3])) for row in rows]
        assert len(found) == len(set(found)), "somebody was told something twice"
        assert set(found) == self.told

    @invariant()
    def a_timer_has_fired_once_when_the_due_date_had_passed(self) -> None:
        if hasattr(self, "work"):
            rows = self.work.rows("SELECT instance_id FROM bpm_history WHERE kind = 'timer_fired'")
            assert sorted(str(row[0]) for row in rows) == sorted(clock.run for clock in self.clocks if clock.fired)

    # -- the slow count -----------------------------------------------------------------------------------------------

    def _count_again(self) -> None:
        """Let due dates follow the days off that were announced."""
        if not self.to_be_counted:
            return
        self.to_be_counted = False
        for clock in (clock for clock in self.clocks if clock.counted is not None):
            last, _passed = slow_count(*clock.counted, "working", self.off)
            due = moment_of(last, dt.time(23, 59, 59))
            if due != clock.due:
                self._move(clock, due)
                self._plan(clock)
            elif clock.speaks:
                clock.look = self.now

    def _fire(self) -> None:
        for clock in self.clocks:
            active = str(self.work.driver.engine.instance(clock.run).state) == "active"
            clock.fired |= active and not clock.paused and clock.due <= self.now

    @staticmethod
    def _what_is_left(uow: UnitOfWork, task: str) -> tuple[dt.date, int] | None:
        period = uow.session.scalar(select(TaskDeadline.period).where(TaskDeadline.task_id == int(task)))
        return (day_of(uow.now), int(period.rpartition(":")[2])) if period else None

    def _climb(self) -> None:
        for clock in self.clocks:
            while clock.look is not None and clock.look <= self.now:
                found = self._next(clock)
                if found is not None and found[1] <= self.now:
                    if (morning := earliest_reminder_time(self.now, self.off)) > self.now:
                        clock.look = morning
                        break
                    self.told |= {(person, clock.task, found[0], clock.due) for person in self._people(clock, found[0])}
                    clock.climbed = found[0]
                self._plan(clock)

    def _plan(self, clock: Kept) -> None:
        found = self._next(clock)
        clock.look, clock.speaks = (found[1], True) if found is not None else (None, False)

    def _next(self, clock: Kept) -> tuple[int, dt.datetime] | None:
        return clock.next(self._days(), partial(self._level_time, clock))

    def _move(self, clock: Kept, due: dt.datetime) -> None:
        clock.move(due, self.now, self._days(), partial(self._level_time, clock))

    def _level_time(self, clock: Kept, days: int) -> dt.datetime:
        return reference_level_time(day_of(max(clock.due, clock.came)), days, self.off)

    def _days(self) -> list[int]:
        return sorted(
            {
                escalation_level.days + time * escalation_level.every
                for escalation_level in self.escalation_levels
                for time in range(escalation_level.times)
            }
        )

    def _people(self, clock: Kept, day: int) -> set[str]:
        told = [
            audience
            for escalation_level in self.escalation_levels
            if day in {escalation_level.days + time * escalation_level.every for time in range(escalation_level.times)}
            for audience in escalation_level.tells
        ]
        named_before = {"owner", "group"}.union(
            *(
                escalation_level.tells
                for escalation_level in self.escalation_levels
                if any(
                    0 < escalation_level.days + time * escalation_level.every < day
                    for time in range(escalation_level.times)
                )
            )
        )
        people, repeated = (
            {person for audience in audiences for person in self._audience(clock, audience)}
            for audiences in (told, named_before.intersection(told))
        )
        return clock.tell(day, people, repeated)

    def _audience(self, clock: Kept, audience: str) -> list[str]:
        if audience == "owner" and clock.assignee is not None:
            return [clock.assignee]
        chains = {
            "owner": [PLANNER, HEAD, GOVERNOR],
            "group": [PLANNER, HEAD, GOVERNOR],
            "superior": [HEAD, GOVERNOR],
            "second_superior": [GOVERNOR],
            "role:governor": [GOVERNOR],
            "role:nesdc": [DESK],
        }
        holders = self.work.office.holders
        return next((holders[group] for group in chains.get(audience, []) if holders.get(group)), [])

    def _one(self, which: int) -> Kept:
        return self.clocks[which % len(self.clocks)]


def test_whatever_happens_everybody_is_told_what_they_must_be_and_once(sqlite_template: Path) -> None:
    class Here(AnyOrder):
        template = sqlite_template

    run_state_machine_as_test(
        Here,
        settings=settings(
            max_examples=12,
            stateful_step_count=25,
            deadline=None,
            derandomize=True,
            suppress_health_check=[HealthCheck.too_slow, HealthCheck.filter_too_much],
        ),
    )
