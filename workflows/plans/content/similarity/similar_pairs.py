"""Finds pairs of similar projects in a plan and classifies them by work, location and years.

A pair is probably the same project, a series (sections or phases of one work), or neighbours.
"""

from __future__ import annotations

import math
import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from functools import lru_cache
from itertools import compress
from typing import Final, cast

from saanphaen.workflows.core.places.area_names import DISTRICT
from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.imports.readers.kinds.projects.duplicates import (
    NUMBERED_PHASE,
    ProjectIdentity,
    find_duplicates,
    name_without_places,
    project_identity,
)
from saanphaen.workflows.imports.readers.values.areas import AreaLookup
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.name_matching import project_name_key
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Likeness, Part, Place

_MAX_NEIGHBOUR_DISTANCE: Final = 0.01  # degrees, about a kilometre
_MAX_COMPARED: Final = 30
_SECTION_DETAILS: Final = re.compile(rf"{NUMBERED_PHASE.pattern}|\d+|(?<=.{{8}})(?<!หมู่)(?<!แม่)(?<!พื้น)บ้าน.+$")
"""Matches what distinguishes sections of the same work: a road section, a number or a village name."""


@dataclass(frozen=True, slots=True)
class SimilarPair:
    """A project, an earlier project that it resembles, and their likely relation."""

    later: Item[Project]
    first: Item[Project]
    likely_relation: Likeness


def find_similar_pairs(content: Content, project_uids: Collection[str] | None = None) -> Iterator[SimilarPair]:
    """Yield one pair for each project that resembles an earlier one. Repeated projects come first.

    If `project_uids` is given, the search is limited to the kinds of work that those projects describe.
    """
    projects = content.every(Project)
    works_by_uid = content.map_projects(_project_work)
    identities = content.map_projects(_project_identity)
    if project_uids is not None:
        selected_works = {works_by_uid[uid] for uid in project_uids}
        projects = list(compress(projects, map(selected_works.__contains__, works_by_uid.values())))
        locations = {identities[project.uid].location for project in projects}
        identities = {uid: identity for uid, identity in identities.items() if identity.location in locations}
    repeated = set()
    for pair in _find_repeated(content, identities):
        repeated.add(pair.later.uid)
        yield pair
    places = content.map_projects(_first_place)
    names = content.map_projects(project_name_key)
    projects_by_works: dict[str, list[tuple[Item[Project], Place]]] = {}
    first_by_name: dict[str, Item[Project]] = {}
    for project in projects:
        works = works_by_uid[project.uid]
        place = places[project.uid]
        if works and project.uid not in repeated:
            earlier = projects_by_works.setdefault(works, [])
            nearby_pairs = [
                SimilarPair(project, other, likeness)
                for other, other_place in earlier[-_MAX_COMPARED:]
                if (likeness := classify_by_location(place, other_place))
            ]
            closest = min(
                nearby_pairs, key=lambda candidate: candidate.likely_relation is not Likeness.SERIES, default=None
            )
            first = first_by_name.setdefault(names[project.uid], project)
            is_apart = identities[project.uid].is_at_other_institution(identities[first.uid])
            # An identical name matches at any distance.
            if closest is None and first is not project and not is_apart:
                closest = SimilarPair(project, first, Likeness.SERIES)
            if closest is not None and (project.parent is None or project.parent != closest.first.parent):
                yield closest  # Projects that one set already groups are not reported.
            earlier.append((project, place))


def work_description(name: str) -> str:
    """Return the work that a project name describes, without road sections, numbers and village names."""
    return _SECTION_DETAILS.sub("", name_without_places(name))


def _project_work(_content: Content, project: Item[Project]) -> str:
    return work_description(project.body.name)


def _find_repeated(content: Content, identities: Mapping[str, ProjectIdentity]) -> Iterator[SimilarPair]:
    """Yield the projects with the same work in the same place, by the duplicate rule for project lists.

    Two such projects form a series if they request money in different years.
    """
    uids = list(identities)
    for indexes in find_duplicates(list(identities.values()), lambda index: content.money(uids[index])):
        first, later = (cast("Item[Project]", content.items[uids[index]]) for index in indexes)
        first_years = {year for year, satang in content.money(first.uid).items() if satang}
        later_years = {year for year, satang in content.money(later.uid).items() if satang}
        is_series = first_years and later_years and first_years.isdisjoint(later_years)
        yield SimilarPair(later, first, Likeness.SERIES if is_series else Likeness.SAME)


def _project_identity(content: Content, project: Item[Project]) -> ProjectIdentity:
    places = project.body.places
    area = next((place.area for place in places), None)
    bodies = (part.body for part in content.subtree(project.uid))
    parties = (party for body in bodies if isinstance(body, Project | Activity) for party in body.parties)
    office = next((party.name for party in parties if party.part is Part.LEADS), "")
    return project_identity(
        project.body.name, " ".join(place.text for place in places), area, areas_of(content.frame.unit), office
    )


@lru_cache(maxsize=4)
def areas_of(unit: str) -> AreaLookup:
    """Return the administrative areas of a province, or of all provinces of a cluster."""
    return AreaLookup(unit, provinces_overlapping(unit))


def _first_place(content: Content, project: Item[Project]) -> Place:
    bodies = (part.body for part in content.subtree(project.uid))
    return next((place for body in bodies if isinstance(body, Project | Activity) for place in body.places), Place())


def classify_by_location(first: Place, second: Place) -> Likeness | None:
    """Classify two projects with the same work by their places.

    They are a series in the same area, and neighbours in the same district or close to each other. Otherwise the result
    is None.
    """
    first_area, second_area = (place.area if place.area and place.area.isdecimal() else "" for place in (first, second))
    if first_area and first_area == second_area:
        return Likeness.SERIES
    points = [
        (float(place.latitude), float(place.longitude))
        for place in (first, second)
        if place.latitude is not None and place.longitude is not None
    ]
    is_near = bool(points[1:]) and math.dist(points[0], points[1]) <= _MAX_NEIGHBOUR_DISTANCE
    return Likeness.NEIGHBOURS if is_near or (first_area and first_area[:DISTRICT] == second_area[:DISTRICT]) else None
