"""Opens and configures database connections for the engine.

SQLite is set up to survive power loss, and its writers take their lock at BEGIN. PostgreSQL sessions use UTC.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterable
from contextlib import suppress
from importlib import import_module
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Connection, Dialect, Engine, RootTransaction, create_engine, event, make_url
from sqlalchemy.dialects import registry
from sqlalchemy.dialects.sqlite.base import SQLiteCompiler
from sqlalchemy.dialects.sqlite.pysqlite import SQLiteDialect_pysqlite
from sqlalchemy.engine import URL
from sqlalchemy.exc import ArgumentError, InvalidatePoolError
from sqlalchemy.pool import StaticPool
from sqlalchemy.sql.compiler import InsertmanyvaluesSentinelOpts
from typing_extensions import override

from saanphaen.engine.errors import DatabaseUnavailable, InvalidArgument
from saanphaen.engine.installed import distribution_name
from saanphaen.engine.store.pooling import read_pooling
from saanphaen.engine.store.sqlite import sqlite3

if TYPE_CHECKING:
    from sqlalchemy.engine.interfaces import DBAPIConnection
    from sqlalchemy.pool import ConnectionPoolEntry, PoolProxiedConnection

    from saanphaen.engine.store.write_queue import WriteQueue

_URL_FORMS: Final = "Write sqlite:///file.db for a file, or postgresql://user@host/name."
_WRITE_QUEUE_TIMEOUT: Final = 1.0  # Seconds that a writer queues before it falls back to SQLite's own locking.
_PING_TIMEOUT: Final = 5.0  # Seconds that the server has to answer a ping.


class _Connection(sqlite3.Connection):
    """An SQLite connection that knows whether its next transaction will write.

    It has the same extra methods as the PostgreSQL connection. As there is no network, it defers no statements.
    """

    is_remote = False  # There are no network round trips, so nothing is prefetched.
    is_fresh = True  # An idle SQLite connection cannot go stale.
    will_write = False
    write_queue: WriteQueue | None = None
    _has_turn = False
    run_statement = sqlite3.Connection.execute

    def begin(self) -> None:
        """Begin a transaction. A write transaction first waits for its turn in the write queue."""
        if not self.will_write:
            self.execute("BEGIN")
            return
        self._has_turn = self.write_queue is not None and self.write_queue.acquire()
        try:
            self.execute("BEGIN IMMEDIATE")
        except BaseException:
            self.end_turn()
            raise

    def end_turn(self) -> None:
        """Release the write queue for the next writer."""
        if self._has_turn and self.write_queue is not None:
            self._has_turn = False
            self.write_queue.release()

    @override
    def close(self) -> None:
        super().close()
        self.end_turn()

    def run_statements(self, statements: Iterable[tuple[str, Any]]) -> list[sqlite3.Cursor]:
        """Run statements one after another."""
        return [self.execute(sql, parameters) for sql, parameters in statements]

    def prepare_reads(self) -> None:
        """Do nothing, because SQLite's driver already caches its statements."""

    def keep_plans(self) -> None:
        """Do nothing, because SQLite already caches the query plan of each statement."""

    def defer_write(
        self, sql: str, parameters: Any, _tables: frozenset[str], otherwise: Callable[[], Exception] | None = None
    ) -> None:
        """Run a statement and discard its result. Raise `otherwise()`, if given, unless exactly one row changed."""
        changed = self.execute(sql, parameters).rowcount
        if otherwise is not None and changed != 1:
            raise otherwise()


class _SqliteCompiler(SQLiteCompiler):
    """Writes a table's hint, such as `INDEXED BY`, after its name. SQLAlchemy's own compiler drops it."""

    @override
    def get_from_hint_text(self, table: Any, text: str | None) -> str | None:
        return text


class SqliteDialect(SQLiteDialect_pysqlite):
    """An SQLite dialect that sends BEGIN as soon as a transaction starts.

    The driver's own BEGIN comes at the first write, too late for read-modify-write.
    """

    supports_statement_cache = True
    statement_compiler = _SqliteCompiler
    # SQLite numbers the rows of one INSERT in the order of its values. Without this, the ORM sends a statement for each
    # new object, to learn its id.
    insertmanyvalues_implicit_sentinel = InsertmanyvaluesSentinelOpts.AUTOINCREMENT

    @classmethod
    @override
    def import_dbapi(cls) -> Any:
        return sqlite3

    @override
    def do_begin(self, dbapi_connection: Any) -> None:
        dbapi_connection.begin()

    @override
    def do_commit(self, dbapi_connection: Any) -> None:
        super().do_commit(dbapi_connection)  # type: ignore[no-untyped-call]
        dbapi_connection.end_turn()

    @override
    def do_rollback(self, dbapi_connection: Any) -> None:
        try:
            super().do_rollback(dbapi_connection)  # type: ignore[no-untyped-call]
        finally:
            dbapi_connection.end_turn()


registry.register("sqlite.saanphaen", __name__, "SqliteDialect")


def begin(connection: Connection, *, writes: bool) -> RootTransaction:
    """Begin a transaction. A read-only transaction sees one consistent snapshot in all its queries.

    On SQLite, a write transaction waits for the write lock here instead of at its first write.
    """
    raw: Any = connection.connection.dbapi_connection
    if not isinstance(raw, _Connection):
        raw.set_repeatable_read(not writes)
        return connection.begin()
    raw.will_write = writes
    try:
        return connection.begin()
    finally:
        raw.will_write = False


