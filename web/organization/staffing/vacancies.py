"""The page that lists positions without a holder or substitute, today or on a future day, with links to fill them."""

from __future__ import annotations

import datetime as dt
from typing import Final

from flask import render_template
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.web.core.composition import Reading, directory, reading
from saanphaen.web.core.forms.people_picker import manages_all_units
from saanphaen.web.core.inputs import Parameter, Query
from saanphaen.web.core.pagination import PAGE_SIZE, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.installation_scope import served_area_choices
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.formatting import bangkok_date, long_date
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.organization.staffing.offices import get_headed_unit, get_unit_or_404
from saanphaen.web.organization.staffing.views import blueprint
from saanphaen.workflows.organization.authority import may_perform
from saanphaen.workflows.organization.directory.vacancies import count_vacancies, units_in_area, vacancies
from saanphaen.workflows.organization.positions.dates import start_of_day
from saanphaen.workflows.organization.positions.titles import unit_name
from saanphaen.workflows.organization.staffing.rules import POLICY
from saanphaen.workflows.organization.structure.installation_scope import plans_for_served_unit

MONTHS_AHEAD: Final = 12


class VacancyQuery(Query):
    """The day whose vacancies are listed."""

    on = Parameter(dt.date.fromisoformat)


@blueprint.get("/offices/<unit>/vacancies")
@signed_in
@describe_route(_l("The vacant positions"), expect.VACANCY_READERS)
def vacant(unit: str) -> str:
    """Show the vacancies in a unit and its sub-units on a day. Users who open cycles can see those of every unit."""
    with reading() as read:
        opens_cycles = may_perform("start", current_user.actor.groups)
        area = (
            get_unit_or_404(read, unit)
            if opens_cycles or plans_for_served_unit(read.session, current_user.actor.groups)
            else get_headed_unit(read, unit)
        )
        day = _selected_day(read)
        moment = max(start_of_day(day), read.now)
        places = units_in_area(read.session, unit, moment)
        is_future = moment > read.now
        counts = count_vacancies(read.session, places, moment, in_future=is_future)
        page = offset_page("page", sum(counts.values()))
        vacant_positions = vacancies(
            read.session, places, moment, in_future=is_future, limit=PAGE_SIZE, skip=page.offset
        )
        may_staff = POLICY.staffing_predicate(read.session, current_user.actor, read.now)
        return render_template(
            "staffing/vacancies.html",
            area=unit,
            area_name=unit_name(area, language=language()),
            selected_day=day,
            is_today=day <= bangkok_date(read.now),
            days=_selectable_days(read),
            area_choices=served_area_choices(clusters_too=True) if opens_cycles or manages_all_units(read) else (),
            found=vacant_positions,
            pagination=page,
            titles=directory().group_titles(read.session, [vacancy.position for vacancy in vacant_positions]),
            fillable_positions={vacancy.position for vacancy in vacant_positions if may_staff(vacancy.position)},
        )


def _selected_day(read: Reading) -> dt.date:
    today = bangkok_date(read.now)
    requested = VacancyQuery().on
    return next((day for day, _label in _selectable_days(read) if day == requested), today)


def _selectable_days(read: Reading) -> list[tuple[dt.date, str]]:
    """Return the selectable days, which are today and the first day of each coming month."""
    day = bangkok_date(read.now)
    days = [(day, str(_("today")))]
    for _month in range(MONTHS_AHEAD):
        day = (day.replace(day=1) + dt.timedelta(days=32)).replace(day=1)
        days.append((day, long_date(day)))
    return days
