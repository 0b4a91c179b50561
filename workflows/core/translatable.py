"""Marks texts for translation, without depending on the web application."""

from __future__ import annotations


def N_(text: str) -> str:  # noqa: N802 - the conventional name in gettext
    """Return the text unchanged. Message extraction finds it, and `web` translates it when it is shown."""
    return text
