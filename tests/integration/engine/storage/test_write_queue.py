"""SQLite writers take turns through a queue, and an abandoned turn does not block them."""

from __future__ import annotations

from pathlib import Path

import pytest
from sqlalchemy import Connection, Engine, text
from sqlalchemy.exc import OperationalError

from saanphaen.engine import open_database, sqlite3
from saanphaen.engine.store.database import begin
from saanphaen.engine.store.write_queue import WriteQueue


@pytest.fixture
def path(tmp_path: Path) -> Path:
    path = tmp_path / "work.db"
    with sqlite3.connect(path) as connection:
        connection.execute("CREATE TABLE done (what TEXT)")
    return path


@pytest.fixture
def engine(path: Path) -> Engine:
    return open_database(f"sqlite:///{path}", busy_timeout_ms=1)


def _is_free(path: Path) -> bool:
    """Ask as another process would."""
    others = WriteQueue(str(path), timeout=0)
    if not others.acquire():
        return False
    others.release()
    return True


def _write(connection: Connection) -> None:
    connection.execute(text("INSERT INTO done VALUES ('a')"))


def test_who_writes_has_the_turn_until_the_commit(engine: Engine, path: Path) -> None:
    with engine.connect() as connection:
        transaction = begin(connection, writes=True)
        _write(connection)
        assert not _is_free(path)

        transaction.commit()
        assert _is_free(path)


def test_what_is_given_up_gives_the_turn_back(engine: Engine, path: Path) -> None:
    with engine.connect() as connection, begin(connection, writes=True) as transaction:
        _write(connection)
        transaction.rollback()
        assert _is_free(path)

    with engine.connect() as connection:
        begin(connection, writes=True)
        connection.invalidate()  # as when it broke in the middle
        assert _is_free(path)


def test_who_only_reads_keeps_nobody_waiting(engine: Engine, path: Path) -> None:
    with engine.connect() as connection, begin(connection, writes=False):
        assert connection.scalar(text("SELECT count(*) FROM done")) == 0
        assert _is_free(path)


def test_the_lock_of_the_file_decides_whoever_has_the_turn(engine: Engine, path: Path) -> None:
    with engine.connect() as connection:
        stranger = sqlite3.connect(path, isolation_level=None)
        stranger.execute("BEGIN IMMEDIATE")  # a tool that knows of no turns
        with pytest.raises(OperationalError, match="locked"):
            begin(connection, writes=True)
        assert _is_free(path)
        stranger.close()


def test_a_turn_that_does_not_come_is_not_waited_for_without_end(engine: Engine, path: Path) -> None:
    hanging = WriteQueue(str(path), timeout=0)
    assert hanging.acquire()

    with engine.connect() as connection, begin(connection, writes=True):
        _write(connection)

    with engine.connect() as connection:
        assert connection.scalar(text("SELECT count(*) FROM done")) == 1
    hanging.release()
