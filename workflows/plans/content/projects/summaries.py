"""Summarises each project with the data that lists, the search and the map need."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from engine import fold
from workflows.imports.readers.values.areas import thai_area_name
from workflows.plans.content.objects.codec import to_plain
from workflows.plans.content.objects.kinds import Activity, Project
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Kind, Part, Stage

_JsonObject = Mapping[str, Any]
_LISTED_KINDS: Final = (Kind.PROJECT_SET, Kind.PROJECT)
_MINISTRY_SOURCE: Final = re.compile("กระทรวง|กรม|สำนักนายก|function", re.IGNORECASE)
"""Matches funding from a ministry or its departments, such as "งบกระทรวง/กรม", "กรมชลประทาน" or "งบ Function"."""


@dataclass(frozen=True, slots=True, kw_only=True)
class ProjectSummary:
    """The combined data of a project and its activities."""

    uid: str
    position: int  # The zero-based index among the plan's sets and projects.
    parent: str | None
    name: str
    leads: str  # the names of the offices in charge
    places: str
    money: Mapping[int, int]  # The requested satang by year.
    offices: frozenset[str]  # The codes of the offices in the staff register, including participating offices.
    areas: frozenset[str]  # The codes of the project's places and of the provinces that it serves.
    points: Sequence[tuple[str, str]]  # latitude and longitude
    search_text: str  # The name, places and offices, normalised for searching.
    ministries: str  # The funding sources of the request that are ministries, as typed.

    @property
    def satang(self) -> int:
        """The total amount requested over all years."""
        return sum(self.money.values())


def summarise_projects(objects: Sequence[_JsonObject]) -> list[ProjectSummary]:
    """Summarise the projects among the objects of a canonical file, in file order."""
    activities: defaultdict[str, list[_JsonObject]] = defaultdict(list)
    for record in objects:
        if record["kind"] == Kind.ACTIVITY:
            activities[record["parent"]].append(record["body"])
    listed = enumerate(record for record in objects if record["kind"] in _LISTED_KINDS)
    return [
        _build_summary(record, position, activities[record["uid"]])
        for position, record in listed
        if record["kind"] == Kind.PROJECT
    ]


def summary_of(content: Content, project: Item[Project]) -> ProjectSummary:
    """Summarise a project of a working copy. The position is 0, because only a file provides it."""
    activities = [to_plain(activity.body) for activity in content.parts(project.uid, Activity)]
    return _build_summary({"uid": project.uid, "parent": project.parent, "body": to_plain(project.body)}, 0, activities)


def _build_summary(project: _JsonObject, position: int, activities: Sequence[_JsonObject]) -> ProjectSummary:
    bodies = (project["body"], *activities)
    places = [place for body in bodies for place in body.get("places", ())]
    parties = [party for body in bodies for party in body.get("parties", ())]
    money: Counter[int] = Counter()
    requested_amounts = [
        amount for body in activities for amount in body.get("money", ()) if amount["stage"] == Stage.ASKED
    ]
    for amount in requested_amounts:
        money[amount["year"]] += amount["satang"]
    name = project["body"].get("name", "")
    areas = frozenset(place["area"] for place in places if place.get("area"))
    areas = areas.union(project["body"].get("provinces", ()))
    place_names = _join_unique(place.get("text") or thai_area_name(place.get("area") or "") for place in places)
    return ProjectSummary(
        uid=project["uid"],
        position=position,
        parent=project["parent"],
        name=name,
        leads=_join_unique(
            party.get("name") or party.get("unit", "") for party in parties if party["part"] == Part.LEADS
        ),
        places=place_names,
        money=money,
        ministries=_join_unique(
            filter(_MINISTRY_SOURCE.search, dict.fromkeys(amount.get("source", "") for amount in requested_amounts))
        ),
        offices=frozenset(party["unit"] for party in parties if party.get("unit")),
        areas=areas,
        points=[
            (place["latitude"], place["longitude"]) for place in places if "latitude" in place and "longitude" in place
        ],
        search_text=fold(
            " ".join(
                (name, place_names, *map(thai_area_name, sorted(areas)), *(party.get("name", "") for party in parties))
            )
        ),
    )


def _join_unique(names: Iterable[str]) -> str:
    return " · ".join(dict.fromkeys(filter(None, names)))
