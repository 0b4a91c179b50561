"""Long work that the worker continues in short transactions: a handler's `CallAgain`, and many messages."""

from __future__ import annotations

import pytest
from sqlalchemy import text

from saanphaen.engine import CallAgain, RepairAct, RepairPlan, RepairRefused, RepairStep
from tests.support.engine.bpmn import process
from tests.support.engine.soundness import check_invariants


def postponed(driver, run):
    with driver.engine.reading() as read:
        return len(read.jobs.postponed(run.id))


@pytest.mark.both_databases
def test_each_part_of_a_handlers_work_is_kept_once_despite_a_failure_and_a_restart(driver):
    failures = [2]

    def count(context):
        done = context.session.scalar(text("SELECT count(*) FROM parts"))
        if done == 4:
            return {"parts": done}
        context.session.execute(text("INSERT INTO parts VALUES (:done)"), {"done": done})
        if done in failures:
            failures.clear()
            raise RuntimeError("The disk is full.")
        raise CallAgain

    def parts():
        with driver.engine.reading() as read:
            return list(read.session.scalars(text("SELECT number FROM parts ORDER BY number")))

    driver.plug(handlers={"count": count})
    with driver.engine.unit_of_work() as uow:
        uow.session.execute(text("CREATE TABLE parts (number integer)"))
    diagram = process("p").start().parallel("split").service_task("long", "count").user_task("after").end()
    driver.deploy(diagram.at("split").user_task("beside").end("other_end"))
    run = driver.start("p")
    driver.complete("beside", {}, "ann")
    assert (parts(), postponed(driver, run), driver.open(run)) == ([0], 1, [])

    with driver.engine.reading() as read:
        (token,) = (token.id for token in read.instances.tokens(run.id) if token.element_id == "long")
    for step in (RepairStep(RepairAct.MOVE, (token,), "after"), RepairStep(RepairAct.SKIP, (token,))):
        with pytest.raises(RepairRefused) as refusal, driver.engine.unit_of_work() as uow:
            uow.repairs.carry_out(RepairPlan(run.id, (step,)), reason="It takes long.")
        assert [obstacle.code for obstacle in refusal.value.verdict.obstacles] == ["not_at_rest"]

    driver.engine.run_due()
    assert (parts(), postponed(driver, run)) == ([0, 1], 1)
    check_invariants(driver.engine)

    driver.restart().pass_time(hours=1)
    assert (parts(), postponed(driver, run), driver.open(run)) == ([0, 1, 2, 3], 0, ["after"])
    assert driver.variables(run) == {"parts": 4}


@pytest.mark.both_databases
def test_the_worker_sends_the_messages_beyond_the_limit_and_the_next_step_waits_for_them(driver):
    driver.configure(repeated_sends=2)
    driver.deploy(process("unit").start().receive("wait", message="result", key_="=name").user_task("read").end())
    driver.deploy(process("p").start().send_to_each("tell", message="result", each="=names").user_task("after").end())
    units = [driver.start("unit", {"name": name}) for name in "abcde"]

    run = driver.start("p", {"names": list("abcde")})
    assert [driver.open(unit) for unit in units] == [["read"]] * 2 + [[]] * 3
    assert (postponed(driver, run), driver.open(run)) == (3, [])
    check_invariants(driver.engine)

    driver.restart().engine.run_due()
    assert [driver.kinds(unit).count("message_received") for unit in units] == [1] * 5
    assert (postponed(driver, run), driver.open(run)) == (0, ["after"])
