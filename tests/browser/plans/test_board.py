"""The cycle board and notification pages in Chromium: accessibility, folding, arrow keys and selection by area."""

from __future__ import annotations

import re
from collections.abc import Callable

import pytest
from playwright.sync_api import Page, expect

from saanphaen.engine import SYSTEM
from saanphaen.workflows.notifications.kinds import MessageKind
from saanphaen.workflows.notifications.messages import Notice, notify
from tests.support.pages.browser import ConsoleErrors, flaws, sign_in
from tests.support.product import Product

pytestmark = [pytest.mark.browser, pytest.mark.usefixtures("product")]

CYCLE = "FY2571-NEW"
DESK = "demo-th-nesdc"


@pytest.fixture
def product(product: Product) -> Product:
    """A cycle of NU1, some days after the first date."""
    product.open_cycle(["NU1", "TH-50", "TH-51", "TH-52", "TH-58"])
    product.clock.advance(days=9)
    product.act(f"{CYCLE}/TH-52", "work_plan", {"note": "แผนงาน", "questions": "ข้อมูล"})
    return product


def tell(product: Product, key: str) -> None:
    facts = {
        "task_id": "1",
        "name": "ยกร่างหลักเกณฑ์",
        "business_key": CYCLE,
        "due": "2026-03-09T16:59:59+00:00",
        "rung": 1,
    }
    with product.engine.unit_of_work(SYSTEM) as uow:
        notice = Notice(person_id=DESK, kind=MessageKind.OVERDUE, key=key, facts=facts | {"working_days_late": 1})
        notify(uow.session, [notice], now=uow.now)


def test_a_phone_lists_the_board_and_every_page_is_accessible(product: Product, address: str, phone: Page) -> None:
    complaints = ConsoleErrors(phone)
    tell(product, "one")
    sign_in(phone, address, person=DESK)
    findings: dict[str, list[str]] = {}

    def look(name: str) -> None:
        findings[name] = flaws(phone)

    phone.goto(f"{address}/cycles/{CYCLE}")
    look("the board")
    row = phone.locator(".stage-board-unit").filter(has_text="เชียงใหม่")
    expect(row).to_contain_text("เตรียมการ", use_inner_text=True)
    expect(row).to_contain_text("เกินกำหนด 2 วันทำการ")
    expect(row.get_by_role("link")).to_have_attribute("href", re.compile(rf"/plans/{CYCLE}/TH-50"))

    for path in (f"/{CYCLE}?state=done", f"/{CYCLE}/steps", "/new"):
        phone.goto(f"{address}/cycles{path}")
        look(f"/cycles{path}")
    phone.get_by_label("ทั่วประเทศ").check()
    phone.get_by_role("button", name="ดำเนินการต่อ").click()
    look("the cycle that would be opened")
    phone.goto(f"{address}/cycles/{CYCLE}/decisions")
    look("what was decided")
    phone.goto(f"{address}/cycles/{CYCLE}/units?unit=TH-57")
    phone.locator("main .btn-primary").click()
    look("the units that would join")
    phone.goto(f"{address}/cycles/{CYCLE}/calendar/reissue?step=work_plan")
    phone.get_by_role("button", name="ดูผลก่อนยืนยัน").click()
    expect(phone.get_by_role("alert")).to_be_focused()
    look("a re-issue with errors")
    phone.get_by_label("วัน", exact=True).fill("20")
    phone.get_by_label("เดือน").select_option("3")
    phone.get_by_label("ปี พ.ศ.").fill("2569")
    phone.get_by_label("เหตุผล").fill("อุทกภัย")
    phone.get_by_label("คำสั่งหรือมติที่อ้างอิง").fill("มติ ครม. 10 มีนาคม 2569")
    phone.get_by_role("button", name="ดูผลก่อนยืนยัน").click()
    expect(phone.get_by_role("heading", name="ผลที่จะเกิดขึ้น")).to_be_visible()
    look("a re-issue before it is confirmed")
    phone.get_by_role("button", name="ยืนยันการปรับกำหนดเวลา").click()
    expect(phone.get_by_text("ปรับหลังพ้นกำหนด")).to_be_visible()
    look("the calendar with a re-issue")
    phone.goto(f"{address}/notifications")
    look("/notifications")
    for path in ("", "/calendar", "/rates"):
        phone.goto(f"{address}/deadlines{path}")
        look(f"/deadlines{path}")

    assert {name: found for name, found in findings.items() if found} == {}
    assert complaints.serious() == []


def test_a_cluster_names_its_late_unit_and_opens_by_keyboard(product: Product, address: str, desk: Page) -> None:
    cycle = product.open_cycle(["TH-52", "TH-55"], fiscal_year=2576)
    product.clock.advance(days=9)
    sign_in(desk, address, person=DESK)
    desk.goto(f"{address}/cycles/{cycle}")
    expect(desk.locator("td.stage-board-status")).to_have_text(["เกินกำหนด 2 แผน", "ลำปางเกินกำหนด", "น่านเกินกำหนด"])

    desk.locator("#cluster-NU2").press("Enter")

    expect(desk.locator(".stage-board-unit th a")).to_have_text("น่าน")
    expect(desk.locator("#cluster-NU2")).to_be_focused()
    expect(desk).to_have_url(re.compile(r"open=NU2"))
    assert flaws(desk) == []


def test_a_cluster_folds_and_the_address_keeps_it(address: str, desk: Page) -> None:
    sign_in(desk, address, person=DESK)
    desk.goto(f"{address}/cycles/{CYCLE}/steps")
    rows = desk.locator(".board-row")
    fold = desk.locator("[data-fold]")
    expect(rows.first).to_be_visible()

    fold.click()

    expect(rows.first).to_be_hidden()
    expect(desk).to_have_url(re.compile(r"fold=NU1"))
    desk.reload()
    expect(rows.first).to_be_hidden()
    fold.focus()
    desk.keyboard.press("Space")
    expect(rows.first).to_be_visible()
    expect(desk).not_to_have_url(re.compile(r"fold"))


