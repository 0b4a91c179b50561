"""Translates database errors into the engine's exceptions."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

from sqlalchemy import Index, PrimaryKeyConstraint, UniqueConstraint
from sqlalchemy.exc import DBAPIError, IntegrityError, InterfaceError, OperationalError
from sqlalchemy.exc import TimeoutError as PoolTimeout

from saanphaen.engine.errors import ConcurrentUpdate, DatabaseUnavailable, EngineError, LimitExceeded
from saanphaen.engine.store.base import Base
from saanphaen.engine.store.sqlite import sqlite3

_FULL: Final = "Expected room on the database's disk, but it is full; nothing was changed."
_BUSY: Final = "Expected the database within its time, but another writer holds it; nothing was changed."
_READ_ONLY: Final = "Expected a database that can be written, but it is read-only."
# The reason and the message for each of SQLite's primary result codes and PostgreSQL's SQLSTATEs.
_KNOWN_FAILURES: Final[dict[int | str, tuple[str, str]]] = {
    sqlite3.SQLITE_FULL: ("disk_full", _FULL),
    "53100": ("disk_full", _FULL),
    sqlite3.SQLITE_READONLY: ("read_only", _READ_ONLY),
    "25006": ("read_only", _READ_ONLY),
    sqlite3.SQLITE_BUSY: ("busy", _BUSY),
    sqlite3.SQLITE_LOCKED: ("busy", _BUSY),
    "57014": ("busy", _BUSY),  # The server cancelled a statement that took too long.
}
_UNIQUE_VIOLATION: Final = "23505"
_SQLITE_UNIQUE_VIOLATION: Final = (
    "UNIQUE constraint failed: "  # It goes on with `bpm_task.instance_id, bpm_task.wait_id`.
)
_CONFLICTS: Final = frozenset({"40001", "40P01", "55P03"})  # serialization, deadlock, lock not available
_PROGRAM_LIMIT: Final = "54000"
_WRONG_STATEMENT: Final = "42"  # PostgreSQL's SQLSTATE class for bad syntax, or an unknown table or column.
_MISSING: Final = re.compile(
    r'no such (?:table|column): [\w.]+|table \w+ has no column named \w+|(?:relation|column) [\w." ]+ does not exist'
)
_ENGINE_TABLE: Final = re.compile(r'(?:table: |relation ")bpm_')


def translate(error: DBAPIError | PoolTimeout) -> EngineError | None:
    """Return the engine's exception for a database error, or None if the host has to handle the error."""
    if isinstance(error, PoolTimeout):
        return DatabaseUnavailable("Expected a free connection, but all are in use; try again.", reason="pool")
    code = _code_of(error)
    if code in _CONFLICTS:
        return ConcurrentUpdate(reason=code)
    if isinstance(error, IntegrityError):
        return ConcurrentUpdate(reason="unique") if _repeats_key_of_engine(error) else None
    return _translate_statement_error(error) if _is_wrong_statement(error) else _translate_database_error(error, code)


@contextmanager
def explaining_failed_access() -> Iterator[None]:
    """Raise `DatabaseUnavailable`, with the driver's explanation, if the block cannot use the database."""
    try:
        yield
    except DBAPIError as error:
        known = translate(error)
        is_damaged = _code_of(error) in {sqlite3.SQLITE_NOTADB, sqlite3.SQLITE_CORRUPT}
        if not is_damaged and not isinstance(known, DatabaseUnavailable):
            raise
        explanation = str(error.orig).strip().partition("\n")[0]
        raise DatabaseUnavailable(
            f"Expected the database to answer, but it says: {explanation}",
            reason="damaged" if known is None else known.facts["reason"],
        ) from error


def _code_of(error: DBAPIError) -> int | str | None:
    """Return SQLite's primary result code or PostgreSQL's SQLSTATE. An error's text can hold the host's own words."""
    extended_code: int | None = getattr(error.orig, "sqlite_errorcode", None)
    return getattr(error.orig, "sqlstate", None) if extended_code is None else extended_code & 0xFF


def _repeats_key_of_engine(error: IntegrityError) -> bool:
    """Return whether a row repeats one of the engine's own unique keys, which only a concurrent command causes."""
    if _code_of(error) == _UNIQUE_VIOLATION:
        diagnosis = error.orig.diag  # type: ignore[union-attr]
        return any(key.name == diagnosis.constraint_name for key in _unique_keys(diagnosis.table_name))
    columns = str(error.orig).partition(_SQLITE_UNIQUE_VIOLATION)[2].split(", ")
    table_name = columns[0].partition(".")[0]
    return any(columns == [str(column) for column in key.columns] for key in _unique_keys(table_name))


def _unique_keys(table_name: str) -> list[UniqueConstraint | PrimaryKeyConstraint | Index]:
    """Return the unique keys that the engine declares for a table. A table of the host has none."""
    table = Base.metadata.tables.get(table_name)
    if table is None or not table_name.startswith("bpm_"):
        return []
    constraints = [key for key in table.constraints if isinstance(key, UniqueConstraint | PrimaryKeyConstraint)]
    return [*constraints, *(index for index in table.indexes if index.unique)]


def _translate_statement_error(error: DBAPIError) -> EngineError | None:
    """Return an exception if a statement failed on a missing engine table. Other failures are the host's."""
    missing = describe_missing_object(error)
    if missing is None or _ENGINE_TABLE.search(missing) is None:
        return None
    message = f"Expected the tables of the engine, but the database says: {missing}; restore it from a backup."
    return DatabaseUnavailable(message, reason="damaged")


def _translate_database_error(error: DBAPIError, code: int | str | None) -> EngineError | None:
    if code == _PROGRAM_LIMIT and "index row" in str(error.orig):
        return LimitExceeded("A value that serves as a key, a group or an assignee is too long to index. Shorten it.")
    if code in _KNOWN_FAILURES:
        reason, message = _KNOWN_FAILURES[code]
        return DatabaseUnavailable(message, reason=reason)
    if error.connection_invalidated or isinstance(error, OperationalError | InterfaceError):
        return DatabaseUnavailable(reason="unreachable")
    return None


def describe_missing_object(error: DBAPIError) -> str | None:
    """Return the part of the error message that names a missing table or column. It contains no data."""
    match = _MISSING.match(str(error.orig)) if _is_wrong_statement(error) else None
    return None if match is None else match[0]


def _is_wrong_statement(error: DBAPIError) -> bool:
    code = _code_of(error)
    return code.startswith(_WRONG_STATEMENT) if isinstance(code, str) else code == sqlite3.SQLITE_ERROR
