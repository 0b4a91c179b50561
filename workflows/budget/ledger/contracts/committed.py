"""Decides what an activity has paid and committed on a day.

The rule: take the latest total from a sheet or a report, and apply the contract changes dated after it. The result is
never less than the recorded contracts, and its unpaid part is committed. A total is the paid plus the unpaid money, and
always includes the contracts of its day. Only dates decide, never the order of entry, except that the later of two
figures from one source and day corrects the earlier.

Three details complete the rule:

- A live contract number counts once, also across linked years.
- A later contract first replaces cancelled work that the unpaid part of the total may still hold.
- Payments beyond the contracts of their day were for something else.

The rule cannot notice a total that omits a recorded contract, but is large enough to hold it. The next complete total
repairs that. Amounts are in satang.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field, replace
from enum import StrEnum
from itertools import pairwise
from typing import Final, NamedTuple

from saanphaen.workflows.budget.ledger.contracts.values import Contract, PlacedShare, ShareKey, Terms, Version
from saanphaen.workflows.budget.ledger.reconciliation import SpendingFigure
from saanphaen.workflows.core.fiscal_years import fiscal_year_start


class Source(StrEnum):
    """Where an amount comes from."""

    SHEET = "sheet"
    REPORT = "report"
    ACTIVITIES = "activities"  # The sum of the activities that a project's row covers.
    CONTRACTS = "contracts"
    CONTRACT = "contract"
    CUTS = "cuts"  # What amendments and cancellations have taken from the contracts.


class Cause(StrEnum):
    """Why the figures of an activity disagree."""

    RECORDED_TWICE = "recorded_twice"
    BELOW_CONTRACTS = "below_contracts"
    BELOW_ACTIVITIES = "below_activities"
    CANCELLED_CONTRACT = "cancelled_contract"  # The total may still list it, beside its successor.
    TOTALS_DIFFER = "totals_differ"
    PAYMENTS_DIFFER = "payments_differ"


class StatedAmount(NamedTuple):
    """An amount according to one source on one day."""

    source: Source
    day: dt.date
    satang: int


class Disagreement(NamedTuple):
    """Two amounts of an activity that cannot both be right. `number` names a contract that is recorded twice."""

    cause: Cause
    amounts: tuple[StatedAmount, StatedAmount]
    number: str = ""


class Spent(NamedTuple):
    """The figure that counts for an activity on a day, and the first cause for which its sources disagree."""

    figure: SpendingFigure
    disagreement: Disagreement | None = None

    @property
    def dispute(self) -> str:
        """A text that identifies the disagreement with its amounts, or an empty one if the sources agree."""
        if self.disagreement is None:
            return ""
        amounts = (*(amount.satang for amount in self.disagreement.amounts), self.figure.used)
        return ":".join(map(str, (self.disagreement.cause, *amounts)))


class _Stated(NamedTuple):
    """A figure's payments and total, with the earlier payments if it states none."""

    figure: SpendingFigure
    paid: int
    total: int | None

    def amount(self, satang: int) -> StatedAmount:
        return StatedAmount(Source.REPORT if self.figure.report_id else Source.SHEET, self.figure.as_of, satang)


class _Contracts(NamedTuple):
    """The shares in force on a day, the sum of all cuts until then, and any live number that is recorded twice."""

    amount: int
    cuts: int
    repetition: Disagreement | None


_NO_CONTRACTS: Final = _Contracts(0, 0, None)


