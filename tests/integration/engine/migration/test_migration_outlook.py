"""Previews of called processes and forms, and the rescue of stuck instances by a corrected version."""

from __future__ import annotations

import json

import pytest

from saanphaen.engine import RepairAct, RepairPlan, RepairStep
from tests.integration.engine.migrating import plan
from tests.support.engine.bpmn import process
from tests.support.engine.soundness import check_invariants


def _changes(driver, moving, run):
    verdict = driver.engine.try_migration(moving, run.id)
    assert verdict.moves, verdict.obstacles
    return {"/".join((*one.calls, one.element_id)): one.outlook for one in verdict.changes}


def test_a_call_of_another_version_shows_the_steps_inside_it(memory_driver):
    driver = memory_driver
    for step in ("gone", "review"):
        child = process("child").start("s").user_task(step).end("e")
        driver.deploy_together(
            process("p").start().user_task("a").call("c", "child", binding="deployment").end(), child
        )
    run, moving = driver.start("p", version=1), driver.engine.plan_migration("p", 1, 2)

    assert _changes(driver, moving, run) == {"c/review": "will", "c/gone": "lost"}
    driver.engine.migrate(moving, run.id)
    driver.complete("a")
    assert driver.open() == ["review"]


@pytest.mark.parametrize(
    ("field", "condition", "outlook"),
    [
        ("note", "= amount > 1", "will"),
        ("note", "= amount > 9", "off_route"),
        ("amount", "= amount > 9", "may"),
        ("note", '= today() > date("2100-01-01")', "may"),
    ],
)
def test_a_condition_is_settled_unless_a_form_or_the_clock_can_change_it(memory_driver, field, condition, outlook):
    engine = memory_driver.engine
    form = json.dumps({"id": "f", "type": "default", "components": [{"type": "number", "key": field}]}).encode()
    old, new = (process("p").start().user_task("a", form="f") for _ in range(2))
    new.exclusive("x").flow_if(condition).user_task("review").end("e").at("x").otherwise()
    for version in (old, new):
        engine.deploy({**version.end().file(), "f.form": form})
    run = memory_driver.start("p", {"amount": 5}, version=1)

    assert _changes(memory_driver, engine.plan_migration("p", 1, 2), run) == {"review": outlook}


def test_a_new_bypass_makes_an_existing_step_uncertain(memory_driver):
    old = process("p").start().user_task("a").user_task("sign").end()
    new = process("p").start().user_task("a").exclusive("x").otherwise().user_task("sign").end()
    moving = plan(memory_driver, old, new.at("x").flow_if("= urgent").to("end"))

    assert _changes(memory_driver, moving, memory_driver.start("p", version=1)) == {"sign": "may"}


def _alternatives(join, key="j"):
    built = process("p").start().parallel("fork").user_task("aside").end("e").at("fork").exclusive("x")
    built.otherwise().user_task("a")
    (getattr(built, join)(key) if join else built).user_task("sign").end()
    return built.at("x").flow_if("= other = true").user_task("b").to(key if join else "sign")


def _resume(driver, moving, run):
    with driver.engine.unit_of_work() as uow:
        verdict = uow.migrations.migrate(moving, run.id, resume=True)
    assert verdict.moves, verdict.obstacles
    driver.engine.run_due()
    assert driver.engine.incidents() == []
    check_invariants(driver.engine)


@pytest.mark.parametrize("fix", [("exclusive",), ("inclusive",), ("exclusive", "merge"), ("",)], ids="-".join)
def test_a_corrected_join_rescues_the_instance(driver, fix):
    moving = plan(driver, _alternatives("parallel"), _alternatives(*fix))
    run = driver.start("p", {"other": False}, version=1)
    driver.complete("a")
    (incident,) = driver.engine.incidents()  # although the independent branch is still open
    assert driver.engine.migrate(moving, run.id).resumes_at
    driver.engine.undo_migration(run.id)
    assert driver.engine.incidents() == [incident]

    _resume(driver, moving, run)

    assert driver.open(run) == ["aside", "sign"]
    driver.complete("sign")
    driver.complete("aside")
    assert driver.state(run) == "completed"


def test_a_join_that_loses_its_impossible_flow_continues_once(memory_driver):
    def version(target):
        built = process("p").start().exclusive("x").otherwise().parallel("fork").user_task("a").parallel("j")
        built.user_task("sign").end().at("fork").user_task("b").to("j")
        return built.at("x").flow_if("= other = true").to(target)

    driver = memory_driver
    moving = plan(driver, version("j"), version("sign"))
    run = driver.start("p", {"other": False}, version=1)
    driver.complete("a")
    driver.complete("b")
    assert len(driver.engine.incidents()) == 1

    _resume(driver, moving, run)

    assert driver.open(run) == ["sign"]


@pytest.mark.parametrize("order", ["ac", "ca"])
def test_a_merge_in_front_of_the_join_rescues_the_instance(driver, order):
    def version(target):
        built = process("p").start().parallel("fork").user_task("c").parallel("j").user_task("sign").end()
        built.at("fork").exclusive("x").otherwise().user_task("a").to(target)
        return built.at("x").flow_if("= other = true").user_task("b").to(target)

    moving = plan(driver, version("j"), version("merge").apart().exclusive("merge").to("j"))
    run = driver.start("p", {"other": False}, version=1)
    for step in order:
        driver.complete(step)
    assert len(driver.engine.incidents()) == 1

    _resume(driver, moving, run)

    assert driver.open(run) == ["sign"]


def test_a_split_that_becomes_parallel_needs_a_move_back_first(memory_driver):
    old = process("p").start().user_task("ask").exclusive("x").otherwise().user_task("a").parallel("j").end()
    new = process("p").start().user_task("ask").parallel("x").user_task("a").parallel("j").end()
    old.at("x").flow_if("= other = true").user_task("b").to("j")
    driver, engine = memory_driver, memory_driver.engine
    moving, run = plan(driver, old, new.at("x").user_task("b").to("j")), driver.start("p", {"other": False}, version=1)
    driver.complete("ask")
    driver.complete("a")
    assert [one.code for one in engine.try_migration(moving, run.id).obstacles] == ["no_such_state"]

    (token,) = engine.tokens(run.id)
    engine.repair(RepairPlan(run.id, (RepairStep(RepairAct.MOVE, (token.id,), "ask"),)), reason="stuck")
    _resume(driver, moving, run)
    driver.complete("ask")

    assert driver.open(run) == ["a", "b"]


@pytest.mark.parametrize("done", ["ac", "ca", "a"])
def test_a_dead_join_inside_a_parallel_branch_is_named_and_rescued(memory_driver, done):
    def version(join):
        built = process("p").start().parallel("fork").user_task("c").parallel("outer").user_task("sign").end()
        getattr(built.at("fork").exclusive("x").otherwise().user_task("a"), join)("inner").to("outer")
        return built.at("x").flow_if("= other = true").user_task("b").to("inner")

    driver = memory_driver
    moving, run = (
        plan(driver, version("parallel"), version("exclusive")),
        driver.start("p", {"other": False}, version=1),
    )
    for step in done:
        driver.complete(step)
    assert [one.element_id for one in driver.engine.incidents()] == (["inner"] if "c" in done else [])

    _resume(driver, moving, run)
    if "c" not in done:
        driver.complete("c")

    assert driver.open(run) == ["sign"]
