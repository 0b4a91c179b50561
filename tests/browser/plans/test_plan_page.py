"""The plan page in Chromium: accessibility at two screen sizes, keyboard navigation and file uploads."""

from __future__ import annotations

import gc
from collections.abc import Callable
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.support.files.hostile_files import office
from tests.support.pages.browser import ConsoleErrors, flaws, sign_in
from tests.support.pages.drafting_site import PLANNER, product, site
from tests.support.plans.drafting import CYCLE, LAMPANG
from tests.support.product import Product

__all__ = ["product", "site"]


pytestmark = pytest.mark.browser

A_PDF = b"%PDF-1.7\n1 0 obj\n<<>>\nendobj\ntrailer\n<<>>\n%%EOF\n"
TABS = ("documents", "history", "remarks", "consultations", "data", "diagram", "dates")


def choose(page: Page, file: tuple[str, bytes] | Path) -> None:
    page.locator("#upload-file").set_input_files(
        file if isinstance(file, Path) else {"name": file[0], "mimeType": "application/pdf", "buffer": file[1]}
    )
    page.get_by_role("button", name="เพิ่มไฟล์", exact=True).click()


@pytest.fixture
def large(tmp_path: Path) -> Path:
    """A file of 8 MB, which the browser reads by itself: handed over as bytes it takes seconds."""
    path = tmp_path / "large.pdf"
    path.write_bytes(A_PDF + b"0" * 8_000_000)
    return path


def test_list_and_every_part_are_accessible_quiet_and_within_the_width(
    product: Product, site: str, phone: Page
) -> None:
    complaints = ConsoleErrors(phone)
    sign_in(phone, site, PLANNER)
    findings: dict[str, list[str]] = {}

    for path in ("/plans", "/plans?q=ไม่มี", *(f"/plans/{LAMPANG}?tab={tab}" for tab in TABS), f"/plans/{CYCLE}/NU1"):
        phone.goto(f"{site}{path}")
        if "diagram" in path:
            phone.locator("a[href*='instance=']").first.click()
            phone.locator("[data-diagram]").scroll_into_view_if_needed()
            expect(phone.locator("[data-diagram]")).to_have_attribute("data-state", "ready")
        findings[path] = flaws(phone)
    phone.goto(f"{site}/plans/{LAMPANG}?tab=documents")
    role = phone.locator("#upload-role")
    usual = role.input_value()
    role.select_option("forms")
    choose(phone, ("แผน.docx", office({"word/vbaProject.bin": b"x"})))
    expect(phone.locator("#upload-file-error")).to_contain_text("มีมาโคร")
    expect(role).to_have_value("forms")
    findings["refused"] = flaws(phone)
    role.select_option(usual)
    choose(phone, ("เล่มแผน.pdf", A_PDF))
    expect(phone.get_by_role("link", name="เล่มแผน.pdf", exact=True)).to_be_visible()
    findings["with files"] = flaws(phone)
    with phone.expect_download() as download:
        phone.get_by_role("link", name="เล่มแผน.pdf").first.click()
    assert download.value.suggested_filename == "เล่มแผน (ร่างฉบับที่ 1).pdf"
    phone.locator("[data-more-actions] > summary").click()
    phone.get_by_role("link", name="ผู้ที่อ่านไฟล์").click()
    expect(phone.get_by_text("ดาวน์โหลด ·")).to_be_visible()
    findings["readers"] = flaws(phone)

    assert {name: found for name, found in findings.items() if found} == {}
    assert complaints.serious() == []


def test_a_fault_of_ours_is_told_with_its_reference_until_the_upload_works(
    product: Product, site: str, desk: Page
) -> None:
    sign_in(desk, site, PLANNER)
    desk.goto(f"{site}/plans/{LAMPANG}?tab=documents")
    folder = product.app.extensions["saanphaen"].settings.data_dir / "files"
    folder.parent.mkdir(exist_ok=True)
    folder.write_text("in the way")  # as where the folder belongs to somebody else

    with desk.expect_response("**/files") as answered:
        choose(desk, ("เล่มแผน.pdf", A_PDF))
    told = desk.locator("#messages [data-error-message]")
    expect(told).to_contain_text(answered.value.headers["x-request-id"])
    folder.unlink()
    choose(desk, ("เล่มแผน.pdf", A_PDF))

    expect(desk.get_by_role("link", name="เล่มแผน.pdf", exact=True)).to_be_visible()
    expect(told).to_have_count(0)


def test_without_scripts_parts_open_files_are_sent_and_the_limit_is_told(
    product: Product, site: str, own_page: Callable[..., Page], large: Path
) -> None:
    page = own_page("desk", java_script_enabled=False)
    sign_in(page, site, PLANNER)
    page.goto(f"{site}/plans/{LAMPANG}")

    page.locator("[data-more-actions] > summary").click()
    page.get_by_role("link", name="ประวัติ").click()
    expect(page.get_by_text("สำรวจความคิดเห็นประชาชน")).to_be_visible()
    page.get_by_role("link", name="เอกสาร", exact=True).click()
    product.app.config["MAX_CONTENT_LENGTH"] = 100_000
    choose(page, large)
    expect(page.locator("[data-refused]")).to_contain_text("ไฟล์ที่ส่งใหญ่เกินกำหนด ส่งได้ครั้งละไม่เกิน 98 kB")
    page.locator("[data-way-back]").click()
    expect(page.locator("form[data-upload]").first).to_be_visible()
    choose(page, ("เล่มแผน.pdf", A_PDF))

    expect(page.get_by_text("เพิ่ม 1 ไฟล์ในฉบับที่ 1 แล้ว")).to_be_visible()


