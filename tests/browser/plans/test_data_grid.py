"""The grid of a data request in Chromium: keyboard, pasting, the draft, the workbook, and a phone without scripts."""

import pytest
from playwright.sync_api import expect

from saanphaen.workflows.core.files.kinds import XLSX
from tests.support.imports.list_files import workbook
from tests.support.pages.browser import assert_accessible, flaws, sign_in, submit_task
from tests.support.plans.data_requests import Province
from tests.support.product import Product

pytestmark = [pytest.mark.browser, pytest.mark.slow]
PASTE = """(input, text) => {
  const clipboardData = new DataTransfer();
  clipboardData.setData("text/plain", text);
  input.dispatchEvent(new ClipboardEvent("paste", { clipboardData, bubbles: true, cancelable: true }));
}"""
FILE = {"name": "grid.csv", "mimeType": "text/csv", "buffer": b"code,[2024],[2025]\nS1,1100,1200\nS2,55,56\n"}


@pytest.fixture
def product(sqlite_url, tmp_path):
    product = Product(sqlite_url, tmp_path / "files")
    yield product
    product.close()


def open_task(page, address, product, task):
    sign_in(page, address, person=product.holder(task.candidate_groups[0]).actor.id)
    page.goto(f"{address}/tasks/{task.id}")


def send(page):
    page.locator("[name='v:source']").fill("ทะเบียนเกษตรกร")
    submit_task(page, page.get_by_role("button", name="ส่งข้อมูล", exact=True))


def test_an_office_types_pastes_and_loads(product, address, desk, phone):
    province = Province(product)
    planning = province.start()
    province.fill().add("ปริมาณขยะ", {"2023": 7})
    province.add("ผลผลิตน้ำนมดิบ", {"2025-01": 30}, owner=province.office)
    open_task(phone, address, product, planning)
    assert_accessible(phone, "measure-choice")
    open_task(desk, address, product, province.ask())
    cells = desk.locator(".figure-grid input")
    cells.first.focus()
    for key, index in (("Enter", 2), ("ArrowRight", 3), ("ArrowUp", 1), ("ArrowLeft", 0)):
        desk.keyboard.press(key)
        expect(cells.nth(index)).to_be_focused()

    cells.first.evaluate(PASTE, "1\t2\t3\r\n")
    expect(desk.locator("[data-paste-refused]")).to_be_visible()
    expect(cells.first).to_have_value("")
    with desk.expect_response("**/draft"):
        cells.first.evaluate(PASTE, "1,010\t\r\n51\tคงเดิม\r\n")
        cells.first.evaluate(PASTE, 'S2\t"ผลผลิต\nข้าว"\tตัน\tปี 2566\t50\t52\t\r\n')
    desk.reload()
    assert [cells.nth(index).input_value() for index in range(4)] == ["1,010", "", "52", "คงเดิม"]

    cells.nth(4).fill("สามสิบ")
    with desk.expect_navigation():
        desk.locator("#figures-file").set_input_files(FILE)
    expect(desk.locator("[name=figures_load]")).to_be_hidden()
    attached = {"name": "grid.xlsx", "mimeType": XLSX, "buffer": workbook(("code", "[2025]"), ("S1", -1300))}
    with desk.expect_navigation():
        desk.locator("#attach-file").set_input_files(attached)
    expect(cells.nth(1)).to_have_value("-1300")
    assert_accessible(desk, "data-grid")
    cells.nth(4).fill("คงเดิม")
    send(desk)
    assert province.numbers(2) == {"2023": 50, "2024": 55, "2025": 56}
    phone.goto(f"{address}/data/requests")
    assert flaws(phone) == []
    phone.locator(".request-list a").first.click()
    assert flaws(phone) == []


def test_an_expiry_task_on_a_phone_without_scripts(product, address, phone, own_page):
    province = Province(product).fill()
    (task,) = province.expiry_tasks()
    open_task(phone, address, product, task)
    assert_accessible(phone, "data-grid")
    page = own_page("phone", java_script_enabled=False)
    open_task(page, address, product, task)
    page.get_by_text("กรอกใน Excel แทน").click()
    page.locator("#figures-file").set_input_files(FILE)
    page.get_by_role("button", name="นำตัวเลขลงตาราง").click()
    page.locator(".figure-grid input").last.fill("๕๗")
    send(page)
    assert province.numbers(2) == {"2023": 50, "2024": 55, "2025": 57}
