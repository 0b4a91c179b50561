"""Provides the choices, totals, map and conflict labels for the page of a project.

An activity's form fields are named `<uid>:<field>`, and its yearly amounts `<uid>:money.<year>`.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.web.core.text.areas import area_name
from saanphaen.web.core.text.plan_content import KINDS, SCHEMES, field_title, format_cell_value
from saanphaen.web.core.text.value_messages import INVALID_AMOUNT, INVALID_YEAR
from saanphaen.web.plans.editions.baselines import baseline_period
from saanphaen.web.plans.editions.object_descriptions import name_of
from saanphaen.web.plans.projects.fields import (
    CODES,
    LINK_KINDS,
    PERIOD,
    SERVED_PROVINCE_PREFIX,
    SET,
    UNMATCHED_LINK_PREFIX,
    format_place_entry,
)
from saanphaen.web.plans.projects.maps import (
    MapDrawing,
    MapMarker,
    district_seat_position,
    draw_provinces,
    is_within_provinces,
)
from saanphaen.workflows.core.charts.geometry import grid_position
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.places.geography import provinces, provinces_overlapping
from saanphaen.workflows.core.typed_values.numbers import parse_baht
from saanphaen.workflows.core.typed_values.years import parse_year
from saanphaen.workflows.plans.content.objects.kinds import BODIES, Activity, Indicator, Project
from saanphaen.workflows.plans.content.objects.merging import Clash
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Kind, Place

LABELS: Final[Mapping[str, LazyString]] = {
    "name": _l("Name of the project"),
    "reason": _l("Rationale"),
    "objectives": _l("Objectives"),
    "output": _l("Outputs"),
    "outcome": _l("Expected outcomes"),
    "target_group": _l("Target group"),
    "first_year": _l("First fiscal year"),
    "last_year": _l("Last fiscal year"),
    "unit": _l("Office in charge"),
    "partners": _l("Participating offices"),
    "total": _l("Total stated in the list (baht)"),
    "codes": _l("Codes in other systems"),
    **{kind: KINDS[kind] for kind in LINK_KINDS},
}


@dataclass(frozen=True, slots=True)
class ProjectMap:
    """The map of a project's places, with questions about doubtful coordinates."""

    drawing: MapDrawing
    questions: Sequence[str]


@dataclass(frozen=True, slots=True)
class ConflictLabels:
    """Labels for fields that two users changed at once, with the interface that the editor's template expects."""

    content: Content
    clashes: Sequence[Clash[str]]

    def label_of(self, _kind: Kind, name: str) -> str:
        """Return the label of a field, prefixed with its activity if it has one."""
        activity = self.content.items.get(name.rpartition(":")[0])
        return label_of(name) if activity is None else f"{name_of(activity)} · {label_of(name)}"

    def choices_of(self, _kind: Kind, name: str) -> dict[str, str]:
        """Return the display text of both conflicting values, if the field holds UIDs."""
        versions = (
            text or ""
            for conflict in self.clashes
            if conflict.key == name
            for text in (conflict.yours, conflict.theirs)
        )
        ids = versions if name in (*LINK_KINDS, SET) else ()
        return {
            text: "\n".join(describe_form_entry(self.content, entry) for entry in text.splitlines()) for text in ids
        }


def label_of(name: str) -> str:
    """Return the label of a project's or an activity's field."""
    activity_uid, _colon, field = name.rpartition(":")
    if activity_uid and field == "name":
        return str(_("Name"))
    if field == "money":
        return str(_("Budget by year"))
    if field.startswith(SERVED_PROVINCE_PREFIX):
        return f"{field_title('provinces')}: {area_name(field.removeprefix(SERVED_PROVINCE_PREFIX))}"
    if field in CODES:
        return SCHEMES[CODES[field]]
    return str(LABELS.get(field) or field_title(field))


def input_error(name: str, text: str) -> str:
    """Return the message for the input of a year or an amount, or "" if its text is empty or valid."""
    if not text:
        return ""
    if name in PERIOD:
        return str(INVALID_YEAR) if parse_year(text) is None else ""
    return str(INVALID_AMOUNT) if parse_baht(text) is None else ""


