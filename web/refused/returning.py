"""Finds the page from which a refused form was sent, and answers with that page as it is now."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from http import HTTPStatus
from urllib.parse import quote, urlsplit

import structlog
from flask import Flask, Response, current_app, make_response, request, url_for
from werkzeug.exceptions import HTTPException

from engine import NotAuthorized, NotFound
from web.core.errors import COMES_BACK
from web.core.inner_requests import inner_request
from web.core.other_positions import fitting_positions
from web.core.preferences import local_address
from web.core.refusal_words import refusal_of
from web.core.sent_forms import SENT_FROM, SentForm, find_sent_form
from web.refused.refilling import refilled
from web.rights.table import routes_by_key
from workflows.errors import DomainError

log = structlog.get_logger("web")


def register(app: Flask) -> None:
    """Let the room of errors ask here first."""
    app.extensions[COMES_BACK] = _come_back


def _come_back(error: Exception, status: int) -> Response | None:
    """Return the page of a refused form; None where no page of ours has sent it, or its script shows the answer."""
    came_from = request.form.get(SENT_FROM) or request.referrer or ""
    if not came_from.startswith(("/", request.host_url)) or request.headers.get("HX-Request"):
        return None
    if status == HTTPStatus.FORBIDDEN and fitting_positions():
        return None  # the page of that refusal leads on in another position
    try:
        for address in dict.fromkeys(_pages(came_from)):
            if page := _opened(address):
                sent = find_sent_form() or SentForm((), {})
                action = request.script_root + request.full_path.rstrip("?")
                return make_response(refilled(page, address, action, sent, refusal_of(error, status)), status)
    except Exception:  # the page of errors needs no database, and shows what was typed too
        log.exception("error_page_failed")
    return None


def _pages(came_from: str) -> Iterator[str]:
    """Yield where the form may stand, the nearest first: a page that answered a form has that form's address."""
    parts = urlsplit(came_from)
    yield local_address(f"{parts.path}?{parts.query}".rstrip("?"), url_for("tasks.inbox"))
    path = request.path
    while path:
        yield request.script_root + quote(path)
        path = path.rpartition("/")[0]
    yield url_for("tasks.inbox")


def _opened(address: str) -> str:
    """Return a page as the person gets it, past the same guards; nothing where it is none, or leaves a trace."""
    with inner_request(address), suppress(HTTPException, NotAuthorized, NotFound, DomainError):
        route = routes_by_key().get(("GET", request.endpoint or ""))
        if route is None or route.trace is not None or current_app.preprocess_request() is not None:
            return ""
        with make_response(current_app.dispatch_request()) as answer:
            is_page = answer.status_code == HTTPStatus.OK and answer.mimetype == "text/html"
            page = answer.get_data(as_text=True) if is_page else ""
        return page if 'id="messages"' in page else ""
    return ""
