"""Configures the session cookie, which is signed, HttpOnly, SameSite and, over TLS, bound to this host."""

from __future__ import annotations

import hashlib

from flask import Flask, Request, Response, has_request_context, request
from flask.sessions import SecureCookieSession, SecureCookieSessionInterface, SessionMixin
from typing_extensions import override

from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.http.https_redirect import install_https_redirect
from saanphaen.web.core.http.public_site import is_public_site_request
from saanphaen.web.core.permissions.route_guards import is_background

COOKIE_NAME = "saanphaen"
# Browsers accept a `__Host-` cookie only if it is Secure, has the path / and has no Domain attribute.
SECURE_COOKIE_NAME = f"__Host-{COOKIE_NAME}"


class Cookie(SecureCookieSessionInterface):
    """The session interface. It marks the cookie Secure for every TLS request, even if not configured to."""

    digest_method = staticmethod(hashlib.sha256)  # Flask's default is SHA-1

    def __init__(self, settings: Settings) -> None:
        self._always_secure = settings.cookie_secure

    @override
    def open_session(self, app: Flask, request: Request) -> SecureCookieSession | None:
        return self.session_class() if is_public_site_request(request) else super().open_session(app, request)

    @override
    def save_session(self, app: Flask, session: SessionMixin, response: Response) -> None:
        if has_request_context() and _is_same_for_everyone(request):
            return
        if session.modified and has_request_context() and is_background(app, request):
            session.modified = False  # the response may arrive after a sign-in and would replace its cookie
        if session.modified:
            session.accessed = False  # Flask adds `Vary` when it sets the cookie, so avoid computing it twice
        super().save_session(app, session, response)

    @override
    def get_cookie_name(self, app: Flask) -> str:
        return SECURE_COOKIE_NAME if self.get_cookie_secure(app) else COOKIE_NAME

    @override
    def get_cookie_secure(self, app: Flask) -> bool:
        return self._always_secure or (has_request_context() and request.is_secure)


def _is_same_for_everyone(request: Request) -> bool:
    """Return whether the response needs neither a cookie nor `Vary: Cookie`, which would defeat caches."""
    return request.endpoint == "static" or is_public_site_request(request)


def install_cookie(app: Flask, settings: Settings) -> None:
    """Keep the session's token, the language and the form token in this cookie."""
    app.session_interface = Cookie(settings)
    app.config.update(
        SESSION_COOKIE_HTTPONLY=True,
        SESSION_COOKIE_SAMESITE="Lax",
        SESSION_COOKIE_PATH="/",
        SESSION_COOKIE_DOMAIN=None,
        # The cookie outlives the session, whose expiry is in the database, so the language and form token stay usable.
        PERMANENT_SESSION_LIFETIME=30 * settings.session_absolute,
        # Send the cookie only when it changes, so that a late response cannot restore an old token.
        SESSION_REFRESH_EACH_REQUEST=False,
    )
    install_https_redirect(app, settings)
