"""Reads the sequence flows of a process, generates missing IDs and connects the flows to their nodes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from lxml import etree

from saanphaen.engine.bpmn import rules, vocabulary
from saanphaen.engine.bpmn.model import Expression, SequenceFlow
from saanphaen.engine.bpmn.nodes import ParsedNode
from saanphaen.engine.bpmn.parse_context import Attributes, ParseContext
from saanphaen.engine.bpmn.roots import read_formal_expression
from saanphaen.engine.bpmn.settings import Settings, read_extensions, read_saanphaen_attributes


def move_flows_to_their_process(processes: Sequence[etree._Element], context: ParseContext) -> None:
    """Move each flow into the process that contains its ends. Some tools put all flows in the first pool.

    A flow between two pools is reported and removed.
    """
    if len(processes) == 1:
        return
    process_by_node_id = {
        node.get("id"): process for process in processes for node in process.iter(*vocabulary.NODE_KINDS)
    }
    crossing: list[etree._Element] = []
    for process in processes:
        for xml in list(process.iter(vocabulary.SEQUENCE_FLOW)):
            source, target = (
                process_by_node_id.get((xml.get(end) or "").strip()) for end in ("sourceRef", "targetRef")
            )
            if source is None or target is None or source is target is process:
                continue
            if source is target:
                source.append(xml)
                continue
            facts = {"source": source.get("id"), "target": target.get("id")}
            context.report(rules.FLOW_BETWEEN_POOLS, xml, xml.get("id"), **facts)
            crossing.append(xml)
    crossing_ids = {xml.get("id") for xml in crossing}
    flow_refs = (
        flow_ref
        for process in processes
        for flow_ref in process.iter(vocabulary.INCOMING, vocabulary.OUTGOING)
        if crossing
    )
    for xml in (*crossing, *[flow_ref for flow_ref in flow_refs if (flow_ref.text or "").strip() in crossing_ids]):
        parent = xml.getparent()
        if parent is not None:
            parent.remove(xml)


class FlowReader:
    """Reads sequence flows, and keeps those whose source and target both exist."""

    def __init__(self, context: ParseContext) -> None:
        self._context = context
        self._pending: list[tuple[etree._Element, str]] = []
        self._next_number: dict[str, int] = {}
        self.flows_by_id: dict[str, SequenceFlow] = {}
        # Flow IDs by the ID of the node that they enter or leave.
        self.incoming: dict[str, list[str]] = {}
        self.outgoing: dict[str, list[str]] = {}

    def queue_flow(self, xml: etree._Element, scope: str) -> None:
        """Queue a flow, to be read later by `connect`."""
        self._pending.append((xml, scope))

    def connect(self, nodes: Mapping[str, ParsedNode]) -> None:
        """Read all queued flows in document order."""
        used_ids = {xml.get("id") for xml, _ in self._pending} | set(nodes)
        for xml, scope in self._pending:
            flow = self._read(xml, scope, nodes, used_ids)
            if flow is None or flow.id in self.flows_by_id:
                continue
            self.flows_by_id[flow.id] = flow
            self.outgoing.setdefault(flow.source, []).append(flow.id)
            self.incoming.setdefault(flow.target, []).append(flow.id)

    def check_listed_flows(self, node: ParsedNode, context: ParseContext) -> None:
        """Report where a node's incoming or outgoing list contradicts the flows. The flows take precedence."""
        element = node.element
        for direction, listed in (("incoming", node.incoming), ("outgoing", node.outgoing)):
            for reference in filter(None, listed):
                flow = self.flows_by_id.get(reference)
                if flow is None:
                    facts = {"attribute": direction, "reference": reference}
                    rule = rules.DANGLING_REFERENCE
                elif element.id == (flow.target if direction == "incoming" else flow.source):
                    continue
                else:
                    facts = {"flow": flow.id, "direction": direction, "source": flow.source, "target": flow.target}
                    rule = rules.FLOW_MISMATCH
                problem = rule.problem(element_id=element.id, file=context.file, line=element.line, **facts)
                # A violation of the standard that does not affect execution is only a warning.
                context.problems.append(rules.downgrade_for_non_executed_part(problem))

    def _read(
        self, xml: etree._Element, scope: str, nodes: Mapping[str, ParsedNode], used_ids: set[str | None]
    ) -> SequenceFlow | None:
        attributes = Attributes(xml, self._context)
        source = (attributes.text("sourceRef") or "").strip()
        target = (attributes.text("targetRef") or "").strip()
        flow_id = attributes.name("id") or self._generate_id(source, target, used_ids)
        attributes.element_id = flow_id
        name = attributes.name("name")
        settings = Settings()
        read_saanphaen_attributes(attributes, settings.properties)
        # Closing records the attributes that were not read, for validation to report.
        attributes.close()
        condition: Expression | None = None
        for child in xml.iterchildren("*"):
            if child.tag == vocabulary.CONDITION_EXPRESSION:
                condition = read_formal_expression(child, self._context, flow_id, is_condition=True)
            elif child.tag == vocabulary.EXTENSION_ELEMENTS:
                read_extensions(child, settings, None, flow_id, self._context)
            elif child.tag != vocabulary.DOCUMENTATION:
                self._context.record_unread(child, flow_id)
        for attribute, reference in (("sourceRef", source), ("targetRef", target)):
            if reference not in nodes:
                self._context.report_dangling(xml, flow_id, attribute, reference)
        if source not in nodes or target not in nodes:
            return None
        return SequenceFlow(
            flow_id, source, target, condition, name, scope=scope, properties=settings.properties, line=xml.sourceline
        )

    def _generate_id(self, source: str, target: str, used_ids: set[str | None]) -> str:
        """Derive a flow ID from its ends, not from its position in the file, because saved state stores it."""
        stem = f"flow_{source}_{target}"
        number = self._next_number.get(stem, 1)
        flow_id = stem if number == 1 else f"{stem}_{number}"
        while flow_id in used_ids:
            number += 1
            flow_id = f"{stem}_{number}"
        self._next_number[stem] = number + 1
        used_ids.add(flow_id)
        return flow_id
