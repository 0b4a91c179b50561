"""Delivers messages as browser notifications through web push (RFC 8030, 8291, 8292)."""

from __future__ import annotations

import base64
import json
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from functools import cache, partial
from http import HTTPStatus
from pathlib import Path
from typing import Final
from urllib.parse import urlsplit

from saanphaen.engine import Clock, SystemClock
from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.encryption import SealBroken, cipher_for_settings
from saanphaen.web.core.text.truncation import truncate
from saanphaen.web.notifications.delivery.http_delivery import (
    MAX_SEND_DURATION,
    BatchHttpClient,
    require_accepted,
    send_to_targets,
)
from saanphaen.web.notifications.delivery.transports import (
    ENCRYPTION_PURPOSES,
    Deliver,
    DeliveryTarget,
    Refused,
    Unreachable,
)
from saanphaen.web.notifications.messages.email_rendering import RenderedMessage
from saanphaen.workflows.notifications.channels import Channel

MAX_TEXT_LENGTH: Final = 500
_MAX_TITLE_LENGTH: Final = 300  # Title and text together fit the 4 kB limit of push services.
Sign = Callable[[dict[str, object]], dict[str, str]]
_TTL_SECONDS: Final = 24 * 60 * 60  # How long a push service keeps a message for an offline browser.

_REASONS: Final[Mapping[int, str]] = {  # These statuses concern the sender, not the browser.
    HTTPStatus.BAD_REQUEST: "push_refused",
    HTTPStatus.UNAUTHORIZED: "push_refused",
    HTTPStatus.FORBIDDEN: "push_refused",
    HTTPStatus.TOO_MANY_REQUESTS: "too_many",
}


class PushNotReady(Exception):
    """Expected a key with which web push is signed, but there is none that can be used."""


class PushNotInstalled(PushNotReady):
    """Expected the packages that sign and encrypt web push, but they are not installed."""


class Push:
    """Sends a short notification to each of a person's browsers, encrypted separately for each."""

    longest = MAX_SEND_DURATION

    def __init__(self, settings: Settings, clock: Clock | None = None) -> None:
        self._key_file = settings.push_key
        self._contact = settings.push_contact
        self._allowed = settings.push_hosts
        self._cipher = cipher_for_settings(settings)
        self._clock = clock or SystemClock()

    @contextmanager
    def open(self) -> Iterator[Deliver]:
        """Start a batch. Each message uses its own connection."""
        try:
            sign = signer(self._key_file or Path())
        except PushNotReady as error:
            raise Unreachable("push_not_ready") from error
        client = BatchHttpClient(self._allowed)
        yield lambda rendered, targets: send_to_targets(
            targets, partial(self._send, client, sign, rendered), one_is_enough=True
        )

    def _send(self, client: BatchHttpClient, sign: Sign, rendered: RenderedMessage, target: DeliveryTarget) -> None:
        from pywebpush import WebPusher, WebPushException

        title = truncate(rendered.subject, _MAX_TITLE_LENGTH)
        body = rendered.details(MAX_TEXT_LENGTH) or ("" if title == rendered.subject else rendered.read_on)
        notice = {"title": title, "body": body, "url": rendered.url, "tag": rendered.parcel.key.hex}
        try:
            keys = json.loads(self._cipher.unseal(target.secret, purpose=ENCRYPTION_PURPOSES[Channel.PUSH]))
            pusher = WebPusher({"endpoint": target.address, "keys": keys})
            content = pusher.encode(json.dumps(notice, ensure_ascii=False).encode(), content_encoding="aes128gcm")
        except SealBroken as error:
            raise Refused("other_key") from error
        except (ValueError, WebPushException) as error:
            raise Refused("gone", final=True, gone=[target]) from error
        parts = urlsplit(target.address)
        claims = {
            "aud": f"{parts.scheme}://{parts.netloc}",
            **({"sub": self._contact} if self._contact else {}),
            "exp": int(self._clock.now().timestamp()) + _TTL_SECONDS // 2,
        }
        headers = {
            **sign(claims),
            "Content-Encoding": "aes128gcm",
            "Content-Type": "application/octet-stream",
            "TTL": str(_TTL_SECONDS),
            "Topic": rendered.parcel.key.hex,  # A repeated message replaces the first.
            "Urgency": "low" if rendered.parcel.digest else "high",
        }
        response = client(target.address, content["body"], headers)
        if response.status == HTTPStatus.NOT_FOUND:  # Some push services report an ended subscription as 404.
            raise Refused("gone", final=True, gone=[target])
        if response.status in _REASONS:
            raise Refused(_REASONS[response.status])
        require_accepted(response, target)


def signer(key: Path) -> Sign:
    """Return a function that signs claims with the key in a file (RFC 8292).

    Raises:
        PushNotInstalled: The extra `push` is not installed.
        PushNotReady: The file cannot be read or holds no such key.
    """
    try:
        from py_vapid import Vapid02, VapidException
    except ImportError as error:
        raise PushNotInstalled(error.name) from error
    try:
        # The file is read here because, given a file name, the library would generate a missing key.
        sign: Sign = Vapid02.from_pem(key.read_bytes().strip()).sign
    except (OSError, ValueError, TypeError, VapidException) as error:
        raise PushNotReady(f"{key}: {type(error).__name__}") from error
    return sign


def public_key(path: Path | None) -> str:
    """Return the public web push key in the format that browsers expect, or "" if it cannot be read."""
    try:
        return _public_key(path) if path is not None else ""
    except (OSError, ValueError, TypeError):  # `saanphaen doctor` reports the problem.
        return ""


@cache
def _public_key(path: Path) -> str:
    from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat, load_pem_private_key

    private = load_pem_private_key(path.read_bytes(), password=None)
    point = private.public_key().public_bytes(Encoding.X962, PublicFormat.UncompressedPoint)
    return base64.urlsafe_b64encode(point).rstrip(b"=").decode()
