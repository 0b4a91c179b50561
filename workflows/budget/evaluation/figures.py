"""The figures of an evaluation. Concluded evaluations store them as JSON, so a new field needs a default.

An evaluation compares a plan with the budget ledger and the progress reports, for each development issue (theme of the
plan). Years are in the Buddhist era, amounts are in satang (1/100 baht), and None means unknown.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass, field, fields
from decimal import Decimal
from enum import StrEnum
from typing import Final, NamedTuple, TypeAlias

from saanphaen.workflows.budget.ledger.breakdown import EXCESSES, PARTS, BudgetBreakdown
from saanphaen.workflows.budget.monitoring.indicators import IndicatorState
from saanphaen.workflows.budget.monitoring.project_status import ProjectStatus

# The key of a note about the whole evaluation instead of one issue.
OVERALL: Final = "overall"
# The key of the group of projects and indicators that belong to no issue.
NO_ISSUE: Final = "none"
AMOUNTS: Final = ("planned", "budget", *PARTS, *EXCESSES, "carried")
Money: TypeAlias = dict[str, int]
"""Satang by the names in `AMOUNTS`. Unknown amounts are omitted. Carried-over money also counts in one of `PARTS`."""


class DeliveryResult(StrEnum):
    """A coarse form of a project's status, used to combine the statuses of several years."""

    FINISHED = "finished"
    FINISHED_LATE = "finished_late"
    RUNNING = "running"
    LATE = "late"
    DROPPED = "dropped"
    NOT_FUNDED = "not_funded"
    # The project's year has not begun.
    NOT_DUE = "not_due"
    # The unit's administration budget, which has no work to finish.
    ADMINISTRATION = "administration"
    UNREPORTED = "unreported"
    # No budget is recorded for the project's year.
    NO_LEDGER = "no_ledger"

    @property
    def is_gap(self) -> bool:
        """Whether missing data hides the real result."""
        return self in {DeliveryResult.UNREPORTED, DeliveryResult.NO_LEDGER}


RESULT_STATUSES: Final = {
    DeliveryResult.FINISHED: ProjectStatus.FINISHED,
    DeliveryResult.FINISHED_LATE: ProjectStatus.FINISHED,
    DeliveryResult.RUNNING: ProjectStatus.IN_PROGRESS,
    DeliveryResult.LATE: ProjectStatus.LATE,
    DeliveryResult.DROPPED: ProjectStatus.DROPPED,
    DeliveryResult.NOT_FUNDED: ProjectStatus.NOT_FUNDED,
    DeliveryResult.ADMINISTRATION: ProjectStatus.ADMINISTRATION,
    DeliveryResult.UNREPORTED: ProjectStatus.UNREPORTED,
}
"""The status to show for a result when no single budget year of the project has that result."""
OUTCOMES: Final[tuple[str, ...]] = (*ProjectStatus, DeliveryResult.NOT_DUE, DeliveryResult.NO_LEDGER)
"""The statuses, and the two reasons why a project of the plan has none."""


class YearMeasurement(NamedTuple):
    """An indicator's values in one year."""

    year: int
    target: Decimal | None
    actual: Decimal | None


@dataclass(slots=True)
class IndicatorResult:
    """An indicator with its targets and results."""

    key: str
    name: str
    unit: str
    state: IndicatorState
    values: list[YearMeasurement]
    removed: bool = False  # Whether a revision of the plan removed the indicator.

    @property
    def is_gap(self) -> bool:
        """Whether missing data prevents a comparison with the target."""
        return self.state not in {IndicatorState.ON_TRACK, IndicatorState.BEHIND}


class CompletionCheckResult(NamedTuple):
    """A check of a project some years after its completion. The verdict is empty until the check is done."""

    # The number of years after completion.
    years: int
    # The day of the site visit, or the anniversary of the completion while the check is open.
    on: dt.date
    verdict: str = ""
    finding: str = ""


@dataclass(slots=True)
class ProjectYear:
    """A project in one budget year."""

    fiscal_year: int
    year_id: int
    project_id: int
    result: DeliveryResult
    reported_on: dt.date | None
    outputs: str
    obstacles: list[str] = field(default_factory=list)
    risks: list[str] = field(default_factory=list)
    checks: list[CompletionCheckResult] = field(default_factory=list)
    owner: str = ""
    # The first expected end that was reported.
    first_end: dt.date | None = None
    expected_end: dt.date | None = None  # Set only while the work is in progress.
    finished_on: dt.date | None = None
    stop_reason: str = ""
    status: ProjectStatus | None = None  # Missing in older stored figures, where `load_frozen_figures` fills it in.


