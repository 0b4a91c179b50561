"""A database error names its cause, and only a conflict between the engine's commands says "try again"."""

import socket

import pytest
from sqlalchemy import Index, PrimaryKeyConstraint, UniqueConstraint, inspect, text
from sqlalchemy.exc import DBAPIError, IntegrityError

from saanphaen.engine import (
    Base,
    ConcurrentUpdate,
    DatabaseUnavailable,
    InvalidArgument,
    ProcessEngine,
    open_database,
    upgrade,
)
from tests.support.engine.bpmn import process

pytestmark = pytest.mark.both_databases


def execute(driver, *statements):
    with driver.engine.unit_of_work() as uow:
        for statement in statements:
            uow.session.execute(text(statement))


@pytest.mark.parametrize(
    ("table", "column"),
    [
        ("orders", "bpm_instance_id TEXT UNIQUE"),
        ("bpm_orders", "id TEXT PRIMARY KEY"),
        ("orders", "id TEXT CONSTRAINT bpm_task CHECK (id <> '7')"),
        ("orders", "id BIGINT REFERENCES bpm_process_instance (id)"),
    ],
)
def test_a_violation_of_the_hosts_constraint_stays_an_integrity_error(driver, table, column):
    with pytest.raises(IntegrityError):
        execute(driver, f"CREATE TABLE {table} ({column})", *[f"INSERT INTO {table} VALUES ('7')"] * 2)


def test_the_hosts_own_index_on_a_table_of_the_engine_is_no_conflict(driver):
    driver.deploy(process("p").start().user_task("ask").end())
    execute(driver, "CREATE UNIQUE INDEX one_case ON bpm_process_instance (business_key)")
    driver.engine.start("p", business_key="A")

    with pytest.raises(IntegrityError):
        driver.engine.start("p", business_key="A")


def test_a_refused_deletion_from_the_audit_log_is_no_conflict(driver):
    driver.deploy(process("p").start().end())
    driver.start("p")

    with pytest.raises(DBAPIError, match="append-only"):
        execute(driver, "DELETE FROM bpm_history")


def test_the_hosts_words_in_an_error_are_not_taken_for_a_state_of_the_database(driver):
    with pytest.raises(DBAPIError, match="locked"):
        execute(driver, "SELECT CAST('locked, readonly' AS INTEGER), locked FROM bpm_task")


def test_a_repeated_key_of_the_engine_is_a_conflict(driver):
    driver.deploy(process("p").start().end())

    with pytest.raises(ConcurrentUpdate):
        execute(driver, "INSERT INTO bpm_process_definition SELECT * FROM bpm_process_definition")


def test_the_database_calls_the_engines_unique_keys_what_the_models_call_them(driver):
    """PostgreSQL reports a violated key by its name."""
    with driver.engine.reading() as uow:
        schema = inspect(uow.session.connection())
        for table in (table for table in Base.metadata.tables.values() if table.name.startswith("bpm_")):
            stored = [
                schema.get_pk_constraint(table.name),
                *schema.get_unique_constraints(table.name),
                *(index for index in schema.get_indexes(table.name) if index["unique"]),
            ]
            declared = {
                key.name
                for key in (*table.constraints, *table.indexes)
                if isinstance(key, PrimaryKeyConstraint | UniqueConstraint) or (isinstance(key, Index) and key.unique)
            }
            assert {key["name"] for key in stored} == declared, table.name


@pytest.mark.parametrize("use", [ProcessEngine.open, lambda url: upgrade(open_database(url))], ids=["open", "upgrade"])
def test_a_database_that_cannot_be_used_raises_our_error_with_the_cause(use, tmp_path):
    (tmp_path / "letter.db").write_text("This is a letter, and no database." * 100)
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        causes = {
            f"postgresql://me:secret@127.0.0.1:{unused.getsockname()[1]}/x": ("unreachable", "Connection refused"),
            f"sqlite:///{tmp_path}/missing/a.db": ("unreachable", "unable to open database file"),
            f"sqlite:///{tmp_path}/letter.db": ("damaged", "file is not a database"),
        }
        for url, (reason, explanation) in causes.items():
            with pytest.raises(DatabaseUnavailable, match=explanation) as refusal:
                use(url)

            assert refusal.value.facts["reason"] == reason
            assert "secret" not in str(refusal.value)


@pytest.mark.parametrize("url", ["shop.db", "sqlite://shop.db", "postgres://me:secret@127.0.0.1/shop"])
def test_a_mistyped_url_is_answered_with_the_right_forms(url):
    with pytest.raises(InvalidArgument, match=r"sqlite:///file\.db .* postgresql://") as refusal:
        ProcessEngine.open(url)

    assert "secret" not in str(refusal.value)
