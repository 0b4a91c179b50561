"""Turns errors into pages that say what happened, what is safe and what to do. No traceback is shown."""

from __future__ import annotations

from dataclasses import replace
from http import HTTPStatus

import structlog
from flask import Flask, Response, current_app, g, make_response, redirect, render_template, request
from flask_babel import LazyString
from flask_wtf.csrf import CSRFError
from markupsafe import escape
from sqlalchemy.exc import DBAPIError, IntegrityError, InterfaceError, OperationalError
from werkzeug.exceptions import HTTPException, InternalServerError

from saanphaen.engine import (
    DatabaseUnavailable,
    EngineError,
    StateUnreadable,
)
from saanphaen.web.core.composition import has_saved
from saanphaen.web.core.error_pages.error_texts import (
    CHECK_BEFORE_RETRY,
    CSRF_TEXT,
    DATABASE_TEXTS,
    ERROR_TEXTS_BY_STATUS,
    MAY_BE_SAVED,
    PART_RECALLED_TEXT,
    PART_SUBMITTED,
    PART_SUBMITTED_REMEDY,
    PLAN_CLOSED_TEXT,
    SIGNED_OUT_WITH_UNREAD_FORM,
    TOO_MUCH_TEXT,
    UNREADABLE_TEXT,
    ErrorText,
    form_size_limits,
    is_over_the_limit,
    not_possible_text,
    request_too_large_text,
)
from saanphaen.web.core.error_pages.field_errors import describe_form_refusal, specific_error_message
from saanphaen.web.core.error_pages.refusals import refusal_text
from saanphaen.web.core.error_pages.refused_forms import (
    lacks_session,
    nearest_page,
    refused_form_source,
    render_refusal,
)
from saanphaen.web.core.http.csrf_tokens import has_stale_csrf_token
from saanphaen.web.core.http.oversized_forms import RecoveredForm, recover_oversized_form
from saanphaen.web.core.http.public_site import is_public_site_request
from saanphaen.web.core.http.submitted_forms import (
    find_sent_form,
    is_oversized_form,
    page_of_forms,
    record_oversized_form,
)
from saanphaen.web.core.text.typed_text import TooMuchText
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.core.files.errors import StoreFull
from saanphaen.workflows.plans.content.errors import PartHandedIn, PartRecalled

log = structlog.get_logger(__name__)
RETRY_AFTER = "10"
PROBLEM_HEADER = "X-Saanphaen-Problem"  # read by sessions.js
# The key in `app.extensions` of a function from the accounts package that explains why a session ended.
SIGNED_OUT_TEXT_HOOK = "saanphaen_why_signed_out"
_NUMBER_OUT_OF_RANGE = frozenset({"22003"})  # PostgreSQL's SQLSTATE; SQLite's driver raises OverflowError
_DENIED = frozenset({HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN, HTTPStatus.NOT_FOUND})
_REFUSED = frozenset({HTTPStatus.CONFLICT, HTTPStatus.UNPROCESSABLE_ENTITY})


def http_status_for_error(error: Exception) -> int:
    """Return the HTTP status that an error of the engine or the domain declares. Any other error is a server error."""
    return int(error.status if isinstance(error, DomainError | EngineError) else HTTPStatus.INTERNAL_SERVER_ERROR)


def install_errors(app: Flask) -> None:
    """Register the handlers that respond to every error with an error page."""
    app.extensions.setdefault(SIGNED_OUT_TEXT_HOOK, lambda: None)
    app.jinja_env.globals["most_sent"] = form_size_limits
    app.jinja_env.globals["refusal_text"] = refusal_text
    app.register_error_handler(HTTPStatus.METHOD_NOT_ALLOWED, _on_wrong_method)
    app.register_error_handler(EngineError, _on_rejection)
    app.register_error_handler(DomainError, _on_rejection)
    app.register_error_handler(TooMuchText, _on_too_much_text)
    app.register_error_handler(DBAPIError, _on_database)
    app.register_error_handler(CSRFError, _on_csrf)
    app.register_error_handler(HTTPException, _on_http)
    app.register_error_handler(OverflowError, _on_value_error)
    app.register_error_handler(ValueError, _on_value_error)
    app.register_error_handler(Exception, _on_unexpected_error)


