"""The search works from the keyboard and on a phone, and is accessible."""

import re

import pytest
from playwright.sync_api import expect

from tests.support.pages.browser import overflow, served, sign_in, violations
from tests.support.simulation.demo import demo_app

pytestmark = pytest.mark.browser


def test_a_planner_searches_with_the_keyboard_and_on_a_phone(tmp_path_factory, desk):
    with demo_app(tmp_path_factory) as app, served(app) as address:
        sign_in(desk, address, person="demo-th52-planner")
        desk.goto(f"{address}/plans")
        dialog = desk.locator(".search-dialog")
        desk.keyboard.press("Slash")
        desk.keyboard.type("แหล่งน้ำ", delay=15)
        expect(dialog.get_by_role("option", selected=True).locator("mark").first).to_have_text("แหล่งน้ำ")
        assert violations(desk) == []

        desk.keyboard.press("PageDown")
        expect(dialog.get_by_role("group").nth(1).get_by_role("option", selected=True)).to_be_visible()
        desk.keyboard.press("Escape")
        expect(dialog).to_be_hidden()

        desk.keyboard.press("Control+KeyK")
        dialog.get_by_role("combobox").fill("Find anything")
        expect(dialog.locator(".search-preview")).to_contain_text("ค้นหาสิ่งที่ต้องการ")
        desk.keyboard.press("Enter")
        expect(desk).to_have_url(re.compile("/help/search$"))

        desk.set_viewport_size({"width": 360, "height": 740})
        desk.get_by_role("link", name="ค้นทั้งระบบ").click()
        desk.locator("main [name=q]").fill("ลำปาง")
        desk.keyboard.press("Enter")
        expect(desk.locator("[data-group=projects]")).to_be_visible()
        assert (violations(desk), overflow(desk)) == ([], 0)
        desk.set_viewport_size({"width": 1280, "height": 800})
        assert violations(desk) == []
