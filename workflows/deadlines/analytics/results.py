"""The values that analytics queries return. None of them identifies a person."""

from __future__ import annotations

import datetime as dt
import math
from collections import Counter
from dataclasses import dataclass
from enum import StrEnum
from typing import Final

from saanphaen.workflows.deadlines.overview.duration_estimates import Durations

_CASES_FOR_TYPICAL = 3


class StepKind(StrEnum):
    """The kinds of step that take time."""

    TASK = "task"  # a user task
    CALL = "call"  # a called process as a whole
    WAIT = "wait"  # A wait for a message, timer, signal or external job, or for the replies of several offices.


class Subset(StrEnum):
    """The executions behind one figure. The values from `COMPLETED` to `PAPER` are also their states."""

    MEASURED = "measured"  # completed, open or timed out
    COMPLETED = "completed"
    OPEN = "open"
    TIMED_OUT = "timed_out"  # Cancelled by a timer, or because the collection of replies was closed.
    CANCELLED = "cancelled"
    # Done on paper and entered later, so it has no duration.
    PAPER = "paper"
    # Sent work back for correction.
    RETURNS = "returns"
    # Repeated or corrected earlier work.
    REWORK = "rework"


MEASURED_STATES: Final = (Subset.COMPLETED, Subset.OPEN, Subset.TIMED_OUT)


@dataclass(frozen=True, slots=True)
class Spread:
    """A duration in working days. An `at_least` flag means that too many steps are open for more than a lower bound."""

    count: int = 0
    median: float | None = None  # a whole number, or halfway between two
    p90: int | None = None
    median_at_least: bool = False
    p90_at_least: bool = False

    @property
    def is_typical(self) -> bool:
        """Whether enough cases were measured to call the median typical."""
        return self.count >= _CASES_FOR_TYPICAL

    @classmethod
    def estimate(cls, ended: Counter[int], unfinished: Counter[int]) -> Spread:
        """Return the Kaplan-Meier estimate from how many steps took, or have so far taken, each number of days."""
        if not ended and not unfinished:
            return cls()
        durations = Durations.estimate(ended, unfinished)
        median = _median(durations)
        p90 = durations.quantile(0.9)
        if_ended_today = Durations.estimate(ended + unfinished)
        middle = median or _median(if_ended_today) or 0
        return cls(
            count=if_ended_today.cases,
            median=middle,
            p90=p90 or max(math.ceil(middle), if_ended_today.quantile(0.9) or 0),
            median_at_least=median is None,
            p90_at_least=p90 is None,
        )


def _median(durations: Durations) -> float | None:
    """Return the midpoint of the days by which half, and more than half, had ended."""
    low = durations.quantile(0.5)
    high = durations.quantile(0.5 + 1e-9)
    if low is None or high is None:
        return None
    return (low + high) / 2 if (low + high) % 2 else (low + high) // 2


@dataclass(frozen=True, slots=True, kw_only=True)
class StepStats:
    """The figures of one step. `total.count` is the sum of `completed`, `open` and `timed_out`."""

    process_id: str
    element_id: str
    name: str
    kind: StepKind
    total: Spread
    # The time until somebody claimed the task.
    waiting: Spread
    # The time from the claim to the end.
    working: Spread
    # This and the following fields count the executions in each `Subset`, except `rework_days`.
    completed: int
    open: int
    timed_out: int
    cancelled: int
    paper: int
    returns: int
    rework: int
    rework_days: int


@dataclass(frozen=True, slots=True)
class StepReport:
    """The steps of a process and of the processes that it called, and its number of instances.

    User tasks come first, because calls and waits often contain them. Each group starts with its slowest step.
    """

    steps: tuple[StepStats, ...]
    cases: int

    @property
    def bottleneck(self) -> StepStats | None:
        """The user task with the longest median, if any takes a working day or more."""
        return next((step for step in self.steps if step.kind is StepKind.TASK and (step.total.median or 0) >= 1), None)


@dataclass(frozen=True, slots=True, kw_only=True)
class PathStats:
    """The instances in one state that took the same steps and flows. `names` has the name of each of the `steps`."""

    key: str
    state: Subset
    count: int
    share: float
    steps: tuple[str, ...]
    names: tuple[str, ...]
    flows: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class EscalationStats:
    """How often a level fired and was followed by action. `level` is in working days after the due date."""

    level: int
    fired: int
    acted: int


@dataclass(frozen=True, slots=True, kw_only=True)
class CaseRow:
    """One execution of a step, or a whole instance if `element_id` is empty."""

    instance_id: str
    process_id: str
    version: int
    unit: str
    cycle_id: int | None
    plan_key: str | None
    business_key: str | None
    state: Subset
    started_at: dt.datetime
    ended_at: dt.datetime | None
    total_days: int | None
    waiting_days: int | None = None
    working_days: int | None = None
    element_id: str = ""
    name: str = ""
    task_id: str | None = None
    office: str = ""  # the code of the agency that had the task, if the reader may know it
    is_return: bool = False
    is_rework: bool = False


@dataclass(frozen=True, slots=True)
class CasePage:
    """One page of cases, and the number on all pages."""

    rows: tuple[CaseRow, ...]
    total: int


@dataclass(frozen=True, slots=True)
class FilterChoices:
    """The versions of a process, and the cycles (code and name), regions and units that have visible history."""

    versions: tuple[int, ...]
    cycles: tuple[tuple[str, str], ...]
    regions: tuple[str, ...]
    units: tuple[str, ...]
