"""The demo and every released database move to PostgreSQL, and a disk that really fills up loses nothing."""

from __future__ import annotations

import gzip
import random
import re
import shutil
import subprocess
import tempfile
from contextlib import closing, contextmanager, suppress
from dataclasses import replace
from pathlib import Path

import psycopg
import pytest
from sqlalchemy import make_url

from saanphaen.engine import Actor, EngineError
from saanphaen.web.cli.serve.application import make_application
from saanphaen.workflows.core.errors import DomainError
from tests.integration.administration.operations.conftest import Installation
from tests.support.simulation.demo import demo_app
from tests.support.web import new_browser
from tests.upgrades.build import RELEASES
from tests.upgrades.conftest import MANIFESTS
from tests.upgrades.office import Office
from tests.upgrades.story import Stage

DATABASES = sorted(RELEASES.glob("*/*.db.gz"))
SCHEMA = """
    SELECT pg_get_indexdef(indexrelid) FROM pg_index JOIN pg_class ON oid = indrelid WHERE relnamespace = 2200
    UNION ALL SELECT conname || pg_get_constraintdef(oid) FROM pg_constraint WHERE connamespace = 2200
    UNION ALL SELECT pg_get_triggerdef(oid) || tgenabled::text FROM pg_trigger WHERE NOT tgisinternal ORDER BY 1
"""


def query(url, statement):
    with psycopg.connect(make_url(url).set(drivername="postgresql").render_as_string(False), autocommit=True) as line:
        cursor = line.execute(statement)
        return cursor.fetchall() if cursor.description else None


def succeed(installation, *arguments):
    result = installation(*map(str, arguments))
    assert result.exit_code == 0, result.output
    return result.stdout


@pytest.fixture
def target(postgres, tmp_path):
    url = postgres.create_empty()
    yield Installation(url, tmp_path / "moved")
    postgres.drop(url)


def move(source, target, backup):
    source("backup", str(backup))  # The fixtures have no uploads, so their status is 1.
    assert "Moved from SQLite" in succeed(target, "restore", backup)
    succeed(target, "db", "upgrade")


def complete_a_task(engine, url):
    """Complete the first open task that needs no answers, as somebody who holds a position to which it is offered."""
    holders = dict(query(url, "SELECT position, person_id FROM org_holding WHERE valid_to IS NULL"))
    for task in engine.tasks(limit=1_000):
        for position in holders.keys() & task.candidate_groups:
            with suppress(EngineError, DomainError):
                engine.complete(task.id, {}, Actor(holders[position], position))
                assert engine.task(task.id).state == "completed"
                return
    pytest.fail("No open task could be completed.")


def finish_waits(url, expected):
    with closing(Stage(url, expected["moment"])) as stage:
        runs = dict(expected["runs"])
        assert stage.told(runs) == expected["stands"]
        for act in expected["acts"]:
            stage.perform(act, runs)
        assert stage.told(runs) == expected["ends"]


@pytest.mark.parametrize("packed", DATABASES, ids=lambda path: f"{path.parent.name}-{path.name.partition('.')[0]}")
def test_a_released_database_moves_and_its_work_goes_on(packed, target, postgres_url, tmp_path):
    (tmp_path / "old.db").write_bytes(gzip.decompress(packed.read_bytes()))
    source = Installation(f"sqlite:///{tmp_path / 'old.db'}", tmp_path / "data")

    move(source, target, tmp_path / "old.backup")

    assert query(target.url, SCHEMA) == query(postgres_url, SCHEMA)
    if packed.name == "waits.db.gz":
        finish_waits(target.url, MANIFESTS[packed.parent.name]["waits"])
    else:
        ((moment,),) = query(target.url, "SELECT max(at) FROM bpm_history")
        with Office.opened(target.url, target.data_dir, moment) as office:
            complete_a_task(office.engine, target.url)
    succeed(target, "audit", "verify")


