"""Records the documents about a road whose paving has 6 million baht, and whose lights have 2 million."""

import datetime as dt
from contextlib import contextmanager

from saanphaen.workflows.budget.contracts.commands import record_contract
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.contracts.values import ShareKey, Terms
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.monitoring.reports.recording import Spending
from saanphaen.workflows.organization.approvals.differences import dry_run
from tests.support.budget.ledger import MILLION
from tests.support.budget.progress import report

BUDGETS = {"paving": 6 * MILLION, "lights": 2 * MILLION}
CLOSE = 364  # 30 September


def satang(millions):
    return None if millions is None else round(millions * MILLION)


class Road:
    """The road of a `funded_year` 2569. Days count from 1 October, and amounts are in millions of baht."""

    def __init__(self, uow, year):
        self.uow = uow
        self.year = year
        self.id = year.projects["road"]

    def day(self, number):
        return dt.date(2025, 10, 1) + dt.timedelta(days=number)

    def sheet(self, day, **rows):
        """Record (paid, total) by an activity's uid. Any other name is a row for the whole project."""
        lines = []
        for key, (paid, total) in rows.items():
            shares = {self.year.activities[uid]: BUDGETS[uid] for uid in ([key] if key in BUDGETS else BUDGETS)}
            money = {"paid": satang(paid), "committed": None if total is None else satang(total - paid)}
            lines.append(NewLine(key, sum(shares.values()), key=key, shares=shares, as_of=self.day(day), **money))
        statement = NewStatement("spending", self.day(day), lines, is_partial=True)
        return record_statement(self.uow, self.year.id, statement).statement.id

    def row(self, day, paid, total):
        return self.sheet(day, road=(paid, total))

    def report(self, day, uid, paid, total):
        spending = {self.year.activities[uid]: Spending(satang(total), satang(paid))}
        report(self.uow, self.year, "road", self.day(day), spending=spending)

    def contract(self, day, uid, value):
        shares = {ShareKey(2569, uid): satang(value)}
        record_contract(self.uow, self.id, Terms(satang(value), self.day(day), number=f"{uid}/{day}", shares=shares))

    @contextmanager
    def trial(self):
        """Forget the documents that the block records."""
        with dry_run(self.uow):
            yield
        self.uow.session.expunge_all()

    def play(self, *documents):
        for name, *values in documents:
            getattr(self, name)(*values)
        return self

    @property
    def ledger(self):
        return load_year_position(self.uow.session, self.year.id)

    def money(self, *names):
        """Return amounts of the project."""
        money = self.ledger.projects[self.id]
        return tuple(None if (amount := getattr(money, name)) is None else amount / MILLION for name in names)

    def free(self):
        """Return what the paving and the lights can give."""
        activities = self.ledger.activities
        return tuple(max(0, activities[self.year.activities[uid]].available) / MILLION for uid in BUDGETS)
