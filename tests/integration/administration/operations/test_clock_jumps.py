"""After a jump of the system clock, nothing is deleted until an operator confirms the time."""

from __future__ import annotations

import datetime as dt
import json
import threading

import pytest
from sqlalchemy import select, text

from saanphaen.engine import SystemClock, Worker, open_database, upgrade
from saanphaen.web.administration.backups.models import OperatorAction
from saanphaen.web.administration.operations.clock_jumps import find_clock_jump
from saanphaen.web.administration.operations.deletion_guard import may_delete
from saanphaen.web.administration.privacy.worker import DailyPurge
from saanphaen.web.cli.init.administrator import FirstAdministrator, make_administrator
from saanphaen.web.cli.language import use_language
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.text.notifications import describe_clock_jump
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.files.erasure import erase_files
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.notifications.models import Delivery, Notification
from tests.integration.administration.operations.conftest import checks


@pytest.fixture
def site(installation, tmp_path):
    """An installation with an administrator, who has a notification that has long expired."""
    with open_engine(installation.url) as engine:
        make_administrator(engine, FirstAdministrator(name="นายสมมติ ใจดี", email="it@example.go.th", login="it"))
        with engine.unit_of_work() as uow:
            person = uow.session.scalar(text("SELECT person_id FROM web_account"))
            notice = Notice(person_id=person, kind=MessageKind.STUCK, key="old", facts={}, in_app_only=True)
            notify(uow.session, [notice], now=uow.now - dt.timedelta(days=5000))
    (tmp_path / "backups").mkdir()
    installation.environment |= {"SAANPHAEN_BACKUP_DIR": str(tmp_path / "backups"), "SAANPHAEN_BACKUPS_KEPT": "1"}
    return installation


def query(site, statement):
    with site.open() as engine, engine.reading() as read:
        return read.session.scalars(statement).all()


def has_expired_data(site):
    return "old" in query(site, select(Notification.key))


def warnings(site):
    return query(site, select(Notification.facts).where(Notification.key.startswith("clock_jump")))


def confirm(site):
    return site("time", "confirm", "--today", str(day_of(SystemClock().now())))


@pytest.mark.parametrize(("hours", "is_paused"), [(-23, False), (-25, True), (30 * 24, False), (32 * 24, True)])
def test_a_day_back_or_a_month_forward_is_the_limit(site, set_clock, hours, is_paused):
    assert site("time", "check").exit_code == 0
    set_clock(hours=hours)

    answer = site("privacy", "sweep", "--apply")

    assert (answer.exit_code, has_expired_data(site)) == (int(is_paused), is_paused)


@pytest.mark.both_databases
@pytest.mark.parametrize("days", [-365, 3650])
def test_only_a_confirmation_ends_the_pause_and_administrators_are_told_once(site, set_clock, tmp_path, days):
    assert site("backup").exit_code == 0
    real_today = day_of(SystemClock().now())
    for day in (days, days + 1):
        set_clock(days=day)
        backup = site("backup", "--json")
        assert json.loads(backup.stdout)["members"]
        assert (backup.exit_code, "saanphaen time confirm" in backup.stderr) == (1, True)
    assert site("time", "confirm", "--today", str(real_today)).exit_code == 1
    set_clock(seconds=2)  # The next backup needs another name.

    assert site("privacy", "sweep", "--apply").exit_code == 1
    assert has_expired_data(site)
    assert len(list((tmp_path / "backups").iterdir())) == 3
    assert len(warnings(site)) == 1
    assert query(site, select(Delivery.channel)) == ["email"]
    status, message = checks(site)["clock"]
    assert (status, "saanphaen time confirm" in message) == ("failing", True)

    assert [confirm(site).exit_code, confirm(site).exit_code] == [0, 0]

    assert query(site, select(OperatorAction.kind)) == ["time_confirmed"]
    assert (site("privacy", "sweep", "--apply").exit_code, has_expired_data(site)) == (0, False)
    backup = site("backup")
    assert (backup.exit_code, "Removed" in backup.stderr) == (0, True)
    assert checks(site)["clock"][0] == "good"