def open_database(
    url: str | URL, *, busy_timeout_ms: int = 10_000, pool_size: int = 5, patience: float | None = None
) -> Engine:
    """Create a SQLAlchemy engine that is configured for use with the process engine.

    Args:
        url: `sqlite://` (in memory), `sqlite:///file.db` or a `postgresql://` URL.
        busy_timeout_ms: How long SQLite waits for another writer.
        pool_size: The number of PostgreSQL connections to keep open.
        patience: The timeout in seconds for each PostgreSQL response, or None for no timeout.

    Raises:
        InvalidArgument: The URL is malformed, or is for an unsupported database.
        DatabaseUnavailable: The driver of PostgreSQL is not installed.
    """
    try:
        parsed = make_url(url)
    except (ArgumentError, ValueError):
        # The original error can quote a password.
        raise InvalidArgument(f"This is not the url of a database. {_URL_FORMS}", argument="url") from None
    name = parsed.get_backend_name()
    if name == "sqlite":
        if parsed.host or parsed.port or parsed.username or parsed.password:
            raise InvalidArgument(f"Expected three slashes before the file of SQLite. {_URL_FORMS}", argument="url")
        return _open_sqlite(parsed, busy_timeout_ms)
    if name == "postgresql":
        return _open_postgresql(parsed, pool_size, patience)
    raise InvalidArgument(f"Expected a url of SQLite or PostgreSQL, but got {name!r}. {_URL_FORMS}", argument="url")


def is_in_memory(url: URL) -> bool:
    """Return whether the URL names an in-memory database."""
    return url.get_backend_name() == "sqlite" and url.database in (None, "", ":memory:")


def _open_sqlite(url: URL, busy_timeout_ms: int) -> Engine:
    options: dict[str, Any] = {
        "hide_parameters": True,  # Keeps user data out of error messages and logs.
        "connect_args": {
            "check_same_thread": False,
            "timeout": busy_timeout_ms / 1000,
            "factory": _Connection,
            "cached_statements": 512,  # The default cache is too small, and preparing a statement is expensive.
        },
    }
    if is_in_memory(url):
        options["poolclass"] = StaticPool
    else:
        # Unlimited, because connections that are kept open never return to the pool.
        options["max_overflow"] = -1
    engine = create_engine(url.set(drivername="sqlite+saanphaen"), **options)
    write_queue = _open_write_queue(url, timeout=min(_WRITE_QUEUE_TIMEOUT, busy_timeout_ms / 1000))

    @event.listens_for(engine, "connect")
    def prepare(connection: DBAPIConnection, _entry: ConnectionPoolEntry) -> None:
        assert isinstance(connection, _Connection)
        connection.write_queue = write_queue
        connection.isolation_level = None
        for pragma in (
            "journal_mode = WAL",
            "synchronous = FULL",
            "foreign_keys = ON",
            f"busy_timeout = {busy_timeout_ms}",
            "journal_size_limit = 67108864",
            "wal_autocheckpoint = 4000",  # A page that changes often is written back once, not each time.
            "cache_size = -16384",
            "secure_delete = ON",  # Erased names must not remain in the file or its backups.
        ):
            connection.execute(f"PRAGMA {pragma}")

    return engine


def _open_write_queue(url: URL, *, timeout: float) -> WriteQueue | None:
    if is_in_memory(url) or sys.platform == "win32":
        return None
    from saanphaen.engine.store.write_queue import WriteQueue  # It needs system calls that not every platform has.

    with suppress(OSError):  # SQLite reports a missing folder itself.
        return WriteQueue(str(url.database), timeout=timeout)
    return None


def _open_postgresql(url: URL, pool_size: int, timeout: float | None) -> Engine:
    try:
        import_module("psycopg")
    except ImportError as error:
        raise DatabaseUnavailable(
            f"Expected the driver of PostgreSQL, but it is not installed: install {distribution_name()}[postgres].",
            reason="driver",
        ) from error
    from saanphaen.engine.store.outages import Outage, ServerSilent
    from saanphaen.engine.store.postgresql import DRIVER

    url, options = read_pooling(url, timeout=timeout)
    engine = create_engine(
        url.set(drivername=f"postgresql+{DRIVER}"),
        pool_size=pool_size,
        max_overflow=pool_size * 2,
        pool_use_lifo=True,  # The most recently used server process has the warmest caches.
        hide_parameters=True,
        connect_args=options,
    )
    outage = Outage()
    driver = engine.dialect.loaded_dbapi

    @event.listens_for(engine, "do_connect")
    def connect(dialect: Dialect, _entry: ConnectionPoolEntry, arguments: Any, named: Any) -> Any:
        """Connect, unless another connection has just found that the server does not respond."""
        outage.fail_if_blocked()
        try:
            connection: Any = dialect.connect(*arguments, **named)
        except driver.errors.ConnectionTimeout:
            outage.confirm()
            raise
        connection.set_response_timeout(timeout, outage)
        return connection

    @event.listens_for(engine, "checkin")
    def mark_used(_connection: DBAPIConnection | None, entry: ConnectionPoolEntry) -> None:
        entry.info["used"] = True

    @event.listens_for(engine, "checkout")
    def ping_if_idle(connection: DBAPIConnection, entry: ConnectionPoolEntry, _proxy: PoolProxiedConnection) -> None:
        """Ping the server if the connection has been idle. A recently used connection is not checked."""
        if "used" in entry.info:
            outage.fail_if_blocked()  # A new connection has already checked this in `connect`.
        raw: Any = connection
        if raw.is_fresh:
            return
        try:
            with raw.temporary_timeout(_PING_TIMEOUT):
                engine.dialect.do_ping(connection)
        except driver.Error as error:
            if isinstance(error, ServerSilent):
                outage.confirm()
            raise InvalidatePoolError from error
        outage.end()

    return engine
