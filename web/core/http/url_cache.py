"""Caches the URLs that are the same for every user, so that the router builds each only once."""

from __future__ import annotations

from typing import Any, Final
from urllib.parse import urlencode

from flask import Flask, current_app, has_request_context, request, url_for

from saanphaen.web.core.pagination import pagination_url

_EXTENSION: Final = "saanphaen_addresses"
_SAFE: Final = "!$'()*,/:;?@"  # as Werkzeug writes a query


def cached_url_for(endpoint: str, **values: Any) -> str:
    """Build a URL like `url_for`, using the cache for static files and endpoints without arguments."""
    if endpoint == "static" and values.keys() == {"filename"}:
        return static_url(values["filename"])
    if values or not has_request_context():
        return url_for(endpoint, **values)
    return _cached_url(endpoint)


def with_query(endpoint: str, /, **query: str | int | None) -> str:
    """Build a URL with a query string, like `url_for`, for a page whose path has no variables."""
    query_string = urlencode({name: value for name, value in query.items() if value is not None}, safe=_SAFE)
    return f"{cached_url_for(endpoint)}?{query_string}" if query_string else cached_url_for(endpoint)


def static_url(filename: str) -> str:
    """Return the URL of a static file."""
    return _cached_url("static", filename) if has_request_context() else url_for("static", filename=filename)


def _cached_url(endpoint: str, filename: str | None = None) -> str:
    urls: dict[tuple[str, str, str | None], str] = current_app.extensions[_EXTENSION]
    key = (request.script_root, endpoint, filename)
    url = urls.get(key)
    if url is None:
        url = urls[key] = url_for(endpoint, filename=filename)
    return url


def install_url_cache(app: Flask) -> None:
    """Create the cache, and make templates use it for `url_for`."""
    app.extensions[_EXTENSION] = {}
    app.jinja_env.globals.update(url_for=cached_url_for, with_query=with_query, pagination_url=pagination_url)
