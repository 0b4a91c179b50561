"""Files that are drawn only in part: what runs and has no shape or line is told, since nobody would see it."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from lxml import etree

from engine.bpmn import rules
from engine.bpmn.model import Process
from engine.bpmn.parse_context import ParseContext
from engine.bpmn.vocabulary import BPMNDI

_DRAWN: Final = etree.XPath("//di:BPMNShape/@bpmnElement | //di:BPMNEdge/@bpmnElement", namespaces={"di": BPMNDI})
_COLLAPSED: Final = etree.XPath("//di:BPMNShape[@isExpanded = 'false']/@bpmnElement", namespaces={"di": BPMNDI})
_PLANES: Final = etree.XPath("//di:BPMNPlane/@bpmnElement", namespaces={"di": BPMNDI})
_MOST: Final = 5  # that are named


def tell_undrawn(root: etree._Element, processes: Iterable[Process], context: ParseContext) -> None:
    """Report elements and flows without a place in a drawing that shows others.

    A file without any drawing gets one. What is inside a collapsed sub-process may be left out.
    """
    drawn = {str(found).rpartition(":")[2] for found in _DRAWN(root)}
    if not drawn:
        return
    hidden = set(map(str, _COLLAPSED(root))) - set(map(str, _PLANES(root)))
    for process in processes:
        if not process.executable or process.global_task:
            continue
        missing = [element for element in process.elements.values() if element.id not in drawn]
        unseen = [element.id for element in missing if not _is_inside(element.scope, hidden, process)]
        lines = [flow for flow in process.flows.values() if flow.id not in drawn]
        unseen += [flow.id for flow in lines if {flow.source, flow.target} <= drawn]
        if unseen:
            told = ", ".join(unseen[:_MOST]) + (" …" if len(unseen) > _MOST else "")
            problem = rules.NOT_DRAWN.problem(element_id=unseen[0], file=context.file, elements=told, count=len(unseen))
            context.problems.append(problem)


def _is_inside(scope: str, hidden: set[str], process: Process) -> bool:
    while scope in process.elements:
        if scope in hidden:
            return True
        scope = process.elements[scope].scope
    return False
