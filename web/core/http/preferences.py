"""Handles the user's language and keyboard shortcut preferences, and validates return URLs."""

from __future__ import annotations

from typing import Final
from urllib.parse import unquote, urlsplit

from flask import Blueprint, Flask, current_app, redirect, request, session, url_for
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.exceptions import HTTPException
from werkzeug.routing import RequestRedirect
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import present_user, transact
from saanphaen.web.core.http.csrf_tokens import csrf_token
from saanphaen.web.core.inputs import Action, Button, Code, OneOf
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import MAX_RETURN_URL, public, signed_in
from saanphaen.workflows.notifications.preference_commands import chosen_language, save_language

LANGUAGES = ("th", "en")
JUST_CHOSEN: Final = "language_chosen"  # set if the language was chosen before signing in
blueprint = Blueprint("preferences", __name__, url_prefix="/preferences")
set_access_heading(blueprint, "account")


class PreferenceChoice(Action):
    """A chosen language or shortcut setting, and the page to return to."""

    language = OneOf(LANGUAGES)
    is_visitor = Button(name="visitor")
    shortcuts = OneOf(("on", "off"), default="on")
    return_url = Code(name="next")


def select_locale() -> str:
    """Return the language of this browser; Thai unless it chose another."""
    chosen = session.get("language")
    return chosen if chosen in LANGUAGES else LANGUAGES[0]


def set_session_language(language: str) -> None:
    """Set this browser's language, and clear the flag that it still has to be saved to the account."""
    session["language"] = language
    session.pop(JUST_CHOSEN, None)


def resolve_sign_in_language(uow: UnitOfWork, person: str) -> str:
    """Return a user's language at sign-in. A language chosen just before is first saved to their account."""
    if JUST_CHOSEN in session:
        save_language(uow.session, person, select_locale(), now=uow.now)
    return chosen_language(uow.session, person) or select_locale()


def shortcuts_on() -> bool:
    """Return whether single-key shortcuts are on. WCAG 2.1.4 requires that they can be switched off."""
    return bool(session.get("shortcuts", "on") == "on")


def current_return_url() -> str:
    """Return the current URL as a return address, or "/" if this is not a GET request."""
    return request.full_path.rstrip("?") if request.method == "GET" else "/"


def safe_local_url(text: str | None, fallback: str) -> str:
    """Return a URL if it is a path on this site, and otherwise `fallback`. This prevents open redirects."""
    if not text or not text.startswith("/") or text[1:2] in {"/", "\\"} or len(text) > MAX_RETURN_URL:
        return fallback
    if "\\" in text or not text.isprintable():  # browsers treat \ as / and drop unprintable characters
        return fallback
    try:
        parts = urlsplit(text)
    except ValueError:
        return fallback
    return fallback if parts.scheme or parts.netloc else text


_EXCLUDED_RETURN_ENDPOINTS: Final = frozenset(
    {"static", "accounts.sign_in", "accounts.second_step", "accounts.ask_sign_out"}
)


def safe_page_url(text: str | None, fallback: str) -> str:
    """Return a URL if it matches a page of this site, and otherwise `fallback`.

    The routes act as an allow list, which also rejects malicious URLs that pass the other checks.
    """
    url = safe_local_url(text, "")
    if not url:
        return fallback
    parts = urlsplit(url)
    routes = current_app.url_map.bind_to_environ(request.environ)
    try:
        endpoint, _arguments = routes.match(unquote(parts.path), method="GET")
    except (HTTPException, RequestRedirect):
        return fallback
    return fallback if endpoint in _EXCLUDED_RETURN_ENDPOINTS else url


@blueprint.post("/language")
@public
@describe_route(_l("Choose the language"), expect.ANYONE, heading="everybody")
def language() -> Response:
    """Switch the language. It is saved to the account, so notifications and other devices use it too."""
    choice = PreferenceChoice()
    chosen = choice.language
    user = present_user()
    if chosen is not None:
        set_session_language(chosen)
        # a visitor may use another person's browser
        if user.is_authenticated and not choice.is_visitor:
            transact(lambda uow: save_language(uow.session, user.person_id, chosen, now=uow.now))
        else:
            session[JUST_CHOSEN] = True
    return redirect(safe_page_url(choice.return_url, url_for("tasks.inbox")), code=303)


@blueprint.get("/token")
@signed_in
@describe_route(_l("A fresh form token for a page that stayed open"), expect.ANY_USER)
def token() -> dict[str, str]:
    """Return a fresh CSRF token for a page that stayed open while its session was replaced, and whose it is."""
    return {"token": csrf_token(), "person": current_user.person_id}


@blueprint.post("/shortcuts")
@signed_in
@describe_route(_l("Switch keyboard shortcuts on or off"), expect.ANY_USER)
def shortcuts() -> Response:
    """Switch single-key shortcuts on or off."""
    choice = PreferenceChoice()
    session["shortcuts"] = choice.shortcuts
    return redirect(safe_page_url(choice.return_url, url_for("tasks.inbox")), code=303)


def install_preferences(app: Flask) -> None:
    """Register the preference routes and their template functions."""
    app.register_blueprint(blueprint)
    app.jinja_env.globals.update(shortcuts_on=shortcuts_on, here=current_return_url)
