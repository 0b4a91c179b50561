"""A release's `steps` database: diagrams that the step dialog has written, with cases that wait in them.

The release runs `write` once. The tests run `settings` and `finish` after an upgrade, and expect the manifest's values.
"""

import json
from dataclasses import asdict, replace

from saanphaen.workflows.processes.step_edits import (
    TOTAL,
    Condition,
    NewStep,
    UnitDue,
    change_step,
    insert_step,
    read_step,
)
from tests.support.processes.customising import in_force
from tests.upgrades.cases import approve_draft, new_office, waits_at
from tests.upgrades.office import COMMENT, UNIT, Office

_PURCHASE = {
    "purchase.bpmn": """<definitions xmlns="http://www.omg.org/spec/BPMN/20100524/MODEL" id="d" targetNamespace="urn:p"
    xmlns:zeebe="http://camunda.org/schema/zeebe/1.0"><process id="purchase" name="ขอซื้อขอจ้าง" isExecutable="true">
    <startEvent id="start"/><userTask id="request" name="ขอซื้อ"><extensionElements><zeebe:userTask/>
    <zeebe:formDefinition formId="request"/><zeebe:assignmentDefinition candidateGroups='="province_strategy@" + unit'/>
    </extensionElements></userTask><endEvent id="end"/><sequenceFlow id="a" sourceRef="start" targetRef="request"/>
    <sequenceFlow id="b" sourceRef="request" targetRef="end"/></process></definitions>""".encode(),
    "request.form": json.dumps(
        {
            "id": "request",
            "type": "default",
            "components": [
                {"type": "textfield", "key": "purpose", "label": "รายการ", "validate": {"required": True}},
                {"type": "number", "key": "amount", "label": "วงเงิน"},
            ],
        },
        ensure_ascii=False,
    ).encode(),
}
_REQUEST = {"purpose": "เครื่องสูบน้ำ", "amount": 250_000}
_HEAD_AGREES = NewStep("หัวหน้าสำนักงานเห็นชอบ", "province_office_head", "working-days:3", approval=True)
_BOTH_APPROVE = NewStep(
    "ผู้บริหารอนุมัติ",
    "governor",
    "calendar-days:10",
    approval=True,
    return_to="request",
    other_roles=("deputy_governor",),
    everyone=True,
    only_if=(Condition("amount", ">", ("100,000",)),),
    unit_dues=(UnitDue((UNIT,), "working-days:2"),),
)
_NOTICE = NewStep("แจ้งฝ่ายเลขานุการ", "province_committee", notice="คำขอซื้อได้รับอนุมัติแล้ว")
_ORDER = NewStep("ออกใบสั่งซื้อ", "province_strategy", other_roles=("province_committee",))
_LARGE_PLAN = replace(_HEAD_AGREES, name="ตรวจแผนวงเงินสูง", only_if=(Condition(TOTAL, ">", ("1,000 บาท",)),))
_HISTORIES = {
    "not requested yet": [],
    "requested": ["request"],
    "returned to the requester": ["request", "return"],
    "one of two has approved": ["request", "approve", "approve"],
    "returned for correction": ["request", "approve", "return"],
    "approved": ["request", "approve", "approve", "approve"],
    "approved without an amount": ["request without an amount", "approve"],
}
"""What has happened in each case of the office's own process."""
_EMPLOYED = {
    "second-admin": "system_admin@TH",
    "head": f"province_office_head@{UNIT}",
    "deputy": f"deputy_governor@{UNIT}",
}


class StepsOffice(Office):
    """The province, with the staff whom the added steps name."""

    def __init__(self, url, data_dir, moment):
        super().__init__(url, data_dir, moment)
        self.positions |= _EMPLOYED


