"""A service that starts while another program holds SQLite's write lock waits for it."""

from contextlib import closing
from functools import partial

import click
from sqlalchemy import make_url

from saanphaen.engine import EngineConfig, ProcessEngine, sqlite3
from saanphaen.web.cli.context import prepare_service
from saanphaen.web.core.config.settings import Settings
from saanphaen.workflows.participation.invitations.link_keys import needs_adoption
from tests.support.command import Command

KEY = "k" * 40


def test_a_starting_worker_waits_for_the_write_lock(sqlite_url, tmp_path, monkeypatch, capsys):
    command = Command(sqlite_url, tmp_path)
    assert command("db", "upgrade").exit_code == 0
    settings = Settings.from_env(command.environment | {"SAANPHAEN_SECRET_KEY": KEY})
    monkeypatch.setattr("saanphaen.engine.process_engine.core.EngineConfig", partial(EngineConfig, busy_timeout_ms=20))
    monkeypatch.setattr("saanphaen.web.core.runtime.logs.configure_logging", lambda _settings: None)

    with closing(sqlite3.connect(make_url(sqlite_url).database)) as other, click.Context(click.Command("worker")):
        other.execute("BEGIN IMMEDIATE")
        monkeypatch.setattr("time.sleep", lambda _seconds: other.rollback())
        prepare_service(settings, is_worker=True)

    assert "Waiting for the database" in capsys.readouterr().err
    with ProcessEngine.open(sqlite_url) as engine, engine.reading() as read:
        assert not needs_adoption(read.session, KEY, ())
