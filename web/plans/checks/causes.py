"""Summarises the findings of a plan's automatic checks as one line per cause."""

from __future__ import annotations

from collections.abc import Iterable

from saanphaen.web.core.text.finding_kinds import FindingGroup, by_cause
from saanphaen.web.core.text.formatting import number
from saanphaen.workflows.plans.content.checks.causes import by_seriousness
from saanphaen.workflows.plans.content.checks.findings import PLAN_LEVEL_GAPS, ContentFinding


def causes_of(findings: Iterable[ContentFinding]) -> list[FindingGroup[ContentFinding]]:
    """Group findings by cause, most serious first."""
    return by_cause(sorted(findings, key=by_seriousness), lambda finding: finding)


def cause_lines(findings: Iterable[ContentFinding]) -> list[str]:
    """Return one translated line with a count for each cause, most serious first. The caller filters the findings."""
    return [
        cause.words if cause.code in PLAN_LEVEL_GAPS else f"{cause.words.removesuffix('.')}: {number(len(cause.lines))}"
        for cause in causes_of(findings)
    ]
