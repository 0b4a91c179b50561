"""Checks that stored files still match their hashes."""

from __future__ import annotations

import hashlib
import os
from collections.abc import Hashable
from enum import StrEnum
from functools import lru_cache
from typing import Final, cast

from saanphaen.workflows.core.files.errors import FileGone
from saanphaen.workflows.core.files.store import FileStore

_CACHE_SIZE: Final = 1_024
_READ_BYTES: Final = 1024 * 1024


class Damage(StrEnum):
    """The ways in which a stored file can be damaged."""

    ALTERED = "altered"
    GONE = "gone"  # missing or unreadable


def find_damage(store: FileStore, sha256: str) -> Damage | None:
    """Hash a stored file, and return the kind of damage, or None if the file is intact."""
    try:
        with store.open(sha256) as stored:
            digest = hashlib.sha256()
            while chunk := stored.read(_READ_BYTES):
                digest.update(chunk)
    except (FileGone, OSError):
        return Damage.GONE
    return None if digest.hexdigest() == sha256 else Damage.ALTERED


def is_intact(store: FileStore, sha256: str) -> bool:
    """Return whether a stored file is intact.

    A positive result is cached until the file changes, because a PDF viewer requests one file in many ranges.
    """
    try:
        with store.open(sha256) as stored:
            state = os.fstat(stored.fileno())
        _expect_intact(
            cast("Hashable", store), sha256, (state.st_ino, state.st_size, state.st_mtime_ns, state.st_ctime_ns)
        )
    except (FileGone, OSError):
        return False
    return True


@lru_cache(maxsize=_CACHE_SIZE)
def _expect_intact(store: FileStore, sha256: str, _state: tuple[int, ...]) -> None:
    """Raise `FileGone` for a damaged file, so that only intact files are cached.

    `_state` is only part of the cache key. It makes a changed file miss the cache.
    """
    if damage := find_damage(store, sha256):
        raise FileGone(f"Expected the stored bytes {sha256}, but they are {damage}.")
