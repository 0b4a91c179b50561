"""SMTP rejections and timeouts are handled as RFC 5321 specifies."""

from __future__ import annotations

import socket
import time
from collections.abc import Iterator
from typing import Any

import pytest

from saanphaen.web.core.outbound.smtp import MailUnavailable, check, read_address, send
from saanphaen.workflows.notifications.channels import Channel
from tests.support.notifications.sending import NotificationOffice
from tests.support.servers.fake_dns import fake_getaddrinfo, refusing_port
from tests.support.servers.scripted_smtp import ScriptedSmtp, scripted_smtp_server

EMAIL = Channel.EMAIL
ANN = "ann@example.go.th"


@pytest.fixture
def clerk() -> Iterator[ScriptedSmtp]:
    with scripted_smtp_server() as opened:
        yield opened


@pytest.fixture
def sending(sqlite_url: str, clerk: ScriptedSmtp) -> Iterator[NotificationOffice]:
    opened = NotificationOffice(sqlite_url, smtp_url=clerk.url)
    opened.employ("ann")
    opened.tell("ann", "a")
    yield opened
    opened.office.close()


@pytest.mark.parametrize(
    ("step", "answer", "log"),
    [  # RFC 3463: the second number says whom an answer is about, the third what it is
        (ANN, "550 5.1.1 No such user", ("dead", "receiver_refused")),
        (ANN, "550 5.2.1 Mailbox disabled", ("dead", "receiver_refused")),
        (ANN, "552 5.2.2 Mailbox full", ("waiting", "receiver_refused")),
        (ANN, "450 4.2.0 Greylisted", ("waiting", "receiver_refused")),
        (ANN, "550 5.7.1 Relaying denied", ("waiting", "mail_policy")),
        (ANN, "550 5.1.8 Domain of sender not found", ("waiting", "mail_policy")),
        (ANN, "550 No access", ("waiting", "receiver_refused")),  # RFC 5321, 4.2.3: "not found, no access, or policy"
        ("end of data", "552 5.3.4 Too big", ("dead", "message_refused")),
        ("end of data", "550 5.7.26 Not authenticated", ("waiting", "mail_policy")),
        ("end of data", "554 Refused", ("waiting", "message_refused")),
    ],
)
def test_only_what_is_surely_the_fault_of_address_or_letter_ends_it(
    sending: NotificationOffice, clerk: ScriptedSmtp, step: str, answer: str, log: tuple[str, str]
) -> None:
    clerk.answers[step] = answer

    sending.courier.deliver(EMAIL)

    numbers = " ".join(word for word in answer.split() if word[0].isdigit())
    assert sending.log() == [(log[0], f"{log[1]} {numbers}", 1)]


@pytest.mark.parametrize(
    ("step", "answer", "trouble"),
    [
        ("MAIL", "550 5.7.1 Sender not allowed", "sender_refused 550 5.7.1"),
        ("MAIL", "452 4.3.1 Insufficient storage", "no_server"),
        ("greeting", "554 No service", "no_server"),  # RFC 5321, 3.1
    ],
)
def test_what_concerns_all_letters_costs_none_of_them_an_attempt_and_is_told(
    sending: NotificationOffice, clerk: ScriptedSmtp, step: str, answer: str, trouble: str
) -> None:
    clerk.answers[step] = answer

    for _hour in range(12):  # half a day of it
        sending.courier.deliver(EMAIL)
        sending.clock.advance(hours=1)
    refused = sending.log()
    clerk.answers.clear()
    sending.clock.advance(hours=12)  # it is no longer night
    sending.courier.deliver(EMAIL)

    assert refused == [("waiting", trouble, 0)]
    assert sending.log() == [("sent", "", 1)]
    assert [taken.receivers for taken in clerk.letters] == [[ANN]]


def test_who_is_not_taken_for_now_is_tried_for_five_days(sending: NotificationOffice, clerk: ScriptedSmtp) -> None:
    """RFC 5321, 4.5.4.1: "the give-up time generally needs to be at least 4-5 days"."""
    clerk.answers[ANN] = "450 4.2.1 Not now"
    states = []

    for _hour in range(6 * 24):
        sending.courier.deliver(EMAIL)
        states.append(sending.log()[0][0])
        sending.clock.advance(hours=1)

    assert 4.5 * 24 < states.index("dead") < 6 * 24


