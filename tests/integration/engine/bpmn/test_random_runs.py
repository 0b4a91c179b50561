"""Random block-structured processes match the reference model, with a new engine for every step.

Two runs of a process go on side by side, and every message names by its key to which of them it goes, and to which of
the bodies in it.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from dataclasses import dataclass
from random import Random
from typing import Any

from hypothesis import HealthCheck, given, note, settings
from hypothesis import strategies as st

from saanphaen.engine import Instance
from tests.support.engine.driver import Driver
from tests.unit.engine.interpreter.random_models.choosing import Choosing
from tests.unit.engine.interpreter.random_models.drawing import RUN, draw
from tests.unit.engine.interpreter.random_models.random_blocks import Model
from tests.unit.engine.interpreter.random_models.reference import Reference, Wait


@dataclass
class Run:
    """A run of the engine, and what the reference says of it."""

    name: str
    instance: Instance
    expected: Reference


@settings(
    max_examples=12,
    deadline=None,
    suppress_health_check=[HealthCheck.too_slow, HealthCheck.function_scoped_fixture],
)
@given(st.randoms(use_true_random=True), st.integers(1, 20))
def test_a_run_is_what_the_database_holds(sqlite_url: str, random: Random, size: int) -> None:
    driver, model = Driver(sqlite_url), Model(random, size)
    note(f"{model.body}")
    driver.deploy(draw(model.body).builder)
    runs = [_begin(driver, model, name) for name in ("one", "two")]
    _compare(driver, runs)

    for step in range(16):
        found = [(run, wait) for run in runs for wait in _told_apart(run.expected)]
        if not found:
            break
        run, wait = random.choice(found)
        driver.restart()
        if isinstance(wait, Choosing):
            number = random.choice(wait.free)
            driver.engine.activate(run.instance.id, wait.block.id, [wait.options[number]])
            wait.begin([number])
        else:
            submitted = {f"v_{wait.element}": step, f"res_{wait.element}": step, **model.decisions()}
            note(f"{run.name} {wait.element} {wait.path} {submitted}")
            if wait.kind == "message":
                driver.engine.correlate(wait.element, "of nobody", submitted, time_to_live=dt.timedelta())
                driver.engine.correlate(wait.element, _key(driver, run.name, wait.path), submitted)
            else:
                driver.complete(wait.element, submitted, instance=run.instance)
            wait.happen(submitted)
        _compare(driver, runs)
    for run in runs:
        if not run.expected.ended:
            driver.engine.cancel(run.instance.id, reason="enough")
    driver.close()


def _key(driver: Driver, name: str, path: tuple[int, ...] = ()) -> str:
    return str(driver.engine.evaluate("string(them)", {"them": [name, *path]}))


def _begin(driver: Driver, model: Model, name: str) -> Run:
    variables: dict[str, Any] = {**model.variables(), RUN: name}
    note(f"{variables}")
    expected = Reference(model.body, variables, model.first)
    if model.begins is None:
        return Run(name, driver.start("p", variables), expected)
    driver.engine.correlate(model.begins, _key(driver, name), variables)
    return Run(name, max(driver.engine.instances(process_id="p"), key=lambda run: int(run.id)), expected)


def _told_apart(expected: Reference) -> list[Wait | Choosing]:
    """Find what can be named from outside: tasks and choices of which there is one, and messages by their keys."""
    several = Counter((wait.element, wait.kind) for wait in expected.waits)
    keys = Counter((wait.element, wait.path) for wait in expected.waits if wait.kind == "message")
    running = Counter(one.block.id for one in expected.choices)
    found: list[Wait | Choosing] = [one for one in expected.choices if one.free and running[one.block.id] == 1]
    found += [one for one in expected.waits if one.kind == "message" and keys[one.element, one.path] == 1]
    return found + [one for one in expected.waits if one.kind == "user_task" and several[one.element, one.kind] == 1]


def _compare(driver: Driver, runs: list[Run]) -> None:
    for run in runs:
        tasks = Counter(wait.element for wait in run.expected.waits if wait.kind == "user_task")
        assert Counter(driver.open(run.instance)) == tasks
        assert Counter(driver.path(run.instance)) == +run.expected.visits
        assert driver.state(run.instance) == ("completed" if run.expected.ended else "active")
        assert driver.variables(run.instance) == run.expected.frame.values
