"""A cycle's calendar is pasted from a table, clarified, shown to the approver and preserved when it is returned."""

from __future__ import annotations

import threading
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from saanphaen.workflows import install
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.rules.steps import calendar_steps_for
from saanphaen.workflows.plans.schedule.cycles import NewCycle
from saanphaen.workflows.plans.states import CycleKind
from tests.support.pages.browser import ConsoleErrors, assert_accessible, served, sign_in
from tests.support.product import NESDC, Product

CYCLE = "FY2571-NEW"
COMMITTEE = "policy_committee@TH"
STEPS = calendar_steps_for(CycleKind.NEW_PLAN)
DAYS = (1, 2, 3, 4, 5, 8, 9, 10, 11, 12, 15, 16, 17, 18, 23, 24)  # of February 2570 on which offices are open
PASTE = """([place, text]) => {
  const data = new DataTransfer();
  data.setData("text/plain", text);
  document.querySelector(place).dispatchEvent(new ClipboardEvent("paste", { clipboardData: data, bubbles: true, cancelable: true }));
}"""


@pytest.fixture
def product(sqlite_url: str, tmp_path: Path) -> Iterator[Product]:
    """A cycle whose criteria are still to be drafted."""
    product = Product(sqlite_url, tmp_path, morning="2026-11-24T02:00:00+00:00")
    with product.engine.unit_of_work(product.holder(NESDC).actor) as uow:
        units = install.units_for_cycle(uow.session, ["TH-52"], uow.now)
        new = NewCycle(fiscal_year=2571, kind=CycleKind.NEW_PLAN, plan_from=2571, plan_to=2575, units=units)
        commands.open_cycle(uow, new)
    yield product
    product.close()


def take(page: Page, address: str, product: Product, office: str, element: str) -> None:
    task, holder = product.task(CYCLE, element).id, product.holder(office).actor
    product.engine.claim(task, holder)
    sign_in(page, address, person=holder.id)
    page.goto(f"{address}/tasks/{task}")


def due(step: str, part: str) -> str:
    number = next(number for number, each in enumerate(STEPS) if each.code == step)
    return f'[name="v:calendar:s{number}:due:{part}"]'


def test_a_calendar_is_pasted_asked_about_sent_back_and_kept(phone: Page, product: Product) -> None:
    complaints = ConsoleErrors(phone)
    table = "\r\n".join(f"{step.name}\t{day} ก.พ. ๗๐" for step, day in zip(STEPS, DAYS, strict=True))
    send = phone.get_by_role("button", name="เสนอ ก.น.บ.")
    done = phone.get_by_text("แล้ว เลขอ้างอิง")
    with served(product.app) as address:
        take(phone, address, product, NESDC, "draft_criteria")
        phone.get_by_label("หลักเกณฑ์และที่มา").fill("มติ ก.น.บ. ครั้งที่ 3/2569")

        phone.evaluate(PASTE, [due("draft", "day"), f"{table}\r\nงานเลี้ยงรับรอง\t20 ก.พ. 70"])
        expect(phone.get_by_text("บรรทัดที่ 17: งานเลี้ยงรับรอง 20 ก.พ. 70")).to_be_visible()
        expect(phone.locator(due("announcement", "day"))).to_have_value("24")
        assert_accessible(phone, "pasted")

        phone.locator(due("draft", "day")).fill("25")
        send.click()
        expect(phone.get_by_role("heading", name="โปรดยืนยันข้อมูล 1 รายการ")).to_be_visible()
        assert_accessible(phone, "asked")
        phone.locator("[data-confirm]").click()
        expect(done).to_be_visible()

        take(phone, address, product, COMMITTEE, "criteria_resolution")
        expect(phone.get_by_text("มติ ก.น.บ. ครั้งที่ 3/2569")).to_be_visible()
        phone.locator("summary", has_text="ปฏิทินของรอบ").click()
        expect(phone.get_by_role("row", name="ยกร่างแผนจังหวัด 25 กุมภาพันธ์ 2570")).to_be_visible()
        assert_accessible(phone, "approver")
        back = {"meeting_no": "3/2569", "meeting_date": product.day(), "comment": "โปรดเลื่อนการยกร่างให้เร็วขึ้น"}
        product.act(CYCLE, "criteria_resolution", back, "return")

        take(phone, address, product, NESDC, "draft_criteria")
        expect(phone.get_by_label("หลักเกณฑ์และที่มา")).to_have_value("มติ ก.น.บ. ครั้งที่ 3/2569")
        expect(phone.locator(due("draft", "day"))).to_have_value("25")
    assert complaints.serious() == []


def test_lines_that_are_put_in_while_the_draft_is_saved_make_no_second_draft(desk: Page, product: Product) -> None:
    saved, pressed = threading.Event(), threading.Event()
    answer = product.app.wsgi_app

    def hold_the_first_save(environ, start_response):
        parts = answer(environ, start_response)
        if environ["PATH_INFO"].endswith("/draft") and not saved.is_set():
            saved.set()
            pressed.wait(20)  # the server has the draft, the page does not know it yet
        return parts

    product.app.wsgi_app = hold_the_first_save
    with served(product.app) as address:
        take(desk, address, product, NESDC, "draft_criteria")
        desk.get_by_text("วางจาก Excel หรือ Word").click()
        desk.get_by_label("ข้อมูลจากตาราง").fill("ยกร่างแผนจังหวัด\t9 ก.พ. 70")
        assert saved.wait(20)
        desk.get_by_role("button", name="ใส่ลงในช่อง").click(no_wait_after=True)
        pressed.set()

        expect(desk.locator(due("draft", "day"))).to_have_value("9")
        expect(desk.locator(".draft-state")).to_contain_text("บันทึกร่างแล้ว")
        expect(desk.get_by_text("บันทึกร่างอีกฉบับ")).to_have_count(0)