def test_heads_stay_and_arrows_walk_from_cell_to_cell(address: str, desk: Page) -> None:
    sign_in(desk, address, person=DESK)
    desk.set_viewport_size({"width": 1000, "height": 420})
    desk.goto(f"{address}/cycles/{CYCLE}/steps")
    unit = desk.locator(".board-row .board-unit").first
    before = unit.bounding_box()
    expect(desk.locator("[data-board-more]")).to_be_visible()
    assert desk.evaluate("document.documentElement.scrollWidth") <= 1000

    desk.locator(".board-row .board-unit a").first.focus()
    for _ in range(13):
        desk.keyboard.press("ArrowRight")

    focused = desk.locator("a:focus")
    expect(focused).to_have_attribute("href", re.compile(r"#stage-announcement$"))
    after = unit.bounding_box()
    assert before
    assert after
    assert abs(before["x"] - after["x"]) < 2  # the first column stays where it was
    expect(desk.locator(".board-row").filter(has_text="เชียงใหม่").locator(".board-now")).to_have_text("รอ: วางแผนงาน")
    desk.keyboard.press("ArrowDown")
    expect(focused).to_have_attribute("href", re.compile(r"TH-50#stage-announcement$"))


def test_a_screener_reads_of_which_plan_each_task_is_and_finds_it(product: Product, address: str, phone: Page) -> None:
    with product.engine.unit_of_work(SYSTEM) as uow, uow.as_system():
        for unit in ("TH-50", "TH-51", "TH-52"):
            uow.messages.correlate("plan-submitted", f"{CYCLE}/{unit}", {"submission": {"missing": []}})
    sign_in(phone, address, person=product.holder("central_team@TH").actor.id)
    phone.goto(f"{address}/tasks?tab=takeable")
    names, search = phone.locator("[data-task-link]"), phone.locator(".inbox-filter [name=q]")

    read = [text.split()[0] for text in names.all_inner_texts()]
    assert read == [f"กลั่นกรองแผนพัฒนาจังหวัด{name}" for name in ("เชียงใหม่", "ลำพูน", "ลำปาง")]
    is_cut = "link => link.scrollWidth > link.clientWidth + 1 || link.scrollHeight > link.clientHeight + 4"
    assert [link.inner_text() for link in names.all() if link.evaluate(is_cut)] == []
    assert flaws(phone) == []
    number = "เลขที่ " + phone.locator("[data-task-row]").nth(1).get_attribute("data-task-row")
    for typed, found in ((number, "ลำพูน"), ("ลำปาง กลั่นกรอง", "ลำปาง")):
        search.fill(typed)
        search.press("Enter")
        expect(names).to_have_text([re.compile(found)])
    names.click()
    expect(phone.get_by_role("heading", level=1)).to_contain_text("กลั่นกรองแผนพัฒนาจังหวัดลำปาง")


def test_ticks_of_areas_and_units_follow_each_other(address: str, desk: Page) -> None:
    sign_in(desk, address, person=DESK)
    desk.goto(f"{address}/cycles/new?from=nothing")
    desk.locator("summary").filter(has_text="ภาคเหนือ").click()
    cluster = desk.locator("#area-NU1")

    cluster.check()

    expect(desk.locator("#unit-TH-52")).to_be_checked()
    expect(desk.locator("summary").filter(has_text="ภาคเหนือ")).to_contain_text("5 จาก 21")
    assert desk.locator("#area-NORTH").evaluate("box => box.indeterminate")
    desk.locator("#unit-TH-52").uncheck()
    expect(cluster).not_to_be_checked()
    assert cluster.evaluate("box => box.indeterminate")
    desk.get_by_role("button", name="ดำเนินการต่อ").click()
    expect(desk.get_by_text("3 จังหวัด, 1 กลุ่มจังหวัด")).to_be_visible()
    desk.get_by_role("button", name="กลับไปแก้ไข").click()
    expect(desk.locator("#unit-TH-51")).to_be_checked()
    expect(desk.locator("#unit-TH-52")).not_to_be_checked()


def test_the_bell_rings_while_the_page_is_looked_at(
    product: Product, address: str, own_page: Callable[..., Page]
) -> None:
    desk = own_page("desk")
    desk.clock.install()
    sign_in(desk, address, person=DESK)
    desk.goto(f"{address}/tasks")
    bell = desk.locator("[data-bell]")
    expect(bell).to_have_attribute("data-count", "0")

    tell(product, "new")
    desk.clock.fast_forward(16_000)

    expect(bell).to_have_attribute("data-count", "1")
    expect(desk.locator("[data-bell-said]")).to_have_text("การแจ้งเตือน: ยังไม่ได้อ่าน 1 รายการ")
    bell.click()
    expect(desk.get_by_role("link", name="ยกร่างหลักเกณฑ์")).to_be_visible()


def test_without_script_the_board_folds_and_filters_too(
    product: Product, address: str, own_page: Callable[..., Page]
) -> None:
    page = own_page("desk", java_script_enabled=False)
    sign_in(page, address, person=DESK)
    page.goto(f"{address}/cycles/{CYCLE}/steps")

    page.locator("[data-fold]").click()
    expect(page.locator(".board-row").first).to_be_hidden()
    page.locator(".board-counts a").first.click()

    expect(page).to_have_url(re.compile(r"state=late.*fold=NU1"))
