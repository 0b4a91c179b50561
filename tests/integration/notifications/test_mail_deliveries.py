"""Emails to a local SMTP server follow the standards and are sent once, and the server's replies are handled."""

from __future__ import annotations

import datetime as dt
import threading
import time
from collections.abc import Iterator
from typing import Any
from urllib.parse import quote

import pytest

from saanphaen.engine import SYSTEM, SystemClock
from saanphaen.web.core.outbound.smtp import MailUnavailable, check, read_address, send
from saanphaen.web.notifications.delivery import worker as courier
from saanphaen.web.notifications.delivery.worker import Courier
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.delivery.dispatch import MAX_RETRY_PERIOD
from saanphaen.workflows.notifications.preference_commands import mute
from saanphaen.workflows.organization.models import Person
from tests.support.notifications.sending import SITE, NotificationOffice
from tests.support.servers.certificates import self_signed
from tests.support.servers.fake_dns import refusing_port
from tests.support.servers.smtp_process import SmtpProcess, running_smtp_server

EMAIL = Channel.EMAIL


@pytest.fixture
def mail(mail_server: SmtpProcess) -> SmtpProcess:
    mail_server.empty()
    return mail_server


@pytest.fixture
def sending(database_url: str, mail: SmtpProcess) -> Iterator[NotificationOffice]:
    opened = NotificationOffice(database_url, smtp_url=mail.url)
    yield opened
    opened.office.close()


def test_a_letter_reads_back_as_it_was_written(sending: NotificationOffice, mail: SmtpProcess) -> None:
    sending.employ("somchai")
    sending.tell("somchai", "ยกร่างแผนพัฒนาจังหวัดลำปางให้ครบทุกหมวดตามหลักเกณฑ์ที่ ก.น.บ. กำหนด <b>&amp;")

    assert sending.courier.deliver(EMAIL) == 1

    (message,) = mail.messages()
    (raw,) = mail.raw()
    plain, html = message.get_body(("plain",)), message.get_body(("html",))
    assert plain is not None
    assert html is not None
    assert message["Subject"].startswith(
        "“ยกร่างแผนพัฒนาจังหวัดลำปางให้ครบทุกหมวดตามหลักเกณฑ์ที่ ก.น.บ. กำหนด <b>&amp;” เกินกำหนด 1 วันทำการ"
    )
    assert message["From"].addresses[0].display_name == "สานแผน Saanphaen"
    assert (message["To"], message["Auto-Submitted"]) == ("somchai@example.go.th", "auto-generated")
    assert message["List-Unsubscribe"] == f"<{SITE}/notifications/settings>"
    assert message["Message-ID"].endswith("@lampang.go.th>")
    assert abs(message["Date"].datetime - SystemClock().now()) < dt.timedelta(minutes=5)
    assert "เรียน สมชาย" in plain.get_content()
    assert f"{SITE}/notifications/1" in plain.get_content()
    assert "&lt;b&gt;&amp;amp;" in html.get_content()
    assert f'href="{SITE}/notifications/1"' in html.get_content()
    assert message.get_content_type() == "multipart/alternative"
    assert raw.isascii()
    assert max(map(len, raw.splitlines())) <= 78  # RFC 5322, 2.1.1


def test_a_morning_is_one_letter(sending: NotificationOffice, mail: SmtpProcess) -> None:
    sending.employ("somchai", language="en")
    sending.tell("somchai", "One", "Two", urgent=False)
    sending.tell("somchai", "Three", urgent=False)
    sending.clock.advance(minutes=2)

    assert sending.courier.deliver(EMAIL) == 1

    (message,) = mail.messages()
    plain = message.get_body(("plain",))
    assert plain is not None
    assert message["Subject"] == "Morning summary for 24 November 2026 (3 new)"
    assert plain.get_content().count("•") == 3


