"""A planner copies a project's fields into another system and records the code that it returns."""

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.support.budget.project_changes import ChangeOffice
from tests.support.pages.browser import flaws, served
from tests.support.pages.session_cookie import open_as

pytestmark = [pytest.mark.browser, pytest.mark.slow]


def test_fields_are_copied_with_or_without_the_clipboard_api(desk, sqlite_url, tmp_path):
    with closing(ChangeOffice(sqlite_url, tmp_path)) as office, served(office.app) as address:
        url = f"{address}/budget/{office.year_id}/projects/{office.year.projects['road']}/copy"
        for value, script in (("2568", "0"), ("8000000.00", "delete Navigator.prototype.clipboard")):
            open_as(desk, office, "planner", url)
            desk.evaluate(script)
            button = desk.locator(f"[data-clipboard='{value}']").first
            button.click()
            expect(button).to_contain_text("คัดลอกแล้ว")
            if value == "2568":
                assert flaws(desk) == []
            desk.get_by_role("link", name="บันทึกรหัสที่ได้รับ").click()
            code = desk.locator("[name='v:emenscr']")
            code.fill("")
            code.press("ControlOrMeta+v")
            code.press("Enter")
            expect(desk.locator("dl.facts").first).to_contain_text(value)
