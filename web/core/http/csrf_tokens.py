"""Checks the CSRF token of forms. Over TLS, the request's headers must also show that it is same-origin."""

from __future__ import annotations

import secrets

from flask import Flask, current_app, g, request, session
from flask_wtf.csrf import CSRFError, CSRFProtect, same_origin
from itsdangerous import BadData, URLSafeTimedSerializer

from saanphaen.web.core.http.signing import SIGN_WITH_SHA_256


class FormTokens(CSRFProtect):  # type: ignore[misc]  # Flask-WTF has no types
    """Replaces Flask-WTF's check, which signs with SHA-1 and needs a `Referer` that privacy settings remove."""

    def init_app(self, app: Flask) -> None:
        """Install the check, and give templates this module's `csrf_token`."""
        super().init_app(app)
        app.jinja_env.globals["csrf_token"] = csrf_token
        app.context_processor(lambda: {"csrf_token": csrf_token})

    def protect(self, **_options: object) -> None:
        """Refuse a change without the session's token, or from another site, unless its view is exempt."""
        if request.method not in current_app.config["WTF_CSRF_METHODS"] or not request.endpoint or self._is_exempt():
            return
        if not is_token_of_session(request.form.get("csrf_token") or request.headers.get("X-CSRFToken")):
            g.token_is_stale = is_same_origin()
            raise CSRFError("Expected the token of this session, but the request has another one or none.")
        if request.is_secure and not is_same_origin():
            raise CSRFError("Expected a form from this site, but the browser reports another origin or none.")
        g.csrf_valid = True


def token_signer(app: Flask) -> URLSafeTimedSerializer:
    """Return the signer of tokens. A token lasts as long as its session, because a page may stay open over lunch."""
    return URLSafeTimedSerializer(app.config["SECRET_KEY"], salt="wtf-csrf-token", signer_kwargs=SIGN_WITH_SHA_256)


def csrf_token() -> str:
    """Return the session's signed token, which is the same throughout a request."""
    if "csrf_token" not in session:
        session["csrf_token"] = secrets.token_urlsafe(32)
    if "csrf_token" not in g:
        g.csrf_token = token_signer(current_app).dumps(session["csrf_token"])
    return str(g.csrf_token)


def is_token_of_session(token: str | None) -> bool:
    """Return whether `csrf_token` made a token for this session."""
    try:
        value = token_signer(current_app).loads(token or "")
    except BadData:
        return False
    return secrets.compare_digest(value, session.get("csrf_token", ""))


def has_stale_csrf_token() -> bool:
    """Return whether a form from this site had an invalid token, as happens after its session has ended."""
    return bool(g.get("token_is_stale"))


def is_same_origin() -> bool:
    """Return whether a page of this site sent the request, judged by headers that pages cannot set."""
    source = request.referrer or request.origin
    if source and source != "null":  # a browser that hides the referrer sends "null" as the origin
        return bool(same_origin(source, request.host_url))
    return request.headers.get("Sec-Fetch-Site") == "same-origin"
