"""Records each plan's progress from the engine's events, as one row per task in the same transaction."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable
from typing import Any, Final

from sqlalchemy import BindParameter, bindparam, func, insert, literal, null, or_, select, union_all, update
from sqlalchemy.orm import Session

import engine
from engine import Prepared
from workflows.core.calendar import came_late, late_from
from workflows.plans.models import Consultation, Cycle, CycleDue, Document, Step
from workflows.plans.states import StepState
from workflows.processes.cycle_dates import CYCLE_DUE

WorkingDays = Callable[[Session, dt.datetime, dt.datetime, str], int]
"""Counts a unit's working days after the first moment's day up to the second's, or 0 if that is not later."""

StageOf = Callable[[str, str], str]
"""Returns the stage for a process key and an element id."""


_S: Final = Step.__table__.c
_D: Final = Document.__table__.c
_C: Final = Consultation.__table__.c
_Y: Final = Cycle.__table__.c
_DUE: Final = CycleDue.__table__.c

_KEY: Final[BindParameter[Any]] = bindparam("key")
_INSTANCE: Final[BindParameter[Any]] = bindparam("instance")
_OF_CONSULTATION: Final = select(_C.document_id).where(_C.process_instance_id == _INSTANCE)
# Finds what an instance belongs to, in order of preference: the plan with its business key, the plan whose process or
# consultation it is, or the cycle with its business key.
_PLACE: Final = union_all(
    select(
        literal(1).label("rank"), _D.cycle_id.label("cycle_id"), _D.id.label("document_id"), _D.unit.label("unit")
    ).where(_D.plan_key == _KEY),
    select(literal(2), _D.cycle_id, _D.id, _D.unit).where(_D.process_instance_id == _INSTANCE),
    select(literal(3), _D.cycle_id, _D.id, _D.unit).where(_D.id.in_(_OF_CONSULTATION)),
    select(literal(4), _Y.id, null(), literal("")).where(_Y.code == _KEY),
).subquery("place")
# The unit's own due date for the calendar step, or else the date that applies to all units.
_ORIGINAL_DUE: Final = (
    select(_DUE.original_due)
    .where(_DUE.cycle_id == _PLACE.c.cycle_id, _DUE.step == bindparam("due_step"))
    .where(or_(_DUE.unit == "", _DUE.unit == _PLACE.c.unit))
    .order_by(_DUE.unit.desc())
    .limit(1)
    .scalar_subquery()
)
_GIVEN: Final = (
    "process_id",
    "element_id",
    "stage",
    "task_id",
    "name",
    "groups",
    "due_step",
    "state",
    "opened_at",
    "due",
)
# One statement per new task. It inserts nothing if the task belongs to neither a plan nor a cycle.
_ADD: Final = Prepared(
    insert(Step).from_select(
        ["cycle_id", "document_id", "original_due", *_GIVEN],
        select(
            _PLACE.c.cycle_id,
            _PLACE.c.document_id,
            func.coalesce(_ORIGINAL_DUE, bindparam("due", type_=_S.due.type)),
            *(bindparam(name, type_=_S[name].type) for name in _GIVEN),
        )
        .order_by(_PLACE.c.rank)
        .limit(1),
    )
)
_OF_TASK: Final = _S.task_id == bindparam("task")
_DONE: Final = Prepared(
    update(Step)
    .where(_OF_TASK)
    .values(
        state=str(StepState.DONE),
        **{name: bindparam(f"new_{name}") for name in ("done_at", "actor", "capacity", "outcome", "working_days_late")},
    )
)
_CANCEL: Final = Prepared(
    update(Step).where(_OF_TASK).values(state=str(StepState.CANCELLED), done_at=bindparam("new_done_at"))
)
_AGAIN: Final = Prepared(
    update(Step)
    .where(_OF_TASK)
    .values(
        state=str(StepState.OPEN),
        due=bindparam("new_due"),
        **dict.fromkeys(("done_at", "actor", "capacity", "outcome", "working_days_late")),
    )
)
PLAN_OF_TASK: Final = Prepared(select(_S.document_id).where(_OF_TASK))
_OPENED: Final = Prepared(select(_S.opened_at).where(_OF_TASK))
_MOVE: Final = Prepared(update(Step).where(_OF_TASK).values(due=bindparam("new_due")))


