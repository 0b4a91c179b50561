"""The baseline for recalculating due dates, which writes batches of rows with hash-chained audit entries.

`floor_run` holds process instances, each with the latest hash of its chain in `head`. `floor_line` holds audit entries
and `floor_clock` deadlines.
"""

from __future__ import annotations

import hashlib
from typing import Final

from tests.benchmarks.baselines.connections import BaselineConnection

_TABLES: Final = """
CREATE TABLE floor_run (id BIG PRIMARY KEY, version INTEGER NOT NULL, head BLOB NOT NULL);
CREATE TABLE floor_task (id BIG PRIMARY KEY, run_id INTEGER NOT NULL REFERENCES floor_run (id), due TEXT NOT NULL);
CREATE INDEX floor_task_due ON floor_task (due, id);
CREATE TABLE floor_line (id BIG PRIMARY KEY, run_id INTEGER NOT NULL, details TEXT NOT NULL, hash BLOB NOT NULL);
CREATE INDEX floor_line_run ON floor_line (run_id);
CREATE TABLE floor_clock (id BIG PRIMARY KEY, due TEXT NOT NULL, next_at TEXT NOT NULL);
CREATE INDEX floor_clock_due ON floor_clock (due, id);
CREATE INDEX floor_clock_next ON floor_clock (next_at, id);
CREATE TABLE floor_moved (id BIG PRIMARY KEY, clock_id INTEGER NOT NULL, old_due TEXT NOT NULL, due TEXT NOT NULL);
CREATE INDEX floor_moved_clock ON floor_moved (clock_id)
"""
_NUMBERS: Final = "WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < ?)"
_FILL: Final = (
    "INSERT INTO floor_run (version, head) SELECT 1, ? FROM numbers",
    "INSERT INTO floor_task (run_id, due) SELECT n, ? FROM numbers",
    "INSERT INTO floor_clock (due, next_at) SELECT ?, '2027-01-04' FROM numbers",
)
_OLD_DUE = "2027-01-11T16:59:59+00:00"
_NEW_DUE = "2027-01-12T16:59:59+00:00"
_SELECT_BATCH: Final = (
    "SELECT t.id, t.run_id, r.head FROM floor_task t JOIN floor_run r ON r.id = t.run_id WHERE t.id > ? "
    "ORDER BY t.id LIMIT 250"
)
_DETAILS: Final = f'{{"due_at": "{_NEW_DUE}", "previous": "{_OLD_DUE}", "reason": "ประกาศวันหยุดพิเศษ", "task": "1"}}'


class RecalculationBaseline:
    """Due dates as plain rows."""

    def __init__(self, url: str) -> None:
        self._connection = BaselineConnection(url)
        self._connection.script(_TABLES)

    def close(self) -> None:
        """Close the database connection."""
        self._connection.close()

    def fill(self, waiting: int) -> None:
        """Insert `waiting` instances, each with a task and a deadline."""
        with self._connection.transaction():
            for statement, value in zip(_FILL, (b"\0" * 32, _OLD_DUE, _OLD_DUE), strict=True):
                self._connection.execute(f"{_NUMBERS} {statement}", (waiting, value))
        if not self._connection.is_sqlite:
            self._connection.execute("VACUUM ANALYZE")

    def move(self) -> None:
        """Move every due date by one day, in batches."""
        last_task_id = 0
        while batch := self._connection.execute(_SELECT_BATCH, (last_task_id,)).fetchall():
            last_task_id = batch[-1][0]
            audit_entries = [
                (instance_id, _DETAILS, hashlib.sha256(head + _DETAILS.encode()).digest())
                for _, instance_id, head in batch
            ]
            tasks = [(_NEW_DUE, task) for task, _instance_id, _head in batch]
            with self._connection.transaction():
                self._connection.execute_many("UPDATE floor_task SET due = ? WHERE id = ?", tasks)
                self._connection.execute_many(
                    "INSERT INTO floor_line (run_id, details, hash) VALUES (?, ?, ?)", audit_entries
                )
                heads = [(head, instance_id) for instance_id, _details, head in audit_entries]
                self._connection.execute_many(
                    "UPDATE floor_run SET version = version + 1, head = ? WHERE id = ?", heads
                )
                self._connection.execute_many(
                    "UPDATE floor_clock SET due = ?, next_at = '2027-01-05' WHERE id = ?", tasks
                )
                moved = [(task, _OLD_DUE, _NEW_DUE) for _new, task in tasks]
                self._connection.execute_many(
                    "INSERT INTO floor_moved (clock_id, old_due, due) VALUES (?, ?, ?)", moved
                )
