"""A review step added to the plan process is assigned to an office by name, and a return needs a reason."""

from __future__ import annotations

import datetime as dt
import html
import json
import re
from pathlib import Path

import pytest
from lxml.html import fromstring
from sqlalchemy import select

from saanphaen.engine import DiagramSteps
from saanphaen.workflows.notifications.models import Notification
from saanphaen.workflows.organization.people_search import SHOWN
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.structure.offices import add_office
from saanphaen.workflows.plans.errors import ReasonRequired
from saanphaen.workflows.plans.models import PlanFile
from saanphaen.workflows.plans.queries.board import board
from saanphaen.workflows.processes.definitions import bundle
from saanphaen.workflows.simulation.replay.people import district_office_position
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.plans.signing_files import LAMPANG, PLANNER, add, decided, opened, refusal, take_out
from tests.support.processes.drafts import ADMIN, FILE
from tests.support.product import Product
from tests.support.web import Browser

GOVERNOR = f"governor@{LAMPANG}"
_PAPERS = re.compile(r"(?:attendance|opinions)[-\d]*\.pdf")
CHECK = (
    '<bpmn:userTask id="check" name="ตรวจข้อกฎหมาย"><bpmn:extensionElements><zeebe:userTask />'
    '<zeebe:formDefinition formId="check" /><zeebe:taskSchedule dueDate="=&quot;working-days:5&quot;" />'
    '</bpmn:extensionElements></bpmn:userTask><bpmn:exclusiveGateway id="passed" default="on" />'
    '<bpmn:sequenceFlow id="checked" sourceRef="check" targetRef="passed" />'
    '<bpmn:sequenceFlow id="on" sourceRef="passed" targetRef="committee_resolution" />'
    '<bpmn:sequenceFlow id="back" sourceRef="passed" targetRef="amend">'
    '<bpmn:conditionExpression>=outcome = "{}"</bpmn:conditionExpression></bpmn:sequenceFlow></bpmn:process>'
)


def with_check(back: str) -> dict[str, bytes]:
    files = dict(bundle("provincial-plan"))
    text = files[FILE].decode()
    text = re.sub(r"<bpmn:(incoming|outgoing)>\w+</bpmn:\1>", "", text)
    text = re.sub(r'(sourceRef="(?:must_)?consult" targetRef=)"committee_resolution"', r'\1"check"', text)
    values = [{"value": "fine", "label": "ผ่าน"}, {"value": back, "label": "ส่งกลับแก้ไข"}]
    own = {"role": "outcome", "reason": "why"}
    fields = [
        {"type": "radio", "key": "outcome", "label": "ผล", "values": values, "saanphaen": own},
        {"type": "textarea", "key": "why", "label": "ความเห็น"},
    ]
    files[FILE] = text.replace("</bpmn:process>", CHECK.format(back)).encode()
    return files | {"check.form": json.dumps({"id": "check", "type": "default", "components": fields}).encode()}


