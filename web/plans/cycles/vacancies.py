"""Finds, by cluster, the vacant positions that would hold up a cycle that is about to be opened."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _

from saanphaen.web.core.composition import Reading, directory
from saanphaen.web.core.permissions.installation_scope import own_unit
from saanphaen.web.core.text.areas import area_name
from saanphaen.web.plans.cycles.unit_picker import Country
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.organization.directory.vacancies import count_vacancies, vacancies
from saanphaen.workflows.organization.units import count_offices_owing_data

MAX_NAMED_POSITIONS: Final = 6
"""The number of positions listed for each cluster. The linked page shows all of them."""


@dataclass(frozen=True, slots=True)
class AreaVacancies:
    """The vacant positions of a cluster, or of the bodies above all clusters."""

    area: str
    name: str
    count: int
    titles: Sequence[str]

    @property
    def unlisted_count(self) -> int:
        """The number of vacant positions that are not listed."""
        return self.count - len(self.titles)


def vacant_by_cluster(read: Reading, country: Country, chosen: Collection[str]) -> list[AreaVacancies]:
    """Return by area the positions that these units' plans need and that have no holder or substitute."""
    higher_units = [NATION, *(region.code for region in country.regions if region.codes & set(chosen))]
    clusters = [cluster for region in country.regions for cluster in region.clusters if cluster.codes & set(chosen)]
    areas = [(NATION, str(_("National and regional bodies")), higher_units)]
    areas += [(cluster.code, cluster.name, sorted(cluster.codes & set(chosen))) for cluster in clusters]
    if served_unit := own_unit():
        areas = [(served_unit, area_name(served_unit), sorted(chosen))]
    counts = count_vacancies(read.session, [*higher_units, *chosen], read.now)
    gaps = []
    for area, name, units in areas:
        count = sum(counts.get(unit, 0) for unit in units)
        if count:
            positions = [
                vacancy.position for vacancy in vacancies(read.session, units, read.now, limit=MAX_NAMED_POSITIONS)
            ]
            titles = directory().group_titles(read.session, positions)
            gaps.append(AreaVacancies(area, name, count, [titles[position] for position in positions]))
    return gaps


def provinces_without_data_offices(read: Reading, country: Country, chosen: Collection[str]) -> list[tuple[str, str]]:
    """Return the provinces whose plan would ask nobody for data, with their names."""
    names = {
        province.code: province.name
        for region in country.regions
        for cluster in region.clusters
        for province in cluster.provinces
        if province.code in chosen
    }
    with_offices = count_offices_owing_data(read.session, names)
    return [(code, name) for code, name in names.items() if code not in with_offices]
