"""The snapshot of a budget year's projects and money that a planner releases to the public site.

Stored snapshots must stay readable, so new fields need defaults. Amounts are in satang (1/100 baht).
"""

from __future__ import annotations

import datetime as dt
import hashlib
from collections import defaultdict
from dataclasses import dataclass
from functools import cache, lru_cache
from typing import TYPE_CHECKING, Final

import orjson

from saanphaen.workflows.budget.ledger.breakdown import BudgetBreakdown, sum_breakdowns
from saanphaen.workflows.budget.monitoring.project_status import ProjectStatus

if TYPE_CHECKING:
    from cattrs import Converter

SHARED: Final = "shared"  # several districts, or none that is known
OUTSIDE: Final = "outside"  # money that belongs to no listed project


def holds_money(money: BudgetBreakdown) -> bool:
    """Return whether any part is non-zero, so that the row is needed to reach the year's total."""
    return any(money.parts.values())


@dataclass(frozen=True, slots=True)
class ReleasedActivity:
    """A funded activity, or all those for which a sheet has one row. It counts in one district, or in `SHARED`."""

    name: str
    district: str
    money: BudgetBreakdown


@dataclass(frozen=True, slots=True)
class ReleasedSpan:
    """The dates of work that spans years, and the ids that it had in those years on the day of the release."""

    first_year: int
    project_ids: tuple[int, ...]
    original_end: dt.date
    end: dt.date


@dataclass(frozen=True, slots=True)
class ReleasedContract:
    """A contract with its shares by fiscal year. `contractor` is empty unless it is a juristic person."""

    number: str
    contractor: str
    value: int
    signed_on: dt.date
    ends_on: dt.date | None
    cancelled_on: dt.date | None
    shares: tuple[tuple[int, int], ...]


@dataclass(frozen=True, slots=True)
class ReleasedProject:
    """A funded or cancelled project. Its status is that of the day of the release."""

    id: int
    uid: str
    name: str
    owner: str
    activities: tuple[ReleasedActivity, ...]
    spending_on: dt.date | None
    status: ProjectStatus
    cancelled: bool = False
    milestone: str | None = None
    percent: int | None = None
    late: bool = False
    reported_on: dt.date | None = None
    expected_end: dt.date | None = None
    finished_on: dt.date | None = None
    outputs: str = ""
    contracts: tuple[ReleasedContract, ...] = ()
    span: ReleasedSpan | None = None

    @property
    def districts(self) -> list[str]:
        """The districts of the activities."""
        return sorted({activity.district for activity in self.activities})

    def money(self, district: str = "") -> BudgetBreakdown:
        """Return the money of the whole project, or of its activities in one district."""
        return sum_breakdowns(activity.money for activity in self.activities if district in ("", activity.district))


@dataclass(frozen=True, slots=True)
class ReleaseSnapshot:
    """A year's projects. Together with `outside`, they add up to the ledger's total."""

    projects: tuple[ReleasedProject, ...]
    # The money that belongs to no listed project.
    outside: BudgetBreakdown
    budget_on: dt.date | None
    spending_on: dt.date | None
    # Money that projects no longer need and have given up. It is part of `outside.uncommitted`.
    leftover: int = 0

    def unused(self, district: str = "") -> int:
        """Return the part of the year's or a district's uncommitted money that is left over."""
        ended = (
            activity for project in self.projects if not project.status.is_running for activity in project.activities
        )
        unused_by_ended = sum(
            max(0, activity.money.uncommitted or 0) for activity in ended if district in ("", activity.district)
        )
        return unused_by_ended + (self.leftover if district in ("", OUTSIDE) else 0)

    @property
    def districts(self) -> dict[str, BudgetBreakdown]:
        """The money by district in the order of the codes, followed by `SHARED` and `OUTSIDE`."""
        parts = defaultdict(list)
        for project in self.projects:
            for activity in project.activities:
                parts[activity.district].append(activity.money)
        rest = {OUTSIDE: self.outside} if holds_money(self.outside) else {}
        return {code: sum_breakdowns(parts[code]) for code in sorted(parts)} | rest

    @property
    def total(self) -> BudgetBreakdown:
        """The money of the whole year."""
        return sum_breakdowns(self.districts.values())

    @property
    def impossible_projects(self) -> list[ReleasedProject]:
        """The projects with a negative part of a budget."""
        return [
            project
            for project in self.projects
            if not all(activity.money.is_possible for activity in project.activities)
        ]

    @property
    def is_possible(self) -> bool:
        """Whether no part of any budget is negative."""
        return self.outside.is_possible and not self.impossible_projects

    @property
    def sha256(self) -> str:
        """The hash by which a release is compared with its preview."""
        return hashlib.sha256(orjson.dumps(self)).hexdigest()

    def changed_projects(self, earlier: ReleaseSnapshot | None) -> list[ReleasedProject]:
        """Return the projects that an earlier release lacks or shows differently."""
        unchanged = set(earlier.projects) if earlier else set()
        return [project for project in self.projects if project not in unchanged]

    def removed_projects(self, earlier: ReleaseSnapshot | None) -> list[ReleasedProject]:
        """Return the projects of an earlier release that this one leaves out."""
        kept_ids = {project.id for project in self.projects}
        return [project for project in earlier.projects if project.id not in kept_ids] if earlier else []

    def project(self, project_id: int) -> ReleasedProject | None:
        """Return a project by the id that it has in the ledger."""
        return next((project for project in self.projects if project.id == project_id), None)


@lru_cache(maxsize=32)
def read_snapshot(content: str) -> ReleaseSnapshot:
    """Rebuild a snapshot from JSON in the current format."""
    return _converter().structure(orjson.loads(content), ReleaseSnapshot)


@cache
def _converter() -> Converter:
    from cattrs.preconf.orjson import make_converter

    return make_converter()
