"""The language of sentences that a command writes for people: the one asked for, else that of the terminal."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager

import click

language_option = click.option(
    "--language", type=click.Choice(["th", "en"]), help="The language of the output. Default: the terminal's locale."
)


@contextmanager
def speaking(language: str | None) -> Iterator[None]:
    """Let texts of the catalogue come in a language."""
    from flask import Flask

    from web.core.http.extensions import babel

    spoken = language or _language_of_terminal()
    speaker = Flask("web")
    babel.init_app(speaker, default_locale=spoken, locale_selector=lambda: spoken)
    with speaker.app_context():
        yield


def _language_of_terminal() -> str:
    spoken = next((os.environ[name] for name in ("LC_ALL", "LC_MESSAGES", "LANG") if os.environ.get(name)), "")
    return "th" if spoken.startswith("th") else "en"
