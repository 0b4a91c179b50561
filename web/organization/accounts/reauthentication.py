"""Makes users confirm their identity before a security change, unless they did so in the last few minutes.

The confirmation page holds the submitted form, and sends it again together with the password or code.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable
from functools import wraps
from typing import Any, TypeVar

from flask import redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import ngettext
from flask_login import current_user

from saanphaen.engine import SYSTEM, UnitOfWork
from saanphaen.web.core.composition import composition, reading, transact
from saanphaen.web.core.encryption import SealBroken, current_cipher
from saanphaen.web.core.http.preferences import safe_page_url
from saanphaen.web.core.http.submitted_forms import PROOF, TRANSIENT_FIELDS, form_source_url
from saanphaen.web.core.inputs import Action, Parameter
from saanphaen.web.core.runtime.cpu_slots import heavy_computation
from saanphaen.web.organization.accounts import browser_session, identities, service
from saanphaen.web.organization.accounts.credentials import lockout, sessions, two_factor
from saanphaen.web.organization.accounts.credentials.lockout import wait_in_minutes
from saanphaen.web.organization.accounts.credentials.password_hashing import matches_password_hash
from saanphaen.web.organization.accounts.security_log import log_security_event, log_security_warning

View = TypeVar("View", bound=Callable[..., Any])


class ProofAction(Action):
    """The password or code that the confirmation page adds to a form."""

    proof = Parameter(str, name=PROOF)


def requires_reauthentication(view: View) -> View:
    """Decorate a view so that users who have not confirmed their identity recently are asked to do so first."""

    @wraps(view)
    def guarded(*arguments: Any, **keywords: Any) -> Any:
        if current_user.confirmed:
            return view(*arguments, **keywords)
        if request.method in {"GET", "HEAD"}:
            return redirect(url_for("own_password.confirm", next=_return_url()), code=303)
        if (proof := ProofAction().proof) is None:
            return confirm_page("", _return_url(), resubmits_form=True)
        if problem := confirm_identity(proof):
            return confirm_page(problem, _return_url(), resubmits_form=True), 422
        return view(*arguments, **keywords)

    return guarded  # type: ignore[return-value]  # the same signature


def confirm_identity(typed: str) -> str:
    """Check the code, or the password if there is no second factor, and mark the session as confirmed.

    Return an error message, or an empty string on success.
    """
    with reading() as read:
        has_factor = two_factor.find(read.session, current_user.account_id) is not None
    if not typed:
        return str(_("Type the code.") if has_factor else _("Type your password."))
    problem = check(password="", code=typed) if has_factor else check(password=typed)
    if not problem:
        browser_session.store_renewed_token(renew_confirmed())
    return problem


def confirm_page(problem: str, next_url: str, *, resubmits_form: bool = False) -> str:
    """Render the page that asks the user to confirm their identity.

    Args:
        problem: The error message for the previous attempt.
        next_url: The page to go to afterwards.
        resubmits_form: Whether the page holds the submitted form and sends it again with the password or code.
    """
    with reading() as read:
        has_factor = two_factor.find(read.session, current_user.account_id) is not None
        linked_issuers = {
            identity.issuer for identity in identities.linked_identities(read.session, current_user.account_id)
        }
    providers = [provider for provider in composition().settings.sign_in_providers if provider.issuer in linked_issuers]
    credential_field = "code" if has_factor else "password"
    return render_template(
        "accounts/confirm.html",
        problem=problem,
        has_factor=has_factor,
        has_password=has_password(),
        providers=[] if has_factor else providers,
        next_url=next_url,
        form_action=request.full_path.rstrip("?") if resubmits_form else "",
        form_fields=carried_fields() if resubmits_form else (),
        credential_field=PROOF if resubmits_form else credential_field,
    )


def carried_fields() -> list[tuple[str, str]]:
    """Return the submitted form without its proof, for a page that asks a question and then sends the form again."""
    return [(name, value) for name, value in request.form.items(multi=True) if name not in TRANSIENT_FIELDS]


def has_password() -> bool:
    """Return whether the signed-in user has a password with which they may sign in."""
    with reading() as read:
        account = service.get_account(read.session, current_user.account_id)
        stored = account.password_hash if account is not None else None
    return bool(stored) and identities.may_use_password(current_user.login, composition().settings)


def check(*, password: str, code: str = "") -> str:
    """Check the signed-in user's password or code, and return an error message or an empty string.

    If a two-factor code is given, it is checked instead of the password. Both count towards the lockout.
    """
    person = current_user
    buckets = lockout.confirm_buckets(person.account_id, settings=composition().settings)
    wait = transact(lambda uow: lockout.count_attempt(uow.session, buckets, uow.now), actor=SYSTEM)
    if wait is not None:
        log_security_warning("confirmation_throttled", account=person.account_id, session=person.session_id)
        return lockout_message(wait)
    problem = _check_code(person.account_id, code) if code else _check_password(password)
    if problem:
        log_security_warning("confirmation_failed", account=person.account_id, session=person.session_id)
        return problem
    transact(lambda uow: lockout.refund_attempt(uow.session, buckets), actor=SYSTEM)
    log_security_event("confirmed", account=person.account_id, session=person.session_id)
    return ""


def lockout_message(wait: dt.timedelta) -> str:
    """Return the message that there were too many attempts, with the time to wait."""
    return str(
        ngettext(
            "There were too many attempts. Try again in %(num)d minute.",
            "There were too many attempts. Try again in %(num)d minutes.",
            wait_in_minutes(wait),
        )
    )


def is_present_password(password: str) -> bool:
    """Return whether this is the signed-in user's password. Callers must count attempts that could be guesses."""
    with reading() as read:
        account = service.get_account(read.session, current_user.account_id)
        stored = account.password_hash if account is not None else None
    with heavy_computation():
        return matches_password_hash(stored, password)


def renew_confirmed() -> str:
    """Record that the user has confirmed their identity, and return the session's new token."""
    session_id = current_user.session_id

    def renew_session(uow: UnitOfWork) -> str:
        return sessions.renew(uow.session, session_id, now=uow.now, confirmed=True)

    return transact(renew_session)


def _return_url() -> str:
    """Return the user's current page: the requested one, or the one that sent the form."""
    if request.method == "GET":
        return request.full_path.rstrip("?")
    return safe_page_url(form_source_url(), url_for("own_sessions.show"))


def _check_password(password: str) -> str:
    return "" if is_present_password(password) else str(_("The password is incorrect."))


def _check_code(account_id: int, code: str) -> str:
    try:
        with reading() as read:
            proof = two_factor.find_proof(read.session, account_id, code, current_cipher(), read.now)
    except SealBroken:
        return str(_("The authenticator cannot be checked at the moment. Use a recovery code."))
    if proof is None or not transact(
        lambda uow: two_factor.use_up(uow.session, account_id, proof, now=uow.now), actor=SYSTEM
    ):
        return str(_("This code is incorrect or has already been used. Enter the one shown now."))
    return ""
