"""Summarise findings as one line per cause."""

from __future__ import annotations

from collections.abc import Iterable

from web.text.finding_kinds import by_kind
from web.text.formatting import number
from workflows.content.findings import OF_THE_PLAN, Finding, by_weight


def cause_lines(findings: Iterable[Finding]) -> list[str]:
    """Return one translated line with a count for each cause, most serious first. The caller filters the findings."""
    return [
        cause.words if cause.code in OF_THE_PLAN else f"{cause.words.removesuffix('.')}: {number(len(cause.lines))}"
        for cause in by_kind(sorted(findings, key=by_weight), lambda one: one.code)
    ]
