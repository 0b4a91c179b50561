"""Finds the activities that can pay a project's contracts, and divides a contract among them."""

from __future__ import annotations

import datetime as dt
from collections import Counter
from typing import Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.contracts.errors import ContinuationUnknown
from saanphaen.workflows.budget.ledger.balances import YearPosition
from saanphaen.workflows.budget.ledger.balances.excerpts import load_project_positions
from saanphaen.workflows.budget.ledger.contracts.committed import ActivitySpending, StatedAmount
from saanphaen.workflows.budget.ledger.contracts.values import Contract, ShareKey
from saanphaen.workflows.budget.ledger.errors import BudgetNotFound, InvalidEntry
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearActivity, YearProject
from saanphaen.workflows.budget.ledger.reconciliation import SpendingFigure
from saanphaen.workflows.budget.ledger.spans import load_project_spans, start_of_work

MAX_YEARS: Final = 5


class Payer(NamedTuple):
    """An activity that can take a share, with its project's excerpt of the year's ledger."""

    id: int
    name: str
    ledger: YearPosition

    @property
    def used(self) -> int:
        """The money that is paid or contracted."""
        figure = self.ledger.figures.get(self.id)
        return figure.used if figure else 0

    @property
    def figures(self) -> list[SpendingFigure]:
        """The figures that include the activity's payments: its own, and that of a project with a row."""
        whole = self.ledger.whole_projects.get(self.id)
        return list(filter(None, (self.ledger.figures.get(self.id), whole.spending.on().figure if whole else None)))

    @property
    def latest_total(self) -> StatedAmount | None:
        """The newest total that includes the activity's contracts."""
        whole = self.ledger.whole_projects.get(self.id)
        totals = filter(None, (self.spending.latest_total, whole.spending.row.latest_total if whole else None))
        return max(totals, key=lambda total: total.day, default=None)

    @property
    def spending(self) -> ActivitySpending:
        """The activity's figures and shares."""
        return self.ledger.spending_of(self.id)


class ProjectContracts:
    """A project's contracts, and its funded activities in this and later years."""

    def __init__(self, session: Session, year: BudgetYear, project: YearProject) -> None:
        self.unit = year.unit
        self.project = project
        self.fiscal_years = range(year.fiscal_year, year.fiscal_year + MAX_YEARS)
        spans = load_project_spans(session, year.id, [project.id])
        self.start_of_work = start_of_work(spans, project.id, year.fiscal_year)
        linked = spans.linked.get(project.id, ())
        self.year_ids = {other.id: other.year_id for other in linked}  # By the id of each linked project.
        years = {other.id: other.fiscal_year for other in linked if other.fiscal_year in self.fiscal_years}
        years[project.id] = year.fiscal_year
        query = select(YearActivity).where(YearActivity.project_id.in_(years)).order_by(YearActivity.position)
        activities = session.scalars(query).all()
        ledgers = load_project_positions(session, project, spans)
        self.ledger = ledgers[year.id]
        self.contracts = self.ledger.contracts.in_force(project.id)
        self.payers = {
            ShareKey(years[activity.project_id], activity.uid): Payer(activity.id, activity.name, ledger)
            for activity in activities
            if (ledger := ledgers[activity.year_id]).activities[activity.id].budget
            or activity.id in ledger.contracts.by_activity
        }

    def contract(self, contract_id: int) -> Contract:
        """Return a contract that was recorded under this project, or raise `BudgetNotFound`."""
        for contract in self.contracts:
            if (contract.id, contract.project_id) == (contract_id, self.project.id):
                return contract
        raise BudgetNotFound(contract_id=contract_id)

    def choices(self, fiscal_year: int) -> dict[ShareKey, str]:
        """Return the names of a year's funded activities. The first year's stand in for a year that has none."""
        names = {key: payer.name for key, payer in self.payers.items() if key.fiscal_year == fiscal_year}
        if names or fiscal_year == self.fiscal_years[0]:
            return names
        return {key._replace(fiscal_year=fiscal_year): name for key, name in self.choices(self.fiscal_years[0]).items()}

    def resolve(self, key: ShareKey) -> ShareKey:
        """Return a share's key with the uid that its year uses, if only one activity can be meant."""
        choices = list(self.choices(key.fiscal_year))
        return choices[0] if len(choices) == 1 else key

    def propose(
        self,
        value: int,
        on: dt.date,
        activity_uid: str = "",
        *,
        continues: bool | None = None,
        replaces: Contract | None = None,
    ) -> dict[ShareKey, int]:
        """Charge a contract to one activity. If it `continues`, the next year takes what the budget does not cover.

        `on` is the day from which the value applies. A total of that day or later includes the contract already.
        """
        key = self.resolve(ShareKey(self.fiscal_years[0], activity_uid))
        if key not in self.payers:
            raise InvalidEntry(field="activity")
        payer = self.payers[key]
        money = payer.ledger.activities[payer.id]
        free = (money.budget or 0) - max(money.reserved, money.moved_away) - money.returned - payer.used
        counted = payer.spending.counted_already(key, on, value)
        held = replaces.terms.shares.get(key, 0) if replaces else 0
        available = max(0, free + counted + held) if continues else max(0, free) + counted + held
        if whole := payer.ledger.whole_projects.get(payer.id):  # The project's row may have used the rest.
            in_row = whole.spending.row.counted_already(key, on, value)
            available = min(available, max(0, whole.money.available or 0) + max(counted, in_row) + held)
        if value <= available or continues is False:
            return {key: value}
        if continues is None:
            raise ContinuationUnknown(field="continues", available=available)
        return {key: available, self.resolve(key._replace(fiscal_year=key.fiscal_year + 1)): value - available}

    def paid_shares(self, contract: Contract, until: dt.date = dt.date.max) -> Counter[ShareKey]:
        """Return the least that was paid of each share, according to current figures that are dated up to a day."""
        paid: Counter[ShareKey] = Counter()
        for key, amount in contract.terms.shares.items():
            payer = self.payers.get(self.resolve(key))
            for figure in payer.figures if payer else ():
                if figure.as_of <= until:
                    paid[key] = max(paid[key], min(figure.paid or 0, amount - (figure.committed or 0)))
        return +paid

    def reduce(self, contract: Contract, owed: int) -> Counter[ShareKey]:
        """Divide the amount owed after a cancellation: first among the payments, then among the earliest shares."""
        shares: Counter[ShareKey] = Counter()
        for limits in (self.paid_shares(contract), contract.terms.shares):
            for key, limit in sorted(limits.items()):
                shares[key] += min(limit - shares[key], owed - shares.total())
        return shares
