"""Plans on separate review paths are merged into one agenda, and their decisions are listed accurately."""

from __future__ import annotations

from lxml import html

from saanphaen.engine import Task
from saanphaen.web.deadlines.conversation.thread import RECENT_ENTRIES
from saanphaen.workflows.plans.queries import plan_summaries, remarks_of_unit
from saanphaen.workflows.plans.states import FileRole
from tests.acceptance.story import LETTER
from tests.support.pages.form_users import FormUsers, text_at_xpath
from tests.support.pages.page_text import text_of
from tests.support.plans.cluster_inputs import bodies
from tests.support.plans.decisions import BOTH, about, agenda, screened
from tests.support.plans.reviewing_bodies import MEETING, ReviewStory, fields_of
from tests.support.product import NESDC

__all__ = ["bodies"]


POLICY = "policy_committee@TH"
DRAFTERS = "province_strategy@TH-52"


def decide(bodies: ReviewStory, element: str, unit: str, outcome: str) -> None:
    said = {"v:outcomes:s0:decision": outcome, "v:outcomes:s0:comment": "เหตุผล"}
    assert bodies.send(about(bodies, element, unit), MEETING | said).status_code == 303


def unite(bodies: ReviewStory, element: str, unit: str) -> Task:
    """Press the button in the task about a unit's plan, with all that its page has ticked."""
    task = about(bodies, element, unit)
    (other,) = html.fromstring(bodies.page(task).text).xpath("//*[@data-agendas]//input[@checked]/@value")
    assert bodies.post(task, "/agenda", {"other": other}).status_code == 303
    assert agenda(bodies, element) == [list(BOTH)]
    assert bodies.post(task, "/agenda", {"other": other}).status_code == 409
    return bodies.task(element)


def proposed(bodies: ReviewStory, task: Task) -> dict[str, str]:
    return {name: value for name, value in fields_of(bodies.page(task)).items() if name in MEETING and value}


def test_a_late_plan_joins_the_agenda_of_its_region_with_what_was_typed(bodies: ReviewStory) -> None:
    bodies.open_cycle(*BOTH)
    bodies.to_review("TH-52")
    bodies.do("screen", {}, "approve", plan="TH-52")
    bodies.do("close_intake", {}, "close")
    first = bodies.task("regional_review")
    assert "เชียงใหม่" in text_of(bodies.page(first).text, "//form[contains(@action, '/complete')]")
    assert bodies.send(first, {"v:meeting_no": "7/2569", "v:outcomes:s0:comment": "ของลำปาง"}).status_code == 422
    bodies.to_review("TH-50")
    bodies.do("screen", {}, "approve", plan="TH-50")
    assert "เชียงใหม่" not in text_of(bodies.page(first).text, "//form[contains(@action, '/complete')]")

    united = unite(bodies, "regional_review", "TH-50")

    typed = fields_of(bodies.page(united))
    assert [typed[f"v:outcomes:s{row}:comment"].strip() for row in (0, 1)] == ["", "ของลำปาง"]
    assert typed["v:meeting_no"] == "7/2569"
    assert ("2 แผน" in united.name, united.due_at, bool(united.assignee)) == (True, first.due_at, True)
    history = html.fromstring(bodies.page(united).text)
    lines = [line.text for line in history.xpath("//ol[@class='timeline']/li/div[1]")]
    (uniting,) = (line for line in lines if line.startswith("รวมแผน"))
    assert [name in uniting for name in ("เชียงใหม่", "ลำปาง")] == [True, True]
    assert [line for line in lines if "ถอนผล" in line] == []
    assert {"เชียงใหม่" in line or "ลำปาง" in line for line in lines if "กลั่นกรอง" in line.split(" · ")[0]} == {True}
    assert len(history.xpath("//*[@data-history]/ol/li")) <= RECENT_ENTRIES
    assert history.xpath("//*[@data-earlier]//li")
    assert "รวม" in text_of(bodies.page(first).text, "//*[@data-withdrawn]")
    bodies.decide("regional_review", "agree", "agree")
    assert agenda(bodies, "policy_resolution") == [list(BOTH)]


