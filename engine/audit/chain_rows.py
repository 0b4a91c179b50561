"""Reads the raw rows of all audit chains from one database snapshot, to verify or export them.

An audit chain consists of the audit entries of one process instance, each hashed together with the previous one. Its
head is the last hash, which is also stored in the instance's row.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any, BinaryIO, Final

import orjson
from sqlalchemy import BigInteger, Connection, bindparam, inspect, text

from saanphaen.engine.audit.removals import FINGERPRINT_BYTES, Removal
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
_TIMESTAMPS: Final = {"sqlite": _SQLITE_TIMESTAMP, "postgresql": _POSTGRESQL_TIMESTAMP.replace(":", "\\:")}
_ENTRIES: Final = "SELECT instance_id, seq, {at}, actor, capacity, kind, element_id, details, hash FROM bpm_history"
_SELECT_ENTRIES: Final = f"{_ENTRIES} ORDER BY instance_id, seq"
_SELECT_ENTRIES_OF: Final = f"{_ENTRIES} WHERE instance_id IN :instances ORDER BY instance_id, seq"
_SELECT_REMOVALS: Final = (
    "SELECT instance_id, seq, {at}, actor, capacity, head, fingerprints, hash FROM bpm_removal ORDER BY instance_id"
)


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
            _stream(connection, _SELECT_ENTRIES),
            on_finding=found,
            removals=_read_removals(connection),
            anchored=anchored,
            total=total,
            progress=progress,
        )


def write_history(connection: Connection, file: BinaryIO, progress: Progress | None = None) -> int:
    """Export all audit entries from one consistent snapshot, and return their number.

    Each line of the file has an entry's hash, a space and the JSON that was hashed. The removal records of purged
    instances follow the other entries.

    Args:
        connection: A connection whose transaction has not read anything yet.
        file: A file that is open for writing bytes.
        progress: Called periodically with the number of written entries and the total.
    """
    if connection.dialect.name == "postgresql":
        connection.execute(text("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY"))
    total = connection.execute(_COUNT_ENTRIES).scalar_one()
    written_count = 0
    for row in _stream(connection, _SELECT_ENTRIES):
        # Column 8 is the stored hash of the eight columns before it.
        file.write(row[8].hex().encode() + b" " + orjson.dumps(row[:8]) + b"\n")
        written_count += 1
        if progress is not None and written_count % _BATCH_SIZE == 0:
            progress(written_count, total)
    for removal in _read_removals(connection):
        file.write(removal.hash.hex().encode() + b" " + removal.hashed_json() + b"\n")
        written_count += 1
    return written_count


def read_fingerprints(connection: Connection, heads: Sequence[StoredChainHead]) -> dict[int, bytes]:
    """Verify some chains, and return the `fingerprints` for the removal record of each intact one, by instance ID.

    `heads` must be sorted by instance ID.
    """
    fingerprints = {head.instance_id: bytearray() for head in heads}

    def read_entries() -> Iterator[AuditEntryRow]:
        for row in _stream(connection, _SELECT_ENTRIES_OF, instances=list(fingerprints)):
            if isinstance(row[8], bytes):  # A forged hash of another type fails the verification.
                fingerprints[row[0]] += row[8][:FINGERPRINT_BYTES]
            yield row

    findings: list[AuditFinding] = []
    with _tolerate_invalid_utf8(connection):
        verify_chains(heads, read_entries(), on_finding=findings.append)
    damaged_ids = {int(finding.instance_id) for finding in findings}
    return {
        instance_id: bytes(starts[:-FINGERPRINT_BYTES])  # The record has the last hash in full.
        for instance_id, starts in fingerprints.items()
        if starts and instance_id not in damaged_ids
    }


def _read_heads(connection: Connection) -> Iterator[StoredChainHead]:
    for row in connection.execute(_SELECT_HEADS, execution_options={"yield_per": _BATCH_SIZE}):
        yield StoredChainHead(*row)


def _read_removals(connection: Connection) -> Iterator[Removal]:
    if inspect(connection).has_table("bpm_removal"):  # The backups of earlier releases have no such table.
        yield from map(Removal._make, _stream(connection, _SELECT_REMOVALS))


def _stream(connection: Connection, query: str, **lists: list[int]) -> Iterator[AuditEntryRow]:
    """Yield the rows of a query in which `{at}` stands for the timestamp as it is hashed."""
    parameters = (bindparam(name, values, type_=BigInteger(), expanding=True) for name, values in lists.items())
    statement = text(query.format(at=_TIMESTAMPS[connection.dialect.name])).bindparams(*parameters).columns()
    for rows in connection.execute(statement, execution_options={"yield_per": _BATCH_SIZE}).partitions():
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
