"""The views for signing in with a work account: going to the provider, returning, and signing out there.

A work account is an account at an OpenID Connect provider, and a `Visitor` is the identity that the provider reports.
The `intent` is saved during the round trip, and its "for" key holds the purpose. Flash messages use the style "done"
for success and "due" for a warning.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from http import HTTPStatus
from typing import Any, Final

from flask import Blueprint, abort, flash, make_response, redirect, render_template, session, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import SYSTEM, UnitOfWork
from saanphaen.web.core.composition import composition, reading, transact
from saanphaen.web.core.config.providers import Provider
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.organization.accounts import browser_session, identities, service
from saanphaen.web.organization.accounts.authentication import link_use, provider_client
from saanphaen.web.organization.accounts.authentication.forgotten_password import sign_in_help_contact
from saanphaen.web.organization.accounts.authentication.provider_client import (
    CALLBACK_PATH,
    ProviderSilent,
    VisitRefused,
    provider_named,
)
from saanphaen.web.organization.accounts.authentication.sign_in import finish_sign_in, sign_in_error_response
from saanphaen.web.organization.accounts.browser_session import NewSession
from saanphaen.web.organization.accounts.credentials import auth_time, one_time_links, sessions
from saanphaen.web.organization.accounts.credentials.one_time_links import LinkStatus
from saanphaen.web.organization.accounts.credentials.sessions import EndReason
from saanphaen.web.organization.accounts.identities import Visitor
from saanphaen.web.organization.accounts.inputs import Credentials, NextPage
from saanphaen.web.organization.accounts.invites.link_emails import has_mail
from saanphaen.web.organization.accounts.models import Account, OneTimeLink
from saanphaen.web.organization.accounts.security_log import log_security_event, log_security_warning

blueprint = Blueprint("with_provider", __name__)
set_access_heading(blueprint, "everybody")
SIGN_IN = "sign_in"
ACCEPT_LINK = "begin"
LINK_IDENTITY = "tie"
CONFIRM = "confirm"
"""The purposes for which a user is sent to a provider.

They are signing in, accepting a one-time link, linking a work account, and confirming the user's identity.
"""

_CANCELLED: Final = frozenset({"access_denied", "user_denied"})  # the standard error, and that of ThaID


@blueprint.post("/sign-in/with/<key>")
@public
@describe_route(_l("Sign in with an identity provider"), expect.NO_PUBLIC_SAMPLE_RECORD)
def start(key: str) -> Response:
    """Send the user to the provider. With the code of a one-time link, their work account will be linked."""
    provider = provider_or_404(key)
    next_url = NextPage().url()
    code = Credentials().code
    if not code:
        return redirect_to_provider(provider, {"for": SIGN_IN, "next": next_url})
    with reading() as read:
        link, link_status = one_time_links.find_link(read.session, code, now=read.now)
        if link is None or link_status is not LinkStatus.OPEN:
            flash(_("This link is no longer valid"), "due")
            return redirect(url_for("beginning.show"), code=303)
        return redirect_to_provider(provider, {"for": ACCEPT_LINK, "link": link.id})


@blueprint.get(f"{CALLBACK_PATH}<key>")
@public
@describe_route(_l("Return from an identity provider"), expect.NO_PUBLIC_SAMPLE_RECORD)
def back(key: str) -> Response:
    """Handle a user's return from the provider, according to why they were sent there."""
    provider = provider_or_404(key)
    intent = provider_client.saved_intent(provider)
    if intent is None:  # Another window finished first, or the page was open for an hour.
        if current_user.is_authenticated:
            return redirect("/", code=303)
        return sign_in_error_response(
            _("The sign-in timed out or was cancelled. Start again."), HTTPStatus.UNPROCESSABLE_ENTITY
        )
    try:
        visitor = provider_client.read_visitor(provider)
    except ProviderSilent as error:
        return _provider_unavailable(provider, intent, error)
    except VisitRefused as error:
        log_security_warning("provider_refused", provider=provider.key, reason=str(error))
        if str(error) in _CANCELLED:
            problem = _("You have not signed in at %(name)s.", name=provider.name)
        else:
            problem = _(
                "%(name)s could not verify your identity. Try again, or contact your administrator.", name=provider.name
            )
        return _show_error(intent, problem, HTTPStatus.UNPROCESSABLE_ENTITY)
    session[browser_session.LAST_PROVIDER_KEY] = provider.key
    if intent["for"] in {LINK_IDENTITY, CONFIRM}:
        return _link_or_confirm(provider, intent, visitor)
    return _sign_in_visitor(provider, intent, visitor)


