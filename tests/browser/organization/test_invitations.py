"""Invited users set up their accounts in Chromium from an emailed link or a printed slip."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Page, expect

from tests.support.organization.enrolment import ENROLMENT, skip_enrolment
from tests.support.organization.staffed_installation import StaffedInstallation, code_in
from tests.support.pages.browser import ConsoleErrors, overflow, served, violations
from tests.support.servers.smtp_process import SmtpProcess
from tests.support.web import PASSWORD

pytestmark = pytest.mark.browser


@pytest.fixture
def staffed(sqlite_url: str, tmp_path: Path, mail_server: SmtpProcess) -> Iterator[StaffedInstallation]:
    opened = StaffedInstallation(sqlite_url, tmp_path, mail_server)
    opened.employ("kanda", "นางสาวกานดา ใจดี", email="kanda@lampang.go.th")
    opened.employ("prasert", "นายประเสริฐ บุญมา")
    yield opened
    opened.engine.close()


def choose_password(page: Page) -> None:
    page.get_by_label("รหัสผ่านใหม่", exact=True).fill(PASSWORD)
    page.get_by_label("รหัสผ่านใหม่อีกครั้ง").fill(PASSWORD)
    page.get_by_label("แสดงข้อความที่พิมพ์").check()
    expect(page.locator("input[type=password]")).to_have_count(0)
    page.get_by_label("แสดงข้อความที่พิมพ์").uncheck()
    expect(page.locator("input[type=password]")).to_have_count(2)
    page.get_by_role("button", name="บันทึกและเข้าสู่ระบบ").click()


def test_people_are_invited_and_come(staffed: StaffedInstallation, phone: Page) -> None:
    complaints, findings, wide = ConsoleErrors(phone), {}, {}

    def look(name: str) -> None:
        phone.wait_for_load_state()
        findings[name], wide[name] = violations(phone), overflow(phone)

    with served(staffed.app) as address:
        phone.goto(f"{address}/users/invite?area=TH-52")
        phone.get_by_label("อีเมลหรือชื่อบัญชี").fill("admin@example.go.th")
        phone.get_by_label("รหัสผ่าน").fill(PASSWORD)
        phone.get_by_role("button", name="เข้าสู่ระบบ", exact=True).click()
        phone.wait_for_url(re.compile(ENROLMENT))
        skip_enrolment(staffed.app, ENROLMENT)
        phone.goto(f"{address}/users/invite?area=TH-52")
        phone.get_by_label(re.compile("ทุกคนในรายการนี้")).check()
        phone.get_by_role("button", name="เชิญทางอีเมล").click()
        expect(phone.get_by_text("กำลังส่งคำเชิญ 1 ฉบับ")).to_be_visible()
        expect(phone.get_by_text("กำลังส่ง 1 ฉบับ")).to_be_visible()
        (letter,) = staffed.deliver()
        expect(phone.get_by_text("ส่งแล้ว 1 ฉบับ")).to_be_visible()  # the page asks by itself
        look("left over")
        phone.get_by_label(re.compile("ทุกคนในรายการนี้")).check()
        phone.get_by_role("button", name="พิมพ์ใบเชิญ").click()
        code = phone.locator(".slip-code").first.text_content() or ""
        look("slips")

        asked: list[str] = []
        phone.on("request", lambda request: asked.append(f"{request.url} {request.headers.get('referer', '')}"))
        phone.goto(f"{address}/begin#{code_in(letter)}")
        expect(phone.get_by_text("นางสาวกานดา ใจดี")).to_be_visible()
        expect(phone.get_by_text("นางวนิดา ดูแลดี เข้าสู่ระบบอยู่")).to_be_visible()
        expect(phone).to_have_url(f"{address}/begin")
        look("password")
        phone.get_by_role("button", name="English").click()
        expect(phone.get_by_label("Confirm new password")).to_be_visible()
        expect(phone).to_have_url(f"{address}/begin")
        phone.go_back()
        expect(phone.get_by_role("textbox", name="Code")).to_be_visible()  # not the browser's error page
        phone.get_by_role("textbox", name="Code").fill(code_in(letter).replace("-", " "))
        phone.get_by_role("button", name="Continue").click()
        expect(phone.get_by_label("Confirm new password")).to_be_visible()
        phone.get_by_role("button", name="ไทย").click()
        expect(phone.get_by_label("รหัสผ่านใหม่อีกครั้ง")).to_be_visible()
        second = phone.context.new_page()
        second.goto(f"{address}/begin#{code_in(letter)}")
        expect(second.get_by_text("นางสาวกานดา ใจดี")).to_be_visible()
        choose_password(phone)
        expect(phone).to_have_url(re.compile("/tasks"))
        choose_password(second)  # in the other window, when it is done already
        expect(second.get_by_text("ใช้ตั้งรหัสผ่านไปแล้ว")).to_be_visible()
        second.get_by_role("button", name="English").click()
        expect(second.get_by_text("A password was set with it already")).to_be_visible()
        second.close()
        assert not [line for line in asked if code_in(letter) in line]

        phone.context.clear_cookies()
        phone.goto(f"{address}/begin")
        look("code")
        phone.get_by_role("textbox", name="รหัส").fill(code.lower())
        phone.get_by_role("button", name="ดำเนินการต่อ").click()
        expect(phone.get_by_text("นายประเสริฐ บุญมา")).to_be_visible()
        choose_password(phone)
        expect(phone).to_have_url(re.compile("/tasks"))
        phone.context.clear_cookies()
        phone.goto(f"{address}/forgotten")
        look("forgotten")

    assert {name: found for name, found in findings.items() if found} == {}
    assert {name: pixels for name, pixels in wide.items() if pixels > 0} == {}
    assert complaints.serious() == []
