"""Matches the words of a task search to people by name, and to positions by title, office and province."""

from __future__ import annotations

from collections.abc import Mapping
from itertools import compress, repeat
from operator import contains
from typing import Final
from weakref import WeakKeyDictionary

from sqlalchemy import Engine, func, select
from sqlalchemy.orm import Session

from saanphaen.engine import Named, Prepared, sought_words
from saanphaen.workflows.organization.models import Position
from saanphaen.workflows.organization.people_search import person_ids_by_name, position_search_texts
from saanphaen.workflows.organization.search_index import TRIGRAM_LENGTH
from saanphaen.workflows.organization.units import RENAME_COUNT, sync_name_cache

_CACHE_VERSION_QUERY: Final = Prepared(select(func.count().label("positions"), RENAME_COUNT).select_from(Position))
_title_cache: WeakKeyDictionary[Engine, tuple[object, Mapping[str, str]]] = WeakKeyDictionary()


def match_people_and_positions(session: Session, text: str) -> tuple[Named, ...]:
    """Return the people and positions that each word of a search matches.

    A word of two letters occurs in nearly every title, so it matches no position.
    """
    titles = _titles(session)
    return tuple(
        Named(word, person_ids_by_name(session, word), _matching_positions(titles, word)) for word in sought_words(text)
    )


def _matching_positions(titles: Mapping[str, str], word: str) -> frozenset[str]:
    match_flags = map(contains, titles.values(), repeat(word))
    return frozenset(compress(titles, match_flags) if len(word) >= TRIGRAM_LENGTH else ())


def _titles(session: Session) -> Mapping[str, str]:
    """Return the searchable text of every position. It is cached until a position is added or an office renamed."""
    connection = session.connection()
    version = _CACHE_VERSION_QUERY.row(connection, {})
    assert version is not None
    cached = _title_cache.get(connection.engine)
    if cached is None or cached[0] != version:
        sync_name_cache(session, version["renamed"] or 0)
        cached = _title_cache[connection.engine] = (
            version,
            position_search_texts(session, session.scalars(select(Position.code)).all()),
        )
    return cached[1]
