"""A deadline survives a repair and continues with the task that keeps its due date."""

from __future__ import annotations

import datetime as dt

import pytest

from saanphaen.engine import Instance, RepairAct, RepairPlan, RepairStep, TimeChoice
from saanphaen.workflows.core.calendar import end_of
from saanphaen.workflows.deadlines.due_dates import DeadlineState
from saanphaen.workflows.deadlines.due_dates.extensions import Order, Orders
from tests.integration.deadlines.due_dates.conftest import DUE, HEAD, PLANNER, Clockwork, areas_of
from tests.support.engine.bpmn import process

ORDER = Order(number="7/2569", dated=dt.date(2026, 1, 5), authority="ก.น.บ.", reason="น้ำท่วม")


def begin_again(clockwork: Clockwork, run: Instance, choice: str, to: str = "draft") -> None:
    """Put a run back, or on, from where it stands."""
    engine = clockwork.driver.engine
    act = RepairAct.REPEAT if to == "draft" else RepairAct.MOVE
    step = RepairStep(act, tuple(token.id for token in engine.tokens(run.id)), to)
    engine.repair(RepairPlan(run.id, (step,), {to: TimeChoice(choice)}), reason="wrong file", actor="admin")


@pytest.mark.both_databases
@pytest.mark.parametrize("done", [False, True])
def test_a_clock_goes_on_unchanged_with_the_task_that_begins_again(clockwork: Clockwork, done: bool) -> None:
    run = clockwork.begin()
    clockwork.at(dt.date(2026, 1, 15))
    before, task = clockwork.clock(), clockwork.driver.task("draft")
    named = clockwork.name_in_calendars(task.id)
    said = clockwork.told("ann")
    assert said, "the ladder has begun to speak"
    if done:
        clockwork.driver.complete("draft")

    begin_again(clockwork, run, "keep")

    clock = clockwork.clock()
    assert (clock.id, clock.due, clock.state) == (before.id, end_of(DUE), DeadlineState.RUNNING)
    unchanged = ("original_due", "period", "period_from", "rule", "basis", "climbed", "started_at", "orders")
    assert {name: getattr(clock, name) for name in unchanged} == {name: getattr(before, name) for name in unchanged}
    assert (clock.ended_at, clock.working_days_late) == (None, None)
    assert clockwork.find_clock(task.id) is None
    assert clockwork.name_in_calendars(clockwork.driver.task("draft").id) == named
    assert clock.history[-1].kind == "begun_again"
    clockwork.at(dt.date(2026, 1, 15), "10:00")
    assert clockwork.told("ann") == said, "nobody is told twice"
    clockwork.at(DUE)
    assert clockwork.told("ann")[len(said) :], "and the ladder goes on"


@pytest.mark.parametrize(
    ("choice", "due", "since"),
    [("rebase", DUE, dt.date(2026, 1, 5)), ("restart", dt.date(2026, 1, 21), dt.date(2026, 1, 7))],
)
def test_a_deadline_is_counted_again_from_when_it_began_or_from_now(
    clockwork: Clockwork, choice: str, due: dt.date, since: dt.date
) -> None:
    run = clockwork.begin()
    old = clockwork.driver.task("draft")
    clockwork.driver.clock.advance(days=2)

    begin_again(clockwork, run, choice)

    clock, left = clockwork.clock(), clockwork.find_clock(old.id)
    assert (clock.due, clock.period_from, clock.rule) == (end_of(due), since, "working-days:10")
    assert left is not None
    assert left.state is DeadlineState.CANCELLED


def test_a_deadline_that_an_order_has_stopped_stands_still_after_a_repair(clockwork: Clockwork) -> None:
    run = clockwork.begin()
    with clockwork.driver.engine.unit_of_work("boss") as uow:
        Orders(areas_of).pause(uow, clockwork.driver.task("draft").id, ORDER)

    begin_again(clockwork, run, "keep")

    assert clockwork.driver.task("draft").due_at is None
    assert clockwork.clock().state is DeadlineState.PAUSED
    with clockwork.driver.engine.unit_of_work("boss") as uow:
        Orders(areas_of).resume(uow, clockwork.driver.task("draft").id, ORDER)
    assert (clockwork.clock().state, clockwork.clock().due) == (DeadlineState.RUNNING, end_of(DUE))
    assert len(clockwork.clock().orders) == 2


def test_a_clock_goes_along_to_the_step_to_which_its_token_is_moved(clockwork: Clockwork) -> None:
    clockwork.driver.deploy(
        process("p")
        .start()
        .user_task("draft", groups=PLANNER, due="working-days:10")
        .user_task("sign", groups=HEAD)
        .end()
    )
    run = clockwork.driver.start("p", {"unit": "TH-52"})
    before = clockwork.clock()

    begin_again(clockwork, run, "keep", to="sign")

    clock = clockwork.clock("sign")
    assert (clock.id, clock.due, clock.element_id, clock.role) == (before.id, before.due, "sign", "head")
