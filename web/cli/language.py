"""Selects the language of a command's output, from `--language` or the terminal's locale."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager

import click

language_option = click.option(
    "--language", type=click.Choice(["th", "en"]), help="The language of the output. Default: the terminal's locale."
)


@contextmanager
def use_language(language: str | None) -> Iterator[None]:
    """Translate messages into the given language, or the terminal's, within the block."""
    from flask import Flask

    from saanphaen.web.core.http.extensions import babel
    from saanphaen.web.core.text.years import export_years

    locale = language or _language_of_terminal()
    app = Flask("saanphaen.web")
    babel.init_app(app, default_locale=locale, locale_selector=lambda: locale)
    with app.app_context(), export_years():
        yield


def _language_of_terminal() -> str:
    locale = next((os.environ[name] for name in ("LC_ALL", "LC_MESSAGES", "LANG") if os.environ.get(name)), "")
    return "th" if locale.startswith("th") else "en"