def write(url):
    """Fill an empty database, and return its part of the manifest."""
    with new_office(url) as office:
        for person, position in _EMPLOYED.items():
            office.employ(person, position)
        steps = {"purchase": _deploy_purchase(office)}
        cases = {name: _start_purchase(office, name, history) for name, history in _HISTORIES.items()}

        steps["provincial-plan"] = _edit_five_year_plan(office)
        cases["five-year plan"] = _migrate_five_year_plan(office)
        office.do("planner", "work_plan", note="แผนงาน", questions="ข้อมูล")

        steps["action-plan"] = _edit_action_plan(office)
        office.open_action_plan()
        office.play_to("committee_resolution")
        cases["action plan"] = office.task("committee_resolution").instance_id
        office.skip_printing()
        office.do("secretary", "committee_resolution", "approve", meeting_no="3/2569", meeting_date=office.today)

        assert office.engine.incidents() == []
        return {
            "moment": office.clock.now().isoformat(),
            "settings": settings(office, steps),
            "cases": cases,
            "waits_at": {name: waits_at(office.engine, case) for name, case in cases.items()},
        }


def settings(office, steps):
    """Return what the step dialog shows for some steps, by process and step ID."""
    shown = {}
    for process, step_ids in steps.items():
        files = in_force(office.engine, process)
        shown[process] = {step: asdict(read_step(files, f"{process}.bpmn", step).step) for step in step_ids}
    return json.loads(json.dumps(shown))


def finish(office, cases):
    """Approve everything until each case ends or reaches a shipped step. Return the tasks done and where it waits."""
    results = {}
    for name, case in cases.items():
        done = []
        while task := next(filter(_is_the_offices_own, office.engine.tasks(instance_id=case)), None):
            done.append([task.name, *task.candidate_groups])
            _answer(office, task, "request" if task.element_id == "request" else "approve")
        results[name] = {"done": done, "waits_at": waits_at(office.engine, case)}
    return results


def _is_the_offices_own(task):
    return task.process_id == "purchase" or task.name in (_HEAD_AGREES.name, _LARGE_PLAN.name)


def _answer(office, task, action):
    if action == "request":
        office.complete_as_candidate(task, **_REQUEST)
    elif action == "request without an amount":
        office.complete_as_candidate(task, purpose=_REQUEST["purpose"])
    elif task.name in (_HEAD_AGREES.name, _BOTH_APPROVE.name, _LARGE_PLAN.name):
        office.complete_as_candidate(task, action, comment=COMMENT)
    else:
        office.complete_as_candidate(task, comment=COMMENT)


def _deploy_purchase(office):
    files = _PURCHASE
    steps = ["request"]
    for step in (_HEAD_AGREES, _BOTH_APPROVE, _NOTICE, _ORDER):
        edit = insert_step(files, "purchase.bpmn", step, after=steps[-1])
        files = edit.files
        steps.append(edit.step)
    office.engine.deploy(files)
    return steps


def _start_purchase(office, name, history):
    case = office.engine.start("purchase", {"unit": UNIT, "matter": name}, actor=office.actor("planner")).id
    for action in history:
        _answer(office, office.engine.tasks(instance_id=case)[0], action)
    return case


def _edit_five_year_plan(office):
    """Add an approval after the first task, and change the name and the due date of a shipped step."""
    file = "provincial-plan.bpmn"
    inserted = insert_step(in_force(office.engine, "provincial-plan"), file, _HEAD_AGREES, after="work_plan")
    survey = replace(read_step(inserted.files, file, "survey").step, name="สำรวจความต้องการ", due="working-days:20")
    approve_draft(office, "provincial-plan", change_step(inserted.files, file, "survey", survey).files)
    return [inserted.step, "survey"]


def _migrate_five_year_plan(office):
    case = office.task("work_plan").instance_id
    verdict = office.engine.migrate(office.engine.plan_migration("provincial-plan", 1, 2), case)
    assert verdict.moves, verdict.obstacles
    return case


def _edit_action_plan(office):
    files = in_force(office.engine, "action-plan")
    edit = insert_step(files, "action-plan.bpmn", _LARGE_PLAN, before="sign_submission")
    approve_draft(office, "action-plan", edit.files)
    return [edit.step]
