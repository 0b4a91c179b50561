"""Compare an indicator's targets with its latest measured value."""

from __future__ import annotations

from decimal import Decimal

from saanphaen.workflows.plans.content.objects.kinds import Indicator
from saanphaen.workflows.plans.content.objects.values import Direction


def latest_measurement(indicator: Indicator) -> tuple[int, Decimal] | None:
    """Return the year and value of the latest actual value or baseline. An undated baseline has the year 0."""
    measured = {indicator.baseline.year or 0: indicator.baseline.value} if indicator.baseline else {}
    measured |= {yearly.year: yearly.actual for yearly in indicator.values if yearly.actual is not None}
    return max(measured.items(), default=None)


def surpassed_targets(indicator: Indicator) -> dict[int, Decimal]:
    """Return, by year, the later targets that are worse than the latest measured value.

    Imported indicators have no direction, so their first and last targets determine it.
    """
    targets = sorted((yearly.year, yearly.target) for yearly in indicator.values if yearly.target is not None)
    measured = latest_measurement(indicator)
    if measured is None or not targets:
        return {}
    trend = {Direction.UP: Decimal(1), Direction.DOWN: Decimal(-1), None: targets[-1][1] - targets[0][1]}
    measured_year, value = measured
    return {
        year: target
        for year, target in targets
        if year > measured_year and (value - target) * trend[indicator.direction] > 0
    }
