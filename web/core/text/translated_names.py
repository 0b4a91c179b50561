"""Shows names that are stored in Thai in the reader's language. See docs/organization/README.md."""

from __future__ import annotations

from functools import lru_cache

from flask import current_app, g, has_app_context
from sqlalchemy.orm import Session

from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.text.years import uses_common_era
from saanphaen.workflows.organization.translations.catalogue import SHIPPED_CATALOGUE, Catalogue

SAMPLE_TRANSLATION = "saanphaen.sample_translation"
"""The key in `app.extensions` of the function that translates the demo's invented texts. Only the demo has one."""


def translated_sample(text: str) -> str:
    """Return an invented text of the demo in the reader's language. Outside the demo, a text stays as it is."""
    translate = current_app.extensions.get(SAMPLE_TRANSLATION) if language() == "en" and has_app_context() else None
    return translate(text) if translate else text


def load_translations(session: Session, reader_language: str) -> None:
    """Make administrators' translations available to this request. A Thai request does not need them."""
    from saanphaen.workflows.organization.translations.custom import current_catalogue

    if reader_language != "th":
        g.name_catalogue = current_catalogue(session)


def translated(name: str | None) -> str:
    """Return a name in the reader's language, or unchanged if it has no translation.

    Use it for display only, and never for text that a user typed.
    """
    if not name or language() == "th":
        return name or ""
    catalogue: Catalogue = g.get("name_catalogue", SHIPPED_CATALOGUE)
    return catalogue.find(str(name), common_era=uses_common_era()) or name


@lru_cache(maxsize=4_096)
def in_both_languages(name: str) -> tuple[str, str]:
    """Return a name and its shipped English translation, whatever the reader's language is."""
    return name, SHIPPED_CATALOGUE.find(name, common_era=True) or name
