"""Decides whether a provider has really authenticated a user again after a request with `max_age=0`.

The OpenID Connect claim `auth_time` proves that. Providers that were set up before the claim became required are
exempt, which an `AuthTimeException` row records.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import Final

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from saanphaen.web.core.config.providers import Provider
from saanphaen.web.organization.accounts.credentials.sessions import CONFIRMED_FOR
from saanphaen.web.organization.accounts.models import AuthTimeException

REQUIRED_SINCE: Final = "20261231_0941"  # the schema revision
_LEEWAY: Final = dt.timedelta(minutes=1)


def is_fresh(session: Session, provider: Provider, proven_ago: dt.timedelta | None, *, asked_ago: dt.timedelta) -> bool:
    """Return whether the user authenticated after the request. Comparing durations needs no synchronised clocks.

    The comparison allows a minute of tolerance, and the sign-in must lie within `CONFIRMED_FOR`. An old `auth_time` is
    refused even from a provider that need not send one.
    """
    if proven_ago is None:
        return not is_required(session, provider)
    return -_LEEWAY <= proven_ago <= min(asked_ago + _LEEWAY, CONFIRMED_FOR)


def is_required(session: Session, provider: Provider) -> bool:
    """Return whether a provider must send `auth_time`. Its setting overrides the exception from an upgrade."""
    if provider.require_auth_time is not None:
        return provider.require_auth_time
    clients = session.scalars(select(AuthTimeException.client_id).filter_by(issuer=provider.issuer))
    return {None, provider.client_id}.isdisjoint(clients)


def record_exceptions(session: Session, providers: Sequence[Provider], *, all_are_older: bool) -> None:
    """Exempt the configured providers that were set up before `auth_time` became required.

    The schema migration knew only the issuers of linked accounts, so its rows without a client id are replaced here.
    """
    if not providers:
        return
    linked = delete(AuthTimeException).filter_by(client_id=None).returning(AuthTimeException.issuer)
    issuers = set(session.scalars(linked))
    older = (provider for provider in providers if all_are_older or provider.issuer in issuers)
    session.add_all(AuthTimeException(issuer=provider.issuer, client_id=provider.client_id) for provider in older)
    session.flush()
