"""Killing concurrent notification senders loses no message, and any duplicate has the same ID."""

from __future__ import annotations

import os
import signal
import time
from collections import Counter
from pathlib import Path

from saanphaen.engine import ProcessEngine
from saanphaen.web import create_app
from saanphaen.web.core.outbound.smtp import MAX_SUBMIT_TIME
from saanphaen.web.notifications.delivery.channels import transports_of
from saanphaen.web.notifications.delivery.worker import Courier
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.delivery.dispatch import LEASE
from tests.support.clock import ManualClock
from tests.support.notifications.sending import NotificationOffice
from tests.support.servers.smtp_process import SmtpProcess, running_smtp_server
from tests.support.web import OfficeDirectory

PEOPLE = 40
KILLS = (4, 20)  # after how many messages


def test_a_kill_loses_nothing_and_a_double_has_the_same_id(database_url: str, tmp_path: Path) -> None:
    with running_smtp_server(tmp_path / "mail") as mail:
        sending = NotificationOffice(database_url, smtp_url=mail.url)
        for number in range(PEOPLE):
            sending.employ(f"p{number}")
            sending.tell(f"p{number}", "a")

        for count in KILLS:
            kill_after(count, [begin(sending, database_url) for _ in range(2)], mail)
            sending.clock.advance(seconds=(LEASE + MAX_SUBMIT_TIME).total_seconds())
        sending.courier.deliver(Channel.EMAIL)

        arrived = Counter((message["To"], message["Message-ID"]) for message in mail.messages())
        log = sending.log()
        sending.office.close()
    assert {receiver for receiver, _id in arrived} == {f"p{number}@example.go.th" for number in range(PEOPLE)}
    assert len(arrived) == PEOPLE  # whoever got it twice got the same one
    assert arrived.total() - PEOPLE <= 2 * len(KILLS)  # what a killed sender had just handed over
    assert {state for state, _trouble, _attempts in log} == {"sent"}


def begin(sending: NotificationOffice, database_url: str) -> int:
    """Deliver in a process of its own, with connections of its own; return its id."""
    child = os.fork()
    if child:
        return child
    try:
        engine = ProcessEngine.open(database_url, clock=ManualClock(sending.clock.now().isoformat()))
        pages = create_app(sending.settings, engine=engine, people=OfficeDirectory())
        Courier(engine, transports_of(sending.settings), lambda: pages).deliver(Channel.EMAIL)
    finally:
        os._exit(0)


def kill_after(count: int, senders: list[int], mail: SmtpProcess) -> None:
    until = time.monotonic() + 60
    while len(mail.raw()) < count and time.monotonic() < until:
        time.sleep(0.005)
    for sender in senders:
        os.kill(sender, signal.SIGKILL)
        os.waitpid(sender, 0)
    assert len(mail.raw()) >= count
