"""Killing the engine's process at any point loses no acknowledged work and repeats none."""

from __future__ import annotations

import random
from multiprocessing.connection import Connection
from typing import Any

import pytest

from saanphaen.engine import EngineError, ProcessEngine, SystemClock
from tests.soak.harness.oracle import examine
from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver
from tests.support.engine.killed_workers import work_until_killed
from tests.support.speedups.sampling import rounds

ROUNDS = rounds(3, 12)
RUNS = rounds(30, 60)


def work(tell: Connection[Any, Any], url: str) -> None:
    """Complete whatever there is, and tell of each task that was acknowledged."""
    engine = ProcessEngine.open(url)
    tell.send("ready")
    while True:
        engine.run_due()
        for task in engine.tasks(limit=20):
            try:
                engine.complete(task.id, {"answer": task.id}, "worker")
            except EngineError:
                continue
            tell.send(task.id)


@pytest.mark.both_databases
def test_killed_between_any_two_statements_nothing_is_lost_or_done_twice(driver: Driver) -> None:
    driver.clock.set(SystemClock().now())
    driver.deploy(
        process("child").start().user_task("inner").end(),
        process("p")
        .start()
        .user_task("first")
        .exclusive("g")
        .flow_if("= answer = null")
        .end("never")
        .at("g")
        .otherwise()
        .call("down", "child")
        .user_task("second")
        .end(),
    )
    runs = [driver.start("p").id for _ in range(RUNS)]
    rng = random.Random(20260105)
    acknowledged: list[str] = []

    for _ in range(ROUNDS):
        acknowledged += work_until_killed(work, driver.url, seconds=rng.uniform(0.02, 0.25))
    driver.clock.set(SystemClock().now())

    assert examine(driver.engine, acknowledged).faults() == []
    for _ in range(10):
        for task in driver.engine.tasks(limit=1_000):
            driver.engine.complete(task.id, {"answer": task.id})
        driver.engine.run_due()
    assert {driver.state(run) for run in runs} == {"completed"}
    assert driver.engine.verify_audit().verified
