"""Performs escalation actions: raising a priority, releasing or offering a task, and BPMN escalations.

When a level fires, its transaction only queues the actions as rows. This scheduled job performs each in a separate
transaction, so that all code takes an instance's locks in the same order.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Sequence
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Row, bindparam, func, insert, select, update
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session

from engine import SYSTEM, ConcurrentUpdate, InstanceNotActive, Prepared, StateConflict, TaskNotFound
from workflows.core.jobs.scheduled import TimedDuty
from workflows.deadlines.due_dates.escalation_policy import Deed
from workflows.deadlines.due_dates.escalation_recipients import Ownership, groups_of
from workflows.deadlines.due_dates.listener import line
from workflows.deadlines.due_dates.models import WAITING, Clock, ClockDeed, ClockEvent
from workflows.deadlines.due_dates.states import ClockEventKind
from workflows.organization.directory.position_holders import Positions, Remembered
from workflows.organization.roles import DECIDING

if TYPE_CHECKING:
    from engine import UnitOfWork

LATER: Final = dt.timedelta(hours=1)
"""The delay before an action on a suspended instance is retried."""

DONE: Final = "done"
_D: Final = ClockDeed.__table__.c
_C: Final = Clock.__table__.c
_EARLIEST: Final = Prepared(select(func.min(_D.next_at)).where(WAITING))
_DUE: Final = (
    select(ClockDeed.__table__)
    .where(WAITING, _D.next_at <= bindparam("now"))
    .order_by(_D.next_at, _D.id)
    .limit(1)
    .with_for_update(skip_locked=True)
)
_CLOCK: Final = select(Clock.__table__).where(_C.id == bindparam("key"))
_SETTLE: Final = (
    update(ClockDeed)
    .where(_D.id == bindparam("key"))
    .values(next_at=bindparam("again"), done_at=bindparam("at"), outcome=bindparam("told"))
)


def put_deeds(session: Session, rows: Sequence[dict[str, object]]) -> None:
    """Queue escalation actions. Each is queued only once for a level and due date."""
    if rows:
        dialect = postgresql if session.connection().dialect.name == "postgresql" else sqlite
        unique_columns = ["clock_id", "due", "rung", "deed", "value"]
        statement = dialect.insert(ClockDeed).on_conflict_do_nothing(index_elements=unique_columns)
        session.connection().execute(statement, [{**row, "outcome": ""} for row in rows])


class Deeds(TimedDuty):
    """The scheduled job that performs queued escalation actions, one per transaction."""

    next_due = _EARLIEST

    def __init__(self, *, positions: Positions) -> None:
        self._positions = positions

    def run(self, uow: UnitOfWork) -> int:
        """Perform the next action that is due, and return how many were processed."""
        connection = uow.session.connection()
        action = connection.execute(_DUE, {"now": uow.now}).first()
        if action is None:
            return 0
        deadline = connection.execute(_CLOCK, {"key": action.clock_id}).one()
        retry_at = None
        outcome = DONE
        try:
            self._do(uow, action, deadline)
        except InstanceNotActive:
            retry_at = uow.now + LATER
            outcome = "suspended"
        except ConcurrentUpdate:
            raise
        # The task has ended, belongs to a body, or is unclaimed.
        except (StateConflict, TaskNotFound) as error:
            outcome = error.code
        connection = uow.session.connection()
        parameters = {"key": action.id, "again": retry_at, "at": None if retry_at else uow.now, "told": outcome}
        connection.execute(_SETTLE, parameters)
        if outcome == DONE:
            actor_fields = {"actor": SYSTEM.id, "capacity": SYSTEM.capacity}
            facts = {"rung": action.rung, "reason": f"{action.deed}:{action.value}", "due": action.due}
            connection.execute(
                insert(ClockEvent), [line(deadline.id, ClockEventKind.DEED, uow.now, **actor_fields, **facts)]
            )
        return 1

    def _do(self, uow: UnitOfWork, deed: Row[Any], clock: Row[Any]) -> None:
        task_id = str(clock.task_id)
        reason = f"ladder {deed.rung:+d}"
        match Deed(deed.deed):
            case Deed.PRIORITY:
                if uow.tasks.get(task_id).priority < int(deed.value):
                    uow.tasks.set_priority(task_id, int(deed.value), reason=reason)
            case Deed.RELEASE:
                uow.tasks.release(task_id)
            case Deed.OFFER:
                groups = [group for group in clock.groups.split(",") if group]
                if any(group.partition("@")[0] in DECIDING for group in groups):
                    raise StateConflict("Expected a task that others may do, but a body decides in it; tell them only.")
                ownership = Ownership(clock.assignee, (), groups, clock.unit)
                extra_groups = groups_of(Remembered(self._positions, uow.session, uow.now), ownership, deed.value)
                uow.tasks.offer(task_id, extra_groups, reason=reason)
            case Deed.ESCALATION:
                uow.tasks.escalate(task_id, deed.value)
