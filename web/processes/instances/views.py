"""One run: where it stands, what it knows, what has happened; administrators pause or end it, auditors read."""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Final

from flask import abort, flash, redirect, render_template, request, url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from engine import (
    AdHocChoice,
    HistoryEntry,
    Incident,
    Instance,
    InstanceNotActive,
    InstanceState,
    Job,
    RepairAct,
    RepairPlan,
    RepairStep,
    Task,
    TaskFilter,
    UnitOfWork,
    write_variables,
)
from web.core.composition import Reading, composition, directory, reading, transact
from web.core.display.diagrams import Step, standing_of, steps_of
from web.core.display.instance_labels import JOB_KINDS, JOB_STATES, TOLD_KINDS, element_names, stuck_elements
from web.core.display.skipped_tasks import skipped_value
from web.core.display.stages import LabelledStage, labelled_stages
from web.core.forms.confirm_effects import Question, transact_with_what_follows
from web.core.forms.repair_fields import reason_problem
from web.core.http.double_submit import latest_line, was_done
from web.core.http.downloads import download
from web.core.pagination import int_cursor
from web.core.permissions.approvals import ask_second_person
from web.core.permissions.route_guards import oversees, requires_role
from web.core.task_panels.registry import Subject
from web.core.text.translated_names import translated
from web.processes.blueprint import blueprint
from web.processes.instances.history import RunHistory, run_history
from web.processes.tasks.assignees import holders_of
from web.processes.text.expressions.instance_data import ToldData, instance_data, words_in
from web.processes.text.instance_rows import RunLine, run_lines
from workflows.core.calendar import late_from
from workflows.deadlines.due_dates.queries import when_they_came
from workflows.organization.roles import ADMINISTRATOR, unit_of
from workflows.plans.access.masked_variables import masked_variables
from workflows.processes.repairs import needs_second

LINES_OF_PAGE: Final = 50
MOST_SHOWN: Final = 100
_LAST_ENTRY: Final = 2**31 - 1  # the largest number that the column holds


@dataclass(frozen=True, slots=True)
class RunPage:
    """Everything that the page of a run shows."""

    instance: Instance
    subject: Subject | None
    process_name: str
    started_by: str
    parent: Instance | None
    children: Sequence[tuple[RunLine, str]]  # with the name of its process
    steps: Sequence[Step]
    step_names: Mapping[str, str]
    tokens: Sequence[Mapping[str, object]]
    stages: Sequence[LabelledStage]
    done: Sequence[str]
    skipped: Mapping[str, str]
    here: frozenset[str]
    data: ToldData
    tasks: Sequence[
        tuple[Task, str, int | None, dt.datetime]
    ]  # with who has it, and working days to or since its due date
    jobs: Sequence[Job]
    incidents: Sequence[Incident]
    choices: Sequence[AdHocChoice]  # ad-hoc sub-processes, with what somebody may begin in them
    seen: str  # the latest line of history when the page was made
    history: RunHistory
    job_kinds: Mapping[str, LazyString]
    job_states: Mapping[str, LazyString]

    @property
    def is_running(self) -> bool:
        """Tell whether it goes on."""
        return self.instance.state is InstanceState.ACTIVE

    @property
    def is_paused(self) -> bool:
        """Tell whether somebody has paused it."""
        return self.instance.state is InstanceState.SUSPENDED


@dataclass(frozen=True, slots=True)
class Act:
    """What an administrator may do with a run, and the words for having done it."""

    do: Callable[[UnitOfWork, str, str], object]
    kind: str  # of its line of history
    done: LazyString
    needs_reason: bool = True


ACTS: Final[dict[str, Act]] = {
    "suspend": Act(
        lambda uow, run, reason: uow.instances.suspend(run, reason=reason),
        "instance_suspended",
        _l("Paused: nobody can finish a step, and no time limit takes effect, until you resume it."),
    ),
    "resume": Act(
        lambda uow, run, _reason: uow.instances.resume(run),
        "instance_resumed",
        _l("Resumed. Anything that fell due during the pause is processed now."),
        needs_reason=False,
    ),
    "cancel": Act(
        lambda uow, run, reason: uow.instances.cancel(run, reason=reason),
        "instance_cancelled",
        _l("Ended permanently. What was done is kept in the history."),
    ),
}


@blueprint.get("/processes/runs/<instance_id>")
@oversees
def instance(instance_id: str) -> str:
    """Show one run."""
    with reading() as read:
        return _render(read, instance_id)


@blueprint.get("/processes/runs/<instance_id>/data")
@oversees
def download_data(instance_id: str) -> Response:
    """Send an instance's complete variables, or with `entry` the complete details of one history entry."""
    number = int_cursor("entry", strict=True)
    with reading() as read:
        found = read.instances.get(instance_id)
        values = found.variables
        if number is not None:
            entries = read.history.of_instance(instance_id, limit=1, after=min(number, _LAST_ENTRY) - 1)
            entry = next((one for one in entries if one.seq == number), None) or abort(404)
            values = entry.details
    content = write_variables(masked_variables(found.process_id, values))
    return download(content, f"instance-{found.id}.json", "application/json")


