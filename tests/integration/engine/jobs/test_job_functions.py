"""Functions registered with `Worker.job`."""

import datetime as dt
import threading
import time

import pytest

from saanphaen.engine import BpmnError, InvalidArgument, ProcessEngine, StateConflict, Worker
from tests.support.clock import ManualClock
from tests.support.engine.bpmn_xml import bpmn_file, line

DIAGRAM = bpmn_file(
    '<bpmn:serviceTask id="x"><bpmn:extensionElements><zeebe:taskDefinition type="pay" retries="3"/></bpmn:extensionElements></bpmn:serviceTask>'
    '<bpmn:boundaryEvent id="b" attachedToRef="x"><bpmn:errorEventDefinition errorRef="no"/></bpmn:boundaryEvent>'
    '<bpmn:userTask id="paid"/><bpmn:userTask id="declined"/>' + line("x", "paid") + line("b", "declined"),
    roots='<bpmn:error id="no" errorCode="NO"/>',
)


@pytest.fixture
def engine(database_url):
    with ProcessEngine.open(database_url, clock=ManualClock("2027-01-04T09:00:00")) as opened:
        opened.deploy({"p.bpmn": DIAGRAM})
        yield opened


def eventually(condition):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.01)


@pytest.mark.both_databases
@pytest.mark.parametrize(
    ("outcome", "tasks", "retries"),
    [
        ({"a": 1}, ["paid"], []),
        (None, ["paid"], []),
        (BpmnError("NO"), ["declined"], []),
        (KeyError("a subclass"), ["declined"], []),
        (OSError("offline"), [], [2]),
        ("no mapping", [], [0]),
        ({"a": object()}, [], [0]),
    ],
)
def test_each_outcome_is_reported(engine, outcome, tasks, retries):
    worker = Worker(engine)

    @worker.job("pay", errors={LookupError: "NO"})
    def pay(job):
        if isinstance(outcome, Exception):
            raise outcome
        return outcome

    engine.start("p")

    assert worker.run_jobs() == 1
    assert [task.element_id for task in engine.tasks()] == tasks
    assert len(engine.incidents()) == retries.count(0)
    with engine.reading() as read:
        assert [job.retries for job in read.jobs.find()] == retries


@pytest.mark.both_databases
def test_a_slow_function_keeps_its_lease(engine):
    worker = Worker(engine)

    def extended(job):
        with engine.reading() as read:
            return read.jobs.get(job.id).lock_until > engine.clock.now()

    @worker.job("pay", lock=dt.timedelta(milliseconds=90))
    def pay(job):
        engine.clock.set(job.lock_until + dt.timedelta(seconds=1))
        eventually(lambda: extended(job))
        return {"taken": len(engine.fetch_jobs("pay"))}

    run = engine.start("p")
    worker.run_jobs()

    assert engine.variables(run.id) == {"taken": 0}


@pytest.mark.both_databases
def test_threads_outlive_an_exit_and_a_cancelled_instance(engine):
    worker, together = Worker(engine), threading.Barrier(2, timeout=60)

    @worker.job("pay", threads=2)
    def pay(job):
        together.wait()
        if job.variables["act"] == "exit":
            raise SystemExit
        if job.variables["act"] == "cancel":
            engine.cancel(job.instance_id, reason="withdrawn")

    with worker:
        for act in ("exit", "cancel", "pay", "pay"):
            engine.start("p", {"act": act})
        eventually(lambda: len(engine.tasks()) == 2)
        with pytest.raises(StateConflict):
            worker.job("late")(pay)

    assert "job-pay" not in {thread.name for thread in threading.enumerate()}


@pytest.mark.both_databases
def test_a_stopped_worker_can_be_started_again(engine):
    polled = threading.Event()
    worker = Worker(engine, after_beat=lambda _now: polled.set())
    for _ in range(2):
        polled.clear()
        with worker:
            assert polled.wait(60)


@pytest.mark.both_databases
def test_mistakes_are_rejected(engine):
    async def later(job): ...

    worker = Worker(engine)
    worker.job("pay")(print)
    for mistake in (
        lambda: worker.job("pay")(print),
        lambda: worker.job(print),
        lambda: worker.job("a")(later),
        lambda: worker.job("a", threads=0),
        lambda: worker.job("a", lock=dt.timedelta(0)),
        lambda: worker.job("a", errors={"NO": KeyError}),
        lambda: engine.fetch_jobs("pay", lock=dt.timedelta(seconds=-1)),
    ):
        with pytest.raises(InvalidArgument):
            mistake()
