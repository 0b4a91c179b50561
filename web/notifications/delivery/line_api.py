"""The client of LINE's Messaging API: push messages, replies and the monthly quota."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import dataclass
from http import HTTPStatus
from typing import Final
from urllib.parse import urlsplit

from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.outbound.http_client import STEP_TIMEOUT, TOTAL_TIMEOUT, AddressForbidden, NoAnswer, request
from saanphaen.web.core.text.truncation import truncate
from saanphaen.workflows.notifications.delivery.line_quota import QUOTA_EXHAUSTED

MAX_TEXT_LENGTH: Final = 5_000  # UTF-16 code units
_REPLY_TIMEOUT: Final = 3.0  # seconds; LINE is waiting for the response to its own request
_EXTERNAL_BROWSER: Final = "openExternalBrowser"
_REASONS: Final[Mapping[int, str]] = {
    HTTPStatus.BAD_REQUEST: "receiver_refused",
    HTTPStatus.UNAUTHORIZED: "no_access",
    HTTPStatus.FORBIDDEN: "no_access",
    HTTPStatus.TOO_MANY_REQUESTS: "too_many",
}


class LineError(Exception):
    """Expected LINE to accept a request, but it did not. `reason` is a code of the delivery log."""

    def __init__(self, reason: str, kind: int | str, answer: str = "") -> None:
        self.reason = reason
        self.kind = kind  # the HTTP status, or the name of the connection error
        self.answer = answer  # why a certificate was rejected
        super().__init__(reason)


@dataclass(frozen=True, slots=True)
class MessageQuota:
    """The messages sent this month. `limit` is None if the account has none."""

    used: int
    limit: int | None

    @property
    def is_exhausted(self) -> bool:
        """Whether LINE would reject the next push message."""
        return self.limit is not None and self.used >= self.limit


class LineApi:
    """Makes requests for the installation's official account. Every method raises `LineError` on failure."""

    def __init__(self, settings: Settings) -> None:
        self._base_url = settings.line_api
        self._token = settings.line_token

    def push(self, user: str, text: str, *, retry_key: str) -> None:
        """Send a message. LINE discards a repeat with the same key for 24 hours."""
        try:
            self._call("push", {"to": user, "messages": _messages(text)}, {"X-Line-Retry-Key": retry_key})
        except LineError as error:
            if error.kind != HTTPStatus.CONFLICT:  # an earlier attempt was accepted
                raise

    def reply(self, reply_token: str, text: str) -> None:
        """Answer a user's message."""
        self._call("reply", {"replyToken": reply_token, "messages": _messages(text)}, timeout=_REPLY_TIMEOUT)

    def quota(self) -> MessageQuota:
        """Read this month's limit and usage. This also verifies the token, and sends no message."""
        match self._call("quota"), self._call("quota/consumption"):
            case {"type": "limited", "value": int(limit)}, {"totalUsage": int(used)}:
                return MessageQuota(used, limit)
            case {"type": "none"}, {"totalUsage": int(used)}:
                return MessageQuota(used, None)
        raise LineError("no_answer", HTTPStatus.OK.value)

    def _call(
        self,
        endpoint: str,
        data: Mapping[str, object] | None = None,
        headers: Mapping[str, str] | None = None,
        *,
        timeout: float = TOTAL_TIMEOUT,
    ) -> Mapping[str, object]:
        try:
            response = request(
                "GET" if data is None else "POST",
                f"{self._base_url}/v2/bot/message/{endpoint}",
                None if data is None else json.dumps(data).encode(),
                {"Content-Type": "application/json", "Authorization": f"Bearer {self._token}", **(headers or {})},
                allowed={urlsplit(self._base_url).hostname or ""},
                timeout=min(timeout, STEP_TIMEOUT),
                total_timeout=timeout,
            )
        except (AddressForbidden, NoAnswer) as error:
            raise LineError(error.reason, type(error).__name__, error.answer) from error
        status = response.status
        result = response.json_object()
        if HTTPStatus.OK <= status < HTTPStatus.MULTIPLE_CHOICES:
            return result
        # Only the message text distinguishes the monthly limit from the rate limit.
        if status == HTTPStatus.TOO_MANY_REQUESTS and "monthly limit" in str(result.get("message")).lower():
            raise LineError(QUOTA_EXHAUSTED, status)
        reason = "redirected" if status < HTTPStatus.BAD_REQUEST else _REASONS.get(status, "message_refused")
        raise LineError(reason, status)


def in_external_browser(url: str) -> str:
    """Make LINE open a link in the phone's browser. Its built-in browser does not share the user's session."""
    if not url:
        return url
    parts = urlsplit(url)
    others = [pair for pair in parts.query.split("&") if pair and pair.partition("=")[0] != _EXTERNAL_BROWSER]
    return parts._replace(query="&".join([*others, f"{_EXTERNAL_BROWSER}=1"])).geturl()


def _messages(text: str) -> list[dict[str, str]]:
    return [{"type": "text", "text": truncate(text, MAX_TEXT_LENGTH)}]
