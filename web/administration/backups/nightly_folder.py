"""Names, lists and prunes the backups in the folder for nightly backups."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from web.administration.backups.archive import opened
from web.administration.backups.errors import NoBackup

_OURS: Final = "saanphaen-*.backup"


@dataclass(frozen=True, slots=True)
class Kept:
    """A backup in the folder."""

    path: Path
    made_at: dt.datetime
    is_sound: bool


def new_place(folder: Path, now: dt.datetime) -> Path:
    """Return the path for a backup that is made at the given time."""
    return folder / f"saanphaen-{now.astimezone():%Y-%m-%d-%H%M%S}.backup"


def kept_in(folder: Path) -> list[Kept]:
    """Return the backups in a folder, newest first. Invalid, truncated and unreadable files are skipped.

    Raises:
        OSError: The folder is not there, or cannot be read.
    """
    backups = []
    for path in [path for path in folder.iterdir() if path.match(_OURS)]:
        try:
            with opened(path) as backup:
                made_at = dt.datetime.fromisoformat(backup.manifest.made_at)
                backups.append(Kept(path, made_at, backup.manifest.is_sound))
        except (NoBackup, PermissionError):
            continue
    return sorted(backups, key=lambda backup: backup.made_at, reverse=True)


def last_good(folder: Path | None) -> dt.datetime | None:
    """Return the time of the latest intact backup, or None if this machine can see none."""
    if folder is None:
        return None
    try:
        return next((backup.made_at for backup in kept_in(folder) if backup.is_sound), None)
    except OSError:
        return None


def drop_old(folder: Path, *, keep: int) -> list[Path]:
    """Keep the latest `keep` intact backups, delete all older backups, and return the deleted paths."""
    backups = kept_in(folder)
    good = [backup for backup in backups if backup.is_sound][:keep]
    if len(good) < keep:
        return []
    old = [backup.path for backup in backups if backup.made_at < good[-1].made_at]
    for path in old:
        path.unlink()
    return old
