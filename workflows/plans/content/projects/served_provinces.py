"""Finds the provinces that a cluster's project serves, because it names them or has a place in them."""

from __future__ import annotations

from collections.abc import Iterable
from functools import lru_cache

from saanphaen.workflows.core.places.area_names import PROVINCE
from saanphaen.workflows.core.places.geography import provinces_overlapping
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.states import PlanLevel


def provinces_served(content: Content, uid: str) -> list[str]:
    """Return the codes of the provinces that a project serves. The list is empty in a province's plan."""
    if content.frame.level != PlanLevel.CLUSTER:
        return []
    bodies = [part.body for part in content.subtree(uid)]
    named = (code for body in bodies if isinstance(body, Project) for code in body.provinces)
    places = (place for body in bodies if isinstance(body, Project | Activity) for place in body.places)
    return provinces_in((*named, *(place.area for place in places if place.area)))


def source_province_by_activity(content: Content, uid: str) -> dict[str, str]:
    """Return the source province of each activity, if the project merges the work of several plans."""
    items = (content.items[uid], *content.parts(uid, Activity))
    units = {part.uid: part.derived_from.unit if part.derived_from else "" for part in items}
    if len({*units.values()}) <= 1 or content.frame.level != PlanLevel.CLUSTER:
        return {}
    return {part_uid: unit for part_uid, unit in units.items() if unit and part_uid != uid}


def provinces_in(areas: Iterable[str]) -> list[str]:
    """Return the codes of the provinces that contain the given areas or are part of them."""
    return sorted(
        {
            code
            for area in areas
            for code in _cached_provinces_around(f"TH-{area[:PROVINCE]}" if area.isdecimal() else area)
        }
    )


@lru_cache(maxsize=128)
def _cached_provinces_around(code: str) -> list[str]:
    return provinces_overlapping(code)
