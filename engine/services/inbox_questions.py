"""A list as a question to the database, and the questions about its parts: by walk, by due moment, after a page."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import Any, Final, NamedTuple

from engine.services.inbox_lists import After, Shape, Walk
from engine.store.task import NEVER

_WAITING: Final = frozenset({Walk.WAITING_BY_SUBJECT, Walk.WAITING_BY_STEP, Walk.WAITING_BY_URGENCY})


@dataclass(frozen=True, slots=True)
class Cursor:
    """The moment (None where it had none) and the id after which a page continues."""

    at: dt.datetime | None
    last: int


class Question(NamedTuple):
    """The shape of a statement with its values."""

    shape: Shape
    values: dict[str, Any]

    @property
    def to_be_counted(self) -> list[Question]:
        """The questions whose numbers together are that of this one."""
        if self.shape.walk is Walk.WAITING_BY_SUBJECT and self.shape.sought is None:
            return [Question(self.shape._replace(ends_soon=True), self.values), self.by(Walk.HANDED)]
        return [*self.stretches, *([self.by(Walk.HANDED)] if self.shape.walk in _WAITING else ())]

    @property
    def stretches(self) -> list[Question]:
        """The questions whose answers one after another are that of this one."""
        shape = self.shape
        if shape.walk is not Walk.WAITING_BY_URGENCY or shape.task or not shape.undated:
            return [self]
        return [
            Question(shape._replace(undated=False), self.values),
            Question(shape._replace(dated=False), self.values),
        ]

    def up_to(self, limit: int) -> Question:
        """Return the same question about so many rows."""
        return Question(self.shape._replace(limit=limit), self.values)

    def by(self, walk: Walk) -> Question:
        """Return the same question in another way."""
        return Question(self.shape._replace(walk=walk), self.values)

    def within(self, start: dt.datetime | None, end: dt.datetime | None, *, undated: bool = True) -> Question | None:
        """Return the part that is due from a moment on and before another; None where there is no such moment."""
        start = max(filter(None, (start, self.values.get("due_from"))), default=None)
        undated = undated and end is None and self.shape.undated
        known = self.values.get("due_before") if self.shape.ends else None
        end = min(filter(None, (end, known)), default=None)
        if start is not None and end is not None and start >= end:
            return None
        shape = self.shape._replace(starts=start is not None, ends=end is not None, undated=undated)
        values = {**self.values, "due_from": start, "due_before": end or NEVER}
        return Question(shape, values)

    def after(self, cursor: Cursor | None) -> Question:
        """Return what comes after the end of a page."""
        if cursor is None:
            return self
        after = After.DATED if cursor.at is not None else After.UNDATED
        values = {**self.values, "after_at": cursor.at or NEVER, "after_last": cursor.last}
        return Question(self.shape._replace(after=after), values)
