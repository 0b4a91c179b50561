"""At which moment of a day somebody begins: as it begins, or when the one before them has ended on that very day."""

from __future__ import annotations

import datetime as dt

from sqlalchemy import select, true
from sqlalchemy.orm import Session

from workflows.core.calendar import day_of, moment_of
from workflows.organization.models import ActingOrder, Holding
from workflows.organization.roles import role_of, split_group

_DAY = dt.timedelta(days=1)


def first_today(session: Session, position: str, person_id: str, now: dt.datetime) -> dt.datetime:
    """Return when somebody begins who is to begin today: positions begin with a day, not with a minute."""
    return first_moment(session, position, person_id, moment_of(day_of(now), dt.time()))


def first_moment(session: Session, position: str, person_id: str, day: dt.datetime) -> dt.datetime:
    """Return when somebody can begin on a day: not before it is free, if it becomes free on that day."""
    moments = [day]
    for table in (Holding, ActingOrder):
        theirs = true() if role_of(split_group(position)[0]).sole else table.person_id == person_id
        ended = select(table.valid_to).where(
            table.position == position, theirs, table.valid_to > day, table.valid_to < day + _DAY,
            table.valid_to > table.valid_from,
        )  # fmt: skip
        moments += [moment for moment in session.scalars(ended) if moment is not None]
    return max(moments)
