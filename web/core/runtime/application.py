"""Configures Flask and Jinja."""

from __future__ import annotations

from collections.abc import MutableMapping
from typing import Any

from flask import Flask
from flask.templating import Environment
from typing_extensions import override
from werkzeug.middleware.proxy_fix import ProxyFix

from saanphaen.web.core.config.settings import Settings
from saanphaen.web.core.runtime.compiled_templates import CompiledTemplates
from saanphaen.web.core.runtime.html_attributes import html_attributes, keypad
from saanphaen.web.core.runtime.template_whitespace import TrimIndentation
from saanphaen.web.core.runtime.undefined_values import undefined_class
from saanphaen.workflows.core.numbers import without_exponent


class _Templates(Environment):
    @override
    def make_globals(self, d: MutableMapping[str, Any] | None) -> MutableMapping[str, Any]:
        """Share one dictionary of globals. Jinja's default chain of two is copied at every macro import."""
        return super().make_globals(d) if d else self.globals


class Application(Flask):
    """An application whose templates are precompiled and share their globals."""

    jinja_environment = _Templates
    jinja_options = {"finalize": without_exponent, "bytecode_cache": CompiledTemplates()}  # noqa: RUF012 - Flask copies it

    @override
    def create_jinja_environment(self) -> Environment:
        environment = super().create_jinja_environment()
        environment.undefined = undefined_class()
        return environment


def configured_application(settings: Settings) -> Flask:
    """Return an application that has its configuration but no routes yet."""
    app = Application("saanphaen.web")
    app.config.update(
        SECRET_KEY=settings.secret_key,
        MAX_CONTENT_LENGTH=settings.upload_limit,
        MAX_FORM_MEMORY_SIZE=2 * 1024 * 1024,
        BABEL_DEFAULT_LOCALE="th",
        BABEL_DEFAULT_TIMEZONE="Asia/Bangkok",
    )
    if settings.trusted_proxies:
        hops = settings.trusted_proxies
        app.wsgi_app = ProxyFix(app.wsgi_app, x_for=hops, x_proto=hops, x_host=hops)  # type: ignore[method-assign]
    app.jinja_env.trim_blocks = app.jinja_env.lstrip_blocks = True
    app.jinja_env.add_extension(TrimIndentation)
    app.jinja_env.filters["attributes"] = html_attributes
    app.jinja_env.globals["keypad"] = keypad
    return app