def link_choices(content: Content, kind: Kind) -> dict[str, str]:
    """Return the labels of the objects of a kind that a project can link to, by UID.

    A label includes the parent's name, to distinguish objects with the same name.
    """
    labels = {}
    for target in content.every(BODIES[kind]):
        parent = content.parent_of(target)
        place = getattr(target.body, "place", None)
        if parent is None or not isinstance(parent.body, Project | Activity):
            parent_name = name_of(parent, content) if parent is not None and place is None else ""
            label = f"{name_of(target, content)} ({parent_name})" if parent_name else name_of(target, content)
            labels[target.uid] = label + (
                _baseline_and_target(target.body) if isinstance(target.body, Indicator) else ""
            )
    return labels


def _baseline_and_target(indicator: Indicator) -> str:
    """Return an indicator's baseline and last target, which distinguish indicators with similar names."""
    last_value = next((year_value for year_value in reversed(indicator.values) if year_value.target is not None), None)
    if last_value is None:
        return ""
    baseline = indicator.baseline
    start = f"{format_cell_value(baseline.value)} ({baseline_period(baseline)}) " if baseline else ""
    return f": {start}→ {format_cell_value(last_value.target)} {indicator.unit}".rstrip()


def describe_form_entry(content: Content, token: str) -> str:
    """Return the display text for the form entry of a link or a set."""
    if token.startswith(UNMATCHED_LINK_PREFIX):
        return str(_("as typed: %(text)s", text=token.removeprefix(UNMATCHED_LINK_PREFIX)))
    return name_of(content.items[token], content) if token in content.items else str(_("removed from the plan"))


def budget_years(content: Content, fields: Iterable[str]) -> list[int]:
    """Return the years of the plan, and any other in which the project has money."""
    return sorted({*content.frame.years, *(int(name[-4:]) for name in fields if ":money." in name)})


def project_totals(content: Content, project: Item[Project]) -> dict[str, str]:
    """Return the totals in baht by activity UID and by year, with the project's total under `all`."""
    money = content.money(project.uid)
    parts = {
        activity.uid: sum(content.money(activity.uid).values()) for activity in content.parts(project.uid, Activity)
    }
    years = {str(year): money.get(year, 0) for year in (*content.frame.years, *money)}
    return {key: format_baht(satang) for key, satang in (parts | years | {"all": sum(money.values())}).items()}


def build_project_map(content: Content, project: Item[Project]) -> ProjectMap:
    """Return the map, with each place at its coordinates or else at the seat of its district."""
    plan_provinces = provinces_overlapping(content.frame.unit)
    bodies: tuple[Project | Activity, ...] = (
        project.body,
        *(activity.body for activity in content.parts(project.uid, Activity)),
    )
    marks: list[MapMarker] = []
    questions: list[str] = []
    for place in dict.fromkeys(place for body in bodies for place in body.places):
        if place.latitude is None or place.longitude is None:
            if seat := district_seat_position(place.area or ""):
                marks.append(MapMarker(seat, format_place_entry(place), size=2))
            continue
        latitude = float(place.latitude)
        longitude = float(place.longitude)
        question = _coordinates_question(place, plan_provinces, latitude, longitude)
        is_swapped = is_within_provinces(plan_provinces, longitude, latitude)
        point = grid_position(longitude, latitude) if is_swapped else grid_position(latitude, longitude)
        is_near = not question or is_swapped or is_within_provinces(provinces(), latitude, longitude)
        if is_near:
            marks.append(MapMarker(point, format_place_entry(place), size=1.6, kind="doubt" if question else "point"))
        if question:
            questions.append(question)
    return ProjectMap(
        draw_provinces({code: (0, area_name(code)) for code in plan_provinces}, marks, with_strays=True), questions
    )


def _coordinates_question(place: Place, plan_provinces: Sequence[str], latitude: float, longitude: float) -> str:
    if is_within_provinces(plan_provinces, latitude, longitude):
        return ""
    if is_within_provinces(plan_provinces, longitude, latitude):
        return str(
            _(
                "%(place)s: are latitude and longitude swapped? The map shows them that way.",
                place=format_place_entry(place),
            )
        )
    return str(
        _("%(place)s lies outside the area of the plan. Are the coordinates right?", place=format_place_entry(place))
    )
