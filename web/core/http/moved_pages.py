"""Sends a request for a page of an earlier release to the page that now holds its content."""

from __future__ import annotations

from urllib.parse import urlencode

from flask import redirect, request
from werkzeug.wrappers import Response


def redirect_with_filters(url: str) -> Response:
    """Redirect to a URL of this site without an anchor, and add the request's query arguments to it."""
    if filters := urlencode(list(request.args.items(multi=True))):
        url += ("&" if "?" in url else "?") + filters
    return redirect(url, code=303)
