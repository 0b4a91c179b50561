"""Makes the governor of a cluster's leading province the head of the cluster, for the same period."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Sequence
from typing import Final

from sqlalchemy import Select, or_, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.organization.models import ClusterMembership, PositionAppointment, covers
from saanphaen.workflows.organization.positions.endings import end_term
from saanphaen.workflows.organization.roles import group, split_group

CLUSTER_HEAD_ROLE: Final = "cluster_head"
_GOVERNOR: Final = "governor"
NEW_GOVERNOR_REASON: Final = "ผู้ว่าราชการจังหวัดคนใหม่เป็นหัวหน้ากลุ่มจังหวัด"
"""The reason that is recorded when the previous governor stops heading the cluster."""
_IS_NOT_CANCELLED: Final = or_(
    PositionAppointment.valid_to.is_(None), PositionAppointment.valid_to > PositionAppointment.valid_from
)


def appoint_cluster_heads(
    session: Session,
    new_appointments: Iterable[PositionAppointment],
    *,
    end_predecessor: Callable[[PositionAppointment, dt.datetime], None],
    actor: Actor,
    now: dt.datetime,
) -> None:
    """Make new governors of leading provinces the heads of their clusters.

    A head who is not a previous governor of the province stays in office.

    `end_predecessor` is called to end the previous governor's appointment as head at a given moment.
    """
    for governorship in [
        appointment for appointment in new_appointments if split_group(appointment.position)[0] == _GOVERNOR
    ]:
        province = split_group(governorship.position)[1]
        start = governorship.valid_from
        cluster = session.scalar(
            select(ClusterMembership.cluster).where(
                ClusterMembership.province == province, ClusterMembership.leads, covers(ClusterMembership, start)
            )
        )
        if cluster is None:
            continue
        position = group(CLUSTER_HEAD_ROLE, cluster)
        current_heads = _appointments_lasting_past(session, position, start)
        predecessors = [
            head
            for head in current_heads
            if head.valid_from < start and _was_previous_governor(session, head.person_id, governorship)
        ]
        if len(predecessors) < len(current_heads):
            continue
        for predecessor in predecessors:
            end_predecessor(predecessor, start)
        session.flush()
        session.add(
            PositionAppointment(
                person_id=governorship.person_id,
                position=position,
                valid_from=start,
                valid_to=governorship.valid_to,
                recorded_at=now,
                recorded_by=actor.id,
                end_reason="",
                title="",
                replaces=predecessors[0].id if predecessors else None,
            )
        )
        session.flush()


def end_with_headship(
    session: Session,
    appointment: PositionAppointment,
    end: dt.datetime,
    reason: str,
    actor: Actor,
    *,
    now: dt.datetime | None,
) -> None:
    """End an appointment like `end_term`. A governor stops heading the cluster at the same moment."""
    headship = headship_of(session, appointment)
    end_term(appointment, end, reason, actor, now=now)
    if headship is not None and (headship.valid_to is None or headship.valid_to > end):
        end_term(headship, end, reason, actor, now=now)
    session.flush()


def headship_ended_with(session: Session, appointment: PositionAppointment) -> PositionAppointment | None:
    """Return the appointment as head of a cluster that the end of a governorship ended too."""
    if split_group(appointment.position)[0] != _GOVERNOR or appointment.ended_by is None:
        return None
    headships = _headships(appointment).filter_by(
        valid_to=appointment.valid_to, ended_by=appointment.ended_by, ended_at=appointment.ended_at
    )
    return session.scalars(headships).first()


def headship_of(session: Session, appointment: PositionAppointment) -> PositionAppointment | None:
    """Return the appointment as head of a cluster that began with a governorship. Other appointments have none."""
    if split_group(appointment.position)[0] != _GOVERNOR:
        return None
    return session.scalars(_headships(appointment).where(_IS_NOT_CANCELLED)).first()


def _headships(governorship: PositionAppointment) -> Select[PositionAppointment]:
    return select(PositionAppointment).where(
        PositionAppointment.person_id == governorship.person_id,
        PositionAppointment.position.startswith(group(CLUSTER_HEAD_ROLE, "")),
        PositionAppointment.valid_from == governorship.valid_from,
    )


def _appointments_lasting_past(session: Session, position: str, start: dt.datetime) -> Sequence[PositionAppointment]:
    is_unexpired = or_(PositionAppointment.valid_to.is_(None), PositionAppointment.valid_to > start)
    return session.scalars(
        select(PositionAppointment).where(PositionAppointment.position == position, is_unexpired, _IS_NOT_CANCELLED)
    ).all()


def _was_previous_governor(session: Session, person: str, governorship: PositionAppointment) -> bool:
    """Return whether a person was governor of the same province before a new governorship began."""
    earlier_terms = select(PositionAppointment.id).where(
        PositionAppointment.person_id == person,
        PositionAppointment.position == governorship.position,
        PositionAppointment.valid_to <= governorship.valid_from,
    )
    return session.scalar(earlier_terms.limit(1)) is not None
