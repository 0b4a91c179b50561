"""The pages for signing in and out.

They cover the name and password, two-factor authentication (the "second step"), the choice of a capacity (the position
in which the user works) and the demo's one-click sign-in. The sign-in page also explains why the browser's last session
ended. Flash messages use the style "done" for success and "due" for a warning.
"""

from __future__ import annotations

import ipaddress
import math
from collections.abc import Sequence

from flask import (
    Blueprint,
    abort,
    current_app,
    flash,
    make_response,
    redirect,
    render_template,
    request,
    session,
    url_for,
)
from flask_babel import LazyString, ngettext
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from sqlalchemy.exc import DBAPIError
from werkzeug.wrappers import Response

from saanphaen.engine import SYSTEM, DatabaseUnavailable, UnitOfWork
from saanphaen.web.core.composition import Reading, composition, directory, reading, transact
from saanphaen.web.core.encryption import SealBroken, current_cipher
from saanphaen.web.core.error_pages.error_handlers import SIGNED_OUT_TEXT_HOOK
from saanphaen.web.core.error_pages.error_texts import ErrorText
from saanphaen.web.core.http.preferences import resolve_sign_in_language, safe_page_url
from saanphaen.web.core.inputs import Action, Code, Parameter, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import public, signed_in
from saanphaen.web.core.runtime.cpu_slots import heavy_computation
from saanphaen.web.core.users.directory_port import DemoUnit
from saanphaen.web.organization.accounts import browser_session, service
from saanphaen.web.organization.accounts.browser_session import NewSession
from saanphaen.web.organization.accounts.credentials import lockout, sessions, two_factor
from saanphaen.web.organization.accounts.credentials.lockout import Bucket, wait_in_minutes
from saanphaen.web.organization.accounts.credentials.password_hashing import (
    hash_password,
    is_outdated,
    matches_password_hash,
)
from saanphaen.web.organization.accounts.credentials.sessions import EndReason, OpenSession, SignInStage
from saanphaen.web.organization.accounts.identities import may_use_password
from saanphaen.web.organization.accounts.inputs import Credentials, LinkedNextPage, NextPage
from saanphaen.web.organization.accounts.security_log import log_security_event, log_security_warning
from saanphaen.web.organization.accounts.sign_in_names import find_account

SESSION_END_MESSAGES: dict[EndReason, LazyString] = {
    EndReason.IDLE: _l("You were signed out due to inactivity. Your saved drafts are kept."),
    EndReason.ABSOLUTE: _l("You were signed out because your session expired. Your saved drafts are kept."),
    EndReason.RESTORED: _l("The system was restored from a backup. Sign in again and check your latest work."),
    EndReason.AUTHORITY_CHANGED: _l("Your positions have changed. Sign in again to act in the new ones."),
    EndReason.PASSWORD_CHANGED: _l("The password of this account was changed. Sign in with the new one."),
    EndReason.ADDRESS_CHANGED: _l("The email address of this account was changed. Sign in again."),
    EndReason.FACTOR_CHANGED: _l("This account's two-factor authentication was changed. Sign in again."),
    EndReason.IDENTITY_REMOVED: _l("A work account was unlinked from this account. Sign in again."),
    EndReason.BY_OWNER: _l("This session was ended from another device of yours."),
    EndReason.BY_ADMINISTRATOR: _l("An administrator has ended this session."),
    EndReason.DISABLED: _l("This account is closed. If that is not right, ask your administrator."),
}
_NOT_CARRIED_OUT = _l("Your last action was not carried out. Your saved drafts are kept.")
_POSITION_ENDED_ERRORS: dict[EndReason | None, ErrorText] = {
    EndReason.AUTHORITY_CHANGED: ErrorText(
        _l("A position of yours has ended or changed."),
        _NOT_CARRIED_OUT,
        _l("The work of a position that has ended goes to whoever holds it now. Sign in again to see what is yours."),
    ),
    EndReason.DISABLED: ErrorText(
        _l("Your positions have ended, or your account was closed."),
        _NOT_CARRIED_OUT,
        _l("Your work goes to whoever holds the position now. If that is not right, ask your administrator."),
    ),
}

blueprint = Blueprint("accounts", __name__)
set_access_heading(blueprint, "everybody")
blueprint.record_once(lambda state: state.app.extensions.update({SIGNED_OUT_TEXT_HOOK: position_ended_error}))


class SignInQuery(Query):
    """The provider at which a user who has signed out is still signed in."""

    left = Parameter(str)


