"""Deploys small processes of an office, and runs requests in them."""

import json

from saanphaen.engine import DiagramSteps, TaskFilter
from saanphaen.workflows.organization.custom_cases import NewCase, start_case
from saanphaen.workflows.processes.requests.marks import RequestResult, mark_end
from saanphaen.workflows.processes.requests.results import request_states
from tests.support.engine.unchecked import deploy_unchecked

PLANNER = "province_strategy@TH-52"
HEAD = "province_office_head@TH-52"
GOVERNOR = "governor@TH-52"
WORDS = {"approve": "เห็นชอบ", "return": "ส่งกลับแก้ไข", "reject": "ไม่เห็นชอบ"}
_OUTCOME = {
    "type": "radio",
    "key": "outcome",
    "label": "ผล",
    "values": [{"value": value, "label": label} for value, label in WORDS.items()],
    "saanphaen": {"role": "outcome", "reason": "comment"},
}
_FIELDS = {
    "ask": [
        {"type": "textfield", "key": "item", "label": "รายการ"},
        {"type": "number", "key": "amount", "label": "วงเงิน"},
        {"type": "checkbox", "key": "urgent", "label": "ด่วน"},
        {"type": "textfield", "key": "why", "label": "เหตุที่ด่วน", "conditional": {"hide": "=urgent != true"}},
        {"type": "filepicker", "key": "quotation", "label": "ใบเสนอราคา"},
    ],
    "decide": [_OUTCOME, {"type": "textarea", "key": "comment", "label": "เหตุผล"}],
}
FORMS = {
    f"{name}.form": json.dumps({"id": name, "type": "default", "components": fields}).encode()
    for name, fields in _FIELDS.items()
}


def deploy(product, builder, names=None, due_timer=None, **marks):
    """Deploy a process with its ends marked, such as `end="approved"`, and its elements named."""
    ((file, content),) = builder.file().items()
    diagram = DiagramSteps(content, file)
    for end, mark in marks.items():
        mark_end(diagram, end, RequestResult(mark))
    for element, name in (names or {}).items():
        diagram.rename(element, name)
    if due_timer:
        diagram.assign(due_timer, "at", "due")
    deploy_unchecked(product.engine, {file: diagram.written()} | FORMS)


def start(product, process_id, subject=None, unit="TH-52"):
    with product.engine.unit_of_work(product.holder(f"province_strategy@{unit}").actor) as uow:
        request = start_case(uow, NewCase(process_id, subject or process_id, unit))
    product.engine.run_due()
    return request.id


def open_task(product, request_id, step):
    with product.engine.reading() as read:
        (task,) = read.tasks.find(TaskFilter(root_id=request_id, element_id=step))
    return task


def complete(product, request_id, step, outcome=None, comment=None, **answers):
    """Complete a step so that it can be withdrawn, and return its task."""
    task = open_task(product, request_id, step)
    comment = comment or ("เหตุผล" if outcome in {"return", "reject"} else None)
    answers |= {"outcome": outcome, "comment": comment} if outcome else {}
    actor = product.holder(task.candidate_groups[0]).actor
    with product.engine.unit_of_work(actor) as uow, uow.reopenings.keeping(task.id):
        uow.tasks.complete(task.id, answers, outcome=outcome, comment=comment, words=WORDS if outcome else None)
    product.engine.run_due()
    return task


def withdraw(product, task):
    with product.engine.unit_of_work(product.holder(task.candidate_groups[0]).actor) as uow:
        uow.reopenings.reopen(task.id, reason="บันทึกผิด")
    product.engine.run_due()


def let_an_hour_pass(product):
    product.clock.advance(minutes=61)
    product.engine.run_due()


def ending_of(engine, request_id):
    with engine.reading() as read:
        return request_states(read, [request_id])[request_id].ending