@dataclass(frozen=True, slots=True)
class ActivitySpending:
    """The dated facts about one activity's spending. The shares leave out withdrawn contracts."""

    figures: Sequence[SpendingFigure] = ()  # From sheets and reports, in the order that `in_order` gives.
    shares: Sequence[PlacedShare] = ()
    project_shares: Sequence[PlacedShare] = ()  # Those of all the project's activities, which may repeat a number.
    # A year end asks for the same days several times.
    _results: dict[object, Spent] = field(default_factory=dict, init=False, repr=False, compare=False)

    def on(self, day: dt.date = dt.date.max, *, compare_totals: bool = True) -> Spent:
        """Return the money of a day. Without `compare_totals`, a total that is too low is no disagreement."""
        return self._result(day, day, compare_totals=compare_totals)

    def closing(self, last_day: dt.date, recorded_on: dt.date) -> Spent:
        """Return the money of a fiscal year's last day, for a year end that was first recorded on `recorded_on`.

        Offices often report the last quarter in October, and a total does not say when its contracts were signed.
        Without a total of the last day, the next one therefore counts, less the contracts recorded as signed since.
        """
        return self._result(last_day, self.first_total_day(last_day, recorded_on) or last_day, compare_totals=True)

    def first_total_day(self, start: dt.date, end: dt.date) -> dt.date | None:
        """Return the first day of a period that has a total."""
        days = (figure.known_on for figure in self.figures if figure.committed is not None)
        return min((day for day in days if start <= day <= end), default=None)

    @property
    def contract_days(self) -> list[dt.date]:
        """The days on which a share changed. A share begins no earlier than its fiscal year."""
        days = {
            max(day, fiscal_year_start(share.key.fiscal_year))
            for share in self.shares
            for day in share.contract.days
            if share.amount(day) != share.amount(day - dt.timedelta(days=1))
        }
        return sorted(days)

    @property
    def last_office_day(self) -> dt.date | None:
        """The date of the office's latest report or change of a contract."""
        reported = (figure.as_of for figure in self.figures if figure.report_id)
        return max((*reported, *self.contract_days), default=None)

    @property
    def stated_totals(self) -> list[int | None]:
        """The total that each of `figures` states."""
        return [entry.total for entry in self._stated(dt.date.max)]

    @property
    def latest_total(self) -> StatedAmount | None:
        """The total that is taken to include every contract signed up to its day."""
        stated = next((stated for stated in reversed(self._stated(dt.date.max)) if stated.total is not None), None)
        return stated.amount(stated.total or 0) if stated else None

    def contracted(self, day: dt.date = dt.date.max) -> int:
        """Return the sum of the shares in force on a day, with each live number once."""
        return self._contracts(day).amount

    def counted_already(self, key: ShareKey, signed_on: dt.date, satang: int) -> int:
        """Return how much of a further share would only explain money that counts already."""
        terms = Terms(satang, signed_on, shares={key: satang})
        contract = Contract(0, 0, key.fiscal_year, 0, "", {0: Version(0, terms, None, is_cancelled=False, reason="")})
        with_share = replace(self, shares=[*self.shares, PlacedShare(contract, key)])
        return satang - (with_share.on().figure.used - self.on().figure.used)

    def _result(self, day: dt.date, figures_until: dt.date, *, compare_totals: bool) -> Spent:
        key = day, figures_until, compare_totals
        if key not in self._results:
            self._results[key] = self._apply_rule(day, figures_until, compare_totals=compare_totals)
        return self._results[key]

    def _apply_rule(self, day: dt.date, figures_until: dt.date, *, compare_totals: bool) -> Spent:
        stated = self._stated(figures_until)
        totals = [entry for entry in stated if entry.total is not None]
        now = self._contracts(day)
        paid = stated[-1].paid if stated else 0
        unexplained = 0
        causes = [now.repetition]
        since_total = stated
        if totals:
            unexplained, total_causes = self._beyond_contracts(totals, now)
            causes += total_causes if compare_totals else []
            since_total = stated[stated.index(totals[-1]) :]
        for entry in since_total:
            unexplained = max(unexplained, min(entry.paid, paid) - self.contracted(entry.figure.as_of))
        causes.append(_contradicting_payments(stated))
        figure = self._figure(stated, day, paid, now.amount + unexplained)
        return Spent(figure, next(filter(None, causes), None))

    def _beyond_contracts(self, totals: Sequence[_Stated], now: _Contracts) -> tuple[int, list[Disagreement | None]]:
        """Return the part of the latest total that no contract explains, and what speaks against that total."""
        latest = totals[-1]
        total = latest.total or 0
        day = latest.figure.as_of
        then = self._contracts(day)
        unexplained = max(0, total - then.amount)
        signed_since = max(0, now.amount - then.amount + now.cuts - then.cuts)
        let_again = max(0, min(unexplained, total - latest.paid, then.cuts, signed_since))
        causes: list[Disagreement | None] = []
        if max(0, total) < then.amount:
            contracts = StatedAmount(Source.CONTRACTS, day, then.amount)
            causes.append(Disagreement(Cause.BELOW_CONTRACTS, (latest.amount(total), contracts)))
        if let_again:
            cuts = StatedAmount(Source.CUTS, day, then.cuts)
            causes.append(Disagreement(Cause.CANCELLED_CONTRACT, (latest.amount(total), cuts)))
        if older := _latest_of_other_source(totals):
            expected = (older.total or 0) + then.amount - self.contracted(older.figure.as_of)
            if _contradicts(older, expected, latest, total):
                amounts = older.amount(older.total or 0), latest.amount(total)
                causes.append(Disagreement(Cause.TOTALS_DIFFER, amounts))
        return unexplained - let_again, causes

    def _figure(self, stated: Sequence[_Stated], day: dt.date, paid: int, used: int) -> SpendingFigure:
        """Return the result with the date and source of the latest figure.

        Without a total or a contract, the commitments are unknown. A contract states that nothing is paid until a
        figure says otherwise.
        """
        signed_days = [signed for share in self.shares if (signed := share.contract.terms.signed_on) <= day]
        knows_committed = bool(signed_days) or any(entry.total is not None for entry in stated)
        knows_paid = bool(signed_days) or any(entry.figure.paid is not None for entry in stated)
        amounts = max(0, used - paid) if knows_committed else None, paid if knows_paid else None
        if stated:
            return SpendingFigure(stated[-1].figure.as_of, *amounts, stated[-1].figure.report_id)
        changed_days = [changed for changed in self.contract_days if changed <= day]
        return SpendingFigure(max((*signed_days, *changed_days), default=day), *amounts)

    def _stated(self, until: dt.date) -> list[_Stated]:
        stated = []
        paid = 0
        for figure in self.figures:
            if figure.known_on <= until:
                paid = paid if figure.paid is None else figure.paid
                stated.append(_Stated(figure, paid, None if figure.committed is None else paid + figure.committed))
        return stated

    def _contracts(self, day: dt.date) -> _Contracts:
        if not self.shares:
            return _NO_CONTRACTS
        own_ids = {share.contract.id for share in self.shares}
        copy_ids = set()
        repetition = None
        for (counted, amount), *copies in _repeated_numbers(self.project_shares, day):
            copy_ids |= {copy.id for copy, _amount in copies}
            if not own_ids.isdisjoint({counted.id, *(copy.id for copy, _amount in copies)}):
                copy, copy_amount = copies[0]
                first = StatedAmount(Source.CONTRACT, counted.terms.signed_on, amount)
                second = StatedAmount(Source.CONTRACT, copy.terms.signed_on, copy_amount)
                repetition = Disagreement(Cause.RECORDED_TWICE, (first, second), counted.terms.number)
        amount = sum(share.amount(day) for share in self.shares if share.contract.id not in copy_ids)
        return _Contracts(amount, sum(_cuts(share, day) for share in self.shares), repetition)


