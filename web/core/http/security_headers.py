"""Adds security headers to every response. Pages that need a looser policy are listed here."""

from __future__ import annotations

from functools import cache

from flask import Flask, Response, request

POLICY = {
    "default-src": "'self'",
    "img-src": "'self' data:",
    "style-src": "'self'",
    "script-src": "'self'",
    "object-src": "'none'",
    "base-uri": "'self'",
    "form-action": "'self'",
    "frame-ancestors": "'none'",
}
SERVER_ERROR_PAGE = "server_error"  # fixed text with style attributes, sent before any view runs
# The diagram editor positions its menus with style attributes, and the emails in the demo's mailbox have no other
# styles. Style sheets and scripts remain same-origin only.
POLICY_EXCEPTIONS = {
    page: {"style-src-attr": "'unsafe-inline'"} for page in ("processes.edit_draft", "demo.mailbox", SERVER_ERROR_PAGE)
}
HEADERS = {
    "X-Content-Type-Options": "nosniff",
    "Referrer-Policy": "same-origin",
    "Permissions-Policy": "camera=(), geolocation=(), microphone=(), payment=(), usb=()",
    "Cross-Origin-Opener-Policy": "same-origin",
    "Cross-Origin-Resource-Policy": "same-origin",
}
HTTPS_ONLY = "max-age=31536000; includeSubDomains"  # the value of Strict-Transport-Security


_DEFAULT_HEADERS = (
    *HEADERS.items(),
    ("Cache-Control", "no-store"),  # files that may be cached set their own header
)


def install_security_headers(app: Flask) -> None:
    """Add the headers to every response. They also keep users' pages out of shared caches."""
    app.after_request(_add_headers)


def security_headers_for(endpoint: str) -> tuple[tuple[str, str], ...]:
    """Return the security headers of an endpoint. An empty name gives the defaults."""
    return ("Content-Security-Policy", _policy(endpoint)), *_DEFAULT_HEADERS


def require_https(response: Response) -> Response:
    """Tell a client that came over HTTPS to use nothing else for a year."""
    if request.is_secure:
        response.headers.setdefault("Strict-Transport-Security", HTTPS_ONLY)
    return response


def _add_headers(response: Response) -> Response:
    existing_names = {name.lower() for name, _value in response.headers}
    for name, value in security_headers_for(request.endpoint or ""):
        if name.lower() not in existing_names:
            response.headers.add(name, value)
    return require_https(response)


@cache
def _policy(endpoint: str) -> str:
    return "; ".join(f"{name} {value}" for name, value in (POLICY | POLICY_EXCEPTIONS.get(endpoint, {})).items())
