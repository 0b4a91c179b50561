"""Copies the rows of a SQLite table into the PostgreSQL table of the same name, and compares the two.

Only one batch of rows is in memory at a time. A value that PostgreSQL cannot store is refused, and never changed.
"""

from __future__ import annotations

import datetime as dt
import hashlib
import re
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from typing import Any, Final

import orjson
import psycopg
from psycopg import sql

from saanphaen.engine import sqlite3
from saanphaen.web.administration.backups.errors import BackupRefused, ValueNotMovable

Row = list[Any]

_BATCH_ROWS: Final = 5_000
_BATCH_BYTES: Final = 8 * 1024 * 1024
_LINE_OF_BATCH: Final = re.compile(r"COPY \w+\D+(\d+)")  # The words between are in the server's language.
_COLUMNS: Final = """
    SELECT attname, typname, coalesce(attnum = ANY(indkey), false)
    FROM pg_attribute JOIN pg_type ON pg_type.oid = atttypid LEFT JOIN pg_index ON indrelid = attrelid AND indisprimary
    WHERE attrelid = quote_ident(%s)::regclass AND attnum > 0 AND NOT attisdropped ORDER BY attnum
"""


def _exactly(kind: type) -> Callable[[Any], Any]:
    def check(value: Any) -> Any:
        if type(value) is not kind:
            raise TypeError(f"it is of the type {type(value).__name__}, not {kind.__name__}")
        return value

    return check


def _text(value: Any) -> str:
    if type(value) is not str:
        raise TypeError("it is not text in UTF-8")
    if "\0" in value:
        raise ValueError("it contains a NUL character")
    return value


def _json(value: Any) -> str:
    return repr(value) if isinstance(value, int | float) else _text(value)  # SQLite turns a bare number into a number.


def _boolean(value: Any) -> bool:
    if value not in (0, 1):
        raise ValueError("it is neither 0 nor 1")
    return bool(value)


def _moment(value: Any) -> dt.datetime:
    moment = dt.datetime.fromisoformat(value)
    return moment.replace(tzinfo=dt.UTC) if moment.tzinfo is None else moment.astimezone(dt.UTC)


_CONVERTERS: Final[dict[str, Callable[[Any], Any]]] = {
    "text": _text,
    "varchar": _text,
    "json": _json,
    "int4": _exactly(int),
    "int8": _exactly(int),
    "float8": _exactly(float),
    "bytea": _exactly(bytes),
    "bool": _boolean,
    "date": dt.date.fromisoformat,
    "time": dt.time.fromisoformat,
    "timestamptz": _moment,
}
"""The function that turns SQLite's value into the one that PostgreSQL must return, by the column's type there."""


@dataclass(frozen=True, slots=True)
class _Column:
    name: str
    type: str
    is_key: bool


class TableCopy:
    """The copy of one table, in the caller's transaction. The PostgreSQL session must use UTC.

    Raises:
        BackupRefused: The two tables have different columns.
    """

    def __init__(self, name: str, source: sqlite3.Connection, target: psycopg.Connection[Any]) -> None:
        self._name = name
        self._source = source
        self._target = target
        self._columns = [_Column(*row) for row in target.execute(_COLUMNS, [name])]
        self._types = ["text" if column.type == "json" else column.type for column in self._columns]
        self._checksum = 0
        present = {row[0] for row in source.execute("SELECT name FROM pragma_table_info(?)", [name])}
        if different := present ^ {column.name for column in self._columns}:
            raise BackupRefused(
                f"Expected the columns that Saanphaen creates, but the backup's table {name} differs in"
                f" {', '.join(sorted(different))}. Undo that change in the SQLite database and back it up again."
            )

    def copy(self, count_rows: Callable[[int], None]) -> None:
        """Copy all rows. `count_rows` receives the size of each batch.

        Raises:
            ValueNotMovable: PostgreSQL cannot store a value.
        """
        statement = sql.SQL("COPY {} FROM STDIN").format(sql.Identifier(self._name))
        # Each batch has its own statement, because the driver would otherwise buffer all that the server has not read.
        for batch in self._read_batches():
            try:
                with self._target.cursor() as cursor, cursor.copy(statement) as copy:
                    copy.set_types(self._types)
                    for row in batch:
                        copy.write_row(row)
            except (psycopg.DataError, psycopg.IntegrityError) as error:
                line = _LINE_OF_BATCH.search(error.diag.context or "")
                failed = batch[int(line[1]) - 1] if line else None
                raise self._refusal(failed, error.diag.message_primary or str(error)) from error
            self._checksum += sum(map(_checksum_of, batch))
            count_rows(len(batch))

    def compare(self, count_rows: Callable[[int], None]) -> None:
        """Read all rows back from PostgreSQL, and compare every value with the one in SQLite through a checksum.

        Raises:
            BackupRefused: PostgreSQL returns other rows.
        """
        checksum = 0
        count = 0
        statement = sql.SQL("COPY {} TO STDOUT").format(sql.Identifier(self._name))
        with self._target.cursor() as cursor, cursor.copy(statement) as copy:
            copy.set_types(self._types)
            for count, row in enumerate(copy.rows(), start=1):
                checksum += _checksum_of(row)
                if count % _BATCH_ROWS == 0:
                    count_rows(_BATCH_ROWS)
        count_rows(count % _BATCH_ROWS)
        if checksum != self._checksum:
            raise BackupRefused(
                f"Expected PostgreSQL to return the rows of {self._name} as they are in the backup, but they differ."
                " Nothing was changed. Go on using SQLite, and report this."
            )

    def _read_batches(self) -> Iterator[list[Row]]:
        names = ", ".join(f'"{column.name}"' for column in self._columns)
        converters = [_CONVERTERS[column.type] for column in self._columns]
        batch: list[Row] = []
        size = 0
        for stored in self._source.execute(f'SELECT {names} FROM "{self._name}"'):  # noqa: S608 (our own names)
            row: Row = []
            try:
                for convert, value in zip(converters, stored, strict=True):
                    row.append(None if value is None else convert(value))
                    size += len(value) if isinstance(value, str | bytes) else 0
            except (TypeError, ValueError) as error:
                raise self._refusal(stored, f"in the column {self._columns[len(row)].name}, {error}") from error
            batch.append(row)
            if len(batch) == _BATCH_ROWS or size >= _BATCH_BYTES:
                yield batch
                batch, size = [], 0
        if batch:
            yield batch

    def _refusal(self, row: Sequence[Any] | None, reason: str) -> ValueNotMovable:
        place = self._name
        if row is not None:
            key = (f"{column.name} = {row[at]!r}" for at, column in enumerate(self._columns) if column.is_key)
            place += f" with {' and '.join(key)}"
        return ValueNotMovable(
            f"Expected values that PostgreSQL can store, but a row of {place} has another: {reason}. Nothing was"
            " changed. Correct the row in the SQLite installation and back it up again."
        )


def _checksum_of(row: Sequence[Any]) -> int:
    """Hash a row to a number. The sum of these numbers does not depend on the order of the rows."""
    return int.from_bytes(hashlib.sha256(orjson.dumps(row, default=bytes.hex)).digest())
