"""The year-end list. It suggests what happens to unpaid money, and turns decisions into movements.

Unpaid money is carried over into the next year, is returned, or lapses (expires). A decision states totals, so the same
list records the year end, corrections and the expiry of carried money.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from dataclasses import dataclass
from typing import NamedTuple

from sqlalchemy.orm import Session

from workflows.budget.ledger.balances import BudgetPosition, load_year_position
from workflows.budget.ledger.command_support import check_amount
from workflows.budget.ledger.follow_up import carry_over_limits, is_closed, last_day
from workflows.budget.ledger.funds import Move
from workflows.budget.ledger.models import BudgetYear
from workflows.budget.ledger.states import MovementKind
from workflows.budget.monitoring.year_end.errors import AmountTooHigh, CarryOverExpired, ReasonRequired


class SettlementDecision(NamedTuple):
    """How much unpaid money stays available, and how much is returned in total. The rest lapses."""

    carry: int
    returned: int = 0
    reason: str = ""


@dataclass(frozen=True, slots=True)
class SettlementRow:
    """One activity in the year-end list. The row whose key is None holds the money outside all activities."""

    # The activity's id.
    key: int | None
    money: BudgetPosition
    # Whether the carry-over period has ended.
    expired: bool

    @property
    def unpaid(self) -> int:
        """The amount to decide on. It excludes money that is reserved for a pending change."""
        return max(0, (self.money.budget or 0) - max(0, self.money.paid or 0) - self.money.reserved)

    @property
    def owed(self) -> int:
        """The open commitments that the budget covers."""
        return min(self.unpaid, max(0, self.money.stated_committed or 0))

    @property
    def unpaid_carry_over(self) -> int:
        """The carried money that is still unpaid."""
        return max(0, min(self.money.carried, self.unpaid - self.money.returned - self.money.lapsed))

    @property
    def is_recorded(self) -> bool:
        """Whether the row has a carry-over or a lapse."""
        return bool(self.money.carried or self.money.lapsed)

    @property
    def is_outdated(self) -> bool:
        """Whether later figures show that money recorded as lapsed had in fact been paid or contracted."""
        lapsed = self.money.lapsed
        owed_in_lapse = min(lapsed, self.owed - self.unpaid_carry_over)
        return bool(lapsed) and (self.money.outstanding < 0 or owed_in_lapse > self.money.lapsed_contract)

    @property
    def is_unknown(self) -> bool:
        """Whether a first decision would rest on missing figures."""
        needs_first_decision = bool(self.key and self.unpaid and not self.is_recorded)
        return needs_first_decision and None in {self.money.paid, self.money.committed}

    @property
    def is_overspent(self) -> bool:
        """Whether the payments lie outside the budget, which no decision can balance."""
        return not 0 <= (self.money.paid or 0) <= (self.money.budget or 0)

    @property
    def suggestion(self) -> SettlementDecision:
        """The suggested decision: the earlier carry-over less later payments, or else the open commitments."""
        returned = min(self.money.returned, self.unpaid)
        carry = self.unpaid_carry_over if self.is_recorded else min(self.owed, self.unpaid - returned)
        return SettlementDecision(0 if self.expired else carry, returned)

    def lapse(self, decision: SettlementDecision) -> int:
        """Return the total that lapses under a decision."""
        return self.unpaid - decision.carry - decision.returned


class Settlement:
    """The year-end list of a budget year on one day."""

    def __init__(self, session: Session, year: BudgetYear, today: dt.date) -> None:
        self.position = position = load_year_position(session, year.id)
        self.last_day = last_day(year)
        # The last day of a regular carry-over, and that of its longest extension.
        self.carry_over_date_limits = carry_over_limits(year)
        self.until = position.extended_until or self.carry_over_date_limits[0]
        self.has_year_ended = today > self.last_day
        self.expired = today > self.until
        self.is_closed = is_closed(year, position, today)
        self._is_within_regular_carry_over = today <= self.carry_over_date_limits[0]
        self.rows = [
            SettlementRow(key, money, self.expired)
            for key, money in (*sorted(position.activities.items()), (None, position.outside_activities))
            if money.outstanding or money.carried or money.lapsed or money.returned
        ]

    @property
    def spending_on(self) -> dt.date | None:
        """The date of the oldest spending figure among the activities that still have money to settle."""
        unsettled = [row.key for row in self.rows if row.key and row.money.outstanding]
        return self.position.spending_date(unsettled) or max(self.position.spending_days, default=None)

    @property
    def digest(self) -> str:
        """A hash that changes whenever the list does."""
        return hashlib.sha256(repr((self.has_year_ended, self.rows)).encode()).hexdigest()

    def moves(self, row: SettlementRow, decision: SettlementDecision) -> list[Move]:
        """Return the movements that a decision appends to the ledger. Until the year ends, only a return applies."""
        if not self.has_year_ended:
            decision = decision._replace(carry=0)
        self._check(row, decision)
        amounts = {MovementKind.RETURN: decision.returned - row.money.returned}
        if self.has_year_ended:
            contract = _lapsed_contract(row, decision) - row.money.lapsed_contract
            amounts[MovementKind.CARRY_OVER] = self._carry_change(row, decision)
            amounts[MovementKind.CONTRACT_LAPSE] = contract
            amounts[MovementKind.LAPSE] = row.lapse(decision) - row.money.lapsed - contract
        return [Move(row.key, None, amount, kind) for kind, amount in amounts.items() if amount]

    def _check(self, row: SettlementRow, decision: SettlementDecision) -> None:
        check_amount(decision.carry)
        check_amount(decision.returned)
        if row.lapse(decision) < 0 or decision.returned > max(row.money.returned, row.unpaid - row.owed):
            raise AmountTooHigh(activity_id=row.key)
        if decision.carry and self.expired:
            raise CarryOverExpired(activity_id=row.key)
        suggestion = row.suggestion
        differs = decision.returned != suggestion.returned or (
            self.has_year_ended and decision.carry != suggestion.carry
        )
        if differs and not decision.reason.strip():
            raise ReasonRequired(activity_id=row.key)

    def _carry_change(self, row: SettlementRow, decision: SettlementDecision) -> int:
        """Return the change to the recorded carry-over.

        Money that was carried over stays on record as such, even if it is later returned or expires.
        """
        if not self._is_within_regular_carry_over:
            return max(0, decision.carry - row.money.carried)
        change = decision.carry - row.unpaid_carry_over
        returned = decision.returned - row.money.returned
        if change < 0:
            return min(0, change + max(0, returned))
        return max(0, change + min(0, returned), decision.carry - row.money.carried)


def _lapsed_contract(row: SettlementRow, decision: SettlementDecision) -> int:
    """Return the part of the lapse that is still owed. Statements stop showing a commitment once it has lapsed."""
    money = row.money
    lapse = row.lapse(decision)
    owed = row.unpaid_carry_over if money.committed is None and row.expired else row.owed
    return min(lapse, max(0, owed - decision.carry, money.lapsed_contract + min(0, lapse - money.lapsed)))
