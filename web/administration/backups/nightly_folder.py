"""Names, lists and prunes the backups in the folder for nightly backups.

A backup that a pg_dump newer than the server made does not count as good, and never displaces a good one. The folder
keeps as many of these as of good ones.

A backup that is dated in the future is misdated. It does not count as good either, because its age is unknown. Pruning
notes in a file beside it when it was found, so that it does not pass for the newest backup once its date has come.
"""

from __future__ import annotations

import datetime as dt
import shutil
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from saanphaen.engine import SystemClock
from saanphaen.web.administration.backups.errors import BackupRefused, NoBackup
from saanphaen.web.administration.backups.manifest import Manifest

NIGHT_MISSED: Final = dt.timedelta(hours=30)
"""A nightly backup or off-site copy that is older than this has missed a night."""

_BACKUP_PATTERN: Final = "saanphaen-*.backup"
_ABANDONED_AFTER: Final = dt.timedelta(days=2)
_MAX_CLOCK_SKEW: Final = dt.timedelta(minutes=5)


@dataclass(frozen=True, slots=True, kw_only=True)
class StoredBackup:
    """A backup in the folder."""

    path: Path
    created_at: dt.datetime  # for a misdated backup, the time at which it was first found so
    is_sound: bool
    is_intact: bool  # sound, except that a newer pg_dump than the server may have written it
    is_misdated: bool
    installation: str  # its identity; empty in a backup of 1.1.0 or earlier
    lost_files: frozenset[str]  # the missing and altered uploads whose loss was not accepted


def ensure_backup_folder(folder: Path) -> None:
    """Refuse a missing folder. Creating it would hide the backups on a disk that is not mounted."""
    if not folder.is_dir():
        raise BackupRefused(
            f"Expected a folder for the backup, but there is no {folder}. It may be on a disk that is not mounted and"
            " that holds earlier copies. Mount that disk, or, if the folder is lost or new, create it with the same"
            " owner as the data folder. Then repeat the command."
        )


def new_backup_path(folder: Path, now: dt.datetime) -> Path:
    """Return the path for a backup that is made at the given time."""
    return folder / f"saanphaen-{now.astimezone():%Y-%m-%d-%H%M%S}.backup"


def list_backups(folder: Path, *, installation: str = "") -> list[StoredBackup]:
    """Return the backups in a folder, newest first. Invalid, truncated and unreadable files are skipped.

    With the identity of an `installation`, so are the backups that record another, such as those of a mistyped URL.

    Raises:
        OSError: The folder is not there, or cannot be read.
    """
    from saanphaen.web.administration.backups.archive import open_archive

    now = SystemClock().now()
    backups = []
    for path in [path for path in folder.iterdir() if path.match(_BACKUP_PATTERN)]:
        try:
            with open_archive(path) as backup:
                backups.append(_describe_backup(path, backup.manifest, now))
        except (NoBackup, PermissionError):
            continue
    if installation:
        backups = [backup for backup in backups if backup.installation in {installation, ""}]
    return sorted(backups, key=lambda backup: backup.created_at, reverse=True)


def _describe_backup(path: Path, manifest: Manifest, now: dt.datetime) -> StoredBackup:
    made_at = dt.datetime.fromisoformat(manifest.made_at)
    misdated_since: dt.datetime | None
    try:
        misdated_since = min(now, dt.datetime.fromisoformat(_misdated_note(path).read_text("ascii")))
    except (FileNotFoundError, ValueError):
        misdated_since = now if made_at - now > _MAX_CLOCK_SKEW else None
    return StoredBackup(
        path=path,
        created_at=misdated_since or made_at,
        is_sound=manifest.is_sound and misdated_since is None,
        is_intact=manifest.is_intact and misdated_since is None,
        is_misdated=misdated_since is not None,
        installation=manifest.installation,
        lost_files=manifest.lost_files,
    )


def _misdated_note(backup: Path) -> Path:
    return backup.with_suffix(".misdated")


def last_sound_backup_at(folder: Path | None) -> dt.datetime | None:
    """Return the time of the latest sound backup, or None if this machine can see none."""
    if folder is None:
        return None
    try:
        return next((backup.created_at for backup in list_backups(folder) if backup.is_sound), None)
    except OSError:
        return None


def last_nights_backup(folder: Path, *, installation: str) -> Path:
    """Return an installation's latest good backup, provided that no night has been missed since.

    Raises:
        BackupRefused: The folder is missing, or has no such backup.
    """
    ensure_backup_folder(folder)
    latest = next((backup for backup in list_backups(folder, installation=installation) if backup.is_sound), None)
    if latest is None or SystemClock().now() - latest.created_at > NIGHT_MISSED:
        raise BackupRefused(
            f"Expected a good backup of the last {NIGHT_MISSED // dt.timedelta(hours=1)} hours in {folder}, but there"
            " is none. Check that its disk is mounted, and run `saanphaen backup`."
        )
    return latest.path


def files_of_kept_backups(folder: Path) -> Iterator[str]:
    """Yield the hashes that the folder's backups need from the file store. This includes renamed backups.

    Raises:
        NoBackup: A backup cannot be read, so nobody knows which files it needs.
    """
    from saanphaen.web.administration.backups.archive import open_archive

    for path in [path for path in folder.iterdir() if path.suffix == ".backup"]:
        try:
            with open_archive(path) as backup:
                yield from backup.stored_hashes()
        except (NoBackup, OSError) as error:
            raise NoBackup(
                f"Expected to read which files {path} needs, but it is damaged or not readable. The new backup is"
                " complete, but the file store drops no file until you move that one out of the folder."
            ) from error


def delete_old_backups(folder: Path, *, keep: int, just_made: Path, installation: str = "") -> list[Path]:
    """Keep an installation's latest `keep` good backups, delete its older ones, and return the deleted paths.

    The backup that was just made counts as the latest, whatever the dates say, and is never deleted. Backups of a newer
    pg_dump than the server displace only each other, so that they neither push out a good one nor fill the disk.
    """
    backups = sorted(list_backups(folder, installation=installation), key=lambda backup: backup.path != just_made)
    for backup in backups:
        if backup.is_misdated:
            _misdated_note(backup.path).write_text(backup.created_at.isoformat(), "ascii")
    sound = [backup for backup in backups if backup.is_sound]
    surplus = [backup for backup in backups if backup.is_intact and not backup.is_sound][keep:]
    if len(sound) >= keep:
        oldest_kept = sound[keep - 1].created_at
        surplus += sound[keep:] + [
            backup for backup in backups if not backup.is_sound and backup.created_at < oldest_kept
        ]
    old = [backup.path for backup in backups if backup in surplus and backup.path != just_made]
    for path in old:
        path.unlink()
        _misdated_note(path).unlink(missing_ok=True)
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
