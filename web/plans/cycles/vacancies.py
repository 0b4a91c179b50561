"""Before a cycle is opened: where nobody could do the work that it brings, cluster by cluster."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Final

from flask_babel import gettext as _

from web.core.composition import Reading, directory
from web.core.permissions.installation_scope import own_unit
from web.core.text.areas import area_name
from web.plans.cycles.unit_picker import Country
from workflows.organization.directory.vacancies import count_vacancies, vacancies
from workflows.organization.geography import NATION
from workflows.organization.units import owing_data

NAMED: Final = 6
"""Positions of one cluster that are named; the page behind the link has all."""


@dataclass(frozen=True, slots=True)
class Gap:
    """The vacant positions of a cluster, or of the bodies above all clusters."""

    area: str
    name: str
    count: int
    titles: Sequence[str]

    @property
    def more(self) -> int:
        """How many are not named."""
        return self.count - len(self.titles)


def vacant_by_cluster(read: Reading, country: Country, chosen: Collection[str]) -> list[Gap]:
    """Return where nobody holds or acts in a position that the plans of these units need."""
    above = [NATION, *(region.code for region in country.regions if region.codes & set(chosen))]
    clusters = [cluster for region in country.regions for cluster in region.clusters if cluster.codes & set(chosen)]
    places = [(NATION, str(_("National and regional bodies")), above)]
    places += [(one.code, one.name, sorted(one.codes & set(chosen))) for one in clusters]
    if own := own_unit():
        places = [(own, area_name(own), sorted(chosen))]
    counts = count_vacancies(read.session, [*above, *chosen], read.now)
    gaps = []
    for area, name, units in places:
        count = sum(counts.get(unit, 0) for unit in units)
        if count:
            found = [one.position for one in vacancies(read.session, units, read.now, limit=NAMED)]
            titles = directory().group_titles(read.session, found)
            gaps.append(Gap(area, name, count, [titles[position] for position in found]))
    return gaps


def without_offices(read: Reading, country: Country, chosen: Collection[str]) -> list[tuple[str, str]]:
    """Return the provinces whose plan would ask nobody for data, with their names."""
    names = {
        province.code: province.name
        for region in country.regions
        for cluster in region.clusters
        for province in cluster.provinces
        if province.code in chosen
    }
    known = owing_data(read.session, names)
    return [(code, name) for code, name in names.items() if code not in known]
