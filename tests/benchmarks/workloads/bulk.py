"""Creates many rows quickly, by cloning rows that the product wrote inside the database."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import closing
from typing import TYPE_CHECKING, Final

from sqlalchemy import text

from saanphaen.engine import Base, open_database

if TYPE_CHECKING:
    from sqlalchemy import Connection

_CHUNK: Final = 100_000


def clone(connection: Connection, table: str, where: str, count: int, changes: Mapping[str, str]) -> None:
    """Insert copies of a table's matching rows, numbered `n` from 1 to `count`.

    Args:
        connection: A connection with an open transaction.
        table: The table's name.
        where: The SQL condition that selects the rows to copy.
        count: The number of copies of each row.
        changes: SQL expressions for the columns that differ. They can use `n` and the original's columns.
    """
    columns = [column.name for column in Base.metadata.tables[table].columns]
    values = ", ".join(changes.get(name, name) for name in columns)
    statement = text(
        "WITH RECURSIVE numbers (n) AS"
        " (SELECT CAST(:first AS BIGINT) UNION ALL SELECT n + 1 FROM numbers WHERE n < :last)"
        f" INSERT INTO {table} ({', '.join(columns)}) SELECT {values} FROM {table}, numbers WHERE {where}"
    )
    for first in range(1, count + 1, _CHUNK):
        connection.execute(statement, {"first": first, "last": min(first + _CHUNK - 1, count)})
    if "id" in columns and connection.dialect.name == "postgresql":
        connection.execute(
            text(f"SELECT setval(pg_get_serial_sequence('{table}', 'id'), (SELECT max(id) FROM {table}))")
        )


def run_maintenance(url: str) -> None:
    """Do the maintenance that would follow a bulk insert: VACUUM ANALYZE, or a WAL checkpoint on SQLite."""
    database = open_database(url)
    try:
        with closing(database.raw_connection()) as connection:
            driver = connection.driver_connection
            assert driver is not None
            if database.dialect.name == "sqlite":
                driver.execute("PRAGMA wal_checkpoint(TRUNCATE)")
                return
            connection.rollback()
            driver.autocommit = True
            driver.execute("VACUUM ANALYZE")
            driver.autocommit = False
    finally:
        database.dispose()
