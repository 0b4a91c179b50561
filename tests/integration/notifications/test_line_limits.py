"""LINE's text limit, links and monthly quota."""

from __future__ import annotations

from dataclasses import replace

import pytest

from saanphaen.web.cli.doctor.line import line as check_line
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.encryption import cipher_for_settings
from saanphaen.web.core.text.truncation import truncate, utf16_length
from saanphaen.web.notifications.delivery.http_transports import new_webhook_secret
from saanphaen.web.notifications.delivery.line_api import LineApi, in_external_browser
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, list_notifications, notify
from saanphaen.workflows.notifications.preference_commands import add_address, save_preferences
from saanphaen.workflows.notifications.preferences import NotificationPreferences
from tests.support.notifications.deliveries import LOOPBACK, Reaching
from tests.support.notifications.sending import SITE
from tests.support.organization.staffed_installation import StaffedInstallation
from tests.support.servers.http_mocks import HttpMock, LineMock
from tests.support.servers.scripted_smtp import scripted_smtp_server

REROUTED, SENT = ("dropped", "line_quota_rerouted", 1), ("sent", "", 1)


@pytest.fixture
def line():
    with LineMock().running() as mock:
        yield mock


@pytest.fixture
def mail():
    with scripted_smtp_server() as server:
        yield server


@pytest.fixture
def office(database_url, line, mail):
    opened = Reaching(database_url, Channel.LINE, smtp_url=mail.url, **line.settings)
    opened.connect("U123")
    yield opened
    opened.office.close()


