"""Webhook, LINE and web push deliveries to a local server: signing, encryption, deduplication and URL checks."""

from __future__ import annotations

import base64
import hashlib
import hmac
import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.asymmetric.utils import encode_dss_signature

from saanphaen.engine import SYSTEM, SystemClock
from saanphaen.web.core.outbound import http_client
from saanphaen.web.notifications.delivery.http_transports import new_webhook_secret
from saanphaen.web.notifications.delivery.web_push import public_key
from saanphaen.web.organization.accounts.owner_notifications import set_closed
from saanphaen.web.organization.accounts.service import any_account
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.notifications.preference_commands import addresses_of, remove_address
from tests.support.notifications.deliveries import LOOPBACK, Reaching
from tests.support.notifications.sending import SITE
from tests.support.servers.fake_dns import refusing_port
from tests.support.servers.http_mocks import LineMock
from tests.support.servers.http_receiver_process import Receiver, receiver
from tests.support.servers.web_push import Subscriber, write_push_key


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Receiver]:
    with receiver(tmp_path_factory.mktemp("requests")) as opened:
        yield opened


@pytest.fixture
def other(server: Receiver) -> Receiver:
    server.empty()
    return server


@pytest.fixture
def webhook(sqlite_url: str) -> Iterator[Reaching]:
    opened = Reaching(sqlite_url, Channel.WEBHOOK, webhook_hosts=LOOPBACK)
    yield opened
    opened.office.close()


def test_a_webhook_is_signed_as_the_standard_says(webhook: Reaching, other: Receiver) -> None:
    secret = new_webhook_secret()
    webhook.connect(f"{other.url}/hook?a=b", secret)

    assert webhook.deliver("ยกร่างแผน") == 1

    (request,) = other.requests()
    headers = {name.lower(): value for name, value in request.headers.items()}
    signed = f"{headers['webhook-id']}.{headers['webhook-timestamp']}.".encode() + request.body
    digest = hmac.new(base64.b64decode(secret.removeprefix("whsec_")), signed, hashlib.sha256).digest()
    assert headers["webhook-signature"] == f"v1,{base64.b64encode(digest).decode()}"
    assert (request.path, request.json["type"]) == ("/hook?a=b", "message.overdue")
    assert request.json["messages"][0]["url"] == f"{SITE}/notifications/1"
    assert "“ยกร่างแผน” เกินกำหนด 1 วันทำการ" in request.json["messages"][0]["text"]


@pytest.mark.parametrize(
    ("path", "state", "trouble"),
    [
        ("503", "waiting", "message_refused"),
        ("401", "waiting", "message_refused"),
        ("redirect", "dead", "redirected"),
        ("410", "dead", "gone"),
        ("half", "waiting", "no_answer"),
    ],
)
def test_each_answer_of_a_webhook_is_understood(
    webhook: Reaching, other: Receiver, path: str, state: str, trouble: str
) -> None:
    webhook.connect(f"{other.url}/{path}", new_webhook_secret())

    assert webhook.deliver("a") == 0

    assert webhook.log() == [(state, trouble, 1)]
    assert [request.path for request in other.requests()] == [f"/{path}"]  # nobody follows where it leads
    with webhook.office.engine.reading() as read:
        assert len(addresses_of(read.session, "somchai")) == (0 if path == "410" else 1)


def test_an_answer_that_was_lost_is_asked_for_again_under_the_same_id(webhook: Reaching, other: Receiver) -> None:
    webhook.connect(f"{other.url}/deaf", new_webhook_secret())

    webhook.deliver("a")
    webhook.clock.advance(minutes=1)
    webhook.courier.deliver(Channel.WEBHOOK)

    first, second = other.requests()
    assert first.headers["webhook-id"] == second.headers["webhook-id"]
    assert webhook.log() == [("sent", "", 2)]


def test_the_webhook_of_a_closed_account_gets_only_security_notices(webhook: Reaching, other: Receiver) -> None:
    webhook.connect(f"{other.url}/hook", new_webhook_secret())
    with webhook.office.engine.unit_of_work(SYSTEM) as uow:
        account = any_account(uow.session, login="somchai")
        account.password_hash = "in use"
        set_closed(uow, account, closed=True, by=SYSTEM.id, reason="intrusion")

    webhook.deliver("ยกร่างแผน")

    assert [request.json["type"] for request in other.requests()] == ["message.way_in"]


def test_who_talks_for_ever_is_hung_up_on(other: Receiver) -> None:
    with pytest.raises(http_client.NoAnswer):
        http_client.post(f"{other.url}/slow", b"", {}, allowed=LOOPBACK, total_timeout=0.3)
    with refusing_port() as away, pytest.raises(http_client.NoAnswer):
        http_client.post(f"http://127.0.0.1:{away}/", b"", {}, allowed=LOOPBACK)


def test_line_gets_a_text_and_a_key_against_doubles(sqlite_url: str, other: Receiver) -> None:
    reaching = Reaching(sqlite_url, Channel.LINE, line_token="t0ken", line_secret="s", line_api=other.url)
    reaching.connect("U123")

    reaching.deliver("ยกร่างแผน")
    reaching.office.close()

    (request,) = other.requests()
    headers = {name.lower(): value for name, value in request.headers.items()}
    assert (request.path, headers["authorization"]) == ("/v2/bot/message/push", "Bearer t0ken")
    assert len(headers["x-line-retry-key"]) == 36
    assert request.json["to"] == "U123"
    assert request.json["messages"][0]["text"].endswith(f"\n{SITE}/notifications/1?openExternalBrowser=1")


