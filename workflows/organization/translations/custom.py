"""Saves administrators' translations and caches them in each process."""

from __future__ import annotations

import datetime as dt
import re
from collections.abc import Mapping, Sequence
from typing import Final
from weakref import WeakKeyDictionary

from sqlalchemy import Engine, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor, NotAuthorized
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.organization.authority import may_perform
from saanphaen.workflows.organization.positions.role_names import role_names
from saanphaen.workflows.organization.roles import is_custom_role
from saanphaen.workflows.organization.translations.catalogue import Catalogue, source_key
from saanphaen.workflows.organization.translations.models import Translation
from saanphaen.workflows.organization.units import invalidate_name_caches, shared_unit_name_cache

MAX_LENGTH: Final = 4000
_EXPRESSION: Final = re.compile(r"\{\{(.+?)\}\}", re.DOTALL)
_STRING: Final = re.compile(r'"(?:[^"\\]|\\.)*"')
_cache: Final[WeakKeyDictionary[Engine, tuple[object, Catalogue]]] = WeakKeyDictionary()


class TranslationInvalid(DomainError):
    """Expected plain text of limited length, but the translation is too long or has control characters."""

    code = "translation_invalid"
    user_message = N_("Use at most 4,000 characters, and remove any invisible control characters.")


class TranslationChangesFormula(DomainError):
    """Expected the formulas of the source text, but the translation has others."""

    code = "translation_changes_formula"
    user_message = N_(
        "Copy the formulas of the Thai text unchanged. Translate only the words around them and in quotation marks."
    )


def current_catalogue(session: Session) -> Catalogue:
    """Return all translations. The cache expires together with the cached names of units and roles."""
    engine = session.connection().engine
    generation = shared_unit_name_cache(session)
    cached = _cache.get(engine)
    if cached is not None and cached[0] is generation:
        return cached[1]
    names = role_names(session)
    renamed = {
        role.name_th: role.name_en for code, role in names.roles.items() if code in names.former or is_custom_role(code)
    }
    rows = session.execute(select(Translation.source, Translation.english).order_by(Translation.id))
    catalogue = Catalogue({row.source: row.english for row in rows} | renamed)
    if generation is shared_unit_name_cache(session):  # false while this session has uncommitted changes
        _cache[engine] = (generation, catalogue)
    return catalogue


def latest_changes(session: Session, *, limit: int) -> Sequence[Translation]:
    """Return who changed which translation, newest first."""
    return session.scalars(select(Translation).order_by(Translation.id.desc()).limit(limit)).all()


def check_translation(source: str, english: str) -> None:
    """Check a translation. Forms evaluate their texts, so a new formula would bypass the approval of a version.

    Raises:
        TranslationInvalid: The translation is too long or has control characters.
        TranslationChangesFormula: The translation adds, drops or changes a formula, other than its quoted text.
    """
    if len(english) > MAX_LENGTH or not re.sub("[\n\t\u00a0]", " ", english).isprintable():
        raise TranslationInvalid(f"Expected at most {MAX_LENGTH} printable characters, but got something else.")
    if english and _formulas(english) != _formulas(source):
        raise TranslationChangesFormula("Expected the formulas of the source text, but the translation has others.")


def changed_translations(session: Session, shown: Mapping[str, str]) -> dict[str, str]:
    """Lock the translations, and return the present English of the source texts that differ from `shown`."""
    invalidate_name_caches(session)
    catalogue = current_catalogue(session)
    present = {source: catalogue.find(source) or "" for source in shown}
    return {source: english for source, english in present.items() if english.split() != shown[source].split()}


def save_translations(session: Session, texts: Mapping[str, str], *, actor: Actor, now: dt.datetime) -> None:
    """Save English texts by their source text. An empty one restores the shipped translation, if there is one.

    Raises:
        NotAuthorized: The actor is not an administrator.
        TranslationInvalid: See `check_translation`.
        TranslationChangesFormula: See `check_translation`.
    """
    if not may_perform("translate", actor.groups):
        raise NotAuthorized(f"Expected an administrator, but {actor.id} is not one.")
    for source, english in texts.items():
        check_translation(source, english)
    if texts:
        invalidate_name_caches(session)
        session.add_all(
            Translation(
                source=source_key(source), english=english, saved_at=now, saved_by=actor.id, capacity=actor.capacity
            )
            for source, english in texts.items()
        )
        session.flush()


def _formulas(text: str) -> set[str]:
    formulas = [text] if text.startswith("=") else _EXPRESSION.findall(text)
    return {source_key(_STRING.sub('""', formula)) for formula in formulas}
