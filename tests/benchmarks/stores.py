"""Creates the benchmarks' SQLite and PostgreSQL databases, and describes their durability settings."""

from __future__ import annotations

import shutil
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import count
from pathlib import Path
from typing import Final, Protocol

from sqlalchemy import text

from saanphaen.engine import open_database, upgrade
from tests.benchmarks.throwaway_postgres import Postgres, find_binaries, throw_away_server

_SERVER_SETTINGS: Final = {"shared_buffers": "256MB", "max_wal_size": "4GB", "checkpoint_timeout": "15min"}


class NoServer(Exception):
    """Expected a PostgreSQL server that allows creating databases, but the given one does not."""


class Store(Protocol):
    """Creates and removes databases of one kind."""

    name: str
    durability: str
    shared_cache: dict[str, object]  # data that one benchmark caches for later ones

    def database(self, *, empty: bool = False) -> str:
        """Create a database and return its URL. It has the product's tables unless `empty` is set."""
        ...

    def drop(self, url: str) -> None:
        """Remove a database that this store created."""
        ...


class SqliteStore:
    """Creates SQLite databases in one folder."""

    name = "sqlite"

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._numbers = count(1)
        self._template: Path | None = None
        self.shared_cache: dict[str, object] = {}
        self.durability = _sqlite_durability(f"sqlite:///{folder / 'probe.db'}")

    def database(self, *, empty: bool = False) -> str:
        """Create a database file and return its URL."""
        path = self._folder / f"bench-{next(self._numbers)}.db"
        if not empty:
            shutil.copyfile(self._ensure_template(), path)
        return f"sqlite:///{path}"

    def drop(self, url: str) -> None:
        """Remove the database file and its WAL and shared-memory files."""
        path = Path(url.removeprefix("sqlite:///"))
        for suffix in ("", "-wal", "-shm"):
            path.with_name(path.name + suffix).unlink(missing_ok=True)

    def _ensure_template(self) -> Path:
        if self._template is None:
            path = self._folder / "template.db"
            engine = open_database(f"sqlite:///{path}")
            upgrade(engine, engine_only=False)
            engine.dispose()
            self._template = path
        return self._template


class PostgresStore:
    """Creates databases on one PostgreSQL server."""

    name = "postgresql"

    def __init__(self, server: Postgres) -> None:
        self._server = server
        self.shared_cache: dict[str, object] = {}
        self.durability = _postgres_durability(server.admin_url)

    def database(self, *, empty: bool = False) -> str:
        """Create a database and return its URL."""
        return self._server.create_empty() if empty else self._server.create()

    def drop(self, url: str) -> None:
        """Remove the database."""
        self._server.drop(url)


@contextmanager
def sqlite_store() -> Iterator[SqliteStore]:
    """Yield a store in a temporary folder, which is removed afterwards."""
    with tempfile.TemporaryDirectory(prefix="saanphaen-bench-") as folder:
        yield SqliteStore(Path(folder))


@contextmanager
def postgres_store(url: str | None) -> Iterator[PostgresStore | None]:
    """Yield a store on the given server or a temporary one, or None if PostgreSQL is not installed.

    On a given server, the store creates and removes its own databases and does not touch existing ones.
    """
    if url is not None:
        if not url.startswith(("postgresql://", "postgresql+")):
            raise NoServer("Expected the url of a PostgreSQL, postgresql://…, but it is another one.")
        with _open_postgres_store(url) as store:
            yield store
        return
    binaries = find_binaries()
    if binaries is None:
        yield None
        return
    with throw_away_server(binaries, _SERVER_SETTINGS) as temporary_url, _open_postgres_store(temporary_url) as store:
        yield store


@contextmanager
def _open_postgres_store(url: str) -> Iterator[PostgresStore]:
    from psycopg import Error

    server = Postgres(url, prefix="saanphaen_bench")
    try:
        server.prepare()
    except Error as error:
        reason = next(iter(str(error).splitlines()), "it does not say why")
        raise NoServer(f"Expected a PostgreSQL on which databases may be made, but: {reason}") from error
    try:
        yield PostgresStore(server)
    finally:
        server.close()


def _sqlite_durability(url: str) -> str:
    engine = open_database(url)
    try:
        with engine.connect() as connection:
            version = connection.scalar(text("SELECT sqlite_version()"))
            mode = connection.scalar(text("PRAGMA journal_mode"))
            synchronous = connection.scalar(text("PRAGMA synchronous"))
    finally:
        engine.dispose()
    level_names = {0: "OFF", 1: "NORMAL", 2: "FULL", 3: "EXTRA"}
    return f"SQLite {version}: journal_mode={mode}, synchronous={level_names.get(int(synchronous), synchronous)}"


def _postgres_durability(url: str) -> str:
    engine = open_database(url)
    try:
        with engine.connect() as connection:
            settings = {
                name: connection.scalar(text(f"SHOW {name}"))  # fixed names
                for name in ("server_version", "fsync", "synchronous_commit", "full_page_writes", "shared_buffers")
            }
    finally:
        engine.dispose()
    version = str(settings.pop("server_version")).split()[0]
    return f"PostgreSQL {version}: " + ", ".join(f"{name}={value}" for name, value in settings.items())
