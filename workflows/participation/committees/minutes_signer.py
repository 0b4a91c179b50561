"""Finds who chaired a meeting, and who should therefore sign its minutes."""

from __future__ import annotations

import datetime as dt

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.calendar import BANGKOK
from saanphaen.workflows.core.names.name_keys import name_key
from saanphaen.workflows.core.places.geography import provinces
from saanphaen.workflows.organization.positions.capacities import Holder, holders_of
from saanphaen.workflows.organization.roles import chair_position, group
from saanphaen.workflows.organization.safeguards.last_administrator import can_sign_in
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.participation.committees.models import Committee, Meeting, Member
from saanphaen.workflows.participation.committees.permissions import secretary_position


def chair_of(meeting: Meeting) -> Member | None:
    """Return the member who chaired, or None until the attendance is recorded."""
    return next((member for member in meeting.members if member.seat == meeting.chair), None)


def minutes_signer_position(read: UnitOfWork, meeting: Meeting) -> str:
    """Return the position that signs the minutes.

    It is the first of the chair, the secretary and the planners that has a holder who can sign in.
    """
    session = read.session
    chair = None if session.get_one(Committee, meeting.unit).rules.secretary_signs else _signing_chair(read, meeting)
    positions = [*filter(None, [chair]), secretary_position(meeting.unit), planner_of(meeting.unit)]
    for position in positions:
        if can_sign_in(session, [holder.actor.id for holder in holders_of(session, position, read.now)]):
            return position
    return positions[0]


def _signing_chair(read: UnitOfWork, meeting: Meeting) -> str | None:
    """Return the position of a deputy governor who chaired, or else of the unit's head.

    The result is None if the head has been replaced since the meeting.
    """
    head = chair_position(meeting.unit)
    if (chair := chair_of(meeting)) is None:
        return head
    deputy = group("deputy_governor", meeting.unit)
    if meeting.unit in provinces() and _includes(holders_of(read.session, deputy, read.now), chair):
        return deputy
    present = holders_of(read.session, head, read.now)
    opened_at = min(read.now, dt.datetime.combine(meeting.day, meeting.starts, BANGKOK))
    earlier = {holder.person for holder in holders_of(read.session, head, opened_at) if holder.order is None}
    is_replaced = bool(earlier) and earlier.isdisjoint(holder.person for holder in present)
    return None if is_replaced and not _includes(present, chair) else head


def _includes(holders: list[Holder], member: Member) -> bool:
    return name_key(member.representative or member.holder) in {name_key(holder.name) for holder in holders}
