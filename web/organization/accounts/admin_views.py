"""The pages on which administrators manage accounts.

Administrators end sessions, reset two-factor authentication and lift lockouts. They give people one-time links for
setting a password, by email or on a printed "slip", and see what became of each email. A work account is an account at
a single sign-on provider. Flash messages use the style "done" for success and "due" for a warning.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, Final

from flask import Blueprint, abort, flash, redirect, render_template, url_for
from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from sqlalchemy import select
from sqlalchemy.orm import Session
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, composition, directory, reading, transact
from saanphaen.web.core.forms.change_commands import submit_change
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.inputs import Action, Code, Parameter, Query, SearchText
from saanphaen.web.core.pagination import cursor_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.record_forms import Form, LongText
from saanphaen.web.core.text.notifications import DELIVERY_STATES, MESSAGE_KINDS, describe_delivery_failure
from saanphaen.web.organization.accounts import identities, service
from saanphaen.web.organization.accounts.account_log import AccountActionKind, log_account_action
from saanphaen.web.organization.accounts.command_texts import account_error_message, report_account_change
from saanphaen.web.organization.accounts.commands import (
    AccountChangeRefused,
    AccountCommand,
    IssueSignInSlip,
    ResetSecondFactor,
    SetAccountClosed,
    UnlinkIdentity,
    closing_actions,
)
from saanphaen.web.organization.accounts.credentials import lockout, sessions, two_factor
from saanphaen.web.organization.accounts.credentials.permissions_stamp import needs_second_factor
from saanphaen.web.organization.accounts.credentials.sessions import EndReason
from saanphaen.web.organization.accounts.invites.invitations import IssuedLink, issue_links
from saanphaen.web.organization.accounts.invites.invitees import Invitee, find_invitees
from saanphaen.web.organization.accounts.invites.link_emails import has_mail, queue_link_emails
from saanphaen.web.organization.accounts.invites.views import MAX_CODE_LENGTH, confirm_local_links
from saanphaen.web.organization.accounts.models import Account
from saanphaen.web.organization.accounts.my_account.sessions import (
    END_REASON_LABELS,
    MAX_LISTED_ENDED_SESSIONS,
    SessionChoice,
)
from saanphaen.web.organization.accounts.reauthentication import requires_reauthentication
from saanphaen.web.organization.accounts.security_log import log_security_event
from saanphaen.web.organization.accounts.sign_in_names import address_of_person, sign_in_names_of
from saanphaen.workflows.core.database.ids import MAX_ID, is_valid_id
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.notifications.channels import Channel
from saanphaen.workflows.notifications.delivery.log import notification_facts_by_id
from saanphaen.workflows.notifications.kinds import ACCOUNT_MESSAGE_KINDS, MessageKind
from saanphaen.workflows.notifications.models import Delivery
from saanphaen.workflows.notifications.states import DeliveryState
from saanphaen.workflows.organization.errors import AdministratorNeeded
from saanphaen.workflows.organization.people_search import Among, Others
from saanphaen.workflows.organization.positions.capacities import capacities_of_any
from saanphaen.workflows.organization.positions.dates import last_day
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.organization.safeguards.last_administrator import is_appointed_administrator
from saanphaen.workflows.organization.search_index import MAX_QUERY_LENGTH

MAX_EMAILS_SHOWN: Final = 5
_ADVICE_BY_DELIVERY_STATE: Final[dict[DeliveryState, LazyString]] = {
    DeliveryState.WAITING: _l(
        "It will be sent within a few minutes. If not, check the “Health” page: the worker may have stopped."
    ),
    DeliveryState.SENT: _l(
        "The mail server accepted it. If the person cannot find it, check the address and ask them to look in their "
        "spam folder. Then send a new link or print a slip."
    ),
    DeliveryState.DEAD: _l("Correct the address on the person's page, then send a new link, or print a slip."),
    DeliveryState.DROPPED: _l("Send a new link, or print a slip."),
}

PAGE_SIZE: Final = 50
UNUSED_DAYS: Final = (30, 90, 180, 365)
"""The periods without a sign-in by which the account list can be filtered."""
blueprint = Blueprint("users", __name__, url_prefix="/users")
set_access_heading(blueprint, "administration")


class AccountQuery(Query):
    """The search, the filter and the cursor of the account list, or the person whose account to open."""

    text = SearchText(limit=MAX_QUERY_LENGTH, name="q")
    unused = Parameter(int, default=0)
    after = Parameter(service.clean_login, default="")
    person = Code(limit=MAX_CODE_LENGTH)


class AccountAction(Action):
    """The values that the buttons of the account pages send."""

    identity = Parameter(int, default=0)
    way = Code()
    lockout_key = Code(limit=120, name="key")


class AccountClosingForm(Form):
    """The reason for closing or reopening an account."""

    reason = LongText(
        _l("Reason"), limit=MAX_REASON_LENGTH, height=2, hint=_l("The account owner and auditors can see this.")
    )
    closes = Parameter(lambda text: text == "1", default=False, name="closed")

    @override
    def show_refusal(self, error: DomainError) -> None:
        if message := account_error_message(error):
            self.add_error("reason", message)
        else:
            super().show_refusal(error)


@dataclass(frozen=True, slots=True)
class SentEmail:
    """An email with a link, prepared for display."""

    kind: LazyString | str
    address: str  # empty if it is no longer known
    at: dt.datetime  # when it was sent or, if it has not been sent, when it was created
    state: DeliveryState
    state_label: LazyString
    error_description: LazyString | str


def recent_link_emails(session: Session, person_id: str) -> Sequence[SentEmail]:
    """Return the latest emails with links to a person's account, newest first."""
    is_account_email = Delivery.kind.in_([str(kind) for kind in ACCOUNT_MESSAGE_KINDS])
    query = select(Delivery).where(
        Delivery.person_id == person_id, Delivery.channel == str(Channel.EMAIL), is_account_email
    )
    rows = session.scalars(query.order_by(Delivery.id.desc()).limit(MAX_EMAILS_SHOWN)).all()
    facts = notification_facts_by_id(session, rows)
    return [
        SentEmail(
            kind=MESSAGE_KINDS.get(MessageKind(row.kind), row.kind),
            address=str(facts[row.notification_id].get("to") or ""),
            at=row.sent_at or row.created_at,
            state=DeliveryState(row.state),
            state_label=DELIVERY_STATES[DeliveryState(row.state)],
            error_description=describe_delivery_failure(row.trouble),
        )
        for row in rows
    ]


