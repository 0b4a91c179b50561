"""Reopening a completed task restores the work that it ended, unless later work depends on it."""

from __future__ import annotations

import threading

import orjson
import pytest

from saanphaen.engine import Actor, HandlerContext, NotAuthorized, StateConflict, TaskFollowed, make_final
from saanphaen.engine.store import StatePartRow
from tests.integration.engine.versions import seen, state_of
from tests.support.engine.bpmn import Builder, process
from tests.support.engine.driver import Driver
from tests.support.engine.element_instances import record_element_instances  # noqa: F401
from tests.support.engine.soundness import check_invariants

DESK, OTHER = Actor("desk", "desk", ["desk", "office"]), Actor("other", "office", ["desk", "office"])


def collecting(*, after: str = "") -> Builder:
    """Everybody answers by themselves; closing ends what has not come."""
    case = process("collecting").start()
    inside = case.inner().start("is").parallel("split").user_task("answer", groups="office").end("answered")
    inside.at("split").receive("letter", message="letter", key_="= key").end("came")
    inside.at("split").catch("nag", timer="P3D").user_task("nagged").end("heard")
    inside.at("split").user_task("close", groups="desk").end("closed", terminate="y")
    case.sub("collect", inside)
    if after:
        case.service_task("work", after)
    return case.user_task("judge", groups="office").end()


def finish(driver: Driver, element: str, actor: Actor = DESK) -> str:
    task = driver.task(element).id
    with driver.engine.unit_of_work(actor) as uow, uow.reopenings.keeping(task):
        uow.tasks.complete(task, {"note": "ปิดรับ"})
    return task


def test_all_that_a_task_has_ended_is_there_again(driver: Driver) -> None:
    driver.deploy(collecting())
    run = driver.start("collecting", {"key": "k"})
    driver.engine.claim(driver.task("answer").id, OTHER)
    before, stood, answer = seen(driver, run), state_of(driver, run), driver.task("answer").id
    closed = finish(driver, "close")
    driver.engine.correlate("letter", "k", {"text": "late"})  # nobody waits for it now
    assert driver.open(run) == ["judge"]
    driver.restart()

    with driver.engine.unit_of_work(DESK) as uow:
        assert uow.reopenings.refusal(closed) is None
        uow.reopenings.reopen(closed, reason="too early")

    driver.engine.run_due()
    assert driver.task("answer").id == answer
    assert driver.task("answer").assignee == "other"
    assert sorted(driver.open(run)) == ["answer", "close"]
    kinds = [line.kind for line in driver.engine.history(run.id, limit=500)]
    assert kinds.count("task_reopened") == 2
    assert "note" not in driver.variables(run)
    assert len(before["tasks"]) == len(seen(driver, run)["tasks"])
    assert state_of(driver, run) != stood, "the letter has come meanwhile, and is not lost"
    driver.clock.advance(days=4)
    driver.engine.run_due()
    assert "nagged" in driver.open(run), "its time runs on"
    driver.complete("close")
    driver.complete("judge")
    assert driver.state(run) == "completed"
    assert driver.engine.verify_audit().verified
    check_invariants(driver.engine)


def test_the_same_state_comes_back_each_time(driver: Driver) -> None:
    driver.deploy(collecting())
    run = driver.start("collecting", {"key": "k"})
    before, stood = seen(driver, run), state_of(driver, run)
    for _again in range(3):
        closed = finish(driver, "close")
        with driver.engine.unit_of_work(DESK) as uow:
            uow.reopenings.reopen(closed)
        assert (seen(driver, run), state_of(driver, run)) == (before, stood)


def test_what_has_followed_is_in_the_way_and_is_named(driver: Driver) -> None:
    driver.deploy(collecting())
    driver.start("collecting", {"key": "k"})
    closed = finish(driver, "close")

    driver.engine.claim(driver.task("judge").id, OTHER)
    with driver.engine.unit_of_work(DESK) as uow, pytest.raises(TaskFollowed) as begun:
        uow.reopenings.reopen(closed)
    assert (begun.value.facts["kind"], begun.value.facts["by"]) == ("task_claimed", "other")

    driver.engine.release(driver.task("judge").id, OTHER)
    driver.engine.complete(driver.task("judge").id, {}, OTHER)
    with driver.engine.unit_of_work(DESK) as uow, pytest.raises(TaskFollowed):
        uow.reopenings.reopen(closed)


