"""Reports executable elements that are missing from a file's drawing, because users would not see them."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from lxml import etree

from saanphaen.engine.bpmn import rules
from saanphaen.engine.bpmn.model import Process
from saanphaen.engine.bpmn.parse_context import ParseContext
from saanphaen.engine.bpmn.vocabulary import BPMNDI

_DRAWN: Final = etree.XPath("//di:BPMNShape/@bpmnElement | //di:BPMNEdge/@bpmnElement", namespaces={"di": BPMNDI})
_COLLAPSED: Final = etree.XPath("//di:BPMNShape[@isExpanded = 'false']/@bpmnElement", namespaces={"di": BPMNDI})
_PLANES: Final = etree.XPath("//di:BPMNPlane/@bpmnElement", namespaces={"di": BPMNDI})
_MAX_LISTED: Final = 5  # element IDs in one problem


def report_undrawn(root: etree._Element, processes: Iterable[Process], context: ParseContext) -> None:
    """Report the elements and flows that a partial drawing does not show.

    A file with no drawing gets an automatic layout instead. The content of a collapsed sub-process need not be drawn.
    """
    drawn = {str(element_ref).rpartition(":")[2] for element_ref in _DRAWN(root)}
    if not drawn:
        return
    hidden = set(map(str, _COLLAPSED(root))) - set(map(str, _PLANES(root)))
    for process in processes:
        if not process.executable or process.global_task:
            continue
        missing = [element for element in process.elements.values() if element.id not in drawn]
        undrawn_ids = [element.id for element in missing if not _is_inside(element.scope, hidden, process)]
        undrawn_flows = [flow for flow in process.flows.values() if flow.id not in drawn]
        undrawn_ids += [flow.id for flow in undrawn_flows if {flow.source, flow.target} <= drawn]
        if undrawn_ids:
            listed_ids = ", ".join(undrawn_ids[:_MAX_LISTED]) + (" …" if len(undrawn_ids) > _MAX_LISTED else "")
            problem = rules.NOT_DRAWN.problem(
                element_id=undrawn_ids[0], file=context.file, elements=listed_ids, count=len(undrawn_ids)
            )
            context.problems.append(problem)


def _is_inside(scope: str, hidden: set[str], process: Process) -> bool:
    while scope in process.elements:
        if scope in hidden:
            return True
        scope = process.elements[scope].scope
    return False
