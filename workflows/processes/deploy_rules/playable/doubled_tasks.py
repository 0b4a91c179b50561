"""Confirms on the engine that a path opens one task twice.

The real diagram needs a plan, people and calendars. The replay therefore uses an outline of the task's scope, with the
same flows and joins, in which each element is a task that takes the flows that the path names.
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import closing
from functools import lru_cache
from typing import Final

from lxml import etree

from saanphaen import engine
from saanphaen.engine import ElementKind, EngineError, PathStep, Process, Rule, Severity

TASK_DOUBLED: Final = Rule(
    "task_doubled",
    "This task can open a second time while it is still open, so the same work would be done twice.",
    "Join the parallel paths before work is returned or passed on. For several approvers, insert one approval that "
    "all of them must give.",
    Severity.WARNING,
)
_BPMN: Final = "{http://www.omg.org/spec/BPMN/20100524/MODEL}"
_JOINS: Final = frozenset({ElementKind.PARALLEL_GATEWAY, ElementKind.INCLUSIVE_GATEWAY})


def replay_doubles_task(process: Process, path: Sequence[PathStep]) -> bool:
    """Return whether the last step of a path has two open tasks after the engine has followed the path."""
    task = process.elements[path[-1].element_id]
    links = engine.link_targets(process)
    moves: list[tuple[str, tuple[str, ...]]] = []
    for step in path:
        element = process.elements[step.element_id]
        if element.scope != task.scope:
            continue
        if element.kind is ElementKind.START_EVENT:
            moves.clear()  # Only the last pass through a sub-process counts.
        if element.attached_to:
            moves.append((element.attached_to, (element.id,)))
        if step.flows or element.id in links:
            moves.append((element.id, step.flows or (element.id,)))
    return bool(moves) and _open_tasks(_outline(process, task.scope, moves[0][0]), tuple(moves)).count(task.id) > 1


@lru_cache(maxsize=16)
def _open_tasks(outline: bytes, moves: tuple[tuple[str, tuple[str, ...]], ...]) -> tuple[str, ...]:
    """Return the elements of the tasks that are open after the moves, or none if the engine refuses a move."""
    try:
        with closing(engine.Rehearsal({"outline.bpmn": outline})) as rehearsal:
            rehearsal.start()
            for element_id, flows in moves:
                rehearsal.complete(element_id, {"taken": list(flows)})
            return tuple(task.element_id for task in rehearsal.tasks)
    except EngineError:
        return ()


def _outline(process: Process, scope: str, first: str) -> bytes:
    """Return the outline of a scope. A boundary event or link becomes a flow that is taken by the event's ID."""
    root = etree.Element(f"{_BPMN}definitions", id="outline.file", targetNamespace="urn:outline")
    body = etree.SubElement(root, f"{_BPMN}process", id="outline.process", isExecutable="true")
    links = engine.link_targets(process)
    joins = {name: f"{name}.join" for name in process.children[scope] if process.elements[name].kind in _JOINS}

    def connect(source: str, target: str, name: str = "") -> None:
        flow = etree.SubElement(
            body, f"{_BPMN}sequenceFlow", id=f"flow.{len(body)}", sourceRef=source, targetRef=target
        )
        if name:
            etree.SubElement(flow, f"{_BPMN}conditionExpression").text = f'=list contains(taken, "{name}")'

    def exits(element_id: str) -> dict[str, str]:
        element = process.elements[element_id]
        targets = {flow: process.flows[flow].target for flow in element.outgoing}
        targets |= {event: event for event in element.boundary}
        return {element_id: links[element_id]} if element_id in links else targets

    etree.SubElement(body, f"{_BPMN}startEvent", id="outline.start")
    connect("outline.start", first)
    for element_id in engine.walk_from([first], lambda name: exits(name).values()):
        etree.SubElement(body, f"{_BPMN}userTask", id=element_id)
        if element_id in joins:
            etree.SubElement(body, f"{_BPMN}{process.elements[element_id].kind}", id=joins[element_id])
            connect(joins[element_id], element_id)
        for name, target in exits(element_id).items():
            connect(element_id, joins.get(target, target), name)
    return etree.tostring(root)
