"""Forecasts the end of a step or of a plan, as the dates of the 50th and 80th percentile."""

from __future__ import annotations

import datetime as dt
import random
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from saanphaen.workflows.core.calendar import DaysOff
from saanphaen.workflows.deadlines.overview.duration_estimates import Durations

MIN_FORECAST_CASES: Final = 10
"""The minimum number of completed cases for a forecast. With fewer, the 80th percentile is unreliable."""
SIMULATION_COUNT: Final = 1_000
"""The number of simulations of a plan's remaining stages, which gives an accuracy of about two percent."""
LIKELY_QUANTILE = 0.5
SAFE_QUANTILE = 0.8


@dataclass(frozen=True, slots=True)
class Outlook:
    """The forecast end of a step or a plan.

    `likely` is the day by which half of similar cases ended, and `safe` the day by which four in five did. Each is None
    if too few past cases ended. Both are None if `has_enough_cases` is false.
    """

    likely: dt.date | None
    safe: dt.date | None
    cases: int

    @property
    def has_enough_cases(self) -> bool:
        """Whether there are enough past cases for a forecast."""
        return self.cases >= MIN_FORECAST_CASES


def outlook_of_step(durations: Durations, started_on: dt.date, today: dt.date, days_off: DaysOff) -> Outlook:
    """Return when an open step is likely to end, given that it has not ended yet."""
    if durations.cases < MIN_FORECAST_CASES:
        return Outlook(None, None, durations.cases)
    waited = max(0, days_off.between(started_on, today))
    likely, safe = (durations.quantile(share, waited=waited) for share in (LIKELY_QUANTILE, SAFE_QUANTILE))
    return Outlook(
        _forecast_date(started_on, likely, today, days_off),
        _forecast_date(started_on, safe, today, days_off),
        durations.cases,
    )


def outlook_of_path(
    path: Sequence[Durations], started_on: dt.date, today: dt.date, days_off: DaysOff, *, seed: int
) -> Outlook:
    """Forecast the end of a plan's remaining stages, given the day on which the first of them started.

    The stages are simulated many times, each with an independent random duration. The seed makes the result the same
    for the same plan on the same day. The number of cases is that of the stage with the fewest.
    """
    cases = min((stage.cases for stage in path), default=0)
    if cases < MIN_FORECAST_CASES:
        return Outlook(None, None, cases)
    waited = max(0, days_off.between(started_on, today))
    rng = random.Random(seed)  # noqa: S311 (a forecast, no secret)
    ends = sorted(_simulate_total_days(path, waited, rng) for _run in range(SIMULATION_COUNT))
    likely, safe = (ends[int(share * SIMULATION_COUNT) - 1] for share in (LIKELY_QUANTILE, SAFE_QUANTILE))
    return Outlook(
        _forecast_date(started_on, None if likely == _NEVER else likely, today, days_off),
        _forecast_date(started_on, None if safe == _NEVER else safe, today, days_off),
        cases,
    )


_NEVER: Final = 1_000_000
"""The result of a simulation in which a stage took longer than any known case."""


def _simulate_total_days(path: Sequence[Durations], waited: int, rng: random.Random) -> int:
    total = 0
    for index, stage in enumerate(path):
        drawn = stage.draw(rng, waited=0 if index else waited)
        if drawn is None:
            return _NEVER
        total += drawn
    return total


def _forecast_date(started_on: dt.date, days: int | None, today: dt.date, days_off: DaysOff) -> dt.date | None:
    """Return the date that is some working days after the start, or today if that has passed."""
    return max(days_off.shift(started_on, days), today) if days is not None else None
