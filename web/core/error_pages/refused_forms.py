"""Renders the page for a refusal that a form cannot show itself, and finds the way back to the form."""

from __future__ import annotations

from http import HTTPStatus
from urllib.parse import quote, unquote, urlsplit

from flask import current_app, render_template, request, url_for
from flask_login import current_user
from werkzeug.exceptions import HTTPException

from saanphaen.web.core.error_pages.other_positions import fitting_positions
from saanphaen.web.core.http.csrf_tokens import has_stale_csrf_token, is_same_origin
from saanphaen.web.core.http.submitted_forms import SentForm, find_sent_form, form_source_url, is_oversized_form
from saanphaen.web.core.permissions.access_expectations import expected_routes, routes_by_key
from saanphaen.web.core.permissions.route_guards import AccessLevel, declared_access


def refused_form_source() -> str:
    """Return the URL from which the request's form was sent, or an empty string if it is no form of this site."""
    source = form_source_url()
    if not source and is_oversized_form() and is_same_origin():
        return request.script_root + quote(request.path)
    return source


def lacks_session() -> bool:
    """Return whether the form needs a session that the user lacks. That outranks any other error."""
    is_public = request.endpoint is None or declared_access(current_app, request.endpoint).kind is AccessLevel.PUBLIC
    return not is_public and not current_user.is_authenticated


def render_refusal(message: str, status: int, source: str) -> str:
    """Render a refusal's message with the typed texts, and with the whole form if sending it again can succeed."""
    sent = find_sent_form()
    has_navigation = current_user.is_authenticated and not (current_user.must_choose or current_user.must_enrol)
    return render_template(
        "refused.html",
        shell="base.html" if has_navigation else "plain.html",
        message=message,
        sent=sent or SentForm((), {}),
        can_send_again=sent is not None and _can_send_again(sent),
        is_unread=is_oversized_form(),
        positions=fitting_positions() if status in {HTTPStatus.FORBIDDEN, HTTPStatus.NOT_FOUND} else (),
        back=_back_url(source),
    )


def nearest_page(path: str) -> str:
    """Return the URL of this path or its closest parent that can be opened, or an empty string if there is none.

    A route that records the visit, as the download of a file does, is skipped.
    """
    routes = routes_by_key(expected_routes())
    while path:
        route = routes.get(("GET", _page_endpoint(path)))
        if route is not None and route.trace is None:
            return request.script_root + quote(path)
        path = path.rpartition("/")[0]
    return ""


def _can_send_again(sent: SentForm) -> bool:
    """Return whether only the token or a file was at fault. Saving an incomplete form would empty fields."""
    if is_oversized_form():
        return bool(sent.files) and not sent.text_was_lost
    return has_stale_csrf_token()


def _back_url(source: str) -> str:
    """Return the form's page. A page that was itself the response to a form has a URL that only accepts POST."""
    path = unquote(urlsplit(source).path).removeprefix(request.script_root)
    return source if _page_endpoint(path) else nearest_page(path) or url_for("tasks.inbox")


def _page_endpoint(path: str) -> str:
    if path.startswith("//"):  # A browser would read this as the name of another host.
        return ""
    try:
        endpoint, _arguments = current_app.url_map.bind_to_environ(request.environ).match(path, method="GET")
    except HTTPException:
        return ""
    return str(endpoint)
