"""A backup of SQLite loads into PostgreSQL completely or not at all. tests/platforms moves every release's data."""

from __future__ import annotations

from contextlib import closing

import psycopg
import pytest
from sqlalchemy import make_url

from saanphaen.engine import ProcessEngine, sqlite3
from saanphaen.web.administration.backups.errors import BackupRefused, ValueNotMovable
from saanphaen.web.administration.backups.sqlite_rows import TableCopy
from tests.integration.administration.operations.conftest import Installation
from tests.support.engine.bpmn import process
from tests.support.engine.purging import EmbeddedDriver

pytestmark = pytest.mark.both_databases


@pytest.fixture
def target(postgres, tmp_path):
    url = postgres.create_empty()
    yield Installation(url, tmp_path / "moved")
    postgres.drop(url)


def connect(installation):
    return psycopg.connect(make_url(installation.url).set(drivername="postgresql").render_as_string(False))


def test_a_failed_move_leaves_nothing_and_a_corrected_one_goes_on_where_sqlite_stopped(
    sqlite_url, target, tmp_path, monkeypatch
):
    source = Installation(sqlite_url, tmp_path / "data")
    first, *_ = source.work()
    source.upload(b"%PDF-1.7 one")
    source.forge("INSERT INTO sqlite_sequence VALUES ('survey', 41)")
    assert source("backup", str(tmp_path / "good.backup")).exit_code == 0
    source.forge("UPDATE bpm_task SET instance_id = 999 WHERE id = 1")
    assert source("backup", str(tmp_path / "orphan.backup")).exit_code == 0

    refused = target("restore", str(tmp_path / "orphan.backup"))

    assert (refused.exit_code, "(instance_id)=(999)" in refused.stderr) == (1, True)
    assert [path for path in target.data_dir.rglob("*") if path.is_file()] == []
    with monkeypatch.context() as patch:
        patch.setattr(
            "saanphaen.web.core.config.running_processes.find_running_processes", lambda _settings: ["a worker"]
        )
        assert "Expected stopped services" in target("restore", str(tmp_path / "good.backup")).stderr
    assert target.rows() == {}

    outdated = target("restore", str(tmp_path / "good.backup"))
    assert (outdated.exit_code, "make a new backup" in outdated.stderr, target.rows()) == (1, True, {})
    source.forge("UPDATE bpm_task SET instance_id = 1 WHERE id = 1")

    moved = target("restore", str(tmp_path / "good.backup"))

    assert moved.exit_code == 0, moved.output
    assert "1 uploaded files added" in moved.stdout
    assert target("audit", "verify", "--json").stdout == source("audit", "verify", "--json").stdout
    target.complete(first)
    target.work(1)
    with connect(target) as connection:
        assert connection.execute("SELECT nextval(pg_get_serial_sequence('survey', 'id'))").fetchone() == (42,)
        with pytest.raises(psycopg.Error, match="bpm_history"):
            connection.execute("DELETE FROM bpm_history")
    worked = target.rows()
    again = target("restore", str(tmp_path / "good.backup"))
    assert (again.exit_code, "holds data" in again.stderr, target.rows()) == (1, True, worked)


def test_the_removal_records_of_an_extended_database_survive_a_move_and_a_dump(target, tmp_path):
    embedded = EmbeddedDriver(f"sqlite:///{tmp_path / 'embedded.db'}")
    embedded.deploy(process("simple").start().user_task("work").end())
    embedded.start("simple")
    purged_id = embedded.ended()
    embedded.purge()
    heads = embedded.engine.verify_audit().heads
    embedded.close()
    ProcessEngine.open(embedded.url, engine_only=False, migrate=True).close()
    backed_up = Installation(embedded.url, tmp_path / "data")("backup", str(tmp_path / "sqlite.backup"))
    assert backed_up.exit_code == 0, backed_up.output

    for command in (
        ("restore", str(tmp_path / "sqlite.backup")),
        ("backup", str(tmp_path / "postgresql.backup")),
        ("restore", str(tmp_path / "postgresql.backup"), "--force"),
    ):
        result = target(*command)
        assert result.exit_code == 0, result.output

    with ProcessEngine.open(target.url) as engine:
        audit = engine.verify_audit()
        assert (audit.verified, audit.removed, audit.heads) == (True, 1, heads)
        assert int(engine.start("simple").id) > int(purged_id)


def test_every_value_arrives_unchanged_or_is_refused_by_its_row(target):
    columns = (
        "id bigint PRIMARY KEY, t text, v varchar(3), i integer, j json, b bytea, y boolean, m timestamptz, d date"
    )
    good = (1, "ก\t\\N\r\n", "", -1, 5, b"\0\\", 0, "9999-12-31 23:59:59.999999", "2027-01-04")

    def move(**changes):
        with closing(sqlite3.connect(":memory:")) as source, connection.transaction(force_rollback=True):
            for database in (source, connection):
                database.execute(f"CREATE TABLE sample ({columns})")
            source.execute(f"INSERT INTO sample VALUES ({', '.join('?' * len(good))})", good)
            source.execute(f"INSERT INTO sample (id, {', '.join(changes)}) VALUES (2, ?)", [*changes.values()])
            table = TableCopy("sample", source, connection)
            table.copy(counted.append)
            table.compare(counted.append)
            return connection.execute("SELECT t, j, b, m::text FROM sample WHERE id = 1").fetchone()

    counted = []
    with connect(target) as connection:
        connection.execute("SET TimeZone = 'UTC'")
        assert move(j='{"b": 1,  "a": "\\u0000"}') == ("ก\t\\N\r\n", 5, b"\0\\", "9999-12-31 23:59:59.999999+00")
        assert counted == [2, 2]
        for bad in ({"t": "a\0"}, {"t": b"\xff"}, {"v": "four"}, {"i": 2**31}, {"i": 1.5}, {"y": 2}, {"d": "soon"}):
            with pytest.raises(ValueNotMovable, match="sample with id = 2"):
                move(**bad)
        with pytest.raises(BackupRefused, match="they differ"):
            move(v="abc ")  # PostgreSQL cuts the space off without an error.
