"""The map of provinces by lateness, with the table beside it that says the same."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass

from flask import render_template, request, url_for

from web.core.composition import reading
from web.core.preferences import select_locale
from web.core.route_guards import signed_in
from web.deadlines.filters import Asked, days_off_of, own_extent
from web.deadlines.views import blueprint, choices, place_name, place_title
from web.text.areas import cluster_name, region_name
from workflows.deadlines import Extent, Place, Row, deadline_board
from workflows.organization.geography import provinces
from workflows.organization.roles import UnitKind

WEEK, MONTH = 5, 22
"""Working days from which a province is late by more than a week, and by more than a month."""


@dataclass(frozen=True, slots=True)
class Shape:
    """One province on the map; the outline is named in the drawing."""

    outline: str
    kind: str
    title: str
    url: str


@blueprint.get("/map")
@signed_in
def country() -> str:
    """Show which provinces are late, and by how much."""
    asked = Asked.from_query(request.args)
    with reading() as read:
        whole = own_extent(read)
        extent = asked.cut(whole)
        board = deadline_board(read.session, extent, now=read.now, days_off_of=days_off_of(read.session))
        rows = {row.place.code: row for row in board.rows}
        listed = [row for row in board.rows if row.place.kind is UnitKind.PROVINCE]
        listed.sort(key=lambda row: (-row.worst, -row.own_late, -row.came_late, row.place.code))
        return render_template(
            "deadlines/country.html",
            asked=asked,
            choices=choices(whole, asked),
            shapes=[_shape(code, extent, rows) for code in provinces()],
            rows=listed,
            late=[row for row in listed if row.own_late],
            came_late=sum(1 for row in listed if row.came_late and not row.own_late),
            kind_of=kind_of,
            place_name=place_name,
            place_title=place_title,
            cluster_name=cluster_name,
            region_name=region_name,
        )


def kind_of(row: Row | None) -> str:
    """Return how late a province is, in the steps of the map's key."""
    if row is None or not row.open:
        return "none"
    if not row.own_late:
        return "came-late" if row.came_late else "on-time"
    if row.worst <= WEEK:
        return "week"
    return "month" if row.worst <= MONTH else "longer"


def outline_of(code: str) -> str:
    """Return what the drawing calls a province."""
    return re.sub(r"[^a-z]", "", provinces()[code].name_en.lower())


def _shape(code: str, extent: Extent, rows: Mapping[str, Row]) -> Shape:
    province = provinces()[code]
    outline = outline_of(code)
    name = province.name_en if select_locale() == "en" else province.name_th
    if not _is_inside(code, extent.places):
        return Shape(outline, "outside", name, "")
    return Shape(outline, kind_of(rows.get(code)), name, url_for("deadlines.index", unit=code, _anchor="work"))


def _is_inside(code: str, places: tuple[Place, ...]) -> bool:
    return any(place.code == code for place in places)
