"""The "Slow steps" page, whose tabs show the figures of each step as table rows, colours and badges."""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask import Blueprint, render_template
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import ElementKind, Process
from saanphaen.web.core.composition import reading, update_analytics
from saanphaen.web.core.display.stages import labelled_stages
from saanphaen.web.core.inputs import OneOf, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.escalation import describe_timing
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.deadlines.analytics import labels
from saanphaen.web.deadlines.analytics.filters import Filters, filter_fields, read_filters
from saanphaen.web.deadlines.analytics.labels import days
from saanphaen.workflows.deadlines.analytics import (
    ACTION_DAYS,
    StepKind,
    StepReport,
    StepStats,
    common_paths,
    escalation_levels,
    step_report,
)

_COLOUR_LEVELS: Final = 4

blueprint = Blueprint("analytics", __name__, url_prefix="/analytics")
set_access_heading(blueprint, "deadlines")


class TabQuery(Query):
    """The selected tab."""

    tab = OneOf(labels.TABS, default="heatmap")


@dataclass(frozen=True, slots=True)
class HeatmapRow:
    """One step in a table."""

    stats: StepStats
    name: str
    url: str  # The URL of the step's cases.
    level: int  # its colour, from 1 to 4, or 0 for none
    is_in_selected_process: bool  # False for a step of a called process
    shape: str  # the element that represents it in the diagram, if there is one


class Heatmap:
    """The steps of a report. The colours divide the slowest task's median into four equal ranges."""

    def __init__(self, report: StepReport, filters: Filters, process: Process) -> None:
        self._process = process
        bottleneck = report.bottleneck
        longest = max(int(bottleneck.total.median or 0) if bottleneck else 0, _COLOUR_LEVELS - 1)
        self._limits = [longest * level // _COLOUR_LEVELS for level in range(1, _COLOUR_LEVELS)]
        self.rows = [self._row(step, filters, process) for step in report.steps if _is_listed(step)]
        self.stages = labelled_stages(process)
        self.tasks = [row for row in self.rows if row.stats.kind is StepKind.TASK]
        self.others = [row for row in self.rows if row.stats.kind is not StepKind.TASK]
        self.slowest = next((row for row in self.rows if row.stats is bottleneck), None)
        self._drawn = [row for row in self.rows if row.is_in_selected_process and row.shape and row.stats.total.count]

    @property
    def longest_wait(self) -> HeatmapRow | None:
        """The wait with the longest median, if it is longer than the slowest task."""
        task = (self.slowest.stats.total.median if self.slowest else None) or 0
        waits = (row for row in self.others if row.stats.kind is StepKind.WAIT and not self._is_repeating_wait(row))
        return next((row for row in waits if (row.stats.total.median or 0) > task), None)

    @property
    def legend(self) -> list[str]:
        """The range of days of each colour."""
        starts = [0, *(limit + 1 for limit in self._limits)]
        ranges = [f"{low}–{high}" if low < high else str(low) for low, high in zip(starts, self._limits, strict=False)]
        return [*ranges, f"{starts[-1]}+"]

    @property
    def focus(self) -> str:
        """The element at which the diagram opens."""
        return next((row.shape for row in (*self.tasks, *self.others) if row.shape), "")

    @property
    def tokens(self) -> Sequence[dict[str, object]]:
        """The colour and the linked median of each step, for the diagram viewer."""
        return [{"element": row.shape, "marker": f"slow-{row.level}", "badges": [_badge(row)]} for row in self._drawn]

    def _is_repeating_wait(self, row: HeatmapRow) -> bool:
        """Return whether a wait always starts again, like the one for late input. Such a wait delays nothing."""
        flows = self._process.flows.values()
        elements = self._process.elements
        before = {flow.source for flow in flows if flow.target == row.shape}
        after = {flow.target for flow in flows if flow.source == row.shape}
        return any(elements[key].kind is ElementKind.PARALLEL_GATEWAY for key in before & after)

    def _row(self, step: StepStats, filters: Filters, process: Process) -> HeatmapRow:
        is_own = step.process_id == process.id
        median = step.total.median
        shape = step.element_id if is_own else _call_activity_id(process, step.process_id)
        return HeatmapRow(
            stats=step,
            name=translated(step.name) or step.element_id,
            url=filters.url("cases", step=step.element_id, of=None if is_own else step.process_id),
            level=0 if median is None or step.kind is StepKind.WAIT else bisect_left(self._limits, int(median)) + 1,
            is_in_selected_process=is_own,
            shape=shape if shape in process.elements else "",
        )


def _is_listed(step: StepStats) -> bool:
    """Return whether to list a step. Unnamed waits are omitted, as in the other lists of steps."""
    return step.kind is not StepKind.WAIT or step.name not in {"", step.element_id}


def _call_activity_id(process: Process, called: str) -> str:
    return next(
        (
            element.id
            for element in process.elements.values()
            if element.call and element.call.process_id.text == called
        ),
        "",
    )


def _badge(row: HeatmapRow) -> dict[str, str]:
    median = days(row.stats.total.median, at_least=row.stats.total.median_at_least)
    title = _("%(step)s: median in working days %(days)s", step=row.name, days=median)
    return {"text": median, "title": title, "url": row.url}


@blueprint.get("")
@signed_in
@describe_route(_l("Slow steps"), expect.ANY_USER, trace=_l("The figures derived from history are updated."))
def index() -> str:
    """Name the slowest step, and show the figures of the selected tab."""
    tab = TabQuery().tab
    is_complete = update_analytics()
    with reading() as read:
        filters = read_filters(read)
        report = step_report(read, filters.selection)
        return render_template(
            "analytics/index.html",
            tab=tab,
            words=labels,
            filters=filters,
            fields=filter_fields(read, filters),
            is_complete=is_complete,
            cases=report.cases,
            heatmap=Heatmap(report, filters, read.deployments.process(filters.definition.id)),
            paths=common_paths(read, filters.selection) if tab == "paths" else (),
            levels=escalation_levels(read, filters.selection) if tab == "escalations" else (),
            describe_timing=describe_timing,
            action_days=ACTION_DAYS,
            now=read.now,
        )
