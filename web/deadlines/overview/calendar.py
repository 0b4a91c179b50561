"""The calendar of due dates: a month as a grid, with the days off and what is due on each day."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from flask import render_template, request, url_for
from flask_login import current_user

from web.core.composition import Reading, composition, reading
from web.core.http.preferences import select_locale
from web.core.permissions.partner_masking import an_invited_office, is_hidden
from web.core.permissions.route_guards import signed_in
from web.core.text.formatting import bangkok_date
from web.core.text.translated_names import translated
from web.deadlines.overview.filters import Asked, days_off_of, own_extent
from web.deadlines.overview.views import blueprint, choices
from workflows.core.calendar import DaysOff, day_of
from workflows.deadlines.due_dates.states import ClockState
from workflows.deadlines.overview import DueDay, DueStep, due_days, month_after, steps_due
from workflows.deadlines.overview.month import MOST_NAMED
from workflows.organization.geography import NATION
from workflows.organization.positions.titles import unit_name
from workflows.organization.units import unit_names

NAMED = 3
"""Due dates that a day of the grid names; where there are more, it says how many."""
_WEEK = 7
_FRIDAY = 5
_WEEKENDS = DaysOff()
_FIRST_YEAR, _LAST_YEAR = 2000, 2150


@dataclass(frozen=True, slots=True)
class Day:
    """One day of the grid."""

    date: dt.date
    is_inside: bool  # of the month
    is_today: bool
    day_off: str  # why the offices are closed; empty on a working day
    is_weekend: bool
    due: DueDay | None
    steps: tuple[DueStep, ...]


@blueprint.get("/calendar")
@signed_in
def calendar() -> str:
    """Show a month: days off, and how much is due on each day; one day opens with its steps."""
    asked = Asked.from_query(request.args)
    with reading() as read:
        today = day_of(read.now)
        chosen = _date(request.args.get("day", ""))
        month = month_asked(request.args, read.now)
        extent = asked.cut(own_extent(read))
        after = month_after(month)
        days = due_days(read.session, extent, month, after, now=read.now)
        few = sum(day.count for day in days.values()) <= MOST_NAMED
        steps = steps_due(read.session, extent, month, after, now=read.now) if few else ()
        opened: Sequence[DueStep] = ()
        if chosen is not None:
            opened = steps_due(read.session, extent, chosen, chosen + dt.timedelta(days=1), now=read.now)
        home = current_user.capacity.unit if current_user.capacity else NATION
        grid = tuple(_grid(month, today, days, steps, days_off_of(read.session)(home)))
        return render_template(
            "deadlines/calendar.html",
            asked=asked,
            month=month,
            before=month_after(month, -1),
            after=after,
            weeks=[grid[place : place + _WEEK] for place in range(0, len(grid), _WEEK)],
            days=[day for day in grid if day.is_inside and (day.due or day.day_off or day.is_today)],
            due=sum(day.count for day in days.values()),
            late=sum(day.late for day in days.values()),
            came_late=sum(day.came_late for day in days.values()),
            chosen=chosen,
            opened=opened,
            whose=_whose(read, (*opened, *steps)),
            leads_to=_leads_to(read, (*opened, *steps)),
            choices=choices(own_extent(read), asked),
            named=NAMED,
            now=read.now,
            address=lambda **parts: url_for(
                "deadlines.calendar", **{**asked.query(show=None, step=None, fold=None), **parts}
            ),
        )


def month_asked(query: Mapping[str, str], now: dt.datetime) -> dt.date:
    """Return the first day of the month that an address asks for, by day or month; else of the present one."""
    asked = _date(query.get("day", "")) or _date(f"{query.get('month', '')}-01")
    return (asked or day_of(now)).replace(day=1)


def _whose(read: Reading, steps: Sequence[DueStep]) -> Callable[[DueStep], str]:
    """Return who tells whose a step is: its office, for work of the nation what it is about."""
    offices = unit_names(read.session, {step.unit for step in steps})
    about = composition().panels.subjects(read, sorted({step.business_key for step in steps if step.unit == NATION}))

    def whose(step: DueStep) -> str:
        if is_hidden(read, step.element_id, step.task_id):
            return an_invited_office()
        if step.unit == NATION and step.business_key in about:
            return about[step.business_key].title
        return unit_name(offices[step.unit], language=select_locale()) if step.unit in offices else step.unit

    return whose


def _leads_to(read: Reading, steps: Sequence[DueStep]) -> Callable[[DueStep], str]:
    """Return who tells where a step leads: to its due date while it runs, then to what it was about.

    Many see when something is due, and few the task itself.
    """
    about = composition().panels.subjects(read, sorted({step.business_key for step in steps} - {""}))

    def address(step: DueStep) -> str:
        if step.state is ClockState.RUNNING:
            return url_for("deadlines.show", clock_id=step.clock_id)
        return about[step.business_key].url if step.business_key in about else ""

    return address


def _grid(
    month: dt.date, today: dt.date, days: Mapping[dt.date, DueDay], steps: Sequence[DueStep], days_off: DaysOff
) -> Iterator[Day]:
    """Yield the days of whole weeks, which begin on Sunday as calendars in Thailand do."""
    by_day: dict[dt.date, list[DueStep]] = {}
    for step in steps:
        by_day.setdefault(bangkok_date(step.due), []).append(step)
    date = month - dt.timedelta(days=month.isoweekday() % _WEEK)
    end = month_after(month)
    while date < end or date.isoweekday() % _WEEK:
        inside = date.month == month.month
        found = days_off.find(date)
        yield Day(
            date=date,
            is_inside=inside,
            is_today=date == today,
            day_off=translated(found.name) if found is not None and found != _WEEKENDS.find(date) else "",
            is_weekend=date.isoweekday() > _FRIDAY,
            due=days.get(date) if inside else None,
            steps=tuple(sorted(by_day.get(date, ()), key=lambda step: not step.is_open)),
        )
        date += dt.timedelta(days=1)


def _date(text: str) -> dt.date | None:
    """Read a date of the address; what is none, or lies beyond any calendar, counts as not said."""
    try:
        date = dt.date.fromisoformat(text)
    except ValueError:
        return None
    return date if _FIRST_YEAR <= date.year <= _LAST_YEAR else None