def test_the_correction_of_a_wrongly_confirmed_time_pauses_again(site, set_clock):
    set_clock(days=60)
    assert site("time", "check").exit_code == 1
    assert confirm(site).exit_code == 0
    set_clock(days=0)

    assert site("time", "check").exit_code == 1
    first, second = map(json.loads, warnings(site))
    assert first["clock_after"] > second["clock_after"]


def test_small_steps_back_add_up_but_time_that_passes_does_not(site, set_clock):
    statuses = []
    for hours in (700, 1400, 1380, 1360):
        set_clock(hours=hours)
        statuses.append(site("time", "check").exit_code)

    assert statuses == [0, 0, 0, 1]


def test_the_worker_pauses_and_resumes_without_a_restart(site, set_clock):
    with site.open() as engine:
        purge = DailyPurge(engine, Settings(data_dir=site.data_dir), DirectoryStore(site.data_dir / "files"))
        set_clock(days=60)
        purge(engine.clock.now())
        assert has_expired_data(site)

        confirm(site)
        set_clock(days=60, minutes=2)
        purge(engine.clock.now())

    assert not has_expired_data(site)


@pytest.mark.parametrize("may_tidy", [True, False])
def test_the_engine_asks_before_its_own_clean_up(installation, monkeypatch, may_tidy):
    tidied, polled = threading.Event(), threading.Event()
    with installation.open() as engine:
        monkeypatch.setattr(engine, "tidy", tidied.set)
        with Worker(engine, after_beat=lambda _now: polled.set(), may_tidy=lambda: may_tidy):
            assert polled.wait(30)

    assert tidied.is_set() == may_tidy


def test_a_file_that_somebody_erased_is_deleted_during_the_pause(site, set_clock):
    erased, unused = site.upload(b"erased"), site.upload(b"unused")
    with site.open() as engine, engine.unit_of_work() as uow:
        erase_files(uow, [erased.name])
    assert site("privacy", "sweep", "--apply").exit_code == 0
    set_clock(days=60)

    assert site("privacy", "sweep", "--apply").exit_code == 1

    assert (erased.exists(), unused.exists()) == (False, True)


def test_the_demo_never_pauses(site, set_clock):
    set_clock(days=90)
    with site.open() as engine:
        assert may_delete(engine, site.data_dir, is_demo=True)


def test_a_restore_of_an_old_backup_deletes_nothing_until_the_time_is_confirmed(site, other, set_clock, tmp_path):
    assert site("backup", str(tmp_path / "old.backup")).exit_code == 0
    set_clock(days=400)
    assert other("restore", str(tmp_path / "old.backup")).exit_code == 0

    assert (other("privacy", "sweep", "--apply").exit_code, has_expired_data(other)) == (1, True)


@pytest.mark.both_databases
def test_an_upgrade_takes_the_latest_time_from_the_stored_data(other, set_clock, tmp_path):
    tmp_path.joinpath("other").mkdir(exist_ok=True)
    database = open_database(other.url)
    upgrade(database, "20270104_0900", engine_only=False)
    seen_at = SystemClock().now().replace(microsecond=0)
    with database.begin() as connection:
        connection.execute(text(f"INSERT INTO web_worker VALUES ('w', '{seen_at:%F %T}', '{seen_at:%F %T}')"))
    set_clock(days=365)

    upgrade(database, "head", engine_only=False)
    database.dispose()

    with other.open() as engine, engine.reading() as read:
        assert abs(find_clock_jump(read.session).before - seen_at) < dt.timedelta(days=1)


def test_the_warning_names_both_days_and_the_remedy_in_both_languages():
    before, after = dt.datetime(2027, 1, 5, tzinfo=dt.UTC), dt.datetime(2037, 1, 5, tzinfo=dt.UTC)
    for language, days in (("en", ("2027", "2037")), ("th", ("มกราคม 2570", "มกราคม 2580", "นาฬิกา"))):
        with use_language(language):
            assert all(word in describe_clock_jump(before, after) for word in (*days, "saanphaen time confirm"))
