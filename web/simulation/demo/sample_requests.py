"""An office's own process for purchases, with one request that was approved, one refused and one in progress."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Final

from saanphaen.engine import Actor, DiagramSteps, ProcessEngine, TaskFilter
from saanphaen.web.simulation.demo.people import ADMINISTRATOR
from saanphaen.workflows.organization.custom_cases import NewCase, start_case
from saanphaen.workflows.organization.roles import ADMIN
from saanphaen.workflows.organization.translations.custom import save_translations
from saanphaen.workflows.processes.requests.marks import RequestResult, mark_end
from saanphaen.workflows.processes.step_edits import NewStep, insert_step
from saanphaen.workflows.processes.step_edits.templates import APPROVE, OBJECTIONS

_PROCESS: Final = "purchase-request"
_FILE: Final = f"{_PROCESS}.bpmn"
_UNIT: Final = "TH-58"
_DIAGRAM: Final = f"""<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" id="purchases"
xmlns:zeebe="http://camunda.org/schema/zeebe/1.0" xmlns:saanphaen="https://saanphaen.org/schema/1.0"
targetNamespace="https://saanphaen.org/demo">
<process id="{_PROCESS}" name="คำขอจัดซื้อ" isExecutable="true" saanphaen:belongsTo="position"><startEvent id="start"/>
<userTask id="request" name="กรอกคำขอจัดซื้อ"><extensionElements><zeebe:userTask/>
<zeebe:formDefinition formId="{_PROCESS}"/><zeebe:assignmentDefinition candidateGroups='="province_strategy@" + unit'/>
<zeebe:taskSchedule dueDate='="working-days:3"'/></extensionElements></userTask><endEvent id="end"/>
<sequenceFlow id="begin" sourceRef="start" targetRef="request"/>
<sequenceFlow id="finish" sourceRef="request" targetRef="end"/></process></definitions>"""
_FIELDS: Final = (
    {"id": "item", "type": "textfield", "key": "item", "label": "รายการที่ขอซื้อ", "validate": {"required": True}},
    {"id": "need", "type": "textarea", "key": "need", "label": "เหตุผลความจำเป็น"},
    {"id": "amount", "type": "number", "key": "amount", "label": "วงเงินที่ขอ (บาท)", "validate": {"required": True}},
    {"id": "quotation", "type": "filepicker", "key": "quotation", "label": "ใบเสนอราคา"},
)
_APPROVALS: Final = (
    NewStep("รองผู้ว่าราชการจังหวัดเห็นชอบการจัดซื้อ", "deputy_governor", approval=True, return_to="request"),
    NewStep("ผู้ว่าราชการจังหวัดอนุมัติการจัดซื้อ", "governor", "working-days:30", approval=True, return_to="request"),
)
_ENGLISH: Final = {
    "คำขอจัดซื้อ": "Purchase request",
    "กรอกคำขอจัดซื้อ": "Describe the purchase",
    "รายการที่ขอซื้อ": "What is needed",
    "เหตุผลความจำเป็น": "Why it is needed",
    "วงเงินที่ขอ (บาท)": "Amount (baht)",
    "ใบเสนอราคา": "Quotation",
    _APPROVALS[0].name: "The deputy governor agrees",
    _APPROVALS[1].name: "The governor approves",
}
_PEOPLE: Final = {"province_strategy": "planner", "deputy_governor": "deputy", "governor": "governor"}
_AGREED: Final = {"outcome": "approve"}
_LAPTOPS: Final = {"item": "คอมพิวเตอร์พกพา 2 เครื่อง", "need": "ใช้บันทึกเวทีรับฟังความคิดเห็นระดับอำเภอ"}
_ANSWERS_BY_SUBJECT: Final[Mapping[str, tuple[Mapping[str, object], ...]]] = {
    "หมึกพิมพ์": ({"item": "หมึกพิมพ์ 6 ตลับ", "amount": 14_400}, _AGREED, _AGREED),
    "จอภาพห้องประชุม": (
        {"item": "จอภาพ 86 นิ้ว", "amount": 120_000},
        {"outcome": "reject", "comment": "งบประมาณไตรมาสนี้ไม่เพียงพอ"},
    ),
    "คอมพิวเตอร์พกพา": (
        {**_LAPTOPS, "amount": 64_000},
        {"outcome": "return", "comment": "ขอให้สืบราคาเพิ่มอีกหนึ่งราย"},
        {**_LAPTOPS, "amount": 58_000},
        _AGREED,
    ),
}


def add_sample_requests(engine: ProcessEngine) -> None:
    """Deploy the process, and let Mae Hong Son's planner, deputy governor and governor use it."""
    engine.deploy(_process_files())
    with engine.unit_of_work(Actor(ADMINISTRATOR, capacity=ADMIN, groups=frozenset({ADMIN}))) as uow:
        save_translations(uow.session, _ENGLISH, actor=uow.actor, now=uow.now)
    for subject, steps in _ANSWERS_BY_SUBJECT.items():
        with engine.unit_of_work(_holder(f"province_strategy@{_UNIT}")) as uow:
            request = start_case(uow, NewCase(_PROCESS, subject, _UNIT))
        for answers in steps:
            _complete_next_task(engine, request.id, answers)


def _process_files() -> Mapping[str, bytes]:
    diagram = DiagramSteps(_DIAGRAM.encode(), _FILE)
    diagram.lay_out()
    mark_end(diagram, "end", RequestResult.APPROVED)
    form = {"id": _PROCESS, "type": "default", "components": _FIELDS}
    files: Mapping[str, bytes] = {
        _FILE: diagram.written(),
        f"{_PROCESS}.form": json.dumps(form, ensure_ascii=False, indent=2).encode(),
    }
    previous = "request"
    for approval in _APPROVALS:
        edit = insert_step(files, _FILE, approval, after=previous)
        files, previous = edit.files, edit.step
    return files


def _holder(position: str) -> Actor:
    return Actor(f"demo-th58-{_PEOPLE[position.partition('@')[0]]}", capacity=position, groups=frozenset({position}))


def _complete_next_task(engine: ProcessEngine, request_id: str, answers: Mapping[str, object]) -> None:
    with engine.reading() as read:
        (task,) = read.tasks.find(TaskFilter(instance_id=request_id))
    outcome = str(answers.get("outcome", "")) or None
    with engine.unit_of_work(_holder(task.candidate_groups[0])) as uow:
        words = {"approve": APPROVE, **OBJECTIONS} if outcome else None
        uow.tasks.complete(task.id, answers, outcome=outcome, comment=str(answers.get("comment", "")), words=words)
