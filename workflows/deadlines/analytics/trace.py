"""Replays the history of one instance to find its executions of steps, its returns, its rework and its path.

A return is a step that sends work back, and rework is a step that repeats or corrects earlier work. A round is one pass
through a multi-instance activity. A collection gathers replies from several offices, and ends with the last reply or
when somebody completes its closing task (`COLLECTION_CLOSING_STEPS`).

A step returns work if its outcome is `return`, or if it leads into a loop that gives work to another step. The items of
a multi-instance step are not rework. Instances share a path if they took the same flows and did the same tasks equally
often, whatever the order of parallel steps or the number of items. If several items wait at the same event, the oldest
is assumed to end first.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter, defaultdict, deque
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Final

from saanphaen.engine import Element, ElementKind, read_variables
from saanphaen.workflows.deadlines.analytics.diagrams import Diagrams
from saanphaen.workflows.deadlines.analytics.results import StepKind, Subset
from saanphaen.workflows.deadlines.analytics.sources import (
    ACTIONS,
    MIGRATIONS,
    WAIT_ENDINGS,
    InstanceRecords,
    SourceHistoryEntry,
)
from saanphaen.workflows.organization.bodies import DecisionOutcome
from saanphaen.workflows.plans.rules.steps import COLLECTION_CLOSING_STEPS

_ENDED: Final = {"completed": Subset.COMPLETED, "cancelled": Subset.CANCELLED}
_CONSEQUENCES: Final = ("element_entered", "element_cancelled", "variables_changed")


def state_of(stored: str) -> Subset:
    """Return whether a task or an instance is open, completed or cancelled."""
    return _ENDED.get(stored, Subset.OPEN)


@dataclass(slots=True, eq=False)
class Execution:
    """One execution of a step."""

    kind: StepKind
    element_id: str
    version: int
    started_at: dt.datetime
    ended_at: dt.datetime | None = None
    state: Subset = Subset.OPEN
    claimed_at: dt.datetime | None = None
    task_id: int | None = None
    child_id: int | None = None
    # A task's candidate groups.
    groups: Sequence[str] = ()
    # The part of the instance's state that holds the task, which distinguishes parallel items.
    part: str = ""
    # The wait is for an automatic step.
    is_job: bool = False
    # The last reply ended this closing task.
    closed_itself: bool = False
    timed_out: bool = False
    is_return: bool = False
    is_rework: bool = False
    # When people claimed or reassigned the task, or changed its due date.
    actions: list[dt.datetime] = field(default_factory=list)


class Trace:
    """The trace of an instance: its `executions` in order of start, and its path of `steps` and `flows`."""

    def __init__(self, source: InstanceRecords, diagrams: Diagrams) -> None:
        self.steps: list[str] = []
        self.flows: set[str] = set()
        self._source = source
        self._diagrams = diagrams
        earlier = (entry.details["from"] for entry in source.history if entry.kind in MIGRATIONS)
        self._version = int(next(earlier, source.instance.version))
        self._diagram = diagrams.get(source.instance.process_id, self._version)
        self._tasks = self._read_tasks()
        self._calls = self._read_calls()
        self._waits: list[Execution] = []
        self._open_waits: defaultdict[str, deque[Execution]] = defaultdict(deque)
        self._entry_counts: Counter[str] = Counter()
        # How often a flow has led to each element.
        self._arrival_counts: Counter[str] = Counter()
        # The elements to which a flow has led, but which have not been entered yet.
        self._arriving: set[str] = set()
        # The pairs of element and round that `steps` already has.
        self._listed: set[tuple[str, int]] = set()
        # The completed items of each task, by element and round.
        self._completed: defaultdict[str, dict[int, set[tuple[str, int]]]] = defaultdict(dict)
        self._call_rounds: dict[str, int] = {}
        self._repair_times = {entry.at for entry in source.history if entry.kind == "instance_repaired"}
        self._returned_by = ""  # the step whose outcome was `return`, until the instance has gone back
        self._last_ended: Execution | None = None
        self._has_new_work = False  # whether a task, call or branch has started since a wait last ended
        # The steps that correct returned work.
        self._corrections: set[str] = set()
        self._timed_out: set[tuple[str, dt.datetime]] = set()
        self._timeout: dt.datetime | None = None  # set while the entries follow from a timeout
        self._flows_before_signal: set[str] | None = None
        for entry in _without_undone(_without_reopened_calls(source)):
            self._apply_entry(entry)
        self._mark_repeated_calls()
        self._complete_collections()
        executions = [*self._tasks.values(), *self._calls.values(), *self._real_waits()]
        self.executions = sorted(executions, key=lambda execution: execution.started_at)

    def _read_tasks(self) -> dict[str, Execution]:
        return {
            str(row.id): Execution(
                kind=StepKind.TASK,
                element_id=row.element_id,
                version=row.version,
                started_at=row.created_at,
                ended_at=row.ended_at,
                state=state_of(row.state),
                claimed_at=row.claimed_at,
                task_id=row.id,
                groups=read_variables(row.candidate_groups or "[]"),
                part=row.part,
            )
            for row in self._source.tasks
        }

    def _read_calls(self) -> dict[str, Execution]:
        return {
            str(row.id): Execution(
                kind=StepKind.CALL,
                element_id=row.parent_element_id or "",
                version=self._version,
                started_at=row.started_at,
                ended_at=row.ended_at,
                state=state_of(row.state),
                child_id=row.id,
            )
            for row in self._source.children
        }

    def _mark_repeated_calls(self) -> None:
        """Mark the calls that followed a completed one. Items of a list must also belong to a later round."""
        first_completions: dict[str, tuple[dt.datetime, int]] = {}
        for child_id, call in self._calls.items():
            key = call.element_id
            current_round = self._call_rounds.get(child_id, self._current_round(key))
            if key in first_completions:
                first_ended_at, first_round = first_completions[key]
                if first_ended_at <= call.started_at:
                    if self._diagram.is_per_item(key):
                        call.is_rework = self._is_later_round(key, current_round, first_round)
                    else:
                        call.is_rework = self._can_repeat(key)
            call.is_rework |= key in self._corrections
            if call.state is Subset.COMPLETED and call.ended_at:
                first_completions.setdefault(key, (call.ended_at, current_round))

    def _complete_collections(self) -> None:
        """Count a task that closes a collection as completed if the last reply cancelled it.

        Otherwise only the collections that ran late would be measured.
        """
        instance = self._source.instance
        undone = (entry.at for entry in self._source.history if entry.kind == "task_reopened")
        interruptions = {instance.ended_at, *self._repair_times, *undone}
        for task in self._tasks.values():
            is_closing = (instance.process_id, task.element_id) in COLLECTION_CLOSING_STEPS
            if is_closing and task.state is Subset.CANCELLED and task.ended_at not in interruptions:
                task.state = Subset.COMPLETED
                task.closed_itself = True

    def _note_cause(self, entry: SourceHistoryEntry) -> None:
        """Remember whether the next entries follow from a signal or a timeout."""
        if entry.kind not in ("element_entered", "element_cancelled"):
            self._flows_before_signal = set(self.flows) if entry.kind == "signal_received" else None
        if entry.kind not in _CONSEQUENCES:
            closes = (
                entry.kind == "task_completed"
                and (self._source.instance.process_id, entry.element_id) in COLLECTION_CLOSING_STEPS
            )
            self._timeout = entry.at if closes or entry.kind == "timer_fired" else None

    def _apply_entry(self, entry: SourceHistoryEntry) -> None:
        self._note_cause(entry)
        if entry.kind == "element_entered":
            for flow in entry.details.get("flows", ()):
                self._take_flow(flow, entry.at)
            if element := self._diagram.process.elements.get(entry.element_id):
                self._enter(element, entry.at)
        elif task := self._tasks.get(entry.details.get("task", "")):
            self._apply_task_entry(task, entry)
        elif entry.kind in WAIT_ENDINGS:
            self._last_ended = self._end_wait(entry.element_id, entry.at, Subset.COMPLETED)
        elif entry.kind == "element_cancelled":
            self._cancel(entry)
        elif entry.kind == "child_completed":
            child = entry.details.get("child", "")
            self._last_ended = self._calls.get(child)
            self._call_rounds[child] = self._current_round(entry.element_id)
        elif entry.kind in MIGRATIONS:
            self._migrate(entry)

    def _cancel(self, entry: SourceHistoryEntry) -> None:
        wait = self._end_wait(entry.element_id, entry.at, Subset.CANCELLED)
        if entry.at == self._timeout:
            self._timed_out.add((entry.element_id, entry.at))
            for step in [wait] if wait else self._calls.values():
                if step.element_id == entry.element_id and step.started_at <= entry.at <= (step.ended_at or entry.at):
                    step.timed_out = True

    def _take_flow(self, flow_id: str, at: dt.datetime) -> None:
        """Record a flow, and mark the last step as a return if the flow sends its work back."""
        if (flow := self._diagram.process.flows.get(flow_id)) is None:
            return
        self.flows.add(flow_id)
        self._arrival_counts[flow.target] += 1
        self._arriving.add(flow.target)
        # Conditional events and event-based gateways have no history entry for their end.
        if flow.source in self._diagram.waits and not (self._last_ended and self._last_ended.element_id == flow.source):
            self._last_ended = self._end_wait(flow.source, at, Subset.COMPLETED)
        if self._last_ended is not None and self._diagram.sends_back(self._last_ended.element_id, flow):
            self._last_ended.is_return |= not self._returned_by  # Resubmitting returned work is not a second return.
            self._returned_by = ""
        if (
            self._last_ended
            and self._last_ended.is_return
            and len(self._diagram.process.elements[flow.source].outgoing) > 1
        ):
            self._corrections |= self._diagram.corrections(flow, self._entry_counts)

    def _enter(self, element: Element, at: dt.datetime) -> None:
        """Record the entry into an element: start any wait, and add the step to the path."""
        key = element.id
        process = self._diagram.process
        self._entry_counts[key] += 1
        is_arrival = key in self._arriving
        self._arriving.discard(key)
        if is_arrival and (element.multi_instance or element.standard_loop):
            return  # Each repetition has an entry of its own.
        if element.kind in (ElementKind.PARALLEL_GATEWAY, ElementKind.INCLUSIVE_GATEWAY, ElementKind.COMPLEX_GATEWAY):
            self._has_new_work |= len(element.outgoing) > 1
            # The history omits the flows of the branches that reached a join early.
            for flow in element.incoming:
                before = process.elements[process.flows[flow].source]
                is_only_path = len(before.outgoing) == 1 and before.id in self._entry_counts
                if is_only_path or element.kind is ElementKind.PARALLEL_GATEWAY:
                    self.flows.add(flow)
        waits = key in self._diagram.waits
        if waits and self._resume(key, at):
            return
        if waits or element.work:
            self._waits.append(Execution(StepKind.WAIT, key, self._version, at, is_job=not waits))
            self._open_waits[key].append(self._waits[-1])
            if self._last_ended is not None and self._last_ended.element_id == key:
                self._last_ended = None
        if waits or element.kind in (ElementKind.USER_TASK, ElementKind.CALL_ACTIVITY):
            self._has_new_work |= not waits
            visit = (key, self._current_round(key))
            if visit not in self._listed or not (waits or self._diagram.is_per_item(key)):
                self._listed.add(visit)
                self.steps.append(key)

    def _resume(self, element_id: str, at: dt.datetime) -> bool:
        """Continue a wait that a loop led straight back to, such as the wait for one national body after another."""
        wait = self._last_ended
        if not wait or (wait.element_id, wait.ended_at) != (element_id, at) or self._has_new_work:
            return False
        if self._diagram.is_per_item(element_id) or not self._diagram.is_in_loop(element_id):
            return False
        wait.ended_at = None
        wait.state = Subset.OPEN
        wait.is_return = False
        self._open_waits[element_id].append(wait)
        if self._flows_before_signal is not None:  # Signals are broadcast, and often concern other plans.
            self.flows = self._flows_before_signal
        self._flows_before_signal = self._last_ended = None
        return True

    def _apply_task_entry(self, task: Execution, entry: SourceHistoryEntry) -> None:
        completed = self._completed[task.element_id]
        if entry.kind == "task_created":
            key = entry.element_id
            current_round = self._current_round(entry.element_id)
            task.is_rework = self._can_repeat(key) and any(
                self._is_later_round(key, current_round, number) or self._item(task) in items
                for number, items in completed.items()
            )
            task.is_rework |= key in self._corrections
            if self._returned_by == key:
                self._returned_by = ""
        elif entry.kind == "task_completed":
            completed.setdefault(self._current_round(entry.element_id), set()).add(self._item(task))
            if (
                entry.details.get("outcome", entry.details.get("variables", {}).get("outcome"))
                == DecisionOutcome.RETURN
            ):
                task.is_return = True
                self._returned_by = entry.element_id
            self._last_ended = task
        elif entry.kind == "task_cancelled":
            task.timed_out = (entry.element_id, entry.at) in self._timed_out
        elif entry.kind in ACTIONS:
            if entry.kind != "task_due_changed":
                task.claimed_at = min(entry.at, task.claimed_at or entry.at)
            if entry.by_person:
                task.actions.append(entry.at)

    def _current_round(self, element_id: str) -> int:
        """Count how often the instance has reached the outermost multi-instance activity around an element."""
        return self._arrival_counts[self._outermost_multi_instance(element_id)]

    def _outermost_multi_instance(self, element_id: str) -> str:
        activities = [element.id for element in self._diagram.enclosing(element_id) if element.multi_instance]
        return activities[-1] if activities else ""

    def _is_later_round(self, element_id: str, current_round: int, other_round: int) -> bool:
        return other_round < current_round and self._can_repeat(self._outermost_multi_instance(element_id))

    def _can_repeat(self, element_id: str) -> bool:
        """Return whether a loop or a repair can repeat a step. An event or a second branch brings new work."""
        return bool(self._repair_times) or self._diagram.is_in_loop(element_id)

    def _item(self, task: Execution) -> tuple[str, int]:
        """Identify a task's item within a round. Parallel items have a state part each, and the others are counted."""
        enclosing = self._diagram.enclosing(task.element_id)
        sequential = (
            element
            for element in enclosing
            if element.triggered_by_event or (element.multi_instance and element.multi_instance.sequential)
        )
        return task.part, sum(self._entry_counts[element.id] for element in sequential)

    def _end_wait(self, element_id: str, at: dt.datetime, state: Subset) -> Execution | None:
        if not self._open_waits[element_id]:
            return None
        wait = self._open_waits[element_id].popleft()
        wait.ended_at = at
        wait.state = state
        self._has_new_work = False
        return wait

    def _migrate(self, entry: SourceHistoryEntry) -> None:
        self._version = int(entry.details["to"])
        self._diagram = self._diagrams.get(self._source.instance.process_id, self._version)
        renamed = entry.details.get("renamed", {})
        self._open_waits.clear()
        for wait in self._waits:
            if wait.ended_at is None:
                wait.element_id = renamed.get(wait.element_id, wait.element_id)
                wait.version = self._version
                self._open_waits[wait.element_id].append(wait)
        for call in self._calls.values():
            if call.ended_at is None or call.ended_at > entry.at:
                call.version = self._version

    def _real_waits(self) -> list[Execution]:
        """Return the waits, except service tasks that ran immediately, whose end the history does not record."""
        jobs = Counter(row.element_id for row in self._source.open_jobs)
        waits = []
        for wait in reversed(self._waits):
            if wait.ended_at is None and wait.is_job:
                if not jobs[wait.element_id]:
                    continue
                jobs[wait.element_id] -= 1
            if wait.ended_at is None and self._source.instance.ended_at is not None:
                wait.ended_at = self._source.instance.ended_at
                wait.state = Subset.CANCELLED
            waits.append(wait)
        return waits[::-1]


