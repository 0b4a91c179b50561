"""The government's cumulative spending targets. A month without a stated target has none."""

from __future__ import annotations

import csv
import datetime as dt
from collections.abc import Collection
from dataclasses import dataclass
from decimal import Decimal
from functools import cache
from importlib.resources import files
from typing import Final, NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.monitoring.national.figures import MEASURES, reports_visible_to
from saanphaen.workflows.budget.monitoring.national.models import SpendingReport, TargetEntry
from saanphaen.workflows.core.fiscal_years import fiscal_month_end
from saanphaen.workflows.core.places.geography import NATION

MONTHS: Final = range(1, 13)


class TargetSlot(NamedTuple):
    """The month, kind of expenditure and measure that a target applies to. Month 1 is October."""

    month: int
    # "all", "current" or "capital".
    expense: str
    # "paid", or "used" for paid plus committed.
    measure: str

    @property
    def name(self) -> str:
        """Identifies the slot in a form or an error."""
        return f"{self.measure}_{self.expense}_{self.month}"


class SpendingTarget(NamedTuple):
    """The share of the budget to reach by the last day of a month."""

    percent: Decimal
    due_on: dt.date
    source: str


@dataclass(frozen=True, slots=True)
class SpendingTargets:
    """The targets of one fiscal year."""

    slots: dict[TargetSlot, SpendingTarget]

    def series(self, measure: str = "used", expense: str = "all") -> list[SpendingTarget]:
        """Return the targets of one kind, the earliest first."""
        return [target for month in MONTHS if (target := self.slots.get(TargetSlot(month, expense, measure)))]

    def at(self, day: dt.date, measure: str = "used", expense: str = "all") -> SpendingTarget | None:
        """Return the target of the day's month, or else the next one. Callers should show its due date.

        Targets are never interpolated.
        """
        series = self.series(measure, expense)
        return next(
            (target for target in series if target.due_on >= day), self.slots.get(TargetSlot(12, expense, measure))
        )

    def last_due(self, day: dt.date, measure: str = "used", expense: str = "all") -> SpendingTarget | None:
        """Return the latest target that should have been reached by a day."""
        return next((target for target in reversed(self.series(measure, expense)) if target.due_on <= day), None)


def spending_targets_by_scope(
    session: Session, scopes: Collection[str], fiscal_year: int
) -> dict[str, SpendingTargets]:
    """Return each unit's targets. Entered ones replace those in imported reports, which replace the shipped ones."""
    targets_by_scope = {scope: SpendingTargets({}) for scope in scopes}

    def set_target(scope: str, slot: TargetSlot, percent: Decimal | str | None, source: str) -> None:
        target = (
            None
            if percent is None
            else SpendingTarget(Decimal(percent), fiscal_month_end(fiscal_year, slot.month), source)
        )
        for targets in targets_by_scope.values() if scope == NATION else [targets_by_scope[scope]]:
            if target:
                targets.slots[slot] = target
            else:
                targets.slots.pop(slot, None)

    for row in _shipped_targets():
        for measure in MEASURES if int(row["fiscal_year"]) == fiscal_year else ():
            set_target(
                NATION, TargetSlot(int(row["month"]), row["expense"], measure), row[measure] or None, row["source"]
            )
    reports = select(SpendingReport.scope, SpendingReport.targets, SpendingReport.file_name)
    reports = reports.where(reports_visible_to(scopes, fiscal_year))
    oldest_first = (SpendingReport.as_of, SpendingReport.scope == NATION, SpendingReport.id)
    for scope, report_targets, file_name in session.execute(reports.order_by(*oldest_first)):
        for month, expense, measure, percent in report_targets:
            set_target(scope, TargetSlot(month, expense, measure), percent, file_name)
    entries = select(TargetEntry).filter_by(fiscal_year=fiscal_year).where(TargetEntry.scope.in_({*scopes, NATION}))
    for entry in session.scalars(entries.order_by(TargetEntry.id)):
        set_target(entry.scope, TargetSlot(entry.month, entry.expense, entry.measure), entry.percent, entry.source)
    return targets_by_scope


def load_spending_targets(session: Session, scope: str, fiscal_year: int) -> SpendingTargets:
    """Return the targets that a unit, or the nation, sees."""
    return spending_targets_by_scope(session, [scope], fiscal_year)[scope]


@cache
def _shipped_targets() -> list[dict[str, str]]:
    text = files("saanphaen.workflows.budget.monitoring.national").joinpath("targets.csv").read_text("utf-8")
    return list(csv.DictReader(text.splitlines()))
