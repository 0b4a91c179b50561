"""Sheets that state only budgets or spending reach the history, the year end and the public release."""

import re
from contextlib import closing

import pytest
from lxml import html

from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.models import LedgerStatement, YearActivity
from saanphaen.workflows.budget.ledger.statements import withdraw_statement
from saanphaen.workflows.budget.monitoring.releases.commands import publish_year_progress
from saanphaen.workflows.budget.monitoring.releases.models import DeliveryRelease
from saanphaen.workflows.budget.monitoring.year_end.commands import reverse_year_end, settle_year
from saanphaen.workflows.notifications.models import Notification
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.progress import request_now
from tests.support.budget.progress_files import imported, sheet, submit, upload

HEAD = ["ชื่อโครงการ", "กิจกรรม", "งบประมาณ (บาท)", "PO", "เบิกจ่าย"]
ROAD = ["โครงการพัฒนาเส้นทาง", "ลาดยาง อำเภอปัว", 6_000_000]
LIGHTS = ["โครงการพัฒนาเส้นทาง", "ติดไฟ", 2_000_000]


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as made:
        made.client = made.browser("planner")
        yield made


def spending(quarter, paid=1_000_000):
    return [sheet(quarter)[0], HEAD, [*ROAD, 3_000_000, paid], [*LIGHTS, 0, 2_000_000]]


def find(office, url, path):
    return html.fromstring(office.client.get(url).text).xpath(path)


def run(office, command, *arguments):
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        command(uow, 1, *arguments)


def test_a_plain_list_keeps_its_activities_and_takes_the_chosen_year(office):
    others = [["โครงการส่งเสริมทุเรียน", "อบรมเกษตรกร", 500_000], ["โครงการผ้าทอ", "จัดงาน", 700_000]]
    imported(office, [HEAD[:3], ROAD, LIGHTS, *others])

    activities = {row.name: row for row in office.rows(YearActivity)}
    assert set(activities) == {row[1] for row in (ROAD, LIGHTS, *others)}
    assert activities[ROAD[1]].district
    assert activities[ROAD[1]].project_id == activities[LIGHTS[1]].project_id


def test_the_history_keeps_paid_contracts_and_the_preview_shows_a_changed_lapse(office):
    imported(office, spending(3))
    history = find(office, "/budget/1/projects/1", "string(//*[@id='history'])")
    assert all(text in history for text in ("เบิกจ่ายแล้ว 3,000,000", "(บาท): 6,000,000"))
    run(office, settle_year)

    url = upload(office, spending(4, paid=2_500_000))

    assert "2,000,000 → 500,000" in find(office, url, "string(//*[@data-figures])")
    assert len(office.rows(LedgerStatement)) == 2
    assert submit(office, url) == 303
    assert "บันทึกยอดเงินแล้ว" in office.client.get(url).text


def test_a_late_sheet_pays_a_project_that_was_never_carried_over(office):
    imported(office, [sheet(3)[0], HEAD, [*ROAD, 0, 0], [*LIGHTS, 0, 0]])
    run(office, settle_year)

    imported(office, [sheet(4)[0], HEAD, [*ROAD, 0, 3_000_000], [*LIGHTS, 0, 0]])

    with office.engine.reading() as read:
        money = load_year_position(read.session, 1).total
    assert (money.paid, money.carried, money.lapsed) == (3_000_000_00, 0, 5_000_000_00)


def test_a_year_end_that_is_recorded_again_is_not_withdrawn_and_questions_late_sheets(office):
    imported(office, spending(3))
    run(office, settle_year)
    run(office, reverse_year_end, "บันทึกผิด")
    office.clock.advance(days=365)
    run(office, settle_year)
    office.client = office.browser("planner")

    assert find(office, "/budget/1/year-end", "//*[@data-carried]/text() | //*[@data-withdrawal]") == ["3,000,000"]
    undated = upload(office, spending(4)[1:])
    assert not find(office, undated, "//*[@data-after-carry-over]")
    assert submit(office, undated) == 422  # The typed date changes what is carried over, so it is previewed first.
    assert find(office, undated, "//*[@data-after-carry-over]")


@pytest.mark.parametrize("is_undo", [True, False])
def test_released_spending_leaves_the_public_site_with_its_sheet(office, is_undo):
    imported(office, spending(2))
    url = imported(office, spending(3, paid=2_000_000))
    run(office, publish_year_progress)
    office.clock.advance(minutes=1)

    if is_undo:
        assert len(find(office, f"{url}/undo", "//*[@data-dependent]")) == 1
        assert submit(office, f"{url}/undo") == 303
    else:
        run(office, withdraw_statement, 3, "ผิดไฟล์")
    office.engine.run_due()

    assert all(release.ended_at for release in office.rows(DeliveryRelease))
    notices = office.rows(Notification, Notification.kind == "release_outdated")
    assert [notice.person_id for notice in notices].count(office.actor("planner").id) == 1


def test_the_year_end_misses_no_figures_that_a_sheet_has_supplied(office):
    imported(office, spending(3))
    run(office, request_now)
    office.engine.run_due()
    assert find(office, "/budget/1/year-end", "//*[@data-open-reports]")

    imported(office, spending(4)[1:])  # A sheet without a title is dated today.

    assert not find(office, "/budget/1/year-end", "//*[@data-open-reports]")
    assert office.client.get("/budget/1/summary").status_code == 200
    form = office.client.get("/budget/1/projects/1/contracts/new")
    assert re.search(r"2,000,000 บาท ณ [^;(]+\(ติดไฟ\)", form.text)
