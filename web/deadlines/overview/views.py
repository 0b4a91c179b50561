"""The deadline board and the list behind it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import groupby
from typing import Any

from flask import Blueprint, render_template, request, url_for
from flask_babel import gettext as _

from web.core.composition import reading
from web.core.http.preferences import select_locale
from web.core.pagination import UncountedPage
from web.core.permissions.route_guards import signed_in
from web.core.text.areas import cluster_name, is_within, region_name
from web.deadlines.overview.filters import Asked, days_off_of, may_act, own_extent
from web.deadlines.overview.labels import BoardWords
from web.deadlines.overview.list_rows import lines_of
from workflows.deadlines.overview import DeadlineBoard, Extent, Place, Row, Wish, deadline_board, worklist
from workflows.organization.roles import UnitKind

blueprint = Blueprint("deadlines", __name__, url_prefix="/deadlines")
BOARD_FROM = 2
"""Units from which the table of units by steps tells more than the list."""


@dataclass(frozen=True, slots=True)
class Group:
    """The units of a region or cluster, one after another; a region holds its clusters."""

    code: str
    name: str
    level: str
    rows: tuple[Row, ...]
    groups: tuple[Group, ...]
    folded: bool

    @property
    def late(self) -> int:
        """How many steps of it are late."""
        return sum(row.late for row in self.rows) + sum(group.late for group in self.groups)

    @property
    def came_late(self) -> int:
        """How many of those came after their date."""
        return sum(row.came_late for row in self.rows) + sum(group.came_late for group in self.groups)

    @property
    def open(self) -> int:
        """How many due dates of it run."""
        return sum(row.open for row in self.rows) + sum(group.open for group in self.groups)


@blueprint.get("")
@signed_in
def index() -> str:
    """Show who is late: units by steps, and the steps themselves, the longest overdue first."""
    asked = Asked.from_query(request.args)
    with reading() as read:
        extent = own_extent(read)
        days_off = days_off_of(read.session)
        board = deadline_board(read.session, extent, now=read.now, days_off_of=days_off)
        shown = [row for row in board.rows if _is_asked(row, asked)]
        wish = Wish(asked.step, asked.lateness)
        found = worklist(read.session, asked.cut(extent), wish, now=read.now, days_off_of=days_off, page=asked.page)
        return render_template(
            "deadlines/index.html",
            asked=asked,
            board=board,
            shown=shown,
            groups=tuple(_regions(shown, asked)),
            lines=lines_of(read, found.items),
            found=found,
            pagination=UncountedPage("page", found.page, found.more),
            worst=_worst(board),
            choices=choices(extent, asked),
            now=read.now,
            place_name=place_name,
            say=BoardWords(board.columns),
            unit_address=_unit_address(asked),
            place_title=place_title,
            may_act=may_act(read),
            board_from=BOARD_FROM,
            address_of=address_of_steps(),
        )


def place_name(place: Place) -> str:
    """Return a unit as the row of a table names it: without the word for province."""
    if place.kind is UnitKind.CLUSTER:
        return str(_("Cluster level"))
    if place.kind is UnitKind.REGION:
        return str(_("Regional level"))
    return place.name_en if select_locale() == "en" else place.name_th.removeprefix("จังหวัด")


def place_title(place: Place) -> str:
    """Return a unit as it is written in a sentence."""
    return place.name_en if select_locale() == "en" else place.name_th


def choices(extent: Extent, asked: Asked) -> dict[str, list[tuple[str, str]]]:
    """Return the regions to which an extent can be cut, and the clusters of the region that is asked for."""
    regions = dict.fromkeys(place.region for place in extent.places if place.region)
    clusters = dict.fromkeys(place.cluster for place in extent.places if place.cluster)
    return {
        "regions": [(code, region_name(code)) for code in regions],
        "clusters": [(code, cluster_name(code)) for code in clusters if is_within(code, asked.region)],
    }


def address_of_steps() -> str:
    """Return the address that the number of a due date is put behind: made once, not for each of many lines."""
    return url_for("deadlines.show", clock_id=0).removesuffix("0")


def _unit_address(asked: Asked) -> str:
    """Return the address that a unit's code is put behind: made once, not for each of a thousand cells."""
    parts: dict[str, Any] = dict(asked.query(unit=None, step=None, show=None))
    address = url_for("deadlines.index", **parts)
    return f"{address}{'&' if '?' in address else '?'}unit="


def _is_asked(row: Row, asked: Asked) -> bool:
    place = row.place
    return (
        (not asked.region or place.region == asked.region)
        and (not asked.cluster or place.cluster == asked.cluster)
        and (not asked.unit or place.code == asked.unit)
    )


def _regions(rows: Sequence[Row], asked: Asked) -> Iterator[Group]:
    for code, inside in groupby(rows, lambda row: row.place.region):
        own: list[Row] = []
        below: list[Row] = []
        for row in inside:
            (below if row.place.cluster else own).append(row)
        groups = tuple(
            Group(cluster, cluster_name(cluster), "cluster", tuple(members), (), cluster in asked.folded)
            for cluster, members in groupby(below, lambda row: row.place.cluster)
        )
        yield Group(code, region_name(code) if code else "", "region", tuple(own), groups, code in asked.folded)


def _worst(board: DeadlineBoard) -> Row | None:
    """Return the unit that is late by the most working days."""
    late = [row for row in board.rows if row.own_late]
    return max(late, key=lambda row: row.worst, default=None)
