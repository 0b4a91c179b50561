"""Represents a task list as a database query, and derives queries for a scan, a due date range or a page.

The shape holds everything that affects the SQL text, and `shape.walk` is the index scan. The waiting list has other
people's open tasks in cases that the user has worked on, plus the tasks that the user `HANDED` to someone else.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import Any, Final, NamedTuple

from saanphaen.engine.services.inbox_lists import CursorKind, QueryShape, ScanStrategy
from saanphaen.engine.store.task import NEVER

_WAITING: Final = frozenset(
    {ScanStrategy.WAITING_BY_SUBJECT, ScanStrategy.WAITING_BY_STEP, ScanStrategy.WAITING_BY_URGENCY}
)


@dataclass(frozen=True, slots=True)
class Cursor:
    """The timestamp and ID of the task after which a page continues. `at` is None for an undated task."""

    at: dt.datetime | None
    last: int


class InboxQuery(NamedTuple):
    """The shape of a statement together with its parameter values."""

    shape: QueryShape
    values: dict[str, Any]

    @property
    def count_segments(self) -> list[InboxQuery]:
        """The queries whose counts add up to the count of this query."""
        if self.shape.walk is ScanStrategy.WAITING_BY_SUBJECT and self.shape.search_filter is None:
            # `ends_soon` optimises the scan for reaching its limit early.
            return [InboxQuery(self.shape._replace(ends_soon=True), self.values), self.with_scan(ScanStrategy.HANDED)]
        if self.shape.walk in _WAITING:
            return [*self.segments, self.with_scan(ScanStrategy.HANDED)]
        return self.segments

    @property
    def segments(self) -> list[InboxQuery]:
        """The queries whose results, concatenated in order, form the result of this query."""
        shape = self.shape
        if shape.walk is not ScanStrategy.WAITING_BY_URGENCY or shape.task or not shape.undated:
            return [self]
        return [
            InboxQuery(shape._replace(undated=False), self.values),
            InboxQuery(shape._replace(dated=False), self.values),
        ]

    def with_limit(self, limit: int) -> InboxQuery:
        """Return the same query with a row limit."""
        return InboxQuery(self.shape._replace(limit=limit), self.values)

    def with_scan(self, strategy: ScanStrategy) -> InboxQuery:
        """Return the same query with a different scan strategy."""
        return InboxQuery(self.shape._replace(walk=strategy), self.values)

    def within_due_range(
        self, start: dt.datetime | None, end: dt.datetime | None, *, undated: bool = True
    ) -> InboxQuery | None:
        """Restrict the query to tasks due from `start` and before `end`. Return None if the range is empty."""
        start = max(filter(None, (start, self.values.get("due_from"))), default=None)
        undated = undated and end is None and self.shape.undated
        current_end = self.values.get("due_before") if self.shape.ends else None
        end = min(filter(None, (end, current_end)), default=None)
        if start is not None and end is not None and start >= end:
            return None
        shape = self.shape._replace(starts=start is not None, ends=end is not None, undated=undated)
        values = {**self.values, "due_from": start, "due_before": end or NEVER}
        return InboxQuery(shape, values)

    def after(self, cursor: Cursor | None) -> InboxQuery:
        """Return the query for the rows after a cursor."""
        if cursor is None:
            return self
        after = CursorKind.DATED if cursor.at is not None else CursorKind.UNDATED
        values = {**self.values, "after_at": cursor.at or NEVER, "after_last": cursor.last}
        return InboxQuery(self.shape._replace(after=after), values)
