"""Connections that stay open between units of work: to take one from SQLAlchemy's pool costs as much as a question."""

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

_KEPT: Final = 8  # as many as a web process has threads; each keeps pages of the file in memory
_FORK_WAITS: Final = 10.0  # seconds, for the units of work of other threads
_LOOKS_AGAIN: Final = 0.001
_FORKED: Final = (
    "Expected a fork between units of work, but one was open, and SQLite cannot share that with a child; fork outside"
    " of units of work and handlers, or start the child by `spawn`."
)
_of_the_parent: Final[list[object]] = []  # never closed nor collected: that would roll the parent's work back


class OpenConnections(MindsForks):
    """Lends the connections of a database; they stay open for the next one who asks.

    One to a server that has been idle goes back to the pool first, which finds out whether that is still there.

    A child of a fork makes its own. None to a SQLite file may be open at that moment: the child would believe that it
    has the locks of its parent, and what it writes could be lost (sqlite.org/howtocorrupt.html). Idle connections to a
    server are closed too, so that a parent that only supervises its children holds none.
    """

    def __init__(self, engine: Engine) -> None:
        self._engine = engine
        self._is_sqlite = engine.dialect.name == "sqlite"
        self._stay_open = True
        self._free: deque[Connection] = deque()
        self._lent: dict[object, int] = {}  # connections, and places of those that are being made, with their threads
        self._door = threading.Lock()  # shut during a fork
        self._is_spoilt = False
        follow_forks(self)

    def lend(self) -> Connection:
        """Return a connection without a transaction, to be given back.

        Raises:
            DatabaseUnavailable: This process was forked in the middle of a transaction of SQLite.
        """
        if self._is_spoilt:
            raise DatabaseUnavailable(_FORKED, reason="forked")
        thread, place = threading.get_ident(), object()
        self._enter(place, thread)
        try:
            connection = self._take()
            self._lent[connection] = thread
        finally:
            del self._lent[place]
        return connection

    def _enter(self, place: object, thread: int) -> None:
        """Count as one who has a connection; during a fork only who has one already, and is waited for, gets more."""
        has_door = self._door.acquire(blocking=False) or (thread not in self._threads() and self._door.acquire())
        self._lent[place] = thread
        if has_door:
            self._door.release()

    def _take(self) -> Connection:
        with suppress(IndexError):
            connection = self._free.pop()
            raw: Any = connection.connection.dbapi_connection
            if raw.is_fresh:
                return connection
            self._close_free()  # they are older still
            connection.close()
        return self._engine.connect()

    def take_back(self, connection: Connection) -> None:
        """Keep a connection for the next one, unless something is still going on in it."""
        try:
            self._keep(connection)
        finally:
            self._lent.pop(connection, None)

    def _keep(self, connection: Connection) -> None:
        has_ended = connection.get_transaction() is None  # one whose end failed is still there
        is_spoilt = connection.invalidated or connection.closed or connection.get_execution_options()
        if is_spoilt or not has_ended or not self._wants_more():
            connection.close()
            return
        self._free.append(connection)
        if not self._stay_open:  # closed by another thread in this very moment
            self.close()

    def _wants_more(self) -> bool:
        if not self._stay_open or len(self._free) >= _KEPT:
            return False
        pool = self._engine.pool  # that of a server has an end: beyond its size, somebody may be waiting there
        return self._is_sqlite or (isinstance(pool, QueuePool) and pool.overflow() <= 0)

    def close(self) -> None:
        """Give all back that nobody has; from now on none stays open."""
        self._stay_open = False
        self._close_free()

    @override
    def before_fork(self) -> None:
        """Let the units of work of other threads end, and none begin; they may be waiting for one of this thread."""
        self._door.acquire()
        until = time.monotonic() + _FORK_WAITS
        while (threads := self._threads()) and threading.get_ident() not in threads and time.monotonic() < until:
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
