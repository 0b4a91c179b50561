"""Writes the IDs that the reader generated into the sequence flows that have no ID in the file."""

from __future__ import annotations

from lxml import etree

from saanphaen.engine.bpmn.model import Definitions
from saanphaen.engine.bpmn.vocabulary import SEQUENCE_FLOW


def write_generated_flow_ids(root: etree._Element, definitions: Definitions) -> None:
    """Set `id` on each flow in the XML that lacks one, matching it to a parsed flow by source and target."""
    existing_ids = {xml.get("id") for xml in root.iter(SEQUENCE_FLOW)}
    generated_ids: dict[tuple[str, str], list[str]] = {}
    for process in definitions.processes:
        for flow in process.flows.values():
            if flow.id not in existing_ids:
                generated_ids.setdefault((flow.source, flow.target), []).append(flow.id)
    for xml in root.iter(SEQUENCE_FLOW):
        ids = (
            []
            if xml.get("id")
            else generated_ids.get((str(xml.get("sourceRef")).strip(), str(xml.get("targetRef")).strip()))
        )
        if ids:
            xml.set("id", ids.pop(0))
