"""Changes of the calendar: days off and working hours are added and withdrawn; each is a revision."""

from __future__ import annotations

import datetime as dt
import uuid
from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass
from typing import TYPE_CHECKING, Final, cast

from sqlalchemy import func, insert, select, text, update
from sqlalchemy.orm import Session

from workflows.core.calendar.errors import HolidayNotFound, HolidayRefused
from workflows.core.calendar.models import CalendarRevision, Holiday, WorkingHours
from workflows.core.calendar.reader import forget
from workflows.core.calendar.shipped_holidays import (
    ANNOUNCED_UNTIL,
    Kind,
    SeedHoliday,
    shipped_awaited,
    shipped_holidays,
)
from workflows.core.calendar.working_hours import Hours
from workflows.core.hooks import Hook

if TYPE_CHECKING:
    from sqlalchemy import CursorResult

SHIPPED: Final = "as shipped"
_SEEDER: Final = "system"
_ONE_AT_A_TIME: Final = text("SELECT pg_advisory_xact_lock(4921830056112)")


@dataclass(frozen=True, slots=True, kw_only=True)
class Change:
    """What one revision changes; to correct a day off is to withdraw it and to add the right one."""

    add: Sequence[SeedHoliday] = ()
    withdraw: Sequence[int] = ()
    """Numbers of days off in force."""
    hours: Sequence[Hours] = ()
    withdraw_hours: Sequence[int] = ()
    announced_until: dt.date | None = None
    """Until when days off are announced now; as before, unless given."""

    @property
    def closes(self) -> frozenset[tuple[dt.date, str]]:
        """The days that it makes days off, with their areas."""
        return frozenset((day.date, day.area) for day in self.add if day.until is None)


CALENDAR_GUARD: Final = Hook[Callable[[Session, Change, str], None]]("calendar guard")
"""A permission check that gets every change with its actor. The calendar itself knows no people."""


def seed_holidays(session: Session, now: dt.datetime) -> int:
    """Write the shipped holidays into a calendar that has none yet; returns how many.

    A calendar that was ever written is left as it is: what administrators corrected is not brought back.
    """
    _wait_for_turn(session)
    if session.scalar(select(func.count()).select_from(CalendarRevision)):
        return 0
    holidays = (*shipped_holidays(), *shipped_awaited())
    revision = _revise(session, ANNOUNCED_UNTIL, actor=_SEEDER, note=SHIPPED, now=now)
    _add(session, holidays, revision)
    return len(holidays)


def change_calendar(session: Session, change: Change, *, actor: str, note: str, now: dt.datetime) -> int:
    """Write a change as one revision; returns its number.

    Args:
        session: Where.
        change: What is added and withdrawn.
        actor: Who does it.
        note: Why: the announcement it comes from.
        now: When.

    Raises:
        HolidayNotFound: What is to be withdrawn is not in force.
        HolidayRefused: A day off has no name, or stands in the calendar already.
    """
    if (guard := CALENDAR_GUARD.find()) is not None:
        guard(session, change, actor)
    _wait_for_turn(session)
    until = change.announced_until or announced_until_now(session)
    revision = _revise(session, until, actor=actor, note=note, now=now)
    for table, numbers in ((Holiday, change.withdraw), (WorkingHours, change.withdraw_hours)):
        for number in numbers:
            _withdraw(session, table, number, revision)
    seen: set[tuple[dt.date, str, str]] = set()
    for holiday in change.add:
        _check(session, holiday, seen)
    _add(session, change.add, revision)
    for number in awaited_among(session, change.add):
        _withdraw(session, Holiday, number, revision)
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
    """Add days off in one revision; returns how many.

    Raises:
        HolidayRefused: One has no name, or stands in the calendar already.
    """
    change = Change(add=holidays, announced_until=announced_until)
    change_calendar(session, change, actor=actor, note=note, now=now)
    return len(holidays)


def withdraw_holiday(session: Session, holiday_id: int, *, actor: str, note: str, now: dt.datetime) -> None:
    """Make a day off a working day again; it stays readable, with who withdrew it, when and why.

    Raises:
        HolidayNotFound: No holiday in force has this number.
    """
    change_calendar(session, Change(withdraw=[holiday_id]), actor=actor, note=note, now=now)


def announced_until_now(session: Session) -> dt.date:
    """Return until when holidays are announced; what is counted beyond it is provisional."""
    newest = session.scalar(select(CalendarRevision.announced_until).order_by(CalendarRevision.id.desc()).limit(1))
    return newest or ANNOUNCED_UNTIL


def _add(session: Session, holidays: Sequence[SeedHoliday], revision: int) -> None:
    rows = [asdict(holiday) | {"kind": str(holiday.kind), "added_in": revision} for holiday in holidays]
    if rows:
        session.execute(insert(Holiday), rows)


def awaited_among(session: Session, added: Sequence[SeedHoliday]) -> list[int]:
    """Return the numbers of what was awaited and has its day now; other programs say its name at greater length."""
    awaited = select(Holiday).where(Holiday.kind == str(Kind.AWAITED), Holiday.withdrawn_in.is_(None))
    days = [day for day in added if day.until is None]
    rows = session.scalars(awaited).all() if days else ()
    return [row.id for row in rows if any(settles(day, row) for day in days)]


def settles(holiday: Holiday | SeedHoliday, awaited: Holiday) -> bool:
    """Tell whether a holiday gives an awaited one its date."""
    return (
        awaited.until is not None
        and holiday.area == awaited.area
        and awaited.date <= holiday.date <= awaited.until
        and awaited.name.removeprefix("วัน") in holiday.name
    )


def _withdraw(session: Session, table: type[Holiday | WorkingHours], number: int, revision: int) -> None:
    done = session.execute(
        update(table).where(table.id == number, table.withdrawn_in.is_(None)).values(withdrawn_in=revision),
        execution_options={"synchronize_session": False},
    )
    if cast("CursorResult[object]", done).rowcount != 1:
        raise HolidayNotFound(f"Expected a holiday in force with number {number}, but there is none.", id=number)


def _check(session: Session, holiday: SeedHoliday, seen: set[tuple[dt.date, str, str]]) -> None:
    if not holiday.name.strip():
        raise HolidayRefused(f"Expected a name for the day off on {holiday.date}, but there is none.")
    if (holiday.kind is Kind.AWAITED) != (holiday.until is not None and holiday.until >= holiday.date):
        raise HolidayRefused(
            f"Expected first and last day of what is awaited, and of nothing else, but not so for {holiday.name!r}.",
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


def _revise(session: Session, announced_until: dt.date, *, actor: str, note: str, now: dt.datetime) -> int:
    revision = CalendarRevision(stamp=uuid.uuid4().hex, at=now, by=actor, note=note, announced_until=announced_until)
    session.add(revision)
    session.flush()
    forget(session)
    return revision.id


def _is_known(session: Session, holiday: SeedHoliday) -> bool:
    found = select(Holiday.id).where(
        Holiday.date == holiday.date,
        Holiday.area == holiday.area,
        Holiday.name == holiday.name,
        Holiday.withdrawn_in.is_(None),
    )
    return session.scalar(found) is not None


def _wait_for_turn(session: Session) -> None:
    """Let revisions be committed in the order of their numbers; on SQLite only one transaction writes anyway."""
    if session.connection().dialect.name == "postgresql":
        session.execute(_ONE_AT_A_TIME)
