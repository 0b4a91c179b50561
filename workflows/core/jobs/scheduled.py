"""The base class of scheduled jobs, for which one SQL statement says when they are due."""

from __future__ import annotations

import datetime as dt
from typing import ClassVar

from sqlalchemy.orm import Session

from engine import Prepared


class TimedDuty:
    """The half of an `engine.Duty` that says when; each adds its `run`."""

    next_due: ClassVar[Prepared]

    def ask_when(self, session: Session) -> None:
        """Ask for that along with what others ask (engine.AsksWhen)."""
        self.next_due.ahead(session.connection(), {})

    def earliest(self, session: Session) -> dt.datetime | None:
        """Return when something falls due next."""
        found: dt.datetime | None = self.next_due.scalar(session.connection(), {})
        return found
