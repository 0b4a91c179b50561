"""The baseline for task completions, which writes the same rows in plain SQL, one transaction each.

The approval process is start, task, gateway, task, end. A completion selects the task with its instance, updates the
task, updates the instance's data by compare-and-swap, inserts the next task if there is one, inserts two audit entries
and commits. Completing one of many parallel tasks creates no task and writes one audit entry. A timer that fires does
the same work with its own row in place of the task's.

The baseline omits what the product adds: permission checks, the hash chain and the outbox. Its tables have the prefix
`floor_`, and `floor_clock` holds deadlines. `BIG` and `MOMENT` stand for each database's ID and timestamp types.
"""

from __future__ import annotations

import datetime as dt
import json
from collections.abc import Sequence
from typing import Final

from saanphaen.engine import SystemClock
from tests.benchmarks.baselines.connections import BaselineConnection

_TABLES: Final = """
CREATE TABLE floor_instance (
  id BIG PRIMARY KEY, version INTEGER NOT NULL, state TEXT NOT NULL, started_at MOMENT NOT NULL, data TEXT NOT NULL);
CREATE TABLE floor_task (
  id BIG PRIMARY KEY, instance_id INTEGER NOT NULL REFERENCES floor_instance (id), element_id TEXT NOT NULL,
  name TEXT NOT NULL, state TEXT NOT NULL, candidate TEXT NOT NULL, created_at MOMENT NOT NULL, ended_at MOMENT,
  completed_by TEXT);
CREATE INDEX floor_task_open ON floor_task (candidate, id) WHERE state = 'created';
CREATE INDEX floor_task_instance ON floor_task (instance_id);
CREATE TABLE floor_audit (
  id BIG PRIMARY KEY, instance_id INTEGER NOT NULL REFERENCES floor_instance (id), at MOMENT NOT NULL,
  actor TEXT NOT NULL, kind TEXT NOT NULL, element_id TEXT, details TEXT NOT NULL);
CREATE INDEX floor_audit_instance ON floor_audit (instance_id);
CREATE TABLE floor_clock (
  id BIG PRIMARY KEY, task_id INTEGER NOT NULL, state TEXT NOT NULL, due MOMENT NOT NULL, started_at MOMENT NOT NULL,
  ended_at MOMENT, unit TEXT NOT NULL);
CREATE INDEX floor_clock_task ON floor_clock (task_id);
CREATE TABLE floor_clock_event (
  id BIG PRIMARY KEY, clock_id INTEGER NOT NULL, kind TEXT NOT NULL, at MOMENT NOT NULL, details TEXT NOT NULL)
"""
_SELECT_TASK: Final = """
SELECT t.instance_id, t.element_id, t.name, t.state, t.candidate, i.version, i.state, i.data
FROM floor_task t JOIN floor_instance i ON i.id = t.instance_id WHERE t.id = ?
"""
_COMPLETE_TASK: Final = """
UPDATE floor_task SET state = 'completed', ended_at = ?, completed_by = ? WHERE id = ? AND state = 'created'
"""
_UPDATE_INSTANCE: Final = (
    "UPDATE floor_instance SET version = version + 1, state = ?, data = ? WHERE id = ? AND version = ?"
)
_INSERT_TASK: Final = """
INSERT INTO floor_task (instance_id, element_id, name, state, candidate, created_at) VALUES (?, ?, ?, 'created', ?, ?)
RETURNING id
"""
_INSERT_DEADLINE: Final = """
INSERT INTO floor_clock (task_id, state, due, started_at, unit) VALUES (?, 'running', ?, ?, ?) RETURNING id
"""
_MEET_DEADLINE: Final = (
    "UPDATE floor_clock SET state = 'met', ended_at = ? WHERE task_id = ? AND state = 'running' RETURNING id"
)
_INSERT_DEADLINE_EVENT: Final = "INSERT INTO floor_clock_event (clock_id, kind, at, details) VALUES (?, ?, ?, ?)"
_INSERT_AUDIT_ENTRY: Final = (
    "INSERT INTO floor_audit (instance_id, at, actor, kind, element_id, details) VALUES (?, ?, ?, ?, ?, ?)"
)
_INSERT_INSTANCE: Final = (
    "INSERT INTO floor_instance (version, state, started_at, data) VALUES (1, 'active', ?, ?) RETURNING id"
)
_SELECT_OPEN_TASK: Final = "SELECT id FROM floor_task WHERE instance_id = ? AND state = 'created'"

TASK_NAMES: Final = {"draft": "จัดทำร่างแผนพัฒนาจังหวัด", "sign": "ลงนามแผนพัฒนาจังหวัด"}


