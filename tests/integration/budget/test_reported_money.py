"""Offices report money with their progress, and the ledger reconciles it with imported sheets."""

import datetime as dt
import re
from contextlib import closing

import pytest
from lxml import html

from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.breakdown import budget_breakdown
from saanphaen.workflows.budget.ledger.errors import BudgetNotFound
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.recording import Spending, withdraw_reports
from saanphaen.workflows.budget.monitoring.reports.status import reported_statuses
from saanphaen.workflows.budget.monitoring.signals import commands
from saanphaen.workflows.budget.monitoring.signals.models import SignalDecision
from saanphaen.workflows.budget.monitoring.year_end.commands import settle_year
from saanphaen.workflows.core.calendar import day_of
from tests.support.budget.ledger import MILLION, PROJECTS
from tests.support.budget.progress import report
from tests.support.budget.signals import SignalOffice
from tests.support.files.pdf_text import bare, bare_text_of

RECORD = "/budget/1/progress/reports"


@pytest.fixture
def office(database_url, tmp_path):
    with closing(SignalOffice(database_url, tmp_path)) as opened:
        yield opened


def answer(**values):
    """Return the road's inputs. Its activities are 1 with 6 million baht and 2 with 2 million."""
    inputs = {"answer": "changed", "milestone": "started", "expected_end": "ส.ค. 70"}
    inputs |= {name.replace("_1", "-1").replace("_2", "-2"): value for name, value in values.items()}
    return {f"v:progress:1:{name}": value for name, value in inputs.items()}


def find(response, path):
    return html.fromstring(response.text).xpath(path)


def summary(browser):
    return find(browser.get("/budget/1/summary"), "string(//*[@data-section='money'])")


def ledger(office):
    with office.work() as uow:
        return load_year_position(uow.session, office.year.id)


def millions(office):
    """Return the year's paid, committed, uncommitted and unreported money."""
    money = budget_breakdown(ledger(office))
    return tuple(
        (satang or 0) / MILLION for satang in (money.paid, money.committed, money.uncommitted, money.unreported)
    )


def report_paving(office, total, paid, **values):
    with office.work("agency") as uow:
        return report(uow, office.year, "road", spending={1: Spending(total * MILLION, paid * MILLION)}, **values)


def test_the_form_checks_amounts_and_a_withdrawal_takes_them_back(office):
    agency = office.browser("agency")
    for field, values in (
        *(("paid-1", {"paid_1": typed}) for typed in ("6,000,000.01", "-5", "1.234", "มาก", "1e5", "9" * 200)),
        *(("percent", {"percent": typed}) for typed in ("101", "ครึ่ง", "100")),
        ("total-1", {"milestone": "contracted", "total_1": ""}),
    ):
        page = agency.post(RECORD, answer(paid_2="500,000" if field != "total-1" else "", **values))
        assert find(page, "//*[@aria-invalid]/@id") == [f"report-1-{field}"], values
        assert find(page, f"//*[@id='report-1-{field}']/@value") == list(values.values())[-1:]
        assert not find(page, "//*[@name='sure']")
    assert "ไม่มีวันที่นี้ในปฏิทิน" in agency.post(RECORD, answer(expected_end="31/9/70")).text
    agency.post(RECORD, answer(percent="๔๐", total_1="5 ล้าน", paid_1="๒,๐๐๐,๐๐๐.-", paid_2="500000", total_2="5 แสน"))
    assert millions(office) == (2.5, 3, 2.5, 4)
    for values in ({"paid_1": "5500000"}, {"total_2": "1.8"}, {"paid_1": "1000000"}):
        (mark,) = find(agency.post(RECORD, answer(**values)), "//*[@name='sure']/@value")
    assert agency.post(RECORD, answer(paid_1="100000") | {"sure": mark}).status_code == 422
    agency.post(RECORD, answer(paid_1="1000000") | {"sure": mark})
    agency.post(RECORD, answer(answer="same"))
    assert millions(office) == (1.5, 4, 2.5, 4)
    for report_id, expected in ((2, (1.5, 4, 2.5, 4)), (3, (2.5, 3, 2.5, 4)), (1, (0, 0, 0, 12))):
        with office.work() as uow:
            withdraw_reports(uow, 1, [report_id])
        assert millions(office) == expected
    agency.post(RECORD, answer(paid_1="", paid_2="500000"))
    assert millions(office) == (0.5, 0, 0, 11.5), "Payments alone say nothing about commitments."
    with pytest.raises(BudgetNotFound), office.work("agency") as uow:
        report(uow, office.year, "road", spending={office.year.activities["weir"]: Spending(1, 1)})


