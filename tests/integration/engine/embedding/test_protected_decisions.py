"""Jobs, messages, signals and ordinary tasks cannot write a decision's result, and job operations need permission."""

from contextlib import closing

import pytest

from saanphaen.engine import Actor, DecidedByOthers, NotAuthorized, Ports, ProcessEngine
from saanphaen.engine.services.job_failures import JobFailure
from tests.support.engine.bpmn import process

FORGED = {"verdict": "approve", "note": "x"}


class Decisions:
    messages = ()

    def steps(self, _process):
        return {"decide": {"verdict"}}

    def records(self, _process):
        return {}

    def subjects(self, _process):
        return {"edition"}


class NoPeople:
    def check(self, _session, act, *_more):
        raise NotAuthorized(act=act)

    def check_task(self, *_given, **_named):
        pass


@pytest.fixture
def engine():
    with closing(ProcessEngine.open("sqlite://", ports=Ports(reserved=Decisions(), authority=NoPeople()))) as engine:
        yield engine


def start(engine, built):
    engine.deploy(built.user_task("decide").end().file())
    return engine.start("p").id


@pytest.mark.parametrize("result", [FORGED, {"verdict.outcome": "approve"}, {"edition": 2}])
def test_a_job_result_is_checked_and_the_worker_keeps_its_lease(engine, result):
    start(engine, process("p").start().service_task("work", type="work"))
    (job,) = engine.fetch_jobs("work")

    with pytest.raises(DecidedByOthers):
        engine.finish_job(job.id, result)
    with pytest.raises(DecidedByOthers), engine.unit_of_work() as uow:
        uow.jobs.throw_error(job.id, "failed", variables=result)

    assert engine.finish_job(job.id, {"note": "x"}).state == "done"


def test_every_job_operation_asks_the_policy(engine):
    start(engine, process("p").start().service_task("work", type="work"))
    start(engine, process("p").start().catch("wait", timer="PT1H"))
    engine.fetch_jobs("work")
    with engine.reading() as read:
        job, timer = (one.id for one in read.jobs.find())

    for name, *arguments in (
        ("fetch", "work"),
        ("extend", job),
        ("finish", job),
        ("fail", job, "x"),
        ("throw_error", job, "x"),
        ("run", timer),
        ("record_failure", timer, JobFailure("job_failed", "x")),
    ):
        with pytest.raises(NotAuthorized), engine.unit_of_work(Actor("outsider")) as uow:
            getattr(uow.jobs, name)(*arguments)
    with pytest.raises(NotAuthorized), engine.unit_of_work(Actor("outsider")) as uow:
        uow.jobs.move_timers("2", due_at=uow.now, to=uow.now)


def test_messages_signals_and_other_tasks_do_not_write_a_decision(engine):
    start(
        engine, process("p").start().receive("hear", message="m", key_='="k"').catch("see", signal="s").user_task("t")
    )
    engine.correlate("m", "k", FORGED)
    engine.broadcast("s", FORGED)
    (task,) = engine.tasks()

    assert engine.task(task.id).variables == {"note": "x"}
    with pytest.raises(DecidedByOthers):
        engine.complete(task.id, FORGED, "ann")


def test_a_worker_without_an_actor_needs_no_permission(engine):
    start(engine, process("p").start().service_task("work", type="work"))
    (job,) = engine.fetch_jobs("work")

    with engine.unit_of_work() as uow:
        assert uow.jobs.extend(job.id).id == job.id
