"""Job workers and handlers receive corrected variables."""

from __future__ import annotations

import pytest

from saanphaen.engine import (
    ExpressionError,
    HandlerContext,
    InvalidArgument,
    InvalidVariables,
    JobNotLocked,
    RepairAct,
    RepairPlan,
    RepairStep,
)
from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver

INPUTS = {"amount": "= amount * 2", "told": '= "pay " + string(amount)', "asked": "= now()"}


def failed_for_good(driver: Driver, **options: object) -> str:
    driver.deploy(process("p").start().service_task("pay", "pay", retries="1", **options).end())
    run = driver.start("p", {"amount": -1, "parts": [1, 2]})
    for job in driver.engine.fetch_jobs("pay", limit=5):
        driver.engine.fail_job(job.id, "no such amount")
    return run.id


def test_a_worker_gets_the_corrected_value_after_a_retry(driver: Driver) -> None:
    run = failed_for_good(driver)

    driver.engine.set_variables(run, {"amount": 5})
    driver.engine.retry_incident(driver.engine.incidents()[0].id)

    assert driver.engine.fetch_jobs("pay")[0].variables["amount"] == 5


def test_a_worker_gets_what_another_branch_has_written_meanwhile(memory_driver: Driver) -> None:
    driver = memory_driver
    fork = process("p").start().parallel("both")
    driver.deploy(fork.service_task("pay", "pay").end("paid").at("both").user_task("check").end())
    driver.start("p", {"amount": 1})

    driver.complete("check", {"amount": 2, "note": "ก" * 2_000})

    assert driver.engine.fetch_jobs("pay")[0].variables == {"amount": 2, "note": "ก" * 2_000}


@pytest.mark.both_databases
def test_a_repair_that_sets_a_value_reaches_the_inputs_that_read_it_and_offers_the_work_again(driver: Driver) -> None:
    run = failed_for_good(driver, inputs=INPUTS, each="= parts", item="part")
    asked = driver.clock.now()
    driver.clock.advance(seconds=5)

    driver.engine.repair(RepairPlan(run, (RepairStep(RepairAct.SET, variables={"amount": 5}),)), reason="typed wrong")

    outer = {"parts": [1, 2], "numberOfInstances": 2, "numberOfActiveInstances": 2}
    outer |= {"numberOfCompletedInstances": 0, "numberOfTerminatedInstances": 0}
    assert [job.variables for job in driver.engine.fetch_jobs("pay", limit=5)] == [
        {"part": part, "loopCounter": part, "amount": 10, "told": "pay 10", "asked": asked, **outer} for part in (1, 2)
    ]
    assert driver.engine.incidents() == []


def test_what_is_set_at_the_step_itself_stands_above_its_input(memory_driver: Driver) -> None:
    engine, run = memory_driver.engine, failed_for_good(memory_driver, inputs=INPUTS)
    here = RepairStep(RepairAct.SET, variables={"amount": 7}, scope=engine.tokens(run)[0].id)

    engine.repair(RepairPlan(run, (here,)), reason="typed wrong")
    engine.retry_incident(engine.incidents()[0].id)  # needless, and harmless

    (job,) = engine.fetch_jobs("pay")
    assert (job.variables["amount"], job.variables["told"], engine.variables(run)["amount"]) == (7, "pay 7", -1)


def test_a_correction_with_which_an_input_fails_is_refused(memory_driver: Driver) -> None:
    run = failed_for_good(memory_driver, inputs={"sum": "= assert(amount, amount < 9)"})

    with pytest.raises(ExpressionError, match="at 'pay'"):
        memory_driver.engine.set_variables(run, {"amount": 10})

    assert memory_driver.variables(run)["amount"] == -1


def test_a_handler_that_is_stuck_gets_the_corrected_value_through_its_inputs(memory_driver: Driver) -> None:
    def share(work: HandlerContext) -> dict[str, object]:
        return {"each": 12 // work.variables["among"]}

    driver = memory_driver.plug(handlers={"share": share})
    driver.deploy(process("p").start().service_task("share", "share", inputs={"among": "= people"}).end())
    run = driver.start("p", {"people": 0})

    corrected = driver.engine.set_variables(run.id, {"people": 4})

    assert (corrected.state, corrected.variables) == ("completed", {"people": 4, "each": 3})


def test_a_run_that_a_verb_returns_has_the_variables_that_hold(memory_driver: Driver) -> None:
    driver = memory_driver
    driver.deploy(process("child").start().script("add", "= n + 1", "m").end())
    driver.deploy(process("p").start().call("ask", "child", propagate_all=True).user_task("look").end())

    with driver.engine.unit_of_work() as uow:
        assert uow.instances.start("p", {"n": 1}).variables == {"n": 1}  # the child runs after the commit
    run = driver.start("p", {"n": 1})

    assert run.variables == {"n": 1, "m": 2}
    assert driver.engine.suspend(run.id).variables == run.variables


def test_slips_of_a_worker_s_author_are_told_in_words(memory_driver: Driver) -> None:
    engine = memory_driver.engine
    memory_driver.deploy(process("order").start().service_task("charge", "charge").end())
    run = engine.start("order")
    with pytest.raises(InvalidArgument, match="`lock` as a timedelta, but got int"):
        engine.fetch_jobs("charge", lock=2)
    (job,) = engine.fetch_jobs("charge", worker="till")

    with pytest.raises(JobNotLocked, match="locked by `till`"):
        engine.finish_job(job.id)
    with pytest.raises(InvalidVariables, match="mapping of names, but got str"):
        engine.finish_job(job.id, "ok", worker="till")
    engine.fail_job(job.id, ValueError("no money"), retries=0, worker="till")

    assert [one.message for one in engine.incidents(instance_id=run.id)] == ["no money"]
