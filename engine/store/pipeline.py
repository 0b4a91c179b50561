"""Several statements in one journey to PostgreSQL, given to its client library as they are.

The driver's cursors look at each statement anew and send each by itself, which costs more than the server needs to do
it. Here a statement is prepared once for a connection, values go as text (bytes as bytes) and get their types from
where they stand, and all of a journey leaves in one piece.
"""

from __future__ import annotations

import select
from collections import OrderedDict
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import lru_cache
from typing import Any, Final, NoReturn

from psycopg import BaseConnection, DataError, OperationalError
from psycopg.adapt import PyFormat, Transformer
from psycopg.errors import error_from_result
from psycopg.pq import ConnStatus, DiagnosticField, ExecStatus, Format
from psycopg.pq.abc import PGresult

from engine.store.outages import ServerSilent

_MOST_PREPARED: Final = 400
_GOOD: Final = frozenset({ExecStatus.TUPLES_OK, ExecStatus.COMMAND_OK})
_AS_TEXT: Final = [PyFormat.TEXT]
_NOT_ONE: Final = "22012"  # division by zero: see `_of_one_row`
_OUTDATED: Final = b"0A000"  # A schema change has altered the result type of a prepared statement.

Row = tuple[Any, ...]


@dataclass(slots=True)
class Statement:
    """What is sent: its text with values as `$1`, and those; `otherwise` makes the error unless it changes one row."""

    sql: str
    values: Sequence[Any] = ()
    otherwise: Callable[[], Exception] | None = None


class Answer:
    """What the server said to one statement, as a cursor would show it."""

    __slots__ = ("_result", "_rows", "rowcount")

    def __init__(self, rowcount: int, rows: list[Row], result: PGresult | None = None) -> None:
        self.rowcount = rowcount
        self._rows = rows
        self._result = result

    def columns(self) -> list[tuple[str, int]]:
        """Return the name and type ID of each column."""
        if (result := self._result) is None:
            return []
        return [((result.fname(at) or b"").decode(), result.ftype(at)) for at in range(result.nfields)]

    def fetchone(self) -> Row | None:
        """Return the first row."""
        return self._rows[0] if self._rows else None

    def fetchall(self) -> list[Row]:
        """Return all rows."""
        return self._rows


