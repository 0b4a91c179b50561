"""Adds and withdraws holidays and working hours. Each change is saved as a calendar revision.

An "awaited" holiday is expected, but its date is unannounced. It is stored with the range of possible dates, from
`date` to `until`. For all other holidays, `until` is None.
"""

from __future__ import annotations

import datetime as dt
import uuid
from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass
from typing import TYPE_CHECKING, Final, cast

from sqlalchemy import func, insert, select, text, update
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar.errors import HolidayNotFound, HolidayRefused
from saanphaen.workflows.core.calendar.local_time import day_of
from saanphaen.workflows.core.calendar.models import CalendarRevision, Holiday, WorkingHours
from saanphaen.workflows.core.calendar.queries import StoredHoliday, get_holiday, holidays_between
from saanphaen.workflows.core.calendar.reader import clear_cached_revision
from saanphaen.workflows.core.calendar.shipped_holidays import (
    ANNOUNCED_UNTIL,
    HolidayKind,
    SeedHoliday,
    shipped_awaited,
    shipped_holidays,
)
from saanphaen.workflows.core.calendar.working_hours import Hours
from saanphaen.workflows.core.hooks import Hook

if TYPE_CHECKING:
    from sqlalchemy import CursorResult

# The note of the first revision, which holds the holidays that ship with the product.
SHIPPED: Final = "as shipped"
_SEEDER: Final = "system"
# The number is an arbitrary key that identifies this lock.
_REVISION_LOCK: Final = text("SELECT pg_advisory_xact_lock(4921830056112)")


@dataclass(frozen=True, slots=True, kw_only=True)
class CalendarChange:
    """The changes of one revision. To correct a holiday, withdraw it and add the correct one."""

    add: Sequence[SeedHoliday] = ()
    withdraw: Sequence[int] = ()
    """The IDs of the holidays to withdraw, which must be in force."""
    hours: Sequence[Hours] = ()
    withdraw_hours: Sequence[int] = ()
    announced_until: dt.date | None = None
    """The new date up to which holidays have been announced. None keeps the current date."""

    @property
    def closed_dates_and_areas(self) -> frozenset[tuple[dt.date, str]]:
        """The date and area of each added holiday, except for unannounced ones."""
        return frozenset((day.date, day.area) for day in self.add if day.until is None)


CALENDAR_GUARD: Final = Hook[Callable[[Session, CalendarChange, str], None]]("calendar guard")
"""A permission check that receives every change and its actor. The calendar does not know about users."""


def seed_holidays(session: Session, now: dt.datetime) -> int:
    """Write the shipped holidays into an empty calendar, and return how many were added.

    A calendar that has any revision is left unchanged, so that administrators' corrections are not undone.
    """
    _lock_revisions(session)
    if session.scalar(select(func.count()).select_from(CalendarRevision)):
        return 0
    holidays = (*shipped_holidays(), *shipped_awaited())
    revision = _create_revision(session, ANNOUNCED_UNTIL, actor=_SEEDER, note=SHIPPED, now=now)
    _insert_holidays(session, holidays, revision)
    return len(holidays)


def change_calendar(session: Session, change: CalendarChange, *, actor: str, note: str, now: dt.datetime) -> int:
    """Save a change as one revision, and return the revision's ID.

    Args:
        session: The database session.
        change: The holidays and working hours to add and withdraw.
        actor: The user who makes the change.
        note: The reason, such as the announcement on which the change is based.
        now: The time of the change.

    Raises:
        HolidayNotFound: An entry to withdraw is not in force.
        HolidayRefused: A holiday has no name or is already in the calendar.
    """
    if (guard := CALENDAR_GUARD.find()) is not None:
        guard(session, change, actor)
    _lock_revisions(session)
    until = change.announced_until or announced_until_now(session)
    revision = _create_revision(session, until, actor=actor, note=note, now=now)
    for table, row_ids in ((Holiday, change.withdraw), (WorkingHours, change.withdraw_hours)):
        for row_id in row_ids:
            _withdraw(session, table, row_id, revision)
    seen: set[tuple[dt.date, str, str]] = set()
    for holiday in change.add:
        _validate_holiday(session, holiday, seen)
    _insert_holidays(session, change.add, revision)
    for row_id in find_settled_awaited_ids(session, change.add):
        _withdraw(session, Holiday, row_id, revision)
    if change.hours:
        session.execute(insert(WorkingHours), [asdict(hours) | {"added_in": revision} for hours in change.hours])
    return revision


def add_holidays(
    session: Session,
    holidays: Sequence[SeedHoliday],
    *,
    actor: str,
    note: str,
    now: dt.datetime,
    announced_until: dt.date | None = None,
) -> int:
    """Add holidays in one revision, and return how many were added.

    Raises:
        HolidayRefused: A holiday has no name or is already in the calendar.
    """
    change = CalendarChange(add=holidays, announced_until=announced_until)
    change_calendar(session, change, actor=actor, note=note, now=now)
    return len(holidays)


def withdraw_holiday(session: Session, holiday_id: int, *, actor: str, note: str, now: dt.datetime) -> None:
    """Make a holiday a working day again. Its row is kept, with who withdrew it, when and why.

    Raises:
        HolidayNotFound: No holiday in force has this ID.
    """
    change_calendar(session, withdrawal_of(session, holiday_id, now), actor=actor, note=note, now=now)


