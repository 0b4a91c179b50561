"""How big the country of the measurements is."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

RUNS_OF_A_PLAN: Final = 10
_OPEN_SHARE: Final = 5  # every fifth plan, the newest ones, is still at work


@dataclass(frozen=True, slots=True, kw_only=True)
class Scale:
    """How much of everything."""

    plans: int = 5_000
    open_tasks: int = 100_000
    done_tasks: int = 400_000
    history: bool = True  # 40 lines a run
    messages: int = 1_000_000

    @property
    def runs(self) -> int:
        """How many runs: a plan's own, its consultations, its part of the national review and of the cycle."""
        return self.plans * RUNS_OF_A_PLAN

    @property
    def open_plans(self) -> int:
        """How many plans are still at work."""
        return max(1, self.plans // _OPEN_SHARE)


FULL: Final = Scale()
TENTH: Final = Scale(plans=500, open_tasks=10_000, done_tasks=40_000, messages=100_000)
