"""Reads and caches the calendars of areas. An unchanged calendar costs one small query per transaction."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cache
from typing import Any, Final

from sqlalchemy import ColumnElement, RootTransaction, Row, or_, select
from sqlalchemy.orm import Session

from saanphaen.engine import Cache, Prepared
from saanphaen.workflows.core.calendar.area_calendar import AwaitedDay, Calendar, build_calendar
from saanphaen.workflows.core.calendar.models import CalendarRevision, Holiday, WorkingHours
from saanphaen.workflows.core.calendar.shipped_holidays import ANNOUNCED_UNTIL, shipped_awaited, shipped_holidays
from saanphaen.workflows.core.calendar.working_days import DaysOff, NonWorkingDay
from saanphaen.workflows.core.calendar.working_hours import Hours

_SESSION_CACHE_KEY: Final = "saanphaen.workflows.core.calendar"
_NEWEST: Final = Prepared(
    select(CalendarRevision.id, CalendarRevision.stamp, CalendarRevision.announced_until)
    .order_by(CalendarRevision.id.desc())
    .limit(1)
)


@dataclass(frozen=True, slots=True)
class _Revision:
    id: int
    stamp: str
    announced_until: dt.date


def read_calendar(session: Session, areas: Sequence[str]) -> Calendar:
    """Return the calendar in force for areas such as `TH`, a region and a province.

    The shipped calendar is used if the database has no revision yet.
    """
    revision = _load_newest_revision(session)
    if revision is None:
        return shipped_calendar(tuple(areas))
    content = _load_content(session, revision)
    key = (revision.stamp, tuple(area for area in areas if area in content.areas))
    return _calendars.get_or_load(key, lambda: _build_calendar(content, revision, key[1]))


def areas_with_own_hours(session: Session) -> frozenset[str]:
    """Return the areas and offices that have their own working hours. The result is cached per revision."""
    revision = _load_newest_revision(session)
    if revision is None:
        return frozenset()
    area_codes = _areas_with_hours_cache.get(revision.stamp)
    if area_codes is None:
        areas = session.scalars(select(WorkingHours.area).where(*in_force(WorkingHours, revision.id)).distinct())
        area_codes = frozenset(areas)
        _areas_with_hours_cache.put(revision.stamp, area_codes)
    return area_codes


@cache
def shipped_calendar(areas: tuple[str, ...]) -> Calendar:
    """Return the shipped calendar of these areas, without using the database."""
    return Calendar(
        DaysOff(holiday.as_non_working_day() for holiday in shipped_holidays() if holiday.area in areas),
        ANNOUNCED_UNTIL,
        tuple(AwaitedDay(day.date, day.until, day.name) for day in shipped_awaited() if day.until),
        areas=areas,
    )


@dataclass(frozen=True, slots=True)
class _Content:
    """The holidays and working hours of all areas in one revision.

    They are loaded together, because the calendars of many areas are needed right after a change.
    """

    days: Sequence[Row[Any]]
    hours: Sequence[Hours]
    areas: frozenset[str]
    """The areas that have their own entries. Most provinces have none and share their region's calendar."""


# A revision's stamp identifies its content in any database.
_areas_with_hours_cache: Final = Cache[str, frozenset[str]](4)
_contents: Final = Cache[str, _Content](4)
_calendars: Final = Cache[tuple[str, tuple[str, ...]], Calendar](256)


def _load_newest_revision(session: Session) -> _Revision | None:
    """Return the newest revision, which is queried only once per transaction."""
    connection = session.connection()
    transaction = connection.get_transaction()
    cached: tuple[RootTransaction | None, _Revision | None] | None = session.info.get(_SESSION_CACHE_KEY)
    if cached is not None and cached[0] is transaction:
        return cached[1]
    session.flush()
    row = _NEWEST.row(connection, {})
    revision = _Revision(**row) if row is not None else None
    session.info[_SESSION_CACHE_KEY] = (transaction, revision)
    return revision


def clear_cached_revision(session: Session) -> None:
    """Clear the cached revision after the current transaction has changed the calendar."""
    session.info.pop(_SESSION_CACHE_KEY, None)


def _load_content(session: Session, revision: _Revision) -> _Content:
    content = _contents.get(revision.stamp)
    if content is None:
        days: Sequence[Any] = session.execute(
            select(Holiday.area, Holiday.date, Holiday.until, Holiday.name, Holiday.source)
            .where(*in_force(Holiday, revision.id))
            .order_by(Holiday.date, Holiday.id)
        ).all()
        hours = session.execute(
            select(WorkingHours.__table__).where(*in_force(WorkingHours, revision.id)).order_by(WorkingHours.id)
        )
        settings = tuple(
            Hours(area=row.area, valid_from=row.valid_from, opens=row.opens, closes=row.closes, due_at=row.due_at)
            for row in hours
        )
        areas = frozenset(holiday.area for holiday in days) | {setting.area for setting in settings}
        content = _Content(days, settings, areas)
        _contents.put(revision.stamp, content)
    return content


def _build_calendar(content: _Content, revision: _Revision, areas: Sequence[str]) -> Calendar:
    holidays = [row for row in content.days if row.area in areas]
    return build_calendar(
        areas,
        # Only an unannounced holiday has `until`, which is its last possible date.
        (NonWorkingDay(row.date, row.name, row.source) for row in holidays if row.until is None),
        revision.announced_until,
        (AwaitedDay(row.date, row.until, row.name) for row in holidays if row.until is not None),
        (hours for hours in content.hours if hours.area in areas),
    )


def in_force(table: type[Holiday | WorkingHours], revision: int) -> tuple[ColumnElement[bool], ...]:
    """Return the SQL conditions for the rows that are in force in a revision."""
    return table.added_in <= revision, or_(table.withdrawn_in.is_(None), table.withdrawn_in > revision)
