"""Queries holidays, working hours and calendar revisions for pages and exports."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass, fields
from typing import Any, Final

from sqlalchemy import Row, func, or_, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar.errors import HolidayNotFound
from saanphaen.workflows.core.calendar.models import CalendarRevision, Holiday, WorkingHours
from saanphaen.workflows.core.calendar.shipped_holidays import UNCONFIRMED, HolidayKind

MAX_ROWS: Final = 10_000


@dataclass(frozen=True, slots=True, kw_only=True)
class StoredHoliday:
    """A holiday as it is stored in the calendar."""

    id: int
    # For an unannounced holiday, the first possible date. `until` is then the last one.
    date: dt.date
    until: dt.date | None
    name: str
    kind: HolidayKind
    area: str
    source: str | None
    announced_on: dt.date | None
    # The IDs of the calendar revisions that added and withdrew the holiday.
    added_in: int
    withdrawn_in: int | None

    @property
    def is_unconfirmed(self) -> bool:
        """Whether its source says that the date has not been compared with an official announcement."""
        return (self.source or "").startswith(UNCONFIRMED)


@dataclass(frozen=True, slots=True, kw_only=True)
class Revision:
    """A summary of a calendar revision, with the numbers of holidays that it added and withdrew."""

    id: int
    at: dt.datetime
    by: str
    note: str
    announced_until: dt.date
    added: int
    withdrawn: int
    # The two-person approval request that authorised the change, if any.
    request_id: int | None = None


def holidays_between(session: Session, first: dt.date, last: dt.date, areas: Sequence[str] = ()) -> list[StoredHoliday]:
    """Return the holidays in force in a date range, ordered by date. Empty `areas` means all areas."""
    query = (
        select(Holiday.__table__)
        .where(Holiday.withdrawn_in.is_(None), Holiday.date.between(first, last))
        .order_by(Holiday.date, Holiday.area, Holiday.id)
        .limit(MAX_ROWS)
    )
    rows = session.execute(query.where(Holiday.area.in_(areas)) if areas else query)
    return [_holiday_from_row(row) for row in rows]


def get_holiday(session: Session, holiday_id: int) -> StoredHoliday:
    """Return a holiday that is in force.

    Raises:
        HolidayNotFound: No holiday in force has this ID.
    """
    query = select(Holiday.__table__).where(Holiday.id == holiday_id, Holiday.withdrawn_in.is_(None))
    row = session.execute(query).first()
    if row is None:
        raise HolidayNotFound(
            f"Expected a holiday in force with number {holiday_id}, but there is none.", id=holiday_id
        )
    return _holiday_from_row(row)


def holidays_changed_in(session: Session, revision: int) -> list[StoredHoliday]:
    """Return the holidays that a revision added or withdrew."""
    query = select(Holiday.__table__).where(or_(Holiday.added_in == revision, Holiday.withdrawn_in == revision))
    return [_holiday_from_row(row) for row in session.execute(query.order_by(Holiday.date, Holiday.id).limit(MAX_ROWS))]


def working_hours_in_force(session: Session) -> Sequence[WorkingHours]:
    """Return the working hours that are set, by area and day."""
    query = select(WorkingHours).where(WorkingHours.withdrawn_in.is_(None))
    return session.scalars(
        query.order_by(WorkingHours.area, WorkingHours.valid_from, WorkingHours.id).limit(MAX_ROWS)
    ).all()


def revisions(
    session: Session, *, before: int | None = None, only_id: int | None = None, limit: int = 20
) -> list[Revision]:
    """Return calendar revisions, newest first. `before` is the last ID on the previous page."""
    query = select(CalendarRevision).order_by(CalendarRevision.id.desc()).limit(limit)
    if before is not None:
        query = query.where(CalendarRevision.id < before)
    if only_id is not None:
        query = query.where(CalendarRevision.id == only_id)
    rows = session.scalars(query).all()
    revision_ids = [row.id for row in rows]
    added = _count_by_revision(session, Holiday.added_in, revision_ids)
    withdrawn = _count_by_revision(session, Holiday.withdrawn_in, revision_ids)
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


def _count_by_revision(session: Session, column: Any, revision_ids: Sequence[int]) -> dict[int, int]:
    query = select(column, func.count()).where(column.in_(revision_ids)).group_by(column)
    return {row[0]: row[1] for row in session.execute(query)}


def _holiday_from_row(row: Row[Any]) -> StoredHoliday:
    values = {field.name: getattr(row, field.name) for field in fields(StoredHoliday)}
    values["kind"] = HolidayKind(row.kind)
    return StoredHoliday(**values)
