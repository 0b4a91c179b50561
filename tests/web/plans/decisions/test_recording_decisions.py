"""A reviewing body sees each plan and its recorded decision, which it can correct until the next body acts."""

from __future__ import annotations

import re

from lxml import html
from sqlalchemy import event

from saanphaen.engine import Task
from saanphaen.workflows.plans.queries import remarks_of_unit
from saanphaen.workflows.plans.states import FileRole
from tests.acceptance.story import LETTER
from tests.acceptance.story import MEETING as HELD
from tests.support.pages.page_text import text_of
from tests.support.plans.decisions import WHY, agenda, bodies, correct, corrections, once_screened, recall
from tests.support.plans.reviewing_bodies import MEETING, ReviewStory, fields_of
from tests.support.product import NESDC

__all__ = ["bodies"]


@once_screened
def test_a_body_has_before_it_what_others_decided_what_changed_and_what_was_heard(bodies: ReviewStory) -> None:
    both = _questions(bodies, bodies.task("regional_review"))
    bodies.body("regional_review", "agree", TH_52={"decision": "return", "comment": "ปรับเป้าหมาย"})
    edition = bodies.upload("TH-52", FileRole.PLAN, FileRole.ATTACHMENT)
    bodies.do("correct", {"edition": edition, "substance_changed": True}, unit="TH-52", comment="ปรับหน้า 42")
    bodies.consult("TH-52")
    bodies.do("committee_resolution", HELD, "approve", unit="TH-52")
    bodies.do("sign_submission", LETTER, "sign", unit="TH-52", comment="ส่งตามที่มี")
    screening = bodies.task("screen", plan="TH-52")
    assert "จังหวัดลำปาง" in screening.name
    assert "ปรับเป้าหมาย" in text_of(bodies.page(screening).text, "//*[@data-dossier]")
    bodies.do("screen", {}, "approve", plan="TH-52")

    task = bodies.task("regional_review")
    page = bodies.page(task).text

    row = text_of(page, "//*[@data-list-row]")
    for said in ("ปรับเป้าหมาย", "เทียบกับฉบับที่ 1", "เพิ่มไฟล์: แผน.pdf", "ปรับหน้า 42", "ความเห็น 1 ข้อ"):
        assert said in row
    file, *_others = html.fromstring(page).xpath("//*[@data-list-row]//a/@href")
    assert f"/plans/{bodies.key('TH-52')}/files/" in file
    assert "จังหวัดลำปาง" in task.name
    assert both <= _questions(bodies, task)


def _questions(bodies: ReviewStory, task: Task) -> int:
    """Count how often the page of a task asks about editions, files, decisions and consultations."""
    asked: list[str] = []

    def note(_connection, _cursor, statement, *_rest) -> None:
        asked.extend(re.findall(r"FROM plan_(?:edition|file|decision|consultation)", statement)[:1])

    with bodies.engine.reading() as read:
        database = read.session.connection().engine
    event.listen(database, "before_cursor_execute", note)
    bodies.page(task)
    event.remove(database, "before_cursor_execute", note)
    assert asked
    return len(asked)


@once_screened
def test_a_record_is_corrected_in_the_words_of_its_body_until_the_next_has_acted(bodies: ReviewStory) -> None:
    region = bodies.decide("regional_review", "agree", "approve_with_observations", observations="ข้อเดิม")
    first, second = corrections(bodies, region)

    assert correct(bodies, region, second, {"v:observations": ""}) == 422
    assert correct(bodies, region, second, {"v:decision": "return", "v:comment": "ไม่ครบ"}) == 422
    assert correct(bodies, region, second, {"v:observations": "ข้อใหม่", "v:meeting_no": "4/2569"}) == 303

    recorded = text_of(bodies.page(region).text, "//*[@data-recorded]")
    assert recorded.count("4/2569") == recorded.count("3/2569") == 2
    assert "ข้อใหม่" in recorded
    with bodies.engine.reading() as read:
        assert [one.text for one in remarks_of_unit(read.session, "TH-52")] == ["ข้อใหม่"]
    assert "ข้อใหม่" in text_of(bodies.page(bodies.task("policy_resolution")).text, "//*[@data-list-row]")
    assert bodies.post(region, first, MEETING | WHY | {"v:decision": "agree"}).status_code == 409
    (still, _other) = corrections(bodies, region)
    bodies.decide("policy_resolution", "agree", "agree")
    assert corrections(bodies, region) == []
    late = bodies.post(region, still, MEETING | WHY | {"v:decision": "agree_in_principle"})
    assert late.status_code == 409
    assert WHY["v:reason"] in late.text

    cabinet = bodies.decide("cabinet_resolution", "approve", "note")
    assert "อนุมัติ" in text_of(bodies.page(cabinet).text, "//*[@data-recorded]")
    plan = bodies.browser(NESDC).get(f"/plans/{bodies.key('TH-50')}?tab=all").text
    assert "คณะรัฐมนตรี: อนุมัติ" in text_of(plan, "//*[@class='edition-decision']")
    (address, _other) = corrections(bodies, cabinet)
    assert "“อนุมัติ”" in bodies.browser("governor@TH-50").get("/notifications").text
    assert "แก้ไขบันทึกผลการพิจารณาแผนของจังหวัดลำปาง" in bodies.browser("governor@TH-52").get("/notifications").text
    others = bodies.browser(NESDC).post(f"/tasks/{cabinet.id}{address}", MEETING | WHY | {"v:decision": "note"})
    assert others.status_code in {404, 409}
    bodies.do("circulate", LETTER)
    assert corrections(bodies, cabinet) == []


