"""A release's `spending` database: contracts beside imported sheets and progress reports.

Each project has one activity, and is named after its history. The release runs `write` once. The tests run `amounts`
after an upgrade. Amounts are in baht here, and in satang in the manifest.
"""

import datetime as dt

from sqlalchemy import select

from saanphaen.workflows.budget.contracts import commands as contracts
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.contracts.values import ShareKey, Terms
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow, activities_of
from saanphaen.workflows.budget.monitoring.reports.recording import Spending
from saanphaen.workflows.budget.monitoring.schedule import Schedule, set_schedule
from saanphaen.workflows.budget.monitoring.year_end.commands import settle_year
from saanphaen.workflows.budget.monitoring.year_end.settlement import SettlementDecision
from tests.support.budget.ledger import funded_year
from tests.support.budget.progress import report
from tests.support.plans.paper_records import AGENCY
from tests.upgrades.cases import new_office
from tests.upgrades.office import AGENCY_UNIT, UNIT

_BUDGETS = {
    2569: {"late-contract": 4_000_000, "first-year": 30_000_000, "exception": 5_000_000, "sheet-only": 2_000_000},
    2570: {
        "not-included": 3_836_600,
        "included": 8_000_000,
        "let-again": 15_000_000,
        "second-year": 36_000_000,
        "revived": 15_000_000,
        "other-commitments": 6_000_000,
        "withdrawn": 5_000_000,
        "report-only": 3_000_000,
        "recalled": 3_315_300,
    },
}
_AMOUNTS = ("budget", "allotted", "paid", "committed", "carried", "returned", "lapsed", "lapsed_contract")
_YEAR_END = dt.date(2026, 9, 30)


def write(url):
    """Fill an empty database, and return its part of the manifest."""
    with new_office(url) as office:
        office.employ("agency", AGENCY)
        with office.work() as uow:
            ended = _Year(uow, 2569)
            running = _Year(uow, 2570)
            _end_year(ended)
            _compete_with_sheets(running)
            _link_years(ended, running)
            _report_beside_contracts(running)
            _recall_allotment(running)
        office.engine.run_due()
        assert office.engine.incidents() == []
        return {"moment": office.clock.now().isoformat(), "amounts": amounts(office)}


def amounts(office):
    """Return each activity's amounts by its uid."""
    described = {}
    with office.engine.reading() as read:
        for year_id in read.session.scalars(select(BudgetYear.id)).all():
            position = load_year_position(read.session, year_id)
            for uid, activity in activities_of(read.session, year_id).items():
                described[uid] = {name: getattr(position.activities[activity.id], name) for name in _AMOUNTS}
    return described


def _day(month, day):
    return dt.date(2026, month, day)


class _Year:
    """A funded year, with the entries that its office and its planners make."""

    def __init__(self, uow, fiscal_year):
        self.uow = uow
        self.fiscal_year = fiscal_year
        self.budgets = {uid: baht * 100 for uid, baht in _BUDGETS[fiscal_year].items()}
        rows = [
            ProjectRow(uid, f"โครงการ {uid}", [ActivityRow(uid, f"งาน {uid}", satang)], owner=AGENCY_UNIT)
            for uid, satang in self.budgets.items()
        ]
        self.year = funded_year(uow, UNIT, fiscal_year, rows=rows)

    def sheet(self, uid, on, *, paid, committed):
        budget = self.budgets[uid]
        shares = {self.year.activities[uid]: budget}
        line = NewLine(uid, budget, key=uid, paid=paid * 100, committed=committed * 100, shares=shares, as_of=on)
        record_statement(self.uow, self.year.id, NewStatement("spending", on, [line], is_partial=True))

    def contract(self, uid, number, on, *yearly_baht):
        shares = {ShareKey(year, uid): baht * 100 for year, baht in enumerate(yearly_baht, self.fiscal_year)}
        terms = Terms(sum(shares.values()), on, number=number, contractor="บริษัท สมมติก่อสร้าง จำกัด", shares=shares)
        return contracts.record_contract(self.uow, self.year.projects[uid], terms)

    def cancel(self, uid, contract, on, *, owed):
        project = self.year.projects[uid]
        return contracts.cancel_contract(self.uow, project, contract, owed * 100, "ผู้รับจ้างทิ้งงาน", on=on)

    def withdraw(self, uid, version):
        contracts.withdraw_contract_version(self.uow, self.year.projects[uid], version, "บันทึกผิด")

    def report(self, uid, on, *, paid, total=None):
        spending = {self.year.activities[uid]: Spending(total and total * 100, paid * 100)}
        report(self.uow, self.year, uid, on, milestone="started", spending=spending)

    def allot(self, number, on, recalled):
        """Record a letter that recalls some baht from each activity in `recalled`, or else allots all budgets."""
        amounts = {uid: -baht * 100 for uid, baht in recalled.items()} or self.budgets
        meaning = "activity" if recalled else "new"
        lines = [
            NewLine(uid, satang, key=uid, shares={self.year.activities[uid]: satang}, meaning=meaning)
            for uid, satang in amounts.items()
        ]
        record_statement(self.uow, self.year.id, NewStatement("allotment", on, lines, number, is_partial=True))


