"""Derives the analytics rows of a batch of instances from their history, and replaces the stored ones.

The rows ("facts") describe each instance, step execution, escalation and path. Rework is a step that is repeated or
that corrects returned work. Work that was done on paper and entered later gets the state `PAPER` and no duration. An
instance's owner is the unit and cycle for which it runs.
"""

from __future__ import annotations

import hashlib
import json
from collections import defaultdict
from collections.abc import Collection, Sequence
from itertools import zip_longest
from typing import TYPE_CHECKING, Any, Final

from sqlalchemy import Row, delete, insert, select

from saanphaen.engine import Base
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.deadlines.analytics.diagrams import Diagrams
from saanphaen.workflows.deadlines.analytics.models import CaseFact, EscalationFact, PathFact, StepFact
from saanphaen.workflows.deadlines.analytics.owners import (
    Owner,
    Owners,
    PaperEntries,
    area_of,
    read_paper_record_tasks,
    task_unit,
)
from saanphaen.workflows.deadlines.analytics.results import StepKind, Subset
from saanphaen.workflows.deadlines.analytics.sources import InstanceRecords, read_sources
from saanphaen.workflows.deadlines.analytics.trace import Execution, Trace, state_of
from saanphaen.workflows.deadlines.analytics.working_days import WorkingDays

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork

ACTION_DAYS: Final = 3
"""The working days after an escalation within which an action counts as following it."""
_COPIED_FIELDS: Final = ("element_id", "version", "task_id", "child_id", "started_at", "claimed_at", "ended_at")


def derive_facts(uow: UnitOfWork, ids: Collection[int], calendar_revision: int) -> None:
    """Replace the rows of these instances. Their callers must be among them or already derived."""
    session = uow.session
    diagrams = Diagrams(uow)
    sources = read_sources(session, ids)
    finder = Owners(session, sources)
    traces = [Trace(source, diagrams) for source in sources]
    owners = [
        finder.owner_of(source, {area for execution in trace.executions if (area := _task_area(execution))})
        for source, trace in zip(sources, traces, strict=True)
    ]
    for table in (CaseFact, StepFact, EscalationFact):
        session.connection().execute(delete(table).where(table.instance_id.in_(ids)))
    calls = select(StepFact.child_id, StepFact.is_rework, StepFact.state).where(StepFact.child_id.in_(ids))
    batch = _Batch(WorkingDays(session), read_paper_record_tasks(session, owners), session.execute(calls).all())
    for source, trace, owner in zip(sources, traces, owners, strict=True):
        batch.add_case(source, trace, owner, calendar_revision)
        batch.add_steps(source, trace, owner)
    stored = set(session.scalars(select(PathFact.key).where(PathFact.key.in_(list(batch.paths)))))
    batch.rows[PathFact] = [path for key, path in batch.paths.items() if key not in stored]
    for model, rows in batch.rows.items():
        if rows:
            session.connection().execute(insert(model), rows)


def _task_area(step: Execution) -> str | None:
    return area_of(unit) if (unit := task_unit(step.groups)) else None


