"""Represents a task list as a database query, and derives queries for a scan, a due date range or a page."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import Any, Final, NamedTuple

from engine.services.inbox_lists import After, Shape, Walk
from engine.store.task import NEVER

_WAITING: Final = frozenset({Walk.WAITING_BY_SUBJECT, Walk.WAITING_BY_STEP, Walk.WAITING_BY_URGENCY})


@dataclass(frozen=True, slots=True)
class Cursor:
    """The timestamp and ID of the task after which a page continues. `at` is None for an undated task."""

    at: dt.datetime | None
    last: int


class Question(NamedTuple):
    """The shape of a statement together with its parameter values."""

    shape: Shape
    values: dict[str, Any]

    @property
    def to_be_counted(self) -> list[Question]:
        """The queries whose counts add up to the count of this query."""
        if self.shape.walk is Walk.WAITING_BY_SUBJECT and self.shape.sought is None:
            return [Question(self.shape._replace(ends_soon=True), self.values), self.by(Walk.HANDED)]
        if self.shape.walk in _WAITING:
            return [*self.stretches, self.by(Walk.HANDED)]
        return self.stretches

    @property
    def stretches(self) -> list[Question]:
        """The queries whose results, concatenated in order, form the result of this query."""
        shape = self.shape
        if shape.walk is not Walk.WAITING_BY_URGENCY or shape.task or not shape.undated:
            return [self]
        return [
            Question(shape._replace(undated=False), self.values),
            Question(shape._replace(dated=False), self.values),
        ]

    def up_to(self, limit: int) -> Question:
        """Return the same query with a row limit."""
        return Question(self.shape._replace(limit=limit), self.values)

    def by(self, strategy: Walk) -> Question:
        """Return the same query with a different scan strategy."""
        return Question(self.shape._replace(walk=strategy), self.values)

    def within(self, start: dt.datetime | None, end: dt.datetime | None, *, undated: bool = True) -> Question | None:
        """Restrict the query to tasks due from `start` and before `end`. Return None if the range is empty."""
        start = max(filter(None, (start, self.values.get("due_from"))), default=None)
        undated = undated and end is None and self.shape.undated
        current_end = self.values.get("due_before") if self.shape.ends else None
        end = min(filter(None, (end, current_end)), default=None)
        if start is not None and end is not None and start >= end:
            return None
        shape = self.shape._replace(starts=start is not None, ends=end is not None, undated=undated)
        values = {**self.values, "due_from": start, "due_before": end or NEVER}
        return Question(shape, values)

    def after(self, cursor: Cursor | None) -> Question:
        """Return the query for the rows after a cursor."""
        if cursor is None:
            return self
        after = After.DATED if cursor.at is not None else After.UNDATED
        values = {**self.values, "after_at": cursor.at or NEVER, "after_last": cursor.last}
        return Question(self.shape._replace(after=after), values)
