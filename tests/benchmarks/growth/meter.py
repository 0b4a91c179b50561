"""Measures the time, the longest write transaction, the SQL statements and the largest page of some work."""

import time
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from unittest.mock import patch

from saanphaen.engine.store.database import SqliteDialect, _Connection
from saanphaen.engine.store.postgresql import PostgresDialect


@dataclass
class Cost:
    """What one action cost. Statements are counted on SQLite only, and a batch counts once."""

    seconds: float = 0
    lock_seconds: float = 0
    statements: int = 0
    page_bytes: int = 0


class Meter:
    """Watches all database connections of this process.

    A write transaction counts as a lock from its start to its end. That is exact on SQLite. PostgreSQL locks only rows,
    and only from their first use, so its figure is an upper bound.
    """

    def __init__(self, clock=time.perf_counter):
        self._clock = clock
        self._cost = Cost()
        self._writing_since = {}

    @contextmanager
    def measuring(self):
        """Yield a cost, which is complete when the block ends."""
        self._cost = cost = Cost()
        began = self._clock()
        yield cost
        cost.seconds = self._clock() - began
        self._cost = Cost()

    def note_page(self, size):
        self._cost.page_bytes = max(self._cost.page_bytes, size)

    @contextmanager
    def installed(self):
        """Watch the connections that are opened in this block."""
        with ExitStack() as stack:
            for dialect in (SqliteDialect, PostgresDialect):
                stack.enter_context(_followed_by(dialect, "do_begin", self._note_begin))
                stack.enter_context(_followed_by(dialect, "do_commit", self._note_end))
                stack.enter_context(_followed_by(dialect, "do_rollback", self._note_end))
            for method in ("execute", "run_statement"):  # The engine's prepared statements bypass SQLAlchemy.
                stack.enter_context(_followed_by(_Connection, method, self._note_prepared))
            for method in ("do_execute", "do_executemany", "do_execute_no_params"):
                stack.enter_context(_followed_by(SqliteDialect, method, self._note_statement))
            yield self

    def _note_begin(self, _dialect, connection):
        is_sqlite = hasattr(connection, "will_write")
        if connection.will_write if is_sqlite else connection.isolation_level is None:
            self._writing_since[id(connection.dbapi_connection)] = self._clock()

    def _note_end(self, _dialect, connection):
        began = self._writing_since.pop(id(getattr(connection, "dbapi_connection", connection)), None)
        if began is not None:
            self._cost.lock_seconds = max(self._cost.lock_seconds, self._clock() - began)

    def _note_prepared(self, _connection, sql, *_parameters):
        self._cost.statements += not sql.startswith(("BEGIN", "PRAGMA"))

    def _note_statement(self, *_details):
        self._cost.statements += 1


def _followed_by(owner, name, listener):
    """Patch a method so that it calls the listener afterwards, with the same arguments."""
    original = getattr(owner, name)

    def method(*arguments):
        result = original(*arguments)
        listener(*arguments)
        return result

    return patch.object(owner, name, method)
