"""Lists service accounts and determines their state."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.administration.service_accounts.models import ServiceAccount
from saanphaen.workflows.core.calendar import day_of

# precedes the server operator's login name in `created_by` and `revoked_by`
OPERATOR_PREFIX: Final = "operator:"
EXPIRY_NOTICE: Final = dt.timedelta(days=30)


def list_accounts(session: Session, *, limit: int, before: int | None = None) -> Sequence[ServiceAccount]:
    """Return a page of accounts, newest first."""
    newest = select(ServiceAccount).order_by(ServiceAccount.id.desc()).limit(limit)
    return session.scalars(newest.where(ServiceAccount.id < before) if before else newest).all()


def find_active_account(session: Session, name: str, at: dt.datetime) -> ServiceAccount | None:
    """Return the account of this name that is neither revoked nor expired."""
    query = select(ServiceAccount).filter_by(name=name, revoked_at=None)
    return session.scalar(query.where(ServiceAccount.expires_at > at))


def service_account_state(account: ServiceAccount, at: dt.datetime) -> str:
    """Return `revoked`, `expired`, `suspended`, `no_token` or `active`."""
    if account.revoked_at:
        return "revoked"
    if account.expires_at <= at:
        return "expired"
    if account.suspended_at:
        return "suspended"
    return "active" if account.token_hash else "no_token"


def expires_soon(account: ServiceAccount, at: dt.datetime) -> bool:
    """Return whether an account has not ended yet, but expires within `EXPIRY_NOTICE`."""
    return account.revoked_at is None and at < account.expires_at <= at + EXPIRY_NOTICE


def last_valid_day(account: ServiceAccount) -> dt.date:
    """Return the last day on which an account works."""
    return day_of(account.expires_at - dt.timedelta(seconds=1))
