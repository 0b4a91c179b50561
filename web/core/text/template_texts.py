"""Texts of templates in the language of the request: each is looked up once, not with every page."""

from __future__ import annotations

import re
from collections.abc import Callable
from functools import lru_cache
from typing import Final

from babel import Locale
from babel.support import NullTranslations
from flask import Flask, g
from flask_babel import Domain, force_locale, get_locale, get_translations
from jinja2 import pass_eval_context
from jinja2.nodes import EvalContext
from markupsafe import Markup, escape

from workflows.core.numbers import without_exponent

_TH: Final = "th"
_OF_THIS_REQUEST: Final = g._get_current_object  # noqa: SLF001
_THAI_LETTER: Final = re.compile("[\u0e01-\u0e2e]")


def language() -> str:
    """Return the code of the language in which this request is answered; Thai outside of one."""
    locale = _chosen() or get_locale()
    return _TH if locale is None else locale.language


def _chosen() -> Locale | None:
    # Asked some hundred times with each page: flask-babel's own way to what it keeps is four times as long.
    try:
        kept: Locale | None = _OF_THIS_REQUEST()._flask_babel.babel_locale  # noqa: SLF001
    except (RuntimeError, AttributeError):  # no request, or not chosen yet
        return None
    return kept


class Catalogues(Domain):  # type: ignore[misc]  # Flask-Babel has no types
    """The catalogues for texts in code; one that has been read is found by the same short way."""

    def get_translations(self) -> NullTranslations:
        """Return the catalogue of the present language."""
        found: NullTranslations = self.cache.get((str(_chosen()), self.domain[0])) or super().get_translations()
        return found


def written_in(spoken: str, caller: Callable[[], str]) -> str:
    """Return a part of a page in another language than that of its reader; for `{% call %}`."""
    with force_locale(spoken):
        return caller()


def lang_of(data: object) -> Markup:
    """Return the attribute by which screen readers speak Thai data as Thai on a page in another language."""
    return Markup(' lang="th"') if language() != _TH and _THAI_LETTER.search(str(data)) else Markup()


def with_lang(data: object) -> Markup:
    """Return data marked in the same way, for where it shares its element with words of the page."""
    mark = lang_of(data)
    return Markup("<span{}>{}</span>").format(mark, data) if mark else escape(data)


@pass_eval_context
def text(context: EvalContext, message: str, /, **variables: object) -> str:
    """Return a message of the catalogue with its variables filled in; where markup is written, they are escaped."""
    if variables:
        variables = {name: without_exponent(value) for name, value in variables.items()}
    if not context.autoescape:
        plain: str = get_translations().ugettext(message) % variables
        return plain
    return _translated(language(), message) % variables if variables else _whole(language(), message)


@lru_cache(maxsize=10_000)
def _translated(_language: str, message: str) -> Markup:
    return Markup(get_translations().ugettext(message))  # noqa: S704 - of our own catalogue, as the extension does


@lru_cache(maxsize=10_000)
def _whole(language: str, message: str) -> Markup:
    return _translated(language, message) % {}


def install_texts(app: Flask) -> None:
    """Let templates ask here; what they say and how it is gathered stays as it is."""
    app.jinja_env.globals.update(_=text, gettext=text, written_in=written_in)
    app.jinja_env.filters.update(lang_of=lang_of, with_lang=with_lang)
