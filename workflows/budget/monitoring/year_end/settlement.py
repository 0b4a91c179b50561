"""The year-end list. It suggests what happens to unpaid money, and checks the planners' exceptions.

Unpaid money is carried over into the next year, is returned, or lapses (expires). A decision states totals, so the same
list records the year end, corrections and the expiry of carried money.
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.balances import BudgetPosition, load_year_position, year_end_amounts
from saanphaen.workflows.budget.ledger.balances.lapses import CarryException, YearEndAmounts, YearEndDecision
from saanphaen.workflows.budget.ledger.balances.positions import WholeProject
from saanphaen.workflows.budget.ledger.command_support import check_amount
from saanphaen.workflows.budget.ledger.follow_up import carry_over_limits, is_closed, last_day
from saanphaen.workflows.budget.ledger.models import BudgetYear, Movement
from saanphaen.workflows.budget.ledger.states import MovementKind
from saanphaen.workflows.budget.monitoring.year_end.errors import (
    AmountTooHigh,
    BelowRecall,
    CarryOverExpired,
    CarryOverUndecided,
    ReasonRequired,
    ReturningActivityUnknown,
)


class SettlementDecision(NamedTuple):
    """How much unpaid money stays available, and how much is returned in total. The rest lapses."""

    carry: int
    returned: int = 0
    reason: str = ""
    returned_by: int | None = None  # In a project's line, the id of the activity whose return changes.


@dataclass(frozen=True, slots=True)
class SettlementRow:
    """An activity in the year-end list, or all those for which a sheet has one row.

    The row whose key is None holds the money outside all activities.
    """

    # The id of the activity, or of the first one.
    key: int | None
    money: BudgetPosition
    suggested: YearEndAmounts  # The result of recording the list today without changes.
    regular_carry: int  # What would stay available without an exception.
    whole: WholeProject | None = field(default=None, repr=False)

    @property
    def decision_key(self) -> int | None:
        """The key under which a year end stores the row's exception."""
        return self.whole.decision_key if self.whole else self.key

    @property
    def unpaid(self) -> int:
        """The amount to decide on. It excludes money that is reserved for a pending change."""
        return self.money.unpaid - self.suggested.withheld

    @property
    def owed(self) -> int:
        """The open commitments that the budget covers. Recalled money covers none."""
        return max(0, min(self.unpaid - self.money.recalled, self.money.stated_committed or 0))

    @property
    def is_recorded(self) -> bool:
        """Whether the row has a carry-over or a lapse."""
        return bool(self.money.carried or self.money.lapsed)

    @property
    def is_unknown(self) -> bool:
        """Whether a first decision would rest on missing figures."""
        needs_first_decision = bool(self.key and self.unpaid and not self.is_recorded)
        lacks_commitments = self.whole is not None and not self.whole.spending.knows_commitments
        return needs_first_decision and (lacks_commitments or None in {self.money.paid, self.money.committed})

    @property
    def is_overspent(self) -> bool:
        """Whether the payments lie outside the budget, which no decision can balance."""
        return not 0 <= (self.money.paid or 0) <= (self.money.budget or 0)

    @property
    def suggestion(self) -> SettlementDecision:
        """The recorded exception or else the commitments at the year end, less later payments."""
        return SettlementDecision(self.suggested.still_carried, self.money.returned)

    def is_changed_by(self, decision: SettlementDecision) -> bool:
        """Return whether a decision differs from what is in force."""
        return (self.lapse(decision), decision.returned) != (self.money.lapsed, self.money.returned)

    def lapse(self, decision: SettlementDecision) -> int:
        """Return the total that lapses under a decision. A return stays even if payments have used its money."""
        return max(0, self.unpaid - decision.returned) - decision.carry


