"""The positions of a province, cluster or body to choose from, found by title and office."""

from __future__ import annotations

from collections.abc import Callable, Collection

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from engine import fold
from workflows.organization.models import Position, Unit
from workflows.organization.positions.titles import position_titles
from workflows.organization.search_index import has_words, spaced, typed_words


def find_places(session: Session, text: str, homes: Collection[str], *, may: Callable[[str], bool]) -> list[str]:
    """Return the positions at these units, and at the open offices below them, that have what was typed.

    Args:
        session: Where.
        text: Parts of title or office, in any order, in Thai or English.
        homes: Provinces, clusters or bodies.
        may: Tells of a position whether it can be chosen.
    """
    wanted = select(Position.code).join(Unit, Unit.code == Position.unit).where(Unit.closed_at.is_(None))
    wanted = wanted.where(or_(Unit.code.in_(homes), Unit.parent.in_(homes))).order_by(Unit.name_order, Position.code)
    codes = session.scalars(wanted).all()
    words = typed_words(text)
    thai, english = (position_titles(session, codes, language=language) for language in ("th", "en"))
    found = [code for code in codes if has_words(words, spaced(fold(f"{thai[code]} {english[code]}"))) and may(code)]
    begun = fold(text.strip())
    # Whoever types the name of an office means that one, and not the head of it.
    return sorted(
        found, key=lambda code: not (fold(thai[code]).startswith(begun) or fold(english[code]).startswith(begun))
    )
