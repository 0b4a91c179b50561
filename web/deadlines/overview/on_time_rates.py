"""The page with the heat map of on-time rates by unit and month, and the counts of delay causes."""

from __future__ import annotations

from flask import render_template
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.inputs import OneOf, Query
from saanphaen.web.core.pagination import UncountedPage
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.areas import cluster_name, region_name
from saanphaen.web.core.text.labels import COUNTED_CAUSES
from saanphaen.web.deadlines.overview.filters import (
    DeadlineFilters,
    current_visible_units,
    may_act,
    unit_holidays_lookup,
)
from saanphaen.web.deadlines.overview.labels import RateCellFormatter
from saanphaen.web.deadlines.overview.list_rows import build_deadline_rows
from saanphaen.web.deadlines.overview.views import area_filter_choices, blueprint, place_name, place_title
from saanphaen.workflows.deadlines.overview import (
    Lateness,
    Rate,
    VisibleUnits,
    WorklistFilter,
    months_until,
    on_time_rates,
    sums_by_cause,
    worklist,
)
from saanphaen.workflows.deadlines.overview.on_time_rates import count_arrived_overdue


class CauseQuery(Query):
    """The cause whose steps are listed. An empty one selects the steps without a cause."""

    cause = OneOf(["", *COUNTED_CAUSES])


@blueprint.get("/rates")
@signed_in
@describe_route(_l("On-time rates by unit and month"), expect.ANY_USER)
def rates() -> str:
    """Show the share of each month's due dates that each unit met, and why steps are late."""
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
            **_cause_context(read, filters, filters.narrow_units(full_extent)),
        )


def _cause_context(read: Reading, filters: DeadlineFilters, extent: VisibleUnits) -> dict[str, object]:
    """Return the template context that counts the late steps by cause, and lists those with the selected cause."""
    selected_cause = CauseQuery().cause
    context: dict[str, object] = {
        "causes": sums_by_cause(read.session, extent, now=read.now),
        "selected_cause": selected_cause,
    }
    if selected_cause is None:
        return context
    work_page = worklist(
        read.session,
        extent,
        WorklistFilter(lateness=Lateness.LATE, cause=selected_cause),
        now=read.now,
        days_off_of=unit_holidays_lookup(read.session),
        page=filters.page,
    )
    return context | {
        "pagination": UncountedPage("page", work_page.page, work_page.more),
        "lines": build_deadline_rows(read, work_page.items, with_last_action=False),
        "may_explain": may_act(read, "explain"),
        "now": read.now,
    }
