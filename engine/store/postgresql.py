"""A PostgreSQL dialect that queues writes and sends them with the next query, to save round trips.

The order of statements is preserved: the queue is sent before any SQLAlchemy statement, savepoint or commit. This
module is imported only when PostgreSQL is used, because its driver is an optional dependency.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Generator, Iterable, Iterator
from contextlib import contextmanager
from functools import cached_property
from typing import TYPE_CHECKING, Any, Final, TypeVar

import psycopg
from psycopg.pq import TransactionStatus
from sqlalchemy import Boolean
from sqlalchemy.dialects import registry
from sqlalchemy.dialects.postgresql.psycopg import PGDialect_psycopg
from typing_extensions import override

from saanphaen.engine.errors import DatabaseUnavailable
from saanphaen.engine.store.batches import MIN_COPIED_ROWS, as_batch, as_copy
from saanphaen.engine.store.outages import Outage, ServerSilent
from saanphaen.engine.store.pipeline import Answer, Pipeline, Statement
from saanphaen.engine.store.prepared_reads import ResultCursor, as_statement

if TYPE_CHECKING:
    from sqlalchemy import Dialect

DRIVER: Final = "saanphaen"
Result = TypeVar("Result")

_BEGIN: Final = {
    level: Statement("BEGIN" if level is None else f"BEGIN ISOLATION LEVEL {level.name.replace('_', ' ')}")
    for level in (None, *psycopg.IsolationLevel)
}
_COMMIT: Final = Statement("COMMIT")
_INTERRUPT_CHECK_INTERVAL: Final = 0.1  # Seconds. This is the driver's default.
_MAX_IDLE_SECONDS: Final = 1.0  # A connection that was idle for longer is pinged before use.
_KEEP_PLANS: Final = Statement("SET LOCAL plan_cache_mode = force_generic_plan")


class Connection(psycopg.Connection[tuple[Any, ...]]):
    """A connection that sends several statements in one round trip."""

    is_remote = True  # Queries cost a network round trip, so prefetching is worthwhile.

    def __init__(self, *arguments: Any, **options: Any) -> None:
        super().__init__(*arguments, **options)
        self._queued: list[Statement] = []
        # Queries to prefetch, each with the tables that it reads.
        self._prefetch_queue: list[tuple[Statement, frozenset[str]]] = []
        # The values, result and tables of each prefetched query, by SQL.
        self._prefetched: dict[str, tuple[Any, Answer, frozenset[str]]] = {}
        self._statement_pipeline = Pipeline(self)
        self._response_timeout: float | None = None
        self._outage = Outage()  # `set_response_timeout` replaces this with the shared one after connecting.
        self.prepares_reads = False
        self.used_at = time.monotonic()  # When the latest transaction began.

    def disable_driver_prepare(self) -> None:
        """Let only the pipeline prepare statements, if preparing is allowed at all.

        Otherwise the driver would deallocate the pipeline's statements together with its own.
        """
        self._statement_pipeline.prepares = self.prepare_threshold is not None
        self.prepare_threshold = None

    def set_response_timeout(self, seconds: float | None, outage: Outage) -> None:
        """Set the response timeout (None for no timeout), and the `Outage` to which timeouts are reported."""
        self._response_timeout = self._statement_pipeline.timeout = seconds
        self._outage = outage

    @property
    def is_fresh(self) -> bool:
        """Whether the connection needs no ping, because it was just used and no outage is suspected."""
        return not self._outage.is_suspected and time.monotonic() - self.used_at < _MAX_IDLE_SECONDS

    @contextmanager
    def temporary_timeout(self, seconds: float) -> Iterator[None]:
        """Use a different response timeout inside the `with` block."""
        previous_timeout = self._response_timeout
        self._response_timeout = seconds
        try:
            yield
        finally:
            self._response_timeout = previous_timeout

    @override
    def wait(
        self,
        gen: Generator[Any, Any, Result],
        interval: float = _INTERRUPT_CHECK_INTERVAL,
        timeout: float | None = None,
    ) -> Result:
        limit = self._response_timeout if timeout is None else timeout
        try:
            return super().wait(gen, interval, limit)
        except psycopg.OperationalError as error:
            if timeout is not None or self.pgconn.transaction_status != TransactionStatus.ACTIVE:
                raise
            self.pgconn.finish()  # A late response would be mistaken for the response to the next query.
            self._outage.suspect()
            raise ServerSilent(f"Expected an answer within {limit} s, but there was none.") from error

    def set_repeatable_read(self, enabled: bool) -> None:  # noqa: FBT001 - a setter for the next BEGIN
        """Set whether all queries of the next transaction read the same snapshot (REPEATABLE READ)."""
        level = psycopg.IsolationLevel.REPEATABLE_READ if enabled else None
        if self.isolation_level is not level:
            self.isolation_level = level

    def run_statement(self, sql: str, parameters: Any) -> Answer:
        """Run a statement after all queued ones and return its result, or return its prefetched result."""
        if self._prefetched:
            values, answer, _tables = self._prefetched.get(sql, (None, None, None))
            if answer is not None and values == parameters:
                return answer
            if not sql.startswith("SELECT"):
                self._prefetched.clear()
        return self.run_statements([(sql, parameters)])[0]

    def run_statements(self, statements: Iterable[tuple[str, Any]]) -> list[Answer]:
        """Run independent statements in one round trip with the queued ones, and return their results."""
        queued = self._queued
        self._queued = []
        prefetches = self._prefetch_queue
        self._prefetch_queue = []
        if not self.autocommit and self.pgconn.transaction_status == TransactionStatus.IDLE:
            queued.insert(0, _BEGIN[self.isolation_level])
        queries = [Statement(sql, parameters) for sql, parameters in statements]
        try:
            answers = self._statement_pipeline.execute_batch(
                [*queued, *queries, *(prefetch for prefetch, _ in prefetches)], skip_results=len(queued)
            )
        except ServerSilent:
            self._outage.suspect()
            raise
        for (prefetch, tables), answer in zip(prefetches, answers[len(queries) :], strict=True):
            self._prefetched[prefetch.sql] = (prefetch.values, answer, tables)
        return answers[: len(queries)]

    def prefetch(self, sql: str, parameters: Any, tables: frozenset[str]) -> None:
        """Prefetch a query with the next round trip. Its result is reused until one of `tables` changes."""
        self._prefetch_queue.append((Statement(sql, parameters), tables))

    def keep_plans(self) -> None:
        """Make this transaction use cached generic query plans. The setting is sent with the next query."""
        if self._statement_pipeline.prepares:
            self._queued.append(_KEEP_PLANS)

    def prepare_reads(self) -> None:
        """Run SQLAlchemy's queries as prepared statements until the next transaction, unless a pooler forbids them."""
        self.prepares_reads = self._statement_pipeline.prepares

    def run_queries(self, queries: Iterable[Statement]) -> list[Answer]:
        """Run statements of SQLAlchemy. Prefetches stay queued, because they may have to follow a lock."""
        prefetches = self._prefetch_queue
        self._prefetch_queue = []
        try:
            return self.run_statements((query.sql, query.values) for query in queries)
        finally:
            self._prefetch_queue = prefetches

    def defer_write(
        self, sql: str, parameters: Any, tables: frozenset[str], otherwise: Callable[[], Exception] | None = None
    ) -> None:
        """Queue a write until the next query or the commit, and discard prefetched results of its tables."""
        if self._prefetched:
            self._prefetched = {
                query: (values, answer, query_tables)
                for query, (values, answer, query_tables) in self._prefetched.items()
                if query_tables.isdisjoint(tables)
            }
        self._queued.append(Statement(sql, parameters, otherwise))

    def replace_queued(self, sql: str, parameters: Any, replacement: Any) -> bool:
        """Replace the parameters of a queued write. Return False if it has already been sent."""
        for statement in self._queued:
            if statement.sql == sql and statement.values == parameters:
                statement.values = replacement
                return True
        return False

    def send_queued(self, *, before: str = "") -> None:
        """Send the queued statements ahead of the SQL `before`, which bypasses the queue and may write."""
        if not before.startswith("SELECT"):
            self._prefetched.clear()
        if self._queued:
            self.run_statements(())

    def commit_queued(self) -> bool:
        """Send the queued statements and COMMIT in one round trip. Return False if no COMMIT was sent."""
        self._prefetch_queue.clear()
        self._prefetched.clear()
        if not self._queued or self.autocommit:
            self.send_queued()
            return False
        self._queued.append(_COMMIT)
        self.run_statements(())
        return True

    def discard_queued(self) -> None:
        """Discard the queued statements and prefetches, because their transaction is being rolled back."""
        self._queued.clear()
        self._prefetch_queue.clear()
        self._prefetched.clear()


