"""Tells a full disk as one, whoever comes upon it first: Python, SQLite or SQLAlchemy."""

from __future__ import annotations

import errno
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

from sqlalchemy.exc import DBAPIError

from engine import sqlite3
from web.administration.backups.errors import DiskFull

_FULL: Final = frozenset({errno.ENOSPC, errno.EDQUOT})


@contextmanager
def needing_room(words: str) -> Iterator[None]:
    """Refuse in these words when a disk is full.

    Raises:
        DiskFull: It is.
    """
    try:
        yield
    except (OSError, sqlite3.Error, DBAPIError) as error:
        if getattr(error, "errno", None) in _FULL or "disk is full" in str(error):
            raise DiskFull(words) from error
        raise