@pytest.mark.parametrize(
    ("status", "log"),
    [
        (409, ("sent", "", 1)),  # it has this one already
        (400, ("dead", "receiver_refused", 1)),
        (429, ("waiting", "too_many", 0)),
        (401, ("waiting", "no_access", 0)),
        (500, ("waiting", "message_refused", 1)),
    ],
)
def test_each_answer_of_line_is_understood(sqlite_url: str, status: int, log: tuple[str, str, int]) -> None:
    with LineMock().running() as line:
        line.response = status, {}
        reaching = Reaching(sqlite_url, Channel.LINE, **line.settings)
        reaching.connect("U123")

        reaching.deliver("a")
    found = reaching.log()
    reaching.office.close()

    assert found == [log]


def test_web_push_is_encrypted_for_the_browser_and_signed(sqlite_url: str, other: Receiver, tmp_path: Path) -> None:
    key = tmp_path / "push.pem"
    write_push_key(key)
    browser = Subscriber()
    reaching = Reaching(sqlite_url, Channel.PUSH, push_key=key, push_hosts=LOOPBACK)
    reaching.connect(f"{other.url}/410", browser.keys)
    reaching.connect(f"{other.url}/browser", browser.keys)

    assert (reaching.deliver("ยกร่างแผน"), reaching.deliver("ก" * 3_000)) == (1, 1)
    reaching.office.close()

    _gone, request, long = other.requests()
    assert len(long.body) <= 4_096, "more is taken by no push service"
    assert browser.read(long.body)["title"].endswith("ก…")
    assert browser.read(long.body)["body"] == "เปิดเพื่ออ่านทั้งหมด"
    headers = {name.lower(): value for name, value in request.headers.items()}
    notice = browser.read(request.body)
    assert notice["title"].startswith("“ยกร่างแผน” เกินกำหนด 1 วันทำการ")
    assert notice["url"] == f"{SITE}/notifications/1"
    assert (headers["urgency"], headers["content-encoding"], len(headers["topic"])) == ("high", "aes128gcm", 32)
    claims = _claims(headers["authorization"], public_key(key))
    assert claims["aud"] == other.url
    assert claims["sub"].startswith("mailto:")
    assert 0 < claims["exp"] - SystemClock().now().timestamp() <= 24 * 3600


@pytest.mark.parametrize(
    ("place", "log"),
    [
        ("403", ("waiting", "push_refused", 1)),  # RFC 8292, 4.2: the key is not the one that the browser allowed
        ("429", ("waiting", "too_many", 1)),
        ("404", ("dead", "gone", 1)),
        ("413", ("waiting", "message_refused", 1)),
    ],
)
def test_each_refusal_of_a_push_service_leaves_its_reason(
    sqlite_url: str, other: Receiver, tmp_path: Path, place: str, log: tuple[str, str, int]
) -> None:
    key = tmp_path / "push.pem"
    write_push_key(key)
    reaching = Reaching(sqlite_url, Channel.PUSH, push_key=key, push_hosts=LOOPBACK)
    reaching.connect(f"{other.url}/{place}", Subscriber().keys)

    reaching.deliver("a")
    found = reaching.log()
    reaching.office.close()

    assert found == [log]


def test_whatever_goes_wrong_while_sending_leaves_a_reason(
    sqlite_url: str, other: Receiver, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    key = tmp_path / "push.pem"
    reaching = Reaching(sqlite_url, Channel.PUSH, push_key=key, push_hosts=LOOPBACK)
    reaching.connect(f"{other.url}/browser", Subscriber().keys)

    reaching.deliver("a")  # there is no key yet
    no_key = reaching.log()
    write_push_key(key)
    reaching.clock.advance(minutes=1)
    with monkeypatch.context() as patch:
        patch.setattr(reaching.courier._transports[Channel.PUSH], "_contact", "nobody")  # as the library refuses it
        reaching.courier.deliver(Channel.PUSH)
    unforeseen = reaching.log()
    reaching.clock.advance(minutes=5)
    reaching.courier.deliver(Channel.PUSH)
    sent = reaching.log()
    reaching.office.close()

    assert (no_key, unforeseen, sent) == (
        [("waiting", "push_not_ready", 0)],
        [("waiting", "not_sent", 1)],
        [("sent", "", 2)],
    )


def _claims(authorization: str, key: str) -> dict[str, Any]:
    """Return what a sender says of itself, once its signature holds: RFC 8292, a JWT by ES256 with the key beside it."""
    scheme, _space, parts = authorization.partition(" ")
    given = dict(part.strip().split("=", 1) for part in parts.split(","))
    assert (scheme.lower(), given["k"]) == ("vapid", key)
    signed, _dot, signature = given["t"].rpartition(".")
    raw = _bytes(signature)
    halves = encode_dss_signature(int.from_bytes(raw[:32], "big"), int.from_bytes(raw[32:], "big"))
    public = ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), _bytes(key))
    public.verify(halves, signed.encode(), ec.ECDSA(hashes.SHA256()))  # raises where it is not theirs
    head, claims = (json.loads(_bytes(part)) for part in signed.split("."))
    assert head["alg"] == "ES256"
    return dict(claims)


def _bytes(text: str) -> bytes:
    return base64.urlsafe_b64decode(text + "=" * (-len(text) % 4))


def test_nothing_more_is_sent_to_a_removed_address(webhook: Reaching, other: Receiver) -> None:
    webhook.connect(f"{other.url}/hook", new_webhook_secret())
    with webhook.office.engine.unit_of_work(SYSTEM) as uow:
        notice = Notice(
            person_id="somchai", kind=MessageKind.OVERDUE, key="queued", facts={"name": "ยกร่างแผน"}, urgent=True
        )
        notify(uow.session, [notice], now=uow.now)
        (address,) = addresses_of(uow.session, "somchai")
        remove_address(uow.session, "somchai", address.id)

    webhook.deliver("ยกร่างแผน")

    assert other.requests() == []
