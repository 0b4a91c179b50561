"""Instance counts per step include each waiting instance once, and match the lists behind them."""

from __future__ import annotations

import datetime as dt

import pytest

from saanphaen.engine import StepCount
from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver


def counts(driver: Driver, key: str) -> dict[str, tuple[int, int, int]]:
    """Return the numbers at each step of the newest version: runs, late, stuck."""
    with driver.engine.reading() as read:
        found = read.standings.count(read.deployments.latest(key).id)
    return {element: (one.runs, one.late, one.stuck) for element, one in found.items()}


def test_whatever_a_run_waits_for_is_counted_at_its_step_and_what_only_listens_is_not(driver: Driver) -> None:
    driver.deploy(process("inner").start().user_task("inside").end())
    driver.deploy(
        process("p")
        .start()
        .parallel("fork")
        .user_task("work")
        .end("one")
        .at("fork")
        .catch("pause", timer="P3D")
        .end("two")
        .at("fork")
        .catch("answer", message="come", key_="= 1")
        .end("three")
        .at("fork")
        .service_task("send", type="somebody-elses")
        .end("four")
        .at("fork")
        .call("ask", "inner")
        .end("five")
        .boundary("work", "slow", interrupting=False, timer="P9D")
        .end("six")
    )
    runs = [driver.start("p") for _ in range(3)]
    driver.engine.cancel(runs[0].id, reason="x")
    driver.engine.suspend(runs[1].id, reason="x")
    driver.engine.run_due()

    found = counts(driver, "p")

    assert found == dict.fromkeys(("work", "pause", "answer", "send", "ask"), (2, 0, 0))
    assert set(found) == {token.element_id for token in driver.engine.tokens(runs[2].id)}
    assert counts(driver, "inner") == {"inside": (2, 0, 0)}


@pytest.mark.both_databases
def test_a_run_counts_once_at_a_step_and_behind_each_number_stand_those_runs(driver: Driver) -> None:
    each = process("p").start().user_task("work", due="= due", each="= [1, 2]").catch("sum", timer="= never").end()
    driver.deploy(each)
    now = driver.clock.now()
    due = [now + dt.timedelta(days=days) for days in (1, 9, 9)]
    first, second, third = (driver.start("p", {"due": moment.isoformat()}).id for moment in due)
    driver.clock.advance(days=2)
    for task in driver.engine.tasks(instance_id=third):
        driver.engine.complete(task.id, {})

    with driver.engine.reading() as read:
        version = read.deployments.latest("p").id
        standings = read.standings
        assert standings.count(version) == {"work": StepCount(2, 1, 0), "sum": StepCount(1, 0, 1)}
        at_work = [run.id for run in standings.runs(version, "work")]
        assert at_work == [second, first]
        assert [run.id for run in standings.runs(version, "work", limit=1, after=second)] == [first]
        assert [run.id for run in standings.runs(version, "work", late=True)] == [first]
        assert [run.id for run in standings.runs(version, "sum", stuck=True)] == [third]
        assert standings.runs(version, "work", stuck=True) == []


@pytest.mark.both_databases
def test_an_overview_counts_the_trouble_of_called_processes_and_lists_it_first(driver: Driver) -> None:
    driver.deploy(process("inner").start().user_task("work", due="= due").catch("sum", timer="= never").end())
    driver.deploy(process("middle").start().call("deeper", "inner").end())
    driver.deploy(
        process("p").start().parallel("fork").call("ask", "middle").end("a").at("fork").user_task("own").end("b")
    )
    dues = [driver.clock.now() + dt.timedelta(days=days) for days in (1, 9, 9)]
    late, stuck, in_time = (driver.start("p", {"due": due.isoformat()}).id for due in dues)
    driver.engine.run_due()
    driver.clock.advance(days=2)
    work = {driver.engine.instance(task.instance_id).root_id: task.id for task in driver.engine.tasks() if task.due_at}
    driver.engine.complete(work[stuck], {})

    with driver.engine.reading() as read:
        version = read.deployments.latest("p").id
        overview = read.standings.overview(version)
        assert overview.total() == StepCount(3, 1, 1)
        assert overview.count({"ask": "both", "own": "both"}) == {"both": StepCount(3, 1, 1)}
        assert overview.count({"own": "own"}) == {"own": StepCount(3, 0, 0)}
        assert read.standings.overview(version, inside="ask").count({"deeper": "x"}) == {"x": StepCount(3, 1, 1)}
        assert [case.instance.id for case in overview.most_urgent()] == [stuck, late, in_time]
        assert [case.instance.id for case in overview.most_urgent(limit=1, offset=1)] == [late]
        assert [case.task_id for case in overview.most_urgent(["ask"], late=True)] == [work[late]]
        assert [case.incident.element_id for case in overview.most_urgent(stuck=True)] == ["sum"]