def test_a_morning_says_nothing_twice(sending: NotificationOffice, mail: SmtpProcess) -> None:
    sending.employ("somchai", language="en")
    sending.tell("somchai", "One", "Two", urgent=False)
    sending.tell("somchai", "One", urgent=False, key="next rung: ")
    sending.clock.advance(minutes=2)

    assert sending.courier.deliver(EMAIL) == 1

    (message,) = mail.messages()
    plain = message.get_body(("plain",))
    assert plain is not None
    assert plain.get_content().count("“One”") == 1
    assert "(2 new)" in message["Subject"]
    assert [state for state, _trouble, _attempts in sending.log()] == ["sent"] * 3


def test_a_summary_of_the_next_day_counts_no_days_of_yesterday(sending: NotificationOffice, mail: SmtpProcess) -> None:
    sending.clock.advance(hours=6)  # Tuesday 15:00
    sending.employ("somchai", language="en")
    sending.tell("somchai", "One", urgent=False)
    sending.clock.advance(hours=18)

    sending.courier.deliver(EMAIL)

    plain = mail.messages()[0].get_body(("plain",))
    assert plain is not None
    assert "“One” is due on Thursday 26 November 2026." in plain.get_content()


def test_each_answer_of_the_server_is_understood(sending: NotificationOffice, mail: SmtpProcess) -> None:
    for name in ("unknown", "full", "huge", "fine"):
        sending.employ(name)
        sending.tell(name, "a")
    sending.employ("none", "no address")
    sending.tell("none", "a")

    assert sending.courier.deliver(EMAIL) == 1

    assert sending.log() == [
        ("dead", "receiver_refused 550 5.1.1", 1),
        ("waiting", "receiver_refused 452 4.2.2", 1),
        ("dead", "message_refused 552 5.3.4", 1),
        ("sent", "", 1),
        ("dead", "invalid_address", 1),
    ]
    assert [message["To"] for message in mail.messages()] == ["fine@example.go.th"]


def test_a_server_that_closes_keeps_the_others_waiting_only(sending: NotificationOffice, mail: SmtpProcess) -> None:
    for name in ("busy", "fine"):
        sending.employ(name)
        sending.tell(name, "a")

    sending.courier.deliver(EMAIL)
    waiting = sending.log()
    sending.clock.advance(minutes=1)
    sending.courier.deliver(EMAIL)

    assert waiting == [("waiting", "no_server", 1), ("waiting", "no_server", 0)]
    assert [message["To"] for message in mail.messages()] == ["fine@example.go.th"]


def test_an_answer_that_was_lost_is_asked_for_again_under_the_same_id(
    sending: NotificationOffice, mail: SmtpProcess
) -> None:
    sending.employ("deaf")
    sending.tell("deaf", "a")

    sending.courier.deliver(EMAIL)
    sending.clock.advance(minutes=1)
    sending.courier.deliver(EMAIL)

    first, second = mail.messages()
    assert first["Message-ID"] == second["Message-ID"]  # by which the person's server knows that it has it
    assert sending.log() == [("sent", "", 2)]


def test_a_server_that_is_away_costs_no_attempt_until_the_news_is_old(database_url: str) -> None:
    with refusing_port() as port:
        sending = NotificationOffice(database_url, smtp_url=f"smtp://127.0.0.1:{port}")
        sending.employ("somchai")
        sending.tell("somchai", "a")

        sending.courier.deliver(EMAIL)
        away = sending.log()
        sending.clock.advance(seconds=MAX_RETRY_PERIOD.total_seconds() + 60)
        sending.courier.deliver(EMAIL)
        old = sending.log()
        sending.office.close()

    assert away == [("waiting", "no_server", 0)]
    assert old == [("dead", "no_server", 1)]


def test_who_left_meanwhile_is_sent_nothing(sending: NotificationOffice, mail: SmtpProcess) -> None:
    sending.employ("somchai")
    sending.tell("somchai", "a")
    with sending.office.engine.unit_of_work(SYSTEM) as uow:
        person = uow.session.get(Person, "somchai")
        assert person is not None
        person.left_at = uow.now

    sending.courier.deliver(EMAIL)

    assert sending.log() == [("dropped", "no_address", 1)]
    assert mail.raw() == []


