"""Lists the holidays of a year and area, and exports them as files."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from dataclasses import dataclass

from flask import Blueprint, Response, render_template
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import reading
from saanphaen.web.core.http import downloads
from saanphaen.web.core.inputs import Code, OneOf, Parameter, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.installation_scope import own_unit, served_area_choices
from saanphaen.web.core.permissions.route_guards import opens, signed_in
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.workflows.core.calendar import HolidayKind, read_calendar, year_date_range
from saanphaen.workflows.core.calendar.gaps import new_shipped_holidays
from saanphaen.workflows.core.calendar.queries import StoredHoliday, holidays_between
from saanphaen.workflows.core.calendar.shipped_holidays import FIRST_YEAR
from saanphaen.workflows.core.fiscal_years import fiscal_year, to_buddhist_year
from saanphaen.workflows.core.places.geography import NATION, areas_or_nation
from saanphaen.workflows.deadlines.holidays.exports import as_csv, as_icalendar
from saanphaen.workflows.organization.structure.installation_scope import served_holiday_areas

YEARS_AHEAD = 6
blueprint = Blueprint("holidays", __name__, url_prefix="/holidays")
set_access_heading(blueprint, "administration")


class HolidayQuery(Query):
    """The year and the area of a list of holidays, and the format of its file."""

    year = Parameter(int)
    year_type = Code(name="by")
    area = Code()
    format = OneOf(["csv", "ics"], default="csv", name="as")


@dataclass(frozen=True, slots=True)
class HolidayFilter:
    """The year and area whose holidays are requested."""

    year: int  # In the Buddhist Era.
    fiscal: bool
    area: str  # Empty for all areas.

    @property
    def first(self) -> dt.date:
        """The first day of the year."""
        return year_date_range(self.year, fiscal=self.fiscal)[0]

    @property
    def last(self) -> dt.date:
        """The last day of the year."""
        return year_date_range(self.year, fiscal=self.fiscal)[1]

    def areas(self, served_areas: Sequence[str]) -> Sequence[str]:
        """Return the areas whose holidays apply in the selected area.

        Without a selection, they are those of the unit that the installation serves. An empty result means all areas.
        """
        return areas_or_nation(self.area) if self.area else served_areas


@blueprint.get("")
@signed_in
@describe_route(_l("View holidays"), expect.ANY_USER, heading="cycles")
def index() -> str:
    """List the holidays of a year."""
    with reading() as read:
        today = bangkok_date(read.now)
        criteria = _filter_from_request(today)
        served_areas = served_holiday_areas(read.session)
        areas = criteria.areas(served_areas)
        holidays = holidays_between(read.session, criteria.first, criteria.last, areas)
        calendar = read_calendar(read.session, areas_or_nation(criteria.area or own_unit() or NATION))
        # An awaited holiday is a placeholder whose date has not been announced.
        announced = [holiday for holiday in holidays if holiday.kind is not HolidayKind.AWAITED]
        if not areas:  # The summary for the whole country leaves out local holidays.
            announced = [holiday for holiday in announced if holiday.area == NATION]
        may_manage = opens("holidays.new")
        return render_template(
            "holidays/index.html",
            criteria=criteria,
            months=_by_month(holidays),
            count=len({holiday.date for holiday in announced if not _is_weekend(holiday.date)}),
            awaited=[holiday for holiday in holidays if holiday.kind is HolidayKind.AWAITED],
            announced_until=calendar.announced_until,
            open_from=max(criteria.first, calendar.announced_until + dt.timedelta(days=1)),
            hours=calendar.hours_on(today),
            years=range(to_buddhist_year(FIRST_YEAR), fiscal_year(today) + YEARS_AHEAD),
            choices=served_area_choices(),
            today=today,
            next_holiday=next((holiday for holiday in announced if holiday.date > today), None)
            if criteria.first <= today <= criteria.last
            else None,
            area_name=area_name,
            manages=may_manage,
            holidays_from_upgrade=new_shipped_holidays(read.session, served_areas) if may_manage else [],
        )


@blueprint.get("/file")
@signed_in
@describe_route(_l("Export holidays"), expect.ANY_USER, heading="cycles")
def download() -> Response:
    """Download the holidays of a year as a CSV or iCalendar file."""
    kind = HolidayQuery().format
    with reading() as read:
        criteria = _filter_from_request(bangkok_date(read.now))
        areas = criteria.areas(served_holiday_areas(read.session))
        holidays = holidays_between(read.session, criteria.first, criteria.last, areas)
        name = _("Holidays %(year)s", year=criteria.year)
        content = as_csv(holidays) if kind == "csv" else as_icalendar(holidays, name=name, now=read.now)
    return downloads.download(
        content, f"holidays-{criteria.year}.{kind}", "text/csv" if kind == "csv" else "text/calendar"
    )


def _filter_from_request(today: dt.date) -> HolidayFilter:
    query = HolidayQuery()
    fiscal = query.year_type == "fiscal"
    current_year = fiscal_year(today) if fiscal else to_buddhist_year(today.year)
    year = query.year or current_year
    area = query.area
    valid_areas = {code for code, _name in served_area_choices()}
    return HolidayFilter(year if 2500 <= year <= 2699 else current_year, fiscal, area if area in valid_areas else "")  # noqa: PLR2004


def _by_month(holidays: Sequence[StoredHoliday]) -> list[tuple[dt.date, list[StoredHoliday]]]:
    months: dict[dt.date, list[StoredHoliday]] = {}
    for holiday in holidays:
        months.setdefault(holiday.date.replace(day=1), []).append(holiday)
    return list(months.items())


def _is_weekend(day: dt.date) -> bool:
    return day.weekday() > 4  # noqa: PLR2004 (Friday)
