"""PostgreSQL without waiting for every statement: what needs no answer travels with the next that does.

The dialect keeps the order for whoever goes through SQLAlchemy: before any statement, savepoint or commit, what was put
aside is sent. Imported only where PostgreSQL is used: its driver is an extra.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Generator, Iterable, Iterator
from contextlib import contextmanager
from functools import cached_property
from typing import TYPE_CHECKING, Any, Final, TypeVar

import psycopg
from psycopg.pq import TransactionStatus
from sqlalchemy.dialects import registry
from sqlalchemy.dialects.postgresql.psycopg import PGDialect_psycopg
from typing_extensions import override

from engine.store.outages import Outage, ServerSilent
from engine.store.pipeline import Answer, Pipeline, Statement
from engine.store.prepared_reads import ResultCursor, as_statement

if TYPE_CHECKING:
    from sqlalchemy import Dialect

DRIVER: Final = "saanphaen"
Result = TypeVar("Result")

_BEGIN: Final = {
    level: Statement("BEGIN" if level is None else f"BEGIN ISOLATION LEVEL {level.name.replace('_', ' ')}")
    for level in (None, *psycopg.IsolationLevel)
}
_COMMIT: Final = Statement("COMMIT")
_INTERRUPTED_WITHIN: Final = 0.1  # seconds, as the driver has it
_IDLE: Final = 1.0  # seconds after which a connection is asked whether it is still there
_KEEP_PLANS: Final = Statement("SET LOCAL plan_cache_mode = force_generic_plan")


class Connection(psycopg.Connection[tuple[Any, ...]]):
    """A connection that sends several statements in one journey."""

    travels = True

    def __init__(self, *arguments: Any, **options: Any) -> None:
        super().__init__(*arguments, **options)
        self._waiting: list[Statement] = []
        self._ahead: list[tuple[Statement, frozenset[str]]] = []  # questions that will be asked, and of which tables
        self._answered: dict[str, tuple[Any, Answer, frozenset[str]]] = {}  # those that were, with their values
        self._journeys = Pipeline(self)
        self._patience: float | None = None
        self._outage = Outage()  # nobody else's, while it is being made
        self.prepares_reads = False
        self.used_at = time.monotonic()  # when its latest transaction began

    def prepare_only_journeys(self) -> None:
        """Let journeys alone prepare statements, where they may: the driver would drop them all with its own."""
        self._journeys.prepares = self.prepare_threshold is not None
        self.prepare_threshold = None

    def be_patient(self, seconds: float | None, outage: Outage) -> None:
        """Wait so long for each answer, however long it takes with None; tell where there was none."""
        self._patience = self._journeys.patience = seconds
        self._outage = outage

    @property
    def is_fresh(self) -> bool:
        """Whether it is used without asking first if the server is still there: it was just now, and none is missed."""
        return not self._outage.is_suspected and time.monotonic() - self.used_at < _IDLE

    @contextmanager
    def hurried(self, seconds: float) -> Iterator[None]:
        """Wait so long at the most for a while."""
        usual, self._patience = self._patience, seconds
        try:
            yield
        finally:
            self._patience = usual

    @override
    def wait(
        self, gen: Generator[Any, Any, Result], interval: float = _INTERRUPTED_WITHIN, timeout: float | None = None
    ) -> Result:
        limit = self._patience if timeout is None else timeout
        try:
            return super().wait(gen, interval, limit)
        except psycopg.OperationalError as error:
            if timeout is not None or self.pgconn.transaction_status != TransactionStatus.ACTIVE:
                raise
            self.pgconn.finish()  # its answer would be taken for that to the next question
            self._outage.suspect()
            raise ServerSilent(f"Expected an answer within {limit} s, but there was none.") from error

    def reads_one_moment(self, wanted: bool) -> None:  # noqa: FBT001 - what the next BEGIN says
        """Let the next transaction see the database as it is at its first question, or at each."""
        level = psycopg.IsolationLevel.REPEATABLE_READ if wanted else None
        if self.isolation_level is not level:
            self.isolation_level = level

    def ask(self, sql: str, parameters: Any) -> Answer:
        """Run a statement whose answer is wanted, after all that was put aside."""
        if self._answered:
            values, answer, _tables = self._answered.get(sql, (None, None, None))
            if answer is not None and values == parameters:
                return answer
            if not sql.startswith("SELECT"):
                self._answered.clear()
        return self.ask_all([(sql, parameters)])[0]

    def ask_all(self, statements: Iterable[tuple[str, Any]]) -> list[Answer]:
        """Run statements, none of which needs the answer of another, in one journey with all that was put aside."""
        before, self._waiting = self._waiting, []
        ahead, self._ahead = self._ahead, []
        if not self.autocommit and self.pgconn.transaction_status == TransactionStatus.IDLE:
            before.insert(0, _BEGIN[self.isolation_level])
        asked = [Statement(sql, parameters) for sql, parameters in statements]
        try:
            answers = self._journeys.make([*before, *asked, *(each for each, _ in ahead)], unread=len(before))
        except ServerSilent:
            self._outage.suspect()
            raise
        for (each, tables), answer in zip(ahead, answers[len(asked) :], strict=True):
            self._answered[each.sql] = (each.values, answer, tables)
        return answers[: len(asked)]

    def ask_ahead(self, sql: str, parameters: Any, tables: frozenset[str]) -> None:
        """Ask this with the next journey; who asks it after that gets this answer, unless its tables have changed."""
        self._ahead.append((Statement(sql, parameters), tables))

    def keep_plans(self) -> None:
        """Plan no question of this transaction for its values; said along with the next."""
        if self._journeys.prepares:
            self._waiting.append(_KEEP_PLANS)

    def prepare_reads(self) -> None:
        """Run SQLAlchemy's queries as prepared statements until the next transaction, unless a pooler forbids them."""
        self.prepares_reads = self._journeys.prepares

    def run_query(self, query: Statement) -> Answer:
        """Run one of SQLAlchemy's queries. Prefetches stay queued, because they may have to follow a lock."""
        prefetches, self._ahead = self._ahead, []
        try:
            return self.ask_all([(query.sql, query.values)])[0]
        finally:
            self._ahead = prefetches

    def later(
        self, sql: str, parameters: Any, tables: frozenset[str], otherwise: Callable[[], Exception] | None = None
    ) -> None:
        """Put a statement that changes a table aside until the next that is asked for, at the latest until commit."""
        if self._answered:
            self._answered = {known: kept for known, kept in self._answered.items() if kept[2].isdisjoint(tables)}
        self._waiting.append(Statement(sql, parameters, otherwise))

    def send_waiting(self, *, before: str = "") -> None:
        """Send what was put aside, before a statement that goes another way and may write."""
        if not before.startswith("SELECT"):
            self._answered.clear()
        if self._waiting:
            self.ask_all(())

    def commit_waiting(self) -> bool:
        """Send what was put aside and commit, in one journey; False when there is nothing to send."""
        self._ahead.clear()
        self._answered.clear()
        if not self._waiting or self.autocommit:
            self.send_waiting()
            return False
        self._waiting.append(_COMMIT)
        self.ask_all(())
        return True

    def forget_waiting(self) -> None:
        """Drop what was put aside: its transaction is given up."""
        self._waiting.clear()
        self._ahead.clear()
        self._answered.clear()


