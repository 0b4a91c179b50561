"""Distinguishes the figure of a district from that of an office which serves only a part of it.

The civil register, for example, lists a district's office beside the municipalities that keep their own registers.
Yearbooks list the same municipalities as parts of their district. The province's total shows which of the two is meant.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Sequence
from decimal import Decimal
from typing import Final

from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.imports.readers.findings import Code, ReaderFinding
from saanphaen.workflows.imports.readers.kinds.statistics.locations import Location, LocationLevel
from saanphaen.workflows.imports.readers.kinds.statistics.series import AREA_PART_DIMENSION, ValueRow

EXCLUDING_LOCAL_GOVERNMENTS: Final = "ไม่รวมท้องถิ่น"
"""The part of an area that lies outside the local governments which the table lists beside it."""
_ROUNDING: Final = Decimal("0.001")
_LOCAL_REGISTER_PREFIX: Final = "ท้องถิ่น"


def mark_partial_areas(
    rows: list[ValueRow],
    findings: list[ReaderFinding],
    incomplete_provinces: Collection[str | None],
    *,
    lists_offices: bool,
) -> list[ValueRow]:
    """Mark the districts and tambons (subdistricts) whose figures leave out a local government.

    The rows of `incomplete_provinces` were not all read, so they stay unmarked. `lists_offices` means that the table's
    heading calls its areas registration offices.
    """
    locations = {row.subject.location for row in rows}
    local_governments = {
        location for location in locations if location.level is LocationLevel.LOCAL_GOVERNMENT and not location.area
    }
    if not local_governments and not lists_offices:
        return rows
    by_province: defaultdict[str | None, list[ValueRow]] = defaultdict(list)
    for row in rows:
        by_province[row.subject.location.province].append(row)
    with_register = {
        location.province for location in local_governments if (location.place or "").startswith(_LOCAL_REGISTER_PREFIX)
    }
    partial_provinces = set()
    for province, province_rows in by_province.items():
        are_whole = _are_districts_whole(province_rows, lists_offices=lists_offices)
        has_register_labels = lists_offices or province in with_register
        if (
            province
            and province not in incomplete_provinces
            and (are_whole is False or (are_whole is None and has_register_labels))
        ):
            partial_provinces.add(province)
    shared_tambons = {
        _tambon_of(location) for location in locations if location.level is LocationLevel.TAMBON and not location.area
    }
    partial_areas = {
        location
        for location in locations
        if location.area
        and location.province in partial_provinces
        and (location.level is LocationLevel.DISTRICT or _tambon_of(location) in shared_tambons)
    }
    if first := next((row for row in rows if row.subject.location in partial_areas), None):
        findings.append(ReaderFinding(code=Code.PART_OF_AREA, at=first.at, text=EXCLUDING_LOCAL_GOVERNMENTS))
    return [_as_part(row) if row.subject.location in partial_areas else row for row in rows]


def _are_districts_whole(rows: Sequence[ValueRow], *, lists_offices: bool) -> bool | None:
    """Return whether a province's districts add up to it without its local governments. None means no evidence."""
    sums: defaultdict[object, defaultdict[LocationLevel | None, Decimal]] = defaultdict(lambda: defaultdict(Decimal))
    for subject, figures in rows:
        level = subject.location.level
        for figure in figures if level is not LocationLevel.TAMBON else ():
            sums[subject.measure, subject.unit, figure.period][level] += figure.value or 0
    votes_for_whole = votes_for_partial = 0
    for levels in sums.values():
        whole = levels[LocationLevel.PROVINCE]
        districts = levels[LocationLevel.DISTRICT]
        local = levels[LocationLevel.LOCAL_GOVERNMENT]
        if not whole or not districts:
            continue
        if whole == districts or (abs(whole - districts) <= _ROUNDING * whole < local):
            if local or lists_offices:
                votes_for_whole += 1
        elif (local and abs(whole - districts - local) <= _ROUNDING * whole) or (lists_offices and districts < whole):
            votes_for_partial += 1
    return votes_for_whole > votes_for_partial if votes_for_whole or votes_for_partial else None


def _tambon_of(location: Location) -> tuple[str | None, str]:
    """Return the province and the bare name of a tambon, also of one that is listed below a local government."""
    name = thai_area_name(location.area).split()[0] if location.area else (location.place or " ").rpartition(" ")[2]
    return location.province, name.removeprefix("ตำบล").removeprefix("ต.")


def _as_part(row: ValueRow) -> ValueRow:
    """Add `EXCLUDING_LOCAL_GOVERNMENTS` to the measure and the dimensions of a row."""
    subject = row.subject
    measure = subject.measure and f"{subject.measure} {EXCLUDING_LOCAL_GOVERNMENTS}"
    dimensions = dict(subject.dimensions)
    dimensions[AREA_PART_DIMENSION] = f"{dimensions.get(AREA_PART_DIMENSION, '')} {EXCLUDING_LOCAL_GOVERNMENTS}".strip()
    return ValueRow(subject._replace(measure=measure, dimensions=tuple(dimensions.items())), row.figures)
