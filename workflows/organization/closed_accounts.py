"""Whose account is closed, as the host says: they are in their positions, and no task reaches them."""

from __future__ import annotations

from collections.abc import Collection
from typing import TYPE_CHECKING, Final
from weakref import WeakKeyDictionary

from sqlalchemy import Engine, Select
from sqlalchemy.orm import Session

if TYPE_CHECKING:
    from engine import ProcessEngine

_CLOSED: Final[WeakKeyDictionary[Engine, Select[str]]] = WeakKeyDictionary()


def know_closed(engine: ProcessEngine, whose_is_closed: Select[str]) -> None:
    """From now on ask this question for the ids of all people whose account is closed."""
    with engine.reading() as read:
        _CLOSED[read.session.connection().engine] = whose_is_closed


def closed_among(session: Session, people: Collection[str]) -> set[str]:
    """Return those of some people whose account is closed."""
    closed = _CLOSED.get(session.connection().engine)
    if closed is None or not people:
        return set()
    return set(session.scalars(closed.where(closed.selected_columns[0].in_(people))))
