"""Where the running plans of a version stand: numbers on its diagram and in a table, and the very plans behind each."""

from __future__ import annotations

import datetime as dt
import hashlib
import json
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Final

from flask import Response, abort, make_response, render_template, request, url_for
from flask_babel import LazyString, ngettext
from flask_babel import lazy_gettext as _l

from engine import Instance, StepCount, Task
from web.core.composition import Reading, directory, reading
from web.core.display.diagrams import steps_of
from web.core.display.instance_labels import element_names
from web.core.pagination import cursor_page
from web.core.permissions.route_guards import background, oversees
from web.processes.blueprint import blueprint
from web.processes.tasks.assignees import holders_of
from web.processes.text.instance_rows import RUNS_OF_PAGE, RunLine, run_lines
from workflows.core.calendar import late_from
from workflows.deadlines.due_dates.queries import when_they_came
from workflows.organization.roles import unit_of

ONLY: Final[dict[str, LazyString]] = {"": _l("All"), "late": _l("Late"), "stuck": _l("Incidents")}
"""Which of the plans at a step are listed."""

_TASKS_OF_RUN: Final = 50


@dataclass(frozen=True, slots=True)
class Place:
    """A step at which plans stand, with the addresses of the lists behind its numbers."""

    element_id: str
    name: str
    count: StepCount
    url: str

    @property
    def badges(self) -> list[dict[str, str]]:
        """What stands beside the step on the diagram: words beside each number, so that no colour says it alone."""
        count = self.count
        here = ngettext("%(num)d plan is at this step", "%(num)d plans are at this step", count.runs)
        late = ngettext("%(num)d late", "%(num)d late", count.late)
        stuck = ngettext("%(num)d stuck", "%(num)d stuck", count.stuck)
        told = (
            (count.runs, "", str(count.runs), here),
            (count.late, "late", late, late),
            (count.stuck, "stuck", stuck, stuck),
        )
        return [
            {"kind": kind, "text": text, "title": f"{self.name}: {title}", "url": self.behind(kind)}
            for number, kind, text, title in told
            if number
        ]

    def behind(self, only: str) -> str:
        """Return the address of the list behind one of the numbers."""
        return f"{self.url}?only={only}" if only else self.url


@dataclass(frozen=True, slots=True)
class StandingPlans:
    """All places of a version at one moment."""

    definition_id: int
    places: Sequence[Place]

    @property
    def tokens(self) -> list[dict[str, object]]:
        """What the diagram shows."""
        return [
            {
                "element": place.element_id,
                "late": bool(place.count.late or place.count.stuck),
                "badges": place.badges,
            }
            for place in self.places
        ]

    @property
    def mark(self) -> str:
        """Names what is shown: a page that asks again gets an answer only when it is another."""
        return hashlib.sha256(json.dumps(self.tokens).encode()).hexdigest()[:16]


@dataclass(frozen=True, slots=True)
class PlanAtStep:
    """A plan that stands at a step; what it waits for there, where that is a person."""

    run: RunLine
    holder: str
    due_at: dt.datetime | None
    working_days: int | None
    came: dt.datetime | None


def standing_plans(read: Reading, definition_id: int) -> StandingPlans:
    """Return where the running plans of a version stand, in the order in which its diagram is read.

    Raises:
        ProcessNotFound: There is no such version.
    """
    counts = read.standings.count(definition_id)
    names = element_names(read.deployments.process(definition_id))
    key = read.deployments.get(definition_id).key
    order = [step.element_id for step in steps_of(read.deployments.xml(definition_id), key)]
    found = sorted(counts, key=lambda element: (order.index(element) if element in order else len(order), element))
    return StandingPlans(
        definition_id,
        [
            Place(
                element,
                names.get(element, element),
                counts[element],
                url_for("processes.plans_at_step", definition_id=definition_id, element_id=element),
            )
            for element in found
        ],
    )


@blueprint.get("/processes/<int:definition_id>/standing")
@oversees
@background
def standing(definition_id: int) -> Response:
    """Answer the table of where plans stand when it differs from what the page shows, else nothing."""
    with reading() as read:
        found = standing_plans(read, definition_id)
    if request.args.get("seen") == found.mark:
        return make_response("", 204)
    return make_response(render_template("processes/_standing.html", standing=found))


@blueprint.get("/processes/<int:definition_id>/steps/<element_id>")
@oversees
def plans_at_step(definition_id: int, element_id: str) -> str:
    """List the running plans that stand at a step: all, those that are late there, or those that are stuck."""
    only = request.args.get("only", "")
    with reading() as read:
        definition = read.deployments.get(definition_id)
        name = element_names(read.deployments.process(definition_id)).get(element_id)
        if name is None or only not in ONLY:
            abort(404)
        runs = read.standings.runs(
            definition_id,
            element_id,
            late=only == "late",
            stuck=only == "stuck",
            limit=RUNS_OF_PAGE + 1,
            after=request.args.get("after"),
        )
        shown, pagination = cursor_page("after", runs, RUNS_OF_PAGE, lambda run: run.id)
        return render_template(
            "processes/at_step.html",
            definition=definition,
            element_id=element_id,
            name=name,
            lines=_lines(read, shown, element_id),
            only=only,
            choices=ONLY,
            pagination=pagination,
            now=read.now,
        )


def _lines(read: Reading, runs: Sequence[Instance], element_id: str) -> list[PlanAtStep]:
    tasks = {run.id: _first_due(read, run.id, element_id) for run in runs}
    holders = holders_of(read, [task for task in tasks.values() if task is not None])
    count_days = directory().day_counter(read.session, read.now)
    found = []
    for line in run_lines(read, runs):
        task = tasks[line.instance.id]
        due_at, unit = (task.due_at, unit_of(task.candidate_groups)) if task else (None, "")
        since = when_they_came(read.session, [task])[task.id] if task else None
        days = count_days(late_from(due_at, since), unit)
        found.append(PlanAtStep(line, holders[task.id] if task else "", due_at, days, since))
    return found


def _first_due(read: Reading, run: str, element_id: str) -> Task | None:
    """Return the task of a plan at a step that is due first, None where it waits for something else."""
    tasks = [task for task in read.tasks.open_in(run, limit=_TASKS_OF_RUN) if task.element_id == element_id]
    return min(tasks, key=lambda task: (task.due_at is None, task.due_at or read.now), default=None)
