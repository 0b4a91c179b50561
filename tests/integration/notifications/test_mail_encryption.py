"""With `smtp://`, a password needs verified TLS, and other email is encrypted as well as the server allows."""

import ssl
from contextlib import closing
from types import SimpleNamespace

import pytest
from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult

from saanphaen.web.cli.doctor.mail import mail
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.outbound.smtp import MailUnavailable, connection, read_address, send
from tests.soak.harness.site import free_port
from tests.support.servers.certificates import self_signed, server_context

ELSEWHERE = "mail.example"  # The tests resolve it to the loopback address.


class Recorder:
    """Records whether each password and email arrived encrypted."""

    def __init__(self):
        self.arrivals = []

    def __call__(self, _server, session, _envelope, _mechanism, _credentials):
        self.arrivals.append(("password", session.ssl is not None))
        return AuthResult(success=True)

    async def handle_DATA(self, _server, session, _envelope):  # noqa: N802 (a name of aiosmtpd)
        self.arrivals.append(("email", session.ssl is not None))
        return "250 Taken"


@pytest.fixture
def server(request, tmp_path, monkeypatch):
    """A server that accepts passwords without TLS too. The parameter describes its TLS."""
    certificate = self_signed(tmp_path, *([] if request.param == "other name" else [ELSEWHERE]))
    if request.param != "untrusted":
        monkeypatch.setenv("SSL_CERT_FILE", certificate)
    tls = None if request.param == "none" else server_context(certificate)
    if request.param == "broken":
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)  # It has no certificate, so every handshake fails.
    monkeypatch.setattr(connection, "resolve_host", lambda _host, port: [("127.0.0.1", port)])
    recorder = Recorder()
    controller = Controller(
        recorder,
        hostname="127.0.0.1",
        port=free_port(),
        tls_context=tls,
        authenticator=recorder,
        auth_require_tls=False,
    )
    controller.start()
    with closing(SimpleNamespace(close=controller.stop, port=controller.port, arrivals=recorder.arrivals)) as running:
        yield running


def send_to(server, login_and_host):
    address = read_address(f"smtp://{login_and_host}:{server.port}")
    send(address, sender="a@b.go.th", receivers=["c@b.go.th"], subject="ทดสอบ", text="สวัสดี")


@pytest.mark.parametrize(
    ("server", "host", "is_encrypted"),
    [("trusted", ELSEWHERE, True), ("untrusted", "localhost", True), ("none", "127.0.0.1", False)],
    indirect=["server"],
)
def test_a_password_is_sent_over_verified_tls_or_to_this_machine(server, host, is_encrypted):
    send_to(server, f"plans:secret@{host}")

    assert server.arrivals == [("password", is_encrypted), ("email", is_encrypted)]


@pytest.mark.parametrize("login", ["plans:secret", ":รหัสผ่าน"])
@pytest.mark.parametrize(
    ("server", "reason"),
    [("none", "tls_not_offered"), ("untrusted", "certificate"), ("other name", "certificate"), ("broken", "no_server")],
    indirect=["server"],
)
def test_otherwise_nothing_is_sent(server, reason, login):
    with pytest.raises(MailUnavailable) as raised:
        send_to(server, f"{login}@{ELSEWHERE}")

    assert (raised.value.reason, server.arrivals) == (reason, [])


@pytest.mark.parametrize(
    ("server", "is_encrypted"),
    [("trusted", True), ("untrusted", True), ("other name", True), ("broken", False), ("none", False)],
    indirect=["server"],
)
def test_a_relay_without_a_sign_in_always_gets_the_email(server, is_encrypted):
    send_to(server, ELSEWHERE)

    assert server.arrivals == [("email", is_encrypted)]


@pytest.mark.parametrize("server", ["none"], indirect=True)
def test_doctor_says_why_no_email_is_sent(server):
    settings = Settings(smtp_url=f"smtp://plans:secret@{ELSEWHERE}:{server.port}", mail_from="a@b.go.th")

    finding = mail(settings, knows_receivers=False)

    assert (finding.status, finding.facts["reason"], server.arrivals) == ("failing", "tls_not_offered", [])
    assert "STARTTLS" in str(finding.message)
