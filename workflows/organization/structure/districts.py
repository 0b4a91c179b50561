"""The districts of a province with their official codes, from the package geothai (its data: GeoThai, CC BY 4.0)."""

from __future__ import annotations

from dataclasses import dataclass

from workflows.organization.geography import provinces


@dataclass(frozen=True, slots=True)
class District:
    """A district, with its office as a unit of the organisation."""

    code: str  # of the office: TH-52-5201, province and official code
    name_th: str  # ที่ว่าการอำเภอเมืองลำปาง
    name_en: str


def districts_of(province: str) -> list[District]:
    """Return the districts of a province in the order of their codes; none for what is no province of ours."""
    from geothai import districts

    if province not in provinces():
        return []
    return [
        District(f"{province}-{found.code}", f"ที่ว่าการอำเภอ{found.name_th}", f"{found.name_en} District Office")
        for found in districts(province.removeprefix("TH-"))
    ]
