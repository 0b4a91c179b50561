"""Backs up SQLite from one snapshot with its online backup API, and restores it by renaming the file."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from datetime import UTC
from pathlib import Path

from sqlalchemy import Connection, create_engine, insert, text
from sqlalchemy.engine import URL
from sqlalchemy.exc import DatabaseError, OperationalError
from sqlalchemy.pool import NullPool

from saanphaen.engine import SystemClock, open_database, sqlite3
from saanphaen.web.administration.backups.archive import DUMPS, ProgressCallback
from saanphaen.web.administration.backups.errors import BackupRefused, NoBackup, TargetInUse
from saanphaen.web.administration.backups.file_ownership import copy_ownership
from saanphaen.web.administration.backups.manifest import AuditState, Manifest
from saanphaen.web.administration.backups.stores import (
    AddedSetting,
    Dump,
    count_rows_by_table,
    read_schema_revision,
    referenced_upload_hashes,
    verify_audit_log,
)
from saanphaen.workflows.core.models import Setting

_PAGES_AT_ONCE = 2_000
_COPYING = "Copying the database"
_LOCK_TIMEOUT = 5.0  # seconds that a writer may hold the database before it counts as in use
_JOURNALS = ("-wal", "-shm", "-journal")  # SQLite applies these files to any database with the matching name.
_LOCKED_BYTES = (512, 0x4000_0000)  # length and offset of the bytes that SQLite locks in an open database


class SqliteStore:
    """A SQLite database file."""

    name = "sqlite"

    def __init__(self, url: URL) -> None:
        if url.database in (None, "", ":memory:"):
            raise BackupRefused("Expected a database in a file or on a server, but this one lives in memory only.")
        self._path = Path(str(url.database))

    def dump(self, folder: Path, report_progress: ProgressCallback) -> Dump:
        """Copy one snapshot of the database page by page. Writers are not blocked."""
        if not self._path.is_file():
            raise BackupRefused(f"Expected a database at {self._path}, but there is none.")
        path = folder / DUMPS[self.name]
        self._copy(path, report_progress)
        with connect_to_file(path) as connection:
            _check_integrity(connection)
            revision = read_schema_revision(connection)
            if revision is None:
                raise BackupRefused(f"Expected a database of Saanphaen, but {self._path} is not one.")
            audit, findings = verify_audit_log(connection, report_progress)
            return Dump(
                path=path,
                store=self.name,
                store_version=sqlite3.sqlite_version,
                revision=revision,
                counts=count_rows_by_table(connection),
                audit=audit,
                findings=findings,
                files=referenced_upload_hashes(connection),
            )

    @contextmanager
    def target(self) -> Iterator[SqliteTarget]:
        """Open the database file as the target of a restore."""
        self._path.parent.mkdir(parents=True, exist_ok=True)
        target = SqliteTarget(self._path)
        target.ensure_unused()
        yield target

    def _copy(self, path: Path, report_progress: ProgressCallback) -> None:
        source = open_database(f"sqlite:///{self._path}")
        copy = sqlite3.connect(path)
        try:
            with source.connect() as connection, connection.begin():
                # This first read fixes the snapshot.
                connection.execute(text("SELECT count(*) FROM sqlite_master"))
                raw = connection.connection.driver_connection
                assert isinstance(raw, sqlite3.Connection)
                size = raw.execute("PRAGMA page_size").fetchone()[0]
                raw.backup(
                    copy,
                    pages=_PAGES_AT_ONCE,
                    progress=lambda _status, remaining, total: report_progress(
                        _COPYING, (total - remaining) * size, total * size
                    ),
                )
            copy.execute("PRAGMA journal_mode = DELETE")  # one file, without a journal beside it
        finally:
            copy.close()
            source.dispose()


def verify_sqlite_dump(dump: Path, report_progress: ProgressCallback) -> AuditState:
    """Verify the pages and the audit trail of a copy."""
    with connect_to_file(dump) as connection:
        _check_integrity(connection)
        return verify_audit_log(connection, report_progress)[0]


class SqliteTarget:
    """The file that is to be replaced."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self.is_empty = True
        self.is_ours = False
        if path.exists() and path.stat().st_size:
            try:
                with connect_to_file(path, timeout=_LOCK_TIMEOUT) as connection:
                    self.is_ours = read_schema_revision(connection) is not None
                    self.is_empty = not connection.execute(text("SELECT count(*) FROM sqlite_master")).scalar_one()
            except OperationalError:
                raise
            except DatabaseError:  # The file is corrupt, so a restore must be allowed to replace it.
                self.is_empty = False
                self.is_ours = True

    def ensure_unused(self) -> None:
        """Refuse a file that another process has open.

        Raises:
            TargetInUse: Another process has the file open.
        """
        if not self._path.exists():
            return
        connection = sqlite3.connect(self._path, timeout=_LOCK_TIMEOUT)
        try:
            # Leaving WAL mode needs exclusive access to the file. It also writes the log back into the database.
            if connection.execute("PRAGMA journal_mode = DELETE").fetchone()[0] != "delete":
                raise TargetInUse
        except sqlite3.OperationalError as error:
            if "locked" in str(error):
                raise TargetInUse from error
            raise
        except sqlite3.DatabaseError:
            self._ensure_closed()
        finally:
            connection.close()

    def connect(self) -> AbstractContextManager[Connection]:
        """Connect to the file without changing it."""
        return connect_to_file(self._path)

    def load(self, dump: Path, manifest: Manifest, added: AddedSetting, report_progress: ProgressCallback) -> str:
        """Verify the dump and rename it to the database's path. The old database is kept under another name."""
        with connect_to_file(dump) as connection:
            if (
                count_rows_by_table(connection) != dict(manifest.counts)
                or verify_audit_log(connection, report_progress)[0].heads != manifest.audit.heads
            ):
                raise NoBackup("Expected the rows that the manifest counts, but the dump holds others.")
        with connect_to_file(dump) as connection, connection.begin():
            connection.execute(insert(Setting).values(name=added.name, value=added.value))
        self.ensure_unused()
        stamp = SystemClock().now().astimezone(UTC).strftime("%Y%m%dT%H%M%S.%fZ")
        old = self._path.with_name(f"{self._path.name}.before-restore-{stamp}")
        is_kept = self._path.exists() and not self.is_empty
        if is_kept:
            os.link(self._path, old)  # A hard link ensures that the path never lacks a database.
        for journal in _JOURNALS:  # A corrupt or deleted database can leave its journals behind.
            journal_path = Path(f"{self._path}{journal}")
            if journal_path.exists():
                journal_path.replace(f"{old}{journal}")
        dump.chmod(0o600)
        copy_ownership(dump, like=self._path if is_kept else self._path.parent)
        dump.replace(self._path)
        return f"The database that was there is kept as {old} for at most 30 days." if is_kept else ""

    def _ensure_closed(self) -> None:
        """Refuse a corrupt file that another process has open.

        SQLite reports only the corruption, so test its locks.
        """
        import fcntl

        with self._path.open("r+b") as file:
            try:
                fcntl.lockf(file, fcntl.LOCK_EX | fcntl.LOCK_NB, *_LOCKED_BYTES)
            except OSError as error:
                raise TargetInUse from error


@contextmanager
def connect_to_file(path: Path, *, timeout: float = 0.0) -> Iterator[Connection]:
    """Connect to a database file without changing its journal mode."""
    engine = create_engine(f"sqlite:///{path}", poolclass=NullPool, module=sqlite3, connect_args={"timeout": timeout})
    try:
        with engine.connect() as connection:
            yield connection
    finally:
        engine.dispose()


def _check_integrity(connection: Connection) -> None:
    result = connection.execute(text("PRAGMA integrity_check(1)")).scalar_one()
    if result != "ok":
        raise NoBackup(f"Expected an intact database, but SQLite reports: {result}")
