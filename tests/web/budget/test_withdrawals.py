"""Entries of the budget are withdrawn on one page, stay visible, and get their tasks back."""

import datetime as dt
from contextlib import closing

import pytest
from lxml import html

from saanphaen.engine import SYSTEM
from saanphaen.workflows.budget.evaluation.commands import conclude_evaluation
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope
from saanphaen.workflows.budget.ledger.models import YearProject
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement, withdraw_statement
from saanphaen.workflows.budget.monitoring.reports.recording import NewReport, Spending, record_reports
from saanphaen.workflows.budget.monitoring.signals.commands import OWNERS, assign_signal_items
from saanphaen.workflows.budget.monitoring.year_end.commands import release_leftover, settle_year
from saanphaen.workflows.budget.project_changes.commands import send_change
from saanphaen.workflows.budget.project_changes.proposals import ChangeRequest, ProjectEdit
from saanphaen.workflows.budget.report_withdrawal import ReportInUse, withdraw_report
from saanphaen.workflows.core.database.entry_notes.models import EntryNote
from saanphaen.workflows.organization.roles import UnitKind
from saanphaen.workflows.organization.units import add_unit
from tests.support.budget.ledger import MILLION, funded_year
from tests.support.budget.progress import ReportOffice, request_now
from tests.support.budget.signals import stored_signal

REASON = "บันทึกผิดรายการ"
TODAY = dt.date(2027, 2, 10)


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ReportOffice(database_url, tmp_path)) as office:
        yield office


def run(office, command, *arguments, by="planner", **options):
    with office.engine.unit_of_work(office.actor(by)) as uow:
        return command(uow, *arguments, **options)


def withdraw(browser, page, entry, *, trace_at=None):
    """Follow a page's link, confirm with a reason, check the trace, and return the preview."""
    url = f"/withdraw/{entry}"
    assert f'href="{url}"' in browser.get(page).text
    preview = browser.get(url).text
    assert browser.post(url, {"reason": REASON}).status_code == 303
    assert REASON in browser.get(trace_at or page).text
    return preview


def is_refused(browser, entry, page):
    """Return whether a page has no link to a withdrawal, and the withdrawal's own page and command refuse it."""
    url = f"/withdraw/{entry}"
    is_offered = f'href="{url}"' in browser.get(page).text or "data-refusal" not in browser.get(url).text
    return not is_offered and browser.post(url, {"reason": REASON}).status_code == 422


def test_a_withdrawal_shows_its_figures_and_tasks_and_needs_a_reason(office):
    run(office, request_now, 1)
    (report_id,) = office.report("road", by="agency", percent=40, spending={1: Spending(MILLION, 0)})
    assert "agency" not in office.asked()
    agency = office.browser("agency")

    refused = agency.post(f"/withdraw/report/{report_id}", {"reason": " "})

    assert (refused.status_code, office.status().percent, office.rows(EntryNote)) == (422, 40, [])
    assert "1,000,000" in refused.text
    assert "งานที่จะเปิด" in refused.text


def test_a_page_says_why_it_offers_no_withdrawal_of_money_that_is_in_use(office):
    office.report("road", percent=40, spending={1: Spending(MILLION, 0)})
    run(office, release_leftover, 1, {1: 2 * MILLION}, "เหลือจ่าย")
    run(office, send_change, ChangeRequest(1, [ProjectEdit("water", budgets={"weir": 5 * MILLION})], "เพิ่มงาน"))
    planner = office.browser("planner")

    for entry, page in (("leftover/1", "/budget/1/projects/1"), ("statement/1", "/budget/1/statements/1")):
        assert is_refused(planner, entry, page)
        assert "menu-refusal" in planner.get(page).text


def test_an_officer_cannot_withdraw_what_others_wrote_or_built_on(office):
    (own,) = office.report("road", by="agency", percent=40, spending={1: Spending(MILLION, 0)})
    agency = office.browser("agency")
    run(office, release_leftover, 1, {1: MILLION}, "เหลือจ่าย")
    assert is_refused(agency, f"report/{own}", "/budget/1/projects/1")
    withdraw(office.browser("planner"), "/budget/1/projects/1", "leftover/1", trace_at="/budget/1/history")
    assert "data-refusal" not in agency.get(f"/withdraw/report/{own}").text

    (planners,) = office.report("road", percent=50)
    (foreign,) = office.report("water", percent=50)

    assert is_refused(agency, f"report/{own}", "/budget/1/projects/1")
    for entry, status in ((f"report/{planners}", 403), (f"report/{foreign}", 404), ("statement/1", 404), ("x/1", 404)):
        assert agency.post(f"/withdraw/{entry}", {"reason": REASON}).status_code == status


def test_a_mistaken_day_of_completion_is_no_deadline(office):
    end = dt.date(2027, 6, 30)
    office.report("road", milestone="finished", expected_end=dt.date(2026, 12, 30))
    office.report("road", percent=10, expected_end=end)

    status = office.status()
    assert (status.first_end, status.days_late, status.postponements) == (end, 0, 0)


