"""Task names, plan status, lateness and notifications are consistent across pages."""

from __future__ import annotations

import datetime as dt
import re

from sqlalchemy import select, update

from saanphaen.engine import SYSTEM
from saanphaen.workflows.core.places import geography
from saanphaen.workflows.deadlines.due_dates.models import TaskDeadline
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import NotificationMessage
from saanphaen.workflows.plans.models import CycleDue, PlanStep
from tests.acceptance.story import LETTER, MEETING
from tests.support.pages.inbox_rows import duplicate_inbox_rows, inbox_row_texts, strip_markup
from tests.support.plans.plan_status import FARMS, GOVERNOR, HEAD, PLANNERS, news, part, story
from tests.support.plans.reviewing_bodies import ReviewStory
from tests.support.product import NESDC

__all__ = ["story"]


TEAM = "central_team@TH"


def kinds(told: list[list[NotificationMessage]]) -> list[list[str]]:
    return [[str(message.kind) for message in messages] for messages in told]


def everywhere(story: ReviewStory, stage: str) -> list[str]:
    """Return what sentence and path of the plan's page, the board and the list of plans say of Lampang."""
    plan = f"/plans/{story.key('TH-52')}"
    return [
        part(story, plan, r'<p class="answer.*?</p>'),
        part(story, plan, rf'<li id="stage-{stage}".*?</li>'),
        cell(story, stage),
        part(story, "/plans?q=ลำปาง+แผนพัฒนา", r'<tr class="plan-row">.*?</tr>'),
    ]


def cell(story: ReviewStory, stage: str) -> str:
    return part(story, f"/cycles/{story.cycle}/steps", rf'<a href="[^"]*TH-52#stage-{stage}".*?</a>')


def with_state(story: ReviewStory, state: str) -> set[str]:
    """Return the units that the list of plans and the board of the cycle both show for a filter."""
    pages = (
        story.browser(NESDC).get(f"{address}?state={state}").text for address in ("/plans", f"/cycles/{story.cycle}")
    )
    listed, on_the_board = (set(re.findall(rf'href="/plans/{story.cycle}/([\w-]+)"', page)) for page in pages)
    assert listed == on_the_board
    return listed


def test_in_the_cycle_of_a_country_no_two_tasks_read_alike_and_each_is_found(story: ReviewStory) -> None:
    units = [*geography.clusters(), *geography.provinces()]
    story.cycle = story.product.open_cycle(units)
    with story.engine.unit_of_work() as uow, uow.as_system():
        for unit in units:
            uow.messages.correlate("plan-submitted", story.key(unit), {"submission": {"missing": []}})
    story.engine.run_due()
    team = story.browser(TEAM)

    assert len(set(inbox_row_texts(team, "tab=takeable"))) == len(units) == 94
    (found,) = inbox_row_texts(team, "q=เชียงใหม่+กลั่นกรอง")
    assert found.startswith("กลั่นกรองแผนพัฒนาจังหวัดเชียงใหม่")

    screenings = {task.name.split()[0]: task for task in story.engine.tasks(element_id="screen", limit=100)}
    for bundle in (("เชียงใหม่", "ลำปาง"), ("น่าน", "แพร่")):
        for name in bundle:
            task = screenings[f"กลั่นกรองแผนพัฒนาจังหวัด{name}"]
            story.engine.complete(task.id, {"outcome": "approve"}, story.actor(task), outcome="approve")
        story.do("close_intake", {}, "close", comment="ปิดรับ")
    for element in ("regional_review", "policy_resolution", "cabinet_resolution", "circulate"):
        names = [task.name for task in story.engine.tasks(element_id=element)]
        assert len(set(names)) == 2, names
        assert all(name.endswith("(รวม 2 แผน)") for name in names)
        for _bundle in names if element != "circulate" else ():
            story.body(element, "approve")
    assert duplicate_inbox_rows(story.browser(NESDC)) == []


