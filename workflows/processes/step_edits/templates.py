"""The BPMN fragments and forms of inserted steps. Each step gets its own form and its own result variable."""

from __future__ import annotations

import json
import re
from collections.abc import Sequence
from typing import Final

from saanphaen.engine import Element, Expression, MultiInstance
from saanphaen.workflows.core.job_types import NOTIFY, PLAN_FACTS
from saanphaen.workflows.processes.conditional_steps import SPLIT_PREFIX
from saanphaen.workflows.processes.stages.marks import NEXT_STAGE_PREFIX
from saanphaen.workflows.processes.tasks.return_paths import RETURN_GATEWAY_PREFIX

# Thai labels: "Approve", "Return for correction", "Correct according to the remarks" and "No".
APPROVE: Final = "เห็นชอบ"
RETURN: Final = "ส่งกลับแก้ไข"
CORRECT: Final = "แก้ไขตามข้อสังเกต"
NO: Final = "ไม่ใช่"
# "Refuse and end the case" and "Rejected".
REFUSE: Final = "ไม่เห็นชอบและยุติเรื่อง"
REFUSED: Final = "ไม่ได้รับความเห็นชอบ"
# "The due date has passed" and "Lapsed, not approved".
OVERDUE: Final = "พ้นกำหนดเวลา"
LAPSED: Final = "คำขอตกไป เพราะพ้นกำหนด"
RETURN_OUTCOME: Final = "return"
REFUSAL_OUTCOME: Final = "reject"
ROLE_VARIABLE: Final = "role"
"""The variable with the position of one task, where each of several roles gets its own."""
APPROVAL_ANSWERS: Final = "={outcome: outcome, comment: comment}"
RECIPIENTS: Final = "recipients"
NOTICE_HEADER: Final = "text"
# The starts of the IDs of the elements by which a parallel branch returns the work.
RETURN_NOTE_PREFIX: Final = "note_return"
NEW_ROUND_PREFIX: Final = "new_round"
BRANCH_END_PREFIX: Final = "branch_end"
_JOB: Final = '<zeebe:taskDefinition type="{}" />'
_RESULT: Final = re.compile(r"((?:approval|step)_[0-9a-f]{6})(?:_answer)?")

_FRAGMENT: Final = """<bpmn:definitions xmlns:bpmn="http://www.omg.org/spec/BPMN/20100524/MODEL"
  xmlns:zeebe="http://camunda.org/schema/zeebe/1.0"><bpmn:process id="piece" isExecutable="true">
<bpmn:startEvent id="start" /><bpmn:endEvent id="next" />
<bpmn:sequenceFlow id="begin" sourceRef="start" targetRef="task" />
<bpmn:userTask id="task"><bpmn:extensionElements><zeebe:userTask /><zeebe:formDefinition formId="{key}" />
<zeebe:ioMapping><zeebe:output source="{answers}" target="{key}" /></zeebe:ioMapping>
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
    "saanphaen": {"role": "outcome", "reason": "comment"},
}
_APPROVAL_OPTION: Final = {"label": APPROVE, "value": "approve", "explain": "ไปขั้นตอนถัดไป"}
OBJECTIONS: Final = {RETURN_OUTCOME: RETURN, REFUSAL_OUTCOME: REFUSE}
"""The labels of the outcomes with which an approver does not agree. Each needs a reason and has its own flow."""
TERMINATE_END_FRAGMENT: Final = b"""<bpmn:definitions xmlns:bpmn="http://www.omg.org/spec/BPMN/20100524/MODEL">
<bpmn:process id="piece" isExecutable="true"><bpmn:startEvent id="start" />
<bpmn:sequenceFlow id="begin" sourceRef="start" targetRef="ended" />
<bpmn:endEvent id="ended"><bpmn:terminateEventDefinition /></bpmn:endEvent>
</bpmn:process></bpmn:definitions>"""
"""An end that also withdraws the tasks of parallel branches."""
LAST_END_PREFIX: Final = "next_"
"""The start of the ID of the end that is drawn behind a step which is inserted where a path leads nowhere yet."""
_COMMENT_FIELD: Final = {
    "id": "comment",
    "type": "textarea",
    "key": "comment",
    "label": "เหตุผลหรือข้อสังเกต",
    "validate": {"maxLength": 5000},
}


def fragment(key: str, *, approval: bool) -> bytes:
    """Return a task whose form and result are named `key`. An approval includes its gateway."""
    answers = APPROVAL_ANSWERS if approval else "={comment: comment}"
    return _FRAGMENT.format(
        key=key, answers=answers, rest=_APPROVAL_GATEWAY_XML if approval else _PLAIN_FLOW_XML
    ).encode()


def form(key: str, objections: Sequence[str]) -> bytes:
    """Return the form with the ID `key`. With any of the `OBJECTIONS`, it is the form of an approval."""
    options = [{"label": OBJECTIONS[code], "value": code, "reasonRequired": True, "quiet": True} for code in objections]
    outcome_field = {**_OUTCOME_FIELD, "values": [_APPROVAL_OPTION, *options]}
    components = [outcome_field, _COMMENT_FIELD] if objections else [_COMMENT_FIELD]
    schema = {"type": "default", "id": key, "schemaVersion": 17, "components": components}
    return json.dumps(schema, ensure_ascii=False, indent=2).encode()


def joining_next_stage(step_fragment: bytes) -> bytes:
    """Return a task's or a notice's fragment with an ID that puts it into the stage of the step that follows it."""
    return re.sub(rb'(id|Ref)="(task|notify)"', rf'\1="{NEXT_STAGE_PREFIX}\2"'.encode(), step_fragment)


def result_key(task: Element) -> str:
    """Return the result variable of an inserted task, or an empty string for any other step."""
    return next((match[1] for output in task.outputs if (match := _RESULT.fullmatch(output.target))), "")


def answer_variable(key: str) -> str:
    """Return the local variable with one role's answer, which is collected in the list `key`."""
    return f"{key}_answer"


