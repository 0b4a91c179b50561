"""The grouping of the 76 provinces into 18 clusters and 6 regions, read from a shipped table without a database.

Source: announcement of ก.น.จ. No. 3 of 16 November 2560, retained in the grouping that the Cabinet agreed on 19 March
2567 (Royal Decree on Integrated Area-based Administration 2565, sections 33 and 36). Bangkok does not count as a
province. The cluster codes are this product's own, because no official short codes exist. A new database starts with
this grouping, and then records each province's cluster over time (`ClusterMembership`).
"""

from __future__ import annotations

from dataclasses import dataclass
from functools import cache
from typing import Final

from saanphaen.workflows.core.places import province_table
from saanphaen.workflows.core.places.errors import UnknownUnit
from saanphaen.workflows.core.places.province_table import province_rows, region_code

NATION: Final = province_table.NATION
CAPITAL: Final = "TH-10"
"""Bangkok writes no plan and is not a unit. Central offices are located there and use the national holidays."""


@dataclass(frozen=True, slots=True)
class Province:
    """One row of the province table."""

    code: str  # ISO 3166-2
    name_th: str
    name_en: str
    cluster: str
    region: str
    leads: bool  # whether its governor heads the cluster


@dataclass(frozen=True, slots=True)
class GeographicArea:
    """A region or cluster."""

    code: str
    name_th: str
    name_en: str
    region: str  # for a region, its own code


@cache
def provinces() -> dict[str, Province]:
    """Return the provinces by code."""
    return {
        row["iso_code"]: Province(
            code=row["iso_code"],
            name_th=row["province_th"],
            name_en=row["province_en"],
            cluster=row["cluster_code"],
            region=region_code(row["region_en"]),
            leads=row["is_lead"] == "true",
        )
        for row in province_rows()
    }


@cache
def clusters() -> dict[str, GeographicArea]:
    """Return the clusters by code."""
    return {
        row["cluster_code"]: GeographicArea(
            row["cluster_code"], row["cluster_th"], row["cluster_en"], region_code(row["region_en"])
        )
        for row in province_rows()
    }


@cache
def regions() -> dict[str, GeographicArea]:
    """Return the regions by code: NORTH, NORTHEAST, CENTRAL, EAST, SOUTH, SOUTHERN_BORDER."""
    codes = {region_code(row["region_en"]): row for row in province_rows()}
    return {code: GeographicArea(code, row["region_th"], row["region_en"], code) for code, row in codes.items()}


def areas_of_code(code: str) -> tuple[str, ...]:
    """Return the areas that a unit lies in, the largest first: `TH-50` → `("TH", "NORTH", "TH-50")`.

    A cluster lies in its region, an agency or local government (`TH-52-PAO`) in its province.

    Raises:
        UnknownUnit: No area has this code.
    """
    if code == NATION:
        return (NATION,)
    if code in regions():
        return (NATION, code)
    if code in clusters():
        return (NATION, clusters()[code].region, code)
    province = province_of(code)
    if province is None:
        raise UnknownUnit(f"Expected the code of a province, cluster or region, but got {code!r}.", unit=code)
    province_areas = (NATION, provinces()[province].region, province)
    return province_areas if code == province else (*province_areas, code)


def areas_of_place(code: str) -> tuple[str, ...]:
    """Return the areas whose holidays apply at a place, which is a unit or Bangkok.

    Raises:
        UnknownUnit: No place has this code.
    """
    return (NATION,) if code == CAPITAL else areas_of_code(code)


def areas_or_nation(code: str) -> tuple[str, ...]:
    """Return the areas that contain a unit, or only the nation for an unknown code.

    The fallback is meant for counting days, never for granting permissions.
    """
    try:
        return areas_of_code(code)
    except UnknownUnit:
        return (NATION,)


def province_of(code: str) -> str | None:
    """Return the province of a province, agency or local government, or None for a larger area."""
    parts = code.split("-", 2)
    province = "-".join(parts[:2])
    return province if province in provinces() else None


def provinces_overlapping(unit: str) -> list[str]:
    """Return the provinces that a unit lies in or is made of."""
    own_province = province_of(unit)
    return [
        code
        for code, province in provinces().items()
        if code == own_province or unit in (province.cluster, *areas_of_code(code))
    ]


def cluster_of(code: str) -> str | None:
    """Return the cluster of a province, or of an office in a province, according to the shipped table."""
    if code in clusters():
        return code
    province = province_of(code)
    return provinces()[province].cluster if province is not None else None


def containing_units(code: str) -> set[str]:
    """Return a unit and all units above it. Only the nation is above a code that names no province or cluster."""
    return {code, cluster_of(code) or code, *areas_or_nation(code)}


def lead_province_of(cluster: str) -> str:
    """Return the province whose governor heads a cluster.

    Raises:
        UnknownUnit: There is no such cluster.
    """
    for province in provinces().values():
        if province.cluster == cluster and province.leads:
            return province.code
    raise UnknownUnit(f"Expected the code of a cluster, but got {cluster!r}.", unit=cluster)


def home_of(unit: str) -> str | None:
    """Return the province in which a unit lies, or else its cluster."""
    return province_of(unit) or cluster_of(unit)
