"""The baseline for timers, with an indexed table of due times and one transaction for each timer that fires."""

from __future__ import annotations

import datetime as dt
from typing import Final

from tests.benchmarks.baselines.approvals import TASK_NAMES
from tests.benchmarks.baselines.connections import BaselineConnection

# `floor_` marks a baseline's tables. `BIG` and `MOMENT` stand for each database's ID and timestamp types.
_TABLES: Final = """
CREATE TABLE floor_instance (id BIG PRIMARY KEY, version INTEGER NOT NULL, state TEXT NOT NULL, data TEXT NOT NULL);
CREATE TABLE floor_timer (
  id BIG PRIMARY KEY, instance_id INTEGER NOT NULL REFERENCES floor_instance (id), due MOMENT NOT NULL,
  state TEXT NOT NULL);
CREATE INDEX floor_timer_due ON floor_timer (due, id) WHERE state = 'waiting';
CREATE TABLE floor_task (
  id BIG PRIMARY KEY, instance_id INTEGER NOT NULL REFERENCES floor_instance (id), name TEXT NOT NULL,
  state TEXT NOT NULL, candidate TEXT NOT NULL, created_at MOMENT NOT NULL);
CREATE INDEX floor_task_open ON floor_task (candidate, id) WHERE state = 'created';
CREATE INDEX floor_task_instance ON floor_task (instance_id);
CREATE TABLE floor_audit (
  id BIG PRIMARY KEY, instance_id INTEGER NOT NULL REFERENCES floor_instance (id), at MOMENT NOT NULL,
  kind TEXT NOT NULL, details TEXT NOT NULL);
CREATE INDEX floor_audit_instance ON floor_audit (instance_id)
"""
_DATA: Final = '{"at": "wait", "variables": {"planners": "province_strategy@TH-52", "unit": "TH-52"}}'
_INSERT_INSTANCES: Final = """
WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < ?)
INSERT INTO floor_instance (version, state, data) SELECT 1, 'active', ? FROM numbers
"""
_INSERT_TIMERS: Final = """
WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < ?)
INSERT INTO floor_timer (instance_id, due, state) SELECT 1 + (? + n) % ?, ?, 'waiting' FROM numbers
"""
_SELECT_DUE: Final = "SELECT id FROM floor_timer WHERE state = 'waiting' AND due <= ? ORDER BY due, id LIMIT 100"
_SELECT_NEXT_DUE: Final = "SELECT due FROM floor_timer WHERE state = 'waiting' ORDER BY due, id LIMIT 1"
_SELECT_INSTANCE: Final = """
SELECT w.instance_id, i.version, i.data FROM floor_timer w JOIN floor_instance i ON i.id = w.instance_id WHERE w.id = ?
"""
_MARK_FIRED: Final = "UPDATE floor_timer SET state = 'done' WHERE id = ? AND state = 'waiting'"
_UPDATE_INSTANCE: Final = "UPDATE floor_instance SET version = version + 1, data = ? WHERE id = ? AND version = ?"
_INSERT_TASK: Final = """
INSERT INTO floor_task (instance_id, name, state, candidate, created_at) VALUES (?, ?, 'created', ?, ?)
"""
_INSERT_AUDIT_ENTRY: Final = "INSERT INTO floor_audit (instance_id, at, kind, details) VALUES (?, ?, ?, '{}')"


class TimerBaseline:
    """Stores instances that wait for timers as plain rows."""

    def __init__(self, url: str) -> None:
        self._connection = BaselineConnection(url)
        self._connection.script(_TABLES)
        self._waiting = 0
        self._instance_count = 0

    def close(self) -> None:
        """Close the database connection."""
        self._connection.close()

    def fill(self, waiting: int, due: int, moments: list[dt.datetime]) -> None:
        """Add timers until there are `waiting` in total. `due` of them are spread evenly over `moments`."""
        far_future = self._to_driver_time(moments[-1] + dt.timedelta(days=400))
        with self._connection.transaction():
            if not self._instance_count:
                self._instance_count = waiting
                self._connection.execute(_INSERT_INSTANCES, (waiting, _DATA))
            per_moment = due // len(moments)
            for index, moment in enumerate(moments if due else ()):
                self._connection.execute(
                    _INSERT_TIMERS, (per_moment, index * per_moment, self._instance_count, self._to_driver_time(moment))
                )
            self._connection.execute(
                _INSERT_TIMERS, (waiting - self._waiting - due, due, self._instance_count, far_future)
            )
        self._waiting = waiting
        if not self._connection.is_sqlite:
            self._connection.execute("VACUUM ANALYZE")

    def poll(self, now: dt.datetime) -> None:
        """Query the timers that are due, and the next due time."""
        self._connection.execute(_SELECT_DUE, (self._to_driver_time(now),)).fetchall()
        self._connection.execute(_SELECT_NEXT_DUE).fetchone()

    def fire_due(self, now: dt.datetime) -> None:
        """Fire the due timers, fetching them in batches and using one transaction for each timer."""
        moment = self._to_driver_time(now)
        while due_timers := self._connection.execute(_SELECT_DUE, (moment,)).fetchall():
            for (timer,) in due_timers:
                self._fire(timer, moment)

    def _fire(self, timer: int, now: str | dt.datetime) -> None:
        connection = self._connection
        with connection.transaction():
            instance, version, data = connection.execute(_SELECT_INSTANCE, (timer,)).fetchone()
            connection.execute(_MARK_FIRED, (timer,))
            connection.execute(_UPDATE_INSTANCE, (data.replace("wait", "draft"), instance, version))
            connection.execute(_INSERT_TASK, (instance, TASK_NAMES["draft"], "province_strategy@TH-52", now))
            connection.execute(_INSERT_AUDIT_ENTRY, (instance, now, "timer_fired"))
            connection.execute(_INSERT_AUDIT_ENTRY, (instance, now, "task_created"))

    def _to_driver_time(self, moment: dt.datetime) -> str | dt.datetime:
        return moment.isoformat(" ") if self._connection.is_sqlite else moment