def test_page_board_list_batch_export_and_messages_say_the_same_of_a_returned_plan(story: ReviewStory) -> None:
    story.open_cycle("TH-50", "TH-52")
    story.to_committee("TH-52")
    news(story, PLANNERS, GOVERNOR, HEAD)
    story.do("committee_resolution", MEETING, "approve", unit="TH-52")
    assert kinds(news(story, PLANNERS, GOVERNOR, HEAD)) == [["plan_result"], ["new_task"], []]  # who has recorded it
    story.do("sign_submission", LETTER, "sign", unit="TH-52")
    assert kinds(news(story, PLANNERS, GOVERNOR, HEAD)) == [["plan_result"], [], ["plan_result"]]
    left = re.findall(r"(\d+) วันทำการ", cell(story, "review"))
    assert left == re.findall(r"(\d+) วันทำการ", everywhere(story, "review")[-1]) != []

    story.do("screen", {"fix_by": dt.date(2026, 3, 9)}, "return", plan="TH-52", comment="ขาดตัวชี้วัด")
    told = news(story, PLANNERS, GOVERNOR, HEAD)
    assert kinds(told) == [["new_task"], ["plan_result"], ["plan_result"]]
    assert {message.facts["reason"] for (message,) in told} == {"ขาดตัวชี้วัด"}

    story.pass_days(8)  # Tuesday, the day after
    story.engine.run_due()
    late = "เกินกำหนด 1 วันทำการ"
    said = [*everywhere(story, "draft"), part(story, "/notifications", r"<main.*?</main>", PLANNERS)]
    assert [words for words in said if late not in words] == []
    assert ["ส่งกลับแก้ไข" in words for words in everywhere(story, "review")[1:]] == [True] * 3
    assert re.search(r"ลำปาง[^\n]*,1,", story.browser(NESDC).get("/deadlines/late.csv").text)
    batch = strip_markup(story.page(story.task("close_intake")).text)
    assert re.search(r"ลำปาง.{0,90}ส่งแล้ว ถูกส่งกลับแก้ไข", batch), batch


def test_a_task_that_opens_after_its_date_is_late_only_since_it_came(story: ReviewStory) -> None:
    story.open_cycle("NU1", "TH-50", "TH-52")
    story.pass_days(21)  # both steps were due two weeks ago
    story.do("decide_review", MEETING, "revise", unit="TH-52")
    story.engine.run_due()
    story.pass_days(2)
    story.engine.run_due()
    words, task = "พ้นกำหนดก่อนงานมาถึง · รอมา 2 วันทำการ", story.task("work_plan", "TH-52")

    sentence, path, board, listed = everywhere(story, "work_plan")
    assert "พ้นกำหนดก่อนงานมาถึง" in sentence
    assert board == "พ้นกำหนดก่อนงานมาถึง รอมา 2 วันทำการ"
    pages = ("/tasks?tab=takeable", f"/tasks/{task.id}", "/notifications", "/deadlines")
    shown = [path, listed, *(part(story, address, r"<main.*?</main>", PLANNERS) for address in pages)]
    assert [one for one in shown if words not in one] == []
    assert "2 วัน พ้นกำหนดก่อนงานมาถึง 1 งาน" in part(story, "/deadlines", r"<main.*?</main>")
    assert "มี 1 งานที่พ้นกำหนดก่อนงานมาถึง ซึ่งไม่นับว่า" in part(story, "/deadlines", r"<main.*?</main>")
    (cycle,) = set(re.findall(r'href="(/cycles/FY[\w-]+)"', story.browser(NESDC).get("/plans").text))
    counts = part(story, cycle, r'<p class="cluster board-counts.*?</p>')
    assert "เกินกำหนด 2" in counts  # Chiang Mai and the cluster, by their own committees
    assert "พ้นกำหนดก่อนงานมาถึง 1" in counts
    assert [with_state(story, state) for state in ("late", "came_late")] == [{"NU1", "TH-50"}, {"TH-52"}]
    country = part(story, "/deadlines", r"<main.*?</main>")
    assert all(said in country for said in ("จังหวัดเชียงใหม่", "ลำปาง: พ้นกำหนดก่อนงานมาถึง"))
    assert re.search(r"ลำปาง,0,0,\d+,1\s", story.browser(NESDC).get("/deadlines/map.csv").text)
    month = story.browser(NESDC).get("/deadlines/calendar.csv").text.splitlines()
    assert [line.rpartition(",")[2] for line in month if task.name in line] == ["พ้นกำหนดก่อนงานมาถึง"]
    assert "มี 1 งานที่พ้นกำหนดก่อนงานมาถึง" in part(story, "/deadlines/calendar", r"<main.*?</main>")
    late = story.browser(NESDC).get("/deadlines/late.csv").text.splitlines()
    (columns,) = (line.split(",") for line in late if task.name in line)
    assert (columns[7], columns[14]) == ("0", "2")  # late by its own fault, and since it came
    assert task.name in part(story, "/deadlines/rates?cause=came_late", r"<main.*?</main>")
    assert "พ้นกำหนดก่อนงานมาถึง,1,1," in story.browser(NESDC).get("/deadlines/causes.csv").text
    assert re.search(r"ลำปาง,[^,]*,1,0,0", story.browser(NESDC).get("/deadlines/rates.csv").text)  # the committee's own
    (told,) = news(story, GOVERNOR)
    assert [one for one in told if one.facts.get("task_id") == task.id] == []

    story.do("work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"}, unit="TH-52")
    took = "พ้นกำหนดก่อนงานมาถึง · ใช้เวลา 2 วันทำการ"
    plan, row = f"/plans/{story.key('TH-52')}", rf"<li[^>]*>(?:(?!<li).)*?{task.name}(?:(?!<li).)*?ใช้เวลา.*?</li>"
    done = [*everywhere(story, "work_plan")[1:3], part(story, f"{plan}?tab=history", row)]
    assert [(took in one, "เกินกำหนด" in one) for one in done] == [(True, False)] * 3


