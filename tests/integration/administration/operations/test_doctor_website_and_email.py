"""`saanphaen doctor` checks that the website is reachable and that its emails can reach an administrator."""

from __future__ import annotations

import datetime as dt
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from saanphaen.engine import SystemClock
from saanphaen.web.cli.init.administrator import FirstAdministrator, make_administrator
from tests.integration.administration.operations.conftest import Installation, checks, pages
from tests.support.servers.fake_dns import refusing_port
from tests.support.servers.scripted_smtp import scripted_smtp_server


def test_the_address_that_people_type_is_asked(
    healthy: Installation, known_hosts: dict[str, tuple[str, int]], running_pages: str
) -> None:
    def found(address: str, port: str | int | None = None) -> tuple[str, str]:
        if port is not None:
            known_hosts["plans.example.go.th"] = ("127.0.0.1", int(port))
        healthy.environment["SAANPHAEN_SITE_URL"] = address
        status, words = checks(healthy)["site_url"]
        return status, words.replace(address, "…")

    assert found("http://127.0.0.1:8104") == (
        "warning",
        "Links lead to …, which works only on this machine: see SAANPHAEN_SITE_URL.",
    )
    status, words = found("https://plans.example.go.th")
    assert (status, "cannot reach" in words) == ("warning", True)
    assert found("http://plans.example.go.th", running_pages) == (
        "good",
        "Links lead to …, where the web server is responding.",
    )
    with pages("502 Bad Gateway") as port:
        assert found("http://plans.example.go.th", port)[0] == "failing"
    with refusing_port() as closed:
        assert found("https://plans.example.go.th", closed) == (
            "failing",
            "Nothing is responding at …, so nobody can use the site: check that nginx is running.",
        )


def test_a_certificate_that_nobody_signed_is_no_silence(
    healthy: Installation, known_hosts: dict[str, tuple[str, int]], tmp_path: Path
) -> None:
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "plans.example.go.th")])
    now = SystemClock().now()
    own = x509.CertificateBuilder(name, name, key.public_key(), 1, now, now + dt.timedelta(days=1))
    (tmp_path / "own.pem").write_bytes(
        own.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM)
        + key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    )
    with pages('{"status": "ok"}', certificate=tmp_path / "own.pem") as port:
        known_hosts["plans.example.go.th"] = ("127.0.0.1", int(port))
        healthy.environment["SAANPHAEN_SITE_URL"] = "https://plans.example.go.th"
        status, words = checks(healthy)["site_url"]

    assert status == "warning"
    assert words.startswith("Browsers may warn about https://plans.example.go.th")
    assert "signed certificate). Check that the server sends" in words


def test_administrators_whom_no_letter_reaches_are_told_while_all_is_well(healthy: Installation) -> None:
    engine = healthy.open()
    make_administrator(engine, FirstAdministrator(name="นายสมมติ ใจดี", email="", login="it"))
    engine.close()
    with scripted_smtp_server() as clerk:
        healthy.environment |= {"SAANPHAEN_SMTP_URL": clerk.url, "SAANPHAEN_MAIL_FROM": "a@b.go.th"}
        status, words = checks(healthy)["told"]
        assert (status, words[:41]) == ("warning", "No administrator has an email address, so")
        assert "No email was sent. No administrator" in healthy("doctor", "--letter").stderr
        healthy.forge("UPDATE org_person SET email = 'it@example.go.th' WHERE name = 'นายสมมติ ใจดี'")

        assert checks(healthy)["told"] == ("good", "Administrators who receive problem reports by email: 1.")
        assert "An email was sent to it@example.go.th." in healthy("doctor", "--letter").stderr

        (letter,) = clerk.letters
    assert letter.receivers == ["it@example.go.th"]
