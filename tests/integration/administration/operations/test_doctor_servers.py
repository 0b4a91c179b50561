"""`saanphaen doctor` checks the mail server, the virus scanner and push services."""

from __future__ import annotations

import re
import socket
import subprocess
import sys
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec

from saanphaen.web.cli.doctor import machine
from saanphaen.web.core.config.settings import Settings
from tests.integration.administration.operations.conftest import Installation, checks
from tests.support.servers.clamd import clamd_at
from tests.support.servers.fake_dns import refusing_port
from tests.support.servers.http_mocks import LineMock
from tests.support.servers.scripted_smtp import scripted_smtp_server


@pytest.fixture
def post_office() -> Iterator[int]:
    """A mail server that greets and says yes to everything; its port."""
    with socket.create_server(("127.0.0.1", 0)) as listener:

        def serve() -> None:
            connection, _address = listener.accept()
            with connection, connection.makefile("rb") as lines:
                connection.sendall(b"220 post\r\n")
                for line in lines:
                    connection.sendall(b"221 bye\r\n" if line.upper().startswith(b"QUIT") else b"250 yes\r\n")

        clerk = threading.Thread(target=serve, daemon=True)
        clerk.start()
        yield listener.getsockname()[1]
        clerk.join(5)


@pytest.mark.both_databases
def test_a_mail_server_is_asked(healthy: Installation, post_office: int) -> None:
    healthy.environment |= {"SAANPHAEN_SMTP_URL": f"smtp://127.0.0.1:{post_office}", "SAANPHAEN_MAIL_FROM": "a@b.go.th"}
    assert checks(healthy)["mail"] == ("good", f"The mail server 127.0.0.1:{post_office} is responding.")


def test_the_line_account_is_checked(healthy, known_hosts):
    with LineMock().running() as line:
        known_hosts["127.0.0.1"] = ("127.0.0.1", line.port)
        line.limit, line.used = 300, 12
        healthy.environment |= {f"SAANPHAEN_{name.upper()}": value for name, value in line.settings.items()}

        assert checks(healthy)["line"] == ("good", "LINE accepts the token. Messages this month: 12 of 300.")


def test_a_mail_server_that_is_away_is_found(healthy: Installation) -> None:
    secret = "p%40ss"
    with refusing_port() as port:
        url = f"smtp://u:{secret}@127.0.0.1:{port}"
        healthy.environment |= {"SAANPHAEN_SMTP_URL": url, "SAANPHAEN_MAIL_FROM": "a@b.go.th"}

        assert checks(healthy)["mail"][0] == "failing"
        assert "p@ss" not in healthy("doctor", "--json").stdout


def test_a_mail_server_that_does_not_take_our_sender_is_found(healthy: Installation) -> None:
    with scripted_smtp_server() as clerk:
        healthy.environment |= {"SAANPHAEN_SMTP_URL": clerk.url, "SAANPHAEN_MAIL_FROM": "a@b.go.th"}
        good = checks(healthy)["mail"][0]
        clerk.answers["MAIL"] = "553 5.7.1 Not your address"

        assert (good, checks(healthy)["mail"][0]) == ("good", "failing")
        assert "SAANPHAEN_MAIL_FROM" in checks(healthy)["mail"][1]
    assert clerk.letters == []


def test_a_virus_scanner_is_tried_just_below_and_above_its_limit(healthy: Installation, tmp_path: Path) -> None:
    """clamd.conf(5): files above MaxFileSize are not scanned, and answered like clean ones unless AlertExceedsMax is set."""
    limit = 300_000
    healthy.environment |= {
        "SAANPHAEN_VIRUS_SCANNER": f"unix://{tmp_path / 'clamd'}",
        "SAANPHAEN_VIRUS_SCANNER_LIMIT": str(limit),
    }
    assert checks(healthy)["virus_scanner"][0] == "failing"

    with clamd_at(tmp_path / "clamd") as clamd:
        clamd.max_file_size = clamd.stream_max_length = limit
        assert checks(healthy)["virus_scanner"] == ("good", "The virus scanner scans files of up to 0.3 MB.")
        clamd.has_lists = False
        status, told = checks(healthy)["virus_scanner"]
        assert (status, "freshclam" in told, "MaxFileSize" in told) == ("failing", True, False)
        clamd.has_lists = True
        clamd.alert_exceeds_max = False
        status, told = checks(healthy)["virus_scanner"]
        assert (status, "AlertExceedsMax" in told) == ("warning", True)
        clamd.stream_max_length, clamd.max_file_size = limit * 2, limit - 1  # answers OK to what is accepted here
        status, told = checks(healthy)["virus_scanner"]
        assert (status, "MaxFileSize" in told) == ("failing", True)
        clamd.alert_exceeds_max, clamd.max_file_size = True, limit * 2
        status, told = checks(healthy)["virus_scanner"]
        assert (status, "may be raised" in told) == ("good", True)


def test_the_documented_limits_count_in_a_file_that_has_others(tmp_path: Path) -> None:
    """clamd.conf as Debian writes it; of an option that stands twice, clamd takes the first."""
    conf = tmp_path / "clamd.conf"
    conf.write_text("LocalSocket /run/clamav/clamd.ctl\nStreamMaxLength 25M\nMaxScanSize 100M\nMaxFileSize 25M\n")
    guide = (Path(__file__).parents[4] / "docs" / "administration" / "privacy.md").read_text("utf-8")
    (commands,) = re.findall(r"^for limit in .*?^done$", guide, re.DOTALL | re.MULTILINE)

    for _twice in range(2):
        subprocess.run(["bash", "-ec", commands.replace("/etc/clamav/clamd.conf", str(conf))], check=True)

    assert sorted(conf.read_text().splitlines()) == [
        "AlertExceedsMax yes",
        "LocalSocket /run/clamav/clamd.ctl",
        "MaxFileSize 50M",
        "MaxScanSize 500M",
        "StreamMaxLength 50M",
    ]


def test_a_key_of_web_push_that_cannot_be_used_is_found_and_none_is_made(
    healthy: Installation, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    key = tmp_path / "push.pem"
    healthy.environment |= {"SAANPHAEN_PUSH_KEY": str(key), "SAANPHAEN_SITE_URL": "https://plans.lampang.go.th"}

    assert checks(healthy)["push"][0] == "failing"
    assert not key.exists()
    key.write_bytes(
        ec.generate_private_key(ec.SECP256R1()).private_bytes(
            serialization.Encoding.PEM, serialization.PrivateFormat.TraditionalOpenSSL, serialization.NoEncryption()
        )
    )
    assert checks(healthy)["push"] == (
        "good",
        "Web push is ready. The contact given to push services is https://plans.lampang.go.th.",
    )
    healthy.environment["SAANPHAEN_SITE_URL"] = "http://plans"
    assert checks(healthy)["push"][0] == "warning"
    monkeypatch.setitem(sys.modules, "py_vapid", None)  # as if it were not installed
    assert "pip install pywebpush" in str(machine.push(Settings(push_key=key)).message)