def test_a_plan_that_reaches_a_body_after_its_date_makes_that_body_late_in_no_list(story: ReviewStory) -> None:
    story.open_cycle("TH-50", "TH-52")
    story.to_review("TH-50")
    story.to_committee("TH-52")
    story.do("committee_resolution", MEETING, "approve", unit="TH-52")
    with story.engine.unit_of_work(SYSTEM) as uow:
        uow.session.execute(update(CycleDue).values(due=uow.now + dt.timedelta(hours=1)))
    story.pass_days(1)
    story.do("sign_submission", LETTER, "sign", unit="TH-52")
    assert [with_state(story, state) for state in ("late", "came_late")] == [{"TH-50"}, {"TH-52"}]

    story.do("screen", {}, "approve", plan="TH-50")
    story.do("screen", {}, "approve", plan="TH-52")
    if "close_intake" in story.open():
        story.do("close_intake", {}, "close")
    assert [with_state(story, state) for state in ("late", "came_late")] == [set(), {"TH-50", "TH-52"}]


def test_offices_hear_of_tasks_that_were_taken_back(story: ReviewStory) -> None:
    story.open_cycle("TH-52")
    story.do("decide_review", MEETING, "revise", unit="TH-52")
    task, planner = story.task("work_plan", "TH-52"), story.product.holder(PLANNERS).actor
    story.engine.claim(task.id, planner)
    news(story, PLANNERS)
    with story.engine.unit_of_work(SYSTEM) as uow:
        uow.tasks.release(task.id)
    ((released,),) = news(story, PLANNERS)
    assert (released.kind, released.facts["how"]) == (MessageKind.TAKEN_BACK, "released")
    assert story.browser(PLANNERS).get(f"/notifications/{released.id}").location == f"/tasks/{task.id}"

    story.do("work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"}, unit="TH-52")
    assert kinds(news(story, FARMS)) == [["new_task"]]
    story.do("close_collection", unit="TH-52", comment="ปิดรับ")
    assert kinds(news(story, FARMS, PLANNERS)) == [["taken_back"], []]
    assert "ไม่ต้องดำเนินการแล้ว ดูสาเหตุ" in story.browser(FARMS).get("/notifications").text


def test_where_both_kinds_meet_what_is_late_by_ones_own_fault_is_said_first(story: ReviewStory) -> None:
    story.open_cycle("TH-52")
    story.do("decide_review", MEETING, "revise", unit="TH-52")
    story.do("work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"}, unit="TH-52")
    story.pass_days(14)  # Monday, 16 March
    with story.engine.unit_of_work(SYSTEM) as uow:
        steps = uow.session.scalars(
            select(PlanStep).where(PlanStep.state == "open", PlanStep.document_id.is_not(None))
        ).all()
        own, came = [step for step in steps if step.stage == "data_returns"][:2]
        days = {own.id: (7, 5), came.id: (4, 6)}  # since it came, and since it was due
        for step in steps:
            since, due = (uow.now - dt.timedelta(days=ago) for ago in days.get(step.id, (1, -30)))
            step.opened_at, step.due = since, due
            uow.session.execute(
                update(TaskDeadline).where(TaskDeadline.task_id == int(step.task_id)).values(started_at=since, due=due)
            )

    assert [with_state(story, state) for state in ("late", "came_late")] == [{"TH-52"}, set()]
    assert [one for one in everywhere(story, "data_returns") if "เกินกำหนด 3 วันทำการ" not in one] == []
    assert "3 วัน 1 งาน · พ้นกำหนดก่อนงานมาถึง 1 งาน" in part(story, "/deadlines", r"<main.*?</main>")


