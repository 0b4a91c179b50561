"""The person picker works by keyboard, at two screen sizes, in a dialog and without JavaScript."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from playwright.sync_api import Page, expect

from saanphaen.engine import SYSTEM
from saanphaen.workflows.organization.positions.appointments import appoint, register_person
from tests.support.engine.bpmn import process
from tests.support.pages.browser import HOME, ConsoleErrors, flaws, open_detail, overflow, sign_in
from tests.support.product import Product

pytestmark = [pytest.mark.browser, pytest.mark.usefixtures("product")]

ADMINISTRATOR, PLANNER = "demo-th-system-admin", "demo-th52-planner"
POSITION = "/positions/province_office_head@TH-81"


@pytest.fixture
def product(product: Product) -> Product:
    """Two people of one name, and a task that one of them could do."""
    with product.engine.unit_of_work(SYSTEM) as uow:
        for number, position in enumerate(("governor@TH-81", "province_strategy@TH-52")):
            person = register_person(uow.session, "นางสาวอรทัย สมมติ", person_id=f"orathai-{number}")
            appoint(uow.session, person.id, position, start=uow.now, actor=SYSTEM, now=uow.now)
    letter = (
        process("ask").start().user_task("answer", name="ตอบหนังสือ", groups="province_strategy@TH-52", form="f").end()
    )
    product.engine.deploy({**letter.file(), "f.form": b'{"type":"default","id":"f","components":[]}'})
    for number in range(2):
        run = product.engine.start("ask", {}, f"letter {number}")
        product.engine.claim(product.engine.tasks(instance_id=run.id)[0].id, PLANNER)
    return product


def test_a_person_is_typed_and_picked_by_keyboard(address: str, phone: Page) -> None:
    complaints = ConsoleErrors(phone)
    sign_in(phone, address, person=ADMINISTRATOR)
    phone.goto(f"{address}{POSITION}")
    phone.get_by_text("แต่งตั้งผู้ดำรงตำแหน่ง").click()
    field = phone.get_by_role("combobox", name="บุคคล")

    field.press_sequentially("อรทัย")
    options = phone.get_by_role("listbox", name="บุคคล").get_by_role("option")
    expect(options).to_have_count(2)
    expect(options.filter(has_text="กระบี่")).to_have_text("นางสาวอรทัย สมมติ ผู้ว่าราชการจังหวัดกระบี่")
    assert flaws(phone) == []
    for key in ("ArrowDown", "ArrowUp", "ArrowDown", "Enter"):
        field.press(key)

    expect(field).to_have_value("นางสาวอรทัย สมมติ")
    expect(field).to_have_accessible_description("ผู้ว่าราชการจังหวัดกระบี่")
    expect(options).to_have_count(0)
    for part, value in (("day", "2"), ("year", "2569")):
        phone.locator(f"[name='v:start:{part}']:visible").fill(value)
    phone.locator("[name='v:start:month']:visible").select_option("3")
    phone.get_by_role("button", name="บันทึก").locator("visible=true").click()
    expect(phone.locator(".term")).to_contain_text("นางสาวอรทัย สมมติ")
    assert complaints.serious() == []


def test_enter_saves_a_form_that_has_a_search(address: str, desk: Page) -> None:
    sign_in(desk, address, person=ADMINISTRATOR)
    desk.goto(f"{address}/offices/TH-52/people/new?position=province_strategy@TH-52")
    desk.locator("[name='v:name']").fill("นายใหม่ สมมติ")
    desk.locator("[name='v:email']").fill("mai@example.org")

    desk.keyboard.press("Enter")

    expect(desk).to_have_url(f"{address}/offices/TH-52")
    expect(desk.locator("main")).to_contain_text("นายใหม่ สมมติ")


def test_a_task_is_handed_over_in_its_dialog_and_without_script(
    address: str, product: Product, own_page: Callable[..., Page], desk: Page
) -> None:
    first, second = product.engine.tasks(assignee=PLANNER)
    sign_in(desk, address, person=PLANNER)
    desk.goto(f"{address}/tasks/{first.id}")
    open_detail(desk, "about").get_by_role("button", name="โอนงาน").click()
    desk.get_by_role("combobox", name="ผู้รับงาน").click()
    desk.get_by_role("option", name="อรทัย").click()
    desk.get_by_label("เหตุผล").fill("ลาพักผ่อน")
    desk.get_by_role("dialog").get_by_role("button", name="โอนงาน").click()
    desk.wait_for_url(HOME)

    plain = own_page("phone", java_script_enabled=False)
    sign_in(plain, address, person=PLANNER)
    plain.goto(f"{address}/tasks/{second.id}")
    with plain.context.expect_page() as opened:
        plain.click("#open-about")
    plain = opened.value
    plain.get_by_role("button", name="โอนงาน").click()
    plain.get_by_label("เหตุผล").fill("ลาพักผ่อน")
    plain.get_by_label("ผู้รับงาน").first.fill("สมมติ อรทัย")
    plain.keyboard.press("Enter")
    plain.get_by_role("radio", name="อรทัย").check()
    assert overflow(plain) <= 0
    plain.get_by_role("button", name="โอนงาน").click()
    plain.wait_for_url(HOME)

    assert [product.engine.task(task.id).assignee for task in (first, second)] == ["orathai-1"] * 2
