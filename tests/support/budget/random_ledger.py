"""Tries any command of the ledger on one project in two fiscal years, and checks the rules of money after each.

The arguments come from a few amounts, numbers and dates, so that entries collide. Year 2569 has ended, and 2570 is
running. An action that refers to an earlier entry takes an index, which counts from the newest entry of that kind.
"""

import datetime as dt
from collections import Counter
from itertools import pairwise

from sqlalchemy import select
from sqlalchemy.orm import selectinload

from saanphaen.engine import sqlite3
from saanphaen.workflows import install
from saanphaen.workflows.budget.contracts import commands as contracts
from saanphaen.workflows.budget.ledger.balances import load_year_positions
from saanphaen.workflows.budget.ledger.breakdown import budget_breakdown
from saanphaen.workflows.budget.ledger.contracts.values import ShareKey, Terms
from saanphaen.workflows.budget.ledger.models import ContractVersion
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement, withdraw_statement
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.recording import (
    NewReport,
    Spending,
    record_reports,
    withdraw_reports,
)
from saanphaen.workflows.budget.monitoring.schedule import Schedule, set_schedule
from saanphaen.workflows.budget.monitoring.year_end import commands as year_end
from saanphaen.workflows.budget.monitoring.year_end.settlement import SettlementDecision
from saanphaen.workflows.core.errors import DomainError
from tests.support.budget.ledger import funded_year
from tests.support.budget.money_model import Activity, Contract, Figure
from tests.support.clock import ManualClock
from tests.support.random_actions import draw_actions, play_or_shrink

BUDGET = 12
HISTORY_LENGTH = 25
TODAY = dt.date(2026, 11, 24)
REASON = "ตามหนังสือแจ้ง"
_YEARS = (2569, 2570)
_DAYS = tuple(dt.date(2026, month, day) for month, day in ((3, 2), (9, 25), (9, 30), (10, 20), (11, 24)))
_AMOUNTS = (2, 4, 6)
_PAID = (0, 0, 2, 4)
_UNPAID = (None, 0, 2, 4, 6)
_INDEX = (0, 0, 1, 2)
ACTIONS = (
    ("sign", 5, _YEARS, ("1", "2"), _DAYS, _AMOUNTS, (0, 0, 4)),
    ("amend", 2, _INDEX, (None, *_DAYS), _AMOUNTS),
    ("cancel", 3, _INDEX, _DAYS, (0, 2)),
    ("withdraw_contract_entry", 3, _INDEX),
    ("import_sheet", 4, _YEARS, _DAYS, _PAID, _UNPAID),
    ("report", 4, _YEARS, _DAYS, _PAID, _UNPAID),
    ("report_untouched", 1, _YEARS),
    ("withdraw_report", 2, _INDEX),
    ("withdraw_statement", 2, _INDEX),
    ("link_years", 2, (True, True, False)),
    ("allot", 2, _YEARS, (BUDGET, BUDGET, 10, 6)),
    ("release", 1, _YEARS, (0, 2)),
    ("withdraw_release", 0.5, _YEARS),
    ("settle", 2, (None, None, 0, 4), ("", REASON), (0, 0, 2)),
    ("reverse_year_end", 0.5),
    ("run_worker", 1),
)


class RandomLedgers:
    """Plays each history from the same prepared state. One engine serves all, because it keeps its compiled SQL."""

    def __init__(self, folder):
        path = folder / "ledger.db"
        self.accepted = Counter()
        clock = ManualClock(f"{TODAY}T10:00:00+07:00")
        self.engine = install.open_engine(f"sqlite:///{path}", clock=clock, deploy=True)
        with self.engine.unit_of_work() as uow:
            for year in _YEARS:
                rows = [ProjectRow(f"p{year}", "ทางหลวง", [ActivityRow(f"a{year}", "งานทาง", BUDGET)])]
                funded_year(uow, "TH-55", year, rows=rows)
        self.engine.run_due()
        self.prepared = sqlite3.connect(":memory:")
        self.database = sqlite3.connect(path)
        self.database.backup(self.prepared)

    def close(self):
        self.database.close()
        self.prepared.close()
        self.engine.close()

    def search(self, seed):
        """Play a random history. If it fails, raise the error with the few actions that cause it."""
        play_or_shrink(self.play, draw_actions(ACTIONS, seed, HISTORY_LENGTH))

    def play(self, actions):
        self.prepared.backup(self.database)
        ledger = Ledger(self.engine, self.database)
        for action in actions:
            self.accepted[action.name] += ledger.perform(action)


