"""Reads global tasks, which call activities refer to. Each becomes a process with a single task."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn.model import ElementKind, Process
from saanphaen.engine.bpmn.nodes import read_node
from saanphaen.engine.bpmn.parse_context import ParseContext
from saanphaen.engine.bpmn.roots import Roots
from saanphaen.engine.bpmn.vocabulary import bpmn

GLOBAL_TASKS: Final = {
    bpmn("globalTask"): ElementKind.TASK,
    bpmn("globalUserTask"): ElementKind.USER_TASK,
    bpmn("globalManualTask"): ElementKind.MANUAL_TASK,
    bpmn("globalScriptTask"): ElementKind.SCRIPT_TASK,
    bpmn("globalBusinessRuleTask"): ElementKind.BUSINESS_RULE_TASK,
}
_TASK_ID_SUFFIX: Final = ".task"  # appended to the process ID to name its only element


def read_global_task(xml: etree._Element, roots: Roots, context: ParseContext) -> Process:
    """Read a global task as a process. It is not executable until `mark_called_global_tasks` finds a caller."""
    context.process = str(xml.get("id", ""))
    element = read_node(xml, GLOBAL_TASKS[str(xml.tag)], context.process, roots, context).element
    context.process = ""
    task = replace(element, id=f"{element.id}{_TASK_ID_SUFFIX}")
    return Process(
        id=element.id,
        name=element.name,
        executable=False,
        version_tag=None,
        elements={task.id: task} if element.id else {},
        flows={},
        children={element.id: (task.id,) if element.id else ()},
        documentation=element.documentation,
        global_task=True,
        line=element.line,
    )


def mark_called_global_tasks(processes: Iterable[Process]) -> tuple[Process, ...]:
    """Mark a global task as executable if an executable process in the same file calls it."""
    processes = tuple(processes)
    called = {
        element.call.process_id.text.strip()
        for process in processes
        for element in process.elements.values()
        if process.executable and element.call is not None and not element.call.process_id.is_feel
    }
    return tuple(
        replace(process, executable=True) if process.global_task and process.id in called else process
        for process in processes
    )
