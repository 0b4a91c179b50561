"""Fixtures for a small populated installation and its CLI, on SQLite and PostgreSQL."""

from __future__ import annotations

import datetime as dt
import hashlib
import json
import os
import ssl
import threading
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
from click.testing import CliRunner, Result
from sqlalchemy import Connection, text
from typing_extensions import override

from saanphaen.engine import SYSTEM, ProcessEngine, SigningKey, SystemClock, open_database
from saanphaen.web.administration.backups.data_folder import DataFolder, identity_at
from saanphaen.web.administration.operations.worker import HeartbeatWriter
from saanphaen.web.cli import cli
from saanphaen.workflows.core.calendar import seed_holidays
from saanphaen.workflows.install import open_engine
from saanphaen.workflows.plans.seals.office_key import OfficeKey
from tests.support.engine.bpmn import process
from tests.support.servers.fake_dns import refusing_port


@pytest.fixture(autouse=True)
def known_hosts(monkeypatch: pytest.MonkeyPatch) -> dict[str, tuple[str, int]]:
    """The only hosts that the product finds here, with the number and port that answer for them."""
    known: dict[str, tuple[str, int]] = {}

    def look_up(host: str, _port: int) -> list[tuple[str, int]]:
        if host not in known:
            raise OSError("nobody knows it")
        return [known[host]]

    monkeypatch.setattr("saanphaen.web.core.outbound.http_client.resolve_host", look_up)
    return known


@dataclass
class Installation:
    """Database and data folder, and `saanphaen` on them."""

    url: str
    data_dir: Path
    environment: dict[str, str] = field(default_factory=dict)

    def __call__(self, *arguments: str) -> Result:
        given = {"SAANPHAEN_DATABASE_URL": self.url, "SAANPHAEN_DATA_DIR": str(self.data_dir), **self.environment}
        found = CliRunner(env=given).invoke(cli, list(arguments))
        assert "Traceback" not in found.output, found.output
        assert found.exception is None or isinstance(found.exception, SystemExit), found.exception
        return found

    def open(self) -> ProcessEngine:
        return ProcessEngine.open(self.url)

    def work(self, runs: int = 3) -> list[str]:
        """Start runs, each with a few lines of history."""
        engine = self.open()
        engine.deploy(process("p").start().user_task("work").end().file())
        found = [engine.start("p", {"title": "แผน\tของ\\จังหวัด\nลำปาง", "n": n}).id for n in range(runs)]
        engine.close()
        return found

    def complete(self, instance: str) -> None:
        engine = self.open()
        (task,) = engine.tasks(instance_id=instance)
        engine.complete(task.id, {"done": True}, "somchai")
        engine.close()

    def upload(self, content: bytes) -> Path:
        """Keep a file as the application does, without a row that names it."""
        DataFolder(self.data_dir).adopt(identity_at(self.url))
        name = hashlib.sha256(content).hexdigest()
        path = self.data_dir / "files" / name[:2] / name[2:4] / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
        return path

    def forge(self, *statements: str) -> None:
        """Do what an intruder with the database's password would do."""
        engine = open_database(self.url)
        with engine.connect() as connection:
            unguard(connection)
            with connection.begin():
                for statement in statements:
                    connection.execute(text(statement))
        engine.dispose()

    def rows(self) -> dict[str, int]:
        """Count what there is; nothing where there is no table."""
        from saanphaen.web.administration.backups.stores import count_rows_by_table

        engine = open_database(self.url)
        with engine.connect() as connection:
            found = count_rows_by_table(connection)
        engine.dispose()
        return found


def succeed(installation, *arguments):
    result = installation(*map(str, arguments))
    assert result.exit_code == 0, result.output
    return result.stdout


@contextmanager
def working(installation):
    with closing(open_engine(installation.url)) as engine, engine.unit_of_work(SYSTEM) as uow:
        yield uow


def unguard(connection: Connection) -> None:
    """Take the guards of the history away, as somebody with all rights can."""
    if connection.dialect.name == "sqlite":
        raw = connection.connection.driver_connection
        assert raw is not None
        raw.execute("PRAGMA foreign_keys = OFF")
        for trigger in ("update", "delete"):
            raw.execute(f"DROP TRIGGER IF EXISTS bpm_history_no_{trigger}")
        return
    with connection.begin():
        connection.execute(text("ALTER TABLE bpm_history DISABLE TRIGGER ALL"))
        connection.execute(text("ALTER TABLE bpm_process_instance DISABLE TRIGGER ALL"))