def _newest(entries, index):
    return entries[-1 - index % len(entries)] if entries else None


class Ledger:
    """The product and a journal of the entries that it has accepted. A year, its project and its activity share an id."""

    def __init__(self, engine, database):
        self.engine = engine
        self.database = database  # A connection of its own, which notices the engine's commits.
        self.ids = {year: number for number, year in enumerate(_YEARS, 1)}
        self.versions = []  # The stored rows of contracts, including withdrawals.
        self.reports = {}  # The year and the figure, by id.
        self.report_rows = []  # The years and ids of reports and of their withdrawals.
        self.statements = {}  # The year, and a sheet's figure or the allotted total, by id.
        self.statement_rows = []
        self.is_linked = False
        self.positions = self._load()

    def perform(self, action):
        """Do an action and check the rules. Return whether it stored anything."""
        before = self._amounts()
        version = self._data_version()
        try:
            getattr(self, action.name)(*action.arguments)
        except DomainError:
            assert self._data_version() == version, "A refusal stores nothing"
            return False
        is_stored = self._data_version() != version
        if is_stored:
            self.positions = self._load()
        if action.name == "settle":
            assert not self.positions[2569].undecided, "A year end decides every disagreement"
        if action.name == "report_untouched":
            assert self._amounts() == before, "An untouched report changes nothing"
        for activity in self.activities():
            self.check_contracts(activity)
            self.check_rule(activity)
        return is_stored

    def run(self, command, *arguments, **options):
        with self.engine.unit_of_work() as uow:
            return command(uow, *arguments, **options)

    def sign(self, year, number, day, share, next_share):
        shares = {ShareKey(year, f"a{year}"): share, ShareKey(year + 1, f"a{year}"): next_share}
        if self.is_linked and year == 2569:
            shares = {ShareKey(2569, "a2569"): share, ShareKey(2570, "a2570"): next_share}
        terms = Terms(share + next_share, day, number=number, shares=+Counter(shares))
        self._change_contract(contracts.record_contract, self.ids[year], terms)

    def amend(self, index, day, share):
        if first := self._contract(index):
            shares = {ShareKey(row.fiscal_year, row.activity_uid): share for row in first.shares}
            terms = Terms(sum(shares.values()), first.signed_on, number=first.number, shares=shares)
            self._change_contract(contracts.amend_contract, first.project_id, first.id, terms, REASON, on=day)

    def cancel(self, index, day, owed):
        if first := self._contract(index):
            self._change_contract(contracts.cancel_contract, first.project_id, first.id, owed, REASON, on=day)

    def withdraw_contract_entry(self, index):
        if row := _newest(self.versions, index):
            self._change_contract(contracts.withdraw_contract_version, row.project_id, row.id, REASON)

    def import_sheet(self, year, day, paid, unpaid):
        line = NewLine("งานทาง", BUDGET, paid=paid, committed=unpaid, shares={self.ids[year]: BUDGET}, as_of=day)
        figure = Figure(day, False, paid, None if unpaid is None else paid + unpaid)
        self._record_statement(year, NewStatement("spending", day, [line], is_partial=True), figure)

    def allot(self, year, total):
        line = NewLine("จัดสรร", total, shares={self.ids[year]: total})
        self._record_statement(year, NewStatement("allotment", TODAY, [line]), total)

    def withdraw_statement(self, index):
        if row := _newest(self.statement_rows, index):
            self.run(withdraw_statement, self.ids[row[0]], row[1], REASON)
            self.statements.pop(row[1], None)

    def report(self, year, day, paid, unpaid):
        figure = Figure(day, True, paid, None if unpaid is None else paid + unpaid)
        report = NewReport(self.ids[year], day, source="form", spending={self.ids[year]: Spending(figure.total, paid)})
        for report_id in self.run(record_reports, self.ids[year], [report]):
            self.reports[report_id] = year, figure
            self.report_rows.append((year, report_id))

    def report_untouched(self, year):
        """Send the form with its prefilled payments, if they come from a report."""
        figure = self.positions[year].figures.get(self.ids[year])
        if figure and figure.report_id:
            self.report(year, TODAY, figure.paid, None)

    def withdraw_report(self, index):
        """Withdraw a report or a withdrawal. The amounts of later reports that only repeated it go too."""
        if not (row := _newest(self.report_rows, index)):
            return
        year, report_id = row
        self.run(withdraw_reports, self.ids[year], [report_id], REASON)
        previous = (None, None)
        is_wrong = False
        for key, (_year, figure) in sorted(self.reports.items(), key=lambda entry: entry[1][1].day):
            if _year == year:
                amounts = (figure.paid, previous[1] if figure.total is None else figure.total)
                is_wrong = is_wrong if amounts == previous else key == report_id
                previous = amounts
                if is_wrong or key == report_id:
                    del self.reports[key]
        with self.engine.reading() as read:
            withdrawals = read.session.scalars(select(ProgressReport.id).filter_by(withdraws_id=report_id))
            self.report_rows += [(year, withdrawal) for withdrawal in withdrawals]

    def link_years(self, is_linked):
        self.run(set_schedule, 2, 2, Schedule(continues_id=1 if is_linked else None), REASON)
        self.is_linked = is_linked

    def release(self, year, total):
        money = self.positions[year].activities[self.ids[year]]
        self.run(year_end.release_leftover, self.ids[year], {self.ids[year]: total}, REASON)
        assert total <= money.released or not self.positions[year].disagreements, "A disagreement leaves no leftover"

    def withdraw_release(self, year):
        self.run(year_end.withdraw_leftover, self.ids[year], self.ids[year], REASON)

    def settle(self, carry, reason, returned):
        decisions = None if carry is None else {1: SettlementDecision(carry, returned, reason)}
        self.run(year_end.settle_year, 1, decisions, unknown_is_zero=True)

    def reverse_year_end(self):
        self.run(year_end.reverse_year_end, 1, REASON)

    def run_worker(self):
        self.engine.run_due()
        tasks = self.engine.tasks(process_id="budget-reentry")
        assert tasks or not self.positions[2569].undecided, "An undecided carry-over is a task"

    def activities(self):
        """Build the model from the entries that are not withdrawn, as if no others had been made."""
        activities = {year: Activity(key, f"a{year}", key, year, BUDGET) for year, key in self.ids.items()}
        sheets = {(year, entry.day): entry for year, entry in self.statements.values() if isinstance(entry, Figure)}
        for year, figure in (*((year, figure) for (year, _day), figure in sheets.items()), *self.reports.values()):
            activities[year].figures.append(figure)
        withdrawn = {row.withdraws_id for row in self.versions}
        by_id = {}
        for row in self.versions:
            first_id = row.first_id or row.id
            if row.withdraws_id or withdrawn & {row.id, first_id}:
                continue
            contract = by_id.setdefault(first_id, Contract(row.number))
            contract.cancelled_on = row.changed_on if row.is_cancelled else contract.cancelled_on
            contract.versions[row.changed_on or row.signed_on] = self._shares(row, activities)
        for activity in activities.values():
            activity.contracts = [
                contract
                for contract in by_id.values()
                if any(shares[activity] for shares in contract.versions.values())
            ]
        return activities.values()

    def check_contracts(self, activity):
        """Check what any rule must guarantee."""
        position = self.positions[activity.fiscal_year]
        money = position.activities[activity.id]
        used = (money.paid or 0) + (money.stated_committed or 0)
        is_flagged = activity.id in position.disagreements
        others = (max(figure.paid, figure.total or 0) - activity.contracted(figure.day) for figure in activity.figures)
        assert used <= max((money.paid or 0), activity.contracted() + max([0, *others])), "A contract counts once"
        assert used >= activity.contracted() or is_flagged, "The contracts are paid or committed"
        if position.year_end and activity.id not in position.year_end.exceptions and not is_flagged:
            held = min(activity.contracted(activity.last_day), activity.contracted(), money.budget - money.returned)
            # A payment that is taken back after the year end lapses, and the page names it as a lapsed contract.
            refunded = max(0, activity.closing(position.year_end.first_day).paid - (money.paid or 0))
            kept = money.budget - money.returned - money.lapsed
            assert kept + min(refunded, money.lapsed_contract) >= held, "No contract lapses unnoticed"
        breakdown = budget_breakdown(position)
        parts = sum(filter(None, breakdown.parts.values())) - sum(breakdown.excesses.values())
        assert (parts, breakdown.is_possible) == (BUDGET, True), "The parts add up to the budget"

    def check_rule(self, activity):
        """Compare the product with the model."""
        position = self.positions[activity.fiscal_year]
        money = position.activities[activity.id]
        expected = activity.money()
        found = (money.paid or 0, (money.paid or 0) + (money.stated_committed or 0))
        assert found == expected[:2], f"The rule gives the amounts: {found} != {expected}"
        assert money.recalled == self._recalled(activity, money.budget), "Recalled money is returned"
        if not position.year_end:
            assert bool(money.disputes) == expected.disagrees, "A disagreement is shown"
        elif activity.id not in position.year_end.exceptions:
            closing_money = activity.closing(position.year_end.first_day)
            unpaid = max(0, money.unpaid - money.returned)
            carried = min(unpaid, max(0, closing_money.used - max(expected.paid, closing_money.paid)))
            assert money.lapsed == unpaid - carried, "The rule gives the lapse"
            if activity.id not in position.year_end.disputes:
                assert bool(position.undecided) == bool(closing_money.disagrees and unpaid), "A planner must decide"

    def _recalled(self, activity, budget):
        totals = [
            entry for year, entry in self.statements.values() if year == activity.fiscal_year and type(entry) is int
        ]
        falls = sum(max(0, before - after) for before, after in pairwise(totals))
        return max(0, min(falls, budget - totals[-1])) if totals else 0

    def _shares(self, row, activities):
        """Return a version's shares by activity. One for the next year counts once the years are linked."""
        shares = Counter()
        for share in row.shares:
            activity = activities.get(share.fiscal_year)
            if activity and (share.activity_uid == activity.uid or self.is_linked):
                shares[activity] += share.amount
        return shares

    def _contract(self, index):
        return _newest([row for row in self.versions if row.first_id is None], index)

    def _change_contract(self, command, *arguments, **options):
        self.run(command, *arguments, **options)
        with self.engine.reading() as read:
            query = select(ContractVersion).options(selectinload(ContractVersion.shares))
            self.versions.append(read.session.scalars(query.order_by(ContractVersion.id.desc()).limit(1)).one())

    def _record_statement(self, year, statement, entry):
        with self.engine.unit_of_work() as uow:
            statement_id = record_statement(uow, self.ids[year], statement).statement.id
        self.statements[statement_id] = year, entry
        self.statement_rows.append((year, statement_id))

    def _load(self):
        with self.engine.reading() as read:
            positions = load_year_positions(read.session, self.ids.values())
        return {year: positions[key] for year, key in self.ids.items()}

    def _data_version(self):
        return self.database.execute("PRAGMA data_version").fetchone()

    def _amounts(self):
        names = ("budget", "paid", "stated_committed", "returned", "lapsed", "carried")
        return [getattr(position.total, name) or 0 for position in self.positions.values() for name in names]
