"""Addresses of pages that are the same for everybody: the router is asked for each once."""

from __future__ import annotations

from typing import Any, Final

from flask import Flask, current_app, has_request_context, request, url_for

_EXTENSION: Final = "saanphaen_addresses"


def address(endpoint: str, **values: Any) -> str:
    """Return what `url_for` does."""
    if values or not has_request_context():
        return url_for(endpoint, **values)
    known: dict[tuple[str, str], str] = current_app.extensions[_EXTENSION]
    key = (request.script_root, endpoint)
    found = known.get(key)
    if found is None:
        found = known[key] = url_for(endpoint)
    return found


def install_addresses(app: Flask) -> None:
    """Let templates ask here."""
    app.extensions[_EXTENSION] = {}
    app.jinja_env.globals["url_for"] = address
