"""A repair either puts an instance in a state that it could reach normally, or changes nothing."""

from __future__ import annotations

import datetime as dt
from decimal import Decimal

import pytest

from saanphaen.engine import (
    HistoryFilter,
    InstanceNotFound,
    InstanceState,
    NotAuthorized,
    RepairAct,
    RepairPlan,
    RepairRefused,
    RepairStep,
    TimeChoice,
)
from tests.integration.engine.repairing import codes, outermost, plan, token
from tests.integration.engine.versions import CHILD, STATES, bring, finish, old_version, seen, state_of
from tests.support.engine.bpmn import Builder, process
from tests.support.engine.driver import Driver
from tests.support.engine.element_instances import record_element_instances  # noqa: F401
from tests.support.engine.soundness import check_invariants


@pytest.mark.parametrize("name", [name for name in STATES if name != "event sub-process"])
def test_a_run_that_is_put_back_is_what_a_run_is_that_first_comes_there(driver: Driver, name: str) -> None:
    driver.deploy(CHILD)
    driver.deploy(old_version(STATES[name], "p"))
    run = bring(driver, STATES[name], "p", 1, "put back")
    driver.clock.advance(days=2)
    twin = driver.start("p", {"key": "twin"}, "twin")
    back = plan(driver, run, "repeat", *outermost(driver, run), to="first")
    before, stored = seen(driver, run), state_of(driver, run)

    verdict = driver.engine.preview_repair(back)

    assert verdict.possible, verdict.obstacles
    assert (seen(driver, run), state_of(driver, run)) == (before, stored), "a preview writes nothing"
    assert {one.element_id for one in verdict.opened} == {"first"}
    assert verdict.path == ("first",)
    driver.restart()
    done = driver.engine.repair(back, reason="wrong file", actor="admin")
    assert [one.element_id for one in done.ended] == [one.element_id for one in verdict.ended] != []
    check_invariants(driver.engine)
    assert seen(driver, run) | {"run": []} == seen(driver, twin) | {"run": []}, "but for what was done, which stays"
    assert driver.engine.instances(parent_id=run.id, state="active") == []
    there, here = finish(driver, run, twin)
    assert there == here
    check_invariants(driver.engine)


@pytest.mark.parametrize("name", STATES)
def test_whatever_a_run_waits_for_can_count_as_done(driver: Driver, name: str) -> None:
    driver.deploy(CHILD)
    driver.deploy(old_version(STATES[name], "p"))
    run = bring(driver, STATES[name], "p", 1, "skipped")
    for _ in range(10):
        if "last" in driver.open(run):
            break
        waiting = [one for one in driver.engine.tokens(run.id) if one.kind not in ("join", "other")]
        skipped = RepairPlan(run.id, (RepairStep(RepairAct.SKIP, (waiting[0].id,)),))
        assert driver.engine.preview_repair(skipped).possible
        driver.engine.repair(skipped, reason="is done on paper")
        driver.restart()
        check_invariants(driver.engine)
    assert "last" in driver.open(run)
    assert driver.engine.instances(parent_id=run.id, state="active") == []
    finish(driver, run)
    check_invariants(driver.engine)


@pytest.mark.parametrize("name", ["sub-process", "one of many", "one by one"])
def test_a_step_with_all_that_is_in_it_can_count_as_done(driver: Driver, name: str) -> None:
    driver.deploy(old_version(STATES[name], "p"))
    run = bring(driver, STATES[name], "p", 1, "skipped")

    driver.engine.repair(plan(driver, run, "skip", *outermost(driver, run)), reason="x")

    assert driver.open(run) == ["last"]
    check_invariants(driver.engine)