def missing_email_advice(emails: Sequence[SentEmail]) -> LazyString:
    """Return advice for helping a person who says that no email has arrived."""
    if not emails:
        return _l("No link has been emailed to this person. Send one now, or print a slip.")
    return _ADVICE_BY_DELIVERY_STATE.get(emails[0].state, _ADVICE_BY_DELIVERY_STATE[DeliveryState.DROPPED])


@blueprint.get("")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Account list"), expect.ADMINS)
def index() -> str | Response:
    """List a page of accounts by name. With the `person` argument, redirect to that person's account."""
    if person := AccountQuery().person:
        return _redirect_to_person(person)
    with reading() as read:
        return _render_account_list(read)


@blueprint.get("/<int:account_id>")
@requires_role(ADMINISTRATOR)
@describe_route(_l("An account with its sessions"), expect.RECORD_ADMINS)
def show(account_id: int) -> str:
    """Show an account with its owner, sessions, two-factor authentication and lockouts."""
    return _render_account(account_id)


@blueprint.post("/<int:account_id>/sessions/end")
@requires_role(ADMINISTRATOR)
@requires_reauthentication
@describe_route(_l("End the sessions of an account"), expect.RECORD_ADMINS)
def end_sessions(account_id: int) -> Response:
    """End one session of an account, or all of them."""
    sent = SessionChoice()

    def end(uow: UnitOfWork, account: Account) -> int:
        if not sent.session:
            return sessions.end_all_sessions(uow.session, account.id, EndReason.BY_ADMINISTRATOR, now=uow.now)
        if not is_valid_id(sent.session_id):
            return 0
        return int(
            sessions.end_session(uow.session, sent.session_id, account.id, EndReason.BY_ADMINISTRATOR, now=uow.now)
        )

    def end_and_log(uow: UnitOfWork) -> int:
        account = _account_or_404(uow, account_id)
        if ended := end(uow, account):
            log_account_action(uow, [account.person_id], AccountActionKind.SIGNED_OUT, by=uow.actor.id)
        return ended

    count = transact(end_and_log)
    log_security_event("sessions_ended_by_administrator", account=account_id, by=current_user.account_id, count=count)
    signed_out = ngettext("%(num)d device is signed out.", "%(num)d devices are signed out.", count)
    confirm_outcome(count, signed_out, otherwise=_("There were no sessions to end."))
    return _redirect_to_account(account_id)


@blueprint.post("/<int:account_id>/second-factor/reset")
@requires_role(ADMINISTRATOR)
@requires_reauthentication
@describe_route(_l("Reset an account's two-factor authentication"), expect.RECORD_ADMINS)
def reset_second_factor(account_id: int) -> str | Response | tuple[str, int]:
    """Reset two-factor authentication for a person who has lost their phone, and end their links and sessions."""
    _require_account(account_id)
    return _submit(ResetSecondFactor(account_id))


