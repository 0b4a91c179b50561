"""The headings and messages of the account commands, for the account page and the approval pages."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final

from flask import flash
from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.people import with_positions
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.forms.change_commands import register_change_command, register_value_kind
from saanphaen.web.organization.accounts.commands import (
    AccountChangeRefused,
    AccountCommand,
    ConfirmAddress,
    IssueSignInSlip,
    ResetSecondFactor,
    SetAccountClosed,
    UnlinkIdentity,
)
from saanphaen.web.organization.accounts.invitation_commands import InvitePeople, SentInvitations
from saanphaen.web.organization.accounts.invites.invitations import IssuedLink
from saanphaen.web.organization.accounts.invites.views import slips_page
from saanphaen.web.organization.accounts.security_log import log_security_event
from saanphaen.web.organization.accounts.service import get_account
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.organization.errors import AdministratorNeeded

_LABELS: Final[Mapping[str, LazyString]] = {
    "account": _l("Account"),
    "open": _l("Can sign in"),
    "closed": _l("Cannot sign in"),
    "second_factor": _l("Two-factor authentication"),
    "identity": _l("Work account"),
    "set_up": _l("Enabled"),
    "removed": _l("Removed from the account"),
    "removed_by_slip": _l("Turned off when the slip is used"),
    "sessions": _l("Sessions on all devices"),
    "earlier_links": _l("Earlier links of the same kind"),
    "valid": _l("Still valid"),
    "revoked": _l("No longer valid"),
    "address_checked": _l("Email address checked"),
    "by_email": _l("Invitation by email"),
    "by_slip": _l("Invitation on a slip, which you print and have delivered in person"),
    "slip": _l("Sign-in slip"),
    "slip_effect": _l("Whoever has the slip can sign in as this person. It is shown once, to whoever approves."),
}


def account_error_message(error: DomainError) -> str:
    """Return why an account command was refused, or an empty string for the usual message."""
    if isinstance(error, AdministratorNeeded):
        return user_message(error)
    messages = {
        "own": _("This is your own account: another administrator can close it."),
        "reason": _("Write the reason, in at most %(num)s characters.", num=MAX_REASON_LENGTH),
        "no_factor": _("This account has no two-factor authentication."),
        "in_use": _("No invitation is needed: the account is already in use, or it is closed."),
        "address": _("Someone else has already acted on this. Check the current status."),
        "not_linked": _("It has already been unlinked."),
        "closed": _("The account is closed. Open it before you create a sign-in slip."),
    }
    return str(messages.get(str(error.facts["why"]), "")) if isinstance(error, AccountChangeRefused) else ""


def report_account_change(command: AccountCommand[Any], result: object) -> str | None:
    """Log an applied command and confirm it to the user. For a sign-in slip, return the page that shows it."""
    account = command.account
    by = current_user.account_id
    if isinstance(result, IssuedLink):
        log_security_event("link_given", account=account, by=by, way="paper")
        return slips_page([result])
    match command:
        case SetAccountClosed() if not result:
            flash(_("Nothing has changed, because this was already done."), "due")
        case SetAccountClosed(closed=True):
            log_security_event("account_closed", account=account, by=by)
            flash(_("The account is closed, and all devices are signed out."), "done")
        case SetAccountClosed():
            log_security_event("account_opened", account=account, by=by)
            flash(_("The account is open."), "done")
        case ResetSecondFactor():
            log_security_event("second_factor_reset", account=account, by=by)
            flash(_("Two-factor authentication is reset, and all devices are signed out."), "done")
        case UnlinkIdentity():
            log_security_event("identity_removed", account=account, by=by)
            flash(_("The work account is unlinked, and all devices are signed out."), "done")
    return None


def report_invitations(command: InvitePeople, sent: SentInvitations) -> str | None:
    """Confirm invitations to the user. If some are on paper, return the page that shows their slips."""
    log_security_event("invited_on_request", by=current_user.account_id, count=sent.count)
    if sent.email_count:
        flash(ngettext("Sending %(num)d invitation.", "Sending %(num)d invitations.", sent.email_count), "done")
    if skipped_count := len(command.people) - sent.count:
        flash(_("People skipped, because they no longer need an invitation: %(count)s.", count=skipped_count), "due")
    return slips_page(sent.slips) if sent.slips else None


def _invitation_title(read: Reading, command: InvitePeople) -> str:
    first = with_positions(read, command.people[0])
    if len(command.people) == 1:
        return str(_("Invite %(name)s", name=first))
    return str(_("Invite %(count)s people, including %(name)s", count=len(command.people), name=first))


def _title(read: Reading, command: AccountCommand[Any]) -> str:
    account = get_account(read.session, command.account)
    name = with_positions(read, account.person_id) if account else "–"
    match command:
        case SetAccountClosed(closed=True):
            return str(_("Close the account of %(name)s", name=name))
        case SetAccountClosed():
            return str(_("Open the account of %(name)s", name=name))
        case ResetSecondFactor():
            return str(_("Reset two-factor authentication for %(name)s", name=name))
        case UnlinkIdentity():
            return str(_("Unlink the work account of %(name)s", name=name))
    return str(_("Create a sign-in slip for %(name)s", name=name))


def _register_presentation(*commands: type[AccountCommand[Any]]) -> None:
    for command in commands:
        register_change_command(
            command, title=_title, done=report_account_change, refusal=account_error_message, needs_proof=True
        )


register_value_kind("account_label", lambda _read, code: _LABELS[code])
_register_presentation(SetAccountClosed, ResetSecondFactor, UnlinkIdentity, IssueSignInSlip)
register_change_command(
    ConfirmAddress,
    title=lambda read, command: f"{_LABELS['address_checked']}: {with_positions(read, command.person)}",
    refusal=account_error_message,
    needs_proof=True,
    action=_LABELS["address_checked"],
)
register_change_command(
    InvitePeople,
    title=_invitation_title,
    done=report_invitations,
    refusal=account_error_message,
    needs_proof=True,
    action=_l("Invite people"),
)
