"""Reads the year and district that a sheet's titles or name give for all its projects."""

from __future__ import annotations

import re
from typing import Final

from saanphaen.workflows.core.places.area_names import DISTRICT
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.values.areas import AreaLookup
from saanphaen.workflows.imports.readers.values.as_of import AS_OF
from saanphaen.workflows.imports.readers.values.years import split_years

_REPORT_OR_REGULATION_DATE: Final = re.compile(
    rf"(?:วันที่|{AS_OF}|ครั้งที่|ฉบับที่ ?\d+ ?/|ระเบียบ|พระราช)(?:(?!ปี).){{0,80}}?25\d\d"
)
_FISCAL: Final = re.compile(r"(?:ประจำปี|ปีงบ)[^\d]{0,20}\d{2,4}(?: ?(?:[-–—]|ถึง)[^\d]{0,8}\d{2,4})?")
_YEAR_RANGE: Final = re.compile(r"\d{2,4} ?(?:[-–—]|ถึง)[^\d]{0,20}\d{2,4}")
_MENTIONS_YEAR: Final = re.compile(r"ปี|พ\.? ?ศ|งบ|fy|year|^25\d\d$", re.IGNORECASE)
_BUDGET_YEAR: Final = re.compile(r"(?:งบ(?:ประมาณ)?|\bfy|fiscal year)[ .ปีพศ]{0,10}\d\d", re.IGNORECASE)
_SHORT_YEAR: Final = re.compile(r"งบ(?:ประมาณ)? ?(?=[6-9]\d$)")


def year_in(title: str) -> int | None:
    """Return the one fiscal year that a title names. The date of a report or a regulation is not one."""
    text = _SHORT_YEAR.sub("ปี ", _REPORT_OR_REGULATION_DATE.sub("", canonical(title)))
    if not _MENTIONS_YEAR.search(text):
        return None
    candidates = (split_years(part)[0] for part in (" ".join(_FISCAL.findall(text)), text))
    return next((years[0] for years in candidates if len(years) == 1), None)


def single_years_in(title: str) -> list[int]:
    """Return the years that a title names one by one. A range is the period of a plan, and gives none."""
    text = _YEAR_RANGE.sub("", _REPORT_OR_REGULATION_DATE.sub("", canonical(title)))
    return split_years(text)[0] if _MENTIONS_YEAR.search(text) else []


def names_fiscal_year(title: str) -> bool:
    """Return whether a title calls its year a fiscal year. Any other year may date the plan or its revision."""
    return any(pattern.search(canonical(title)) for pattern in (_FISCAL, _BUDGET_YEAR))


def district_in(title: str, areas: AreaLookup) -> str | None:
    """Return the code of the district or tambon that a title names without doubt."""
    candidates = [areas.certain_area(title, may_be_bare=False)]
    if not title.isdecimal() and not (name_match := areas.by_name(title, (DISTRICT,))).doubt:
        candidates.append(name_match.area)
    return next((area for area in candidates if area and area.isdecimal()), None)
