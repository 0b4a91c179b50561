"""Suspends and resumes the service tokens and password links of which nobody knows whether they were revoked."""

from __future__ import annotations

from sqlalchemy import ColumnElement, and_, func, select, update

from saanphaen.engine import UnitOfWork
from saanphaen.web.organization.accounts.models import OneTimeLink
from saanphaen.workflows.administration.service_accounts.models import ServiceAccount


def suspend_access(uow: UnitOfWork) -> None:
    """Suspend every token and link that would work."""
    uow.session.execute(update(ServiceAccount).where(_has_valid_token(uow)).values(suspended_at=uow.now))
    uow.session.execute(update(OneTimeLink).where(_is_open_link(uow)).values(suspended_at=uow.now))


def suspended_access(uow: UnitOfWork) -> tuple[list[str], int]:
    """Return the names of the service accounts and the number of the links that resuming would bring back."""
    accounts = select(ServiceAccount.name).where(_has_valid_token(uow), ServiceAccount.suspended_at.is_not(None))
    links = select(func.count()).where(_is_open_link(uow), OneTimeLink.suspended_at.is_not(None))
    return list(uow.session.scalars(accounts.order_by(ServiceAccount.name))), uow.session.scalars(links).one()


def resume_access(uow: UnitOfWork) -> tuple[list[str], int]:
    """End the suspension, and return what works again. Whatever was revoked in the meantime stays revoked."""
    resumed = suspended_access(uow)
    for model in (ServiceAccount, OneTimeLink):
        uow.session.execute(update(model).where(model.suspended_at.is_not(None)).values(suspended_at=None))
    return resumed


def _has_valid_token(uow: UnitOfWork) -> ColumnElement[bool]:
    return and_(
        ServiceAccount.token_hash.is_not(None), ServiceAccount.revoked_at.is_(None), ServiceAccount.expires_at > uow.now
    )


def _is_open_link(uow: UnitOfWork) -> ColumnElement[bool]:
    return and_(OneTimeLink.used_at.is_(None), OneTimeLink.replaced_at.is_(None), OneTimeLink.ends_at > uow.now)
