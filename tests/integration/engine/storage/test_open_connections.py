"""Database connections are reused, unless they are still busy or may be stale."""

from __future__ import annotations

import math
from collections.abc import Iterator
from pathlib import Path

import psycopg
import pytest
from sqlalchemy import Engine, text
from sqlalchemy.exc import OperationalError

from saanphaen.engine import open_database, sqlite3
from saanphaen.engine.store import postgresql
from saanphaen.engine.store.database import begin
from saanphaen.engine.store.open_connections import OpenConnections


@pytest.fixture
def engine(tmp_path: Path) -> Iterator[Engine]:
    made = open_database(f"sqlite:///{tmp_path / 'work.db'}", busy_timeout_ms=1)
    with made.connect() as connection, begin(connection, writes=True):
        connection.execute(text("CREATE TABLE done (what TEXT)"))
    yield made
    made.dispose()


def test_what_was_given_back_last_is_lent_next(engine: Engine) -> None:
    connections = OpenConnections(engine)
    one, other = connections.lend(), connections.lend()
    connections.release_connection(one)
    connections.release_connection(other)

    assert connections.lend() is other
    assert connections.lend() is one


def test_one_whose_transaction_could_not_begin_or_end_is_not_lent_again(engine: Engine, tmp_path: Path) -> None:
    connections = OpenConnections(engine)
    connections.release_connection(lent := connections.lend())
    with sqlite3.connect(tmp_path / "work.db") as rival:
        rival.execute("INSERT INTO done VALUES ('theirs')")  # holds the file until its commit
        assert connections.lend() is lent
        with pytest.raises(OperationalError):
            begin(lent, writes=True)
        connections.release_connection(lent)

    again = connections.lend()
    with begin(again, writes=True):
        again.execute(text("INSERT INTO done VALUES ('ours')"))
    assert again.execute(text("SELECT count(*) FROM done")).scalar() == 2


def test_an_open_transaction_is_given_up_with_its_connection(engine: Engine) -> None:
    connections = OpenConnections(engine)
    lent = connections.lend()
    begin(lent, writes=True)
    lent.execute(text("INSERT INTO done VALUES ('half')"))
    connections.release_connection(lent)

    with begin(again := connections.lend(), writes=True):
        assert again.execute(text("SELECT count(*) FROM done")).scalar() == 0


def test_after_closing_none_stays_open(engine: Engine) -> None:
    connections = OpenConnections(engine)
    free, busy = connections.lend(), connections.lend()
    connections.release_connection(free)
    connections.close()
    connections.release_connection(busy)

    assert free.closed
    assert busy.closed
    assert engine.pool.checkedout() == 0


def test_however_many_work_at_once_nobody_waits_for_a_connection(engine: Engine) -> None:
    connections = OpenConnections(engine)

    lent = [connections.lend() for _ in range(24)]
    for connection in lent:
        connections.release_connection(connection)

    assert 0 < sum(not connection.closed for connection in lent) <= 8
    connections.close()
    assert engine.pool.checkedout() == 0


@pytest.fixture
def server(postgres_url: str) -> Iterator[Engine]:
    made = open_database(postgres_url, pool_size=1)
    yield made
    made.dispose()


def _served_by(connections: OpenConnections) -> int:
    lent = connections.lend()
    with begin(lent, writes=False):
        process: int = lent.scalar(text("SELECT pg_backend_pid()"))
    connections.release_connection(lent)
    return process


def test_one_to_a_server_that_has_been_idle_is_tried_before_it_is_lent(
    server: Engine, monkeypatch: pytest.MonkeyPatch
) -> None:
    connections = OpenConnections(server)
    monkeypatch.setattr(postgresql, "_MAX_IDLE_SECONDS", math.inf)
    first = _served_by(connections)
    assert (_served_by(connections), server.pool.checkedout()) == (first, 1)

    with psycopg.connect(server.url.set(drivername="postgresql").render_as_string(hide_password=False)) as other:
        other.execute("SELECT pg_terminate_backend(%s, 10000)", [first])
    monkeypatch.setattr(postgresql, "_MAX_IDLE_SECONDS", 0)

    assert _served_by(connections) != first
    connections.close()


def test_none_is_kept_from_who_may_wait_at_the_pool_nor_one_with_options_of_its_own(server: Engine) -> None:
    connections = OpenConnections(server)
    streaming = connections.lend().execution_options(yield_per=10)
    connections.release_connection(streaming)
    assert streaming.closed

    lent = [connections.lend() for _ in range(3)]  # all that this pool has
    connections.release_connection(lent[0])
    assert lent[0].closed
    for connection in lent[1:]:
        connections.release_connection(connection)
    connections.close()
    assert server.pool.checkedout() == 0
