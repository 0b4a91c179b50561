"""Post/redirect/get for pages that answer a form, so that Back, Forward and Reload never resubmit it.

Views answer a POST with their page and status as usual, and programs receive exactly that. For a browser, the page is
stored and the browser is redirected to it. The user's next POST makes the page out of date and deletes it; its URL
then leads to the live page. The encryption key comes from the session cookie, so the database alone reveals nothing.
"""

from __future__ import annotations

import datetime as dt
import re
import secrets
from contextlib import suppress
from http import HTTPStatus
from typing import Final
from urllib.parse import quote, urlencode

from flask import Flask, Response, g, make_response, redirect, request, session
from flask_login import current_user
from sqlalchemy import delete

from saanphaen.engine import SYSTEM, ConcurrentUpdate, DatabaseUnavailable
from saanphaen.web.core.composition import reading, unit_of_work
from saanphaen.web.core.encryption import SealBroken, SecretCipher
from saanphaen.web.core.http.models import StoredPage

LIFETIME: Final = dt.timedelta(hours=1)
_STORED_PAGE_KEY: Final = (
    "kept_page"  # in the query, the page that is wanted; in the session, the page that was shown last
)
_TOKEN: Final = re.compile(r"[0-9a-f]{32}")
_REFUSALS: Final = frozenset({HTTPStatus.CONFLICT, HTTPStatus.UNPROCESSABLE_ENTITY})
_DATABASE_ERRORS: Final = (ConcurrentUpdate, DatabaseUnavailable)


def register(app: Flask) -> None:
    """Install the request hooks. Call this after `enforce_access`, so that the route guards run first."""
    app.before_request(_serve_kept_page)
    app.after_request(_after_post)
    app.jinja_env.globals["keep_page"] = keep_page


def keep_page() -> str:
    """Keep this response although it is not a refusal. Never call this for a page that shows a secret once."""
    g.keeps_page = True
    return ""


def _after_post(response: Response) -> Response:
    if request.method != "POST" or response.status_code >= HTTPStatus.INTERNAL_SERVER_ERROR:
        return response
    with suppress(*_DATABASE_ERRORS):  # the direct response still contains all the input
        if g.get("csrf_valid") and _STORED_PAGE_KEY in session:
            with unit_of_work(SYSTEM) as uow:
                uow.session.execute(delete(StoredPage).where(StoredPage.token == session.pop(_STORED_PAGE_KEY)))
        if _should_keep(response):
            return _redirect_to(_store(response))
    return response


def _should_keep(response: Response) -> bool:
    if not (response.status_code in _REFUSALS or g.get("keeps_page")) or response.mimetype != "text/html":
        return False
    # Browsers send the first header only to secure origins, and the second with every navigation.
    is_navigation = (
        request.headers.get("Sec-Fetch-Mode") == "navigate" or "Upgrade-Insecure-Requests" in request.headers
    )
    return is_navigation and bool(g.get("csrf_valid")) and _has_session()


def _has_session() -> bool:
    return "csrf_token" in session and bool(current_user.is_authenticated)


def _store(response: Response) -> str:
    token = secrets.token_hex(16)
    encrypted_page = SecretCipher(session["csrf_token"]).seal(
        response.get_data(as_text=True), purpose=_encryption_purpose()
    )
    with unit_of_work(SYSTEM) as uow:
        uow.session.execute(delete(StoredPage).where(StoredPage.created_at < uow.now - LIFETIME))
        uow.session.add(StoredPage(token=token, status=response.status_code, sealed=encrypted_page, created_at=uow.now))
    return token


def _redirect_to(token: str) -> Response:
    query = urlencode({**request.args.to_dict(flat=False), _STORED_PAGE_KEY: [token]}, doseq=True)
    path = request.script_root + quote(request.path, safe="/:")
    return make_response(redirect(f"{path}?{query}", HTTPStatus.SEE_OTHER))


def _serve_kept_page() -> Response | None:
    """Respond with a stored page. If there is none, routing continues to the form's live page."""
    token = request.args.get(_STORED_PAGE_KEY, "") if request.method == "GET" and request.query_string else ""
    if not _TOKEN.fullmatch(token) or not _has_session():
        return None
    purpose = _encryption_purpose()
    with reading() as read, suppress(SealBroken):
        stored_page = read.session.get(StoredPage, token)
        if stored_page is not None and stored_page.created_at >= read.now - LIFETIME:
            page = SecretCipher(session["csrf_token"]).unseal(stored_page.sealed, purpose=purpose)
            if stored_page.status != HTTPStatus.CONFLICT:  # a conflict page may hold the only copy of what was typed
                session[_STORED_PAGE_KEY] = token
            return make_response(page, stored_page.status)
    return None


def _encryption_purpose() -> str:
    """Bind a page to its URL, and to the person and position for which it was rendered."""
    return f"{request.path} {current_user.person_id} {current_user.actor.capacity}"
