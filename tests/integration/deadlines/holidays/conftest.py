"""Fixtures for a migrated database with an empty calendar, where each test's session is rolled back."""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator

import pytest
from sqlalchemy import Engine, event
from sqlalchemy.orm import Session

from saanphaen.engine import open_database, upgrade
from tests.benchmarks.throwaway_postgres import Postgres

NOW = dt.datetime(2026, 11, 25, 3, 0, tzinfo=dt.UTC)


@pytest.fixture(scope="module", params=["sqlite", "postgresql"])
def shared_database(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Engine]:
    """One database for the tests that roll back: making one takes longer than they do."""
    if request.param == "sqlite":
        opened = open_database(f"sqlite:///{tmp_path_factory.mktemp('calendar') / 'calendar.db'}")
        upgrade(opened, engine_only=False)
        yield opened
        opened.dispose()
        return
    server: Postgres = request.getfixturevalue("postgres")
    url = server.create_empty()
    opened = open_database(url)
    upgrade(opened, engine_only=False)
    yield opened
    opened.dispose()
    server.drop(url)


@pytest.fixture
def session(shared_database: Engine) -> Iterator[Session]:
    with Session(shared_database) as opened:
        yield opened
        opened.rollback()


@pytest.fixture
def database(database_url: str) -> Iterator[Engine]:
    """A database of the test's own, for what is committed."""
    opened = open_database(database_url)
    yield opened
    opened.dispose()


class Statements:
    """What a database was asked."""

    def __init__(self, database: Engine) -> None:
        self.asked: list[str] = []
        event.listen(database, "before_cursor_execute", self._note)

    def _note(self, _connection: object, _cursor: object, statement: str, *_rest: object) -> None:
        self.asked.append(statement)


@pytest.fixture
def statements(database: Engine) -> Statements:
    return Statements(database)
