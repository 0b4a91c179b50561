"""Remarks on a postponed or returned plan: their due date, who is notified, and which edition can answer them."""

from __future__ import annotations

import datetime as dt

import pytest
from lxml import html
from sqlalchemy import select, update

from saanphaen.engine import SYSTEM
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import list_notifications
from saanphaen.workflows.organization.positions.appointments import appoint
from saanphaen.workflows.plans.errors import NotTheEndingBody
from saanphaen.workflows.plans.models import Cycle, Observation
from saanphaen.workflows.plans.queries.remarks import remarks_of_unit
from saanphaen.workflows.plans.schedule import due_dates
from tests.acceptance.story import LETTER
from tests.support.pages.page_text import text_of
from tests.support.plans.decisions import (
    BY_19_MARCH,
    DOUBT,
    PLANNER,
    ROW,
    bodies,
    correct,
    corrections,
    once_screened,
    region_says,
)
from tests.support.plans.reviewing_bodies import MEETING, ReviewStory, fields_of
from tests.support.product import NESDC

__all__ = ["bodies"]


def told(bodies: ReviewStory, office: str) -> list[tuple[object, ...]]:
    """Return the results on Lampang's plan that an office was told, the oldest first."""
    with bodies.engine.reading() as read:
        found = list_notifications(read.session, bodies.product.holder(office).actor.id)
    results = [one.facts for one in reversed(found) if one.kind is MessageKind.PLAN_RESULT]
    return [
        (one.get("body"), one["outcome"], one["next"]) for one in results if one["business_key"] == bodies.key("TH-52")
    ]


@once_screened
def test_a_remark_with_a_postponement_is_answered_before_the_next_meeting(bodies: ReviewStory) -> None:
    first, unit, plan = bodies.task("regional_review"), bodies.browser(PLANNER), f"/plans/{bodies.key('TH-52')}"
    region_says(bodies, "defer", BY_19_MARCH)

    assert "ชี้แจงที่หน้าแผนภายในวันพฤหัสบดีที่ 19 มีนาคม 2569" in unit.get("/notifications").text
    assert "ชี้แจงภายในวันที่ 19 มีนาคม 2569 ก่อนการประชุมครั้งถัดไป" in unit.get(f"{plan}?tab=remarks").text
    no_day = dict.fromkeys(BY_19_MARCH, "")
    assert correct(bodies, first, corrections(bodies, first)[1], no_day) == 303
    meeting = bodies.task("regional_review")
    asked = text_of(bodies.page(meeting).text, "//*[@data-remarks]//li")
    assert [one in asked for one in (DOUBT, "ยังไม่ได้ตอบ", "ชี้แจงก่อนการประชุมครั้งถัดไป")] == [True] * 3

    register = unit.get(f"{plan}?tab=remarks")
    (form,) = (one for one in html.fromstring(register.text).forms if one.get("action", "").endswith("/close"))
    assert (form.inputs["edition"].value_options, form.inputs["edition"].value) == (["", "1"], "1")
    assert unit.post(form.get("action"), {"edition": "1", "answer": "งบจากแผนภาค หน้า 12"}).status_code == 303

    assert text_of(bodies.page(meeting).text, "//*[@data-remarks]//li").endswith("งบจากแผนภาค หน้า 12")
    assert "answer_postponement" not in bodies.open("TH-52"), "the last answer finishes the task"


