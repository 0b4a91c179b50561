"""Guarantees for host programs: job attempts after a retry, job keys and error messages."""

from __future__ import annotations

import pytest

from saanphaen.engine import DeploymentRejected, HandlerContext, Problem, RepairAct, RepairPlan, RepairStep, Severity
from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver


@pytest.mark.parametrize(("written", "attempts"), [("1", 1), ("=2 + 3", 5), (None, 3)])
def test_work_is_offered_again_as_often_as_its_diagram_says(driver: Driver, written: str | None, attempts: int) -> None:
    engine = driver.engine
    driver.deploy(process("p").start().service_task("do", "book", retries=written, each="=[1]").end())
    run = engine.start("p", business_key="งบ-7")
    (job,) = engine.fetch_jobs("book")
    assert (job.retries, job.business_key) == (attempts, "งบ-7")

    engine.fail_job(job.id, "down", retries=0)
    engine.retry_incident(engine.incidents()[0].id)
    assert [one.retries for one in engine.fetch_jobs("book")] == [attempts]

    engine.fail_job(job.id, "down", retries=0)
    engine.repair(RepairPlan(run.id, (RepairStep(RepairAct.SET, variables={"code": 1}),)), reason="corrected")
    assert [one.retries for one in engine.fetch_jobs("book")] == [attempts]


@pytest.mark.both_databases
def test_a_handler_with_one_attempt_is_an_incident_again_at_once(driver: Driver) -> None:
    def broken(_context: HandlerContext) -> None:
        raise RuntimeError

    driver.plug(handlers={"act": broken})
    driver.deploy(process("p").start().user_task("ask").service_task("do", "act", retries="1").end())
    driver.start("p")
    driver.complete("ask", {}, "ann")
    (first,) = driver.engine.incidents()

    driver.engine.retry_incident(first.id)

    (second,) = driver.engine.incidents()
    assert second.id != first.id


def test_a_refusal_counts_and_lists_errors_apart_from_warnings() -> None:
    error, warning = Problem("wrong", "No.", "", "a", "f"), Problem("odd", "Hm.", "", severity=Severity.WARNING)

    assert "found 1 error (and 12 warnings): f:a: wrong: No." in str(DeploymentRejected([warning] * 12 + [error]))
    assert "odd" not in str(DeploymentRejected([warning, error]))
    assert DeploymentRejected([error] * 12).counted == "12 errors"
    assert "; and 2 more" in str(DeploymentRejected([error] * 12))
