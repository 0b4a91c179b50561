"""Applies a repair to a locked instance, and reports its effects by comparing rows before and after.

A repair is an administrator's manual change, such as moving a token or setting variables. A wait is a task, timer, job
or subscription at which a token waits. Its ID is the token's ID, followed by `:<number>` if the wait has been reopened,
as after a timer's firing. In the SQL statements, `run` is the instance's ID.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any, Final

from sqlalchemy import bindparam, func, select

from saanphaen.engine.bpmn.due_timers import fires_at_task_due_date
from saanphaen.engine.bpmn.model import Element, Process
from saanphaen.engine.events import InstanceRepaired
from saanphaen.engine.execution import stepper
from saanphaen.engine.execution.event_fields import instance_event_fields
from saanphaen.engine.execution.jobs import POSTPONED_TEXT
from saanphaen.engine.execution.open_rows import OpenRows
from saanphaen.engine.execution.rows import Columns, task_view
from saanphaen.engine.execution.stepper import LoadedProcess, StepFailed
from saanphaen.engine.execution.transaction import LockedInstance
from saanphaen.engine.interpreter.contract import WaitKind
from saanphaen.engine.migration.plan import Obstacle, ObstacleCode, TimeMove
from saanphaen.engine.migration.rows import load_entry_times
from saanphaen.engine.repair.plan import RepairPlan, RepairRefused, RepairStep, RepairVerdict, Waiting
from saanphaen.engine.repair.process import PreviousTiming, Refused, RepairedProcess, RepairTimings
from saanphaen.engine.states import InstanceState, JobKind, JobState, TaskState
from saanphaen.engine.store import HistoryRow, TaskRow
from saanphaen.engine.views import Token

REPAIRED: Final = "instance_repaired"
_HISTORY_COLUMNS: Final = HistoryRow.__table__.c
_TASK_COLUMNS: Final = TaskRow.__table__.c
_MAX_TASKS: Final = 10_000
_SELECT_TASKS: Final = (
    select(TaskRow.__table__)
    .where(_TASK_COLUMNS.instance_id == bindparam("run"))
    .order_by(_TASK_COLUMNS.id.desc())
    .limit(_MAX_TASKS)
)
_SELECT_FIRED_TIMERS: Final = (
    select(_HISTORY_COLUMNS.element_id, func.max(_HISTORY_COLUMNS.at).label("at"))
    .where(_HISTORY_COLUMNS.instance_id == bindparam("run"), _HISTORY_COLUMNS.kind == "timer_fired")
    .group_by(_HISTORY_COLUMNS.element_id)
)
_SELECT_ENTERED_ELEMENTS: Final = (
    select(_HISTORY_COLUMNS.element_id)
    .where(
        _HISTORY_COLUMNS.instance_id == bindparam("run"),
        _HISTORY_COLUMNS.seq > bindparam("since"),
        _HISTORY_COLUMNS.kind == "element_entered",
    )
    .order_by(_HISTORY_COLUMNS.seq)
    .limit(100)
)
_WAIT_KIND_BY_JOB_KIND: Final[Mapping[str, WaitKind]] = {
    JobKind.TIMER: WaitKind.TIMER,
    JobKind.EXTERNAL: WaitKind.JOB,
    JobKind.START_CHILD: WaitKind.CHILD,
}

ItemLookup = Callable[[str], tuple[str, ...]]
"""A function that takes a token ID and returns the multi-instance items on which the token works."""


def apply_repair(
    instance: LockedInstance,
    plan: RepairPlan,
    steps: Sequence[RepairStep],
    reason: str,
    *,
    revision: int,
    **extra_details: object,
) -> RepairVerdict:
    """Apply the repair steps that change tokens and variables.

    `revision` is the instance's revision before the whole repair. `extra_details` are added to the audit entry.

    Raises:
        RepairRefused: An obstacle blocks the repair. The caller must roll back what has been written.
    """
    tx = instance.tx
    before = OpenRows.read(instance.tx, instance.id)
    tokens = {token.id: token for token in stepper.tokens(tx, instance.id)}
    visited = load_entry_times(tx, instance.id)
    times = RepairTimings(tuple(_previous_timings(instance, before, visited)), plan.times)
    submitted = {name: value for step in steps for name, value in step.variables.items()}
    repaired: list[RepairedProcess] = []

    def repair(process: LoadedProcess) -> None:
        assert isinstance(process, RepairedProcess)
        repaired.append(process)
        process.repair(steps, times, frozenset(visited))
        _refuse_interrupting(process, before)

    instance.task_cancel_reason = reason
    try:
        stepper.advance(instance, repair, submitted=submitted, defer_on_failure=False, process_class=RepairedProcess)
    except Refused as refused:
        raise RepairRefused(RepairVerdict(str(instance.id), revision, (refused.obstacle,))) from refused
    except StepFailed as failure:
        obstacle = Obstacle(ObstacleCode.EXPRESSION_FAILED, failure.element_id, message=failure.message)
        raise RepairRefused(RepairVerdict(str(instance.id), revision, (obstacle,))) from failure
    after = OpenRows.read(tx, instance.id)
    repaired_process = repaired[-1]
    ended = [
        *waits_only_in(instance, before, after, make_item_lookup(tokens)),
        *_abandoned_calls(instance, before, repaired_process, make_item_lookup(tokens)),
    ]
    opened = list(waits_only_in(instance, after, before, repaired_process.items_of))
    time_moves = tuple(_time_moves(repaired_process, after))
    instance.record(
        REPAIRED,
        None,
        _audit_details(steps, tokens, ended, opened, time_moves) | {"reason": reason, **extra_details},
        by=tx.actor,
    )
    tx.emit(InstanceRepaired(**instance_event_fields(tx, instance), reason=reason, variables=submitted))
    instance.save()
    path = tx.connection.execute(_SELECT_ENTERED_ELEMENTS, {"run": instance.id, "since": revision}).scalars().all()
    obstacles = tuple(dict.fromkeys(repaired_process.instance.obstacles))
    verdict = RepairVerdict(
        instance_id=str(instance.id),
        revision=revision,
        obstacles=obstacles,
        ended=tuple(ended),
        opened=tuple(opened),
        times=time_moves,
        path=tuple(map(str, path)),
        state=instance.state,
    )
    if obstacles:
        raise RepairRefused(verdict)
    return verdict


# -- earlier timers and due dates ------------------------------------------------------------------------------------


def _previous_timings(
    instance: LockedInstance, open_rows: OpenRows, visited: Mapping[str, dt.datetime]
) -> Iterator[PreviousTiming]:
    """Yield the timings of an instance's tasks and running timers, newest first, and then of its past timers."""
    process = instance.deployed.process
    tasks = instance.tx.connection.execute(_SELECT_TASKS, {"run": instance.id}).mappings().all()
    for task in tasks:
        yield PreviousTiming(
            task["element_id"],
            task["wait_id"],
            task["created_at"],
            task["due_at"],
            task["follow_up_at"],
            task=str(task["id"]),
            is_open=task["state"] in (TaskState.CREATED, TaskState.ASSIGNED),
        )
    running_timers = [job for job in open_rows.jobs if job["kind"] == JobKind.TIMER]
    multi_timer_ids = [element.id for element in process.elements.values() if sum(map(_is_timer, element.events)) > 1]
    for job in reversed(running_timers):
        element = process.elements[job["element_id"]]
        due_at = None if element.id in multi_timer_ids else job["due_at"]
        has_fired = ":" in job["wait_id"]
        followed_task = _followed_task_id(element)
        yield PreviousTiming(
            element.id,
            job["wait_id"],
            job["created_at"],
            due_at,
            is_open=True,
            has_fired=has_fired,
            followed_task_id=followed_task,
        )
    yield from _past_timers(instance, process, visited)


