"""Guards every route of a shared demo with the random key that `saanphaen demo --share` prints in its link.

The guard wraps the whole application, so it covers the APIs, public pages, static files and health checks, and it does
not trust any address. It answers the link itself with a cookie and a redirect, so the application never sees the key
in a URL and cannot log it or pass it on in a Referer.
"""

from __future__ import annotations

import hmac
from collections.abc import Iterable
from typing import TYPE_CHECKING, Final
from urllib.parse import quote, urlencode

from werkzeug.utils import redirect
from werkzeug.wrappers import Request, Response

if TYPE_CHECKING:
    from _typeshed.wsgi import StartResponse, WSGIApplication, WSGIEnvironment

KEY_NAME: Final = "demo_key"
"""The name of the link's parameter and of the cookie."""
_REFUSAL: Final = """<!DOCTYPE html>
<html lang="th"><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>สานแผน</title>
<p>โปรดเปิดระบบสาธิตนี้จากลิงก์ที่ผู้เปิดระบบส่งให้ ลิงก์จะเปลี่ยนทุกครั้งที่เริ่มระบบใหม่
<p lang="en">Open this demo with the link that it printed when it started. Each start makes a new link.
<p lang="en"><code>demo_key_required</code>
"""
_HEADERS: Final = {
    "Cache-Control": "no-store",
    "Content-Security-Policy": "default-src 'none'",
    "Referrer-Policy": "no-referrer",
}


def behind_key(application: WSGIApplication, key: str) -> WSGIApplication:
    """Return an application that passes on only the requests with the key's cookie."""

    def is_key(text: str) -> bool:
        return hmac.compare_digest(text.encode(), key.encode())

    def guard(environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        request = Request(environ, populate_request=False, shallow=True)
        has_cookie = any(map(is_key, request.cookies.getlist(KEY_NAME)))
        if has_cookie and KEY_NAME not in request.args:
            return application(environ, start_response)
        if has_cookie or is_key(request.args.get(KEY_NAME, "")):
            response = redirect(_without_key(request), code=303)
            response.set_cookie(KEY_NAME, key, httponly=True, samesite="Lax")
        else:
            response = Response(_REFUSAL, status=403, mimetype="text/html")
        response.headers.update(_HEADERS)
        return response(environ, start_response)

    return guard


def _without_key(request: Request) -> str:
    """Return the request's own path and query. Quoting and the single slash keep it from naming another host."""
    query = urlencode([(name, value) for name, value in request.args.items(multi=True) if name != KEY_NAME])
    return f"/{quote(request.path.lstrip('/'))}{'?' if query else ''}{query}"
