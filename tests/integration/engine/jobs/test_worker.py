"""The worker wakes when something falls due, outlives a failing database, and stops gracefully."""

from __future__ import annotations

import datetime as dt
import threading
import time

import pytest
from apscheduler.executors import base as executors
from apscheduler.executors.pool import ThreadPoolExecutor
from apscheduler.schedulers import base as schedulers

from saanphaen.engine import DatabaseUnavailable, EngineConfig, ProcessEngine, SystemClock, Worker
from saanphaen.engine.job_executor.heartbeat import Heartbeat
from saanphaen.engine.process_engine import Worked
from tests.support.engine.bpmn import process


def _until(condition, seconds: float = 5) -> bool:
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        if condition():
            return True
        time.sleep(0.02)
    return False


def test_the_worker_fires_a_timer_at_its_moment_not_at_the_next_beat(sqlite_url: str) -> None:
    engine = ProcessEngine.open(sqlite_url, config=EngineConfig(heartbeat=dt.timedelta(seconds=30)))
    engine.deploy(process("p").start().catch("wait", timer="PT0.3S").user_task("after").end().file())
    worker = Worker(engine)
    worker.start()
    time.sleep(0.1)

    run = engine.start("p")

    assert _until(lambda: bool(engine.tasks(instance_id=run.id)))
    worker.stop()
    assert worker.last_beat is not None
    engine.close()


def test_the_worker_goes_on_when_the_clock_is_set_back(sqlite_url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    wall = Wall()
    monkeypatch.setattr(schedulers, "datetime", wall)
    monkeypatch.setattr(executors, "datetime", wall)
    monkeypatch.setattr(Heartbeat, "_machine_now", lambda _self: wall.now(dt.UTC))
    engine = ProcessEngine.open(sqlite_url, config=EngineConfig(heartbeat=dt.timedelta(milliseconds=200)))
    beats: list[dt.datetime] = []
    worker = Worker(engine, after_beat=beats.append)
    worker.start()
    assert _until(lambda: len(beats) > 2)

    wall.offset = -dt.timedelta(hours=1)
    before = len(beats)
    goes_on = _until(lambda: len(beats) > before + 5)

    worker.stop()
    engine.close()
    assert goes_on


def test_stopping_waits_for_a_poll_that_is_scheduling_the_next_one(monkeypatch: pytest.MonkeyPatch) -> None:
    """APScheduler's `shutdown` holds the lock of the job stores, which `modify_job` needs."""
    scheduling, shutting_down, scheduled = threading.Event(), threading.Event(), threading.Event()
    modify_job, shutdown = schedulers.BaseScheduler.modify_job, ThreadPoolExecutor.shutdown

    def modify_during_shutdown(*arguments, **changes):
        scheduling.set()
        shutting_down.wait()
        try:
            return modify_job(*arguments, **changes)
        finally:
            scheduled.set()

    def shut_down_without_hanging(executor, wait=True):
        shutting_down.set()
        assert not wait or scheduled.wait(10), "The poll and the shutdown wait for each other."
        shutdown(executor, wait)

    monkeypatch.setattr(schedulers.BaseScheduler, "modify_job", modify_during_shutdown)
    monkeypatch.setattr(ThreadPoolExecutor, "shutdown", shut_down_without_hanging)
    heartbeat = Heartbeat(dt.timedelta, max_interval=dt.timedelta(hours=1))
    heartbeat.start()
    scheduling.wait()

    heartbeat.stop()

    assert scheduled.is_set()


class Wall:
    """The machine's clock as the scheduler reads it, which somebody may set while it goes on."""

    offset = dt.timedelta()

    def now(self, zone: dt.tzinfo | None = None) -> dt.datetime:
        return SystemClock().now().astimezone(zone) + self.offset


def test_what_begins_to_wait_during_a_beat_is_not_forgotten_until_the_next(sqlite_url: str) -> None:
    engine = ProcessEngine.open(sqlite_url, config=EngineConfig(heartbeat=dt.timedelta(seconds=30)))
    engine.deploy(process("p").start().catch("wait", timer="PT0.3S").user_task("after").end().file())
    begun: list[str] = []

    def begin_once(_now: dt.datetime) -> None:  # the worker has looked, and has not yet gone to rest
        if not begun:
            begun.append(engine.start("p").id)

    worker = Worker(engine, after_beat=begin_once)
    worker.start()

    assert _until(lambda: bool(begun) and bool(engine.tasks(instance_id=begun[0])))
    worker.stop()
    engine.close()


def test_the_worker_goes_on_when_the_database_comes_back(sqlite_url: str, monkeypatch) -> None:
    engine = ProcessEngine.open(sqlite_url, config=EngineConfig(heartbeat=dt.timedelta(milliseconds=50)))
    beats = []

    def work(*_args, **_options):
        beats.append(SystemClock().now())
        if len(beats) < 3:
            raise DatabaseUnavailable
        return Worked(0, None)

    monkeypatch.setattr(engine, "work", work)
    worker = Worker(engine)
    worker.start()

    assert _until(lambda: worker.last_beat is not None)
    worker.stop()
    assert len(beats) >= 3
    engine.close()
