"""Records each plan's progress from the engine's events, as one row per task in the same transaction.

This runs for every task, so it uses `Prepared` statements, which are compiled once. Their `put` method writes. A task
belongs to a plan (`Document`) or to the planning cycle as a whole.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable
from typing import Any, Final

from sqlalchemy import BindParameter, bindparam, func, insert, literal, null, or_, select, union_all, update
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import Prepared
from saanphaen.workflows.core.calendar import late_from, was_overdue_on_arrival
from saanphaen.workflows.organization.custom_cases import is_custom_case
from saanphaen.workflows.plans.models import Consultation, Cycle, CycleDue, Document, PlanStep
from saanphaen.workflows.plans.states import StepState
from saanphaen.workflows.processes.cycle_dates import CYCLE_DUE

WorkingDays = Callable[[Session, dt.datetime, dt.datetime, str], int]
"""Counts a unit's working days after the first moment's day up to the second's, or 0 if that is not later."""

StageOf = Callable[[str, str], str]
"""Returns the stage for a process key and an element id."""


_STEP: Final = PlanStep.__table__.c
_DOCUMENT: Final = Document.__table__.c
_CONSULTATION: Final = Consultation.__table__.c
_CYCLE: Final = Cycle.__table__.c
_DUE: Final = CycleDue.__table__.c

