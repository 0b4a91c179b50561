"""Requests changes that need a second person's approval, and approves them."""

from __future__ import annotations

import datetime as dt
import re

from saanphaen.workflows.core.calendar.queries import holidays_between
from saanphaen.workflows.organization.approvals.change_queries import find_changes
from tests.support.core.task_forms import date_fields
from tests.support.pages.edit_forms import send_edit_form
from tests.support.pages.page_text import words
from tests.support.product import Product
from tests.support.web import Browser

ALONE = "ท่านกำลังดำเนินการคนเดียว"
WAS_ALONE = "ดำเนินการคนเดียว ไม่มีผู้อนุมัติคนที่สอง"
LEVEL = {"v:rungs:row": "n0", "v:rungs:n0:days": "0", "v:rungs:n0:tells": "role:governor", "v:reason": "ปรับ"}
NEW_YEAR = dt.date(2026, 12, 30)


def asked_as(product: Product) -> list[str]:
    with product.engine.reading() as read:
        return [change.act for change in find_changes(read.session, waiting=True)]


def waiting(product: Product) -> list[int]:
    with product.engine.reading() as read:
        return [change.id for change in find_changes(read.session, waiting=True)]


def approve(product: Product, second: Browser, act: str = "appoint") -> str:
    """Approve the one act that waits; returns what the approver has read."""
    assert asked_as(product) == [act]
    (number,) = waiting(product)
    read = words(re.sub(r"</?(ins|del)>", "", second.get(f"/approvals/{number}").text))
    second.post(f"/approvals/{number}/approved")
    return read


def send_text(browser: Browser, body: str) -> str:
    form = {"subject": "แจ้งงาน", "body": body, "reason": "ตามหนังสือเวียน", "act": "save"}
    return send_edit_form(browser, "/message-texts/edit?name=message&language=th", form).location


def ask_for(browser: Browser, demand: str) -> int:
    """Ask for the plan book at the draft of a province as a page says that was opened before anything was changed."""
    name = "ask:provincial-plan/draft:plan"
    return browser.post("/required-files", {name: demand, f"was:{name}": "required", "reason": "ตามมติ"}).status_code


def day_off(browser: Browser, area: str) -> str:
    form = {
        "v:name": "วันหยุดพิเศษ",
        "v:kind": "special",
        "v:area": area,
        "v:note": "มติ ครม.",
        **date_fields("date", NEW_YEAR),
    }
    shown = browser.post("/holidays/new", form)
    seen = re.search(r'name="seen" value="(\d+)"', shown.text)
    assert seen, words(shown.text)
    return browser.post("/holidays/new", {**form, "act": "confirm", "seen": seen[1]}).location


def days_off(product: Product) -> set[str]:
    with product.engine.reading() as read:
        return {holiday.area for holiday in holidays_between(read.session, NEW_YEAR, NEW_YEAR)}
