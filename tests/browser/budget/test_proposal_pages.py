"""An office goes from its task to a proposal with evidence."""

from __future__ import annotations

from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.acceptance.story import A_PDF
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.proposals import WEIR, register_plan
from tests.support.pages.browser import flaws, overflow, served
from tests.support.pages.session_cookie import open_as

pytestmark = pytest.mark.browser


def test_an_office_picks_projects_and_shows_readiness(phone, sqlite_url, tmp_path):
    with closing(ActionOffice(sqlite_url, tmp_path, opened=False)) as office, served(office.app) as address:
        register_plan(office)
        office.open_action_plan()
        office.play_to("propose")

        open_as(phone, office, "agency", f"{address}/tasks/{office.task('propose').id}")
        assert flaws(phone) == []
        phone.click("a[data-pick]")
        phone.check("[data-tick-all]")
        assert flaws(phone) == []
        phone.click("#candidates .btn-primary")
        expect(phone.locator("[data-proposal]")).to_have_count(1)
        assert flaws(phone) == []

        phone.get_by_role("link", name=WEIR).click()
        phone.locator("input.amount").first.fill("3 ล้านบาท")
        expect(phone.locator("[data-requested]")).to_contain_text("3,000,000")
        phone.select_option("#works", "construction")
        phone.click("#request .btn-primary")
        topic = phone.locator("[data-evidence]:not([data-evidence=''])").first
        topic.locator("summary").click()
        topic.locator("[type=file]").set_input_files(
            {"name": "แบบ.pdf", "mimeType": "application/pdf", "buffer": A_PDF}
        )
        phone.click("#request .btn-primary")
        expect(topic.get_by_role("link")).to_have_text("แบบ.pdf")
        assert flaws(phone) == []

        # The planner sees the proposals of all offices.
        for path in ("proposals", "pick", "proposals/weir"):
            open_as(phone, office, "planner", f"{address}/action-plans/{office.document_id}/{path}")
            assert overflow(phone) <= 0, path