def test_an_answer_without_a_place_in_the_combined_task_stays_readable(bodies: ReviewStory) -> None:
    bodies.open_cycle(*BOTH)
    screened(bodies)
    bodies.decide("regional_review", "agree", "defer", comment="รอผลการศึกษา")
    decide(bodies, "regional_review", "TH-52", "agree")
    tasks = {unit: about(bodies, "policy_resolution", unit) for unit in BOTH}
    for unit, number in (("TH-50", "5/2569"), ("TH-52", "6/2569")):
        bodies.post(tasks[unit], "/draft", {"v:meeting_no": number})

    united = unite(bodies, "policy_resolution", "TH-52")

    assert fields_of(bodies.page(united))["v:meeting_no"] == "6/2569"
    assert "5/2569" in text_of(bodies.page(tasks["TH-50"]).text, "//*[@data-kept]")
    assert "data-kept" not in bodies.page(tasks["TH-52"]).text


def test_postponed_plans_meet_the_others_again_at_every_body_and_in_the_circular(bodies: ReviewStory) -> None:
    bodies.open_cycle(*BOTH)
    screened(bodies)
    bodies.decide("regional_review", "agree", "defer", comment="รอผลการศึกษา")
    assert proposed(bodies, bodies.task("regional_review")) == {}  # not the meeting that has postponed it
    decide(bodies, "regional_review", "TH-52", "agree")

    unite(bodies, "policy_resolution", "TH-52")
    bodies.decide("policy_resolution", "defer", "agree", comment="รอ")
    decide(bodies, "policy_resolution", "TH-50", "agree")
    unite(bodies, "cabinet_resolution", "TH-50")
    bodies.decide("cabinet_resolution", "approve", "defer", comment="รอ")
    decide(bodies, "cabinet_resolution", "TH-52", "approve")
    circular = bodies.task("circulate")
    (other,) = html.fromstring(bodies.page(circular).text).xpath("//*[@data-agendas]//input[@checked]/@value")
    assert bodies.post(circular, "/agenda", {"other": other}).status_code == 303
    bodies.do("circulate", LETTER)

    assert [bodies.open(unit) for unit in (None, *BOTH)] == [[], ["announce"], ["announce"]]
    assert "/intake" not in bodies.browser(NESDC).get(f"/cycles/{bodies.cycle}").text


def test_board_and_list_say_what_was_postponed_or_returned_until_it_goes_on(bodies: ReviewStory) -> None:
    bodies.open_cycle(*BOTH)
    screened(bodies)
    bodies.decide("regional_review", "defer", "return", comment="เหตุผล")
    clerks = FormUsers(bodies.product)

    board, listed = clerks.read(NESDC, f"/cycles/{bodies.cycle}"), clerks.read(NESDC, "/plans")

    said = ["เลื่อนการพิจารณา", "ส่งกลับแก้ไข"]
    status_cells = "//tr[.//@data-row-link]/td[@class='stage-board-status']"
    assert [cell.text.strip() for cell in board.xpath(status_cells)] == said
    assert [one.text_content().strip() for one in listed.xpath("//*[@class='plan-chips']/*[1]")] == said
    assert board.xpath("//*[@data-set-back]/span/text()") == [
        "รอ: หน่วยงานแก้ไขแผนที่ส่งกลับแก้ไข (1 แผน) · ลำปาง",
        "รอ: การประชุมครั้งถัดไปสำหรับแผนที่เลื่อนการพิจารณา (1 แผน) · เชียงใหม่",
    ]
    decide(bodies, "regional_review", "TH-50", "agree")
    board = clerks.read(NESDC, f"/cycles/{bodies.cycle}")
    assert board.xpath(f"{status_cells}/@title") == ["รอ: ก.น.บ. พิจารณา", "ส่งกลับแก้ไข"]


