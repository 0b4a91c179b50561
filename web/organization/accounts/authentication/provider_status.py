"""Checks whether a provider is reachable before users are sent there, and caches the result briefly."""

from __future__ import annotations

import datetime as dt
from http import HTTPStatus
from typing import Final
from urllib.parse import urlsplit

from flask import current_app

from saanphaen.web.core.composition import composition
from saanphaen.web.core.config.providers import Provider
from saanphaen.web.core.outbound.certificates import CERTIFICATE_REJECTED, certificate_problem
from saanphaen.web.core.outbound.http_client import AddressForbidden, NoAnswer, ProxyUnsupported, request

CACHE_DURATION: Final = dt.timedelta(seconds=20)
# in seconds; short because a user is waiting
_TIMEOUT = 3.0
_TOTAL_TIMEOUT = 4.0
_CACHE_KEY: Final = "saanphaen_providers_seen"


def provider_failure(provider: Provider) -> str:
    """Return a log code for why a provider cannot be used now, or an empty string if it responds."""
    statuses: dict[str, tuple[dt.datetime, str]] = current_app.extensions.setdefault(_CACHE_KEY, {})
    now = composition().engine.clock.now()
    checked_at, failure = statuses.get(provider.issuer, (None, ""))
    if checked_at is None or not dt.timedelta() <= now - checked_at < CACHE_DURATION:
        failure = _probe(provider)
        statuses[provider.issuer] = now, failure
    return failure


def failure_code(error: Exception) -> str:
    """Return the log code for a failed request to a provider. That of a rejected certificate includes the reason."""
    if problem := error.answer if isinstance(error, NoAnswer) else certificate_problem(error):
        return f"{CERTIFICATE_REJECTED} {problem}"
    return str(error) if isinstance(error, NoAnswer) else type(error).__name__


def _probe(provider: Provider) -> str:
    from saanphaen.web.organization.accounts.authentication.openid_client import trusted_certificates

    host = (urlsplit(provider.issuer).hostname or "").rstrip(".")
    try:
        ssl_context = trusted_certificates()
        response = request(
            "GET",
            provider.document,
            allowed={host},
            trusts=ssl_context,
            timeout=_TIMEOUT,
            total_timeout=_TOTAL_TIMEOUT,
        )
    except (AddressForbidden, ProxyUnsupported):  # only the OIDC client handles non-ASCII names and https:// proxies
        return ""
    except (OSError, NoAnswer) as error:
        return failure_code(error)
    return "" if response.status < HTTPStatus.INTERNAL_SERVER_ERROR else str(response.status)
