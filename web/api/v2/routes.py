"""Collects the routes of `/v2`."""

from __future__ import annotations

from importlib import import_module

from flask import Flask
from flask_babel import Babel

from saanphaen.web.api.v2.blueprint import blueprint

_MODULES = (
    "decisions",
    "definitions",
    "deployments",
    "elements",
    "incidents",
    "instances",
    "jobs",
    "messages",
    "topology",
    "user_tasks",
    "variables",
)


def register(app: Flask) -> None:
    """Add `/v2` to the API application."""
    for name in _MODULES:
        import_module(f"saanphaen.web.api.v2.{name}")
    Babel(app, default_locale="en", configure_jinja=False)  # the checks of task forms need it for their messages
    app.register_blueprint(blueprint)
