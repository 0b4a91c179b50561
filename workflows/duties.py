"""What the domain's timed work has in common: one statement says when it is due; long work has a thread."""

from __future__ import annotations

import datetime as dt
import threading
from abc import ABC, abstractmethod
from collections.abc import Iterator
from typing import TYPE_CHECKING, ClassVar, Generic, TypeVar

from sqlalchemy.orm import Session

from engine import Prepared

if TYPE_CHECKING:
    from engine import ProcessEngine

Order = TypeVar("Order")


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


class OrderedWork(ABC, Generic[Order]):
    """A job that the worker calls after each beat, and that takes its orders one after the other."""

    def __init__(self, engine: ProcessEngine) -> None:
        self._engine = engine
        self._thread: threading.Thread | None = None
        self._stopping = threading.Event()

    def __call__(self, now: dt.datetime) -> None:
        """Begin what is due in a thread of its own: no timer waits for it."""
        if (self._thread is None or not self._thread.is_alive()) and self._next(now, None) is not None:
            self._thread = threading.Thread(target=self._run, name=type(self).__name__.lower(), daemon=True)
            self._thread.start()

    def stop(self) -> None:
        """Take no further order."""
        self._stopping.set()

    def _due(self, only: int | None) -> Iterator[Order]:
        while not self._stopping.is_set() and (order := self._next(self._engine.clock.now(), only)) is not None:
            yield order

    @abstractmethod
    def _next(self, now: dt.datetime, only: int | None, /) -> Order | None:
        """Return the order that is due first, or `only` of one file or plan."""

    @abstractmethod
    def _run(self) -> None:
        """Do all that is due."""