@pytest.mark.parametrize("character", ["a", "🍎", "น้ำ", "ที่", "👍🏽", "👩\u200d👩\u200d👧", "🇹🇭", "1\ufe0f\u20e3"])
def test_truncation_keeps_as_many_whole_characters_as_fit(character):
    units = len(character.encode("utf-16-le")) // 2
    for limit in range(1, 5 * units):
        assert truncate(character * 5, limit) == character * ((limit - 1) // units) + "…"
    assert truncate(character * 5, 5 * units) == character * 5


def test_long_texts_fit_and_keep_their_link(office, line):
    office.deliver("🍎" * 4_000)
    office.tell("somchai", *(f"{number}{'🍎' * 100}" for number in range(40)), urgent=False)
    office.clock.advance(minutes=5)
    office.courier.deliver(Channel.LINE)
    LineApi(office.settings).reply("r1", "🍎" * 3_000)

    single, summary, reply = line.texts
    assert single.endswith(f"\n{SITE}/notifications/1?openExternalBrowser=1")
    assert summary.endswith(f"\n{SITE}/tasks?openExternalBrowser=1")
    assert utf16_length(summary) > 4_500
    assert reply == "🍎" * 2_499 + "…"


@pytest.mark.parametrize(
    ("url", "expected"),
    [
        ("", ""),
        ("/a?all=1&q=%E0%B8%81+b&e=#x?y", "/a?all=1&q=%E0%B8%81+b&e=&openExternalBrowser=1#x?y"),
        ("/a#b", "/a?openExternalBrowser=1#b"),
        ("/a?openExternalBrowser=0", "/a?openExternalBrowser=1"),
    ],
)
def test_links_keep_their_query_and_fragment(url, expected):
    assert in_external_browser(url) == expected


def test_messages_go_by_email_until_the_quota_is_raised(office, line, mail):
    line.limit = 1
    office.deliver("a", "b", "c")
    office.deliver("d")
    office.courier.deliver(Channel.EMAIL)

    assert [email.message["Subject"][:3] for email in mail.letters] == ["“b”", "“c”", "“d”"]
    assert sorted(office.log()) == [REROUTED] * 3 + [SENT] * 4
    assert line.paths.count("/v2/bot/message/push") == 2
    line.limit = 2
    assert office.deliver("e") == 1


def test_the_rate_limit_only_delays_a_message(office, line):
    line.response = 429, {"message": "The API rate limit has been exceeded. Try again later."}
    office.deliver("a")
    line.response = None
    office.clock.advance(minutes=1)

    assert (office.courier.deliver(Channel.LINE), office.log()) == (1, [SENT])


@pytest.mark.parametrize("channels", [(Channel.LINE,), (Channel.LINE, Channel.EMAIL)])
def test_a_summary_arrives_as_exactly_one_email(office, line, mail, channels):
    line.limit = 0
    with office.office.engine.unit_of_work() as uow:
        save_preferences(uow.session, "somchai", NotificationPreferences(choices={"*": channels}), now=uow.now)
    office.tell("somchai", "a", "b", urgent=False)
    office.clock.advance(minutes=5)

    office.courier.deliver(Channel.LINE)
    office.courier.deliver(Channel.EMAIL)

    assert (len(mail.letters), sorted(office.log())) == (1, [REROUTED] * 2 + [SENT] * 2)


def test_a_delayed_replacement_respects_quiet_hours(office, line):
    line.limit = 0
    office.deliver("a")

    office.clock.set("2026-11-24T23:00:00+07:00")
    assert office.courier.deliver(Channel.EMAIL) == 0
    office.clock.set("2026-11-25T07:00:00+07:00")
    assert office.courier.deliver(Channel.EMAIL) == 1


def test_without_email_another_channel_is_used_or_the_delivery_fails(sqlite_url, line):
    line.limit = 0
    office = Reaching(sqlite_url, Channel.LINE, webhook_hosts=LOOPBACK, **line.settings)
    office.connect("U123")
    office.deliver("a")
    secret = cipher_for_settings(office.settings).seal(new_webhook_secret(), purpose="webhook")
    with HttpMock().running() as hook:
        with office.office.engine.unit_of_work() as uow:
            add_address(
                uow.session, "somchai", Channel.WEBHOOK, lookup="h", address=hook.url, secret=secret, now=uow.now
            )
        office.deliver("b")
        office.courier.deliver(Channel.WEBHOOK)

    assert office.log() == [("dead", "line_quota", 1), REROUTED, SENT]
    office.office.close()


def test_administrators_are_notified_once_a_month(sqlite_url, tmp_path, line, mail):
    line.limit = 0
    site = StaffedInstallation(sqlite_url, tmp_path, mail, **line.settings)
    site.employ("somchai", "สมชาย")
    with site.engine.unit_of_work() as uow:
        add_address(uow.session, "somchai", Channel.LINE, lookup="U1", address="U1", now=uow.now)
    emails = []
    for day in ("11-24", "11-25", "12-01"):
        site.clock.set(f"2026-{day}T10:00:00+07:00")
        notice = Notice(
            person_id="somchai", kind=MessageKind.OVERDUE, key=day, facts={}, urgent=True, channels=("line",)
        )
        with site.engine.unit_of_work() as uow:
            notify(uow.session, [notice], now=uow.now)
        site.courier.deliver(Channel.LINE)
        emails.append(site.courier.deliver(Channel.EMAIL))

    assert emails == [1, 0, 1]
    assert "โควตา" in mail.letters[0].message["Subject"]
    with site.engine.reading() as read:
        link = in_external_browser(f"/notifications/{list_notifications(read.session, 'admin')[0].id}")
    assert "ไม่มีช่องทางอื่น" in site.admin().get(link, follow_redirects=True).text
    site.engine.close()


@pytest.mark.parametrize(
    ("limit", "used", "status"), [(None, 900, "good"), (300, 239, "good"), (300, 240, "warning"), (300, 300, "failing")]
)
def test_the_doctor_reports_the_quota(line, limit, used, status):
    line.limit, line.used = limit, used

    finding = check_line(Settings(**line.settings))

    assert (finding.status, finding.facts, line.texts) == (status, {"used": used, "limit": limit}, [])
    assert "LINE" in finding.message


def test_the_doctor_tells_a_wrong_token_from_an_unusable_response(line):
    settings = Settings(**line.settings)
    assert "SAANPHAEN_LINE_TOKEN" in check_line(replace(settings, line_token="wrong")).message
    line.response = 200, "a sign-in page"
    assert "missing or incomplete" in check_line(settings).message
