"""Databases with only the engine's tables, which allow a purge, and processes that leave rows in every table."""

from __future__ import annotations

import datetime as dt
import shutil
from contextlib import contextmanager
from pathlib import Path

import pytest
from sqlalchemy import func, select

from saanphaen.engine import Base, ProcessEngine, open_database
from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver

AT_ONCE = dt.timedelta()


class EmbeddedDriver(Driver):
    """A driver whose engine does not ask for the planning application's tables."""

    @property
    def engine(self) -> ProcessEngine:
        if self._engine is None:
            self._engine = ProcessEngine.open(self.url, clock=self.clock, ports=self.ports, config=self.config)
        return self._engine

    def purge(self, **options):
        """Purge everything that has ended."""
        self.clock.advance(seconds=1)
        return self.engine.purge(older_than=AT_ONCE, **options)

    def ended(self, business_key: str | None = None) -> str:
        """Run an instance of `simple` to its end."""
        instance = self.start("simple", {"n": 1}, business_key)
        self.complete("work", instance=instance)
        return instance.id

    def ids(self) -> list[str]:
        """Return the IDs of all instances, oldest first."""
        return [instance.id for instance in reversed(self.engine.instances(limit=1_000))]

    def sql(self, *statements: str) -> None:
        """Run statements in one transaction, past the engine."""
        with self.connected() as connection:
            for statement in statements:
                connection.exec_driver_sql(statement)

    def forge(self, *statements: str) -> None:
        """Run statements that the audit log's triggers would refuse."""
        if self.url.startswith("sqlite"):
            guards = [f"{table}_no_{act}" for table in ("bpm_history", "bpm_removal") for act in ("update", "delete")]
            self.sql(*(f"DROP TRIGGER IF EXISTS {guard}" for guard in guards), *statements)
        else:
            self.sql(*(f"ALTER TABLE bpm_{table} DISABLE TRIGGER USER" for table in ("history", "removal")))
            self.sql(*statements)

    def row_counts(self) -> dict[str, int]:
        """Count the rows of each of the engine's tables."""
        with self.connected() as connection:
            return {
                name: connection.scalar(select(func.count()).select_from(table))
                for name, table in Base.metadata.tables.items()
                if name.startswith("bpm_")
            }

    @contextmanager
    def connected(self):
        database = open_database(self.url)
        try:
            with database.begin() as connection:
                yield connection
        finally:
            database.dispose()


def _prepare(url: str) -> str:
    driver = EmbeddedDriver(url)
    driver.deploy(
        process("simple").start().user_task("work").end(),
        process("item").start().end(),
        process("fan").start().call("each", "item", each="= items").user_task("last").end(),
        process("caller").start().call("call", "simple").user_task("last").end(),
    )
    driver.close()
    return url


@pytest.fixture(scope="session")
def embedded_sqlite_template(tmp_path_factory) -> Path:
    path = tmp_path_factory.mktemp("embedded") / "template.db"
    _prepare(f"sqlite:///{path}")
    return path


@pytest.fixture(scope="session")
def embedded_postgres_template(postgres) -> str:
    return _prepare(postgres.create_empty())


@pytest.fixture(params=["sqlite", "postgresql"])
def embedded(request, tmp_path):
    """An engine-only database with the processes `simple`, `caller` (of `simple`) and `fan` (of many `item`)."""
    if request.param == "sqlite":
        url = f"sqlite:///{shutil.copyfile(request.getfixturevalue('embedded_sqlite_template'), tmp_path / 'e.db')}"
    else:
        postgres = request.getfixturevalue("postgres")
        url = postgres.copy(request.getfixturevalue("embedded_postgres_template"))
    driver = EmbeddedDriver(url)
    yield driver
    driver.close()
    if request.param == "postgresql":
        postgres.drop(url)