@blueprint.post("/<int:account_id>/closed")
@requires_role(ADMINISTRATOR)
@requires_reauthentication
@describe_route(_l("Close an account, or open it again"), expect.RECORD_ADMINS.checked)
def set_closed(account_id: int) -> str | Response | tuple[str, int]:
    """Close or reopen an account with a reason. Closing ends all its sessions. Nobody can close their own."""
    _require_account(account_id)
    form = AccountClosingForm()
    if form.closes and account_id == current_user.account_id:
        # The command refuses this whatever the reason is, and the page has no form to show again.
        return _submit(SetAccountClosed(account_id, closed=True, reason=""))

    def command() -> SetAccountClosed:
        return SetAccountClosed(account_id, form.closes, form.reason)

    if not (saved := form.submit_change(command)):
        return _render_account(account_id, form), form.status
    report_account_change(command(), saved.result)
    return _redirect_to_account(account_id)


@blueprint.post("/<int:account_id>/office-accounts/take-off")
@requires_role(ADMINISTRATOR)
@requires_reauthentication
@describe_route(_l("Unlink a user's work account"), expect.RECORD_ADMINS)
def take_identity_off(account_id: int) -> str | Response | tuple[str, int]:
    """Unlink a work account from this account, and end all its sessions."""
    _require_account(account_id)
    return _submit(_unlink_command(account_id, AccountAction()))


@blueprint.post("/<int:account_id>/link")
@requires_role(ADMINISTRATOR)
@requires_reauthentication
@describe_route(_l("Give a user a password reset link"), expect.RECORD_ADMINS)
def send_link(account_id: int) -> str | Response | tuple[str, int]:
    """Give a person a link to set a password, by email or on paper. The old password works until it is used."""
    _require_account(account_id)
    if question := confirm_local_links():
        return question
    if AccountAction().way != "mail":
        return _submit(IssueSignInSlip(account_id))
    settings = composition().settings

    def email_link(uow: UnitOfWork) -> IssuedLink | None:
        account = _account_or_404(uow, account_id)
        if not account.is_open(uow.now) or not address_of_person(uow.session, account.person_id):
            return None
        purpose = identities.purpose_of_link(account, settings)
        (issued_link,) = issue_links(
            uow.session, [account], purpose, now=uow.now, settings=settings, made_by=current_user.account_id
        )
        queue_link_emails(
            uow.session, [issued_link], purpose, now=uow.now, settings=settings, by=current_user.person_id
        )
        log_account_action(uow, [account.person_id], AccountActionKind.LINK_SENT, by=uow.actor.id)
        return issued_link

    issued_link = transact(email_link) if has_mail(settings) else None
    if issued_link is None:
        flash(_("Email cannot be sent. Print a sign-in slip instead."), "due")
        return _redirect_to_account(account_id)
    log_security_event("link_given", account=account_id, by=current_user.account_id, way="mail")
    flash(_("A link is being emailed to %(address)s.", address=issued_link.email), "done")
    return _redirect_to_account(account_id)


@blueprint.post("/<int:account_id>/waiting/clear")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Unblock an account"), expect.RECORD_ADMINS)
def clear_waiting(account_id: int) -> Response:
    """Unblock an account that is locked out after too many failed attempts."""
    count = transact(lambda uow: lockout.clear(uow.session, account_id=_account_or_404(uow, account_id).id))
    log_security_event("waiting_cleared", account=account_id, by=current_user.account_id)
    confirm_outcome(count, _("The account is unblocked."), otherwise=_("There was no block to remove."))
    return _redirect_to_account(account_id)


@blueprint.post("/waiting/clear")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Unblock an IP address"), expect.ADMINS)
def clear_bucket() -> Response:
    """Unblock one IP address or sign-in name."""
    key = AccountAction().lockout_key
    count = transact(lambda uow: lockout.clear(uow.session, key=key))
    log_security_event("waiting_cleared", by=current_user.account_id)
    confirm_outcome(count, _("The block has been removed."), otherwise=_("There was no block to remove."))
    return redirect(url_for("users.index"), code=303)