class _Batch:
    """Collects the rows to insert."""

    def __init__(self, days: WorkingDays, papers: PaperEntries, calls: Sequence[Row[int | None, bool, str]]) -> None:
        self.rows: defaultdict[type[Base], list[dict[str, object]]] = defaultdict(list)
        self.paths: dict[str, dict[str, object]] = {}
        self._days = days
        self._papers = papers
        self._repeated_calls = {call.child_id for call in calls if call.is_rework}
        self._timed_out_calls = {call.child_id for call in calls if call.state == Subset.TIMED_OUT}

    def add_case(self, source: InstanceRecords, trace: Trace, owner: Owner, calendar_revision: int) -> None:
        """Add the rows for an instance and its path."""
        instance = source.instance
        flows = sorted(trace.flows)
        state = str(state_of(instance.state))
        # Sorting makes one path of instances that differ only in the order of their parallel steps.
        signature = json.dumps([instance.process_id, state, sorted(trace.steps), flows])
        key = hashlib.sha256(signature.encode()).hexdigest()[:24]
        self.paths.setdefault(key, {"key": key, "steps": json.dumps(trace.steps), "flows": json.dumps(flows)})
        moments = [instance.started_at]
        moments += (
            moment
            for execution in trace.executions
            for moment in (execution.started_at, execution.ended_at, *execution.actions)
            if moment
        )
        self.rows[CaseFact].append(
            {
                **{name: getattr(instance, name) for name in ("parent_id", "process_id", "version", "history_count")},
                "instance_id": instance.id,
                "calendar_revision": calendar_revision,
                "cycle_id": owner.cycle_id,
                "unit": owner.unit,
                "region": owner.region,
                "state": state,
                "path_key": key,
                "first_day": day_of(min(moments)),
                "last_day": day_of(max(moments)),
            }
        )

    def add_steps(self, source: InstanceRecords, trace: Trace, owner: Owner) -> None:
        """Add the rows for an instance's steps and escalations. Rework and timeouts pass on to called instances."""
        instance_id = source.instance.id
        process_id = source.instance.process_id
        fired = defaultdict(list)
        for event in source.escalations:
            fired[event.task_id].append(event)
        for number, step in enumerate(trace.executions):
            key = {"instance_id": instance_id, "number": number, "version": step.version}
            area = _task_area(step) or owner.unit
            state = self._state(step, source.instance, owner)
            total = waiting = None
            if state in (Subset.COMPLETED, Subset.TIMED_OUT) and step.ended_at is not None:
                total, waiting = self._days.of_step(area, step.started_at, step.claimed_at, step.ended_at)
            if state is Subset.TIMED_OUT:
                self._timed_out_calls.add(step.child_id)
                waiting = waiting if step.claimed_at else None
            is_rework = step.is_rework or instance_id in self._repeated_calls
            if is_rework:
                self._repeated_calls.add(step.child_id)
            self.rows[StepFact].append(
                {
                    **key,
                    **{name: getattr(step, name) for name in _COPIED_FIELDS},
                    "process_id": process_id,
                    "kind": str(step.kind),
                    "state": str(state),
                    "area": area,
                    "total_days": total,
                    "waiting_days": waiting,
                    "is_return": step.is_return,
                    "is_rework": is_rework,
                }
            )
            events = [] if state is Subset.PAPER else fired[step.task_id]
            self.rows[EscalationFact] += (
                {
                    **key,
                    "event_id": event.id,
                    "level": event.rung,
                    "acted": self._was_followed_by_action(step, area, event, next_event),
                }
                for event, next_event in zip_longest(events, events[1:])
            )

    def _state(self, step: Execution, instance: Row[Any], owner: Owner) -> Subset:
        """Return the state to store for a step, which also distinguishes paper records and timeouts.

        A step has timed out if a timer cancelled it or its caller, or if its collection was closed before it was
        answered. On the day of a paper entry, a completed call or wait counts as paper, and a timeout as cancelled.
        """
        if step.ended_at is None:
            return step.state
        is_task = step.kind is StepKind.TASK and not step.closed_itself
        if is_task and str(step.task_id) in self._papers.tasks:
            return Subset.PAPER
        is_paper_day = (owner.cycle_id, owner.unit, day_of(step.ended_at)) in self._papers.days
        if step.state is Subset.COMPLETED:
            return Subset.PAPER if is_paper_day and not is_task else step.state
        with_caller = instance.id in self._timed_out_calls and step.ended_at == instance.ended_at
        return Subset.TIMED_OUT if (step.timed_out or with_caller) and not is_paper_day else step.state

    def _was_followed_by_action(self, step: Execution, area: str, event: Row[Any], next_event: Row[Any] | None) -> bool:
        """Return whether somebody acted within `ACTION_DAYS` of an escalation and before the next one.

        Completing, claiming, reassigning and rescheduling the task count. This does not prove that the escalation
        caused the action.
        """
        completion = [step.ended_at] if step.state is Subset.COMPLETED and step.ended_at else []
        return any(
            self._days.between(area, event.at, moment) <= ACTION_DAYS
            for moment in (*step.actions, *completion)
            if event.at <= moment and (next_event is None or moment < next_event.at)
        )
