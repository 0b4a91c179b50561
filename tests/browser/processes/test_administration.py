"""The process administration pages are accessible at two screen sizes, and a dialog suspends an instance."""

from __future__ import annotations

from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from saanphaen.engine import InstanceState
from tests.support.engine.bpmn import process
from tests.support.pages.browser import ConsoleErrors, choose_action, flaws, sign_in, violations
from tests.support.web import GOVERNOR, Office

pytestmark = pytest.mark.browser


@pytest.fixture
def case(office: Office) -> int:
    """A run that is stuck, because its budget is missing."""
    plan = (
        process("budget", "ตรวจงบประมาณ")
        .start()
        .exclusive("which")
        .flow_if("= budget > 10")
        .user_task("approve", name="อนุมัติงบประมาณ", groups=GOVERNOR)
        .end()
        .at("which")
        .flow_if("= budget <= 10")
        .end("no")
    )
    office.engine.deploy(plan.file())
    run = office.engine.start("budget", {"budget": None}, "plan:TH-52")
    return office.engine.incidents(instance_id=run.id)[0].id


@pytest.fixture
def bad_file(tmp_path: Path) -> Path:
    path = tmp_path / "plan.bpmn"
    path.write_bytes(process("plan").start().user_task("do", form="none").exclusive("x").flow_if("= 1 +").end().xml())
    return path


def _the_bar_of_places_shows_the_present_one(phone: Page) -> None:
    here = phone.locator(".rail a[aria-current]:visible").bounding_box()
    assert here is not None
    assert here["x"] >= 0
    assert here["x"] + here["width"] <= 360


def _drawn(page: Page) -> None:
    for drawn in page.locator("[data-diagram]").all():
        drawn.scroll_into_view_if_needed()
        expect(drawn).to_have_attribute("data-state", "ready")  # one has no drawing of its own: it is laid out


@pytest.mark.usefixtures("case")
def test_every_page_is_accessible_quiet_and_within_its_width(
    office: Office, address: str, phone: Page, bad_file: Path
) -> None:
    complaints = ConsoleErrors(phone)
    task = office.taken()
    sign_in(phone, address, "ผู้ดูแล ระบบ")
    findings: dict[str, list[str]] = {}
    for path in (
        "/processes",
        f"/processes/instances/{task.instance_id}",
        "/operations/health",
    ):
        phone.goto(f"{address}{path}")
        _drawn(phone)
        findings[path] = flaws(phone)
    phone.goto(f"{address}/rights")
    _the_bar_of_places_shows_the_present_one(phone)
    findings["/rights"] = flaws(phone)
    phone.goto(f"{address}/tasks")
    _the_bar_of_places_shows_the_present_one(phone)
    phone.get_by_role("link", name="ติดขัด").click()
    findings["what is stuck"] = flaws(phone)
    phone.get_by_role("link", name="ดูและแก้ไข").click()
    phone.locator("a[href*='variable=budget']").click()
    expect(phone.get_by_label("รายการข้อมูล")).to_have_value("budget")
    _drawn(phone)
    findings["a case"] = flaws(phone)
    phone.goto(f"{address}/processes/deploy")
    findings["deploying"] = flaws(phone)
    phone.set_input_files("#files", bad_file)
    phone.get_by_label("เปลี่ยนอะไร เพราะอะไร").fill("ลองดู")
    phone.get_by_role("button", name="ตรวจและเสนอ").click()
    expect(phone.locator("[data-error-summary]")).to_be_focused()
    findings["problems"] = flaws(phone)

    assert {name: found for name, found in findings.items() if found} == {}
    assert complaints.serious() == []


def test_a_run_is_paused_for_a_reason_in_its_dialog(office: Office, address: str, desk: Page) -> None:
    run = office.start().instance_id
    sign_in(desk, address, "ผู้ดูแล ระบบ")
    desk.goto(f"{address}/processes/instances/{run}")

    choose_action(desk, "หยุดชั่วคราว")
    dialog = desk.get_by_role("dialog")
    dialog.get_by_role("button", name="หยุดชั่วคราว").click()
    expect(dialog).to_be_visible()  # refused: it is open again, with what is missing
    expect(dialog.get_by_text("กรอกเหตุผล")).to_be_visible()
    assert violations(desk) == []
    dialog.get_by_label("เหตุผล").fill("รอคำสั่งศาล")
    dialog.get_by_role("button", name="หยุดชั่วคราว").click()
    expect(desk.locator("[data-confirmation]")).to_contain_text("งานที่ยังไม่เสร็จ 1 งานจะหยุดชั่วคราว")
    assert violations(desk) == []
    desk.get_by_role("button", name="หยุดชั่วคราว").click()

    expect(desk.get_by_role("button", name="ให้ดำเนินการต่อ")).to_be_visible()
    assert office.engine.instance(run).state is InstanceState.SUSPENDED


def test_a_file_that_is_too_large_is_not_sent(office: Office, address: str, desk: Page, tmp_path: Path) -> None:
    large = tmp_path / "large.bpmn"
    with large.open("wb") as file:
        file.truncate(60 * 1024 * 1024)
    sign_in(desk, address, "ผู้ดูแล ระบบ")
    desk.goto(f"{address}/processes/deploy")

    desk.set_input_files("#files", large)
    desk.get_by_role("button", name="ตรวจและเสนอ").click()

    expect(desk.locator("#files-error")).to_contain_text("large.bpmn")
    expect(desk).to_have_url(f"{address}/processes/deploy")
