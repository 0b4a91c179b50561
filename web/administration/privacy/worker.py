"""The worker's daily purge of expired data."""

from __future__ import annotations

import datetime as dt
from typing import Final

import structlog

from saanphaen.engine import DatabaseUnavailable, ProcessEngine
from saanphaen.web.administration.operations.deletion_guard import may_delete
from saanphaen.web.administration.operations.errors import DeletionPaused
from saanphaen.web.administration.privacy.retention import purge_expired
from saanphaen.web.core.config.settings import Settings
from saanphaen.workflows.core.files.store import DirectoryStore

log = structlog.get_logger(__name__)
EVERY: Final = dt.timedelta(days=1)
_ASK_EVERY: Final = dt.timedelta(minutes=1)


class DailyPurge:
    """Purges expired data at the worker's first poll and then once a day. The worker calls it after every poll.

    It also asks every minute whether deleting is paused, which records the time and notices a jump of the clock.
    """

    def __init__(self, engine: ProcessEngine, settings: Settings, store: DirectoryStore) -> None:
        self._engine = engine
        self._settings = settings
        self._store = store
        self._asked_at: dt.datetime | None = None
        self._purged_at: dt.datetime | None = None
        self._was_paused = False

    def __call__(self, now: dt.datetime) -> None:
        """Purge if a day has passed, the clock was set back or a pause has ended. A failure is retried a day later."""
        if _is_within(_ASK_EVERY, self._asked_at, now):
            return
        self._asked_at = now
        is_paused = not may_delete(self._engine, self._store.root.parent, is_demo=self._settings.demo)
        has_changed = is_paused != self._was_paused
        self._was_paused = is_paused
        if has_changed or not _is_within(EVERY, self._purged_at, now):
            self._purged_at = now
            self._purge()

    def _purge(self) -> None:
        try:
            counts = purge_expired(self._engine, self._settings, self._store)
        except DeletionPaused as error:
            log.warning("sweep_paused", reason=str(error))
        except (DatabaseUnavailable, OSError) as error:
            log.warning("sweep_failed", kind=type(error).__name__)
        else:
            log.info("swept", **{expired.kind: expired.count for expired in counts if expired.count})


def _is_within(period: dt.timedelta, start: dt.datetime | None, now: dt.datetime) -> bool:
    return start is not None and start <= now < start + period
