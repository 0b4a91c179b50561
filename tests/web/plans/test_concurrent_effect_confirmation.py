"""Confirming an action while an affected user is responding never has effects that the preview did not show."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path

import pytest
from sqlalchemy import select
from werkzeug.test import TestResponse

from saanphaen.engine import Task
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.models import Opinion
from tests.acceptance.story import LETTER
from tests.support.participation.comment_period import assume_meeting_day_over
from tests.support.plans.reviewing_bodies import ReviewStory, fields_of
from tests.support.plans.task_steps import all_present, effects_mark, filled, names_in
from tests.support.product import NESDC, Product

LAMPANG = "TH-52"


@pytest.fixture
def story(database_url: str, tmp_path: Path) -> Iterator[ReviewStory]:
    product = Product(database_url, tmp_path / "files")
    story = ReviewStory(product, tmp_path / "files")
    story.open_cycle("TH-50", LAMPANG)
    yield story
    product.close()


def meets(
    story: ReviewStory, confirm: Callable[[], TestResponse], task: Task, said: Mapping[str, object]
) -> TestResponse:
    """Confirm while another's task is finished, but not committed yet."""
    outcome = str(said.get("outcome", "")) or None
    with ThreadPoolExecutor(1) as pool, story.engine.unit_of_work(story.actor(task)) as uow:
        uow.tasks.complete(task.id, said, outcome=outcome)
        answer = pool.submit(confirm)
        assert not wait([answer], timeout=0.15).done
    return answer.result()


def test_a_consultation_is_not_ended_over_an_opinion_that_is_just_given(story: ReviewStory) -> None:
    story.to_draft(LAMPANG)
    story.do("draft", {"edition": story.upload(LAMPANG), "substance_changed": True}, unit=LAMPANG)
    invited = story.task("plan_meeting", LAMPANG).variables["suggested"]
    meeting = {"meeting_date": story.product.day(7), "place": "หอประชุม", "channel": "onsite", "invitations": invited}
    story.do("plan_meeting", meeting, unit=LAMPANG)
    story.do("sign_invitation", LETTER, "sign", unit=LAMPANG)
    story.pass_days(7)
    assume_meeting_day_over(story.engine, story.key(LAMPANG))
    task = story.task("hold_meeting", LAMPANG)
    story.post(task, "/claim", {})
    minutes = all_present(story.page(task).text, story.product.day()) | {"v:summary": "สรุป"}
    asked = story.post(task, "/complete", minutes).text
    opinion = {"opinions": [{"on_what": "แหล่งน้ำ", "text": "ขอให้เร่ง"}]}

    again = meets(
        story, lambda: story.post(task, "/complete", filled(asked)), story.task("give_opinion", LAMPANG), opinion
    ).text

    assert len(names_in(again)) == len(names_in(asked)) - 1 > 0
    assert story.post(task, "/complete", filled(again)).status_code == 303
    with story.engine.reading() as read:
        assert read.session.scalars(select(Opinion.text)).all() == ["ขอให้เร่ง"]
    assert story.task("answer", LAMPANG).variables["unanswered"] == 1


def test_an_intake_is_not_closed_as_if_a_plan_were_missing_that_is_just_passed(story: ReviewStory) -> None:
    story.to_review(LAMPANG)
    task = story.task("close_intake")
    sent = fields_of(story.page(task)) | {"v:outcome": "close"}

    again = meets(
        story,
        lambda: story.post(task, "/complete", sent),
        story.task("screen", plan=LAMPANG),
        {"outcome": "approve"},
    )

    assert ["เชียงใหม่" in name for name in names_in(again.text)] == [True]
    assert story.post(task, "/complete", fields_of(again)).status_code == 303
    assert [row["unit"] for row in story.task("regional_review").variables["plans"]] == [LAMPANG]
    desk = story.browser(NESDC)
    assert desk.post(f"/withdraw/task/{task.id}", {"reason": "ปิดเร็วไป"}).status_code == 303
    assert story.open() == ["close_intake"]


def test_a_date_is_not_taken_back_under_somebody_who_is_just_keeping_it(story: ReviewStory) -> None:
    story.to_draft(LAMPANG)
    draft = {"edition": story.upload(LAMPANG), "substance_changed": False}
    with story.engine.unit_of_work(story.product.holder(NESDC).actor) as uow:
        later = {"due": story.product.day(200), "reason": "น้ำท่วม", "order_ref": "ว 1"}
        number = commands.reschedule_due_date(uow, story.cycle, step="draft", **later).id
    story.clock.advance(minutes=1)
    desk, address = story.browser(NESDC), f"/withdraw/rescheduling/{number}"
    typed = {"reason": "ประกาศผิดวัน"}
    asked = desk.post(address, typed).text
    assert "งานที่ยังไม่เสร็จ 1 งานจะเปลี่ยนวันครบกำหนด" in asked
    assert [name for name in names_in(asked) if "ลำปาง" in name and "ยกร่างแผน" in name]

    refused = meets(
        story, lambda: desk.post(address, typed | {"effects": effects_mark(asked)}), story.task("draft", LAMPANG), draft
    )

    assert refused.status_code == 422
    assert "ยกร่างแผน” เสร็จเมื่อ" in refused.text
    assert "ประกาศผิดวัน" in refused.text
