"""Derives what is carried over and what lapses from a year's dated spending and the planners' year-end decision.

Amounts are in satang. A decision's key is an activity's id, a `WholeProject.decision_key`, or None for the money
outside all activities.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Mapping, Sequence
from types import MappingProxyType
from typing import NamedTuple

from saanphaen.workflows.budget.ledger.contracts.committed import ActivitySpending, Disagreement
from saanphaen.workflows.budget.ledger.contracts.values import PlacedShare
from saanphaen.workflows.budget.ledger.contracts.whole_project import ProjectSpending


class CarryException(NamedTuple):
    """A planner's choice to keep `carry` of an activity's unpaid money, whatever its commitments are."""

    day: dt.date
    carry: int
    paid: int  # The payments that the planner saw. Further payments after the year end come out of `carry`.
    carried: int  # The whole carry-over, including the part that was already paid or had expired.


class YearEndDecision(NamedTuple):
    """The decision to let unpaid money lapse. If `day` is after the carry-over period, carried money lapses too."""

    day: dt.date
    exceptions: Mapping[int | None, CarryException]
    first_day: dt.date  # The day on which the year end was recorded, before any correction or expiry.
    disputes: Mapping[int | None, str] = MappingProxyType({})  # Each `Spent.dispute` that a planner has decided.


class YearEndAmounts(NamedTuple):
    """What becomes of an activity's unpaid money."""

    carried: int
    still_carried: int
    lapsed: int
    lapsed_contract: int
    withheld: int = 0  # Cannot lapse, because spending that belongs to no activity yet may have used it.
    disagreement: Disagreement | None = None  # In the figures of the year's last day.
    dispute: str = ""
    is_undecided: bool = False  # The figures disagree about unpaid money, and no planner has decided its carry-over.


class YearEndRule(NamedTuple):
    """A decision, with the last days of the fiscal year and of its carry-over period."""

    decision: YearEndDecision
    last_day: dt.date
    until: dt.date

    def amounts(self, key: int | None, unpaid: int, spending: ActivitySpending | ProjectSpending) -> YearEndAmounts:
        """Divide the money that is neither paid, reserved nor returned.

        Sheets stop showing a commitment once it has lapsed, so the figure of the day of the lapse also counts as owed,
        unless a recorded contract has since been cut or cancelled. A disagreement that the planner has not seen
        suspends an exception.
        """
        current = spending.on().figure
        paid = max(0, current.paid or 0)
        owed = current.committed or 0
        closing = spending.closing(self.last_day, self.decision.first_day)
        is_decided = closing.dispute in ("", self.decision.disputes.get(key))
        exception = self.decision.exceptions.get(key)
        if exception and is_decided:
            paid_before = max(exception.paid, spending.on(self.last_day).figure.paid or 0)
            paid_since = max(0, paid - paid_before)
            carry = min(exception.carry, unpaid + paid_since)
            carried = exception.carried - exception.carry + carry
            used_then = spending.on(exception.day).figure.used
            owed = max(owed, used_then - paid - _cut_after(spending.shares, exception.day))
        else:
            paid_since = max(0, paid - max(0, closing.figure.paid or 0))
            carried = carry = max(0, min(closing.figure.committed or 0, unpaid + paid_since))
        still_carried = max(0, carry - paid_since)
        if self.decision.day > self.until:
            at_expiry = spending.on(self.until).figure
            still_owed = min(at_expiry.committed or 0, at_expiry.used - paid - _cut_after(spending.shares, self.until))
            owed = max(owed, still_carried if at_expiry.committed is None else still_owed)
            still_carried = 0
        lapsed = unpaid - still_carried
        return YearEndAmounts(
            carried,
            still_carried,
            lapsed,
            max(0, min(lapsed, owed - still_carried)),
            disagreement=closing.disagreement,
            dispute=closing.dispute,
            is_undecided=unpaid > 0 and not is_decided,
        )


def _cut_after(shares: Sequence[PlacedShare], day: dt.date) -> int:
    return sum(max(0, share.amount(day) - share.amount()) for share in shares)
