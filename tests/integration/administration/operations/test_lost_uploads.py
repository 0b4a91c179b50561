"""A lost upload is named by file and plan, and an operator can accept the loss."""

from __future__ import annotations

import io
from contextlib import closing
from dataclasses import replace
from itertools import count

import pytest

from saanphaen.engine import SystemClock
from saanphaen.web.administration.backups.data_folder import DataFolder, identity_at
from saanphaen.workflows.plans.editions.files import add_file
from saanphaen.workflows.plans.models import Document
from saanphaen.workflows.plans.states import FileRole
from tests.integration.administration.operations.conftest import Installation, checks
from tests.support.budget.action_plans import ActionOffice


class Site(Installation):
    """An installation whose plan has the files minutes.pdf and letter.pdf."""

    def attach(self, office, name):
        stored = replace(office.store.put_opaque(io.BytesIO(name.encode())), media_type="application/pdf")
        with office.engine.unit_of_work() as uow:
            plan = uow.session.get(Document, office.document_id)
            add_file(
                uow.session,
                plan,
                stored,
                name=name,
                role=FileRole.ATTACHMENT,
                actor=office.actor("planner"),
                now=uow.now,
            )
            self.plan_title = plan.title
        return office.store.path_of(stored.sha256)


@pytest.fixture(params=["0", "1"], ids=["whole", "file-store"])
def site(request, database_url, no_pages, tmp_path):
    (tmp_path / "backups").mkdir()
    settings = {"SAANPHAEN_BACKUP_DIR": str(tmp_path / "backups"), "SAANPHAEN_BACKUPS_KEPT": "1"}
    site = Site(database_url, tmp_path / "data", no_pages | settings | {"SAANPHAEN_BACKUP_FILE_STORE": request.param})
    with closing(ActionOffice(database_url, site.data_dir)) as office:
        DataFolder(site.data_dir).adopt(identity_at(database_url))
        site.minutes, site.letter = site.attach(office, "minutes.pdf"), site.attach(office, "letter.pdf")
    return site


@pytest.fixture
def nightly(site, set_clock):
    """Make a backup a minute after the last one, so that their names differ."""
    minutes = count()

    def back_up():
        set_clock(minutes=next(minutes))
        return site("backup")

    return back_up


def accept(site):
    return site("accept-loss", "--reason", "The disk failed", "--yes")


@pytest.mark.both_databases
def test_an_accepted_loss_makes_backups_good_and_they_restore(site, nightly, other, tmp_path):
    site.minutes.unlink()
    named = f"minutes.pdf ({site.plan_title})"
    failed, found = nightly(), checks(site)
    assert (failed.exit_code, named in failed.stderr) == (1, True)
    assert (found["uploads"][0], named in found["uploads"][1]) == ("failing", True)
    assert "accept-loss" in found["backups"][1]

    assert site("accept-loss", "--reason", "The disk failed").exit_code == 1  # The question is not answered.
    assert named in accept(site).stdout
    assert "no loss to accept" in accept(site).stdout

    assert nightly().exit_code == 0
    (backup,) = (tmp_path / "backups").glob("*.backup")
    assert checks(site)["uploads"][0] == "good"
    assert other("restore", str(backup)).exit_code == 0
    assert other("backup", str(tmp_path / "restored.backup")).exit_code == 0


def test_a_new_loss_still_fails_and_so_does_the_second_loss_of_a_returned_file(site, nightly, tmp_path):
    site.minutes.unlink()
    accept(site)
    site.letter.write_bytes(b"damaged")
    failed = nightly()
    assert (failed.exit_code, "letter.pdf" in failed.stderr, "minutes.pdf" in failed.stderr) == (1, True, False)
    assert "letter.pdf" in checks(site)["uploads"][1]
    accept(site)
    assert nightly().exit_code == 0

    site.upload(b"minutes.pdf")
    assert nightly().exit_code == 0
    site.minutes.unlink()

    assert nightly().exit_code == 1


def test_a_file_that_a_backup_has_is_brought_back_instead(site, nightly):
    assert nightly().exit_code == 0
    site.minutes.unlink()
    site.letter.write_bytes(b"damaged")

    assert "no loss to accept" in accept(site).stdout

    assert (site.minutes.read_bytes(), site.letter.read_bytes()) == (b"minutes.pdf", b"letter.pdf")


@pytest.mark.parametrize("remedy", ["mount", "create"])
def test_a_missing_backup_folder_is_refused_with_remedies_that_work(site, nightly, tmp_path, remedy):
    nightly()
    site.minutes.unlink()
    disk = (tmp_path / "backups").rename(tmp_path / "unmounted")
    for refused in (accept(site), nightly()):
        assert (refused.exit_code, "Mount that disk" in refused.stderr, "create it" in refused.stderr) == (
            1,
            True,
            True,
        )

    if remedy == "mount":
        disk.rename(tmp_path / "backups")
    else:
        (tmp_path / "backups").mkdir()

    assert (accept(site).exit_code, nightly().exit_code, site.minutes.exists()) == (0, 0, remedy == "mount")


def test_doctor_and_the_upgrade_explain_a_mistyped_database(sqlite_url, no_pages, tmp_path):
    site = Installation(sqlite_url, tmp_path, no_pages)
    assert "belongs to" not in site("db", "upgrade").output
    DataFolder(tmp_path).assign("real")
    mistyped = Installation(f"sqlite:///{tmp_path}/mistyped.db", tmp_path, no_pages)

    found = checks(mistyped)
    upgraded = mistyped("db", "upgrade")

    assert (found["identity"][0], "database" in found) == ("failing", False)
    assert (upgraded.exit_code, "belongs to another installation" in upgraded.stderr) == (0, True)


def test_a_wrong_database_deletes_no_backup_and_its_own_backups_never_count(site, nightly, set_clock, tmp_path):
    assert nightly().exit_code == 0
    (real,) = (tmp_path / "backups").glob("*.backup")
    mistyped = Installation(f"sqlite:///{tmp_path}/mistyped.db", site.data_dir, site.environment)
    assert mistyped("db", "upgrade").exit_code == 0
    mistyped.forge("UPDATE web_installation SET id = 'another'")  # The tests' databases are copies of one.
    mistyped.work(1)
    set_clock(hours=-1)

    refused = mistyped("backup")

    assert (refused.exit_code, "another installation" in refused.stderr, real.exists()) == (1, True, True)
    assert accept(mistyped).exit_code == 1
    site.environment["SAANPHAEN_BACKUPS_KEPT"] = "2"
    set_clock(minutes=30)
    assert mistyped("backup").exit_code == 1
    set_clock(hours=1)
    assert (site("backup").exit_code, real.exists()) == (0, True)


def test_auditors_see_an_accepted_loss_and_a_confirmed_time_and_administrators_the_jump(
    sqlite_url, set_clock, tmp_path
):
    site = Site(sqlite_url, tmp_path)
    with closing(ActionOffice(sqlite_url, tmp_path)) as office:
        DataFolder(tmp_path).adopt(identity_at(sqlite_url))
        office.employ("auditor", "auditor@TH")
        site.attach(office, "minutes.pdf").unlink()
        accept(site)
        set_clock(days=60)
        site("time", "check")
        site("time", "confirm", "--today", str(SystemClock().now().date()))

        log = office.browser("auditor").get("/audit/server").text
        notifications = office.browser("admin").get("/notifications").text

    assert all(words in log for words in ("minutes.pdf", "The disk failed", "นาฬิกาของเครื่องแม่ข่ายเปลี่ยนจาก"))
    assert "saanphaen time confirm" in notifications
