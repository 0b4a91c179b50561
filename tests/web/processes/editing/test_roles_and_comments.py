"""Roles from step results, lanes and renaming, and step comments that block a draft's approval."""

from __future__ import annotations

import re
from contextlib import closing

import pytest

from saanphaen.engine import SYSTEM, DiagramSteps, DraftState, validate
from saanphaen.web.processes.text.expressions.known_values import KnownValue
from saanphaen.web.processes.text.expressions.result_roles import (
    assignee_for_role,
    read_by_result,
    suggest_assignment,
    write_by_result,
)
from saanphaen.web.processes.text.findings import describe_problems
from saanphaen.web.processes.text.lanes import analyse_lanes
from saanphaen.workflows.install import rules
from saanphaen.workflows.organization.positions.titles import position_title
from saanphaen.workflows.processes.definitions import bundle
from tests.support.engine.bpmn import process
from tests.support.pages.edit_forms import OpenForm, assert_keeps_a_colleagues_value
from tests.support.product import Product
from tests.support.web import DECIDE_FILE, GOVERNOR, Browser, Office


def _draft(office: Office, files: dict[str, bytes]) -> tuple[int, str]:
    with office.engine.unit_of_work(SYSTEM) as uow:
        key = uow.drafts.create(files).id
    return key, f"/processes/drafts/{key}"


def _two_steps(second: str = GOVERNOR) -> dict[str, bytes]:
    plan = process("two", "สองขั้น").start().user_task("first", name="พิจารณา", groups=GOVERNOR, form="decide")
    plan.user_task("second", name="ทำต่อ", groups=second, form="decide").end()
    return {"two.bpmn": plan.xml(), DECIDE_FILE[0]: DECIDE_FILE[1]}


def test_a_role_from_a_result_is_picked_in_the_list_and_the_task_goes_by_the_answer(
    admin: Browser, office: Office
) -> None:
    key, draft = _draft(office, _two_steps())
    roles = {"v:by_0_0": "nesdc", "v:by_0_1": "province_strategy", "v:by_0_else": "governor"}
    sent = {"revision": 1, "step": "second", "v:role": "result:outcome", "v:form": "decide", "v:law": ":none", **roles}

    assert "result:outcome" not in admin.get(f"{draft}/step?step=first").text
    assert admin.post(f"{draft}/step", sent).status_code == 303

    assert "ส่งกลับแก้ไข → กลุ่มงานยุทธศาสตร์" in admin.get(f"{draft}/steps").text
    assert re.search(r'value="result:outcome"\s+selected', admin.get(f"{draft}/step?step=second").text)
    with office.engine.reading() as read:
        files = read.drafts.files(key)
    office.engine.deploy(files)
    for outcome, group in (("approve", "nesdc@TH"), ("return", "province_strategy@TH-52"), (None, GOVERNOR)):
        run = office.engine.start("two", variables={"unit": "TH-52"})
        office.engine.complete(office.engine.tasks(instance_id=run.id)[0].id, variables={"outcome": outcome})
        assert list(office.engine.tasks(instance_id=run.id)[0].candidate_groups) == [group]


@pytest.mark.parametrize(
    ("text", "row"),
    [
        ('=if a.b = "x" then "nesdc@TH" else if a.b = "y" then null else "nesdc@TH"', "ข้อที่ 2"),
        ('=if a = true then "nesdc@TH" else if a = false then "nesdc@TH" else null', "“กรณีอื่น หรือไม่มีคำตอบ”"),
    ],
)
def test_an_answer_without_a_role_is_read_as_written_and_named_by_the_check(
    office: Office, text: str, row: str
) -> None:
    chosen = read_by_result(text)

    assert chosen is not None
    assert write_by_result(chosen) == text
    with office.app.test_request_context():
        (told,) = describe_problems(validate(_two_steps(text), rules=rules()).errors)
    assert row in told.message


