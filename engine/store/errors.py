"""Translates database errors into the engine's exceptions."""

from __future__ import annotations

import re
from typing import Final

from sqlalchemy.exc import DBAPIError, IntegrityError, InterfaceError, OperationalError
from sqlalchemy.exc import TimeoutError as PoolTimeout

from saanphaen.engine.errors import ConcurrentUpdate, DatabaseUnavailable, EngineError, LimitExceeded

_FULL: Final = "Expected room on the database's disk, but it is full; nothing was changed."
_BUSY: Final = "Expected the database within its time, but another writer holds it; nothing was changed."
_READ_ONLY: Final = "Expected a database that can be written, but it is read-only."
# Each entry has a text fragment or SQLSTATE to match, a reason code and a message.
_KNOWN_FAILURES: Final = (
    ("disk is full", "disk_full", _FULL),
    ("No space left", "disk_full", _FULL),
    ("53100", "disk_full", _FULL),
    ("readonly", "read_only", _READ_ONLY),
    ("read-only", "read_only", _READ_ONLY),
    ("locked", "busy", _BUSY),
    ("57014", "busy", _BUSY),  # The server cancelled a statement that took too long.
)
_CONFLICTS: Final = frozenset({"40001", "40P01", "55P03"})  # serialization, deadlock, lock not available
_PROGRAM_LIMIT: Final = "54000"
_SQLITE_ERROR: Final = 1  # SQLite's code for an invalid statement: bad syntax, or an unknown table or column.
_WRONG_STATEMENT: Final = "42"  # PostgreSQL's SQLSTATE class for the same errors.
_MISSING: Final = re.compile(
    r'no such (?:table|column): [\w.]+|table \w+ has no column named \w+|(?:relation|column) [\w." ]+ does not exist'
)
_ENGINE_TABLE: Final = re.compile(r'(?:table: |relation ")bpm_')


def translate(error: DBAPIError | PoolTimeout) -> EngineError | None:
    """Return the engine's exception for a database error, or None if the host has to handle the error."""
    if isinstance(error, PoolTimeout):
        return DatabaseUnavailable("Expected a free connection, but all are in use; try again.", reason="pool")
    text = str(error.orig)
    state = getattr(error.orig, "sqlstate", None)
    if state in _CONFLICTS:
        return ConcurrentUpdate(reason=state)
    if isinstance(error, IntegrityError):
        # Prefer the table name to the message, because a host table may refer to an engine table.
        table = getattr(getattr(error.orig, "diag", None), "table_name", None)
        return ConcurrentUpdate(reason="unique") if "bpm_" in (table or text) else None
    return (
        _translate_statement_error(error)
        if _is_wrong_statement(error)
        else _translate_database_error(error, text, state)
    )


def _translate_statement_error(error: DBAPIError) -> EngineError | None:
    """Return an exception if a statement failed on a missing engine table. Other failures are the host's."""
    missing = describe_missing_object(error)
    if missing is None or _ENGINE_TABLE.search(missing) is None:
        return None
    message = f"Expected the tables of the engine, but the database says: {missing}; restore it from a backup."
    return DatabaseUnavailable(message, reason="damaged")


def _translate_database_error(error: DBAPIError, text: str, state: str | None) -> EngineError | None:
    if state == _PROGRAM_LIMIT and "index row" in text:
        return LimitExceeded("A value that serves as a key, a group or an assignee is too long to index. Shorten it.")
    for marker, reason, message in _KNOWN_FAILURES:
        if marker in text or marker == state:
            return DatabaseUnavailable(message, reason=reason)
    if error.connection_invalidated or isinstance(error, OperationalError | InterfaceError):
        return DatabaseUnavailable(reason="unreachable")
    return None


def describe_missing_object(error: DBAPIError) -> str | None:
    """Return the part of the error message that names a missing table or column. It contains no data."""
    match = _MISSING.match(str(error.orig)) if _is_wrong_statement(error) else None
    return None if match is None else match[0]


def _is_wrong_statement(error: DBAPIError) -> bool:
    state = getattr(error.orig, "sqlstate", None) or ""
    return state.startswith(_WRONG_STATEMENT) or getattr(error.orig, "sqlite_errorcode", None) == _SQLITE_ERROR