def test_the_demo_moves_with_its_search_and_its_open_tasks(target, tmp_path_factory, tmp_path):
    def search(app):
        browser = new_browser(app)
        assert browser.post("/demo/switch", {"person": planner, "capacity": position}).status_code == 303
        return set(re.findall(r'href="(/[^"]+)"', browser.get("/search?q=น้ำ&group=projects&part=results").text))

    position = "province_strategy@TH-52"
    with demo_app(tmp_path_factory) as app:
        settings = app.extensions["saanphaen"].settings
        move(Installation(settings.database_url, settings.data_dir), target, tmp_path / "demo.backup")
        planner = dict(query(target.url, "SELECT position, person_id FROM org_holding WHERE valid_to IS NULL"))[
            position
        ]
        found = search(app)

    moved = make_application(replace(settings, database_url=target.url))
    with closing(moved.extensions["saanphaen"].engine) as engine:
        assert len(found) > 3
        assert search(moved) == found
        complete_a_task(engine, target.url)
        assert engine.verify_audit().verified


@contextmanager
def small_disk(folder, size):
    folder.mkdir()
    if subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={size}", "tmpfs", folder], check=False).returncode:
        pytest.skip("Only root can mount a small disk.")
    try:
        yield folder
    finally:
        subprocess.run(["umount", "--lazy", folder], check=True)


def files_in(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def assert_refused_as_full(result):
    assert result.exit_code == 1
    assert re.fullmatch(r"Error: Expected room .* is full\b.*\n", result.stderr), result.stderr


@pytest.mark.both_databases
@pytest.mark.parametrize("file_store", ["0", "1"])
def test_a_full_backup_disk_keeps_the_earlier_backups(database_url, file_store, tmp_path):
    with small_disk(tmp_path / "backups", "12m") as folder:
        settings = {"BACKUP_DIR": str(folder), "BACKUPS_KEPT": "1", "BACKUP_FILE_STORE": file_store}
        site = Installation(
            database_url, tmp_path / "data", {f"SAANPHAEN_{name}": value for name, value in settings.items()}
        )
        site.work()
        site.upload(b"small")
        succeed(site, "backup")
        (first,) = folder.glob("*.backup")
        first.rename(folder / "saanphaen-first.backup")
        before = files_in(folder)
        site.upload(random.randbytes(13_000_000))

        assert_refused_as_full(site("backup"))  # while it copies the uploads
        assert files_in(folder) == before
        (folder / "filler").write_bytes(bytes(shutil.disk_usage(folder).free - 50_000))
        assert_refused_as_full(site("backup"))  # while it copies the database
        (folder / "filler").unlink()
        assert files_in(folder) == before


@pytest.mark.both_databases
def test_a_full_disk_on_either_side_leaves_postgresql_empty(database_url, postgres, target, tmp_path):
    source = Installation(database_url, tmp_path / "data")
    source.work()
    for size in (10, 20, 30, 13_000_000):
        source.upload(bytes(size))
    backup = str(tmp_path / "all.backup")
    succeed(source, "backup", backup)

    with small_disk(target.data_dir, "12m"):
        assert_refused_as_full(target("restore", backup))
        assert (files_in(target.data_dir), target.rows()) == ({}, {})

    with tempfile.TemporaryDirectory() as name, small_disk(Path(name) / "space", "10m") as space:
        Path(name).chmod(0o755)
        shutil.chown(space, "postgres")
        database = make_url(target.url).database
        query(postgres.admin_url, f"CREATE TABLESPACE small LOCATION '{space}'")
        query(postgres.admin_url, f'ALTER DATABASE "{database}" SET TABLESPACE small')
        try:
            assert_refused_as_full(target("restore", backup))
            assert (files_in(target.data_dir), target.rows()) == ({}, {})
        finally:
            query(postgres.admin_url, f'ALTER DATABASE "{database}" SET TABLESPACE pg_default')
            query(postgres.admin_url, "DROP TABLESPACE small")
    succeed(target, "restore", backup)
