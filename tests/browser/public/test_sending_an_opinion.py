"""Sending an opinion from a phone: automatic proof of work, no duplicate after Back, and accessible pages."""

from __future__ import annotations

from contextlib import closing

import pytest
from playwright.sync_api import expect

from saanphaen.workflows.plans.models import Opinion
from tests.support.pages.browser import ConsoleErrors, flaws
from tests.support.participation.opinions import WEIR, open_hearing, uid_of
from tests.support.participation.public_client import SAY, rows

pytestmark = pytest.mark.browser


@pytest.fixture
def product(sqlite_url, tmp_path):
    mail = {"smtp_url": "smtp://mail.example", "mail_from": "plan@example.go.th", "site_url": "https://plan.example"}
    with closing(open_hearing(sqlite_url, tmp_path, **mail)) as opened:
        yield opened


def send(phone, text):
    phone.locator("textarea").fill(text)
    phone.get_by_role("button", name="ส่งความเห็น").click()


def code_for(phone, text):
    send(phone, text)
    return phone.locator(".receipt-code").inner_text()


def test_a_sender_gets_in_goes_back_and_finds_the_receipt_again(product, address, phone):
    def look():
        for closed in phone.locator("summary").all():
            closed.click()
        assert flaws(phone) == [], phone.url

    complaints = ConsoleErrors(phone)
    phone.goto(f"{address}{SAY}?about={uid_of(product, WEIR)}")
    first = code_for(phone, "ขอฝายที่บ้านป่าตาล")
    phone.go_back()
    assert code_for(phone, "ขอฝายที่บ้านป่าตาล") == first
    phone.go_back()
    send(phone, "ขอ")
    expect(phone.get_by_role("alert")).to_contain_text("สั้นเกินไป")
    look()
    with phone.expect_request_finished():  # as browsers do that keep the page for "back"
        phone.evaluate("dispatchEvent(new PageTransitionEvent('pageshow', {persisted: true}))")
    phone.context.set_offline(True)
    send(phone, "ขอถนนด้วย")
    expect(phone.get_by_role("status")).to_contain_text("ไม่มีสัญญาณ")
    phone.context.set_offline(False)
    assert code_for(phone, "ขอถนนด้วย") != first
    assert rows(product, Opinion.text, Opinion.state) == [("ขอฝายที่บ้านป่าตาล", "in"), ("ขอถนนด้วย", "in")]

    for name in ("เราใช้ข้อมูลของท่านอย่างไร", "เปิดใบรับความเห็น"):
        phone.get_by_role("link", name=name).click()
        phone.wait_for_load_state()
        look()
    phone.get_by_label("รหัสใบรับ").fill(first.lower())
    phone.keyboard.press("Enter")
    phone.wait_for_url(f"**/{first}")
    look()
    phone.get_by_role("button", name="ยืนยันถอนความเห็น").click()

    expect(phone.locator("h1")).to_have_text("ท่านถอนความเห็นนี้แล้ว")
    assert complaints.serious() == []
