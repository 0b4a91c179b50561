"""Adds and removes the files of Lampang's plan, and reads what its signer sees."""

from __future__ import annotations

import io
from collections.abc import Iterator
from pathlib import Path

import pytest
from sqlalchemy import select
from werkzeug.test import TestResponse

from saanphaen.engine import Task
from saanphaen.workflows.plans.models import PlanFile
from tests.acceptance.story import MEETING
from tests.support.organization.demo_people import AUDITOR
from tests.support.pages.page_text import words_at
from tests.support.plans.plan_pages import A_PDF
from tests.support.plans.reviewing_bodies import ReviewStory, fields_of, story_after

TEAM = "central_team@TH"
LAST = "//section[@aria-labelledby='decisions-title']/ol/li[last()]"
LAMPANG = "TH-52"
PLANNER = f"province_strategy@{LAMPANG}"
SIGN = {"v:outcome": "sign", "v:document_number": "ลป 0017.2/77", "v:comment": "รายงานจะส่งตามไป"}
AFTER = "เพิ่มหลังส่งแผน"


def audit_texts(story: ReviewStory, *parts: str) -> list[str]:
    page = story.product.browser(AUDITOR).get(f"/audit/plans/{story.key(LAMPANG)}")
    assert page.status_code == 200
    return [words_at(page, part) for part in parts]


def add(story: ReviewStory, name: str, role: str = "plan", *, text: str = "", **more: str) -> None:
    story.clock.advance(minutes=1)
    sent = {"role": role, "file": (io.BytesIO(A_PDF + f"%{name}{text}\n".encode()), name), **more}
    answer = story.browser(PLANNER).post(f"/plans/{story.key(LAMPANG)}/files", sent, content_type="multipart/form-data")
    assert answer.status_code == 303
    story.clock.advance(minutes=1)


def to_signature(story: ReviewStory) -> None:
    add(story, "แผน.pdf")
    story.do("draft", {"edition": 1, "substance_changed": False}, unit=LAMPANG)
    story.do("committee_resolution", MEETING, "approve", unit=LAMPANG)


def _to_the_draft(story: ReviewStory) -> None:
    story.open_cycle(LAMPANG)
    story.to_draft(LAMPANG)


@pytest.fixture
def story(sqlite_url: str, tmp_path: Path) -> Iterator[ReviewStory]:
    """A plan whose draft is to be sent."""
    with story_after(sqlite_url, tmp_path, _to_the_draft) as story:
        yield story


def take_out(story: ReviewStory, name: str) -> None:
    with story.engine.reading() as read:
        file = read.session.scalars(
            select(PlanFile.id).where(PlanFile.name == name).order_by(PlanFile.id.desc())
        ).first()
    story.browser(PLANNER).post(f"/plans/{story.key(LAMPANG)}/files/{file}/remove")


def opened(story: ReviewStory, element: str) -> tuple[Task, dict[str, str]]:
    """Take a task and open its page; returns what its form sends untouched."""
    task = story.task(element, LAMPANG)
    story.post(task, "/claim", {})
    return task, fields_of(story.page(task))


def decided(page: TestResponse) -> str:
    return words_at(page, "//*[@data-concerns or @data-decided or @data-hashes]")


def refusal(page: TestResponse) -> str:
    return words_at(page, '//*[@class="error-summary"]')


def before_the_button(page: TestResponse) -> str:
    return words_at(page, "//*[@data-concerns]//*[@data-missing or @data-edition-choice or @data-doubles]")