class PostgresDialect(PGDialect_psycopg):
    """PostgreSQL whose connections know what waits."""

    supports_statement_cache = True

    @cached_property
    def of_journeys(self) -> Dialect:
        """The dialect of what the connections are asked directly: values as `$1`, as the server itself writes them."""
        own = PGDialect_psycopg(paramstyle="numeric_dollar", dbapi=self.dbapi)  # type: ignore[no-untyped-call]
        own.server_version_info = self.server_version_info
        return own

    @override
    def connect(self, *arguments: Any, **options: Any) -> Any:
        connection = Connection.connect(*arguments, **options)
        connection.prepare_only_journeys()
        return connection

    @override
    def do_begin(self, dbapi_connection: Any) -> None:
        connection = dbapi_connection.dbapi_connection
        connection.used_at, connection.prepares_reads = time.monotonic(), False

    @override
    def do_execute(self, cursor: Any, statement: Any, parameters: Any, context: Any = None) -> None:
        connection = cursor.connection
        connection.send_waiting(before=statement)
        # A query for a column's default borrows the context and cursor of its INSERT or UPDATE.
        may_prepare = connection.prepares_reads and context is not None and not (context.isinsert or context.isupdate)
        is_streamed = isinstance(cursor, psycopg.ServerCursor)
        if may_prepare and not is_streamed and (query := as_statement(statement, parameters)):
            context.cursor = ResultCursor(connection.run_query(query))
        else:
            cursor.execute(statement, parameters)

    @override
    def do_executemany(self, cursor: Any, statement: Any, parameters: Any, context: Any = None) -> None:
        cursor.connection.send_waiting()
        cursor.executemany(statement, parameters)

    @override
    def do_execute_no_params(self, cursor: Any, statement: Any, context: Any = None) -> None:
        cursor.connection.send_waiting()
        cursor.execute(statement)

    @override
    def do_commit(self, dbapi_connection: Any) -> None:
        try:
            committed = dbapi_connection.commit_waiting()
        except BaseException:
            if not dbapi_connection.closed:
                self.do_rollback(dbapi_connection)  # SQLAlchemy takes a commit that fails for the end
            raise
        if not committed:
            super().do_commit(dbapi_connection)  # type: ignore[no-untyped-call]

    @override
    def do_rollback(self, dbapi_connection: Any) -> None:
        dbapi_connection.forget_waiting()
        super().do_rollback(dbapi_connection)  # type: ignore[no-untyped-call]


registry.register(f"postgresql.{DRIVER}", __name__, "PostgresDialect")
