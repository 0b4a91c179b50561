"""The districts of a province with their official codes, from the package geothai (its data: GeoThai, CC BY 4.0)."""

from __future__ import annotations

from dataclasses import dataclass

from saanphaen.workflows.core.places.geography import provinces


@dataclass(frozen=True, slots=True)
class District:
    """A district, with its office as a unit of the organisation."""

    code: str  # the office's code, such as TH-52-5201: the province and the official district code
    name_th: str  # ที่ว่าการอำเภอเมืองลำปาง
    name_en: str


def districts_of(province: str) -> list[District]:
    """Return the districts of a province in the order of their codes, or an empty list for an unknown province."""
    from geothai import districts

    if province not in provinces():
        return []
    return [
        District(f"{province}-{district.code}", f"ที่ว่าการอำเภอ{district.name_th}", f"{district.name_en} District Office")
        for district in districts(province.removeprefix("TH-"))
    ]