@blueprint.get("/sign-in/out-of/<key>")
@public
@describe_route(_l("Sign out of a provider, too"), expect.NO_PUBLIC_SAMPLE_RECORD)
def leave(key: str) -> Response:
    """Redirect a user who has signed out here to the provider's sign-out page."""
    provider = provider_or_404(key)
    sign_in = composition().settings.site_url + url_for("accounts.sign_in")
    try:
        url = provider_client.provider_logout_url(provider, sign_in)
    except ProviderSilent:
        url = None
    if url is None:
        flash(
            _("%(name)s offers no way to sign out from here. Close all windows of the browser.", name=provider.name),
            "due",
        )
        return redirect(url_for("accounts.sign_in"), code=303)
    return redirect(url, code=303)


def provider_or_404(key: str) -> Provider:
    """Return a configured provider, or abort with 404."""
    provider = provider_named(key)
    if provider is None:
        abort(404)
    return provider


def redirect_to_provider(provider: Provider, intent: Mapping[str, Any], *, force_login: bool = False) -> Response:
    """Return a page that forwards to the provider, because browsers block a form's redirect to another site."""
    try:
        url = provider_client.begin_authorization(provider, intent, force_login=force_login)
    except ProviderSilent as error:
        return _provider_unavailable(provider, intent, error)
    response = make_response(render_template("accounts/leaving.html", provider=provider, address=url))
    response.headers["Refresh"] = f"0; url={url}"
    return response


def _provider_unavailable(provider: Provider, intent: Mapping[str, Any], error: ProviderSilent) -> Response:
    log_security_warning("provider_silent", provider=provider.key, reason=str(error))
    message = _("%(name)s is not responding at the moment. Try again in a few minutes.", name=provider.name)
    if error.certificate_problem:
        message = _("The certificate of %(name)s cannot be verified. Tell your administrator.", name=provider.name)
    if intent["for"] in {SIGN_IN, ACCEPT_LINK}:
        message += f" {_fallback_advice()}"
    return _show_error(intent, message, HTTPStatus.SERVICE_UNAVAILABLE)


def _fallback_advice() -> str:
    """Explain how to sign in while a provider is down. Most people have never set a password."""
    settings = composition().settings
    if not settings.emergency_account and has_mail(settings):
        return str(
            _(
                "Until then, you can sign in with a password for this system. If you have none, choose “%(link)s” "
                "below to set one by email.",
                link=_("No password, or forgotten it?"),
            )
        )
    with reading() as read:
        contact = sign_in_help_contact(read)
    if settings.emergency_account:
        return str(_("Your work is safe. If the problem continues, contact: %(contact)s", contact=contact))
    return str(
        _(
            "Until then, you can sign in with a password for this system. If you have none, contact: %(contact)s",
            contact=contact,
        )
    )


def _show_error(intent: Mapping[str, Any], message: str, status: HTTPStatus) -> Response:
    """Show an error on the page from which the user started."""
    if intent["for"] not in {LINK_IDENTITY, CONFIRM}:
        return sign_in_error_response(message, status, next_url=intent.get("next", ""))
    flash(message, "due")
    return redirect(url_for("own_identities.show"), code=303)


def _sign_in_visitor(provider: Provider, intent: Mapping[str, Any], visitor: Visitor) -> Response:
    """Sign in a visitor whose work account is already linked, or can be linked now."""

    def open_session(uow: UnitOfWork) -> tuple[Account | None, NewSession | None]:
        account = _find_or_link_account(uow, provider, intent, visitor)
        if account is None or not account.is_open(uow.now):
            return account, None
        return account, browser_session.open_browser_session(uow, account, skip_two_factor=visitor.has_second_factor)

    try:
        account, new_session = transact(open_session, actor=SYSTEM)
    except _OpensAnother:
        log_security_warning("identity_refused", provider=provider.key)
        return sign_in_error_response(_already_linked_message(provider), HTTPStatus.CONFLICT)
    if account is None:
        log_security_warning("visitor_unknown", provider=provider.key)
        with reading() as read:
            page = render_template(
                "accounts/unknown_visitor.html",
                contact=sign_in_help_contact(read),
                provider=provider,
                may_use_password=not composition().settings.emergency_account,
                visitor_name=visitor.display_name,
            )
        return make_response(page, HTTPStatus.FORBIDDEN)
    if new_session is None:
        log_security_warning("visitor_refused", provider=provider.key, account=account.id)
        return sign_in_error_response(_("Your account here is closed. Ask your administrator."), HTTPStatus.FORBIDDEN)
    return finish_sign_in(new_session, account.id, next_url=intent.get("next", ""), provider=provider.key)


