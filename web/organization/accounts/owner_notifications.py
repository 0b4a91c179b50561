"""Notifies the owner of an account that is in use whenever somebody else changes access to it."""

from __future__ import annotations

import uuid
from collections.abc import Collection

from sqlalchemy import select
from sqlalchemy.orm import Session

from engine import SYSTEM, UnitOfWork
from web.organization.accounts import service
from web.organization.accounts.account_log import Deed, keep_acts
from web.organization.accounts.models import Account
from web.organization.accounts.unattended_tasks import tell_of_left_tasks
from workflows.notifications.kinds import MessageKind, WayIn
from workflows.notifications.messages import Notice, notify
from workflows.organization.approvals.change_queries import approver_of
from workflows.organization.safeguards.two_person_rule import guard


def owners_among(session: Session, persons: Collection[str]) -> set[str]:
    """Return the given people who have started to use an account, even if it is currently closed."""
    return set(session.scalars(select(Account.person_id).where(Account.person_id.in_(persons), Account.has_begun)))


def tell_owners(uow: UnitOfWork, persons: Collection[str], what: WayIn, *, by: str, reason: str = "") -> None:
    """Log an action on these people's accounts, and notify the owners immediately."""
    keep_acts(uow, persons, what, by=by, reason=reason)
    actor_id, approver = (
        "" if person_id == SYSTEM.id else person_id for person_id in (by, approver_of(uow.session) or uow.actor.id)
    )
    facts = {"what": str(what), "by": actor_id, "approved_by": approver, "as": "concerned", "reason": reason}
    notices = [
        Notice(person_id=person_id, kind=MessageKind.WAY_IN, key=f"way-in:{uuid.uuid4().hex}", facts=facts, urgent=True)
        for person_id in sorted(set(persons) - {by})
    ]
    notify(uow.session, notices, now=uow.now)


def note_act(uow: UnitOfWork, account: Account, what: WayIn, *, by: str, reason: str) -> None:
    """Log an action on an account, and notify its owner if the account is in use."""
    if account.has_begun:
        tell_owners(uow, [account.person_id], what, by=by, reason=reason)
    else:
        keep_acts(uow, [account.person_id], what, by=by, reason=reason)


def note_addresses(uow: UnitOfWork, persons: Collection[str], *, by: str) -> None:
    """Log who changed these people's email addresses, even if they have no account, and notify account owners."""
    owners = owners_among(uow.session, persons)
    tell_owners(uow, owners, WayIn.ADDRESS, by=by)
    keep_acts(uow, set(persons) - owners, Deed.READDRESSED, by=by)


def set_closed(uow: UnitOfWork, account: Account, *, closed: bool, by: str, reason: str, demo: bool = False) -> None:
    """Close an account and end its sessions, or reopen it. Nothing is logged if it is already in that state."""
    guard(uow.session, uow.actor, "dismiss" if closed else "account_access")
    uow.session.refresh(account, ["disabled_at"], with_for_update=True)
    if closed == (account.disabled_at is not None):
        return
    note_act(uow, account, WayIn.CLOSED if closed else WayIn.OPENED, by=by, reason=reason)
    if closed:
        service.disable_account(uow.session, account, now=uow.now)
        tell_of_left_tasks(uow, account.person_id, demo=demo)
    else:
        service.enable_account(account)
