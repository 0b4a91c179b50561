"""Summarises each project with the data that lists, the search and the map need."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from saanphaen.engine import fold
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.typed_values.funding_sources import Funder
from saanphaen.workflows.plans.content.objects.codec import to_plain
from saanphaen.workflows.plans.content.objects.funders import funded_amounts
from saanphaen.workflows.plans.content.objects.kinds import Activity, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Part


@dataclass(frozen=True, slots=True, kw_only=True)
class ProjectSummary:
    """The combined data of a project and its activities."""

    uid: str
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


def summary_of(content: Content, project: Item[Project]) -> ProjectSummary:
    """Summarise a project with its activities."""
    activities = [activity.body for activity in content.parts(project.uid, Activity)]
    bodies: list[Project | Activity] = [project.body, *activities]
    places = [place for body in bodies for place in body.places]
    parties = [party for body in bodies for party in body.parties]
    name = project.body.name
    areas = frozenset(place.area for place in places if place.area).union(project.body.provinces)
    place_names = _join_unique(place.text or thai_area_name(place.area or "") for place in places)
    asked_ministry = project.body.request.ministry if project.body.request else ""
    amounts = funded_amounts(content, project)
    return ProjectSummary(
        uid=project.uid,
        parent=project.parent,
        name=name,
        leads=_join_unique(party.name or party.unit or "" for party in parties if party.part is Part.LEADS),
        places=place_names,
        money=content.money(project.uid),
        ministries=_join_unique(
            asked_ministry or amount.source for amount in amounts if amount.funder is Funder.MINISTRY
        ),
        offices=frozenset(party.unit for party in parties if party.unit),
        areas=areas,
        points=[
            (str(to_plain(place.latitude)), str(to_plain(place.longitude)))
            for place in places
            if place.latitude is not None and place.longitude is not None
        ],
        search_text=fold(
            " ".join((name, place_names, *map(thai_area_name, sorted(areas)), *(party.name for party in parties)))
        ),
    )


def _join_unique(names: Iterable[str]) -> str:
    return " · ".join(dict.fromkeys(filter(None, names)))
