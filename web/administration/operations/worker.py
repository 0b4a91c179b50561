"""Workers tell that they live; who watches them stands in `watching`."""

from __future__ import annotations

import datetime as dt
import os
import socket
import threading
import time
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from sqlalchemy import delete, or_

from engine import EngineError
from web.administration.operations.models import WorkerSign

if TYPE_CHECKING:
    from engine import ProcessEngine

TOLD_EVERY: Final = dt.timedelta(seconds=10)
LATE_AFTER: Final = dt.timedelta(seconds=35)  # with the quarter of a minute in which pages ask, within a minute
LONGEST_BEAT: Final = dt.timedelta(minutes=10)
"""For so long a worker may have one job in hand and be believed to live."""
_FORGOTTEN_AFTER: Final = dt.timedelta(days=1)
_AHEAD: Final = dt.timedelta(minutes=1)
"""What lies further in the future is of before the clock was set back; a worker that lives writes anew."""
_LONGEST_NAME: Final = 200


class LifeSign:
    """Called after every beat of a worker; writes now and then, also while a job in hand takes its time (`keep`)."""

    def __init__(self, engine: ProcessEngine) -> None:
        self._engine = engine
        self._name = f"{socket.gethostname()}:{os.getpid()}"[:_LONGEST_NAME]
        self._told: dt.datetime | None = None
        self._beat: float | None = None  # by the steady clock: a set one would let a worker that hangs seem alive

    def __call__(self, now: dt.datetime) -> None:
        """Write that the worker lives, if it has not done so lately."""
        self._beat = time.monotonic()
        if self._is_due(now, TOLD_EVERY * 0.9):
            self._tell(now)

    def keep(self, ended: threading.Event) -> None:
        """Go on telling from a thread of its own until `ended`; a beat that does not come for long is no life."""
        while not ended.wait(TOLD_EVERY.total_seconds()):
            with suppress(EngineError):  # the database is away: it is told when it is back
                with self._engine.reading() as read:
                    now = read.now
                beats = self._beat is not None and time.monotonic() - self._beat <= LONGEST_BEAT.total_seconds()
                if beats and self._is_due(now, TOLD_EVERY * 1.5):
                    self._tell(now)

    def _is_due(self, now: dt.datetime, pause: dt.timedelta) -> bool:
        """Tell whether the last sign is old, or of a time that has not come yet: then the clock was set back."""
        return self._told is None or not dt.timedelta() <= now - self._told < pause

    def _tell(self, now: dt.datetime) -> None:
        with self._engine.unit_of_work() as uow:
            others = WorkerSign.name != self._name
            gone = or_(WorkerSign.seen_at < now - _FORGOTTEN_AFTER, WorkerSign.seen_at > now + _AHEAD)
            uow.session.execute(delete(WorkerSign).where(others, gone))
            sign = uow.session.get(WorkerSign, self._name)
            if sign is None:
                uow.session.add(WorkerSign(name=self._name, started_at=now, seen_at=now))
            else:
                sign.seen_at = now
        self._told = now

    def withdraw(self) -> None:
        """Take the sign away: this worker ends in good order."""
        with self._engine.unit_of_work() as uow:
            uow.session.execute(delete(WorkerSign).where(WorkerSign.name == self._name))
