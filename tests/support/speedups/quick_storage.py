"""Keeps the tests' files and databases in memory if there is enough space.

Data written by a killed process survives. Only a power cut would lose it.
"""

from __future__ import annotations

import os
import shutil
import tempfile
from collections.abc import Callable, Hashable
from pathlib import Path
from typing import Final, LiteralString

import psycopg
from sqlalchemy import make_url
from typing_extensions import override

from tests.benchmarks.throwaway_postgres import Postgres

_IN_MEMORY: Final = Path("/dev/shm")
_ROOM: Final = 4 * 2**30  # bytes free; several runs at once have filled 1.7 GB
UNSYNCED: Final = {"fsync": "off", "full_page_writes": "off", "max_wal_size": "256MB"}


def keep_temporary_files_in_memory() -> None:
    """Let this process and its children write temporary files to memory; `TMPDIR` overrules it."""
    if "TMPDIR" in os.environ or not os.access(_IN_MEMORY, os.W_OK) or shutil.disk_usage(_IN_MEMORY).free < _ROOM:
        return
    os.environ["TMPDIR"] = tempfile.tempdir = str(_IN_MEMORY)


class SingleConnectionPostgres(Postgres):
    """Makes and drops all databases over one connection: each new one costs the server a process."""

    def __init__(self, admin_url: str) -> None:
        super().__init__(admin_url)
        plain = make_url(admin_url).set(drivername="postgresql").render_as_string(hide_password=False)
        self._line = psycopg.connect(plain, autocommit=True)
        self._newest: tuple[str, object] | None = None  # a database, and the server's state when it was made
        self._filled: dict[Hashable, str] = {}

    @override
    def create(self) -> str:
        url = super().create()
        self._newest = url, self._state(url)
        return url

    def is_untouched(self, url: str) -> bool:
        """Return whether this is the newest database, and is neither open nor changed."""
        return self._newest is not None and self._newest[0] == url and self._newest[1] == self._state(url)

    def fill_once(self, url: str, name: Hashable, fill: Callable[[], None]) -> None:
        """Fill an untouched database and keep a copy; the next one is exchanged for a copy of that."""
        database = make_url(url).database
        self._newest = None
        if name in self._filled:
            self._execute_statement(f'DROP DATABASE "{database}"')
            self._execute_statement(f'CREATE DATABASE "{database}" TEMPLATE "{self._filled[name]}" STRATEGY file_copy')
            return
        fill()
        self._filled[name] = str(make_url(self._create(str(database))).database)

    def _state(self, url: str) -> object:
        query = "SELECT pg_current_snapshot()::text, count(*) FROM pg_stat_activity WHERE datname = %s"
        return self._line.execute(query, [make_url(url).database]).fetchone()

    @override
    def close(self) -> None:
        with self._line:
            super().close()

    @override
    def _execute_statement(self, statement: LiteralString) -> None:
        self._line.execute(statement, prepare=False)
