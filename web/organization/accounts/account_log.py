"""Logs for auditors what is done to other people's accounts, in the browser or on the command line."""

from __future__ import annotations

import datetime as dt
import os
import pwd
from collections.abc import Collection
from contextlib import suppress
from enum import StrEnum
from typing import Final

from sqlalchemy import Select, select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, UnitOfWork
from saanphaen.web.organization.accounts.models import Account, AccountAction, OneTimeLink
from saanphaen.workflows.notifications.kinds import AccountChangeKind
from saanphaen.workflows.organization.approvals.change_queries import approver_of_running_change


class AccountActionKind(StrEnum):
    """The logged actions other than those in `AccountChangeKind`, of which the account's owner is also notified.

    A slip is a printed page with a one-time link.
    """

    MADE = "made"  # The account was created with a password that somebody else knows.
    ADMINISTRATOR = "administrator"  # The operator appointed an administrator without two-person approval.
    INVITED = "invited"  # The invitation was emailed.
    INVITED_BY_UNIT = "invited_by_unit"  # It was emailed without any administrator's request or approval.
    INVITED_BY_SLIP = "invited_by_slip"  # The person who printed the slip has seen the link.
    ADDRESS_CHECKED = "address_checked"  # An administrator said that the address is the person's own.
    SIGNED_OUT = "signed_out"
    LINK_SENT = "link_sent"  # A link was emailed to the address in the register.
    SLIP_USED = "slip_used"  # Attributed to the slip's issuers, because nobody knows who typed its code.
    INVITATION_USED = "invitation_used"  # Like SLIP_USED, for a slip with a first invitation.
    # The email address of an unused account changed, which redirects its invitation.
    READDRESSED = "readdressed"
    READDRESSED_USED = "readdressed_used"  # Attributed to the people who changed the address.


SLIP_USE_ACTIONS: Final[dict[str, AccountActionKind]] = {
    AccountChangeKind.SLIP: AccountActionKind.SLIP_USED,
    AccountActionKind.INVITED_BY_SLIP: AccountActionKind.INVITATION_USED,
}
FIRST_ACCESS_ACTIONS: Final = (
    AccountActionKind.INVITATION_USED,
    AccountActionKind.MADE,
    AccountActionKind.READDRESSED,
    AccountActionKind.READDRESSED_USED,
)
"""The actions that give access to an account that nobody has used yet."""
_EMAILED_INVITATIONS: Final = (AccountActionKind.INVITED, AccountActionKind.INVITED_BY_UNIT)
_ACCESS_ACTIONS: Final = (
    *FIRST_ACCESS_ACTIONS,
    AccountActionKind.SLIP_USED,
    AccountChangeKind.PASSWORD,
    AccountChangeKind.ADDRESS,
    AccountChangeKind.SECOND_STEP,
    AccountChangeKind.OFFICE_ACCOUNT,
)


def log_account_action(
    uow: UnitOfWork, persons: Collection[str], kind: AccountChangeKind | AccountActionKind, *, by: str, reason: str = ""
) -> None:
    """Log an action on these people's accounts, with who performed it and who approved it."""
    approver = approver_of_running_change(uow.session) or uow.actor.id
    operator = operator_name() if by == SYSTEM.id else ""
    uow.session.add_all(
        AccountAction(
            person_id=person_id, kind=kind, actor=by, approved_by=approver, operator=operator, reason=reason, at=uow.now
        )
        for person_id in sorted(set(persons))
    )


def log_link_use(uow: UnitOfWork, account: Account, link_id: int) -> None:
    """Log the use of a link that was printed on a slip or sent to a changed address.

    The link's own row is eventually purged, so it cannot serve as the record.
    """
    issuing_action = _issuing_action(uow.session, account, link_id)
    if issuing_action is not None and issuing_action.kind in SLIP_USE_ACTIONS:
        _log_follow_up(uow, issuing_action, SLIP_USE_ACTIONS[issuing_action.kind])
        return
    previous_access = uow.session.scalar(
        _latest_action(account).where(
            AccountAction.kind.in_([*FIRST_ACCESS_ACTIONS, AccountActionKind.SLIP_USED, AccountChangeKind.ADDRESS])
        )
    )
    if previous_access is not None and previous_access.kind == AccountActionKind.READDRESSED:
        _log_follow_up(uow, previous_access, AccountActionKind.READDRESSED_USED)


def is_slip(session: Session, account: Account, link_id: int) -> bool:
    """Return whether administrators or the operator printed a link for an account in use, and did not email it."""
    issuing_action = _issuing_action(session, account, link_id)
    return issuing_action is not None and issuing_action.kind == AccountChangeKind.SLIP


def _issuing_action(session: Session, account: Account, link_id: int) -> AccountAction | None:
    issued_at = select(OneTimeLink.created_at).where(OneTimeLink.id == link_id).scalar_subquery()
    issues_link = AccountAction.kind.in_([*SLIP_USE_ACTIONS, *_EMAILED_INVITATIONS, AccountActionKind.LINK_SENT])
    return session.scalar(_latest_action(account).where(AccountAction.at == issued_at, issues_link))


def _latest_action(account: Account) -> Select[AccountAction]:
    return select(AccountAction).filter_by(person_id=account.person_id).order_by(AccountAction.id.desc()).limit(1)


def _log_follow_up(uow: UnitOfWork, earlier: AccountAction, kind: AccountActionKind) -> None:
    """Log an action under the names of the people who performed and approved an earlier one."""
    attribution = {"actor": earlier.actor, "approved_by": earlier.approved_by, "operator": earlier.operator}
    uow.session.add(AccountAction(person_id=earlier.person_id, kind=kind, reason="", at=uow.now, **attribution))


def access_by_others_query() -> Select[str, str, str, str, dt.datetime]:
    """Return a query for the actions that could have given somebody other than its owner access to an account."""
    actions = select(
        AccountAction.person_id, AccountAction.kind, AccountAction.actor, AccountAction.approved_by, AccountAction.at
    )
    by_another = (AccountAction.actor != AccountAction.person_id) | (
        AccountAction.approved_by != AccountAction.person_id
    )
    return actions.where(AccountAction.kind.in_(_ACCESS_ACTIONS), by_another)


def admissions_query() -> Select[str, str, bool]:
    """Return a query for who let whom into an account, and whether that was a unit's own invitation."""
    is_unit_invitation = AccountAction.kind == AccountActionKind.INVITED_BY_UNIT
    return select(AccountAction.person_id, AccountAction.actor, is_unit_invitation).where(
        AccountAction.kind.in_([*_ACCESS_ACTIONS, *_EMAILED_INVITATIONS, *SLIP_USE_ACTIONS])
    )


def operator_name() -> str:
    """Return the user who logged in to the server, even under sudo, or else the account that runs the command."""
    with suppress(OSError):
        return os.getlogin()
    with suppress(KeyError):
        return pwd.getpwuid(os.getuid()).pw_name
    return f"uid {os.getuid()}"
