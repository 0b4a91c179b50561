"""Signing in with an account of one's office: to the provider, back again, and out of it."""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping
from http import HTTPStatus
from typing import Any, Final

from flask import Blueprint, abort, flash, make_response, redirect, render_template, request, session, url_for
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import SYSTEM, UnitOfWork
from web.core.composition import composition, reading, transact
from web.core.config.providers import Provider
from web.core.http.preferences import own_page
from web.core.permissions.route_guards import public
from web.organization.accounts import browser_session, identities
from web.organization.accounts.account_log import keep_use
from web.organization.accounts.authentication import provider_client
from web.organization.accounts.authentication.forgotten_password import whom_to_ask
from web.organization.accounts.authentication.provider_client import (
    PATH_BACK,
    ProviderSilent,
    VisitRefused,
    provider_named,
)
from web.organization.accounts.authentication.sign_in import let_in, refused
from web.organization.accounts.browser_session import Entrance
from web.organization.accounts.credentials import auth_time, one_time_links, sessions
from web.organization.accounts.credentials.one_time_links import Standing
from web.organization.accounts.identities import Visitor
from web.organization.accounts.invites.link_emails import has_mail
from web.organization.accounts.models import Account, OneTimeLink
from web.organization.accounts.security_log import note, warn

blueprint = Blueprint("with_provider", __name__)
SIGN_IN, BEGIN, TIE, CONFIRM = "sign_in", "begin", "tie", "confirm"
"""What somebody is led to a provider for."""

_CANCELLED: Final = frozenset({"access_denied", "user_denied"})  # the standard error, and that of ThaID


@blueprint.post("/sign-in/with/<key>")
@public
def start(key: str) -> Response:
    """Lead somebody to the provider; who has come by a one-time link ties the account there to the one here."""
    provider = known(key)
    wanted, code = own_page(request.form.get("next"), ""), request.form.get("code", "")
    if not code:
        return lead(provider, {"for": SIGN_IN, "next": wanted})
    with reading() as read:
        link, standing = one_time_links.find_link(read.session, code, now=read.now)
        if link is None or standing is not Standing.OPEN:
            flash(_("This link is no longer valid"), "due")
            return redirect(url_for("beginning.show"), code=303)
        return lead(provider, {"for": BEGIN, "link": link.id})


@blueprint.get(f"{PATH_BACK}<key>")
@public
def back(key: str) -> Response:
    """Take in who comes back from the provider, for what they were led there."""
    provider = known(key)
    errand = provider_client.errand_of(provider)
    if errand is None:  # another window was quicker, or the page had been open for an hour
        if current_user.is_authenticated:
            return redirect("/", code=303)
        return refused(_("The sign-in timed out or was cancelled. Start again."), HTTPStatus.UNPROCESSABLE_ENTITY)
    try:
        visitor = provider_client.read_visitor(provider)
    except ProviderSilent as error:
        return _silent(provider, errand, error)
    except VisitRefused as error:
        warn("provider_refused", provider=provider.key, reason=str(error))
        if str(error) in _CANCELLED:
            problem = _("You have not signed in at %(name)s.", name=provider.name)
        else:
            problem = _(
                "%(name)s could not verify your identity. Try again, or contact your administrator.", name=provider.name
            )
        return _problem(errand, problem, HTTPStatus.UNPROCESSABLE_ENTITY)
    session[browser_session.CAME_WITH] = provider.key
    if errand["for"] in {TIE, CONFIRM}:
        return _go_on(provider, errand, visitor)
    return _enter(provider, errand, visitor)


@blueprint.get("/sign-in/out-of/<key>")
@public
def leave(key: str) -> Response:
    """Lead somebody who has signed out here to signing out of the provider, too."""
    provider = known(key)
    sign_in = composition().settings.site_url + url_for("accounts.sign_in")
    try:
        address = provider_client.way_out(provider, sign_in)
    except ProviderSilent:
        address = None
    if address is None:
        flash(
            _("%(name)s offers no way to sign out from here. Close all windows of the browser.", name=provider.name),
            "due",
        )
        return redirect(url_for("accounts.sign_in"), code=303)
    return redirect(address, code=303)


def known(key: str) -> Provider:
    """Return a provider, or answer that there is no such page."""
    provider = provider_named(key)
    if provider is None:
        abort(404)
    return provider


def lead(provider: Provider, errand: Mapping[str, Any], *, afresh: bool = False) -> Response:
    """Answer a form with a page that goes on to the provider: browsers let no form lead to another site."""
    try:
        address = provider_client.lead_to(provider, errand, afresh=afresh)
    except ProviderSilent as error:
        return _silent(provider, errand, error)
    answer = make_response(render_template("accounts/leaving.html", provider=provider, address=address))
    answer.headers["Refresh"] = f"0; url={address}"
    return answer


def _silent(provider: Provider, errand: Mapping[str, Any], error: ProviderSilent) -> Response:
    warn("provider_silent", provider=provider.key, reason=str(error))
    told = _("%(name)s is not responding at the moment. Try again in a few minutes.", name=provider.name)
    if errand["for"] in {SIGN_IN, BEGIN}:
        told += f" {_way_in_meanwhile()}"
    return _problem(errand, told, HTTPStatus.SERVICE_UNAVAILABLE)


