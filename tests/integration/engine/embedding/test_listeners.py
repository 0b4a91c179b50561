"""Listeners receive every event in its own transaction, and the outbox stores events until they are sent."""

from __future__ import annotations

from functools import partial

import pytest

from saanphaen.engine import InstanceNotFound, before_commit, events, process_of
from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver
from tests.support.engine.members import Members


@pytest.fixture
def driver(driver: Driver) -> Driver:
    return driver.plug(identity=Members(["ann", "bob"], ["planner", "g"]))


def test_listeners_hear_of_every_step_in_order(driver: Driver) -> None:
    heard: list[events.Event] = []
    driver.plug(listeners=(lambda _session, event, _now: heard.append(event),))
    driver.deploy(process("p").start().user_task("work", groups="planner", due="P5D").end())

    run = driver.start("p", {}, "key", actor="ann")
    task = driver.task("work", run)
    driver.engine.claim(task.id, "bob")
    driver.engine.release(task.id, "bob")
    driver.engine.assign(task.id, "bob", "ann")
    driver.engine.complete(task.id, {"x": 1}, "bob", outcome="approved", comment="ok")

    names = [type(event).__name__ for event in heard if not isinstance(event, events.ElementEntered)]
    assert names == [
        "DefinitionDeployed",
        "InstanceStarted",
        "TaskCreated",
        "TaskClaimed",
        "TaskReleased",
        "TaskAssigned",
        "TaskCompleted",
        "InstanceEnded",
    ]
    created = next(event for event in heard if isinstance(event, events.TaskCreated))
    assert (created.task_id, created.instance_id, created.business_key) == (task.id, run.id, "key")
    assert (created.candidate_groups, created.due_at, created.due_date) == (("planner",), task.due_at, "P5D")
    completed = next(event for event in heard if isinstance(event, events.TaskCompleted))
    assert (completed.actor, completed.outcome, completed.comment) == ("bob", "approved", "ok")


def test_a_listener_that_refuses_undoes_the_whole_command(driver: Driver) -> None:
    class Refused(Exception):
        pass

    def refuse(_session, event, _now) -> None:
        if isinstance(event, events.TaskCompleted):
            raise Refused

    driver.plug(listeners=(refuse,))
    driver.deploy(process("p").start().user_task("work").end())
    run = driver.start("p")

    with pytest.raises(Refused):
        driver.complete("work")

    assert driver.open(run) == ["work"]
    assert "task_completed" not in driver.kinds(run)


@pytest.mark.both_databases
def test_facts_the_host_asks_for_are_kept_until_they_are_sent(driver: Driver) -> None:
    driver.configure(outbox=frozenset({"TaskCreated"}))
    driver.deploy(process("p").start().user_task("work").end())
    run = driver.start("p")

    with driver.engine.unit_of_work() as uow:
        (entry,) = uow.outbox.take()
        uow.outbox.put("mail", {"to": "ann"})
        uow.outbox.sent([entry.id])

    assert (entry.topic, entry.payload["instance_id"]) == ("TaskCreated", run.id)
    with driver.engine.unit_of_work() as uow:
        assert [found.topic for found in uow.outbox.take()] == ["mail"]


def test_a_listener_reads_the_diagram_and_acts_once_before_the_commit(driver: Driver) -> None:
    follow_ups = []

    def report(instance_id, name, uow):
        follow_ups.append(name)
        uow.incidents.open(instance_id, code="odd", message=name, element_id="second")

    def listener(session, event, _now):
        if isinstance(event, events.TaskEvent) and event.element_id != "first":
            name = process_of(session, event).elements[event.element_id].name
            for _twice in range(2):
                before_commit(session, event.instance_id, partial(report, event.instance_id, name))

    driver.plug(listeners=(listener,))
    driver.deploy(
        process("p").start().user_task("first", groups="g").user_task("second", name="Check", groups="g").end()
    )
    run = driver.start("p")

    driver.engine.complete(driver.task("first", run).id, {}, "ann", idempotency_key="once")
    driver.engine.complete(driver.task("second", run).id, {}, "ann", idempotency_key="next")

    assert follow_ups == ["Check", "Check"]
    assert {(incident.code, incident.message) for incident in driver.engine.incidents()} == {("odd", "Check")}
    assert driver.engine.verify_audit().verified


def test_a_follow_up_that_fails_undoes_the_whole_command(driver: Driver) -> None:
    def listener(session, event, _now):
        if isinstance(event, events.TaskCompleted):
            before_commit(session, "key", lambda uow: uow.incidents.open("999", code="odd", message=""))

    driver.plug(listeners=(listener,))
    driver.deploy(process("p").start().user_task("work", groups="g").end())
    task = driver.task("work", driver.start("p"))

    with pytest.raises(InstanceNotFound):
        driver.engine.complete(task.id, {}, "ann")

    assert driver.engine.task(task.id).ended_at is None