@once_screened
def test_what_the_next_meeting_leaves_open_goes_on_and_the_desk_hears_of_each_result(bodies: ReviewStory) -> None:
    region_says(bodies, "defer", {})
    bodies.body("policy_resolution", "agree")
    bodies.body("cabinet_resolution", "approve")
    bodies.do("circulate", LETTER)
    for body, outcome in (
        ("regional_review", "agree"),
        ("policy_resolution", "agree"),
        ("cabinet_resolution", "approve"),
    ):
        bodies.body(body, outcome)
    assert "ก่อนการประชุม" not in text_of(
        bodies.browser(PLANNER).get(f"/plans/{bodies.key('TH-52')}?tab=remarks").text, "//*[@class='remark-rows']"
    )
    bodies.do("circulate", LETTER)

    task = bodies.task("announce", "TH-52")
    today = bodies.product.day()
    day = {"day": today.day, "month": today.month, "year": today.year + 543}
    said = {f"v:announced_on:{part}": str(value) for part, value in day.items()} | {"v:notified": "on"}
    for no_link in ("เว็บไซต์จังหวัด", "see our site", "javascript:x()", "https://", "สนง.จังหวัด"):
        assert "ต้องเป็นที่อยู่ของหน้าเว็บ" in text_of(
            bodies.send(task, said | {"v:url": no_link}).text, "//*[@data-error-summary]"
        )
    for link in ("www.lampang.go.th", "https://ลำปาง.ไทย/" + "%E0%B8%81" * 50):
        answer = bodies.send(task, said | {"v:url": link, "v:announced_on:day": ""})
        assert "หน้าเว็บ" not in text_of(answer.text, "//*[@data-error-summary]")
    bodies.do("announce", {"announced_on": today, "url": "https://example.go.th"}, unit="TH-52")

    with bodies.engine.reading() as read:
        (remark,) = remarks_of_unit(read.session, "TH-52")
    assert (remark.due_fiscal_year, [one.why for one in remark.carried]) == (2571, ["announcement"])
    assert told(bodies, NESDC) == [
        ("central_team", "approve", "next_body"),
        ("regional_subcommittee", "defer", "next_meeting"),
        ("regional_subcommittee", "agree", "next_body"),
        ("policy_committee", "agree", "next_body"),
        ("cabinet", "approve", "circulate"),
        (None, "announced", "watch_remarks"),
    ]
    assert "สศช. มีหนังสือแจ้งมติ" in bodies.browser(NESDC).get("/notifications").text


@once_screened
def test_a_region_sets_the_date_of_a_correction_and_reads_that_it_comes_next(
    bodies: ReviewStory, monkeypatch: pytest.MonkeyPatch
) -> None:
    following = region_says(bodies, "return", BY_19_MARCH)

    assert "ขั้นต่อไป: แก้ไขตามผลการพิจารณา (" in text_of(following, "//*[@id='messages']")
    due = bodies.task("correct", "TH-52").due_at
    assert due is not None
    assert day_of(due) == dt.date(2026, 3, 19)

    asked: list[str] = []
    monkeypatch.setattr(due_dates, "resubmission_deadline", lambda _session, plan: asked.append(plan))
    bodies.do("correct", {"edition": bodies.upload("TH-52"), "substance_changed": False}, unit="TH-52")
    assert asked == [bodies.key("TH-52")], "the date of the signature is looked up once"


@once_screened
def test_the_returned_edition_answers_no_remark_and_answers_outlive_a_colleagues_win(bodies: ReviewStory) -> None:
    region_says(bodies, "return", {})
    task = bodies.task("correct", "TH-52")
    (row,) = (name[:-3] for name in fields_of(bodies.page(task)) if name.endswith(":how"))
    said = {"v:edition": "1", "v:comment": "ยืนยันฉบับเดิม", f"{row}how": "answered", f"{row}proof": "หน้า 42"}

    refused = bodies.send(task, said)

    assert (refused.status_code, ">หน้า 42</textarea>" in refused.text) == (422, True)
    assert "ใช้ตอบข้อสังเกตไม่ได้" in text_of(refused.text, "//*[@data-error-summary]")
    with bodies.engine.reading() as read:
        assert read.session.scalars(select(Observation.state)).all() == ["open"]

    sent = fields_of(bodies.page(task)) | said | {f"{row}how": "carried", f"{row}proof": "รอผลสำรวจ"}
    colleague = bodies.product.holder("province_strategy@TH-50").actor.id
    with bodies.engine.unit_of_work() as uow:
        appoint(uow.session, colleague, PLANNER, start=uow.now, actor=uow.actor, now=uow.now)
        uow.tasks.assign(task.id, colleague)
    lost = bodies.post(task, "/complete", sent)

    assert lost.status_code == 409
    assert "รอผลสำรวจ" in text_of(lost.text, "//*[@data-kept]//dl")


