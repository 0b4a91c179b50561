"""Starts a temporary PostgreSQL server, and creates databases on it cheaply from a template."""

from __future__ import annotations

import os
import re
import shutil
import socket
import subprocess
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from itertools import count
from pathlib import Path
from typing import TYPE_CHECKING, Final

from sqlalchemy import make_url

from saanphaen.engine import open_database, upgrade

if TYPE_CHECKING:
    from typing import LiteralString

_BINARY_FOLDERS: Final = (
    "/usr/lib/postgresql/*/bin",
    "/usr/local/pgsql/bin",
    "/usr/pgsql-*/bin",
    "/opt/homebrew/opt/postgresql*/bin",
)
_database_numbers = count()


class Postgres:
    """Creates and removes databases on a running server, without touching those that already exist."""

    def __init__(self, admin_url: str, *, prefix: str = "test") -> None:
        self.admin_url = admin_url
        self._prefix = f"{prefix}_{os.getpid()}"
        self._template = f"{self._prefix}_template"
        self._created_databases: list[str] = []

    def prepare(self) -> str:
        """Create the template database, which has all tables, and return its URL."""
        self._execute_statement(f'CREATE DATABASE "{self._template}"')
        engine = open_database(self.url(self._template))
        upgrade(engine, engine_only=False)
        engine.dispose()
        return self.url(self._template)

    def create(self) -> str:
        """Create a database with all tables and return its URL. Call `prepare` first."""
        return self._create(self._template)

    def create_empty(self) -> str:
        """Create a database without tables and return its URL."""
        return self._create("template0")

    def copy(self, url: str) -> str:
        """Copy a database to which nobody is connected, and return the url of the copy."""
        return self._create(str(make_url(url).database))

    def drop(self, url: str) -> None:
        """Remove a database, even if it has open connections."""
        name = make_url(url).database
        self._execute_statement(f'DROP DATABASE IF EXISTS "{name}" WITH (FORCE)')
        self._created_databases.remove(str(name))

    def close(self) -> None:
        """Remove the template and every database that this object created."""
        for name in [*self._created_databases, self._template]:
            self._execute_statement(f'DROP DATABASE IF EXISTS "{name}" WITH (FORCE)')
        self._created_databases.clear()

    def url(self, database: str) -> str:
        """Return the url of a database on this server."""
        return make_url(self.admin_url).set(database=database).render_as_string(hide_password=False)

    def _create(self, template: str) -> str:
        name = f"{self._prefix}_{next(_database_numbers)}"
        self._execute_statement(f'CREATE DATABASE "{name}" TEMPLATE "{template}" STRATEGY file_copy')
        self._created_databases.append(name)
        return self.url(name)

    def _execute_statement(self, statement: LiteralString) -> None:
        import psycopg

        url = make_url(self.admin_url).set(drivername="postgresql").render_as_string(hide_password=False)
        with psycopg.connect(url, autocommit=True) as connection:
            connection.execute(statement)


def find_binaries() -> Path | None:
    """Return the folder with the newest PostgreSQL binaries on this machine, if there is one."""
    folders = [
        path
        for pattern in _BINARY_FOLDERS
        for path in Path("/").glob(pattern.lstrip("/"))
        if (path / "initdb").exists()
    ]
    if on_path := shutil.which("initdb"):
        folders.append(Path(on_path).resolve().parent)
    return max(folders, key=_version_of, default=None)


def _version_of(binaries: Path) -> list[int]:
    """Return the version in a path such as `postgresql/9.6/bin`. A path without one sorts first."""
    return [int(number) for number in re.findall("[0-9]+", binaries.parent.name)]


@contextmanager
def throw_away_server(binaries: Path, settings: Mapping[str, str] | None = None) -> Iterator[str]:
    """Start a temporary server and yield the URL of its `postgres` database.

    Commits are durable unless `settings` turns that off.
    """
    home = Path(tempfile.mkdtemp(prefix="saanphaen-pg-"))
    data = home / "data"
    as_owner: list[str] = []
    if os.geteuid() == 0:  # the server refuses to run as root
        shutil.chown(home, "postgres", "postgres")
        as_owner = ["runuser", "-u", "postgres", "--"]
    port = _free_port()

    def run(*command: str) -> None:
        subprocess.run(
            [*as_owner, *command], check=True, capture_output=True, cwd=home, env={**os.environ, "LC_ALL": "C.UTF-8"}
        )

    server_settings = {
        "listen_addresses": "127.0.0.1",
        "port": str(port),
        "unix_socket_directories": str(home),
        "max_connections": "200",
        "shared_buffers": "64MB",
        **(settings or {}),
    }
    options = " ".join(f"-c {name}={value}" for name, value in server_settings.items())
    control = [str(binaries / "pg_ctl"), "-D", str(data), "-w", "-l", str(home / "log")]
    try:
        run(
            str(binaries / "initdb"),
            "-D",
            str(data),
            "-U",
            "postgres",
            "-A",
            "trust",
            "-E",
            "UTF8",
            "--no-instructions",
        )
        run(*control, "-o", options, "start")
        try:
            yield f"postgresql+psycopg://postgres@127.0.0.1:{port}/postgres"
        finally:
            run(*control, "-m", "immediate", "stop")
    finally:
        shutil.rmtree(home, ignore_errors=True)


def _free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return int(probe.getsockname()[1])
