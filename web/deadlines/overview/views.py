"""The page with the deadline board and the list of its steps.

The board counts running deadlines, with a column for each stage of a plan and a row for each unit (`place`): a
province, a cluster of provinces, a region or the nation.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import groupby
from typing import Any

from flask import Blueprint, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.composition import reading
from saanphaen.web.core.http.preferences import select_locale
from saanphaen.web.core.pagination import UncountedPage
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.areas import cluster_name, is_within, region_name
from saanphaen.web.deadlines.overview.country_map import delay_map
from saanphaen.web.deadlines.overview.filters import (
    DeadlineFilters,
    current_visible_units,
    may_act,
    unit_holidays_lookup,
)
from saanphaen.web.deadlines.overview.labels import BoardCellFormatter
from saanphaen.web.deadlines.overview.list_rows import build_deadline_rows
from saanphaen.workflows.deadlines.overview import (
    DeadlineBoard,
    DeadlineBoardRow,
    DeadlineBoardUnit,
    VisibleUnits,
    WorklistFilter,
    deadline_board,
    worklist,
)
from saanphaen.workflows.organization.roles import UnitKind

blueprint = Blueprint("deadlines", __name__, url_prefix="/deadlines")
set_access_heading(blueprint, "deadlines")
MIN_UNITS_FOR_BOARD = 2
"""The number of units from which the board is more informative than the list alone."""


@dataclass(frozen=True, slots=True)
class BoardGroup:
    """The board's rows for a region or a cluster. A region contains the groups of its clusters."""

    code: str
    name: str
    level: str
    rows: tuple[DeadlineBoardRow, ...]
    groups: tuple[BoardGroup, ...]
    folded: bool

    @property
    def late(self) -> int:
        """The number of late steps in the group."""
        return sum(row.late for row in self.rows) + sum(group.late for group in self.groups)

    @property
    def received_overdue_count(self) -> int:
        """The number of late steps that arrived after their due date."""
        return sum(row.arrived_overdue for row in self.rows) + sum(
            group.received_overdue_count for group in self.groups
        )

    @property
    def open(self) -> int:
        """The number of running deadlines in the group."""
        return sum(row.open for row in self.rows) + sum(group.open for group in self.groups)


@blueprint.get("")
@signed_in
@describe_route(_l("Overdue work in your area"), expect.ANY_USER)
def index() -> str:
    """Show the board of units and stages, and list the steps, the most overdue first."""
    filters = DeadlineFilters.from_query()
    with reading() as read:
        extent = current_visible_units(read)
        days_off = unit_holidays_lookup(read.session)
        board = deadline_board(read.session, extent, now=read.now, days_off_of=days_off)
        matching_rows = [row for row in board.rows if _matches_filters(row, filters)]
        criteria = WorklistFilter(filters.step, filters.lateness)
        work_page = worklist(
            read.session, filters.narrow_units(extent), criteria, now=read.now, days_off_of=days_off, page=filters.page
        )
        return render_template(
            "deadlines/index.html",
            filters=filters,
            board=board,
            matching_rows=matching_rows,
            delay_map=delay_map(filters.narrow_units(extent), matching_rows),
            groups=tuple(_group_by_region(matching_rows, filters)),
            lines=build_deadline_rows(read, work_page.items),
            found=work_page,
            pagination=UncountedPage("page", work_page.page, work_page.more),
            most_delayed_row=_most_delayed_row(board),
            choices=area_filter_choices(extent, filters),
            now=read.now,
            place_name=place_name,
            format_cells=BoardCellFormatter(board.columns),
            unit_url_prefix=_unit_url_prefix(filters),
            place_title=place_title,
            may_act=may_act(read),
            may_explain=may_act(read, "explain"),
            min_units_for_board=MIN_UNITS_FOR_BOARD,
            address_of=deadline_url_prefix(),
        )


def place_name(place: DeadlineBoardUnit) -> str:
    """Return a unit's short name for a table row, without the word for province."""
    if place.kind is UnitKind.CLUSTER:
        return str(_("Cluster level"))
    if place.kind is UnitKind.REGION:
        return str(_("Regional level"))
    return place.name_en if select_locale() == "en" else place.name_th.removeprefix("จังหวัด")


def place_title(place: DeadlineBoardUnit) -> str:
    """Return a unit's full name, for use in a sentence."""
    return place.name_en if select_locale() == "en" else place.name_th


def area_filter_choices(extent: VisibleUnits, filters: DeadlineFilters) -> dict[str, list[tuple[str, str]]]:
    """Return the filter options: the visible regions, and the clusters of the selected region."""
    regions = dict.fromkeys(place.region for place in extent.places if place.region)
    clusters = dict.fromkeys(place.cluster for place in extent.places if place.cluster)
    return {
        "regions": [(code, region_name(code)) for code in regions],
        "clusters": [(code, cluster_name(code)) for code in clusters if is_within(code, filters.region)],
    }


def deadline_url_prefix() -> str:
    """Return the URL to which a deadline's ID is appended. This avoids building one for every row."""
    return url_for("deadlines.show", deadline_id=0).removesuffix("0")


def _unit_url_prefix(filters: DeadlineFilters) -> str:
    """Return the URL to which a unit's code is appended. This avoids building one for every cell."""
    parts: dict[str, Any] = dict(filters.query(unit=None, step=None, show=None))
    url = url_for("deadlines.index", **parts)
    return f"{url}{'&' if '?' in url else '?'}unit="


def _matches_filters(row: DeadlineBoardRow, filters: DeadlineFilters) -> bool:
    place = row.place
    return (
        (not filters.region or place.region == filters.region)
        and (not filters.cluster or place.cluster == filters.cluster)
        and (not filters.unit or place.code == filters.unit)
    )


def _group_by_region(rows: Sequence[DeadlineBoardRow], filters: DeadlineFilters) -> Iterator[BoardGroup]:
    for code, rows_in_region in groupby(rows, lambda row: row.place.region):
        region_rows: list[DeadlineBoardRow] = []
        cluster_rows: list[DeadlineBoardRow] = []
        for row in rows_in_region:
            if row.place.cluster:
                cluster_rows.append(row)
            else:
                region_rows.append(row)
        groups = tuple(
            BoardGroup(cluster, cluster_name(cluster), "cluster", tuple(members), (), cluster in filters.folded)
            for cluster, members in groupby(cluster_rows, lambda row: row.place.cluster)
        )
        yield BoardGroup(
            code, region_name(code) if code else "", "region", tuple(region_rows), groups, code in filters.folded
        )


def _most_delayed_row(board: DeadlineBoard) -> DeadlineBoardRow | None:
    """Return the unit that is late by the most working days."""
    late = [row for row in board.rows if row.own_late]
    return max(late, key=lambda row: row.longest_delay, default=None)
