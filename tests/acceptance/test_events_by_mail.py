"""Returned, approved, signed, answered, taken back: each is told once, and not by night or on a day off."""

from __future__ import annotations

import datetime as dt
from collections import Counter

from sqlalchemy import update

from tests.acceptance.story import LETTER, MEETING
from tests.acceptance.test_what_people_read import FARMS, GOVERNOR, HEAD, PLANNERS, news, part, story
from tests.support.bodies import Bodies
from workflows.notifications import Channel, Message
from workflows.notifications.dispatch import sent, take
from workflows.organization.models import Person

__all__ = ["story"]

OFFICES = (PLANNERS, GOVERNOR, HEAD, FARMS)


def post(story: Bodies, moment: str) -> dict[str, list[list[Message]]]:
    """Return the letters that leave at a moment in Thailand, by office."""
    story.engine.run_due()
    story.clock.set(f"2026-03-{moment}+07:00")
    story.engine.run_due()
    offices = {story.product.holder(office).actor.id: office for office in OFFICES}
    letters: dict[str, list[list[Message]]] = {}
    with story.engine.unit_of_work() as uow:
        for parcel in take(uow.session, Channel.EMAIL, now=uow.now, limit=1_000):
            sent(uow.session, parcel, now=uow.now)
            letters.setdefault(offices[parcel.person], []).append(list(parcel.messages))
    return letters


def events(letter: list[Message]) -> Counter[str]:
    """Return the events of a letter, without the tasks that have just come."""
    said = [
        f"{one.facts.get('body', one.kind)}:{one.facts.get('outcome', one.facts.get('how', ''))}"
        for one in letter
        if not one.kind.startswith(("due", "overdue"))
    ]
    return Counter(one for one in said if one != "new_task:opened")


def test_the_events_of_a_saturday_leave_on_monday_morning_each_once_in_one_letter(story: Bodies) -> None:
    with story.engine.unit_of_work() as uow:
        people = [story.product.holder(office).actor.id for office in OFFICES]
        uow.session.execute(update(Person).where(Person.id.in_(people)).values(email=Person.id + "@example.go.th"))
    story.open_cycle("NU1", "TH-52")
    story.do("decide_review", MEETING, "revise", unit="TH-52")
    story.do("work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"}, unit="TH-52")
    post(story, "04T09:00")
    post(story, "05T09:00")
    news(story, *OFFICES)
    post(story, "07T00:05")

    story.do("close_collection", unit="TH-52", comment="ปิดรับ")
    story.engine.run_due()
    story.clock.advance(minutes=1)
    story.do("analysis", {"summary": "วิเคราะห์"}, unit="TH-52")
    story.do("survey", {"respondents": 10, "summary": "สำรวจ"}, unit="TH-52")
    story.do("draft", {"edition": story.upload("TH-52"), "substance_changed": True}, unit="TH-52")
    suggested, day = story.task("plan_meeting", "TH-52").variables["suggested"], story.product.day(9)
    assert isinstance(suggested, list)
    invited = [row for row in suggested if "เกษตร" in row["name"]]
    meeting = {"meeting_date": day, "place": "หอประชุม", "channel": "onsite", "invitations": invited, "edition": 1}
    story.do("plan_meeting", meeting, unit="TH-52")
    story.do("sign_invitation", LETTER, "sign", unit="TH-52")
    story.do("give_opinion", {"opinions": [{"text": "ขอลดงบ"}]}, unit="TH-52")
    story.do("hold_meeting", {"held_on": day, "attendance": [], "opinions": [], "summary": "สรุป"}, unit="TH-52")
    rows = story.task("answer", "TH-52").variables["unanswered"]
    assert isinstance(rows, list)
    answers = [{"id": row["id"], "disposition": "declined", "reason": "งบไม่พอ"} for row in rows]
    story.do("answer", {"answers": answers}, unit="TH-52")
    story.do("committee_resolution", MEETING, "approve", unit="TH-52")
    story.do("sign_submission", LETTER, "sign", unit="TH-52")
    story.do("screen", {"fix_by": dt.date(2026, 3, 31)}, "return", plan="TH-52", comment="ขาดตัวชี้วัด")

    assert [post(story, moment) for moment in ("07T00:20", "07T10:00", "08T10:00", "09T08:00")] == [{}] * 4
    letters = post(story, "09T08:35")

    approved, signed, returned = "province_committee:approve", "governor:sign", "central_team:return"
    assert {office: [events(letter) for letter in some] for office, some in letters.items()} == {
        PLANNERS: [Counter([approved, signed, "new_task:returned"])],
        GOVERNOR: [Counter([returned])],
        HEAD: [Counter([signed, returned])],
        FARMS: [Counter(["taken_back:withdrawn", "opinion_answered:"])],
    }
    assert post(story, "09T15:00") == {}


def test_a_return_keeps_its_reason_among_other_new_tasks(story: Bodies) -> None:
    story.open_cycle("NU1", "TH-52")
    story.to_review("TH-52")
    story.engine.run_due()
    story.clock.advance(minutes=1)
    story.do("screen", {}, "return", plan="TH-52", comment="ขาดตัวชี้วัด")
    story.engine.run_due()

    listed = part(story, "/notifications", r"<main.*?</main>", PLANNERS)

    assert ("งานใหม่: ส่งข้อมูลให้กลุ่มจังหวัด" in listed, listed.count("เหตุผล: ขาดตัวชี้วัด")) == (True, 1)
