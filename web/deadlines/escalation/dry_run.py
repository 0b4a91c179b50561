"""A dry run of the escalation policies, which shows who would be notified on a day."""

from __future__ import annotations

import datetime as dt
from typing import Final

from flask import render_template
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import Reading, composition, directory, reading
from saanphaen.web.core.inputs import Code, Parameter, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.installation_scope import served_area_choices
from saanphaen.web.core.permissions.route_guards import requires_admin_or_auditor
from saanphaen.web.core.text.escalation import describe_audience, describe_timing
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.deadlines.escalation.views import blueprint
from saanphaen.workflows.core.calendar import read_calendar
from saanphaen.workflows.core.places.geography import NATION, areas_or_nation
from saanphaen.workflows.deadlines.due_dates import OrganizationPositions
from saanphaen.workflows.organization.units import unit_names

DAYS_AHEAD: Final = 11
_MAX_DAYS_AHEAD: Final = 366


class DryRunQuery(Query):
    """The day and the unit of a dry run."""

    day = Parameter(dt.date.fromisoformat)
    unit = Code()


@blueprint.get("/ahead")
@requires_admin_or_auditor
@describe_route(_l("Preview recipients for a date"), expect.ADMINS_AND_AUDITORS)
def ahead() -> str:
    """Show who would be notified on a day if nothing changed. The default is the next working day."""
    from saanphaen.workflows.deadlines.due_dates.escalation_forecast import forecast_reminders

    with reading() as read:
        today = bangkok_date(read.now)
        days = _working_days(read)
        query = DryRunQuery()
        day = query.day or next(day for day in days if day > today)
        day = min(max(day, today), today + dt.timedelta(days=_MAX_DAYS_AHEAD))
        forecast = forecast_reminders(
            read.session,
            day,
            positions=OrganizationPositions(),
            areas_of=lambda _session, code: areas_or_nation(code),
            unit=query.unit,
        )
        people = {recipient.person for expected in forecast.expected for recipient in expected.people}
        names = unit_names(read.session, {expected.unit for expected in forecast.expected})
        keys = sorted({expected.business_key for expected in forecast.expected if expected.business_key})
        return render_template(
            "escalation/ahead.html",
            found=forecast,
            day=day,
            days=days,
            unit=query.unit,
            units=served_area_choices(clusters_too=True),
            unit_names=names,
            names=directory().names_of(read.session, people) if people else {},
            subjects=composition().panels.subjects(read, keys),
            describe_timing=describe_timing,
            audience_words=describe_audience,
        )


def _working_days(read: Reading) -> list[dt.date]:
    """Return the next working days, for the choice of day. Policies send nothing on other days."""
    days_off = read_calendar(read.session, (NATION,)).non_working_days
    days = [days_off.next_working(bangkok_date(read.now))]
    while len(days) < DAYS_AHEAD:
        days.append(days_off.next_working(days[-1] + dt.timedelta(days=1)))
    return days