_KEY: Final[BindParameter[Any]] = bindparam("key")
_INSTANCE: Final[BindParameter[Any]] = bindparam("instance")
_OF_CONSULTATION: Final = select(_CONSULTATION.document_id).where(_CONSULTATION.process_instance_id == _INSTANCE)
# Finds what an instance belongs to, in order of preference: the plan with its business key, the plan whose process or
# consultation it is, or the cycle with its business key.
_OWNER: Final = union_all(
    select(
        literal(1).label("rank"),
        _DOCUMENT.cycle_id.label("cycle_id"),
        _DOCUMENT.id.label("document_id"),
        _DOCUMENT.unit.label("unit"),
    ).where(_DOCUMENT.plan_key == _KEY),
    select(literal(2), _DOCUMENT.cycle_id, _DOCUMENT.id, _DOCUMENT.unit).where(
        _DOCUMENT.process_instance_id == _INSTANCE
    ),
    select(literal(3), _DOCUMENT.cycle_id, _DOCUMENT.id, _DOCUMENT.unit).where(_DOCUMENT.id.in_(_OF_CONSULTATION)),
    select(literal(4), _CYCLE.id, null(), literal("")).where(_CYCLE.code == _KEY),
).subquery("place")
# The unit's own due date for the calendar step, or else the date that applies to all units.
_ORIGINAL_DUE: Final = (
    select(_DUE.original_due)
    .where(_DUE.cycle_id == _OWNER.c.cycle_id, _DUE.step == bindparam("due_step"))
    .where(or_(_DUE.unit == "", _DUE.unit == _OWNER.c.unit))
    .order_by(_DUE.unit.desc())
    .limit(1)
    .scalar_subquery()
)
_EVENT_COLUMNS: Final = (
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
_INSERT_STEP: Final = Prepared(
    insert(PlanStep).from_select(
        ["cycle_id", "document_id", "original_due", *_EVENT_COLUMNS],
        select(
            _OWNER.c.cycle_id,
            _OWNER.c.document_id,
            func.coalesce(_ORIGINAL_DUE, bindparam("due", type_=_STEP.due.type)),
            *(bindparam(name, type_=_STEP[name].type) for name in _EVENT_COLUMNS),
        )
        .order_by(_OWNER.c.rank)
        .limit(1),
    )
)
_OF_TASK: Final = _STEP.task_id == bindparam("task")
_COMPLETE_STEP: Final = Prepared(
    update(PlanStep)
    .where(_OF_TASK)
    .values(
        state=str(StepState.DONE),
        **{name: bindparam(f"new_{name}") for name in ("done_at", "actor", "capacity", "outcome", "working_days_late")},
    )
)
_CANCEL: Final = Prepared(
    update(PlanStep).where(_OF_TASK).values(state=str(StepState.CANCELLED), done_at=bindparam("new_done_at"))
)
_REOPEN: Final = Prepared(
    update(PlanStep)
    .where(_OF_TASK)
    .values(
        state=str(StepState.OPEN),
        due=bindparam("new_due"),
        **dict.fromkeys(("done_at", "actor", "capacity", "outcome", "working_days_late")),
    )
)
PLAN_OF_TASK: Final = Prepared(select(_STEP.document_id).where(_OF_TASK))
_SELECT_OPENED_AT: Final = Prepared(select(_STEP.opened_at).where(_OF_TASK))
_SET_DUE: Final = Prepared(update(PlanStep).where(_OF_TASK).values(due=bindparam("new_due")))


class PlanProgressListener:
    """An engine listener that creates, updates and closes the `PlanStep` rows of plans."""

    def __init__(self, *, working_days: WorkingDays, stage_of: StageOf) -> None:
        self._working_days = working_days
        self._stage_of = stage_of

    def __call__(self, session: Session, event: object, now: dt.datetime) -> None:
        """Handle one event."""
        if isinstance(event, engine.events.TaskCreated):
            self._open(session, event, now)
        elif isinstance(event, engine.events.TaskCompleted):
            self._complete_step(session, event, now)
        elif isinstance(event, engine.events.TaskCancelled):
            _CANCEL.put(session.connection(), {"task": event.task_id, "new_done_at": now})
        elif isinstance(event, engine.events.TaskReopened):
            _REOPEN.put(session.connection(), {"task": event.task_id, "new_due": event.due_at})
        elif isinstance(event, engine.events.TaskRenamed):
            session.connection().execute(
                update(PlanStep).where(_OF_TASK).values(name=event.name), {"task": event.task_id}
            )
        elif isinstance(event, engine.events.TaskMigrated):
            if not is_custom_case(event.process_id, event.business_key):
                self._migrate_step(session, event)
        elif isinstance(event, engine.events.TaskDueChanged):
            _SET_DUE.put(session.connection(), {"task": event.task_id, "new_due": event.due_at})

    def ask_of(self, session: Session, task_id: int) -> None:
        """Prefetch the task's plan, which the permission check of a signature reads (`engine.AsksOfTasks`)."""
        PLAN_OF_TASK.ahead(session.connection(), {"task": str(task_id)})

    def _open(self, session: Session, event: engine.events.TaskCreated, now: dt.datetime) -> None:
        session.flush()  # a plan may have been opened in this very transaction
        opened_at = now
        # Restarting a task does not reset its delay.
        if event.resumes is not None and was_overdue_on_arrival(event.due_at, now):
            opened_at = _SELECT_OPENED_AT.scalar(session.connection(), {"task": event.resumes}) or now
        _INSERT_STEP.put(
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

    def _migrate_step(self, session: Session, event: engine.events.TaskMigrated) -> None:
        """Update a step after its task was migrated to another process version."""
        values = {
            "due": event.due_at,
            "element_id": event.element_id,
            "stage": self._stage_of(event.process_id, event.element_id),
            "name": event.name,
            "groups": ",".join(event.candidate_groups),
        }
        if event.counted_from is not None:
            values["due_step"] = _due_step(event.due_date)
        session.connection().execute(update(PlanStep).where(_OF_TASK).values(values), {"task": event.task_id})

    def _complete_step(self, session: Session, event: engine.events.TaskCompleted, now: dt.datetime) -> None:
        due = event.due_at
        unit = event.candidate_groups[0].rpartition("@")[2] if event.candidate_groups else ""
        days_late = 0
        if due is not None and due < now:
            opened_at = _SELECT_OPENED_AT.scalar(session.connection(), {"task": event.task_id})
            days_late = self._working_days(session, late_from(due, opened_at), now, unit)
        _COMPLETE_STEP.put(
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
