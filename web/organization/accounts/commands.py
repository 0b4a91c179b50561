"""Commands by which administrators close an account or grant access to it. They need no Flask context.

`covers` and `actions` name the actions that may need two-person approval, and `differences` is the before-and-after
table that the approver sees. A sign-in slip is a printed one-time link.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass
from typing import ClassVar, TypeVar

from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.organization.accounts import identities, owner_notifications, service
from saanphaen.web.organization.accounts.account_log import AccountActionKind, log_account_action
from saanphaen.web.organization.accounts.address_changes import account_settings
from saanphaen.web.organization.accounts.credentials import two_factor
from saanphaen.web.organization.accounts.invites.invitations import IssuedLink, issue_links
from saanphaen.web.organization.accounts.models import Account
from saanphaen.web.organization.accounts.waiting_requests import RESET_SECOND_FACTOR, SET_ACCOUNT_CLOSED
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.notifications.kinds import AccountChangeKind
from saanphaen.workflows.organization.approvals.commands import ChangeCommand
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, CodedValue, text
from saanphaen.workflows.organization.approvals.unit_staff import StaffConcern
from saanphaen.workflows.organization.positions.appointments import get_person
from saanphaen.workflows.organization.positions.capacities import capacities_of_any
from saanphaen.workflows.organization.safeguards.last_administrator import is_appointed_administrator
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule
from saanphaen.workflows.organization.staffing.rules import StaffingRules

Result = TypeVar("Result")


class AccountChangeRefused(DomainError):
    """Expected a change that applies to the account as it is now. The fact `why` names what does not."""

    code = "account_change_refused"
    user_message = N_("This change does not apply to the account any more. Open its page again.")


def closing_actions(read: UnitOfWork, account: Account, *, closes: bool) -> Sequence[str]:
    """Return the actions of the two-person rule that closing or reopening an account counts as.

    Closing counts if it locks somebody out of a position. Reopening counts if the account has been used.
    """
    if closes == (account.disabled_at is not None):
        return ()
    if not closes:
        return ("account_access",) if account.has_begun else ()
    capacities = capacities_of_any(read.session, [account.person_id], read.now)
    return ("dismiss",) if capacities or is_appointed_administrator(read.session, account.person_id, read.now) else ()


@dataclass(frozen=True)
class AccountCommand(ChangeCommand[Result]):
    """Changes one account. Only administrators may submit it, unless a subclass says otherwise."""

    covers: ClassVar[tuple[str, ...]] = ("account_access",)

    account: int

    def row(self, session: Session) -> Account:
        """Return the account, or raise `AccountChangeRefused`."""
        account = service.get_account(session, self.account)
        if account is None:
            raise AccountChangeRefused(why="unknown")
        return account


@dataclass(frozen=True)
class SetAccountClosed(AccountCommand[bool]):
    """Close an account and end its sessions, or open it again. Nobody closes their own.

    The result is false if the account was in that state already.
    """

    kind: ClassVar[str] = SET_ACCOUNT_CLOSED
    covers: ClassVar[tuple[str, ...]] = ("dismiss", "account_access")

    closed: bool
    reason: str

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        super().check(uow)
        if self.closed and self.row(uow.session).person_id == uow.actor.id:
            raise AccountChangeRefused(why="own")
        if not 0 < len(self.reason.strip()) <= MAX_REASON_LENGTH:
            raise AccountChangeRefused(why="reason")

    @override
    def actions(self, uow: UnitOfWork, /) -> Sequence[str]:
        return closing_actions(uow, self.row(uow.session), closes=self.closed)

    @override
    def differences(self, uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        before = "open" if self.row(uow.session).disabled_at is None else "closed"
        return (
            [_difference("account", before, "closed"), _signed_out()]
            if self.closed
            else [_difference("account", before, "open")]
        )

    @override
    def apply(self, uow: UnitOfWork, /) -> bool:
        demo = account_settings(uow.session).demo
        return owner_notifications.set_closed(
            uow, self.row(uow.session), closed=self.closed, by=uow.actor.id, reason=self.reason, demo=demo
        )


@dataclass(frozen=True)
class ResetSecondFactor(AccountCommand[None]):
    """Remove the second factor of an account, and end its sessions. The head of the owner's unit may request it too."""

    kind: ClassVar[str] = RESET_SECOND_FACTOR
    restores_sign_in: ClassVar[bool] = True

    @override
    def locked_out(self, session: Session, /) -> Mapping[str, str]:
        account = service.get_account(session, self.account)
        is_locked_out = two_factor.find(session, self.account) is not None
        return {account.person_id: account.login} if account and is_locked_out else {}

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        if not StaffingRules(uow).own_staff(self.subjects(uow.session)):
            super().check(uow)
        if two_factor.find(uow.session, self.account) is None:
            raise AccountChangeRefused(why="no_factor")

    @override
    def subjects(self, session: Session, /) -> Collection[str]:
        account = service.get_account(session, self.account)
        return [account.person_id] if account else []

    @override
    def staff_concern(self, session: Session, /) -> StaffConcern:
        return StaffConcern(self.subjects(session))

    @override
    def differences(self, _uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        return [_difference("second_factor", "set_up", "removed"), _signed_out()]

    @override
    def apply(self, uow: UnitOfWork, /) -> None:
        enforce_two_person_rule(uow.session, uow.actor, *self.actions(uow))
        account = self.row(uow.session)
        service.reset_second_factor(uow.session, account, now=uow.now)
        owner_notifications.log_and_notify_owners(
            uow, [account.person_id], AccountChangeKind.SECOND_STEP, by=uow.actor.id
        )


@dataclass(frozen=True)
class UnlinkIdentity(AccountCommand[None]):
    """Unlink the account of a sign-in provider, and end all sessions."""

    kind: ClassVar[str] = "unlink_identity"

    identity: int

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        super().check(uow)
        if all(identity.id != self.identity for identity in identities.linked_identities(uow.session, self.account)):
            raise AccountChangeRefused(why="not_linked")

    @override
    def differences(self, uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        (linked,) = (
            identity
            for identity in identities.linked_identities(uow.session, self.account)
            if identity.id == self.identity
        )
        return [ApprovalDifference(_label("identity"), (text(linked.issuer),), _label("removed")), _signed_out()]

    @override
    def apply(self, uow: UnitOfWork, /) -> None:
        enforce_two_person_rule(uow.session, uow.actor, *self.actions(uow))
        identities.unlink_identity(uow.session, self.account, self.identity, now=uow.now)
        owner_notifications.log_and_notify_owners(
            uow, [self.row(uow.session).person_id], AccountChangeKind.OFFICE_ACCOUNT, by=uow.actor.id
        )


@dataclass(frozen=True)
class IssueSignInSlip(AccountCommand[IssuedLink]):
    """Create a sign-in link for printing. It needs approval if the account is in use."""

    kind: ClassVar[str] = "issue_sign_in_slip"

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        super().check(uow)
        if not self.row(uow.session).is_open(uow.now):
            raise AccountChangeRefused(why="closed")

    @override
    def actions(self, uow: UnitOfWork, /) -> Sequence[str]:
        return self.covers if self.row(uow.session).has_begun else ()

    @override
    def differences(self, _uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        return [
            ApprovalDifference(_label("slip"), (), _label("slip_effect")),
            ApprovalDifference(_label("second_factor"), (), _label("removed_by_slip")),
            _difference("earlier_links", "valid", "revoked"),
        ]

    @override
    def apply(self, uow: UnitOfWork, /) -> IssuedLink:
        enforce_two_person_rule(uow.session, uow.actor, *self.actions(uow))
        account = self.row(uow.session)
        settings = account_settings(uow.session)
        purpose = identities.purpose_of_link(account, settings)
        (issued_link,) = issue_links(
            uow.session, [account], purpose, now=uow.now, settings=settings, made_by=own_account(uow)
        )
        if account.has_begun:
            owner_notifications.log_and_notify_owners(uow, [account.person_id], AccountChangeKind.SLIP, by=uow.actor.id)
        else:
            log_account_action(uow, [account.person_id], AccountActionKind.INVITED_BY_SLIP, by=uow.actor.id)
        return issued_link


@dataclass(frozen=True)
class ConfirmAddress(ChangeCommand[None]):
    """Record an administrator's word that an address which a head supplied is the person's own.

    It needs approval if the administrator supplied the address, or is that person.
    """

    kind: ClassVar[str] = "confirm_address"
    covers: ClassVar[tuple[str, ...]] = ("account_access",)

    person: str
    email: str  # the address that the administrator saw

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        super().check(uow)
        person = get_person(uow.session, self.person)
        if person.email != self.email or not person.email_supplied_by:
            raise AccountChangeRefused(why="address")

    @override
    def actions(self, uow: UnitOfWork, /) -> Sequence[str]:
        is_concerned = uow.actor.id in {self.person, get_person(uow.session, self.person).email_supplied_by}
        return self.covers if is_concerned else ()

    @override
    def subjects(self, _session: Session, /) -> Collection[str]:
        return (self.person,)

    @override
    def differences(self, _uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        item = (CodedValue("person_with_positions", self.person), text(self.email))
        return [ApprovalDifference(item, (), _label("address_checked"))]

    @override
    def apply(self, uow: UnitOfWork, /) -> None:
        enforce_two_person_rule(uow.session, uow.actor, *self.actions(uow))
        get_person(uow.session, self.person).email_supplied_by = ""
        log_account_action(uow, [self.person], AccountActionKind.ADDRESS_CHECKED, by=uow.actor.id)


def own_account(uow: UnitOfWork) -> int | None:
    """Return the id of the actor's account, if they have one."""
    account = service.any_account(uow.session, person_id=uow.actor.id)
    return account.id if account else None


def _label(code: str) -> tuple[CodedValue]:
    return (CodedValue("account_label", code),)


def _difference(subject: str, before: str, after: str) -> ApprovalDifference:
    return ApprovalDifference(_label(subject), _label(before), _label(after))


def _signed_out() -> ApprovalDifference:
    return _difference("sessions", "valid", "revoked")
