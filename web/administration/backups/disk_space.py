"""Reports a full disk as `DiskFull`, whether the error comes from Python, SQLite or SQLAlchemy."""

from __future__ import annotations

import errno
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

from sqlalchemy.exc import DBAPIError

from saanphaen.engine import sqlite3
from saanphaen.web.administration.backups.errors import DiskFull

SERVER_DISK_FULL: Final = (
    "Expected room on the disk of the PostgreSQL server, but it is full. Nothing was changed. Free some space there and"
    " repeat the command."
)
_FULL: Final = frozenset({errno.ENOSPC, errno.EDQUOT})


@contextmanager
def refuse_if_disk_full(message: str) -> Iterator[None]:
    """Convert errors that a full disk causes to `DiskFull` with the given message.

    Raises:
        DiskFull: The disk is full, or its quota is used up.
    """
    try:
        yield
    except (OSError, sqlite3.Error, DBAPIError) as error:
        if getattr(error, "errno", None) in _FULL or "disk is full" in str(error):
            raise DiskFull(message) from error
        raise
