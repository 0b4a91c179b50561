"""Separates the tasks that lead a plan to its end from its side tasks, using the plan's diagram version."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from typing import Final

from saanphaen.engine import Cache, ElementKind, EventKind, Process, Task, UnitOfWork, walk_from
from saanphaen.workflows.core.process_ids import PLAN_PROCESSES
from saanphaen.workflows.plans.editions.lifecycle import find_document
from saanphaen.workflows.plans.rules.paper_source import RECORD_LETTER
from saanphaen.workflows.plans.tracking.callers import with_callers
from saanphaen.workflows.processes.deploy_rules.paths import ProcessGraph

_FINAL_ACTIONS: Final = frozenset({"plan.announce", "plan.keep_unchanged", "plan.end"})
_side_elements: Final = Cache[int, tuple[Process, set[str]]](64)
"""Side elements by the `id()` of a process model. Each entry holds its model, so the id cannot be reused."""


def side_elements(process: Process) -> set[str]:
    """Return the elements that lead to no end of the plan, and the branches that a sub-process does not wait for."""
    paths = ProcessGraph(process)
    side = set(_optional_branches(paths))
    endings = [element.id for element in paths.elements if element.work and element.work.type.text in _FINAL_ACTIONS]
    if endings:
        side |= set(process.children[process.id]) - paths.leading_to(endings, ())
    return set(walk_from(side, lambda element_id: process.children.get(element_id, ())))


def side_task_ids(read: UnitOfWork, tasks: Collection[Task]) -> set[str]:
    """Return the side tasks among tasks of plans. A called process takes the place of its call activity."""
    called = {int(task.instance_id) for task in tasks if task.process_id not in PLAN_PROCESSES}
    instances = with_callers(read.session, called)

    def is_side(definition_id: int, instance_id: int, element_id: str | None) -> bool:
        process = read.deployments.process(definition_id)
        if element_id in _side_elements.get_or_load(id(process), lambda: (process, side_elements(process)))[1]:
            return True
        # The letter with the review's result is recorded in a process of its own, for which the plan waits.
        if process.id in {*PLAN_PROCESSES, RECORD_LETTER[0]}:
            return False
        instance = instances[instance_id]
        caller = instances.get(instance.parent_id or 0)
        return caller is None or is_side(caller.definition_id, caller.id, instance.parent_element_id)

    return {task.id for task in tasks if is_side(task.definition_id, int(task.instance_id), task.element_id)}


def is_side_task(read: UnitOfWork, task: Task) -> bool:
    """Return whether a task, which may belong to any process, is a side task of a plan."""
    key = task.business_key or ""
    has_plan = task.process_id in PLAN_PROCESSES or ("/" in key and find_document(read.session, key) is not None)
    return has_plan and bool(side_task_ids(read, [task]))


def _optional_branches(paths: ProcessGraph) -> Iterator[str]:
    """Yield the elements of parallel branches that another branch cancels by ending their sub-process."""
    process = paths.process

    def following(element_id: str) -> list[str]:
        return [process.flows[flow].target for flow in process.elements[element_id].outgoing]

    terminating = {
        element.id for element in paths.elements if any(event.kind is EventKind.TERMINATE for event in element.events)
    }
    for gateway in paths.elements:
        if gateway.kind is ElementKind.PARALLEL_GATEWAY and gateway.scope != process.id:
            branches = [set(walk_from([start], following)) for start in following(gateway.id)]
            deciding = {element_id for branch in branches if branch & terminating for element_id in branch}
            for branch in branches:
                if deciding and deciding.isdisjoint(branch):
                    yield from branch
