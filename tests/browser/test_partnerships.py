"""A partner's commitment becomes late and is then kept."""

import datetime as dt
from contextlib import closing

import pytest
from playwright.sync_api import expect

from tests.support.browser import served
from tests.support.paper_records import ADOPTED
from tests.support.partnership_steps import inspect, keep_late_commitment, press, record_agreement
from tests.support.project_changes import ChangeOffice
from workflows.monitoring.releases.commands import release_year

pytestmark = [pytest.mark.browser, pytest.mark.slow]


def sign_in(page, address, office):
    cookies = office.browser("planner").get("/tasks").request.cookies
    page.context.add_cookies([{"name": name, "value": value, "url": address} for name, value in cookies.items()])


def test_a_commitment_is_late_and_then_kept(desk, sqlite_url, tmp_path):
    with closing(ChangeOffice(sqlite_url, tmp_path, fiscal_year=2570)) as office, served(office.app) as address:
        sign_in(desk, address, office)
        url = record_agreement(desk, address, "TH-55", ADOPTED, ADOPTED + dt.timedelta(14), about="water")
        expect(desk.locator("[data-commitment=waiting]")).to_be_visible()
        desk.goto("about:blank")
        office.clock.advance(days=21)
        office.engine.run_due()
        sign_in(desk, address, office)
        desk.goto(f"{address}/monitoring")
        press(desk, "[data-section=partners] a[href*=late]")
        expect(desk.locator("main tbody .chip-late")).to_have_count(1)
        keep_late_commitment(desk, address, url)

        with office.engine.unit_of_work() as uow:
            release_year(uow, office.year_id)
        project = f"/budget/{office.year_id}/projects/{office.year.projects['water']}"
        pages = {
            "list": "/participation/TH-55/partnerships",
            "project": project,
            "public": "/p/TH-55/support/project/water",
        }
        for name, path in pages.items():
            desk.goto(address + path)
            expect(desk.locator("[data-total=cash]")).to_contain_text("500,000 จาก 500,000")
            inspect(desk, name)
