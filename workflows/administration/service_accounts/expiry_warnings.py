"""Warns the administrators once before a service account expires, so that they can replace it in time."""

from __future__ import annotations

import datetime as dt
from typing import Final

from sqlalchemy import func, select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import Prepared, UnitOfWork
from saanphaen.workflows.administration.service_accounts.models import ServiceAccount
from saanphaen.workflows.administration.service_accounts.queries import EXPIRY_NOTICE, expires_soon, last_valid_day
from saanphaen.workflows.core.jobs.scheduled import ScheduledJob
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.approvals.notices import approvers
from saanphaen.workflows.organization.roles import ADMIN

_BATCH_SIZE: Final = 50
_AWAITS_WARNING: Final = (ServiceAccount.warned_at.is_(None), ServiceAccount.revoked_at.is_(None))


class ServiceAccountWarnings(ScheduledJob):
    """A scheduled job that is due `EXPIRY_NOTICE` before the next service account expires."""

    next_due = Prepared(select(func.min(ServiceAccount.expires_at).label("due")).where(*_AWAITS_WARNING))

    @override
    def earliest(self, session: Session) -> dt.datetime | None:
        expires_at = super().earliest(session)
        return expires_at - EXPIRY_NOTICE if expires_at else None

    def run(self, uow: UnitOfWork) -> int:
        """Warn about a batch of accounts, and return their number. Nobody is told of one that has already expired."""
        due = select(ServiceAccount).where(*_AWAITS_WARNING, ServiceAccount.expires_at <= uow.now + EXPIRY_NOTICE)
        batch = due.order_by(ServiceAccount.expires_at).limit(_BATCH_SIZE).with_for_update(skip_locked=True)
        accounts = uow.session.scalars(batch).all()
        for account in accounts:
            account.warned_at = uow.now
            if expires_soon(account, uow.now):
                _warn_administrators(uow, account)
        return len(accounts)


def _warn_administrators(uow: UnitOfWork, account: ServiceAccount) -> None:
    facts = {
        "service_account": account.name,
        "last_day": last_valid_day(account).isoformat(),
        "as": "concerned",
        "group": ADMIN,
    }
    notices = [
        Notice(person_id=person, kind=MessageKind.STUCK, key=f"service_expiry:{account.id}", facts=facts)
        for person in sorted(approvers(uow.session, uow.now))
    ]
    notify(uow.session, notices, now=uow.now)
