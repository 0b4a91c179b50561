"""Searches the projects of submitted plans by name, place, office, goal and money, as a list, a workbook or a map.

A submitted edition is read-only, or "sealed". The URL parameters `least` and `most` limit the budget.
"""

from __future__ import annotations

import math
import re
from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Final

from flask import Response, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.http.downloads import download_sheet
from saanphaen.web.core.inputs import OneOf, Query, SearchText
from saanphaen.web.core.pagination import PAGE_SIZE, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.core.runtime.cpu_slots import heavy_computation
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.funders import FUNDER_LABELS
from saanphaen.web.plans.cycles.views import cycle_header_context
from saanphaen.web.plans.projects.blueprint import sealed
from saanphaen.web.plans.projects.choices import districts_of
from saanphaen.web.plans.projects.maps import (
    MapDrawing,
    MapMarker,
    district_seat_position,
    draw_provinces,
    province_label_position,
)
from saanphaen.web.plans.projects.search_export import OMISSION_LABELS, goal_label, search_sheet
from saanphaen.web.plans.working_copy import plan_url_arguments
from saanphaen.workflows.core.charts.geometry import grid_position
from saanphaen.workflows.core.places.area_names import DISTRICT, PROVINCE, thai_area_name
from saanphaen.workflows.core.places.geography import provinces, provinces_overlapping
from saanphaen.workflows.core.typed_values.numbers import parse_baht
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell
from saanphaen.workflows.plans.content.models import SealedProject
from saanphaen.workflows.plans.content.projects.project_goals import Goal, GoalNames
from saanphaen.workflows.plans.content.projects.project_search import (
    MAX_POINTS,
    ProjectFilter,
    ProjectSearch,
    ProjectTally,
    SearchSource,
    find_unindexed_editions,
    get_search_scope,
)
from saanphaen.workflows.plans.queries.cycle import is_cycle_visible
from saanphaen.workflows.plans.schedule.cycles import find_cycle
from saanphaen.workflows.plans.states import is_action_key

_AREA_CODE_PATTERN: Final = re.compile(r"(?:[0-9]{2}){1,3}")
_SHADES: Final = 4
_MAX_PROVINCE_LABELS: Final = 9
"""The names of more provinces would cover one another."""


class ProjectQuery(Query):
    """The filters of the search."""

    text = SearchText(name="q")
    area = SearchText()
    least = SearchText()
    most = SearchText()
    cycle = SearchText()
    unit = SearchText()
    whose = SearchText()
    goal = SearchText()  # the codes of a reference tree and its node, with a colon between them
    tree = SearchText()  # the reference tree by which the money is totalled
    file_format = OneOf(("xlsx",), name="format")

    def filters(self) -> dict[str, str]:
        """Return the filters that are set, by their names in the URL."""
        filters = {
            "q": self.text,
            "area": self.area,
            "least": self.least,
            "most": self.most,
            "cycle": self.cycle,
            "unit": self.unit,
            "whose": self.whose,
            "goal": self.goal,
            "tree": self.tree,
        }
        return {name: text for name, text in filters.items() if text}


@dataclass(frozen=True, slots=True)
class ProjectSearchResults:
    """A project search, with the editions that it covers and the template values of its form."""

    search: ProjectSearch
    goal_names: GoalNames
    goal_labels: Mapping[str, Mapping[str, str]]  # The national goals in use, by tree and node.
    provinces: Sequence[str]  # The provinces of the searched plans.
    province: str  # The province that is shown, or empty if there are several.
    form: Mapping[str, Any]


@sealed.get("")
@signed_in
@describe_route(_l("Projects in frozen plans you can access"), expect.ANY_USER)
def index() -> str | Response:
    """List the matching projects with their totals, or export them. By default, an agency sees only its own."""
    with reading() as read:
        results = _search_from_request(read)
        search = results.search
        if ProjectQuery().file_format:
            with heavy_computation():
                return download_sheet(search_sheet(search, results.goal_names), "xlsx")
        total = search.total()
        page = offset_page("page", total.projects)
        projects = search.page(skip=page.offset, limit=PAGE_SIZE)
        asked = results.form["asked"]
        trees = (asked.get("tree"), asked.get("goal", "").partition(":")[0], *results.goal_labels)
        tree = next((code for code in trees if code in results.goal_labels), "")
        return render_template(
            "projects/search.html",
            lines=[(project, search.sources[project.sha256]) for project in projects],
            pagination=page,
            address=sealed_project_url,
            total=total,
            money=search.money(),
            money_of=search.money_of(projects),
            funder_labels=FUNDER_LABELS,
            omission_labels=OMISSION_LABELS,
            tree=tree,
            by_goal=search.by_goal(tree),
            **results.form,
        )


@sealed.get("/map")
@signed_in
@describe_route(_l("Map of projects"), expect.ANY_USER)
def on_map() -> str:
    """Show the matching projects on a map: by province or, within one province, by district."""
    with reading() as read:
        results = _search_from_request(read)
        tallies = results.search.by_area(results.province.removeprefix("TH-"))
        rows = [(area, _area_label(area), tallies[area]) for area in sorted(tallies, key=lambda area: not area)]
        points = results.search.points()
        map_drawing = _draw_search_map(results, tallies, points[:MAX_POINTS]) if results.provinces else None
        most = MAX_POINTS if points[MAX_POINTS:] else 0
        context = {"province": results.province, "most": most, "total": results.search.total()}
        return render_template("projects/map.html", rows=rows, drawing=map_drawing, **context, **results.form)