def test_a_file_added_beside_the_task_is_chosen_and_what_was_typed_stays(
    product: Product, site: str, phone: Page
) -> None:
    task = product.engine.claim(product.task(LAMPANG, "draft").id, product.holder("province_strategy@TH-52").actor)
    sign_in(phone, site, PLANNER)
    phone.goto(f"{site}/tasks/{task.id}")
    phone.get_by_label("บันทึกถึงผู้พิจารณา").fill("ฉบับแรก")
    phone.locator("form[data-draft] .outcome button").click()
    unchosen = phone.locator(".field-error, .error-summary a").filter(has_text="ฉบับของแผน")
    expect(unchosen).to_have_count(2)

    choose(phone, ("เล่มแผน.pdf", A_PDF))

    edition = phone.get_by_label("ฉบับของแผน")
    expect(edition).to_have_value("1")
    expect(unchosen).to_have_count(0)
    expect(phone.get_by_label("บันทึกถึงผู้พิจารณา")).to_have_value("ฉบับแรก")
    expect(phone.locator(".draft-state")).to_contain_text("บันทึกร่างแล้ว")
    phone.goto(f"{site}/tasks/{task.id}")
    expect(edition).to_have_value("1")
    expect(phone.get_by_label("บันทึกถึงผู้พิจารณา")).to_have_value("ฉบับแรก")


# The parser of a request whose line is cut leaves its temporary file to the garbage collector.
@pytest.mark.filterwarnings("ignore::pytest.PytestUnraisableExceptionWarning")
def test_an_upload_shows_how_far_it_is_and_can_be_given_up(
    product: Product, site: str, own_page: Callable[..., Page], large: Path
) -> None:
    desk = own_page("desk")
    sign_in(desk, site, PLANNER)
    desk.goto(f"{site}/plans/{LAMPANG}?tab=documents")
    # A line as weak as in the hills: the bar must be seen.
    line = desk.context.new_cdp_session(desk)
    slow = {"offline": False, "latency": 0, "downloadThroughput": -1, "uploadThroughput": 300_000}
    line.send("Network.emulateNetworkConditions", slow)
    choose(desk, large)

    expect(desk.locator("[data-upload-words]")).to_contain_text("ร้อยละ")
    desk.get_by_role("button", name="ยกเลิก").click()

    expect(desk.locator("[data-upload-progress]")).to_be_hidden()
    expect(desk.get_by_role("button", name="เพิ่มไฟล์", exact=True)).to_be_enabled()
    assert desk.locator("html.is-loading").count() == 0
    gc.collect()  # here, where it is allowed, and not in whatever test comes next


def test_what_is_too_large_is_said_before_it_is_sent(product: Product, site: str, desk: Page) -> None:
    sign_in(desk, site, PLANNER)
    desk.goto(f"{site}/plans/{LAMPANG}?tab=documents")
    desk.evaluate("document.querySelector('[data-upload]').dataset.uploadLimit = '1000'")
    requests: list[str] = []
    desk.on("request", lambda request: requests.append(request.method))

    choose(desk, ("ใหญ่.pdf", A_PDF + b"0" * 2_000))

    expect(desk.locator("#upload-file-error")).to_contain_text("ไฟล์ “ใหญ่.pdf” ใหญ่เกิน")
    assert "POST" not in requests
    assert desk.locator("html.is-loading").count() == 0


def test_a_file_that_is_chosen_and_not_added_holds_the_task_back(product: Product, site: str, phone: Page) -> None:
    task = product.engine.claim(product.task(LAMPANG, "draft").id, product.holder("province_strategy@TH-52").actor)
    sign_in(phone, site, PLANNER)
    phone.goto(f"{site}/tasks/{task.id}")
    choose(phone, ("เล่มแผน.pdf", A_PDF))
    expect(phone.get_by_label("ฉบับของแผน")).to_have_value("1")
    send, told = phone.locator(".outcome button"), phone.locator("[data-chosen]")

    phone.locator("#upload-file").set_input_files(
        {"name": "แผน_v4.pdf", "mimeType": "application/pdf", "buffer": A_PDF}
    )
    send.click()

    expect(told).to_contain_text("“แผน_v4.pdf” ที่ท่านเลือกไว้ยังไม่ได้เพิ่ม")
    expect(told).to_be_in_viewport()
    assert product.task(LAMPANG, "draft").id == task.id
    phone.get_by_role("button", name="ไม่ใช้ไฟล์นี้").click()
    send.click()
    expect(phone.get_by_text("เลขอ้างอิง")).to_be_visible()


def test_a_plan_is_opened_by_keys_and_its_present_stage_is_the_largest(product: Product, site: str, desk: Page) -> None:
    sign_in(desk, site, PLANNER)
    desk.goto(f"{site}/plans")

    desk.keyboard.press("KeyJ")
    desk.keyboard.press("Enter")

    desk.wait_for_url(f"**/plans/{LAMPANG}")
    desk.click("[data-all-stages] > summary")
    sizes = {
        stage.get_attribute("id"): (stage.locator(".path-mark").bounding_box() or {}).get("width", 0)
        for stage in desk.locator(".path-stage").all()
    }
    largest = desk.locator('.path-stage[aria-current="step"]').get_attribute("id")
    assert max(sizes, key=lambda stage: sizes[stage]) == largest
    assert list(sizes.values()).count(max(sizes.values())) == 1
