"""Tells the tasks that lead a plan to its end from its side tasks, using the diagram version that the plan runs on."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from functools import cache
from typing import Final

from engine import ElementKind, EventKind, Instance, Process, Task, UnitOfWork, walk_from
from workflows.plans.editions.lifecycle import find_document
from workflows.plans.rules.paper_source import RECORD_LETTER
from workflows.processes.deploy_rules.paths import Ways

_PLAN_PROCESSES: Final = frozenset({"provincial-plan", "cluster-plan", "action-plan"})
_FINAL_ACTIONS: Final = frozenset({"plan.announce", "plan.keep_unchanged", "plan.end"})


def side_elements(process: Process) -> set[str]:
    """Return the elements that lead to no end of the plan, and the branches that a sub-process does not wait for."""
    ways = Ways(process)
    side = set(_optional_branches(ways))
    endings = [element.id for element in ways.elements if element.work and element.work.type.text in _FINAL_ACTIONS]
    if endings:
        side |= set(process.children[process.id]) - ways.leading_to(endings, ())
    return set(walk_from(side, lambda element_id: process.children.get(element_id, ())))


def side_task_ids(read: UnitOfWork, tasks: Collection[Task]) -> set[str]:
    """Return the side tasks among tasks of plans. A called process takes the place of its call activity."""
    side_in = cache(lambda definition_id: side_elements(read.deployments.process(definition_id)))
    instances = _with_callers(read, {task.instance_id for task in tasks if task.process_id not in _PLAN_PROCESSES})

    def is_side(owner: Task | Instance, instance_id: str, element_id: str | None) -> bool:
        if element_id in side_in(owner.definition_id):
            return True
        # The letter with the review's result is recorded in a process of its own, for which the plan waits.
        if owner.process_id in {*_PLAN_PROCESSES, RECORD_LETTER[0]}:
            return False
        instance = instances[instance_id]
        caller = instances.get(instance.parent_id or "")
        return caller is None or is_side(caller, caller.id, instance.parent_element_id)

    return {task.id for task in tasks if is_side(task, task.instance_id, task.element_id)}


def is_side_task(read: UnitOfWork, task: Task) -> bool:
    """Return whether any task is a side task of a plan."""
    key = task.business_key or ""
    has_plan = task.process_id in _PLAN_PROCESSES or ("/" in key and find_document(read.session, key) is not None)
    return has_plan and bool(side_task_ids(read, [task]))


def _optional_branches(ways: Ways) -> Iterator[str]:
    """Yield the elements of parallel branches that another branch cancels by ending their sub-process."""
    process = ways.process

    def following(element_id: str) -> list[str]:
        return [process.flows[flow].target for flow in process.elements[element_id].outgoing]

    terminating = {
        element.id for element in ways.elements if any(event.kind is EventKind.TERMINATE for event in element.events)
    }
    for gateway in ways.elements:
        if gateway.kind is ElementKind.PARALLEL_GATEWAY and gateway.scope != process.id:
            branches = [set(walk_from([start], following)) for start in following(gateway.id)]
            deciding = {element_id for branch in branches if branch & terminating for element_id in branch}
            for branch in branches:
                if deciding and deciding.isdisjoint(branch):
                    yield from branch


def _with_callers(read: UnitOfWork, instance_ids: set[str]) -> dict[str, Instance]:
    instances: dict[str, Instance] = {}
    while instance_ids:
        found = read.instances.get_many(instance_ids)
        instances |= found
        called = (instance for instance in found.values() if instance.process_id not in _PLAN_PROCESSES)
        instance_ids = {instance.parent_id for instance in called if instance.parent_id} - instances.keys()
    return instances
