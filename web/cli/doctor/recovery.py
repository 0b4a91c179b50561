"""Checks that the copies that point-in-time recovery needs are current: the WAL, a full backup and the uploads.

The service account cannot read the repositories, so the manual's cron jobs touch a file after each good copy.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator
from pathlib import Path
from typing import Final

from flask_babel import lazy_gettext as _l
from sqlalchemy import Connection, text

from saanphaen.engine import SystemClock
from saanphaen.web.administration.backups.file_store import FileStore
from saanphaen.web.cli.doctor.findings import DoctorFinding, warning
from saanphaen.web.core.config.service_files import runs_only_workers
from saanphaen.web.core.config.settings import Settings

_MAX_LAG: Final = dt.timedelta(hours=1)
_MAX_FULL_BACKUP_AGE: Final = dt.timedelta(days=7, hours=3)  # The morning's check follows a failure at night.
_UPLOADS_MARKER: Final = "uploads-copied"
_FULL_BACKUP_MARKER: Final = "database-copied"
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
        yield from check_copies(settings.backup_dir, SystemClock().now())


def check_copies(backup_dir: Path, now: dt.datetime) -> Iterator[DoctorFinding]:
    """Warn of each cron job that has not succeeded in time."""
    updated_at = FileStore(backup_dir).last_update()
    if updated_at is None or now - updated_at > _MAX_LAG:
        message = _l(
            "The file store was not updated in the last hour, so a recovery would lack recent uploads. Run "
            "`saanphaen backup --files-only` every five minutes: see docs/administration/backups.md."
        )
        yield warning("file_store", message)
    elif not _was_touched(backup_dir / _UPLOADS_MARKER, since=now - _MAX_LAG):
        message = _l(
            "No uploads were copied off-site in the last hour, so recent ones could be lost with this machine. Run the"
            " restic line of /etc/cron.d/saanphaen-recovery by hand to see why."
        )
        yield warning("file_store", message)
    if not _was_touched(backup_dir / _FULL_BACKUP_MARKER, since=now - _MAX_FULL_BACKUP_AGE):
        message = _l(
            "No full backup of PostgreSQL is recorded for the last week, so a recovery takes longer and old data is not"
            " deleted. Run the pgBackRest line of /etc/cron.d/saanphaen-recovery by hand to see why."
        )
        yield warning("full_backup", message)


def _was_touched(marker: Path, *, since: dt.datetime) -> bool:
    try:
        return marker.stat().st_mtime >= since.timestamp()
    except OSError:
        return False
