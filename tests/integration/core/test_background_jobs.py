"""Background jobs survive crashes, store their result once and never hold up other jobs."""

import datetime as dt
import threading
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from decimal import Decimal

import pytest
from sqlalchemy import select, update

from saanphaen.engine import DatabaseUnavailable
from saanphaen.web.administration.privacy.retention import purge_expired
from saanphaen.web.core.config.settings import Settings
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.core.jobs.backoff import DEFAULT_BACKOFF
from saanphaen.workflows.core.jobs.models import QueuedJob
from saanphaen.workflows.core.jobs.queue import QueueRunner


@dataclass(frozen=True)
class Order:
    name: str
    amounts: tuple[Decimal, ...] = ()
    day: dt.date | None = None


class Example(QueueRunner[Order]):
    kind = "example"
    payload_type = Order
    retry_on = (OSError,)

    def __init__(self, engine, work=lambda: None):
        super().__init__(engine)
        self.work, self.started, self.saved = work, [], []

    def run(self, payload, progress):
        self.started.append(payload.name)
        progress.report(1, 2)
        self.work()
        return lambda _uow: self.saved.append(payload)


@pytest.fixture
def engine(driver, monkeypatch):
    """An engine with the job `a` in its queue, and no heartbeat."""
    monkeypatch.setattr("saanphaen.workflows.core.jobs.leases.HEARTBEAT_SECONDS", 600)
    enqueue(driver.engine, Order("a"))
    return driver.engine


def enqueue(engine, *orders):
    with engine.unit_of_work() as uow:
        for order in orders:
            Example.enqueue(uow, order, key=order.name)


def stored(engine, *columns):
    with engine.reading() as read:
        return tuple(getattr(Example.find(read.session, "a"), column) for column in columns)


def raising(error):
    def work():
        raise error

    return work


@pytest.mark.both_databases
def test_a_job_that_is_replaced_while_running_stores_only_the_new_result(engine):
    new = Order("a", (Decimal("12345678901234567.89"),), dt.date(2026, 3, 9))
    runner = Example(engine, lambda: len(runner.started) == 1 and enqueue(engine, new))

    assert (runner.run_due(), runner.saved) == (2, [new])
    assert stored(engine, "due_at", "error", "done", "total") == (None, "", 1, 2)


def test_a_runner_leaves_other_kinds_alone(engine):
    class Other(Example):
        kind = "other"

    assert (Other(engine).run_due(), Example(engine).run_due()) == (0, 1)


@pytest.mark.both_databases
@pytest.mark.parametrize("crash", [SystemExit, DatabaseUnavailable])
def test_after_a_crash_the_job_runs_again_when_its_lease_expires(engine, crash):
    with pytest.raises(crash):
        Example(engine, raising(crash("gone"))).run_due()
    second = Example(engine)

    engine.clock.advance(seconds=59)
    assert second.run_due() == 0
    engine.clock.advance(seconds=1)
    assert (second.run_due(), second.saved) == (1, [Order("a")])


@pytest.mark.both_databases
def test_a_runner_that_lost_its_lease_cannot_end_the_job(engine):
    def stall():
        engine.clock.advance(minutes=1)
        with pytest.raises(SystemExit):
            Example(engine, raising(SystemExit)).run_due()

    slow = Example(engine, stall)

    assert (slow.run_due(), slow.saved) == (1, [])
    assert stored(engine, "attempts", "due_at") == (2, engine.clock.now() + Example.lease_time)


@pytest.mark.both_databases
def test_the_heartbeat_stores_progress_and_keeps_the_lease(engine, monkeypatch):
    monkeypatch.setattr("saanphaen.workflows.core.jobs.leases.HEARTBEAT_SECONDS", 0.01)

    def long_work():
        engine.clock.advance(hours=1)
        while stored(engine, "changed_at", "done", "due_at") != (now, 1, now + Example.lease_time):
            threading.Event().wait(0.01)
        other.run_due()

    now, runner, other = engine.clock.now() + dt.timedelta(hours=1), Example(engine, long_work), Example(engine)

    assert (runner.run_due(), runner.saved, other.started) == (1, [Order("a")], [])


