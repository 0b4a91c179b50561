"""The table of a fiscal year and the page of a project."""

from contextlib import closing

import pytest
from lxml import html
from sqlalchemy import event

from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow
from saanphaen.workflows.budget.monitoring.releases.commands import publish_year_progress
from saanphaen.workflows.budget.monitoring.year_end.commands import release_leftover, settle_year
from saanphaen.workflows.budget.project_changes.models import ProjectChange
from saanphaen.workflows.budget.project_changes.proposals import ProjectEdit
from tests.support.budget.ledger import MILLION, PROJECTS, funded_year
from tests.support.budget.progress import report, request_now
from tests.support.budget.year_end import SPENT, YearEndOffice
from tests.support.pages.edit_forms import OpenForm
from tests.support.pages.form_users import send_drawn_form

PAVING, WEIR = 1, 3
TOTALS = "//*[@data-breakdown]//*[@data-amount]/text()"
TABS = "//*[@id='page-tabs']/a/@href"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(YearEndOffice(database_url, tmp_path)) as opened:
        yield opened


def page(office, path, person="planner"):
    answer = office.browser(person).get(path)
    assert answer.status_code == 200
    return html.fromstring(answer.text)


def test_the_table_puts_trouble_first_and_its_total_follows_the_filter(office):
    office.spend(SPENT | {"weir": (0, 0)})

    whole = page(office, "/budget/1/projects")
    filtered = page(office, "/budget/1/projects?status=no_contract")

    assert whole.xpath("//tbody[.//details[@open]]/@data-group") == ["attention"]
    assert whole.xpath("//tbody[.//details[not(@open)]]/@data-group") == ["unfunded"]
    assert whole.xpath("//tr[@data-project]//a[contains(@class, 'year-step')]/@href") == [
        "/budget/1/projects/2/contracts/new",
        "/budget/1/progress/report?project=1",
    ]
    assert whole.xpath("//tbody//@data-status") == ["no_contract", "unreported", "not_funded", "not_funded"]
    assert whole.xpath(TOTALS) == ["12,000,000", "5,000,000", "1,000,000", "6,000,000"]
    assert filtered.xpath(TOTALS) == ["4,000,000", "0", "0", "4,000,000"]
    assert page(office, "/budget/1/projects", "agency").xpath("//strong[@data-amount]/text()") == ["8,000,000"]
    assert office.browser("planner").get("/budget/1/statements").location == "/budget/1#statements"


def test_project_changes_get_a_tab_with_the_first_request(office):
    projects = page(office, "/budget/1/projects")
    assert projects.xpath(TABS) == ["/budget/1/projects", "/budget/1", "/budget/1/evaluation"]
    assert "/budget/1/changes" in projects.xpath("//*[@data-more-actions]//@href")
    own_projects = page(office, "/budget/1/projects", "agency")
    assert own_projects.xpath(TABS) == []
    assert own_projects.xpath("//main//a[contains(@class, 'btn-primary')]/@href") == [
        "/budget/1/progress/report?project=1"
    ]

    office.send(ProjectEdit("road", budgets={"paving": 5 * MILLION}))

    assert page(office, "/budget/1/evaluation").xpath(TABS)[-1] == "/budget/1/changes"


def test_results_hold_the_indicators_and_offer_the_year_end_from_july(office):
    office.go_to("2027-06-30")
    assert page(office, "/budget/2/evaluation").xpath("//@data-year-end") == []
    office.go_to("2027-07-01")
    assert page(office, "/budget/2/evaluation").xpath("//*[@data-year-end]/@href") == ["/budget/2/year-end"]


def test_a_shortfall_is_stated_once_and_another_project_can_cover_it(office):
    office.year_id = office.later.id
    office.spend({"paving": (3 * MILLION, 4 * MILLION), "lights": (0, 0), "weir": (0, 0)})
    planner = office.browser("planner")
    project = page(office, f"/budget/2/projects/{office.later.projects['road']}")
    assert project.xpath("//*[@data-amount='shortfall'][not(ancestor::details)]/text()") == ["1,000,000"]
    (url,) = project.xpath("//a[@data-cover]/@href")

    preview = OpenForm(planner, url, "v:source").send({"v:source": "weir", "v:reason": "ราคาสูงขึ้น"})
    (form,) = html.fromstring(preview.text).xpath("//form[.//*[@name='shown']]")
    assert planner.post(form.action or url, dict(form.form_values())).status_code == 303
    office.approve(*office.rows(ProjectChange))

    assert office.money() == {"paving": 7 * MILLION, "lights": 2 * MILLION, "weir": 3 * MILLION}


