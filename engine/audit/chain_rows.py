"""Reads the raw rows of all audit chains from one database snapshot, to verify or export them.

An audit chain consists of the audit entries of one process instance, each hashed together with the previous one. Its
head is the last hash, which is also stored in the instance's row.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, BinaryIO, Final

import orjson
from sqlalchemy import Connection, text

from saanphaen.engine.audit.verification import AuditEntryRow, Marks, Progress, Seen, StoredChainHead, verify_chains
from saanphaen.engine.store.sqlite import sqlite3
from saanphaen.engine.views import AuditFinding

_BATCH_SIZE: Final = 2_000
_COUNT_INSTANCES: Final = text("SELECT count(*) FROM bpm_process_instance")
_COUNT_ENTRIES: Final = text("SELECT count(*) FROM bpm_history")
_SELECT_HEADS: Final = text("SELECT id, history_count, history_head FROM bpm_process_instance ORDER BY id")
# These expressions format the timestamp as it is hashed. In SQLite, a value in a format that the engine does not write
# becomes NULL, which matches no hash.
_SQLITE_TIMESTAMP: Final = (
    "CASE WHEN typeof(at) = 'text' AND length(CAST(at AS BLOB)) = 26 AND substr(at, 11, 1) = ' '"
    " THEN substr(at, 1, 10) || 'T' || substr(at, 12) || '+00:00' END"
)
_POSTGRESQL_TIMESTAMP: Final = """to_char(at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"+00:00"')"""
_SELECT_ENTRIES: Final = {
    dialect: text(
        f"SELECT instance_id, seq, {moment}, actor, capacity, kind, element_id, details, hash"  # noqa: S608 (constants)
        " FROM bpm_history ORDER BY instance_id, seq"
    ).columns()
    for dialect, moment in (("sqlite", _SQLITE_TIMESTAMP), ("postgresql", _POSTGRESQL_TIMESTAMP.replace(":", "\\:")))
}


def verify_chains_of(
    connection: Connection,
    *,
    found: Callable[[AuditFinding], None],
    anchored: Marks | None = None,
    progress: Progress | None = None,
) -> Seen:
    """Verify all audit chains in one consistent snapshot of a database, and return the totals.

    This works at every schema revision and while other transactions write.

    Args:
        connection: A connection whose transaction has not read anything yet.
        found: Called with a finding for each chain that fails verification.
        anchored: The value of `AnchorSeries.anchored`, to compare the chains with anchors.
        progress: Called periodically with the number of verified chains and the total.
    """
    if connection.dialect.name == "postgresql":
        connection.execute(text("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY"))
    total = connection.execute(_COUNT_INSTANCES).scalar_one()
    with _tolerate_invalid_utf8(connection):
        return verify_chains(
            _read_heads(connection),
            _read_entries(connection),
            on_finding=found,
            anchored=anchored,
            total=total,
            progress=progress,
        )


def write_history(connection: Connection, file: BinaryIO, progress: Progress | None = None) -> int:
    """Export all audit entries from one consistent snapshot, and return their number.

    Each line of the file has an entry's hash, a space and the JSON that was hashed.

    Args:
        connection: A connection whose transaction has not read anything yet.
        file: A file that is open for writing bytes.
        progress: Called periodically with the number of written entries and the total.
    """
    if connection.dialect.name == "postgresql":
        connection.execute(text("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY"))
    total = connection.execute(_COUNT_ENTRIES).scalar_one()
    written_count = 0
    for row in _read_entries(connection):
        # Column 8 is the stored hash of the eight columns before it.
        file.write(row[8].hex().encode() + b" " + orjson.dumps(row[:8]) + b"\n")
        written_count += 1
        if progress is not None and written_count % _BATCH_SIZE == 0:
            progress(written_count, total)
    return written_count


def _read_heads(connection: Connection) -> Iterator[StoredChainHead]:
    for row in connection.execution_options(yield_per=_BATCH_SIZE).execute(_SELECT_HEADS):
        yield StoredChainHead(*row)


def _read_entries(connection: Connection) -> Iterator[AuditEntryRow]:
    result = connection.execution_options(yield_per=_BATCH_SIZE).execute(_SELECT_ENTRIES[connection.dialect.name])
    for rows in result.partitions():
        yield from rows


@contextmanager
def _tolerate_invalid_utf8(connection: Connection) -> Iterator[None]:
    """Let SQLite return text that is not valid UTF-8, so that such a forged entry is reported as altered."""
    dbapi_connection: Any = connection.connection.dbapi_connection
    if not isinstance(dbapi_connection, sqlite3.Connection):
        yield
        return
    dbapi_connection.text_factory = _decode
    try:
        yield
    finally:
        dbapi_connection.text_factory = str


def _decode(content: bytes) -> str:
    return content.decode("utf-8", "surrogateescape")
