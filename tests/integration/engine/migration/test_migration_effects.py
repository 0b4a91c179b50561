"""Instance migrations: their effects on tasks, events and incidents, their obstacles, and undo."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable

import pytest

from saanphaen.engine import Actor, InstanceState, NotAuthorized, StateConflict, TimeChoice
from tests.integration.engine.migrating import codes, plan
from tests.support.engine.bpmn import Builder, process
from tests.support.engine.driver import Driver
from tests.support.engine.members import Members
from tests.support.engine.soundness import check_invariants


def test_a_later_command_of_the_same_transaction_sees_the_migrated_state(driver):
    moving = plan(driver, process("p").start().user_task("a").end(), process("p").start().user_task("b").end())
    run = driver.start("p", version=1)
    (task,) = driver.engine.tasks()

    with driver.engine.unit_of_work() as uow:
        uow.tasks.set_priority(task.id, 3)
        assert uow.migrations.migrate(moving.edited({"a": "b"}), run.id, reason="renamed").moves
        assert uow.instances.set_variables(run.id, {"k": 1}).variables == {"k": 1}

    assert driver.open(run) == ["b"]


# -- events that come and go ----------------------------------------------------------------------------------------


def test_an_event_that_the_new_version_adds_happens(driver: Driver) -> None:
    """Elsewhere boundary events that a migration adds never fire."""
    old = process("p").start().user_task("a").end()
    new = process("p").start().user_task("a").end().boundary("a", "late", timer="P5D").user_task("b").end("e2")
    inside = new.inner().start("heard", message="stop", key_="= key").user_task("c").end("e3")
    new.sub("handler", inside, event=True)
    moving = plan(driver, old, new)
    run, other = driver.start("p", {"key": "1"}, version=1), driver.start("p", {"key": "2"}, version=1)
    driver.clock.advance(days=1)

    assert codes(driver, moving, run.id) == ["time_undecided"]
    assert codes(driver, moving.edited(times={"late": "keep"}), run.id) == ["nothing_to_keep"]
    for one in (run, other):
        assert driver.engine.migrate(moving.edited(times={"late": "rebase"}), one.id).moves
    check_invariants(driver.engine)

    driver.pass_time(days=4)
    assert driver.open(run) == driver.open(other) == ["b"]
    driver.engine.correlate("stop", "2")
    assert (driver.open(run), driver.open(other)) == (["b"], ["c"])


def test_an_event_that_is_gone_happens_no_more_until_it_is_undone(driver: Driver) -> None:
    old = process("p").start().user_task("a").end().boundary("a", "late", timer="P5D").user_task("b").end("e2")
    old.boundary("a", "told", message="stop", key_="= 1").user_task("c").end("e3")
    moving = plan(driver, old, process("p").start().user_task("a").end())
    run = driver.start("p", version=1)

    assert driver.engine.migrate(moving, run.id).moves
    check_invariants(driver.engine)
    driver.pass_time(days=6)
    driver.engine.correlate("stop", "1", time_to_live=dt.timedelta(0))
    assert driver.open(run) == ["a"]

    driver.engine.undo_migration(run.id)
    check_invariants(driver.engine)
    driver.engine.run_due()
    assert driver.open(run) == ["b"]


def test_an_event_that_has_happened_does_not_happen_again(memory_driver: Driver) -> None:
    def drawn(name: str) -> Builder:
        built = process("p", name).start().user_task("a").end()
        return built.boundary("a", "nag", interrupting=False, timer="P1D").user_task("n").end("e2")

    driver = memory_driver
    moving = plan(driver, drawn("1"), drawn("2"))
    run = driver.start("p", version=1)
    driver.pass_time(days=1)

    assert driver.engine.migrate(moving, run.id).moves
    driver.pass_time(days=5)
    assert sorted(driver.open(run)) == ["a", "n"]


def test_a_message_of_another_name_is_waited_for_and_may_be_there_already(driver: Driver) -> None:
    old, new = (process("p").start().receive("r", message=name, key_="= 1").user_task("a").end() for name in "xy")
    moving = plan(driver, old, new)
    run, other = driver.start("p", version=1), driver.start("p", version=1)
    driver.engine.correlate("y", "1")

    assert driver.engine.migrate(moving, run.id).moves
    assert driver.open(run) == ["a"]
    assert driver.engine.migrate(moving, other.id).moves
    driver.engine.undo_migration(other.id)
    driver.engine.correlate("x", "1")
    assert driver.open(other) == ["a"]
    check_invariants(driver.engine)


def test_a_condition_that_holds_already_is_seen(memory_driver: Driver) -> None:
    old = process("p").start().user_task("a").end()
    new = (
        process("p").start().user_task("a").end().boundary("a", "enough", condition="= n > 1").user_task("b").end("e2")
    )
    moving = plan(memory_driver, old, new)
    run, other = memory_driver.start("p", {"n": 2}, version=1), memory_driver.start("p", {"n": 1}, version=1)

    for one in (run, other):
        assert memory_driver.engine.migrate(moving, one.id).moves

    assert (memory_driver.open(run), memory_driver.open(other)) == (["b"], ["a"])


# -- tasks ----------------------------------------------------------------------------------------------------------


def test_what_the_new_version_says_otherwise_of_a_task_holds_and_what_people_did_stays(driver: Driver) -> None:
    driver.plug(identity=Members(["ann"], ["y"]))
    old = process("p").start().user_task("a", name="A", groups="x", priority="10").end()
    new = process("p").start().user_task("b", name="A", groups="y", priority="10").user_task("c").end()
    moving = plan(driver, old, new)
    run = driver.start("p", version=1)
    task = driver.engine.claim(driver.task("a").id, Actor("ann", groups=frozenset({"x"})))
    with driver.engine.unit_of_work() as uow:
        uow.tasks.set_priority(task.id, 90)

    verdict = driver.engine.migrate(moving, run.id, reason="new law", actor="admin")

    moved = driver.engine.task(task.id)
    assert verdict.steps == (("a", "b"),)
    assert (moved.element_id, moved.candidate_groups, moved.version) == ("b", ("y",), 2)
    assert (moved.assignee, moved.priority, moved.created_at) == ("ann", 90, task.created_at)
    assert [t.id for t in driver.engine.tasks(candidate_groups=["y"])] == [task.id]
    assert driver.engine.tasks(candidate_groups=["x"]) == []
    line = next(line for line in driver.engine.history(run.id) if line.kind == "instance_migrated")
    assert (line.actor, line.details["plan"], line.details["reason"]) == ("admin", moving.id, "new law")
    assert (line.details["from"], line.details["to"], line.details["steps"]) == (1, 2, [["a", "b"]])
    assert driver.engine.verify_audit().verified


def test_a_diagram_that_was_wrong_is_repaired_under_a_run_that_is_stuck(driver: Driver) -> None:
    old, new = (
        process("p")
        .start()
        .user_task("a")
        .exclusive("x")
        .flow_if(condition)
        .user_task("b")
        .end()
        .at("x")
        .otherwise()
        .end("e2")
        for condition in ("= amount > 5", "= size > 5")
    )
    moving = plan(driver, old, new)
    run = driver.start("p", {"size": 7}, version=1)
    driver.complete("a")
    (incident,) = driver.engine.incidents(instance_id=run.id)

    assert driver.engine.migrate(moving, run.id).moves
    check_invariants(driver.engine)
    driver.engine.retry_incident(incident.id)

    assert driver.open(run) == ["b"]
    assert driver.engine.incidents(instance_id=run.id) == []


# -- what is refused ------------------------------------------------------------------------------------------------


def _branches(*names: str) -> Builder:
    built = process("p").start().parallel("split")
    for name in names:
        built.at("split").user_task(name).to("join")
    return built.apart().parallel("join").end()


def _row(*names: str) -> Builder:
    built = process("p").start()
    for name in names:
        built.user_task(name)
    return built.end()


def _with(step: Callable[[Builder], Builder]) -> Builder:
    return step(process("p").start()).end()


REFUSED = {
    "a branch that never began": (_branches("a", "b"), _branches("a", "b", "c"), ["no_such_state"]),
    "a step that would be done twice": (_branches("a", "b"), _row("a", "b"), ["no_such_state"]),
    "a step that is gone": (_row("a", "b"), _row("b"), ["no_place"]),
    "another kind of step": (_row("a"), _with(lambda b: b.service_task("a", "mail")), ["no_place"]),
    "other data for the step": (
        _with(lambda b: b.user_task("a", inputs={"x": "= 1"})),
        _with(lambda b: b.user_task("a", inputs={"x": "= 2"})),
        ["inputs_changed"],
    ),
    "other items": (
        _with(lambda b: b.user_task("a", each="= [1]")),
        _with(lambda b: b.user_task("a", each="= [1, 2]")),
        ["items_changed"],
    ),
    "other work": (
        _with(lambda b: b.service_task("a", "mail")),
        _with(lambda b: b.service_task("a", "print")),
        ["work_changed"],
    ),
    "another process below": (
        _with(lambda b: b.call("a", "child")),
        _with(lambda b: b.call("a", "other")),
        ["call_changed"],
    ),
    "data that are not there": (
        _row("a"),
        _with(lambda b: b.user_task("a").boundary("a", "told", message="m", key_="= nobody").user_task("z")),
        ["expression_failed"],
    ),
    "a part of a sub-process": (
        _row("a"),
        (whole := process("p").start()).sub("s", whole.inner().start("i").user_task("a").end("o")).end(),
        ["no_place"],
    ),
}


@pytest.mark.parametrize("name", REFUSED)
def test_a_move_that_would_be_wrong_is_refused_with_its_reason(memory_driver: Driver, name: str) -> None:
    driver = memory_driver
    old, new, expected = REFUSED[name]
    for called in ("child", "other"):
        driver.deploy(process(called).start().user_task("k").end())
    moving = plan(driver, old, new)
    run = driver.start("p", version=1)
    before = driver.engine.history(run.id)

    assert codes(driver, moving, run.id) == expected
    assert not driver.engine.migrate(moving, run.id).moves
    assert driver.engine.history(run.id) == before


def test_until_when_a_step_is_repeated_may_change_only_before_the_first_is_done(memory_driver: Driver) -> None:
    """Two of three are done: a run of a version to which two are enough would have gone on."""
    driver = memory_driver
    old, new = (
        process("p").start().user_task("a", each="= [1, 2, 3]", until=f"= numberOfCompletedInstances >= {enough}").end()
        for enough in (3, 2)
    )
    moving = plan(driver, old, new)
    run = driver.start("p", version=1)

    assert codes(driver, moving, run.id) == []
    for task in driver.engine.tasks(instance_id=run.id)[:2]:
        driver.engine.complete(task.id)
    assert codes(driver, moving, run.id) == ["items_changed"]


def test_a_join_is_found_again_behind_a_new_step(memory_driver: Driver) -> None:
    driver = memory_driver
    new = _branches("a", "b")
    longer = process("p").start().parallel("split").user_task("a").user_task("checked").parallel("join").end()
    longer.at("split").user_task("b").to("join")
    moving = plan(driver, new, longer)
    run = driver.start("p", version=1)
    driver.complete("a")

    verdict = driver.engine.migrate(moving.edited(approvals={"checked": "skip"}), run.id)

    assert (verdict.moves, verdict.passed_over) == (True, ("checked",))
    driver.complete("b")
    assert driver.state(run) == "completed"


def test_a_run_that_has_moved_on_cannot_be_brought_back(driver: Driver) -> None:
    moving = plan(driver, _row("a", "b"), _row("a", "b", "c"))
    run, stranger = driver.start("p", version=1), driver.start("p", version=2)
    driver.engine.migrate(moving, run.id)
    driver.engine.claim(driver.task("a", run).id, "ann")
    assert driver.engine.undo_migration(run.id).version == 1, "that somebody has taken a task moves nothing"
    assert driver.task("a", run).assignee == "ann"

    driver.engine.migrate(moving, run.id)
    driver.complete("a", actor="ann", instance=run)
    for one in (run, stranger):
        with pytest.raises(StateConflict):
            driver.engine.undo_migration(one.id)
    assert codes(driver, moving, stranger.id) == ["other_version"]
    driver.complete("b", instance=run)
    driver.complete("c", instance=run)
    assert codes(driver, moving, run.id) == ["not_running"]


def test_a_call_bound_to_its_deployment_waits_for_the_version_that_the_caller_would_call(memory_driver: Driver) -> None:
    driver = memory_driver
    for name in ("1", "2"):
        child = process("child", name).start().user_task("k").end()
        driver.deploy(process("p", name).start().call("a", "child", binding="deployment").end(), child)
    run = driver.start("p", version=1)
    (below,) = driver.engine.instances(parent_id=run.id)

    moving = driver.engine.plan_migration("p", 1, 2)
    assert codes(driver, moving, run.id) == ["call_changed"]
    assert driver.engine.migrate(driver.engine.plan_migration("child", 1, 2), below.id).moves
    assert driver.engine.migrate(moving, run.id).moves
    driver.complete("k")
    assert driver.engine.instance(run.id).state is InstanceState.COMPLETED


def test_the_policy_is_asked(driver: Driver) -> None:
    class Policy:
        def check_task(self, *_arguments: object, **_more: object) -> None: ...

        def check(self, _session: object, act: str, actor: Actor, *_more: object) -> None:
            if act == "migrate" and actor.id != "admin":
                raise NotAuthorized(act=act)

    driver.plug(authority=Policy())
    moving = plan(driver, _row("a"), _row("a", "b"))
    run = driver.start("p", version=1)

    with pytest.raises(NotAuthorized):
        driver.engine.migrate(moving, run.id, actor="ann")
    assert driver.engine.migrate(moving, run.id, actor="admin").moves
    with pytest.raises(NotAuthorized):
        driver.engine.undo_migration(run.id, actor="ann")


def test_equal_plans_have_one_id(memory_driver: Driver) -> None:
    moving = plan(memory_driver, _row("a"), _row("a", "b"))

    assert moving.edited().id == moving.id
    assert moving.edited(elements={"a": None}).id != moving.id != moving.edited(times={"a": TimeChoice.KEEP}).id