class CapacityChoice(Action):
    """The position to work in and, in the demo, the person."""

    capacity = Code()
    person = Code()


def position_ended_error() -> ErrorText | None:
    """Return the error text for a form that was sent after a position ended. The form is shown but not resent."""
    try:
        return _POSITION_ENDED_ERRORS.get(browser_session_end_reason())
    except (DatabaseUnavailable, DBAPIError):
        return None


def browser_session_end_reason() -> EndReason | None:
    """Return why this browser's session ended, or None if it had none or is still signed in."""
    token = browser_session.present_token()
    if token is None or current_user.is_authenticated:
        return None
    with reading() as read:
        return sessions.why_ended(read.session, token, now=read.now, settings=composition().settings)


@blueprint.get("/sign-in")
@public
@describe_route(_l("Sign-in page"), expect.ANYONE)
def sign_in() -> str:
    """Ask for name and password; in demo mode also list the demo people."""
    return _sign_in_page()


@blueprint.post("/sign-in")
@public
@describe_route(_l("Sign in"), expect.ANYONE.checked)
def sign_in_submit() -> tuple[str, int] | Response:
    """Check name and password.

    The same queries and hashing happen whether the name is unknown, the account is closed or the password is wrong.
    """
    typed_login = Credentials().login
    password = Credentials().password
    with reading() as read:
        account = find_account(read.session, typed_login, now=read.now)
        login = account.login if account is not None else service.clean_login(typed_login)
        is_open = account is not None and account.is_open(read.now) and may_use_password(login, composition().settings)
        stored_hash = account.password_hash if account is not None and is_open else None
        account_id = account.id if account is not None else None
        buckets = lockout.sign_in_buckets(
            login,
            request.remote_addr or "",
            account_id=account_id,
            is_known_address=sessions.is_known_address(read.session, login, request.remote_addr or ""),
            settings=composition().settings,
        )
        wait = lockout.remaining_wait(read.session, buckets, read.now)
    verified_hash: str | None = None
    if wait is None:
        with heavy_computation():  # This waits for a CPU slot. Attempts that are still queued are not counted.
            wait = transact(lambda uow: lockout.count_attempt(uow.session, buckets, uow.now), actor=SYSTEM)
            if wait is None and matches_password_hash(stored_hash, password):
                verified_hash = hash_password(password) if is_outdated(stored_hash or "") else stored_hash
    if wait is not None:
        log_security_warning("sign_in_throttled", account=account_id, seconds=math.ceil(wait.total_seconds()))
        return sign_in_error_response(
            _lockout_message(wait_in_minutes(wait)), 429, retry_after=math.ceil(wait.total_seconds())
        )
    if verified_hash is None:
        log_security_warning("sign_in_failed", account=account_id)
        return sign_in_error_response(_wrong_credentials_message(typed_login), 422)
    new_session = transact(lambda uow: _open_session(uow, login, stored_hash, verified_hash, buckets), actor=SYSTEM)
    if new_session is None:  # The account was closed, or its password changed, during the check.
        return sign_in_error_response(_wrong_credentials_message(typed_login), 422)
    return finish_sign_in(new_session, account_id)


@blueprint.get("/sign-in/code")
@public
@describe_route(_l("Two-factor sign-in page"), expect.ANY_USER)
def second_step() -> str | Response:
    """Ask for the code of the authenticator."""
    with reading() as read:
        if _session_awaiting_code(read) is None:
            return _restart_sign_in()
    return _code_page()


