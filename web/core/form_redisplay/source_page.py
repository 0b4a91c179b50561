"""Answers a refused form with the page from which it was sent.

An inner request renders that page for the same person, and opening a form's own URL also leads there. Pages also pass
the request size limits to their script, so that a form that is too large is not sent and stays on the screen.
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from http import HTTPStatus
from urllib.parse import quote

import structlog
from flask import Flask, Response, current_app, make_response, redirect, request, url_for
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.exceptions import HTTPException

from engine import NotAuthorized, NotFound
from web.core.error_pages.error_handlers import (
    COMES_BACK,
    PROBLEM,
    TEXTS,
    TOO_MUCH_TEXT,
    WHY_SIGNED_OUT,
    ErrorText,
    error_page,
    too_large_files,
)
from web.core.error_pages.field_errors import refusal_of
from web.core.error_pages.other_positions import fitting_positions, refused_page
from web.core.form_redisplay.refill import WayOn, refilled
from web.core.http.csrf_tokens import is_from_here, is_stale
from web.core.http.inner_requests import inner_request
from web.core.http.request_limits import LONG_FORM, ordinary_limit
from web.core.http.submitted_forms import SentForm, bring_back, find_sent_form, is_unread, sent_from
from web.core.permissions.access_expectations import expected_routes, routes_by_key
from web.core.permissions.route_guards import Kind, access_of
from web.core.runtime.dispatch import passes_guards, run_view
from workflows.core.errors import DomainError

log = structlog.get_logger("web")
_ENDED_UNREAD = ErrorText(
    TEXTS[HTTPStatus.UNAUTHORIZED].happened,
    TEXTS[HTTPStatus.REQUEST_ENTITY_TOO_LARGE].safe,
    _l("Sign in again in another window, then send it again from its page."),
)


def register(app: Flask) -> None:
    """Let the room of errors ask here first, and pages know what would be too large."""
    app.extensions[COMES_BACK] = _come_back
    app.register_error_handler(HTTPStatus.METHOD_NOT_ALLOWED, _lead_to_page)
    app.jinja_env.globals["most_sent"] = most_sent


def _come_back(error: Exception, status: int) -> Response | None:
    """Return the page of a refused form; None where no page of ours has sent it, or its script shows the answer."""
    came_from = sent_from() or (request.script_root + quote(request.path) if is_unread() and is_from_here() else "")
    if not came_from:
        return None
    try:
        if (is_stale() or is_unread()) and _is_signed_out():
            return _session_ended()
        if request.headers.get("HX-Request"):
            return None
        refusal, sent = refusal_of(error, status), find_sent_form() or SentForm((), {})
        if is_stale():
            bring_back(sent)
        positions = fitting_positions() if status in {HTTPStatus.FORBIDDEN, HTTPStatus.NOT_FOUND} else ()
        way_on = WayOn(positions, refused_page()) if positions else None
        for address in dict.fromkeys(_pages(came_from)):
            if page := _opened(address):
                action = request.script_root + request.full_path.rstrip("?")
                return make_response(refilled(page, address, action, sent, refusal, way_on=way_on), status)
    except Exception:  # the page of errors needs no database, and shows what was typed too
        log.exception("error_page_failed")
    return None


def _lead_to_page(_error: Exception) -> Response:
    """Lead a browser that opens the address of a form to the nearest page; programs are told the wrong method."""
    if request.method == "GET" and "text/html" in request.accept_mimetypes.values():
        is_page = _opened if current_user.is_authenticated else _is_read  # who is signed out signs in on the way
        if address := next(filter(is_page, _upwards()), None):
            return make_response(redirect(address, HTTPStatus.SEE_OTHER))
    return error_page(HTTPStatus.METHOD_NOT_ALLOWED)


def _is_signed_out() -> bool:
    """Tell whether the form needs a session, and its sender has none: that is its cause, whatever was noticed first."""
    is_public = request.endpoint is None or access_of(current_app, request.endpoint).kind is Kind.PUBLIC
    return not is_public and not current_user.is_authenticated


def _session_ended() -> Response:
    """Return the page that holds a form until its sender has signed in again; its own page opens for nobody now."""
    answer = error_page(401, _ENDED_UNREAD if is_unread() else current_app.extensions[WHY_SIGNED_OUT]())
    answer.headers[PROBLEM] = "session"
    return answer


def _pages(came_from: str) -> Iterator[str]:
    """Yield where the form may stand, the nearest first: a page that answered a form has that form's address."""
    yield came_from
    yield from _upwards()
    yield url_for("tasks.inbox")


def _upwards() -> Iterator[str]:
    """Yield the address of this request, and those above it."""
    path = request.path
    while path:
        yield request.script_root + quote(path)
        path = path.rpartition("/")[0]


def _is_read(address: str) -> bool:
    """Tell whether an address is one for reading, and that leaves no trace."""
    with inner_request(address):
        route = routes_by_key(expected_routes()).get(("GET", request.endpoint or ""))
    return route is not None and route.trace is None


def _opened(address: str) -> str:
    """Return a page as the person gets it, past the same guards; nothing where it is none, or leaves a trace."""
    with inner_request(address), suppress(HTTPException, NotAuthorized, NotFound, DomainError):
        if not _is_read(address) or not passes_guards():
            return ""
        with run_view() as answer:
            is_page = answer.status_code == HTTPStatus.OK and answer.mimetype == "text/html"
            page = answer.get_data(as_text=True) if is_page else ""
        return page if 'id="messages"' in page else ""
    return ""


def most_sent() -> dict[str, tuple[int, str]]:
    """Return for each kind of form its bytes at most, and what is said of more."""
    limit = int(current_app.config["MAX_CONTENT_LENGTH"])
    files, text = too_large_files(limit), f"{TOO_MUCH_TEXT.happened} {TOO_MUCH_TEXT.todo}"
    return {
        "files": (limit, f"{files.happened} {files.todo}"),
        "long": (LONG_FORM, text),
        "text": (ordinary_limit(), text),
    }
