"""The picker for a cycle's units, singly or by cluster, region or nation. It works without JavaScript."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable
from dataclasses import dataclass, replace
from typing import Final

from flask_babel import gettext as _
from sqlalchemy.orm import Session

from saanphaen.web.core.http.preferences import select_locale
from saanphaen.web.core.task_forms import FormError
from saanphaen.workflows.organization.structure.installation_scope import served_units
from saanphaen.workflows.organization.structure.region_tree import GroupedUnit, grouping_at
from saanphaen.workflows.plans.access.visibility import NATION

UNITS_ID: Final = "units"


@dataclass(frozen=True, slots=True)
class UnitOption:
    """A unit that can be chosen."""

    code: str
    name: str


@dataclass(frozen=True, slots=True)
class ClusterChoice:
    """A cluster in the picker, with its own plan and its provinces."""

    code: str
    name: str
    provinces: tuple[UnitOption, ...]
    has_plan: bool = True  # its own plan can be chosen

    @property
    def codes(self) -> frozenset[str]:
        """The codes of the cluster's selectable units."""
        return frozenset([self.code] if self.has_plan else []) | {province.code for province in self.provinces}

    def without(self, excluded: Collection[str]) -> ClusterChoice:
        """Return the cluster without the excluded units."""
        remaining = tuple(province for province in self.provinces if province.code not in excluded)
        return replace(self, provinces=remaining, has_plan=self.has_plan and self.code not in excluded)


@dataclass(frozen=True, slots=True)
class RegionChoice:
    """A region with its clusters."""

    code: str
    name: str
    clusters: tuple[ClusterChoice, ...]

    @property
    def codes(self) -> frozenset[str]:
        """The codes of the region's selectable units."""
        return frozenset().union(*(cluster.codes for cluster in self.clusters))


@dataclass(frozen=True, slots=True)
class Country:
    """All selectable units, grouped by region and cluster."""

    regions: tuple[RegionChoice, ...]

    @property
    def codes(self) -> frozenset[str]:
        """The codes of all selectable units."""
        return frozenset().union(*(region.codes for region in self.regions))

    def chosen(self, units: Iterable[str], areas: Collection[str]) -> list[str]:
        """Return the chosen units, with clusters before their provinces. Unknown codes are ignored."""
        selected = set(units)
        if NATION in areas:
            selected |= self.codes
        for region in self.regions:
            if region.code in areas:
                selected |= region.codes
            for cluster in region.clusters:
                if cluster.code in areas:
                    selected |= cluster.codes
        return [code for code in self._in_order() if code in selected]

    def without(self, excluded: Collection[str]) -> Country:
        """Return the choices without the excluded units, dropping clusters and regions that become empty."""
        regions = []
        for region in self.regions:
            clusters = (cluster.without(excluded) for cluster in region.clusters)
            regions.append(replace(region, clusters=tuple(cluster for cluster in clusters if cluster.codes)))
        return Country(tuple(region for region in regions if region.clusters))

    def _in_order(self) -> Iterable[str]:
        for region in self.regions:
            for cluster in region.clusters:
                if cluster.has_plan:
                    yield cluster.code
                yield from (province.code for province in cluster.provinces)


def no_units_error() -> FormError:
    """Return the form error for an empty selection of units."""
    return FormError(UNITS_ID, _("Choose at least one province or cluster."))


def read_country(session: Session, at: dt.datetime) -> Country:
    """Return the served part of the country as it is grouped at a moment."""
    country = Country(
        tuple(
            RegionChoice(
                region.unit.code,
                _name(region.unit),
                tuple(
                    ClusterChoice(
                        cluster.unit.code,
                        _name(cluster.unit),
                        tuple(UnitOption(province.code, _name(province)) for province in cluster.provinces),
                    )
                    for cluster in region.clusters
                ),
            )
            for region in grouping_at(session, at)
        )
    )
    served = served_units(session, at)
    return country if served is None else country.without(country.codes - served)


def _name(unit: GroupedUnit) -> str:
    return unit.name_th.removeprefix("จังหวัด") if select_locale() == "th" else unit.name_en
