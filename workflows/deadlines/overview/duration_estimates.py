"""How long a step takes, learnt from past ones: Kaplan-Meier over whole working days, open steps counted as censored.

E. L. Kaplan and P. Meier, "Nonparametric Estimation from Incomplete Observations", JASA 53 (1958). Pure, no database.
"""

from __future__ import annotations

import random
from bisect import bisect_left
from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Durations:
    """The distribution of a duration: at `days[i]` a share of `ended[i]` has ended, of all that were ever begun."""

    days: tuple[int, ...]
    ended: tuple[float, ...]
    cases: int
    """How many ended ones it rests on."""

    @classmethod
    def learn(cls, ended: Iterable[int], still_open: Iterable[int] = ()) -> Durations:
        """Estimate it from how long ended ones took, and how long open ones have taken so far, in working days."""
        events, censored = Counter(ended), Counter(still_open)
        at_risk = events.total() + censored.total()
        days, shares, surviving = [], [], 1.0
        for day in sorted(events.keys() | censored.keys()):
            if events[day]:
                surviving *= 1 - events[day] / at_risk
                days.append(day)
                shares.append(1 - surviving)
            at_risk -= events[day] + censored[day]
        return cls(tuple(days), tuple(shares), events.total())

    def quantile(self, share: float, *, waited: int = 0) -> int | None:
        """Return after how many days in all this share has ended, of those that were open after `waited` days.

        None where so many never did among the past ones: the answer lies beyond what is known.
        """
        return self._after(waited, share)

    def draw(self, chance: random.Random, *, waited: int = 0) -> int | None:
        """Draw a duration of one that is open after `waited` days; None where it is longer than any known one."""
        return self._after(waited, chance.random())

    def _after(self, waited: int, share: float) -> int | None:
        """Return when this share has ended of those that had not before `waited` days."""
        first = bisect_left(self.days, waited)
        before = self.ended[first - 1] if first else 0.0
        # A hair below: sums of shares that are equal on paper may differ in the last place.
        place = bisect_left(self.ended, before + share * (1 - before) - 1e-12, lo=first)
        return self.days[place] if place < len(self.days) else None
