"""Notifies the owner of an account that is in use whenever somebody else changes access to it."""

from __future__ import annotations

import uuid
from collections.abc import Collection

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, UnitOfWork
from saanphaen.web.organization.accounts import service
from saanphaen.web.organization.accounts.account_log import AccountActionKind, log_account_action
from saanphaen.web.organization.accounts.models import Account
from saanphaen.web.organization.accounts.unattended_tasks import notify_of_unattended_tasks
from saanphaen.workflows.notifications.kinds import AccountChangeKind, MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from saanphaen.workflows.organization.approvals.change_queries import approver_of_running_change
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule


def people_using_accounts(session: Session, persons: Collection[str]) -> set[str]:
    """Return the given people who have started to use an account, even if it is currently closed."""
    return set(session.scalars(select(Account.person_id).where(Account.person_id.in_(persons), Account.has_begun)))


def log_and_notify_owners(
    uow: UnitOfWork, persons: Collection[str], kind: AccountChangeKind, *, by: str, reason: str = ""
) -> None:
    """Log an action on these people's accounts, and notify the owners immediately."""
    log_account_action(uow, persons, kind, by=by, reason=reason)
    actor_id, approver = (
        "" if person_id == SYSTEM.id else person_id
        for person_id in (by, approver_of_running_change(uow.session) or uow.actor.id)
    )
    facts = {"what": str(kind), "by": actor_id, "approved_by": approver, "as": "concerned", "reason": reason}
    # `WAY_IN` is the kind of message about changed access to an account.
    notices = [
        Notice(person_id=person_id, kind=MessageKind.WAY_IN, key=f"way-in:{uuid.uuid4().hex}", facts=facts, urgent=True)
        for person_id in sorted(set(persons) - {by})
    ]
    notify(uow.session, notices, now=uow.now)


def report_account_action(uow: UnitOfWork, account: Account, kind: AccountChangeKind, *, by: str, reason: str) -> None:
    """Log an action on an account, and notify its owner if the account is in use."""
    if account.has_begun:
        log_and_notify_owners(uow, [account.person_id], kind, by=by, reason=reason)
    else:
        log_account_action(uow, [account.person_id], kind, by=by, reason=reason)


def report_email_changes(uow: UnitOfWork, persons: Collection[str], *, by: str) -> None:
    """Log who changed these people's email addresses, even if they have no account, and notify account owners."""
    owners = people_using_accounts(uow.session, persons)
    log_and_notify_owners(uow, owners, AccountChangeKind.ADDRESS, by=by)
    log_account_action(uow, set(persons) - owners, AccountActionKind.READDRESSED, by=by)


def set_closed(uow: UnitOfWork, account: Account, *, closed: bool, by: str, reason: str, demo: bool = False) -> bool:
    """Close an account and end its sessions, or reopen it. Return false if it is already in that state."""
    enforce_two_person_rule(uow.session, uow.actor, "dismiss" if closed else "account_access")
    uow.session.refresh(account, ["disabled_at"], with_for_update=True)
    if closed == (account.disabled_at is not None):
        return False
    report_account_action(
        uow, account, AccountChangeKind.CLOSED if closed else AccountChangeKind.OPENED, by=by, reason=reason
    )
    if closed:
        service.disable_account(uow.session, account, now=uow.now)
        notify_of_unattended_tasks(uow, account.person_id, demo=demo)
    else:
        service.enable_account(uow.session, account)
    return True
