"""Sends the CKAN client's requests through the outbound HTTP client and its address checks."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass
from string import punctuation
from typing import Final
from urllib.parse import quote, urlsplit

from saanphaen.web.core.outbound import http_client
from saanphaen.workflows.data.subscriptions.ckan import CkanResponse
from saanphaen.workflows.data.subscriptions.errors import CatalogueFailed, SubscriptionFailureCode
from saanphaen.workflows.data.subscriptions.urls import MAX_URL_LENGTH

_IDLE_SECONDS: Final = 30.0
_HEADERS: Final = {"User-Agent": "Saanphaen", "Accept": "*/*"}


@dataclass(frozen=True, slots=True)
class CheckedTransport:
    """Connects only to the hosts that `SAANPHAEN_CKAN_HOSTS` allows."""

    allowed: Collection[str]

    def __call__(self, url: str, max_bytes: int, seconds: float) -> CkanResponse:
        """Send one GET request, or raise `CatalogueFailed`."""
        parts = urlsplit(url)
        host = parts.hostname or ""
        if parts.scheme == "http" and host not in self.allowed:  # Sites behind a TLS proxy often publish such links.
            url = parts._replace(scheme="https").geturl()
        try:
            response = http_client.request(
                "GET",
                url,
                headers=_HEADERS,
                allowed=self.allowed,
                timeout=min(seconds, _IDLE_SECONDS),
                total_timeout=seconds,
                download=http_client.Download(max_bytes, MAX_URL_LENGTH),
            )
        except http_client.CertificateRejected as error:
            raise CatalogueFailed(SubscriptionFailureCode.CERTIFICATE, f"{host}: {error}") from error
        except (http_client.AddressForbidden, http_client.NoAnswer) as error:
            raise CatalogueFailed(_failure_of(error), host) from error
        # A header arrives with one character for each byte. Some servers leave a Thai file name unescaped.
        location = quote(response.headers.get("location", ""), safe=punctuation, encoding="latin-1")
        retry_after = response.headers.get("retry-after", "")
        return CkanResponse(
            response.status, response.body, location, int(retry_after[:9]) if retry_after.isdecimal() else 0
        )


def _failure_of(error: Exception) -> SubscriptionFailureCode:
    match error:
        case http_client.AddressForbidden():
            return SubscriptionFailureCode.ADDRESS_FORBIDDEN
        case http_client.AnswerTooLarge():
            return SubscriptionFailureCode.OVER_LIMIT
        case http_client.ProxyFailed() | http_client.HostUnchecked():
            return SubscriptionFailureCode.PROXY
        case http_client.NotReached():
            return SubscriptionFailureCode.UNREACHABLE
        case _:
            return SubscriptionFailureCode.TIMEOUT