def _on_rejection(error: Exception) -> Response:
    status = http_status_for_error(error)
    reason = str(error.facts.get("reason", "")) if isinstance(error, DatabaseUnavailable) else ""
    log_fields = {"code": getattr(error, "code", ""), "status": status, "kind": type(error).__name__}
    if reason:
        log.warning("database_unavailable", reason=reason, **log_fields)
    elif status in _DENIED:  # includes 404, which is also the response for another unit's records
        log.warning("access_denied", endpoint=request.endpoint, **log_fields)
    else:
        log.info("command_rejected", **log_fields)
    text = UNREADABLE_TEXT if isinstance(error, StateUnreadable) else DATABASE_TEXTS.get(reason)
    if text is None and (page := _refused_form_page(error, status)):
        return page
    if isinstance(error, PartHandedIn):
        text = replace(ERROR_TEXTS_BY_STATUS[status], happened=PART_SUBMITTED, todo=PART_SUBMITTED_REMEDY)
    elif isinstance(error, StoreFull):
        text = not_possible_text(LazyString(specific_error_message, error))
    elif isinstance(error, PartRecalled):
        text = PART_RECALLED_TEXT
    elif isinstance(error, DomainError) and error.code == "plan_closed":
        text = PLAN_CLOSED_TEXT
    elif request.method == "GET" and status in _REFUSED and isinstance(error, DomainError) and error.user_message:
        text = not_possible_text(LazyString(specific_error_message, error))
    return error_page(status, text, may_be_saved=isinstance(error, EngineError) and "may_be_saved" in error.facts)


def _refused_form_page(error: Exception, status: int) -> Response | None:
    """Return the page for a refused form of this site, or None if the general error page has to answer."""
    if request.method != "POST" or status >= HTTPStatus.INTERNAL_SERVER_ERROR or _wants_json():
        return None
    source = "" if is_public_site_request(request) else refused_form_source()  # Public forms handle their own errors.
    if not source:
        return None
    try:
        if (has_stale_csrf_token() or is_oversized_form()) and lacks_session():
            return _session_ended_page()
        if not request.headers.get("HX-Request"):
            message = describe_form_refusal(error, status)
            return make_response(render_refusal(message, status, source), status)
    except Exception:  # The general error page needs no database, and also shows the input.
        log.exception("error_page_failed")
    return None


def _session_ended_page() -> Response:
    """Return an error page that holds any submitted form until the user has signed in again."""
    text = SIGNED_OUT_WITH_UNREAD_FORM if is_oversized_form() else current_app.extensions[SIGNED_OUT_TEXT_HOOK]()
    response = error_page(401, text)
    response.headers[PROBLEM_HEADER] = "session"
    return response


def _on_wrong_method(_error: Exception) -> Response:
    """Redirect a browser that opens a form's POST URL to the nearest page. Other clients get a 405."""
    is_opened = request.method == "GET" and "text/html" in request.accept_mimetypes.values()
    if is_opened and (url := nearest_page(request.path)):
        return make_response(redirect(url, HTTPStatus.SEE_OTHER))
    return error_page(HTTPStatus.METHOD_NOT_ALLOWED)


def _wants_json() -> bool:
    return request.accept_mimetypes.best_match(["text/html", "application/json"]) == "application/json"


def _on_too_much_text(error: TooMuchText) -> Response:
    """Show an overlong text in a field where the user can shorten it and submit it again."""
    log.info("command_rejected", code="too_much_text", status=HTTPStatus.UNPROCESSABLE_ENTITY.value, kind="TooMuchText")
    return error_page(422, TOO_MUCH_TEXT, too_long=error)


def _on_database(error: DBAPIError) -> Response:
    if getattr(error.orig, "sqlstate", None) in _NUMBER_OUT_OF_RANGE:
        return _number_too_large_page()
    is_unavailable = error.connection_invalidated or isinstance(error, OperationalError | InterfaceError)
    if not is_unavailable and not isinstance(error, IntegrityError):
        return _on_unexpected_error(error)  # a bug in our SQL, which waiting will not fix
    log.error("database_failed", kind=type(error).__name__, disconnected=error.connection_invalidated)
    if is_unavailable:
        return error_page(503)
    return _refused_form_page(error, 409) or error_page(409)


def _on_value_error(error: OverflowError | ValueError) -> Response:
    """Distinguish numbers that are too large for SQLite or Python from unexpected errors."""
    if any(phrase in str(error) for phrase in ("SQLite INTEGER", "integer string conversion")):
        return _number_too_large_page()
    return _on_unexpected_error(error)


def _number_too_large_page() -> Response:
    """Respond with 404 to a URL whose number is too large to be the ID of any record."""
    log.info("number_too_large", endpoint=request.endpoint)
    return error_page(404)


