"""Sends several statements to PostgreSQL in one round trip, using its client library directly.

The driver's cursors process each statement again and send it separately, which takes longer than the server needs to
run it. This module prepares a statement once per connection and sends a whole batch at once. Values are sent as text
(bytes as binary), and the server infers their types from the SQL.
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

from saanphaen.engine.store.outages import ServerSilent

_MAX_PREPARED: Final = 400
_SUCCESS_STATUSES: Final = frozenset({ExecStatus.TUPLES_OK, ExecStatus.COMMAND_OK})
_AS_TEXT: Final = [PyFormat.TEXT]
_DIVISION_BY_ZERO: Final = "22012"  # The SQLSTATE that `_require_changed_row` causes on purpose.
_OUTDATED: Final = b"0A000"  # A schema change has altered the result type of a prepared statement.

ResultRow = tuple[Any, ...]


@dataclass(slots=True)
class Statement:
    """SQL with `$1` placeholders, and its values. `otherwise` creates the error to raise if no row changes."""

    sql: str
    values: Sequence[Any] = ()
    otherwise: Callable[[], Exception] | None = None


class Answer:
    """The result of one statement, with the reading methods of a cursor."""

    __slots__ = ("_result", "_rows", "rowcount")

    def __init__(self, rowcount: int, rows: list[ResultRow], result: PGresult | None = None) -> None:
        self.rowcount = rowcount
        self._rows = rows
        self._result = result

    def columns(self) -> list[tuple[str, int]]:
        """Return the name and type ID of each column."""
        if (result := self._result) is None:
            return []
        return [((result.fname(index) or b"").decode(), result.ftype(index)) for index in range(result.nfields)]

    def fetchone(self) -> ResultRow | None:
        """Return the first row."""
        return self._rows[0] if self._rows else None

    def fetchall(self) -> list[ResultRow]:
        """Return all rows."""
        return self._rows


class Pipeline:
    """Sends batches of statements on one connection, and tracks the statements prepared on the server."""

    def __init__(self, connection: BaseConnection[Any]) -> None:
        # Whether statements may be prepared on the server.
        self.prepares = False
        self.timeout: float | None = None  # The timeout in seconds for a response from the server.
        self._pgconn = connection.pgconn
        self._transformer = Transformer(connection)
        self._prepared_names: OrderedDict[str, bytes] = OrderedDict()
        self._name_counter = 0

    def execute_batch(self, statements: Sequence[Statement], *, skip_results: int = 0) -> list[Answer]:
        """Send statements and return their results, except the first `skip_results`.

        If a statement fails, the server skips those after it.

        Raises:
            psycopg.Error: The server rejected a statement, or the connection is lost.
        """
        if self._pgconn.status != ConnStatus.OK:
            raise OperationalError("Expected an open connection, but it is closed.")
        encoded_values = [self._encode_values(statement.values) for statement in statements]
        self._pgconn.enter_pipeline_mode()
        try:
            result_indexes, preparing = self._send(statements, encoded_values)
            results = self._receive()
        except BaseException:
            self._pgconn.finish()  # Unread results may still arrive, so the connection cannot be reused.
            raise
        self._pgconn.exit_pipeline_mode()
        failed_index = next(
            (index for index, result in enumerate(results) if result.status not in _SUCCESS_STATUSES), len(results)
        )
        for index, sql in preparing:
            if index >= failed_index:
                del self._prepared_names[sql]
        if failed_index < len(results):
            failed_statement = next(
                statement for statement, index in zip(statements, result_indexes, strict=True) if index >= failed_index
            )
            if results[failed_index].error_field(DiagnosticField.SQLSTATE) == _OUTDATED:
                self._prepared_names.pop(failed_statement.sql, None)
            _raise_statement_error(results[failed_index], failed_statement)
        return [self._read(results[index]) for index in result_indexes[skip_results:]]

    def _send(
        self, statements: Sequence[Statement], encoded_values: Sequence[list[bytes | None]]
    ) -> tuple[list[int], list[tuple[int, str]]]:
        """Send all statements. Return the result index of each, and the index and SQL of each PREPARE."""
        pgconn = self._pgconn
        names = self._prepared_names
        result_indexes: list[int] = []
        preparing: list[tuple[int, str]] = []
        count = 0
        for statement, values in zip(statements, encoded_values, strict=True):
            sql = statement.sql if statement.otherwise is None else _require_changed_row(statement.sql)
            formats = _formats(*map(type, statement.values)) if bytes in map(type, statement.values) else None
            if not (self.prepares and values):
                pgconn.send_query_params(sql.encode(), values, None, formats)
            else:
                name = names.get(sql)
                if name is None:
                    self._name_counter += 1
                    name = names[sql] = b"journey_%d" % self._name_counter
                    pgconn.send_prepare(name, sql.encode())
                    preparing.append((count, sql))
                    count += 1
                else:
                    names.move_to_end(sql)
                pgconn.send_query_prepared(name, values, formats)
            result_indexes.append(count)
            count += 1
        while len(names) > _MAX_PREPARED:
            _sql, name = names.popitem(last=False)
            pgconn.send_query_params(b"DEALLOCATE " + name, None)
        pgconn.pipeline_sync()
        return result_indexes, preparing

    def _receive(self) -> list[PGresult]:
        """Return one result for each command that was sent."""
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
        ready = poller.poll(None if self.timeout is None else self.timeout * 1000)
        if not ready:
            raise ServerSilent(f"Expected an answer within {self.timeout} s, but there was none.")
        return ready

    def _read(self, result: PGresult) -> Answer:
        if result.status != ExecStatus.TUPLES_OK:
            return Answer(result.command_tuples or 0, [])
        self._transformer.set_pgresult(result)
        return Answer(result.command_tuples or 0, self._transformer.load_rows(0, result.ntuples, tuple), result)

    def _encode_values(self, values: Sequence[Any]) -> list[bytes | None]:
        """Encode parameter values for sending."""
        encoded_values: list[bytes | None] = []
        for value in values:
            if isinstance(value, str):
                if "\0" in value:
                    raise DataError("PostgreSQL text fields cannot contain NUL (0x00) bytes")
                encoded_values.append(value.encode())
            elif value is None or type(value) is bytes:
                encoded_values.append(value)
            elif type(value) is int:
                encoded_values.append(b"%d" % value)
            else:
                (dumped,) = self._transformer.dump_sequence([value], _AS_TEXT)
                encoded_values.append(None if dumped is None else bytes(dumped))
        return encoded_values


@lru_cache(maxsize=_MAX_PREPARED)
def _formats(*kinds: type) -> Sequence[Format]:
    return [Format.BINARY if kind is bytes else Format.TEXT for kind in kinds]


@lru_cache(maxsize=_MAX_PREPARED)
def _require_changed_row(sql: str) -> str:
    """Wrap a write so that it fails if it changes no row. A COMMIT later in the batch is then skipped too."""
    return f"WITH changed AS ({sql} RETURNING 1) SELECT 1 / count(*) FROM changed"  # noqa: S608 (compiled before)


def _raise_statement_error(result: PGresult, statement: Statement) -> NoReturn:
    error = error_from_result(result)
    if statement.otherwise is not None and error.sqlstate == _DIVISION_BY_ZERO:
        raise statement.otherwise()
    raise error
