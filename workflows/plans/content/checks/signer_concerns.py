"""Selects the findings that are shown to a signer."""

from __future__ import annotations

from typing import Final

from saanphaen.workflows.plans.content.checks.finding_types import CITATION_GAPS, PLAN_LEVEL_GAPS, ContentFinding, Gap

_GAPS_AFFECTING_TARGETS: Final = frozenset(
    {*PLAN_LEVEL_GAPS, *CITATION_GAPS, Gap.TARGET_GOES_BACK, Gap.TARGET_SURPASSED}
)


def concerns_signer(finding: ContentFinding) -> bool:
    """Return whether a finding puts the plan's money or targets in doubt. Similar names alone do not."""
    is_about_money = finding.bears_on_total or finding.field.startswith("money")
    return finding.code in _GAPS_AFFECTING_TARGETS or (is_about_money and finding.code is not Gap.ALIKE)


def is_missing_part(finding: ContentFinding) -> bool:
    """Return whether an open finding leaves a gap in the plan book, for which a recipient would return it."""
    return finding.is_reported and (finding.code is Gap.EMPTY_CHAPTER or finding.code in PLAN_LEVEL_GAPS)
