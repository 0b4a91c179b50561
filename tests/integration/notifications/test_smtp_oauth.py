"""Email signs in with XOAUTH2: both grants, the token cache, failures and the doctor's report."""

from __future__ import annotations

import traceback
from dataclasses import replace

import pytest

from saanphaen.web.cli.doctor.mail import mail
from saanphaen.web.cli.doctor.report_email import send_findings
from saanphaen.web.core.config.settings import Settings, SettingsError
from saanphaen.web.core.outbound.smtp import MailUnavailable, check, oauth
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.delivery.log import count_refused_deliveries
from tests.support.notifications.sending import NotificationOffice
from tests.support.servers.certificates import self_signed, server_context
from tests.support.servers.http_mocks import TokenMock, serving
from tests.support.servers.xoauth2_server import MAILBOX, XOAuth2Server


@pytest.fixture
def provider():
    with TokenMock().running() as mock:
        yield mock


@pytest.fixture
def server(provider, tmp_path, monkeypatch):
    certificate = self_signed(tmp_path)
    monkeypatch.setenv("SSL_CERT_FILE", certificate)
    with serving(XOAuth2Server(server_context(certificate), provider.valid)) as running:
        yield running


@pytest.fixture
def values(provider, server):
    return {
        "smtp_url": f"smtp+starttls://localhost:{server.server_address[1]}",
        "smtp_oauth_token_url": f"{provider.url}/token",
        "smtp_oauth_client_id": provider.client_id,
        "smtp_oauth_client_secret": provider.SECRET,
    }


def load(values, **changes):
    named = {"mail_from": MAILBOX, **values, **changes}
    return Settings.from_env({f"SAANPHAEN_{name.upper()}": value for name, value in named.items()}, signs_cookies=False)


@pytest.fixture(params=["microsoft", "google"])
def settings(request, values, provider, server):
    server.challenges = request.param == "google"
    return load(values, smtp_oauth_refresh_token=provider.refresh_token if server.challenges else "")


@pytest.mark.parametrize("rotates", [False, True])
def test_a_token_is_reused_and_renewed_before_it_expires(settings, provider, server, monkeypatch, rotates):
    provider.rotates, issued = rotates, []
    for second in (0, 3_000, 3_400):
        monkeypatch.setattr(oauth, "monotonic", lambda now=second: now)
        send_findings(settings, ["admin@example.go.th"], [])
        issued.append(len(provider.requests))

    assert (issued, len(server.emails)) == ([1, 1, 2], 3)


def test_a_revoked_token_is_replaced_at_once(settings, provider, server):
    check(settings.mail_server)
    provider.valid.clear()

    assert mail(settings, knows_receivers=False).status == "good"
    assert (len(provider.requests), server.attempts) == (2, 3)


def test_a_temporary_failure_keeps_the_token(settings, provider, server):
    check(settings.mail_server)
    server.valid_tokens, server.rejection = [], "454 4.7.0 Try later"

    assert mail(settings, knows_receivers=False).facts["reason"] == "no_server"
    assert len(provider.requests) == 1


def test_a_mailbox_without_permission_is_reported_by_its_codes_only(settings, server):
    with pytest.raises(MailUnavailable, match=r"says 535 5\.7\.3\.$") as caught:
        check(replace(settings, mail_from="other@lampang.go.th").mail_server)

    assert (caught.value.reason, server.attempts) == ("oauth_rejected", 1)


def test_the_url_can_name_a_mailbox_other_than_the_sender(values):
    url = values["smtp_url"].replace("//", f"//{MAILBOX.replace('@', '%40')}@")

    assert mail(load(values, smtp_url=url, mail_from="alias@lampang.go.th"), knows_receivers=False).status == "good"


def test_a_server_without_xoauth2_gets_no_token(values, server):
    server.mechanisms = "LOGIN PLAIN"

    assert "does not offer XOAUTH2" in mail(load(values), knows_receivers=False).message
    assert server.attempts == 0


def test_a_wrong_secret_is_explained_but_never_shown(values):
    settings = load(values, smtp_oauth_client_secret="hidden-1", smtp_oauth_refresh_token="hidden-2")

    finding = mail(settings, knows_receivers=False)
    with pytest.raises(MailUnavailable) as caught:
        check(settings.mail_server)

    assert finding.status == "failing"
    assert str(finding.message).endswith("expired. (invalid_client AADSTS7000215)")
    assert "hidden" not in f"{finding} {settings} {settings.mail_server} {traceback.format_exception(caught.value)}"


@pytest.mark.parametrize(
    "response", [(200, []), (200, {"access_token": "a\r\nb"}), (200, {"access_token": 1}), (503, ""), (307, "/other")]
)
def test_an_unusable_token_response_is_an_outage(values, provider, server, response):
    provider.response = response

    assert mail(load(values), knows_receivers=False).facts["reason"] == "oauth_unavailable"
    assert (provider.paths, server.attempts) == (["/token"], 0)


def test_notifications_wait_until_the_provider_issues_a_token(sqlite_url, values, provider, server, caplog):
    sending = NotificationOffice(sqlite_url, **values)
    sending.employ("somchai")
    sending.tell("somchai", "a")
    provider.response = 400, {"error": "invalid_grant", "error_description": provider.SECRET}

    sending.courier.deliver(Channel.EMAIL)
    with sending.office.engine.reading() as read:
        assert count_refused_deliveries(read.session) == (1, "oauth_refused invalid_grant")
    provider.response = None
    sending.clock.advance(minutes=1)
    sending.courier.deliver(Channel.EMAIL)

    assert (sending.log(), len(server.emails)) == ([("sent", "", 1)], 1)
    logged = str([vars(record) for record in caplog.records])
    assert ("oauth_refused" in logged, provider.SECRET in logged, provider.valid[0] in logged) == (True, False, False)
    sending.office.close()


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("smtp_oauth_client_secret", ""),
        ("smtp_oauth_token_url", ""),
        ("smtp_oauth_token_url", "http://login.example/token"),
        ("smtp_oauth_token_url", "https://[::1"),
        ("smtp_url", ""),
        ("smtp_url", "smtps://user:password@mail.example"),
    ],
)
def test_incomplete_or_unencrypted_settings_are_refused(values, name, value):
    with pytest.raises(SettingsError, match=f"^SAANPHAEN_{name.upper()}: expected"):
        load(values, **{name: value})
