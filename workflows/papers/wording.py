"""What both forms say of the objects of a plan, in words."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import cached_property

from workflows.content.kinds import Activity, Body, Indicator, Project
from workflows.content.tree import Content, Item
from workflows.content.values import Kind, Part, Place
from workflows.lists.areas import full_name
from workflows.papers.sheets import NOTHING
from workflows.papers.style import Style
from workflows.plans.states import Level


def joined(texts: Iterable[str], between: str = "\n") -> str:
    """Return each text once; a dash where there is none."""
    return between.join(dict.fromkeys(filter(None, map(str.strip, texts)))) or NOTHING


@dataclass(frozen=True)
class Wording:
    """The content of a plan as a version of the forms words it."""

    content: Content
    style: Style

    @property
    def area(self) -> str:
        """What the plan is of."""
        return "กลุ่มจังหวัด" if self.content.frame.level == Level.CLUSTER else "จังหวัด"

    @property
    def span(self) -> str:
        """The years of the plan."""
        return f"{self.style.year(self.content.frame.first_year)}–{self.style.year(self.content.frame.last_year)}"

    @cached_property
    def has_money_outside(self) -> bool:
        """Whether money is asked for a year that is none of the plan."""
        return any(year not in self.content.frame.years for year in self.content.money())

    def form(self, number: str) -> str:
        """Return the name of a form: a province has จ., a cluster กจ."""
        return f"แบบ {'กจ' if self.content.frame.level == Level.CLUSTER else 'จ'}.{self.style.number(number)}"

    def served(self, project: Item[Project], kind: Kind) -> list[Item[Body] | str]:
        """Return the objects of a kind that a project's links lead to or into; as typed where they are not matched."""
        found: list[Item[Body] | str] = []
        for link in (link for item in self.content.around(project) for link in item.body.links):
            item = self.content.linked(link)
            if item is None and link.kind is kind:
                found.append(link.typed)
            while item is not None and item.body.kind is not kind:
                item = self.content.above(item)
            found += [item] if item is not None else []
        return found

    def offices(self, item: Item[Body], part: Part) -> Iterator[str]:
        """Yield who leads, or takes part in, a project with its activities, or one activity."""
        for one in self.content.within(item.uid):
            if isinstance(one.body, Project | Activity):
                yield from (party.name or party.unit or "" for party in one.body.parties if party.part is part)

    def places(self, project: Item[Project]) -> Iterator[str]:
        """Yield where a project and its activities are."""
        for one in self.content.within(project.uid):
            if isinstance(one.body, Project | Activity):
                yield from map(_place, one.body.places)

    def money(self, uid: str) -> str:
        """Return what an object asks for, in all and year by year."""
        style, years = self.style, self.content.money(uid)
        if not years:
            return NOTHING
        each = (f"พ.ศ. {style.year(year)}: {self._amount(satang)}" for year, satang in years.items())
        return "\n".join([f"รวม {self._amount(sum(years.values()))}", *each])

    def total(self, uid: str) -> str:
        """Return what it asks for in all."""
        years = self.content.money(uid)
        return self._amount(sum(years.values())) if years else NOTHING

    def measure(self, one: Item[Body] | str) -> str:
        """Return an indicator with its targets."""
        if isinstance(one, str) or not isinstance(body := one.body, Indicator):
            return name_of(one)
        style = self.style
        aims = (aim for aim in body.values if aim.target is not None)
        said = ", ".join(f"ปี {style.year(aim.year)}: {style.number(aim.target)}" for aim in aims)
        return " ".join(filter(None, (body.name, body.unit and f"({body.unit})", said)))

    def _amount(self, satang: int) -> str:
        return f"{self.style.number(self.style.amount(satang))} {self.style.money_word}"


def name_of(one: Item[Body] | str) -> str:
    """Return what an object is called, or what was typed instead of choosing one."""
    return one if isinstance(one, str) else one.body.name


def _place(place: Place) -> str:
    """Return a place as it was typed, with what of its area the text leaves out."""
    parts = full_name(place.area).split() if place.area else []
    return " ".join([place.text, *(part for part in parts if part.partition(".")[2] not in place.text)]).strip()
