"""Users activate the steps of an ad-hoc sub-process through the API, with authorisation and audit entries."""

from __future__ import annotations

import datetime as dt

import pytest

from saanphaen.engine import Actor, Instance, InstanceNotActive, NotAuthorized, Ports, StateConflict
from tests.support.engine.bpmn import Builder, process
from tests.support.engine.driver import Driver


def review() -> Builder:
    builder = process("p").start()
    inside = builder.inner().user_task("ask", name="ขอความเห็น")
    inside._cursor = None
    inside.user_task("visit")
    return builder.ad_hoc("review", inside, until="= enough").user_task("after").end()


def test_somebody_chooses_and_the_history_says_who(memory_driver: Driver) -> None:
    driver = memory_driver
    driver.deploy(review())
    run = driver.start("p", {"enough": False})

    (choice,) = driver.engine.choices(run.id)
    assert (choice.element_id, dict(choice.elements)) == ("review", {"ask": "ขอความเห็น", "visit": "visit"})
    driver.engine.activate(run.id, choice.id, ["visit"], actor="somchai")
    driver.engine.activate(run.id, "review", ["ask", "ask"], actor="somchai")
    assert driver.open(run) == ["visit", "ask", "ask"]
    driver.complete("visit", {"enough": True})

    assert driver.open(run) == ["after"]
    told = [entry for entry in driver.engine.history(run.id) if entry.kind == "elements_chosen"]
    assert [(entry.element_id, entry.details["elements"], entry.actor) for entry in told] == [
        ("review", ["visit"], "somchai"),
        ("review", ["ask", "ask"], "somchai"),
    ]
    with pytest.raises(StateConflict):
        driver.engine.activate(run.id, "review", ["ask"])


def test_somebody_says_that_it_is_done(memory_driver: Driver) -> None:
    driver = memory_driver
    builder = process("p").start()
    builder.ad_hoc("review", builder.inner().user_task("ask").apart().user_task("visit")).user_task("after").end()
    driver.deploy(builder)
    run = driver.start("p")
    driver.engine.activate(run.id, "review", ["ask"])
    driver.complete("ask")
    (choice,) = driver.engine.choices(run.id)
    assert (choice.may_conclude, set(choice.elements)) == (True, {"ask", "visit"})

    driver.engine.conclude(run.id, choice.id, actor="somchai")

    assert driver.open(run) == ["after"]
    (told,) = [entry for entry in driver.engine.history(run.id) if entry.kind == "optional_work_done"]
    assert (told.element_id, told.actor) == ("review", "somchai")
    with pytest.raises(StateConflict):
        driver.engine.conclude(run.id, "review")


def test_a_run_that_is_paused_begins_nothing(memory_driver: Driver) -> None:
    driver = memory_driver
    driver.deploy(review())
    run = driver.start("p", {"enough": False})
    driver.engine.suspend(run.id)

    with pytest.raises(InstanceNotActive):
        driver.engine.activate(run.id, "review", ["ask"])
    assert driver.open(run) == []


def test_the_policy_decides_who_may_choose() -> None:
    class Policy:
        def check_task(self, *_: object, **__: object) -> None: ...

        def check(self, _session: object, act: str, actor: Actor, _at: dt.datetime, _run: Instance | None) -> None:
            if act == "activate" and actor.id != "head":
                raise NotAuthorized(f"Expected the head to {act}, but {actor.id} tried.")

    driver = Driver("sqlite://", ports=Ports(authority=Policy()))
    driver.deploy(review())
    run = driver.start("p", {"enough": False})
    with pytest.raises(NotAuthorized):
        driver.engine.activate(run.id, "review", ["ask"], actor="clerk")
    driver.engine.activate(run.id, "review", ["ask"], actor="head")

    assert driver.open(run) == ["ask"]
    driver.close()


def test_a_choice_that_is_sent_twice_counts_once(memory_driver: Driver) -> None:
    driver = memory_driver
    driver.deploy(review())
    run = driver.start("p", {"enough": False})
    for _ in range(2):
        with driver.engine.unit_of_work("somchai") as uow:
            uow.optional_work.activate(run.id, "review", ["ask"], idempotency_key="once")

    assert driver.open(run) == ["ask"]


def test_results_of_what_is_chosen_are_collected_over_restarts(driver: Driver) -> None:
    builder = process("p").start()
    inside = builder.inner().user_task("ask").user_task("sum_up").apart().service_task("look", "look")
    builder.ad_hoc("review", inside, results=("found", "= result"), until="= count(found) = 3").user_task("after").end()
    driver.deploy(builder)
    run = driver.start("p")
    driver.engine.activate(run.id, "review", ["ask", "look"])
    driver.restart()
    driver.complete("ask", {"result": "asked"})
    (job,) = driver.engine.fetch_jobs("look", worker="w")
    driver.engine.finish_job(job.id, {"result": "seen"}, worker="w")
    driver.restart()
    driver.engine.activate(run.id, "review", ["look"])
    driver.complete("sum_up", {"note": "kept apart"})
    (job,) = driver.engine.fetch_jobs("look", worker="w")
    driver.engine.finish_job(job.id, {}, worker="w")

    assert driver.open(run) == ["after"]
    assert driver.variables(run) == {"found": ["seen", "asked", None], "note": "kept apart"}


def test_the_runs_that_have_come_to_optional_work_are_listed_a_page_at_a_time(driver: Driver) -> None:
    builder = process("p").start().user_task("before")
    driver.deploy(builder.ad_hoc("field", builder.inner().user_task("visit")).end())
    first, second, _not_yet, over = (driver.start("p").id for _ in range(4))
    for run in (first, second, over):
        driver.engine.complete(driver.engine.tasks(instance_id=run)[0].id)
    driver.engine.conclude(over, "field")

    with driver.engine.reading() as read:
        assert read.optional_work.reached(lambda _process, scope: scope == "field") == [second, first]
        assert read.optional_work.reached(lambda *_: True, limit=1, after=int(second)) == [first]
        assert read.optional_work.reached(lambda *_: False) == []
