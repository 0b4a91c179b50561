"""Summarises an edition for the plan's page and its signer: vision, money by issue and main indicators.

An issue is one of the plan's strategic themes. Amounts are in satang.
"""

from __future__ import annotations

import hashlib
from collections import defaultdict
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from sqlalchemy.orm import Session

from saanphaen.engine import Cache
from saanphaen.workflows.plans.content.diff.substance import is_plan_level
from saanphaen.workflows.plans.content.errors import SealBroken
from saanphaen.workflows.plans.content.objects.funders import FunderTotals, totals_by_funder
from saanphaen.workflows.plans.content.objects.issue_numbers import numbered_issues
from saanphaen.workflows.plans.content.objects.kinds import Indicator, Project, Target
from saanphaen.workflows.plans.content.objects.project_issues import issues_of
from saanphaen.workflows.plans.content.objects.rows import content_from_file
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.values import Horizon, YearValue
from saanphaen.workflows.plans.content.projects.budget_totals import unread_amounts
from saanphaen.workflows.plans.content.storage.sealing import read_content_bytes
from saanphaen.workflows.plans.models import PlanFile

MAX_INDICATORS: Final = 5


class Remainder(StrEnum):
    """The rows for projects that do not belong to exactly one issue of the plan."""

    SEVERAL = "several"
    NONE = "none"


@dataclass(frozen=True, slots=True)
class IssueMoney:
    """The projects of an issue. `key` is the issue's uid, or a `Remainder`, which has no label."""

    key: str
    label: str
    projects: int
    satang: int


@dataclass(frozen=True, slots=True)
class EditionOverview:
    """The summary of an edition. Each project counts in exactly one row of `issues`."""

    vision: str
    issues: tuple[IssueMoney, ...]
    funders: FunderTotals
    unreadable_count: int  # the number of unreadable amounts, which no sum includes
    indicators: tuple[tuple[Indicator, YearValue | None], ...]  # each with its last target
    indicator_count: int
    without_baseline: int
    without_target: int

    @property
    def satang(self) -> int:
        """The total of the plan."""
        return sum(issue.satang for issue in self.issues)

    @property
    def projects(self) -> int:
        """The number of projects in the plan."""
        return sum(issue.projects for issue in self.issues)


_overviews: Final = Cache[str, EditionOverview](500)


def find_overview(session: Session, file_id: int, sha256: str) -> EditionOverview | None:
    """Return the overview of a content file, which is read once for each hash, or None if it cannot be read."""
    if (overview := _overviews.get(sha256)) is not None:
        return overview
    file = session.get(PlanFile, file_id)
    if file is None:
        return None
    try:
        file_bytes = read_content_bytes(session, file)
    except SealBroken:
        return None
    overview = overview_of(content_from_file(file_bytes))
    _overviews.put(hashlib.sha256(file_bytes).hexdigest(), overview)  # A draft may have changed since it was listed.
    return overview


def overview_of(content: Content) -> EditionOverview:
    """Return the overview. Indicators that have a target and a baseline come first."""
    visions = sorted(content.every(Target), key=lambda target: target.body.horizon is not Horizon.FIVE_YEARS)
    indicators = [
        (item.body, _last_target(item.body)) for item in content.every(Indicator) if is_plan_level(content, item)
    ]
    indicators.sort(key=lambda row: (row[1] is None, row[0].baseline is None))
    return EditionOverview(
        vision=next((target.body.name for target in visions if target.body.name), ""),
        issues=_money_by_issue(content),
        funders=totals_by_funder(content),
        unreadable_count=unread_amounts(content),
        indicators=tuple(indicators[:MAX_INDICATORS]),
        indicator_count=len(indicators),
        without_baseline=sum(indicator.baseline is None for indicator, _target in indicators),
        without_target=sum(target is None for _indicator, target in indicators),
    )


def _last_target(indicator: Indicator) -> YearValue | None:
    targets = (value for value in indicator.values if value.target is not None)
    return max(targets, key=lambda value: value.year, default=None)


def _money_by_issue(content: Content) -> tuple[IssueMoney, ...]:
    amounts: dict[str, list[int]] = defaultdict(list)
    for project in content.every(Project):
        keys = [Remainder.NONE if isinstance(issue, str) else issue.uid for issue in issues_of(content, project)]
        key = Remainder.SEVERAL if len(set(keys)) > 1 else next(iter(keys), Remainder.NONE)
        amounts[key].append(sum(content.money(project.uid).values()))
    labels = {uid: issue.label for uid, issue in numbered_issues(content).items()}
    labels |= {remainder.value: "" for remainder in Remainder if remainder in amounts}
    return tuple(IssueMoney(key, label, len(amounts[key]), sum(amounts[key])) for key, label in labels.items())