def in_order(sheets: Sequence[SpendingFigure], reports: Sequence[SpendingFigure]) -> list[SpendingFigure]:
    """Merge two lists that are each oldest first. A report follows a sheet of the same day, so the report counts.

    A report whose payments are withdrawn has its whole total as `committed`. That total includes the earlier payments.
    """
    figures = sorted((*sheets, *reports), key=lambda figure: figure.as_of)
    paid = 0
    for index, figure in enumerate(figures):
        if figure.paid is not None:
            paid = figure.paid
        elif figure.report_id and figure.committed:
            figures[index] = figure._replace(committed=max(0, figure.committed - paid))
    return figures


def _repeated_numbers(shares: Sequence[PlacedShare], day: dt.date) -> Iterator[list[tuple[Contract, int]]]:
    """Yield each group of live contracts that are one contract, with their shares. The highest comes first."""
    contracts = {share.contract.id: share.contract for share in shares}
    if len(contracts) <= 1:
        return
    amounts: Counter[int] = Counter()
    for share in shares:
        amounts[share.contract.id] += share.amount(day)
    groups = defaultdict(list)
    for contract_id, contract in contracts.items():
        has_ended = contract.cancelled_on is not None and contract.cancelled_on <= day
        if amounts[contract_id] and not has_ended:
            groups[contract.terms.identity].append((contract, amounts[contract_id]))
    for group in groups.values():
        if len(group) > 1:
            yield sorted(group, key=lambda entry: (-entry[1], entry[0].id))


def _cuts(share: PlacedShare, until: dt.date) -> int:
    amounts = [share.amount(day) for day in sorted(share.contract.days) if day <= until]
    return sum(max(0, before - after) for before, after in pairwise(amounts))


def _latest_of_other_source(stated: Sequence[_Stated]) -> _Stated | None:
    """Return the latest sheet if the last entry is a report, or else the latest report."""
    is_report = bool(stated[-1].figure.report_id)
    return next((entry for entry in reversed(stated) if bool(entry.figure.report_id) != is_report), None)


def _contradicts(older: _Stated, expected: int, newer: _Stated, satang: int) -> bool:
    """Return whether an amount to date has fallen, or differs between two sources of the same day."""
    return satang < expected or (older.figure.as_of == newer.figure.as_of and satang != expected)


def _contradicting_payments(stated: Sequence[_Stated]) -> Disagreement | None:
    payments = [entry for entry in stated if entry.figure.paid is not None]
    older = _latest_of_other_source(payments) if payments else None
    if older is None or not _contradicts(older, older.paid, payments[-1], payments[-1].paid):
        return None
    return Disagreement(Cause.PAYMENTS_DIFFER, (older.amount(older.paid), payments[-1].amount(payments[-1].paid)))