def loop(key: str, groups: str, objections: Sequence[str]) -> MultiInstance:
    """Return the loop that gives each of a list of groups its own task. The first objection withdraws the others."""
    answer = answer_variable(key)
    has_objected = " or ".join(f'{answer}.outcome = "{code}"' for code in objections)
    return MultiInstance(
        sequential=False,
        input_collection=Expression(groups.removeprefix("="), is_feel=True),
        input_element=ROLE_VARIABLE,
        output_collection=key,
        output_element=Expression(answer, is_feel=True),
        completion_condition=Expression(has_objected, is_feel=True) if objections else None,
    )


def objection_condition(key: str, outcome: str, *, everyone: bool) -> str:
    """Return the condition of an approval's flow for one of the `OBJECTIONS`.

    A list of answers holds null for withdrawn tasks, and keeps the last round until the next one ends. So only these
    conditions may read it.
    """
    answer = f"some answer in {key} satisfies answer" if everyone else key
    return f'={answer}.outcome = "{outcome}"'


def _single_element(tag: str, key: str, *, name: str = "", setting: str = "", flow_name: str = "") -> bytes:
    """Return a fragment with one gateway or automatic step, whose ID will start with `key`. `setting` is XML."""
    extensions = f"<bpmn:extensionElements>{setting}</bpmn:extensionElements>" if setting else ""
    element_label, flow_label = (f' name="{text}"' if text else "" for text in (name, flow_name))
    return f"""<bpmn:definitions xmlns:bpmn="http://www.omg.org/spec/BPMN/20100524/MODEL"
  xmlns:zeebe="http://camunda.org/schema/zeebe/1.0"><bpmn:process id="piece" isExecutable="true">
<bpmn:startEvent id="start" /><bpmn:endEvent id="next" />
<bpmn:sequenceFlow id="begin" sourceRef="start" targetRef="{key}" />
<bpmn:{tag} id="{key}"{element_label}>{extensions}</bpmn:{tag}>
<bpmn:sequenceFlow id="flow"{flow_label} sourceRef="{key}" targetRef="next" />
</bpmn:process></bpmn:definitions>""".encode()


def return_note_fragment(variable: str, *, is_returned: bool) -> bytes:
    """Return the step that notes a return from a parallel branch, or the one that clears that note for a new round."""
    # Thai labels: "Note the return" and "Begin the parallel steps".
    key, name = (RETURN_NOTE_PREFIX, "บันทึกการส่งกลับ") if is_returned else (NEW_ROUND_PREFIX, "เริ่มขั้นตอนที่ทำพร้อมกัน")
    value = RETURN_OUTCOME if is_returned else "none"
    script = f"""<zeebe:script expression='="{value}"' resultVariable="{variable}" />"""
    return _single_element("scriptTask", key, name=name, setting=script)


# Thai label: "Was it returned?"
RETURN_GATEWAY_FRAGMENT: Final = _single_element("exclusiveGateway", RETURN_GATEWAY_PREFIX, name="มีการส่งกลับหรือไม่")
BRANCH_END_FRAGMENT: Final = _single_element("exclusiveGateway", BRANCH_END_PREFIX)
# Thai labels: "Does the condition apply?", "Yes" and "Read the plan's total".
SPLIT_FRAGMENT: Final = _single_element("exclusiveGateway", SPLIT_PREFIX, name="เข้าเงื่อนไขหรือไม่", flow_name="ใช่")
MERGE_FRAGMENT: Final = _single_element("exclusiveGateway", "merge")
PLAN_FACTS_FRAGMENT: Final = _single_element(
    "serviceTask", "plan_facts", name="อ่านวงเงินรวมของแผน", setting=_JOB.format(PLAN_FACTS)
)
NOTIFY_FRAGMENT: Final = _single_element("serviceTask", "notify", setting=_JOB.format(NOTIFY))
