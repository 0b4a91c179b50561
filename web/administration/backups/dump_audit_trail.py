"""Copies the audit log from a PostgreSQL dump into a SQLite file, in which it can be verified."""

from __future__ import annotations

import datetime as dt
import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from io import TextIOWrapper
from itertools import islice
from pathlib import Path
from typing import Final

from sqlalchemy import Connection, create_engine
from sqlalchemy.pool import NullPool

from saanphaen.engine import sqlite3
from saanphaen.web.administration.backups.errors import NoBackup

_TABLES: Final = {
    "bpm_process_instance": ("id", "history_count", "history_head"),
    "bpm_history": ("instance_id", "seq", "at", "actor", "capacity", "kind", "element_id", "details", "hash"),
    "bpm_removal": ("instance_id", "seq", "at", "actor", "capacity", "head", "fingerprints", "hash"),
}
_CREATE_TABLES: Final = (
    "CREATE TABLE bpm_process_instance (id INTEGER PRIMARY KEY, history_count, history_head)",
    """CREATE TABLE bpm_history (instance_id INTEGER, seq INTEGER, at TEXT, actor, capacity, kind, element_id, details,
    hash, PRIMARY KEY (instance_id, seq)) WITHOUT ROWID""",
    """CREATE TABLE bpm_removal (instance_id INTEGER PRIMARY KEY, seq INTEGER, at TEXT, actor, capacity, head,
    fingerprints, hash)""",
)
_INTEGER_COLUMNS: Final = frozenset({"id", "history_count", "instance_id", "seq"})
_BINARY_COLUMNS: Final = frozenset({"history_head", "hash", "head", "fingerprints"})
_COPY: Final = re.compile(r"COPY (?:\w+\.)?(\w+) \((.+)\) FROM stdin;\n\Z")
_ESCAPE: Final = re.compile(r"\\(.)")
_ESCAPES: Final = {"b": "\b", "f": "\f", "n": "\n", "r": "\r", "t": "\t", "v": "\v"}
_BATCH_SIZE: Final = 10_000


@contextmanager
def as_sqlite(pg_restore: str, dump: Path, folder: Path) -> Iterator[Connection]:
    """Yield a connection to a temporary SQLite copy of a dump's audit log. The copy is stored in `folder`.

    Raises:
        NoBackup: pg_restore cannot read the dump.
    """
    path = folder / "chains.sqlite"
    path.unlink(missing_ok=True)
    try:
        _copy_audit_tables(path, pg_restore, dump)
        engine = create_engine(f"sqlite:///{path}", poolclass=NullPool, module=sqlite3)
        try:
            with engine.connect() as connection:
                yield connection
        finally:
            engine.dispose()
    finally:
        path.unlink(missing_ok=True)


def _copy_audit_tables(path: Path, pg_restore: str, dump: Path) -> None:
    table_options = [f"--table={table}" for table in _TABLES]
    target = sqlite3.connect(path, isolation_level=None)
    process = subprocess.Popen(  # noqa: S603 - a program of PostgreSQL, found on the path
        [pg_restore, "--data-only", "--no-owner", *table_options, "--file=-", str(dump)],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
    )
    try:
        for statement in ("PRAGMA synchronous = OFF", "PRAGMA journal_mode = OFF", *_CREATE_TABLES, "BEGIN"):
            target.execute(statement)
        assert process.stdout is not None
        with TextIOWrapper(process.stdout, encoding="utf-8", newline="\n") as lines:
            for line in lines:
                copy_match = _COPY.match(line)
                if copy_match and copy_match[1] in _TABLES:
                    _load_table(
                        target, copy_match[1], [name.strip().strip('"') for name in copy_match[2].split(",")], lines
                    )
        target.execute("COMMIT")
        error_output = process.stderr.read().decode("utf-8", "replace") if process.stderr is not None else ""
        if process.wait():
            raise NoBackup(
                f"Expected a dump of PostgreSQL, but: {' '.join(error_output.split()) or 'it cannot be read.'}"
            )
    except (sqlite3.Error, ValueError, UnicodeError, OverflowError) as error:
        if "disk is full" in str(error):
            raise  # The dump is not at fault.
        raise NoBackup("Expected the audit trail in the dump, but it cannot be read.") from error
    finally:
        if process.poll() is None:
            process.kill()
            process.wait()
        if process.stderr is not None:
            process.stderr.close()
        target.close()


def _load_table(target: sqlite3.Connection, table: str, columns: list[str], lines: Iterator[str]) -> None:
    """Insert the rows of one COPY block, consuming `lines` up to the block's end marker."""
    needed = _TABLES[table]
    positions = [(columns.index(name), name) for name in needed]
    insert = f"INSERT INTO {table} ({', '.join(needed)}) VALUES ({', '.join('?' for _ in needed)})"  # noqa: S608 (ours)

    def parse_rows() -> Iterator[list[object]]:
        for line in lines:
            if line == "\\.\n":
                return
            fields = line[:-1].split("\t")
            yield [_parse_field(name, fields[position]) for position, name in positions]

    parsed_rows = parse_rows()
    while batch := list(islice(parsed_rows, _BATCH_SIZE)):
        target.executemany(insert, batch)


def _parse_field(name: str, field: str) -> object:
    """Convert a field in PostgreSQL's COPY text format to the value that SQLite stores."""
    if field == "\\N":
        return None
    if name in _INTEGER_COLUMNS:
        return int(field)
    if name in _BINARY_COLUMNS:
        return bytes.fromhex(field.removeprefix("\\\\x"))
    if name == "at":
        moment = dt.datetime.fromisoformat(field).astimezone(dt.UTC).replace(tzinfo=None)
        return moment.isoformat(" ", "microseconds")
    return _ESCAPE.sub(_unescaped, field) if "\\" in field else field


def _unescaped(match: re.Match[str]) -> str:
    return _ESCAPES.get(match[1], match[1])
