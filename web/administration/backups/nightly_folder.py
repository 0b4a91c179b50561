"""The folder of the nightly backups: what they are called, which are good, and which are no longer needed."""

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
    """Return where a backup of this moment goes."""
    return folder / f"saanphaen-{now.astimezone():%Y-%m-%d-%H%M%S}.backup"


def kept_in(folder: Path) -> list[Kept]:
    """Find the backups of a folder by their manifests, the latest first; what is none, or was cut off, is left out.

    Raises:
        OSError: The folder is not there, or cannot be read.
    """
    found = []
    for path in [path for path in folder.iterdir() if path.match(_OURS)]:
        try:
            with opened(path) as backup:
                made_at = dt.datetime.fromisoformat(backup.manifest.made_at)
                found.append(Kept(path, made_at, backup.manifest.is_sound))
        except (NoBackup, PermissionError):
            continue
    return sorted(found, key=lambda one: one.made_at, reverse=True)


def last_good(folder: Path | None) -> dt.datetime | None:
    """Return when the last good backup was made; None where none can be seen from this machine."""
    try:
        return next((one.made_at for one in kept_in(folder) if one.is_sound), None) if folder is not None else None
    except OSError:
        return None


def drop_old(folder: Path, *, keep: int) -> list[Path]:
    """Remove what is older than the last good backups that are kept, whatever their age; returns what is gone."""
    found = kept_in(folder)
    good = [one for one in found if one.is_sound][:keep]
    if len(good) < keep:
        return []
    old = [one.path for one in found if one.made_at < good[-1].made_at]
    for path in old:
        path.unlink()
    return old
