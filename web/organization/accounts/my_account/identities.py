"""The page on which users link and unlink their work accounts, or confirm their identity with one.

A work account is an account at a single sign-on provider. The flash style "due" marks a warning.
"""

from __future__ import annotations

from flask import Blueprint, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import composition, reading, transact
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.inputs import Action, Parameter
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import open_during_two_factor_setup, signed_in
from saanphaen.web.organization.accounts import browser_session, identities, service
from saanphaen.web.organization.accounts.authentication.provider_sign_in import (
    CONFIRM,
    LINK_IDENTITY,
    provider_or_404,
    redirect_to_provider,
)
from saanphaen.web.organization.accounts.credentials import sessions
from saanphaen.web.organization.accounts.inputs import NextPage
from saanphaen.web.organization.accounts.reauthentication import requires_reauthentication
from saanphaen.web.organization.accounts.security_log import log_security_warning
from saanphaen.workflows.core.database.ids import is_valid_id

blueprint = Blueprint("own_identities", __name__, url_prefix="/account")
set_access_heading(blueprint, "account")


class IdentityChoice(Action):
    """The work account to unlink."""

    identity = Parameter(int, default=0)


@blueprint.get("/office-accounts")
@signed_in
@describe_route(_l("Your linked accounts"), expect.ANY_USER)
def show() -> str:
    """List the installation's providers, each with the user's linked work account."""
    with reading() as read:
        linked = {
            identity.issuer: identity
            for identity in identities.linked_identities(read.session, current_user.account_id)
        }
        providers = composition().settings.sign_in_providers
        return render_template(
            "accounts/office_accounts.html",
            providers=[(provider, linked.pop(provider.issuer, None)) for provider in providers],
            others=list(linked.values()),  # from providers that are no longer configured
        )


@blueprint.post("/office-accounts/tie/<key>")
@signed_in
@requires_reauthentication
@describe_route(_l("Link a work account"), expect.NO_SAMPLE_RECORD)
def tie(key: str) -> Response:
    """Send the user to a provider to link a work account."""
    return redirect_to_provider(provider_or_404(key), {"for": LINK_IDENTITY, "account": current_user.account_id})


@blueprint.post("/office-accounts/take-off")
@signed_in
@requires_reauthentication
@describe_route(_l("Unlink your work account"), expect.ANY_USER)
def take_off() -> Response:
    """Unlink a work account, unless the user could no longer sign in without it."""
    submitted_id = IdentityChoice().identity
    identity_id = submitted_id if is_valid_id(submitted_id) else 0
    account_id = current_user.account_id
    session_id = current_user.session_id
    settings = composition().settings

    def unlink(uow: UnitOfWork) -> tuple[bool, str | None]:
        """Return whether the user has another way to sign in, and the new session token if the link was removed."""
        account = service.get_account(uow.session, account_id)
        assert account is not None, "the session's account"
        configured_issuers = {provider.issuer for provider in settings.sign_in_providers}
        others = [
            identity for identity in identities.linked_identities(uow.session, account) if identity.id != identity_id
        ]
        has_password = bool(account.password_hash) and identities.may_use_password(account.login, settings)
        if not has_password and not any(identity.issuer in configured_issuers for identity in others):
            return False, None
        is_unlinked = identities.unlink_identity(uow.session, account_id, identity_id, now=uow.now, keeping=session_id)
        return True, sessions.renew(uow.session, session_id, now=uow.now) if is_unlinked else None

    has_other_way, token = transact(unlink)
    if token is not None:
        browser_session.store_renewed_token(token)
        log_security_warning("identity_removed", account=account_id)
    if not has_other_way:
        flash(_("You would no longer be able to sign in. Set a password or link another account first."), "due")
    else:
        confirm_outcome(token, _("The account is unlinked. All other devices are signed out."))
    return redirect(url_for("own_identities.show"), code=303)


@blueprint.post("/confirm/<key>")
@signed_in
@open_during_two_factor_setup
@describe_route(_l("Confirm your identity with a provider"), expect.NO_SAMPLE_RECORD)
def confirm(key: str) -> Response:
    """Send the user to a provider to be authenticated again."""
    intent = {"for": CONFIRM, "account": current_user.account_id, "next": NextPage().url()}
    with reading() as read:
        intent["asked_at"] = int(read.now.timestamp())
    return redirect_to_provider(provider_or_404(key), intent, force_login=True)
