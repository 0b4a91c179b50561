"""A repair needs an explicit choice to keep, recalculate or restart the timers and due dates of restarted steps."""

from __future__ import annotations

import datetime as dt

import pytest

from tests.integration.engine.repairing import codes, plan
from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver
from tests.support.engine.soundness import check_invariants


@pytest.mark.parametrize(("choice", "days"), [("keep", 5), ("rebase", 5), ("restart", 7)])
@pytest.mark.parametrize("done", [False, True])
def test_a_due_date_that_begins_again_is_kept_counted_or_new_and_never_silent(
    driver: Driver, choice: str, days: int, done: bool
) -> None:
    built = process("p").start().user_task("a", due="P5D").user_task("b").end()
    driver.deploy(built.boundary("a", "late", timer="P6D").user_task("rescue").end("e2"))
    run, begun = driver.start("p"), driver.clock.now()
    driver.clock.advance(days=2)
    if done:
        driver.complete("a")
    here = "b" if done else "a"
    undecided = driver.engine.preview_repair(plan(driver, run, "repeat", here, to="a"))
    assert codes(undecided) == ["time_undecided"] * 2
    assert {obstacle.element_id for obstacle in undecided.obstacles} == {"a", "late"}

    verdict = driver.engine.repair(plan(driver, run, "repeat", here, to="a", a=choice, late=choice), reason="x")

    assert driver.task("a").due_at == begun + dt.timedelta(days=days)
    times = {time.element_id: time.after for time in verdict.times}
    assert times == {"a": begun + dt.timedelta(days=days), "late": begun + dt.timedelta(days=days + 1)}
    check_invariants(driver.engine)
    driver.pass_time(days=days - 2)
    assert driver.open(run) == ["a"]
    driver.pass_time(days=1)
    assert driver.open(run) == ["rescue"]


def test_a_due_date_goes_along_when_its_token_is_moved(driver: Driver) -> None:
    driver.deploy(process("p").start().user_task("a", due="P5D").user_task("b", due="P9D").end())
    run, begun = driver.start("p"), driver.clock.now()
    driver.clock.advance(days=1)
    assert codes(driver.engine.preview_repair(plan(driver, run, "move", "a", to="b"))) == ["time_undecided"]

    driver.engine.repair(plan(driver, run, "move", "a", to="b", b="keep"), reason="x")

    assert driver.task("b").due_at == begun + dt.timedelta(days=5)


def test_an_event_that_has_come_beside_a_step_does_not_come_again_while_its_time_is_kept(driver: Driver) -> None:
    built = process("p").start().user_task("a").end()
    driver.deploy(built.boundary("a", "nag", interrupting=False, timer="P1D").user_task("n").end("e2"))
    run = driver.start("p")
    driver.pass_time(days=1)
    driver.complete("n")

    driver.engine.repair(plan(driver, run, "repeat", "a", to="a", nag="keep"), reason="x")
    driver.pass_time(days=5)
    assert driver.open(run) == ["a"]

    driver.engine.repair(plan(driver, run, "repeat", "a", to="a", nag="restart"), reason="x")
    driver.pass_time(days=1)
    assert sorted(driver.open(run)) == ["a", "n"]
    check_invariants(driver.engine)


def test_a_time_at_which_a_step_was_left_cannot_be_kept(memory_driver: Driver) -> None:
    driver = memory_driver
    driver.deploy(process("p").start().user_task("a").end().boundary("a", "over", timer="P1D").user_task("n").end("e2"))
    run = driver.start("p")
    driver.pass_time(days=1)

    assert codes(driver.engine.preview_repair(plan(driver, run, "repeat", "n", to="a", over="keep"))) == ["has_fired"]
    assert driver.engine.preview_repair(plan(driver, run, "repeat", "n", to="a", over="restart")).possible
