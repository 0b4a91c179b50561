"""The public API and the unit of work name an argument that has the wrong type."""

from __future__ import annotations

import io
from dataclasses import dataclass
from typing import Any

import pytest

from saanphaen.engine import Actor, EngineConfig, InboxFilter, InvalidArgument, ProcessEngine
from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver

MANAGERS = """<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" id="d" targetNamespace="urn:example"
    xmlns:zeebe="http://camunda.org/schema/zeebe/1.0"><process id="p" isExecutable="true">
  <startEvent id="start"/><endEvent id="end"/>
  <userTask id="approve"><extensionElements>
    <zeebe:assignmentDefinition candidateGroups="managers"/>
  </extensionElements></userTask>
  <sequenceFlow id="in" sourceRef="start" targetRef="approve"/>
  <sequenceFlow id="out" sourceRef="approve" targetRef="end"/>
</process></definitions>"""


def test_an_argument_of_a_wrong_kind_is_named(memory_driver: Driver) -> None:
    memory_driver.deploy(
        process("p").start().parallel("x").user_task("a").end().at("x").service_task("w", "w").end("e")
    )
    engine: Any = memory_driver.engine
    run = engine.start("p")
    (task,), (job,) = engine.tasks(), engine.fetch_jobs("w")

    def inside() -> None:
        with engine.unit_of_work() as uow:
            uow.jobs.finish(job)

    for call, said in (
        (lambda: engine.finish_job(job), "`job_id` as an int or str, but got Job; pass its `.id` instead."),
        (lambda: engine.complete(task), "`task_id` as a str or int, but got Task; pass its `.id` instead."),
        (
            lambda: engine.tasks(instance_id=run),
            "`instance_id` as a str or int, but got Instance; pass its `.id` instead.",
        ),
        (lambda: engine.claim(task.id, {"id": "ann"}), "`actor` as an Actor or str, but got dict."),
        (lambda: engine.instances(limit="5"), "`limit` as an int, but got str."),
        (lambda: engine.correlate("m", "7", time_to_live=60), "`time_to_live` as a timedelta, but got int."),
        (lambda: engine.migrate(run.id, run.id), "`plan` as a MigrationPlan, but got str."),
        (inside, "`id` as a str or int, but got Job; pass its `.id` instead."),
    ):
        with pytest.raises(InvalidArgument) as refused:
            call()
        assert refused.value.message == f"Expected {said}"

    engine.complete(int(task.id))
    assert engine.fail_job(job.id, KeyError("x")).error == "'x'"


def managers_task(**settings):
    engine = ProcessEngine.open(config=EngineConfig(**settings))
    engine.deploy({"p.bpmn": MANAGERS.encode()})
    engine.start("p")
    return engine, engine.tasks()[0]


@pytest.mark.parametrize("collection", [list, tuple, set, iter, dict.fromkeys])
def test_groups_may_be_any_collection(collection):
    engine, task = managers_task()
    with engine:
        manager = Actor("mali", groups=collection(["clerks", "managers"]))

        assert {manager} == {Actor("mali", groups=frozenset({"managers", "clerks"}))}
        assert engine.tasks(actor=manager) == [task]
        assert engine.complete(task.id, actor=manager).completed_by == "mali"


def test_a_subclass_of_actor_takes_a_list_too():
    @dataclass(frozen=True)
    class Officer(Actor):
        email: str = ""

    assert Officer("mali", groups=["managers"], email="mali@example.org").groups == frozenset({"managers"})


@pytest.mark.parametrize("groups", ["managers", b"managers", [["managers"]], 7])
def test_one_name_is_not_read_as_its_letters(groups):
    with pytest.raises(InvalidArgument, match="`groups` as a collection of names"):
        Actor("mali", groups=groups)
    with pytest.raises(InvalidArgument, match="`groups` as a collection of names"):
        InboxFilter(person="mali", groups=groups)
    with ProcessEngine.open() as engine, pytest.raises(InvalidArgument, match="`candidate_groups`"):
        engine.tasks(candidate_groups=groups)


@pytest.mark.parametrize(
    "content", [MANAGERS, f"\ufeff\n{MANAGERS}", MANAGERS.encode(), [MANAGERS], io.BytesIO(b"<a/>"), '{"id": "form"}']
)
def test_content_in_place_of_a_path_says_what_to_call(content):
    with ProcessEngine.open() as engine, pytest.raises(InvalidArgument) as refused:
        engine.deploy(content)

    assert refused.value.message.endswith('`deploy({"order.bpmn": text.encode()})`.')


def test_a_program_that_turns_strict_groups_off_does_not_check_an_actor_without_groups():
    lenient, task = managers_task(strict_groups=False)
    with lenient:
        assert lenient.complete(task.id, actor=Actor("mali", groups=[])).completed_by == "mali"
