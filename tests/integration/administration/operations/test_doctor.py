"""`saanphaen doctor` reports problems in both languages and in its exit status, and changes nothing."""

from __future__ import annotations

import datetime as dt
import json
from pathlib import Path

import pytest
from sqlalchemy import insert, update

from saanphaen.engine import SigningKey, SystemClock
from saanphaen.web.administration.audit.anchors.delivery import Deliveries
from saanphaen.web.administration.operations.models import WorkerSign
from saanphaen.web.cli.init.administrator import FirstAdministrator, make_administrator
from saanphaen.web.cli.init.cron import cron_file
from saanphaen.web.core.config import service_files
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.config.settings_file import MACHINE
from saanphaen.workflows.notifications.models import Delivery
from tests.integration.administration.operations.conftest import Installation, beat, checks, pages
from tests.support.engine.bpmn import process
from tests.support.servers.fake_dns import refusing_port
from tests.support.servers.scripted_smtp import scripted_smtp_server


def test_a_sound_installation_is_status_0(healthy: Installation, tmp_path: Path) -> None:
    healthy.complete(healthy.work(1)[0])  # left open, its task would reach nobody
    healthy.environment["SAANPHAEN_BACKUP_DIR"] = str(tmp_path)
    assert healthy("backup").exit_code == 0
    (tmp_path / "copied-elsewhere").touch()
    before = healthy.rows()

    answer = healthy("doctor")

    assert answer.exit_code == 0, answer.output
    assert all(line.startswith("✓ ") for line in answer.stdout.splitlines())
    assert {line.split()[1].rstrip(":") for line in answer.stdout.splitlines()} >= {
        "database",
        "migrations",
        "clock",
        "search",
        "worker",
        "oldest_job",
        "stuck",
        "queues",
        "secret_key",
        "data_dir",
        "disk",
        "mail",
        "anchors_key",
        "calendar",
    }
    assert healthy.rows() == before
    assert json.loads(healthy("doctor", "--json").stdout)["status"] == "good"


def test_pages_that_do_not_run_are_found(healthy: Installation) -> None:
    assert checks(healthy)["website"][0] == "good"
    with pages("<h1>It works!</h1>") as port:
        healthy.environment["SAANPHAEN_PORT"] = port
        assert "Another program" in checks(healthy)["website"][1]
    with refusing_port() as closed:
        healthy.environment |= {"SAANPHAEN_PORT": str(closed), "SAANPHAEN_HOST": "0.0.0.0"}
        status, told = checks(healthy)["website"]

    assert status == "failing"
    assert f"http://127.0.0.1:{closed}. On the server, “systemctl start saanphaen-web” starts the web server" in told