class ApprovalBaseline:
    """Stores instances of the approval process as plain rows.

    With `deadlines`, creating a task and completing a task each write two more rows.
    """

    def __init__(self, url: str, *, deadlines: bool = False, create_tables: bool = True) -> None:
        self.connection = BaselineConnection(url)
        self._has_deadlines = deadlines
        if create_tables:
            self.connection.script(_TABLES)

    def close(self) -> None:
        """Close the database connection."""
        self.connection.close()

    def start(self, candidate: str, variables: dict[str, object]) -> int:
        """Start an instance and return its ID."""
        now = self.now()
        with self.connection.transaction():
            data = json.dumps({"at": "draft", "variables": variables}, ensure_ascii=False)
            instance_id = int(self.connection.execute(_INSERT_INSTANCE, (now, data)).fetchone()[0])
            self._create_task(instance_id, "draft", candidate, now)
            self.connection.execute(_INSERT_AUDIT_ENTRY, (instance_id, now, "system", "instance_started", None, "{}"))
        return instance_id

    def open_task(self, instance_id: int) -> int:
        """Return the ID of an instance's open task."""
        return int(self.connection.execute(_SELECT_OPEN_TASK, (instance_id,)).fetchone()[0])

    def open_tasks_of(self, candidate: str) -> list[str]:
        """Return the IDs of the open tasks that a candidate may claim."""
        query = "SELECT id FROM floor_task WHERE candidate = ? AND state = 'created' ORDER BY id"
        return [str(task_id) for (task_id,) in self.connection.execute(query, (candidate,)).fetchall()]

    def start_many(self, candidates: Sequence[str]) -> list[int]:
        """Start an instance with one task for each candidate, and return the task IDs."""
        now = self.now()
        with self.connection.transaction():
            instance_id = int(self.connection.execute(_INSERT_INSTANCE, (now, '{"variables": {}}')).fetchone()[0])
            return [self._create_task(instance_id, "draft", candidate, now) for candidate in candidates]

    def complete_one_of_many(self, task_id: int, person: str, variables: dict[str, object]) -> None:
        """Complete one of an instance's parallel tasks without creating another."""
        connection = self.connection
        now = self.now()
        with connection.transaction():
            instance, element, *_rest, version, state, text = connection.execute(_SELECT_TASK, (task_id,)).fetchone()
            connection.execute(_COMPLETE_TASK, (now, person, task_id))
            connection.execute(_UPDATE_INSTANCE, (state, text, instance, version))
            details = json.dumps({"task": task_id, "variables": variables}, ensure_ascii=False)
            connection.execute(_INSERT_AUDIT_ENTRY, (instance, now, person, "task_completed", element, details))

    def complete(
        self, task_id: int, person: str, candidate: str, variables: dict[str, object], *, again: bool = False
    ) -> None:
        """Complete a task and offer the next one to `candidate`. With `again`, the draft task is repeated."""
        with self.connection.transaction():
            self.advance(task_id, person, candidate, variables, again=again)

    def advance(
        self, task_id: int, person: str, candidate: str, variables: dict[str, object], *, again: bool = False
    ) -> None:
        """Write what `complete` writes, in the transaction of the caller."""
        connection = self.connection
        now = self.now()
        instance, element, _name, _state, _candidate, version, _instance_state, text = connection.execute(
            _SELECT_TASK, (task_id,)
        ).fetchone()
        data = json.loads(text)
        data["variables"].update(variables)
        is_last = element == "sign"
        next_element = "draft" if again else "sign"
        data["at"] = None if is_last else next_element
        connection.execute(_COMPLETE_TASK, (now, person, task_id))
        if self._has_deadlines:
            deadline_id = connection.execute(_MEET_DEADLINE, (now, task_id)).fetchone()[0]
            connection.execute(_INSERT_DEADLINE_EVENT, (deadline_id, "met", now, "{}"))
        data_json = json.dumps(data, ensure_ascii=False)
        connection.execute(_UPDATE_INSTANCE, ("completed" if is_last else "active", data_json, instance, version))
        if not is_last:
            self._create_task(instance, next_element, candidate, now)
        details = json.dumps({"task": task_id, "variables": variables}, ensure_ascii=False)
        connection.execute(_INSERT_AUDIT_ENTRY, (instance, now, person, "task_completed", element, details))
        audit_kind = "instance_completed" if is_last else "task_created"
        connection.execute(
            _INSERT_AUDIT_ENTRY, (instance, now, person, audit_kind, None if is_last else next_element, "{}")
        )

    def _create_task(self, instance: int, element: str, candidate: str, now: str | dt.datetime) -> int:
        task = self.connection.execute(
            _INSERT_TASK, (instance, element, TASK_NAMES[element], candidate, now)
        ).fetchone()[0]
        if self._has_deadlines:
            deadline_id = self.connection.execute(_INSERT_DEADLINE, (task, now, now, candidate)).fetchone()[0]
            self.connection.execute(_INSERT_DEADLINE_EVENT, (deadline_id, "opened", now, "{}"))
        return int(task)

    def now(self) -> str | dt.datetime:
        """Return the current time in the form that the database driver accepts."""
        now = SystemClock().now()
        return now.isoformat(" ") if self.connection.is_sqlite else now