def _search_from_request(read: Reading) -> ProjectSearchResults:
    visibility = user_visibility()
    query = ProjectQuery().filters()
    searched = get_search_scope(read.session, visibility, current_user.actor.capacity, cycle=query.get("cycle", ""))
    area = query["area"] if _AREA_CODE_PATTERN.fullmatch(query.get("area", "")) else ""
    money = {name: parse_baht(query[name]) for name in ("least", "most") if not is_blank_cell(query.get(name))}
    # `seat` is the user's own office, if they work at an agency.
    office = visibility.seat if query.get("whose") != "all" else ""
    tree, _colon, node = query.get("goal", "").partition(":")
    criteria = ProjectFilter(
        text=query.get("q", ""),
        area=area,
        office=office,
        unit=query.get("unit", ""),
        goal=(tree, node) if tree or node else None,
        min_amount=money.get("least"),
        max_amount=money.get("most"),
    )
    search = ProjectSearch(read.session, searched.sources, criteria)
    sources = search.sources
    searched_provinces = sorted(
        {code for source in sources.values() for code in provinces_overlapping(source.document.unit)}
    )
    goals_by_unit = search.goals_by_unit()
    goal_names = GoalNames(read.session, goals_by_unit)
    goal_labels = _national_goal_labels(goal_names, {goal for goals in goals_by_unit.values() for goal in goals})
    province = ""
    if area:
        province = f"TH-{area[:PROVINCE]}"
    elif len(searched_provinces) == 1:
        province = searched_provinces[0]
    province = province if province in provinces() else ""
    form = {
        "asked": query,
        "goal_labels": goal_labels,
        "tree_titles": goal_names.titles,
        "are_action_plans": any(source.document.is_action_plan for source in sources.values()),
        # counts the amounts that could not be parsed
        "unread_of": search.count_unreadable,
        "plans": len(sources),
        "has_office": bool(visibility.seat),
        "is_own": bool(office),
        "unreadable": [query[name] for name, amount in money.items() if amount is None],
        "missing": find_unindexed_editions(read.session, sources),
        "cycles": searched.cycles,
        "areas": [(code.removeprefix("TH-"), area_name(code)) for code in sorted(searched_provinces, key=area_name)],
        "districts": [(area_name(province), districts_of(province))] if province else (),
    }
    cycle = find_cycle(read.session, query["cycle"]) if "cycle" in query else None
    if cycle and not is_action_key(cycle.code) and is_cycle_visible(read.session, cycle, visibility):
        form |= cycle_header_context(read, cycle.code)
    return ProjectSearchResults(search, goal_names, goal_labels, searched_provinces, province, form)


def _national_goal_labels(names: GoalNames, goals: Iterable[Goal]) -> dict[str, dict[str, str]]:
    """Return the labels of the national goals by tree and node, in the order of their numbers."""
    nodes: dict[str, defaultdict[str, list[str]]] = {tree: defaultdict(list) for tree in names.national}
    for goal in sorted(goals, key=lambda goal: re.sub(r"\d+", lambda number: number[0].zfill(9), goal.node)):
        if goal.tree in nodes:
            nodes[goal.tree][goal.node].append(names.name(goal))
    return {
        tree: {node: goal_label(node, node_names) for node, node_names in tree_nodes.items()}
        for tree, tree_nodes in nodes.items()
        if tree_nodes
    }


def _draw_search_map(
    results: ProjectSearchResults, tallies: Mapping[str, ProjectTally], points: Sequence[tuple[str, float, float]]
) -> MapDrawing:
    max_count = max((tally.projects for area, tally in tallies.items() if area), default=1)
    marks = [MapMarker(grid_position(*position), name, size=0.9, kind="point") for name, *position in points]
    if not results.province:
        province_codes = {*results.provinces, *(f"TH-{area}" for area in tallies if f"TH-{area}" in provinces())}
        counts = {
            code: tallies.get(code.removeprefix("TH-"), ProjectTally(0, 0)).projects for code in sorted(province_codes)
        }
        shades = {
            code: (math.ceil(_SHADES * count / max_count), f"{area_name(code)}: {count}")
            for code, count in counts.items()
        }
        map_drawing = draw_provinces(shades, marks)
        labelled_codes = counts if len(counts) <= _MAX_PROVINCE_LABELS else ()
        return replace(
            map_drawing,
            names=[
                (province_label_position(code, marks, map_drawing.unit), area_name(code)) for code in labelled_codes
            ],
        )
    seats = [
        MapMarker(
            position,
            f"{_area_label(area)}: {tally.projects}",
            str(tally.projects),
            1.8 + 1.2 * math.sqrt(tally.projects / max_count),
        )
        for area, tally in tallies.items()
        if (position := district_seat_position(area)) is not None
    ]
    return draw_provinces({results.province: (0, area_name(results.province))}, [*seats, *marks])


def _area_label(area: str) -> str:
    if not area:
        return str(_("No more specific location given"))
    return thai_area_name(area) if len(area) == DISTRICT else area_name(f"TH-{area}")


def sealed_project_url(project: SealedProject, source: SearchSource) -> str:
    """Return the URL of a project on the page of its edition."""
    return url_for(
        "plans.content.show",
        **plan_url_arguments(source.document.plan_key),
        file_id=source.file_id,
        _anchor=f"object-{project.uid}",
        projects=page if (page := project.position // PAGE_SIZE + 1) > 1 else None,
    )
