"""Collects the routes of `/v2`."""

from __future__ import annotations

from importlib import import_module

from flask import Flask

from web.api.v2.blueprint import blueprint

_MODULES = (
)


def register(app: Flask) -> None:
    """Add `/v2` to the API application."""
    for name in _MODULES:
        import_module(f"web.api.v2.{name}")
    app.register_blueprint(blueprint)
