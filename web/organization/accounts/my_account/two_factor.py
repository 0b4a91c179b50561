"""The pages on which users set up two-factor authentication, get new recovery codes, or turn it off.

During set-up, the new secret travels in the form, encrypted ("sealed"). `open_during_two_factor_setup` keeps a page
open to users who must set up a second factor before they do anything else. The flash style "due" marks a warning.
"""

from __future__ import annotations

from flask import Blueprint, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import composition, reading, transact
from saanphaen.web.core.display.qr_codes import qr_code_svg
from saanphaen.web.core.encryption import SealBroken, current_cipher, form_cipher
from saanphaen.web.core.inputs import Action, Code
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import open_during_two_factor_setup, signed_in
from saanphaen.web.organization.accounts import browser_session, service
from saanphaen.web.organization.accounts.credentials import sessions, two_factor
from saanphaen.web.organization.accounts.credentials.permissions_stamp import needs_second_factor
from saanphaen.web.organization.accounts.credentials.readable_codes import clean_code, grouped
from saanphaen.web.organization.accounts.credentials.revocation import revoke_links_and_sessions
from saanphaen.web.organization.accounts.credentials.sessions import EndReason, SignInStage
from saanphaen.web.organization.accounts.inputs import Credentials, LinkedNextPage
from saanphaen.web.organization.accounts.models import Account
from saanphaen.web.organization.accounts.reauthentication import requires_reauthentication
from saanphaen.web.organization.accounts.security_log import log_security_event, log_security_warning

blueprint = Blueprint("own_factor", __name__, url_prefix="/account/second-factor")
set_access_heading(blueprint, "account")


class SetUpAction(Action):
    """The encrypted secret that the set-up page showed."""

    secret = Code()


@blueprint.get("")
@signed_in
@open_during_two_factor_setup
@describe_route(_l("Your two-factor authentication settings"), expect.ANY_USER)
def show() -> str:
    """Show whether two-factor authentication is enabled, and the actions that are available."""
    with reading() as read:
        factor = two_factor.find(read.session, current_user.account_id)
        codes_left = two_factor.recovery_codes_left(read.session, current_user.account_id)
        enabled_at = factor.enabled_at if factor is not None else None
    return render_template(
        "accounts/second_factor.html",
        enabled_at=enabled_at,
        codes_left=codes_left,
        warning_threshold=two_factor.FEW_RECOVERY_CODES,
        is_required=_is_needed(),
        next_url=LinkedNextPage().url(),
    )


@blueprint.get("/set-up")
@signed_in
@open_during_two_factor_setup
@requires_reauthentication
@describe_route(_l("QR code for your authenticator"), expect.ANY_USER)
def set_up() -> str:
    """Show a new secret as a QR code and as text. Nothing is stored until the user enters a matching code."""
    return _set_up_page(two_factor.new_secret())


@blueprint.post("/set-up")
@signed_in
@open_during_two_factor_setup
@requires_reauthentication
@describe_route(_l("Set up your two-factor authentication"), expect.ANY_USER)
def set_up_submit() -> str | tuple[str, int] | Response:
    """Check the first code, enable two-factor authentication, and show the recovery codes once."""
    account_id = current_user.account_id
    session_id = current_user.session_id
    try:
        secret = form_cipher().unseal(SetUpAction().secret, purpose=_purpose())
    except SealBroken:
        flash(_("This page has expired. Start again with a new QR code."), "due")
        return redirect(url_for("own_factor.set_up", next=LinkedNextPage().url() or None), code=303)
    with reading() as read:
        code = clean_code(Credentials().code)
        step = two_factor.matching_step(secret, code, read.now)
    if step is None:
        problem = _("This code is incorrect or has expired. Enter the one shown now.")
        return _set_up_page(secret, problem), 422
    encrypted_secret = current_cipher().seal(secret, purpose=two_factor.secret_encryption_purpose(account_id))
    codes, code_hashes = two_factor.new_recovery_codes()
    settings = composition().settings

    def enable(uow: UnitOfWork) -> str:
        two_factor.enable(uow.session, account_id, encrypted_secret, step=step, now=uow.now)
        two_factor.store_recovery_codes(uow.session, account_id, code_hashes)
        account = uow.session.get_one(Account, account_id)
        revoke_links_and_sessions(uow.session, [account], EndReason.FACTOR_CHANGED, now=uow.now, keeping=session_id)
        return sessions.promote(uow.session, session_id, SignInStage.FULL, now=uow.now, settings=settings)

    browser_session.store_renewed_token(transact(enable))
    log_security_event("second_factor_enabled", account=account_id)
    return _codes_page(codes, new=True)


@blueprint.post("/codes")
@signed_in
@requires_reauthentication
@describe_route(_l("Generate new recovery codes"), expect.ANY_USER)
def new_codes() -> str | Response:
    """Replace all recovery codes, and show the new ones once."""
    account_id = current_user.account_id
    codes, code_hashes = two_factor.new_recovery_codes()

    def replace_codes(uow: UnitOfWork) -> bool:
        if two_factor.find(uow.session, account_id) is None:
            return False
        two_factor.store_recovery_codes(uow.session, account_id, code_hashes)
        return True

    if not transact(replace_codes):
        return redirect(url_for("own_factor.show"), code=303)
    log_security_event("recovery_codes_made", account=account_id)
    return _codes_page(codes, new=False)


@blueprint.post("/off")
@signed_in
@requires_reauthentication
@describe_route(_l("Turn off your two-factor authentication"), expect.ANY_USER)
def turn_off() -> Response:
    """Turn off two-factor authentication, unless the user's role requires it."""
    if _is_needed():
        flash(_("Your position requires two-factor authentication. Set it up on another device instead."), "due")
        return redirect(url_for("own_factor.show"), code=303)
    account_id = current_user.account_id
    session_id = current_user.session_id

    def disable(uow: UnitOfWork) -> str:
        account = uow.session.get_one(Account, account_id)
        service.reset_second_factor(uow.session, account, now=uow.now, keeping=session_id)
        return sessions.renew(uow.session, session_id, now=uow.now)

    browser_session.store_renewed_token(transact(disable))
    log_security_warning("second_factor_disabled", account=account_id)
    flash(_("Two-factor authentication is off. All other devices are signed out."), "done")
    return redirect(url_for("own_factor.show"), code=303)


def _set_up_page(secret: str, problem: str = "") -> str:
    uri = two_factor.provisioning_uri(secret, current_user.login)
    return render_template(
        "accounts/set_up_factor.html",
        qr_code=qr_code_svg(uri),
        address=uri,
        secret_text=grouped(secret),
        encrypted_secret=form_cipher().seal(secret, purpose=_purpose()),
        problem=problem,
        is_required=_is_needed(),
        next_url=LinkedNextPage().url(),
    )


def _codes_page(codes: list[str], *, new: bool) -> str:
    return render_template(
        "accounts/recovery_codes.html",
        codes=codes,
        is_first_set=new,
        login=current_user.login,
        next_url=LinkedNextPage().url() or "/",
    )


def _purpose() -> str:
    """Return the encryption context that ties the secret in the set-up page to this session and account."""
    return f"setting up in session {current_user.session_id} of account {current_user.account_id}"


def _is_needed() -> bool:
    return needs_second_factor(current_user.capacities, composition().settings)
