"""The durations, returns and rework of each step. The database counts a histogram, from which quantiles are exact.

A step's total time is its waiting time, until somebody claims it, plus its working time. A return sends work back, and
rework repeats or corrects it. Open and timed-out steps count as unfinished: their time is only a lower bound.

A task that is completed without an earlier claim has only waiting time. The medians of the two parts need not add up to
that of the total. The 90th percentile is the first day by which nine in ten had ended, without interpolation.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection
from typing import TYPE_CHECKING

from sqlalchemy import ColumnElement, func, select

from saanphaen.workflows.deadlines.analytics.models import HISTOGRAM, CaseFact, StepFact
from saanphaen.workflows.deadlines.analytics.results import (
    MEASURED_STATES,
    Spread,
    StepKind,
    StepReport,
    StepStats,
    Subset,
)
from saanphaen.workflows.deadlines.analytics.selection import AnalyticsScope, Selection, visible_cases
from saanphaen.workflows.deadlines.analytics.working_days import WorkingDays
from saanphaen.workflows.plans.access.visibility import Visibility
from saanphaen.workflows.plans.rules.steps import COLLECTION_CLOSING_STEPS

if TYPE_CHECKING:
    from saanphaen.engine import UnitOfWork


def step_report(read: UnitOfWork, selection: Selection) -> StepReport:
    """Return the figures of every step that has run in the selected instances or in the processes that they called."""
    scope = AnalyticsScope(read, selection)
    tallies = _tally(read, scope.processes(), scope.includes(StepFact))
    steps = [tally.stats(*key, scope.name(*key)) for key, tally in sorted(tallies.items())]
    steps.sort(key=lambda step: (step.total.median or 0, step.total.p90 or 0, step.total.count), reverse=True)
    steps.sort(key=lambda step: step.kind is not StepKind.TASK)
    cases = select(func.count()).select_from(CaseFact).where(scope.own_cases)
    return StepReport(tuple(steps), read.session.execute(cases).scalar_one())


def observed_durations(
    read: UnitOfWork, process_ids: Collection[str], visibility: Visibility, *, min_completed: int = 1
) -> dict[tuple[str, str], Spread]:
    """Return the total time by process and element, in all versions, of each step that was completed often enough."""
    cases = select(CaseFact.instance_id).where(CaseFact.process_id.in_(process_ids), visible_cases(read, visibility))
    # Adding zero makes SQLite scan the covering index.
    tallies = _tally(read, process_ids, (StepFact.instance_id + 0).in_(cases))
    return {key: tally.total.spread() for key, tally in tallies.items() if tally.total.ended.total() >= min_completed}


class _Histogram:
    """The number of ended and of unfinished executions for each duration in working days."""

    def __init__(self) -> None:
        self.ended: Counter[int] = Counter()
        self.unfinished: Counter[int] = Counter()

    def spread(self) -> Spread:
        return Spread.estimate(self.ended, self.unfinished)


class _Tally:
    """The counts of one step."""

    def __init__(self) -> None:
        self.kind = ""
        self.total = _Histogram()
        self.waiting = _Histogram()
        self.working = _Histogram()
        self.states: Counter[str] = Counter()
        self.returns = self.rework = self.rework_days = 0

    def add_completed(self, total: int, waiting: int, count: int) -> None:
        self.total.ended[total] += count
        self.waiting.ended[waiting] += count
        self.working.ended[total - waiting] += count

    def add_unfinished(self, total: int, waiting: int, count: int, *, is_claimed: bool) -> None:
        self.total.unfinished[total] += count
        if is_claimed:
            self.waiting.ended[waiting] += count
            self.working.unfinished[total - waiting] += count
        else:
            self.waiting.unfinished[waiting] += count

    def stats(self, process_id: str, element_id: str, name: str) -> StepStats:
        # A task that closes a collection of replies stays open while others answer, so its owner is not the slow one.
        kind = StepKind.WAIT if (process_id, element_id) in COLLECTION_CLOSING_STEPS else StepKind(self.kind)
        return StepStats(
            process_id=process_id,
            element_id=element_id,
            name=name,
            kind=kind,
            total=self.total.spread(),
            waiting=self.waiting.spread(),
            working=self.working.spread() if self.kind == StepKind.TASK else Spread(),
            completed=self.states[Subset.COMPLETED],
            open=self.states[Subset.OPEN],
            timed_out=self.states[Subset.TIMED_OUT],
            cancelled=self.states[Subset.CANCELLED],
            paper=self.states[Subset.PAPER],
            returns=self.returns,
            rework=self.rework,
            rework_days=self.rework_days,
        )


def _tally(
    read: UnitOfWork, processes: Collection[str], condition: ColumnElement[bool]
) -> dict[tuple[str, str], _Tally]:
    """Count the selected executions by process and element. Open ones are measured up to now."""
    tallies: defaultdict[tuple[str, str], _Tally] = defaultdict(_Tally)
    connection = read.session.connection()
    columns = StepFact.__table__.c
    counted = select(func.count()).where(columns.process_id.in_(processes), condition)

    groups = [columns[name] for name in HISTOGRAM]
    rows = connection.execute(counted.add_columns(*groups).group_by(*groups)).all()
    for count, process_id, element_id, kind, state, total, waiting, is_return, is_rework in rows:
        tally = tallies[process_id, element_id]
        tally.kind = kind
        tally.states[state] += count
        if state == Subset.TIMED_OUT:
            tally.add_unfinished(total, total if waiting is None else waiting, count, is_claimed=waiting is not None)
        elif total is not None:
            tally.add_completed(total, waiting, count)
        if is_return:
            tally.returns += count
        if is_rework and state in MEASURED_STATES:
            tally.rework += count
            tally.rework_days += (total or 0) * count

    days = WorkingDays(read.session)
    groups = [columns[name] for name in ("area", "process_id", "element_id", "started_at", "claimed_at", "is_rework")]
    rows = connection.execute(counted.add_columns(*groups).where(columns.ended_at.is_(None)).group_by(*groups)).all()
    for count, area, process_id, element_id, started_at, claimed_at, is_rework in rows:
        total, waiting = days.of_step(area, started_at, claimed_at, read.now)
        tally = tallies[process_id, element_id]
        tally.add_unfinished(total, waiting, count, is_claimed=claimed_at is not None)
        if is_rework:
            tally.rework_days += total * count
    return tallies
