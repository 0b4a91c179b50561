"""The baseline for task lists, which reads a page with one SELECT on the product's tables and indexes."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from typing import Final

from saanphaen.engine import SystemClock, TaskList
from tests.benchmarks.baselines.connections import BaselineConnection

_OPEN: Final = "t.state IN ('created', 'assigned')"
_TAKEABLE: Final = "t.id IN (SELECT task_id FROM bpm_task_candidate WHERE candidate IN (?, ?))"
_LISTS: Final = {
    TaskList.MINE: f"{_OPEN} AND t.assignee = ?",
    TaskList.TAKEABLE: f"{_OPEN} AND t.assignee IS NULL AND {_TAKEABLE}",
    TaskList.TO_DO: f"{_OPEN} AND (t.assignee = ? OR t.assignee IS NULL AND {_TAKEABLE})",
    TaskList.WAITING: (
        f"{_OPEN} AND t.assignee <> ? AND t.business_key IN"
        " (SELECT business_key FROM bpm_task WHERE state = 'completed' AND completed_by = ?)"
    ),
    TaskList.DONE: "t.state = 'completed' AND t.completed_by = ?",
}
_ROW_LIMIT: Final = 51


class InboxBaseline:
    """Reads pages of task lists through one connection."""

    def __init__(self, url: str) -> None:
        self._connection = BaselineConnection(url)
        self._like = "LIKE" if self._connection.is_sqlite else "ILIKE"

    def close(self) -> None:
        """Close the database connection."""
        self._connection.close()

    def page(self, task_list: TaskList, person: str, group: str, query: Mapping[str, str]) -> int:
        """Read the rows of a page and return their number."""
        conditions = [_LISTS[task_list]]
        values: list[object] = [person]
        if task_list is TaskList.TAKEABLE:
            values = [f"u:{person}", f"g:{group}"]
        elif task_list is TaskList.TO_DO:
            values = [person, f"u:{person}", f"g:{group}"]
        elif task_list is TaskList.WAITING:
            values = [person, person]
        if query.get("q"):
            conditions.append(f"(t.name {self._like} ? OR t.business_key {self._like} ?)")
            values += [f"%{query['q']}%"] * 2
        if query.get("process"):
            conditions.append("t.definition_id IN (SELECT id FROM bpm_process_definition WHERE key = ?)")
            values.append(query["process"])
        if query.get("due") in {"overdue", "came_late"}:
            conditions.append("t.due_at < ?")
            values.append(self._to_driver_time(SystemClock().now()))
        ordering = "t.ended_at DESC, t.id DESC" if task_list is TaskList.DONE else "t.due_at, t.id"
        statement = (
            f"SELECT t.* FROM bpm_task t WHERE {' AND '.join(conditions)} ORDER BY {ordering} LIMIT {_ROW_LIMIT}"
        )
        return len(self._connection.execute(statement, values).fetchall())

    def _to_driver_time(self, moment: dt.datetime) -> str | dt.datetime:
        return moment.replace(tzinfo=None).isoformat(" ") if self._connection.is_sqlite else moment
