"""`saanphaen db` upgrades and downgrades, and a database at another revision is rejected with instructions."""

from __future__ import annotations

from pathlib import Path

from saanphaen.engine import open_database
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.organization.positions.appointments import register_person
from tests.support.command import Command

OLD_REVISION = "20261124_1200"
LATE_REVISION = "20261230_0950"


def test_a_database_of_another_revision_is_refused_with_the_way_out(command: Command) -> None:
    engine = open_database(command.url)
    with engine.begin() as connection:
        connection.exec_driver_sql(f"UPDATE alembic_version SET version_num = '{OLD_REVISION}'")
    engine.dispose()

    answer = command("users", "list")

    assert answer.exit_code == 1
    assert "saanphaen db upgrade" in answer.stderr


def test_an_empty_database_is_brought_up_once(tmp_path: Path) -> None:
    command = Command(f"sqlite:///{tmp_path / 'made' / 'new.db'}", tmp_path)

    assert command("db", "current").exit_code == 1
    assert "Upgraded: empty →" in command("db", "upgrade").stdout
    assert "Nothing to do" in command("db", "upgrade").stdout
    assert command("db", "current").exit_code == 0


def test_a_database_goes_down_only_when_it_is_meant(database_url: str, tmp_path: Path) -> None:
    """A few steps; tests/upgrades/test_interrupted_upgrades.py goes all the way."""
    command = Command(database_url, tmp_path)

    assert command("db", "downgrade", LATE_REVISION, input="n\n").exit_code == 1
    assert command("db", "current").exit_code == 0
    assert command("db", "downgrade", LATE_REVISION, "--yes").exit_code == 0
    assert f"database {LATE_REVISION}" in command("db", "current").stdout
    assert command("db", "upgrade", "--revision", "nonsense").exit_code == 1
    assert command("db", "upgrade").exit_code == 0


def test_an_upgrade_creates_the_positions_of_newer_roles(prepared: Command) -> None:
    database = open_database(prepared.url)
    with database.begin() as connection:
        connection.exec_driver_sql("DELETE FROM org_position WHERE role = 'auditor'")

    assert prepared("db", "upgrade").exit_code == 0

    with database.connect() as connection:
        code = connection.exec_driver_sql("SELECT code FROM org_position WHERE role = 'auditor'").scalar()
    database.dispose()
    assert code == "auditor@TH"


def test_a_pending_conversion_is_reported_until_the_upgrade_runs_it(prepared: Command, tmp_path) -> None:
    with open_engine(prepared.url) as engine, engine.unit_of_work() as uow:
        register_person(uow.session, "สมศรี ใจดี")  # A backup refuses a database without people.
    database = open_database(prepared.url)
    with database.begin() as connection:
        connection.exec_driver_sql("DELETE FROM data_conversion WHERE number = 11")
        connection.exec_driver_sql("INSERT INTO web_anchor_delivery (channel, delivered) VALUES ('mail', 1)")
    database.dispose()

    for line in ("users list", "deploy", "db current", "doctor"):
        answer = prepared(*line.split())
        assert (answer.exit_code != 0, "saanphaen db upgrade" in answer.output) == (True, True), line

    backup = str(tmp_path / "pending.tar.gz")
    assert (written := prepared("backup", backup)).exit_code == 0, written.output
    restored = prepared("restore", backup, "--force")
    assert (restored.exit_code, "saanphaen db upgrade" in restored.output) == (0, True), restored.output

    assert "Converted the data" in prepared("db", "upgrade").stdout
    assert "Nothing to do" in prepared("db", "upgrade").stdout
    assert [prepared(*line.split()).exit_code for line in ("users list", "db current")] == [0, 0]