class _CastBoolean(Boolean):
    """Gives a boolean parameter the cast that other types have, without which its statement is left to the driver."""

    render_bind_cast = True


class PostgresDialect(PGDialect_psycopg):
    """A PostgreSQL dialect that sends a connection's queued statements before SQLAlchemy's own."""

    supports_statement_cache = True
    colspecs = {**PGDialect_psycopg.colspecs, Boolean: _CastBoolean}  # noqa: RUF012 (SQLAlchemy declares it)

    @cached_property
    def pipeline_dialect(self) -> Dialect:
        """The dialect for compiling pipeline statements, which use the server's native `$1` placeholders."""
        dialect = PGDialect_psycopg(paramstyle="numeric_dollar", dbapi=self.dbapi)  # type: ignore[no-untyped-call]
        dialect.server_version_info = self.server_version_info
        return dialect

    @override
    def connect(self, *arguments: Any, **options: Any) -> Any:
        connection = Connection.connect(*arguments, **options)
        if connection.info.parameter_status("client_encoding") == "SQL_ASCII":  # The driver would return text as bytes.
            connection.close()
            raise DatabaseUnavailable(
                "Expected a database with the encoding UTF8, but it uses SQL_ASCII: create it with"
                " `createdb --template=template0 --encoding=UTF8 --locale=C.UTF-8`.",
                reason="encoding",
            )
        connection.disable_driver_prepare()
        if not (connection.info.parameter_status("DateStyle") or "").startswith("ISO"):  # The driver reads no other.
            connection.pgconn.exec_(b"SET DateStyle = ISO")  # It opens no transaction, and PgBouncer keeps it.
        return connection

    @override
    def do_begin(self, dbapi_connection: Any) -> None:
        connection = dbapi_connection.dbapi_connection
        connection.used_at = time.monotonic()
        connection.prepares_reads = False

    @override
    def do_execute(self, cursor: Any, statement: Any, parameters: Any, context: Any = None) -> None:
        connection = cursor.connection
        connection.send_queued(before=statement)
        # A query for a column's default borrows the context and cursor of its INSERT or UPDATE.
        may_prepare = connection.prepares_reads and context is not None and not (context.isinsert or context.isupdate)
        is_streamed = isinstance(cursor, psycopg.ServerCursor)
        if may_prepare and not is_streamed and (query := as_statement(statement, parameters)):
            context.cursor = ResultCursor(*connection.run_queries([query]))
        else:
            cursor.execute(statement, parameters)

    @override
    def do_executemany(self, cursor: Any, statement: Any, parameters: Any, context: Any = None) -> None:
        connection = cursor.connection
        connection.send_queued()
        batch = as_batch(statement, parameters) if context is not None else None
        if batch is None:
            cursor.executemany(statement, parameters)
        elif len(batch.rows) >= MIN_COPIED_ROWS and (copy_sql := as_copy(statement, connection.run_queries)):
            with cursor.copy(copy_sql) as copy:
                for row in batch.rows:
                    copy.write_row(row)
        else:
            answers = connection.run_queries([Statement(batch.sql, row) for row in batch.rows])
            context.cursor = ResultCursor(Answer(sum(answer.rowcount for answer in answers), []))

    @override
    def do_execute_no_params(self, cursor: Any, statement: Any, context: Any = None) -> None:
        cursor.connection.send_queued()
        cursor.execute(statement)

    @override
    def do_commit(self, dbapi_connection: Any) -> None:
        try:
            committed = dbapi_connection.commit_queued()
        except BaseException:
            if not dbapi_connection.closed:
                # SQLAlchemy assumes that a failed commit has ended the transaction.
                self.do_rollback(dbapi_connection)
            raise
        if not committed:
            super().do_commit(dbapi_connection)  # type: ignore[no-untyped-call]

    @override
    def do_rollback(self, dbapi_connection: Any) -> None:
        dbapi_connection.discard_queued()
        super().do_rollback(dbapi_connection)  # type: ignore[no-untyped-call]


registry.register(f"postgresql.{DRIVER}", __name__, "PostgresDialect")
