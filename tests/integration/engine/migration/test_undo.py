"""An undo works until the instance advances, and keeps what people have done to its tasks since the migration."""

from __future__ import annotations

import datetime as dt

import pytest

from saanphaen.engine import Actor, BatchedMigrations, MigrationState, StateConflict
from tests.integration.engine.migrating import plan
from tests.support.engine.bpmn import process
from tests.support.engine.soundness import check_invariants


def _timed(step, period, groups="clerks"):
    built = process("p").start().user_task(step, due=period, groups=groups).end()
    return built.boundary(step, "late", timer=period).user_task("chase").end("chased")


def _refusal(driver, run, **options):
    with driver.engine.reading() as read:
        refusal = read.migrations.why_not_undo(run.id, **options)
    return refusal and refusal.facts["reason"]


@pytest.mark.parametrize("choice", ["keep", "rebase"])
def test_granted_time_stays_and_so_does_its_timer(driver, choice):
    moving = plan(driver, _timed("a", "P3D"), _timed("a", "P9D"), a=choice, late="rebase")
    run = driver.start("p", version=1)
    assert driver.engine.migrate(moving, run.id).moves
    granted = driver.clock.now() + dt.timedelta(days=12)
    with driver.engine.unit_of_work() as uow:
        uow.tasks.set_due(driver.task("a").id, granted, reason="More time")

    assert _refusal(driver, run) is None
    assert driver.engine.undo_migration(run.id).version == 1

    check_invariants(driver.engine)
    assert driver.task("a").due_at == granted
    driver.pass_time(days=11)
    assert driver.open(run) == ["a"]
    driver.pass_time(days=1)
    assert driver.open(run) == ["chase"]


def test_an_offer_stays_and_a_claim_that_the_old_version_does_not_allow_is_released(driver):
    moving = plan(driver, _timed("a", "P3D"), _timed("a", "P3D", "lawyers"))
    run = driver.start("p", version=1)
    assert driver.engine.migrate(moving, run.id).moves
    task = driver.task("a")
    with driver.engine.unit_of_work() as uow:
        uow.tasks.offer(task.id, ["heads"])
    driver.engine.claim(task.id, Actor("lek", groups=frozenset({"lawyers"})))

    driver.engine.undo_migration(run.id)

    check_invariants(driver.engine)
    assert (driver.task("a").candidate_groups, driver.task("a").assignee) == (("clerks", "heads"), None)


@pytest.mark.parametrize("is_replaced", [False, True], ids=["renamed", "replaced"])
def test_migrations_are_undone_one_after_another(driver, is_replaced):
    def version(number):
        if is_replaced:
            built = process("p").start()
            for step in range(number, 4):
                built.user_task(f"step{step}")
            return built.end()
        built = _timed(f"step{number}", f"P{number}D")
        return built.boundary(f"step{number}", f"told{number}", message=f"m{number}", key_="= 1").end("stopped")

    for number in (1, 2, 3):
        driver.deploy(version(number))
    run = driver.start("p", version=1)
    seen = []
    for number in (1, 2):
        seen.append((driver.engine.tasks(), driver.engine.tokens(run.id)))
        times = {} if is_replaced else {f"step{number + 1}": "rebase", "late": "rebase"}
        moving = driver.engine.plan_migration("p", number, number + 1)
        verdict = driver.engine.migrate(moving.edited({f"step{number}": f"step{number + 1}"}, times), run.id)
        assert verdict.obstacles == ()

    while seen:
        assert _refusal(driver, run) is None
        driver.engine.undo_migration(run.id)
        check_invariants(driver.engine)
        assert (driver.engine.tasks(), driver.engine.tokens(run.id)) == seen.pop()

    assert _refusal(driver, run) == "never_migrated"
    driver.complete("step1")
    check_invariants(driver.engine)


def _row(name):
    return process("p", name).start().user_task("a").user_task("b").end()


def test_a_step_between_two_migrations_makes_the_first_one_final(memory_driver):
    driver = memory_driver
    first = plan(driver, _row("1"), _row("2"))
    driver.deploy(_row("3"))
    run = driver.start("p", version=1)
    driver.engine.migrate(first, run.id)
    driver.complete("a")
    assert _refusal(driver, run) == "moved_on"
    driver.engine.migrate(driver.engine.plan_migration("p", 2, 3), run.id)

    assert driver.engine.undo_migration(run.id).version == 2

    assert _refusal(driver, run) == "moved_on"
    with pytest.raises(StateConflict):
        driver.engine.undo_migration(run.id)
    driver.complete("b")
    assert _refusal(driver, run) == "ended"


def test_undoing_a_batch_leaves_a_later_migration_alone(driver):
    driver.plug(duties=(BatchedMigrations(),))
    first = plan(driver, _row("1"), _row("2"))
    driver.deploy(_row("3"))
    run = driver.start("p", version=1)
    with driver.engine.unit_of_work() as uow:
        batch = uow.migration_batches.begin(first)
    driver.engine.run_due()
    driver.engine.migrate(driver.engine.plan_migration("p", 2, 3), run.id)

    with driver.engine.unit_of_work() as uow:
        undoing = uow.migration_batches.undo(batch.id)
    driver.engine.run_due()

    assert driver.engine.instance(run.id).version == 3
    with driver.engine.reading() as read:
        assert read.migration_batches.count(undoing.id) == {MigrationState.STAYS: 1}


def test_a_batch_is_not_mistaken_for_another_between_the_same_versions(memory_driver):
    driver = memory_driver
    driver.plug(duties=(BatchedMigrations(),))
    forward = plan(driver, _row("1"), _row("2"))
    run = driver.start("p", version=1)
    batch_ids = []
    for moving in (forward, driver.engine.plan_migration("p", 2, 1), forward):
        with driver.engine.unit_of_work() as uow:
            batch_ids.append(uow.migration_batches.begin(moving).id)
        driver.engine.run_due()
    first, back, last = batch_ids
    assert _refusal(driver, run, batch_id=first) == "other_migration"

    for batch_id in (last, back):
        with driver.engine.unit_of_work() as uow:
            uow.migrations.undo(run.id, batch_id=batch_id)

    assert [_refusal(driver, run, batch_id=batch_id) for batch_id in batch_ids] == [None, "undone", "undone"]
