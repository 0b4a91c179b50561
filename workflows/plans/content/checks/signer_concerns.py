"""Selects the findings that are shown to a signer."""

from __future__ import annotations

from typing import Final

from workflows.plans.content.checks.finding_types import OF_CITATIONS, OF_THE_PLAN, Finding, Gap

_ON_THE_PROMISE: Final = frozenset({*OF_THE_PLAN, *OF_CITATIONS, Gap.TARGET_GOES_BACK, Gap.TARGET_SURPASSED})


def concerns_signer(finding: Finding) -> bool:
    """Return whether a finding puts the plan's money or targets in doubt. Similar names alone do not."""
    is_about_money = finding.bears_on_total or finding.field.startswith("money")
    return finding.code in _ON_THE_PROMISE or (is_about_money and finding.code is not Gap.ALIKE)
