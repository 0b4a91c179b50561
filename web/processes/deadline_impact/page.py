"""Prepares a process draft's deadline impact for `processes/_deadline_impact.html`.

The impact compares when plans reach their milestones under the current version and under the draft. It is calculated
from the steps' due dates, and may also be calculated from durations observed in past cases. Slack is the number of
working days to spare before a deadline.

Positions on the time axis of the milestone chart are percentages, so labels keep their size on any screen.
"""

from __future__ import annotations

import datetime as dt
import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from flask import url_for
from flask_babel import gettext as _

from saanphaen.engine import Bundle, Problem, Severity, StuckProblem
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.permissions.installation_scope import served_area_choices
from saanphaen.web.core.permissions.visibility import user_visibility
from saanphaen.web.processes.deadline_impact.verdicts import (
    AttentionLevel,
    ImpactSummary,
    has_changed,
    not_calculable,
    summarise_comparison,
)
from saanphaen.workflows.deadlines.impact.impact import bundles_impact, draft_impact
from saanphaen.workflows.deadlines.impact.results import (
    Basis,
    CriticalPath,
    DurationSource,
    MilestoneChange,
    ProcessImpact,
    ScheduleComparison,
    StepDates,
)

_MAX_UNITS_NAMED: Final = 3
_MARGIN_PERCENT: Final = 3
_MAX_TICKS: Final = 3  # as many dates as fit on a phone
_LABEL_MARGIN_PERCENT: Final = 12


@dataclass(frozen=True, slots=True)
class TimelineAxis:
    """A range of days, drawn from left to right."""

    first: dt.date
    last: dt.date

    def x(self, day: dt.date) -> float:
        """Return the position of a day as a percentage of the chart's width."""
        share = (day - self.first).days / max(1, (self.last - self.first).days)
        return round(_MARGIN_PERCENT + share * (100 - 2 * _MARGIN_PERCENT), 2)

    @property
    def ticks(self) -> list[dt.date]:
        """The days to label: first days of months, or any days if the range is too short for two of those."""
        days = (self.first + dt.timedelta(days=offset) for offset in range((self.last - self.first).days))
        fitting = [day for day in days if _LABEL_MARGIN_PERCENT <= self.x(day) <= 100 - _LABEL_MARGIN_PERCENT]
        months = [day for day in fitting if day.day == 1]
        chosen = months if len(months) > 1 else fitting
        return chosen[:: max(1, math.ceil(len(chosen) / _MAX_TICKS))]


@dataclass(frozen=True, slots=True)
class MilestonePoint:
    """The first day on which one version can reach a milestone. Without a deadline, there is no slack."""

    date: dt.date
    slack: int | None = None
    missed: bool = False
    at_risk: bool = False


@dataclass(frozen=True, slots=True)
class MilestoneRow:
    """One row of the chart and of its table."""

    code: str
    name: str
    deadline: dt.date | None
    before: MilestonePoint | None
    after: MilestonePoint | None


@dataclass(frozen=True, slots=True)
class ComparisonView:
    """A comparison of the current version with the draft, based on one kind of step duration."""

    basis: Basis
    summary: ImpactSummary
    rows: Sequence[MilestoneRow]  # The milestones that change, or else the end of the process.
    unchanged: Sequence[MilestoneRow]
    axis: TimelineAxis
    path: CriticalPath
    observed_step_count: int  # The number of steps whose duration comes from past cases.
    step_count: int
    cases: int  # The smallest number of cases behind any observed duration.

    def highlight(self, process_id: str) -> dict[str, object]:
        """Return the critical path in one diagram, with the focus on its longest step."""
        ids = [element_id for process, element_id in (*self.path.elements, *self.path.flows) if process == process_id]
        steps = [step for step in self.path.steps if step.process_id == process_id]
        focus = max(steps, key=lambda step: step.days).element_id if steps else None
        return {"kind": "critical", "path": ids, "focus": focus}


