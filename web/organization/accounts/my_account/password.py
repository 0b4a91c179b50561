"""The pages on which users change their password, and confirm their identity before other changes."""

from __future__ import annotations

from flask import Blueprint, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import composition, reading, transact
from web.core.http.preferences import safe_page_url
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route, set_access_heading
from web.core.permissions.route_guards import open_during_password_setup, open_during_two_factor_setup, signed_in
from web.core.runtime.cpu_slots import heavy_computation
from web.core.task_forms import FormError
from web.organization.accounts import browser_session, reauthentication, service
from web.organization.accounts.authentication.password_form import (
    guessable_words_of,
    unchanged_password_message,
    validate_new_password,
)
from web.organization.accounts.credentials import sessions
from web.organization.accounts.credentials.password_hashing import MAX_LENGTH, MIN_LENGTH, hash_password
from web.organization.accounts.invites.link_emails import has_mail
from web.organization.accounts.security_log import log_security_event

blueprint = Blueprint("own_password", __name__, url_prefix="/account")
set_access_heading(blueprint, "account")


@blueprint.get("/password")
@signed_in
@open_during_password_setup
@describe_route(_l("Password change form"), expect.ANY_USER)
def show() -> str:
    """Ask for the current and the new password."""
    return _password_page([])


@blueprint.post("/password")
@signed_in
@open_during_password_setup
@describe_route(_l("Change your password"), expect.ANY_USER.checked)
def change() -> tuple[str, int] | Response:
    """Change the password. All other sessions end, and this one gets a new token.

    A user who has just signed in with a password that somebody else set does not have to type it again.
    """
    if not reauthentication.has_password():
        return _password_page([]), 422
    current, new, again = (request.form.get(name, "") for name in ("password", "new_password", "again"))
    errors = _problems(current, new, again)
    if not errors and _needs_current_password() and (problem := reauthentication.check(password=current)):
        errors.append(FormError("password", problem))
    if not errors and current_user.must_choose and reauthentication.is_present_password(new):
        errors.append(FormError("new_password", unchanged_password_message()))
    if errors:
        return _password_page(errors), 422
    with heavy_computation():
        hashed = hash_password(new)
    account_id = current_user.account_id
    session_id = current_user.session_id

    def save_password(uow: UnitOfWork) -> str:
        account = service.get_account(uow.session, account_id)
        assert account is not None, "the session's account"
        service.change_password(uow.session, account, hashed, now=uow.now, keeping=session_id)
        return sessions.renew(uow.session, session_id, now=uow.now, confirmed=True)

    browser_session.store_renewed_token(transact(save_password))
    log_security_event("password_changed", account=account_id)
    flash(_("Your password has been changed. All other devices are signed out."), "done")
    return redirect(safe_page_url(request.form.get("next"), url_for("own_sessions.show")), code=303)


@blueprint.get("/confirm")
@signed_in
@open_during_two_factor_setup
@describe_route(_l("Identity confirmation form"), expect.ANY_USER)
def confirm() -> str:
    """Ask the user to confirm their identity."""
    return reauthentication.confirm_page("", safe_page_url(request.args.get("next"), ""))


@blueprint.post("/confirm")
@signed_in
@open_during_two_factor_setup
@describe_route(_l("Confirm your identity"), expect.ANY_USER.checked)
def confirm_submit() -> tuple[str, int] | Response:
    """Check the password or code, and return the user to the page that they came from."""
    typed = request.form.get("code") or request.form.get("password", "")
    if problem := reauthentication.confirm_identity(typed):
        return reauthentication.confirm_page(problem, safe_page_url(request.form.get("next"), "")), 422
    return redirect(safe_page_url(request.form.get("next"), url_for("own_sessions.show")), code=303)


def _needs_current_password() -> bool:
    # `must_choose` means that somebody else set the password, and `confirmed` that the user has just proved their
    # identity.
    return not (current_user.must_choose and current_user.confirmed)


def _problems(current: str, new: str, again: str) -> list[FormError]:
    missing = (
        [FormError("password", _("Type your current password."))] if _needs_current_password() and not current else []
    )
    with reading() as read:
        account = service.get_account(read.session, current_user.account_id)
        personal_words = guessable_words_of(read.session, account) if account is not None else ()
    return missing + validate_new_password(new, again, personal_words=personal_words, present=current)


def _password_page(errors: list[FormError]) -> str:
    return render_template(
        "accounts/password.html",
        has_password=reauthentication.has_password(),
        can_reset_by_email=has_mail(composition().settings) and not composition().settings.emergency_account,
        needs_current_password=_needs_current_password(),
        errors=errors,
        min_length=MIN_LENGTH,
        max_length=MAX_LENGTH,
        next_url=safe_page_url(request.values.get("next"), ""),
    )
