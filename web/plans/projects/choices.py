"""Lists the districts that project forms offer."""

from __future__ import annotations

from saanphaen.workflows.core.places.area_names import thai_area_name


def districts_of(province: str) -> list[tuple[str, str]]:
    """Return the code and name of each district of a province."""
    from geothai import districts

    return [(district.code, thai_area_name(district.code)) for district in districts(province.removeprefix("TH-"))]
