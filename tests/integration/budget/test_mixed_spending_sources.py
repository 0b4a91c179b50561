"""An office's reports meet sheets that are shared, unassigned or incomplete."""

import datetime as dt
from contextlib import closing

import pytest

from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.breakdown import BudgetBreakdown, budget_breakdown, project_breakdown
from saanphaen.workflows.budget.ledger.errors import BudgetChanged
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.monitoring.overview import MonitoringOverview, UnitMoney, money_from_ledger
from saanphaen.workflows.budget.monitoring.progress_sheet.prefilled import prefilled_sheet
from saanphaen.workflows.budget.monitoring.reports.money_input import read_money
from saanphaen.workflows.budget.monitoring.reports.queries import funded_project_progress
from saanphaen.workflows.budget.monitoring.reports.recording import NewReport, Spending, require_same_money
from tests.support.budget.ledger import MILLION
from tests.support.budget.progress import ReportOffice

PAVING, LIGHTS, WEIR = 1, 2, 3
EARLIER, TODAY = dt.date(2027, 1, 10), dt.date(2027, 2, 10)
SHARED = {PAVING: 6 * MILLION, WEIR: 2 * MILLION}  # A line of two projects.


@pytest.fixture
def office(sqlite_url, tmp_path):
    with closing(ReportOffice(sqlite_url, tmp_path)) as opened:
        yield opened


def import_line(office, day, amount, **values):
    with office.engine.unit_of_work() as uow:
        record_statement(uow, 1, NewStatement("spending", day, [NewLine("รายการ", amount, **values)]))


def ledger(office):
    with office.engine.reading() as read:
        return load_year_position(read.session, 1)


def test_the_prefilled_sheet_has_reported_money_once(office):
    import_line(office, EARLIER, 4 * MILLION, paid=MILLION, committed=0)
    office.report("water", spending={WEIR: Spending(MILLION, MILLION)})

    with office.engine.reading() as read:
        sheet = prefilled_sheet(read.session, read.session.get(BudgetYear, 1), TODAY)

    assert sum(row[6] or 0 for row in sheet.rows) == 1_000_000


def test_a_sheets_untouched_amounts_do_not_become_a_report(office):
    import_line(office, EARLIER, 4 * MILLION, paid=MILLION, shares={WEIR: 4 * MILLION})
    with office.engine.reading() as read:
        activities = funded_project_progress(read.session, 1, TODAY)[1].activities

    assert read_money(activities, {"total-3": "", "paid-3": "1000000"}).spending == {}
    assert read_money(activities, {"total-3": "0", "paid-3": "1000000"}).spending == {WEIR: (0, MILLION)}


def test_a_newer_shared_line_overtakes_contracts_that_it_shows_as_paid(office):
    office.report("road", on=EARLIER, spending={PAVING: Spending(6 * MILLION, 0)})
    import_line(office, TODAY, 8 * MILLION, paid=8 * MILLION, committed=0, shares=SHARED)

    year = ledger(office)

    assert (year.activity_or_pool(PAVING).committed, year.unassigned.committed, year.total.paid) == (
        None,
        0,
        8 * MILLION,
    )
    assert year.spending_days == [TODAY]


def test_a_newer_contract_leaves_the_other_payments_of_a_shared_line(office):
    import_line(office, EARLIER, 8 * MILLION, paid=MILLION, committed=0, shares=SHARED)
    office.report("road", spending={PAVING: Spending(5 * MILLION, 0)})

    assert budget_breakdown(ledger(office)).used == 6 * MILLION


def test_one_report_says_nothing_about_other_contracts(office):
    import_line(office, EARLIER, 4 * MILLION, paid=0, shares={WEIR: 4 * MILLION})
    office.report("road", spending={LIGHTS: Spending(MILLION, 0)})

    year = ledger(office)

    assert project_breakdown(year, 2) == BudgetBreakdown(4 * MILLION, paid=0)
    assert budget_breakdown(year) == BudgetBreakdown(12 * MILLION, 0, MILLION, MILLION)


def test_one_small_report_does_not_lead_the_summary(office):
    office.report("road", spending={LIGHTS: Spending(MILLION, 0)})
    control = UnitMoney(12 * MILLION, 9 * MILLION, 0, 3 * MILLION, as_of=EARLIER)

    assert MonitoringOverview(office.unit, 2570, control, None, own=money_from_ledger(ledger(office))).money is control


def test_amounts_that_were_checked_against_other_money_are_refused(office):
    seen = ledger(office)
    office.report("water", spending={WEIR: Spending(MILLION, 0)})

    with office.engine.unit_of_work() as uow, pytest.raises(BudgetChanged):
        require_same_money(uow, 1, [NewReport(2, TODAY, spending={WEIR: Spending(2 * MILLION, 0)})], seen)


def test_a_report_outranks_a_sheet_of_the_same_day(office):
    november = dt.date(2027, 11, 30)
    office.report("road", milestone="half", percent=55, expected_end=november)
    office.report("road", percent=35, expected_end=dt.date(2027, 9, 30), source="sheet")

    status = office.status()

    assert (status.percent, status.expected_end, status.days_late) == (55, november, 61)


def test_empty_amounts_before_a_contract_are_zero(office):
    with office.engine.reading() as read:
        activities = funded_project_progress(read.session, 1, TODAY)[1].activities
    empty = {"total-3": "", "paid-3": ""}

    assert read_money(activities, empty | {"milestone": "procuring"}).spending == {WEIR: (0, 0)}
    assert read_money(activities, empty | {"milestone": "started"}).spending == {}


def test_a_newer_shared_line_of_payments_keeps_a_reported_contract(office):
    office.report("road", on=EARLIER, spending={PAVING: Spending(5 * MILLION, 0)})
    import_line(office, TODAY, 8 * MILLION, paid=MILLION, shares=SHARED)

    year = ledger(office)

    assert (year.activity_or_pool(PAVING).committed, budget_breakdown(year).used) == (5 * MILLION, 5 * MILLION)
    assert year.total.unreported == 2 * MILLION  # The line leaves out the lights.


def test_an_office_ends_a_disagreement_by_sending_the_sheets_amounts(office):
    office.report("water", on=EARLIER, spending={WEIR: Spending(3 * MILLION, 2 * MILLION)})
    import_line(office, TODAY, 4 * MILLION, paid=MILLION, committed=2 * MILLION, shares={WEIR: 4 * MILLION})
    with office.engine.reading() as read:
        activities = funded_project_progress(read.session, 1, TODAY)[1].activities
    assert ledger(office).disputed_projects == {2}

    office.report("water", spending=read_money(activities, {"total-3": "", "paid-3": "1000000"}).spending)

    assert ledger(office).disputed_projects == set()
