"""Searches the positions of a province, cluster or body by title and office."""

from __future__ import annotations

from collections.abc import Callable, Collection

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from saanphaen.engine import fold
from saanphaen.workflows.organization.models import Position, Unit
from saanphaen.workflows.organization.positions.titles import position_titles
from saanphaen.workflows.organization.search_index import has_words, split_search_words, to_index_text


def search_positions(
    session: Session, text: str, units: Collection[str], *, is_selectable: Callable[[str], bool]
) -> list[str]:
    """Return the positions at these units, and at the open offices below them, that match the search text.

    Args:
        session: The database session.
        text: Parts of title or office, in any order, in Thai or English.
        units: Provinces, clusters or bodies.
        is_selectable: Returns whether a position can be chosen.
    """
    query = select(Position.code).join(Unit, Unit.code == Position.unit).where(Unit.closed_at.is_(None))
    query = query.where(or_(Unit.code.in_(units), Unit.parent.in_(units))).order_by(Unit.name_order, Position.code)
    codes = session.scalars(query).all()
    words = split_search_words(text)
    thai, english = (position_titles(session, codes, language=language) for language in ("th", "en"))
    matches = [
        code
        for code in codes
        if has_words(words, to_index_text(fold(f"{thai[code]} {english[code]}"))) and is_selectable(code)
    ]
    prefix = fold(text.strip())
    # Prefix matches come first: a user who types an office's name means that office, not its head.
    return sorted(
        matches, key=lambda code: not (fold(thai[code]).startswith(prefix) or fold(english[code]).startswith(prefix))
    )
