"""A rejected certificate is reported with OpenSSL's reason and a remedy, by every client."""

import ssl
import subprocess

import pytest

from saanphaen.web.cli.doctor.line import line
from saanphaen.web.cli.doctor.mail import mail
from saanphaen.web.cli.doctor.providers import check_providers
from saanphaen.web.core.config.providers import Provider
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.outbound.http_client import CertificateRejected, request
from saanphaen.web.core.text.certificates import describe_certificate_problem
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.delivery.log import count_refused_deliveries
from tests.support.notifications.sending import NotificationOffice
from tests.support.servers.certificates import self_signed, server_context
from tests.support.servers.http_mocks import HttpMock


@pytest.fixture
def port(tmp_path):
    """A TLS server whose certificate nobody trusts."""
    with HttpMock().running(server_context(self_signed(tmp_path))) as server:
        yield server.port


def test_doctor_gives_the_reason_and_the_remedy(port):
    url = f"https://localhost:{port}"
    provider = Provider(key="office", name="Office", issuer=url, client_id="a", client_secret="b")

    findings = [
        mail(Settings(smtp_url=f"smtps://localhost:{port}", mail_from="a@b.go.th"), knows_receivers=False),
        line(Settings(line_api=url, line_token="token")),
        *check_providers(Settings(sign_in_providers=(provider,))),
    ]

    assert [finding.status for finding in findings] == ["failing"] * 3
    for finding in findings:
        assert "signed certificate). Check that the server sends" in str(finding.message)


def test_a_notification_waits_with_the_reason(sqlite_url, port):
    sending = NotificationOffice(sqlite_url, smtp_url=f"smtps://localhost:{port}")
    sending.employ("ann")
    sending.tell("ann", "a")

    sending.courier.deliver(Channel.EMAIL)

    with sending.office.engine.reading() as read:
        count, trouble = count_refused_deliveries(read.session)
    sending.office.close()
    assert (count, trouble.replace("-", " ")) == (1, "certificate localhost: self signed certificate")


def test_an_authority_without_key_usage_fails_the_strict_check_and_is_named(tmp_path):
    def issue(name, *options):
        key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", f"{name}.key"]
        command = ["openssl", "req", "-x509", *key, "-out", f"{name}.pem", "-subj", f"/CN={name}", *options]
        subprocess.run(command, cwd=tmp_path, check=True, capture_output=True)

    issue("root")
    leaf = ["-addext", "subjectAltName=DNS:localhost", "-addext", "basicConstraints=CA:FALSE"]
    issue("localhost", "-CA", "root.pem", "-CAkey", "root.key", *leaf)
    tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    tls.load_cert_chain(tmp_path / "localhost.pem", tmp_path / "localhost.key")
    trusts = ssl.create_default_context(cafile=tmp_path / "root.pem")
    trusts.verify_flags |= ssl.VERIFY_X509_STRICT  # the default from Python 3.13 (python/cpython, issue 107361)

    with HttpMock().running(tls) as server, pytest.raises(CertificateRejected) as rejected:
        request("GET", f"https://localhost:{server.port}/", allowed={"localhost"}, trusts=trusts)

    advice = describe_certificate_problem(rejected.value.answer)
    assert "(CA cert does not include key usage extension). Have the certificate or its authority's" in advice
