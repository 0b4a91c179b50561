"""What a ladder does beside telling people: raises a priority, gives a task back, offers it further, escalates.

A rung leaves its deeds as rows in its own transaction; this duty does each in one of its own, so that the locks
of a run are taken in the same order by everybody.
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
"""After which a deed on a suspended run is tried again."""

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
    """Leave deeds to be done, each once for a rung of a due date."""
    if rows:
        dialect = postgresql if session.connection().dialect.name == "postgresql" else sqlite
        once = ["clock_id", "due", "rung", "deed", "value"]
        statement = dialect.insert(ClockDeed).on_conflict_do_nothing(index_elements=once)
        session.connection().execute(statement, [{**row, "outcome": ""} for row in rows])


class Deeds(TimedDuty):
    """A duty of the engine: does what rungs have left to be done, one a transaction."""

    next_due = _EARLIEST

    def __init__(self, *, positions: Positions) -> None:
        self._positions = positions

    def run(self, uow: UnitOfWork) -> int:
        """Do the next of what is due; returns how many."""
        connection = uow.session.connection()
        deed = connection.execute(_DUE, {"now": uow.now}).first()
        if deed is None:
            return 0
        clock = connection.execute(_CLOCK, {"key": deed.clock_id}).one()
        again, told = None, DONE
        try:
            self._do(uow, deed, clock)
        except InstanceNotActive:
            again, told = uow.now + LATER, "suspended"
        except ConcurrentUpdate:
            raise
        except (StateConflict, TaskNotFound) as error:  # the task is over, a body's, or nobody has it: nothing changed
            told = error.code
        connection = uow.session.connection()
        settled = {"key": deed.id, "again": again, "at": None if again else uow.now, "told": told}
        connection.execute(_SETTLE, settled)
        if told == DONE:
            who = {"actor": SYSTEM.id, "capacity": SYSTEM.capacity}
            facts = {"rung": deed.rung, "reason": f"{deed.deed}:{deed.value}", "due": deed.due}
            connection.execute(insert(ClockEvent), [line(clock.id, ClockEventKind.DEED, uow.now, **who, **facts)])
        return 1

    def _do(self, uow: UnitOfWork, deed: Row[Any], clock: Row[Any]) -> None:
        task_id, reason = str(clock.task_id), f"ladder {deed.rung:+d}"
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
                further = groups_of(Remembered(self._positions, uow.session, uow.now), ownership, deed.value)
                uow.tasks.offer(task_id, further, reason=reason)
            case Deed.ESCALATION:
                uow.tasks.escalate(task_id, deed.value)
