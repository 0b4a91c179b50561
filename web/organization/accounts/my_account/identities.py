"""The page of one's own accounts at providers: tie one, take one off, prove with one who one is."""

from __future__ import annotations

from flask import Blueprint, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import composition, reading, transact
from web.core.http.preferences import own_page
from web.core.permissions.route_guards import signed_in, while_enrolling
from web.organization.accounts import browser_session, identities, service
from web.organization.accounts.authentication.provider_sign_in import CONFIRM, TIE, known, lead
from web.organization.accounts.credentials import sessions
from web.organization.accounts.my_account.sessions import LARGEST_ID
from web.organization.accounts.reauthentication import confirmed
from web.organization.accounts.security_log import warn

blueprint = Blueprint("own_identities", __name__, url_prefix="/account")


@blueprint.get("/office-accounts")
@signed_in
def show() -> str:
    """List the providers of this installation, and with which account of theirs one signs in."""
    with reading() as read:
        mine = {one.issuer: one for one in identities.of_account(read.session, current_user.account_id)}
        providers = composition().settings.sign_in_providers
        return render_template(
            "accounts/office_accounts.html",
            providers=[(each, mine.pop(each.issuer, None)) for each in providers],
            others=list(mine.values()),  # of providers that are not asked any more
        )


@blueprint.post("/office-accounts/tie/<key>")
@signed_in
@confirmed
def tie(key: str) -> Response:
    """Lead to a provider whose account shall open this one."""
    return lead(known(key), {"for": TIE, "account": current_user.account_id})


@blueprint.post("/office-accounts/take-off")
@signed_in
@confirmed
def take_off() -> Response:
    """Take an account of a provider off, unless there would be no way to sign in any more."""
    chosen = request.form.get("identity", "")
    number = int(chosen) if chosen.isdecimal() and int(chosen) <= LARGEST_ID else 0
    account_id, session_id, settings = current_user.account_id, current_user.session_id, composition().settings

    def act(uow: UnitOfWork) -> str | None:
        account = service.get_account(uow.session, account_id)
        assert account is not None, "the session's account"
        asked = {each.issuer for each in settings.sign_in_providers}
        others = [one for one in identities.of_account(uow.session, account) if one.id != number]
        has_password = bool(account.password_hash) and identities.may_use_password(account.login, settings)
        if not has_password and not any(one.issuer in asked for one in others):
            return None
        identities.take_off(uow.session, account_id, number, now=uow.now, keeping=session_id)
        return sessions.renew(uow.session, session_id, now=uow.now)

    token = transact(act)
    if token is None:
        flash(_("You would no longer be able to sign in. Set a password or link another account first."), "due")
    else:
        browser_session.give_renewed(token)
        warn("identity_removed", account=account_id)
        flash(_("The account is unlinked. All other devices are signed out."), "done")
    return redirect(url_for("own_identities.show"), code=303)


@blueprint.post("/confirm/<key>")
@signed_in
@while_enrolling
def confirm(key: str) -> Response:
    """Let a provider ask anew who is there."""
    errand = {"for": CONFIRM, "account": current_user.account_id, "next": own_page(request.form.get("next"), "")}
    with reading() as read:
        errand["asked_at"] = int(read.now.timestamp())
    return lead(known(key), errand, afresh=True)
