"""Finds the areas whose holidays and working hours apply to a unit."""

from __future__ import annotations

from sqlalchemy.orm import Session

from workflows.core.calendar import areas_with_own_hours
from workflows.organization.geography import areas_or_nation


def areas_of(session: Session, unit: str) -> tuple[str, ...]:
    """Return the areas whose holidays and working hours apply to a unit, and the unit if it has its own hours."""
    areas = areas_or_nation(unit)
    return areas if unit in areas or unit not in areas_with_own_hours(session) else (*areas, unit)
