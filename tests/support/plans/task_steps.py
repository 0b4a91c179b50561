"""Takes Lamphun's plan from its draft to its signature, and fills in the forms of its tasks."""

from __future__ import annotations

import datetime as dt
import io
import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from lxml import html

from tests.support.core.task_forms import date_fields
from tests.support.plans.plan_pages import A_PDF
from tests.support.product import Product
from tests.support.speedups.scenario_cache import cached_scenario_step
from tests.support.web import Browser

LAMPHUN = "TH-51"
GOVERNOR = f"governor@{LAMPHUN}"
PLANNER = f"province_strategy@{LAMPHUN}"
LETTER = {"document_number": "ลพ 0017.2/1", "comment": "เอกสารประกอบจะส่งตามไป"}


def mark_of(page: str) -> str:
    found = re.search(r'name="shown" value="([^"]+)"', page)
    assert found is not None
    return found[1]


def upload(product: Product, key: str, name: str) -> None:
    planner = product.browser(product.holder(PLANNER).actor.id, PLANNER)
    sent = {"role": "plan", "file": (io.BytesIO(A_PDF), name)}
    answer = planner.post(f"/plans/{key}/files", sent, content_type="multipart/form-data")
    assert answer.status_code == 303


@cached_scenario_step
def to_the_draft(product: Product, *, with_file: bool = True) -> str:
    """Bring a revised plan to where its first edition can be sent on; returns its key."""
    key = f"{product.open_cycle([LAMPHUN])}/{LAMPHUN}"
    product.act(key, "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    product.act(key, "close_collection", {"comment": "ปิดรับ"})
    product.act(key, "analysis", {"summary": "วิเคราะห์"})
    product.act(key, "survey", {"respondents": 10, "summary": "สำรวจ"})
    if with_file:
        upload(product, key, "ร่างแรก.pdf")
    return key


@pytest.fixture
def product(database_url: str, tmp_path: Path) -> Iterator[Product]:
    product = Product(database_url, tmp_path / "files")
    yield product
    product.close()


def plan_meeting(product: Product, key: str, days: int, place: str = "หอประชุม") -> None:
    invited = [{"sector": "local", "name": "เทศบาล"}]
    meeting = {"meeting_date": product.day(days), "place": place, "channel": "onsite", "invitations": invited}
    product.act(key, "plan_meeting", meeting)


@cached_scenario_step
def to_the_signature(product: Product) -> str:
    key = to_the_draft(product)
    product.act(key, "draft", {"edition": 1})
    plan_meeting(product, key, 10)
    day = product.day(10)
    product.act(key, "sign_invitation", {}, "sign")
    product.clock.advance(minutes=1)
    product.act(key, "hold_meeting", {"held_on": day, "attendance": [], "opinions": [], "summary": "สรุป"})
    product.act(key, "committee_resolution", {"meeting_no": "2/2569", "meeting_date": day}, "approve")
    return key


def effects_mark(page: str) -> str:
    found = re.search(r'name="effects" value="([^"]+)"', page)
    assert found is not None, page
    return found[1]


def names_in(page: str) -> list[str]:
    rows = html.fromstring(page).xpath('//section[@class="preview"]//tbody/tr')
    return [" ".join(row.text_content().split()) for row in rows]


def filled(page: str) -> dict[str, str]:
    """Return what the form of a task sends as it stands."""
    (form,) = html.fromstring(page).xpath('//form[contains(@action, "/complete")]')
    return {name: str(value) for name, value in form.form_values() if name != "csrf_token"}


def all_present(page: str, day: dt.date) -> dict[str, str]:
    """Return the fields of the minutes for a meeting that every invitee attended."""
    names = html.fromstring(page).xpath("//input[@value='attended']/@name")
    return filled(page) | date_fields("held_on", day) | dict.fromkeys(names, "attended")


def begin(product: Product, key: str, element: str, position: str) -> tuple[Browser, str]:
    """Let who holds a position take a task; returns their browser and the task."""
    browser, task = product.browser(product.holder(position).actor.id, position), product.task(key, element).id
    browser.post(f"/tasks/{task}/claim")
    return browser, task


@cached_scenario_step
def to_the_minutes(product: Product) -> str:
    """Return a plan whose meeting is in ten days, with nobody invited."""
    key = to_the_draft(product)
    product.act(key, "draft", {"edition": 1})
    meeting = {"meeting_date": product.day(10), "place": "หอประชุม", "channel": "onsite", "invitations": []}
    product.act(key, "plan_meeting", meeting)
    product.act(key, "sign_invitation", {}, "sign")
    return key
