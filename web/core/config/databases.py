"""Interprets database URLs, and checks whether a database contains an installation."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Final

from sqlalchemy import Connection, inspect, make_url, text

from saanphaen.engine import DatabaseUnavailable, current_revision, open_database, sqlite3
from saanphaen.web.core.config.system_user import can_access, effective_user_name

_SECRETS: Final = ("password", "sslpassword")  # libpq also accepts these as query parameters


def create_sqlite_folder(database_url: str) -> None:
    """Create the folder for a SQLite file, because SQLite creates only the file."""
    path = sqlite_file(database_url)
    if path is not None:
        path.parent.mkdir(parents=True, exist_ok=True)


def url_without_pooler(database_url: str, server: str) -> str:
    """Return a URL that connects directly to `server` (`HOST:PORT`) instead of to a connection pooler.

    The URL is unchanged if it does not use a pooler or if `server` is empty.
    """
    url = make_url(database_url)
    if not server or "pooler" not in url.query:
        return database_url
    host, _, port = server.rpartition(":")
    direct = url.set(host=host.strip("[]"), port=int(port)).difference_update_query(["pooler"])
    return direct.render_as_string(hide_password=False)


def sqlite_file(database_url: str) -> Path | None:
    """Return the file of a SQLite database, None for one in memory or on a server."""
    url = make_url(database_url)
    return Path(str(url.database)) if url.get_backend_name() == "sqlite" and is_persistent(database_url) else None


def is_persistent(database_url: str) -> bool:
    """Return whether a database outlives its process."""
    url = make_url(database_url)
    return url.get_backend_name() != "sqlite" or url.database not in (None, "", ":memory:")


def describe_database(database_url: str) -> str:
    """Return a database's name for display, which is its file path or its URL without passwords."""
    path = sqlite_file(database_url)
    if path is not None:
        return str(path.absolute())
    return make_url(database_url).difference_update_query(_SECRETS).render_as_string(hide_password=True)


def read_schema_revision(database_url: str, *, timeout: float | None = None) -> str | None:
    """Return the schema revision, or None for a missing or empty database. Nothing is created or changed.

    `timeout` limits the number of seconds that a server may take for each response.

    Raises:
        DatabaseUnavailable: This account may not use the file.
    """
    path = sqlite_file(database_url)
    if path is not None:
        with _inspect_sqlite_file(path) as connection:
            if connection is None or "alembic_version" not in _tables(connection):
                return None
            row = connection.execute("SELECT version_num FROM alembic_version").fetchone()
            return None if row is None else str(row[0])
    if not is_persistent(database_url):
        return None
    database = open_database(database_url, patience=timeout)
    try:
        return current_revision(database)
    finally:
        database.dispose()


def is_read_only(connection: Connection) -> bool:
    """Return whether a server rejects all writes, because it is a standby or is configured as read-only."""
    if connection.dialect.name != "postgresql":
        return False
    return bool(connection.scalar(text("SELECT current_setting('transaction_read_only') = 'on'")))


def read_server_encoding(database_url: str) -> str | None:
    """Return the encoding of a PostgreSQL database, or None for SQLite."""
    url = make_url(database_url)
    if url.get_backend_name() != "postgresql":
        return None
    database = open_database(url.update_query_dict({"client_encoding": "UTF8"}))
    try:
        with database.connect() as connection:
            return str(connection.scalar(text("SHOW server_encoding")))
    finally:
        database.dispose()


def read_table_names(database_url: str) -> set[str]:
    """Return the names of all tables, including those of other programs. Nothing is created or changed.

    Raises:
        DatabaseUnavailable: This account may not use the file.
    """
    path = sqlite_file(database_url)
    if path is not None:
        with _inspect_sqlite_file(path) as connection:
            return set() if connection is None else _tables(connection)
    database = open_database(database_url)
    try:
        return set(inspect(database).get_table_names())
    finally:
        database.dispose()


@contextmanager
def _inspect_sqlite_file(path: Path) -> Iterator[sqlite3.Connection | None]:
    """Open a SQLite file directly, because `open_database` would change it. Yield None if empty or missing."""
    try:
        is_empty = path.stat().st_size == 0
    except (FileNotFoundError, NotADirectoryError):
        is_empty = True
    except PermissionError as error:
        raise _permission_error(path) from error
    if is_empty:
        yield None
        return
    # SQLite keeps its journal beside the file.
    if not can_access(path, os.R_OK | os.W_OK) or not can_access(path.absolute().parent, os.W_OK | os.X_OK):
        raise _permission_error(path)
    with closing(sqlite3.connect(path)) as connection:
        yield connection


def _tables(connection: sqlite3.Connection) -> set[str]:
    return {str(name) for (name,) in connection.execute("SELECT name FROM sqlite_master WHERE type = 'table'")}


def ensure_installed(database_url: str) -> None:
    """Reject a database without an installation. Its URL is wrong, and checks on it would pass trivially.

    Raises:
        DatabaseUnavailable: The database has no installation, or this account may not use its file.
    """
    if read_schema_revision(database_url) is None:
        raise DatabaseUnavailable(
            f"Expected the database of an installation, but {describe_database(database_url)} holds none:"
            " `saanphaen init` makes one; where there is one, name it by --settings FILE or SAANPHAEN_DATABASE_URL.",
            reason="empty",
        )


def _permission_error(path: Path) -> DatabaseUnavailable:
    remedy = "run the command as root, or as the account of the service (`sudo -u saanphaen saanphaen …`)"
    if os.getuid() == 0:  # root is already using the service account's permissions
        remedy = f"chown -R {effective_user_name()}: {path.absolute().parent}"
    return DatabaseUnavailable(
        f"Expected to read and write the database {path} and its folder, but the account {effective_user_name()}"
        " may not:"
        f" {remedy}.",
        reason="not_allowed",
    )
