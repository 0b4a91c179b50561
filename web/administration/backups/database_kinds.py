"""Chooses the backup implementation for a database URL."""

from __future__ import annotations

from collections.abc import Callable

from sqlalchemy.engine import URL, make_url

from saanphaen.web.administration.backups.errors import BackupRefused
from saanphaen.web.administration.backups.postgresql import PostgresqlStore
from saanphaen.web.administration.backups.sqlite import SqliteStore
from saanphaen.web.administration.backups.stores import Store


def store_at(url: str) -> Store:
    """Return the `Store` for a database URL.

    Raises:
        BackupRefused: The database is neither SQLite nor PostgreSQL.
    """
    parsed = make_url(url)
    kinds: dict[str, Callable[[URL], Store]] = {"sqlite": SqliteStore, "postgresql": PostgresqlStore}
    kind = kinds.get(parsed.get_backend_name())
    if kind is None:
        raise BackupRefused(f"Expected a url of SQLite or PostgreSQL, but got {parsed.get_backend_name()!r}.")
    return kind(parsed)
