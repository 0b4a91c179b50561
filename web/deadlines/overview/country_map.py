"""The map that colours provinces by their delay, with a table of the same data.

A province is late only for deadlines that passed while it had the task (`own_late`), not for tasks that were already
overdue when they arrived.
"""

from __future__ import annotations

from collections.abc import Mapping

from flask import render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.core.composition import reading
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import signed_in
from web.core.text.areas import cluster_name, region_name
from web.core.text.formatting import describe_received_overdue
from web.deadlines.overview.filters import DeadlineFilters, current_visible_units, unit_holidays_lookup
from web.deadlines.overview.views import area_filter_choices, blueprint, place_name, place_title
from workflows.core.charts import Area, AreaMap, Category
from workflows.deadlines.overview import DeadlineBoardRow, VisibleUnits, deadline_board
from workflows.organization.roles import UnitKind

WEEK = 5
MONTH = 22
"""The number of working days in a week and in a month, for the map's categories."""


@blueprint.get("/map")
@signed_in
@describe_route(_l("View the overdue map"), expect.ANY_USER)
def country() -> str:
    """Show which provinces are late, and by how much."""
    filters = DeadlineFilters.from_query()
    with reading() as read:
        full_extent = current_visible_units(read)
        extent = filters.narrow_units(full_extent)
        board = deadline_board(read.session, extent, now=read.now, days_off_of=unit_holidays_lookup(read.session))
        rows = {row.place.code: row for row in board.rows}
        province_rows = [row for row in board.rows if row.place.kind is UnitKind.PROVINCE]
        province_rows.sort(key=lambda row: (-row.longest_delay, -row.own_late, -row.arrived_overdue, row.place.code))
        return render_template(
            "deadlines/country.html",
            filters=filters,
            choices=area_filter_choices(full_extent, filters),
            delay_map=_map(extent, rows),
            rows=province_rows,
            late=[row for row in province_rows if row.own_late],
            came_late=sum(1 for row in province_rows if row.arrived_overdue and not row.own_late),
            place_name=place_name,
            place_title=place_title,
            cluster_name=cluster_name,
            region_name=region_name,
        )


def delay_category(row: DeadlineBoardRow | None) -> str:
    """Return the category of the map's legend for a province's delay."""
    if row is None or not row.open:
        return "none"
    if not row.own_late:
        return "came-late" if row.arrived_overdue else "on-time"
    if row.longest_delay <= WEEK:
        return "week"
    return "month" if row.longest_delay <= MONTH else "longer"


def _map(extent: VisibleUnits, rows: Mapping[str, DeadlineBoardRow]) -> AreaMap:
    # Each category has a key, a label, a shade and the name of a theme colour.
    categories = (
        Category("on-time", _("nothing late"), 1, "brand"),
        Category("came-late", describe_received_overdue(0), 1, "due"),
        Category("week", _("up to a week"), 2, "late"),
        Category("month", _("up to a month"), 3, "late"),
        Category("longer", _("more than a month"), 4, "late"),
        Category("none", _("no active deadlines"), 0, "edge"),
    )
    areas = tuple(
        Area(
            place.code,
            place_name(place),
            None,
            url=url_for("deadlines.index", unit=place.code, _anchor="work"),
            category=delay_category(rows.get(place.code)),
        )
        for place in extent.places
        if place.kind is UnitKind.PROVINCE
    )
    return AreaMap(_("Map of Thailand's provinces; the table has the same data"), areas, categories=categories)
