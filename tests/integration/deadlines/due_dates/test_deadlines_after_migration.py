"""A migration keeps, restarts or recalculates a task's deadline, and an undo restores it."""

from __future__ import annotations

import datetime as dt

import pytest

from saanphaen.workflows.core.calendar import DueDates, end_of
from saanphaen.workflows.deadlines.due_dates import DeadlineState
from tests.integration.deadlines.due_dates.conftest import DUE, HEAD, Clockwork
from tests.support.engine.bpmn import process


@pytest.mark.parametrize(
    ("choice", "due", "rule", "since"),
    [
        ("keep", DUE, "working-days:10", dt.date(2026, 1, 5)),
        ("rebase", dt.date(2026, 1, 12), "working-days:5", dt.date(2026, 1, 5)),
        ("restart", dt.date(2026, 1, 14), "working-days:5", dt.date(2026, 1, 7)),
    ],
)
def test_a_deadline_is_kept_restarted_or_counted_again_and_comes_back(
    clockwork: Clockwork, choice: str, due: dt.date, rule: str, since: dt.date
) -> None:
    run = clockwork.begin()
    engine, task, before = clockwork.driver.engine, clockwork.driver.task("draft"), clockwork.clock()
    built = process("p").start().user_task("write", name="Writing", groups=HEAD, due="working-days:5")
    clockwork.driver.deploy(built.user_task("next").end())
    clockwork.driver.clock.advance(days=2)
    plan = engine.plan_migration("p", 1, 2).edited({"draft": "write"}, {"write": choice})

    assert engine.migrate(plan, run.id, reason="new rules", actor="admin").moves

    clock = clockwork.find_clock(task.id)
    assert clock is not None
    assert (clock.element_id, clock.role, clock.basis) == ("write", "head", "basis of write")
    assert (clock.due, clock.state) == (end_of(due), DeadlineState.RUNNING)
    assert (clock.rule, clock.period_from) == (rule, since)
    assert clock.period is not None, "it is still counted again when days off are announced"

    engine.undo_migration(run.id)
    back = clockwork.find_clock(task.id)
    assert back is not None
    assert (back.element_id, back.role, back.due) == ("draft", "planner", before.due)
    assert (back.rule, back.period, back.period_from) == (before.rule, before.period, before.period_from)


@pytest.mark.parametrize("cause", ["grant", "holiday"])
def test_an_undo_keeps_granted_time_and_counts_a_new_holiday_in_the_old_period(
    clockwork: Clockwork, cause: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    run = clockwork.begin()
    engine = clockwork.driver.engine
    clockwork.deploy("working-days:5")
    assert engine.migrate(engine.plan_migration("p", 1, 2).edited(times={"draft": "rebase"}), run.id).moves
    day = dt.timedelta(days=1)
    if cause == "holiday":
        resolve = DueDates.resolve
        monkeypatch.setattr(DueDates, "resolve", lambda *arguments, **more: resolve(*arguments, **more) + day)
    moved = clockwork.clock().due + day
    clockwork.set_due(moved, reason=cause)

    engine.undo_migration(run.id)

    assert clockwork.clock().due == (moved if cause == "grant" else end_of(DUE) + day)
