"""Makes the diagram with which a new process begins."""

from __future__ import annotations

import secrets
from typing import Final

from markupsafe import escape

_EMPTY_DIAGRAM_XML: Final = """<?xml version="1.0" encoding="UTF-8"?>
<bpmn:definitions xmlns:bpmn="http://www.omg.org/spec/BPMN/20100524/MODEL" \
xmlns:bpmndi="http://www.omg.org/spec/BPMN/20100524/DI" xmlns:dc="http://www.omg.org/spec/DD/20100524/DC" \
xmlns:saanphaen="https://saanphaen.org/schema/1.0" xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" \
xmlns:modeler="http://camunda.org/schema/modeler/1.0" id="definitions-{key}" \
targetNamespace="https://saanphaen.org/process" modeler:executionPlatform="Camunda Cloud" \
modeler:executionPlatformVersion="8.6.0">
  <bpmn:process id="{key}" name="{name}" isExecutable="true">
    <bpmn:startEvent id="start" />
  </bpmn:process>
  <bpmndi:BPMNDiagram id="diagram">
    <bpmndi:BPMNPlane id="plane" bpmnElement="{key}">
      <bpmndi:BPMNShape id="start_shape" bpmnElement="start">
        <dc:Bounds x="180" y="160" width="36" height="36" />
      </bpmndi:BPMNShape>
    </bpmndi:BPMNPlane>
  </bpmndi:BPMNDiagram>
</bpmn:definitions>
"""


def new_diagram(name: str) -> dict[str, bytes]:
    """Return the files of a new process with this name and a random process ID."""
    key = f"process-{secrets.token_hex(4)}"
    return {f"{key}.bpmn": _EMPTY_DIAGRAM_XML.format(key=key, name=escape(name)).encode()}
