"""Accounts: who may sign in, their sessions, and the capacity in which they act."""

from __future__ import annotations

from collections.abc import Sequence
from http import HTTPStatus
from typing import Final

import structlog
from flask import Flask, current_app, g
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import SYSTEM, ConcurrentUpdate, DatabaseUnavailable
from web.core.composition import EXTENSION, Composition, Reading, composition, directory, reading, unit_of_work
from web.core.http.extensions import login_manager
from web.core.http.preferences import select_locale
from web.core.http.prefetch import prefetch_for_view
from web.core.permissions.route_guards import is_background
from web.core.runtime.context_locals import present_request
from web.core.text.escalation import note_role_names
from web.core.text.translated_names import load_translations
from web.core.users.current_user import Capacity, SignedIn
from web.organization.accounts.account_log import opened_by_others
from web.organization.accounts.address_changes import StoredAccounts
from web.organization.accounts.admin_views import blueprint as users
from web.organization.accounts.authentication.forgotten_password import blueprint as forgotten
from web.organization.accounts.authentication.provider_sign_in import blueprint as with_provider
from web.organization.accounts.authentication.set_password import blueprint as beginning
from web.organization.accounts.authentication.sign_in import blueprint as signing_in
from web.organization.accounts.credentials import sessions
from web.organization.accounts.credentials.permissions_stamp import needs_second_factor, stamp_of, usual_of
from web.organization.accounts.credentials.sessions import CONFIRMED_FOR, EndReason, OpenSession, Stage
from web.organization.accounts.first_working_day import coming_of
from web.organization.accounts.identities import may_use_password
from web.organization.accounts.invites.views import blueprint as inviting
from web.organization.accounts.models import who_signs_in, whose_is_closed
from web.organization.accounts.my_account.identities import blueprint as own_identities
from web.organization.accounts.my_account.password import blueprint as own_password
from web.organization.accounts.my_account.sessions import blueprint as own_sessions
from web.organization.accounts.my_account.two_factor import blueprint as own_factor
from web.organization.accounts.security_log import note
from workflows.notifications.messages import ask_unread_ahead, unread_count
from workflows.organization.positions.successions import has_moved, written_since
from workflows.organization.safeguards.closed_accounts import know_closed
from workflows.organization.safeguards.last_administrator import keep_administrator
from workflows.organization.safeguards.two_person_rule import set_single_administrator
from workflows.organization.staffing.accounts import connect_accounts
from workflows.plans.signing.account_access import know_openings

log = structlog.get_logger("web.accounts")
_STAFFING: Final = "staffing"
"""The pages on which people change who is in which position."""
BLUEPRINTS = (
    signing_in, with_provider, beginning, forgotten, own_sessions, own_password, own_identities, own_factor, inviting,
    users,
)  # fmt: skip


def install_accounts(app: Flask) -> None:
    """Tell Flask-Login how to find a signed-in person, and connect the accounts to the engine."""
    login_manager.user_loader(_load)
    login_manager.init_app(app, add_context_processor=False)
    # As a global it is looked up only where a template names it: error pages must not ask a database that is away.
    app.jinja_env.globals["current_user"] = current_user
    app.jinja_env.globals["office_accounts"] = lambda: bool(composition().settings.sign_in_providers)
    parts: Composition = app.extensions[EXTENSION]
    connect_accounts(parts.engine, StoredAccounts(parts.settings))
    keep_administrator(parts.engine, who_signs_in(demo=parts.settings.demo))
    set_single_administrator(parts.engine, enabled=parts.settings.single_administrator)
    know_closed(parts.engine, whose_is_closed())
    know_openings(parts.engine, opened_by_others())
    app.after_request(_work_on)


