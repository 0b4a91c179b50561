"""Writes the code of a province, district or tambon (subdistrict) as its Thai name, from the geothai package."""

from __future__ import annotations

from collections.abc import Collection
from functools import lru_cache
from typing import Final

PROVINCE = 2
DISTRICT = 4
TAMBON = 6
"""The levels of areas. Each value is the number of digits in a code of that level."""
_BANGKOK: Final = "10"


@lru_cache(maxsize=10_000)
def thai_area_name(code: str) -> str:
    """Return the Thai name of an area as written in an address, or the code itself if it is unknown."""
    from geothai import districts, provinces, subdistricts

    digits = code.removeprefix("TH-")
    if not digits.isdecimal():
        return code
    if len(digits) == PROVINCE:
        prefix = "" if digits == _BANGKOK else "จ."
        return next((f"{prefix}{province.name_th}" for province in provinces() if province.code == digits), code)
    names = [f"อ.{district.name_th}" for district in districts(digits[:PROVINCE]) if district.code == digits[:DISTRICT]]
    tambons = (
        [f"ต.{tambon.name_th}" for tambon in subdistricts(digits[:DISTRICT]) if tambon.code == digits] if names else []
    )
    return " ".join([*tambons, *names]) or code


def names_within(provinces: Collection[str]) -> list[str]:
    """Return the districts of the provinces, each followed by its tambons, as written in an address."""
    from geothai import districts, subdistricts

    names = []
    for province in sorted(provinces):
        province_suffix = f" {thai_area_name(province)}" if len(provinces) > 1 else ""
        for district in districts(province.removeprefix("TH-")):
            district_name = f"อ.{district.name_th}{province_suffix}"
            names += [district_name, *(f"ต.{tambon.name_th} {district_name}" for tambon in subdistricts(district.code))]
    return names