@dataclass(slots=True)
class ProjectResult:
    """A project of the plan, of the budget, or of both."""

    key: str
    name: str
    result: DeliveryResult = DeliveryResult.NO_LEDGER
    money: Money = field(default_factory=dict)
    planned_years: list[int] = field(default_factory=list)
    years: list[ProjectYear] = field(default_factory=list)
    indicators: list[IndicatorResult] = field(default_factory=list)
    removed: bool = False  # Whether a revision of the plan removed the project.
    unlisted_years: list[int] = field(default_factory=list)  # Planned years whose budget omits the project.

    @property
    def status(self) -> ProjectStatus | None:
        """The status of the latest year that decides the result. None if that year is not in the ledger."""
        deciding = (year.status for year in reversed(self.years) if year.result == self.result)
        return next(deciding, RESULT_STATUSES.get(self.result))

    @property
    def stages(self) -> list[ProjectYear]:
        """The project's years if their statuses differ, so that one status would hide a part of the result."""
        return self.years if len({year.status for year in self.years}) > 1 else []

    @property
    def outcome(self) -> str:
        """The project's status, or its result if it has no status. The value is one of `OUTCOMES`."""
        return self.status or self.result

    @property
    def has_problems(self) -> bool:
        """Whether any report has named an obstacle or a risk."""
        return any(year.obstacles or year.risks for year in self.years)

    @property
    def lacks_spending(self) -> bool:
        """Whether the project has a budget that no spending statement covers."""
        return bool(self.money.get("budget")) and "paid" not in self.money

    @property
    def checks(self) -> list[CompletionCheckResult]:
        """The checks after completion, from all of the project's years."""
        return [check for year in self.years for check in year.checks]


@dataclass(slots=True)
class IssueResult:
    """The results of a development issue. A project that serves several issues counts under the first."""

    key: str
    name: str
    indicators: list[IndicatorResult] = field(default_factory=list)
    projects: list[ProjectResult] = field(default_factory=list)

    @property
    def counts(self) -> dict[str, int]:
        """The number of projects by outcome."""
        return _count_by_outcome(self.projects)

    @property
    def money(self) -> Money:
        """The total money of the issue's projects."""
        return sum_money(project.money for project in self.projects)


@dataclass(slots=True)
class YearResult:
    """A year's totals with their dates. They include money that belongs to no project."""

    fiscal_year: int
    year_id: int | None = None
    money: Money = field(default_factory=dict)
    budget_on: dt.date | None = None
    paid_on: dt.date | None = None


@dataclass(slots=True)
class EvaluationFigures:
    """All figures of an evaluation, as they were known on one day."""

    as_of: dt.date
    has_plan: bool
    years: list[YearResult]  # Only years that are in the ledger or have begun.
    issues: list[IssueResult]

    @property
    def projects(self) -> list[ProjectResult]:
        """All projects, by issue."""
        return [project for issue in self.issues for project in issue.projects]

    @property
    def indicators(self) -> list[IndicatorResult]:
        """All indicators except those of single projects."""
        return [indicator for issue in self.issues for indicator in issue.indicators]

    @property
    def counts(self) -> dict[str, int]:
        """The number of projects by outcome."""
        return _count_by_outcome(self.projects)

    @property
    def money(self) -> Money:
        """The money of all years."""
        return sum_money(year.money for year in self.years)

    @property
    def outside_projects(self) -> Money:
        """The free funds and unmatched lines, which are the years' total minus the issues' total."""
        assigned = sum_money(issue.money for issue in self.issues)
        rest = {name: satang - assigned.get(name, 0) for name, satang in self.money.items()}
        return rest if any(rest.values()) else {}


def breakdown_to_amounts(breakdown: BudgetBreakdown) -> Money:
    """Return the known amounts of a breakdown."""
    amounts = {"budget": breakdown.budget, **breakdown.shown_amounts}
    return {name: satang for name, satang in amounts.items() if satang is not None}


def amounts_to_breakdown(money: Money) -> BudgetBreakdown:
    """Return the breakdown that stored amounts describe."""
    return BudgetBreakdown(**{part.name: money[part.name] for part in fields(BudgetBreakdown) if part.name in money})


def sum_money(parts: Iterable[Money]) -> Money:
    """Add up amounts. A sum is unknown only if all its parts are."""
    sums: Counter[str] = Counter()
    for part in parts:
        sums.update(part)
    return {name: sums[name] for name in AMOUNTS if name in sums}


def _count_by_outcome(projects: Iterable[ProjectResult]) -> dict[str, int]:
    counts = Counter(project.outcome for project in projects)
    return {outcome: counts[outcome] for outcome in OUTCOMES if counts[outcome]}
