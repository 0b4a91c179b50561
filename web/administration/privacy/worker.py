"""The worker's daily purge of expired data."""

from __future__ import annotations

import datetime as dt
from typing import Final

import structlog

from engine import DatabaseUnavailable, ProcessEngine
from web.administration.privacy.retention import purge_expired
from web.core.config.settings import Settings
from workflows.core.files.store import DirectoryStore

log = structlog.get_logger("web.privacy")
EVERY: Final = dt.timedelta(days=1)


class DailyPurge:
    """Purges expired data at the worker's first poll and then once a day. The worker calls it after every poll."""

    def __init__(self, engine: ProcessEngine, settings: Settings, store: DirectoryStore) -> None:
        self._engine = engine
        self._settings = settings
        self._store = store
        self._last: dt.datetime | None = None

    def __call__(self, now: dt.datetime) -> None:
        """Purge if a day has passed or the clock was set back. A failed purge is retried a day later."""
        if self._last is not None and self._last <= now < self._last + EVERY:
            return
        self._last = now
        try:
            counts = purge_expired(self._engine, self._settings, self._store)
        except (DatabaseUnavailable, OSError) as error:
            log.warning("sweep_failed", kind=type(error).__name__)
            return
        log.info("swept", **{expired.kind: expired.count for expired in counts if expired.count})
