"""The base class of scheduled jobs, for which one SQL statement says when they are due."""

from __future__ import annotations

import datetime as dt
from typing import ClassVar

from sqlalchemy.orm import Session

from saanphaen.engine import Prepared


class ScheduledJob:
    """The scheduling part of an `engine.Duty`, which is a scheduled job. Each subclass adds `run`."""

    next_due: ClassVar[Prepared]

    def ask_when(self, session: Session) -> None:
        """Queue the `next_due` query, so that it is sent with those of other jobs (see `engine.AsksWhen`)."""
        self.next_due.ahead(session.connection(), {})

    def earliest(self, session: Session) -> dt.datetime | None:
        """Return the next time at which the job has work to do."""
        due_at: dt.datetime | None = self.next_due.scalar(session.connection(), {})
        return due_at
