"""Finds what an installation's calendar lacks: the holidays of a newer release, and the dates not yet announced.

"Shipped" holidays come with the product. An "awaited" holiday is expected, but its date is unannounced, so its row has
the range of possible dates from `date` to `until`.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.calendar.commands import announced_until_now, supplies_date_of
from saanphaen.workflows.core.calendar.models import Holiday
from saanphaen.workflows.core.calendar.shipped_holidays import NATION, SeedHoliday, shipped_holidays


def new_shipped_holidays(session: Session, areas: Sequence[str] = ()) -> list[SeedHoliday]:
    """Return the shipped holidays about which the administrators have never decided, in some areas or in all.

    A day that was ever in the calendar is left out, even if it was withdrawn or has another name. So is an awaited
    holiday that the administrators have withdrawn or given a date of their own.
    """
    areas = areas or sorted({holiday.area for holiday in shipped_holidays()})
    dated = select(Holiday.date, Holiday.area).where(Holiday.until.is_(None), Holiday.area.in_(areas)).distinct()
    entered = {(row.date, row.area) for row in session.execute(dated)}
    shipped = [holiday for holiday in shipped_holidays() if holiday.area in areas]
    missing = [holiday for holiday in shipped if (holiday.date, holiday.area) not in entered]
    if not entered or not missing:  # An empty calendar gets all shipped holidays when it is seeded.
        return []
    awaited = session.scalars(select(Holiday).where(Holiday.until.is_not(None))).all()

    def is_undecided(holiday: SeedHoliday) -> bool:
        entries = [entry for entry in awaited if supplies_date_of(holiday, entry)]
        return not entries or any(entry.withdrawn_in is None for entry in entries)

    return [holiday for holiday in missing if is_undecided(holiday)]


def runs_out_soon(known_until: dt.date, today: dt.date) -> bool:
    """Return whether the known holidays end so soon that an administrator should enter the next ones."""
    return known_until - today < dt.timedelta(days=60)


def holidays_known_until(session: Session, today: dt.date, areas: Sequence[str] = ()) -> dt.date:
    """Return the last day that lies both in the announced period and before the next awaited holiday.

    A local holiday counts only from its first possible day, because an Eid may be announced just the evening before.
    """
    announced_until = announced_until_now(session)
    awaited = select(func.min(Holiday.date)).where(Holiday.withdrawn_in.is_(None), Holiday.until >= today)
    awaited = awaited.where((Holiday.area == NATION) | (Holiday.date <= today))
    first_day = session.scalar(awaited.where(Holiday.area.in_(areas)) if areas else awaited)
    return min(announced_until, first_day - dt.timedelta(days=1)) if first_day else announced_until
