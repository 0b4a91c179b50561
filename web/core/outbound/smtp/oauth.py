"""Requests and caches the OAuth 2.0 access tokens with which Saanphaen signs in to a mail server."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from http import HTTPStatus
from time import monotonic
from typing import Final
from urllib.parse import urlencode, urlsplit

from saanphaen.engine import Cache
from saanphaen.web.core.outbound.http_client import (
    AddressForbidden,
    CertificateRejected,
    HttpResponse,
    NoAnswer,
    ProxyFailed,
    post,
)
from saanphaen.web.core.outbound.smtp.reply_codes import MailUnavailable

_MICROSOFT_SCOPE: Final = "https://outlook.office365.com/.default"
_RENEW_EARLY: Final = 300  # seconds, so that a token does not expire during a batch of emails
_DEFAULT_LIFETIME: Final = 600  # seconds; `expires_in` is optional
_TOKEN: Final = re.compile(r"[!-~]+")
_ERRORS: Final = (  # RFC 6749, 5.2
    "invalid_request",
    "invalid_client",
    "invalid_grant",
    "unauthorized_client",
    "unsupported_grant_type",
    "invalid_scope",
)


@dataclass(frozen=True, slots=True, kw_only=True)
class OAuthClient:
    """A registered application. Without a refresh token it uses the client credentials grant."""

    token_url: str
    client_id: str
    client_secret: str = field(repr=False)
    refresh_token: str = field(default="", repr=False)
    scope: str = ""


@dataclass(frozen=True, slots=True, repr=False)
class _Tokens:
    access: str
    refresh: str  # the provider may replace the configured one
    renew_at: float


_CACHE: Final[Cache[OAuthClient, _Tokens]] = Cache(4)


def cached_token(client: OAuthClient) -> str | None:
    """Return this process's access token, unless it is about to expire."""
    tokens = _CACHE.get(client)
    return tokens.access if tokens is not None and monotonic() < tokens.renew_at else None


def new_token(client: OAuthClient) -> str:
    """Request an access token and cache it.

    Raises:
        MailUnavailable: The provider is unreachable, or issues no token.
    """
    previous = _CACHE.get(client)
    requested_at = monotonic()
    refresh = client.refresh_token if previous is None else previous.refresh
    response = _request(client, refresh)
    data = response.json_object()
    access = data.get("access_token")
    if response.status != HTTPStatus.OK or not isinstance(access, str) or not _TOKEN.fullmatch(access):
        raise _failure(response)
    seconds = str(data.get("expires_in"))
    lifetime = int(seconds) if seconds.isdecimal() else _DEFAULT_LIFETIME
    renew_at = requested_at + max(lifetime - _RENEW_EARLY, lifetime / 2)
    _CACHE.put(client, _Tokens(access, str(data.get("refresh_token") or refresh), renew_at))
    return access


def _request(client: OAuthClient, refresh_token: str) -> HttpResponse:
    form = {"client_id": client.client_id, "client_secret": client.client_secret}
    if client.refresh_token:
        form |= {"grant_type": "refresh_token", "refresh_token": refresh_token}
    else:
        form |= {"grant_type": "client_credentials", "scope": _MICROSOFT_SCOPE}
    if client.scope:
        form["scope"] = client.scope
    headers = {"Content-Type": "application/x-www-form-urlencoded", "Accept": "application/json"}
    host = (urlsplit(client.token_url).hostname or "").rstrip(".")
    try:
        return post(client.token_url, urlencode(form).encode(), headers, allowed={host})
    except CertificateRejected as error:
        message = f"Expected an access token from {host}, but its certificate was rejected."
        raise MailUnavailable(message, reason=error.reason, answer=f"{host}: {error}") from error
    except (AddressForbidden, NoAnswer) as error:
        reason = error.reason if isinstance(error, ProxyFailed) else "oauth_unavailable"
        raise MailUnavailable(f"Expected an access token from {host}, but: {error}.", reason=reason) from error


def _failure(response: HttpResponse) -> MailUnavailable:
    """Report only status and error codes, because the provider's description may repeat a secret."""
    data = response.json_object()
    codes = [str(data["error"]) if data.get("error") in _ERRORS else f"HTTP-{response.status}"]
    # Microsoft begins its description with an error code of this form.
    codes += re.findall(r"^AADSTS\d{1,10}", str(data.get("error_description")))
    is_refused = response.status in {HTTPStatus.BAD_REQUEST, HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN}
    answer = " ".join(codes)
    return MailUnavailable(
        f"Expected an access token for the mail server, but the provider answered {answer}.",
        reason="oauth_refused" if is_refused else "oauth_unavailable",
        answer=answer,
    )
