"""Names, lists and prunes the backups in the folder for nightly backups.

A backup that a pg_dump newer than the server made does not count as good, and never displaces a good one. The folder
keeps as many of these as of good ones.
"""

from __future__ import annotations

import datetime as dt
import shutil
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from web.administration.backups.errors import NoBackup

_BACKUP_PATTERN: Final = "saanphaen-*.backup"
_ABANDONED_AFTER: Final = dt.timedelta(days=2)


@dataclass(frozen=True, slots=True)
class StoredBackup:
    """A backup in the folder."""

    path: Path
    created_at: dt.datetime
    is_sound: bool
    is_intact: bool  # sound, except that a newer pg_dump than the server may have written it


def new_backup_path(folder: Path, now: dt.datetime) -> Path:
    """Return the path for a backup that is made at the given time."""
    return folder / f"saanphaen-{now.astimezone():%Y-%m-%d-%H%M%S}.backup"


def list_backups(folder: Path) -> list[StoredBackup]:
    """Return the backups in a folder, newest first. Invalid, truncated and unreadable files are skipped.

    Raises:
        OSError: The folder is not there, or cannot be read.
    """
    from web.administration.backups.archive import open_archive

    backups = []
    for path in [path for path in folder.iterdir() if path.match(_BACKUP_PATTERN)]:
        try:
            with open_archive(path) as backup:
                made_at = dt.datetime.fromisoformat(backup.manifest.made_at)
                backups.append(StoredBackup(path, made_at, backup.manifest.is_sound, backup.manifest.is_intact))
        except (NoBackup, PermissionError):
            continue
    return sorted(backups, key=lambda backup: backup.created_at, reverse=True)


def last_sound_backup_at(folder: Path | None) -> dt.datetime | None:
    """Return the time of the latest sound backup, or None if this machine can see none."""
    if folder is None:
        return None
    try:
        return next((backup.created_at for backup in list_backups(folder) if backup.is_sound), None)
    except OSError:
        return None


def files_of_kept_backups(folder: Path) -> Iterator[str]:
    """Yield the hashes that the folder's backups need from the file store. This includes renamed backups.

    Raises:
        NoBackup: A backup cannot be read, so nobody knows which files it needs.
    """
    from web.administration.backups.archive import open_archive

    for path in [path for path in folder.iterdir() if path.suffix == ".backup"]:
        try:
            with open_archive(path) as backup:
                yield from backup.stored_hashes()
        except (NoBackup, OSError) as error:
            raise NoBackup(
                f"Expected to read which files {path} needs, but it is damaged or not readable. The new backup is"
                " complete, but the file store drops no file until you move that one out of the folder."
            ) from error


def delete_old_backups(folder: Path, *, keep: int) -> list[Path]:
    """Keep the latest `keep` good backups, delete all older backups, and return the deleted paths.

    Backups of a newer pg_dump than the server displace only each other, so that they neither push out a good one nor
    fill the disk.
    """
    backups = list_backups(folder)
    good = [backup for backup in backups if backup.is_sound][:keep]
    surplus = [backup for backup in backups if backup.is_intact and not backup.is_sound][keep:]
    old = [
        backup.path
        for backup in backups
        if backup in surplus or (len(good) == keep and backup.created_at < good[-1].created_at)
    ]
    for path in old:
        path.unlink()
    return old


def delete_abandoned_work(folder: Path, now: dt.datetime) -> None:
    """Delete the temporary files of backups that were killed, because they hold a copy of the database."""
    for path in (*folder.glob(".saanphaen-backup-*"), *folder.glob(f".{_BACKUP_PATTERN}.partial")):
        if path.stat().st_mtime > (now - _ABANDONED_AFTER).timestamp():
            continue
        if path.is_dir():
            shutil.rmtree(path)
        else:
            path.unlink()
