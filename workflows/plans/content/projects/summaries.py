"""Each project in one line: what lists, the search and the map need of it."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Final

from engine import fold
from workflows.imports.readers.values.areas import full_name
from workflows.plans.content.objects.codec import plain
from workflows.plans.content.objects.kinds import Activity, Project
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Kind, Part, Stage

_Said = Mapping[str, Any]
_LISTED: Final = (Kind.PROJECT_SET, Kind.PROJECT)
_OF_A_MINISTRY: Final = re.compile("กระทรวง|กรม|สำนักนายก|function", re.IGNORECASE)
"""How lists name the money of a ministry or of its departments: "งบกระทรวง/กรม", "กรมชลประทาน", "งบ Function"."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Summary:
    """A project with what its activities add to it."""

    uid: str
    position: int  # among the sets and projects of its plan, from 0
    parent: str | None
    name: str
    leads: str  # the names of the offices in charge
    places: str
    money: Mapping[int, int]  # asked for, by year
    offices: frozenset[str]  # codes of the register, also of those that take part
    areas: frozenset[str]  # of its places, and the provinces that it serves
    points: Sequence[tuple[str, str]]  # latitude and longitude
    words: str  # name, places and offices as they are searched
    ministries: str  # those among the sources of the money that it asks for, as typed

    @property
    def satang(self) -> int:
        """What it asks for in all years."""
        return sum(self.money.values())


def summaries(objects: Sequence[_Said]) -> list[Summary]:
    """Return the projects among the objects of a canonical file, in their order."""
    activities: defaultdict[str, list[_Said]] = defaultdict(list)
    for one in objects:
        if one["kind"] == Kind.ACTIVITY:
            activities[one["parent"]].append(one["body"])
    listed = enumerate(one for one in objects if one["kind"] in _LISTED)
    return [_summary(one, position, activities[one["uid"]]) for position, one in listed if one["kind"] == Kind.PROJECT]


def summary_of(content: Content, project: Item[Project]) -> Summary:
    """Return a project of a working copy; only one of a file knows its position."""
    activities = [plain(one.body) for one in content.parts(project.uid, Activity)]
    return _summary({"uid": project.uid, "parent": project.parent, "body": plain(project.body)}, 0, activities)


def _summary(project: _Said, position: int, activities: Sequence[_Said]) -> Summary:
    bodies = (project["body"], *activities)
    places = [place for body in bodies for place in body.get("places", ())]
    parties = [party for body in bodies for party in body.get("parties", ())]
    money: Counter[int] = Counter()
    asked = [one for body in activities for one in body.get("money", ()) if one["stage"] == Stage.ASKED]
    for amount in asked:
        money[amount["year"]] += amount["satang"]
    name, areas = project["body"].get("name", ""), frozenset(one["area"] for one in places if one.get("area"))
    areas = areas.union(project["body"].get("provinces", ()))
    called = _joined(one.get("text") or full_name(one.get("area") or "") for one in places)
    return Summary(
        uid=project["uid"],
        position=position,
        parent=project["parent"],
        name=name,
        leads=_joined(one.get("name") or one.get("unit", "") for one in parties if one["part"] == Part.LEADS),
        places=called,
        money=money,
        ministries=_joined(filter(_OF_A_MINISTRY.search, dict.fromkeys(one.get("source", "") for one in asked))),
        offices=frozenset(one["unit"] for one in parties if one.get("unit")),
        areas=areas,
        points=[(one["latitude"], one["longitude"]) for one in places if "latitude" in one and "longitude" in one],
        words=fold(" ".join((name, called, *map(full_name, sorted(areas)), *(one.get("name", "") for one in parties)))),
    )


def _joined(names: Iterable[str]) -> str:
    return " · ".join(dict.fromkeys(filter(None, names)))