def test_the_last_meeting_is_proposed_and_all_decisions_are_listed(bodies: ReviewStory) -> None:
    bodies.open_cycle(*BOTH)
    screened(bodies)
    bodies.decide("regional_review", "agree", "defer", comment="รอผลการศึกษา")
    decide(bodies, "regional_review", "TH-52", "agree")
    assert proposed(bodies, about(bodies, "policy_resolution", "TH-52")) == {}
    decide(bodies, "policy_resolution", "TH-50", "return")

    assert proposed(bodies, bodies.task("policy_resolution")) == MEETING
    done = html.fromstring(bodies.browser("regional_subcommittee@NORTH").get("/tasks?tab=done").text)
    assert sorted(line.text.split(" · ", 2)[2] for line in done.xpath("//*[@data-decided]")) == [
        "เห็นชอบ",
        "เห็นชอบ 1 · เลื่อน 1",
    ]
    address = f"/cycles/{bodies.cycle}/decisions"
    of_policy = text_of(bodies.browser(POLICY).get(f"{address}?body=policy_committee").text, "//*[@data-meeting]")
    assert [said in of_policy for said in ("เชียงใหม่", "ส่งกลับแก้ไข", "3/2569", "ลำปาง")] == [True, True, True, False]
    own = text_of(bodies.browser(DRAFTERS).get(f"{address}?body=x&before=²").text, "//*[@data-meeting]")
    assert ("รอผลการศึกษา" in own, "เชียงใหม่" in own) == (True, False)


def test_remarks_are_answered_in_the_correction_and_the_screener_reads_each_decision_once(bodies: ReviewStory) -> None:
    bodies.open_cycle("TH-52")
    bodies.to_review("TH-52")
    bodies.do("screen", {"observations": "ข้อมูลฐาน\nแหล่งน้ำ\nแผนภาค"}, "return", plan="TH-52", comment="ไม่ครบ")
    bodies.upload("TH-52", FileRole.ATTACHMENT)
    task = bodies.task("correct", "TH-52")
    first, second, _third = (name[:-3] for name in fields_of(bodies.page(task)) if name.endswith(":how"))
    said = {f"{first}how": "answered", f"{second}how": "carried", f"{second}proof": "ยังไม่แล้วเสร็จ"}

    assert bodies.send(task, said).status_code == 422
    assert bodies.send(task, {f"{first}proof": "หน้า 42", f"{first}how": ""}).status_code == 422
    assert bodies.send(task, said | {f"{first}proof": "หน้า 42"}).status_code == 303

    with bodies.engine.reading() as read:
        found = {one.text: one for one in remarks_of_unit(read.session, "TH-52")}
    assert (found["ข้อมูลฐาน"].proof, found["ข้อมูลฐาน"].closed_in) == ("หน้า 42", 2)
    assert [one.reason for one in found["แหล่งน้ำ"].carried] == ["ยังไม่แล้วเสร็จ"]
    assert (found["แผนภาค"].state, found["แผนภาค"].carried) == ("open", ())
    bodies.do("sign_submission", LETTER, "sign", unit="TH-52", comment="ส่งตามที่มี")
    before = text_of(
        bodies.page(bodies.task("screen")).text,
        "//*[@data-dossier or @data-decided or @data-concerns]//*[self::li or self::p][not(ancestor::li)]",
    )
    assert before.count("ผู้ว่าราชการจังหวัด ลงนาม") + before.count("ผู้ว่าราชการจังหวัด: ลงนาม") == 2  # one for each edition
    assert before.count("ส่งตามที่มี") == 2  # as a concern, and with the signature


