"""A simple model of an activity's money. It knows only dated facts, and imports nothing from the product."""

import datetime as dt
from collections import Counter
from dataclasses import dataclass, field
from itertools import dropwhile, pairwise
from typing import NamedTuple


class Figure(NamedTuple):
    """What a sheet or a report states. `total` is paid plus unpaid with all contracts, or None."""

    day: dt.date
    is_report: bool
    paid: int
    total: int | None


class Money(NamedTuple):
    paid: int
    used: int
    disagrees: bool


@dataclass(eq=False)
class Contract:
    number: str
    is_company: bool = False
    ends_on: dt.date | None = None
    versions: dict = field(default_factory=dict)  # Each activity's share, by the day from which it applies.
    value: int = 0
    cancelled_on: dt.date | None = None
    id: int | None = None  # It has none until it is entered.

    def shares(self, day=dt.date.max):
        return self.versions.get(max((known for known in self.versions if known <= day), default=None), Counter())


@dataclass(eq=False)
class Activity:
    """The leftover money is an activity with the id and project 0."""

    id: int
    uid: str
    project_id: int
    fiscal_year: int
    budget: int
    returned: int = 0
    figures: list = field(default_factory=list)  # Of two from one source and day, the later one counts.
    contracts: list = field(default_factory=list)

    @property
    def last_day(self):
        return dt.date(self.fiscal_year - 543, 9, 30)

    def stated(self, until=dt.date.max):
        return sorted((figure for figure in self.figures if figure.day <= until), key=lambda figure: figure[:2])

    def live_shares(self, day):
        """Return the shares that are in force on a day by contract number. A cancelled contract stands alone."""
        shares = {}
        for contract in self.contracts:
            is_live = contract.cancelled_on is None or day < contract.cancelled_on
            if share := contract.shares(day)[self]:
                shares.setdefault(contract.number if is_live else contract, []).append(share)
        return shares.values()

    def contracted(self, day=dt.date.max):
        return sum(map(max, self.live_shares(day)))

    def cuts(self, until=dt.date.max):
        histories = (
            [contract.versions[day][self] for day in sorted(contract.versions) if day <= until]
            for contract in self.contracts
        )
        return sum(max(0, before - after) for history in histories for before, after in pairwise(history))

    def money(self, day=dt.date.max, figures_until=None):
        """Take the latest total, apply the later changes of contracts, and never go below the contracts."""
        figures = self.stated(figures_until or day)
        totals = [figure for figure in figures if figure.total is not None]
        paid = figures[-1].paid if figures else 0
        disagrees = any(shares[1:] for shares in self.live_shares(day)) or _has_fallen(
            figures, lambda figure: figure.paid
        )
        other = 0
        if totals:
            latest = totals[-1]
            other = max(0, latest.total - self.contracted(latest.day))
            signed = self.contracted(day) - self.contracted(latest.day) + self.cuts(day) - self.cuts(latest.day)
            let_again = max(0, min(other, latest.total - latest.paid, self.cuts(latest.day), signed))
            other -= let_again
            disagrees |= let_again > 0 or latest.total < self.contracted(latest.day)
            disagrees |= _has_fallen(totals, lambda figure: figure.total - self.contracted(figure.day))
            figures = list(dropwhile(lambda figure: figure is not latest, figures))
        other = max([other, *(min(figure.paid, paid) - self.contracted(figure.day) for figure in figures)])
        return Money(paid, max(paid, self.contracted(day) + other), disagrees)

    def closing(self, recorded_on):
        """Return the money of 30 September. If that day has no total, the next one counts."""
        days = (figure.day for figure in self.stated(recorded_on) if figure.total is not None)
        return self.money(self.last_day, min((day for day in days if day >= self.last_day), default=self.last_day))

    def parts(self, settled_on):
        """Split the budget, given the day on which the year-end list was last recorded."""
        funds = self.budget - self.returned
        paid, contracted, _disagrees = self.money()
        shortfall = max(0, contracted - max(funds, paid))  # It has no budget, so it cannot lapse.
        usable = funds
        if settled_on:
            has_expired = settled_on > dt.date(self.last_day.year + 1, 3, 31)
            usable = min(funds, max(paid, 0 if has_expired else self.money(self.last_day).used))
        used = max(paid, min(contracted, usable))
        rest = "uncommitted" if self.figures or self.contracts or not self.id else "unreported"
        parts = Counter(paid=paid, committed=used - paid + shortfall, returned=self.returned, lapsed=funds - usable)
        parts.update({rest: usable - used, "overspent": paid - funds, "shortfall": shortfall})
        return +parts


def _has_fallen(figures, amount):
    """Return whether the last figure is lower than the last one of the other source, or differs on the same day."""
    others = [figure for figure in figures if figure.is_report != figures[-1].is_report]
    if not others:
        return False
    difference = amount(figures[-1]) - amount(others[-1])
    return difference < 0 or (difference > 0 and figures[-1].day == others[-1].day)
