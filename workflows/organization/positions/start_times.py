"""Finds the moment at which a term can start on a day: midnight, or when the previous term ends that day."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import select, true
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar import day_of, moment_of
from saanphaen.workflows.organization.models import ActingOrder, PositionAppointment
from saanphaen.workflows.organization.roles import role_of, split_group

_DAY = dt.timedelta(days=1)


def earliest_start_today(session: Session, position: str, person_id: str, now: dt.datetime) -> dt.datetime:
    """Return the start of a term that begins today. Terms start with the day, not at the time of entry."""
    return earliest_start_on(session, position, person_id, moment_of(day_of(now), dt.time()))


def earliest_start_on(session: Session, position: str, person_id: str, day: dt.datetime) -> dt.datetime:
    """Return the start of a day or, if the position becomes free during that day, that later moment."""
    moments = [day]
    for table in (PositionAppointment, ActingOrder):
        could_conflict = true() if role_of(split_group(position)[0]).has_single_holder else table.person_id == person_id
        ends_that_day = select(table.valid_to).where(
            table.position == position,
            could_conflict,
            table.valid_to > day,
            table.valid_to < day + _DAY,
            table.valid_to > table.valid_from,
        )
        moments += [moment for moment in session.scalars(ends_that_day) if moment is not None]
    return max(moments)
