"""Fixtures for a database session with the country's units and the demo's people."""

from __future__ import annotations

import datetime as dt
import shutil
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
from sqlalchemy import Engine
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, Actor, ProcessEngine, open_database
from saanphaen.workflows import install
from saanphaen.workflows.organization.safeguards.two_person_rule import actions_needing_approval, save_rule
from saanphaen.workflows.simulation.replay import people
from tests.benchmarks.throwaway_postgres import Postgres
from tests.support.clock import ManualClock
from tests.support.speedups.database_cache import fill_once

NOW = dt.datetime(2025, 6, 13, 3, 0, tzinfo=dt.UTC)
CLERK = Actor("clerk", "system_admin@TH")


@pytest.fixture(scope="module", params=["sqlite", "postgresql"])
def country(
    request: pytest.FixtureRequest, sqlite_template: Path, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Engine]:
    """A database that knows the country, for all tests of a module: each rolls back what it did."""
    yield from _kept_for_a_module(request, sqlite_template, tmp_path_factory)


@pytest.fixture(scope="module", params=["sqlite", "postgresql"])
def staffed_country(
    request: pytest.FixtureRequest, sqlite_template: Path, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Engine]:
    """The same with the people of the cast."""
    for database in _kept_for_a_module(request, sqlite_template, tmp_path_factory):
        with Session(database) as opened, opened.begin():
            _seed(opened, NOW)
        yield database


@pytest.fixture
def session(country: Engine) -> Iterator[Session]:
    """With the country, without people."""
    with Session(country) as opened:
        yield opened
        opened.rollback()


@pytest.fixture
def staffed(staffed_country: Engine) -> Iterator[Session]:
    """With the people of the cast."""
    with Session(staffed_country) as opened:
        yield opened
        opened.rollback()


@pytest.fixture
def clock() -> ManualClock:
    return ManualClock(NOW)


@pytest.fixture
def staffed_engine(database_url: str, clock: ManualClock) -> Iterator[ProcessEngine]:
    """The whole domain plugged in, with the people of the cast."""

    def seed() -> None:
        with closing(install.open_engine(database_url, clock=clock)) as opened, opened.unit_of_work() as uow:
            _seed(uow.session, uow.now)

    fill_once(database_url, ("cast, staffed alone", clock.now()), seed)
    engine = install.open_engine(database_url, clock=clock)
    yield engine
    engine.close()


def _seed(session: Session, now: dt.datetime) -> None:
    """Add the people, and a rule that lets the clerk write to the register without a second person."""
    people.seed_invented_people(session, now)
    others = actions_needing_approval(session) - {"appoint", "dismiss", "acting_order", "account_access"}
    save_rule(session, others, reason="x", actor=SYSTEM, now=now)


def _kept_for_a_module(
    request: pytest.FixtureRequest, sqlite_template: Path, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Engine]:
    server: Postgres | None = None
    if request.param == "sqlite":
        path = tmp_path_factory.mktemp("country") / "country.db"
        shutil.copyfile(sqlite_template, path)
        url = f"sqlite:///{path}"
    else:
        server = request.getfixturevalue("postgres")
        assert server is not None
        url = server.create()
    database = open_database(url)
    yield database
    database.dispose()
    if server is not None:
        server.drop(url)
