"""Addresses of pages that are the same for everybody: the router is asked for each once."""

from __future__ import annotations

from typing import Any, Final
from urllib.parse import urlencode

from flask import Flask, has_request_context, url_for

from web.core.pagination import pagination_url
from web.core.runtime.context_locals import present_app, present_request

_EXTENSION: Final = "saanphaen_addresses"
_SAFE: Final = "!$'()*,/:;?@"  # as Werkzeug writes a query


def address(endpoint: str, **values: Any) -> str:
    """Return what `url_for` does."""
    if endpoint == "static" and values.keys() == {"filename"}:
        return static_address(values["filename"])
    if values or not has_request_context():
        return url_for(endpoint, **values)
    return _known(endpoint)


def with_query(endpoint: str, /, **query: str | int | None) -> str:
    """Return what `url_for` does for a page whose path has no values."""
    asked = urlencode({name: value for name, value in query.items() if value is not None}, safe=_SAFE)
    return f"{address(endpoint)}?{asked}" if asked else address(endpoint)


def static_address(filename: str) -> str:
    """Return the address of a file of the front end."""
    return _known("static", filename) if has_request_context() else url_for("static", filename=filename)


def _known(endpoint: str, filename: str | None = None) -> str:
    known: dict[tuple[str, str, str | None], str] = present_app().extensions[_EXTENSION]
    key = (present_request().script_root, endpoint, filename)
    found = known.get(key)
    if found is None:
        found = known[key] = url_for(endpoint, filename=filename)
    return found


def install_addresses(app: Flask) -> None:
    """Let templates ask here."""
    app.extensions[_EXTENSION] = {}
    app.jinja_env.globals.update(url_for=address, with_query=with_query, pagination_url=pagination_url)
