"""The manual's recipes move an installation to PostgreSQL, and recover it to a moment with its files and anchors."""

from __future__ import annotations

import json
import os
import shutil
import time
from contextlib import closing

import pytest

from saanphaen.engine import SystemClock
from saanphaen.web.core.config.settings_file import read_file
from saanphaen.workflows.core.calendar.local_time import BANGKOK
from saanphaen.workflows.core.files.integrity import is_intact
from saanphaen.workflows.plans.editions.lifecycle import get_document
from saanphaen.workflows.plans.models import PlanFile
from saanphaen.workflows.plans.states import FileRole
from tests.platforms.manual import blocks, debian_server
from tests.support.budget.action_plans import ActionOffice
from tests.upgrades.office import Office

PAGE = "backups.md"
FILES_AND_ANCHORS = "3. Recover the files and check the audit log"
YEARS = (2571, 2572)


def plan_of(year):
    return f"FY{year}-ACT/TH-55"


def open_office(server):
    url = read_file(server.settings).settings["SAANPHAEN_DATABASE_URL"].value
    return Office.opened(url, server.data_dir, SystemClock().now())


def run_cron_line(server, program):
    (table,) = blocks(PAGE, "4. Schedule the copies", "text")
    (command,) = (line.split(maxsplit=6)[6] for line in table.splitlines()[1:] if program in line)
    server.run(command)


@pytest.fixture
def server():
    """An installation with two action plans, which began on SQLite, has moved, and is set up for recovery."""
    with debian_server() as server:
        url = f"sqlite:///{server.root}/saanphaen.db"
        with closing(ActionOffice(url, server.data_dir, opened=False)) as office:
            for year in YEARS:
                office.open_action_plan(year)
                office.add_project()
        server.run(
            f"saanphaen init --yes --account root --units '' --database {url} --data-dir {server.data_dir}"
            " --admin-name Somchai --admin-login somchai"
        )
        settings = server.settings.read_text().replace("/etc/saanphaen/backups", "/var/backups/saanphaen")
        (additions,) = blocks(PAGE, "1. Turn on the file store", "ini")
        server.settings.write_text(settings + server.localise(additions))
        moved = server.run("mkdir /var/backups/saanphaen", *blocks("deployment.md", "Move from SQLite to PostgreSQL"))
        assert "Moved from SQLite to PostgreSQL" in moved
        (server.root / "saanphaen.db").unlink()
        server.run(*blocks(PAGE, "2. Install two scripts"), *blocks(PAGE, "3. Start archiving"))
        time.sleep(1)  # Base backups are named by the second.
        yield server


def sign(server, year):
    """Attach a file to a plan and sign it. Then do what the worker and cron would do, and return the file's hash."""
    with open_office(server) as office:
        office.key = plan_of(year)
        with office.engine.reading() as read:
            office.document_id = get_document(read.session, office.key).id
        name = f"evidence-{year}.pdf"
        office.upload(name, FileRole.ATTACHMENT, to_edition=False)
        office.play_to("record_letter")
        (file,) = office.rows(PlanFile, PlanFile.name == name)
    server.run("saanphaen audit anchor", "saanphaen audit export /mnt/anchors")
    run_cron_line(server, "--files-only")
    return file.sha256


def signatures(server):
    """Return the hashes of the files that each signed plan's audit entry names, by year."""
    signed = {}
    with open_office(server) as office:
        for year in YEARS:
            for instance in office.engine.instances(business_key=plan_of(year)):
                for entry in office.engine.history(instance.id):
                    if entry.kind == "edition_decided" and entry.details["outcome"] == "sign":
                        signed[year] = {file["sha256"] for file in (*entry.details["files"], *entry.details["kept"])}
    return signed


def recover_database(moment, *, to_the_end=False):
    """Return the commands of the first two steps."""
    (choice,) = blocks(PAGE, "1. Choose the moment")
    commands = "".join([f"moment={moment}\n", choice.partition("\n")[2], *blocks(PAGE, "2. Recover the database")])
    return commands.replace("recovery_target_time = '$moment'\n", "") if to_the_end else commands


def thai_time_now():
    return f"'{SystemClock().now().astimezone(BANGKOK).isoformat(' ')}'"


def test_the_database_returns_to_the_moment_between_two_signatures(server):
    too_early = thai_time_now()
    first_file = sign(server, 2571)
    first_signature = signatures(server)
    moment = thai_time_now()
    second_file = sign(server, 2572)
    assert signatures(server).keys() == {2571, 2572}
    shutil.rmtree(server.data_dir / "files")

    server.run(recover_database(too_early))
    assert signatures(server) == {}
    output = server.run(recover_database(moment), *blocks(PAGE, FILES_AND_ANCHORS))

    assert "Everybody is signed out" in output
    assert "1 anchors: every anchor holds" in output
    assert "every chain holds" in output
    assert signatures(server) == first_signature
    assert first_file in first_signature[2571]
    with open_office(server) as office:
        assert is_intact(office.store, first_file)
        assert not office.store.path_of(second_file).exists()
    (lost,) = server.root.glob("var/backups/anchors-lost-*/*")
    assert lost.name.startswith("anchor-0000000002-")

    server.run(*blocks(PAGE, "4. Resume work"))
    sign(server, 2572)
    assert "2 anchors: every anchor holds" in server.run("saanphaen audit verify --anchors /mnt/anchors")
    server.run("saanphaen backup")


def test_a_lost_server_is_recovered_to_the_end_of_the_archive_after_old_base_backups_expired(server):
    backups = server.root / "var/backups/postgresql"
    (first_base,) = backups.glob("base-*")
    first_base.rename(backups / "base-2001-01-01T030000")
    first_wal = min(backups.glob("wal/0*"))
    files = [sign(server, 2571)]
    run_cron_line(server, "base-backup")
    max(backups.glob("base-*")).rename(backups / "base-2001-01-08T030000")
    run_cron_line(server, "base-backup")
    max(backups.glob("base-*")).rename(backups / "base-2999-01-01T030000")  # The recovery must use the older one.
    assert sorted(path.name[:15] for path in backups.glob("base-*")) == ["base-2001-01-08", "base-2999-01-01"]
    assert not first_wal.exists()
    files.append(sign(server, 2572))
    both = signatures(server)
    # A clean stop archives the last WAL file, as `archive_timeout` would within five minutes.
    server.run("pg_ctlcluster 15/main stop", "find /var/lib/postgresql/15/main -mindepth 1 -delete")
    shutil.rmtree(server.data_dir)

    output = server.run(recover_database("$(date -Iseconds)", to_the_end=True), *blocks(PAGE, FILES_AND_ANCHORS))

    assert "2 anchors: every anchor holds" in output
    assert signatures(server) == both
    with open_office(server) as office:
        assert all(is_intact(office.store, file) for file in files)


def test_doctor_reports_a_failing_archive_and_a_file_store_that_lags(server):
    def findings():
        report = json.loads(server.run("saanphaen doctor --json || true"))
        return {finding["check"] for finding in report["checks"]} & {"wal_archive", "file_store"}

    assert findings() == set()
    os.utime(server.root / "var/backups/saanphaen/file-store/updated", (0, 0))
    server.run(
        "mv /var/backups/postgresql/wal /var/backups/postgresql/unmounted",
        "runuser -u postgres -- psql -c 'CREATE TABLE change ()' -c 'SELECT pg_switch_wal()'",
        "until runuser -u postgres -- psql -Atc 'SELECT failed_count > 0 FROM pg_stat_archiver' | grep t; do sleep 0.2; done",
    )
    assert findings() == {"wal_archive", "file_store"}
