"""A planner records an agreement and its deliveries."""

from playwright.sync_api import expect

from tests.acceptance.story import A_PDF
from tests.browser.participation.steps.pages import press
from tests.support.pages.browser import assert_accessible, flaws, submit_task
from tests.support.participation.partnerships import PARTNER


def fill_day(within, key, day):
    within.locator(f"[name$=':{key}:day']").fill(str(day.day))
    within.locator(f"[name$=':{key}:month']").select_option(str(day.month))
    within.locator(f"[name$=':{key}:year']").fill(str(day.year + 543))


def record_agreement(page, address, unit, signed_on, due_on, *, about=""):
    """Record a signed, public agreement on 500,000 baht, and return its URL."""
    page.goto(f"{address}/participation/{unit}/partnerships")
    press(page)
    page.fill("[name='v:title']", "ความร่วมมือด้านแหล่งน้ำ")
    fill_day(page, "day", signed_on)
    page.set_input_files("[name=proof]", {"name": "mou.pdf", "mimeType": "application/pdf", "buffer": A_PDF})
    row = page.locator("[data-list-row]").first
    for key, text in (("partner", PARTNER), ("description", "สมทบค่าท่อส่งน้ำ"), ("amount", "500,000")):
        row.locator(f"[name$=':{key}']").fill(text)
    fill_day(row, "due_on", due_on)
    if about:
        row.locator("[name$=':about']").select_option(about)
    page.check("[type=checkbox][name='v:is_public']")
    page.click("[data-list-add]")
    expect(page.locator("[data-list-row]")).to_have_count(2)
    page.locator("[data-list-remove]").last.click()
    assert flaws(page) == []
    press(page)
    expect(page.locator("[data-state=active]")).to_be_visible()
    return page.url


def deliver_from_inbox(page, address, amount=None):
    page.goto(f"{address}/tasks")
    page.locator("main a:has-text('ติดตามการสนับสนุนของภาคี')").first.click()
    page.click("[data-deliver]")
    page.fill("[name='v:reference']", "ใบเสร็จรับเงิน 12/2570")
    if amount:
        page.fill("[name='v:amount']", amount)
    press(page)


def keep_late_commitment(page, address, url):
    """Deliver an overdue commitment in two parts, and close the agreement."""
    deliver_from_inbox(page, address, "200,000")
    expect(page.locator("[data-commitment=late]")).to_contain_text("200,000 จาก 500,000")
    assert flaws(page) == []
    deliver_from_inbox(page, address)
    expect(page.locator("[data-commitment=kept_late]")).to_contain_text("500,000 จาก 500,000")
    press(page)
    page.fill("[name='v:result']", "วางท่อส่งน้ำครบ 3 หมู่บ้าน")
    assert_accessible(page, "partnership-result")
    submit_task(page, page.get_by_role("button", name="ปิดข้อตกลง"))
    page.goto(url)
    expect(page.locator("[data-state=closed]")).to_be_visible()
