"""Lists data catalogues and searches their measures (statistics).

Each province and cluster has a catalogue, identified by its area code.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from saanphaen.engine import fold
from saanphaen.workflows.core.names.name_order import name_order
from saanphaen.workflows.core.places.geography import clusters, provinces
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.data.permissions import DataAccess
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.structure.installation_scope import served_unit_code, staffed_units


@dataclass(frozen=True, slots=True)
class MeasureFilter:
    """Which measures of a catalogue to list."""

    text: str = ""  # every word occurs in the name, unit, meaning or owner's name
    owner: str = ""
    # Lists only the measures whose update is overdue on this day.
    expired_on: dt.date | None = None
    archived: bool = False


def readable_catalogues(session: Session, access: DataAccess) -> list[str]:
    """Return the catalogues that a person can choose, with their default first."""
    with_measures = select(Unit.code).where(exists().where(Measure.catalogue == Unit.code))
    if not access.reads_all:
        catalogues = access.catalogues
        return [*catalogues[:1], *session.scalars(with_measures.where(Unit.code.in_(catalogues[1:])))]
    home = served_unit_code(session)
    with_data = set(session.scalars(with_measures))
    units = with_data.union(staffed_units(session) or (*provinces(), *clusters()))
    return sorted(units, key=lambda unit: (unit != home, unit not in with_data, unit in clusters(), unit))


def find_measures(session: Session, catalogue: str, criteria: MeasureFilter, *, by_owner: bool = False) -> list[int]:
    """Return the IDs of the matching measures in dictionary order.

    Python matches and sorts the names, because the two databases treat Thai differently.
    """
    query = (
        select(Measure.id, Measure.name, Measure.unit, Measure.meaning, Unit.name_th, Unit.name_order, Unit.code)
        .join(Unit, Unit.code == Measure.owner)
        .where(Measure.catalogue == catalogue)
        .where(Measure.archived_at.is_not(None) if criteria.archived else Measure.archived_at.is_(None))
    )
    if criteria.owner:
        query = query.where(Measure.owner == criteria.owner)
    if criteria.expired_on:
        query = query.where(Measure.expires_on < criteria.expired_on, ~Measure.reference_only)
    rows = list(session.execute(query))
    if words := fold(canonical(criteria.text)).split():
        texts = (fold(canonical(f"{row.name}|{row.unit}|{row.meaning}|{row.name_th}")).replace(" ", "") for row in rows)
        rows = [row for row, text in zip(rows, texts, strict=True) if all(word in text for word in words)]
    rows.sort(key=lambda row: ((row.name_order, row.code) if by_owner else (), name_order(row.name), row.id))
    return [row.id for row in rows]


def owners_in(session: Session, catalogue: str) -> list[Unit]:
    """Return the offices that own measures of a catalogue."""
    owners = select(Measure.owner).where(Measure.catalogue == catalogue)
    return list(session.scalars(select(Unit).where(Unit.code.in_(owners)).order_by(Unit.name_order)))