@once_screened
def test_a_national_body_takes_an_outcome_back_and_the_plan_goes_the_right_way(bodies: ReviewStory) -> None:
    region = bodies.decide("regional_review", "agree", "return", comment="ไม่ครบ")

    recall(bodies, region)
    assert bodies.open("TH-52") == []
    assert "ถอนผลการพิจารณาแผนของจังหวัดลำปาง" in bodies.browser("governor@TH-52").get("/notifications").text
    assert "ไม่ครบ" not in text_of(bodies.page(bodies.task("regional_review")).text, "//*[@data-list-row]")
    recall(bodies, region)
    assert agenda(bodies, "policy_resolution") == []
    assert agenda(bodies, "regional_review") == [["TH-50"], ["TH-52"]]
    history = bodies.page(region).text
    assert "มีการถอนผลการพิจารณาเพื่อบันทึกใหม่" in history
    assert "ผู้ดูแลระบบแก้ไขขั้นตอน" not in history

    bodies.decide("regional_review", "agree")
    bodies.decide("regional_review", "return", comment="แก้ตัวชี้วัด")
    assert agenda(bodies, "policy_resolution") == [["TH-52"]]
    assert bodies.open("TH-50") == ["correct"]
    assert "ผลที่บันทึกไว้เดิม" in bodies.page(region).text


@once_screened
def test_what_the_next_body_has_typed_stays_with_its_plan_when_another_is_taken_back(bodies: ReviewStory) -> None:
    bodies.body("regional_review", "agree")
    policy = bodies.decide("policy_resolution", "agree", "agree")
    task = bodies.task("cabinet_resolution")
    bodies.post(task, "/claim", {})
    chosen = {"v:outcomes:s0:decision": "note", "v:outcomes:s1:decision": "approve"}
    sent = fields_of(bodies.page(task)) | MEETING | chosen

    assert task.name.endswith("และแผนอื่น (รวม 2 แผน)")

    recall(bodies, policy, 0)

    name = bodies.engine.task(task.id).name
    assert ("ลำปาง" in name, "เชียงใหม่" in name, "แผน)" in name) == (True, False, False)
    assert name in bodies.browser(NESDC).get(f"/cycles/{bodies.cycle}").text
    assert bodies.post(task, "/complete", sent).status_code == 409
    assert bodies.send(task, {}).status_code == 303
    assert "อนุมัติ" in text_of(bodies.page(task).text, "//*[@data-recorded]")
    assert agenda(bodies, "policy_resolution") == [["TH-50"]]


@once_screened
def test_a_plan_that_cabinet_takes_back_is_not_in_the_circular(bodies: ReviewStory) -> None:
    bodies.body("regional_review", "agree")
    bodies.body("policy_resolution", "agree")

    cabinet = bodies.decide("cabinet_resolution", "approve_with_observations", "approve", observations="เร่งเบิกจ่าย")
    recall(bodies, cabinet)
    plan = text_of(bodies.browser(NESDC).get(f"/plans/{bodies.key('TH-50')}").text, "//main")
    assert "ผ่านการพิจารณาแล้ว รอหนังสือแจ้งมติ" in plan
    listed = bodies.browser(NESDC).get("/plans").text
    assert "ผ่านการพิจารณาแล้ว รอหนังสือแจ้งมติ" in text_of(listed, "//tr[contains(th/a, 'เชียงใหม่')]")
    assert "ผ่านการพิจารณาแล้ว" not in text_of(listed, "//tr[contains(th/a, 'ลำปาง')]")
    assert re.search(r"คณะรัฐมนตรีมีมติ “อนุมัติ[^”]*” แล้ว รอ[^“]*“แจ้งมติเป็นหนังสือเวียน”", plan)
    circular = bodies.task("circulate")
    listed = text_of(bodies.page(circular).text, "//*[@data-circular]")
    assert all(said in listed for said in ("เชียงใหม่", "อนุมัติ", "เร่งเบิกจ่าย"))
    assert "ลำปาง" not in listed
    bodies.do("circulate", LETTER)
    recall(bodies, bodies.decide("cabinet_resolution", "note"))
    assert text_of(bodies.page(circular).text, "//*[@data-circular]") == listed
    assert f"ตามหนังสือที่ {LETTER['document_number']}" in bodies.page(bodies.task("announce", "TH-50")).text

    assert (bodies.open("TH-50"), bodies.open("TH-52")) == (["announce"], [])
    assert agenda(bodies, "cabinet_resolution") == [["TH-52"]]
    assert bodies.open() == ["cabinet_resolution"]


