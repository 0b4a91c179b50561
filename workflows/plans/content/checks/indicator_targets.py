"""Compare an indicator's targets with its latest measured value."""

from __future__ import annotations

from decimal import Decimal

from workflows.plans.content.objects.kinds import Indicator
from workflows.plans.content.objects.values import Direction


def latest_measurement(indicator: Indicator) -> tuple[int, Decimal] | None:
    """Return the year and value of the latest actual value or baseline. An undated baseline has the year 0."""
    measured = {indicator.baseline.year or 0: indicator.baseline.value} if indicator.baseline else {}
    measured |= {one.year: one.actual for one in indicator.values if one.actual is not None}
    return max(measured.items(), default=None)


def surpassed_targets(indicator: Indicator) -> dict[int, Decimal]:
    """Return, by year, the later targets that are worse than the latest measured value.

    Imported indicators have no direction, so their first and last targets determine it.
    """
    targets = sorted((one.year, one.target) for one in indicator.values if one.target is not None)
    measured = latest_measurement(indicator)
    if measured is None or not targets:
        return {}
    trend = {Direction.UP: Decimal(1), Direction.DOWN: Decimal(-1), None: targets[-1][1] - targets[0][1]}
    since, value = measured
    return {year: aim for year, aim in targets if year > since and (value - aim) * trend[indicator.direction] > 0}
