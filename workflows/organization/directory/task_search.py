"""Whom the words of a search among tasks name: people by their names, positions by title, office and province."""

from __future__ import annotations

from collections.abc import Mapping
from itertools import compress, repeat
from operator import contains
from typing import Final
from weakref import WeakKeyDictionary

from sqlalchemy import Engine, func, select
from sqlalchemy.orm import Session

from engine import Named, Prepared, sought_words
from workflows.organization.models import Position
from workflows.organization.people_search import people_called, position_words
from workflows.organization.search_index import PART
from workflows.organization.units import RENAMED, hear_of_names

_STATE: Final = Prepared(select(func.count().label("positions"), RENAMED).select_from(Position))
_known: WeakKeyDictionary[Engine, tuple[object, Mapping[str, str]]] = WeakKeyDictionary()


def named_by(session: Session, text: str) -> tuple[Named, ...]:
    """Return whom each word of a search names; two letters stand in nearly every title, and name no position."""
    titles = _titles(session)
    return tuple(Named(word, people_called(session, word), _positions(titles, word)) for word in sought_words(text))


def _positions(titles: Mapping[str, str], word: str) -> frozenset[str]:
    has = map(contains, titles.values(), repeat(word))
    return frozenset(compress(titles, has) if len(word) >= PART else ())


def _titles(session: Session) -> Mapping[str, str]:
    """Return the words of all positions; a process makes them anew only when one was added, or an office renamed."""
    connection = session.connection()
    state = _STATE.row(connection, {})
    assert state is not None
    known = _known.get(connection.engine)
    if known is None or known[0] != state:
        hear_of_names(session, state["renamed"] or 0)
        known = _known[connection.engine] = state, position_words(session, session.scalars(select(Position.code)).all())
    return known[1]