def test_a_machine_for_workers_alone_needs_neither_pages_nor_backups(
    healthy: Installation, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """What starts there tells it: the units that are enabled, or the lines of cron."""

    def told() -> set[str]:
        found = checks(healthy)
        return {found["website"][0], found["backups"][0]}

    enabled = tmp_path / "multi-user.target.wants"
    enabled.mkdir()
    monkeypatch.setattr(service_files, "UNITS", tmp_path)
    monkeypatch.setattr(service_files, "CRON", tmp_path / "cron")
    (tmp_path / "backups").mkdir()
    with refusing_port() as closed:
        healthy.environment |= {"SAANPHAEN_PORT": str(closed), "SAANPHAEN_BACKUP_DIR": str(tmp_path / "backups")}

        monkeypatch.setattr(service_files, "SYSTEMD_RUNTIME_DIR", tmp_path / "none")
        (tmp_path / "cron").write_text(cron_file(MACHINE))
        assert told() == {"failing"}
        (tmp_path / "cron").write_text(cron_file(MACHINE).replace("* * * * * root", "# * * * * * root", 1))
        assert told() == {"good"}

        monkeypatch.setattr(service_files, "SYSTEMD_RUNTIME_DIR", tmp_path)
        assert told() == {"failing"}  # nothing is enabled yet
        (enabled / "saanphaen-worker@1.service").touch()
        assert told() == {"good"}
        (enabled / "saanphaen-web.service").touch()
        assert told() == {"failing"}


def test_it_speaks_both_languages(healthy: Installation) -> None:
    assert "ฐานข้อมูลตอบสนองปกติ" in healthy("doctor", "--language", "th").stdout
    assert "The database is responding." in healthy("doctor", "--language", "en").stdout
    healthy.environment["LC_ALL"] = "th_TH.UTF-8"
    assert "ฐานข้อมูลตอบสนองปกติ" in healthy("doctor").stdout


def test_only_warnings_are_status_3(healthy: Installation) -> None:
    del healthy.environment["SAANPHAEN_AUDIT_KEY"]

    answer = healthy("doctor", "--json")

    assert answer.exit_code == 3
    assert json.loads(answer.stdout)["status"] == "warning"


def test_a_worker_that_is_silent_or_was_never_there_is_found(healthy: Installation) -> None:
    healthy.forge("DELETE FROM web_worker")
    assert checks(healthy)["worker"][0] == "failing"

    beat(healthy, ago=dt.timedelta(minutes=30))

    assert healthy("doctor").exit_code == 1
    assert "30 minutes" in checks(healthy)["worker"][1]
    assert "saanphaen-worker@1" in checks(healthy)["worker"][1]  # and how one is started

    healthy.forge("DELETE FROM web_worker")
    beat(healthy, ago=dt.timedelta(seconds=50))
    assert "for 5" in checks(healthy)["worker"][1]  # seconds, not 0 minutes


def test_a_job_that_waits_too_long_is_found(healthy: Installation) -> None:
    engine = healthy.open()
    engine.deploy(process("late").start().catch("later", timer="PT1H").end().file())
    engine.start("late")
    engine.close()
    assert checks(healthy)["oldest_job"][0] == "good"
    past = (SystemClock().now() - dt.timedelta(hours=2)).strftime("%Y-%m-%d %H:%M:%S.%f")
    healthy.forge(f"UPDATE bpm_job SET due_at = '{past}'")

    status, told = checks(healthy)["oldest_job"]

    assert status == "failing"
    assert "1 jobs are due, the oldest for 1" in told


def test_messages_that_did_not_arrive_are_found(healthy: Installation) -> None:
    now = SystemClock().now()
    waiting = {
        "notification_id": 1,
        "person_id": "ann",
        "channel": "email",
        "kind": "overdue",
        "state": "waiting",
        "digest": False,
        "created_at": now,
        "due_at": now - dt.timedelta(hours=1),
        "attempts": 0,
        "trouble": "",
        "texts": "",
    }
    engine = healthy.open()
    with engine.unit_of_work() as uow:
        uow.session.execute(insert(Delivery), [waiting])
    engine.close()

    late = checks(healthy)["messages"]
    healthy.forge("UPDATE note_delivery SET state = 'dead', due_at = NULL")
    dead = checks(healthy)["messages"]

    assert late == ("warning", "The oldest message has been queued for 60 minutes.")
    assert dead[0] == "warning"
    assert "Undelivered messages: 1." in dead[1]


@pytest.mark.both_databases
def test_a_database_of_another_revision_or_none_is_found(healthy: Installation, tmp_path: Path) -> None:
    healthy.forge("UPDATE alembic_version SET version_num = '20261124_1200'")
    status, told = checks(healthy)["migrations"]
    assert (status, "saanphaen db upgrade" in told) == ("failing", True)

    healthy.forge("UPDATE alembic_version SET version_num = '29991231_2359'")
    status, told = checks(healthy)["migrations"]
    assert (status, "start that version" in told) == ("failing", True)

    none = Installation(f"sqlite:///{tmp_path / 'none.db'}", tmp_path, healthy.environment)
    assert none("doctor").exit_code == 1
    assert not (tmp_path / "none.db").exists()
    gone = Installation("postgresql://127.0.0.1:1/x", tmp_path, healthy.environment)
    status, told = checks(gone)["database"]
    assert (status, "pg_ctlcluster" in told, "SAANPHAEN_DATABASE_URL" in told) == ("failing", True, True)


@pytest.mark.both_databases
def test_searches_without_an_index_of_words_are_told(healthy: Installation) -> None:
    assert checks(healthy)["search"][0] == "good"
    if healthy.url.startswith("sqlite"):
        healthy.forge("DROP TABLE bpm_subject_words")
    else:
        healthy.forge("DROP INDEX ix_bpm_subject_words")

    assert checks(healthy)["search"][0] == "warning"


def test_a_clock_that_went_back_is_found(healthy: Installation) -> None:
    beat(healthy, ago=-dt.timedelta(hours=1))

    assert checks(healthy)["clock"][0] == "failing"


def test_a_data_folder_that_takes_no_files_is_found(healthy: Installation, tmp_path: Path) -> None:
    (tmp_path / "blocked").write_text("a file, no folder")
    healthy.data_dir = tmp_path / "blocked"

    assert checks(healthy)["data_dir"][0] == "failing"
    assert healthy("doctor").exit_code == 1


def test_a_key_that_others_may_read_or_that_is_none_is_found(healthy: Installation) -> None:
    path = Path(healthy.environment["SAANPHAEN_AUDIT_KEY"])
    path.chmod(0o644)
    assert "0600" in checks(healthy)["anchors_key"][1]

    path.write_text("nothing")
    assert checks(healthy)["anchors_key"][0] == "failing"


def test_a_missing_incomplete_or_unmounted_export_folder_for_anchors_is_a_warning(
    healthy: Installation, tmp_path: Path
) -> None:
    folder = tmp_path / "exported-anchors"
    healthy.environment["SAANPHAEN_AUDIT_EXPORT_DIR"] = str(folder)

    status, message = checks(healthy)["anchors"]
    assert status == "warning"
    assert str(folder) in message

    folder.mkdir()
    assert checks(healthy)["anchors"][0] == "good"

    healthy.work(1)
    engine = healthy.open()
    key = SigningKey.read(Path(healthy.environment["SAANPHAEN_AUDIT_KEY"]))
    engine.take_anchors(key)
    Deliveries(engine, Settings(audit_export_dir=folder)).send()
    assert checks(healthy)["anchors"] == ("good", "The anchors of the audit trail are up to date.")

    healthy.work(1)
    with engine.unit_of_work() as uow:
        uow.anchors.take(key)
    engine.close()
    assert checks(healthy)["anchors"] == (
        "good",
        "Anchors of the audit trail that were not sent yet: 1. The worker retries every 5 minutes.",
    )

    engine = healthy.open()
    Deliveries(engine, Settings(audit_export_dir=folder)).send()
    engine.close()
    min(folder.iterdir()).unlink()
    assert checks(healthy)["anchors"] == ("warning", message)
    assert healthy("audit", "export", str(folder)).exit_code == 0
    assert checks(healthy)["anchors"][0] == "good"

    folder.rename(tmp_path / "share")
    folder.mkdir()
    assert checks(healthy)["anchors"] == ("warning", message)


def test_anchors_that_are_not_made_any_more_are_found(healthy: Installation) -> None:
    key = SigningKey.read(Path(healthy.environment["SAANPHAEN_AUDIT_KEY"]))
    healthy.work(1)
    engine = healthy.open()
    with engine.unit_of_work(now=SystemClock().now() - dt.timedelta(hours=5)) as uow:
        uow.anchors.take(key)
    engine.close()
    assert checks(healthy)["anchors"][0] == "good"

    healthy.work(1)

    status, told = checks(healthy)["anchors"]
    assert (status, "300 minutes" in told) == ("failing", True)


@pytest.mark.both_databases
def test_a_worker_of_before_the_clock_was_set_back_proves_nothing(healthy: Installation) -> None:
    engine = healthy.open()
    with engine.unit_of_work() as uow:
        uow.session.execute(update(WorkerSign).values(seen_at=uow.now + dt.timedelta(hours=1)))
    engine.close()

    found = checks(healthy)

    assert (found["clock"][0], found["worker"][0]) == ("failing", "failing")


def test_only_what_is_wrong_is_said_and_sent_to_the_administrators(healthy: Installation, tmp_path: Path) -> None:
    healthy.complete(healthy.work(1)[0])  # left open, its task would reach nobody
    healthy.environment["SAANPHAEN_BACKUP_DIR"] = str(tmp_path)
    assert healthy("backup").exit_code == 0
    (tmp_path / "copied-elsewhere").touch()
    engine = healthy.open()
    make_administrator(engine, FirstAdministrator(name="นายสมมติ ใจดี", email="it@example.go.th", login="it"))
    engine.close()
    with scripted_smtp_server() as clerk:
        healthy.environment |= {"SAANPHAEN_SMTP_URL": clerk.url, "SAANPHAEN_MAIL_FROM": "a@b.go.th"}
        well = healthy("doctor", "--quiet", "--mail")
        assert (well.exit_code, well.output, clerk.letters) == (0, "", [])
        healthy.forge("DELETE FROM web_worker")

        ill = healthy("doctor", "--quiet", "--mail", "--language", "th")

        (letter,) = clerk.letters
    assert ill.exit_code == 1
    assert [line.split()[:2] for line in ill.output.splitlines()] == [["✗", "worker:"]]
    assert letter.receivers == ["it@example.go.th"]
    assert ill.output.split("worker: ")[1].strip() in letter.message.get_content()
