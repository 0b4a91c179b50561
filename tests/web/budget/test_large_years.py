"""A large year takes no more statements than a small one, and what a colleague changes meanwhile is noticed."""

import datetime as dt
from contextlib import closing, suppress

import pytest

from saanphaen.web.budget.monitoring.progress_sheet.views import SheetImporter
from saanphaen.web.budget.statements.importer import BudgetImporter
from saanphaen.workflows.budget.contracts.commands import record_contract
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.balances.revision import ledger_revision
from saanphaen.workflows.budget.ledger.contracts.values import ShareKey, Terms
from saanphaen.workflows.budget.ledger.errors import BudgetChanged
from saanphaen.workflows.budget.ledger.funds import reserve_funds
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.shares import confirm_shares
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.years import set_screening
from saanphaen.workflows.budget.monitoring.releases.commands import prepare_release, publish_year_progress
from saanphaen.workflows.budget.monitoring.reports.recording import Spending
from saanphaen.workflows.budget.monitoring.year_end.commands import reverse_year_end, settle_year
from saanphaen.workflows.budget.monitoring.year_end.settlement import Settlement, SettlementDecision
from saanphaen.workflows.core.calendar import day_of
from tests.support.budget import budget_pages
from tests.support.budget.action_plans import ActionOffice
from tests.support.budget.budget_files import ACT, BILL
from tests.support.budget.large_years import database_work, large_year, project_name
from tests.support.budget.ledger import MILLION, funded_year
from tests.support.budget.progress import report
from tests.support.budget.progress_files import FIRST, imported, sheet, submit, upload, weir

FEW, MANY = 4, 40


@pytest.fixture
def office(database_url, tmp_path):
    with closing(ActionOffice(database_url, tmp_path, opened=False)) as made:
        made.client = made.browser("planner")
        yield made


def after_preparing(monkeypatch, importer, change):
    """Commit a colleague's change after an import has been prepared for the first time."""
    prepare, changes = importer.prepare, [change]

    def prepare_and_change(self, *arguments):
        prepare(self, *arguments)
        while changes:
            changes.pop()()

    monkeypatch.setattr(importer, "prepare", prepare_and_change)


def test_the_year_end_reads_the_lines_once_and_writes_in_batches(office):
    def work_for(count, fiscal_year):
        year = large_year(office, count, fiscal_year)
        with database_work(office.engine) as settling, office.engine.unit_of_work() as uow:
            rows = Settlement(uow.session, uow.session.get(BudgetYear, year.id), day_of(uow.now)).rows
            returns = {row.key: SettlementDecision(row.suggestion.carry, 100, "คืนเงิน") for row in rows}
            assert settle_year(uow, year.id, returns)
        with database_work(office.engine) as withdrawing, office.engine.unit_of_work() as uow:
            reverse_year_end(uow, year.id, "บันทึกผิด")
        assert settling.line_reads == withdrawing.line_reads == 1
        return settling.statements + withdrawing.statements

    assert work_for(FEW, 2567) >= work_for(MANY, 2568)


def test_sheets_are_imported_and_withdrawn_in_batches(office):
    def statements_for(keys):
        def rows(quarter):
            projects = (
                [f"N-{key}", project_name(key), "สมาคม", 900_000, 500_000, quarter * 100_000, 25] for key in keys
            )
            return sheet(quarter, *projects)

        with database_work(office.engine) as work:
            urls = [imported(office, rows(quarter)) for quarter in (1, 2)]
            assert [submit(office, f"{url}/undo") for url in reversed(urls)] == [303, 303]
        return work.statements

    statements_for(range(FEW))  # The first import also creates the year.
    assert statements_for(range(100, 100 + FEW)) + 10 >= statements_for(range(200, 200 + MANY))


@pytest.mark.parametrize("page", ["projects/{}", "projects/{}/contracts/new", "progress/report?project={}"])
def test_the_pages_of_one_project_read_only_that_project(office, page):
    def rows_for(count, fiscal_year):
        year = large_year(office, count, fiscal_year)
        url = f"/budget/{year.id}/{page.format(year.projects[f'{fiscal_year}-2'])}"
        office.client.get(url)
        with database_work(office.engine) as work:
            assert project_name(2) in office.client.get(url).text
        return work.rows

    assert rows_for(FEW, 2566) + 5 >= rows_for(MANY, 2568)


