"""The sizes of the country data set that the benchmarks generate."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

INSTANCES_PER_PLAN: Final = 10
_OPEN_SHARE: Final = 5  # the newest fifth of the plans are still in progress


@dataclass(frozen=True, slots=True, kw_only=True)
class RecordCounts:
    """The number of each kind of record to generate."""

    plans: int = 5_000
    open_tasks: int = 100_000
    done_tasks: int = 400_000
    history: bool = True  # 40 audit entries per instance
    messages: int = 1_000_000

    @property
    def instances(self) -> int:
        """The number of instances, including each plan's consultations, national review and cycle."""
        return self.plans * INSTANCES_PER_PLAN

    @property
    def open_plans(self) -> int:
        """The number of plans that are still in progress."""
        return max(1, self.plans // _OPEN_SHARE)


FULL: Final = RecordCounts()
