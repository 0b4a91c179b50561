"""Invites people when they are appointed, and again when the head of their unit asks. It needs no Flask context.

A head's invitation goes only by email, to the address in the register. Whatever else is needed becomes a request that
an administrator finds in the inbox.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import ClassVar

from flask import has_request_context
from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.forms.change_commands import submit_change_in
from saanphaen.web.organization.accounts.account_log import AccountActionKind, log_account_action
from saanphaen.web.organization.accounts.address_changes import account_settings
from saanphaen.web.organization.accounts.commands import AccountChangeRefused, own_account
from saanphaen.web.organization.accounts.credentials.one_time_links import Purpose
from saanphaen.web.organization.accounts.invites.invitations import IssuedLink, invite
from saanphaen.web.organization.accounts.invites.invitees import Invitee
from saanphaen.web.organization.accounts.invites.link_emails import invites_by_email, queue_link_emails
from saanphaen.web.organization.accounts.invites.requests import (
    INVITE_PEOPLE,
    close_fulfilled_requests,
    uninvited_or_unused,
    waiting_invitations,
)
from saanphaen.web.organization.accounts.models import Account, OneTimeLink
from saanphaen.web.organization.accounts.owner_notifications import people_using_accounts
from saanphaen.workflows.notifications.staff_departures import notify_of_appointment
from saanphaen.workflows.organization.approvals import changes
from saanphaen.workflows.organization.approvals.change_queries import approver_of_running_change
from saanphaen.workflows.organization.approvals.commands import ChangeCommand
from saanphaen.workflows.organization.approvals.differences import ApprovalDifference, CodedValue, text
from saanphaen.workflows.organization.approvals.notices import approvers
from saanphaen.workflows.organization.authority import administers
from saanphaen.workflows.organization.models import Person, PositionAppointment
from saanphaen.workflows.organization.safeguards.last_administrator import appointed_administrators
from saanphaen.workflows.organization.safeguards.two_person_rule import enforce_two_person_rule
from saanphaen.workflows.organization.staffing.rules import StaffingRules


@dataclass(frozen=True, slots=True)
class SentInvitations:
    """The invitations that a command has issued."""

    email_count: int
    slips: Sequence[IssuedLink]

    @property
    def count(self) -> int:
        """The number of people who were invited in either way."""
        return self.email_count + len(self.slips)


@dataclass(frozen=True)
class InvitePeople(ChangeCommand[SentInvitations]):
    """Invite people of the requester's unit who have never used an account. The result is the slips to print.

    People who have signed in or left the unit by the time of the approval are skipped.
    """

    kind: ClassVar[str] = INVITE_PEOPLE
    covers: ClassVar[tuple[str, ...]] = ("account_access",)
    needs_rehearsal: ClassVar[bool] = False

    people: tuple[str, ...]

    @override
    def check(self, uow: UnitOfWork, /) -> None:
        rules = StaffingRules(uow)
        rules.require(bool(rules.own_staff(self.people)))
        # Setting a password updates the row, so an account cannot come into use between this check and the new link.
        uow.session.execute(select(Account.id).where(Account.person_id.in_(self.people)).with_for_update())
        if not self._invitees(uow):
            raise AccountChangeRefused(why="in_use")

    @override
    def validate(self, uow: UnitOfWork, /) -> None:
        rules = StaffingRules(uow)
        rules.require(rules.own_staff(self.people) == set(self.people))

    @override
    def actions(self, uow: UnitOfWork, /) -> Sequence[str]:
        invitees = self._invitees(uow)
        return () if len(_invitable_by_unit(uow, invitees)) == len(invitees) else self.covers

    @override
    def subjects(self, _session: Session, /) -> Collection[str]:
        return self.people

    @override
    def differences(self, uow: UnitOfWork, /) -> Sequence[ApprovalDifference]:
        emailed = {invitee.person_id for invitee in _emailable(uow.session, uninvited_or_unused(uow, self.people))}
        with_accounts = select(Account.person_id).where(Account.person_id.in_(self.people), Account.has_begun)
        emailed.update(uow.session.scalars(with_accounts))
        people = (
            select(Person.id, Person.email).where(Person.id.in_(self.people)).order_by(Person.name_order, Person.id)
        )
        return [
            ApprovalDifference(
                (CodedValue("person_with_positions", person),),
                (),
                (CodedValue("account_label", "by_email"), text(email))
                if email and person in emailed
                else (CodedValue("account_label", "by_slip"),),
            )
            for person, email in uow.session.execute(people)
        ]

    @override
    def apply(self, uow: UnitOfWork, /) -> SentInvitations:
        enforce_two_person_rule(uow.session, uow.actor, *self.actions(uow))
        invitees = self._invitees(uow)
        by_email = _emailable(uow.session, invitees)
        _email_invitations(uow, by_email)
        on_paper = [invitee for invitee in invitees if invitee not in by_email]
        log_account_action(
            uow, [invitee.person_id for invitee in on_paper], AccountActionKind.INVITED_BY_SLIP, by=uow.actor.id
        )
        return SentInvitations(len(by_email), _issue(uow, on_paper))

    def _invitees(self, uow: UnitOfWork) -> list[Invitee]:
        return uninvited_or_unused(uow, StaffingRules(uow).own_staff(self.people))


def welcome_appointed(uow: UnitOfWork, appointments: Sequence[PositionAppointment]) -> None:
    """Invite newly appointed people, and tell those who already use an account of their new position."""
    people = {appointment.person_id for appointment in appointments}
    users = people_using_accounts(uow.session, people)
    approver = approver_of_running_change(uow.session)
    for appointment in appointments:
        if appointment.person_id in users:
            notify_of_appointment(uow, appointment, approver=approver)
    _invite_appointed(uow, people - users)


def _invite_appointed(uow: UnitOfWork, people: Collection[str]) -> None:
    """Invite newly appointed people who cannot sign in and have no valid invitation.

    A head's command asks the administrators to invite those whom it may not or cannot email. New administrators are
    left out, because whoever invites them must first confirm their own identity.
    """
    is_open = OneTimeLink.used_at.is_(None) & OneTimeLink.replaced_at.is_(None) & (OneTimeLink.ends_at > uow.now)
    with_links = select(Account.person_id).join(OneTimeLink).where(Account.person_id.in_(people), is_open)
    invitees = uninvited_or_unused(uow, set(people).difference(uow.session.scalars(with_links)))
    by_email = _emailable(uow.session, invitees) if _has_administrator(uow) else _invitable_by_unit(uow, invitees)
    administrators = appointed_administrators(uow.session, uow.now)
    by_email = [invitee for invitee in by_email if invitee.person_id not in administrators]
    _email_invitations(uow, by_email)
    if administers(uow.actor.groups):
        return
    others = {invitee.person_id for invitee in invitees if invitee not in by_email}
    others = StaffingRules(uow).own_staff(others).difference(*waiting_invitations(uow.session).values())
    if others:
        submit = submit_change_in if has_request_context() else changes.submit
        submit(uow, InvitePeople(tuple(sorted(others))))


def _has_administrator(uow: UnitOfWork) -> bool:
    """Return whether an administrator has requested or approved the running command."""
    return administers(uow.actor.groups) or approver_of_running_change(uow.session) in approvers(uow.session, uow.now)


def _emailable(session: Session, invitees: Sequence[Invitee]) -> list[Invitee]:
    if not invites_by_email(account_settings(session)):
        return []
    return [invitee for invitee in invitees if invitee.can_be_emailed(allow_shared_address=False)]


def _invitable_by_unit(uow: UnitOfWork, invitees: Sequence[Invitee]) -> list[Invitee]:
    ordinary = StaffingRules(uow).ordinary_staff([invitee.person_id for invitee in invitees])
    return [invitee for invitee in _emailable(uow.session, invitees) if invitee.person_id in ordinary]


def _issue(uow: UnitOfWork, invitees: Sequence[Invitee]) -> list[IssuedLink]:
    if not invitees:
        return []
    return invite(uow.session, invitees, now=uow.now, settings=account_settings(uow.session), made_by=own_account(uow))


def _email_invitations(uow: UnitOfWork, invitees: Sequence[Invitee]) -> None:
    if not (links := _issue(uow, invitees)):
        return
    people = [link.person_id for link in links]
    kind = AccountActionKind.INVITED if _has_administrator(uow) else AccountActionKind.INVITED_BY_UNIT
    log_account_action(uow, people, kind, by=uow.actor.id)
    settings = account_settings(uow.session)
    queue_link_emails(uow.session, links, Purpose.INVITATION, now=uow.now, settings=settings, by=uow.actor.id)
    close_fulfilled_requests(uow, people)
