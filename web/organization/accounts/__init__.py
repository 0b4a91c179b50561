"""Accounts: who may sign in, their sessions, and the capacity (position) in which they work.

At sign-in, a session stores a permissions stamp, which summarises the user's positions. Every request recomputes the
stamp, and a session whose stamp no longer matches normally ends.

Commands therefore need not know about sessions, and an order that expires by date takes effect too. A position's ID
must stay the same while its permission does, or its holder is signed out needlessly.
"""

from __future__ import annotations

from collections.abc import Sequence
from http import HTTPStatus
from typing import Final

import structlog
from flask import Flask, current_app, g, request
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import SYSTEM, ConcurrentUpdate, DatabaseUnavailable
from saanphaen.web.core.composition import (
    EXTENSION,
    Composition,
    Reading,
    composition,
    directory,
    reading,
    unit_of_work,
)
from saanphaen.web.core.http.extensions import login_manager
from saanphaen.web.core.http.preferences import select_locale
from saanphaen.web.core.http.prefetch import prefetch_for_view
from saanphaen.web.core.permissions.route_guards import is_background
from saanphaen.web.core.text.escalation import load_role_names
from saanphaen.web.core.text.translated_names import load_translations
from saanphaen.web.core.users.current_user import Capacity, SignedIn
from saanphaen.web.organization.accounts.account_log import access_by_others_query, admissions_query
from saanphaen.web.organization.accounts.address_changes import StoredAccounts
from saanphaen.web.organization.accounts.admin_views import blueprint as admin_blueprint
from saanphaen.web.organization.accounts.authentication.forgotten_password import (
    blueprint as forgotten_password_blueprint,
)
from saanphaen.web.organization.accounts.authentication.provider_sign_in import blueprint as provider_sign_in_blueprint
from saanphaen.web.organization.accounts.authentication.set_password import blueprint as set_password_blueprint
from saanphaen.web.organization.accounts.authentication.sign_in import blueprint as sign_in_blueprint
from saanphaen.web.organization.accounts.credentials import sessions
from saanphaen.web.organization.accounts.credentials.permissions_stamp import (
    compute_permissions_stamp,
    default_capacity_of,
    needs_second_factor,
)
from saanphaen.web.organization.accounts.credentials.sessions import CONFIRMED_FOR, EndReason, OpenSession, SignInStage
from saanphaen.web.organization.accounts.first_working_day import upcoming_position_of
from saanphaen.web.organization.accounts.identities import may_use_password
from saanphaen.web.organization.accounts.invitation_commands import welcome_appointed
from saanphaen.web.organization.accounts.invites.views import blueprint as invites_blueprint
from saanphaen.web.organization.accounts.models import can_sign_in_query, closed_accounts_query
from saanphaen.web.organization.accounts.my_account.identities import blueprint as identities_blueprint
from saanphaen.web.organization.accounts.my_account.password import blueprint as password_blueprint
from saanphaen.web.organization.accounts.my_account.sessions import blueprint as sessions_blueprint
from saanphaen.web.organization.accounts.my_account.two_factor import blueprint as two_factor_blueprint
from saanphaen.web.organization.accounts.security_log import log_security_event
from saanphaen.workflows.notifications.messages import prefetch_unread_count, unread_count
from saanphaen.workflows.organization.positions.successions import positions_recorded_since, was_transferred
from saanphaen.workflows.organization.safeguards.account_status import ADMISSIONS
from saanphaen.workflows.organization.safeguards.closed_accounts import register_closed_accounts_query
from saanphaen.workflows.organization.safeguards.last_administrator import protect_last_administrator
from saanphaen.workflows.organization.safeguards.two_person_rule import set_single_administrator
from saanphaen.workflows.organization.staffing.accounts import connect_accounts
from saanphaen.workflows.plans.signing.account_access import register_access_event_query

log = structlog.get_logger(__name__)
_STAFFING: Final = "staffing"
"""The blueprint of the pages on which users change who holds which position."""
BLUEPRINTS = (
    sign_in_blueprint,
    provider_sign_in_blueprint,
    set_password_blueprint,
    forgotten_password_blueprint,
    sessions_blueprint,
    password_blueprint,
    identities_blueprint,
    two_factor_blueprint,
    invites_blueprint,
    admin_blueprint,
)


def install_accounts(app: Flask) -> None:
    """Register the user loader with Flask-Login, and connect the accounts to the engine."""
    login_manager.user_loader(_load_user)
    login_manager.init_app(app, add_context_processor=False)
    # A global is evaluated only if a template uses it. Error pages must not query an unavailable database.
    app.jinja_env.globals["current_user"] = current_user
    app.jinja_env.globals["office_accounts"] = lambda: bool(composition().settings.sign_in_providers)
    app_components: Composition = app.extensions[EXTENSION]
    welcome = welcome_appointed if app_components.settings.units_manage_staff else None
    connect_accounts(app_components.engine, StoredAccounts(app_components.settings, welcome))
    if app_components.settings.units_manage_staff:
        ADMISSIONS.register(app_components.engine, admissions_query())
    protect_last_administrator(app_components.engine, can_sign_in_query(demo=app_components.settings.demo))
    set_single_administrator(app_components.engine, enabled=app_components.settings.single_administrator)
    register_closed_accounts_query(app_components.engine, closed_accounts_query())
    register_access_event_query(app_components.engine, access_by_others_query())
    app.after_request(_keep_session_after_own_change)


