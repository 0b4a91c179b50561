"""Whose days off and working hours a unit has."""

from __future__ import annotations

from sqlalchemy.orm import Session

from workflows.core.calendar import own_hours
from workflows.organization.geography import areas_or_nation


def areas_of(session: Session, unit: str) -> tuple[str, ...]:
    """Return the areas whose days off and working hours a unit has; itself, too, where it has hours of its own."""
    areas = areas_or_nation(unit)
    return areas if unit in areas or unit not in own_hours(session) else (*areas, unit)
