"""Tells whether the staff register is still as an earlier transaction saw it."""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from typing import Final

from sqlalchemy import Executable, func, or_, select
from sqlalchemy.orm import Session
from sqlalchemy.sql.expression import type_coerce
from sqlalchemy.types import NULLTYPE

from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.organization.models import (
    Absence,
    ActingOrder,
    ClusterMembership,
    Person,
    PositionAppointment,
    RegisterCorrection,
    RoleName,
    Unit,
)

_PERIODS: Final = (PositionAppointment, ActingOrder, Absence, ClusterMembership)
_CHANGING_TABLES: Final = (Unit, Person, *_PERIODS)
_LOGS: Final = (RegisterCorrection, RoleName)


@dataclass(frozen=True, slots=True)
class RegisterVersion:
    """A hash of the whole register at a moment. It reads the rows, so no writer has to maintain it."""

    at: dt.datetime
    content_hash: int

    @classmethod
    def of(cls, session: Session, now: dt.datetime) -> RegisterVersion:
        """Return the version that a transaction sees. Only the process that made it can compare it."""
        session.flush()
        # The values are only hashed, so they are not converted.
        queries: list[Executable] = [
            select(*(type_coerce(column, NULLTYPE) for column in table.__table__.c)) for table in _CHANGING_TABLES
        ]
        queries += [select(func.count(), func.max(log.id)) for log in _LOGS]
        return cls(now, hash(tuple(frozenset(session.connection().execute(query).all()) for query in queries)))

    def holds(self, session: Session, now: dt.datetime) -> bool:
        """Return whether the register is unchanged, on the same day, and no period has begun or ended since."""
        if day_of(now) != day_of(self.at) or self.of(session, now).content_hash != self.content_hash:
            return False
        first, last = sorted((self.at, now))
        edges = [(Person.left_at,), *((table.valid_from, table.valid_to) for table in _PERIODS)]
        passed = (
            select(columns[0]).where(or_(*((column > first) & (column <= last) for column in columns))).exists()
            for columns in edges
        )
        return not session.scalar(select(or_(*passed)))