def withdrawal_of(session: Session, holiday_id: int, now: dt.datetime) -> CalendarChange:
    """Return the change that withdraws a holiday.

    If it alone gave an awaited holiday its date, that holiday is awaited again, unless its last possible day is over.

    Raises:
        HolidayNotFound: No holiday in force has this ID.
    """
    holiday = get_holiday(session, holiday_id)
    entries = select(Holiday).where(Holiday.area == holiday.area, Holiday.until >= day_of(now))
    awaited = [entry for entry in session.scalars(entries.order_by(Holiday.id)) if supplies_date_of(holiday, entry)]
    if not awaited or (last := awaited[-1]).withdrawn_in is None or last.until is None:
        return CalendarChange(withdraw=[holiday_id])
    in_range = holidays_between(session, last.date, last.until, [last.area])
    has_another_date = any(other.id != holiday_id and supplies_date_of(other, last) for other in in_range)
    restored = SeedHoliday(
        last.date, last.name, HolidayKind.AWAITED, area=last.area, source=last.source, until=last.until
    )
    return CalendarChange(withdraw=[holiday_id], add=[] if has_another_date else [restored])


def still_applies(session: Session, change: CalendarChange) -> bool:
    """Return whether the entries that a change withdraws are in force, and the holidays that it adds are not."""
    for table, row_ids in ((Holiday, change.withdraw), (WorkingHours, change.withdraw_hours)):
        if row_ids and session.scalar(select(table.id).where(table.id.in_(row_ids), table.withdrawn_in.is_not(None))):
            return False
    return not any(_is_known(session, holiday, except_ids=change.withdraw) for holiday in change.add)


def announced_until_now(session: Session) -> dt.date:
    """Return the date up to which holidays have been announced. Later due dates are tentative."""
    newest = session.scalar(select(CalendarRevision.announced_until).order_by(CalendarRevision.id.desc()).limit(1))
    return newest or ANNOUNCED_UNTIL


def _insert_holidays(session: Session, holidays: Sequence[SeedHoliday], revision: int) -> None:
    rows = [asdict(holiday) | {"kind": str(holiday.kind), "added_in": revision} for holiday in holidays]
    if rows:
        session.execute(insert(Holiday), rows)


def find_settled_awaited_ids(session: Session, added: Sequence[SeedHoliday]) -> list[int]:
    """Return the IDs of the unannounced holidays that get their date from the added holidays.

    A partial match of the name is enough, because other programs use longer names.
    """
    awaited = select(Holiday).where(Holiday.kind == str(HolidayKind.AWAITED), Holiday.withdrawn_in.is_(None))
    days = [day for day in added if day.until is None]
    rows = session.scalars(awaited).all() if days else ()
    return [row.id for row in rows if any(supplies_date_of(day, row) for day in days)]


def supplies_date_of(holiday: Holiday | SeedHoliday | StoredHoliday, awaited: Holiday) -> bool:
    """Return whether a holiday supplies the date of an unannounced one."""
    return (
        awaited.until is not None
        and holiday.area == awaited.area
        and awaited.date <= holiday.date <= awaited.until
        # Thai holiday names usually begin with "วัน" (day), which the match does not require.
        and awaited.name.removeprefix("วัน") in holiday.name
    )


def _withdraw(session: Session, table: type[Holiday | WorkingHours], row_id: int, revision: int) -> None:
    result = session.execute(
        update(table).where(table.id == row_id, table.withdrawn_in.is_(None)).values(withdrawn_in=revision),
        execution_options={"synchronize_session": False},
    )
    if cast("CursorResult[object]", result).rowcount != 1:
        raise HolidayNotFound(f"Expected a holiday in force with number {row_id}, but there is none.", id=row_id)


def _validate_holiday(session: Session, holiday: SeedHoliday, seen: set[tuple[dt.date, str, str]]) -> None:
    """Reject an invalid or duplicate holiday, and add a valid one to `seen`."""
    if not holiday.name.strip():
        raise HolidayRefused(f"Expected a name for the day off on {holiday.date}, but there is none.")
    if (holiday.kind is HolidayKind.AWAITED) != (holiday.until is not None and holiday.until >= holiday.date):
        raise HolidayRefused(
            f"Expected a first and last day for awaited holidays only, but {holiday.name!r} breaks this rule.",
            date=holiday.date.isoformat(),
            name=holiday.name,
        )
    key = (holiday.date, holiday.area, holiday.name)
    if key in seen or _is_known(session, holiday):
        raise HolidayRefused(
            f"Expected a day off that is not in the calendar, but {holiday.name!r} on {holiday.date} is.",
            date=holiday.date.isoformat(),
            name=holiday.name,
        )
    seen.add(key)


def _create_revision(session: Session, announced_until: dt.date, *, actor: str, note: str, now: dt.datetime) -> int:
    revision = CalendarRevision(stamp=uuid.uuid4().hex, at=now, by=actor, note=note, announced_until=announced_until)
    session.add(revision)
    session.flush()
    clear_cached_revision(session)
    return revision.id


def _is_known(session: Session, holiday: SeedHoliday, *, except_ids: Sequence[int] = ()) -> bool:
    query = select(Holiday.id).where(
        Holiday.date == holiday.date,
        Holiday.area == holiday.area,
        Holiday.name == holiday.name,
        Holiday.id.not_in(except_ids),
        Holiday.withdrawn_in.is_(None),
    )
    return session.scalar(query) is not None


def _lock_revisions(session: Session) -> None:
    """Make revisions commit in the order of their IDs. SQLite has only one writer and needs no lock."""
    if session.connection().dialect.name == "postgresql":
        session.execute(_REVISION_LOCK)