class Progress:
    """An engine listener that creates, updates and closes the `Step` rows of plans."""

    def __init__(self, *, working_days: WorkingDays, stage_of: StageOf) -> None:
        self._working_days = working_days
        self._stage_of = stage_of

    def __call__(self, session: Session, event: object, now: dt.datetime) -> None:
        """Handle one event."""
        if isinstance(event, engine.events.TaskCreated):
            self._open(session, event, now)
        elif isinstance(event, engine.events.TaskCompleted):
            self._done(session, event, now)
        elif isinstance(event, engine.events.TaskCancelled):
            _CANCEL.put(session.connection(), {"task": event.task_id, "new_done_at": now})
        elif isinstance(event, engine.events.TaskReopened):
            _AGAIN.put(session.connection(), {"task": event.task_id, "new_due": event.due_at})
        elif isinstance(event, engine.events.TaskRenamed):
            session.connection().execute(update(Step).where(_OF_TASK).values(name=event.name), {"task": event.task_id})
        elif isinstance(event, engine.events.TaskDueChanged):
            _MOVE.put(session.connection(), {"task": event.task_id, "new_due": event.due_at})
            if isinstance(event, engine.events.TaskMigrated):
                self._follow(session, event)

    def ask_of(self, session: Session, task_id: int) -> None:
        """Prefetch the task's plan, which the permission check of a signature reads (`engine.AsksOfTasks`)."""
        PLAN_OF_TASK.ahead(session.connection(), {"task": str(task_id)})

    def _open(self, session: Session, event: engine.events.TaskCreated, now: dt.datetime) -> None:
        session.flush()  # a plan may have been opened in this very transaction
        opened_at = now
        # Restarting a task does not reset its delay.
        if event.resumes is not None and came_late(event.due_at, now):
            opened_at = _OPENED.scalar(session.connection(), {"task": event.resumes}) or now
        _ADD.put(
            session.connection(),
            {
                "key": event.business_key,
                "instance": int(event.instance_id),
                "process_id": event.process_id,
                "element_id": event.element_id,
                "stage": self._stage_of(event.process_id, event.element_id),
                "task_id": event.task_id,
                "name": event.name,
                "groups": ",".join(event.candidate_groups),
                "due_step": _due_step(event.due_date),
                "state": str(StepState.OPEN),
                "opened_at": opened_at,
                "due": event.due_at,
            },
        )

    def _follow(self, session: Session, event: engine.events.TaskMigrated) -> None:
        """Update a step after its task was migrated to another process version."""
        values = {
            "element_id": event.element_id,
            "stage": self._stage_of(event.process_id, event.element_id),
            "name": event.name,
            "groups": ",".join(event.candidate_groups),
        }
        if event.counted_from is not None:
            values["due_step"] = _due_step(event.due_date)
        session.connection().execute(update(Step).where(_OF_TASK).values(values), {"task": event.task_id})

    def _done(self, session: Session, event: engine.events.TaskCompleted, now: dt.datetime) -> None:
        due = event.due_at
        unit = event.candidate_groups[0].rpartition("@")[2] if event.candidate_groups else ""
        days_late = 0
        if due is not None and due < now:
            opened_at = _OPENED.scalar(session.connection(), {"task": event.task_id})
            days_late = self._working_days(session, late_from(due, opened_at), now, unit)
        _DONE.put(
            session.connection(),
            {
                "task": event.task_id,
                "new_done_at": now,
                "new_actor": event.actor,
                "new_capacity": event.capacity,
                "new_outcome": event.outcome,
                "new_working_days_late": days_late,
            },
        )


def _due_step(due_date: object) -> str:
    """Return the calendar step and any offset that a due date refers to, or "" if it refers to none."""
    is_cycle_date = isinstance(due_date, str) and due_date.startswith(CYCLE_DUE)
    return str(due_date).removeprefix(CYCLE_DUE) if is_cycle_date else ""
