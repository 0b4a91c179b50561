"""The governor chases money that will lapse, and the project's owner answers it."""

import datetime as dt
from contextlib import closing

import pytest
from playwright.sync_api import expect

from saanphaen.workflows.budget.monitoring.national.commands import record_report
from saanphaen.workflows.budget.monitoring.national.figures import SpendingFigures
from saanphaen.workflows.core.places.geography import provinces
from tests.support.budget.ledger import MILLION
from tests.support.budget.signals import SignalOffice
from tests.support.pages.browser import flaws, served
from tests.support.pages.session_cookie import open_as

pytestmark = pytest.mark.browser


def test_lapsing_money_becomes_a_task(sqlite_url, tmp_path, desk, phone):
    with closing(SignalOffice(sqlite_url, tmp_path)) as office, served(office.app) as address:
        office.spend(paving=(1, 0))
        figures = dict.fromkeys(provinces(), SpendingFigures(12 * MILLION, 4 * MILLION, 4 * MILLION))
        figures[office.unit] = SpendingFigures(12 * MILLION, MILLION, MILLION)
        with office.work() as uow:
            record_report(uow, office.unit, 2570, dt.date(2027, 4, 2), figures)
        office.engine.run_due()
        open_as(desk, office, "governor", address + office.url)
        for summary in desk.locator("main details.fold summary").all():
            summary.click()
        assert flaws(desk) == []
        desk.locator("[data-signal=not_contracted] a").click()
        expect(desk.locator("[data-item]")).to_have_count(1)
        assert flaws(desk) == []
        desk.goto(f"{address}/monitoring")
        assert flaws(desk) == []
        desk.locator("[data-chase]").first.click()
        assert flaws(desk) == []
        desk.locator("main .btn-primary").click()
        desk.locator("[data-chased]").click()
        expect(desk.locator("[data-decision]")).to_have_count(1)
        open_as(phone, office, "agency", f"{address}/tasks/{office.action_tasks()['agency'].id}")
        assert flaws(phone) == []
        phone.select_option("#report-1-milestone", "procuring")
        phone.fill("#report-1-expected_end", "ส.ค. 70")
        phone.locator("[name='v:comment']").fill("ลงนามสัญญาเดือนหน้า")
        with phone.expect_navigation():
            phone.get_by_role("button", name="ส่งรายงาน").click()
        desk.reload()
        expect(desk.locator("main")).to_contain_text("ลงนามสัญญาเดือนหน้า")
        assert flaws(desk) == []
