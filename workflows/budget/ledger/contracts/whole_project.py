"""Decides what a project has paid and committed on a day, if a sheet has one row for several of its activities.

The rule: the higher of the row, under the rule in `committed.py`, and the sum of the activities counts. Commitments
that offices have reported since the row stay committed. The row's payments end when every funded activity has newer
ones, and the whole row ends when each has a newer total. The row is never divided. Amounts are in satang.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from saanphaen.workflows.budget.ledger.contracts.committed import (
    ActivitySpending,
    Cause,
    Disagreement,
    Source,
    Spent,
    StatedAmount,
)
from saanphaen.workflows.budget.ledger.contracts.values import PlacedShare
from saanphaen.workflows.budget.ledger.reconciliation import SpendingFigure, known_sum


class _Newer(NamedTuple):
    """The ids of the activities that have payments, and of those that have a total, from after the row."""

    payments: set[int]
    totals: set[int]


@dataclass(frozen=True, slots=True)
class ProjectSpending:
    """The dated facts about the activities that a row covers."""

    row: ActivitySpending  # The row's figures, with the shares of all the activities.
    activities: Mapping[int, ActivitySpending]
    funded_ids: Collection[int]  # Only these activities are asked for reports.
    parts: Mapping[dt.date, Collection[int]]  # By day, the activities whose lines in a sheet are a part of the row.
    # By activity id, the budgets to which commitments are limited, as they are at the year end.
    limits: Mapping[int, int] = field(default_factory=dict)

    @property
    def shares(self) -> Sequence[PlacedShare]:
        """The activities' shares in contracts."""
        return self.row.shares

    @property
    def has_ended(self) -> bool:
        """Whether every funded activity has a total from after the latest row."""
        return self._newer(self.row.figures[-1], dt.date.max).totals.issuperset(self.funded_ids)

    @property
    def knows_commitments(self) -> bool:
        """Whether the row states commitments, or else each funded activity does."""
        own = (self.activities[key].on().figure.committed for key in self.funded_ids)
        return self.row.latest_total is not None or None not in own

    def has_newer_payments(self, activity_id: int) -> bool:
        """Return whether an activity's own payments are from after the latest row."""
        return activity_id in self._newer(self.row.figures[-1], dt.date.max).payments

    def on(self, day: dt.date = dt.date.max, *, compare_totals: bool = True) -> Spent:
        """Return the money of a day, and any disagreement of the row. The activities have their own ones."""
        own = {key: spending.on(day).figure for key, spending in self.activities.items()}
        row = self.row.on(day, compare_totals=compare_totals)
        return self._apply_rule(own, row, day, day, compare_totals=compare_totals)

    def closing(self, last_day: dt.date, recorded_on: dt.date) -> Spent:
        """Return the money of a fiscal year's last day, with the first disagreement of an activity or the row.

        As for an activity, the first total from that day on counts, whether the row or all the activities give it.
        """
        activity_days = [self.activities[key].first_total_day(last_day, recorded_on) for key in self.funded_ids]
        complete_on = None if None in activity_days else max(filter(None, activity_days))
        until = min(filter(None, (self.row.first_total_day(last_day, recorded_on), complete_on, recorded_on)))
        own = {key: spending.closing(last_day, until) for key, spending in self.activities.items()}
        figures = {key: spent.figure for key, spent in own.items()}
        row_until = self.row.first_total_day(last_day, until) or last_day
        spent = self._apply_rule(figures, self.row.closing(last_day, until), row_until, last_day, until)
        return spent._replace(disagreement=_first(entry.disagreement for entry in (*own.values(), spent)))

    def _apply_rule(
        self,
        own: Mapping[int, SpendingFigure],
        counted_row: Spent,
        row_until: dt.date,
        day: dt.date,
        totals_until: dt.date = dt.date.min,
        *,
        compare_totals: bool = True,
    ) -> Spent:
        summed = _sum_figures(own.values())
        row = next((figure for figure in reversed(self.row.figures) if figure.known_on <= row_until), None)
        if row is None:
            return Spent(self._within_limits(summed, own))
        if not summed.is_stated and None not in (row.paid, row.committed):
            return Spent(row._replace(changed_on=None))
        newer = self._newer(row, day, totals_until)
        has_ended = newer.totals.issuperset(self.funded_ids)
        have_payments_ended = has_ended or newer.payments.issuperset(self.funded_ids)
        figure = summed
        if not has_ended:
            known = (summed.paid,) if have_payments_ended else (summed.paid, counted_row.figure.paid)
            paid = max((satang for satang in known if satang is not None), default=None)
            reported_since = sum(own[key].committed or 0 for key in newer.payments | newer.totals)
            used = max(counted_row.figure.used, (paid or 0) + reported_since, summed.used)
            knows_committed = summed.committed is not None or counted_row.figure.committed is not None
            as_of = summed.as_of if have_payments_ended else row.as_of
            figure = SpendingFigure(as_of, max(0, used - (paid or 0)) if knows_committed else None, paid)
        causes = [None if has_ended else self._row_too_low(row, counted_row, day, compare_totals=compare_totals)]
        if have_payments_ended and (summed.paid or 0) < (row.paid or 0):
            causes.append(_compare(Cause.PAYMENTS_DIFFER, row, row.paid or 0, summed.as_of, summed.paid or 0))
        if has_ended and compare_totals and row.committed is not None and summed.used < counted_row.figure.used:
            causes.append(_compare(Cause.TOTALS_DIFFER, row, row.used, summed.as_of, summed.used))
        return Spent(self._within_limits(figure, own), _first(causes))

    def _newer(self, row: SpendingFigure, day: dt.date, totals_until: dt.date = dt.date.min) -> _Newer:
        """Find the figures up to a day that follow a row. Those of its own day do too, unless they are a part of it.

        At the year end, an activity's figures count up to its first total from that day to `totals_until`.
        """
        newer = _Newer(set(), set())
        for key, spending in self.activities.items():
            until = spending.first_total_day(day, totals_until) or day
            for figure in spending.figures:
                is_part = not figure.report_id and key in self.parts[row.known_on]
                follows_row = figure.as_of > row.known_on if is_part else figure.as_of >= row.known_on
                if follows_row and figure.known_on <= until:
                    newer.payments.update(() if figure.paid is None else (key,))
                    newer.totals.update(() if figure.committed is None else (key,))
        return newer

    def _row_too_low(
        self, row: SpendingFigure, counted: Spent, day: dt.date, *, compare_totals: bool
    ) -> Disagreement | None:
        """Return why a row cannot be right, if its contracts or its activities had used more on its day."""
        if counted.disagreement and counted.disagreement.cause != Cause.RECORDED_TWICE:
            return counted.disagreement
        then = _sum_figures(spending.on(min(row.as_of, day)).figure for spending in self.activities.values())
        if row.paid is not None and then.paid is not None and row.paid < then.paid:
            return _compare(Cause.BELOW_ACTIVITIES, row, row.paid, row.as_of, then.paid)
        total = self.row.on(row.known_on).figure.used
        if compare_totals and row.committed is not None and then.is_stated and total < then.used and row.as_of <= day:
            return _compare(Cause.BELOW_ACTIVITIES, row, total, row.as_of, then.used)
        return None

    def _within_limits(self, figure: SpendingFigure, own: Mapping[int, SpendingFigure]) -> SpendingFigure:
        """Leave out the commitments that exceed their activities' budgets, because no other activity can pay them."""
        missing = sum(max(0, min(own[key].used - limit, own[key].committed or 0)) for key, limit in self.limits.items())
        return figure._replace(committed=max(0, figure.committed - missing)) if figure.committed and missing else figure


def _sum_figures(figures: Iterable[SpendingFigure]) -> SpendingFigure:
    """Add up activities' figures. The sum has the date of the oldest one that states an amount."""
    stated = [figure for figure in figures if figure.is_stated]
    return SpendingFigure(
        min((figure.as_of for figure in stated), default=dt.date.max),
        known_sum(figure.committed for figure in stated),
        known_sum(figure.paid for figure in stated),
    )


def _compare(cause: Cause, row: SpendingFigure, stated: int, day: dt.date, summed: int) -> Disagreement:
    amounts = StatedAmount(Source.SHEET, row.as_of, stated), StatedAmount(Source.ACTIVITIES, day, summed)
    return Disagreement(cause, amounts)


def _first(disagreements: Iterable[Disagreement | None]) -> Disagreement | None:
    return next(filter(None, disagreements), None)