class Settlement:
    """The year-end list of a budget year on one day."""

    def __init__(self, session: Session, year: BudgetYear, today: dt.date) -> None:
        self.position = position = load_year_position(session, year.id)
        self.last_day = last_day(year)
        # The last day of a regular carry-over, and that of its longest extension.
        self.carry_over_date_limits = carry_over_limits(year)
        self.until = position.carry_until
        self.has_year_ended = today > self.last_day
        self.expired = today > self.until
        self.is_closed = is_closed(year, position, today)
        self._today = today
        recorded = position.year_end or self._older_decision(session, year)
        self._exceptions = recorded.exceptions
        self.first_recorded_on = recorded.first_day
        suggested = year_end_amounts(position, recorded._replace(day=today))
        regular = (
            year_end_amounts(position, recorded._replace(day=today, exceptions={}))
            if recorded.exceptions
            else suggested
        )
        rows = [
            SettlementRow(key, money, suggested[key], regular[key].still_carried, position.whole_projects.get(key or 0))
            for key, money in position.year_end_positions.items()
        ]
        self.disputes = {row.decision_key: row.suggested.dispute for row in rows if row.suggested.dispute}
        self.rows = [row for row in rows if row.money.outstanding or row.is_recorded or row.money.returned]

    @property
    def spending_on(self) -> dt.date | None:
        """The date of the oldest spending figure among the activities that still have money to settle."""
        unsettled = [row.key for row in self.rows if row.key and row.money.outstanding]
        return self.position.spending_date(unsettled) or max(self.position.spending_days, default=None)

    @property
    def awaits_expiry(self) -> bool:
        """Whether recording the list now would let carried money lapse."""
        return self.expired and any(row.money.still_carried for row in self.rows)

    @cached_property
    def digest(self) -> str:
        """A hash that changes whenever the list does."""
        return hashlib.sha256(repr((self.has_year_ended, self.rows)).encode()).hexdigest()

    def needs_decision(self, row: SettlementRow) -> bool:
        """Return whether a row needs a planner's carry-over and reason, because its figures disagree."""
        return self.has_year_ended and row.suggested.is_undecided

    def check(self, row: SettlementRow, decision: SettlementDecision) -> None:
        """Raise an error unless a row allows a decision. Until the year ends, only a return applies."""
        if not self.has_year_ended:
            decision = decision._replace(carry=0)
        check_amount(decision.carry)
        check_amount(decision.returned)
        if row.lapse(decision) < 0 or decision.returned > max(row.money.returned, row.unpaid - row.owed):
            raise AmountTooHigh(activity_id=row.key)
        if decision.returned < row.money.recalled:
            raise BelowRecall(activity_id=row.key)
        if row.whole and decision.returned != row.money.returned:
            self._check_returning_activity(row.whole, decision)
        if decision.carry and self.expired:
            raise CarryOverExpired(activity_id=row.key)
        if self.needs_decision(row) and not decision.reason.strip():
            raise CarryOverUndecided(activity_id=row.key)
        suggestion = row.suggestion
        differs = decision.returned != suggestion.returned or (
            self.has_year_ended and decision.carry != suggestion.carry
        )
        if differs and not decision.reason.strip():
            raise ReasonRequired(activity_id=row.key)

    def _check_returning_activity(self, whole: WholeProject, decision: SettlementDecision) -> None:
        """A return lowers what one activity can spend, so a project's line needs to know which one."""
        if decision.returned_by is None or decision.returned_by not in whole.activity_ids:
            raise ReturningActivityUnknown(activity_id=whole.key)
        money = self.position.activities[decision.returned_by]
        returned = money.returned + decision.returned - whole.money.returned
        if not 0 <= returned <= max(money.returned, money.unpaid - (money.committed or 0)):
            raise AmountTooHigh(activity_id=whole.key)
        if returned < money.recalled:
            raise BelowRecall(activity_id=whole.key)

    def exceptions(self, decisions: Mapping[int | None, SettlementDecision]) -> dict[int | None, CarryException]:
        """Return the exceptions in force after some decisions. Entering the regular amount ends an exception.

        After 31 March, money that was carried over stays on record as such, even if it is not extended.
        """
        exceptions = dict(self._exceptions)
        for row in self.rows:
            carry = decisions.get(row.key, row.suggestion).carry
            if carry == row.suggestion.carry and not self.needs_decision(row):
                continue
            for key in (row.decision_key, *(row.whole.activity_ids if row.whole else ())):
                exceptions.pop(key, None)
            if carry != row.regular_carry:
                carried = row.suggested.carried + carry - row.suggestion.carry
                if self._today > self.carry_over_date_limits[0]:
                    carried = max(row.suggested.carried, carry)
                exceptions[row.decision_key] = CarryException(self._today, carry, max(0, row.money.paid or 0), carried)
        return exceptions

    def _older_decision(self, session: Session, year: BudgetYear) -> YearEndDecision:
        """Return a year end that is stored as amounts, or else a new one. Rows that have a reason are exceptions."""
        first_day = self._today
        if not self.position.has_year_end:
            return YearEndDecision(self._today, {}, first_day)
        kinds = (MovementKind.CARRY_OVER, MovementKind.LAPSE, MovementKind.CONTRACT_LAPSE)
        query = select(Movement).filter_by(year_id=year.id).where(Movement.kind.in_(kinds)).order_by(Movement.id)
        positions = self.position.year_end_positions | dict(self.position.activities.items())
        totals: Counter[int | None] = Counter()
        exceptions: dict[int | None, CarryException] = {}
        for move in session.scalars(query):
            key = move.source_id
            money = positions[key]
            if not totals.total():
                first_day = move.effective_on
            totals[key] += move.amount
            if not totals[key]:  # The row was reversed.
                exceptions.pop(key, None)
            elif move.basis:
                exceptions[key] = CarryException(move.effective_on, money.still_carried, money.paid or 0, money.carried)
        return YearEndDecision(self._today, exceptions, first_day)
