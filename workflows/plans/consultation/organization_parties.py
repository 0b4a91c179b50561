"""Looks up the offices that a plan consults, which are those in its province or cluster."""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.positions.capacities import filter_filled_positions
from saanphaen.workflows.organization.roles import IN_PROVINCES, ROLES, UnitKind, group
from saanphaen.workflows.organization.units import cluster_members_at, get_unit, units_below
from saanphaen.workflows.plans.consultation.parties import Party
from saanphaen.workflows.plans.states import Sector

_ROLE_BY_UNIT_KIND: Final = {
    kind: next(role.code for role in ROLES.values() if role.level is kind) for kind in IN_PROVINCES
}


class KnownParties:
    """The parties of a province or cluster (workflows.plans.consultation.parties.Parties)."""

    def owing_data(self, session: Session, unit: str, at: dt.datetime) -> Sequence[Party]:  # noqa: ARG002
        """Return the agencies and local governments that owe the plan of a province their data."""
        return [_party(office) for office in units_below(session, [unit]) if office.owes_data]

    def of_consultation(self, session: Session, unit: str, at: dt.datetime) -> Sequence[Party]:
        """Return all who must be invited: State Administration Act 2534, s. 53/1 for a province, 53/2 for a cluster.

        An office whose position is vacant is invited only by official letter, so its unit and role are empty.
        """
        home = get_unit(session, unit)
        provinces = cluster_members_at(session, unit, at) if home.kind == UnitKind.CLUSTER else [unit]
        parties = [_party(office) for office in units_below(session, provinces) if office.sector]
        inboxes = {group(party.role, party.unit) for party in parties}
        filled_positions = filter_filled_positions(session, inboxes, at)
        return [
            party if group(party.role, party.unit) in filled_positions else Party("", "", party.name, party.sector)
            for party in parties
        ]


def _party(unit: Unit) -> Party:
    return Party(unit.code, _ROLE_BY_UNIT_KIND[UnitKind(unit.kind)], unit.name_th, Sector(unit.sector))
