"""The BPMN fragments and forms of inserted steps. Each step gets its own form and its own result variable."""

from __future__ import annotations

import json
from typing import Final

# Thai labels: "Approve", "Return for correction" and "Correct according to the remarks".
APPROVE: Final = "เห็นชอบ"
RETURN: Final = "ส่งกลับแก้ไข"
CORRECT: Final = "แก้ไขตามข้อสังเกต"

_FRAGMENT: Final = """<bpmn:definitions xmlns:bpmn="http://www.omg.org/spec/BPMN/20100524/MODEL"
  xmlns:zeebe="http://camunda.org/schema/zeebe/1.0"><bpmn:process id="piece" isExecutable="true">
<bpmn:startEvent id="start" /><bpmn:endEvent id="next" />
<bpmn:sequenceFlow id="begin" sourceRef="start" targetRef="task" />
<bpmn:userTask id="task"><bpmn:extensionElements><zeebe:userTask /><zeebe:formDefinition formId="{key}" />
<zeebe:ioMapping><zeebe:output source="={{{answers}}}" target="{key}" /></zeebe:ioMapping>
</bpmn:extensionElements></bpmn:userTask>{rest}</bpmn:process></bpmn:definitions>"""
_PLAIN_FLOW_XML: Final = '<bpmn:sequenceFlow id="flow" sourceRef="task" targetRef="next" />'
_APPROVAL_GATEWAY_XML: Final = f"""<bpmn:sequenceFlow id="flow" sourceRef="task" targetRef="decided" />
<bpmn:exclusiveGateway id="decided" name="ผลตรวจ" default="approved" />
<bpmn:sequenceFlow id="approved" name="{APPROVE}" sourceRef="decided" targetRef="next" />"""
_OUTCOME_FIELD: Final = {
    "id": "outcome",
    "type": "radio",
    "key": "outcome",
    "label": "ผลตรวจ",
    "validate": {"required": True},
    "values": [
        {"label": APPROVE, "value": "approve", "explain": "ไปขั้นตอนถัดไป"},
        {"label": RETURN, "value": "return", "reasonRequired": True, "quiet": True},
    ],
    "saanphaen": {"role": "outcome", "reason": "comment"},
}
_COMMENT_FIELD: Final = {
    "id": "comment",
    "type": "textarea",
    "key": "comment",
    "label": "เหตุผลหรือข้อสังเกต",
    "validate": {"maxLength": 5000},
}


def fragment(key: str, *, approval: bool) -> bytes:
    """Return a task whose form and result are named `key`. An approval includes its gateway."""
    answers = "outcome: outcome, comment: comment" if approval else "comment: comment"
    return _FRAGMENT.format(
        key=key, answers=answers, rest=_APPROVAL_GATEWAY_XML if approval else _PLAIN_FLOW_XML
    ).encode()


def form(key: str, *, approval: bool) -> bytes:
    """Return the form with the ID `key`."""
    components = [_OUTCOME_FIELD, _COMMENT_FIELD] if approval else [_COMMENT_FIELD]
    schema = {"type": "default", "id": key, "schemaVersion": 17, "components": components}
    return json.dumps(schema, ensure_ascii=False, indent=2).encode()
