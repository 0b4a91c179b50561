"""Looks up the names of regions, clusters and provinces in the language of the page."""

from __future__ import annotations

from functools import cache

from flask_babel import gettext as _

from saanphaen.web.core.text.template_texts import language
from saanphaen.workflows.core.names.name_order import name_order
from saanphaen.workflows.core.places.geography import NATION, GeographicArea, clusters, province_of, provinces, regions


def region_name(code: str) -> str:
    """Return the name of a region, or its code if it is unknown."""
    return _name(regions().get(code), code)


def cluster_name(code: str) -> str:
    """Return the name of a cluster, or its code if it is unknown."""
    return _name(clusters().get(code), code)


def area_name(code: str) -> str:
    """Return the name of the nation, a region, a cluster or a province. An office yields its province's name."""
    province = provinces().get(province_of(code) or "")
    if province is not None:
        return province.name_en if _in_english() else province.name_th
    if code == NATION:
        return str(_("the whole country"))
    return region_name(code) if code in regions() else cluster_name(code)


def area_choices(*, clusters_too: bool = False) -> list[tuple[str, str]]:
    """Return select options for the nation, the regions, optionally the clusters, and the provinces by name."""
    sorted_provinces = sorted(
        ((area_name(code), code) for code in provinces()), key=lambda province: name_order(province[0])
    )
    larger_areas = (*regions(), *(clusters() if clusters_too else ()))
    return [
        (NATION, area_name(NATION)),
        *((code, area_name(code)) for code in larger_areas),
        *((code, name) for name, code in sorted_provinces),
    ]


def is_within(cluster: str, region: str) -> bool:
    """Return whether a cluster can be combined with a region filter. Without a region, every cluster can."""
    cluster_area = clusters().get(cluster)
    return not region or cluster_area is None or cluster_area.region == region


def find_area(word: str) -> str | None:
    """Return the code of an area given by code or by name in either language, or None if it is unknown."""
    normalized = word.strip().removeprefix("จังหวัด").removeprefix("จ.").strip().casefold()
    return _areas_by_name().get(normalized)


@cache
def _areas_by_name() -> dict[str, str]:
    codes_by_name = {NATION.casefold(): NATION, "ทั่วประเทศ": NATION, "ทั้งประเทศ": NATION}
    areas = [(code, area.name_th, area.name_en) for code, area in {**regions(), **clusters()}.items()]
    areas += [(code, province.name_th, province.name_en) for code, province in provinces().items()]
    for code, *names in areas:
        codes_by_name |= dict.fromkeys((word.casefold() for word in (code, *names)), code)
    return codes_by_name


def _in_english() -> bool:
    return language() == "en"


def _name(area: GeographicArea | None, code: str) -> str:
    if area is None:
        return code
    return area.name_en if _in_english() else area.name_th
