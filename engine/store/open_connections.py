"""Keeps connections open between units of work, because a pool checkout costs as much as a query."""

from __future__ import annotations

import threading
import time
from collections import deque
from contextlib import suppress
from typing import Any, Final

from sqlalchemy import Connection, Engine, QueuePool
from typing_extensions import override

from engine.errors import DatabaseUnavailable
from engine.store.database import is_in_memory
from engine.store.forks import MindsForks, follow_forks

_KEPT: Final = 8  # One per thread of a web process. Each caches database pages in memory.
_FORK_WAITS: Final = 10.0  # Seconds that a fork waits for other threads' units of work.
_LOOKS_AGAIN: Final = 0.001
_FORKED: Final = (
    "Expected a fork between units of work, but one was open, and SQLite cannot share that with a child; fork outside"
    " of units of work and handlers, or start the child by `spawn`."
)
# A child never closes or garbage-collects these, because that would roll back its parent's work.
_of_the_parent: Final[list[object]] = []


class OpenConnections(MindsForks):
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
        self._door = threading.Lock()  # Held during a fork.
        self._is_spoilt = False
        follow_forks(self)

    def lend(self) -> Connection:
        """Return a connection without a transaction. The caller must return it with `take_back`.

        Raises:
            DatabaseUnavailable: This process was forked during an SQLite transaction.
        """
        if self._is_spoilt:
            raise DatabaseUnavailable(_FORKED, reason="forked")
        thread = threading.get_ident()
        placeholder = object()
        self._enter(placeholder, thread)
        try:
            connection = self._take()
            self._lent[connection] = thread
        finally:
            del self._lent[placeholder]
        return connection

    def _enter(self, placeholder: object, thread: int) -> None:
        """Register a thread as a borrower, waiting for any fork to finish.

        A thread that already has a connection does not wait, because the fork is waiting for that thread.
        """
        has_lock = self._door.acquire(blocking=False) or (thread not in self._threads() and self._door.acquire())
        self._lent[placeholder] = thread
        if has_lock:
            self._door.release()

    def _take(self) -> Connection:
        with suppress(IndexError):
            connection = self._free.pop()
            raw: Any = connection.connection.dbapi_connection
            if raw.is_fresh:
                return connection
            self._close_free()  # The other free connections have been idle even longer.
            connection.close()
        return self._engine.connect()

    def take_back(self, connection: Connection) -> None:
        """Keep a returned connection for reuse, or close it if it is not in a clean state."""
        try:
            self._keep(connection)
        finally:
            self._lent.pop(connection, None)

    def _keep(self, connection: Connection) -> None:
        has_ended = connection.get_transaction() is None  # A transaction that failed to end is still set.
        is_unusable = connection.invalidated or connection.closed or connection.get_execution_options()
        if is_unusable or not has_ended or not self._wants_more():
            connection.close()
            return
        self._free.append(connection)
        if not self._stay_open:  # Another thread has just called `close`.
            self.close()

    def _wants_more(self) -> bool:
        if not self._stay_open or len(self._free) >= _KEPT:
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
        self._door.acquire()
        deadline = time.monotonic() + _FORK_WAITS
        while (threads := self._threads()) and threading.get_ident() not in threads and time.monotonic() < deadline:
            time.sleep(_LOOKS_AGAIN)
        if not self._lent and not is_in_memory(self._engine.url):
            self._close_free()
            self._engine.dispose()

    @override
    def after_fork(self, *, in_child: bool) -> None:
        self._door.release()
        if not in_child:
            return
        _of_the_parent.extend(self._lent)
        if self._is_sqlite:
            self._is_spoilt = self._is_spoilt or bool(self._lent)
        else:
            _of_the_parent.extend(self._free)
            self._free.clear()
            self._engine.dispose(close=False)
        self._lent.clear()

    def _threads(self) -> set[int]:
        return set(self._lent.copy().values())

    def _close_free(self) -> None:
        with suppress(IndexError):  # another thread may take the last one
            while self._free:
                self._free.pop().close()