def test_only_who_has_finished_it_takes_it_back(driver: Driver) -> None:
    driver.deploy(collecting())
    driver.start("collecting", {"key": "k"})
    driver.engine.claim(driver.task("close").id, DESK)
    closed = finish(driver, "close")
    with driver.engine.unit_of_work(OTHER) as uow, pytest.raises(NotAuthorized):
        uow.reopenings.reopen(closed)
    with driver.engine.reading(OTHER) as read:
        assert isinstance(read.reopenings.refusal(closed), NotAuthorized)


def test_work_is_taken_back_by_the_host_or_stands_in_the_way(driver: Driver) -> None:
    told: list[object] = []

    def work(context: HandlerContext) -> dict[str, object]:
        told.append(("done", context.element_id))
        return {"count": 1}

    def undo(context: HandlerContext) -> None:
        told.append(("undone", context.element_id, context.variables["note"], context.actor.id))

    driver.plug(handlers={"known": work, "final": work}, inverses={"known": undo})
    for kind in ("known", "final"):
        driver.deploy(collecting(after=kind))
        run = driver.start("collecting", {"key": kind})
        closed = finish(driver, "close")
        with driver.engine.reading(DESK) as read:
            assert (read.reopenings.refusal(closed) is None) == (kind == "known")
        if kind == "known":
            with driver.engine.unit_of_work(DESK) as uow:
                uow.reopenings.reopen(closed)
            assert told == [("done", "work"), ("undone", "work", "ปิดรับ", "desk")]
            driver.engine.cancel(run.id, reason="seen")