def test_who_approves_alone_is_not_told_of_another_administrator(sqlite_url: str) -> None:
    with closing(Office(sqlite_url, single_administrator=True)) as office:
        alone = office.browser("admin")
        _key, draft = _draft(office, _two_steps())
        pages = [alone.get(draft).text, alone.get(f"{draft}/edit").text]
        alone.post(f"{draft}/propose", {"revision": 1, "v:note": "ใหม่"})
        pages += [alone.get(draft).text, alone.get("/processes/drafts").text]
        approved = alone.post(f"{draft}/approve", {"revision": 2}, follow_redirects=True).text

    assert "เสนอเพื่อตรวจทานและอนุมัติเอง" in pages[0]
    assert "อนุมัติและให้มีผลใช้" in pages[2]
    assert "มีผลใช้แล้ว" in approved
    assert ["ผู้ดูแลระบบอีกคน" in page for page in pages] == [False] * 4
    assert ["รออนุมัติ" in page for page in pages[2:]] == [True, True]


@pytest.mark.usefixtures("english")
def test_no_shipped_step_strays_and_one_with_another_role_does(admin: Browser, office: Office) -> None:
    names = ("provincial-plan", "cluster-plan", "planning-cycle", "consultation")
    key, _address = _draft(office, {name: one for each in names for name, one in bundle(each).items()})
    steps = DiagramSteps(bundle("provincial-plan")["provincial-plan.bpmn"])
    steps.assign("survey", "role", '="governor@" + unit')

    with office.engine.reading() as read:
        found = [
            [
                stray["id"]
                for one in read.drafts.bundles(key, instead=files)
                for stray in analyse_lanes([one.process])["strays"]
            ]
            for files in ({}, {"provincial-plan.bpmn": steps.written()})
        ]

    assert found == [[], ["survey"]]
    _key, draft = _draft(office, {"provincial-plan.bpmn": steps.written()})
    assert "แต่ผู้รับผิดชอบคือ ผู้ว่าราชการจังหวัด" in admin.get(f"{draft}/steps").text


def test_a_renamed_role_is_called_so_at_positions_tasks_and_lanes(drafting: Product) -> None:
    admin = drafting.browser(drafting.holder("system_admin@TH").actor.id)
    address, group = "/processes/roles/province_strategy", "province_strategy@TH-52"
    sent = {"v:name_th": "กองแผนงาน", "v:name_en": "Planning division", "v:reason": "ปรับโครงสร้าง"}
    task = drafting.task("FY2571-NEW/TH-52", "draft")
    planner = drafting.browser(drafting.holder(group).actor.id)
    assert "ยกร่างแผน" in admin.get(address).text

    form = OpenForm(admin, address)
    taken = form.send({**sent, "v:name_th": "ผู้ว่าราชการจังหวัด"})
    done, late = form.send(sent), form.send({**sent, "v:name_th": "กองอื่น"})

    assert (taken.status_code, done.status_code, late.status_code) == (422, 303, 409)
    assert "กองแผนงาน จังหวัดลำปาง" in planner.get(f"/tasks/{task.id}").text
    assert 'name="กองแผนงาน"' in planner.get(f"/tasks/{task.id}/diagram.bpmn").text
    assert "<small>กองแผนงาน</small>" in admin.get(f"/processes/{task.definition_id}").text
    assert "กองแผนงาน" in admin.get("/substitutes").text
    assert drafting.holder(group).name in admin.get("/users?q=กองแผนงาน").text
    with drafting.engine.reading() as read:
        assert position_title(read.session, group, language="en") == "Planning division, Lampang"


