"""The list editor works by keyboard alone, without the diagram editor's JavaScript."""

from __future__ import annotations

from collections.abc import Callable, Sequence

import pytest
from playwright.sync_api import Page, expect

from saanphaen.engine import SYSTEM, DiagramSteps, Step
from tests.support.pages.browser import HOME, ConsoleErrors, open_editor, overflow, sign_in, violations
from tests.support.web import Office

pytestmark = pytest.mark.browser
FOCUS = """() => {
  const here = document.activeElement;
  if (here.matches(".skip-link")) return null;
  if (here.tabIndex < 0) return ""; // where a page opens; nothing can be done there
  const label = here.labels?.[0]?.textContent ?? here.getAttribute("aria-label") ?? here.textContent;
  return label.replace(/\\s+/g, " ").trim();
}"""


def reach(page: Page, label: str, *, whole: bool = False) -> None:
    """Press Tab until what has this label, or one that begins so, has the focus; the frame is passed by its link."""
    for _press in range(200):
        found = page.evaluate(FOCUS)
        if found is None:
            page.keyboard.press("Enter")
        elif found == label or (found.startswith(label) and not whole):
            return
        page.keyboard.press("Tab")
    raise AssertionError(f"Expected to reach “{label}” by Tab, but it is never focused.")


def choose(page: Page, label: str, option: str) -> None:
    """Choose in a list with the arrow keys."""
    reach(page, label)
    for _press in range(200):
        if option in page.evaluate("document.activeElement.selectedOptions[0].textContent"):
            return
        page.keyboard.press("ArrowDown")
    raise AssertionError(f"Expected “{option}” in “{label}”, but it is not there.")


def press(page: Page, label: str) -> None:
    """Reach a link or button and press Enter; the next page is there then."""
    reach(page, label, whole=True)
    with page.expect_navigation():
        page.keyboard.press("Enter")


def _steps(office: Office) -> Sequence[Step]:
    with office.engine.reading() as read:
        (draft,) = read.drafts.find()
        return DiagramSteps(read.drafts.files(draft.id)["plan.bpmn"]).steps()


def test_a_step_is_added_named_and_assigned_by_keyboard(
    office: Office, address: str, own_page: Callable[..., Page]
) -> None:
    phone = own_page("phone")
    complaints = ConsoleErrors(phone)
    line = phone.context.new_cdp_session(phone)  # with a route of Playwright's, each page would fetch everything anew
    line.send("Network.enable")
    line.send("Network.setBlockedURLs", {"urls": ["*/modeler*"]})
    with office.engine.reading() as read:
        version = read.deployments.latest("plan").id
    phone.goto(f"{address}/sign-in")
    phone.get_by_role("button", name="ผู้ดูแล ระบบ").press("Enter")
    phone.wait_for_url(HOME)
    phone.goto(f"{address}/processes/{version}")
    with phone.expect_event("requestfailed", lambda request: "/modeler" in request.url):
        press(phone, "แก้ไขกระบวนการนี้")
    phone.goto(phone.url.replace("/edit", "/steps"))

    press(phone, "2. ยกร่างแผน")
    choose(phone, "ชนิดของขั้นตอน", "งานสำหรับคน")
    reach(phone, "ชื่อของขั้นตอน")
    phone.keyboard.type("ตรวจร่าง")
    press(phone, "เพิ่มขั้นตอนนี้")
    expect(phone.get_by_role("heading", level=1)).to_have_text("3. ตรวจร่าง")
    choose(phone, "ใครทำ", "ผู้ว่าราชการจังหวัด")
    choose(phone, "ครบกำหนด", "นับวันทำการ")
    reach(phone, "กี่วัน")
    phone.keyboard.type("5")
    assert violations(phone) == []
    assert overflow(phone) <= 0
    press(phone, "บันทึก")
    expect(phone.locator(":focus")).to_contain_text("ตรวจร่าง")  # the list opens at what was changed
    assert violations(phone) == []
    assert overflow(phone) <= 0

    steps = _steps(office)
    assert [step.name for step in steps] == ["", "ยกร่างแผน", "ตรวจร่าง", "พิจารณาแผน", ""]
    assert steps[2].settings == {"role": '="governor@" + unit', "due": '="working-days:5"'}
    assert complaints.serious() == []


def test_a_phone_adds_moves_and_removes_a_step_from_the_whole_process(
    office: Office, address: str, phone: Page
) -> None:
    with office.engine.unit_of_work(SYSTEM) as uow:
        draft = uow.drafts.begin_from(uow.deployments.latest("plan").id, title="ร่างใหม่").id
    sign_in(phone, address, "ผู้ดูแล ระบบ")
    open_editor(phone, address, draft, view="")
    names = phone.locator(".map-name")
    dialog = phone.locator("#step-dialog")

    phone.get_by_role("button", name="เพิ่มขั้นตอน").press("Enter")
    dialog.get_by_label("ชื่อขั้นตอนใหม่").fill("ตรวจร่าง")
    dialog.get_by_label("บทบาท", exact=True).select_option("governor")
    with phone.expect_response(
        lambda response: (
            "preview=1" in (response.request.post_data or "") and "step=draft" in response.request.post_data
        )
    ):
        dialog.get_by_label("ตำแหน่งที่แทรก").select_option("after:draft")
    dialog.get_by_role("button", name="แทรกขั้นตอน").click()
    expect(names).to_have_text(["ยกร่างแผน", "ตรวจร่าง", "พิจารณาแผน"], timeout=20_000)
    expect(names.nth(1)).to_be_focused()
    assert violations(phone) == []

    phone.keyboard.press("Enter")
    dialog.get_by_role("button", name="นำขั้นตอนออก").click()
    expect(names).to_have_count(2, timeout=20_000)
    phone.get_by_role("button", name="เลิกทำ").click()
    expect(names).to_have_count(3, timeout=20_000)


def test_the_text_for_another_legal_basis_comes_and_goes_with_that_choice(
    office: Office, address: str, phone: Page
) -> None:
    with office.engine.reading() as read:
        files = read.deployments.files(read.deployments.latest("plan").id)
    with office.engine.unit_of_work(SYSTEM) as uow:
        draft = uow.drafts.create(files).id
    sign_in(phone, address, "ผู้ดูแล ระบบ")
    phone.goto(f"{address}/processes/drafts/{draft}/step?step=draft")
    laws, text = phone.get_by_role("group", name="ฐานกฎหมาย"), phone.get_by_label("ฐานกฎหมายอื่น")

    expect(text).to_be_hidden()
    laws.get_by_label("อื่น ๆ (พิมพ์เอง)").check()
    expect(text).to_be_visible()
    phone.get_by_role("button", name="บันทึก", exact=True).click()
    expect(phone.get_by_text("กรอก “ฐานกฎหมายอื่น”").first).to_be_visible()
    laws.get_by_label("ไม่ได้ระบุ").check()
    expect(text).to_be_hidden()