def test_a_repair_is_one_entry_that_tells_who_why_before_and_after(driver: Driver) -> None:
    driver.deploy(process("p").start().user_task("a", groups="x").user_task("b", groups="y", due="P3D").end())
    run = driver.start("p")
    task = driver.task("a")

    driver.engine.repair(plan(driver, run, "move", "a", to="b"), reason="a was never needed", actor="admin")

    line = driver.engine.history(run.id)[-1]
    assert (line.kind, line.actor, line.details["reason"]) == ("instance_repaired", "admin", "a was never needed")
    assert line.details["steps"] == [{"act": "move", "at": ["a"], "to": "b"}]
    assert line.details["before"] == [["user_task", "a", None]]
    assert line.details["after"] == [["user_task", "b", driver.clock.now() + dt.timedelta(days=3)]]
    assert str(driver.engine.task(task.id).state) == "cancelled"
    told = next(line for line in driver.engine.history(run.id) if line.kind == "task_cancelled")
    assert told.details["reason"] == "a was never needed"
    assert driver.engine.verify_audit().verified


@pytest.mark.both_databases
def test_a_second_person_carries_out_what_one_has_asked_for_and_the_history_names_both(driver: Driver) -> None:
    driver.deploy(process("p").start().user_task("a").user_task("b").end())
    run = driver.start("p")
    written = plan(driver, run, "skip", "a").written()

    with driver.engine.unit_of_work("ann") as uow, pytest.raises(NotAuthorized):
        uow.repairs.approve(RepairPlan.read(written), reason="x", asked_by="ann")
    assert driver.open(run) == ["a"]
    with driver.engine.unit_of_work("bob") as uow:
        uow.repairs.approve(RepairPlan.read(written), reason="x", asked_by="ann")

    assert driver.open(run) == ["b"]
    line = driver.engine.history(run.id)[-1]
    assert (line.kind, line.actor, line.details["asked_by"]) == ("instance_repaired", "bob", "ann")
    ends = RepairPlan(run.id, (RepairStep(RepairAct.END),))
    with driver.engine.unit_of_work("ann") as uow:
        assert [one.element_id for one in uow.repairs.approve(ends, reason="y", asked_by="ann", single=True).ended] == [
            "b"
        ]
    told = next(line for line in driver.engine.history(run.id) if line.details.get("alone"))
    assert (told.actor, told.details["reason"]) == ("ann", "y")
    with driver.engine.reading() as read:
        for person, actors in (("ann", ["ann", "bob"]), ("bob", ["bob"]), ("an", [])):
            wanted = HistoryFilter(kinds=("instance_repaired",), actor=person, with_asked=True)
            assert [one.actor for one in read.history.search(wanted)] == actors
    assert driver.engine.verify_audit().verified


def test_what_waits_for_a_second_person_is_stored_exactly() -> None:
    values = {"budget": Decimal("1.50"), "day": dt.date(2026, 1, 5), "parts": ["ก", {"$x": None}]}
    steps = (RepairStep(RepairAct.SKIP, ("1", "2"), variables=values), RepairStep(RepairAct.RETRY, incident=7))
    whole = RepairPlan("1", steps, {"a": TimeChoice.KEEP}, revision=3)

    assert RepairPlan.read(whole.written()) == whole


def test_a_repair_is_refused_when_the_run_has_moved_on_since_it_was_seen(driver: Driver) -> None:
    driver.deploy(process("p").start().user_task("a").user_task("b").end())
    run = driver.start("p")
    seen_as = driver.engine.preview_repair(plan(driver, run, "skip", "a"))
    skip = RepairPlan(run.id, plan(driver, run, "skip", "a").steps, revision=seen_as.revision)
    driver.engine.claim(driver.task("a").id, "ann")

    with pytest.raises(RepairRefused) as refused:
        driver.engine.repair(skip, reason="x")

    assert codes(refused.value.verdict) == ["moved_on"]
    driver.complete("a")
    gone = RepairPlan(run.id, skip.steps)
    assert codes(driver.engine.preview_repair(gone)) == ["moved_on"]
    assert driver.open(run) == ["b"]