def test_a_slow_server_has_the_time_that_the_standard_gives_it(
    sending: NotificationOffice, clerk: ScriptedSmtp, monkeypatch: pytest.MonkeyPatch
) -> None:
    """RFC 5321, 4.5.3.2: five minutes for greeting, MAIL and RCPT, two for DATA, ten for the answer to the letter."""
    lines: list[socket.socket] = []
    connect = socket.create_connection

    def connected(*arguments: Any, **options: Any) -> socket.socket:
        lines.append(connect(*arguments, **options))
        return lines[-1]

    def waits(minutes: int) -> bool:
        until = time.monotonic() + 5
        while time.monotonic() < until:
            if lines and (lines[-1].gettimeout() or 0) >= minutes * 60:
                return True
            time.sleep(0.001)
        return False

    asked = {"greeting": 5, "MAIL": 5, ANN: 5, "DATA": 2, "end of data": 10}
    found: dict[str, bool] = {}
    monkeypatch.setattr(socket, "create_connection", connected)
    clerk.before = lambda step: found.update({step: waits(asked[step])}) if step in asked else None

    sending.courier.deliver(EMAIL)

    assert found == dict.fromkeys(asked, True)


def test_a_letter_that_a_server_looks_at_for_long_is_sent_by_nobody_else(
    sending: NotificationOffice, clerk: ScriptedSmtp
) -> None:
    other = sending.new_courier()
    minutes = {"MAIL": 4, ANN: 4, "DATA": 1, "end of data": 9}
    by_another: list[int] = []

    def think(step: str) -> None:
        sending.clock.advance(minutes=minutes.pop(step, 0))
        if step == "end of data" and not by_another:
            by_another.append(-1)
            by_another.append(other.deliver(EMAIL))

    clerk.before = think

    assert sending.courier.deliver(EMAIL) == 1
    assert by_another == [-1, 0]
    assert len(clerk.letters) == 1
    assert sending.log() == [("sent", "", 1)]


def test_every_address_of_the_server_is_tried_until_one_greets(monkeypatch: pytest.MonkeyPatch) -> None:
    """RFC 5321, 5.1: "the SMTP client MUST try … each of the relevant addresses in this list in order"."""
    server = read_address("smtp://mail.example.go.th")
    with refusing_port() as away, scripted_smtp_server() as closed, scripted_smtp_server() as open_one:
        monkeypatch.setattr(socket, "getaddrinfo", fake_getaddrinfo({server.host: [away, closed.port, open_one.port]}))
        closed.answers["greeting"] = "421 Down for maintenance"

        check(server, "plans@example.go.th")

        open_one.answers["MAIL"] = "550 5.7.1 Not yours"
        with pytest.raises(MailUnavailable) as refused:
            check(server, "plans@example.go.th")
    assert refused.value.reason == "sender_refused"


@pytest.mark.parametrize(("answer", "is_told"), [("554 5.7.1 Relay access denied", True), ("450 4.2.0 Later", False)])
def test_a_refusal_stands_above_the_messages_at_once(
    sending: NotificationOffice, clerk: ScriptedSmtp, caplog: pytest.LogCaptureFixture, answer: str, is_told: bool
) -> None:
    clerk.answers[ANN] = answer

    sending.courier.deliver(EMAIL)

    page = sending.office.browser("admin").get("/deliveries").text.partition("<h1")[2]
    head = page.partition('data-units="delivery"')[0]
    assert (f"({answer[:9]})" in head, "ไม่มีข้อความตกค้าง" in head) == (is_told, not is_told)
    assert [vars(line)["answer"] for line in caplog.records if line.msg == "not_delivered"] == [answer[:9]]


@pytest.mark.parametrize("answer", ["421 4.7.0 Too many messages", "451 4.7.0 Too many messages", ""])
def test_a_batch_goes_on_when_the_server_limits_or_drops_a_connection(sending, clerk, answer):
    """RFC 5321, 3.8: a server may close the connection after 421, or without a reply."""
    steps = []

    def allow_two_emails(step):
        steps.append(step)
        is_third = step == "MAIL" and steps.count("MAIL") == 3
        if is_third and not answer:
            raise ConnectionAbortedError
        clerk.answers = {"MAIL": answer} if is_third else {}

    clerk.before = allow_two_emails
    sending.tell("ann", "b", "c", "d")

    assert sending.courier.deliver(EMAIL) == 4
    assert (len(clerk.letters), steps.count("greeting")) == (4, 2)


def test_an_invalid_address_does_not_keep_a_report_from_the_other_administrators(clerk):
    receivers = ["a..b@example.org", ANN]

    refused = send(read_address(clerk.url), sender="a@b.go.th", receivers=receivers, subject="a", text="b")

    assert (list(refused), clerk.letters[0].receivers) == (["a..b@example.org"], [ANN])
