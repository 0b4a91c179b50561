"""Who may read and change a data catalogue.

Each province and cluster (a group of provinces) has a catalogue of measures (statistics), identified by its area code.
A person's `groups` are their positions, each a role at an organisational unit.
"""

from __future__ import annotations

import datetime as dt

from sqlalchemy.orm import Session

from saanphaen.engine import Actor, NotAuthorized
from saanphaen.workflows.core.database.ids import is_valid_id
from saanphaen.workflows.core.places.geography import cluster_of, clusters, province_of, provinces
from saanphaen.workflows.data.errors import MeasureNotFound
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.organization.authority import administers, is_auditor
from saanphaen.workflows.organization.permissions import Access
from saanphaen.workflows.organization.roles import split_group


class DataAccess(Access):
    """The planning office manages a catalogue, and the office that owns a measure also edits it."""

    __slots__ = ()

    @property
    def catalogues(self) -> list[str]:
        """The person's own provinces and clusters, followed by the clusters of those provinces."""
        units = {split_group(group)[1] for group in self.groups} | {
            province_of(office) or "" for office in self.offices
        }
        home_catalogues = sorted(filter(is_catalogue, units))
        return list(dict.fromkeys([*home_catalogues, *filter(None, map(cluster_of, home_catalogues))]))

    @property
    def reads_all(self) -> bool:
        """Whether the person reads every catalogue, as administrators and auditors do."""
        return self.system or administers(self.groups) or is_auditor(self.groups)

    def may_read(self, catalogue: str) -> bool:
        """Return whether the person may see a catalogue, including data that is not published as open data."""
        return is_catalogue(catalogue) and (self.reads_all or catalogue in self.catalogues)

    def may_manage(self, catalogue: str) -> bool:
        """Return whether the person may add measures, assign owners and change any measure of a catalogue."""
        return is_catalogue(catalogue) and self.plans_for(catalogue)

    def may_edit(self, measure: Measure) -> bool:
        """Return whether the person may change the values and description of a measure."""
        return self.may_manage(measure.catalogue) or measure.owner in self.offices

    def require_manage(self, catalogue: str) -> None:
        """Raise `NotAuthorized` unless the person manages the catalogue."""
        if not self.may_manage(catalogue):
            message = f"Only the planning office of {catalogue} may do this."
            raise NotAuthorized(message, act="manage_data", unit=catalogue)

    def require_edit(self, measure: Measure) -> None:
        """Raise `NotAuthorized` unless the person may change the measure."""
        if not self.may_edit(measure):
            message = "Only the measure's owner and the planning office may change it."
            raise NotAuthorized(message, act="edit_data", unit=measure.catalogue)


def is_catalogue(unit: str) -> bool:
    """Return whether a unit has a catalogue, which provinces and clusters do."""
    return unit in provinces() or unit in clusters()


def access_of(session: Session, actor: Actor, now: dt.datetime) -> DataAccess:
    """Return what a person may do in the position in which they are currently working."""
    return DataAccess.of(session, actor, now)


def readable_measure(session: Session, measure_id: int, access: DataAccess) -> Measure:
    """Return a measure, or raise `MeasureNotFound` if it does not exist or the person may not read it."""
    measure = session.get(Measure, measure_id) if is_valid_id(measure_id) else None
    if measure is None or not access.may_read(measure.catalogue):
        raise MeasureNotFound(measure_id=measure_id)
    return measure