@blueprint.post("/sign-in/code")
@public
@describe_route(_l("Verify a two-factor code"), expect.ANY_USER)
def second_step_submit() -> tuple[str, int] | str | Response:
    """Check the code of the authenticator, or a recovery code."""
    settings = composition().settings
    with reading() as read:
        web_session = _session_awaiting_code(read)
        if web_session is None:
            return _restart_sign_in()
        is_known_address = sessions.is_known_address(read.session, web_session.login, request.remote_addr or "")
        buckets = lockout.code_buckets(
            web_session.account_id, request.remote_addr or "", is_known_address=is_known_address, settings=settings
        )
        wait = lockout.remaining_wait(read.session, buckets, read.now)
    wait = wait or transact(lambda uow: lockout.count_attempt(uow.session, buckets, uow.now), actor=SYSTEM)
    if wait is not None:
        log_security_warning("second_step_throttled", account=web_session.account_id, session=web_session.id)
        return _code_page(_lockout_message(wait_in_minutes(wait))), 429
    try:
        with reading() as read:
            typed_code = Credentials().code
            proof = two_factor.find_proof(read.session, web_session.account_id, typed_code, current_cipher(), read.now)
    # The authenticator's stored secret cannot be decrypted.
    except SealBroken:
        log_security_warning("second_factor_unreadable", account=web_session.account_id)
        return _code_page(_("The authenticator cannot be checked at the moment. Use a recovery code.")), 422
    new_session = None
    if proof is not None:
        new_session = transact(lambda uow: _complete_two_factor(uow, web_session, proof, buckets), actor=SYSTEM)
    if proof is None or new_session is None:
        log_security_warning("second_step_failed", account=web_session.account_id, session=web_session.id)
        return _code_page(_("This code is incorrect or has already been used. Enter the one shown now.")), 422
    if proof.recovery_code is not None:
        with reading() as read:
            codes_left = two_factor.recovery_codes_left(read.session, web_session.account_id)
        log_security_event("recovery_code_used", account=web_session.account_id, left=codes_left)
        message = ngettext("You have %(num)d recovery code left.", "You have %(num)d recovery codes left.", codes_left)
        response = finish_sign_in(new_session, web_session.account_id)
        flash(message, "due" if codes_left <= two_factor.FEW_RECOVERY_CODES else "done")
        return response
    return finish_sign_in(new_session, web_session.account_id)


@blueprint.get("/sign-out")
@public
@describe_route(_l("Sign-out page"), expect.ANYONE)
def ask_sign_out() -> str:
    """Show a sign-out button. A GET request does not sign out, so a link from somebody else cannot either."""
    return render_template("accounts/sign_out.html")


@blueprint.post("/sign-out")
@public
@describe_route(_l("Sign out"), expect.ANYONE)
def sign_out() -> Response:
    """End this session."""
    if current_user.is_authenticated:
        log_security_event("signed_out", account=current_user.account_id, session=current_user.session_id)
    provider_key = session.pop(browser_session.LAST_PROVIDER_KEY, None)
    transact(browser_session.end_browser_session, actor=SYSTEM)
    flash(_("You have signed out."), "done")
    # With `left`, the sign-in page offers to sign out of that provider too.
    return redirect(url_for("accounts.sign_in", left=provider_key), code=303)


@blueprint.post("/capacity")
@signed_in
@describe_route(_l("Switch to another of your positions"), expect.POSITION_HOLDER, heading="account")
def capacity() -> Response:
    """Switch to another of the user's positions. The session gets a new token, because its rights change."""
    chosen = next((option for option in current_user.capacities if option.id == CapacityChoice().capacity), None)
    if chosen is None:
        abort(403)
    session_id = current_user.session_id

    def switch_capacity(uow: UnitOfWork) -> str:
        sessions.choose_capacity(uow.session, session_id, chosen.id)
        return sessions.renew(uow.session, session_id, now=uow.now)

    browser_session.store_renewed_token(transact(switch_capacity))
    flash(_("You are now working as %(title)s.", title=chosen.called), "done")
    return redirect(NextPage().url("/"), code=303)


@blueprint.post("/demo/switch")
@public
@describe_route(_l("Sign in as a demo user (demo mode only)"), expect.ANYONE)
def demo_switch() -> Response:
    """Sign in as a demo person. This works only in demo mode, and only from the local machine."""
    if not is_demo_visitor():
        abort(404)

    def open_demo_session(uow: UnitOfWork) -> NewSession | None:
        account = service.find_account_of_person(uow.session, CapacityChoice().person, now=uow.now)
        if account is None:
            return None
        return browser_session.open_browser_session(
            uow, account, capacity=CapacityChoice().capacity, skip_two_factor=True
        )

    new_session = transact(open_demo_session, actor=SYSTEM)
    if new_session is None:
        abort(404)
    return finish_sign_in(new_session, None)


def _open_session(
    uow: UnitOfWork, login: str, stored_hash: str | None, verified_hash: str | None, buckets: Sequence[Bucket]
) -> NewSession | None:
    """Open a session after a correct password, unless the account has been closed or its password changed."""
    account = service.find_account(uow.session, login, now=uow.now)
    if account is None or account.password_hash != stored_hash:
        return None
    lockout.refund_attempt(uow.session, buckets)
    service.upgrade_password_hash(account, verified_hash)
    return browser_session.open_browser_session(uow, account)


