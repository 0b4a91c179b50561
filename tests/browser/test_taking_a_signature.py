"""Taking a task puts the focus at its first field, and carries nobody past the papers above it unawares."""

from __future__ import annotations

import pytest
from playwright.sync_api import Page, expect

from tests.browser.test_a_plan_by_hand import Desk
from tests.support.bodies import Bodies
from tests.support.browser import overflow, served, violations
from tests.support.signatures import LAMPANG, returned_twice
from tests.web.test_what_is_signed import story

__all__ = ["story"]
pytestmark = [pytest.mark.browser, pytest.mark.slow]


def test_a_finger_stays_at_the_papers_and_a_keyboard_is_shown_the_way_back(story: Bodies, phone: Page) -> None:
    returned_twice(story)
    take, first = phone.get_by_role("button", name="รับงานนี้"), phone.get_by_label("เลขที่หนังสือนำส่ง")
    papers = phone.locator(".edition-before > .edition-title").first

    with served(story.product.app) as address:
        Desk(phone, address).sit_down("ผู้ว่าราชการจังหวัดลำปาง")
        phone.goto(f"{address}/tasks/{story.task('sign_submission', LAMPANG).id}")
        take.click()
        expect(first).to_be_focused()
        assert phone.evaluate("scrollY") == 0
        assert overflow(phone) <= 0
        assert violations(phone) == []
        phone.get_by_role("button", name="คืนงาน").click()
        phone.get_by_role("link", name="ลงนามส่งแผน").click()
        phone.wait_for_load_state()  # the script that moves the focus must be listening
        take.press("Enter")
        expect(first).to_be_focused()
        expect(first).to_be_in_viewport()
        back = phone.locator("[data-read-first]")
        expect(back).to_be_in_viewport()
        back.press("Enter")
        expect(papers).to_be_in_viewport()
