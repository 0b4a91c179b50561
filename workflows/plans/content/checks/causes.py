"""Separates the causes of findings from their consequences, and ranks the causes.

A finding is a problem that an automatic check found in a plan, and `Gap` is its kind.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from typing import Final

from saanphaen.workflows.plans.content.checks.finding_types import (
    GAPS_AFFECTING_TOTAL,
    PLAN_LEVEL_GAPS,
    ContentFinding,
    Gap,
)
from saanphaen.workflows.plans.content.objects.kinds import Activity
from saanphaen.workflows.plans.content.objects.tree import Content
from saanphaen.workflows.plans.content.objects.unmatched_names import TARGET_KINDS

_UNRESOLVED: Final = (Gap.UNMATCHED, Gap.LINK_BROKEN)
_NO_ISSUES: Final = (Gap.PLAN_ONLY_PROJECTS, Gap.PLAN_WITHOUT_ISSUE)
# These three tables map a consequence to its possible causes in the same field, object or plan.
_CAUSED_IN_FIELD: Final[Mapping[Gap, tuple[Gap, ...]]] = {
    Gap.PROJECT_WITHOUT_ISSUE: _UNRESOLVED,
    Gap.PROJECT_WITHOUT_GUIDELINE: _UNRESOLVED,
    Gap.PROJECT_WITHOUT_INDICATOR: _UNRESOLVED,
    Gap.NO_BASELINE: (Gap.UNREADABLE,),
    Gap.NO_TARGET: (Gap.UNREADABLE,),
    Gap.NO_MONEY: (Gap.SUM_MISMATCH, Gap.UNREADABLE, Gap.SMALL_AMOUNT),
}
_CAUSED_IN_ITEM: Final[Mapping[Gap, tuple[Gap, ...]]] = {
    Gap.PROJECT_WITHOUT_GUIDELINE: (Gap.PROJECT_WITHOUT_ISSUE,),
    Gap.PROJECT_WITHOUT_ACTIVITY: (Gap.NO_MONEY,),  # entering a budget creates the activity
}
_CAUSED_IN_PLAN: Final[Mapping[Gap, tuple[Gap, ...]]] = {
    Gap.NEED_WITHOUT_ISSUE: _NO_ISSUES,
    Gap.PROJECT_WITHOUT_GUIDELINE: _NO_ISSUES,
    Gap.PROJECT_WITHOUT_INDICATOR: (Gap.PLAN_ONLY_PROJECTS,),
}
_MOST_SERIOUS_FIRST: Final = (*GAPS_AFFECTING_TOTAL, Gap.UNREADABLE, *PLAN_LEVEL_GAPS, Gap.TARGET_SURPASSED, *Gap)


def mark_consequences(content: Content, findings: Sequence[ContentFinding]) -> list[ContentFinding]:
    """Flag the open findings that another open finding explains. They remain listed, because rules may block them."""
    in_field = {(finding.code, *_location(content, finding)) for finding in findings if finding.is_open}
    in_item = {(code, uid) for code, uid, _field in in_field}
    in_plan = {code for code, _uid in in_item}

    def is_explained(finding: ContentFinding) -> bool:
        return (
            any((code, finding.uid, finding.field) in in_field for code in _CAUSED_IN_FIELD.get(finding.code, ()))
            or any((code, finding.uid) in in_item for code in _CAUSED_IN_ITEM.get(finding.code, ()))
            or not in_plan.isdisjoint(_CAUSED_IN_PLAN.get(finding.code, ()))
        )

    return [
        replace(finding, is_consequence=True) if finding.is_open and is_explained(finding) else finding
        for finding in findings
    ]


def by_seriousness(finding: ContentFinding) -> tuple[bool, int, int]:
    """Return a sort key: the total, the whole plan, other findings that affect decisions, then clerical gaps."""
    is_name = finding.code is Gap.UNMATCHED and finding.field in TARGET_KINDS
    return (
        not finding.bears_on_decision,
        _MOST_SERIOUS_FIRST.index(finding.code),
        [*TARGET_KINDS].index(finding.field) if is_name else 0,
    )


def _location(content: Content, finding: ContentFinding) -> tuple[str, str]:
    """Return the item and field of a finding, attributing any yearly amount to its project's total."""
    if not finding.field.startswith("money."):
        return finding.uid, finding.field
    item = content.items[finding.uid]
    return (item.parent if item.parent and isinstance(item.body, Activity) else item.uid), "total"
