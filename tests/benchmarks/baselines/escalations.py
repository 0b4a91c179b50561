"""The baseline for escalations, which writes notifications and events as plain rows.

It finds deadlines through an index on their next reminder time, and handles 200 in one transaction. `floor_clock` holds
the deadlines, with `rung` as the next reminder's distance from the due date in days. `floor_line` holds the events,
with the notified people in `told`.
"""

from __future__ import annotations

import datetime as dt
from typing import Final

from tests.benchmarks.baselines.connections import BaselineConnection

_TABLES: Final = """
CREATE TABLE floor_clock (id BIG PRIMARY KEY, unit TEXT NOT NULL, rung INTEGER NOT NULL, next_at MOMENT);
CREATE INDEX floor_clock_next ON floor_clock (next_at, id) WHERE next_at IS NOT NULL;
CREATE TABLE floor_message (
  id BIG PRIMARY KEY, person TEXT NOT NULL, key TEXT NOT NULL, facts TEXT NOT NULL, at MOMENT NOT NULL,
  UNIQUE (person, key));
CREATE TABLE floor_line (id BIG PRIMARY KEY, clock_id INTEGER NOT NULL, at MOMENT NOT NULL, told TEXT NOT NULL);
CREATE INDEX floor_line_clock ON floor_line (clock_id)
"""
_INSERT_DEADLINES: Final = """
WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < ?)
INSERT INTO floor_clock (unit, rung, next_at) SELECT 'TH-52', -5, ? FROM numbers
"""
_SELECT_DUE: Final = (
    "SELECT id, rung FROM floor_clock WHERE next_at IS NOT NULL AND next_at <= ? ORDER BY next_at, id LIMIT 200"
)
_INSERT_NOTIFICATION: Final = "INSERT INTO floor_message (person, key, facts, at) VALUES (?, ?, ?, ?)"
_INSERT_EVENT: Final = "INSERT INTO floor_line (clock_id, at, told) VALUES (?, ?, ?)"
_SET_NEXT_LEVEL: Final = "UPDATE floor_clock SET rung = ?, next_at = ? WHERE id = ?"
_FACTS: Final = '{"task_id": "1", "name": "ยกร่างแผนพัฒนาจังหวัด", "unit": "TH-52", "rung": -5, "working_days_late": 0}'


class EscalationBaseline:
    """Stores deadlines and their next reminder times as plain rows."""

    def __init__(self, url: str) -> None:
        self._connection = BaselineConnection(url)
        self._connection.script(_TABLES)

    def close(self) -> None:
        """Close the database connection."""
        self._connection.close()

    def fill(self, waiting: int, due: int, moments: list[dt.datetime]) -> None:
        """Insert `waiting` deadlines. The reminders of `due` of them are spread evenly over `moments`."""
        with self._connection.transaction():
            for moment in moments:
                self._connection.execute(_INSERT_DEADLINES, (due // len(moments), self._to_driver_time(moment)))
            self._connection.execute(
                _INSERT_DEADLINES, (waiting - due, self._to_driver_time(moments[-1] + dt.timedelta(days=3_000)))
            )
        if not self._connection.is_sqlite:
            self._connection.execute("VACUUM ANALYZE")

    def escalate(self, now: dt.datetime) -> None:
        """Write the reminders that are due, in batches."""
        moment = self._to_driver_time(now)
        later = self._to_driver_time(now + dt.timedelta(days=4))
        while deadlines := self._connection.execute(_SELECT_DUE, (moment,)).fetchall():
            with self._connection.transaction():
                self._connection.execute_many(
                    _INSERT_NOTIFICATION,
                    [("somebody", f"clock:{deadline_id}:{level}", _FACTS, moment) for deadline_id, level in deadlines],
                )
                self._connection.execute_many(
                    _INSERT_EVENT, [(deadline_id, moment, '{"somebody": "owner"}') for deadline_id, _level in deadlines]
                )
                self._connection.execute_many(
                    _SET_NEXT_LEVEL, [(-1, later, deadline_id) for deadline_id, _level in deadlines]
                )

    def _to_driver_time(self, moment: dt.datetime) -> str | dt.datetime:
        return moment.isoformat(" ") if self._connection.is_sqlite else moment
