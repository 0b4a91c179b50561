"""The worker wakes when something falls due, outlives a failing database, and stops gracefully."""

from __future__ import annotations

import datetime as dt
import time

import pytest
from apscheduler.executors import base as executors
from apscheduler.schedulers import base as schedulers

from engine import DatabaseUnavailable, EngineConfig, ProcessEngine, SystemClock, Worker
from engine.job_executor.heartbeat import Heartbeat
from engine.process_engine import Worked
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