def test_an_office_is_found_by_its_name_and_that_heals(product: Product) -> None:
    holder = product.holder(ADMIN).actor
    with product.engine.unit_of_work(holder) as uow:
        draft = uow.drafts.begin_from(uow.deployments.latest("provincial-plan").id, title="ร่าง")
        uow.drafts.save(draft.id, with_check("return"), revision=draft.revision)
        justice = add_office(uow.session, LAMPANG, kind=UnitKind.AGENCY, name_th="สำนักงานยุติธรรมจังหวัดลำปาง").code
        for number in range(SHOWN + 1):
            add_office(uow.session, "TH-50", kind=UnitKind.AGENCY, name_th=f"ศูนย์ยุติธรรมที่ {number}")
    admin, address = product.browser(holder.id, ADMIN), f"/processes/drafts/{draft.id}/step"

    def save(role: str, office: str) -> tuple[int, str, set[str]]:
        with product.engine.reading() as read:
            sent = {"revision": read.drafts.get(draft.id).revision, "file": FILE, "step": "check", "v:form": "check"}
        status = admin.post(address, sent | {"v:name": "ตรวจ", "v:role": role, "v:office": office}).status_code
        with product.engine.reading() as read:
            files = read.drafts.files(draft.id)
            rules = {one.rule for one in read.deployments.check_proposed(files) if one.element_id == "check"} - {
                "not_drawn"
            }
        return (
            status,
            next(one for one in DiagramSteps(files[FILE]).steps() if one.id == "check").settings["role"],
            rules,
        )

    assert "role_not_there" in save("agency", "")[2]
    among = html.unescape(re.findall(r'data-among="([^"]+)"', admin.get(f"{address}?step=check").text)[0])

    def found(text: str) -> list[str]:
        answer = admin.post("/people/search", {"among": among, "text": text})
        return [one["code"] for one in json.loads(answer.text)["found"]]

    assert (found("ยุติธรรม ลำปาง"), len(found("ยุติธรรม เชียงใหม่")), found("%"), found("\0")) == ([justice], SHOWN, [], [])
    assert save("agency", justice) == (303, f'="agency@{justice}"', {"unit_fixed"})
    assert [save("agency", "TH-52")[0], save("district", justice)[0]] == [422, 422]
    assert "(สำนักงานยุติธรรมจังหวัดลำปาง)" in admin.get(f"{address}s").text
    page = admin.get(f"{address}?step=check").text
    assert re.search(f'value="{justice}" checked', page)
    assert "แม้เป็นแผนของจังหวัดอื่น" in page
    assert "ลบเส้นทางที่ไปยัง" in page


def test_a_check_on_one_way_to_the_committee_is_remarked_by_the_names_of_the_other(product: Product) -> None:
    files = with_check("return")
    files[FILE] = files[FILE].replace(
        b'"must_consult" targetRef="check"', b'"must_consult" targetRef="committee_resolution"'
    )
    with product.engine.unit_of_work() as uow:
        draft = uow.drafts.begin_from(uow.deployments.latest("provincial-plan").id, title="ร่าง")
        uow.drafts.save(draft.id, files, revision=draft.revision)

    page = product.browser(product.holder(ADMIN).actor.id, ADMIN).get(f"/processes/drafts/{draft.id}").text

    assert "ไปยัง “บันทึกมติ ก.บ.จ.” เรื่องที่มาจาก “ต้องรับฟังความคิดเห็นหรือไม่” จะไปถึงโดยไม่ผ่านขั้นตอนนี้" in page


def at_the_check(product: Product, folder: Path, back: str, position: str, **papers: str) -> ReviewStory:
    files = with_check(back)
    steps = DiagramSteps(files[FILE])
    steps.assign("check", "role", f'="{position}"')
    product.engine.deploy(files | {FILE: steps.written()})
    story = ReviewStory(product, folder / "files")
    story.open_cycle(LAMPANG)
    story.to_draft(LAMPANG)
    add(story, "แผน.pdf")
    for kind, keep in papers.items():
        add(story, f"{kind}.pdf", kind, keep=keep)
    story.do("draft", {"edition": 1, "substance_changed": False}, unit=LAMPANG)
    return story


def _link(page: str, besides: str = "") -> str:
    return next(one for one in re.findall(r'href="(/plans/[^"]+/files/\d+)"', page) if one != besides)


def _texts(page: str, path: str) -> list[str]:
    return [" ".join(one.text_content().split()) for one in fromstring(page).xpath(path)]


def _told(story: ReviewStory, kind: str) -> dict[str, dict[str, object]]:
    """Return by position the last that was told with a reason."""
    story.engine.run_due()
    with story.engine.reading() as read:
        found = read.session.scalars(
            select(Notification.facts).where(Notification.kind == kind).order_by(Notification.id)
        )
        return {facts["group"]: facts for facts in map(json.loads, found) if facts.get("reason")}


def _answer(browser: Browser, address: str) -> int:
    with browser.get(address) as answer:
        return answer.status_code


