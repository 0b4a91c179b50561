"""The client of an RFC 3161 timestamp service."""

from __future__ import annotations

from base64 import b64encode
from dataclasses import dataclass, field
from http import HTTPStatus
from typing import Final
from urllib.parse import unquote_to_bytes, urlsplit

from saanphaen.web.core.outbound.host_resolution import is_this_machine
from saanphaen.web.core.outbound.http_client import AddressForbidden, NoAnswer, check_url, post

_TIMEOUT_SECONDS: Final = 5


@dataclass(frozen=True, slots=True)
class TimestampClient:
    """A service's address, and the `user:password` for HTTP Basic authentication if it needs one."""

    url: str = field(repr=False)
    host: str
    credentials: bytes = field(repr=False)

    @classmethod
    def from_url(cls, text: str) -> TimestampClient:
        """Read a URL that may contain a percent-encoded user name and password.

        Raises:
            ValueError: The URL is malformed, or the password would cross the network unencrypted.
        """
        try:
            parts = urlsplit(text)
            host = parts.hostname or ""
            url = check_url(parts._replace(netloc=parts.netloc.rpartition("@")[2]).geturl(), {host})
        except (AddressForbidden, ValueError) as error:
            raise ValueError("an http:// or https:// URL, with any user name and password percent-encoded") from error
        if parts.username is None:
            return cls(url, host, b"")
        if parts.scheme != "https" and not is_this_machine(host):
            raise ValueError("an https:// URL, to encrypt the password")
        return cls(url, host, unquote_to_bytes(f"{parts.username}:{parts.password or ''}"))

    def request(self, query: bytes) -> bytes:
        """Return the service's answer to a query.

        Raises:
            PermissionError: The service refuses the credentials, or needs some.
            ConnectionError: The service is unreachable or fails.
        """
        headers = {"Content-Type": "application/timestamp-query"}
        if self.credentials:
            headers["Authorization"] = f"Basic {b64encode(self.credentials).decode()}"
        try:
            response = post(
                self.url, query, headers, allowed={self.host}, timeout=_TIMEOUT_SECONDS, total_timeout=_TIMEOUT_SECONDS
            )
        except (AddressForbidden, NoAnswer) as error:
            raise ConnectionError(error.reason) from error
        if response.status in {HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN}:
            raise PermissionError(response.status)
        if response.status != HTTPStatus.OK:
            raise ConnectionError(response.status)
        return response.body
