"""SQL fragments and bulk-loading support that work on both SQLite and PostgreSQL."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Final

from sqlalchemy import Connection
from sqlalchemy.exc import ProgrammingError

# One large prime for each pseudo-random stream. The streams are reproducible and independent of each other.
_MULTIPLIERS: Final = (
    1_103_515_249,
    1_220_703_133,
    1_664_525_021,
    1_597_334_677,
    1_812_433_253,
    1_566_083_941,
    1_181_783_497,
)
_MODULUS: Final = 2_147_483_647
_BULK_CACHE_KB: Final = 400_000


class BulkSql:
    """Builds and runs SQL in the dialect of one connection."""

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self.is_postgresql = connection.dialect.name == "postgresql"

    @staticmethod
    def numbers(count: int) -> str:
        """Return a CTE `numbers(i)` with the integers from 0 to `count - 1`."""
        last = count - 1
        return f"WITH RECURSIVE numbers(i) AS (SELECT CAST(0 AS BIGINT) UNION ALL SELECT i + 1 FROM numbers WHERE i < {last})"

    @staticmethod
    def random(stream: int, number: str, limit: str | int) -> str:
        """Return SQL for a pseudo-random integer from 0 to `limit - 1`, determined by `stream` and `number`."""
        return f"((({number}) + 1) * {_MULTIPLIERS[stream]} % {_MODULUS} / 7 % ({limit}))"

    def moment(self, seconds: str) -> str:
        """Return SQL that converts seconds since 1970 to a timestamp."""
        if self.is_postgresql:
            return f"to_timestamp({seconds})"
        return f"strftime('%Y-%m-%d %H:%M:%S.000000', {seconds}, 'unixepoch')"

    def iso(self, column: str) -> str:
        """Return SQL that formats a timestamp column as ISO 8601 in UTC, for JSON."""
        if self.is_postgresql:
            return f'to_char({column}, \'YYYY-MM-DD"T"HH24:MI:SS"+00:00"\')'
        return f"strftime('%Y-%m-%dT%H:%M:%S+00:00', {column})"

    @property
    def far_future(self) -> str:
        """The far-future timestamp that represents a missing date."""
        return "timestamptz '9999-12-31 00:00:00+00'" if self.is_postgresql else "'9999-12-31 00:00:00.000000'"

    @property
    def no_hash(self) -> str:
        """A placeholder hash of 32 zero bytes."""
        return f"'\\x{'00' * 32}'::bytea" if self.is_postgresql else "zeroblob(32)"

    @property
    def false_literal(self) -> str:
        """The SQL literal for false."""
        return "false" if self.is_postgresql else "0"

    @contextmanager
    def bulk(self) -> Iterator[None]:
        """Drop the indexes during a bulk insert, and recreate them afterwards.

        On PostgreSQL, this also suspends foreign key checks, and finally updates the sequences and statistics.
        """
        if self.is_postgresql:
            indexes = self.run(
                "SELECT i.indexname, i.indexdef FROM pg_indexes i LEFT JOIN pg_constraint c ON c.conname = i.indexname"
                " WHERE i.schemaname = current_schema() AND c.oid IS NULL"
            )
            self._set_foreign_key_checks(on=False)
        else:
            self.run(f"PRAGMA cache_size = -{_BULK_CACHE_KB}")
            indexes = self.run("SELECT name, sql FROM sqlite_master WHERE type = 'index' AND sql IS NOT NULL")
        for name, _definition in indexes:
            self.run(f'DROP INDEX "{name}"')
        yield
        for _name, definition in indexes:
            self.run(definition)
        if self.is_postgresql:
            self._set_foreign_key_checks(on=True)
            self._advance_sequences()
            self.run("ANALYZE")
        else:
            self.run("PRAGMA cache_size = -16384")

    def _set_foreign_key_checks(self, *, on: bool) -> None:
        """Turn PostgreSQL's foreign key checks on or off. Without the privilege, they stay on and loading is slower."""
        try:
            with self._connection.begin_nested():
                self.run(f"SET LOCAL session_replication_role = {'origin' if on else 'replica'}")
        except ProgrammingError:
            return

    def _advance_sequences(self) -> None:
        """Advance PostgreSQL's sequences past the IDs that were inserted explicitly."""
        serial_tables = self.run(
            "SELECT table_name FROM information_schema.columns WHERE table_schema = current_schema()"
            " AND column_name = 'id' AND column_default LIKE 'nextval%'"
        )
        for (table,) in serial_tables:
            self.run(
                f"SELECT setval(pg_get_serial_sequence('{table}', 'id'), coalesce(max(id), 0) + 1, false) FROM {table}"
            )

    def analyze(self, *tables: str) -> None:
        """Update PostgreSQL's statistics for new tables. SQLite needs none for the bulk statements."""
        if self.is_postgresql:
            for table in tables:
                self.run(f"ANALYZE {table}")

    def run(self, statement: str) -> list[tuple[str, ...]]:
        """Run a statement without parameter substitution, and return its rows."""
        result = self._connection.exec_driver_sql(statement, execution_options={"no_parameters": True})
        return [tuple(row) for row in result] if result.returns_rows else []