def _past_timers(
    instance: LockedInstance, process: Process, visited: Mapping[str, dt.datetime]
) -> Iterator[PreviousTiming]:
    """Yield the timers of the elements that the instance has visited, each counted from the last visit."""
    fired = {
        row.element_id: row.at for row in instance.tx.connection.execute(_SELECT_FIRED_TIMERS, {"run": instance.id})
    }
    for element in process.elements.values():
        began = visited.get(element.attached_to or element.id)
        if began is not None and any(map(_is_timer, element.events)):
            has_fired = element.id in fired and fired[element.id] >= began
            yield PreviousTiming(
                element.id, "", began, has_fired=has_fired, followed_task_id=_followed_task_id(element)
            )


def _is_timer(definition: Any) -> bool:
    return definition.timer is not None


def _followed_task_id(element: Element) -> str:
    """Return the ID of the task whose due date a timer follows, or an empty string if there is none."""
    if not fires_at_task_due_date(element):
        return ""
    return element.attached_to or ""


# -- before and after -------------------------------------------------------------------------------------------------


def make_item_lookup(tokens: Mapping[str, Token]) -> ItemLookup:
    """Return a function that looks up the multi-instance items of these tokens."""
    return lambda token_id: tokens[token_id].items if token_id in tokens else ()


def waits_only_in(
    instance: LockedInstance, rows: OpenRows, other_rows: OpenRows, item_lookup: ItemLookup
) -> Iterator[Waiting]:
    """Yield the waits that are in `rows` but not in `other_rows`. `item_lookup` covers the tokens of `rows`."""

    def missing(name: str) -> Iterator[Columns]:
        other_ids = {row["id"] for row in getattr(other_rows, name)}
        return (row for row in getattr(rows, name) if row["id"] not in other_ids)

    for task in missing("tasks"):
        view = task_view(task, instance.deployed.definition)
        yield Waiting(
            str(WaitKind.USER_TASK), task["element_id"], task["due_at"], view, _items_of_row(task, item_lookup)
        )
    for job in missing("jobs"):
        if job["kind"] in _WAIT_KIND_BY_JOB_KIND:
            due_at = job["due_at"] if job["kind"] == JobKind.TIMER else None
            yield Waiting(
                str(_WAIT_KIND_BY_JOB_KIND[job["kind"]]),
                job["element_id"],
                due_at,
                items=_items_of_row(job, item_lookup),
            )
    for row in missing("subscriptions"):
        yield Waiting(row["kind"], row["element_id"], items=_items_of_row(row, item_lookup))