def _end_year(year):
    """Record the year end with one exception, and then a contract that the last sheet does not show."""
    year.contract("first-year", "20/2569", _day(1, 8), 30_000_000, 35_500_000)
    year.sheet("first-year", _YEAR_END, paid=22_000_000, committed=8_000_000)
    year.sheet("late-contract", _YEAR_END, paid=0, committed=0)
    year.sheet("exception", _YEAR_END, paid=1_000_000, committed=2_000_000)
    year.sheet("sheet-only", _YEAR_END, paid=1_200_000, committed=500_000)
    exception = SettlementDecision(3_000_000_00, reason="ได้รับอนุมัติให้กันเงิน")
    settle_year(year.uow, year.year.id, {year.year.activities["exception"]: exception})
    year.contract("late-contract", "88/2569", _day(9, 25), 3_900_000)


def _compete_with_sheets(year):
    year.sheet("not-included", _day(10, 31), paid=900_000, committed=0)
    year.contract("not-included", "12/2570", _day(10, 15), 2_000_000)

    year.sheet("included", _day(10, 31), paid=0, committed=7_000_000)
    year.contract("included", "13/2570", _day(10, 10), 2_000_000)

    first = year.contract("let-again", "14/2570", _day(10, 5), 12_400_000)
    year.sheet("let-again", _day(10, 31), paid=0, committed=12_400_000)
    year.cancel("let-again", first, _day(10, 28), owed=0)
    year.contract("let-again", "15/2570", _day(11, 3), 12_000_000)


def _link_years(ended, running):
    """Record the second year's share under the contract's number once more, and then link the two years."""
    running.sheet("second-year", _day(10, 31), paid=9_000_000, committed=26_500_000)
    running.contract("second-year", "20/2569", _day(1, 8), 35_500_000)
    schedule = Schedule(continues_id=ended.year.projects["first-year"])
    set_schedule(running.uow, running.year.id, running.year.projects["second-year"], schedule)
    running.report("second-year", _day(11, 5), paid=10_000_000)


def _report_beside_contracts(year):
    first = year.contract("revived", "1/2570", _day(10, 10), 14_500_000)
    year.report("revived", _day(10, 20), paid=2_000_000)
    cancellation = year.cancel("revived", first, _day(11, 2), owed=2_000_000)
    year.contract("revived", "1/2570", _day(10, 10), 14_500_000)
    year.withdraw("revived", cancellation)

    year.contract("other-commitments", "2/2570", _day(10, 6), 4_000_000)
    year.report("other-commitments", _day(11, 10), paid=1_500_000, total=4_750_000)

    mistake = year.contract("withdrawn", "3/2570", _day(10, 7), 3_000_000)
    year.report("withdrawn", _day(11, 10), paid=100_000, total=3_400_000)
    year.withdraw("withdrawn", mistake)

    year.report("report-only", _day(11, 10), paid=600_000, total=2_500_000)


def _recall_allotment(year):
    year.allot("นร 0716/101", _day(10, 15), {})
    year.allot("นร 0716/245", _day(11, 12), {"recalled": 315_300})
    year.contract("recalled", "40/2570", _day(11, 20), 3_300_000)
