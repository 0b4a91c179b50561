"""The forgotten password page, which requests an email with a link and says whom to ask if none arrives."""

from __future__ import annotations

import datetime as dt
import math
from typing import Final

from flask import Blueprint, make_response, render_template, request
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import SYSTEM, UnitOfWork
from saanphaen.web.core.composition import Reading, composition, reading, transact
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.organization.accounts import service
from saanphaen.web.organization.accounts.credentials import lockout
from saanphaen.web.organization.accounts.inputs import Credentials
from saanphaen.web.organization.accounts.invites.link_emails import has_mail
from saanphaen.web.organization.accounts.security_log import log_security_event, log_security_warning
from saanphaen.web.organization.accounts.sign_in_names import find_accounts
from saanphaen.workflows.organization.positions.capacities import holders_of
from saanphaen.workflows.organization.roles import ADMIN

MAX_EMAILS: Final = 10  # to one address that several people share
MAX_CONTACT_NAMES: Final = 3
blueprint = Blueprint("forgotten", __name__, url_prefix="/forgotten")
set_access_heading(blueprint, "everybody")


@blueprint.get("")
@public
@describe_route(_l("Forgotten password page"), expect.ANYONE)
def show() -> str:
    """Ask for a sign-in name or email address. If email is not configured, say whom to contact."""
    return _page()


@blueprint.post("")
@public
@describe_route(_l("Request a password reset email"), expect.ANYONE)
def ask() -> str | Response:
    """Record a request for a new password. The queries and the response do not reveal whether the account exists.

    The worker sends the email. The old password and all sessions stay valid until the link is used.
    """
    typed_login = Credentials().login
    settings = composition().settings
    # If an emergency account is configured, everybody else signs in through a provider and has no password.
    if not typed_login.strip() or not has_mail(settings) or settings.emergency_account:
        return _page()
    with reading() as read:
        matches = find_accounts(read.session, typed_login, now=read.now, limit=MAX_EMAILS)
        accounts = [account.id if account.is_open(read.now) else None for account in matches] or [None]
    buckets = lockout.password_reset_buckets(
        service.clean_login(typed_login), request.remote_addr or "", account_id=accounts[0], settings=settings
    )

    def record_request(uow: UnitOfWork) -> dt.timedelta | None:
        wait = lockout.count_attempt(uow.session, buckets, uow.now)
        if wait is None:
            service.request_password_links(uow.session, accounts, now=uow.now)
        return wait

    wait = transact(record_request, actor=SYSTEM)
    if wait is not None:
        log_security_warning("password_asked_throttled", account=accounts[0])
        response = make_response(_page(minutes=lockout.wait_in_minutes(wait)), 429)
        response.headers["Retry-After"] = math.ceil(wait.total_seconds())
        return response
    for account in accounts:
        log_security_event("password_asked", account=account)
    return _page(is_sent=True)


def _page(*, is_sent: bool = False, minutes: int = 0) -> str:
    settings = composition().settings
    with reading() as read:
        return render_template(
            "accounts/forgotten.html",
            contact=sign_in_help_contact(read),
            contact_is_names=not settings.help_contact,
            may_use_password=not settings.emergency_account,
            is_sent=is_sent,
            login=Credentials().login,
            can_send_email=has_mail(settings),
            wait_minutes=minutes,
        )


def sign_in_help_contact(read: Reading) -> str:
    """Return the configured contact for people who cannot sign in, or else the names of some administrators."""
    if contact := composition().settings.help_contact:
        return contact
    names = dict.fromkeys(holder.name for holder in holders_of(read.session, ADMIN, read.now))
    return ", ".join([*names][:MAX_CONTACT_NAMES])
