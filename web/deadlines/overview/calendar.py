"""The calendar of due dates: a month as a grid, with the days off and what is due on each day."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass

from flask import render_template, url_for
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.web.core.composition import Reading, composition, reading
from saanphaen.web.core.http.preferences import select_locale
from saanphaen.web.core.inputs import Parameter, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.partner_masking import hidden_office_label, hides_entry_author
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.deadlines.overview.filters import DeadlineFilters, current_visible_units, unit_holidays_lookup
from saanphaen.web.deadlines.overview.views import area_filter_choices, blueprint
from saanphaen.workflows.core.calendar import DaysOff, day_of
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.deadlines.due_dates.states import DeadlineState
from saanphaen.workflows.deadlines.overview import DueDay, DueStep, due_days, month_after, steps_due
from saanphaen.workflows.deadlines.overview.month import MAX_LISTED_STEPS
from saanphaen.workflows.organization.positions.titles import unit_name
from saanphaen.workflows.organization.units import unit_names

MAX_STEPS_PER_DAY = 3
"""The most due dates that a day in the grid lists. If there are more, it shows their number."""
_WEEK = 7
_FRIDAY = 5
_WEEKENDS = DaysOff()
_FIRST_YEAR = 2000
_LAST_YEAR = 2150


def _supported_day(text: str) -> dt.date | None:
    day = dt.date.fromisoformat(text)
    return day if _FIRST_YEAR <= day.year <= _LAST_YEAR else None


class CalendarQuery(Query):
    """The selected day or month of the calendar."""

    day = Parameter(_supported_day)
    month = Parameter(lambda text: _supported_day(f"{text}-01"))

    def first_of_month(self, now: dt.datetime) -> dt.date:
        """Return the first day of the selected month, or else of the current month."""
        return (self.day or self.month or day_of(now)).replace(day=1)


@dataclass(frozen=True, slots=True)
class CalendarGridDay:
    """One day of the grid."""

    date: dt.date
    is_in_month: bool  # Whether the day belongs to the displayed month.
    is_today: bool
    closure_reason: str  # why the offices are closed; empty on a working day
    is_weekend: bool
    due: DueDay | None
    steps: tuple[DueStep, ...]


@blueprint.get("/calendar")
@signed_in
@describe_route(_l("The calendar of due dates"), expect.ANY_USER)
def calendar() -> str:
    """Show a month with its holidays and the number of steps due each day, and list a selected day's steps."""
    filters = DeadlineFilters.from_query()
    with reading() as read:
        today = day_of(read.now)
        query = CalendarQuery()
        selected_day = query.day
        month = query.first_of_month(read.now)
        extent = filters.narrow_units(current_visible_units(read))
        next_month = month_after(month)
        days = due_days(read.session, extent, month, next_month, now=read.now)
        can_list_all = sum(day.count for day in days.values()) <= MAX_LISTED_STEPS
        steps = steps_due(read.session, extent, month, next_month, now=read.now) if can_list_all else ()
        selected_steps: Sequence[DueStep] = ()
        if selected_day is not None:
            selected_steps = steps_due(
                read.session, extent, selected_day, selected_day + dt.timedelta(days=1), now=read.now
            )
        # `capacity` is the position in which the user is working. Its unit's holidays are shown.
        home = current_user.capacity.unit if current_user.capacity else NATION
        grid = tuple(_grid(month, today, days, steps, unit_holidays_lookup(read.session)(home)))
        return render_template(
            "deadlines/calendar.html",
            filters=filters,
            month=month,
            exported_month=f"{month:%Y-%m}" if query.day or query.month else None,
            before=month_after(month, -1),
            next_month=next_month,
            weeks=[grid[start : start + _WEEK] for start in range(0, len(grid), _WEEK)],
            days=[day for day in grid if day.is_in_month and (day.due or day.closure_reason or day.is_today)],
            due=sum(day.count for day in days.values()),
            late=sum(day.late for day in days.values()),
            arrived_overdue=sum(day.arrived_overdue for day in days.values()),
            selected_day=selected_day,
            selected_steps=selected_steps,
            owner_label=_owner_labeller(read, (*selected_steps, *steps)),
            step_url=_step_url_builder(read, (*selected_steps, *steps)),
            choices=area_filter_choices(current_visible_units(read), filters),
            max_steps_per_day=MAX_STEPS_PER_DAY,
            now=read.now,
            address=lambda **parts: url_for(
                "deadlines.calendar", **{**filters.query(show=None, step=None, fold=None), **parts}
            ),
        )


def _owner_labeller(read: Reading, steps: Sequence[DueStep]) -> Callable[[DueStep], str]:
    """Return a function that names a step's office or, for national work, its subject."""
    offices = unit_names(read.session, {step.unit for step in steps})
    subjects = composition().panels.subjects(read, sorted({step.business_key for step in steps if step.unit == NATION}))

    def owner_label(step: DueStep) -> str:
        # Outside organisations may not learn which other offices were asked for an opinion.
        if hides_entry_author(read, step.element_id, step.task_id):
            return hidden_office_label()
        if step.unit == NATION and step.business_key in subjects:
            return subjects[step.business_key].title
        return unit_name(offices[step.unit], language=select_locale()) if step.unit in offices else step.unit

    return owner_label


def _step_url_builder(read: Reading, steps: Sequence[DueStep]) -> Callable[[DueStep], str]:
    """Return a function that gives a step's URL: its deadline while that is running, and then its subject.

    It does not link to the task, because many users who see a due date may not open its task.
    """
    subjects = composition().panels.subjects(read, sorted({step.business_key for step in steps} - {""}))

    def step_url(step: DueStep) -> str:
        if step.state is DeadlineState.RUNNING:
            return url_for("deadlines.show", deadline_id=step.deadline_id)
        return subjects[step.business_key].url if step.business_key in subjects else ""

    return step_url


def _grid(
    month: dt.date, today: dt.date, days: Mapping[dt.date, DueDay], steps: Sequence[DueStep], days_off: DaysOff
) -> Iterator[CalendarGridDay]:
    """Yield the days of whole weeks, which begin on Sunday as calendars in Thailand do."""
    by_day: dict[dt.date, list[DueStep]] = {}
    for step in steps:
        by_day.setdefault(bangkok_date(step.due), []).append(step)
    date = month - dt.timedelta(days=month.isoweekday() % _WEEK)
    end = month_after(month)
    while date < end or date.isoweekday() % _WEEK:
        inside = date.month == month.month
        day_off = days_off.find(date)
        yield CalendarGridDay(
            date=date,
            is_in_month=inside,
            is_today=date == today,
            closure_reason=translated(day_off.name) if day_off is not None and day_off != _WEEKENDS.find(date) else "",
            is_weekend=date.isoweekday() > _FRIDAY,
            due=days.get(date) if inside else None,
            steps=tuple(sorted(by_day.get(date, ()), key=lambda step: not step.is_open)),
        )
        date += dt.timedelta(days=1)
