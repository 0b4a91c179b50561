"""Finds the provinces of rows from their addresses, in a table that has no column of provinces."""

from __future__ import annotations

from collections.abc import Mapping

from saanphaen.workflows.core.places.area_names import PROVINCE, thai_area_name
from saanphaen.workflows.imports.readers.findings import RowLocation
from saanphaen.workflows.imports.readers.values.areas import AreaLookup


def provinces_of_places(
    places: Mapping[RowLocation, str], areas: AreaLookup, *, only_outside: bool
) -> dict[RowLocation, str]:
    """Return the province of each place that lies in one, if any place lies outside the unit.

    The result is empty for a list that is wholly another province's, because the import asks about such a file.
    """
    codes = {}
    for row, text in places.items():
        area = areas.certain_area(text) or areas.in_text(text, may_be_bare=False, smallest=PROVINCE).area
        if (digits := (area or "").removeprefix("TH-")).isdecimal():
            codes[row] = digits[:PROVINCE]
    outside = {row: code for row, code in codes.items() if not areas.covers_province(code)}
    if not outside or (outside == codes and areas.other_province(list(places.values()))):
        return {}
    return {row: thai_area_name(code) for row, code in (outside if only_outside else codes).items()}
