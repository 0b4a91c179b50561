"""Checks whether a provider is reachable before users are sent there, and caches the result briefly."""

from __future__ import annotations

import datetime as dt
from http import HTTPStatus
from typing import Final
from urllib.parse import urlsplit

from flask import current_app

from web.core.composition import composition
from web.core.config.providers import Provider
from web.core.outbound.http_client import AddressForbidden, NoAnswer, ProxyUnsupported, request

REMEMBERED: Final = dt.timedelta(seconds=20)
# in seconds; short because a user is waiting
_PATIENCE = 3.0
_WHOLE_PATIENCE = 4.0
_SEEN: Final = "saanphaen_providers_seen"


def trouble_with(provider: Provider) -> str:
    """Return a log code for why a provider cannot be used now, or an empty string if it responds."""
    statuses: dict[str, tuple[dt.datetime, str]] = current_app.extensions.setdefault(_SEEN, {})
    now = composition().engine.clock.now()
    checked_at, failure = statuses.get(provider.issuer, (None, ""))
    if checked_at is None or not dt.timedelta() <= now - checked_at < REMEMBERED:
        failure = _look(provider)
        statuses[provider.issuer] = now, failure
    return failure


def _look(provider: Provider) -> str:
    from web.organization.accounts.authentication.openid_client import trusted_certificates

    host = (urlsplit(provider.issuer).hostname or "").rstrip(".")
    try:
        ssl_context = trusted_certificates()
        response = request(
            "GET",
            provider.document,
            allowed={host},
            trusts=ssl_context,
            patience=_PATIENCE,
            whole_patience=_WHOLE_PATIENCE,
        )
    except (AddressForbidden, ProxyUnsupported):  # only the OIDC client handles non-ASCII names and https:// proxies
        return ""
    except (OSError, NoAnswer) as error:
        return str(error) if isinstance(error, NoAnswer) else type(error).__name__
    return "" if response.status < HTTPStatus.INTERNAL_SERVER_ERROR else str(response.status)
