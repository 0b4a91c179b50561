"""The likely end of a step, or of all that a plan has before it: days by which half, and four of five, have ended."""

from __future__ import annotations

import datetime as dt
import random
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from workflows.core.calendar import DaysOff
from workflows.deadlines.overview.duration_estimates import Durations

FEWEST_CASES: Final = 10
"""Ended cases below which nothing is forecast: the fifth longest of fewer says little about four of five."""
RUNS: Final = 1_000
"""Times that the rest of a plan is played; the share of a day is then right within two percent or so."""
LIKELY, SAFE = 0.5, 0.8


@dataclass(frozen=True, slots=True)
class Outlook:
    """When something is likely to end.

    `likely` is the day by which half of such cases ended, `safe` that of four in five. None where too few did so among
    the past ones; both are None where `enough` is false.
    """

    likely: dt.date | None
    safe: dt.date | None
    cases: int

    @property
    def enough(self) -> bool:
        """Tell whether there are enough past cases to say anything."""
        return self.cases >= FEWEST_CASES


def outlook_of_step(durations: Durations, begun: dt.date, today: dt.date, days_off: DaysOff) -> Outlook:
    """Return when an open step is likely to end, given that it has not ended yet."""
    if durations.cases < FEWEST_CASES:
        return Outlook(None, None, durations.cases)
    waited = max(0, days_off.between(begun, today))
    likely, safe = (durations.quantile(share, waited=waited) for share in (LIKELY, SAFE))
    return Outlook(_day(begun, likely, today, days_off), _day(begun, safe, today, days_off), durations.cases)


def outlook_of_path(
    path: Sequence[Durations], begun: dt.date, today: dt.date, days_off: DaysOff, *, seed: int
) -> Outlook:
    """Return when the last of the stages before a plan is likely to end; the first of them began on a day.

    The rest of the plan is played many times, each stage drawn by itself, from the seed: the same plan on the same day
    gives the same answer. It rests on as many cases as the stage with the fewest.
    """
    cases = min((stage.cases for stage in path), default=0)
    if cases < FEWEST_CASES:
        return Outlook(None, None, cases)
    waited = max(0, days_off.between(begun, today))
    chance = random.Random(seed)  # noqa: S311 (a forecast, no secret)
    ends = sorted(_play(path, waited, chance) for _run in range(RUNS))
    likely, safe = (ends[int(share * RUNS) - 1] for share in (LIKELY, SAFE))
    return Outlook(
        _day(begun, None if likely == _NEVER else likely, today, days_off),
        _day(begun, None if safe == _NEVER else safe, today, days_off),
        cases,
    )


_NEVER: Final = 1_000_000
"""Days of a run in which a stage took longer than any known one."""


def _play(path: Sequence[Durations], waited: int, chance: random.Random) -> int:
    total = 0
    for place, stage in enumerate(path):
        drawn = stage.draw(chance, waited=0 if place else waited)
        if drawn is None:
            return _NEVER
        total += drawn
    return total


def _day(begun: dt.date, days: int | None, today: dt.date, days_off: DaysOff) -> dt.date | None:
    """Return the day so many working days after the beginning, but none that has passed."""
    return max(days_off.shift(begun, days), today) if days is not None else None
