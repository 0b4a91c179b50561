"""A project that spans years has one progress, one deadline and each year's money."""

import datetime as dt
from contextlib import closing
from dataclasses import replace

import pytest
from lxml import html

from saanphaen.workflows.budget.monitoring.releases.commands import publish_year_progress
from saanphaen.workflows.budget.monitoring.reports.models import ReportRequest
from saanphaen.workflows.budget.monitoring.reports.recording import Spending, withdraw_reports
from saanphaen.workflows.budget.monitoring.reports.status import reported_statuses
from saanphaen.workflows.budget.monitoring.schedule import Schedule, set_schedule
from saanphaen.workflows.budget.monitoring.signals.models import SignalItem
from saanphaen.workflows.budget.monitoring.visits.checks import load_completion_checks
from saanphaen.workflows.core.calendar import day_of
from tests.support.budget.ledger import MILLION, funded_year, project_rows
from tests.support.budget.progress import ReportOffice, report
from tests.support.core.task_forms import date_fields
from tests.support.pages.crawl import traced_statements
from tests.support.pages.edit_forms import OpenForm, assert_keeps_a_colleagues_value

JUNE = dt.date(2028, 6, 30)
JULY = dt.date(2028, 7, 30)
ROAD = "/budget/1/projects/1"
LATER_ROAD = "/budget/2/projects/5"


@pytest.fixture
def office(database_url, tmp_path):
    """The road has one uid in 2570 and 2571. The weir has only its name in both."""
    with closing(ReportOffice(database_url, tmp_path)) as made:
        made.clock.set("2027-10-05T10:00:00+07:00")
        road, water, *_others = project_rows("TH-55-A1")
        with made.engine.unit_of_work() as uow:
            made.later = funded_year(uow, made.unit, 2571, rows=[road, replace(water, uid="other")])
        yield made


def delays(office):
    with office.engine.reading() as read:
        years = (reported_statuses(read.session, [year_id], day_of(read.now)) for year_id in (1, 2))
        return {key: status.days_late for statuses in years for key, status in statuses.items()}


def confirm_end(office):
    with office.engine.unit_of_work() as uow:
        set_schedule(uow, 1, 1, Schedule(planned_end=JUNE))


def asked_years(office):
    office.engine.run_due()
    return {row.year_id for row in office.rows(ReportRequest) if row.task_id and row.office}


def test_years_share_their_progress_only_with_a_planned_end(office):
    office.report("road", percent=55, expected_end=JUNE)
    assert delays(office) == {1: 274}
    confirm_end(office)
    assert delays(office) == {1: 0, 5: 0}
    with office.engine.unit_of_work() as uow:
        slipped = report(uow, office.later, "road", expected_end=JULY)
    assert delays(office) == {1: 30, 5: 30}
    with office.engine.unit_of_work() as uow:
        withdraw_reports(uow, 2, slipped)
    assert delays(office) == {1: 0, 5: 0}
    with office.engine.unit_of_work() as uow:
        report(uow, office.later, "road", percent=100)
        assert {check.project.id for check in load_completion_checks(uow.session, [1, 2], JUNE)} == {1}


def test_an_earlier_year_asks_only_for_its_unpaid_contract(office):
    confirm_end(office)
    assert asked_years(office) == {1}
    office.clock.set("2028-01-04T10:00:00+07:00")
    assert asked_years(office) == {2}
    office.report("road", percent=60, spending={1: Spending(6 * MILLION, MILLION)})
    assert asked_years(office) == set()
    office.clock.set("2028-04-04T10:00:00+07:00")
    with office.engine.unit_of_work() as uow:
        report(uow, office.later, "road", percent=80)
    assert asked_years(office) == {1}


def test_a_planner_confirms_a_matching_name_and_can_remove_the_link(office):
    office.report("water", percent=55, expected_end=JUNE)
    planner = office.browser("planner")
    (url,) = html.fromstring(planner.get("/budget/2/projects/6").text).xpath("//*[@data-predecessor]/a/@href")
    assert OpenForm(planner, url, "continues_id").send(day_inputs("planned_end", JUNE)).status_code == 303
    assert delays(office) == {2: 0, 6: 0}
    assert OpenForm(planner, url, "continues_id").send({"continues_id": ""}).status_code == 303
    assert delays(office) == {2: 0}


def test_a_planned_end_from_before_the_link_covers_the_earlier_year(office):
    office.report("water", percent=55, expected_end=JUNE)
    for continues_id in (None, 2):
        with office.engine.unit_of_work() as uow:
            set_schedule(uow, 2, 6, Schedule(continues_id, JUNE))
    assert delays(office) == {2: 0, 6: 0}


def day_inputs(name, day):
    return {key.removeprefix("v:"): value for key, value in date_fields(name, day).items()}


def test_an_extension_needs_a_letter_and_keeps_the_original_end(office):
    confirm_end(office)
    office.report("road", percent=55, expected_end=JULY)
    planner = office.browser("planner")
    url = f"{LATER_ROAD}/schedule"
    assert office.browser("agency").post(url, {}).status_code in {403, 404}
    form = OpenForm(planner, url, "extension_letter")
    letter = {"extension_letter": "นน 0017/12"}
    for invalid in (day_inputs("planned_end", JULY), day_inputs("extended_end", JULY), letter):
        assert form.send(invalid).status_code == 422
    assert form.send(day_inputs("extended_end", JULY) | letter).status_code == 303
    assert delays(office) == {1: 0, 5: 0}
    details = html.fromstring(planner.get(ROAD).text).get_element_by_id("origin").text_content()
    assert all(day in details for day in (f"{JUNE.day} มิ.ย.", f"{JULY.day} ก.ค."))
    assert_keeps_a_colleagues_value(planner, url, "extension_letter", "นน 0017/13", "นน 0017/14")


def test_pages_show_each_years_money_within_40_statements(office):
    confirm_end(office)
    office.report("road", percent=55, expected_end=JUNE, spending={1: Spending(6 * MILLION, 6 * MILLION)})
    with office.engine.unit_of_work() as uow:
        report(uow, office.later, "road", spending={office.later.activities["paving"]: Spending(MILLION, MILLION)})
        publish_year_progress(uow, 1)
        publish_year_progress(uow, 2)
    planner = office.browser("planner")

    for url, other_url in ((ROAD, LATER_ROAD), (LATER_ROAD, ROAD)):
        years = html.fromstring(planner.get(url).text).get_element_by_id("years")
        assert years.xpath(".//@href") == [other_url]
        assert "เบิกจ่ายแล้ว 7,000,000" in years.text_content()
    public_page = html.fromstring(planner.get("/p/TH-55/delivery/2570/projects/1").text)
    assert public_page.xpath("//*[@aria-labelledby='years']//*[@data-amount='paid']/text()") == [
        "6,000,000",
        "1,000,000",
    ]
    with traced_statements() as statements:
        for url in (ROAD, LATER_ROAD, "/budget/2/projects"):
            statements.clear()
            assert planner.get(url).status_code == 200
            assert len(statements) <= 40, "\n\n".join(statements)


def test_a_warning_follows_a_report_of_the_other_year_at_once(office):
    def warned_projects():
        office.engine.run_due()
        return {item.project_id for item in office.rows(SignalItem) if item.evidence.get("report_id")}

    confirm_end(office)
    assert not warned_projects()
    with office.engine.unit_of_work() as uow:
        slipped = report(uow, office.year, "road", percent=55, expected_end=dt.date(2029, 1, 31))
    assert 5 in warned_projects()
    with office.engine.unit_of_work() as uow:
        withdraw_reports(uow, 1, slipped)
    assert not warned_projects()
