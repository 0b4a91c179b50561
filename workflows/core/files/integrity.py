"""Whether stored bytes are still those that their hash names."""

from __future__ import annotations

import hashlib
import os
from collections.abc import Hashable
from enum import StrEnum
from functools import lru_cache
from typing import Final, cast

from workflows.core.files.errors import FileGone
from workflows.core.files.store import FileStore

_REMEMBERED: Final = 1_024
_AT_ONCE: Final = 1024 * 1024


class Damage(StrEnum):
    """What is wrong with a stored file."""

    ALTERED = "altered"
    GONE = "gone"  # or it cannot be read


def damage_of(store: FileStore, sha256: str) -> Damage | None:
    """Read a stored file to its end, and return what is wrong with it; None where it is intact."""
    try:
        with store.open(sha256) as stored:
            digest = hashlib.sha256()
            while chunk := stored.read(_AT_ONCE):
                digest.update(chunk)
    except (FileGone, OSError):
        return Damage.GONE
    return None if digest.hexdigest() == sha256 else Damage.ALTERED


def is_intact(store: FileStore, sha256: str) -> bool:
    """Tell the same, and read a file only once until it is written to: a reader of PDF asks for it in many pieces."""
    try:
        with store.open(sha256) as stored:
            state = os.fstat(stored.fileno())
        _expect_intact(
            cast("Hashable", store), sha256, (state.st_ino, state.st_size, state.st_mtime_ns, state.st_ctime_ns)
        )
    except (FileGone, OSError):
        return False
    return True


@lru_cache(maxsize=_REMEMBERED)
def _expect_intact(store: FileStore, sha256: str, _state: tuple[int, ...]) -> None:
    """Raise for a damaged file, so that only intact ones are remembered."""
    if damage := damage_of(store, sha256):
        raise FileGone(f"Expected the stored bytes {sha256}, but they are {damage}.")
