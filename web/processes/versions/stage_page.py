"""Builds the page of a process: its stages, one stage's diagram, and the cases in that stage.

A stage is a group of consecutive steps. A `StepCount` gives the number of running instances (`runs`), and how many of
them are late or stuck at an incident.
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection
from typing import Any, Final

from flask import abort, url_for
from flask_babel import ngettext

from saanphaen.engine import ElementKind, ProcessDefinition, StepCount
from saanphaen.web.core.composition import Reading
from saanphaen.web.core.display.instance_labels import element_names
from saanphaen.web.core.display.stages import LabelledStage, labelled_stages
from saanphaen.web.core.display.whole_process import describe_step_condition
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.processes.text.instance_rows import INSTANCES_PER_PAGE
from saanphaen.web.processes.text.step_conditions import describe_guards
from saanphaen.web.processes.versions.forms import StageQuery
from saanphaen.workflows.processes.conditional_steps import guards_of
from saanphaen.workflows.processes.stages.calls import called_processes, sole_call_activity

FILTERS: Final = ("", "late", "stuck")
_NO_CASES: Final = StepCount(0, 0, 0)
_LISTENERS: Final = frozenset({ElementKind.BOUNDARY_EVENT, ElementKind.START_EVENT})


class StagedDiagram:
    """A process version divided into stages."""

    def __init__(self, read: Reading, definition: ProcessDefinition) -> None:
        self.definition = definition
        self.process = read.deployments.process(definition.id)
        self.names = element_names(self.process)
        self.stages = labelled_stages(self.process)
        self.stage_codes = {key: stage.code for stage in self.stages for key in stage.stage.elements}


class StagePage:
    """The page of a process version, as selected by the URL's query parameters.

    `stage` selects the stage, and `call` the call activity whose diagram is shown. The list has the stage's cases,
    unless `step` narrows it to a step of the diagram shown or `cases=all` widens it. `only` is one of `FILTERS`.
    """

    def __init__(self, read: Reading, definition_id: int, query: StageQuery) -> None:
        self.main_diagram = StagedDiagram(read, read.deployments.get(definition_id))
        self.called_diagrams = {
            element_id: StagedDiagram(read, newest)
            for element_id, key in called_processes(self.main_diagram.process).items()
            for newest in read.deployments.find(process_id=key, limit=1)
        }
        self._overview = read.standings.overview(definition_id)
        self.total = self._overview.total()
        self.counts = self._overview.count(self.main_diagram.stage_codes)
        self.stage = self._select_stage(query.stage)
        call = self.sole_call(self.stage) if query.call is None else query.call
        self.call = call if call in self.called_diagrams and call in self.stage.stage.elements else ""
        self.shown_diagram = self.called_diagrams.get(self.call, self.main_diagram)
        self._shown_overview = read.standings.overview(definition_id, inside=self.call) if self.call else self._overview
        self.called_counts = self._shown_overview.count(self.shown_diagram.stage_codes) if self.call else {}
        self.step_counts = self._shown_overview.count({key: key for key in self.shown_diagram.names})
        self.step = query.step
        self.only = query.only
        self.lists_all = query.cases == "all" and not self.step
        if self.only not in FILTERS or (self.step and self.step not in self.shown_diagram.names):
            abort(404)
        self.step_condition = self._describe_condition(read) if self.step else ""
        self._list_cases(read)

    def sole_call(self, stage: LabelledStage) -> str:
        """Return the call activity whose diagram represents a stage, if it has one whose process is deployed."""
        call = sole_call_activity(self.main_diagram.process, stage.stage) or ""
        return call if call in self.called_diagrams else ""

    def url(self, endpoint: str = "processes.version", **changes: Any) -> str:
        """Return the URL of this page with some parameters changed."""
        query: dict[str, Any] = {
            "stage": self.stage.code,
            "call": None if self.call == self.sole_call(self.stage) else self.call,
            "step": self.step or None,
            "only": self.only or None,
            "cases": "all" if self.lists_all else None,
        }
        return url_for(endpoint, definition_id=self.main_diagram.definition.id, **(query | changes))

    @property
    def tokens(self) -> list[dict[str, object]]:
        """The linked counts on the steps of the diagram, with the most urgent step first."""
        counts = sorted(self.step_counts.items(), key=lambda item: (_urgency(item[1]), item[0]), reverse=True)
        return [
            {"element": key, "late": bool(count.late or count.stuck), "badges": self._badges(key, count)}
            for key, count in counts
            if count.stuck or self.shown_diagram.process.elements[key].kind not in _LISTENERS
        ]

    @property
    def fingerprint(self) -> str:
        """A hash that changes whenever a count or a listed case changes."""
        rows = [(row.case.instance.id, row.case.instance.state, row.step, row.holder, row.due_at) for row in self.rows]
        state = (self.total, sorted(self.counts.items()), sorted(self.step_counts.items()), rows)
        return hashlib.sha256(repr(state).encode()).hexdigest()[:16]

    def _select_stage(self, code: str) -> LabelledStage:
        """Return the requested stage, or else the one that most needs attention."""
        stages = [stage for stage in self.main_diagram.stages if code in {"", stage.code}]
        if not stages:
            abort(404)

        def priority(stage: LabelledStage) -> tuple[int, ...]:
            count = self.counts.get(stage.code, _NO_CASES)
            # A stage that runs in parallel to the main ones is not preferred merely for its number of cases.
            return count.stuck, count.late, 0 if stage.is_alongside else count.runs

        return max(stages, key=priority)

    def _list_cases(self, read: Reading) -> None:
        """Set `rows` to one page of the selected cases, and `listed` to the counts of the whole selection."""
        from saanphaen.web.processes.versions.case_rows import case_rows

        elements: Collection[str] | None = None
        self.listed = self.total
        if self.step:
            elements = [self.step]
            self.listed = self.step_counts.get(self.step, _NO_CASES)
        elif not self.lists_all:
            elements = self.stage.stage.elements
            self.listed = self.counts.get(self.stage.code, _NO_CASES)
        total = {"": self.listed.runs, "late": self.listed.late, "stuck": self.listed.stuck}[self.only]
        self.pagination = offset_page("page", total, size=INSTANCES_PER_PAGE)
        cases = (self._shown_overview if self.step else self._overview).most_urgent(
            elements,
            late=self.only == "late",
            stuck=self.only == "stuck",
            limit=INSTANCES_PER_PAGE,
            offset=self.pagination.offset,
        )
        self.rows = case_rows(read, cases, (self.shown_diagram if self.step else self.main_diagram).names)

    def _describe_condition(self, read: Reading) -> str:
        """Say when the selected step takes place, if the dialog has set that or the diagram says so in words."""
        process = self.shown_diagram.process
        if self.step in guards_of(process):
            return describe_guards(read.deployments.bundle(self.shown_diagram.definition.id)).get(self.step, "")
        return describe_step_condition(process, process.elements[self.step]) if self.step in process.elements else ""

    def _badges(self, element_id: str, count: StepCount) -> list[dict[str, str]]:
        stage = self.stage.code if self.call else self.main_diagram.stage_codes[element_id]
        badges = (
            ("", count.runs, ngettext("%(num)d running", "%(num)d running", count.runs)),
            ("late", count.late, ngettext("%(num)d late", "%(num)d late", count.late)),
            ("stuck", count.stuck, ngettext("%(num)d stuck", "%(num)d stuck", count.stuck)),
        )
        return [
            {
                "kind": kind,
                "text": text if kind else str(number),
                "title": f"{self.shown_diagram.names[element_id]}: {text}",
                "url": self.url(stage=stage, call=self.call, step=element_id, only=kind or None, cases=None),
            }
            for kind, number, text in badges
            if number
        ]


def _urgency(count: StepCount) -> tuple[int, int, int]:
    return count.stuck, count.late, count.runs
