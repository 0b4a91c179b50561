"""Responds to a rejected form with the page from which it was submitted.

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
    ERROR_TEXTS_BY_STATUS,
    FORM_REDISPLAY_HOOK,
    PROBLEM_HEADER,
    SIGNED_OUT_TEXT_HOOK,
    TOO_MUCH_TEXT,
    ErrorText,
    error_page,
    files_too_large_text,
)
from web.core.error_pages.field_errors import describe_form_refusal
from web.core.error_pages.other_positions import fitting_positions, refused_page
from web.core.form_redisplay.refill import PositionSwitch, refill_page
from web.core.http.csrf_tokens import has_stale_csrf_token, is_same_origin
from web.core.http.inner_requests import inner_request
from web.core.http.request_limits import MAX_TASK_FORM_BYTES, ordinary_limit
from web.core.http.submitted_forms import (
    SentForm,
    find_sent_form,
    form_source_url,
    is_oversized_form,
    remember_rejected_input,
)
from web.core.permissions.access_expectations import expected_routes, routes_by_key
from web.core.permissions.route_guards import AccessLevel, declared_access
from web.core.runtime.dispatch import passes_guards, run_view
from workflows.core.errors import DomainError

log = structlog.get_logger("web")
_SIGNED_OUT_WITH_UNREAD_FORM = ErrorText(
    ERROR_TEXTS_BY_STATUS[HTTPStatus.UNAUTHORIZED].happened,
    ERROR_TEXTS_BY_STATUS[HTTPStatus.REQUEST_ENTITY_TOO_LARGE].safe,
    _l("Sign in again in another window, then send it again from its page."),
)


def register(app: Flask) -> None:
    """Connect form redisplay to the error handlers, and give templates the request size limits."""
    app.extensions[FORM_REDISPLAY_HOOK] = _redisplay_form
    app.register_error_handler(HTTPStatus.METHOD_NOT_ALLOWED, _redirect_to_nearest_page)
    app.jinja_env.globals["most_sent"] = form_size_limits


def _redisplay_form(error: Exception, status: int) -> Response | None:
    """Return the page of a rejected form, or None if it came from elsewhere or htmx handles the response."""
    came_from = form_source_url()
    if not came_from and is_oversized_form() and is_same_origin():
        came_from = request.script_root + quote(request.path)
    if not came_from:
        return None
    try:
        if (has_stale_csrf_token() or is_oversized_form()) and _is_signed_out():
            return _session_ended()
        if request.headers.get("HX-Request"):
            return None
        refusal = describe_form_refusal(error, status)
        sent = find_sent_form() or SentForm((), {})
        if has_stale_csrf_token():
            remember_rejected_input(sent)
        positions = fitting_positions() if status in {HTTPStatus.FORBIDDEN, HTTPStatus.NOT_FOUND} else ()
        position_switch = PositionSwitch(positions, refused_page()) if positions else None
        for url in dict.fromkeys(_candidate_urls(came_from)):
            if page := _render_page(url):
                action = request.script_root + request.full_path.rstrip("?")
                return make_response(
                    refill_page(page, url, action, sent, refusal, position_switch=position_switch), status
                )
    except Exception:  # fall back to the error page, which needs no database and also shows the input
        log.exception("error_page_failed")
    return None


def _redirect_to_nearest_page(_error: Exception) -> Response:
    """Redirect a browser that opens a form's POST URL to the nearest page. Other clients get a 405."""
    if request.method == "GET" and "text/html" in request.accept_mimetypes.values():
        # A page cannot be rendered for a signed-out user, who is asked to sign in after the redirect.
        is_page = _render_page if current_user.is_authenticated else _is_unrecorded_get
        if url := next(filter(is_page, _url_and_parents()), None):
            return make_response(redirect(url, HTTPStatus.SEE_OTHER))
    return error_page(HTTPStatus.METHOD_NOT_ALLOWED)


def _is_signed_out() -> bool:
    """Return whether the form needs a session that the user lacks. That outranks any other error."""
    is_public = request.endpoint is None or declared_access(current_app, request.endpoint).kind is AccessLevel.PUBLIC
    return not is_public and not current_user.is_authenticated


def _session_ended() -> Response:
    """Return an error page that holds the form until the user signs in, as its own page cannot be opened."""
    response = error_page(
        401, _SIGNED_OUT_WITH_UNREAD_FORM if is_oversized_form() else current_app.extensions[SIGNED_OUT_TEXT_HOOK]()
    )
    response.headers[PROBLEM_HEADER] = "session"
    return response


def _candidate_urls(came_from: str) -> Iterator[str]:
    """Yield the URLs of the pages that may contain the form, the most likely first.

    `came_from` is not always enough, because a page that was the response to a form has that form's URL.
    """
    yield came_from
    yield from _url_and_parents()
    yield url_for("tasks.inbox")


def _url_and_parents() -> Iterator[str]:
    """Yield the URL of this request, and then each of its parent paths."""
    path = request.path
    while path:
        yield request.script_root + quote(path)
        path = path.rpartition("/")[0]


def _is_unrecorded_get(url: str) -> bool:
    """Return whether a URL is a GET route that records nothing, such as a log of who read a file."""
    with inner_request(url):
        route = routes_by_key(expected_routes()).get(("GET", request.endpoint or ""))
    return route is not None and route.trace is None


def _render_page(url: str) -> str:
    """Render a page for the current user, with the usual permission checks.

    Return an empty string if the URL is not a page, is denied, or would record the visit.
    """
    with inner_request(url), suppress(HTTPException, NotAuthorized, NotFound, DomainError):
        if not _is_unrecorded_get(url) or not passes_guards():
            return ""
        with run_view() as response:
            is_page = response.status_code == HTTPStatus.OK and response.mimetype == "text/html"
            page = response.get_data(as_text=True) if is_page else ""
        return page if 'id="messages"' in page else ""
    return ""


def form_size_limits() -> dict[str, tuple[int, str]]:
    """Return the size limit in bytes and the error message for each kind of form."""
    limit = int(current_app.config["MAX_CONTENT_LENGTH"])
    files = files_too_large_text(limit)
    text = f"{TOO_MUCH_TEXT.happened} {TOO_MUCH_TEXT.todo}"
    return {
        "files": (limit, f"{files.happened} {files.todo}"),
        "long": (MAX_TASK_FORM_BYTES, text),
        "text": (ordinary_limit(), text),
    }
