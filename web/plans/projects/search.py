"""Projects of the sealed plans that one reads: found by name, place, office and money, as a list and on a map."""

from __future__ import annotations

import math
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final

from flask import render_template, request, url_for
from flask_babel import gettext as _
from flask_login import current_user

from web.core.composition import Reading, reading
from web.core.pagination import PAGE_SIZE, offset_page
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import sight
from web.core.text.areas import area_name
from web.plans.projects.blueprint import sealed
from web.plans.projects.choices import districts_of, read_amount
from web.plans.projects.maps import Drawing, Mark, drawing, middle_of, seat_of
from web.plans.working_copy import place_of
from workflows.core.charts.geometry import point_of
from workflows.imports.readers.values.amounts import says_nothing
from workflows.imports.readers.values.areas import DISTRICT, PROVINCE, full_name
from workflows.organization.geography import provinces, provinces_around
from workflows.plans.content.models import SealedProject
from workflows.plans.content.projects.project_search import (
    MOST_POINTS,
    Search,
    Source,
    Tally,
    Wish,
    not_indexed,
    searched_by,
)

_ASKED: Final = ("q", "area", "least", "most", "cycle", "unit", "whose")
_AREA: Final = re.compile(r"(?:[0-9]{2}){1,3}")
_LONGEST: Final = 200
_SHADES: Final = 4
_MOST_NAMED: Final = 9
"""The names of more provinces would cover one another."""


@dataclass(frozen=True, slots=True)
class Found:
    """A search, with what its form shows."""

    search: Search
    among: Mapping[str, Source]
    provinces: Sequence[str]  # of the plans that are searched
    province: str  # the one of them that is looked at; empty for several
    form: Mapping[str, Any]


@sealed.get("")
@signed_in
def index() -> str:
    """List the projects that fit; an agency sees its own first."""
    with reading() as read:
        found = _found(read)
        part = offset_page("page", found.search.total().projects)
        lines = [(one, found.among[one.sha256]) for one in found.search.page(skip=part.offset, limit=PAGE_SIZE)]
        return render_template("projects/search.html", lines=lines, part=part, address=address_of, **found.form)


@sealed.get("/map")
@signed_in
def on_map() -> str:
    """Show where they are: by province, and in one province by district."""
    with reading() as read:
        found = _found(read)
        tallies = found.search.by_area(found.province.removeprefix("TH-"))
        rows = [(area, _name(area), tallies[area]) for area in sorted(tallies, key=lambda area: not area)]
        points = found.search.points()
        shown = _drawing(found, tallies, points[:MOST_POINTS]) if found.provinces else None
        about = {"province": found.province, "most": MOST_POINTS if points[MOST_POINTS:] else 0}
        return render_template("projects/map.html", rows=rows, drawing=shown, **about, **found.form)


def _found(read: Reading) -> Found:
    seen = sight()
    asked = {name: text for name in _ASKED if (text := request.args.get(name, "").strip()[:_LONGEST])}
    searched = searched_by(read.session, seen, current_user.actor.capacity, cycle=asked.get("cycle", ""))
    among = {key: one for key, one in searched.sources.items() if asked.get("unit") in {None, one.document.unit}}
    within = sorted({code for one in among.values() for code in provinces_around(one.document.unit)})
    area = asked["area"] if _AREA.fullmatch(asked.get("area", "")) else ""
    money = {name: read_amount(asked[name]) for name in ("least", "most") if not says_nothing(asked.get(name))}
    office = seen.seat if asked.get("whose") != "all" else ""
    wish = Wish(text=asked.get("q", ""), area=area, office=office, least=money.get("least"), most=money.get("most"))
    search = Search(read.session, among, wish)
    province = f"TH-{area[:PROVINCE]}" if area else within[0] if len(within) == 1 else ""
    province = province if province in provinces() else ""
    form = {
        "asked": asked,
        "total": search.total(),
        "unread_of": search.unread,
        "plans": len(among),
        "has_office": bool(seen.seat),
        "is_own": bool(office),
        "unreadable": [asked[name] for name, amount in money.items() if amount is None],
        "missing": not_indexed(read.session, among),
        "cycles": searched.cycles,
        "areas": [(code.removeprefix("TH-"), area_name(code)) for code in sorted(within, key=area_name)],
        "districts": [(area_name(province), districts_of(province))] if province else (),
    }
    return Found(search, among, within, province, form)


def _drawing(found: Found, tallies: Mapping[str, Tally], points: Sequence[tuple[str, float, float]]) -> Drawing:
    most = max((tally.projects for area, tally in tallies.items() if area), default=1)
    marks = [Mark(point_of(*at), name, size=0.9, kind="point") for name, *at in points]
    if not found.province:
        named = {*found.provinces, *(f"TH-{area}" for area in tallies if f"TH-{area}" in provinces())}
        counts = {code: tallies.get(code.removeprefix("TH-"), Tally(0, 0)).projects for code in sorted(named)}
        shades = {code: (math.ceil(_SHADES * n / most), f"{area_name(code)}: {n}") for code, n in counts.items()}
        drawn, told = drawing(shades, marks), counts if len(counts) <= _MOST_NAMED else ()
        return replace(drawn, names=[(middle_of(code, marks, drawn.unit), area_name(code)) for code in told])
    seats = [
        Mark(at, f"{_name(area)}: {tally.projects}", str(tally.projects), 1.8 + 1.2 * math.sqrt(tally.projects / most))
        for area, tally in tallies.items()
        if (at := seat_of(area)) is not None
    ]
    return drawing({found.province: (0, area_name(found.province))}, [*seats, *marks])


def _name(area: str) -> str:
    if not area:
        return str(_("No more specific location given"))
    return full_name(area) if len(area) == DISTRICT else area_name(f"TH-{area}")


def address_of(project: SealedProject, source: Source) -> str:
    """Return where a project stands on the page of its edition."""
    return url_for(
        "plans.content.show", **place_of(source.document.plan_key), file_id=source.file_id,
        _anchor=f"object-{project.uid}", projects=page if (page := project.position // PAGE_SIZE + 1) > 1 else None,
    )  # fmt: skip
