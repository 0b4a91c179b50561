"""`saanphaen doctor` reports the actual cause of database and email failures."""

from __future__ import annotations

import datetime as dt
import socket
import struct
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import pytest
from sqlalchemy import make_url
from sqlalchemy.exc import OperationalError

from saanphaen.engine import DatabaseUnavailable, ProcessEngine
from saanphaen.engine.store.outages import ServerSilent
from saanphaen.web.cli.doctor import database
from saanphaen.web.cli.doctor.database_access import diagnose_access_error
from saanphaen.web.cli.doctor.website import website
from saanphaen.web.cli.init.administrator import FirstAdministrator, make_administrator
from saanphaen.web.cli.serve.application import make_application
from saanphaen.web.core.config.settings import Settings
from saanphaen.workflows.notifications.channels import Channel
from tests.integration.administration.operations.conftest import Installation, checks, pages
from tests.support.notifications.sending import NotificationOffice
from tests.support.servers.fake_dns import refusing_port
from tests.support.servers.scripted_smtp import scripted_smtp_server

REJECTED = 'password authentication failed for user "plans"'


@contextmanager
def doorkeeper(says: str) -> Iterator[str]:
    """A server that answers each start-up by an ErrorResponse (PostgreSQL's manual, 55.2.1); yields its url."""
    fields = b"SFATAL\0C28000\0M" + says.encode() + b"\0\0"

    def serve() -> None:
        with suppress(OSError):
            while True:
                with door.accept()[0] as caller:
                    caller.recv(1000)
                    caller.sendall(b"E" + struct.pack("!I", len(fields) + 4) + fields)

    with socket.create_server(("127.0.0.1", 0)) as door:
        threading.Thread(target=serve, daemon=True).start()
        yield f"postgresql://plans:old@127.0.0.1:{door.getsockname()[1]}/plans?sslmode=disable&gssencmode=disable"
        door.shutdown(socket.SHUT_RDWR)


@pytest.mark.parametrize(
    ("says", "cause", "told"),
    [
        (REJECTED, "password", "rejects the user name or password"),
        ("too many clients", "refused", "access: too many clients"),
    ],
)
def test_a_server_that_lets_nobody_in_is_not_to_be_started(says: str, cause: str, told: str) -> None:
    with doorkeeper(says) as url:
        (found,) = database.check_database(Settings(database_url=url))

    assert found.facts["cause"] == cause
    assert told in str(found.message)


def test_a_server_that_is_stopped_is_told_from_one_that_hangs() -> None:
    with refusing_port() as port:
        settings = Settings(database_url=f"postgresql://plans@127.0.0.1:{port}/plans")
        (stopped,) = database.check_database(settings)
    silences = [Exception("connection timeout expired"), ServerSilent("Expected an answer within 1 s")]

    assert stopped.facts["cause"] == "stopped"
    assert {diagnose_access_error(settings, OperationalError("", None, one)).facts["cause"] for one in silences} == {
        "silent"
    }


def test_the_beginning_says_that_a_password_was_rejected(tmp_path: Path) -> None:
    with doorkeeper(REJECTED) as url:
        answer = Installation(url, tmp_path / "data")("--settings", str(tmp_path / "environment"), "init", "--yes")

    assert answer.exit_code == 1
    assert "it has rejected them" in answer.output


def test_a_database_that_only_reads_is_not_well(postgres_url: str, tmp_path: Path) -> None:
    name = make_url(postgres_url).database
    Installation(postgres_url, tmp_path).forge(f'ALTER DATABASE "{name}" SET default_transaction_read_only = on')
    settings = Settings(database_url=postgres_url, secret_key="k" * 40, data_dir=tmp_path)

    found = {one.check: one for one in database.check_database(settings)}
    app = make_application(settings)
    health, watched = (app.test_client().get(path) for path in ("/healthz", "/healthz?worker=required"))

    app.extensions["saanphaen"].engine.close()
    assert (found["database"].status, found["database"].facts["cause"]) == ("failing", "read_only")
    assert "worker" not in found, "it cannot tell of itself, and need not be started"
    assert (health.status_code, watched.status_code) == (200, 503)
    assert health.json is not None
    assert (health.json["status"], health.json["reason"]) == ("degraded", "database_read_only")


def test_pages_without_their_database_are_said_to_run() -> None:
    with pages('{"status": "unavailable", "reason": "database_unreachable"}') as port:
        found = website(Settings(port=int(port)))

    assert found.status == "failing"
    assert str(found.message).startswith(
        f"The web server is running at http://127.0.0.1:{port} but cannot use the database"
    )


def test_the_log_of_an_outage_begins_with_its_cause(sqlite_url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse() -> None:
        raise OperationalError("", None, OSError())

    engine = ProcessEngine.open(sqlite_url)
    engine.close()  # no connection stays open
    monkeypatch.setattr(engine._database.engine, "connect", refuse)

    with pytest.raises(DatabaseUnavailable) as raised:
        engine.earliest_due()

    assert raised.value.__cause__ is not None
    assert raised.value.__cause__.__context__ is None


def test_a_mail_server_that_relays_nothing_is_told_with_its_code(
    sqlite_url: str, no_pages: dict[str, str], tmp_path: Path
) -> None:
    address = "ann@example.go.th"
    with scripted_smtp_server() as clerk:
        sending = NotificationOffice(sqlite_url, smtp_url=clerk.url)
        sending.clock.set(dt.datetime(2020, 1, 7, 3, tzinfo=dt.UTC).isoformat())
        make_administrator(sending.office.engine, FirstAdministrator(name="นายสมมติ ใจดี", email=address, login="ann"))
        sending.employ("bob")
        sending.tell("bob", "a")
        clerk.answers |= dict.fromkeys((address, "bob@example.go.th"), "554 5.7.1 Relay access denied")
        sending.courier.deliver(Channel.EMAIL)
        sending.office.close()
        mail = {"SAANPHAEN_SMTP_URL": clerk.url, "SAANPHAEN_MAIL_FROM": "a@b.go.th"}
        installation = Installation(sqlite_url, tmp_path, no_pages | mail)

        found, letter = checks(installation), installation("doctor", "--letter").stderr

    assert (found["mail"][0], found["messages"][0]) == ("failing", "warning")
    assert all("554 5.7.1" in told for told in (found["mail"][1], found["messages"][1], letter))
