"""A statement with many rows of values has the same effect on PostgreSQL, whichever way it is sent."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator

import pytest
from sqlalchemy import Connection, bindparam, delete, insert, select, update
from sqlalchemy.exc import IntegrityError

from saanphaen.engine import open_database
from saanphaen.engine.store import OutboxRow
from saanphaen.engine.store.batches import Batch, as_batch

_OUTBOX = OutboxRow.__table__
_AT = dt.datetime(2026, 2, 3, 4, 5, 6, 7, tzinfo=dt.timezone(dt.timedelta(hours=7)))
_INSERT = "INSERT INTO t (a, b) VALUES (%(a)s::VARCHAR, %(b)s::BIGINT)"


@pytest.fixture
def connection(database_url: str) -> Iterator[Connection]:
    engine = open_database(database_url)
    with engine.connect() as opened:
        yield opened
    engine.dispose()


def _rows(*topics: str | None) -> list[dict[str, object]]:
    return [{"topic": topic, "payload": "{}", "at": _AT} for topic in topics]


@pytest.mark.both_databases
def test_inserted_rows_keep_their_order_and_special_characters(connection: Connection) -> None:
    topics = ["น่าน", "", "\\N", "\\.", "a\tb\r\nc\\", "%(a)s"]

    connection.execute(insert(_OUTBOX), _rows(*topics))

    stored = connection.execute(select(_OUTBOX.c.topic, _OUTBOX.c.at).order_by(_OUTBOX.c.id))
    assert stored.all() == [(topic, _AT) for topic in topics]


@pytest.mark.both_databases
def test_a_refused_row_fails_the_batch_and_leaves_the_connection_usable(connection: Connection) -> None:
    with pytest.raises(IntegrityError):
        connection.execute(insert(_OUTBOX), _rows("first", None))
    connection.rollback()

    assert connection.scalars(select(_OUTBOX.c.topic)).all() == []


@pytest.mark.both_databases
def test_updates_and_deletions_count_the_rows_of_the_whole_batch(connection: Connection) -> None:
    connection.execute(insert(_OUTBOX), _rows("a", "a", "b", "c"))
    is_named = _OUTBOX.c.topic == bindparam("old")
    renames = [{"old": "a", "new": "x"}, {"old": "missing", "new": "y"}, {"old": "b", "new": "z"}]

    renamed = connection.execute(update(_OUTBOX).where(is_named).values(topic=bindparam("new")), renames)
    deleted = connection.execute(delete(_OUTBOX).where(is_named), [{"old": "c"}, {"old": "z"}])

    assert (renamed.rowcount, deleted.rowcount) == (3, 2)
    assert connection.scalars(select(_OUTBOX.c.topic)).all() == ["x", "x"]


def test_only_a_plain_insert_with_exact_types_becomes_a_copy() -> None:
    rows = [{"b": 1, "a": "x"}, {"a": None, "b": 2}]
    values = [["x", 1], [None, 2]]
    upsert = "INSERT INTO t (a, b) VALUES ($1::VARCHAR, $2::BIGINT) ON CONFLICT DO NOTHING"

    assert as_batch(_INSERT, rows) == Batch("COPY t (a, b) FROM STDIN", values)
    assert as_batch(f"{_INSERT} ON CONFLICT DO NOTHING", rows) == Batch(upsert, values)
    assert as_batch(_INSERT, [*rows, {"a": "y", "b": 2.0}]) is None