def _way_in_meanwhile() -> str:
    """Say how to come in while a provider is down: most people have never set a password."""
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
        contact = whom_to_ask(read)
    if settings.emergency_account:
        return str(_("Your work is safe. If the problem continues, contact: %(contact)s", contact=contact))
    return str(
        _(
            "Until then, you can sign in with a password for this system. If you have none, contact: %(contact)s",
            contact=contact,
        )
    )


def _problem(errand: Mapping[str, Any], told: str, status: HTTPStatus) -> Response:
    """Say what went wrong, on the page from which somebody set out."""
    if errand["for"] not in {TIE, CONFIRM}:
        return refused(told, status, wanted=errand.get("next", ""))
    flash(told, "due")
    return redirect(url_for("own_identities.show"), code=303)


def _enter(provider: Provider, errand: Mapping[str, Any], visitor: Visitor) -> Response:
    """Sign somebody in whose account is known here, or becomes so now."""

    def act(uow: UnitOfWork) -> tuple[Account | None, Entrance | None]:
        account = _account(uow, provider, errand, visitor)
        if account is None or not account.is_open(uow.now):
            return account, None
        return account, browser_session.open_entrance(uow, account, is_enough=visitor.has_second_step)

    try:
        account, entrance = transact(act, actor=SYSTEM)
    except _OpensAnother:
        warn("identity_refused", provider=provider.key)
        return refused(_opens_another(provider), HTTPStatus.CONFLICT)
    if account is None:
        warn("visitor_unknown", provider=provider.key)
        with reading() as read:
            page = render_template(
                "accounts/unknown_visitor.html",
                contact=whom_to_ask(read),
                provider=provider,
                passwords=not composition().settings.emergency_account,
                shown=visitor.shown,
            )
        return make_response(page, HTTPStatus.FORBIDDEN)
    if entrance is None:
        warn("visitor_refused", provider=provider.key, account=account.id)
        return refused(_("Your account here is closed. Ask your administrator."), HTTPStatus.FORBIDDEN)
    return let_in(entrance, account.id, wanted=errand.get("next", ""), provider=provider.key)


class _OpensAnother(Exception):
    """Expected an account of the provider that opens none here yet; the link that was used stays open."""


def _account(uow: UnitOfWork, provider: Provider, errand: Mapping[str, Any], visitor: Visitor) -> Account | None:
    """Return whose account a visitor's opens: by a one-time link, by what is known, by a verified address."""
    settings = composition().settings
    if errand["for"] == BEGIN:
        link = uow.session.get(OneTimeLink, errand["link"])
        if link is None or not one_time_links.use_link(uow.session, link.id, now=uow.now):
            return None
        account = uow.session.get_one(Account, link.account_id)
        if not identities.tie(uow.session, account, visitor, settings, now=uow.now):
            raise _OpensAnother
        keep_use(uow, account, link.id)
        one_time_links.end_links(uow.session, [account.id], now=uow.now)
        return account
    found = identities.account_of(uow.session, visitor, settings, now=uow.now)
    if found is None and provider.match_email:
        return identities.account_by_address(uow.session, visitor, settings, now=uow.now)
    return found


def _go_on(provider: Provider, errand: Mapping[str, Any], visitor: Visitor) -> Response:
    """Tie a visitor's account to the one that is signed in, or take it as proof that it is still the same person."""
    if not current_user.is_authenticated or current_user.account_id != errand["account"]:
        return refused(_("The sign-in timed out or was cancelled. Start again."), HTTPStatus.UNPROCESSABLE_ENTITY)
    account_id, session_id, wanted = current_user.account_id, current_user.session_id, errand.get("next", "")
    ties, settings = errand["for"] == TIE, composition().settings

    def act(uow: UnitOfWork) -> str | None:
        if ties:
            if not identities.tie(
                uow.session, uow.session.get_one(Account, account_id), visitor, settings, now=uow.now
            ):
                return None
        else:
            found = identities.account_of(uow.session, visitor, settings, now=uow.now)
            asked_ago = uow.now - dt.datetime.fromtimestamp(errand.get("asked_at", 0), dt.UTC)
            is_fresh = auth_time.is_fresh(uow.session, provider, visitor.proven_ago, asked_ago=asked_ago)
            if not is_fresh:
                reason = "auth_time_missing" if visitor.proven_ago is None else "auth_time_stale"
                warn("provider_refused", provider=provider.key, reason=reason)
            if found is None or found.id != account_id or not is_fresh:
                return None
        return sessions.renew(uow.session, session_id, now=uow.now, confirmed=not ties)

    token = transact(act)
    if token is None:
        warn("identity_refused" if ties else "confirmation_failed", account=account_id, provider=provider.key)
        told = _("%(name)s has not confirmed that it is you.", name=provider.name)
        flash(_opens_another(provider) if ties else told, "due")
        return redirect(url_for("own_identities.show"), code=303)
    browser_session.give_renewed(token)
    note("identity_tied" if ties else "confirmed", account=account_id, provider=provider.key)
    if ties:
        flash(_("From now on you can sign in with %(name)s.", name=provider.name), "done")
    else:
        flash(_("Your identity is confirmed, but the action was not carried out. Please repeat it."), "due")
    return redirect(wanted or url_for("own_identities.show"), code=303)


def _opens_another(provider: Provider) -> str:
    return str(_("This %(name)s account is linked to another user.", name=provider.name))