@pytest.mark.both_databases
@pytest.mark.parametrize("action", ["claim", "complete"])
def test_who_goes_on_and_who_takes_back_at_the_same_moment_exclude_each_other(driver: Driver, action) -> None:
    driver.deploy(collecting())
    for number in range(4):
        run = driver.start("collecting", {"key": str(number)})
        closed = finish(driver, "close")
        judge, start, done = driver.task("judge").id, threading.Barrier(2), list[str]()

        def withdraw(closed: str = closed, start: threading.Barrier = start, done: list[str] = done) -> None:
            start.wait()
            try:
                with driver.engine.unit_of_work(DESK) as uow:
                    uow.reopenings.reopen(closed)
            except StateConflict:
                return
            done.append("back")

        def go_on(judge: str = judge, start: threading.Barrier = start, done: list[str] = done) -> None:
            start.wait()
            try:
                with driver.engine.unit_of_work(OTHER) as uow:
                    getattr(uow.tasks, action)(judge)
            except StateConflict:
                return
            done.append("on")

        threads = [threading.Thread(target=act) for act in (withdraw, go_on)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()

        assert len(done) == 1
        assert driver.state(run) == ("active" if done == ["back"] or action == "claim" else "completed")
        if driver.state(run) == "active":
            driver.engine.cancel(run.id, reason="seen")
    check_invariants(driver.engine)


def test_what_a_step_sends_to_its_own_run_comes_back_too_and_what_others_get_does_not(driver: Driver) -> None:
    for key, sends_to, back in (("own", "= key", True), ("others", '= "somebody"', False)):
        talk = process(key).start().parallel("split").user_task("close").throw("say", message="said", key_=sends_to)
        talk.user_task("after").end().at("split").receive("hear", message="said", key_="= key").user_task("go_on").end(
            "done"
        )
        driver.deploy(talk)
        run = driver.start(key, {"key": key})
        before = seen(driver, run)
        closed = finish(driver, "close")
        assert driver.open(run) == (["after", "go_on"] if back else ["after"])
        with driver.engine.reading(DESK) as read:
            assert (read.reopenings.refusal(closed) is None) == back
        if back:
            with driver.engine.unit_of_work(DESK) as uow:
                uow.reopenings.reopen(closed)
            assert seen(driver, run) == before
        driver.engine.cancel(run.id, reason="seen")
    check_invariants(driver.engine)


def test_a_called_run_that_a_task_has_ended_goes_on_again_until_its_caller_has(driver: Driver) -> None:
    called = process("called").start().parallel("split").user_task("answer", groups="office").end("answered")
    called.at("split").catch("nag", timer="P3D").user_task("nagged").end("heard")
    called.at("split").user_task("close", groups="desk").end("closed", terminate="y")
    driver.deploy(called)
    driver.deploy(process("caller").start().call("call", "called").user_task("judge", groups="office").end())
    run = driver.start("caller")
    driver.engine.run_due()
    answer, stood = driver.task("answer").id, state_of(driver, run)

    for _again in range(2):
        closed = finish(driver, "close")
        assert driver.open(run) == ["judge"]
        driver.restart()
        with driver.engine.unit_of_work(DESK) as uow:
            uow.reopenings.reopen(closed, reason="too early")
        driver.engine.run_due()
        assert (driver.task("answer").id, state_of(driver, run)) == (answer, stood)
        assert "judge" not in driver.open(run)
        check_invariants(driver.engine)

    driver.clock.advance(days=4)
    driver.engine.run_due()
    assert driver.task("nagged"), "its time runs on"
    closed = finish(driver, "close")
    driver.engine.claim(driver.task("judge").id, OTHER)
    with pytest.raises(TaskFollowed) as followed, driver.engine.unit_of_work(DESK) as uow:
        uow.reopenings.reopen(closed)
    assert followed.value.facts["by"] == "other"
    driver.complete("judge")
    assert driver.state(run) == "completed"
    assert driver.engine.verify_audit().verified


def refusal_kind(driver, task):
    with driver.engine.reading(DESK) as read:
        return read.reopenings.refusal(task).facts["kind"]


@pytest.mark.both_databases
@pytest.mark.parametrize("text", ["short", "long" * 20_000], ids=["one part", "several parts"])
def test_the_last_task_can_be_reopened_for_a_week(driver, text):
    driver.deploy(process("single").start().user_task("close", groups="desk").end())
    run = driver.start("single", {"text": text})
    before = seen(driver, run), state_of(driver, run)
    closed = finish(driver, "close")
    driver.engine.tidy()
    with driver.engine.unit_of_work(DESK) as uow:
        uow.reopenings.reopen(closed)
    assert (seen(driver, run), state_of(driver, run)) == before
    check_invariants(driver.engine)

    finish(driver, "close")
    driver.clock.advance(days=8)
    assert refusal_kind(driver, closed) == "instance_ended"
    driver.engine.tidy()
    with driver.engine.reading() as read:
        assert read.session.query(StatePartRow).count() == 0
    assert driver.engine.verify_audit().verified


def test_the_application_and_an_external_job_make_a_completion_final(driver):
    driver.plug(handlers={"pay": lambda context: make_final(context.session, "paid")}, inverses={"pay": print})
    for job_type, kind in (("pay", "paid"), ("external", "automatic_step")):
        driver.deploy(collecting(after=job_type))
        driver.start("collecting", {"key": job_type})
        assert refusal_kind(driver, finish(driver, "close")) == kind


def test_a_task_that_the_system_has_assigned_is_not_in_work_yet(driver):
    driver.deploy(collecting())
    driver.start("collecting", {"key": "k"})
    closed = finish(driver, "close")
    following = driver.task("judge").id
    with driver.engine.unit_of_work() as uow:
        uow.tasks.assign(following, OTHER.id, reason="returned")
        assert uow.reopenings.refusal(closed, DESK) is None


def test_a_snapshot_in_the_separate_parts_of_an_earlier_release_is_restored(driver):
    driver.deploy(collecting())
    run = driver.start("collecting", {"key": "k"})
    before = state_of(driver, run)
    closed = finish(driver, "close")
    with driver.engine.unit_of_work() as uow:
        row = uow.session.get(StatePartRow, (int(run.id), "before-step"))
        journal = orjson.loads(row.data)
        for name, part in journal.pop("old_parts").items():
            uow.session.add(
                StatePartRow(instance_id=row.instance_id, part=f"before-step:{name}", data=orjson.dumps(part))
            )
        row.data = orjson.dumps(
            {key: journal[key] for key in journal.keys() - {"capacity", "outcome", "memo", "end_reason"}}
        )

    with driver.engine.unit_of_work(DESK) as uow:
        assert uow.reopenings.hold(closed).memo is None
        uow.reopenings.reopen(closed)
    assert state_of(driver, run) == before


@pytest.mark.parametrize("name", ["somchai", "สมชาย ใจดี"])
def test_erasure_reaches_the_snapshot_and_its_memo(driver, name):
    driver.deploy(collecting())
    driver.start("collecting", {"key": "k", "note": name})
    task = driver.task("close").id
    with driver.engine.unit_of_work(DESK) as uow, uow.reopenings.keeping(task, memo={"v:note": [name]}):
        uow.tasks.complete(task, {"note": ""})

    with driver.engine.unit_of_work() as uow:
        uow.erasure.erase(name, "[erased]", reason="requested")
        assert not any(name.encode() in row.data for row in uow.session.query(StatePartRow))
