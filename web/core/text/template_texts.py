"""Translates template texts into the language of the request, caching each lookup across pages."""

from __future__ import annotations

import re
from collections.abc import Callable
from functools import lru_cache
from typing import Final

from babel import Locale
from flask import Flask
from flask_babel import force_locale, get_locale, get_translations
from jinja2 import pass_eval_context
from jinja2.nodes import EvalContext
from markupsafe import Markup, escape

from saanphaen.workflows.core.numbers import without_exponent

_TH: Final = "th"
_THAI_LETTER: Final = re.compile("[\u0e01-\u0e2e]")


def language() -> str:
    """Return the language code of the current request, or Thai outside a request."""
    locale: Locale | None = get_locale()
    return _TH if locale is None else locale.language


def written_in(language_code: str, caller: Callable[[], str]) -> str:
    """Render the body of a `{% call %}` block in a language other than the reader's."""
    with force_locale(language_code):
        return caller()


def lang_of(data: object) -> Markup:
    """Return the `lang` attribute that makes screen readers pronounce Thai data on a non-Thai page."""
    return Markup(' lang="th"') if language() != _TH and _THAI_LETTER.search(str(data)) else Markup()


def with_lang(data: object) -> Markup:
    """Wrap Thai data in a `<span lang="th">`, for use where it shares an element with interface text."""
    attribute = lang_of(data)
    return Markup("<span{}>{}</span>").format(attribute, data) if attribute else escape(data)


@pass_eval_context
def text(context: EvalContext, message: str, /, **variables: object) -> str:
    """Translate a message and fill in its variables, escaping them if the template uses autoescaping."""
    if variables:
        variables = {name: without_exponent(value) for name, value in variables.items()}
    if not context.autoescape:
        plain: str = get_translations().ugettext(message) % variables
        return plain
    return (
        _translated(language(), message) % variables
        if variables
        else _translated_without_variables(language(), message)
    )


@lru_cache(maxsize=10_000)
def _translated(_language: str, message: str) -> Markup:
    return Markup(get_translations().ugettext(message))  # noqa: S704 - The catalogue is trusted, as in Jinja.


@lru_cache(maxsize=10_000)
def _translated_without_variables(language: str, message: str) -> Markup:
    return _translated(language, message) % {}


def install_texts(app: Flask) -> None:
    """Register the cached translation functions for templates. Template syntax and message extraction are unchanged."""
    app.jinja_env.globals.update(_=text, gettext=text, written_in=written_in)
    app.jinja_env.filters.update(lang_of=lang_of, with_lang=with_lang)