def test_the_release_previews_only_what_has_changed(office):
    office.spend()
    office.run(publish_year_progress)
    assert page(office, "/budget/1/public").xpath("//@data-project") == []

    office.spend(SPENT | {"weir": (0, 0)})

    assert page(office, "/budget/1/public").xpath("//@data-project") == ["2"]
    assert page(office, "/budget/1/public?all=1").xpath("//@data-project") == ["1", "2"]


def test_a_change_names_the_projects_whose_leftover_money_it_uses(office):
    office.spend()
    office.run(release_leftover, {WEIR: MILLION}, "ประหยัด")
    office.run(release_leftover, {PAVING: 2 * MILLION}, "ประหยัด")

    first = office.send(ProjectEdit("road"), ProjectEdit("market", budgets={"fair": MILLION}))
    second = office.send(ProjectEdit("road", budgets={"lights": 4 * MILLION}), by="agency")

    assert [(source.uid, source.amount) for source in first.proposal.sources] == [("road", MILLION)]
    assert [(source.uid, source.amount) for source in second.proposal.sources] == [
        ("road", MILLION),
        ("water", MILLION),
    ]
    assert PROJECTS["road"][0] in page(office, f"/tasks/{office.task_of(first).id}").text_content()
    assert PROJECTS["water"][0] in page(office, f"/project-changes/{second.id}").text_content()
    assert PROJECTS["water"][0] not in page(office, f"/project-changes/{second.id}", "agency").text_content()


def test_a_lapsed_contract_always_has_a_next_step(office):
    office.spend()
    office.go_to("2027-04-01")
    office.run(settle_year)

    assert page(office, "/budget/1/projects/2").xpath("//a[@data-compensate]/@href") == [
        "/budget/2/changes/new?compensate=3"
    ]
    office.go_to("2027-10-01")
    assert "2571" in page(office, "/budget/1/projects/2").xpath("string(//a[@data-register])")


def test_spending_ends_the_reminder_to_record_an_allotment(office):
    def open_steps():
        office.engine.run_due()
        (year,) = office.rows(BudgetYear, BudgetYear.id == office.year_id)
        return {task.element_id for task in office.engine.tasks(instance_id=str(year.process_instance_id))}

    assert "record_allotment" in open_steps()
    office.spend()
    assert "record_allotment" not in open_steps()


def test_the_year_end_names_open_reports_and_the_export_keeps_lapsed_projects(office):
    with office.engine.unit_of_work() as uow:
        request_now(uow, office.year_id)
    office.engine.run_due()

    assert "2 หน่วยงาน" in page(office, "/budget/1/year-end").xpath("string(//*[@data-open-reports])")
    office.run(settle_year, unknown_is_zero=True)
    assert office.browser("planner").get("/budget/1/progress.csv").text.count("งบพับ") == 2


def count_statements(office, path):
    browser = office.browser("planner")
    browser.get(path)
    statements = []

    def collect(_connection, _cursor, statement, *_rest):
        statements.append(statement)

    database = office.engine._database.engine
    event.listen(database, "before_cursor_execute", collect)
    assert browser.get(path).status_code == 200
    event.remove(database, "before_cursor_execute", collect)
    return len(statements)


def test_three_times_the_projects_need_no_more_statements(office):
    counts = []
    for fiscal_year, size in ((2567, 20), (2568, 60)):
        uids = [f"p{number}" for number in range(size)]
        rows = [ProjectRow(uid, uid, [ActivityRow(f"{uid}a", uid, MILLION)]) for uid in uids]
        with office.engine.unit_of_work() as uow:
            year = funded_year(uow, office.unit, fiscal_year, rows=rows)
            for uid in uids[: size // 20]:
                report(uow, year, uid, percent=10)
        office.year_id = year.id
        office.spend({f"{uid}a": (100, 100) for uid in uids})
        office.run(settle_year)
        table = f"/budget/{year.id}/projects"
        counts.append([count_statements(office, path) for path in (table, f"{table}/{year.projects['p0']}")])

    assert counts[0] == counts[1]
    assert max(counts[1]) <= 40


def test_unknown_payments_are_confirmed_as_zero_and_the_year_end_is_withdrawn(office):
    office.spend({"paving": SPENT["paving"]})
    planner, url = office.browser("planner"), f"/budget/{office.year_id}/year-end"

    refused = send_drawn_form(planner, url, "/year-end")
    assert (refused.status_code, office.money("lapsed")) == (422, {})
    assert send_drawn_form(planner, refused, "/year-end", unknown_is_zero=True).status_code == 303
    assert office.money("lapsed")["lights"] == office.money()["lights"]

    (withdrawal,) = page(office, url).xpath("//@href[contains(., '/withdraw/year-end/')]")
    assert send_drawn_form(planner, withdrawal, withdrawal, reason="บันทึกผิดปี").status_code == 303
    assert office.money("lapsed") == {}
