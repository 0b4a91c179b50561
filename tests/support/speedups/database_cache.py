"""Caches prepared databases and folders, so that later tests get a copy."""

from __future__ import annotations

import fcntl
import os
import shutil
import tempfile
import threading
from collections.abc import Callable, Hashable
from contextlib import closing
from pathlib import Path
from typing import Any

from sqlalchemy import Engine

from saanphaen.engine import sqlite3
from saanphaen.engine.store import schema
from tests.support.speedups.quick_storage import SingleConnectionPostgres

servers: list[SingleConnectionPostgres] = []
_filled: dict[tuple[Hashable, bytes], bytes] = {}
_tables: list[sqlite3.Connection] = []
_migrate = schema._migrate


def fill_once(url: str, name: Hashable, fill: Callable[[], None]) -> None:
    """Fill a closed database, or restore the cached result.

    `name` must identify everything that `fill` depends on, and `fill` must close its connections.
    """
    for server in servers:
        if server.is_untouched(url):
            server.fill_once(url, name, fill)
            return
    file = Path(url.removeprefix("sqlite:///"))
    if not file.is_file() or file.with_name(f"{file.name}-wal").exists():
        fill()
        return
    before = name, file.read_bytes()
    if before in _filled:
        file.write_bytes(_filled[before])
        return
    fill()
    assert not file.with_name(f"{file.name}-wal").exists(), "it is still open"
    _filled[before] = file.read_bytes()


def folder_of_run(tmp_path_factory) -> Path:
    """Return the temporary folder that all workers of this run share."""
    own = tmp_path_factory.getbasetemp()
    return own.parent if "PYTEST_XDIST_WORKER" in os.environ else own


def copy_cached_folder(shared: Path, make: Callable[[Path], None], *, to: Path) -> None:
    """Copy a shared folder that the first worker builds. If that fails, the next worker tries again."""
    with shared.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not shared.exists():
            begun = Path(tempfile.mkdtemp(dir=shared.parent))
            make(begun)
            begun.rename(shared)
    shutil.copytree(shared, to, dirs_exist_ok=True)


def _migrate_once(engine: Engine, revision: str, *, up: bool) -> None:
    """Migrate the first empty SQLite file, and copy its schema to later ones.

    Other threads, and engines with a statement listener, run the real migration.
    """
    is_alone = threading.current_thread() is threading.main_thread() and not engine.dispatch.before_cursor_execute
    if not (is_alone and up and revision == "head" and engine.dialect.name == "sqlite" and schema.is_empty(engine)):
        _migrate(engine, revision, up=up)
        return
    if not _tables:
        _migrate(engine, revision, up=up)
    with closing(engine.raw_connection()) as pooled:
        driver: Any = pooled.driver_connection
        if _tables:
            _tables[0].backup(driver)
        else:
            _tables.append(sqlite3.connect(":memory:"))
            driver.backup(_tables[0])


def migrate_empty_files_once() -> None:
    """Do for files what the product does for databases in memory; processes that tests start migrate as ever."""
    schema._migrate = _migrate_once