def _without_reopened_calls(source: InstanceRecords) -> Iterator[SourceHistoryEntry]:
    """Skip what followed the end of a called instance whose last task was later reopened."""
    reopened = {str(row.id) for row in source.children if state_of(row.state) is not Subset.COMPLETED}
    last_end = {entry.details.get("child"): entry for entry in source.history if entry.kind == "child_completed"}
    undone_at = None
    for entry in source.history:
        if entry.kind == "child_completed":
            child = entry.details.get("child")
            undone_at = entry.at if child in reopened or last_end[child] is not entry else None
        elif entry.kind in ("task_completed", *WAIT_ENDINGS, *MIGRATIONS):
            undone_at = None
        if entry.at != undone_at:
            yield entry


def _without_undone(history: Iterable[SourceHistoryEntry]) -> list[SourceHistoryEntry]:
    """Remove each completion that was undone, together with the steps that it caused."""
    entries: list[SourceHistoryEntry] = []
    completions: dict[str | None, int] = {}
    for entry in history:
        task = entry.details.get("task")
        if entry.kind == "task_completed":
            completions[task] = len(entries)
        elif entry.kind == "task_reopened" and task in completions:
            start = completions.pop(task)
            entries[start:] = [undone for undone in entries[start:] if undone.kind in (*ACTIONS, *MIGRATIONS)]
        entries.append(entry)
    return entries