class _OpensAnother(Exception):
    """Expected a provider account that is not linked to an account here yet; the link that was used stays valid."""


def _find_or_link_account(
    uow: UnitOfWork, provider: Provider, intent: Mapping[str, Any], visitor: Visitor
) -> Account | None:
    """Return a visitor's account, found by a one-time link, a linked identity or a verified email address."""
    settings = composition().settings
    if intent["for"] == ACCEPT_LINK:
        link = uow.session.get(OneTimeLink, intent["link"])
        if link is None:
            return None
        account = uow.session.get_one(Account, link.account_id)
        if not link_use.may_link_work_account(account, link, settings) or not link_use.accept_link(uow, account, link):
            return None
        service.revoke_ways_in(uow.session, account, EndReason.IDENTITY_REMOVED, now=uow.now)
        if not identities.link_identity(uow.session, account, visitor, settings, now=uow.now):
            raise _OpensAnother
        return account
    linked_account = identities.account_of(uow.session, visitor, settings, now=uow.now)
    if linked_account is None and provider.match_email:
        return identities.link_account_by_email(uow.session, visitor, settings, now=uow.now)
    return linked_account


def _link_or_confirm(provider: Provider, intent: Mapping[str, Any], visitor: Visitor) -> Response:
    """Link a work account to the signed-in account, or accept it as confirmation of the user's identity."""
    if not current_user.is_authenticated or current_user.account_id != intent["account"]:
        return sign_in_error_response(
            _("The sign-in timed out or was cancelled. Start again."), HTTPStatus.UNPROCESSABLE_ENTITY
        )
    account_id = current_user.account_id
    session_id = current_user.session_id
    next_url = intent.get("next", "")
    is_linking = intent["for"] == LINK_IDENTITY
    settings = composition().settings

    def verify_and_renew(uow: UnitOfWork) -> str | None:
        if is_linking:
            if not identities.link_identity(
                uow.session, uow.session.get_one(Account, account_id), visitor, settings, now=uow.now
            ):
                return None
        else:
            linked_account = identities.account_of(uow.session, visitor, settings, now=uow.now)
            asked_ago = uow.now - dt.datetime.fromtimestamp(intent.get("asked_at", 0), dt.UTC)
            is_fresh = auth_time.is_fresh(uow.session, provider, visitor.authenticated_ago, asked_ago=asked_ago)
            if not is_fresh:
                reason = "auth_time_missing" if visitor.authenticated_ago is None else "auth_time_stale"
                log_security_warning("provider_refused", provider=provider.key, reason=reason)
            if linked_account is None or linked_account.id != account_id or not is_fresh:
                return None
        return sessions.renew(uow.session, session_id, now=uow.now, confirmed=not is_linking)

    token = transact(verify_and_renew)
    if token is None:
        log_security_warning(
            "identity_refused" if is_linking else "confirmation_failed", account=account_id, provider=provider.key
        )
        message = _("%(name)s has not confirmed that it is you.", name=provider.name)
        flash(_already_linked_message(provider) if is_linking else message, "due")
        return redirect(url_for("own_identities.show"), code=303)
    browser_session.store_renewed_token(token)
    log_security_event("identity_tied" if is_linking else "confirmed", account=account_id, provider=provider.key)
    if is_linking:
        flash(_("From now on you can sign in with %(name)s.", name=provider.name), "done")
    else:
        flash(_("Your identity is confirmed, but the action was not carried out. Please repeat it."), "due")
    return redirect(next_url or url_for("own_identities.show"), code=303)


def _already_linked_message(provider: Provider) -> str:
    return str(_("This %(name)s account is linked to another user.", name=provider.name))