@pytest.mark.both_databases
def test_two_workers_run_each_job_once(engine):
    enqueue(engine, *map(Order, "bcdefghij"))
    together = threading.Barrier(2, timeout=60)
    first, second = Example(engine, together.wait), Example(engine, together.wait)

    with ThreadPoolExecutor(2) as pool:
        assert list(pool.map(Example.run_due, [first, second])) == [5, 5]

    assert sorted(order.name for order in first.saved + second.saved) == list("abcdefghij")


def test_a_job_that_crashes_three_workers_is_not_started_again(engine, caplog):
    for _ in range(3):
        with pytest.raises(SystemExit):
            Example(engine, raising(SystemExit)).run_due()
        engine.clock.advance(minutes=1)
    enqueue(engine, Order("b"))
    runner = Example(engine)

    assert (runner.run_due(), runner.started) == (2, ["b"])
    assert stored(engine, "due_at", "error") == (None, "AttemptsExhaustedError")
    assert "background_job_failed" in caplog.messages


def test_an_unreadable_payload_fails_only_its_own_job(engine):
    with engine.unit_of_work() as uow:
        uow.session.execute(update(QueuedJob).values(payload="{}"))
    enqueue(engine, Order("b"))
    runner = Example(engine)

    assert (runner.run_due(), runner.saved) == (2, [Order("b")])
    assert stored(engine, "due_at", "error") == (None, "ClassValidationError")


def test_a_temporary_error_is_retried_after_a_growing_delay(engine):
    runner = Example(engine, raising(OSError))
    for minutes in (1, 3):
        assert runner.run_due() == 1
        engine.clock.advance(minutes=minutes)
        assert stored(engine, "due_at") == (engine.clock.now(),)

    assert (runner.run_due(), stored(engine, "due_at", "error")) == (1, (None, "OSError"))
    assert DEFAULT_BACKOFF.after(1_000) == dt.timedelta(hours=4)


@pytest.mark.both_databases
def test_a_stopped_worker_releases_its_job_without_using_an_attempt(engine):
    step = threading.Barrier(2, timeout=60)
    runner = Example(engine, lambda: (step.wait(), step.wait()))
    runner(engine.clock.now())
    step.wait()

    runner.stop()
    step.wait()
    runner.wait(60)

    assert (runner.saved, stored(engine, "attempts", "due_at")) == ([], (0, engine.clock.now()))


def test_a_hung_job_fails_and_the_next_job_runs_in_the_same_worker(engine, monkeypatch):
    monkeypatch.setattr("saanphaen.workflows.core.jobs.leases.HEARTBEAT_SECONDS", 0.01)
    hung, failed, wake = [], threading.Event(), threading.Event()
    runner = Example(engine, lambda: (hung.append(threading.current_thread()), wake.wait(60)))
    runner.stall_timeout = dt.timedelta(seconds=0.02)
    monkeypatch.setattr("saanphaen.workflows.core.jobs.runner.log.log", lambda *_args, **_more: failed.set())
    runner(engine.clock.now())
    assert failed.wait(60)

    runner.work, runner.stall_timeout = lambda: None, Example.stall_timeout
    enqueue(engine, Order("b"))
    runner(engine.clock.now())
    runner.wait(30)
    assert runner.saved == [Order("b")]
    wake.set()
    hung[0].join()

    assert (runner.saved, stored(engine, "due_at", "error")) == ([Order("b")], (None, "JobStalledError"))


@pytest.mark.both_databases
def test_the_purge_deletes_only_jobs_that_ended_long_ago(engine, tmp_path):
    enqueue(engine, Order("recent"), Order("waiting"))
    Example(engine).run_due(QueuedJob.key == "a")
    engine.clock.advance(days=31)
    Example(engine).run_due(QueuedJob.key == "recent")

    purge_expired(engine, Settings(database_url="sqlite://", data_dir=tmp_path), DirectoryStore(tmp_path / "files"))

    with engine.reading() as read:
        assert set(read.session.scalars(select(QueuedJob.key))) == {"recent", "waiting"}
