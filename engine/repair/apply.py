"""Carries a repair out on a locked run, and tells what it has come to: the rows of the run before and after."""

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
"""Tells on which items of multi-instances a token works, by its id."""


def carry_out(
    run: Run, plan: RepairPlan, steps: Sequence[RepairStep], reason: str, *, revision: int, **also: object
) -> RepairVerdict:
    """Do the steps of a repair that concern tokens and variables; `revision` is that of the run before all of it.

    What `also` says stands in its line of history.

    Raises:
        RepairRefused: Something is in the way; what was written until then has to be taken back.
    """
    tx, before = run.tx, OpenRows.read(run.tx, run.id)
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
    after, found = OpenRows.read(tx, run.id), repaired[-1]
    ended = [*only_in(run, before, after, items_at(tokens)), *_children_left(run, before, found, items_at(tokens))]
    opened = list(only_in(run, after, before, found.items_of))
    moved = tuple(_times(found, after))
    run.record(REPAIRED, None, _details(steps, tokens, ended, opened, moved) | {"reason": reason, **also}, by=tx.actor)
    tx.emit(InstanceRepaired(**run_facts(tx, run), reason=reason, variables=submitted))
    run.save()
    path = tx.connection.execute(_PATH, {"run": run.id, "since": revision}).scalars().all()
    obstacles = tuple(dict.fromkeys(found.instance.obstacles))
    verdict = RepairVerdict(
        str(run.id), revision, obstacles, tuple(ended), tuple(opened), moved, tuple(map(str, path)), run.state
    )
    if obstacles:
        raise RepairRefused(verdict)
    return verdict


# -- times that ran before -------------------------------------------------------------------------------------------


def _earlier(run: Run, beside: OpenRows, visited: Mapping[str, dt.datetime]) -> Iterator[Earlier]:
    """Yield the times of a run, the latest first: of its tasks, of timers that run, and of those that are over."""
    process = run.deployed.process
    tasks = run.tx.connection.execute(_TASKS, {"run": run.id}).mappings().all()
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
    running = [job for job in beside.jobs if job["kind"] == JobKind.TIMER]
    several = [element.id for element in process.elements.values() if sum(map(_is_timer, element.events)) > 1]
    for job in reversed(running):
        element = process.elements[job["element_id"]]
        due_at = None if element.id in several else job["due_at"]
        has_fired = ":" in job["wait_id"]
        follows = _followed(element)
        yield Earlier(
            element.id, job["wait_id"], job["created_at"], due_at, is_open=True, has_fired=has_fired, decided_at=follows
        )
    yield from _over(run, process, visited)


def _over(run: Run, process: Process, visited: Mapping[str, dt.datetime]) -> Iterator[Earlier]:
    """Yield the timers that have run at elements to which the run has come: they are counted from when it last did."""
    fired = {row.element_id: row.at for row in run.tx.connection.execute(_FIRED, {"run": run.id})}
    for element in process.elements.values():
        began = visited.get(element.attached_to or element.id)
        if began is not None and any(map(_is_timer, element.events)):
            has_fired = element.id in fired and fired[element.id] >= began
            yield Earlier(element.id, "", began, has_fired=has_fired, decided_at=_followed(element))


def _is_timer(definition: Any) -> bool:
    return definition.timer is not None


def _followed(element: Element) -> str:
    """Return the task for whose due date a timer stands; empty where it has a time of its own."""
    return element.attached_to or "" if stands_for_due(element) else ""


# -- before and after -------------------------------------------------------------------------------------------------


def items_at(tokens: Mapping[str, Token]) -> Items:
    """Return what tells on which items each of these tokens works."""
    return lambda token: tokens[token].items if token in tokens else ()


def only_in(run: Run, these: OpenRows, others: OpenRows, items: Items) -> Iterator[Waiting]:
    """Yield what a run waits for in one of two states and not in the other; `items` knows the tokens of the first."""

    def missing(name: str) -> Iterator[Columns]:
        known = {row["id"] for row in getattr(others, name)}
        return (row for row in getattr(these, name) if row["id"] not in known)

    for task in missing("tasks"):
        view = task_view(task, run.deployed.definition)
        yield Waiting(str(WaitKind.USER_TASK), task["element_id"], task["due_at"], view, _items(task, items))
    for job in missing("jobs"):
        if job["kind"] in _KINDS:
            due_at = job["due_at"] if job["kind"] == JobKind.TIMER else None
            yield Waiting(str(_KINDS[job["kind"]]), job["element_id"], due_at, items=_items(job, items))
    for row in missing("subscriptions"):
        yield Waiting(row["kind"], row["element_id"], items=_items(row, items))


def _items(row: Columns, items: Items) -> tuple[str, ...]:
    return items((row["wait_id"] or "").partition(":")[0])


def _children_left(run: Run, before: OpenRows, process: RepairedProcess, items: Items) -> Iterator[Waiting]:
    """Yield the called processes for which nobody waits any more: they are called off after the commit."""
    for child in before.children:
        if run.state is not InstanceState.ACTIVE or not process.is_waiting(child["parent_wait_id"]):
            own = items(child["parent_wait_id"].partition(":")[0])
            yield Waiting(str(WaitKind.CHILD), child["parent_element_id"], items=own)


def _times(process: RepairedProcess, after: OpenRows) -> Iterator[TimeMove]:
    """Yield what became of the times that began anew."""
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
    done = []
    for step in steps:
        at = [tokens[token] for token in step.tokens if token in tokens]
        told = {
            "at": [one.element_id for one in at],
            "items": [list(one.items) for one in at] if any(one.items for one in at) else [],
            "to": step.to,
            "variables": dict(step.variables),
            "basis": step.basis.strip(),
            "scope": tokens[step.scope].element_id if step.scope in tokens else "",
        }
        done.append({"act": str(step.act), **{name: value for name, value in told.items() if value}})
    return {
        "steps": done,
        "before": [[one.kind, one.element_id, one.due_at, *one.items] for one in ended],
        "after": [[one.kind, one.element_id, one.due_at, *one.items] for one in opened],
        "times": [[time.element_id, str(time.choice), time.before, time.after] for time in times],
    }