def _render_account(account_id: int, closing_form: AccountClosingForm | None = None) -> str:
    settings = composition().settings
    with reading() as read:
        account = _account_or_404(read, account_id)
        capacities = directory().capacities_of(read.session, account.person_id, read.now)
        emails = recent_link_emails(read.session, account.person_id)
        ended = sessions.ended_sessions_of(
            read.session, account.id, now=read.now, settings=settings, limit=MAX_LISTED_ENDED_SESSIONS
        )
        return render_template(
            "accounts/user.html",
            account=account,
            now=read.now,
            last_day=last_day,
            name=directory().names_of(read.session, [account.person_id]).get(account.person_id, account.login),
            capacities=capacities,
            people_without_position=() if capacities else (account.person_id,),
            sessions=sessions.sessions_of(read.session, account.id, now=read.now, settings=settings)
            if account.is_open(read.now)
            else (),
            ended=[
                (row, END_REASON_LABELS.get(sessions.end_reason_of(row, read.now, settings) or EndReason.IDLE))
                for row in ended
            ],
            second_factor=two_factor.find(read.session, account.id),
            needs_second_factor=needs_second_factor(capacities, settings),
            recovery_codes_left=two_factor.recovery_codes_left(read.session, account.id),
            lockouts=_active_lockouts(read, account.id),
            identities=identities.linked_identities(read.session, account),
            may_use_password=identities.may_use_password(account.login, settings),
            sign_in_name=sign_in_names_of(read.session, [account], now=read.now)[account.id],
            address=address_of_person(read.session, account.person_id),
            can_send_email=has_mail(settings),
            emails=emails,
            missing_email_advice=missing_email_advice(emails),
            closing_form=closing_form or AccountClosingForm(),
            closing_needs_approval=bool(closing_actions(read, account, closes=account.disabled_at is None)),
            is_administrator=is_appointed_administrator(read.session, account.person_id, read.now),
        )


def _submit(command: AccountCommand[Any]) -> str | Response | tuple[str, int]:
    try:
        result = submit_change(command)
    except (AccountChangeRefused, AdministratorNeeded) as error:
        flash(account_error_message(error), "due")
        return _redirect_to_account(command.account)
    return report_account_change(command, result) or _redirect_to_account(command.account)


def _unlink_command(account_id: int, sent: AccountAction) -> UnlinkIdentity:
    return UnlinkIdentity(account_id, sent.identity if is_valid_id(sent.identity) else 0)


def _render_account_list(read: Reading) -> str:
    query = AccountQuery()
    unused_days = query.unused if query.unused in UNUSED_DAYS else None
    only = service.unused_for(dt.timedelta(days=unused_days), read.now) if unused_days else None
    accounts = service.list_accounts(read.session, after=query.after, limit=PAGE_SIZE + 1, text=query.text, only=only)
    page, pagination = cursor_page("after", accounts, PAGE_SIZE, lambda account: account.login)
    people = {account.person_id for account in page}
    return render_template(
        "accounts/users.html",
        accounts=page,
        last_day=last_day,
        now=read.now,
        names=directory().names_of(read.session, people),
        people_without_position=people
        - {holder.person for holder in capacities_of_any(read.session, people, read.now)},
        uninvited=_uninvited(read, query.text) if query.text and not (query.after or unused_days) else (),
        lockouts=_active_lockouts(read),
        q=query.text,
        unused_days=unused_days,
        unused_choices=[(days, ngettext("%(num)d day", "%(num)d days", days)) for days in UNUSED_DAYS],
        pagination=pagination,
    )


def _uninvited(read: Reading, text: str) -> Sequence[Invitee]:
    """Return the people among the first search results who have no account yet."""
    matches = directory().find_people(read.session, text, Among(others=Others.EVERYBODY), read.now)
    return find_invitees(read.session, now=read.now, persons=[person.id for person in matches.people])


def _require_account(account_id: int) -> None:
    with reading() as read:
        _account_or_404(read, account_id)


def _account_or_404(read: Reading, account_id: int) -> Account:
    account = service.get_account(read.session, account_id) if account_id <= MAX_ID else None
    if account is None:
        abort(404)
    return account


def _active_lockouts(read: Reading, account_id: int | None = None) -> list[dict[str, object]]:
    """Return the current lockouts in the form that the templates display."""
    return [
        {
            "key": row.key,
            "kind": row.key.partition(":")[0],
            "login": login,
            "account_id": row.account_id,
            "address": row.address,
            "minutes": lockout.wait_in_minutes(row.free_at - read.now),
        }
        for row, login in lockout.blocked_buckets(read.session, read.now, account_id=account_id)
    ]


def _redirect_to_person(person: str) -> Response:
    """Redirect to a person's account or, if they have none, to the page for inviting them."""
    with reading() as read:
        account = service.any_account(read.session, person_id=person)
    return (
        redirect(url_for("inviting.show", person=person), code=303)
        if account is None
        else _redirect_to_account(account.id)
    )


def _redirect_to_account(account_id: int) -> Response:
    return redirect(url_for("users.show", account_id=account_id), code=303)
