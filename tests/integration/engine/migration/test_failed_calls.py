"""Migrations that repair an instance whose call activity has an incident."""

from __future__ import annotations

import pytest

from saanphaen.engine import StateConflict
from tests.integration.engine.migrating import codes, plan
from tests.support.engine.bpmn import Builder, process
from tests.support.engine.driver import Driver
from tests.support.engine.soundness import check_invariants


def _caller(called: str, **settings: str) -> Builder:
    return process("p").start().call("call", called, **settings).end()


def _child() -> Builder:
    return process("child").start().user_task("work").end()


def _retry(driver: Driver) -> None:
    for incident in driver.engine.incidents():
        driver.engine.retry_incident(incident.id)


@pytest.mark.parametrize(
    ("broken", "corrected", "children"),
    [
        pytest.param(_caller('= "unknown"'), _caller("child"), 1, id="unknown process"),
        pytest.param(_caller("child", binding="version", version="9"), _caller("child"), 1, id="unknown version"),
        pytest.param(_caller("= missing"), _caller("child"), 1, id="failed expression"),
        pytest.param(
            _caller('= "unknown"', each="= [1, 2]"), _caller("child", each="= [1, 2]"), 2, id="multi-instance"
        ),
    ],
)
def test_a_call_that_could_not_start_is_retried_as_the_new_version_defines_it(
    memory_driver: Driver, broken: Builder, corrected: Builder, children: int
) -> None:
    driver = memory_driver
    driver.deploy(_child())
    migration = plan(driver, broken, corrected)
    instance = driver.start("p", {"amount": 5}, version=1)

    assert driver.engine.migrate(migration, instance.id).obstacles == ()
    check_invariants(driver.engine)
    _retry(driver)

    started = driver.engine.instances(parent_id=instance.id)
    assert [driver.engine.variables(child.id)["amount"] for child in started] == [5] * children
    for child in started:
        driver.complete("work", instance=child)
    assert driver.state(instance) == "completed"


def test_a_failed_call_finds_the_process_that_is_deployed_with_the_new_version(memory_driver: Driver) -> None:
    driver = memory_driver
    driver.deploy(_caller('= "child"', binding="deployment"))
    instance = driver.start("p")
    driver.deploy(process("p", "Corrected").start().call("call", '= "child"', binding="deployment").end(), _child())

    assert driver.engine.migrate(driver.engine.plan_migration("p", 1, 2), instance.id).obstacles == ()
    _retry(driver)

    driver.complete("work")
    assert driver.state(instance) == "completed"


def test_undo_restores_a_failed_call_until_its_child_has_started(driver: Driver) -> None:
    driver.deploy(_child())
    migration = plan(driver, _caller('= "unknown"'), _caller("child"))
    instance = driver.start("p", version=1)

    assert driver.engine.migrate(migration, instance.id).moves
    driver.engine.undo_migration(instance.id)
    _retry(driver)
    (incident,) = driver.engine.incidents()
    assert "unknown" in incident.message

    assert driver.engine.migrate(migration, instance.id).moves
    _retry(driver)
    with pytest.raises(StateConflict):
        driver.engine.undo_migration(instance.id)
    check_invariants(driver.engine)


def test_an_unchanged_call_is_retried_with_the_corrected_variables(memory_driver: Driver) -> None:
    driver = memory_driver
    driver.deploy(_child())
    migration = plan(driver, _caller("= called"), process("p", "Renamed").start().call("call", "= called").end())
    instance = driver.start("p", {"called": "unknown", "amount": 5}, version=1)
    driver.engine.set_variables(instance.id, {"called": "child", "amount": 9})

    assert driver.engine.migrate(migration, instance.id).moves
    _retry(driver)

    (child,) = driver.engine.instances(parent_id=instance.id)
    assert driver.engine.variables(child.id)["amount"] == 9


def test_a_retry_that_fails_again_prevents_an_undo(memory_driver: Driver) -> None:
    driver = memory_driver
    migration = plan(driver, _caller('= "unknown"'), _caller('= "also-unknown"'))
    instance = driver.start("p", version=1)
    assert driver.engine.migrate(migration, instance.id).moves
    _retry(driver)

    with pytest.raises(StateConflict):
        driver.engine.undo_migration(instance.id)


def test_a_corrected_call_whose_expression_fails_is_an_obstacle(memory_driver: Driver) -> None:
    migration = plan(memory_driver, _caller('= "unknown"'), _caller("= missing"))
    instance = memory_driver.start("p", version=1)

    assert codes(memory_driver, migration, instance.id) == ["expression_failed"]


def test_the_new_version_catches_the_error_of_a_child_that_has_ended(memory_driver: Driver) -> None:
    driver = memory_driver
    driver.deploy(process("child").start().end(error="refused"))
    corrected = _caller("child").boundary("call", "caught", error="refused").user_task("handle").end("handled")
    migration = plan(driver, _caller("child"), corrected)
    instance = driver.start("p", version=1)

    assert driver.engine.migrate(migration, instance.id).obstacles == ()
    _retry(driver)

    assert driver.open(instance) == ["handle"]
    check_invariants(driver.engine)
