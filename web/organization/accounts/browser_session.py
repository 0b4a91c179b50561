"""Opens, renews and ends the session of a browser.

A new session replaces the earlier one, and a session is renewed when its permissions grow. The session stores only a
short description of the browser, such as "Chrome, Windows", as far as the browser reveals it. That is enough for people
to recognise their own sessions.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask import request, session

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import composition, directory
from saanphaen.web.core.http.csrf_tokens import csrf_token
from saanphaen.web.core.http.preferences import JUST_CHOSEN, resolve_sign_in_language, set_session_language
from saanphaen.web.core.permissions.visibility import count_work
from saanphaen.web.core.users.current_user import Capacity
from saanphaen.web.organization.accounts.credentials import sessions, two_factor
from saanphaen.web.organization.accounts.credentials.permissions_stamp import (
    compute_permissions_stamp,
    default_capacity_of,
    needs_second_factor,
)
from saanphaen.web.organization.accounts.credentials.sessions import EndReason, SignInStage
from saanphaen.web.organization.accounts.models import Account
from saanphaen.web.organization.accounts.sign_in_names import reserve_email_for_sign_in
from saanphaen.workflows.organization.authority import administers

# The order matters, because most browsers also name the browsers that they derive from.
_BROWSERS: Final = (
    ("Edg/", "Edge"),
    ("EdgA/", "Edge"),
    ("EdgiOS/", "Edge"),
    ("OPR/", "Opera"),
    ("SamsungBrowser/", "Samsung Internet"),
    ("Line/", "LINE"),
    ("FxiOS/", "Firefox"),
    ("Firefox/", "Firefox"),
    ("CriOS/", "Chrome"),
    ("Chrome/", "Chrome"),
    ("Safari/", "Safari"),
)
_SYSTEMS: Final = (
    ("iPhone", "iPhone"),
    ("iPad", "iPad"),
    ("Android", "Android"),
    ("Windows", "Windows"),
    ("CrOS", "ChromeOS"),
    ("Mac OS X", "macOS"),
    ("Linux", "Linux"),
)

_TOKEN = "_user_id"  # noqa: S105 (where Flask-Login looks for it in the cookie)
_SECOND_STEP = "second_step"
LAST_PROVIDER_KEY = "provider"  # the provider at which the browser may still be signed in, whoever signs in here
_PRESERVED_KEYS = ("language", JUST_CHOSEN, "shortcuts", LAST_PROVIDER_KEY)


@dataclass(frozen=True, slots=True)
class NewSession:
    """A session that has been opened but not yet given to the browser."""

    session_id: int
    token: str
    stage: SignInStage
    language: str | None  # None until two-factor authentication has succeeded


def open_browser_session(
    uow: UnitOfWork, account: Account, *, capacity: str = "", skip_two_factor: bool = False
) -> NewSession:
    """Open a session for this browser, replacing its current one.

    Callers skip two-factor authentication for the demo's one-click sign-in, or if a provider has already done it.
    """
    settings = composition().settings
    capacities = directory().capacities_of(uow.session, account.person_id, uow.now)
    chosen = _initial_capacity(uow, account, capacities, capacity)
    stage = SignInStage.FULL
    if not skip_two_factor:
        if two_factor.find(uow.session, account.id) is not None:
            stage = SignInStage.CODE
        elif needs_second_factor(capacities, settings):
            stage = SignInStage.ENROL
    reserve_email_for_sign_in(uow.session, account, now=uow.now)
    _end_current_sessions(uow, EndReason.REPLACED)
    session_id, token = sessions.open_session(
        uow.session,
        account.id,
        stage=stage,
        capacity=chosen.id if chosen else "",
        authority=compute_permissions_stamp(capacities, settings),
        address=request.remote_addr or "",
        browser=describe_browser(request.user_agent.string),
        now=uow.now,
        settings=settings,
    )
    return NewSession(
        session_id,
        token,
        stage,
        None if stage is SignInStage.CODE else resolve_sign_in_language(uow, account.person_id),
    )


def store_in_cookie(new_session: NewSession) -> None:
    """Put a committed session into the browser's cookie, and discard the previous user's data."""
    _reset_cookie()
    if new_session.language is not None:
        set_session_language(new_session.language)
    session[_SECOND_STEP if new_session.stage is SignInStage.CODE else _TOKEN] = new_session.token


def store_renewed_token(token: str) -> None:
    """Put the session's new token into the cookie. Forms on pages that are already open stay usable."""
    session[_TOKEN] = token


def end_browser_session(uow: UnitOfWork) -> None:
    """End the session that this browser has."""
    _end_current_sessions(uow, EndReason.SIGNED_OUT)
    _reset_cookie()


def present_token() -> str | None:
    """Return the token in this browser's cookie, whether or not it is still valid."""
    token = session.get(_TOKEN)
    return token if isinstance(token, str) else None


def second_step_token() -> str | None:
    """Return the token of the sign-in in this browser that waits for its second factor."""
    token = session.get(_SECOND_STEP)
    return token if isinstance(token, str) else None


def _initial_capacity(
    uow: UnitOfWork, account: Account, capacities: Sequence[Capacity], requested: str
) -> Capacity | None:
    """Return the capacity to start in: the requested one, else the last one used, else the one with most work."""
    default = default_capacity_of(capacities)
    if default is None or len(capacities) == 1:
        return default
    by_id = {capacity.id: capacity for capacity in capacities}
    preferred = by_id.get(requested) or by_id.get(sessions.last_capacity(uow.session, account.id))
    if preferred is not None or administers(default.groups):
        return preferred or default
    return max(capacities, key=lambda capacity: count_work(uow, account.person_id, capacity))


def _end_current_sessions(uow: UnitOfWork, reason: EndReason) -> None:
    for token in (present_token(), second_step_token()):
        if token is not None:
            sessions.end_by_token(uow.session, token, reason, now=uow.now)


def _reset_cookie() -> None:
    preserved = {name: session[name] for name in _PRESERVED_KEYS if name in session}
    session.clear()
    session.update(preserved)
    session.permanent = True
    csrf_token()  # Do this now, so that two pages opened at once do not each create their own token.


def describe_browser(user_agent: str) -> str:
    """Return the names of the browser and operating system, or an empty string if neither is known."""
    names = (next((name for marker, name in table if marker in user_agent), "") for table in (_BROWSERS, _SYSTEMS))
    return ", ".join(name for name in names if name)
