"""Regions and clusters by name, in the language of the page."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache

from flask_babel import gettext as _

from web.core.text.template_texts import language
from workflows.organization.geography import NATION, Area, clusters, province_of, provinces, regions
from workflows.organization.name_order import name_order


def region_name(code: str) -> str:
    """Return the name of a region, its code where there is none."""
    return _name(regions().get(code), code)


def cluster_name(code: str) -> str:
    """Return the name of a cluster, its code where there is none."""
    return _name(clusters().get(code), code)


def area_name(code: str) -> str:
    """Return the name of the nation, a region, a cluster or a province; of an office that of its province."""
    province = provinces().get(province_of(code) or "")
    if province is not None:
        return province.name_en if _in_english() else province.name_th
    if code == NATION:
        return str(_("the whole country"))
    return region_name(code) if code in regions() else cluster_name(code)


def area_choices(*, clusters_too: bool = False) -> list[tuple[str, str]]:
    """Return the nation, its regions and provinces for choosing, provinces by name; clusters where they are wanted."""
    named = sorted(((area_name(code), code) for code in provinces()), key=lambda each: name_order(each[0]))
    between = (*regions(), *(clusters() if clusters_too else ()))
    return [(NATION, area_name(NATION)), *((code, area_name(code)) for code in between), *((b, a) for a, b in named)]


def areas_asked(query: Mapping[str, str]) -> tuple[str, str]:
    """Return the region and the cluster that the address of a list asks for.

    A cluster of another region counts as not asked for: it was chosen before the region was.
    """
    region, cluster = (query.get(name, "")[:50] for name in ("region", "cluster"))
    return region, cluster if is_within(cluster, region) else ""


def is_within(cluster: str, region: str) -> bool:
    """Tell whether a cluster can be chosen beside a region; beside none all can."""
    known = clusters().get(cluster)
    return not region or known is None or known.region == region


def find_area(word: str) -> str | None:
    """Return the code of an area that is named by its code or name, in either language; None where none is."""
    plain = word.strip().removeprefix("จังหวัด").removeprefix("จ.").strip().casefold()
    return _areas_by_name().get(plain)


@cache
def _areas_by_name() -> dict[str, str]:
    found = {NATION.casefold(): NATION, "ทั่วประเทศ": NATION, "ทั้งประเทศ": NATION}
    named = [(code, area.name_th, area.name_en) for code, area in {**regions(), **clusters()}.items()]
    named += [(code, province.name_th, province.name_en) for code, province in provinces().items()]
    for code, *names in named:
        found |= dict.fromkeys((word.casefold() for word in (code, *names)), code)
    return found


def _in_english() -> bool:
    return language() == "en"


def _name(area: Area | None, code: str) -> str:
    if area is None:
        return code
    return area.name_en if _in_english() else area.name_th
