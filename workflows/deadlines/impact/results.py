"""The results of forecasting the schedule of a process. All day counts are working days.

A draft is an edited process diagram, whose schedule is compared with that of the version in force. A milestone is a
statutory step with a deadline in the calendar of the planning cycle.
"""

from __future__ import annotations

import datetime as dt
from dataclasses import dataclass
from enum import StrEnum


class Basis(StrEnum):
    """Where the durations of a schedule come from."""

    # Each task lasts until its due date. The other two bases use past durations.
    DUE = "due"
    MEDIAN = "median"
    P90 = "p90"


class DurationSource(StrEnum):
    """The source of one step's duration."""

    PERIOD = "period"
    FIXED_DATE = "fixed_date"
    OBSERVED = "observed"
    TIMER = "timer"
    NOTICE = "notice"  # the notice period of the meeting that the step names
    UNKNOWN = "unknown"  # no due date, or one that needs data which does not exist yet; it adds no time


class MilestoneVerdict(StrEnum):
    """The effect of a draft on a milestone."""

    MET = "met"
    NEWLY_MISSED = "newly_missed"
    LATER = "later"  # it is already missed, and the draft delays it further
    ALREADY_LATE = "already_late"  # it is already missed, and the draft does not delay it
    RECOVERED = "recovered"
    NOT_REACHED = "not_reached"  # the draft's path no longer passes it


class NoScheduleReason(StrEnum):
    """Why nothing can be calculated."""

    NO_PROCESS = "no_process"  # the draft has no readable, executable diagram
    BROKEN_PATH = "broken_path"  # the path has no start, breaks off or never ends
    UNKNOWN_CALL = "unknown_call"  # a called process does not exist, or calls itself
    TOO_LARGE = "too_large"  # too many steps, or dates too far in the future


class NotCalculable(Exception):
    """A diagram has no schedule. The public functions report the reason instead of raising this."""

    def __init__(self, reason: NoScheduleReason, element: str = "") -> None:
        super().__init__(f"The schedule cannot be calculated: {reason} {element}")
        self.reason = reason
        self.element = element


@dataclass(frozen=True, slots=True)
class StepDates:
    """One task or wait in a schedule."""

    process_id: str
    element_id: str
    name: str
    source: DurationSource
    start: dt.date
    end: dt.date
    days: int
    due: dt.date | None  # the due date that the task gets when it opens on `start`
    latest: dt.date | None  # its latest safe date; None if no deadline depends on it
    slack: int | None  # from `end` to `latest`


@dataclass(frozen=True, slots=True)
class CriticalPath:
    """The chain of steps that decides a date. `elements` and `flows` hold (process ID, ID) pairs for a diagram."""

    steps: tuple[StepDates, ...]
    elements: tuple[tuple[str, str], ...]
    flows: tuple[tuple[str, str], ...]


@dataclass(frozen=True, slots=True)
class Milestone:
    """When a schedule reaches a statutory milestone."""

    code: str  # a step of the cycle's calendar, such as "submission"
    name: str
    deadline: dt.date
    date: dt.date
    earliest: dt.date  # The date if the milestone's own task does not wait for the deadline.
    slack: int  # from `earliest` to the deadline, less what later shipped steps need; negative if it is missed
    path: CriticalPath
    at_risk: bool  # it follows a missed milestone, so it is met only if the steps between make up the delay

    @property
    def missed(self) -> bool:
        """Whether the milestone is reached after its deadline."""
        return self.date > self.deadline


@dataclass(frozen=True, slots=True)
class Schedule:
    """The dates of one version of a process."""

    steps: tuple[StepDates, ...]
    milestones: tuple[Milestone, ...]
    end: dt.date
    days: int
    path: CriticalPath  # The critical path to the end of the process.


@dataclass(frozen=True, slots=True)
class MilestoneChange:
    """One milestone under the version in force and under the draft."""

    code: str
    name: str
    deadline: dt.date
    before: Milestone | None
    after: Milestone | None

    @property
    def verdict(self) -> MilestoneVerdict:
        """Whether the milestone is missed, and whether the draft is the cause."""
        if self.after is None:
            return MilestoneVerdict.NOT_REACHED
        if self.before is None or not self.before.missed:
            return MilestoneVerdict.NEWLY_MISSED if self.after.missed else MilestoneVerdict.MET
        if not self.after.missed:
            return MilestoneVerdict.RECOVERED
        return MilestoneVerdict.LATER if self.after.date > self.before.date else MilestoneVerdict.ALREADY_LATE


@dataclass(frozen=True, slots=True)
class ScheduleComparison:
    """Both schedules on one basis. `before` is None if no version is in force, or if that version has no schedule."""

    basis: Basis
    before: Schedule | None
    after: Schedule
    milestones: tuple[MilestoneChange, ...]
    cases: int = 0  # every observed duration rests on at least this many tasks


@dataclass(frozen=True, slots=True)
class UnitImpact:
    """The effect by due dates on the units that share a schedule."""

    units: tuple[str, ...]
    comparison: ScheduleComparison


@dataclass(frozen=True, slots=True)
class ProcessImpact:
    """The effect on one process, in the unit where it is worst.

    The first comparison uses due dates; two more follow if there is history.
    """

    process_id: str
    name: str
    unit: str  # The unit whose holidays and cycle dates were used.
    start: dt.date
    comparisons: tuple[ScheduleComparison, ...]
    provisional: bool  # some holidays of the period have not been announced yet
    calls_draft: bool  # it calls a drafted process, so the draft can reach running instances without a migration
    by_unit: tuple[UnitImpact, ...] = ()  # It covers every unit, with the worst effect first.


@dataclass(frozen=True, slots=True)
class DraftImpact:
    """The effect of a draft on every process that it changes, or the reason why it is unknown."""

    processes: tuple[ProcessImpact, ...] = ()
    cycle_name: str = ""  # empty if no cycle is open, so that the usual calendar from today was used
    reason: NoScheduleReason | None = None
    reason_element: str = ""  # the name of the element at fault, if there is one


@dataclass(frozen=True, slots=True)
class SafeDate:
    """The last working day on which a step can end without making the plan miss a date of its cycle."""

    process_id: str
    element_id: str
    name: str
    is_open: bool
    latest: dt.date
    slack: int  # from today to `latest`; negative if that day has passed
    milestone: str  # the step of the cycle's calendar that sets the limit
    milestone_name: str
    deadline: dt.date


@dataclass(frozen=True, slots=True)
class PastPace:
    """A step's latest safe date if the later steps take their median durations, and the step's own median."""

    latest: dt.date
    days: int | None  # None if the step has no history
    # The number of completed tasks behind the median.
    cases: int
