"""The map that colours provinces by their delay. The board beside it has the same data.

A province is late only for deadlines that passed while it had the task (`own_late`), not for tasks that were already
overdue when they arrived.
"""

from __future__ import annotations

from collections.abc import Iterable

from flask import url_for
from flask_babel import gettext as _

from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.formatting import describe_received_overdue
from saanphaen.workflows.core.charts import Area, AreaMap, Category
from saanphaen.workflows.deadlines.overview import DeadlineBoardRow, VisibleUnits
from saanphaen.workflows.organization.roles import UnitKind

MIN_PROVINCES = 2
WEEK = 5
MONTH = 22
"""The number of working days in a week and in a month, for the map's categories."""


def delay_category(row: DeadlineBoardRow | None) -> str:
    """Return the category of the map's legend for a province's delay."""
    if row is None or not row.open:
        return "none"
    if not row.own_late:
        return "came-late" if row.arrived_overdue else "on-time"
    if row.longest_delay <= WEEK:
        return "week"
    return "month" if row.longest_delay <= MONTH else "longer"


def delay_map(extent: VisibleUnits, board_rows: Iterable[DeadlineBoardRow]) -> AreaMap | None:
    """Return the map of the visible provinces, or None if there are too few to compare."""
    provinces = [place for place in extent.places if place.kind is UnitKind.PROVINCE]
    if len(provinces) < MIN_PROVINCES:
        return None
    rows = {row.place.code: row for row in board_rows}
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
            area_name(place.code),
            None,
            url=url_for("deadlines.index", unit=place.code, _anchor="work") if place.code in rows else "",
            category=delay_category(rows.get(place.code)),
        )
        for place in provinces
    )
    return AreaMap(_("Map of Thailand's provinces; the table has the same data"), areas, categories=categories)
