"""A unit's staff and those above it read its meetings. Its committee secretary and its planners keep them."""

from __future__ import annotations

from sqlalchemy.orm import Session

from engine import UnitOfWork
from workflows.organization.geography import clusters
from workflows.organization.positions.capacities import holders_of
from workflows.organization.roles import group, split_group
from workflows.organization.safeguards.last_administrator import can_sign_in
from workflows.organization.structure.installation_scope import planner_of
from workflows.participation.committees.errors import MeetingNotFound, WrongStage
from workflows.participation.committees.models import Committee, Item, Meeting, Pack, Stage
from workflows.participation.stakeholders.permissions import ParticipationAccess, access_of


def secretary_of(unit: str) -> str:
    """Return the position that records a committee's resolutions."""
    return group("cluster_committee" if unit in clusters() else "province_committee", unit)


def head_of(unit: str) -> str:
    """Return the position that chairs a committee."""
    return group("cluster_head" if unit in clusters() else "governor", unit)


def signer_of(read: UnitOfWork, unit: str) -> str:
    """Return who signs the minutes: the first of the chair, the secretary and the planners who has an account."""
    session = read.session
    chair = [] if session.get_one(Committee, unit).rules.secretary_signs else [head_of(unit)]
    positions = (*chair, secretary_of(unit), planner_of(unit))
    for position in positions:
        if can_sign_in(session, [one.actor.id for one in holders_of(session, position, read.now)]):
            return position
    return positions[0]


def readable_pack(session: Session, meeting: Meeting, access: ParticipationAccess) -> Pack | None:
    """Return a meeting's pack to the unit's own staff. It holds drafts that those above the unit may not read."""
    is_own = any(split_group(one)[1] == meeting.unit for one in access.groups)
    return session.get(Pack, meeting.id) if is_own else None


def readable_meeting(session: Session, meeting_id: int, access: ParticipationAccess) -> Meeting:
    """Return a meeting, or raise `MeetingNotFound`."""
    if not 0 < meeting_id < 2**63 or (meeting := session.get(Meeting, meeting_id)) is None:
        raise MeetingNotFound
    access.require_read(meeting.unit)
    return meeting


def item_of(meeting: Meeting, item_id: int) -> Item:
    """Return an item of a meeting, or raise `MeetingNotFound`."""
    if (item := next((one for one in meeting.items if one.id == item_id), None)) is None:
        raise MeetingNotFound
    return item


def lock(session: Session, meeting: Meeting) -> None:
    """Wait for the committee's other commands, and read the meeting again."""
    session.flush()
    session.get_one(Committee, meeting.unit, with_for_update=True)
    session.expire(meeting)


def writable_meeting(uow: UnitOfWork, meeting_id: int, *stages: Stage) -> Meeting:
    """Lock and return a meeting that the actor keeps and that is at one of these stages."""
    access = access_of(uow)
    meeting = readable_meeting(uow.session, meeting_id, access)
    access.require_write(meeting.unit)
    uow.instances.hold(meeting.instance_id)  # first, as when a task is completed on its own page
    lock(uow.session, meeting)
    if meeting.stage not in stages:
        raise WrongStage
    return meeting