class Pipeline:
    """The journeys of one connection, and what it has prepared on the server."""

    def __init__(self, connection: BaseConnection[Any]) -> None:
        self.prepares = False
        self.patience: float | None = None  # seconds without a word of the server
        self._pgconn = connection.pgconn
        self._transformer = Transformer(connection)
        self._names: OrderedDict[str, bytes] = OrderedDict()
        self._named = 0

    def make(self, statements: Sequence[Statement], *, unread: int = 0) -> list[Answer]:
        """Send statements and return their answers but the first `unread`; those after one that fails are not done.

        Raises:
            psycopg.Error: The server refused one, or the connection is gone.
        """
        if self._pgconn.status != ConnStatus.OK:
            raise OperationalError("Expected an open connection, but it is closed.")
        written = [self._written(each.values) for each in statements]
        self._pgconn.enter_pipeline_mode()
        try:
            places, preparing = self._send(statements, written)
            results = self._receive()
        except BaseException:
            self._pgconn.finish()  # nobody knows what is still under way
            raise
        self._pgconn.exit_pipeline_mode()
        failed = next((at for at, result in enumerate(results) if result.status not in _GOOD), len(results))
        for at, sql in preparing:
            if at >= failed:
                del self._names[sql]
        if failed < len(results):
            blamed = next(each for each, at in zip(statements, places, strict=True) if at >= failed)
            if results[failed].error_field(DiagnosticField.SQLSTATE) == _OUTDATED:
                self._names.pop(blamed.sql, None)
            _raise(results[failed], blamed)
        return [self._read(results[at]) for at in places[unread:]]

    def _send(
        self, statements: Sequence[Statement], written: Sequence[list[bytes | None]]
    ) -> tuple[list[int], list[tuple[int, str]]]:
        """Send it all; return which results answer the statements, and which tell of one that is being prepared."""
        pgconn, names = self._pgconn, self._names
        places: list[int] = []
        preparing: list[tuple[int, str]] = []
        count = 0
        for each, values in zip(statements, written, strict=True):
            sql = each.sql if each.otherwise is None else _of_one_row(each.sql)
            formats = _formats(*map(type, each.values)) if bytes in map(type, each.values) else None
            if not (self.prepares and values):
                pgconn.send_query_params(sql.encode(), values, None, formats)
            else:
                name = names.get(sql)
                if name is None:
                    self._named += 1
                    name = names[sql] = b"journey_%d" % self._named
                    pgconn.send_prepare(name, sql.encode())
                    preparing.append((count, sql))
                    count += 1
                else:
                    names.move_to_end(sql)
                pgconn.send_query_prepared(name, values, formats)
            places.append(count)
            count += 1
        while len(names) > _MOST_PREPARED:
            _sql, name = names.popitem(last=False)
            pgconn.send_query_params(b"DEALLOCATE " + name, None)
        pgconn.pipeline_sync()
        return places, preparing

    def _receive(self) -> list[PGresult]:
        """Return a result for all that was sent."""
        pgconn = self._pgconn
        poller = select.poll()
        poller.register(pgconn.socket, select.POLLIN | select.POLLOUT)
        while pgconn.flush():
            if any(ready & ~select.POLLOUT for _socket, ready in self._poll(poller)):
                pgconn.consume_input()
        poller.modify(pgconn.socket, select.POLLIN)
        results: list[PGresult] = []
        while True:
            while pgconn.is_busy():
                self._poll(poller)
                pgconn.consume_input()
            result = pgconn.get_result()
            if result is None:  # between two statements
                if pgconn.status != ConnStatus.OK:
                    raise OperationalError("Expected an answer, but the connection is gone.")
            elif result.status == ExecStatus.PIPELINE_SYNC:
                return results
            else:
                results.append(result)
                if pgconn.status != ConnStatus.OK:
                    raise error_from_result(result)

    def _poll(self, poller: select.poll) -> list[tuple[int, int]]:
        """Wait until something can be sent or read."""
        ready = poller.poll(None if self.patience is None else self.patience * 1000)
        if not ready:
            raise ServerSilent(f"Expected an answer within {self.patience} s, but there was none.")
        return ready

    def _read(self, result: PGresult) -> Answer:
        if result.status != ExecStatus.TUPLES_OK:
            return Answer(result.command_tuples or 0, [])
        self._transformer.set_pgresult(result)
        return Answer(result.command_tuples or 0, self._transformer.load_rows(0, result.ntuples, tuple), result)

    def _written(self, values: Sequence[Any]) -> list[bytes | None]:
        """Return values as they are sent."""
        written: list[bytes | None] = []
        for value in values:
            if isinstance(value, str):
                if "\0" in value:
                    raise DataError("PostgreSQL text fields cannot contain NUL (0x00) bytes")
                written.append(value.encode())
            elif value is None or type(value) is bytes:
                written.append(value)
            elif type(value) is int:
                written.append(b"%d" % value)
            else:
                (other,) = self._transformer.dump_sequence([value], _AS_TEXT)
                written.append(None if other is None else bytes(other))
        return written


@lru_cache(maxsize=_MOST_PREPARED)
def _formats(*kinds: type) -> Sequence[Format]:
    return [Format.BINARY if kind is bytes else Format.TEXT for kind in kinds]


@lru_cache(maxsize=_MOST_PREPARED)
def _of_one_row(sql: str) -> str:
    """Return a change that the server refuses unless it changes a row: a COMMIT behind it is void, too."""
    return f"WITH changed AS ({sql} RETURNING 1) SELECT 1 / count(*) FROM changed"  # noqa: S608 (compiled before)


def _raise(result: PGresult, statement: Statement) -> NoReturn:
    error = error_from_result(result)
    if statement.otherwise is not None and error.sqlstate == _NOT_ONE:
        raise statement.otherwise()
    raise error
