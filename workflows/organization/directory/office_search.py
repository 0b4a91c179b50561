"""Finds offices in the served provinces by parts of their names."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.search_index import MAX_QUERY_LENGTH, MAX_QUERY_WORDS
from saanphaen.workflows.organization.structure.installation_scope import staffed_units


def find_offices(session: Session, text: str, kinds: Collection[str], *, limit: int) -> Sequence[Unit]:
    """Return the open offices of these kinds for which every typed word is in the office's or province's name."""
    query = select(Unit).where(Unit.kind.in_(kinds), Unit.closed_at.is_(None))
    if (units := staffed_units(session)) is not None:
        query = query.where(Unit.parent.in_(units))
    for word in text[:MAX_QUERY_LENGTH].split()[:MAX_QUERY_WORDS]:
        name_matches = or_(Unit.name_th.contains(word, autoescape=True), Unit.name_en.icontains(word, autoescape=True))
        provinces = select(Unit.code).where(Unit.kind == UnitKind.PROVINCE, name_matches).correlate(None)
        query = query.where(or_(name_matches, Unit.parent.in_(provinces)))
    return session.scalars(query.order_by(Unit.name_order, Unit.code).limit(limit)).all()
