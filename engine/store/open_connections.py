"""Keeps connections open between units of work, because a pool checkout costs as much as a query."""

from __future__ import annotations

import threading
import time
from collections import deque
from contextlib import suppress
from typing import Any, Final

from sqlalchemy import Connection, Engine, QueuePool
from typing_extensions import override

from saanphaen.engine.errors import DatabaseUnavailable
from saanphaen.engine.store.database import is_in_memory
from saanphaen.engine.store.forks import ForkListener, register_fork_listener

_MAX_IDLE_CONNECTIONS: Final = 8  # One per thread of a web process. Each caches database pages in memory.
_FORK_TIMEOUT: Final = 10.0  # Seconds that a fork waits for other threads' units of work.
_POLL_INTERVAL: Final = 0.001
_FORKED_MESSAGE: Final = (
    "Expected a fork between units of work, but one was open, and SQLite cannot share that with a child; fork outside"
    " of units of work and handlers, or start the child by `spawn`."
)
# A child never closes or garbage-collects these, because that would roll back its parent's work.
_inherited_connections: Final[list[object]] = []


class OpenConnections(ForkListener):
    """Lends out the connections of a database, and keeps them open for reuse.

    An idle PostgreSQL connection first goes back to the pool, which checks that the server still responds.

    A forked child opens its own connections. No connection to an SQLite file may be open during the fork, because the
    child would assume that it holds its parent's locks and its writes could be lost (sqlite.org/howtocorrupt.html).
    Idle PostgreSQL connections are closed too, so that a parent that only supervises its children holds none.
    """

    def __init__(self, engine: Engine) -> None:
        self._engine = engine
        self._is_sqlite = engine.dialect.name == "sqlite"
        self._stay_open = True
        self._free: deque[Connection] = deque()
        # The thread ID for each lent connection, and for the placeholder of each one being opened.
        self._lent: dict[object, int] = {}
        self._fork_lock = threading.Lock()  # Held during a fork.
        self._forked_in_transaction = False
        register_fork_listener(self)

    def lend(self) -> Connection:
        """Return a connection without a transaction. The caller must return it with `release_connection`.

        Raises:
            DatabaseUnavailable: This process was forked during an SQLite transaction.
        """
        if self._forked_in_transaction:
            raise DatabaseUnavailable(_FORKED_MESSAGE, reason="forked")
        thread = threading.get_ident()
        placeholder = object()
        self._register_borrower(placeholder, thread)
        try:
            connection = self._reuse_or_connect()
            self._lent[connection] = thread
        finally:
            del self._lent[placeholder]
        return connection

    def _register_borrower(self, placeholder: object, thread: int) -> None:
        """Register a thread as a borrower, waiting for any fork to finish.

        A thread that already has a connection does not wait, because the fork is waiting for that thread.
        """
        has_lock = self._fork_lock.acquire(blocking=False) or (
            thread not in self._threads() and self._fork_lock.acquire()
        )
        self._lent[placeholder] = thread
        if has_lock:
            self._fork_lock.release()

    def _reuse_or_connect(self) -> Connection:
        with suppress(IndexError):
            connection = self._free.pop()
            raw: Any = connection.connection.dbapi_connection
            if raw.is_fresh:
                return connection
            self._close_free()  # The other free connections have been idle even longer.
            connection.close()
        return self._engine.connect()

    def release_connection(self, connection: Connection) -> None:
        """Keep a returned connection for reuse, or close it if it is not in a clean state."""
        try:
            self._keep_or_close(connection)
        finally:
            self._lent.pop(connection, None)

    def _keep_or_close(self, connection: Connection) -> None:
        has_ended = connection.get_transaction() is None  # A transaction that failed to end is still set.
        is_unusable = connection.invalidated or connection.closed or connection.get_execution_options()
        if is_unusable or not has_ended or not self._can_keep_another():
            connection.close()
            return
        self._free.append(connection)
        if not self._stay_open:  # Another thread has just called `close`.
            self.close()

    def _can_keep_another(self) -> bool:
        if not self._stay_open or len(self._free) >= _MAX_IDLE_CONNECTIONS:
            return False
        # A PostgreSQL pool is limited, so another thread may be waiting if it has overflowed.
        pool = self._engine.pool
        return self._is_sqlite or (isinstance(pool, QueuePool) and pool.overflow() <= 0)

    def close(self) -> None:
        """Return all free connections to the pool, and keep none open from now on."""
        self._stay_open = False
        self._close_free()

    @override
    def before_fork(self) -> None:
        """Block new units of work, and wait for those of other threads to end.

        If this thread has an open unit of work, it does not wait, because the others may be waiting for it.
        """
        self._fork_lock.acquire()
        deadline = time.monotonic() + _FORK_TIMEOUT
        while (threads := self._threads()) and threading.get_ident() not in threads and time.monotonic() < deadline:
            time.sleep(_POLL_INTERVAL)
        if not self._lent and not is_in_memory(self._engine.url):
            self._close_free()
            self._engine.dispose()

    @override
    def after_fork(self, *, in_child: bool) -> None:
        self._fork_lock.release()
        if not in_child:
            return
        _inherited_connections.extend(self._lent)
        if self._is_sqlite:
            self._forked_in_transaction = self._forked_in_transaction or bool(self._lent)
        else:
            _inherited_connections.extend(self._free)
            self._free.clear()
            self._engine.dispose(close=False)
        self._lent.clear()

    def _threads(self) -> set[int]:
        return set(self._lent.copy().values())

    def _close_free(self) -> None:
        with suppress(IndexError):  # another thread may take the last one
            while self._free:
                self._free.pop().close()
