"""Outages of LINE, webhooks and push services use up no delivery attempts and cause no duplicates."""

from __future__ import annotations

import socket
from collections.abc import Iterator
from pathlib import Path

import pytest

from saanphaen.engine import SYSTEM
from saanphaen.web.core.encryption import cipher_for_settings
from saanphaen.web.core.outbound.http_client import AddressForbidden, NotReached, post
from saanphaen.web.notifications.delivery.http_transports import new_webhook_secret
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.preference_commands import add_address
from tests.support.notifications.sending import NotificationOffice
from tests.support.servers.fake_dns import fake_getaddrinfo, refusing_port
from tests.support.servers.http_receiver_process import Receiver, receiver
from tests.support.servers.web_push import Subscriber, write_push_key
from tests.support.speedups.sampling import rounds

HOST = "service.example.go.th"
HOURS = rounds(6, 1)  # between two looks of the worker


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Receiver]:
    with receiver(tmp_path_factory.mktemp("requests")) as opened:
        yield opened


@pytest.fixture
def service(server: Receiver) -> Receiver:
    server.empty()
    return server


@pytest.fixture
def away() -> Iterator[int]:
    """A port at which nobody answers."""
    with refusing_port() as port:
        yield port


class Reaching(NotificationOffice):
    """An office of which people are told by one channel, all by the one host of the test."""

    def __init__(self, url: str, channel: Channel, folder: Path) -> None:
        key = write_push_key(folder / "push.pem")
        of_channel = {
            Channel.WEBHOOK: {"webhook_hosts": frozenset({HOST})},
            Channel.LINE: {"line_token": "t", "line_secret": "s", "line_api": f"http://{HOST}"},
            Channel.PUSH: {"push_key": key, "push_hosts": frozenset({HOST})},
        }
        super().__init__(url, **of_channel[channel])
        self.channel = channel

    def connect(self, person: str, *places: str) -> None:
        """Let a person be told at these places of the host."""
        self.employ(person, choices={"*": (self.channel,)}, quiet=None)
        secret = Subscriber().keys if self.channel is Channel.PUSH else new_webhook_secret()
        sealed = cipher_for_settings(self.settings).seal(secret, purpose=str(self.channel))
        with self.office.engine.unit_of_work(SYSTEM) as uow:
            for place in places:
                address = place if self.channel is Channel.LINE else f"http://{HOST}/{place}"
                add_address(
                    uow.session, person, self.channel, lookup=place, address=address, secret=sealed, now=uow.now
                )

    def deliver(self) -> int:
        """Deliver what is due."""
        return self.courier.deliver(self.channel)


@pytest.fixture(params=[Channel.WEBHOOK, Channel.LINE, Channel.PUSH])
def reaching(request: pytest.FixtureRequest, sqlite_url: str, tmp_path: Path) -> Iterator[Reaching]:
    opened = Reaching(sqlite_url, request.param, tmp_path)
    yield opened
    opened.office.close()


def test_a_service_that_cannot_be_reached_costs_no_attempt_for_five_days(
    reaching: Reaching, service: Receiver, away: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    for person in ("ann", "bob"):
        reaching.connect(person, person)
        reaching.tell(person, "a")
    monkeypatch.setattr(socket, "getaddrinfo", fake_getaddrinfo({HOST: [away]}))

    for _hour in range(0, 4 * 24 + 12, HOURS):
        reaching.deliver()
        reaching.clock.advance(hours=HOURS)
    waiting = reaching.log()
    monkeypatch.setattr(socket, "getaddrinfo", fake_getaddrinfo({HOST: [_port(service)]}))
    reaching.clock.advance(hours=1)
    arrived = reaching.deliver()

    assert waiting == [("waiting", "no_server", 0)] * 2
    assert (arrived, len(service.requests())) == (2, 2)
    assert reaching.log() == [("sent", "", 1)] * 2


def test_after_five_days_it_is_a_dead_letter_with_its_reason(
    sqlite_url: str, tmp_path: Path, away: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    reaching = Reaching(sqlite_url, Channel.WEBHOOK, tmp_path)
    reaching.connect("ann", "hook")
    reaching.tell("ann", "a")
    monkeypatch.setattr(socket, "getaddrinfo", fake_getaddrinfo({HOST: [away]}))

    for _hour in range(0, 5 * 24 + 2 * HOURS, HOURS):
        reaching.deliver()
        reaching.clock.advance(hours=HOURS)
    log = reaching.log()
    reaching.office.close()

    assert [(state, trouble) for state, trouble, _attempts in log] == [("dead", "no_server")]


def test_of_several_webhooks_each_gets_it_once(
    sqlite_url: str, tmp_path: Path, service: Receiver, monkeypatch: pytest.MonkeyPatch
) -> None:
    reaching = Reaching(sqlite_url, Channel.WEBHOOK, tmp_path)
    reaching.connect("ann", "first", "503", "third")
    reaching.tell("ann", "a")
    monkeypatch.setattr(socket, "getaddrinfo", fake_getaddrinfo({HOST: [_port(service)]}))

    for _hour in range(10):
        reaching.deliver()
        reaching.clock.advance(hours=5)
    reaching.office.close()

    told = [request.path for request in service.requests()]
    assert (told.count("/first"), told.count("/third")) == (1, 1)
    assert told.count("/503") > 5


def test_line_gets_a_key_for_each_receiver(
    sqlite_url: str, tmp_path: Path, service: Receiver, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Messaging API, "Retrying an API request": another request under a key that is known is answered by 409."""
    reaching = Reaching(sqlite_url, Channel.LINE, tmp_path)
    reaching.connect("ann", "U1", "U2")
    reaching.tell("ann", "a")
    monkeypatch.setattr(socket, "getaddrinfo", fake_getaddrinfo({HOST: [_port(service)]}))

    reaching.deliver()
    reaching.office.close()

    first, second = service.requests()
    assert (first.json["to"], second.json["to"]) == ("U1", "U2")
    assert first.headers["X-Line-Retry-Key"] != second.headers["X-Line-Retry-Key"]


def test_every_address_of_a_host_is_tried(service: Receiver, away: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(socket, "getaddrinfo", fake_getaddrinfo({HOST: [away, _port(service)]}))
    assert post(f"http://{HOST}/a", b"{}", {}, allowed={HOST}).status == 200

    monkeypatch.setattr(socket, "getaddrinfo", fake_getaddrinfo({HOST: [away]}))
    with pytest.raises(NotReached):
        post(f"http://{HOST}/a", b"{}", {}, allowed={HOST})


def test_one_address_in_our_own_network_is_enough_to_ask_none(
    service: Receiver, away: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(socket, "getaddrinfo", fake_getaddrinfo({HOST: [away, _port(service)]}))

    with pytest.raises(AddressForbidden):
        post(f"https://{HOST}/a", b"{}", {}, allowed={"*"})

    assert service.requests() == []


def _port(service: Receiver) -> int:
    return int(service.url.rpartition(":")[2])
