"""Watches the workers: for how long each has said nothing new, timed by a clock that nobody sets.

What a worker writes is the machine's time. Once that was set back, the last sign of a dead worker lies in the future,
and by the clock alone it would live until then.
"""

from __future__ import annotations

import datetime as dt
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Final

from flask import current_app
from sqlalchemy import select
from sqlalchemy.orm import Session

from web.administration.operations.models import WorkerSign
from web.administration.operations.worker import LATE_AFTER

_MOST_SHOWN: Final = 20
_EXTENSION: Final = "saanphaen.watch"
_LATEST: Final = (
    select(WorkerSign.name, WorkerSign.started_at, WorkerSign.seen_at)
    .order_by(WorkerSign.seen_at.desc())
    .limit(_MOST_SHOWN)
)


@dataclass(frozen=True, slots=True)
class Watched:
    """A worker, and for how long it has said nothing."""

    name: str
    started_at: dt.datetime
    seen_at: dt.datetime
    silence: dt.timedelta

    @property
    def lives(self) -> bool:
        """Whether it has told of itself lately."""
        return self.silence <= LATE_AFTER


class Watch:
    """What one process has heard of the workers, and since when it hears nothing new."""

    def __init__(self, steady: Callable[[], float] = time.monotonic) -> None:
        self._steady = steady
        self._heard: dict[str, tuple[dt.datetime, float]] = {}

    def look(self, session: Session, now: dt.datetime) -> list[Watched]:
        """Return the workers that told of themselves, the latest first."""
        moment, before = self._steady(), self._heard
        found, heard = [], {}
        for name, started_at, seen_at in session.execute(_LATEST):
            known = before.get(name)
            heard[name] = known if known is not None and known[0] == seen_at else (seen_at, moment)
            silence = max(now - seen_at, dt.timedelta(seconds=moment - heard[name][1]))
            found.append(Watched(name, started_at, seen_at if seen_at <= now else now - silence, silence))
        self._heard = heard
        return sorted(found, key=lambda worker: worker.silence)


def look(session: Session, now: dt.datetime) -> Sequence[Watched]:
    """Return the workers as the present application has watched them, who told of themselves last first."""
    watch: Watch = current_app.extensions.setdefault(_EXTENSION, Watch())
    return watch.look(session, now)