def test_a_letter_that_cannot_be_written_keeps_no_other_waiting(
    sending: NotificationOffice, mail: SmtpProcess, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    real = courier.render_parcel

    def broken(read: Any, parcel: Any) -> Any:
        if parcel.person == "somchai":
            raise KeyError("ความลับ")
        return real(read, parcel)

    monkeypatch.setattr(courier, "render_parcel", broken)
    for name in ("somchai", "fine"):
        sending.employ(name)
        sending.tell(name, "a")

    assert sending.courier.deliver(EMAIL) == 1
    assert sending.log() == [("waiting", "not_written", 1), ("sent", "", 1)]
    assert "letter_not_written" in caplog.text


@pytest.mark.both_databases
def test_two_workers_share_without_doubles(sending: NotificationOffice, mail: SmtpProcess) -> None:
    for number in range(30):
        sending.employ(f"p{number}")
        sending.tell(f"p{number}", "a")
    couriers = [sending.new_courier(), sending.new_courier()]

    threads = [threading.Thread(target=courier.deliver, args=(EMAIL,)) for courier in couriers]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    receivers = [message["To"] for message in mail.messages()]
    assert sorted(receivers) == sorted({f"p{number}@example.go.th" for number in range(30)})


def test_a_sender_that_is_stopped_gives_back_what_it_has_not_sent(
    sending: NotificationOffice, mail: SmtpProcess
) -> None:
    sending.employ("somchai")
    sending.tell("somchai", *(str(number) for number in range(15)))

    sending.courier(sending.clock.now())
    while not mail.raw():
        time.sleep(0.005)
    sending.courier.stop(timeout=30)
    first = len(mail.raw())
    sending.new_courier().deliver(EMAIL)

    assert first < 15
    assert len(mail.raw()) == 15
    assert sending.log() == [("sent", "", 1)] * 15


def test_a_beat_begins_what_is_due_and_drops_what_nobody_offers(sending: NotificationOffice, mail: SmtpProcess) -> None:
    sending.employ("somchai")
    sending.tell("somchai", "a")
    idle = Courier(sending.office.engine, {}, lambda: sending.office.app)

    idle(sending.clock.now() - dt.timedelta(minutes=1))
    before = sending.log()
    idle(sending.clock.now())

    assert before == [("waiting", "", 0)]
    assert sending.log() == [("dropped", "channel_off", 0)]
    assert mail.raw() == []


@pytest.mark.parametrize("password", ["p@ss word", "รหัสผ่าน"])  # RFC 4616, 2: credentials are UTF-8
def test_a_server_that_wants_tls_and_a_password_gets_both(tmp_path, monkeypatch, password):
    certificate = self_signed(tmp_path)
    monkeypatch.setenv("SSL_CERT_FILE", certificate)
    with running_smtp_server(tmp_path / "mail", certificate, "plans", password) as opened:
        known = read_address(f"smtp+starttls://plans:{quote(password)}@localhost:{opened.port}")

        send(known, sender="a@b.go.th", receivers=["c@สานแผน.ไทย"], subject="ทดสอบ", text="สวัสดี")
        with pytest.raises(MailUnavailable):
            check(read_address(f"smtp+starttls://plans:{quote(password)}1@localhost:{opened.port}"))
        monkeypatch.delenv("SSL_CERT_FILE")
        with pytest.raises(MailUnavailable, match="SSLCertVerificationError"):
            check(known)

        (message,) = opened.messages()
    assert (message["Subject"], message["To"]) == ("ทดสอบ", f"c@{'สานแผน.ไทย'.encode('idna').decode()}")


def test_what_waits_for_the_morning_about_a_plan_that_is_muted_does_not_leave(sqlite_url: str) -> None:
    sending = NotificationOffice(sqlite_url)
    sending.employ("somchai")
    sending.tell("somchai", "ยกร่างแผน", urgent=False)
    logs = []

    for plan in ("another", "x"):
        with sending.office.engine.unit_of_work(SYSTEM) as uow:
            mute(uow.session, "somchai", plan, reason="ลาคลอด", until=uow.now.date(), now=uow.now)
        logs.append(sending.log())

    sending.office.close()
    assert logs == [[("waiting", "", 0)], [("dropped", "muted", 0)]]
