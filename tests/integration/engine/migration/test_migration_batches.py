"""A worker migrates a batch of instances one at a time, and records a result for each."""

from __future__ import annotations

import pytest

from saanphaen.engine import (
    Actor,
    BatchedMigrations,
    MigrationPlan,
    MigrationState,
    NotAuthorized,
    ObstacleCode,
    StateConflict,
)
from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver

ANN = Actor("ann", "admin@TH")


@pytest.fixture
def plan(driver: Driver) -> MigrationPlan:
    """Two versions: the second leaves out what comes after writing."""
    driver.plug(duties=(BatchedMigrations(),))
    driver.deploy(process("p").start().user_task("write").user_task("sign").end())
    driver.deploy(process("p").start().user_task("write").user_task("check").end())
    return driver.engine.plan_migration("p", 1, 2)


def results(driver: Driver, batch: int) -> dict[str, tuple[str, list[str]]]:
    with driver.engine.reading() as read:
        items = read.migration_batches.items(batch)
        assert sum(read.migration_batches.count(batch).values()) == len(items)
    return {item.instance_id: (str(item.state), [str(one.code) for one in item.obstacles]) for item in items}


def begin(driver: Driver, plan: MigrationPlan, **options: object) -> int:
    with driver.engine.unit_of_work(ANN) as uow:
        return uow.migration_batches.begin(plan, reason="longer", **options).id  # type: ignore[arg-type]


def test_all_go_over_in_the_name_of_who_asked_and_what_cannot_stays_and_says_why(
    driver: Driver, plan: MigrationPlan
) -> None:
    first, second, signs, left_out = (driver.engine.start("p", version=1).id for _ in range(4))
    driver.complete("write", instance=signs)

    batch = begin(driver, plan, without={left_out})
    assert results(driver, batch) == dict.fromkeys((first, second, signs), (MigrationState.WAITING, []))
    driver.engine.run_due()

    assert results(driver, batch) == {
        first: (MigrationState.MOVED, []),
        second: (MigrationState.MOVED, []),
        signs: (MigrationState.STAYS, [ObstacleCode.NO_PLACE]),
    }
    assert [driver.engine.instance(run).version for run in (first, second, signs, left_out)] == [2, 2, 1, 1]
    (line,) = [line for line in driver.engine.history(first) if line.kind == "instance_migrated"]
    assert (line.actor, line.capacity, line.details["reason"]) == ("ann", "admin@TH", "longer")
    with driver.engine.reading() as read:
        assert read.migration_batches.get(batch).ended_at is not None
    assert driver.engine.earliest_due() is None


def test_all_are_taken_back_except_what_has_moved_on(driver: Driver, plan: MigrationPlan) -> None:
    first, second = (driver.engine.start("p", version=1).id for _ in range(2))
    batch = begin(driver, plan, only=[first, second])
    driver.engine.run_due()
    driver.complete("write", instance=second)

    with driver.engine.unit_of_work(ANN) as uow:
        back = uow.migration_batches.undo(batch).id
    driver.engine.run_due()

    assert results(driver, back) == {first: (MigrationState.BACK, []), second: (MigrationState.STAYS, [])}
    assert [driver.engine.instance(run).version for run in (first, second)] == [1, 2]
    with pytest.raises(StateConflict), driver.engine.unit_of_work(ANN) as uow:
        uow.migration_batches.undo(back)


def test_one_that_was_taken_back_alone_is_told_so_and_not_taken_back_again(driver: Driver, plan: MigrationPlan) -> None:
    first, second = (driver.engine.start("p", version=1).id for _ in range(2))
    batch = begin(driver, plan, only=[first, second])
    driver.engine.run_due()

    with driver.engine.unit_of_work(ANN) as uow:
        uow.migrations.undo(first)
    assert results(driver, batch) == {first: (MigrationState.BACK, []), second: (MigrationState.MOVED, [])}

    with driver.engine.unit_of_work(ANN) as uow:
        back = uow.migration_batches.undo(batch).id
    driver.engine.run_due()
    assert results(driver, back) == {second: (MigrationState.BACK, [])}
    assert {state for state, _ in results(driver, batch).values()} == {MigrationState.BACK}


def test_the_same_act_sent_twice_counts_once_and_one_about_nothing_is_refused(
    driver: Driver, plan: MigrationPlan
) -> None:
    run = driver.engine.start("p", version=1).id

    assert begin(driver, plan, only=[run], idempotency_key="k") == begin(driver, plan, only=[run], idempotency_key="k")
    driver.engine.run_due()

    with pytest.raises(StateConflict):
        begin(driver, plan)


def test_who_may_not_move_instances_any_more_moves_none(driver: Driver, plan: MigrationPlan) -> None:
    run = driver.engine.start("p", version=1).id
    batch = begin(driver, plan)

    class Nobody:
        """A policy by which nobody may do anything."""

        def check_task(self, *_facts: object, **_more: object) -> None:
            """Refuse."""
            raise NotAuthorized

        def check(self, *_facts: object) -> None:
            """Refuse."""
            raise NotAuthorized

    driver.plug(authority=Nobody())
    driver.engine.run_due()

    assert results(driver, batch) == {run: (MigrationState.STAYS, [ObstacleCode.CANNOT_TELL])}
    assert driver.engine.instance(run).version == 1


def test_a_listener_that_fails_at_one_run_keeps_no_other_from_going_over(driver: Driver, plan: MigrationPlan) -> None:
    first, second = (driver.engine.start("p", version=1).id for _ in range(2))

    def listen(_session: object, event: object, _now: object) -> None:
        if getattr(event, "instance_id", None) == first:
            raise LookupError("a record of the host is missing")

    driver.plug(duties=(BatchedMigrations(),), listeners=(listen,))
    batch = begin(driver, plan)
    driver.engine.run_due()

    assert results(driver, batch) == {
        first: (MigrationState.STAYS, [ObstacleCode.CANNOT_TELL]),
        second: (MigrationState.MOVED, []),
    }
    assert [driver.engine.instance(run).version for run in (first, second)] == [1, 2]
