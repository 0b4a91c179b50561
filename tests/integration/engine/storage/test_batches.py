"""A statement with many rows of values has the same effect on PostgreSQL, whichever way it is sent."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator

import pytest
from sqlalchemy import (
    JSON,
    Boolean,
    Connection,
    DateTime,
    Integer,
    bindparam,
    column,
    delete,
    insert,
    select,
    table,
    update,
)
from sqlalchemy.exc import IntegrityError

from saanphaen.engine import open_database
from saanphaen.engine.store import OutboxRow
from saanphaen.engine.store.batches import MIN_COPIED_ROWS, Batch, as_batch, as_copy

_OUTBOX = OutboxRow.__table__
_AT = dt.datetime(2026, 2, 3, 4, 5, 6, 7, tzinfo=dt.timezone(dt.timedelta(hours=7)))
_COUNTED = {"preserve_rowcount": True}
_INSERT = "INSERT INTO t (a, b) VALUES (%(a)s::VARCHAR, %(b)s::BIGINT)"
_UPDATE_TRIGGER = "CREATE TRIGGER g BEFORE UPDATE ON t EXECUTE FUNCTION suppress_redundant_updates_trigger()"


@pytest.fixture
def connection(database_url: str) -> Iterator[Connection]:
    engine = open_database(database_url)
    with engine.connect() as opened:
        yield opened
    engine.dispose()


def _rows(*topics: str | None) -> list[dict[str, object]]:
    return [{"topic": topic, "payload": "{}", "at": _AT} for topic in topics]


@pytest.mark.both_databases
@pytest.mark.parametrize("times", [1, MIN_COPIED_ROWS])
def test_inserted_rows_keep_their_order_and_special_characters(connection: Connection, times: int) -> None:
    topics = ["น่าน", "", "\\N", "\\.", "a\tb\r\nc\\", "%(a)s"] * times

    assert connection.execute(insert(_OUTBOX), _rows(*topics), execution_options=_COUNTED).rowcount == len(topics)

    stored = connection.execute(select(_OUTBOX.c.topic, _OUTBOX.c.at).order_by(_OUTBOX.c.id))
    assert stored.all() == [(topic, _AT) for topic in topics]


@pytest.mark.both_databases
@pytest.mark.parametrize("times", [1, MIN_COPIED_ROWS])
def test_a_refused_row_fails_the_batch_and_leaves_the_connection_usable(connection: Connection, times: int) -> None:
    with pytest.raises(IntegrityError):
        connection.execute(insert(_OUTBOX), _rows("first", None) * times)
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


def test_only_values_with_exact_types_are_sent_without_the_driver() -> None:
    rows = [{"b": 1, "a": "x"}, {"a": None, "b": 2}]
    numbered = "INSERT INTO t (a, b) VALUES ($1::VARCHAR, $2::BIGINT)"

    assert as_batch(_INSERT, rows) == Batch(numbered, [["x", 1], [None, 2]])
    assert as_batch(_INSERT, [*rows, {"a": "y", "b": 2.0}]) is None


@pytest.fixture
def host(postgres_url: str) -> Iterator[Connection]:
    """A connection whose transaction has created a host program's table."""
    engine = open_database(postgres_url)
    with engine.connect() as opened:
        opened.exec_driver_sql("SET LOCAL TimeZone = UTC; CREATE TABLE t (n integer, at timestamptz)")
        yield opened
    engine.dispose()


def test_rows_with_booleans_are_copied_too(host: Connection) -> None:
    host.exec_driver_sql("ALTER TABLE t ADD flag boolean")
    flags = table("t", column("n", Integer), column("flag", Boolean))
    rows = [{"n": number, "flag": flag} for number, flag in enumerate([True, False, None] * MIN_COPIED_ROWS)]

    result = host.execute(insert(flags), rows)

    assert as_batch(result.context.statement, rows) is not None
    assert host.execute(select(flags).order_by(flags.c.n)).mappings().all() == rows


@pytest.mark.parametrize(
    ("change", "ending", "expected"),
    [
        ("SELECT 1", "", "COPY t (a, b) FROM STDIN"),
        (_UPDATE_TRIGGER, "", "COPY t (a, b) FROM STDIN"),
        ("SELECT 1", " ON CONFLICT DO NOTHING", None),
        ("ALTER TABLE t ENABLE ROW LEVEL SECURITY", "", None),
        ("ALTER TABLE t ADD id integer GENERATED ALWAYS AS IDENTITY", "", None),
    ],
)
def test_only_a_plain_insert_into_a_plain_table_becomes_a_copy(
    host: Connection, change: str, ending: str, expected: str | None
) -> None:
    host.exec_driver_sql(change)

    assert as_copy(_INSERT + ending, host.connection.run_queries) == expected


@pytest.mark.parametrize("times", [1, MIN_COPIED_ROWS])
def test_json_values_keep_their_special_characters(host: Connection, times: int) -> None:
    host.exec_driver_sql("ALTER TABLE t ADD facts json")
    values = [{"พืช": 'a"\t\\N\n'}, {}, [1.5, None], "text"] * times
    host_table = table("t", column("n", Integer), column("facts", JSON))

    host.execute(insert(host_table), [{"n": number, "facts": value} for number, value in enumerate(values)])

    assert host.scalars(select(host_table.c.facts).order_by(host_table.c.n)).all() == values


@pytest.mark.parametrize(
    "change",
    [
        "ALTER TABLE t RENAME TO stored; CREATE VIEW t AS SELECT * FROM stored",
        "CREATE TABLE stored (LIKE t); CREATE RULE r AS ON INSERT TO t DO INSTEAD INSERT INTO stored VALUES (new.*)",
        "ALTER TABLE t ALTER at TYPE timestamp; CREATE VIEW stored AS SELECT n, at::timestamptz FROM t",
        """CREATE TABLE stored (LIKE t);
        CREATE FUNCTION count_rows() RETURNS trigger LANGUAGE plpgsql
        AS 'BEGIN INSERT INTO stored SELECT count(*), new.at FROM t; RETURN NULL; END';
        CREATE TRIGGER counted AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION count_rows()""",
    ],
    ids=["view", "rule", "no time zone", "trigger"],
)
def test_a_long_insert_into_a_host_table_has_the_effect_of_single_inserts(host: Connection, change: str) -> None:
    host.exec_driver_sql(change)
    rows = [{"n": number + 1, "at": _AT} for number in range(MIN_COPIED_ROWS)]

    host.execute(insert(table("t", column("n", Integer), column("at", DateTime(timezone=True)))), rows)

    assert host.exec_driver_sql("SELECT n, at FROM stored ORDER BY n").mappings().all() == rows