def test_a_committee_and_the_central_team_take_back_what_they_recorded(bodies: ReviewStory) -> None:
    bodies.to_committee("TH-52")
    recall(bodies, bodies.do("committee_resolution", HELD, "return", unit="TH-52", comment="กดผิด"))
    assert bodies.open("TH-52") == ["committee_resolution"]
    committee = bodies.do("committee_resolution", HELD, "approve", unit="TH-52")
    bodies.clock.advance(minutes=1)
    assert correct(bodies, committee, corrections(bodies, committee)[-1], {"v:meeting_no": "9/2569"}) == 303
    its = text_of(bodies.page(committee).text, "//p[@class='edition-decision']")
    assert ("9/2569" in its, "ไม่ใช่ในงานนี้" in its) == (True, False), "a correction is of its task"
    assert corrections(bodies, committee)
    bodies.do("sign_submission", LETTER, "sign", unit="TH-52")
    assert corrections(bodies, committee) == []

    recall(bodies, bodies.do("screen", {}, "return", plan="TH-52", comment="กดผิด"))
    assert bodies.open("TH-52") == []
    recall(bodies, bodies.do("screen", {}, "approve", plan="TH-52"))
    screening = bodies.do("screen", {}, "approve", plan="TH-52")
    bodies.do("close_intake", {}, "close")
    recall(bodies, screening)
    assert agenda(bodies, "regional_review") == []
    bodies.do("screen", {}, "approve", plan="TH-52")
    assert agenda(bodies, "regional_review") == [["TH-52"]]

    bodies.cycle = bodies.begin_cycle(2571, "TH-52")
    bodies.do("draft_criteria", {"basis": "มติ ก.น.บ.", "calendar": bodies.task("draft_criteria").variables["calendar"]})
    first = text_of(bodies.page(bodies.task("criteria_resolution")).text, "//main")
    criteria = bodies.do("criteria_resolution", HELD, "approve", comment="ตามที่เสนอ")
    second = text_of(bodies.page(bodies.task("cabinet_criteria")).text, "//main")
    for proposed in ("หลักเกณฑ์และที่มา มติ ก.น.บ.", "ส่งแผนถึง สศช. 19 พฤษภาคม 2569"):
        assert (proposed in first, proposed in second) == (True, True)
    assert "ก.น.บ. เห็นชอบ ประชุมครั้งที่ 1/2568 · 20 มิ.ย. 68 “ตามที่เสนอ”" in second
    recall(bodies, criteria)
    assert bodies.open() == ["criteria_resolution"]


@once_screened
def test_an_objection_and_the_plan_in_force_stand_before_those_who_decide(bodies: ReviewStory) -> None:
    bodies.body("regional_review", "agree")
    bodies.body("policy_resolution", "agree")
    refusal = {"decision": "reject", "comment": "ซ้ำซ้อน"}
    cabinet = bodies.task("cabinet_resolution")
    bodies.body("cabinet_resolution", "approve", TH_52=refusal)
    recall(bodies, cabinet)
    assert bodies.open("TH-52") == []
    bodies.body("cabinet_resolution", "approve", TH_52=refusal)
    badge = text_of(bodies.browser(NESDC).get(f"/plans/{bodies.key('TH-52')}").text, "//*[@data-plan-standing]")
    assert badge == "ไม่ได้รับความเห็นชอบ รอหน่วยงานเจ้าของแผนดำเนินการ"

    bodies.do("answer_rejection", {}, "object", unit="TH-52", comment="เป็นคนละพื้นที่")

    assert "เป็นคนละพื้นที่" in text_of(bodies.page(bodies.task("cabinet_resolution")).text, "//details[@open]")
    bodies.do("circulate", LETTER)
    bodies.do("announce", {"announced_on": bodies.product.day()}, unit="TH-50")
    in_force = bodies.key("TH-50")
    bodies.open_cycle("TH-50", year=2571)
    page = bodies.page(bodies.task("decide_review", "TH-50")).text
    assert html.fromstring(page).xpath("//*[@data-dossier]//a/@href") == [f"/plans/{in_force}"]
    recall(bodies, bodies.do("decide_review", HELD, "no_change", unit="TH-50", comment="กดผิด"))
    assert bodies.open("TH-50") == ["decide_review"]
