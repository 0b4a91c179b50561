"""Timeouts and recovery when PostgreSQL stops responding but its TCP connections stay open."""

from __future__ import annotations

import datetime as dt
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from flask import Flask
from sqlalchemy import make_url, text

from saanphaen.engine import open_database
from saanphaen.web.cli.serve.application import make_application
from saanphaen.web.core.config.settings import Settings
from tests.support.servers.silent_connection import PausableProxy

pytestmark = pytest.mark.timeout(120)  # without limits a page would wait for as long as the server is silent


@pytest.fixture
def line(postgres_url: str) -> Iterator[PausableProxy]:
    line = PausableProxy(make_url(postgres_url).port or 5432)
    yield line
    line.close()


@pytest.fixture
def app(postgres_url: str, line: PausableProxy, tmp_path: Path) -> Iterator[Flask]:
    url = make_url(postgres_url).set(port=line.port).render_as_string(hide_password=False)
    patience = dt.timedelta(seconds=2)
    app = make_application(
        Settings(database_url=url, secret_key="k" * 40, data_dir=tmp_path, database_patience=patience)
    )
    yield app
    app.extensions["saanphaen"].engine.close()


def test_pages_say_so_and_go_on_when_it_speaks_again(app: Flask, line: PausableProxy) -> None:
    browser = app.test_client()
    assert browser.get("/healthz").status_code == 200

    with line.muted():
        health = [browser.get("/healthz") for _ in range(2)]  # by the line that is open, then by a new one
        page = browser.get("/forgotten")

    assert {answer.status_code for answer in health} == {503}
    assert health[0].json == {"status": "unavailable", "reason": "database_unreachable"}
    assert page.status_code == 503
    assert "ระบบฐานข้อมูลขัดข้องชั่วคราว" in page.text
    while (answer := browser.get("/healthz")).status_code == 503:
        time.sleep(0.1)
    assert answer.status_code == 200


def test_a_statement_without_an_answer_ends_and_its_connection_with_it(postgres_url: str, line: PausableProxy) -> None:
    url = make_url(postgres_url).set(port=line.port)
    database = open_database(url, patience=1)
    with database.connect() as connection:
        connection.execute(text("SELECT 1"))
        with line.muted(), pytest.raises(Exception, match="Expected an answer within 1 s"):
            connection.execute(text("SELECT 2"))
        assert connection.invalidated
    database.dispose()


def test_the_server_itself_ends_what_takes_too_long(postgres_url: str) -> None:
    database = open_database(postgres_url, patience=1)
    with database.connect() as connection:
        with pytest.raises(Exception, match="statement timeout"):
            connection.execute(text("SELECT pg_sleep(60)"))
        assert not connection.invalidated
        connection.rollback()
        assert connection.execute(text("SELECT 1")).scalar_one() == 1
    database.dispose()