def test_the_newer_figure_counts_and_a_contradiction_is_shown(office):
    office.spend(paving=(4, 1))
    report_paving(office, 5, 2)
    assert (millions(office), ledger(office).disputed_projects) == ((2, 3, 7, 0), {1})
    office.go_to("2027-04-06")
    report_paving(office, 5, 3)
    assert (millions(office), ledger(office).disputed_projects) == ((3, 2, 7, 0), set())
    office.go_to("2027-04-07")
    office.spend(paving=(4, 1))
    assert millions(office) == (1, 4, 7, 0)
    page = office.browser("agency").get("/budget/1/projects/1")
    assert all(baht in find(page, "string(//*[@data-disagreement])") for baht in ("3,000,000", "1,000,000"))
    payments = re.findall(r"เบิกจ่ายแล้ว (\d+),000,000", find(page, "string(//*[@id='history'])"))
    assert payments[:2] == ["1", "3"]
    planner = office.browser("planner")
    assert "ตัวเลขไม่ตรงกัน1 โครงการ" in summary(planner)
    assert find(planner.get("/budget/1/public"), "string(//*[@data-disputed]/strong)") == "ตัวเลขไม่ตรงกัน: 1 โครงการ"
    for shares in ({1: 6 * MILLION, 2: 2 * MILLION}, {}):
        line = NewLine("ถนน", 8 * MILLION, committed=2 * MILLION, paid=4 * MILLION, shares=shares, code=str(shares))
        with office.work() as uow:
            record_statement(uow, 1, NewStatement(StatementKind.SPENDING, day_of(uow.now), [line]))
        assert millions(office) == (4, 2, 2, 4)


def test_reports_alone_settle_and_close_a_year(office):
    office.engine.run_due()
    report_paving(office, 5, 2, milestone="contracted", outputs="ปูผิวทาง 0.8 กม.")
    office.go_to("2027-09-20")
    with office.work() as uow:
        report(uow, office.year, "road", percent=70, source="sheet")
        status = reported_statuses(uow.session, [1], day_of(uow.now))[1]
    assert (status.milestone, status.current_outputs, status.outputs_on) == ("started", "", dt.date(2027, 4, 5))
    report_paving(office, 5, 2, milestone="finished")
    office.go_to("2027-10-04")
    with office.work() as uow:
        settle_year(uow, 1, unknown_is_zero=True)
    assert (ledger(office).total.carried, ledger(office).total.lapsed) == (3 * MILLION, 7 * MILLION)
    office.engine.run_due()
    # The planners still owe the last quarter's report on the weir, whose budget has lapsed.
    task, _for_weir = sorted(office.engine.tasks(process_id="progress-report"), key=lambda task: task.candidate_groups)
    agency = office.browser("agency")
    for paid, status_code in (("5500000", 422), ("5000000", 303)):
        values = answer(milestone="finished", expected_end="20/9/2570", paid_1=paid)
        assert agency.post(f"/tasks/{task.id}/complete", values).status_code == status_code
    assert ledger(office).balanced


@pytest.mark.both_databases
def test_chased_money_outlasts_a_reply_and_ends_with_its_fact(office):
    office.spend(weir=(4, 0))
    task = office.chase("road")
    url = f"{office.url}/{office.signal('not_contracted').id}"
    governor, agency = office.browser("governor"), office.browser("agency")
    heading = find(governor.get(url), "string(//h1)")
    assert find(agency.get(task), "//legend/a[@href='/budget/1/projects/1']/text()") == [PROJECTS["road"][0]]
    assert agency.post(f"{task}/complete", answer(answer="") | {"v:comment": "รับทราบ"}).status_code == 422
    agency.post(f"{task}/complete", answer(milestone="procuring", total_1="0") | {"v:comment": "รออุทธรณ์"})
    office.engine.run_due()
    page = governor.get(url)
    assert "8,000,000" in heading == find(page, "string(//h1)")
    assert find(page, "string(//*[@data-standing])") == "มอบหมายแล้ว ตอบแล้ว แต่ยังไม่ก่อหนี้ผูกพัน"
    assert "รออุทธรณ์" in find(page, "string(//*[@data-reply])")
    assert office.rows(SignalDecision)[0].replied_by == office.actor("agency").id

    doubtful = answer(milestone="contracted", total_1="6000000", total_2="20000")
    task = office.chase("road")
    (mark,) = find(agency.post(f"{task}/complete", doubtful), "//*[@name='sure']/@value")
    agency.post(f"{task}/complete", doubtful | {"sure": mark})
    assert office.signal("not_contracted").amount == 2 * MILLION - 20_000_00
    _reply, contract = sorted(
        row.id for row in office.rows(ProgressReport)
    )  # PostgreSQL skips the id of a refused attempt.
    with office.work() as uow:
        withdraw_reports(uow, 1, [contract])
    office.chase("road")
    office.go_to("2027-04-06")
    office.spend(paving=(6, 0), lights=(2, 0), weir=(4, 0))
    assert (office.signal("not_contracted").count, office.action_tasks()) == (0, {})