@blueprint.post("/processes/runs/<instance_id>/<any(suspend, resume, cancel):act>")
@requires_role(ADMINISTRATOR)
def act_on_instance(instance_id: str, act: str) -> str | tuple[str, int] | Response:
    """Pause a run, let it go on, or end it; the reason is kept in its history."""
    reason = request.form.get("reason", "").strip()
    chosen = ACTS.get(act) or abort(404)
    problem = reason_problem(reason) if chosen.needs_reason else ""
    if not problem:
        plan = RepairPlan(instance_id, (RepairStep(RepairAct.END),))
        with reading() as read:
            asks = act == "cancel" and needs_second(read.session, plan)
        if asks:
            asked = ask_second_person(plan, reason)
            return redirect(url_for("processes.repair_request", request_id=asked.id), code=303)
        try:
            if act == "resume":
                transact(lambda uow: chosen.do(uow, instance_id, reason))
            else:
                transact_with_what_follows(
                    lambda uow: chosen.do(uow, instance_id, reason), question=_question(act, instance_id)
                )
        except InstanceNotActive:
            said = {"reason": reason} if chosen.needs_reason else {}
            if not was_done(instance_id, chosen.kind, **said):
                raise
        flash(str(chosen.done), "done")
        return redirect(url_for("processes.instance", instance_id=instance_id), code=303)
    with reading() as read:
        return _render(read, instance_id, refused=act, reason=reason, problem=problem), 422


def _question(act: str, instance_id: str) -> Question:
    """Return what is asked before others lose their work, or cannot finish it."""
    back = url_for("processes.instance", instance_id=instance_id)
    if act == "cancel":
        return Question(str(_("End this case permanently?")), str(_("End permanently")), back)
    return Question(str(_("Pause this case?")), str(_("Pause")), back)


def _render(read: Reading, instance_id: str, *, refused: str = "", reason: str = "", problem: str = "") -> str:
    after, lines = int_cursor("after") or 0, request.args.get("lines")
    page = build_page(read, instance_id, after=after, every_line=lines == "all")
    return render_template(
        "processes/run.html", page=page, now=read.now, refused=refused, reason=reason, problem=problem
    )


def build_page(read: Reading, instance_id: str, *, after: int, every_line: bool) -> RunPage:
    """Return what the page of a run shows.

    Raises:
        InstanceNotFound: There is none with this id.
    """
    found = read.instances.get(instance_id)
    definition = read.deployments.get(found.definition_id)
    steps = steps_of(read.deployments.xml(found.definition_id), found.process_id)
    incidents = read.incidents.find(instance_id=instance_id, limit=MOST_SHOWN)
    standing = standing_of(read, instance_id, late=stuck_elements(incidents))
    process = read.deployments.process(found.definition_id)
    names = element_names(process)
    key, words = found.business_key, words_in(read.deployments.bundle(found.definition_id))
    lines = _lines(read, instance_id, after, every_line=every_line)
    return RunPage(
        instance=found,
        subject=composition().panels.subjects(read, [key]).get(key) if key else None,
        process_name=translated(definition.name) or definition.key,
        started_by=directory().names_of(read.session, [found.started_by]).get(found.started_by, ""),
        parent=read.instances.get(found.parent_id) if found.parent_id else None,
        children=_parts(read, instance_id),
        steps=steps,
        step_names=names,
        tokens=standing.marks,
        stages=labelled_stages(process),
        done=standing.done,
        skipped=standing.skipped,
        here=standing.here,
        data=instance_data(found, words.everywhere(), partial(skipped_value, read, found)),
        tasks=_open_tasks(read, instance_id),
        jobs=read.jobs.find(instance_id=instance_id, limit=MOST_SHOWN),
        incidents=incidents,
        choices=read.optional_work.choices(instance_id),
        seen=latest_line(read, instance_id),
        history=run_history(read, lines, names, words, process_id=found.process_id, limit=LINES_OF_PAGE),
        job_kinds=JOB_KINDS,
        job_states=JOB_STATES,
    )


def _parts(read: Reading, instance_id: str) -> list[tuple[RunLine, str]]:
    parts = run_lines(read, read.instances.find(parent_id=instance_id, limit=MOST_SHOWN))
    found = {part.instance.definition_id for part in parts}
    names = {version: translated(read.deployments.get(version).name) for version in found}
    return [(part, names[part.instance.definition_id] or part.instance.process_id) for part in parts]


def _lines(read: Reading, instance_id: str, after: int, *, every_line: bool) -> list[HistoryEntry]:
    kinds = None if every_line else TOLD_KINDS
    return read.history.of_instance(instance_id, limit=LINES_OF_PAGE + 1, after=after, kinds=kinds)


def _open_tasks(read: Reading, instance_id: str) -> list[tuple[Task, str, int | None, dt.datetime]]:
    count_days = directory().day_counter(read.session, read.now)
    found = read.tasks.find(TaskFilter(instance_id=instance_id), limit=MOST_SHOWN)
    holders = holders_of(read, found)
    came = when_they_came(read.session, found)
    days = {
        task.id: count_days(late_from(task.due_at, came[task.id]), unit_of(task.candidate_groups)) for task in found
    }
    return [(task, holders[task.id], days[task.id], came[task.id]) for task in found]
