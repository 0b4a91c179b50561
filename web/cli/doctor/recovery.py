"""Checks that the two copies that point-in-time recovery needs are current: PostgreSQL's WAL and the file store."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from typing import Final

from flask_babel import lazy_gettext as _l
from sqlalchemy import Connection, text

from saanphaen.engine import SystemClock
from saanphaen.web.administration.backups.file_store import FileStore
from saanphaen.web.cli.doctor.findings import DoctorFinding, warning
from saanphaen.web.core.config.service_files import runs_only_workers
from saanphaen.web.core.config.settings import Settings

_MAX_LAG: Final = dt.timedelta(hours=1)
_ARCHIVER: Final = text(
    "SELECT current_setting('archive_mode') <> 'off', last_failed_time > coalesce(last_archived_time, '-infinity')"
    " FROM pg_stat_archiver"
)


def recovery(connection: Connection, settings: Settings) -> Iterator[DoctorFinding]:
    """Warn if a server that archives its WAL could not be recovered to the present. Otherwise there is no finding."""
    if connection.dialect.name != "postgresql":
        return
    is_archiving, has_failed = connection.execute(_ARCHIVER).one()
    if not is_archiving:
        return
    if has_failed:
        message = _l(
            "PostgreSQL cannot archive its write-ahead log, so recent work cannot be recovered and its disk will fill "
            "up. Its own log gives the reason."
        )
        yield warning("wal_archive", message)
    if settings.backup_file_store and settings.backup_dir is not None and not runs_only_workers(settings.own_file):
        updated_at = FileStore(settings.backup_dir).last_update()
        if updated_at is None or SystemClock().now() - updated_at > _MAX_LAG:
            message = _l(
                "The file store was not updated in the last hour, so a recovery would lack recent uploads. Run "
                "`saanphaen backup --files-only` every five minutes: see docs/administration/backups.md."
            )
            yield warning("file_store", message)
