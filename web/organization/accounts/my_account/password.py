"""The pages on which users change their password, and confirm their identity before other changes."""

from __future__ import annotations

from flask import Blueprint, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import composition, reading, transact
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import (
    open_during_password_setup,
    open_during_two_factor_setup,
    signed_in,
)
from saanphaen.web.core.runtime.cpu_slots import heavy_computation
from saanphaen.web.organization.accounts import browser_session, identities, reauthentication, service
from saanphaen.web.organization.accounts.authentication.password_form import (
    PasswordChangeForm,
    unchanged_password_message,
)
from saanphaen.web.organization.accounts.credentials import sessions
from saanphaen.web.organization.accounts.credentials.password_hashing import hash_password
from saanphaen.web.organization.accounts.inputs import Credentials, LinkedNextPage, NextPage
from saanphaen.web.organization.accounts.invites.link_emails import has_mail
from saanphaen.web.organization.accounts.security_log import log_security_event

blueprint = Blueprint("own_password", __name__, url_prefix="/account")
set_access_heading(blueprint, "account")


@blueprint.get("/password")
@signed_in
@open_during_password_setup
@describe_route(_l("Password change form"), expect.ANY_USER)
def show() -> str:
    """Ask for the current and the new password."""
    return _password_page(_password_form())


@blueprint.post("/password")
@signed_in
@open_during_password_setup
@describe_route(_l("Change your password"), expect.ANY_USER.checked)
def change() -> tuple[str, int] | Response:
    """Change the password. All other ways in end, and this session gets a new token.

    A user who has just signed in with a password that somebody else set does not have to type it again.
    """
    form = _password_form()
    if not reauthentication.has_password() or not form.validate():
        return _password_page(form), 422
    if form.needs_current and (problem := reauthentication.check(password=form.password)):
        form.add_error("password", problem)
    elif current_user.must_choose and reauthentication.is_present_password(form.new_password):
        form.add_error("new_password", unchanged_password_message())
    if form.errors:
        return _password_page(form), 422
    with heavy_computation():
        hashed = hash_password(form.new_password)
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
    return redirect(NextPage().url(url_for("own_sessions.show")), code=303)


@blueprint.get("/confirm")
@signed_in
@open_during_two_factor_setup
@describe_route(_l("Identity confirmation form"), expect.ANY_USER)
def confirm() -> str:
    """Ask the user to confirm their identity."""
    return reauthentication.confirm_page("", LinkedNextPage().url())


@blueprint.post("/confirm")
@signed_in
@open_during_two_factor_setup
@describe_route(_l("Confirm your identity"), expect.ANY_USER.checked)
def confirm_submit() -> tuple[str, int] | Response:
    """Check the password or code, and return the user to the page that they came from."""
    typed = Credentials().code or Credentials().password
    if problem := reauthentication.confirm_identity(typed):
        return reauthentication.confirm_page(problem, NextPage().url()), 422
    return redirect(NextPage().url(url_for("own_sessions.show")), code=303)


def _password_form() -> PasswordChangeForm:
    # `must_choose` means that somebody else set the password, and `confirmed` that the user has just proved their
    # identity.
    needs_current = not (current_user.must_choose and current_user.confirmed)
    return PasswordChangeForm(current_user.account_id, needs_current=needs_current)


def _password_page(form: PasswordChangeForm) -> str:
    with reading() as read:
        has_work_account = bool(identities.linked_identities(read.session, current_user.account_id))
    return render_template(
        "accounts/password.html",
        unlinks_work_accounts=has_work_account,
        has_password=reauthentication.has_password(),
        can_reset_by_email=has_mail(composition().settings) and not composition().settings.emergency_account,
        form=form,
        next_url=LinkedNextPage().url(),
    )