@pytest.fixture(autouse=True)
def no_settings_of_this_machine(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in [name for name in os.environ if name.startswith("SAANPHAEN_")] + ["DATABASE_URL"]:
        monkeypatch.delenv(name, raising=False)


@pytest.fixture
def set_clock(monkeypatch: pytest.MonkeyPatch):
    """A function that puts the system clock ahead of the real time, or behind it."""
    real_now = SystemClock.now

    def shift(**offset: float) -> None:
        monkeypatch.setattr(SystemClock, "now", lambda clock: real_now(clock) + dt.timedelta(**offset))

    return shift


@pytest.fixture
def no_pages() -> Iterator[dict[str, str]]:
    """The setting of a port at which nobody answers the doctor."""
    with refusing_port() as port:
        yield {"SAANPHAEN_PORT": str(port)}


@pytest.fixture
def installation(database_url: str, no_pages: dict[str, str], tmp_path: Path) -> Installation:
    return Installation(database_url, tmp_path / "data", no_pages)


@pytest.fixture
def other(database_url: str, request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Installation]:
    """A second, empty place of the same kind."""
    if database_url.startswith("sqlite"):
        yield Installation(f"sqlite:///{tmp_path / 'other' / 'other.db'}", tmp_path / "other-data")
        return
    postgres = request.getfixturevalue("postgres")
    url = postgres.create_empty()
    yield Installation(url, tmp_path / "other-data")
    postgres.drop(url)


@contextmanager
def pages(said: str, *, certificate: Path | None = None) -> Iterator[str]:
    """Answer every request by the same words, over TLS with a certificate; yields the port."""

    class Page(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(HTTPStatus.OK if self.path == "/healthz" else HTTPStatus.NOT_FOUND)
            self.end_headers()
            self.wfile.write(said.encode())

        @override
        def log_message(self, *_about: object) -> None:
            """Say nothing."""

    with ThreadingHTTPServer(("127.0.0.1", 0), Page) as server:
        if certificate is not None:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(certificate)
            server.socket = context.wrap_socket(server.socket, server_side=True)
        thread = threading.Thread(target=server.serve_forever, kwargs={"poll_interval": 0.01})
        thread.start()
        yield str(server.server_address[1])
        server.shutdown()
        thread.join()


@pytest.fixture
def running_pages() -> Iterator[str]:
    with pages('{"status": "ok"}') as port:
        yield port


@pytest.fixture
def healthy(installation: Installation, running_pages: str, tmp_path: Path) -> Installation:
    """An installation with everything it needs."""
    engine = open_engine(installation.url)
    with engine.unit_of_work() as uow:  # The doctor uses the real date, so this calendar must never run out.
        seed_holidays(uow.session, uow.now)
        uow.session.execute(text("UPDATE cal_revision SET announced_until = '2099-12-31'"))
        uow.session.execute(text("DELETE FROM cal_holiday WHERE kind = 'awaited'"))
    engine.close()
    SigningKey.create(tmp_path / "anchors.pem")
    OfficeKey.generate("Office", SystemClock().now()).write(tmp_path / "office.pem")
    installation.environment |= {
        "SAANPHAEN_PORT": running_pages,
        "SAANPHAEN_SECRET_KEY": "k" * 40,
        "SAANPHAEN_OFFICE_KEY": str(tmp_path / "office.pem"),
        "SAANPHAEN_AUDIT_KEY": str(tmp_path / "anchors.pem"),
    }
    beat(installation)
    return installation


def beat(installation: Installation, *, ago: dt.timedelta = dt.timedelta()) -> None:
    engine = installation.open()
    sign = HeartbeatWriter(engine)
    sign(SystemClock().now() - ago)
    engine.close()


def checks(installation: Installation) -> dict[str, tuple[str, str]]:
    told = json.loads(installation("doctor", "--json").stdout)
    return {one["check"]: (one["status"], one["message"]) for one in told["checks"]}