def test_an_older_report_form_keeps_a_colleagues_values(office):
    report_paving(office, 4, 1, milestone="started", expected_end=dt.date(2027, 8, 31))
    agency = office.browser("agency")
    (form,) = find(agency.get("/budget/1/progress/report?project=1"), "//*[@id='report-form']")
    assert form.fields["v:progress:1:seen"]
    report_paving(office, 5, 2, obstacles="น้ำหลาก")
    values = dict(form.form_values()) | {"v:progress:1:paid-1": "3000000"}
    page = agency.post(RECORD, values)
    assert "2,000,000" in find(page, "string(//*[@id='report-1-paid-1-error'])")
    agency.post(RECORD, values | {"sure": find(page, "string(//*[@name='sure']/@value)")})
    assert millions(office)[:2] == (3, 2)
    assert "น้ำหลาก" in agency.get("/budget/1/progress").text


def test_a_late_report_reopens_a_lapsed_project(office):
    office.go_to("2027-10-04")
    planner, agency = office.browser("planner"), office.browser("agency")
    office.spend(paving=(0, 0))
    assert "เป้าหมาย" in summary(planner)
    with office.work() as uow:
        settle_year(uow, 1, unknown_is_zero=True)
    values = answer(expected_end="ธ.ค. 70", total_1="5000000", paid_1="4000000", total_2="2000000")
    page = agency.post(f"{RECORD}?project=1", values)
    assert "พ้นกำหนดใช้จ่าย" in find(page, "string(//*[@id='report-1-paid-1-error'])")
    agency.post(RECORD, values | {"sure": find(page, "string(//*[@name='sure']/@value)")})
    assert (ledger(office).total.paid, ledger(office).total.lapsed) == (4 * MILLION, 5 * MILLION)
    text = summary(planner)
    assert "ค้างเบิก 3.00" in text
    assert "ตามตัวเลขใหม่" not in text
    assert "เป้าหมาย" not in text


@pytest.mark.both_databases
def test_a_withdrawal_takes_back_amounts_that_a_later_report_only_repeated(office):
    report_paving(office, 5, 1)
    (wrong,) = report_paving(office, 5, 4)
    (later,) = report_paving(office, 5, 4, obstacles="ฝน")
    answers = {"reason": "บันทึกผิด", f"repeat_{later}_1paid": "no", f"repeat_{later}_1total": "no"}
    response = office.browser("planner").post(f"/withdraw/report/{wrong}", answers)
    assert (response.location, millions(office)[:2]) == ("/budget/1/projects/1", (1, 4))


def test_the_briefing_is_internal_and_masked(office):
    report_paving(office, 5, 1, obstacles="รอถมถนน นางสมศรี มีสุข โทร 081-234-5678")
    text = bare_text_of(office.browser("governor").get("/monitoring/TH-55/2570/sheet").data)
    assert [bare(words) in text for words in ("ใช้ภายใน", "รอถมถนน", "สมศรี", "5678")] == [True, True, False, False]


def test_a_warnings_task_counts_only_what_is_still_flagged(office):
    office.slip("road", "water")
    signal = office.signal()
    with office.work("governor") as uow:
        commands.assign_signal_items(uow, 1, signal.id, "", dt.date(2027, 4, 20))
    with office.work() as uow:
        report(uow, office.year, "road", milestone="finished")
    assert (signal.count, office.signal().count) == (2, 1)
    (task,) = office.action_tasks().values()
    assert ": 1 โครงการ" in office.browser("planner").get(f"/tasks/{task.id}").text
