"""Checks the security headers of a response."""

from __future__ import annotations

import re

from werkzeug.test import TestResponse

FORBIDDEN_IN_POLICY = (
    "unsafe-inline",
    "unsafe-eval",
    "unsafe-hashes",
    "*",
    "http:",
    "https:",
    "blob:",
    "strict-dynamic",
)
OF_A_DOWNLOAD = {"default-src": "'none'", "frame-ancestors": "'none'", "sandbox": ""}
FEATURES = ("camera=()", "geolocation=()", "microphone=()")
STYLED_BY_ATTRIBUTES = r"/processes/drafts/\d+/edit|/demo/mailbox"


def _policy(answer: TestResponse) -> dict[str, str]:
    parts = [part.strip().partition(" ") for part in answer.headers["Content-Security-Policy"].split(";")]
    return {name: value for name, _, value in parts}


def check_headers(answer: TestResponse, *, secure: bool) -> None:
    headers, what = answer.headers, f"{answer.request.method} {answer.request.path}"
    policy = _policy(answer)
    assert policy.get("frame-ancestors") == "'none'", what
    assert policy.get("object-src", policy.get("default-src")) == "'none'", what
    assert policy.get("script-src", policy.get("default-src")) in {"'self'", "'none'"}, what
    if policy != OF_A_DOWNLOAD:
        assert policy.get("base-uri") in {"'self'", "'none'"}, what
        assert policy.get("form-action") in {"'self'", "'none'"}, what
    loosened = policy.pop("style-src-attr", "")  # for the diagram editor's menus and the demo's emails
    assert not loosened or (loosened == "'unsafe-inline'" and re.search(STYLED_BY_ATTRIBUTES, what)), what
    assert not [word for value in policy.values() for word in value.split() if word in FORBIDDEN_IN_POLICY], what
    assert headers["X-Content-Type-Options"] == "nosniff", what
    assert headers["Referrer-Policy"] in {"same-origin", "no-referrer"}, what
    # The check-in desk scans QR codes, also while it shows the errors of its form for walk-ins.
    is_check_in = (answer.status_code, answer.request.path.rpartition("/")[2]) in {(200, "door"), (422, "walk-ins")}
    features = ("camera=(self)", *FEATURES[1:]) if is_check_in else FEATURES
    assert all(feature in headers["Permissions-Policy"] for feature in features), what
    assert headers["Cross-Origin-Opener-Policy"] == "same-origin", what
    assert headers["Cross-Origin-Resource-Policy"] == "same-origin", what
    assert ("Strict-Transport-Security" in headers) is secure, what
    assert "Access-Control-Allow-Origin" not in headers, what
    assert "Server" not in headers or "Python" not in headers["Server"], what
    if "public" in headers.get("Cache-Control", ""):
        is_for_all = answer.request.path.startswith("/p/") and headers["Cache-Control"] == "public, max-age=60"
        assert is_for_all or answer.request.path == "/static/mark.svg", "caches keep built files and public pages"
        assert answer.status_code in {200, 304}, what
        assert "Set-Cookie" not in headers, f"{what}: a cache would hand the cookie to others"
        assert b"csrf" not in answer.data, what
    elif answer.mimetype == "text/calendar" and answer.request.path.startswith("/feeds/"):
        assert headers["Cache-Control"] == "private, max-age=900", what
    elif headers["Cache-Control"] == "private, no-cache":  # a blank public form, which Back shows with its token
        assert (answer.request.method, answer.request.path[:3], answer.status_code) == ("GET", "/p/", 200), what
        assert b'name="form_token"' in answer.data, what
    else:
        assert headers["Cache-Control"] == "no-store", what
    for cookie in headers.getlist("Set-Cookie"):
        assert "HttpOnly" in cookie, what
        assert "SameSite=Lax" in cookie or "SameSite=Strict" in cookie, what
        assert ("Secure" in cookie) or not secure, what
