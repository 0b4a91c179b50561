"""The report form, which a task and the year's own report page share."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass

from flask_babel import gettext as _
from sqlalchemy import select

from engine import Task
from web.budget.monitoring.reports import labels
from web.core.composition import Reading
from web.core.task_forms.values import Raw
from web.core.task_forms.widgets import WidgetState
from workflows.budget.ledger.balances import Position
from workflows.budget.ledger.models import YearProject
from workflows.budget.monitoring.reports import form_input
from workflows.budget.monitoring.reports.queries import ProjectProgress, projects_of
from workflows.budget.monitoring.reports.status import statuses_of
from workflows.budget.monitoring.reports.tasks import RECORD, REPORT, VARIABLE
from workflows.core.calendar.local_time import day_of
from workflows.core.fiscal_years import buddhist_year
from workflows.core.form_values import mapping, text


@dataclass(slots=True)
class ReportWidget:
    """The widget `progress_report`. With `complete`, every project that is waiting needs an answer."""

    rows: Sequence[ProjectProgress]
    today: dt.date
    complete: bool
    office: str | None = None  # whose name the form need not repeat
    key: str = VARIABLE
    template: str = "monitoring/reports/_widget.html"
    makes_optional: Collection[str] = ()

    def name(self, project_id: int | str, part: str) -> str:
        """Return the name of an input."""
        return f"v:{self.key}:{project_id}:{part}"

    def can_repeat(self, row: ProjectProgress) -> bool:
        """Tell whether "Same as before" is offered."""
        return form_input.can_repeat(row.status, self.today)

    def milestones(self, row: ProjectProgress) -> list[str]:
        """Return the milestones that fit a project."""
        fitting = form_input.milestones_for(form_input.kind_of(row), row.status)
        return [one for one in labels.MILESTONES if one in fitting]

    def inputs_of(self, value: object) -> dict[str, list[str]]:
        """Return the inputs that show submitted answers."""
        given = mapping(value).items()
        return {self.name(key, part): [text(mapping(one), part)] for key, one in given for part in form_input.INPUTS}

    def defaults(self) -> dict[str, list[str]]:
        """Return the last reports, with no answer chosen and without an expected end that has passed."""
        last = {}
        for row in self.rows:
            if status := row.status:
                end = status.finished_on or (status.expected_end if self.can_repeat(row) else None)
                values = {name: getattr(status, name) for name in ("milestone", "outputs", "obstacles", "risks")}
                values["expected_end"] = f"{end.day}/{end.month}/{buddhist_year(end)}" if end else ""
                last[str(row.project.id)] = values
        return {name: texts for name, texts in self.inputs_of(last).items() if texts[0]}

    def submit(self, state: WidgetState, typed: Raw) -> None:  # noqa: ARG002 - part of the protocol
        """Validate the inputs of a task."""
        self.read(state)

    def read(self, state: WidgetState) -> form_input.Reply:
        """Return the reports, and put each problem at its input."""
        state.value = {str(row.project.id): given for row in self.rows if (given := self._given(state, row))}
        reply = form_input.read_reply(self.rows, state.value, self.today, complete=self.complete)
        names = {row.project.id: row.project.name for row in self.rows}
        problems = [(key, part, str(labels.PROBLEMS[code])) for (key, part), code in reply.problems.items()]
        state.notes = {self.name(key, part): message for key, part, message in problems}
        state.entries = [(f"report-{key}-{part}", f"{names[key]}: {message}") for key, part, message in problems]
        state.error = state.entries[0][1] if problems else ""
        return reply

    def lines(self, state: WidgetState) -> Iterator[tuple[str, str]]:
        """Return each answered project with its answers."""
        for row in self.rows:
            if given := self._given(state, row):
                parts = [str(labels.MILESTONES.get(given.get("milestone", ""), "")), given.get("expected_end")]
                parts += [f"{label}: {given[name]}" for name, label in labels.TEXTS.items() if given.get(name)]
                said = _("Same as before") if given["answer"] == form_input.SAME else " · ".join(filter(None, parts))
                yield row.project.name, said

    def _given(self, state: WidgetState, row: ProjectProgress) -> dict[str, str]:
        changed = state.text(self.name(row.project.id, "answer")) == form_input.CHANGED
        parts = form_input.INPUTS if changed else ("answer",)
        return {part: typed for part in parts if (typed := state.text(self.name(row.project.id, part)))}


def widget_of(read: Reading, task: Task) -> ReportWidget | None:
    """Return the form of a report task. An ended task also shows projects that have since been cancelled."""
    request, today = REPORT.of_task(read.session, task), day_of(read.now)
    if request is None or REPORT.action_of(read, task) != RECORD:
        return None
    if task.ended_at is None:
        return ReportWidget(
            projects_of(read.session, request, today), today, complete=True, office=request.office or None
        )
    projects = read.session.scalars(select(YearProject).filter_by(year_id=request.year_id).order_by(YearProject.id))
    own = [one for one in projects if request.office in ("", one.owner)]
    statuses = statuses_of(read.session, [request.year_id], today)
    rows = [ProjectProgress(one, Position(), None, statuses.get(one.id), waiting=False) for one in own]
    return ReportWidget(rows, today, complete=False)