def test_a_run_that_is_paused_or_has_ended_is_not_repaired(driver: Driver) -> None:
    driver.deploy(process("p").start().user_task("a").end())
    run = driver.start("p")
    skip = plan(driver, run, "skip", "a")
    driver.engine.suspend(run.id)
    assert codes(driver.engine.preview_repair(skip)) == ["suspended"]
    driver.engine.resume(run.id)
    driver.complete("a")
    assert codes(driver.engine.preview_repair(skip)) == ["not_running"]
    with pytest.raises(InstanceNotFound):
        driver.engine.preview_repair(RepairPlan("99", skip.steps))


def test_who_may_repair_is_asked_of_the_one_policy(memory_driver: Driver) -> None:
    class Nobody:
        def check(self, _session: object, act: str, *_facts: object) -> None:
            if act == "repair":
                raise NotAuthorized(act=act)

        def check_task(self, *_facts: object, **_more: object) -> None:
            """Whoever wants to."""

    driver = memory_driver
    driver.deploy(process("p").start().user_task("a").end())
    run = driver.start("p")
    skip = plan(driver, run, "skip", "a")
    driver.engine._database.ports = type(driver.ports)(authority=Nobody())  # type: ignore[arg-type]

    with pytest.raises(NotAuthorized):
        driver.engine.preview_repair(skip, actor="ann")
    with pytest.raises(NotAuthorized):
        driver.engine.repair(skip, reason="x", actor="ann")


# -- what is refused ------------------------------------------------------------------------------------------------


def _branches() -> Builder:
    built = process("p").start().user_task("first").parallel("split").user_task("a").parallel("join")
    return built.at("split").user_task("b").to("join").at("join").user_task("c").end()


def _inside(**options: object) -> Builder:
    whole = process("p").start().user_task("first")
    inside = whole.inner().start("in").user_task("a").user_task("b").end("out")
    return whole.sub("part", inside, **options).user_task("c").end()  # type: ignore[arg-type]


def _handled() -> Builder:
    whole = process("p").start().user_task("first").user_task("c").end()
    whole.sub("handler", whole.inner().start("heard", signal="s").user_task("a").end("out"), event=True)
    return whole


REFUSED = {
    "a way beside it never began": (_branches(), ["first"], "move", ["a", "b"], "split", []),
    "a join would wait for ever": (_branches(), ["first"], "drop", ["a"], "", ["no_such_state"]),
    "a join would wait for another way": (_branches(), ["first"], "move", ["a"], "c", ["no_such_state"]),
    "a join would go on twice": (_branches(), ["first", "a"], "move", ["b"], "a", ["no_such_state"]),
    "a step beside runs on": (_branches(), ["first"], "repeat", ["a"], "first", ["no_such_state"]),
    "onto a join": (_branches(), ["first"], "move", ["a"], "join", ["not_a_place"]),
    "what never was": (_branches(), ["first"], "repeat", ["a", "b"], "c", ["never_there"]),
    "nothing would be left": (_branches(), [], "drop", ["first"], "", ["last_one"]),
    "no such step": (_branches(), [], "move", ["first"], "nowhere", ["unknown_element"]),
    "out of a sub-process": (_inside(), ["first"], "move", ["a"], "c", ["other_scope"]),
    "into one of several": (_inside(each="= [1]"), [], "move", ["first"], "a", ["in_a_body"]),
    "into a transaction": (_inside(transaction=True), [], "move", ["first"], "a", ["transaction"]),
    "out of a transaction": (_inside(transaction=True), ["first"], "move", ["part"], "c", ["transaction"]),
    "into what begins by its event": (_handled(), [], "move", ["first"], "a", ["event_handler"]),
}