def _load(token: str) -> SignedIn | None:
    settings = composition().settings
    with reading(hand_on=True) as read:
        opened = sessions.find_session(read.session, token, now=read.now, settings=settings)
        if opened is None:
            return None
        prefetch_for_view(read)
        ask_unread_ahead(read.session, opened.person_id)
        capacities = tuple(directory().capacities_of(read.session, opened.person_id, read.now))
        note_role_names(read.session)
        load_translations(read.session, select_locale())
        stamp = stamp_of(capacities, settings)
        goes_on = stamp == opened.authority or _has_moved(read, opened, capacities)
        user = SignedIn(
            token=token,
            session_id=opened.id,
            account_id=opened.account_id,
            person_id=opened.person_id,
            login=opened.login,
            name=(capacities and capacities[0].holder) or _name_of(read, opened),
            capacities=capacities,
            capacity=next((held for held in capacities if held.id == opened.capacity), usual_of(capacities)),
            coming=coming_of(read, opened.person_id, capacities),
            unread=unread_count(read.session, opened.person_id),
            must_choose=opened.must_choose and may_use_password(opened.login, settings),
            must_enrol=opened.stage is Stage.ENROL,
            confirmed=settings.demo or read.now - opened.confirmed_at <= CONFIRMED_FOR,
        )
        unwritten = read.now - opened.last_seen_at >= sessions.USE_WRITTEN_EVERY
    if not goes_on:
        _end_lapsed(opened)
        return None
    if stamp != opened.authority:
        with unit_of_work(SYSTEM) as uow:
            sessions.keep_authority(uow.session, opened.id, stamp)
    if unwritten and not is_background(current_app, present_request()) and not g.get("session_use_recorded"):
        g.session_use_recorded = True
        _record_use(opened)
    return user


def _name_of(read: Reading, opened: OpenSession) -> str:
    return directory().names_of(read.session, [opened.person_id]).get(opened.person_id, opened.login)


def _has_moved(read: Reading, opened: OpenSession, capacities: Sequence[Capacity]) -> bool:
    """Tell whether the person has gone straight to another position, which asks for no more than the one before.

    On 1 October governors change their provinces: they work on, with the rights of the new one.
    """
    session, settings = read.session, composition().settings
    if not capacities or not has_moved(session, opened.person_id, opened.created_at, read.now):
        return False
    later = written_since(session, opened.person_id, opened.created_at)
    then = directory().capacities_of(session, opened.person_id, opened.created_at)
    before = [held for held in then if held.id.partition("#")[0] not in later]
    return needs_second_factor(before, settings) or not needs_second_factor(capacities, settings)


def _work_on(response: Response) -> Response:
    """Let those go on who have just changed their own positions, as by a list in which they stand themselves.

    Where the new ones ask for a second step that the session has not seen it ends, as for everybody else.
    """
    request = present_request()
    if request.method != "POST" or request.blueprint != _STAFFING or response.status_code >= HTTPStatus.BAD_REQUEST:
        return response
    if not current_user.is_authenticated:
        return response
    settings = composition().settings
    with reading() as read:
        now = directory().capacities_of(read.session, current_user.person_id, read.now)
    before = stamp_of(current_user.capacities, settings)
    changed = stamp_of(now, settings) != before
    if changed and now and needs_second_factor(now, settings) <= needs_second_factor(current_user.capacities, settings):
        with unit_of_work(SYSTEM) as uow:
            sessions.keep_authority(uow.session, current_user.session_id, stamp_of(now, settings))
    return response


def _end_lapsed(opened: OpenSession) -> None:
    """End a session whose person may act in something else than when it began: nobody keeps what was taken away."""
    with unit_of_work(SYSTEM) as uow:
        sessions.end_session(uow.session, opened.id, opened.account_id, EndReason.AUTHORITY_CHANGED, now=uow.now)
    note("session_ended", account=opened.account_id, session=opened.id, reason=EndReason.AUTHORITY_CHANGED)


def _record_use(opened: OpenSession) -> None:
    """Write the sign of life in a transaction of its own; a page is not refused because that cannot be written."""
    try:
        with unit_of_work(SYSTEM) as uow:
            sessions.record_use(uow.session, opened.id, now=uow.now)
    except (DatabaseUnavailable, ConcurrentUpdate) as error:
        log.warning("session_use_not_recorded", code=error.code)
