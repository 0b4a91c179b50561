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

from workflows.budget.monitoring.national.figures import MEASURES, visible_to
from workflows.budget.monitoring.national.models import SpendingReport, TargetEntry
from workflows.core.fiscal_years import fiscal_month_end
from workflows.organization.geography import NATION

MONTHS: Final = range(1, 13)


class Slot(NamedTuple):
    """What a target applies to. Month 1 is October."""

    month: int
    expense: str
    measure: str

    @property
    def name(self) -> str:
        """Identifies the slot in a form or an error."""
        return f"{self.measure}_{self.expense}_{self.month}"


class Target(NamedTuple):
    """The share of the budget to reach by the last day of a month."""

    percent: Decimal
    due_on: dt.date
    source: str


@dataclass(frozen=True, slots=True)
class Targets:
    """The targets of one fiscal year."""

    slots: dict[Slot, Target]

    def series(self, measure: str = "used", expense: str = "all") -> list[Target]:
        """Return the targets of one kind, the earliest first."""
        return [one for month in MONTHS if (one := self.slots.get(Slot(month, expense, measure)))]

    def at(self, day: dt.date, measure: str = "used", expense: str = "all") -> Target | None:
        """Return the target of the day's month, or else the next one. Show it with its date."""
        series = self.series(measure, expense)
        return next((one for one in series if one.due_on >= day), self.slots.get(Slot(12, expense, measure)))

    def last_due(self, day: dt.date, measure: str = "used", expense: str = "all") -> Target | None:
        """Return the latest target that should have been reached by a day."""
        return next((one for one in reversed(self.series(measure, expense)) if one.due_on <= day), None)


def targets_for(session: Session, scopes: Collection[str], fiscal_year: int) -> dict[str, Targets]:
    """Return each unit's targets. Entered ones replace those in imported reports, which replace the shipped ones."""
    found = {scope: Targets({}) for scope in scopes}

    def put(scope: str, slot: Slot, percent: Decimal | str | None, source: str) -> None:
        target = (
            None if percent is None else Target(Decimal(percent), fiscal_month_end(fiscal_year, slot.month), source)
        )
        for targets in found.values() if scope == NATION else [found[scope]]:
            if target:
                targets.slots[slot] = target
            else:
                targets.slots.pop(slot, None)

    for row in _shipped():
        for measure in MEASURES if int(row["fiscal_year"]) == fiscal_year else ():
            put(NATION, Slot(int(row["month"]), row["expense"], measure), row[measure] or None, row["source"])
    reports = select(SpendingReport.scope, SpendingReport.targets, SpendingReport.file_name)
    reports = reports.where(visible_to(scopes, fiscal_year))
    oldest_first = (SpendingReport.as_of, SpendingReport.scope == NATION, SpendingReport.id)
    for scope, stated, file_name in session.execute(reports.order_by(*oldest_first)):
        for month, expense, measure, percent in stated:
            put(scope, Slot(month, expense, measure), percent, file_name)
    entries = select(TargetEntry).filter_by(fiscal_year=fiscal_year).where(TargetEntry.scope.in_({*scopes, NATION}))
    for entry in session.scalars(entries.order_by(TargetEntry.id)):
        put(entry.scope, Slot(entry.month, entry.expense, entry.measure), entry.percent, entry.source)
    return found


def targets_of(session: Session, scope: str, fiscal_year: int) -> Targets:
    """Return the targets that a unit, or the nation, sees."""
    return targets_for(session, [scope], fiscal_year)[scope]


@cache
def _shipped() -> list[dict[str, str]]:
    text = files("workflows.budget.monitoring.national").joinpath("targets.csv").read_text("utf-8")
    return list(csv.DictReader(text.splitlines()))
