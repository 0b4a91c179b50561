"""Sends a request for a page of an earlier release to the page that now holds its content."""

from __future__ import annotations

from urllib.parse import urlencode

from flask import redirect, request
from werkzeug.wrappers import Response


def redirect_with_filters(url: str) -> Response:
    """Redirect to a URL of this site, and add the request's query arguments to those that it has."""
    address, anchor_mark, anchor = url.partition("#")
    if filters := urlencode(list(request.args.items(multi=True))):
        address += ("&" if "?" in address else "?") + filters
    return redirect(address + anchor_mark + anchor, code=303)
