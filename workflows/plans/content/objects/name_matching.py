"""Matches a typed name to an object of the plan, an office in the register or an area."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from difflib import SequenceMatcher
from functools import cache
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.engine import fold
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.places.geography import provinces, provinces_overlapping
from saanphaen.workflows.imports.readers.findings import Code
from saanphaen.workflows.imports.readers.values.areas import AREA_PREFIX, AreaLookup
from saanphaen.workflows.organization.structure.office_names import read_office, unique_office_key
from saanphaen.workflows.organization.structure.offices import office_codes_by_name
from saanphaen.workflows.plans.content.objects.kinds import Activity, Body, Indicator, Project
from saanphaen.workflows.plans.content.objects.tree import Content, Item
from saanphaen.workflows.plans.content.objects.values import Place

_OfficeCodes = Mapping[str, Mapping[str, str]]  # by province and name key
_NAME_PREFIX: Final = re.compile(
    r"^(?:\d+(?:\.\d+)+\.? |\d+[.)] )?"
    r"(?:(?:ประเด็น|แนวทาง)(?:การพัฒนา)?|แผนงาน|ตัวชี้วัด|ชุดโครงการ|โครงการ)? ?(?:ที่ ?\d[\d.]*)? ?:?"
)
_NUMBER: Final = re.compile(r"\d+(?:\.\d+)?")
_MIN_SIMILARITY: Final = 0.88
_MIN_LEAD: Final = 0.05
"""The margin by which the best match must beat the second best."""


def matching_key(name: str) -> str:
    """Return a name's matching key, without spaces, commas, its leading number and the word for its kind."""
    text = fold(name)
    return (_NAME_PREFIX.sub("", text) or text).replace(" ", "").replace(",", "")


def is_link_target(content: Content, item: Item[Body]) -> bool:
    """Return whether projects can link to an object. Indicators of one district or project are excluded."""
    parent = content.parent_of(item)
    if not isinstance(item.body, Indicator):
        return True
    return item.body.place is None if parent is None else not isinstance(parent.body, Project | Activity)


class NameIndex:
    """Looks up objects of a plan by exact or similar name."""

    def __init__(self, items: Sequence[Item[Body]]) -> None:
        self._entries = [(key, _NUMBER.findall(key), item) for item in items if (key := matching_key(item.body.name))]
        self.find = cache(self._find)

    def _find(self, typed: str) -> tuple[Item[Body] | None, bool]:
        """Return the only object that matches a name, and whether the match is a guess.

        Names that contain different numbers never match.
        """
        typed_key = matching_key(typed)
        exact_matches = [item for key, _numbers, item in self._entries if key == typed_key]
        if exact_matches:
            return (exact_matches[0] if len(exact_matches) == 1 else None), False
        numbers = _NUMBER.findall(typed_key)
        scored = [
            (_similarity(typed_key, key), item) for key, key_numbers, item in self._entries if key_numbers == numbers
        ]
        scored.sort(key=lambda pair: -pair[0])
        best, second = ([score for score, _item in scored] + [0.0, 0.0])[:2]
        return (scored[0][1], True) if best >= _MIN_SIMILARITY and best - second >= _MIN_LEAD else (None, False)


class OfficeAndAreaMatcher:
    """The offices and areas of a province, or of the provinces of a cluster."""

    def __init__(self, unit: str, offices: _OfficeCodes, former: _OfficeCodes | None = None) -> None:
        self.areas = AreaLookup(unit, provinces_overlapping(unit))
        self._offices = offices
        self._former = former or {}

    @classmethod
    def of(cls, session: Session, unit: str) -> OfficeAndAreaMatcher:
        """Load a unit's offices from the register."""
        current = {}
        former = {}
        for province in provinces_overlapping(unit):
            current[province], former_codes = office_codes_by_name(session, province)
            if former_codes:
                former[province] = former_codes
        return cls(unit, current, former)

    @property
    def office_names(self) -> tuple[_OfficeCodes, _OfficeCodes]:
        """The codes of the offices by their present and their former names."""
        return self._offices, self._former

    def office(self, typed: str) -> str | None:
        """Return the code of the office that has a name now, or else had it before it was renamed."""
        return self.current_office(typed) or self._find_office(typed, self._former)

    def current_office(self, typed: str) -> str | None:
        """Return the code of the only office that matches a name, which may be that of one of its divisions."""
        return self._find_office(typed, self._offices)

    @staticmethod
    def _find_office(typed: str, offices_by_province: _OfficeCodes) -> str | None:
        office_codes = set()
        for code, offices in offices_by_province.items():
            province_name = provinces()[code].name_th
            parsed = read_office(typed, code)
            parent_office = (
                offices.get(unique_office_key(parsed.name, province=province_name)) if parsed.subdivision else None
            )
            office_codes.add(offices.get(unique_office_key(typed, province=province_name), parent_office))
        office_codes.discard(None)
        return office_codes.pop() if len(office_codes) == 1 else None

    def place(self, typed: str) -> tuple[Place, Code | None]:
        """Return a place with the area that it names, and a finding code if the area is doubtful."""
        area_match = self.areas.in_text(typed)
        return Place(text=typed, area=area_match.area), area_match.doubt

    def place_if_certain(self, typed: str) -> Place:
        """Return a typed place, with its area only if that is certain. The user chooses an uncertain area."""
        return Place(text=typed, area=self.areas.certain_area(typed))

    def correct_spelling(self, typed: str) -> str:
        """Return a place's text with any guessed tambon and district corrected to the register's spelling."""
        area_match = self.areas.in_text(typed)
        if area_match.doubt is not Code.AREA_GUESSED or area_match.area is None:
            return typed
        official_names = {
            prefix.lastindex: name for prefix, name in _prefixed_area_names(thai_area_name(area_match.area))
        }
        for prefix, name in reversed(_prefixed_area_names(typed)):
            official_name = official_names.get(prefix.lastindex, name)
            if official_name not in name and _similarity(name, official_name) >= _MIN_SIMILARITY - _MIN_LEAD:
                typed = typed[: prefix.end()] + typed[prefix.end() :].replace(name, official_name, 1)
        return typed


def _prefixed_area_names(address: str) -> list[tuple[re.Match[str], str]]:
    """Return each prefix in an address, such as the word for district, with the name that follows it."""
    return [(prefix, name) for prefix in AREA_PREFIX.finditer(address) for name in address[prefix.end() :].split()[:1]]


def _similarity(first: str, second: str) -> float:
    matcher = SequenceMatcher(None, first, second, autojunk=False)
    return matcher.ratio() if matcher.quick_ratio() >= _MIN_SIMILARITY - _MIN_LEAD else 0.0


def project_name_key(_content: Content, project: Item[Project]) -> str:
    """Return a project's normalised name. Pass this function to `Content.map_projects`."""
    return matching_key(project.body.name)
