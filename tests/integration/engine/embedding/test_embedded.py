"""The embedded engine copes with a shared database, forks and a host package named `migrations`."""

from __future__ import annotations

import os
import sys
import threading
import types
from collections.abc import Callable
from pathlib import Path

import pytest
from sqlalchemy import inspect, make_url, text
from sqlalchemy.exc import DBAPIError, IntegrityError

from saanphaen.engine import DatabaseUnavailable, ProcessEngine, head_revision, open_database
from saanphaen.engine.store import open_connections
from tests.benchmarks.throwaway_postgres import Postgres
from tests.support.engine.bpmn import process
from tests.support.engine.driver import Driver

ONE_TASK = process("p").start().user_task("look", groups="clerks").end()


def in_a_child(work: Callable[[], bool]) -> Callable[[], bool]:
    """Fork; the child works when what is returned is called, which tells what came of it."""
    hears, says = os.pipe()
    if (child := os.fork()) == 0:
        went_well = False
        try:
            os.close(says)
            os.read(hears, 1)
            went_well = work()
        finally:
            os._exit(0 if went_well else 1)

    def result() -> bool:
        os.close(hears)
        os.write(says, b".")
        os.close(says)
        return os.waitpid(child, 0)[1] == 0

    return result


@pytest.mark.both_databases
def test_the_child_of_a_fork_has_connections_of_its_own(driver: Driver) -> None:
    driver.deploy(ONE_TASK)
    engine = driver.engine
    child = in_a_child(lambda: bool(engine.start("p", business_key="child")))

    engine.start("p", business_key="parent")
    driver.close()  # with SQLite the last one takes the log away, with PostgreSQL the server hangs up

    assert child()
    assert [run.business_key for run in driver.engine.instances()] == ["child", "parent"]


def test_a_fork_waits_for_the_unit_of_work_of_another_thread(sqlite_url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    driver, inside, waited_for = Driver(sqlite_url), threading.Event(), threading.Event()
    driver.deploy(ONE_TASK)
    patient = types.SimpleNamespace(monotonic=lambda: 0, sleep=lambda _seconds: waited_for.set())
    monkeypatch.setattr(open_connections, "time", patient)

    def work() -> None:
        with driver.engine.unit_of_work() as uow:
            uow.instances.start("p")
            inside.set()
            waited_for.wait()

    other = threading.Thread(target=work)
    other.start()
    inside.wait()
    child = in_a_child(lambda: bool(driver.start("p")))
    waited_for.set()
    other.join()

    assert child()
    assert len(driver.engine.instances()) == 2
    driver.close()


def test_a_child_that_was_forked_inside_a_transaction_of_sqlite_is_refused_and_harms_nothing(sqlite_url: str) -> None:
    driver = Driver(sqlite_url)
    driver.deploy(ONE_TASK)

    def is_refused() -> bool:
        with pytest.raises(DatabaseUnavailable) as refused:
            driver.start("p")
        return refused.value.facts["reason"] == "forked"

    with driver.engine.unit_of_work() as uow:
        uow.instances.start("p")
        assert in_a_child(is_refused)()

    assert len(driver.engine.instances()) == 1
    driver.close()


@pytest.mark.both_databases
def test_what_is_wrong_with_a_statement_of_the_host_is_told_by_the_database_itself(driver: Driver) -> None:
    for statement in ("SELECT * FROM blocked_orders", "SELECT nothing_such FROM bpm_task", "SELEC 1"):
        with pytest.raises(DBAPIError), driver.engine.unit_of_work() as uow:
            uow.session.execute(text(statement))

    with driver.engine.unit_of_work() as uow:
        uow.session.execute(text("CREATE TABLE orders (run BIGINT REFERENCES bpm_process_instance (id))"))
    with pytest.raises(IntegrityError), driver.engine.unit_of_work() as uow:
        uow.session.execute(text("INSERT INTO orders VALUES (4711)"))

    with driver.engine.unit_of_work() as uow:
        uow.session.execute(text("DROP TABLE bpm_incident"))
    with pytest.raises(DatabaseUnavailable, match="bpm_incident"):
        driver.engine.incidents()


@pytest.mark.both_databases
def test_the_incident_of_a_handler_names_the_table_that_is_missing(driver: Driver) -> None:
    driver.plug(handlers={"book": lambda work: work.session.execute(text("INSERT INTO ledger VALUES ('secret')"))})
    driver.deploy(process("p").start().service_task("book", "book", retries="1").end())

    driver.start("p")

    (incident,) = driver.engine.incidents()
    assert "ledger" in incident.message
    assert "secret" not in incident.message


@pytest.mark.both_databases
@pytest.mark.parametrize("kind", ["sqlite", "postgresql"])
def test_a_host_keeps_its_tables_its_revision_and_its_package_of_migrations(
    kind: str, request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    url = (
        f"sqlite:///{tmp_path / 'host.db'}" if kind == "sqlite" else request.getfixturevalue("postgres").create_empty()
    )
    monkeypatch.setitem(sys.modules, "migrations", types.ModuleType("migrations"))
    hosts = open_database(url)
    with hosts.begin() as connection:
        connection.execute(text("CREATE TABLE alembic_version (version_num VARCHAR(32))"))
        connection.execute(text("INSERT INTO alembic_version VALUES ('ae1027a6acf')"))

    with pytest.raises(DatabaseUnavailable, match="migrate=True"):
        ProcessEngine.open(url)
    ProcessEngine.open(url, migrate=True, engine_only=False).close()
    ProcessEngine.open(url).close()

    with hosts.connect() as connection:
        assert connection.execute(text("SELECT * FROM alembic_version")).all() == [("ae1027a6acf",)]
        assert connection.execute(text("SELECT * FROM bpm_alembic_version")).all() == [(head_revision(),)]
    hosts.dispose()


def test_a_url_may_name_a_schema_of_postgresql_for_the_engine(postgres: Postgres) -> None:
    shared = postgres.create_empty()
    hosts = open_database(shared)
    with hosts.begin() as connection:
        connection.execute(text("CREATE SCHEMA apart"))
    url = make_url(shared).update_query_dict({"options": "-csearch_path=apart,public"})

    ProcessEngine.open(url.render_as_string(hide_password=False)).close()

    assert "bpm_task" in inspect(hosts).get_table_names("apart")
    hosts.dispose()