@pytest.mark.both_databases
def test_a_transaction_sees_its_own_changes_and_rollbacks(office):
    with office.engine.unit_of_work() as uow:
        year = funded_year(uow, office.unit)
        paving, weir_id = year.activities["paving"], year.activities["weir"]

        def position():
            return load_year_position(uow.session, year.id)

        assert position() is position()
        with suppress(ZeroDivisionError), uow.session.begin_nested():
            reserve_funds(uow, year.id, "first", {paving: 5})
            assert position().total.reserved == 5
            raise ZeroDivisionError
        reserve_funds(uow, year.id, "second", {paving: 7})
        assert position().total.reserved == 7
        set_screening(uow, year.id, {"weir": None}, on=day_of(uow.now))
        assert position().activities[weir_id].supported is None

        line = position().lines["act"][-1].line
        record_statement(uow, year.id, NewStatement("allotment", day_of(uow.now), [NewLine("ฝาย", 9, key=line.key)]))
        assert position().activities[weir_id].allotted == 9
        confirm_shares(uow, year.id, {line.id: {paving: line.amount}})
        assert (position().activities[paving].act, position().activities[paving].allotted) == (10 * MILLION, 9)


def test_the_revision_watches_every_table_that_a_position_comes_from(office):
    year = large_year(office, FEW, 2569)
    with office.engine.unit_of_work() as uow:
        record_contract(
            uow, year.projects["2569-1"], Terms(100, dt.date(2025, 10, 1), shares={ShareKey(2569, "a1"): 100})
        )
        report(uow, year, "2569-2", percent=30, spending={year.activities["a2"]: Spending(MILLION, MILLION)})

    with database_work(office.engine) as deriving, office.engine.reading() as read:
        load_year_position(read.session, year.id)
    with database_work(office.engine) as watching, office.engine.reading() as read:
        ledger_revision(read.session, year.id)

    assert {"budget_contract_share", "budget_reported_spending"} <= deriving.tables
    assert deriving.tables - watching.tables == {"budget_line"}  # Lines are written only with their statement.


@pytest.mark.both_databases
def test_a_sheet_is_checked_again_after_a_colleagues_figures(office, monkeypatch):
    imported(office, FIRST)
    url = upload(office, sheet(2, weir(500_000)))
    figures = [NewLine("ฝาย", 2 * MILLION, paid=MILLION, committed=0, shares={1: 2 * MILLION})]

    def record_higher_payments():
        with office.engine.unit_of_work() as uow:
            record_statement(uow, 1, NewStatement("spending", dt.date(2026, 2, 1), figures, is_partial=True))

    after_preparing(monkeypatch, SheetImporter, record_higher_payments)
    submit(office, url)

    assert 'data-doubt="went_back"' in office.client.get(url).text
    assert budget_pages.total(office).paid == MILLION + 100_000_00


@pytest.mark.both_databases
def test_a_budget_file_is_paired_with_a_colleagues_statement(office, monkeypatch):
    planner = budget_pages.planner_with_year(office, act=False)
    url = budget_pages.upload(planner, "act", ACT).location
    umbrella, category, text, baht = BILL[2]
    line = NewLine(text, baht * 100, umbrella, category, key="paired", shares={1: baht * 100})

    def record_bill():
        with office.engine.unit_of_work() as uow:
            record_statement(uow, 1, NewStatement("bill", dt.date(2026, 6, 1), [line]))

    after_preparing(monkeypatch, BudgetImporter, record_bill)
    assert budget_pages.submit(planner, url, url.rpartition("/")[2]).status_code == 303

    with office.engine.reading() as read:
        assert load_year_position(read.session, 1).activities[1].act == baht * 100


@pytest.mark.both_databases
def test_a_prepared_release_is_used_only_while_the_year_is_unchanged(office):
    def prepared():
        with office.engine.reading() as read:
            return prepare_release(read.session, read.session.get(BudgetYear, year.id), day_of(read.now))

    year = large_year(office, FEW, 2569)
    outdated = prepared()
    with office.engine.unit_of_work() as uow:
        report(uow, year, "2569-1", percent=30)
    with pytest.raises(BudgetChanged), office.engine.unit_of_work() as uow:
        publish_year_progress(uow, year.id, outdated.sha256, outdated)

    current = prepared()
    with office.engine.unit_of_work() as uow:
        assert publish_year_progress(uow, year.id, current.sha256, current)
    with office.engine.unit_of_work() as uow:
        assert not publish_year_progress(uow, year.id, current.sha256, current)