@pytest.mark.both_databases
def test_the_act_the_year_end_and_the_evaluation_are_requested_again(office):
    office.asked("2027-10-05")
    planner = office.browser("planner")
    act = NewStatement("act", TODAY, [NewLine("ถนน", MILLION, shares={1: MILLION})])
    steps = (
        ("statement", "statements/1", lambda uow: record_statement(uow, 1, act), "statements/new"),
        ("year-end", "year-end", lambda uow: settle_year(uow, 1, unknown_is_zero=True), "year-end"),
        (
            "evaluation",
            "evaluation",
            lambda uow: conclude_evaluation(uow, EvaluationScope("TH-55", 2570, 2570)),
            "evaluation",
        ),
    )
    for kind, page, record, work_page in steps:
        if kind != "statement":
            run(office, record)
        preview = withdraw(planner, f"/budget/1/{page}", f"{kind}/1")
        planner.post(f"/withdraw/{kind}/1", {"reason": REASON})

        tasks = office.engine.tasks(process_id="budget-reentry")
        task = max(tasks, key=lambda task: int(task.id))
        # The act had also made the bill needless, and the year end the allotment.
        assert len(tasks) == (1 if kind == "evaluation" else 2)
        assert task.name in preview
        assert (task.due_at is None) == (kind == "statement")
        assert f"/budget/1/{work_page}" in planner.get(f"/tasks/{task.id}").text
        run(office, record)
        assert office.engine.tasks(process_id="budget-reentry") == []
    assert len(office.rows(EntryNote)) == len(steps)


def test_a_withdrawn_document_is_not_requested_before_its_day(office):
    year = run(office, funded_year, office.unit, 2571)
    run(office, withdraw_statement, year.id, year.act_id, REASON)

    for day, count in (("2027-05-31", 0), ("2027-06-01", 1)):
        office.asked(day)
        assert len(office.engine.tasks(process_id="budget-reentry")) == count


@pytest.mark.both_databases
def test_only_its_author_withdraws_an_assignment_and_only_before_work_begins(office):
    signal = run(office, stored_signal, 1, 1)
    page = f"/budget/1/warnings/{signal}"
    due = dt.date(2027, 3, 1)
    planner = office.browser("planner")
    governor = office.browser("governor")
    run(office, assign_signal_items, 1, signal, "", due, by="governor")
    assert planner.post("/withdraw/warning-decision/1", {"reason": REASON}).status_code == 403

    withdraw(governor, page, "warning-decision/1")
    run(office, assign_signal_items, 1, signal, OWNERS, due, by="governor")

    (task,) = office.engine.tasks(process_id="warning-action")
    run(office, lambda uow: uow.tasks.claim(task.id), by="agency")
    assert is_refused(governor, "warning-decision/2", page)


@pytest.mark.both_databases
def test_an_office_withdraws_its_submission_while_the_collection_is_open(office):
    with office.engine.unit_of_work(SYSTEM) as uow:
        details = {"name_th": "แขวงทางหลวง", "name_en": "", "sector": "regional", "owes_data": True}
        add_unit(uow.session, "TH-55-A2", kind=UnitKind.AGENCY, parent="TH-55", **details)
    office.employ("other", "agency@TH-55-A2")
    office.open_action_plan()
    office.play_to("propose")
    agency = office.browser("agency")
    page = f"/action-plans/{office.document_id}/proposals"
    entry = f"submission/{office.document_id}"

    def submit(person):
        tasks = office.engine.tasks(business_key=office.key)
        (task,) = (task for task in tasks if office.positions[person] in task.candidate_groups)
        run(office, lambda uow: uow.tasks.claim(task.id), by=person)
        office.engine.complete(task.id, {}, office.actor(person))
        return task

    office.employ("colleague", office.positions["agency"])
    first = submit("colleague")
    assert entry in agency.get(f"/tasks/{first.id}/withdraw").text
    withdraw(agency, page, entry)
    assert is_refused(agency, entry, page)
    assert submit("agency").due_at == first.due_at
    withdraw(agency, page, entry)
    assert REASON not in office.browser("other").get(page).text
    submit("other")
    assert "data-to-undo" in agency.get(page).text  # The office can edit again.
    submit("agency")

    assert [task.element_id for task in office.engine.tasks(business_key=office.key)] == ["rank"]
    assert is_refused(agency, entry, page)
    assert office.engine.verify_audit().verified


def test_ticked_proposals_are_previewed_and_listed_as_withdrawn(office):
    office.open_action_plan()
    uid = office.add_project("ขุดลอกคลอง")
    planner = office.browser("planner")
    page = f"/action-plans/{office.document_id}/proposals"

    preview = planner.post(page, {"uid": uid, "change": "take_back"}, follow_redirects=True).text
    (form,) = html.fromstring(preview).xpath("//main//form")
    planner.post(form.action, dict(form.form_values()) | {"reason": REASON})

    listed = html.fromstring(planner.get(page).text)
    assert "ขุดลอกคลอง" in preview
    assert "ขุดลอกคลอง" in listed.xpath("string(//*[@data-withdrawal])")
    assert listed.xpath("//*[@data-proposal]") == []


def test_a_project_does_not_link_to_an_undone_year(office):
    year = run(office, funded_year, office.unit, 2568, act=False)
    planner = office.browser("planner")
    link = f"/budget/{year.id}/projects/"
    assert link in planner.get("/budget/1/projects/1").text

    with office.engine.unit_of_work() as uow:
        for project_id in year.projects.values():
            uow.session.get_one(YearProject, project_id).state = "dropped"

    assert link not in planner.get("/budget/1/projects/1").text


def test_an_office_cannot_withdraw_a_report_on_which_the_year_end_rests(office):
    with office.engine.unit_of_work(office.actor("agency")) as uow:
        (report_id,) = record_reports(uow, 1, [NewReport(1, TODAY, spending={1: Spending(MILLION, 0)})])
    office.asked("2027-10-05")
    run(office, lambda uow: settle_year(uow, 1, unknown_is_zero=True))
    with pytest.raises(ReportInUse), office.engine.unit_of_work(office.actor("agency")) as uow:
        withdraw_report(uow, report_id, REASON)
