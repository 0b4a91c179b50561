"""A new demo starts from the snapshot on any day of its fiscal year, and replays when the snapshot cannot be right."""

from __future__ import annotations

import datetime as dt
import shutil
from contextlib import closing
from dataclasses import replace

import pytest
from click.testing import CliRunner
from sqlalchemy import select

from saanphaen.engine import SystemClock
from saanphaen.web.cli import cli, demo, demo_snapshot
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.demo_clock import DemoClock
from saanphaen.workflows.core.files.store import DirectoryStore
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.plans.models import PlanFile
from tests.support.simulation.demo import START, demo_app

SITE = "http://127.0.0.1:8000"


@pytest.fixture(scope="module")
def loaded(tmp_path_factory):
    """The folder of a demo that was loaded at START."""
    with demo_app(tmp_path_factory) as app:
        return app.extensions["saanphaen"].settings.data_dir


@pytest.fixture(scope="module")
def packed(loaded, tmp_path_factory):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(demo_snapshot, "ARCHIVE", tmp_path_factory.mktemp("snapshot") / "demo.zip")
        demo_snapshot.write_snapshot(loaded, made_at=START, site=SITE)
        return demo_snapshot.ARCHIVE


@pytest.fixture(autouse=True)
def archive(packed, tmp_path, monkeypatch):
    monkeypatch.setattr(demo_snapshot, "ARCHIVE", shutil.copy(packed, tmp_path / "demo.zip"))
    return demo_snapshot.ARCHIVE


@pytest.fixture
def settings(tmp_path):
    folder = tmp_path / "data"
    folder.mkdir()
    return Settings(database_url=f"sqlite:///{folder / 'demo.db'}", data_dir=folder, demo=True, port=8123)


@pytest.fixture
def start(monkeypatch):
    """Fill a new demo at a given time, and tell whether that took a replay."""

    def fill(settings, now, *, fresh=False):
        replays = []

        def replay(_settings, url):
            replays.append(url)
            (settings.data_dir / "demo.db.loading").touch()

        monkeypatch.setattr(SystemClock, "now", lambda _clock: now)
        monkeypatch.setattr(demo, "_load", replay)
        demo._ensure_demo_data(settings, fresh=fresh)
        return bool(replays)

    return fill


@pytest.mark.parametrize("days", [-2, 1, 2, 89, 361], ids=["before", "sunday", "monday", "holiday", "end of year"])
def test_on_another_day_the_clock_starts_on_the_day_of_the_data(settings, start, days, capsys):
    DemoClock(settings.demo_dir).advance(dt.timedelta(days=9))  # of an earlier database

    assert not start(settings, START + dt.timedelta(days=days, hours=1))

    assert DemoClock(settings.demo_dir).now() == START
    assert "The demo clock starts on 2026-10-03" in capsys.readouterr().err


@pytest.mark.parametrize("fresh", [False, True])
def test_on_the_same_day_the_clock_shows_the_real_time(settings, start, fresh, capsys):
    now = START + dt.timedelta(hours=1)

    assert not start(settings, now, fresh=fresh)

    assert DemoClock(settings.demo_dir).now() == now
    assert capsys.readouterr().err == ""


def test_the_history_and_the_files_are_whole_and_no_secret_is_shared(settings, start, loaded):
    (loaded / "demo-secret-key").write_text("k" * 48)
    demo_snapshot.write_snapshot(loaded, made_at=START, site=SITE)

    start(settings, START + dt.timedelta(days=200))

    assert {path.name for path in settings.data_dir.iterdir()} == {"demo.db", "demo-state", "files", "installation-id"}
    store = DirectoryStore(settings.data_dir / "files")
    with closing(open_engine(settings.database_url, clock=DemoClock(settings.demo_dir))) as engine:
        assert not engine.verify_audit().findings
        with engine.reading() as read:
            uploads = set(read.session.scalars(select(PlanFile.sha256).where(PlanFile.role != "content")))
    assert uploads
    for sha256 in uploads:
        store.open(sha256).close()


def test_another_fiscal_year_takes_a_replay(settings, start):
    assert start(settings, dt.datetime.fromisoformat("2027-10-01T00:00+07:00"))


def test_fresh_takes_a_replay_on_another_day(settings, start):
    assert start(settings, START + dt.timedelta(days=1), fresh=True)


def test_another_site_takes_a_replay_because_sealed_documents_name_it(settings, start):
    assert start(replace(settings, site_url="https://plans.example.go.th"), START)


@pytest.mark.parametrize("damage", ["missing", "cut off", "changed"])
def test_a_damaged_snapshot_takes_a_replay(settings, start, archive, damage):
    content = archive.read_bytes()
    middle = len(content) // 2
    archive.write_bytes(content[:middle] + (b"" if damage == "cut off" else bytes(64) + content[middle + 64 :]))
    if damage == "missing":
        archive.unlink()

    assert start(settings, START)


@pytest.mark.parametrize("source", ["workflows/plan.bpmn", "workflows/new.py", "migrations/new.py", "web/cli/demo.py"])
def test_a_changed_source_outdates_the_snapshot(tmp_path, monkeypatch, source):
    monkeypatch.setattr(demo_snapshot, "_ROOT", tmp_path)
    for name in ("workflows/plan.bpmn", "migrations/old.py", "web/cli/demo.py"):
        (tmp_path / name).parent.mkdir(parents=True)
        (tmp_path / name).write_text("before")
    before = demo_snapshot._fingerprint(["web/cli/demo.py"])

    (tmp_path / source).write_text("after")

    assert demo_snapshot._fingerprint(["web/cli/demo.py"]) != before


def test_prepare_replays_only_when_the_snapshot_is_outdated(loaded, archive, tmp_path, monkeypatch):
    replays = []

    def replay(settings, _url):
        replays.append(settings.printed_site_url)
        shutil.copytree(loaded, settings.data_dir, dirs_exist_ok=True)

    def prepare():
        environment = {"SAANPHAEN_DATA_DIR": str(tmp_path / "var")}
        assert CliRunner(env=environment).invoke(cli, ["demo", "--prepare", "--port", "8080"]).exit_code == 0

    monkeypatch.setattr(SystemClock, "now", lambda _clock: START + dt.timedelta(days=5))
    monkeypatch.setattr(demo, "_load", replay)
    prepare()
    assert replays == []

    monkeypatch.setattr(demo_snapshot, "_fingerprint", lambda _modules: "of other code")
    prepare()
    prepare()

    assert replays == ["http://127.0.0.1:8080"]
    assert not (tmp_path / "var").exists()
