"""The page that a one-time link opens: set a password, see under which name one signs in, and be signed in."""

from __future__ import annotations

from typing import Final

from flask import Blueprint, render_template, request, url_for
from flask_wtf.csrf import CSRFError
from werkzeug.wrappers import Response

from engine import SYSTEM, UnitOfWork
from web.core.composition import Reading, composition, directory, reading, transact
from web.core.permissions.route_guards import public
from web.core.runtime.cpu_slots import computing
from web.core.task_forms import FormError
from web.organization.accounts import browser_session, service
from web.organization.accounts.account_log import keep_use
from web.organization.accounts.authentication.password_form import own_words, problems_of, same_as_before
from web.organization.accounts.authentication.sign_in import let_in
from web.organization.accounts.browser_session import Entrance
from web.organization.accounts.credentials import lockout, one_time_links
from web.organization.accounts.credentials.one_time_links import Standing
from web.organization.accounts.credentials.password_hashing import MAX_LENGTH, MIN_LENGTH, hash_password, is_password
from web.organization.accounts.identities import may_use_password
from web.organization.accounts.models import Account, OneTimeLink
from web.organization.accounts.reauthentication import wait_words
from web.organization.accounts.security_log import note, warn
from web.organization.accounts.sign_in_names import names_of, spoken

_LONGEST_CODE: Final = 64
blueprint = Blueprint("beginning", __name__)


@blueprint.get("/begin")
@public
def show() -> str:
    """Ask for the code of a link; the page takes it from behind the # of its address by itself.

    Programs that look through mail open every address in it: by that nothing is used up.
    """
    return _code_page()


@blueprint.post("/begin")
@public
def go_on() -> tuple[str, int] | Response:
    """Show whose password the link sets; with a new password, set it and sign the person in."""
    new, again = request.form.get("new_password"), request.form.get("again", "")
    with reading() as read:
        link, standing = _link(read)
        if new is None or link is None or standing is not Standing.OPEN:
            return _page(read, link, standing, [])
        account = read.session.get_one(Account, link.account_id)
        if not may_use_password(account.login, composition().settings):
            return _page(read, link, standing, [])
        if errors := problems_of(new, again, own=own_words(read.session, account)):
            return _page(read, link, standing, errors)
        account_id, link_id, purpose, stored = account.id, link.id, link.purpose, account.password_hash
    if stored and (problem := _problem_with_repeating(account_id, stored, new)):
        with reading() as read:
            return _page(read, *_link(read), [FormError("new_password", problem)])
    with computing():
        hashed = hash_password(new)
    entrance = transact(lambda uow: _set_password(uow, link_id, account_id, hashed), actor=SYSTEM)
    if entrance is None:  # somebody was faster
        return _code_page(Standing.USED), 422
    note("password_set_by_link", account=account_id, purpose=purpose)
    return let_in(entrance, account_id)


@blueprint.errorhandler(CSRFError)
def show_anew(_error: CSRFError) -> tuple[str, int]:
    """Show the page once more to who signed in or out in another window meanwhile: the code is still in the form."""
    with reading() as read:
        page, _status = _page(read, *_link(read), [])
        return page, 400


def _link(read: Reading) -> tuple[OneTimeLink | None, Standing]:
    return one_time_links.find_link(read.session, request.form.get("code", ""), now=read.now)


def _problem_with_repeating(account_id: int, stored: str, new: str) -> str:
    """Return what is wrong with a password that the account has already.

    It is counted like an attempt to sign in: who has found a link shall not learn the password by guessing.
    """
    buckets = lockout.confirm_buckets(account_id, settings=composition().settings)
    wait = transact(lambda uow: lockout.charge(uow.session, buckets, uow.now), actor=SYSTEM)
    if wait is not None:
        warn("password_repetition_throttled", account=account_id)
        return wait_words(wait)
    with computing():
        return same_as_before() if is_password(stored, new) else ""


def _set_password(uow: UnitOfWork, link_id: int, account_id: int, hashed: str) -> Entrance | None:
    """Use the link up for a new password and open a session in the place of the one that this browser has."""
    account = service.get_account(uow.session, account_id)
    if account is None or not one_time_links.use_link(uow.session, link_id, now=uow.now):
        return None
    keep_use(uow, account, link_id)
    service.change_password(uow.session, account, hashed, now=uow.now)
    lockout.clear(uow.session, account_id=account.id)
    return browser_session.open_entrance(uow, account)


def _page(read: Reading, link: OneTimeLink | None, standing: Standing, errors: list[FormError]) -> tuple[str, int]:
    """Return the form for a password; of a link that opens nothing the page that says what to do."""
    if link is None or standing is not Standing.OPEN:
        warn("link_refused", account=link.account_id if link is not None else None, reason=standing)
        return _code_page(standing, link), 422
    account, settings = read.session.get_one(Account, link.account_id), composition().settings
    login = names_of(read.session, [account], now=read.now)[account.id]
    page = render_template(
        "accounts/begin_password.html",
        code=request.form["code"],
        comes_back_to=_address(),
        errors=errors,
        least=MIN_LENGTH,
        link=link,
        login=login,
        other_login=spoken(account.login) if login != spoken(account.login) else "",
        most=MAX_LENGTH,
        passwords=may_use_password(account.login, settings),
        providers=settings.sign_in_providers,
        name=directory().names_of(read.session, [account.person_id]).get(account.person_id, ""),
    )
    return page, 422 if errors else 200


def _code_page(standing: Standing | None = None, link: OneTimeLink | None = None) -> str:
    return render_template("accounts/begin.html", standing=standing, link=link, comes_back_to=_address())


def _address() -> str:
    """Return the link that has opened this page, to which a change of the language leads back."""
    return url_for("beginning.show", _anchor=request.form.get("code", "")[:_LONGEST_CODE] or None)
