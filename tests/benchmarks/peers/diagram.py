"""The measured process: a draft, a gateway and a signature. The engines differ only in how they write expressions."""

from __future__ import annotations

_DIAGRAM = """<?xml version="1.0" encoding="UTF-8"?>
<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xmlns:vendor="{namespace}" id="peers" targetNamespace="https://saanphaen.org/bench">
  <process id="approval" isExecutable="true">
    <startEvent id="start"/>
    <userTask id="draft" name="จัดทำร่างแผนพัฒนาจังหวัด" {planners}
    <exclusiveGateway id="decision" default="to_refused"/>
    <userTask id="sign" name="ลงนามแผนพัฒนาจังหวัด" {governor}
    <endEvent id="signed"/>
    <endEvent id="refused"/>
    <sequenceFlow id="to_draft" sourceRef="start" targetRef="draft"/>
    <sequenceFlow id="to_decision" sourceRef="draft" targetRef="decision"/>
    <sequenceFlow id="to_sign" sourceRef="decision" targetRef="sign">
      <conditionExpression xsi:type="tFormalExpression">{approved}</conditionExpression>
    </sequenceFlow>
    <sequenceFlow id="to_refused" sourceRef="decision" targetRef="refused"/>
    <sequenceFlow id="to_signed" sourceRef="sign" targetRef="signed"/>
  </process>
</definitions>
"""
_ASSIGNMENT_ELEMENT = (
    '><extensionElements><vendor:userTask/><vendor:assignmentDefinition candidateGroups="{}"/>'
    "</extensionElements></userTask>"
)
_ASSIGNMENT_ATTRIBUTE = 'vendor:candidateGroups="{}"/>'
# Each engine's namespace, its form of an expression, and the end of a user task that has candidate groups.
_DIALECTS = {
    "Saanphaen": ("http://camunda.org/schema/zeebe/1.0", "={}", _ASSIGNMENT_ELEMENT),
    "Camunda": ("http://camunda.org/schema/1.0/bpmn", "${{{}}}", _ASSIGNMENT_ATTRIBUTE),
    "Operaton": ("http://operaton.org/schema/1.0/bpmn", "${{{}}}", _ASSIGNMENT_ATTRIBUTE),
    "Flowable": ("http://flowable.org/bpmn", "${{{}}}", _ASSIGNMENT_ATTRIBUTE),
}


def diagram_for(engine_name: str) -> str:
    """Return the process as BPMN in an engine's dialect."""
    namespace, expression, assignment = _DIALECTS[engine_name]
    return _DIAGRAM.format(
        namespace=namespace,
        planners=assignment.format(expression.format("planners")),
        governor=assignment.format(expression.format("governor")),
        approved=expression.format("approved"),
    )
