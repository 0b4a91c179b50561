"""A simple model of what an activity or a whole project has paid and committed. It knows only dated facts."""

import datetime as dt
from collections import Counter
from dataclasses import dataclass, field
from itertools import dropwhile, pairwise
from typing import NamedTuple

from tests.support.budget.ledger_simulation.entries import Signature


class Figure(NamedTuple):
    """What a sheet or a report states. `total` is paid plus unpaid with all contracts, or None."""

    day: dt.date
    is_report: bool
    paid: int | None
    total: int | None
    states_paid: bool = True


class Money(NamedTuple):
    paid: int
    used: int
    disagrees: bool


class Compensation(NamedTuple):
    """The part of a lapsed share that a new activity of the next year pays from a day on."""

    day: dt.date
    lapsed: str
    activity: str
    amount: int


@dataclass(eq=False)
class Contract:
    signature: Signature
    versions: dict = field(default_factory=dict)  # The shares by activity, by the day from which they apply.
    cancelled_on: dt.date | None = None
    compensations: list = field(default_factory=list)

    def agreed(self, day=dt.date.max):
        return self.versions.get(max((known for known in self.versions if known <= day), default=None), Counter())

    def share(self, activities, day=dt.date.max):
        """Return what some activities pay. A cut of a lapsed share lowers its compensation."""
        agreed = self.agreed(day)
        share = sum(agreed[activity] for activity in activities)
        for moved in self.compensations:
            if moved.activity in activities and moved.day <= day:
                cut = self.agreed(moved.day - dt.timedelta(days=1))[moved.lapsed] - agreed[moved.lapsed]
                share += max(0, moved.amount - max(0, cut))
        return share


@dataclass
class Spending:
    """The figures of an activity, or the rows of a project, beside the contracts of its activities."""

    activities: list
    figures: list  # Of two from one source and day, the later one counts.
    contracts: list

    def stated(self, until=dt.date.max):
        """Return the figures by date. One without payments keeps the earlier payments, and its total includes them."""
        stated = []
        for figure in sorted((figure for figure in self.figures if figure.day <= until), key=lambda figure: figure[:2]):
            paid = stated[-1].paid if stated else 0
            is_whole = figure.paid is not None
            stated.append(figure if is_whole else Figure(*figure[:2], paid, max(paid, figure.total), states_paid=False))
        return stated

    def live_shares(self, day):
        """Return the shares that are in force on a day by contract number. A cancelled contract stands alone."""
        shares = {}
        for contract in self.contracts:
            is_live = contract.cancelled_on is None or day < contract.cancelled_on
            if share := contract.share(self.activities, day):
                shares.setdefault(contract.signature.number if is_live else contract, []).append(share)
        return shares.values()

    def contracted(self, day=dt.date.max):
        return sum(map(max, self.live_shares(day)))

    def cuts(self, until=dt.date.max):
        histories = (
            [contract.share(self.activities, day) for day in sorted(contract.versions) if day <= until]
            for contract in self.contracts
        )
        return sum(max(0, before - after) for history in histories for before, after in pairwise(history))

    def money(self, day=dt.date.max, figures_until=None):
        """Take the latest total, apply the later changes of contracts, and never go below the contracts."""
        figures = self.stated(figures_until or day)
        totals = [figure for figure in figures if figure.total is not None]
        paid = figures[-1].paid if figures else 0
        disagrees = any(shares[1:] for shares in self.live_shares(day))
        disagrees |= _has_fallen([figure for figure in figures if figure.states_paid], lambda figure: figure.paid)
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

    def closing_day(self, last_day, recorded_on):
        """Return the day of the figures that count for 30 September. If it has no total, the next one counts."""
        days = (figure.day for figure in self.stated(recorded_on) if figure.total is not None)
        return min((day for day in days if day >= last_day), default=last_day)

    def closing(self, last_day, recorded_on):
        return self.money(last_day, self.closing_day(last_day, recorded_on))


def _has_fallen(figures, amount):
    """Return whether the last figure is lower than the last one of the other source, or differs on the same day."""
    others = [figure for figure in figures if figure.is_report != figures[-1].is_report]
    if not others:
        return False
    difference = amount(figures[-1]) - amount(others[-1])
    return difference < 0 or (difference > 0 and figures[-1].day == others[-1].day)