@dataclass(frozen=True, slots=True)
class UnitRow:
    """The units for which a draft has the same verdict."""

    text: str
    names: Sequence[str]

    @property
    def short_names(self) -> str:
        """The first few names, and the number of the others."""
        shown = ", ".join(self.names[:_MAX_UNITS_NAMED])
        rest = len(self.names) - _MAX_UNITS_NAMED
        return shown + " " + str(_("and %(count)s more", count=rest)) if rest > 0 else shown


@dataclass(frozen=True, slots=True)
class ProcessView:
    """The effect on one process. The first comparison uses due dates."""

    impact: ProcessImpact
    comparisons: Sequence[ComparisonView]
    units: Sequence[UnitRow]  # The worst comes first. It is empty if all units have the same verdict.

    @property
    def level(self) -> AttentionLevel:
        """The most serious result of its comparisons."""
        return max(comparison.summary.level for comparison in self.comparisons)


@dataclass(frozen=True, slots=True)
class ImpactView:
    """The verdict on a draft, and the processes whose dates it changes."""

    summary: ImpactSummary
    basis: Basis = Basis.DUE  # The kind of duration on which the summary is based.
    processes: Sequence[ProcessView] = ()
    undated: Sequence[str] = ()  # names of steps whose duration the draft leaves unknown
    cycle_name: str = ""
    scope: str = ""  # A sentence that names the units to which the summary applies, unless it applies to all.


def impact_view(read: Reading, bundles: Sequence[Bundle], problems: Sequence[Problem] = ()) -> ImpactView:
    """Calculate what deploying these processes would do to the deadlines."""
    # The calculation uses only the plans that the current user may see.
    impact = bundles_impact(read, bundles, user_visibility())
    if impact.reason is not None:
        return ImpactView(not_calculable(impact.reason, impact.reason_element))
    if any(isinstance(problem, StuckProblem) and problem.severity is Severity.ERROR for problem in problems):
        return ImpactView(
            ImpactSummary(AttentionLevel.WARNING, _("The deadline impact is unknown, because a case can get stuck."))
        )
    processes = [
        ProcessView(
            process,
            [_build_comparison_view(comparison, process.start) for comparison in process.comparisons],
            _unit_rows(process),
        )
        for process in impact.processes
    ]
    if not processes:
        return ImpactView(ImpactSummary(AttentionLevel.UNCHANGED, _("This draft changes no milestone date.")))
    processes.sort(key=lambda process: process.level, reverse=True)
    main = max((comparison for process in processes for comparison in process.comparisons), key=_importance)
    undated = (step.name for process in impact.processes for step in _newly_undated(process.comparisons[0]))
    return ImpactView(
        summary=main.summary,
        basis=main.basis,
        processes=[process for process in processes if process.level is not AttentionLevel.UNCHANGED],
        undated=list(dict.fromkeys(undated)),
        cycle_name=impact.cycle_name,
        scope=next(_describe_scope(process.units) for process in processes if main in process.comparisons),
    )


def deadline_warning(read: Reading, draft_id: int, problems: Sequence[Problem]) -> ImpactSummary | None:
    """Return the editor's one-line verdict by due dates, if a draft without errors endangers a deadline."""
    if any(problem.severity is Severity.ERROR for problem in problems):
        return None
    verdict = _worst_verdict(draft_impact(read, draft_id).processes)
    return verdict if verdict.level >= AttentionLevel.WARNING else None


def due_date_verdict(read: Reading, bundles: Sequence[Bundle]) -> ImpactSummary:
    """Return the step dialog's verdict on these processes. It uses only due dates, which keeps it quick."""
    impact = bundles_impact(read, bundles)
    if impact.reason is not None:
        return not_calculable(impact.reason, impact.reason_element)
    return _worst_verdict(impact.processes)