def test_a_comment_holds_up_the_approval_until_it_is_answered(admin: Browser, second: Browser, office: Office) -> None:
    key, draft = _draft(office, _two_steps())
    admin.post(f"{draft}/propose", {"revision": 1, "v:note": "ใหม่"})

    nowhere = second.post(f"{draft}/comments", {"step": "none", "text": "ข้อความที่พิมพ์ไว้"})
    for _twice in range(2):
        second.post(f"{draft}/comments", {"step": "second", "text": "ทำไม <b>สองครั้ง</b>"})
    held = second.post(f"{draft}/approve", {"revision": 2})

    assert (nowhere.status_code, "ข้อความที่พิมพ์ไว้" in nowhere.text) == (422, True)
    assert (held.status_code, held.text.count("ทำไม &lt;b&gt;สองครั้ง")) == (422, 1)
    with office.engine.reading() as read:
        assert (read.drafts.get(key).state, read.deployments.find(process_id="two")) == (DraftState.PROPOSED, [])

    (comment,) = re.findall(r'name="comment" value="(\d+)"', held.text)
    answers = [admin.post(f"{draft}/comments", {"comment": comment, "text": text}) for text in (" ", "ตามระเบียบ", "อื่น")]
    assert [answer.status_code for answer in answers] == [422, 303, 422]
    assert second.post(f"{draft}/approve", {"revision": 2}).status_code == 303
    assert "ตามระเบียบ" in admin.get(draft).text
    assert admin.post(f"{draft}/comments", {"step": "first", "text": "ช้าไป"}).status_code == 422


def test_who_approves_a_new_process_sees_its_diagram_and_who_does_what(
    admin: Browser, second: Browser, office: Office
) -> None:
    _key, draft = _draft(office, _two_steps("nesdc@TH"))
    admin.post(f"{draft}/propose", {"revision": 1, "v:note": "ใหม่"})

    page = second.get(draft).text

    (address,) = re.findall(r'data-diagram="([^"]+)"', page.partition("data-new-steps")[0])
    assert "BPMNShape" in second.get(address).text
    steps = page.partition("data-new-steps")[2].partition("</ol>")[0]
    assert re.search("พิจารณา.*ใครทำ: ผู้ว่าราชการจังหวัด.*ทำต่อ.*ใครทำ: [^<]*สศช", steps, re.DOTALL)


def test_no_answer_is_given_a_role_unasked(office: Office) -> None:
    value = KnownValue("who", "ใคร", "choice", (("a", "รองผู้ว่าราชการจังหวัด"), ("b", "อื่น")))
    with office.app.test_request_context():
        first = suggest_assignment(value, assignee_for_role("governor"))

    assert (list(first.cases.values()), first.otherwise) == (
        [assignee_for_role("deputy_governor"), ""],
        assignee_for_role("governor"),
    )


def test_the_list_makes_lanes_and_moves_steps_between_them(admin: Browser, office: Office) -> None:
    key, draft = _draft(office, _two_steps('="deputy_governor@" + unit'))

    def after(act: str, **sent: str) -> tuple[list[str], list[str]]:
        with office.engine.reading() as read:
            revision = read.drafts.get(key).revision
        assert admin.post(f"{draft}/steps/{act}", {"revision": revision, **sent}).status_code == 303
        with office.engine.reading() as read:
            files = read.drafts.files(key)
        diagram = DiagramSteps(files["two.bpmn"])
        assert validate(files).problems == ()
        assert all(f'bpmnElement="{lane}"'.encode() in files["two.bpmn"] for lane in diagram.lanes())
        return diagram.inner_lanes(), [step.lane for step in diagram.steps()]

    head, deputy = "ผู้ว่าราชการจังหวัด", "รองผู้ว่าราชการจังหวัด"
    assert after("lane", step="first", lane=head) == ([head], [head] * 4)
    assert f"แต่ผู้รับผิดชอบคือ {deputy}" in admin.get(f"{draft}/steps").text
    assert after("lanes") == ([head, deputy], [head, head, deputy, head])
    assert re.search(f'value="{deputy}" selected', admin.get(f"{draft}/step?step=second").text)
    assert after("lane", step="second", lane=head) == ([head], [head] * 4)
    assert admin.post(f"{draft}/steps/lane", {"revision": 4, "step": "second", "lane": " "}).status_code == 422


def test_an_older_form_does_not_undo_a_new_role_name(admin: Browser) -> None:
    page = "/processes/roles/province_strategy"
    assert_keeps_a_colleagues_value(admin, page, "v:name_th", "กองแผนงาน", "กองอื่น", also={"v:reason": "ปรับโครงสร้าง"})
