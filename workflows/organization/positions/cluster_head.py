"""Makes the governor of a cluster's leading province the head of the cluster, and finds a governor's headships.

A headship is an appointment as head of a cluster. It depends on a governorship if the same person holds both at some
time, and the province belongs to the cluster. `end_term` and `moving_headships` make it follow the governorship.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Sequence
from typing import Final

from sqlalchemy import Select, literal, or_, select
from sqlalchemy.orm import Session

from saanphaen.engine import Actor
from saanphaen.workflows.organization.models import ClusterMembership, PositionAppointment, covers, overlaps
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
    for governorship in filter(_is_governorship, new_appointments):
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
        replaced = predecessors or _predecessors_headships(session, governorship)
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
                replaces=replaced[-1].id if replaced else None,
            )
        )
        session.flush()


def is_headship(appointment: PositionAppointment) -> bool:
    """Return whether an appointment is one as head of a cluster."""
    return split_group(appointment.position)[0] == CLUSTER_HEAD_ROLE


def headships_of(session: Session, appointment: PositionAppointment) -> Sequence[PositionAppointment]:
    """Return the headships that depend on a governorship, earliest first. Other appointments have none."""
    if not _is_governorship(appointment) or appointment.valid_to == appointment.valid_from:
        return ()
    is_concurrent = overlaps(PositionAppointment, appointment.valid_from, appointment.valid_to)
    return session.scalars(_headships(appointment).where(is_concurrent)).all()


def headships_cancelled_with(session: Session, appointment: PositionAppointment) -> Sequence[PositionAppointment]:
    """Return the headships that go if a governorship was a mistake. One that was recorded before it stays."""
    return [headship for headship in headships_of(session, appointment) if headship.id > appointment.id]


def headships_ended_with(session: Session, appointment: PositionAppointment) -> Sequence[PositionAppointment]:
    """Return the headships that the end of a governorship ended too."""
    if not _is_governorship(appointment) or appointment.ended_by is None or appointment.valid_to is None:
        return ()
    ended_together = _headships(appointment).filter_by(
        ended_by=appointment.ended_by, ended_at=appointment.ended_at, end_reason=appointment.end_reason
    )
    return session.scalars(ended_together.where(PositionAppointment.valid_to >= appointment.valid_to)).all()


def _is_governorship(appointment: PositionAppointment) -> bool:
    return split_group(appointment.position)[0] == _GOVERNOR


def _headships(governorship: PositionAppointment) -> Select[PositionAppointment]:
    """Return a query for a governor's appointments, at any time, as head of their province's cluster."""
    positions = select(literal(group(CLUSTER_HEAD_ROLE, "")) + ClusterMembership.cluster).where(
        ClusterMembership.province == split_group(governorship.position)[1]
    )
    return (
        select(PositionAppointment)
        .where(PositionAppointment.person_id == governorship.person_id, PositionAppointment.position.in_(positions))
        .order_by(PositionAppointment.valid_from)
    )


def _predecessors_headships(session: Session, governorship: PositionAppointment) -> Sequence[PositionAppointment]:
    """Return the previous governor's headships that lasted to the end. Their open tasks pass to the new head."""
    if governorship.replaces is None:
        return ()
    predecessor = session.get_one(PositionAppointment, governorship.replaces)
    return [headship for headship in headships_of(session, predecessor) if headship.valid_to == predecessor.valid_to]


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
