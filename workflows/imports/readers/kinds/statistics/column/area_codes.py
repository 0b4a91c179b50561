"""Checks a column of area codes in an imported table against the area names in the same rows.

Many publishers number the areas themselves, so a number can match an official code by accident.

Codes that agree with the names stand in for a misspelt name. Otherwise the names decide, and the user is asked if an
official code stands beside another area's name or if there are no names.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.core.places.area_names import DISTRICT, PROVINCE, TAMBON
from saanphaen.workflows.core.thai import canonical
from saanphaen.workflows.imports.readers.kinds.statistics.locations import (
    Location,
    LocationLevel,
    locate,
    locate_code,
    locate_region,
    members_of,
    province_in_office_name,
)
from saanphaen.workflows.imports.readers.sheets import Value, format_cell_value
from saanphaen.workflows.imports.readers.values.amounts import is_blank_cell

_CODE_LENGTH_BY_LEVEL: Final = {
    LocationLevel.PROVINCE: PROVINCE,
    LocationLevel.DISTRICT: DISTRICT,
    LocationLevel.TAMBON: TAMBON,
}
_MIN_OFFICIAL_SHARE: Final = 0.9


@dataclass(frozen=True, slots=True)
class CodeEvidence:
    """The evidence on whether a column of numbers holds official area codes."""

    is_official: bool
    """Whether nearly all numbers are official area codes."""
    name_column: int | None = None
    """The column that names the areas of the same level."""
    agreeing_count: int = 0
    conflicts: Sequence[tuple[str, str]] = ()
    """Each code that belongs to another area than the name in its row, with that name."""

    @property
    def is_confirmed(self) -> bool:
        """Whether most names agree with their codes."""
        return self.agreeing_count > len(self.conflicts)


def code_evidence(
    rows: Sequence[Sequence[Value]], column: int, name_levels: Mapping[int, LocationLevel], provinces: tuple[str, ...]
) -> CodeEvidence:
    """Compare codes with the names of their own level, or else with those of the smallest area around them."""
    cells = {row[column] for row in rows if column < len(row)}
    texts = {cell: canonical(format_cell_value(cell)) for cell in cells if not is_blank_cell(cell)}
    areas = {cell: locate_code(text) for cell, text in texts.items() if text.strip("0") and not text[-1].isalpha()}
    levels = Counter(area.level for area in areas.values() if area.level)
    if not levels:
        return CodeEvidence(is_official=not areas)
    is_official = levels.total() >= _MIN_OFFICIAL_SHARE * len(areas)
    level = max(levels, key=lambda candidate: (levels[candidate], _rank(candidate)))
    name_columns = [position for position, name_level in name_levels.items() if _rank(name_level) <= _rank(level)]
    if not name_columns:
        return CodeEvidence(is_official)
    name_column = max(name_columns, key=lambda position: _rank(name_levels[position]))
    agreeing = 0
    conflicts = []
    for cell, name in dict.fromkeys(
        (row[column], row[name_column]) for row in rows if max(column, name_column) < len(row)
    ):
        if cell not in areas or not areas[cell].area or is_blank_cell(name):
            continue
        named = _locate_name(format_cell_value(name), name_levels[name_column], areas[cell], provinces)
        if not named.is_certain or not named.area:
            continue
        if _contains(named.area, areas[cell]):
            agreeing += 1
        elif (
            named.level is not LocationLevel.REGION or not agreeing
        ):  # Publishers divide the regions in their own ways.
            conflicts.append((areas[cell].area or "", format_cell_value(name)))
    if name_levels[name_column] is LocationLevel.REGION and agreeing > len(conflicts):
        conflicts = []
    return CodeEvidence(is_official, name_column if name_levels[name_column] is level else None, agreeing, conflicts)


def _locate_name(name: str, level: LocationLevel, coded: Location, provinces: tuple[str, ...]) -> Location:
    """Look a name up near its code first, because districts and tambons share names."""
    if level is LocationLevel.REGION:
        return locate_region(name)
    levels = tuple(
        dict.fromkeys(_CODE_LENGTH_BY_LEVEL.get(candidate or level, PROVINCE) for candidate in (level, coded.level))
    )
    near = locate(name, levels, (coded.province or "",), coded.district)
    named = near if near.is_certain else locate(name, levels, provinces)
    return province_in_office_name(name) if level is LocationLevel.PROVINCE and not named.area else named


def _contains(area: str, coded: Location) -> bool:
    """Return whether an area is or contains the location that a code identifies."""
    return area in (coded.area, coded.district, coded.province) or coded.province in members_of(area)


def _rank(level: LocationLevel) -> int:
    return [*LocationLevel].index(level)
