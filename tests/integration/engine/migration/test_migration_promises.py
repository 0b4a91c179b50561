"""An instance is migrated only if the result still matches its preview."""

from __future__ import annotations

import pytest

from saanphaen.engine import BatchedMigrations, InvalidArgument, MigrationPromise, MigrationState
from tests.support.engine.bpmn import process


def chain(steps, process_id="p"):
    builder = process(process_id).start()
    for step in steps:
        builder = builder.user_task(step)
    return builder.end("end")


def previewed(driver, old, new, **edits):
    """Start an instance of `old`, and return it with the plan and the promise for migrating it to `new`."""
    driver.deploy(old)
    run = driver.engine.start("p").id
    driver.deploy(new)
    plan = driver.engine.plan_migration("p", 1, 2).edited(**edits)
    verdict = driver.engine.try_migration(plan, run)
    assert verdict.moves, verdict.obstacles
    return run, plan, MigrationPromise.from_text(verdict.promise.to_text())


def obstacles_of(driver, run, plan, promise):
    verdict = driver.engine.migrate(plan, run, promise=promise)
    assert driver.engine.instance(run).version == (2 if verdict.moves else 1)
    return {(obstacle.code, obstacle.element_id or obstacle.to) for obstacle in verdict.obstacles}


@pytest.mark.parametrize(
    ("new", "completed", "expected"),
    [
        ("abNcd", "", set()),
        ("abNcd", "a", set()),
        ("abNcd", "ab", {("misses_step", "N")}),
        ("Nabcd", "ab", set()),
        ("acd", "ab", set()),
        ("acbd", "a", {("misses_step", "c")}),
        ("acbd", "ab", {("gains_step", "b")}),
        ("acbd", "abc", set()),
    ],
)
def test_an_instance_that_has_advanced_is_migrated_only_if_the_preview_holds(driver, new, completed, expected):
    run, plan, promise = previewed(driver, chain("abcd"), chain(new), approvals={"N": "skip"})
    for step in completed:
        driver.complete(step, instance=run)

    assert obstacles_of(driver, run, plan, promise) == expected


def test_a_step_that_only_a_return_could_still_reach_is_missed(driver):
    def with_return(steps):
        builder = process("p").start()
        for step in steps:
            builder = builder.user_task(step)
        return builder.exclusive("x").flow_if("= again").to("a").at("x").otherwise().end("end")

    run, plan, promise = previewed(driver, with_return("ab"), with_return("aNb"))
    driver.complete("a", instance=run)

    assert obstacles_of(driver, run, plan, promise) == {("misses_step", "N")}


@pytest.mark.parametrize(("is_long", "expected"), [(True, set()), (False, {("misses_step", "b")})])
def test_an_optional_step_that_becomes_required_must_not_be_bypassed(driver, is_long, expected):
    optional = process("p").start().user_task("a").exclusive("x").flow_if("= long").user_task("b").user_task("c")
    optional.end("end").at("x").otherwise().to("c")
    run, plan, promise = previewed(driver, optional, chain("abc"))
    driver.engine.complete(driver.engine.tasks(instance_id=run)[0].id, {"long": is_long})

    assert obstacles_of(driver, run, plan, promise) == expected


def test_a_new_step_in_a_call_that_has_ended_is_missed(driver):
    def calling(callee):
        return process("p").start().user_task("a").call("call", callee).user_task("b").end("end")

    driver.deploy(chain("x", "first"))
    driver.deploy(chain("xN", "second"))
    run, plan, promise = previewed(driver, calling("first"), calling("second"))
    driver.complete("a", instance=run)
    driver.engine.run_due()
    driver.engine.complete(driver.engine.tasks(element_id="x")[0].id)
    driver.engine.run_due()

    assert obstacles_of(driver, run, plan, promise) == {("misses_step", "call")}


def test_a_task_is_not_cancelled_unannounced(driver):
    run, plan, promise = previewed(driver, chain("abc"), chain("ac"), elements={"b": "c"})
    driver.complete("a", instance=run)

    assert obstacles_of(driver, run, plan, promise) == {("cancels_step", "b")}
    assert not obstacles_of(driver, run, plan, driver.engine.try_migration(plan, run).promise)


def test_a_task_does_not_become_overdue_unannounced(driver):
    old, new = (process("p").start().user_task("a", due=due).end("end") for due in ("P9D", "P2D"))
    run, plan, promise = previewed(driver, old, new, times={"a": "rebase"})
    driver.clock.advance(days=3)

    assert obstacles_of(driver, run, plan, promise) == {("becomes_overdue", "a")}


def test_a_promise_holds_only_for_its_plan(driver):
    run, plan, promise = previewed(driver, chain("ab"), chain("aNb"))

    assert obstacles_of(driver, run, plan.edited({"b": None}), promise) == {("other_plan", "")}


def test_a_batch_checks_the_instances_that_have_a_promise(driver):
    driver.plug(duties=(BatchedMigrations(),))
    promised, plan, promise = previewed(driver, chain("ab"), chain("aNb"))
    without_promise = driver.engine.start("p", version=1).id
    with driver.engine.unit_of_work() as uow:
        batch = uow.migration_batches.begin(plan, promises={promised: promise})
    for run in (promised, without_promise):
        driver.engine.complete(driver.engine.tasks(instance_id=run)[0].id)

    driver.engine.run_due()

    with driver.engine.reading() as read:
        stayed, unasked = read.migration_batches.items(batch.id)
    assert (stayed.state, unasked.state) == (MigrationState.STAYS, MigrationState.STAYS)
    assert [(obstacle.code, obstacle.to) for obstacle in unasked.obstacles] == [("not_previewed", "")]
    assert [(obstacle.code, obstacle.to) for obstacle in stayed.obstacles] == [("misses_step", "N")]


def test_an_instance_without_a_preview_migrates_only_like_a_previewed_one(driver):
    driver.plug(duties=(BatchedMigrations(),))
    old, new = (process("p").start().user_task("a", due=due).end("end") for due in ("P9D", "P2D"))
    overdue, plan, _promise = previewed(driver, old, new, times={"a": "rebase"})
    driver.clock.advance(days=3)
    shown, alike = (driver.engine.start("p", version=1).id for _run in range(2))
    promise = driver.engine.try_migration(plan, shown).promise

    with driver.engine.unit_of_work() as uow:
        uow.migration_batches.begin(plan, promises={shown: promise})
    driver.engine.run_due()

    assert [driver.engine.instance(run).version for run in (shown, alike, overdue)] == [2, 2, 1]


@pytest.mark.parametrize(
    "text", ["", "null", "[1]", '["p", [["a", "soon", 1, 1, []]], [], [], {}]', '["p", [], 1, [], {}]', "[" * 5000]
)
def test_other_text_is_no_promise(text):
    with pytest.raises(InvalidArgument):
        MigrationPromise.from_text(text)