@pytest.mark.parametrize("position", [f"agency@{LAMPANG}-AGRI", "agency@TH-50-AGRI", "cluster_committee@NU1"])
def test_the_office_reads_the_edition_while_it_has_the_task_and_its_return_counts(
    product: Product, tmp_path: Path, position: str
) -> None:
    story = at_the_check(product, tmp_path, "return", position, attendance="plan", opinions="edition")
    task = story.task("check", LAMPANG)

    assert task.candidate_groups == (position,)
    assert f"/tasks/{task.id}" in story.browser(position).get("/", follow_redirects=True).text
    office, other = story.browser(position), story.browser(district_office_position(LAMPANG))
    sent = _link(story.page(task).text)
    before = story.page(task).text
    assert ("แผน.pdf" in before, _PAPERS.findall(before)) == (True, []), "a partner reads no papers of people"
    with product.engine.reading() as read:
        papers = read.session.scalars(select(PlanFile.id).where(PlanFile.role != "plan")).all()
    links = [f"/plans/{story.key(LAMPANG)}/files/{one}" for one in papers]
    assert [_answer(who, one) for who in (office, story.browser(PLANNER)) for one in links] == [404, 404, 200, 200]
    held, shown = opened(story, "check")
    add(story, "attendance-2.pdf", "attendance")
    stale = story.post(held, "/complete", shown | {"v:outcome": "fine"})
    assert (stale.status_code, _PAPERS.findall(stale.text)) == (409, []), "nor their names when they change"
    assert "“ใบลงทะเบียนหรือรายชื่อบุคคล”" in stale.text
    add(story, "ฉบับร่าง.pdf")
    copy = _link(story.browser(PLANNER).get(f"/plans/{story.key(LAMPANG)}?tab=documents").text, besides=sent)
    assert [_answer(who, file) for who, file in ((office, sent), (office, copy), (other, sent))] == [200, 404, 404]
    assert "ฉบับร่าง.pdf" not in story.page(task).text
    with product.engine.unit_of_work(story.actor(task)) as uow, uow.reopenings.keeping(task.id):
        uow.tasks.complete(task.id, {"outcome": "return"}, outcome="return", comment="แก้บทที่ 3")
    assert _answer(office, sent) == 404
    unit = {
        product.holder(f"{role}@{LAMPANG}").actor.id
        for role in ("governor", "province_committee", "province_office_head")
    }
    assert {product.holder(one).actor.id for one in _told(story, "plan_result") if one != PLANNER} == unit
    assert _told(story, "plan_result")[GOVERNOR]["reason"] == "แก้บทที่ 3"
    with product.engine.unit_of_work(story.actor(task)) as uow:
        uow.reopenings.reopen(task.id, reason="ผิดบท")
    assert _told(story, "plan_result") == {}
    assert "ผลการพิจารณานี้ถูกถอนแล้ว" in story.browser(GOVERNOR).get("/notifications").text
    story.do("check", outcome="return", unit=LAMPANG, comment="แก้บทที่ 4")
    assert _told(story, "plan_result")[GOVERNOR]["reason"] == "แก้บทที่ 4"
    with pytest.raises(ReasonRequired) as refused:
        story.do("amend", {"edition": 1, "substance_changed": False}, unit=LAMPANG)
    assert refused.value.facts["why"] == "returned"
    add(story, "opinions-2.pdf", "attachment")  # under a wrong kind, which its unit mends
    take_out(story, "opinions-2.pdf")
    add(story, "opinions-2.pdf", "opinions", keep="edition")
    story.do("amend", {"edition": 2, "substance_changed": False}, unit=LAMPANG, comment="แก้แล้ว")
    again = story.page(story.task("check", LAMPANG)).text
    assert ("ฉบับร่าง.pdf" in again, _PAPERS.findall(again)) == (True, []), "nor among what has changed"


