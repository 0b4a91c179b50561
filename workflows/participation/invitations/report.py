"""Counts by sector who was invited, replied, came and commented."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.participation.invitations.queries import list_invitees, list_walk_ins, name_key, presences
from saanphaen.workflows.participation.opinions.rounds import Round
from saanphaen.workflows.participation.stakeholders.coverage import previous_consultation
from saanphaen.workflows.plans.models import IS_COUNTED, Attendance, Opinion
from saanphaen.workflows.plans.states import Presence, Sector


class SectorCounts(NamedTuple):
    """The counts of one sector. All but `walk_ins` (attendees without an invitation) count invitees."""

    invited: int = 0
    replied: int = 0
    came: int = 0
    commented: int = 0
    walk_ins: int = 0
    came_last_year: int | None = None  # None without earlier minutes


def count_by_sector(session: Session, round_: Round) -> dict[str, SectorCounts]:
    """Return the figures of each sector that has any. Walk-ins without a sector are under the empty key."""
    counts: defaultdict[str, Counter[str]] = defaultdict(Counter)
    speakers = select(Opinion.speaker).where(Opinion.consultation_id == round_.id, IS_COUNTED).distinct()
    came = presences(session, round_)
    commented = set(map(name_key, session.scalars(speakers)))
    for invitation, participation, _link, _contact in list_invitees(session, round_.id):
        counts[invitation.sector].update(
            invited=1,
            replied=int(participation.reply is not None),
            came=int(invitation.id in came),
            commented=int(name_key(invitation.name) in commented),
        )
    walk_in_sectors = [walk_in.sector for walk_in in list_walk_ins(session, round_.id)]
    for sector in (
        _attendee_sectors(session, round_.id, invited=False) if round_.consultation.held_on else walk_in_sectors
    ):
        counts[sector]["walk_ins"] += 1
    if previous := previous_consultation(session, round_.consultation):
        earlier = Counter(_attendee_sectors(session, previous.id, invited=True))
        for sector in {*counts, *earlier}:
            counts[sector]["came_last_year"] = earlier[sector]
    return {sector: SectorCounts(**counts[sector]) for sector in (*Sector, "") if sector in counts}


def sum_sector_counts(sectors: Iterable[SectorCounts]) -> SectorCounts:
    """Add up the figures of sectors."""
    return SectorCounts._make(
        None if None in column else sum(column) for column in zip(*sectors or [SectorCounts()], strict=True)
    )


def _attendee_sectors(session: Session, round_id: int, *, invited: bool) -> Iterable[str]:
    """Return the sector of each invited, or each uninvited, attendee in the recorded minutes."""
    invitation_condition = Attendance.invitation_id.is_not(None) if invited else Attendance.invitation_id.is_(None)
    present = (Attendance.consultation_id == round_id, Attendance.presence != Presence.ABSENT, invitation_condition)
    return session.scalars(select(Attendance.sector).where(*present)).all()