def _complete_two_factor(
    uow: UnitOfWork, web_session: OpenSession, proof: two_factor.Proof, buckets: Sequence[Bucket]
) -> NewSession | None:
    """Complete a sign-in with a correct code, unless the code was used or the account closed in the meantime."""
    settings = composition().settings
    token = browser_session.second_step_token() or ""
    if sessions.find_session_awaiting_code(uow.session, token, now=uow.now, settings=settings) is None:
        return None
    if not two_factor.use_up(uow.session, web_session.account_id, proof, now=uow.now):
        return None
    lockout.refund_attempt(uow.session, buckets)
    new_token = sessions.promote(uow.session, web_session.id, SignInStage.FULL, now=uow.now, settings=settings)
    return NewSession(web_session.id, new_token, SignInStage.FULL, resolve_sign_in_language(uow, web_session.person_id))


def finish_sign_in(
    new_session: NewSession, account_id: int | None, *, next_url: str | None = None, **facts: str
) -> Response:
    """Give the browser its session, and redirect to the requested page. By default, the form names that page."""
    next_url = safe_page_url(NextPage().next if next_url is None else next_url, "")
    browser_session.store_in_cookie(new_session)
    if new_session.stage is SignInStage.CODE:
        log_security_event("first_step_passed", account=account_id, session=new_session.session_id, **facts)
        return redirect(url_for("accounts.second_step", next=next_url or None), code=303)
    log_security_event(
        "signed_in", account=account_id, session=new_session.session_id, stage=new_session.stage, **facts
    )
    if new_session.stage is SignInStage.ENROL:
        return redirect(url_for("own_factor.show", next=next_url or None), code=303)
    return redirect(next_url or "/", code=303)


def _session_awaiting_code(read: Reading) -> OpenSession | None:
    token = browser_session.second_step_token()
    if token is None:
        return None
    return sessions.find_session_awaiting_code(read.session, token, now=read.now, settings=composition().settings)


def _restart_sign_in() -> Response:
    if current_user.is_authenticated:  # The user returned with the browser's Back button.
        return redirect(LinkedNextPage().url("/"), code=303)
    flash(_("The sign-in timed out or was cancelled. Enter your name and password again."), "due")
    return redirect(url_for("accounts.sign_in", next=LinkedNextPage().url() or None), code=303)


def _wrong_credentials_message(typed: str) -> str:
    """Return the message for a wrong name or password. For an email address, add advice about shared addresses."""
    message = _("Incorrect name or password.")
    if "@" not in typed:
        return str(message)
    shared = _(
        "If you share an email address with colleagues, sign in with your six-digit account name. To get it, use "
        "“Forgotten your password?” or ask an administrator."
    )
    return f"{message} {shared}"


def _lockout_message(minutes: int) -> str:
    return str(
        ngettext(
            "There were too many attempts. Try again in %(num)d minute.",
            "There were too many attempts. Try again in %(num)d minutes.",
            minutes,
        )
    )


def sign_in_error_response(
    problem: str, status: int, *, retry_after: int | None = None, next_url: str = ""
) -> Response:
    """Return the sign-in page with an error message."""
    response = make_response(_sign_in_page(problem, next_url), status)
    if retry_after is not None:
        response.headers["Retry-After"] = str(retry_after)
    return response


def _code_page(problem: str = "") -> str:
    next_url = LinkedNextPage().url()
    return render_template(
        "accounts/second_step.html",
        problem=problem,
        next_url=next_url,
        heads_help=composition().settings.units_manage_staff,
    )


def _sign_in_page(problem: str = "", next_url: str = "") -> str:
    groups: Sequence[DemoUnit] = ()
    demo = is_demo_visitor()
    settings = composition().settings
    if demo:
        with reading() as read:
            groups = directory().demo_people(read.session, read.now)
    has_tour = demo and "demo" in current_app.blueprints
    return render_template(
        "demo/start.html" if has_tour else "accounts/sign_in.html",
        problem=problem,
        session_end_message=SESSION_END_MESSAGES.get(reason, "")
        if not problem and (reason := browser_session_end_reason())
        else "",
        login=Credentials().login,
        next_url=safe_page_url(next_url or LinkedNextPage().next, ""),
        providers=settings.sign_in_providers,
        previous_provider=next(
            (provider for provider in settings.sign_in_providers if provider.key == SignInQuery().left), None
        ),
        only_emergency=bool(settings.emergency_account),
        demo=demo,
        demo_units=groups,
    )


def is_demo_visitor() -> bool:
    """Return whether one-click sign-in is allowed, which requires demo mode, and its key or a local browser."""
    settings = composition().settings
    if not settings.demo or settings.demo_key:  # No request reaches a shared demo without its key.
        return settings.demo
    try:
        return ipaddress.ip_address(request.remote_addr or "").is_loopback
    except ValueError:
        return False
