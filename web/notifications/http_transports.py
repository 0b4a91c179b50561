"""Channels over HTTP that carry whole messages: signed webhooks, and LINE's Messaging API."""

from __future__ import annotations

import base64
import hashlib
import hmac
import json
import secrets
import uuid
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from functools import partial
from http import HTTPStatus
from typing import Any, Final
from urllib.parse import urlsplit

from engine import Clock, SystemClock
from web.core.config.settings import Settings
from web.core.encryption import SealBroken, sealer_of
from web.notifications.http_delivery import LONGEST, Asker, expect_taken, tell_each
from web.notifications.mail_items import cut_to
from web.notifications.mail_rendering import Letter
from web.notifications.new_task_texts import reason_of
from web.notifications.transports import SEALED_FOR, Deliver, Refused, Target, Unreachable
from workflows.notifications import Channel

LONGEST_LINE_TEXT: Final = 5_000
_SECRET_BYTES: Final = 32
_SIGNED_PREFIX: Final = "whsec_"
_OF_ALL: Final[Mapping[int, str]] = {  # what LINE says of the account, not of a letter
    HTTPStatus.UNAUTHORIZED: "no_access",
    HTTPStatus.FORBIDDEN: "no_access",
    HTTPStatus.TOO_MANY_REQUESTS: "too_many",
}


def new_webhook_secret() -> str:
    """Return a secret in the form that libraries of Standard Webhooks read."""
    return _SIGNED_PREFIX + base64.b64encode(secrets.token_bytes(_SECRET_BYTES)).decode()


def sign(secret: str, message_id: str, timestamp: int, body: bytes) -> str:
    """Return the signature of a webhook (standardwebhooks.com, version 1), which nobody else can make, or use later."""
    key = base64.b64decode(secret.removeprefix(_SIGNED_PREFIX))
    signed = hmac.new(key, f"{message_id}.{timestamp}.".encode() + body, hashlib.sha256)
    return f"v1,{base64.b64encode(signed.digest()).decode()}"


class Webhook:
    """Letters as signed JSON to addresses that their persons have named."""

    longest = LONGEST

    def __init__(self, settings: Settings, clock: Clock | None = None) -> None:
        self._allowed = settings.webhook_hosts
        self._sealer = sealer_of(settings)
        self._clock = clock or SystemClock()

    @contextmanager
    def open(self) -> Iterator[Deliver]:
        """Each letter has a line of its own."""
        ask = Asker(self._allowed)
        yield lambda letter, targets: tell_each(targets, partial(self._tell, ask, letter))

    def _tell(self, ask: Asker, letter: Letter, target: Target) -> None:
        body = json.dumps(as_data(letter), ensure_ascii=False, separators=(",", ":")).encode()
        key, now = f"msg_{letter.parcel.key.hex}", int(self._clock.now().timestamp())
        try:
            secret = self._sealer.unseal(target.secret, purpose=SEALED_FOR[Channel.WEBHOOK])
        except SealBroken as error:
            raise Refused("other_key") from error
        headers = {
            "Content-Type": "application/json; charset=utf-8",
            "User-Agent": "Saanphaen",
            "webhook-id": key,
            "webhook-timestamp": str(now),
            "webhook-signature": sign(secret, key, now, body),
        }
        expect_taken(ask(target.address, body, headers), target)


class Line:
    """Letters as texts of an official LINE account."""

    longest = LONGEST

    def __init__(self, settings: Settings) -> None:
        self._url = f"{settings.line_api}/v2/bot/message/push"
        self._token = settings.line_token
        self._allowed = {urlsplit(settings.line_api).hostname or ""}

    @contextmanager
    def open(self) -> Iterator[Deliver]:
        """Each letter has a line of its own."""
        ask = Asker(self._allowed)
        yield lambda letter, targets: tell_each(targets, partial(self._tell, ask, letter))

    def _tell(self, ask: Asker, letter: Letter, target: Target) -> None:
        text = short_text(letter, LONGEST_LINE_TEXT)
        body = json.dumps({"to": target.address, "messages": [{"type": "text", "text": text}]}).encode()
        headers = {
            "Content-Type": "application/json",
            "Authorization": f"Bearer {self._token}",
            # LINE itself keeps a second one from going out; another receiver is another message
            "X-Line-Retry-Key": str(uuid.uuid5(letter.parcel.key, target.address)),
        }
        try:
            answer = ask(self._url, body, headers)
        except Refused as error:  # one host has all of them, so that all wait
            raise Unreachable(error.code, over_letter=error.reached) from error
        if answer.status in _OF_ALL:
            raise Unreachable(_OF_ALL[answer.status])
        if answer.status == HTTPStatus.CONFLICT:
            return  # it has this one already
        if answer.status == HTTPStatus.BAD_REQUEST:
            raise Refused("receiver_refused", final=True)
        if answer.status >= HTTPStatus.INTERNAL_SERVER_ERROR:
            raise Unreachable("message_refused", over_letter=True)
        expect_taken(answer, target)


def as_data(letter: Letter) -> dict[str, Any]:
    """Return a letter for programs; what it says is what the person reads, and the facts behind it."""
    return {
        "type": "digest" if letter.parcel.digest else f"message.{letter.parcel.messages[0].kind}",
        "subject": letter.subject,
        "url": letter.url or None,
        "messages": [
            {
                "id": str(item.message.id),
                "kind": str(item.message.kind),
                "at": item.message.created_at.isoformat(),
                "text": item.said.text,
                "reason": reason_of(item.message.facts) or None,
                "about": item.said.about or None,
                "business_key": item.message.facts.get("business_key"),
                "unit": item.message.facts.get("unit"),
                "task_id": item.message.facts.get("task_id"),
                "due": item.message.facts.get("due"),
                "url": item.url or None,
            }
            for item in letter.items
        ],
    }


def short_text(letter: Letter, longest: int) -> str:
    """Return a letter in few lines: what there is, why, and where it leads."""
    subject = cut_to(letter.subject, longest // 2)
    details = letter.details(longest - len(f"{subject}\n\n{letter.url}"))
    return "\n".join(filter(None, [subject, details, letter.url]))