def _on_csrf(error: CSRFError) -> Response:
    log.info("csrf_rejected", reason=error.description)
    form_page = _refused_form_page(error, 400) if has_stale_csrf_token() else None
    response = form_page or error_page(400, CSRF_TEXT)
    response.headers[PROBLEM_HEADER] = "session"
    return response


def _on_http(error: HTTPException) -> Response:
    if error.code is None or error.code < HTTPStatus.BAD_REQUEST:
        response = error.get_response()
        return Response(response.get_data(), response.status_code, response.headers)
    if error.code in _DENIED and request.endpoint is not None:
        log.warning("access_denied", endpoint=request.endpoint, status=error.code)
    if error.code == HTTPStatus.UNAUTHORIZED:
        return _session_ended_page()
    if error.code == HTTPStatus.REQUEST_ENTITY_TOO_LARGE:
        record_oversized_form(recover_oversized_form() if is_over_the_limit() else RecoveredForm())
        return _refused_form_page(error, error.code) or error_page(error.code, request_too_large_text())
    if (
        error.code in _REFUSED | _DENIED
        and request.endpoint is not None
        and (page := _refused_form_page(error, error.code))
    ):
        return page
    return error_page(error.code)


def _on_unexpected_error(error: Exception) -> Response:
    if isinstance(error, InternalServerError):
        return error_page(500)
    log.error("request_failed", endpoint=request.endpoint, kind=type(error).__name__, exc_info=error)
    return error_page(500)


def error_page(
    status: int, text: ErrorText | None = None, *, may_be_saved: bool = False, too_long: TooMuchText | None = None
) -> Response:
    """Return an error page without using the database, which may be the cause of the error.

    If a form failed for a reason other than its content, the page offers to submit it again. `may_be_saved` means that
    the database did not respond to the commit.
    """
    error_text = text or ERROR_TEXTS_BY_STATUS.get(
        status, ERROR_TEXTS_BY_STATUS[400 if status < HTTPStatus.INTERNAL_SERVER_ERROR else 500]
    )
    is_server_error = status >= HTTPStatus.INTERNAL_SERVER_ERROR
    may_be_saved = is_server_error and (may_be_saved or has_saved())
    if may_be_saved:
        error_text = replace(error_text, safe=MAY_BE_SAVED, todo=CHECK_BEFORE_RETRY)
    reference = g.get("request_id", "-")
    if _wants_json():
        problem = {
            "type": "about:blank",
            "status": status,
            "title": str(error_text.happened),
            "detail": str(error_text.todo),
        }
        response = make_response({**problem, "reference": reference}, status)
        response.mimetype = "application/problem+json"
    else:
        is_signed_out = status == HTTPStatus.UNAUTHORIZED
        offers_resubmit = is_server_error or (is_signed_out and text is None) or too_long is not None
        is_refused = status in _REFUSED or (status in _DENIED and request.method == "POST" and page_of_forms() != "")
        submitted_form = find_sent_form() if offers_resubmit or is_signed_out or is_refused else None
        page = _render_error_page(
            "public/error.html" if is_public_site_request(request) else "error.html",
            error_text=error_text,
            # Whether the text is specific to this error, rather than the default for its status.
            has_own_words=text is not None,
            status=status,
            reference=reference,
            # The form that the page offers to submit again.
            kept=submitted_form if offers_resubmit else None,
            texts=submitted_form.texts if submitted_form else (),
            too_long=too_long,
            # The index of the form entry that holds the overlong text.
            to_shorten=submitted_form.index_of_text(too_long.text) if submitted_form and too_long else None,
            may_be_saved=may_be_saved,
            is_unread=is_oversized_form(),
        )
        response = make_response(page, status)
    if status == HTTPStatus.SERVICE_UNAVAILABLE:
        response.headers["Retry-After"] = RETRY_AFTER
    return response


def _render_error_page(template: str, *, error_text: ErrorText, reference: str, **values: object) -> str:
    """Render an error page. If the template fails too, return the error's sentences as minimal HTML."""
    try:
        return render_template(template, words=error_text, reference=reference, **values)
    except Exception:  # otherwise the user would get the server's default page, in English
        log.exception("error_page_failed")
    lines = "".join(f"<p>{escape(line)}</p>" for line in (error_text.safe, error_text.todo, reference))
    title = escape(error_text.happened)
    return f'<!DOCTYPE html><html lang="th"><meta charset="utf-8"><title>{title}</title><h1>{title}</h1>{lines}</html>'
