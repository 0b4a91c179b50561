"""Applies a repair to a locked instance, and reports its effects by comparing the rows before and after."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from typing import Any, Final

from sqlalchemy import bindparam, func, select

from engine.bpmn.model import Element, Process
from engine.events import InstanceRepaired
from engine.execution import stepper
from engine.execution.event_fields import run_facts
from engine.execution.open_rows import OpenRows
from engine.execution.open_waits import stands_for_due
from engine.execution.rows import Columns, task_view
from engine.execution.stepper import LoadedProcess, StepFailed
from engine.execution.transaction import Run
from engine.interpreter.contract import WaitKind
from engine.migration.plan import Obstacle, ObstacleCode, TimeMove
from engine.migration.rows import entered
from engine.repair.plan import RepairPlan, RepairRefused, RepairStep, RepairVerdict, Waiting
from engine.repair.process import Earlier, Refused, RepairedProcess, Times
from engine.states import InstanceState, JobKind, TaskState
from engine.store import HistoryRow, TaskRow
from engine.views import Token

REPAIRED: Final = "instance_repaired"
_H: Final = HistoryRow.__table__.c
_T: Final = TaskRow.__table__.c
_MOST_TASKS: Final = 10_000
_TASKS: Final = (
    select(TaskRow.__table__).where(_T.instance_id == bindparam("run")).order_by(_T.id.desc()).limit(_MOST_TASKS)
)
_FIRED: Final = (
    select(_H.element_id, func.max(_H.at).label("at"))
    .where(_H.instance_id == bindparam("run"), _H.kind == "timer_fired")
    .group_by(_H.element_id)
)
_PATH: Final = (
    select(_H.element_id)
    .where(_H.instance_id == bindparam("run"), _H.seq > bindparam("since"), _H.kind == "element_entered")
    .order_by(_H.seq)
    .limit(100)
)
_KINDS: Final[Mapping[str, WaitKind]] = {
    JobKind.TIMER: WaitKind.TIMER,
    JobKind.EXTERNAL: WaitKind.JOB,
    JobKind.START_CHILD: WaitKind.CHILD,
}

Items = Callable[[str], tuple[str, ...]]
"""A function that takes a token ID and returns the multi-instance items on which the token works."""


def carry_out(
    run: Run, plan: RepairPlan, steps: Sequence[RepairStep], reason: str, *, revision: int, **extra_details: object
) -> RepairVerdict:
    """Apply the repair steps that change tokens and variables.

    `revision` is the instance's revision before the whole repair. `extra_details` are added to the audit entry.

    Raises:
        RepairRefused: An obstacle blocks the repair. The caller must roll back what has been written.
    """
    tx = run.tx
    before = OpenRows.read(run.tx, run.id)
    tokens = {token.id: token for token in stepper.tokens(tx, run.id)}
    visited = entered(tx, run.id)
    times = Times(tuple(_earlier(run, before, visited)), plan.times)
    submitted = {name: value for step in steps for name, value in step.variables.items()}
    repaired: list[RepairedProcess] = []

    def repair(process: LoadedProcess) -> None:
        assert isinstance(process, RepairedProcess)
        repaired.append(process)
        process.repair(steps, times, frozenset(visited))

    run.ends_because = reason
    try:
        stepper.advance(run, repair, submitted=submitted, keep=False, kind=RepairedProcess)
    except Refused as refused:
        raise RepairRefused(RepairVerdict(str(run.id), revision, (refused.obstacle,))) from refused
    except StepFailed as failure:
        obstacle = Obstacle(ObstacleCode.EXPRESSION_FAILED, failure.element_id, message=failure.message)
        raise RepairRefused(RepairVerdict(str(run.id), revision, (obstacle,))) from failure
    after = OpenRows.read(tx, run.id)
    repaired_process = repaired[-1]
    ended = [
        *only_in(run, before, after, items_at(tokens)),
        *_children_left(run, before, repaired_process, items_at(tokens)),
    ]
    opened = list(only_in(run, after, before, repaired_process.items_of))
    time_moves = tuple(_times(repaired_process, after))
    run.record(
        REPAIRED,
        None,
        _details(steps, tokens, ended, opened, time_moves) | {"reason": reason, **extra_details},
        by=tx.actor,
    )
    tx.emit(InstanceRepaired(**run_facts(tx, run), reason=reason, variables=submitted))
    run.save()
    path = tx.connection.execute(_PATH, {"run": run.id, "since": revision}).scalars().all()
    obstacles = tuple(dict.fromkeys(repaired_process.instance.obstacles))
    verdict = RepairVerdict(
        str(run.id), revision, obstacles, tuple(ended), tuple(opened), time_moves, tuple(map(str, path)), run.state
    )
    if obstacles:
        raise RepairRefused(verdict)
    return verdict


# -- earlier timers and due dates ------------------------------------------------------------------------------------


def _earlier(instance: Run, open_rows: OpenRows, visited: Mapping[str, dt.datetime]) -> Iterator[Earlier]:
    """Yield the timings of an instance's tasks and running timers, newest first, and then of its past timers."""
    process = instance.deployed.process
    tasks = instance.tx.connection.execute(_TASKS, {"run": instance.id}).mappings().all()
    for task in tasks:
        yield Earlier(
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
        followed_task = _followed(element)
        yield Earlier(
            element.id,
            job["wait_id"],
            job["created_at"],
            due_at,
            is_open=True,
            has_fired=has_fired,
            decided_at=followed_task,
        )
    yield from _over(instance, process, visited)


def _over(instance: Run, process: Process, visited: Mapping[str, dt.datetime]) -> Iterator[Earlier]:
    """Yield the timers of the elements that the instance has visited, each counted from the last visit."""
    fired = {row.element_id: row.at for row in instance.tx.connection.execute(_FIRED, {"run": instance.id})}
    for element in process.elements.values():
        began = visited.get(element.attached_to or element.id)
        if began is not None and any(map(_is_timer, element.events)):
            has_fired = element.id in fired and fired[element.id] >= began
            yield Earlier(element.id, "", began, has_fired=has_fired, decided_at=_followed(element))


def _is_timer(definition: Any) -> bool:
    return definition.timer is not None


def _followed(element: Element) -> str:
    """Return the ID of the task whose due date a timer follows, or an empty string if there is none."""
    if not stands_for_due(element):
        return ""
    return element.attached_to or ""


# -- before and after -------------------------------------------------------------------------------------------------


def items_at(tokens: Mapping[str, Token]) -> Items:
    """Return a function that looks up the multi-instance items of these tokens."""
    return lambda token_id: tokens[token_id].items if token_id in tokens else ()


def only_in(instance: Run, rows: OpenRows, other_rows: OpenRows, item_lookup: Items) -> Iterator[Waiting]:
    """Yield the waits that are in `rows` but not in `other_rows`. `item_lookup` covers the tokens of `rows`."""

    def missing(name: str) -> Iterator[Columns]:
        other_ids = {row["id"] for row in getattr(other_rows, name)}
        return (row for row in getattr(rows, name) if row["id"] not in other_ids)

    for task in missing("tasks"):
        view = task_view(task, instance.deployed.definition)
        yield Waiting(str(WaitKind.USER_TASK), task["element_id"], task["due_at"], view, _items(task, item_lookup))
    for job in missing("jobs"):
        if job["kind"] in _KINDS:
            due_at = job["due_at"] if job["kind"] == JobKind.TIMER else None
            yield Waiting(str(_KINDS[job["kind"]]), job["element_id"], due_at, items=_items(job, item_lookup))
    for row in missing("subscriptions"):
        yield Waiting(row["kind"], row["element_id"], items=_items(row, item_lookup))


def _items(row: Columns, item_lookup: Items) -> tuple[str, ...]:
    return item_lookup((row["wait_id"] or "").partition(":")[0])


def _children_left(instance: Run, before: OpenRows, process: RepairedProcess, item_lookup: Items) -> Iterator[Waiting]:
    """Yield the called instances that no token awaits any more. They are cancelled after the commit."""
    for child in before.children:
        if instance.state is not InstanceState.ACTIVE or not process.is_waiting(child["parent_wait_id"]):
            child_items = item_lookup(child["parent_wait_id"].partition(":")[0])
            yield Waiting(str(WaitKind.CHILD), child["parent_element_id"], items=child_items)


def _times(process: RepairedProcess, after: OpenRows) -> Iterator[TimeMove]:
    """Yield the old and new due time of each timer or task that the repair reopened."""
    due = {row["wait_id"]: row["due_at"] for row in (*after.jobs, *after.tasks) if row["wait_id"] is not None}
    for wait, choice, earlier in process.instance.decided:
        if wait.id in due and not earlier.decided_at:
            yield TimeMove.seen_at(process.instance.context.now, wait.element_id, choice, earlier.due_at, due[wait.id])


def _details(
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
