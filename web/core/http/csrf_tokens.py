"""Checks the CSRF token of forms. Over TLS, the request's headers must also show that it is same-origin."""

from __future__ import annotations

import secrets

from flask import Flask, g, request, session
from flask_wtf.csrf import CSRFError, CSRFProtect, generate_csrf, same_origin


class FormTokens(CSRFProtect):  # type: ignore[misc]  # Flask-WTF has no types
    """Replaces Flask-WTF's strict check, which needs the `Referer` that privacy settings and proxies remove."""

    def init_app(self, app: Flask) -> None:
        """Install the check, and give templates this module's `csrf_token`."""
        super().init_app(app)
        app.jinja_env.globals["csrf_token"] = csrf_token
        app.context_processor(lambda: {"csrf_token": csrf_token})

    def protect(self, *arguments: object, **options: object) -> None:
        """Refuse a request without the session's token, or from another site."""
        try:
            super().protect(*arguments, **options)
        except CSRFError:
            g.token_is_stale = is_same_origin()
            raise
        if g.get("csrf_valid") and request.is_secure and not is_same_origin():
            g.csrf_valid = False
            raise CSRFError("Expected a form from this site, but the browser reports another origin or none.")


def csrf_token() -> str:
    """Return the session's signed token. Its random value is made here, because Flask-WTF would use SHA-1."""
    if "csrf_token" not in session:
        session["csrf_token"] = secrets.token_urlsafe(32)
    return str(generate_csrf())


def has_stale_csrf_token() -> bool:
    """Return whether a form from this site had an invalid token, as happens after its session has ended."""
    return bool(g.get("token_is_stale"))


def is_same_origin() -> bool:
    """Return whether a page of this site sent the request, judged by headers that pages cannot set."""
    source = request.referrer or request.origin
    if source and source != "null":  # a browser that hides the referrer sends "null" as the origin
        return bool(same_origin(source, request.host_url))
    return request.headers.get("Sec-Fetch-Site") == "same-origin"