@pytest.mark.parametrize("name", REFUSED)
def test_a_repair_after_which_the_run_would_not_be_sound_is_refused(memory_driver: Driver, name: str) -> None:
    built, done, act, at, to, expected = REFUSED[name]
    memory_driver.deploy(built)
    run = memory_driver.start("p")
    for element in done:
        memory_driver.complete(element)
    before = state_of(memory_driver, run)
    repair = plan(memory_driver, run, act, *at, to=to)

    assert codes(memory_driver.engine.preview_repair(repair)) == expected
    if expected:
        with pytest.raises(RepairRefused):
            memory_driver.engine.repair(repair, reason="x")
        assert state_of(memory_driver, run) == before


def test_one_of_several_runs_of_a_step_is_not_moved_alone(memory_driver: Driver) -> None:
    memory_driver.deploy(process("p").start().user_task("each", each="= [1, 2]").user_task("next").end())
    run = memory_driver.start("p")
    body = next(one.id for one in memory_driver.engine.tokens(run.id) if one.id.endswith(".0"))
    for act in (RepairAct.MOVE, RepairAct.DROP):
        asked = RepairPlan(run.id, (RepairStep(act, (body,), "next"),))
        assert codes(memory_driver.engine.preview_repair(asked)) == ["in_a_body"]


# -- further ---------------------------------------------------------------------------------------------------------


def test_a_token_can_be_put_into_a_sub_process_and_this_taken_out_as_a_whole(driver: Driver) -> None:
    whole = _inside()
    whole.boundary("part", "late", timer="P9D").user_task("rescue").end("rescued")
    driver.deploy(whole)
    run = driver.start("p")

    driver.engine.repair(plan(driver, run, "move", "first", to="b"), reason="a is done")
    check_invariants(driver.engine)
    assert driver.open(run) == ["b"]
    with driver.engine.reading() as read:
        assert [job.element_id for job in read.jobs.find(instance_id=run.id)] == ["late"]

    driver.engine.repair(plan(driver, run, "repeat", "part", to="first"), reason="all anew")
    check_invariants(driver.engine)
    assert driver.open(run) == ["first"]


def test_a_token_that_waits_at_a_join_for_ever_is_moved_on(driver: Driver) -> None:
    built = process("p").start().parallel("split").user_task("a").exclusive("ok").flow_if("= yes").parallel("join")
    built.at("ok").otherwise().end("refused")
    driver.deploy(built.at("split").user_task("b").to("join").at("join").user_task("c").end())
    run = driver.start("p")
    driver.complete("a", {"yes": False})
    driver.complete("b")
    assert [incident.code for incident in driver.engine.incidents(instance_id=run.id)] == ["dead_join"]

    driver.engine.repair(plan(driver, run, "move", "join", to="c"), reason="agreed by telephone")

    assert driver.open(run) == ["c"]
    assert driver.engine.incidents(instance_id=run.id) == []
    check_invariants(driver.engine)


def test_data_are_repaired_with_the_step_that_needs_them(driver: Driver) -> None:
    built = process("p").start().user_task("a").exclusive("x").flow_if("= amount > 5").user_task("b").end()
    driver.deploy(built.at("x").otherwise().user_task("c").end("e2"))
    run = driver.start("p")
    skip = plan(driver, run, "skip", "a").steps
    assert codes(driver.engine.preview_repair(RepairPlan(run.id, skip))) == ["expression_failed"]
    set_it = RepairStep(RepairAct.SET, variables={"amount": 7})

    verdict = driver.engine.repair(RepairPlan(run.id, (set_it, *skip)), reason="x")

    assert (driver.open(run), driver.variables(run)) == (["b"], {"amount": 7})
    assert verdict.path == ("x", "b")
    strange = RepairStep(RepairAct.SET, variables={"amount": 8}, scope="t99")
    assert codes(driver.engine.preview_repair(RepairPlan(run.id, (strange,)))) == ["no_scope"]


