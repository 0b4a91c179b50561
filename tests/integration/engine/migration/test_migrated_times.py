"""A migration needs an explicit choice to keep, recalculate or restart running timers and due dates."""

from __future__ import annotations

import datetime as dt
from dataclasses import replace

import pytest

from saanphaen.engine import Obstacle, ObstacleCode
from tests.integration.engine.migrating import codes, plan
from tests.support.engine.bpmn import Builder, process
from tests.support.engine.driver import Driver
from tests.support.engine.soundness import check_invariants


def _statutory(days: int) -> Builder:
    built = process("p").start().user_task("consult").user_task("sum_up" if days > 45 else "next").end()
    return built.boundary("consult", "over", timer=f"P{days}D").user_task("close").end("closed")


def test_a_time_that_runs_is_never_decided_silently(memory_driver: Driver) -> None:
    """On day 40 of 45 a later step changes: 45 new days would be a gift that nobody has decided on."""
    driver = memory_driver
    driver.deploy(_statutory(45))
    run = driver.start("p")
    driver.pass_time(days=40)
    driver.deploy(_statutory(60))
    undecided = driver.engine.plan_migration("p", 1, 2)

    assert codes(driver, undecided, run.id) == ["time_undecided"]
    assert not driver.engine.migrate(undecided, run.id).moves
    assert driver.engine.instance(run.id).version == 1

    assert driver.engine.migrate(undecided.edited(times={"over": "keep"}), run.id).moves
    driver.pass_time(days=4)
    assert driver.open(run) == ["consult"]
    driver.pass_time(days=1)
    assert driver.open(run) == ["close"]


@pytest.mark.parametrize(("choice", "days"), [("keep", 5), ("restart", 60), ("rebase", 20)])
def test_a_verdict_says_what_becomes_of_each_time(memory_driver: Driver, choice: str, days: int) -> None:
    driver = memory_driver
    moving = plan(driver, _statutory(45), _statutory(60), over=choice)
    run = driver.start("p", version=1)
    begun = driver.clock.now()
    driver.pass_time(days=40)

    (time,) = driver.engine.try_migration(moving, run.id).times

    assert (time.element_id, str(time.choice), time.before) == ("over", choice, begun + dt.timedelta(days=45))
    assert time.after == driver.clock.now() + dt.timedelta(days=days)


def test_a_date_that_somebody_has_set_stands_above_the_diagram(memory_driver: Driver) -> None:
    driver = memory_driver
    old, new = (process("p", name).start().user_task("a", due=due).end() for name, due in (("1", "P5D"), ("2", "P9D")))
    moving = plan(driver, old, new, a="rebase")
    run = driver.start("p", version=1)
    set_to = driver.clock.now() + dt.timedelta(days=30)
    task = driver.task("a")
    with driver.engine.unit_of_work() as uow:
        uow.tasks.set_due(task.id, set_to, reason="by order", order_ref="7/2570")

    assert codes(driver, moving, run.id) == ["date_was_set"]
    assert driver.engine.migrate(moving.edited(times={"a": "keep"}), run.id).moves
    assert driver.task("a").due_at == set_to


def test_a_timer_that_stands_for_the_due_date_goes_with_it(memory_driver: Driver) -> None:
    def drawn(days: int) -> Builder:
        built = process("p").start().user_task("a", due=f"P{days}D").end()
        built.boundary("a", "due", timer="P99D").user_task("late").end("e2")
        return built.set("due", **{"saanphaen:at": "due"})

    driver = memory_driver
    moving = plan(driver, drawn(5), drawn(9), a="rebase")
    run = driver.start("p", version=1)

    assert driver.engine.migrate(moving, run.id).moves
    driver.pass_time(days=8)
    assert driver.open(run) == ["a"]
    driver.pass_time(days=1)
    assert driver.open(run) == ["late"]


def test_a_repeated_timer_keeps_its_rhythm_or_begins_anew(memory_driver: Driver) -> None:
    def drawn(period: str) -> Builder:
        built = process("p").start().user_task("a").end()
        return built.boundary("a", "nag", interrupting=False, cycle=f"R/{period}").user_task("n").end("e2")

    driver = memory_driver
    moving = plan(driver, drawn("P2D"), drawn("P3D"), nag="rebase")
    run, other = driver.start("p", version=1), driver.start("p", version=1)
    driver.pass_time(days=2)

    assert codes(driver, moving, run.id) == ["has_fired"]
    driver.engine.migrate(moving.edited(times={"nag": "keep"}), run.id)
    driver.engine.migrate(moving.edited(times={"nag": "restart"}), other.id)
    driver.pass_time(days=2)
    assert (len(driver.open(run)), len(driver.open(other))) == (3, 2)
    driver.pass_time(days=1)
    assert (len(driver.open(run)), len(driver.open(other))) == (3, 3)
    check_invariants(driver.engine)


def test_unchanged_times_are_kept_and_one_that_is_over_is_told(memory_driver: Driver) -> None:
    def drawn(days: int) -> Builder:
        built = process("p").start().user_task("a", due="P20D").end()
        built.boundary("a", "nag", interrupting=False, cycle="R3/P2D").end("e2")
        return built.boundary("a", "late", timer=f"P{days}D").end("e3")

    driver = memory_driver
    moving = plan(driver, drawn(10), drawn(4))
    run = driver.start("p", version=1)
    driver.pass_time(days=5)

    (asked,) = driver.engine.try_migration(moving, run.id).obstacles
    assert (asked.to, asked.message) == (
        "late",
        "`late`: Choose `keep`, `restart` or `rebase` for this time in the plan's `times`.",
    )
    assert driver.engine.try_migration(moving.edited(times={"late": "restart"}), run.id).fires_at_once == ()
    verdict = driver.engine.migrate(moving.edited(times={"late": "rebase", "nag": "rebase"}), run.id)
    assert {time.element_id for time in verdict.times if time.before == time.after} == {"a", "nag"}
    assert verdict.fires_at_once == ("late",)
    driver.engine.run_due()
    assert driver.state(run) == "completed"


def test_every_obstacle_says_what_to_do_once() -> None:
    assert all(Obstacle(code).message for code in ObstacleCode)
    told = Obstacle(ObstacleCode.SUSPENDED, message="Since Monday.")
    assert replace(told).message == "Since Monday. The run is suspended; `resume` it first."


def test_an_obstacle_names_its_elements_once() -> None:
    told = Obstacle(ObstacleCode.KIND_CHANGED, "ask", "decide", "It was a task.")
    assert replace(told).message == told.message
    assert told.message.startswith("`ask` -> `decide`: It was a task. ")
