"""An office goes from its task to a proposal with evidence."""

from __future__ import annotations

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.acceptance.story import A_PDF
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.proposals import WEIR, register_plan
from tests.support.pages.browser import assert_accessible, served
from tests.support.web import PASSWORD

pytestmark = pytest.mark.browser


def test_an_office_picks_projects_and_shows_readiness(own_page, sqlite_url, tmp_path):
    with closing(ActionOffice(sqlite_url, tmp_path, opened=False)) as office, served(office.app) as address:
        register_plan(office)
        office.open_action_plan()
        office.play_to("propose")
        page, phone = own_page("desk"), own_page("phone")
        for window, login in ((page, "agency"), (phone, "planner")):
            window.goto(f"{address}/sign-in")
            window.fill("[name=login]", login)
            window.fill("[name=password]", PASSWORD)
            window.click("main button.btn-primary")

        page.goto(f"{address}/tasks/{office.task('propose').id}")
        assert_accessible(page, "proposal-task")
        page.click("a[data-pick]")
        page.check("[data-tick-all]")
        assert_accessible(page, "proposal-pick")
        page.click("#candidates .btn-primary")
        expect(page.locator("[data-proposal]")).to_have_count(1)
        assert_accessible(page, "proposal-list")

        page.get_by_role("link", name=WEIR).click()
        page.locator("input.amount").first.fill("3 ล้านบาท")
        expect(page.locator("[data-requested]")).to_contain_text("3,000,000")
        page.select_option("#works", "construction")
        page.click("#request .btn-primary")
        topic = page.locator("[data-evidence]:not([data-evidence=''])").first
        topic.locator("summary").click()
        topic.locator("[type=file]").set_input_files(
            {"name": "แบบ.pdf", "mimeType": "application/pdf", "buffer": A_PDF}
        )
        page.click("#request .btn-primary")
        expect(topic.get_by_role("link")).to_have_text("แบบ.pdf")
        assert_accessible(page, "proposal")

        for name, path in (("proposal-list", "proposals"), ("proposal-pick", "pick"), ("proposal", "proposals/weir")):
            phone.goto(f"{address}/action-plans/{office.document_id}/{path}")
            assert_accessible(phone, name)