def test_variables_are_set_in_the_scope_that_is_named(driver: Driver) -> None:
    driver.deploy(_inside(inputs={"own": "= 1"}))
    run = driver.start("p")
    driver.complete("first")
    part = token(driver, run, "part")

    driver.engine.repair(RepairPlan(run.id, (RepairStep(RepairAct.SET, variables={"own": 2}, scope=part),)), reason="x")

    assert "own" not in driver.variables(run)
    assert driver.engine.task(driver.task("a").id).variables["own"] == 2


def test_failed_work_is_tried_again_and_a_run_is_ended_by_the_same_way(driver: Driver) -> None:
    driver.deploy(process("p").start().service_task("mail", "mail", retries="1").user_task("a").end())
    run = driver.start("p")
    (job,) = driver.engine.fetch_jobs("mail")
    driver.engine.fail_job(job.id, "no paper")
    (incident,) = driver.engine.incidents(instance_id=run.id)
    retry = RepairStep(RepairAct.RETRY, incident=incident.id)

    driver.engine.repair(RepairPlan(run.id, (retry,)), reason="paper is there")

    assert driver.engine.incidents(instance_id=run.id) == []
    assert len(driver.engine.fetch_jobs("mail")) == 1
    assert codes(driver.engine.preview_repair(RepairPlan(run.id, (retry,)))) == ["nothing_to_retry"]
    end = RepairStep(RepairAct.END)
    assert codes(driver.engine.preview_repair(RepairPlan(run.id, (end, end)))) == ["not_alone"]
    assert driver.engine.preview_repair(RepairPlan(run.id, (end,))).state is InstanceState.CANCELLED
    assert driver.state(run) == "active"
    driver.engine.repair(RepairPlan(run.id, (end,)), reason="x")
    assert driver.state(run) == "cancelled"
    check_invariants(driver.engine)


def test_what_was_stuck_before_may_stay_so_after_a_repair(driver: Driver) -> None:
    """Two branches are stuck for want of data; one of them is brought."""
    built = process("p").start().parallel("split").catch("x", timer="= one").user_task("a").end()
    driver.deploy(built.at("split").catch("y", timer="= two").user_task("b").end("e2"))
    run = driver.start("p", {"one": "?", "two": "?"})
    assert len(driver.engine.incidents(instance_id=run.id)) == 2
    set_it = RepairStep(RepairAct.SET, variables={"one": "P1D"})

    driver.engine.repair(RepairPlan(run.id, (set_it,)), reason="x")

    assert len(driver.engine.incidents(instance_id=run.id)) == 1
    driver.pass_time(days=1)
    assert driver.open(run) == ["a"]
    check_invariants(driver.engine)


def test_of_a_step_that_is_done_for_each_of_several_every_token_says_for_which(driver: Driver) -> None:
    asked = '= [{name: "เกษตรจังหวัด", unit: "TH-52"}, "TH-51", {other: 1}]'
    each = process("p").start().user_task("each", each=asked, item="office", groups="g").user_task("next").end()
    driver.deploy(each)
    run = driver.start("p")

    found = driver.engine.tokens(run.id)
    assert [(one.whole, one.items) for one in found] == [
        (True, ()),
        (False, ("เกษตรจังหวัด",)),
        (False, ("TH-51",)),
        (False, ("3",)),
    ]
    tasks = {task.id: task.created_at for task in driver.engine.tasks(instance_id=run.id)}
    assert {one.task: one.since for one in found[1:]} == tasks

    skipped = RepairPlan(run.id, (RepairStep(RepairAct.SKIP, (found[1].id,)),))
    assert [one.items for one in driver.engine.preview_repair(skipped).ended] == [("เกษตรจังหวัด",)]
    driver.engine.repair(skipped, reason="x")
    told = driver.engine.history(run.id)[-1].details
    assert told["steps"] == [{"act": "skip", "at": ["each"], "items": [["เกษตรจังหวัด"]]}]
    assert [one[3:] for one in told["before"]] == [["เกษตรจังหวัด"]]
