"""Finds in the audit logs when people worked in their positions, for example by signing or completing a task."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Mapping
from typing import Final, NamedTuple

from sqlalchemy import func, literal, select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM, Base, EngineTables

_AUDIT_TABLES: Final = (EngineTables.history.name, "content_change", "opinion_act", "clock_event")


class WorkPeriod(NamedTuple):
    """The moments of a person's first and last action in a position."""

    first: dt.datetime
    last: dt.datetime


def recorded_work(
    session: Session, holders: Collection[tuple[str, str]], since: dt.datetime
) -> Mapping[tuple[str, str], WorkPeriod]:
    """Return when each pair of a person and a position has worked since a moment. Pairs without work are omitted.

    An action whose position is not recorded counts for each position in which that log has no other action.
    """
    work: dict[tuple[str, str], WorkPeriod] = {}
    for name in _AUDIT_TABLES:
        log = Base.metadata.tables[name].c
        query = select(log.actor, log.capacity, func.min(log.at), func.max(log.at)).where(
            log.actor.in_({person for person, _position in holders}),
            # Excluding the system actor as a literal lets the query use a partial index.
            log.actor != literal(SYSTEM.id, literal_execute=True),
            log.at >= since,
        )
        logged = {
            (actor, capacity): WorkPeriod(first, last)
            for actor, capacity, first, last in session.execute(query.group_by(log.actor, log.capacity))
        }
        for person, position in holders:
            if period := logged.get((person, position)) or logged.get((person, "")):
                known = work.get((person, position), period)
                work[person, position] = WorkPeriod(min(known.first, period.first), max(known.last, period.last))
    return work
