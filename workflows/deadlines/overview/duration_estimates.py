"""Estimates a step's duration in working days with the Kaplan-Meier method. Open steps count as censored.

See E. L. Kaplan and P. Meier, "Nonparametric Estimation from Incomplete Observations", JASA 53 (1958). This module does
not use the database.
"""

from __future__ import annotations

import random
from bisect import bisect_left
from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Durations:
    """The distribution of a duration. After `days[i]` days, the fraction `ended[i]` of all steps has ended."""

    days: tuple[int, ...]
    ended: tuple[float, ...]
    cases: int
    """The number of completed steps on which the estimate is based."""

    @classmethod
    def estimate(cls, ended: Iterable[int], still_open: Iterable[int] = ()) -> Durations:
        """Estimate the distribution from the working days of completed steps and of open steps so far."""
        events = Counter(ended)
        censored = Counter(still_open)
        at_risk = events.total() + censored.total()
        days = []
        shares = []
        surviving = 1.0
        for day in sorted(events.keys() | censored.keys()):
            if events[day]:
                surviving *= 1 - events[day] / at_risk
                days.append(day)
                shares.append(1 - surviving)
            at_risk -= events[day] + censored[day]
        return cls(tuple(days), tuple(shares), events.total())

    def quantile(self, share: float, *, waited: int = 0) -> int | None:
        """Return the total days after which a fraction of the steps still open after `waited` days has ended.

        The result is None if the past steps never reached that fraction.
        """
        return self._conditional_quantile(waited, share)

    def draw(self, rng: random.Random, *, waited: int = 0) -> int | None:
        """Draw a random duration for a step still open after `waited` days, or None if beyond all known ones."""
        return self._conditional_quantile(waited, rng.random())

    def _conditional_quantile(self, waited: int, share: float) -> int | None:
        """Return the quantile of the steps that had not ended before `waited` days."""
        first = bisect_left(self.days, waited)
        before = self.ended[first - 1] if first else 0.0
        # The small tolerance absorbs floating-point error in sums that are mathematically equal.
        index = bisect_left(self.ended, before + share * (1 - before) - 1e-12, lo=first)
        return self.days[index] if index < len(self.days) else None
