"""Finds the page from which a refused form was sent, and answers with that page as it is now."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from http import HTTPStatus
from urllib.parse import quote

import structlog
from flask import Flask, Response, current_app, make_response, request, url_for
from werkzeug.exceptions import HTTPException

from engine import NotAuthorized, NotFound
from web.core.errors import COMES_BACK
from web.core.inner_requests import inner_request
from web.core.other_positions import fitting_positions, refused_page
from web.core.refusal_words import refusal_of
from web.core.sent_forms import SentForm, find_sent_form, sent_from
from web.refused.refilling import WayOn, refilled
from web.rights.table import routes_by_key
from workflows.errors import DomainError

log = structlog.get_logger("web")


def register(app: Flask) -> None:
    """Let the room of errors ask here first."""
    app.extensions[COMES_BACK] = _come_back


def _come_back(error: Exception, status: int) -> Response | None:
    """Return the page of a refused form; None where no page of ours has sent it, or its script shows the answer."""
    came_from = sent_from()
    if not came_from or request.headers.get("HX-Request"):
        return None
    try:
        refusal = refusal_of(error, status)
        positions = fitting_positions() if status in {HTTPStatus.FORBIDDEN, HTTPStatus.NOT_FOUND} else ()
        way_on = WayOn(positions, refused_page()) if positions else None
        for address in dict.fromkeys(_pages(came_from)):
            if page := _opened(address):
                sent = find_sent_form() or SentForm((), {})
                action = request.script_root + request.full_path.rstrip("?")
                return make_response(refilled(page, address, action, sent, refusal, way_on=way_on), status)
    except Exception:  # the page of errors needs no database, and shows what was typed too
        log.exception("error_page_failed")
    return None


def _pages(came_from: str) -> Iterator[str]:
    """Yield where the form may stand, the nearest first: a page that answered a form has that form's address."""
    yield came_from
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