def _worst_verdict(processes: Sequence[ProcessImpact]) -> ImpactSummary:
    """Return the most serious effect by due dates. Its text includes the affected units and the advice."""
    worst = max(processes, key=lambda process: summarise_comparison(process.comparisons[0]).level, default=None)
    if worst is None:
        return ImpactSummary(AttentionLevel.UNCHANGED, _("This draft changes no milestone date."))
    summary = summarise_comparison(worst.comparisons[0])
    sentences = (summary.text, _describe_scope(_unit_rows(worst)), summary.advice)
    return ImpactSummary(summary.level, " ".join(filter(None, sentences)), step_id=summary.step_id)


def _unit_rows(process: ProcessImpact) -> list[UnitRow]:
    units_by_text: dict[str, list[str]] = {}
    for impact in process.by_unit:
        units_by_text.setdefault(summarise_comparison(impact.comparison).text, []).extend(impact.units)
    if len(units_by_text) <= 1:
        return []
    names = dict(served_area_choices(clusters_too=True))
    return [UnitRow(text, [names.get(unit, unit) for unit in units]) for text, units in units_by_text.items()]


def _describe_scope(rows: Sequence[UnitRow]) -> str:
    return str(_("This is the worst result, which applies to %(units)s.", units=rows[0].short_names)) if rows else ""


def diagram_urls(read: Reading, view: ImpactView, draft_id: int, bundles: Sequence[Bundle]) -> Mapping[str, str]:
    """Return the diagram URL of each affected process. A process outside the draft uses its current version."""
    files = {bundle.process.id: bundle.file for bundle in bundles}
    urls: dict[str, str] = {}
    for process in view.processes:
        process_id = process.impact.process_id
        if process_id in files:
            urls[process_id] = url_for("processes.draft_diagram", draft_id=draft_id, file=files[process_id])
        else:
            urls[process_id] = url_for("processes.diagram", definition_id=read.deployments.latest(process_id).id)
    return urls


def _importance(comparison: ComparisonView) -> tuple[bool, bool, AttentionLevel]:
    """Rank by due dates first, unless only the observed durations show a change."""
    level = comparison.summary.level
    return level is not AttentionLevel.UNCHANGED, comparison.basis is Basis.DUE, level


def _build_comparison_view(comparison: ScheduleComparison, start: dt.date) -> ComparisonView:
    summary = summarise_comparison(comparison)
    before = comparison.before
    after = comparison.after
    end = MilestoneRow(
        "end", _("End of the process"), None, MilestonePoint(before.end) if before else None, MilestonePoint(after.end)
    )
    rows = [_build_milestone_row(change) for change in comparison.milestones if has_changed(change)] or [end]
    days = [start, *(row.deadline for row in rows if row.deadline)]
    days += [point.date for row in rows for point in (row.before, row.after) if point]
    return ComparisonView(
        basis=comparison.basis,
        summary=summary,
        rows=rows,
        unchanged=[_build_milestone_row(change) for change in comparison.milestones if not has_changed(change)],
        axis=TimelineAxis(min(days), max(days)),
        path=(summary.milestone or after).path,
        observed_step_count=sum(step.source is DurationSource.OBSERVED for step in after.steps),
        step_count=len(after.steps),
        cases=comparison.cases,
    )


def _build_milestone_row(change: MilestoneChange) -> MilestoneRow:
    old, new = (
        MilestonePoint(milestone.earliest, milestone.slack, milestone.missed, milestone.at_risk) if milestone else None
        for milestone in (change.before, change.after)
    )
    return MilestoneRow(change.code, change.name, change.deadline, old, new)


def _newly_undated(comparison: ScheduleComparison) -> list[StepDates]:
    """Return the steps whose duration is unknown in the draft, unless it was already unknown before."""
    earlier = comparison.before.steps if comparison.before else ()
    already_undated = {(step.process_id, step.element_id) for step in earlier if step.source is DurationSource.UNKNOWN}
    undated = (step for step in comparison.after.steps if step.source is DurationSource.UNKNOWN)
    return [step for step in undated if (step.process_id, step.element_id) not in already_undated]
