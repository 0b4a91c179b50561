"""Finds what a typed name means: an object of the plan, an office of the register, an area."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from difflib import SequenceMatcher
from functools import cache
from typing import Final

from sqlalchemy.orm import Session

from engine import fold
from workflows.imports.readers.findings import Code
from workflows.imports.readers.values.areas import CALLED, Areas, full_name
from workflows.organization.geography import provinces, provinces_around
from workflows.organization.structure.office_names import read_office, same_name
from workflows.organization.structure.offices import offices_by_name
from workflows.plans.content.objects.kinds import Activity, Body, Indicator, Project
from workflows.plans.content.objects.tree import Content, Item
from workflows.plans.content.objects.values import Place

_CALLED: Final = re.compile(
    r"^(?:\d+(?:\.\d+)+\.? |\d+[.)] )?"
    r"(?:(?:ประเด็น|แนวทาง)(?:การพัฒนา)?|แผนงาน|ตัวชี้วัด|ชุดโครงการ|โครงการ)? ?(?:ที่ ?\d[\d.]*)? ?:?"
)
_NUMBER: Final = re.compile(r"\d+(?:\.\d+)?")
_ALIKE: Final = 0.88
_AHEAD: Final = 0.05
"""By how much the most alike must be ahead of the next."""


def key_of(name: str) -> str:
    """Return what the ways to write a name have in common: without blanks, its number and the word for its kind."""
    text = fold(name)
    return (_CALLED.sub("", text) or text).replace(" ", "").replace(",", "")


def is_of_the_plan(content: Content, item: Item[Body]) -> bool:
    """Tell whether projects can serve it: not the figure of one district, nor the measure of another project."""
    above = content.above(item)
    if not isinstance(item.body, Indicator):
        return True
    return item.body.place is None if above is None else not isinstance(above.body, Project | Activity)


class Names:
    """Some objects of a plan, by their names."""

    def __init__(self, items: Sequence[Item[Body]]) -> None:
        self._named = [(key, _NUMBER.findall(key), item) for item in items if (key := key_of(item.body.name))]
        self.find = cache(self._find)

    def _find(self, typed: str) -> tuple[Item[Body] | None, bool]:
        """Return the one object that a name means, and whether it is guessed. Other numbers are another object."""
        wanted = key_of(typed)
        same = [item for key, _numbers, item in self._named if key == wanted]
        if same:
            return (same[0] if len(same) == 1 else None), False
        numbers = _NUMBER.findall(wanted)
        alike = [(_likeness(wanted, key), item) for key, its, item in self._named if its == numbers]
        alike.sort(key=lambda pair: -pair[0])
        best, second = ([likeness for likeness, _item in alike] + [0.0, 0.0])[:2]
        return (alike[0][1], True) if best >= _ALIKE and best - second >= _AHEAD else (None, False)


class Surroundings:
    """The offices and areas of a province, or of the provinces of a cluster."""

    def __init__(self, unit: str, offices: Mapping[str, Mapping[str, str]]) -> None:
        self.areas = Areas(unit, provinces_around(unit))
        self._offices = offices

    @classmethod
    def of(cls, session: Session, unit: str) -> Surroundings:
        """Read them from the register."""
        known = {code: offices_by_name(session, code, undone=False) for code in provinces_around(unit)}
        return cls(unit, {code: {key: one.code for key, one in named.items()} for code, named in known.items()})

    def office(self, typed: str) -> str | None:
        """Return the code of the one office that a name means, or of whose division it is the name."""
        found = set()
        for code, named in self._offices.items():
            home, words = provinces()[code].name_th, read_office(typed, code)
            whole = named.get(same_name(words.name, province=home)) if words.part else None
            found.add(named.get(same_name(typed, province=home), whole))
        found.discard(None)
        return found.pop() if len(found) == 1 else None

    def place(self, typed: str) -> tuple[Place, Code | None]:
        """Return a place with the area that it names, and what is doubtful about that."""
        named = self.areas.in_text(typed)
        return Place(text=typed, area=named.area), named.doubt

    def sure_place(self, typed: str) -> Place:
        """Return a place that is typed on a page; an area that it only resembles is left to be chosen there."""
        return Place(text=typed, area=self.areas.certain_area(typed))

    def spelt(self, typed: str) -> str:
        """Return a place with the tambon and district that were guessed as the register spells them."""
        named = self.areas.in_text(typed)
        if named.doubt is not Code.AREA_GUESSED or named.area is None:
            return typed
        right = {one.lastindex: name for one, name in _called(full_name(named.area))}
        for one, name in reversed(_called(typed)):
            meant = right.get(one.lastindex, name)
            if meant not in name and _likeness(name, meant) >= _ALIKE - _AHEAD:
                typed = typed[: one.end()] + typed[one.end() :].replace(name, meant, 1)
        return typed


def _called(address: str) -> list[tuple[re.Match[str], str]]:
    """Return each word for a level of areas with the name that follows it."""
    return [(one, name) for one in CALLED.finditer(address) for name in address[one.end() :].split()[:1]]


def _likeness(one: str, other: str) -> float:
    matcher = SequenceMatcher(None, one, other, autojunk=False)
    return matcher.ratio() if matcher.quick_ratio() >= _ALIKE - _AHEAD else 0.0
