"""Reads of the calendar for pages and files: the days off of a time, working hours, and who changed what when."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass, fields
from typing import Any, Final

from sqlalchemy import Row, func, or_, select
from sqlalchemy.orm import Session

from workflows.core.calendar.errors import HolidayNotFound
from workflows.core.calendar.models import CalendarRevision, Holiday, WorkingHours
from workflows.core.calendar.shipped_holidays import UNCONFIRMED, Kind

MOST: Final = 10_000


@dataclass(frozen=True, slots=True, kw_only=True)
class HeldHoliday:
    """A day off as it stands in the calendar."""

    id: int
    date: dt.date
    until: dt.date | None
    name: str
    kind: Kind
    area: str
    source: str | None
    announced_on: dt.date | None
    added_in: int
    withdrawn_in: int | None

    @property
    def is_unconfirmed(self) -> bool:
        """Whether its source says that the date has not been compared with an official announcement."""
        return (self.source or "").startswith(UNCONFIRMED)


@dataclass(frozen=True, slots=True, kw_only=True)
class Revision:
    """A change of the calendar: who, when, why, and what it added and withdrew."""

    id: int
    at: dt.datetime
    by: str
    note: str
    announced_until: dt.date
    added: int
    withdrawn: int
    request_id: int | None = None


def holidays_of(session: Session, first: dt.date, last: dt.date, areas: Sequence[str] = ()) -> list[HeldHoliday]:
    """Return the days off in force from one day to another, by date; those of all areas unless some are given."""
    found = (
        select(Holiday.__table__)
        .where(Holiday.withdrawn_in.is_(None), Holiday.date.between(first, last))
        .order_by(Holiday.date, Holiday.area, Holiday.id)
        .limit(MOST)
    )
    rows = session.execute(found.where(Holiday.area.in_(areas)) if areas else found)
    return [_held(row) for row in rows]


def get_holiday(session: Session, holiday_id: int) -> HeldHoliday:
    """Return a day off in force.

    Raises:
        HolidayNotFound: There is none with this number.
    """
    found = select(Holiday.__table__).where(Holiday.id == holiday_id, Holiday.withdrawn_in.is_(None))
    row = session.execute(found).first()
    if row is None:
        raise HolidayNotFound(
            f"Expected a holiday in force with number {holiday_id}, but there is none.", id=holiday_id
        )
    return _held(row)


def changed_in(session: Session, revision: int, *, limit: int = 500) -> list[HeldHoliday]:
    """Return what a revision added and withdrew."""
    found = select(Holiday.__table__).where(or_(Holiday.added_in == revision, Holiday.withdrawn_in == revision))
    return [_held(row) for row in session.execute(found.order_by(Holiday.date, Holiday.id).limit(limit))]


def hours_of(session: Session) -> Sequence[WorkingHours]:
    """Return the working hours that are set, by area and day."""
    found = select(WorkingHours).where(WorkingHours.withdrawn_in.is_(None))
    return session.scalars(
        found.order_by(WorkingHours.area, WorkingHours.valid_from, WorkingHours.id).limit(MOST)
    ).all()


def revisions(
    session: Session, *, before: int | None = None, only: int | None = None, limit: int = 20
) -> list[Revision]:
    """Return the changes of the calendar, the newest first; `before` is the last of the page before."""
    found = select(CalendarRevision).order_by(CalendarRevision.id.desc()).limit(limit)
    if before is not None:
        found = found.where(CalendarRevision.id < before)
    if only is not None:
        found = found.where(CalendarRevision.id == only)
    rows = session.scalars(found).all()
    numbers = [row.id for row in rows]
    added, withdrawn = (_counts(session, column, numbers) for column in (Holiday.added_in, Holiday.withdrawn_in))
    return [
        Revision(
            id=row.id,
            at=row.at,
            by=row.by,
            request_id=row.request_id,
            note=row.note,
            announced_until=row.announced_until,
            added=added.get(row.id, 0),
            withdrawn=withdrawn.get(row.id, 0),
        )
        for row in rows
    ]


def _counts(session: Session, column: Any, numbers: Sequence[int]) -> dict[int, int]:
    found = select(column, func.count()).where(column.in_(numbers)).group_by(column)
    return {row[0]: row[1] for row in session.execute(found)}


def _held(row: Row[Any]) -> HeldHoliday:
    values = {field.name: getattr(row, field.name) for field in fields(HeldHoliday)}
    return HeldHoliday(**values | {"kind": Kind(row.kind)})