def test_a_rejected_plan_is_called_so_and_editions_are_listed_newest_first(bodies: ReviewStory) -> None:
    bodies.open_cycle("NU1", *BOTH)
    bodies.to_review("TH-52")
    bodies.upload("TH-52", FileRole.ATTACHMENT)
    clerks = FormUsers(bodies.product)
    plan = f"/plans/{bodies.key('TH-52')}?tab=documents"
    assert clerks.read(DRAFTERS, plan).xpath("//section[starts-with(@id, 'edition-')]/@id") == [
        "edition-2",
        "edition-1",
    ]
    bodies.do("screen", {}, "approve", plan="TH-52")
    bodies.do("close_intake", {}, "close")
    bodies.body("regional_review", "agree")
    bodies.body("policy_resolution", "agree")
    bodies.body("cabinet_resolution", "agree", TH_52={"decision": "reject", "comment": "ขัดกับแผนชาติ"})
    bodies.browser(NESDC).post(f"/cycles/{bodies.cycle}/intake")

    row = text_at_xpath(
        clerks.read(NESDC, f"/tasks/{bodies.task('close_intake').id}"), "//main//tr[contains(., 'ลำปาง')]"
    )
    assert row.endswith("ไม่ได้รับความเห็นชอบ หน่วยงานยังไม่เสนอใหม่")
    with bodies.engine.reading() as read:
        assert [one.standing for one in plan_summaries(read.session, units=["TH-52"])] == ["refused"]
    assert clerks.read(DRAFTERS, plan).xpath("//section[starts-with(@id, 'edition-')]/@id") == [
        "edition-2",
        "edition-1",
    ]


def test_offices_that_work_side_by_side_do_not_follow_each_other_and_end_the_collection(bodies: ReviewStory) -> None:
    bodies.open_cycle("TH-52")
    bodies.do("decide_review", {"meeting_no": "1/2569"}, "revise", unit="TH-52")
    bodies.do("work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"}, unit="TH-52")
    closing = bodies.task("close_collection", "TH-52")
    first, *others = bodies.engine.tasks(business_key=bodies.key("TH-52"), element_id="return_data")
    bodies.product.clock.advance(minutes=1)

    bodies.send(first, {"v:summary": "ข้อมูล", "v:source": "สำรวจ"})
    told = text_of(bodies.page(first).text, "//*[@id='messages']")
    for task in others:
        bodies.engine.complete(task.id, {"summary": "ข้อมูล"}, bodies.product.holder(task.candidate_groups[0]).actor)

    assert others
    assert told.endswith(f"เลขอ้างอิง {first.id} ถอนงานที่ส่งแล้ว")
    assert text_of(bodies.page(closing).text, "//*[@data-withdrawn]").endswith("ที่รออยู่แล้ว: “ครบทุกหน่วยงาน”")


def test_a_withdrawn_task_says_what_has_ended_it(bodies: ReviewStory) -> None:
    bodies.open_cycle("TH-52")
    bodies.do("decide_review", {"meeting_no": "1/2569"}, "revise", unit="TH-52")
    bodies.do("work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"}, unit="TH-52")
    asked = bodies.engine.tasks(business_key=bodies.key("TH-52"))
    owed = next(one for one in asked if "AGRI" in one.candidate_groups[0])
    closing = bodies.do("close_collection", unit="TH-52", comment="ปิดรับ")
    left, desk = bodies.task("analysis", "TH-52"), bodies.task("close_intake")

    assert closing.name in text_of(bodies.page(owed).text, "//*[@data-withdrawn]")
    assert not text_of(bodies.page(left).text, "//*[@data-withdrawn]")
    admin = bodies.product.holder("system_admin@TH")
    with bodies.engine.unit_of_work(admin.actor) as uow:
        (cycle,) = uow.instances.find(process_id="planning-cycle", limit=1)
        uow.instances.cancel(cycle.id, reason="เปิดรอบผิดปี")
    bodies.engine.run_due()
    for task in (left, desk):
        told = text_of(bodies.page(task).text, "//*[@data-withdrawn]")
        assert ("เปิดรอบผิดปี" in told, admin.name in told) == (True, True), told


def test_a_decision_that_cannot_be_reopened_links_to_its_correction(bodies):
    bodies.open_cycle("TH-52")
    task = bodies.do("decide_review", {"meeting_no": "1/2569"}, "revise", unit="TH-52")
    position = task.candidate_groups[0]
    secretary = bodies.product.browser(bodies.product.holder(position).actor.id, position)

    (link,) = html.fromstring(secretary.get(f"/tasks/{task.id}/withdraw").text).xpath("//a[@data-instead]/@href")

    assert ("decision=" in link, secretary.get(link).status_code) == (True, 200)
