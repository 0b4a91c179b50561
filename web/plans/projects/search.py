"""Searches the projects of sealed plans by name, place, office and money, as a list or on a map."""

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
    """A project search, with the editions that it covers and the template values of its form."""

    search: Search
    among: Mapping[str, Source]
    provinces: Sequence[str]  # The provinces of the searched plans.
    province: str  # The province that is shown, or empty if there are several.
    form: Mapping[str, Any]


@sealed.get("")
@signed_in
def index() -> str:
    """List the matching projects. By default, an agency sees only its own."""
    with reading() as read:
        results = _found(read)
        page = offset_page("page", results.search.total().projects)
        rows = [
            (project, results.among[project.sha256])
            for project in results.search.page(skip=page.offset, limit=PAGE_SIZE)
        ]
        return render_template("projects/search.html", lines=rows, part=page, address=address_of, **results.form)


@sealed.get("/map")
@signed_in
def on_map() -> str:
    """Show the matching projects on a map: by province or, within one province, by district."""
    with reading() as read:
        results = _found(read)
        tallies = results.search.by_area(results.province.removeprefix("TH-"))
        rows = [(area, _name(area), tallies[area]) for area in sorted(tallies, key=lambda area: not area)]
        points = results.search.points()
        map_drawing = _drawing(results, tallies, points[:MOST_POINTS]) if results.provinces else None
        context = {"province": results.province, "most": MOST_POINTS if points[MOST_POINTS:] else 0}
        return render_template("projects/map.html", rows=rows, drawing=map_drawing, **context, **results.form)


def _found(read: Reading) -> Found:
    visibility = sight()
    query = {name: text for name in _ASKED if (text := request.args.get(name, "").strip()[:_LONGEST])}
    searched = searched_by(read.session, visibility, current_user.actor.capacity, cycle=query.get("cycle", ""))
    sources = {
        key: source for key, source in searched.sources.items() if query.get("unit") in {None, source.document.unit}
    }
    searched_provinces = sorted(
        {code for source in sources.values() for code in provinces_around(source.document.unit)}
    )
    area = query["area"] if _AREA.fullmatch(query.get("area", "")) else ""
    money = {name: read_amount(query[name]) for name in ("least", "most") if not says_nothing(query.get(name))}
    office = visibility.seat if query.get("whose") != "all" else ""
    criteria = Wish(text=query.get("q", ""), area=area, office=office, least=money.get("least"), most=money.get("most"))
    search = Search(read.session, sources, criteria)
    province = ""
    if area:
        province = f"TH-{area[:PROVINCE]}"
    elif len(searched_provinces) == 1:
        province = searched_provinces[0]
    province = province if province in provinces() else ""
    form = {
        "asked": query,
        "total": search.total(),
        "unread_of": search.unread,
        "plans": len(sources),
        "has_office": bool(visibility.seat),
        "is_own": bool(office),
        "unreadable": [query[name] for name, amount in money.items() if amount is None],
        "missing": not_indexed(read.session, sources),
        "cycles": searched.cycles,
        "areas": [(code.removeprefix("TH-"), area_name(code)) for code in sorted(searched_provinces, key=area_name)],
        "districts": [(area_name(province), districts_of(province))] if province else (),
    }
    return Found(search, sources, searched_provinces, province, form)


def _drawing(results: Found, tallies: Mapping[str, Tally], points: Sequence[tuple[str, float, float]]) -> Drawing:
    max_count = max((tally.projects for area, tally in tallies.items() if area), default=1)
    marks = [Mark(point_of(*position), name, size=0.9, kind="point") for name, *position in points]
    if not results.province:
        province_codes = {*results.provinces, *(f"TH-{area}" for area in tallies if f"TH-{area}" in provinces())}
        counts = {code: tallies.get(code.removeprefix("TH-"), Tally(0, 0)).projects for code in sorted(province_codes)}
        shades = {
            code: (math.ceil(_SHADES * count / max_count), f"{area_name(code)}: {count}")
            for code, count in counts.items()
        }
        map_drawing = drawing(shades, marks)
        labelled_codes = counts if len(counts) <= _MOST_NAMED else ()
        return replace(
            map_drawing, names=[(middle_of(code, marks, map_drawing.unit), area_name(code)) for code in labelled_codes]
        )
    seats = [
        Mark(
            position,
            f"{_name(area)}: {tally.projects}",
            str(tally.projects),
            1.8 + 1.2 * math.sqrt(tally.projects / max_count),
        )
        for area, tally in tallies.items()
        if (position := seat_of(area)) is not None
    ]
    return drawing({results.province: (0, area_name(results.province))}, [*seats, *marks])


def _name(area: str) -> str:
    if not area:
        return str(_("No more specific location given"))
    return full_name(area) if len(area) == DISTRICT else area_name(f"TH-{area}")


def address_of(project: SealedProject, source: Source) -> str:
    """Return the URL of a project on the page of its edition."""
    return url_for(
        "plans.content.show",
        **place_of(source.document.plan_key),
        file_id=source.file_id,
        _anchor=f"object-{project.uid}",
        projects=page if (page := project.position // PAGE_SIZE + 1) > 1 else None,
    )
