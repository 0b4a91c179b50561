"""Views for the heat map of on-time rates by unit and month, and for the counts of delay causes."""

from __future__ import annotations

from flask import render_template
from flask_babel import lazy_gettext as _l

from web.core.composition import reading
from web.core.inputs import OneOf, Query
from web.core.pagination import UncountedPage
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import signed_in
from web.core.text.areas import cluster_name, region_name
from web.core.text.labels import COUNTED_CAUSES
from web.deadlines.overview.filters import DeadlineFilters, current_visible_units, may_act, unit_holidays_lookup
from web.deadlines.overview.labels import RateCellFormatter
from web.deadlines.overview.list_rows import build_deadline_rows
from web.deadlines.overview.views import area_filter_choices, blueprint, place_name, place_title
from workflows.deadlines.overview import (
    Lateness,
    Rate,
    WorklistFilter,
    months_until,
    on_time_rates,
    sums_by_cause,
    worklist,
)
from workflows.deadlines.overview.on_time_rates import count_arrived_overdue


class CauseQuery(Query):
    """The cause whose steps are listed. An empty one selects the steps without a cause."""

    cause = OneOf(["", *COUNTED_CAUSES])


@blueprint.get("/rates")
@signed_in
@describe_route(_l("On-time rates by unit and month"), expect.ANY_USER)
def rates() -> str:
    """Show the share of each month's due dates that each unit met."""
    filters = DeadlineFilters.from_query()
    with reading() as read:
        full_extent = current_visible_units(read)
        months = months_until(read.now)
        unit_rates = on_time_rates(read.session, filters.narrow_units(full_extent), months, now=read.now)
        came_late = (
            0
            if unit_rates
            else count_arrived_overdue(read.session, filters.narrow_units(full_extent), months, now=read.now)
        )
    sums = [sum((unit.months.get(month, Rate(0, 0)) for unit in unit_rates), Rate(0, 0)) for month in months]
    return render_template(
        "deadlines/rates.html",
        filters=filters,
        choices=area_filter_choices(full_extent, filters),
        months=months,
        units=unit_rates,
        arrived_overdue=came_late,
        monthly_totals=sums,
        overall_rate=sum(sums, Rate(0, 0)),
        format_cell=RateCellFormatter(),
        place_name=place_name,
        place_title=place_title,
        cluster_name=cluster_name,
        region_name=region_name,
    )


@blueprint.get("/causes")
@signed_in
@describe_route(_l("The causes of delay"), expect.ANY_USER)
def causes() -> str:
    """Count the late steps by cause, and list those with the selected cause."""
    filters = DeadlineFilters.from_query()
    selected_cause = CauseQuery().cause
    with reading() as read:
        full_extent = current_visible_units(read)
        extent = filters.narrow_units(full_extent)
        sums = sums_by_cause(read.session, extent, now=read.now)
        work_page = worklist(
            read.session,
            extent,
            WorklistFilter(lateness=Lateness.LATE, cause=selected_cause),
            now=read.now,
            days_off_of=unit_holidays_lookup(read.session),
            page=filters.page,
        )
        return render_template(
            "deadlines/causes.html",
            filters=filters,
            choices=area_filter_choices(full_extent, filters),
            monthly_totals=sums,
            late=sum(entry.steps for entry in sums),
            explained=sum(entry.steps for entry in sums if entry.cause),
            largest_count=max((entry.steps for entry in sums), default=1),
            selected_cause=selected_cause,
            found=work_page,
            pagination=UncountedPage("page", work_page.page, work_page.more),
            lines=build_deadline_rows(read, work_page.items, with_last_action=False),
            may_explain=may_act(read, "explain"),
            now=read.now,
        )
