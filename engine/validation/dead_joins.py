"""Finds parallel joins that can never fire.

A join waits for a token on every incoming flow. It never fires if one of those flows is unreachable, or if two of them
are alternative branches of one decision.
"""

from __future__ import annotations

from saanphaen.engine.bpmn.model import ElementKind, Process
from saanphaen.engine.validation.catalogue import structure
from saanphaen.engine.validation.dominators import ExclusiveFlowFinder
from saanphaen.engine.validation.reachability import entry_element_ids, reached_elements
from saanphaen.engine.validation.report import ProblemCollector


def check_dead_joins(process: Process, report: ProblemCollector) -> None:
    """Warn about each join that can never fire, naming the flows that it would wait for forever."""
    joins = [
        element
        for element in process.elements.values()
        if element.kind is ElementKind.PARALLEL_GATEWAY and len(element.incoming) > 1
    ]
    if not joins:
        return
    reached = reached_elements(process, joins_wait=False)
    reached_with_waiting = reached_elements(process, joins_wait=True)
    alternatives = ExclusiveFlowFinder(process, entry_element_ids(process, process.id))
    for element in joins:
        sources = [process.flows[flow_id].source for flow_id in element.incoming]
        if (
            element.id in reached
            and element.id not in reached_with_waiting
            and any(source in reached_with_waiting for source in sources)
        ):
            missing = [
                flow_id for flow_id in element.incoming if process.flows[flow_id].source not in reached_with_waiting
            ]
            report(structure.JOIN_NEVER_FIRES, element, flows=", ".join(missing))
        elif flows := alternatives.exclusive_flows_into(element):
            report(structure.JOIN_NEVER_FIRES, element, flows=", ".join(flows))