def test_a_task_that_came_late_and_is_done_that_day_is_not_called_late(story: ReviewStory) -> None:
    story.open_cycle("TH-52")
    story.pass_days(21)
    story.do("decide_review", MEETING, "revise", unit="TH-52")
    story.do("work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"}, unit="TH-52")

    _sentence, path, board, _listed = everywhere(story, "work_plan")
    assert [one.endswith("พ้นกำหนดก่อนงานมาถึง") and "เกินกำหนด" not in one for one in (path, board)] == [True, True]
    with story.engine.unit_of_work(SYSTEM) as uow:
        uow.session.execute(update(TaskDeadline).values(started_at=uow.now, due=uow.now - dt.timedelta(days=1)))
        due = len(uow.session.scalars(select(TaskDeadline.id).where(TaskDeadline.unit.startswith("TH-52"))).all())
    assert f"มีงานครบกำหนด {due} งาน ทุกงานพ้นกำหนดก่อนงานมาถึง" in story.browser(PLANNERS).get("/deadlines/rates").text


def test_a_step_is_found_by_a_name_of_which_it_has_the_parts(story: ReviewStory) -> None:
    story.open_cycle("TH-50")
    story.to_draft("TH-50")
    story.do("draft", {"edition": story.upload("TH-50"), "substance_changed": True}, unit="TH-50")
    meeting = {"meeting_date": story.product.day(7), "place": "หอประชุม", "channel": "onsite", "invitations": []}
    story.do("plan_meeting", meeting, unit="TH-50")
    planner = story.browser("province_strategy@TH-50")
    assert [line[:23] for line in inbox_row_texts(planner, "q=ลงนามเชิญ")] == ["ลงนามหนังสือเชิญประชุม "]
    for text, said in (("ผวจ", "ผู้ว่าราชการจังหวัด"), ("ผวจ.+ลงนาม", "ผู้ว่าราชการจังหวัด ลงนาม"), ("รับฟัง", "รับฟังความคิดเห็น")):
        assert [line[:23] for line in inbox_row_texts(planner, f"q={text}")] == ["ลงนามหนังสือเชิญประชุม "]
        assert f"“{said}”" in planner.get(f"/tasks?tab=waiting&q={text}").text
    assert inbox_row_texts(planner, "q=รับฟัง+ลำปาง") == []
    assert 'href="/search?q=' in planner.get("/tasks?q=ร่างแผน.docx").text
    story.do("sign_invitation", LETTER, "sign", unit="TH-50")

    (found,) = inbox_row_texts(planner, "q=เชียงใหม่+บันทึกการประชุม")
    assert found.startswith("บันทึกผลการประชุม")
    assert "“เชียงใหม่ บันทึก การประชุม”" in planner.get("/tasks?q=เชียงใหม่+บันทึกการประชุม").text
    assert "data-instead" not in planner.get("/tasks?q=เชียงใหม่+บันทึกผลการประชุม").text
    assert [inbox_row_texts(planner, f"q={text}") for text in ("ลำปาง+บันทึกการประชุม", "บันทึกการเดินทาง")] == [[], []]


def test_the_inbox_asks_when_the_work_came_and_not_when_it_began_again(story: ReviewStory) -> None:
    story.open_cycle("TH-52")
    story.pass_days(21)
    story.do("decide_review", MEETING, "revise", unit="TH-52")

    def listed() -> list[int]:
        return [
            len(inbox_row_texts(story.browser(PLANNERS), f"tab=takeable&due={due}")) for due in ("overdue", "came_late")
        ]

    assert listed() == [0, 1]
    with story.engine.unit_of_work(SYSTEM) as uow:  # as a repair leaves it
        uow.session.execute(update(TaskDeadline).values(started_at=uow.now - dt.timedelta(days=21)))
    assert listed() == [1, 0]
