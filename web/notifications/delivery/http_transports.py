"""Channels over HTTP that carry whole messages: signed webhooks, and LINE's Messaging API."""

from __future__ import annotations

import base64
import hashlib
import hmac
import json
import secrets
import uuid
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import partial
from typing import Any, Final

from saanphaen.engine import Clock, SystemClock
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.encryption import SealBroken, cipher_for_settings
from saanphaen.web.core.text.truncation import truncate, utf16_length
from saanphaen.web.notifications.delivery.http_delivery import (
    MAX_SEND_DURATION,
    BatchHttpClient,
    require_accepted,
    send_to_targets,
)
from saanphaen.web.notifications.delivery.line_api import MAX_TEXT_LENGTH, LineApi, LineError, in_external_browser
from saanphaen.web.notifications.delivery.transports import (
    ENCRYPTION_PURPOSES,
    Deliver,
    DeliveryTarget,
    Refused,
    Unreachable,
)
from saanphaen.web.notifications.messages.email_rendering import RenderedMessage
from saanphaen.web.notifications.messages.new_task_texts import reason_of
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.delivery.line_quota import QUOTA_EXHAUSTED

_SECRET_BYTES: Final = 32
_SIGNED_PREFIX: Final = "whsec_"


def new_webhook_secret() -> str:
    """Return a secret in the form that libraries of Standard Webhooks read."""
    return _SIGNED_PREFIX + base64.b64encode(secrets.token_bytes(_SECRET_BYTES)).decode()


def sign(secret: str, message_id: str, timestamp: int, body: bytes) -> str:
    """Return a webhook signature (standardwebhooks.com, version 1), which protects against forgery and replay."""
    key = base64.b64decode(secret.removeprefix(_SIGNED_PREFIX))
    signed = hmac.new(key, f"{message_id}.{timestamp}.".encode() + body, hashlib.sha256)
    return f"v1,{base64.b64encode(signed.digest()).decode()}"


class Webhook:
    """Sends messages as signed JSON to the URLs that the recipients have registered."""

    longest = MAX_SEND_DURATION

    def __init__(self, settings: Settings, clock: Clock | None = None) -> None:
        self._allowed = settings.webhook_hosts
        self._cipher = cipher_for_settings(settings)
        self._clock = clock or SystemClock()

    @contextmanager
    def open(self) -> Iterator[Deliver]:
        """Start a batch. Each message uses its own connection."""
        client = BatchHttpClient(self._allowed)
        yield lambda rendered, targets: send_to_targets(targets, partial(self._send, client, rendered))

    def _send(self, client: BatchHttpClient, rendered: RenderedMessage, target: DeliveryTarget) -> None:
        body = json.dumps(webhook_payload(rendered), ensure_ascii=False, separators=(",", ":")).encode()
        key = f"msg_{rendered.parcel.key.hex}"
        now = int(self._clock.now().timestamp())
        try:
            secret = self._cipher.unseal(target.secret, purpose=ENCRYPTION_PURPOSES[Channel.WEBHOOK])
        except SealBroken as error:
            # The secret was encrypted with a key that the installation no longer has.
            raise Refused("other_key") from error
        headers = {
            "Content-Type": "application/json; charset=utf-8",
            "User-Agent": "Saanphaen",
            "webhook-id": key,
            "webhook-timestamp": str(now),
            "webhook-signature": sign(secret, key, now, body),
        }
        require_accepted(client(target.address, body, headers), target)


class LineTransport:
    """Sends messages as texts from an official LINE account."""

    longest = MAX_SEND_DURATION

    def __init__(self, settings: Settings) -> None:
        self._api = LineApi(settings)
        self._is_quota_exhausted = False

    @contextmanager
    def open(self) -> Iterator[Deliver]:
        """Start a batch. After the quota has run out, first ask LINE whether messages are available again."""
        if self._is_quota_exhausted:
            self._is_quota_exhausted = False
            with suppress(LineError):  # the first message will show what is wrong
                self._is_quota_exhausted = self._api.quota().is_exhausted
        yield lambda rendered, targets: send_to_targets(targets, partial(self._send, rendered))

    def _send(self, rendered: RenderedMessage, target: DeliveryTarget) -> None:
        if self._is_quota_exhausted:
            raise Refused(QUOTA_EXHAUSTED, final=True)
        retry_key = str(uuid.uuid5(rendered.parcel.key, target.address))
        try:
            self._api.push(target.address, _line_text(rendered), retry_key=retry_key)
        except LineError as error:
            self._is_quota_exhausted = error.reason == QUOTA_EXHAUSTED
            if error.reason in {QUOTA_EXHAUSTED, "receiver_refused", "redirected"}:
                raise Refused(error.reason, final=True) from error
            # Any other failure affects every recipient, so the whole channel waits.
            # `over_letter` marks a failure during the sending of this message, which counts as an attempt.
            raise Unreachable(
                error.reason, answer=error.answer, over_letter=error.reason in {"no_answer", "message_refused"}
            ) from error


def webhook_payload(rendered: RenderedMessage) -> dict[str, Any]:
    """Return the JSON payload of a message, with both the recipient's text and the underlying facts."""
    return {
        "type": "digest" if rendered.parcel.digest else f"message.{rendered.parcel.messages[0].kind}",
        "subject": rendered.subject,
        "url": rendered.url or None,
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
            for item in rendered.items
        ],
    }


def _line_text(rendered: RenderedMessage) -> str:
    """Return the subject, as many details as fit, and the complete link."""
    subject = truncate(rendered.subject, MAX_TEXT_LENGTH // 2)
    url = in_external_browser(rendered.url)
    details = rendered.details(MAX_TEXT_LENGTH - utf16_length(f"{subject}\n\n{url}"))
    return "\n".join(filter(None, [subject, details, url]))