@once_screened
def test_a_corrected_number_of_a_meeting_is_as_short_as_the_first(bodies: ReviewStory) -> None:
    task = bodies.decide("regional_review", "agree", "agree")
    address = corrections(bodies, task)[0]

    sent = fields_of(bodies.page(task, address), r"decision=\d+") | {"v:reason": "พิมพ์ผิด", "v:meeting_no": "1" * 41}

    assert "40" in text_of(bodies.post(task, address, sent).text, "//*[@data-error-summary]")


def test_only_the_body_that_the_cycle_names_ends_a_plan_whatever_a_form_offers(bodies: ReviewStory) -> None:
    for unit in ("TH-50", "TH-52"):
        bodies.to_review(unit)
        with pytest.raises(NotTheEndingBody):
            bodies.do("screen", {}, "reject", plan=unit, comment="ซ้ำซ้อน")
        bodies.do("screen", {}, "approve", plan=unit)
    for step in ("regional_review", "policy_resolution"):
        with pytest.raises(NotTheEndingBody):
            bodies.body(step, "agree", TH_52={"decision": "reject", "comment": "ซ้ำซ้อน"})
        bodies.body(step, "agree")
    with bodies.engine.unit_of_work(SYSTEM) as uow:  # the form of the open task goes on offering it
        uow.session.execute(update(Cycle).values(ending_body="policy_committee"))
    said = {"v:outcomes:s0:decision": "approve", f"{ROW}:decision": "reject", f"{ROW}:comment": "ขัดกับแผนชาติ"}

    task = bodies.task("cabinet_resolution")

    refused = bodies.send(task, MEETING | said)

    assert refused.status_code == 422
    assert "ในรอบนี้ เฉพาะ ก.น.บ. เท่านั้น" in text_of(refused.text, "//*[@data-error-summary]")
    assert fields_of(refused)[f"{ROW}:comment"].strip() == "ขัดกับแผนชาติ"
    assert "answer_rejection" not in bodies.open("TH-52")


@once_screened
def test_a_rejected_plan_is_revised_as_a_returned_one_and_history_has_the_units_answers(bodies: ReviewStory) -> None:
    bodies.body("regional_review", "agree")
    bodies.body("policy_resolution", "agree")
    unit, plan = bodies.browser(PLANNER), f"/plans/{bodies.key('TH-52')}"
    confirmed: list[str] = []

    def reject_and(answer: str, reason: str) -> str:
        bodies.body("cabinet_resolution", "approve", TH_52={"decision": "reject", "comment": "ขัดกับแผนชาติ"})
        task = bodies.task("answer_rejection", "TH-52")
        assert bodies.send(task, {"v:outcome": answer, "v:comment": reason}).status_code == 303
        shown = unit.get(plan).text
        confirmed.append(text_of(shown, "//*[@id='messages']"))
        return text_of(shown, "//*[@data-concerns]")

    assert "ขัดกับแผนชาติ" not in reject_and("object", "เป็นคนละพื้นที่")
    assert "การประชุมครั้งถัดไปของคณะรัฐมนตรี" in confirmed[0]
    assert told(bodies, "governor@TH-52")[-1] == (None, "object", "next_meeting")
    assert "ลำปาง ขอให้ทบทวนมติไม่เห็นชอบแผน" in bodies.browser("governor@TH-52").get("/notifications").text
    assert "คณะรัฐมนตรีมีมติไม่เห็นชอบแผน" in reject_and("revise", "")

    task = bodies.task("correct", "TH-52")
    assert "การประชุมครั้งถัดไป" not in confirmed[1]
    assert bodies.send(task, {}).status_code == 422, "the rejected edition is not proposed"
    assert "ยังขาด: เล่มแผน" not in bodies.page(task).text, "the next edition begins as a copy"
    refused = bodies.send(task, {"v:edition": "1"})
    assert "ฉบับที่ 1" in text_of(refused.text, "//*[@data-error-summary]")
    assert "ขัดกับแผนชาติ" in text_of(refused.text, "//*[@data-concerns]")
    history = text_of(unit.get(f"{plan}?tab=history").text, "//main//ol")
    assert [one in history for one in ("ขอให้ทบทวนมติ", "เป็นคนละพื้นที่", "แก้ไขแล้วเสนอใหม่")] == [True] * 3