def test_what_a_check_sends_back_in_its_own_words_needs_a_reason(product: Product, tmp_path: Path) -> None:
    back = "answer_2"
    story = at_the_check(product, tmp_path, back, f"province_office_head@{LAMPANG}")
    task = story.task("check", LAMPANG)
    assert "แผน.pdf" in decided(story.page(task))
    assert "ไฟล์ชุดเดิม" not in story.page(task).text

    def send_back() -> None:
        story.clock.advance(minutes=1)
        assert story.send(story.task("check", LAMPANG), {"v:outcome": back, "v:why": "แก้บทที่ 3"}).status_code == 303
        story.clock.advance(minutes=1)

    plan = f"/plans/{story.key(LAMPANG)}"
    (here,) = _texts(story.browser(PLANNER).get(plan).text, "//ol[@class='path']/li[@aria-current]")
    assert here.startswith("ตรวจข้อกฎหมาย")
    with product.engine.reading() as read:
        later, cycle = read.now + dt.timedelta(days=30), story.key(LAMPANG).partition("/")[0]
        (row,) = board(read.session, cycle, now=later, working_days=lambda *_between: 17).rows
    late = [(cell.stage, cell.task_name) for cell in row.cells if cell.state == "late"]
    assert (row.overall_status, row.max_days_late, late) == ("late", 17, [("consultation", "ตรวจข้อกฎหมาย")])
    assert next(cell.state for cell in row.cells if cell.stage == "draft") == "done"

    send_back()
    assert [_told(story, "new_task")[PLANNER][fact] for fact in ("how", "reason")] == ["returned", "แก้บทที่ 3"]
    told = story.browser(GOVERNOR).get("/notifications").text
    assert re.search("“ตรวจข้อกฎหมาย” ผลคือ “ส่งกลับแก้ไข”.*ฉบับที่ 1.*แก้บทที่ 3", told, re.DOTALL)
    task, sent = opened(story, "amend")
    refused = story.post(task, "/complete", sent | {"v:edition": "1"})
    assert (refused.status_code, "ฉบับที่ 1" in refusal(refused), "บันทึกการแก้ไข" in refusal(refused)) == (422, True, True)
    assert story.post(task, "/complete", sent | {"v:edition": "1", "v:comment": "ถูกต้องแล้ว"}).status_code == 303
    assert "ไฟล์ชุดเดิมมาอีกครั้งโดยไม่ได้แก้ไข “ถูกต้องแล้ว”" in decided(story.page(story.task("check", LAMPANG)))

    send_back()
    add(story, "แบบฟอร์ม.pdf", "forms")
    story.do("amend", {"edition": 2, "substance_changed": False}, unit=LAMPANG, comment="เพิ่มแบบแล้ว")
    assert "ไฟล์ชุดเดิม" not in story.page(story.task("check", LAMPANG)).text

    story.clock.advance(minutes=1)
    story.send(story.task("check", LAMPANG), {"v:outcome": "fine", "v:why": "ระวังงบผูกพัน"})
    assert _told(story, "plan_result")[GOVERNOR]["reason"] == "แก้บทที่ 3"
    lines = _texts(story.browser(PLANNER).get(f"{plan}?tab=history").text, "//ol[contains(@class, 'plan-history')]/li")
    passed, returned, _first = (one for one in lines if one.startswith("ตรวจข้อกฎหมาย"))
    assert re.match("ตรวจข้อกฎหมาย ผ่าน “ระวังงบผูกพัน”.*ฉบับที่ 2", passed)
    assert re.match("ตรวจข้อกฎหมาย ส่งกลับแก้ไข “แก้บทที่ 3”.*ฉบับที่ 1", returned)
    page = story.page(story.task("committee_resolution", LAMPANG)).text
    said = [re.findall(r"ฉบับที่ (\d) “(.*)”", one) for one in _texts(page, "//*[@data-dossier]//ol/li")]
    assert said == [[("1", "แก้บทที่ 3")], [("1", "แก้บทที่ 3")], [("2", "ระวังงบผูกพัน")]]
    asked, answered = _texts(page, "//*[@data-answered]")
    assert ("แก้บทที่ 3" in asked, "เพิ่มแบบแล้ว" in answered, "ยังไม่มีผลการพิจารณา" in page) == (True, True, False)
    assert "ฉบับที่ 1 ซึ่งขั้นตอน “ตรวจข้อกฎหมาย”" in page

    story.do("committee_resolution", outcome="return", unit=LAMPANG, comment="แก้บทที่ 4")
    story.clock.advance(minutes=1)
    story.do("amend", {"edition": 2, "substance_changed": False}, unit=LAMPANG, comment="ถูกต้องแล้ว")
    path = _texts(story.browser(PLANNER).get(plan).text, "//ol[@class='path']/li[not(contains(@class, 'is-done'))]")
    assert [one.split()[0] for one in path[-5:]] == ["ตรวจข้อกฎหมาย", "มติ", "ส่งแผน", "ส่วนกลางพิจารณา", "ประกาศ"]