def _items_of_row(row: Columns, item_lookup: ItemLookup) -> tuple[str, ...]:
    return item_lookup((row["wait_id"] or "").partition(":")[0])


def _abandoned_calls(
    instance: LockedInstance, before: OpenRows, process: RepairedProcess, item_lookup: ItemLookup
) -> Iterator[Waiting]:
    """Yield the called instances that no token awaits any more. They are cancelled after the commit."""
    for child in before.children:
        if instance.state is not InstanceState.ACTIVE or not process.is_waiting(child["parent_wait_id"]):
            child_items = item_lookup(child["parent_wait_id"].partition(":")[0])
            yield Waiting(str(WaitKind.CHILD), child["parent_element_id"], items=child_items)


def _time_moves(process: RepairedProcess, after: OpenRows) -> Iterator[TimeMove]:
    """Yield the old and new due time of each timer or task that the repair reopened."""
    due = {row["wait_id"]: row["due_at"] for row in (*after.jobs, *after.tasks) if row["wait_id"] is not None}
    for wait, choice, earlier in process.instance.applied_choices:
        if wait.id in due and not earlier.followed_task_id:
            yield TimeMove.seen_at(process.instance.context.now, wait.element_id, choice, earlier.due_at, due[wait.id])


def _refuse_interrupting(process: RepairedProcess, before: OpenRows) -> None:
    """Refuse a repair that ends a postponed step, whose work would stay half done. A failed one may be given up."""
    running = {*process.instance.parked, *(token.id for token in process.instance.work if token.alive)}
    for job in before.jobs:
        if job["payload"] == POSTPONED_TEXT and job["state"] != JobState.FAILED and job["wait_id"] not in running:
            raise Refused(Obstacle(ObstacleCode.NOT_AT_REST))


def _audit_details(
    steps: Iterable[RepairStep],
    tokens: Mapping[str, Token],
    ended: Iterable[Waiting],
    opened: Iterable[Waiting],
    times: Iterable[TimeMove],
) -> dict[str, object]:
    step_details = []
    for step in steps:
        step_tokens = [tokens[token_id] for token_id in step.tokens if token_id in tokens]
        optional_details = {
            "at": [token.element_id for token in step_tokens],
            "items": [list(token.items) for token in step_tokens] if any(token.items for token in step_tokens) else [],
            "to": step.to,
            "variables": dict(step.variables),
            "basis": step.basis.strip(),
            "scope": tokens[step.scope].element_id if step.scope in tokens else "",
        }
        step_details.append(
            {"act": str(step.act), **{name: value for name, value in optional_details.items() if value}}
        )
    return {
        "steps": step_details,
        "before": [[wait.kind, wait.element_id, wait.due_at, *wait.items] for wait in ended],
        "after": [[wait.kind, wait.element_id, wait.due_at, *wait.items] for wait in opened],
        "times": [[time.element_id, str(time.choice), time.before, time.after] for time in times],
    }
