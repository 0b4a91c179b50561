"""Builds an example URL for each route of an application."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from flask import Flask
from werkzeug.routing import Rule


def addresses(app: Flask, usual: Mapping[str, object] | None = None) -> Iterator[tuple[Rule, str]]:
    """Yield each route with a URL. Placeholders get their first allowed value, the `usual` one, or 1."""
    routes = app.url_map.bind("localhost")
    for rule in app.url_map.iter_rules():
        allowed = {name: getattr(rule._converters[name], "items", None) for name in rule.arguments}
        values = {name: min(words) if words else (usual or {}).get(name, 1) for name, words in allowed.items()}
        yield rule, routes.build(rule.endpoint, values, method=None)
