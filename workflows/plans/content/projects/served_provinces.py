"""The provinces that a project of a cluster serves: those that it names, and those in which it has a place."""

from __future__ import annotations

from collections.abc import Iterable
from functools import lru_cache

from workflows.imports.readers.values.areas import PROVINCE
from workflows.organization.geography import provinces_around
from workflows.plans.content.objects.kinds import Activity, Project
from workflows.plans.content.objects.tree import Content
from workflows.plans.states import Level


def provinces_served(content: Content, uid: str) -> list[str]:
    """Return their codes; none in the plan of a province."""
    if content.frame.level != Level.CLUSTER:
        return []
    bodies = [one.body for one in content.within(uid)]
    named = (code for body in bodies if isinstance(body, Project) for code in body.provinces)
    places = (place for body in bodies if isinstance(body, Project | Activity) for place in body.places)
    return provinces_in((*named, *(place.area for place in places if place.area)))


def offered_by(content: Content, uid: str) -> dict[str, str]:
    """Return the province from which each activity of a project came, where it joins the work of several plans."""
    items = (content.items[uid], *content.parts(uid, Activity))
    units = {one.uid: one.derived_from.unit if one.derived_from else "" for one in items}
    return {part: unit for part, unit in units.items() if unit and part != uid} if len({*units.values()}) > 1 else {}


def provinces_in(areas: Iterable[str]) -> list[str]:
    """Return the codes of the provinces in which some areas lie, or of which they are made."""
    return sorted({code for area in areas for code in _around(f"TH-{area[:PROVINCE]}" if area.isdecimal() else area)})


@lru_cache(maxsize=128)
def _around(code: str) -> list[str]:
    return provinces_around(code)
