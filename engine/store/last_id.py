"""Keeps SQLite from issuing the ID of a purged row again.

SQLite gives a new row the highest ID in its table plus one. After a purge, a new job could therefore get the ID that a
payment service has already seen. `AUTOINCREMENT` would prevent this too, but would write one more page at every commit.
PostgreSQL's sequences never go back.
"""

from __future__ import annotations

from typing import Any, Final

from sqlalchemy import ColumnElement, Connection, func, select
from sqlalchemy.dialects import sqlite
from sqlalchemy.ext.compiler import compiles
from sqlalchemy.orm import Mapped, mapped_column
from sqlalchemy.sql.compiler import SQLCompiler
from sqlalchemy.sql.visitors import InternalTraversal

from saanphaen.engine.store.base import BIG, Base, Ref, Txt

TABLES_WITH_PUBLIC_IDS: Final = ("bpm_process_instance", "bpm_task", "bpm_job", "bpm_incident", "bpm_message")
"""The purged tables whose IDs programs see. Every INSERT into them sets `id` to `UnusedId`."""


class LastIdRow(Base):
    """The highest ID that a table had before a purge. Only SQLite has these rows."""

    __tablename__ = "bpm_last_id"
    __table_args__ = ({"sqlite_with_rowid": False},)

    table_name: Mapped[Txt] = mapped_column(primary_key=True)
    last_id: Mapped[Ref]


class UnusedId(ColumnElement[int]):
    """The value of `id` in an INSERT of one row, which is an ID that the table has never had."""

    type = BIG
    _traverse_internals = [("table_name", InternalTraversal.dp_string)]  # noqa: RUF012 (SQLAlchemy's cache key)

    def __init__(self, row_class: Any) -> None:
        self.table_name: str = row_class.__tablename__


@compiles(UnusedId)
def _after_last_id(element: UnusedId, _compiler: SQLCompiler, **_options: Any) -> str:
    """Select the ID after the last purged one, or NULL, for which SQLite chooses the ID as usual."""
    return (
        f"(SELECT last_id + 1 FROM bpm_last_id WHERE table_name = '{element.table_name}'"  # noqa: S608 (our own name)
        f" AND last_id > (SELECT coalesce(max(id), 0) FROM {element.table_name}))"
    )


@compiles(UnusedId, "postgresql")
def _from_sequence(_element: UnusedId, _compiler: SQLCompiler, **_options: Any) -> str:
    return "DEFAULT"


def remember_last_ids(connection: Connection) -> None:
    """Store each table's highest ID. Call this before you delete rows, in the same transaction."""
    if connection.dialect.name != "sqlite":
        return
    for name in TABLES_WITH_PUBLIC_IDS:
        highest = select(func.coalesce(func.max(Base.metadata.tables[name].c.id), 0)).scalar_subquery()
        insert = sqlite.insert(LastIdRow).values(table_name=name, last_id=highest)
        higher = func.max(LastIdRow.last_id, insert.excluded.last_id)
        connection.execute(insert.on_conflict_do_update(index_elements=["table_name"], set_={"last_id": higher}))
