"""Decides who may read and edit committee meetings.

The staff of a unit and of the units above it can read its meetings. The unit's committee secretary and planners can
edit them.
"""

from __future__ import annotations

from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.core.database.ids import is_valid_id
from saanphaen.workflows.core.places.geography import clusters
from saanphaen.workflows.organization.roles import group, split_group
from saanphaen.workflows.participation.committees.errors import MeetingNotFound, WrongStage
from saanphaen.workflows.participation.committees.models import AgendaItem, Committee, Meeting, MeetingStage, Pack
from saanphaen.workflows.participation.stakeholders.permissions import ParticipationAccess, access_of


def secretary_position(unit: str) -> str:
    """Return the position that records a committee's resolutions."""
    return group("cluster_committee" if unit in clusters() else "province_committee", unit)


def readable_pack(session: Session, meeting: Meeting, access: ParticipationAccess) -> Pack | None:
    """Return a meeting's pack (the PDF of its documents), but only to the unit's own staff.

    The pack contains drafts that the staff of higher units may not read.
    """
    is_unit_staff = any(split_group(position)[1] == meeting.unit for position in access.groups)
    return session.get(Pack, meeting.id) if is_unit_staff else None


def readable_meeting(session: Session, meeting_id: int, access: ParticipationAccess) -> Meeting:
    """Return a meeting, or raise `MeetingNotFound`."""
    if not is_valid_id(meeting_id) or (meeting := session.get(Meeting, meeting_id)) is None:
        raise MeetingNotFound
    access.require_read(meeting.unit)
    return meeting


def readable_item(session: Session, item_id: int, access: ParticipationAccess) -> tuple[Meeting, AgendaItem]:
    """Return an agenda item with its meeting, or raise `MeetingNotFound`."""
    if not is_valid_id(item_id) or (item := session.get(AgendaItem, item_id)) is None:
        raise MeetingNotFound
    return readable_meeting(session, item.meeting_id, access), item


def get_agenda_item(meeting: Meeting, item_id: int) -> AgendaItem:
    """Return an item of a meeting, or raise `MeetingNotFound`."""
    if (item := next((item for item in meeting.items if item.id == item_id), None)) is None:
        raise MeetingNotFound
    return item


def lock_meeting(session: Session, meeting: Meeting) -> None:
    """Lock the meeting's committee against concurrent commands, and reload the meeting."""
    session.flush()
    session.get_one(Committee, meeting.unit, with_for_update=True)
    session.expire(meeting)


def writable_meeting(uow: UnitOfWork, meeting_id: int, *stages: MeetingStage) -> Meeting:
    """Lock and return a meeting that the actor may edit and that is at one of these stages."""
    access = access_of(uow)
    meeting = readable_meeting(uow.session, meeting_id, access)
    access.require_write(meeting.unit)
    # Lock the instance first, in the same order as completing a task on its own page does.
    uow.instances.hold(meeting.instance_id)
    lock_meeting(uow.session, meeting)
    if meeting.stage not in stages:
        raise WrongStage
    return meeting
