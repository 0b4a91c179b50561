"""The page that a one-time link opens. It sets a password, shows the sign-in name and signs the user in."""

from __future__ import annotations

from typing import Final

from flask import Blueprint, render_template, url_for
from flask_babel import lazy_gettext as _l
from flask_wtf.csrf import CSRFError
from werkzeug.wrappers import Response

from saanphaen.engine import SYSTEM, UnitOfWork
from saanphaen.web.core.composition import Reading, composition, directory, reading, transact
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.core.runtime.cpu_slots import heavy_computation
from saanphaen.web.organization.accounts import browser_session, service
from saanphaen.web.organization.accounts.authentication import link_use
from saanphaen.web.organization.accounts.authentication.password_form import (
    NewPasswordForm,
    unchanged_password_message,
)
from saanphaen.web.organization.accounts.authentication.sign_in import finish_sign_in
from saanphaen.web.organization.accounts.browser_session import NewSession
from saanphaen.web.organization.accounts.credentials import lockout, one_time_links
from saanphaen.web.organization.accounts.credentials.one_time_links import LinkStatus
from saanphaen.web.organization.accounts.credentials.password_hashing import (
    hash_password,
    matches_password_hash,
)
from saanphaen.web.organization.accounts.identities import linked_identities, may_use_password
from saanphaen.web.organization.accounts.inputs import Credentials
from saanphaen.web.organization.accounts.models import Account, OneTimeLink
from saanphaen.web.organization.accounts.reauthentication import lockout_message
from saanphaen.web.organization.accounts.security_log import log_security_event, log_security_warning
from saanphaen.web.organization.accounts.sign_in_names import format_login, sign_in_names_of

_MAX_CODE_LENGTH: Final = 64
blueprint = Blueprint("beginning", __name__)
set_access_heading(blueprint, "everybody")


@blueprint.get("/begin")
@public
@describe_route(_l("One-time link page"), expect.ANYONE)
def show() -> str:
    """Ask for the code of a link. The page fills it in automatically from the URL's fragment.

    Mail scanners open every URL in an email, so opening this page does not use up the link.
    """
    return _code_page()


@blueprint.post("/begin")
@public
@describe_route(_l("Set the password of the account that a one-time link is for"), expect.ANYONE.checked)
def go_on() -> tuple[str, int] | Response:
    """Show whose password the link sets or, if a new password was submitted, set it and sign the person in."""
    with reading() as read:
        link, link_status = _link(read)
        if link is None or link_status is not LinkStatus.OPEN:
            return _page(read, link, link_status)
        account = read.session.get_one(Account, link.account_id)
        form = NewPasswordForm(account.id)
        if not (form.has_new_password and may_use_password(account.login, composition().settings) and form.validate()):
            return _page(read, link, link_status, form)
        password = form.new_password
        account_id = account.id
        link_id = link.id
        purpose = link.purpose
        stored_hash = account.password_hash
    if stored_hash and (problem := _password_reuse_error(account_id, stored_hash, password)):
        form.add_error("new_password", problem)
        with reading() as read:
            return _page(read, *_link(read), form)
    with heavy_computation():
        hashed = hash_password(password)
    new_session = transact(lambda uow: _set_password(uow, link_id, account_id, hashed), actor=SYSTEM)
    if new_session is None:  # Another request used the link first.
        return _code_page(LinkStatus.USED), 422
    log_security_event("password_set_by_link", account=account_id, purpose=purpose)
    return finish_sign_in(new_session, account_id)


@blueprint.errorhandler(CSRFError)
def show_anew(_error: CSRFError) -> tuple[str, int]:
    """Show the page again if the user has signed in or out in another window. The form still contains the code."""
    with reading() as read:
        page, _status = _page(read, *_link(read))
        return page, 400


def _link(read: Reading) -> tuple[OneTimeLink | None, LinkStatus]:
    return one_time_links.find_link(read.session, Credentials().code, now=read.now)


def _password_reuse_error(account_id: int, stored_hash: str, password: str) -> str:
    """Return an error message if the new password is the account's current one.

    The check counts like a sign-in attempt, so that somebody who finds a link cannot use it to guess the password.
    """
    buckets = lockout.confirm_buckets(account_id, settings=composition().settings)
    wait = transact(lambda uow: lockout.count_attempt(uow.session, buckets, uow.now), actor=SYSTEM)
    if wait is not None:
        log_security_warning("password_repetition_throttled", account=account_id)
        return lockout_message(wait)
    with heavy_computation():
        return unchanged_password_message() if matches_password_hash(stored_hash, password) else ""


def _set_password(uow: UnitOfWork, link_id: int, account_id: int, hashed: str) -> NewSession | None:
    """Use up the link, set the password, and open a session that replaces the browser's current one."""
    account = service.get_account(uow.session, account_id)
    link = uow.session.get(OneTimeLink, link_id)
    if account is None or link is None or not link_use.accept_link(uow, account, link):
        return None
    is_addition = link_use.keeps_work_accounts(account, link)
    service.change_password(uow.session, account, hashed, now=uow.now, keeps_work_accounts=is_addition)
    lockout.clear(uow.session, account_id=account.id)
    return browser_session.open_browser_session(uow, account)


def _page(
    read: Reading, link: OneTimeLink | None, link_status: LinkStatus, form: NewPasswordForm | None = None
) -> tuple[str, int]:
    """Return the password form or, for an invalid link, the page that explains what to do."""
    if link is None or link_status is not LinkStatus.OPEN:
        log_security_warning("link_refused", account=link.account_id if link is not None else None, reason=link_status)
        return _code_page(link_status, link), 422
    account = read.session.get_one(Account, link.account_id)
    settings = composition().settings
    login = sign_in_names_of(read.session, [account], now=read.now)[account.id]
    return (form or NewPasswordForm(account.id)).render(
        "accounts/begin_password.html",
        code=Credentials().code,
        comes_back_to=_link_url(),
        link=link,
        login=login,
        other_login=format_login(account.login) if login != format_login(account.login) else "",
        may_use_password=may_use_password(account.login, settings),
        providers=settings.sign_in_providers if link_use.may_link_work_account(account, link, settings) else (),
        is_in_use=account.has_begun,
        unlinks_work_accounts=not link_use.keeps_work_accounts(account, link)
        and bool(linked_identities(read.session, account)),
        removes_second_factor=link_use.removes_second_factor(read.session, account, link),
        name=directory().names_of(read.session, [account.person_id]).get(account.person_id, ""),
    )


def _code_page(link_status: LinkStatus | None = None, link: OneTimeLink | None = None) -> str:
    return render_template("accounts/begin.html", link_status=link_status, link=link, comes_back_to=_link_url())


def _link_url() -> str:
    """Return the URL that opened this page, so that changing the language can return to it."""
    return url_for("beginning.show", _anchor=Credentials().code[:_MAX_CODE_LENGTH] or None)
