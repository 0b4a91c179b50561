"""Projects that resemble one another, each pair with its likely kind: by works, village, area, point and years."""

from __future__ import annotations

import math
import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from functools import lru_cache
from itertools import compress
from typing import Final, cast

from workflows.imports.readers.values.areas import DISTRICT, Areas
from workflows.organization.geography import provinces_around
from workflows.plans.content.objects.kinds import Activity, Project
from workflows.plans.content.objects.name_matching import key_of
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Likeness, Part, Place
from workflows.plans.content.project_reader.duplicates import STRETCH, Identity, identity_of, repeats, works_of

_NEAR: Final = 0.01  # degrees, about a kilometre
_MOST_COMPARED: Final = 30
_PARTICULAR: Final = re.compile(rf"{STRETCH.pattern}|\d+|(?<=.{{8}})(?<!หมู่)(?<!แม่)(?<!พื้น)บ้าน.+$")
"""What tells one stretch of some works from the next: a number, or the name of a village."""


@dataclass(frozen=True, slots=True)
class Pair:
    """A project, and an earlier one that it resembles."""

    again: Item[Project]
    first: Item[Project]
    likely: Likeness


def pairs_in(content: Content, among: Collection[str] | None = None) -> Iterator[Pair]:
    """Yield each project that resembles an earlier one, once; those that repeat another come first.

    With `among`, they are sought only for the works of these projects.
    """
    projects, works_by_uid = content.every(Project), content.of_projects(_works)
    identities = content.of_projects(_identity)
    if among is not None:
        wanted = {works_by_uid[uid] for uid in among}
        projects = list(compress(projects, map(wanted.__contains__, works_by_uid.values())))
        there = {identities[one.uid].where for one in projects}
        identities = {uid: one for uid, one in identities.items() if one.where in there}
    repeated = set()
    for pair in _repeated(content, identities):
        repeated.add(pair.again.uid)
        yield pair
    places, names = content.of_projects(_place), content.of_projects(_name)
    alike: dict[str, list[tuple[Item[Project], Place]]] = {}
    namesakes: dict[str, Item[Project]] = {}
    for project in projects:
        works, place = works_by_uid[project.uid], places[project.uid]
        if works and project.uid not in repeated:
            earlier = alike.setdefault(works, [])
            found = [
                Pair(project, one, kind) for one, its in earlier[-_MOST_COMPARED:] if (kind := nearness(place, its))
            ]
            closest = min(found, key=lambda one: one.likely is not Likeness.SERIES, default=None)
            first = namesakes.setdefault(names[project.uid], project)
            is_apart = identities[project.uid].is_at_other_institution(identities[first.uid])
            if closest is None and first is not project and not is_apart:  # the very same name, however far away
                closest = Pair(project, first, Likeness.SERIES)
            if closest is not None and (project.parent is None or project.parent != closest.first.parent):
                yield closest  # what one set gathers is no fragment any more
            earlier.append((project, place))


def bare_works(name: str) -> str:
    """Return what a project is called beside what tells one stretch of its works from the next."""
    return _PARTICULAR.sub("", works_of(name))


def _name(_content: Content, project: Item[Project]) -> str:
    return key_of(project.body.name)


def _works(_content: Content, project: Item[Project]) -> str:
    return bare_works(project.body.name)


def _repeated(content: Content, identities: Mapping[str, Identity]) -> Iterator[Pair]:
    """Yield the same works in the same place, by the rule of lists; in other years they are a series."""
    uids = list(identities)
    for both in repeats(list(identities.values()), lambda at: content.money(uids[at])):
        first, again = (cast("Item[Project]", content.items[uids[at]]) for at in both)
        one, other = ({year for year, satang in content.money(its.uid).items() if satang} for its in (first, again))
        yield Pair(again, first, Likeness.SERIES if one and other and one.isdisjoint(other) else Likeness.SAME)


def _identity(content: Content, project: Item[Project]) -> Identity:
    places = project.body.places
    area = next((one.area for one in places), None)
    bodies = (part.body for part in content.within(project.uid))
    parties = (party for body in bodies if isinstance(body, Project | Activity) for party in body.parties)
    office = next((party.name for party in parties if party.part is Part.LEADS), "")
    return identity_of(
        project.body.name, " ".join(one.text for one in places), area, areas_of(content.frame.unit), office
    )


@lru_cache(maxsize=4)
def areas_of(unit: str) -> Areas:
    """Return those of a province, or of the provinces of a cluster."""
    return Areas(unit, provinces_around(unit))


def _place(content: Content, project: Item[Project]) -> Place:
    bodies = (one.body for one in content.within(project.uid))
    return next((place for body in bodies if isinstance(body, Project | Activity) for place in body.places), Place())


def nearness(one: Place, other: Place) -> Likeness | None:
    """Return what the same works are in two places: a series in one area, neighbours in one district or close by."""
    here, there = (place.area if place.area and place.area.isdecimal() else "" for place in (one, other))
    if here and here == there:
        return Likeness.SERIES
    points = [
        (float(place.latitude), float(place.longitude))
        for place in (one, other)
        if place.latitude is not None and place.longitude is not None
    ]
    is_near = bool(points[1:]) and math.dist(points[0], points[1]) <= _NEAR
    return Likeness.NEIGHBOURS if is_near or (here and here[:DISTRICT] == there[:DISTRICT]) else None
