"""Lets the head of a province or cluster send an invitation again, and request the reset of a lost second factor.

Everybody who is not the head of the person's only unit gets 404, as for a person who does not exist.
Administrators confirm an address that a head supplied.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from flask import abort, flash, redirect, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, composition, reading
from saanphaen.web.core.forms.change_commands import submit_change
from saanphaen.web.core.inputs import Action, Parameter
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role, signed_in
from saanphaen.web.organization.accounts.command_texts import account_error_message, report_invitations
from saanphaen.web.organization.accounts.commands import AccountChangeRefused, ConfirmAddress, ResetSecondFactor
from saanphaen.web.organization.accounts.credentials import two_factor
from saanphaen.web.organization.accounts.invitation_commands import InvitePeople
from saanphaen.web.organization.accounts.invites.link_emails import invites_by_email
from saanphaen.web.organization.accounts.invites.requests import uninvited_or_unused, waiting_invitations
from saanphaen.web.organization.accounts.invites.views import InvitationStatus, invitations_of
from saanphaen.web.organization.accounts.reauthentication import requires_reauthentication
from saanphaen.web.organization.accounts.service import find_account_of_person
from saanphaen.web.organization.staffing.permissions import rules_for_current_user
from saanphaen.web.organization.staffing.views import blueprint
from saanphaen.workflows.organization.approvals.commands import ChangeCommand
from saanphaen.workflows.organization.models import Person
from saanphaen.workflows.organization.roles import ADMINISTRATOR


class ShownAddress(Action):
    """The address that the administrator saw."""

    email = Parameter(str, default="")


@dataclass(frozen=True, slots=True)
class AccountHelp:
    """The state of a person's account, as the head of their unit sees it."""

    needs_invitation: bool  # false for an account that is in use
    invitation: InvitationStatus | None  # the latest invitation
    may_invite: bool  # whether an invitation goes out without an administrator
    waits_for_administrator: bool
    has_second_factor: bool


def account_help(read: Reading, person_id: str) -> AccountHelp | None:
    """Return the state of an account, or None if it is closed or the user does not look after its owner."""
    rules = rules_for_current_user(read)
    if not rules.own_staff([person_id]):
        return None
    account = find_account_of_person(read.session, person_id, now=read.now)
    invitees = uninvited_or_unused(read, [person_id])
    if account is None and not invitees:
        return None
    can_be_emailed = any(invitee.can_be_emailed(allow_shared_address=False) for invitee in invitees)
    return AccountHelp(
        needs_invitation=bool(invitees),
        invitation=invitations_of(read.session, {person_id: account.id})[person_id] if account and invitees else None,
        may_invite=can_be_emailed
        and invites_by_email(composition().settings)
        and bool(rules.ordinary_staff([person_id])),
        waits_for_administrator=any(person_id in people for people in waiting_invitations(read.session).values()),
        has_second_factor=account is not None and two_factor.find(read.session, account.id) is not None,
    )


@blueprint.post("/people/<person_id>/invitation")
@signed_in
@describe_route(_l("Invite a staff member again"), expect.OWN_UNIT_HEADS)
def invite_again(person_id: str) -> Response:
    """Email a new invitation to somebody who has never signed in, or ask an administrator to invite them."""
    with reading() as read:
        _require_own_staff(read, person_id)
    return _submit(InvitePeople((person_id,)), person_id)


@blueprint.post("/people/<person_id>/second-factor/reset")
@signed_in
@describe_route(_l("Request a two-factor reset for a staff member"), expect.OWN_UNIT_HEADS)
def request_factor_reset(person_id: str) -> Response:
    """Ask a second person to approve the reset of a lost second factor."""
    with reading() as read:
        _require_own_staff(read, person_id)
        account = find_account_of_person(read.session, person_id, now=read.now) or abort(404)
    return _submit(ResetSecondFactor(account.id), person_id)


@blueprint.post("/people/<person_id>/address/checked")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Confirm that an email address is the person's own"), expect.RECORD_ADMINS)
@requires_reauthentication
def confirm_address(person_id: str) -> Response:
    """Record that the administrator has checked the address that the page showed."""
    with reading() as read:
        if read.session.get(Person, person_id) is None:
            abort(404)
    try:
        submit_change(ConfirmAddress(person_id, ShownAddress().email))
    except AccountChangeRefused as error:
        flash(account_error_message(error), "due")
    else:
        flash(_("Email address checked"), "done")
    return redirect(url_for("staffing.person", person_id=person_id), code=303)


def _require_own_staff(read: Reading, person_id: str) -> None:
    if not rules_for_current_user(read).own_staff([person_id]):
        abort(404)


@requires_reauthentication
def _submit(command: ChangeCommand[Any], person_id: str) -> Response:
    page = url_for("staffing.person", person_id=person_id)
    try:
        sent = submit_change(command, back=page)
    except AccountChangeRefused as error:
        flash(account_error_message(error), "due")
    else:
        # A head's reset always waits for a second person, so only an invitation gets here.
        assert isinstance(command, InvitePeople)
        report_invitations(command, sent)
    return redirect(page, code=303)
