"""What the page of a project gets beside its fields: what can be chosen, sums, the map, and what is to mend."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from web.core.text.areas import area_name
from web.core.text.plan_content import KINDS, SCHEMES, field_title, value_words
from web.plans.editions.baselines import baseline_period
from web.plans.editions.object_descriptions import name_of
from web.plans.projects.fields import AS_TYPED, CODES, LINKED, SERVED, SET, place_line
from web.plans.projects.maps import Drawing, Mark, drawing, lies_in, seat_of
from workflows.core.charts.geometry import point_of
from workflows.core.money import format_baht
from workflows.organization.geography import provinces, provinces_around
from workflows.plans.content.objects.kinds import BODIES, Activity, Indicator, Project
from workflows.plans.content.objects.merging import Clash
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Kind, Place

LABELS: Final[Mapping[str, LazyString]] = {
    "name": _l("Name of the project"),
    "reason": _l("Rationale"),
    "objectives": _l("Objectives"),
    "output": _l("Outputs"),
    "outcome": _l("Expected outcomes"),
    "target_group": _l("Target group"),
    "first_year": _l("First fiscal year (B.E.)"),
    "last_year": _l("Last fiscal year (B.E.)"),
    "unit": _l("Office in charge"),
    "partners": _l("Participating offices"),
    "total": _l("Total stated in the list (baht)"),
    "codes": _l("Codes in other systems"),
    **{kind: KINDS[kind] for kind in LINKED},
}


@dataclass(frozen=True, slots=True)
class Whereabouts:
    """The places of a project on a map, and what is asked about coordinates."""

    drawing: Drawing
    questions: Sequence[str]


@dataclass(frozen=True, slots=True)
class ClashWords:
    """Fields that two have changed, as the workspace's template asks for them."""

    content: Content
    clashes: Sequence[Clash[str]]

    def label_of(self, _kind: Kind, name: str) -> str:
        """Return what a field is called, with its activity."""
        activity = self.content.items.get(name.rpartition(":")[0])
        return label_of(name) if activity is None else f"{name_of(activity)} · {label_of(name)}"

    def choices_of(self, _kind: Kind, name: str) -> dict[str, str]:
        """Return both versions in words, where they are ids."""
        both = (text or "" for one in self.clashes if one.key == name for text in (one.yours, one.theirs))
        ids = both if name in (*LINKED, SET) else ()
        return {text: "\n".join(entry_words(self.content, one) for one in text.splitlines()) for text in ids}


def label_of(name: str) -> str:
    """Return what a field of a project or activity is called."""
    of, _colon, field = name.rpartition(":")
    if of and field == "name":
        return str(_("Name"))
    if field == "money":
        return str(_("Budget by year"))
    if field.startswith(SERVED):
        return f"{field_title('provinces')}: {area_name(field.removeprefix(SERVED))}"
    if field in CODES:
        return SCHEMES[CODES[field]]
    return str(LABELS.get(field) or field_title(field))


def choices(content: Content, kind: Kind) -> dict[str, str]:
    """Return what of a kind a project can serve, by uid; the same name twice is told apart by what stands above."""
    found = {}
    for item in content.every(BODIES[kind]):
        above, place = content.above(item), getattr(item.body, "place", None)
        if above is None or not isinstance(above.body, Project | Activity):
            where = name_of(above, content) if above is not None and place is None else ""
            named = f"{name_of(item, content)} ({where})" if where else name_of(item, content)
            found[item.uid] = named + (_aim(item.body) if isinstance(item.body, Indicator) else "")
    return found


def _aim(indicator: Indicator) -> str:
    """Return from where to where an indicator is to go, by which two of much the same name are told apart."""
    last = next((one for one in reversed(indicator.values) if one.target is not None), None)
    if last is None:
        return ""
    baseline = indicator.baseline
    start = f"{value_words(baseline.value)} ({baseline_period(baseline)}) " if baseline else ""
    return f": {start}→ {value_words(last.target)} {indicator.unit}".rstrip()


def entry_words(content: Content, token: str) -> str:
    """Return the entry of a link or a set in words."""
    if token.startswith(AS_TYPED):
        return str(_("as typed: %(text)s", text=token.removeprefix(AS_TYPED)))
    return name_of(content.items[token], content) if token in content.items else str(_("removed from the plan"))


def years_of(content: Content, fields: Iterable[str]) -> list[int]:
    """Return the years of the plan, and any other in which the project has money."""
    return sorted({*content.frame.years, *(int(name[-4:]) for name in fields if ":money." in name)})


def sums_of(content: Content, project: Item[Project]) -> dict[str, str]:
    """Return the baht of each activity by its uid, of each year, and under `all` of the project."""
    money = content.money(project.uid)
    parts = {one.uid: sum(content.money(one.uid).values()) for one in content.parts(project.uid, Activity)}
    years = {str(year): money.get(year, 0) for year in (*content.frame.years, *money)}
    return {of: format_baht(satang) for of, satang in (parts | years | {"all": sum(money.values())}).items()}


def whereabouts(content: Content, project: Item[Project]) -> Whereabouts:
    """Return the map: a place stands at its coordinates, else at the seat of its district."""
    own = provinces_around(content.frame.unit)
    bodies: tuple[Project | Activity, ...] = (project.body, *(one.body for one in content.parts(project.uid, Activity)))
    marks, questions = [], []
    for place in dict.fromkeys(place for body in bodies for place in body.places):
        if place.latitude is None or place.longitude is None:
            marks += [Mark(at, place_line(place), size=2) for at in [seat_of(place.area or "")] if at]
            continue
        latitude, longitude = float(place.latitude), float(place.longitude)
        question = _question(place, own, latitude, longitude)
        is_swapped = lies_in(own, longitude, latitude)
        at = point_of(longitude, latitude) if is_swapped else point_of(latitude, longitude)
        is_near = not question or is_swapped or lies_in(provinces(), latitude, longitude)
        marks += [Mark(at, place_line(place), size=1.6, kind="doubt" if question else "point")] if is_near else []
        questions += [question] if question else []
    return Whereabouts(drawing({code: (0, area_name(code)) for code in own}, marks, with_strays=True), questions)


def _question(place: Place, own: Sequence[str], latitude: float, longitude: float) -> str:
    if lies_in(own, latitude, longitude):
        return ""
    if lies_in(own, longitude, latitude):
        return str(
            _("%(place)s: are latitude and longitude swapped? The map shows them that way.", place=place_line(place))
        )
    return str(_("%(place)s lies outside the area of the plan. Are the coordinates right?", place=place_line(place)))
