"""Whether a provider answers just now: looked at before people are sent there, and remembered for a moment."""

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
_PATIENCE, _WHOLE_PATIENCE = 3.0, 4.0  # seconds: somebody waits for it
_SEEN: Final = "saanphaen_providers_seen"


def trouble_with(provider: Provider) -> str:
    """Return why a provider cannot be used now, as a code for the log; empty where it answers."""
    seen: dict[str, tuple[dt.datetime, str]] = current_app.extensions.setdefault(_SEEN, {})
    now = composition().engine.clock.now()
    looked_at, trouble = seen.get(provider.issuer, (None, ""))
    if looked_at is None or not dt.timedelta() <= now - looked_at < REMEMBERED:
        trouble = _look(provider)
        seen[provider.issuer] = now, trouble
    return trouble


def _look(provider: Provider) -> str:
    from web.organization.accounts.authentication.openid_client import trusted_certificates

    host = (urlsplit(provider.issuer).hostname or "").rstrip(".")
    try:
        trusts = trusted_certificates()
        said = request(
            "GET", provider.document, allowed={host}, trusts=trusts, patience=_PATIENCE, whole_patience=_WHOLE_PATIENCE
        )
    except (AddressForbidden, ProxyUnsupported):  # only the OIDC client handles non-ASCII names and https:// proxies
        return ""
    except (OSError, NoAnswer) as error:
        return str(error) if isinstance(error, NoAnswer) else type(error).__name__
    return "" if said.status < HTTPStatus.INTERNAL_SERVER_ERROR else str(said.status)
