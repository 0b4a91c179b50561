"""Records the cause of a delay, and counts the late steps by cause.

`extent` holds the provinces and other units that the user may see. In the tables, `clock_id` is the deadline's ID and
`capacity` is the position in which the user acted.
"""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum
from typing import TYPE_CHECKING, Final

from sqlalchemy import bindparam, func, insert, select, update
from sqlalchemy.orm import Session

from saanphaen.workflows.deadlines.due_dates.listener import deadline_event_row
from saanphaen.workflows.deadlines.due_dates.models import IS_RUNNING, DeadlineEvent, TaskDeadline
from saanphaen.workflows.deadlines.due_dates.states import DeadlineEventKind
from saanphaen.workflows.deadlines.overview.board import Lateness, NonWorkingDaysLookup
from saanphaen.workflows.deadlines.overview.errors import CauseRefused, DeadlineNotFound
from saanphaen.workflows.deadlines.overview.models import CAUSE, DelayCause
from saanphaen.workflows.deadlines.overview.visibility import VisibleUnits
from saanphaen.workflows.deadlines.overview.worklist import find_work_item
from saanphaen.workflows.organization.authority import Authority
from saanphaen.workflows.organization.positions.capacities import Directory

if TYPE_CHECKING:
    import datetime as dt

    from saanphaen.engine import UnitOfWork

MAX_NOTE_LENGTH: Final = 500
_DEADLINE: Final = TaskDeadline.__table__.c
_DELAY_CAUSE: Final = DelayCause.__table__.c
_POLICY: Final = Authority(Directory())


class Cause(StrEnum):
    """The usual causes of a late step in provincial planning. The web layer provides their labels."""

    CIRCULAR = "circular"  # The national criteria, forms or dates came late or changed.
    AGENCY_DATA = "agency_data"  # An agency has not sent its data.
    CONSULTATION = "consultation"  # The consultation has not ended.
    QUORUM = "quorum"  # The committee had no quorum or did not meet.
    DECISION = "decision"  # A superior has yet to decide or sign.
    MEMBER_INPUT = "member_input"  # A member province has not sent its input to the cluster.
    STAFF = "staff"  # The position is vacant, or its holder has just changed.
    DISASTER = "disaster"  # The office was occupied with a flood, drought or epidemic.
    SYSTEM = "system"  # A system or the network connection failed.
    OTHER = "other"  # The note gives the cause.


@dataclass(frozen=True, slots=True)
class CauseSum:
    """The totals of the late steps with one cause. An empty `cause` means that none was recorded."""

    cause: str
    steps: int
    units: int
    earliest_due: dt.datetime


def record_cause(
    uow: UnitOfWork, extent: VisibleUnits, deadline_id: int, cause: str, *, days_off_of: NonWorkingDaysLookup
) -> None:
    """Record why a step is late. The newest cause applies, and all stay in the deadline's history.

    Raises:
        DeadlineNotFound: The deadline is not running, or is outside the visible units.
        NotAuthorized: The actor is not in the responsible unit.
        CauseRefused: The step is not late, or the cause is unknown.
    """
    work_item = find_work_item(uow.session, extent, deadline_id, now=uow.now, days_off_of=days_off_of)
    if work_item is None:
        raise DeadlineNotFound(clock_id=deadline_id)
    _POLICY.check_unit(uow.session, "explain", uow.actor, uow.now, unit=work_item.unit)
    if cause not in set(Cause):
        raise CauseRefused(cause=cause)
    if work_item.lateness is not Lateness.LATE:
        raise CauseRefused("Expected a late step, but its due date has not passed.", clock_id=deadline_id)
    store_cause(uow, deadline_id, work_item.due, cause)


def store_cause(uow: UnitOfWork, deadline_id: int, due: dt.datetime, cause: str) -> None:
    """Put a cause on the board and in the deadline's history. The caller checks the actor's permission."""
    actor = uow.actor
    values = {"cause": cause, "note": "", "actor": actor.id, "capacity": actor.capacity, "at": uow.now}
    connection = uow.session.connection()
    lock_cause(uow.session, deadline_id)
    if not connection.execute(update(DelayCause).where(_DELAY_CAUSE.clock_id == deadline_id).values(values)).rowcount:
        connection.execute(insert(DelayCause).values(clock_id=deadline_id, **values))
    event = deadline_event_row(
        deadline_id,
        DeadlineEventKind.EXPLAINED,
        uow.now,
        actor=actor.id,
        capacity=actor.capacity,
        due=due,
        reason=cause,
    )
    connection.execute(insert(DeadlineEvent), event)


def lock_cause(session: Session, deadline_id: int) -> None:
    """Lock a due date's row, so that two people record its cause one after the other."""
    session.connection().execute(select(_DEADLINE.id).where(_DEADLINE.id == deadline_id).with_for_update())


def sums_by_cause(session: Session, extent: VisibleUnits, *, now: dt.datetime) -> tuple[CauseSum, ...]:
    """Count the visible late steps by cause, the most frequent first and those without a cause last."""
    cause = CAUSE.label("why")
    rows = session.connection().execute(
        select(cause, func.count().label("steps"), func.count(_DEADLINE.unit.distinct()), func.min(_DEADLINE.due))
        .select_from(TaskDeadline.__table__.outerjoin(DelayCause.__table__, _DELAY_CAUSE.clock_id == _DEADLINE.id))
        .where(
            IS_RUNNING,
            _DEADLINE.due < bindparam("now", type_=_DEADLINE.due.type),
            extent.unit_condition(session, _DEADLINE.unit),
        )
        .group_by(cause),
        {"now": now},
    )
    return tuple(
        sorted((CauseSum(*row) for row in rows), key=lambda total: (not total.cause, -total.steps, total.cause))
    )
