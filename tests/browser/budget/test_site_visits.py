"""A planner records a visit on a failing connection, and answers a check after completion."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.support.budget.visits import BANGKOK, FINDING, VisitOffice, phone_photo
from tests.support.pages.browser import flaws, served, submit_task
from tests.support.pages.session_cookie import open_as

pytestmark = [pytest.mark.browser, pytest.mark.slow]


@pytest.fixture
def page(sqlite_url, tmp_path, desk):
    with closing(VisitOffice(sqlite_url, tmp_path)) as office, served(office.app) as address:
        office.finish("water", "2027-01-20")
        (task,) = office.check_tasks("2028-04-03")
        open_as(desk, office, "planner", f"{address}/tasks/{task.id}")
        yield desk


def test_text_and_photographs_survive_a_failing_connection(page):
    page.click(".report-project a")
    page.wait_for_load_state()
    page.fill("[name='v:finding']", FINDING)
    assert flaws(page) == []
    page.reload()
    expect(page.locator("[name='v:finding']")).to_have_value(FINDING)
    with page.expect_navigation():
        page.click("main form .btn-primary")
    page.route("**/photos", lambda route: route.abort())
    files = (phone_photo(taken="2028:04:03", size=(4000, 3000)), b"\0\0\0\x18ftypheic", phone_photo(BANGKOK))
    page.set_input_files("#photos", [{"name": "IMG.jpg", "mimeType": "image/jpeg", "buffer": one} for one in files])
    expect(page.locator("#photo-upload [role=status]")).to_contain_text("การเชื่อมต่อขัดข้อง", timeout=30_000)
    page.click("#follow-up summary")
    page.fill("[name='v:reason']", "ซ่อมไหล่ทาง")
    page.unroute("**/photos")
    expect(page.locator("#photo-2")).to_contain_text("นอกเขตจังหวัด", timeout=30_000)
    expect(page.locator("#photo-1")).to_contain_text("ถ่ายในวันที่ลงพื้นที่")
    expect(page.locator("#photo-1 img")).to_have_js_property("naturalWidth", 360)
    expect(page.locator("#photo-upload [role=alert]")).to_contain_text("HEIC")
    with page.expect_navigation():
        page.click("#follow-up button[type=submit]")
    page.click("#photo-1 > details > summary")
    assert flaws(page) == []
    page.click("#photo-1 [value=approve]")
    expect(page.locator("#photo-1 .chip-done")).to_be_visible()
    page.goto(page.url.partition("#")[0] + "?edit=1")
    page.select_option("[name='v:verdict']", "partly_used")
    page.click("main form .btn-primary")
    expect(page.locator(".visit-facts")).to_contain_text("ซ่อมไหล่ทาง")
    page.click("a[href$='#history']")
    expect(page.locator("#history")).to_contain_text("ต้องซ่อมแซม")
    assert flaws(page) == []


def test_an_unused_project_needs_a_finding(page):
    project = page.url.partition("/tasks")[0] + "/budget/1/projects/2"
    page.select_option("#check-2-1-verdict", "not_used")
    page.get_by_role("button", name="ส่งรายงาน").click()
    expect(page.locator("#check-2-1-finding-error")).to_be_visible()
    assert flaws(page) == []
    page.fill("#check-2-1-finding", "ฝายตื้นเขิน")
    with page.expect_navigation():
        submit_task(page, page.get_by_role("button", name="ส่งรายงาน"))
    page.goto(project)
    expect(page.locator("#history")).to_contain_text("ฝายตื้นเขิน")
