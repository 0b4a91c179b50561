"""Addresses of an application as somebody could ask for them, made from its rules."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from flask import Flask
from werkzeug.routing import Rule


def addresses(app: Flask, usual: Mapping[str, object] | None = None) -> Iterator[tuple[Rule, str]]:
    """Yield every rule with an address: its places hold the first word that they allow, what is usual, or 1."""
    routes = app.url_map.bind("localhost")
    for rule in app.url_map.iter_rules():
        allowed = {name: getattr(rule._converters[name], "items", None) for name in rule.arguments}
        values = {name: min(words) if words else (usual or {}).get(name, 1) for name, words in allowed.items()}
        yield rule, routes.build(rule.endpoint, values, method=None)
