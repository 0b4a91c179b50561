"""Keeps the clocks by following the engine's events: one record for each due date, in the same transaction.

Plugged in as a listener: `ClockKeeper(areas_of=…, basis_of=…)`. Each event costs one or two statements.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping, Sequence
from functools import cache, partial
from typing import Any, Final

from sqlalchemy import bindparam, insert, select, update
from sqlalchemy.orm import Session

import engine
from engine import Prepared
from workflows.core.calendar import AreasOf, DaysOff, day_of, is_in_time, late_from, read_calendar
from workflows.deadlines.due_dates.counting_rules import counted_by
from workflows.deadlines.due_dates.escalation_policy import Planned, next_step
from workflows.deadlines.due_dates.escalation_policy_lookup import read_ladders
from workflows.deadlines.due_dates.models import Clock, ClockEvent
from workflows.deadlines.due_dates.notifications import WAS_TOLD, take_back_told
from workflows.deadlines.due_dates.states import DUE_GIVEN, TASK_OPENED, ClockEventKind, ClockState
from workflows.organization.roles import unit_of

BasisOf = Callable[[str, str], str]
"""Names the legal basis of an element in words: process key, element id; empty where there is none."""

NATION: Final = "TH"
LADDER: Final = "saanphaen:ladder"
"""The attribute by which a diagram names the ladder of a task."""
BASIS: Final = "saanphaen:legalBasis"

_C: Final = Clock.__table__.c
_OF_TASK: Final = update(Clock).where(_C.task_id == bindparam("task"), _C.state == ClockState.RUNNING)
_INSERT: Final = Prepared(insert(Clock).returning(_C.id))
_END: Final = Prepared(
    update(Clock)
    .where(_C.task_id == bindparam("task"), _C.state == bindparam("was"))
    .values(
        state=bindparam("becomes"),
        ended_at=bindparam("at"),
        working_days_late=bindparam("late"),
        next_rung=None,
        next_at=None,
    )
    .returning(_C.id, WAS_TOLD.label("was_told"))
)
# A due date that was taken away and is given again makes its clock run again.
_MOVE: Final = Prepared(
    update(Clock)
    .where(_C.id == bindparam("key"))
    .values(
        state=str(ClockState.RUNNING),
        paused_on=None,
        assignee=bindparam("person"),  # of what happened to the task meanwhile a paused clock has heard nothing
        groups=bindparam("all_groups"),
        due=bindparam("new_due"),
        # A date that is set is the sum of nothing; who counts it again says so after this.
        period=None,
        period_from=None,
        ended_at=None,
        laddered_since=bindparam("since"),
        climbed=None,
        next_rung=bindparam("rung"),
        next_at=bindparam("at"),
    )
)
_OLD: Final = Prepared(
    select(_C.ladder, _C.state, _C.due, _C.unit, _C.paused_on, _C.started_at).where(_C.task_id == bindparam("task"))
)
_OLD_OF_MANY: Final = select(_C.id, _C.task_id, _C.ladder, _C.state, _C.due).where(
    _C.task_id.in_(bindparam("tasks", expanding=True))
)
_STEP: Final = Prepared(
    select(_C.state, _C.process_id, _C.element_id, _C.role, _C.ladder, _C.next_at, _C.laddered_since).where(
        _C.task_id == bindparam("task"), _C.ended_at.is_(None)
    )
)
# Of a step that begins again by a repair: its clock goes on with the new task as it is, also one that had ended.
_HAND_ON: Final = Prepared(
    update(Clock)
    .where(_C.task_id == bindparam("was"))
    .values(task_id=bindparam("task"), assignee=bindparam("person"))
    .returning(_C.id, _C.due, _C.ended_at, _C.paused_on)
)
_REVIVE: Final = Prepared(
    update(Clock)
    .where(_C.id == bindparam("key"))
    .values(
        state=bindparam("becomes"),
        due=bindparam("new_due"),
        ended_at=None,
        working_days_late=None,
        next_rung=bindparam("rung"),
        next_at=bindparam("at"),
    )
)
_FOLLOW: Final = update(Clock).where(_C.task_id == bindparam("task"), _C.ended_at.is_(None))
_HAND_OVER: Final = Prepared(_OF_TASK.values(assignee=bindparam("person")))
_OFFER: Final = Prepared(_OF_TASK.values(groups=bindparam("all_groups")))
_TELL: Final = Prepared(insert(ClockEvent))

FinishedAt = Callable[[Session, str, dt.datetime], dt.datetime | None]
"""Returns when the work of a task that is completed now was really done, or None if no deadline applied to it."""


class ClockKeeper:
    """A listener of the engine: opens, moves and ends clocks, and keeps their history."""

    def __init__(self, *, areas_of: AreasOf, basis_of: BasisOf, finished_at: FinishedAt | None = None) -> None:
        self._finished_at = finished_at
        self._areas_of = areas_of
        self._basis_of = basis_of

    def __call__(self, session: Session, event: object, now: dt.datetime) -> None:
        """Handle one event."""
        if isinstance(event, engine.events.TaskDueChanged):
            self.hear_many(session, [event], now)
            if isinstance(event, engine.events.TaskMigrated):
                self._follow(session, event, now)
        elif isinstance(event, engine.events.TaskCompleted):
            self._complete(session, event, now)
        elif isinstance(event, engine.events.TaskCancelled):
            self._cancel(session, event, now)
        elif isinstance(event, engine.events.TaskReopened):
            _reopen(session, event, now)
        elif isinstance(event, engine.events.TaskCreated) and event.resumes is not None:
            self._go_on(session, event, int(event.resumes), now)
        elif not isinstance(event, engine.events.TaskEvent) or event.due_at is None:
            return
        elif isinstance(event, engine.events.TaskCreated):
            self._open(session, event, now, started_by=TASK_OPENED, rule=_rule(event))
        else:
            _keep_up(session, event)

    def ask_of(self, session: Session, task_id: int) -> None:
        """Ask whether a clock of the task stands still, before it ends (engine.AsksOfTasks)."""
        _OLD.ahead(session.connection(), {"task": task_id})

    def hears_many(self, kind: type) -> bool:
        """Tell whether many events of a kind are handled at once: due dates that move."""
        return kind is engine.events.TaskDueChanged

    def hear_many(self, session: Session, events: Sequence[engine.events.TaskDueChanged], now: dt.datetime) -> None:
        """Let the clocks of tasks follow their due dates."""
        moved = {int(event.task_id): event for event in events if event.due_at != event.previous_due_at}
        found = session.connection().execute(_OLD_OF_MANY, {"tasks": list(moved)})
        old = {row.task_id: row for row in found}
        begins = cache(partial(self._first, session, now=now))  # hundreds of a step are due at the same moment
        places, lines = [], []
        for task, event in moved.items():
            clock, due = old.get(task), event.due_at
            if due is None:
                self._end(session, event, ClockState.CANCELLED, now, reason=event.reason, order_ref=event.order_ref)
            elif clock is None:
                self._open(session, event, now, started_by=DUE_GIVEN, rule=due.isoformat())
            else:
                first = begins((event.process_id, event.element_id, event.candidate_groups), clock.ladder, due)
                places.append(_place(clock.id, event, first, now))
                kind = ClockEventKind.RESUMED if clock.state == ClockState.PAUSED else ClockEventKind.MOVED
                who = {"actor": event.actor, "capacity": event.capacity}
                why = {"reason": event.reason, "order_ref": event.order_ref}
                lines.append(line(clock.id, kind, now, **who, old_due=clock.due, due=due, **why))
        _MOVE.put(session.connection(), *places)
        _TELL.put(session.connection(), *lines)

    def _open(
        self, session: Session, event: engine.events.TaskEvent, now: dt.datetime, *, started_by: str, rule: str
    ) -> None:
        assert event.due_at is not None
        unit = unit_of(event.candidate_groups)
        created = event if isinstance(event, engine.events.TaskCreated) else None
        properties = created.properties if created is not None else {}
        since = (created and created.counted_from) or now
        named = properties.get(LADDER, "")
        of_step = (event.process_id, event.element_id, event.candidate_groups)
        begins = self._first(session, of_step, named, event.due_at, now)
        clock_id = _INSERT.scalar(
            session.connection(),
            {
                "task_id": int(event.task_id),
                "instance_id": int(event.instance_id),
                "business_key": event.business_key,
                "process_id": event.process_id,
                "element_id": event.element_id,
                "name": event.name,
                "unit": unit,
                "groups": ",".join(event.candidate_groups),
                "users": ",".join(event.candidate_users),
                "assignee": event.assignee,
                "started_by": started_by,
                "started_at": now,
                "basis": self._basis_of(event.process_id, event.element_id) or properties.get(BASIS) or event.name,
                "original_due": event.due_at,
                "due": event.due_at,
                **counted_by(rule, since),
                "state": str(ClockState.RUNNING),
                "role": role_of(event.candidate_groups),
                "ladder": named,
                "laddered_since": now,
                "next_rung": begins.step.days if begins else None,
                "next_at": begins.at if begins else None,
            },
        )
        _tell(session, clock_id, event, ClockEventKind.OPENED, now, due=event.due_at)

    def _go_on(self, session: Session, event: engine.events.TaskCreated, earlier: int, now: dt.datetime) -> None:
        """Let the clock of an earlier task go on with one that keeps its due date."""
        handed = {"was": earlier, "task": int(event.task_id), "person": event.assignee}
        clock = _HAND_ON.row(session.connection(), handed)
        if clock is None:
            if event.due_at is not None:
                self._open(session, event, now, started_by=TASK_OPENED, rule=_rule(event))
            return
        due = event.due_at or clock["due"]
        if clock["ended_at"] is not None and (event.due_at is not None or clock["paused_on"] is not None):
            _revive(session, clock["id"], event.due_at, due, now)
        _tell(session, clock["id"], event, ClockEventKind.BEGUN_AGAIN, now, old_due=clock["due"], due=due)
        self._follow(session, event, now)

    def _follow(
        self, session: Session, event: engine.events.TaskMigrated | engine.events.TaskCreated, now: dt.datetime
    ) -> None:
        """Let the clock of a task belong to the step that this is now, with the ladder of that."""
        groups, named = event.candidate_groups, event.properties.get(LADDER, "")
        before = _STEP.row(session.connection(), {"task": int(event.task_id)})
        if before is None:
            return
        basis = self._basis_of(event.process_id, event.element_id) or event.properties.get(BASIS) or event.name
        values: dict[str, object] = {
            "element_id": event.element_id,
            "name": event.name,
            "groups": ",".join(groups),
            "users": ",".join(event.candidate_users),
            "assignee": event.assignee,
            "role": role_of(groups),
            "ladder": named,
            "basis": basis,
        }
        if event.counted_from is not None:
            values |= counted_by(_rule(event), event.counted_from)
        ladder_for = read_ladders(session).ladder_for
        old = ladder_for(before["process_id"], before["element_id"], before["role"], before["ladder"])
        new = ladder_for(event.process_id, event.element_id, role_of(groups), named)
        if old.rungs != new.rungs and before["state"] == ClockState.RUNNING:
            overdue = before["next_at"] is not None and before["next_at"] <= now  # is still told, no worker ran
            values |= {"next_at": now, "laddered_since": before["laddered_since"] if overdue else now}
        session.connection().execute(_FOLLOW.values(values), {"task": int(event.task_id)})

    def _complete(self, session: Session, event: engine.events.TaskCompleted, now: dt.datetime) -> None:
        """End a clock; one that stands still by an order is judged by the day on which it was paused."""
        if event.due_at is not None:
            done: dt.datetime | None = now
            if self._finished_at is not None and not is_in_time(now, event.due_at):
                done = self._finished_at(session, event.task_id, now)
            if done is None:
                self._end(session, event, ClockState.CANCELLED, now)
            else:
                state = ClockState.MET if is_in_time(done, event.due_at) else ClockState.MISSED
                self._end(session, event, state, now, late=self._lateness(session, event, event.due_at, done))
            return
        paused = _OLD.row(session.connection(), {"task": int(event.task_id)})
        if paused is not None and paused["state"] == ClockState.PAUSED:
            due, stands = day_of(paused["due"]), paused["paused_on"]
            since = day_of(late_from(paused["due"], paused["started_at"]))
            late = self._days_off(session, paused["unit"]).between(since, stands) if stands > since else 0
            state = ClockState.MISSED if stands > due else ClockState.MET
            self._end(session, event, state, now, was=ClockState.PAUSED, late=late)

    def _cancel(self, session: Session, event: engine.events.TaskCancelled, now: dt.datetime) -> None:
        if not event.handed_on:  # else the task that goes on with it says so
            was = ClockState.PAUSED if event.due_at is None else ClockState.RUNNING
            self._end(session, event, ClockState.CANCELLED, now, was=was, reason=event.reason)

    def _end(
        self,
        session: Session,
        event: engine.events.TaskEvent,
        state: ClockState,
        now: dt.datetime,
        *,
        was: ClockState = ClockState.RUNNING,
        late: int | None = None,
        **facts: str,
    ) -> None:
        parameters = {"task": int(event.task_id), "was": str(was), "becomes": str(state), "at": now, "late": late}
        clock = _END.row(session.connection(), parameters)
        if clock is not None:
            _tell(session, clock["id"], event, ClockEventKind(state), now, due=event.due_at, **facts)
            if clock["was_told"]:
                take_back_told(session, clock["id"], now=now)

    def _lateness(self, session: Session, event: engine.events.TaskEvent, due: dt.datetime, now: dt.datetime) -> int:
        if day_of(now) <= day_of(due):
            return 0
        clock = _OLD.row(session.connection(), {"task": int(event.task_id)})
        since = late_from(due, clock["started_at"] if clock is not None else None)
        return self._days_off(session, unit_of(event.candidate_groups)).between(day_of(since), day_of(now))

    def _first(
        self,
        session: Session,
        step: tuple[str, str, tuple[str, ...]],
        named: str,
        due: dt.datetime,
        now: dt.datetime,
    ) -> Planned | None:
        """Return where the ladder begins of a step (process, element, candidate groups) that is due then."""
        process_id, element_id, groups = step
        ladder = read_ladders(session).ladder_for(process_id, element_id, role_of(groups), named)
        return next_step(ladder.steps, due, self._days_off(session, unit_of(groups)), climbed=None, since=now)

    def _days_off(self, session: Session, unit: str) -> DaysOff:
        return read_calendar(session, self._areas_of(session, unit)).days_off


def _reopen(session: Session, event: engine.events.TaskReopened, now: dt.datetime) -> None:
    """Let the clock of a task run again, or stand still as before, that is open again."""
    clock = session.connection().execute(_OLD_OF_MANY, {"tasks": [int(event.task_id)]}).first()
    if clock is not None:
        _revive(session, clock.id, event.due_at, clock.due, now)
        _tell(session, clock.id, event, ClockEventKind.REOPENED, now, due=event.due_at or clock.due)


def _revive(
    session: Session, clock_id: int, runs_until: dt.datetime | None, due: dt.datetime, now: dt.datetime
) -> None:
    """Let a clock that had ended run until a moment, or stand still where there is none."""
    runs = runs_until is not None
    revived = {"key": clock_id, "new_due": runs_until or due, "rung": 0 if runs else None, "at": now if runs else None}
    _REVIVE.put(session.connection(), {**revived, "becomes": str(ClockState.RUNNING if runs else ClockState.PAUSED)})


def role_of(groups: tuple[str, ...]) -> str:
    """Return the role whose task it is: that of its first candidate group."""
    return groups[0].partition("@")[0] if groups else ""


def _place(
    clock_id: int, event: engine.events.TaskDueChanged, first: Planned | None, now: dt.datetime
) -> dict[str, object]:
    """Return where a clock stands after its due date has moved."""
    return {
        "key": clock_id,
        "new_due": event.due_at,
        "person": event.assignee,
        "all_groups": ",".join(event.candidate_groups),
        "since": now,
        "rung": first.step.days if first else None,
        "at": first.at if first else None,
    }


def _keep_up(session: Session, event: engine.events.TaskEvent) -> None:
    """Let a clock say of its task what is true now."""
    if isinstance(event, engine.events.TaskRenamed):
        session.connection().execute(_FOLLOW.values(name=event.name), {"task": int(event.task_id)})
    elif isinstance(event, engine.events.TaskOffered):
        parameters = {"task": int(event.task_id), "all_groups": ",".join(event.candidate_groups)}
        _OFFER.put(session.connection(), parameters)
    else:  # claimed, released, assigned: the ladder speaks to whoever has it
        parameters = {"task": int(event.task_id), "person": event.assignee}
        _HAND_OVER.put(session.connection(), parameters)


def _rule(event: engine.events.TaskCreated | engine.events.TaskMigrated) -> str:
    """How the diagram says the due date: its own words, or the date that they came to."""
    given = event.due_date
    if isinstance(given, (dt.date, dt.datetime)):
        return given.isoformat()
    if isinstance(given, str):
        return given
    return str(given) if given is not None else ""


def _tell(
    session: Session,
    clock_id: int,
    event: engine.events.TaskEvent,
    kind: ClockEventKind,
    now: dt.datetime,
    **facts: object,
) -> None:
    _TELL.put(session.connection(), line(clock_id, kind, now, actor=event.actor, capacity=event.capacity, **facts))


def line(
    clock_id: int, kind: ClockEventKind, now: dt.datetime, *, actor: str, capacity: str, **facts: object
) -> Mapping[str, Any]:
    """Return a line of a clock's history."""
    empty: dict[str, object] = {"old_due": None, "due": None, "reason": "", "order_ref": ""}
    rung: dict[str, object] = {"rung": None, "planned_at": None, "told": None, "ladder": None}
    known = {"clock_id": clock_id, "at": now, "kind": str(kind), "actor": actor, "capacity": capacity}
    return {**empty, **rung, **known, **facts}