def _load_user(token: str) -> SignedIn | None:
    """Return the user of a session token, or None if the session is invalid or their permissions have changed."""
    settings = composition().settings
    with reading(hand_on=True) as read:
        web_session = sessions.find_session(read.session, token, now=read.now, settings=settings)
        if web_session is None:
            return None
        prefetch_for_view(read)
        prefetch_unread_count(read.session, web_session.person_id)
        capacities = tuple(directory().capacities_of(read.session, web_session.person_id, read.now))
        load_role_names(read.session)
        load_translations(read.session, select_locale())
        stamp = compute_permissions_stamp(capacities, settings)
        stays_valid = stamp == web_session.authority or _survives_transfer(read, web_session, capacities)
        user = SignedIn(
            token=token,
            session_id=web_session.id,
            account_id=web_session.account_id,
            person_id=web_session.person_id,
            login=web_session.login,
            name=(capacities and capacities[0].holder) or _name_of(read, web_session),
            capacities=capacities,
            capacity=next(
                (capacity for capacity in capacities if capacity.id == web_session.capacity),
                default_capacity_of(capacities),
            ),
            upcoming_position=upcoming_position_of(read, web_session.person_id, capacities),
            unread=unread_count(read.session, web_session.person_id),
            must_choose=web_session.must_choose and may_use_password(web_session.login, settings),
            must_enrol=web_session.stage is SignInStage.ENROL,
            confirmed=settings.demo or read.now - web_session.confirmed_at <= CONFIRMED_FOR,
        )
        is_last_use_stale = read.now - web_session.last_seen_at >= sessions.LAST_USE_WRITE_INTERVAL
    if not stays_valid:
        _end_lapsed(web_session)
        return None
    if stamp != web_session.authority:
        with unit_of_work(SYSTEM) as uow:
            sessions.update_permissions_stamp(uow.session, web_session.id, stamp, now=uow.now)
    if is_last_use_stale and not is_background(current_app, request) and not g.get("session_use_recorded"):
        g.session_use_recorded = True
        _record_use(web_session)
    return user


def _name_of(read: Reading, web_session: OpenSession) -> str:
    return directory().names_of(read.session, [web_session.person_id]).get(web_session.person_id, web_session.login)


def _survives_transfer(read: Reading, web_session: OpenSession, capacities: Sequence[Capacity]) -> bool:
    """Return whether the person was transferred directly to a position that needs no stronger sign-in.

    Governors change provinces on 1 October. They stay signed in, with the rights of the new position. The stamp was
    valid at the session's last recorded use, so only a later transfer can explain why it differs. Other changes
    between the same two requests count as part of the transfer.
    """
    session = read.session
    settings = composition().settings
    if not capacities or not was_transferred(session, web_session.person_id, web_session.last_seen_at, read.now):
        return False
    if not needs_second_factor(capacities, settings):
        return True
    recorded_later = positions_recorded_since(session, web_session.person_id, web_session.last_seen_at)
    at_last_use = directory().capacities_of(session, web_session.person_id, web_session.last_seen_at)
    # A capacity's id is its position, followed by "#" and a number if it comes from an acting order.
    original_capacities = [capacity for capacity in at_last_use if capacity.id.partition("#")[0] not in recorded_later]
    # The register's past and the settings can both change, so the stamp must confirm that the session had these rights.
    matches_stamp = compute_permissions_stamp(original_capacities, settings) == web_session.authority
    return matches_stamp and needs_second_factor(original_capacities, settings)


def _keep_session_after_own_change(response: Response) -> Response:
    """Keep users signed in after they change their own positions, for example by importing a list that names them.

    If the new positions require two-factor authentication and the old ones did not, the session ends as usual.
    """
    if request.method != "POST" or request.blueprint != _STAFFING or response.status_code >= HTTPStatus.BAD_REQUEST:
        return response
    if not current_user.is_authenticated:
        return response
    settings = composition().settings
    with reading() as read:
        capacities = directory().capacities_of(read.session, current_user.person_id, read.now)
    old_stamp = compute_permissions_stamp(current_user.capacities, settings)
    changed = compute_permissions_stamp(capacities, settings) != old_stamp
    if (
        changed
        and capacities
        and (not needs_second_factor(capacities, settings) or needs_second_factor(current_user.capacities, settings))
    ):
        with unit_of_work(SYSTEM) as uow:
            sessions.update_permissions_stamp(
                uow.session, current_user.session_id, compute_permissions_stamp(capacities, settings), now=uow.now
            )
    return response


def _end_lapsed(web_session: OpenSession) -> None:
    """End a session whose user's capacities have changed, so that nobody keeps a permission that was removed."""
    with unit_of_work(SYSTEM) as uow:
        sessions.end_session(
            uow.session, web_session.id, web_session.account_id, EndReason.AUTHORITY_CHANGED, now=uow.now
        )
    log_security_event(
        "session_ended", account=web_session.account_id, session=web_session.id, reason=EndReason.AUTHORITY_CHANGED
    )


def _record_use(web_session: OpenSession) -> None:
    """Record the session's last use in a separate transaction. A failure to do so does not fail the request."""
    try:
        with unit_of_work(SYSTEM) as uow:
            sessions.record_use(uow.session, web_session.id, now=uow.now)
    except (DatabaseUnavailable, ConcurrentUpdate) as error:
        log.warning("session_use_not_recorded", code=error.code)
