"""Finds who is missing from a consultation's invitees.

The list is compared with the legal requirements (section 53/1 of the State Administration Act), the unit's quotas
(minimum numbers of invitees) and the previous plan's consultation. An organisation's kind is the group that it
represents, such as farmers.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final, NamedTuple

from sqlalchemy import bindparam, select
from sqlalchemy.orm import Session

from saanphaen.workflows.core.database.read_cache import once_per_reading
from saanphaen.workflows.organization.models import RegisterCorrection
from saanphaen.workflows.organization.structure.office_names import office_name_key, read_office
from saanphaen.workflows.participation.stakeholders.classification import (
    KINDS,
    PUBLIC_SECTORS,
    district_in,
    district_names,
    kind_in,
)
from saanphaen.workflows.participation.stakeholders.queries import Stakeholder, list_stakeholders, provinces_of
from saanphaen.workflows.participation.stakeholders.quotas import quotas_of
from saanphaen.workflows.plans.models import Consultation, Cycle, Document
from saanphaen.workflows.plans.records import INVITATIONS, ROUNDS, UNIT_PLANS
from saanphaen.workflows.plans.states import Sector, uninvited

_RENAMED: Final = select(RegisterCorrection.unit, RegisterCorrection.before).where(
    RegisterCorrection.what == "name_th", RegisterCorrection.unit.in_(bindparam("units"))
)


class InviteeCount(NamedTuple):
    """The numbers of invitees and registered organisations of one sector or kind."""

    key: str
    invited: int
    registered: int
    minimum: int
    # the number invited to the previous consultation
    previous: int


@dataclass(frozen=True, slots=True)
class Coverage:
    """The gaps in a list of invitees. None of them blocks a consultation."""

    counts: Sequence[InviteeCount]
    empty_sectors: Sequence[str]
    required: Sequence[str]  # the public bodies in the register that are not invited
    districts: Sequence[str]  # the districts from which nobody is invited
    previous_year: int | None
    dropped: Sequence[str]  # invited last time, but not now

    @property
    def below_quota(self) -> list[InviteeCount]:
        """The sectors and kinds with too few invitees, except for sectors that have none."""
        return [count for count in self.counts if count.invited < count.minimum and count.key not in self.empty_sectors]


class InviteeMatcher:
    """A matcher from the names on an invitation list to register entries, including variant and former names."""

    def __init__(self, session: Session, unit: str, at: dt.datetime) -> None:
        self.unit = unit
        self.provinces = provinces_of(session, unit, at)
        self._keys: dict[str, str] = {}
        self.entries = list_stakeholders(session, unit, at)
        codes = {entry.code: entry for entry in self.entries}
        renamed = session.execute(_RENAMED, {"units": list(codes)})
        self._by_key = {self._key(correction.before): codes[correction.unit or ""] for correction in renamed}
        self._by_key |= {self._key(entry.name): entry for entry in self.entries}

    def find(self, name: str) -> Stakeholder | None:
        """Return the entry with a name."""
        return self._by_key.get(self._key(name))

    def identity(self, name: str) -> str:
        """Return a key that all names of an invitee share, whether or not it is registered."""
        return entry.code if (entry := self.find(name)) else self._key(name)

    def tally(self, invited: Mapping[str, str]) -> Counter[str]:
        """Count the invitees by sector, kind and district. `invited` maps each name to its sector."""
        counts: Counter[str] = Counter()
        for name in {self.identity(name): name for name in invited}.values():
            sector = invited[name]
            if entry := self.find(name):
                counts.update((sector, entry.kind, entry.district))
            else:
                counts.update((sector, "" if sector in PUBLIC_SECTORS else kind_in(name)))
                counts.update(district_in(name, province) for province in self.provinces)
        return counts

    def _key(self, name: str) -> str:
        if name not in self._keys:
            self._keys[name] = (
                f"{office_name_key(name, self.provinces[0])}/{read_office(name, self.provinces[0]).district}"
            )
        return self._keys[name]


def previous_consultation(session: Session, consultation: Consultation) -> Consultation | None:
    """Return the unit's latest held round with invitees on a plan of an earlier fiscal year."""
    document = session.get_one(Document, consultation.document_id)
    year = _year_of(session, consultation)
    earlier = {
        plan.id: cycle.fiscal_year for plan, cycle in UNIT_PLANS.of(session, document.unit) if cycle.fiscal_year < year
    }
    records = (record for records in ROUNDS.of_each(session, earlier).values() for record in records)
    held_rounds = (record.consultation for record in records if record.consultation.held_on and record.invited_at)
    return max(held_rounds, key=lambda round_: (earlier[round_.document_id], round_.id), default=None)


def coverage_of(
    session: Session, matcher: InviteeMatcher, invited: Mapping[str, str], previous: Consultation | None
) -> Coverage:
    """Return the gaps in a list of invitees, which maps names to sectors.

    Only a province must invite every public body.
    """
    earlier = (
        {invitation.name: invitation.sector for invitation in INVITATIONS.of(session, previous.id)} if previous else {}
    )
    current_counts = matcher.tally(invited)
    previous_counts = matcher.tally(earlier)
    registered = matcher.tally({entry.name: entry.sector for entry in matcher.entries})
    quotas = quotas_of(session, matcher.unit)
    present = set(map(matcher.identity, invited))
    counts = (
        InviteeCount(
            key,
            invited=current_counts[key],
            registered=registered[key],
            minimum=quotas.get(key, 0),
            previous=previous_counts[key],
        )
        for key in (*Sector, *KINDS)
    )
    public = (
        entry.name for entry in matcher.entries if entry.sector in PUBLIC_SECTORS and entry.province == matcher.unit
    )
    return Coverage(
        counts=[count for count in counts if any(count[1:]) or count.key in PUBLIC_SECTORS],
        empty_sectors=uninvited(set(invited.values())),
        required=[name for name in public if matcher.identity(name) not in present],
        districts=[name for code, name in district_names(matcher.unit).items() if not current_counts[code]],
        previous_year=_year_of(session, previous) if previous else None,
        dropped=[name for name in earlier if matcher.identity(name) not in present],
    )


@once_per_reading
def _year_of(session: Session, consultation: Consultation) -> int:
    return session.get_one(Cycle, session.get_one(Document, consultation.document_id).cycle_id).fiscal_year
