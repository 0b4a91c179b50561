"""Decides which people a province or cluster looks after itself, and who there may act as the second person.

A province includes its agencies and other offices. Everything is read from the register at the time of asking, so a
waiting request passes to the administrators as soon as its subject or its possible approvers change.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Collection, Mapping
from dataclasses import dataclass

from sqlalchemy import or_, select
from sqlalchemy.orm import Session

from saanphaen.engine import SYSTEM
from saanphaen.workflows.core.places.geography import province_of
from saanphaen.workflows.organization.authority import HEADS
from saanphaen.workflows.organization.models import ActingOrder, PositionAppointment, RegisterCorrection
from saanphaen.workflows.organization.positions.capacities import holders_of_any, split_capacity
from saanphaen.workflows.organization.positions.corrections import FOR_AUDITORS
from saanphaen.workflows.organization.positions.term_history import TermChangeKind
from saanphaen.workflows.organization.roles import PROTECTED_ROLES, ROLES, UnitKind, group, split_group
from saanphaen.workflows.organization.safeguards.account_status import (
    ADMISSIONS,
    RECENT_ACCESS_PERIOD,
    units_manage_staff,
)
from saanphaen.workflows.organization.safeguards.last_administrator import can_sign_in


@dataclass(frozen=True, slots=True)
class StaffConcern:
    """The people whom a change concerns, the position that it fills, and those in which it ends a term."""

    people: Collection[str]
    begins: str = ""
    ends: Collection[str] = ()


def managing_unit(position: str) -> str:
    """Return the province to which a position belongs, or else the position's own unit."""
    unit = split_group(position)[1]
    return province_of(unit) or unit


def headed_unit(capacity: str) -> str:
    """Return the province or cluster that somebody heads in a capacity, or an empty string."""
    role, unit = split_group(split_capacity(capacity)[0])
    return unit if role in HEADS else ""


def is_office_position(position: str) -> bool:
    """Return whether a position has a shipped role at a province or cluster itself."""
    role = ROLES.get(split_group(position)[0])
    return role is not None and role.level in {UnitKind.PROVINCE, UnitKind.CLUSTER}


def office_holders(session: Session, unit: str, now: dt.datetime) -> set[str]:
    """Return the people who hold such a position at a unit. Acting in one is not enough."""
    if not unit:
        return set()
    positions = [position for role in ROLES if is_office_position(position := group(role, unit))]
    return {holder.person for holder in holders_of_any(session, positions, now) if holder.order is None}


def left_to_administrators(session: Session, unit: str, people: Collection[str], now: dt.datetime) -> set[str]:
    """Return the given people who hold or act in a protected position, or in any position of another unit.

    Future terms count, and so do those that ended recently. Otherwise a head could end a term, change the account and
    restore the term.

    The protected positions are those of heads, deputy governors and committee secretaries.
    """
    since = now - RECENT_ACCESS_PERIOD
    found: set[str] = set()
    for table in (PositionAppointment, ActingOrder):
        is_recent = or_(table.valid_to.is_(None), table.valid_to > since, table.ended_at > since)
        terms = session.execute(select(table.person_id, table.position).where(table.person_id.in_(people), is_recent))
        found.update(person for person, position in terms if not _is_ordinary(position, unit))
    return found


def second_people(session: Session, requester: str, capacity: str, concern: StaffConcern, now: dt.datetime) -> set[str]:
    """Return who in a head's own unit may approve their request. If nobody may, an administrator decides.

    A second person is one of the `office_holders` whom the request does not concern. The requester has neither
    appointed nor invited them, directly or through other people. Nor may one person have been able to set up both
    accounts. If the requester only acts for the head, the colleagues who appointed them count as requesters too.
    """
    unit = headed_unit(capacity)
    if not unit or not units_manage_staff(session):
        return set()
    if not all(_is_ordinary(position, unit) for position in (concern.begins, *concern.ends) if position):
        return set()
    # An appointment at the unit itself would add a second person, so only administrators approve one that waits.
    if concern.begins and split_group(concern.begins)[1] == unit:
        return set()
    if left_to_administrators(session, unit, concern.people, now):
        return set()
    holders = office_holders(session, unit, now)
    candidates = can_sign_in(session, holders - {requester, *concern.people})
    origins = _Origins(session, {requester, *candidates})
    is_acting = split_capacity(capacity)[1] is not None
    principals = {requester, *(origins.sponsors(requester) & holders if is_acting else ())}
    behind_request = origins.possible_users(requester)
    return {
        person
        for person in candidates
        if principals.isdisjoint(origins.sponsors(person)) and behind_request.isdisjoint(origins.possible_users(person))
    }


def may_have_set_up(session: Session, person: str, owners: Collection[str]) -> bool:
    """Return whether a person could have set up the account of one of these other people with no administrator."""
    others = set(owners) - {person, ""}
    if not others or not units_manage_staff(session):
        return False
    origins = _Origins(session, {person, *others})
    behind_person = origins.possible_users(person)
    return any(not behind_person.isdisjoint(origins.possible_users(owner)) for owner in others)


def _is_ordinary(position: str, unit: str) -> bool:
    return managing_unit(position) == unit and split_group(position)[0] not in PROTECTED_ROLES


class _Origins:
    """Records who gave some people their positions and their accounts, who gave those people theirs, and so on."""

    def __init__(self, session: Session, people: Collection[str]) -> None:
        self._sponsors: dict[str, set[str]] = defaultdict(set)
        self._invited_by_unit: set[str] = set()
        loaded = {SYSTEM.id}
        pending = set(people)
        while pending := pending - loaded:
            loaded |= pending
            self._load(session, pending)
            pending = {sponsor for person in pending for sponsor in self._sponsors[person]}

    def sponsors(self, person: str) -> set[str]:
        """Return a person with everybody who appointed or invited them, directly or through others."""
        return _reachable(person, self._sponsors)

    def possible_users(self, person: str) -> set[str]:
        """Return a person with everybody who may have chosen the address of an invitation that no administrator saw."""
        return _reachable(person, {invited: self._sponsors[invited] for invited in self._invited_by_unit})

    def _load(self, session: Session, people: Collection[str]) -> None:
        appointed = select(PositionAppointment.person_id, PositionAppointment.recorded_by)
        # Extending or restoring a term gives a position just as an appointment does.
        prolongs = or_(
            RegisterCorrection.what.in_(("valid_from", "valid_to", "left_at")),
            *(
                RegisterCorrection.what.startswith(f"{FOR_AUDITORS}{kind}:", autoescape=True)
                for kind in (TermChangeKind.DAYS, TermChangeKind.TAKEN_BACK)
            ),
        )
        prolonged = select(RegisterCorrection.person_id, RegisterCorrection.recorded_by).where(prolongs)
        pairs: list[tuple[str | None, str]] = [
            *session.execute(appointed.where(PositionAppointment.person_id.in_(people))),
            *session.execute(prolonged.where(RegisterCorrection.person_id.in_(people))),
        ]
        if (query := ADMISSIONS.query_for(session)) is not None:
            for owner, actor, is_unit_invitation in session.execute(query.where(query.selected_columns[0].in_(people))):
                pairs.append((owner, actor))
                if is_unit_invitation:
                    self._invited_by_unit.add(owner)
        for person, sponsor in pairs:
            if person and sponsor != SYSTEM.id:
                self._sponsors[person].add(sponsor)


def _reachable(start: str, edges: Mapping[str, set[str]]) -> set[str]:
    found = {start}
    while more := {target for person in found for target in edges.get(person, ())} - found:
        found |= more
    return found
