"""The page of an instance, with its state, data and history.

Administrators can pause or end the instance. Auditors can only read the page.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Final

from flask import abort, flash, redirect, render_template, url_for
from flask_babel import LazyString
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import (
    AdHocChoice,
    HistoryEntry,
    Incident,
    Instance,
    InstanceNotActive,
    InstanceState,
    Job,
    RepairAct,
    RepairPlan,
    RepairRefused,
    RepairStep,
    Task,
    TaskFilter,
    UnitOfWork,
    write_variables,
)
from saanphaen.web.core.composition import Reading, composition, directory, reading, transact
from saanphaen.web.core.display.diagrams import Step, find_instance_position, steps_of
from saanphaen.web.core.display.instance_labels import (
    JOB_KINDS,
    JOB_STATES,
    MAIN_HISTORY_KINDS,
    element_names,
    stuck_elements,
)
from saanphaen.web.core.display.skipped_tasks import skipped_variable_label
from saanphaen.web.core.display.stages import LabelledStage, labelled_stages
from saanphaen.web.core.error_pages.error_handlers import http_status_for_error
from saanphaen.web.core.error_pages.field_errors import describe_form_refusal
from saanphaen.web.core.forms.confirm_effects import Question, transact_with_what_follows
from saanphaen.web.core.http.downloads import download
from saanphaen.web.core.inputs import Parameter, Query
from saanphaen.web.core.pagination import int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.approvals import request_repair_approval
from saanphaen.web.core.permissions.route_guards import requires_admin_or_auditor, requires_role
from saanphaen.web.core.task_panels.registry import TaskSubject
from saanphaen.web.core.text.request_results import RequestStatus
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.inputs import ReasonForm
from saanphaen.web.processes.instances.history import InstanceHistory, describe_history
from saanphaen.web.processes.tasks.assignees import describe_task_holders
from saanphaen.web.processes.text.expressions.instance_data import DescribedData, instance_data, known_values_of_bundle
from saanphaen.web.processes.text.instance_rows import InstanceRow, build_instance_rows, request_results
from saanphaen.workflows.core.calendar import late_from
from saanphaen.workflows.core.process_ids import SHIPPED
from saanphaen.workflows.deadlines.due_dates.queries import task_arrival_times
from saanphaen.workflows.organization.custom_cases import may_cancel_case
from saanphaen.workflows.organization.roles import ADMINISTRATOR, unit_of
from saanphaen.workflows.plans.access.masked_variables import masked_variables
from saanphaen.workflows.processes.repairs import needs_second_approver

ENTRIES_PER_PAGE: Final = 50
MAX_SHOWN: Final = 100
_LAST_ENTRY: Final = 2**31 - 1  # the largest number that the column holds


@dataclass(frozen=True, slots=True)
class InstancePage:
    """Everything that the page of an instance shows."""

    instance: Instance
    result: RequestStatus | None  # For a request that has ended.
    # The plan or case that the instance is about.
    subject: TaskSubject | None
    process_name: str
    started_by: str
    may_cancel_request: bool
    parent: Instance | None
    children: Sequence[tuple[InstanceRow, str]]  # Each child instance with the name of its process.
    steps: Sequence[Step]
    step_names: Mapping[str, str]
    # The markers for the instance's current positions in the diagram.
    tokens: Sequence[Mapping[str, object]]
    stages: Sequence[LabelledStage]
    # The IDs of the completed elements.
    done: Sequence[str]
    # A label for each skipped step, by ID.
    skipped: Mapping[str, str]
    # The IDs of the current steps.
    here: frozenset[str]
    data: DescribedData
    # Each task with its assignees, the working days to or since its due date, and when it arrived.
    tasks: Sequence[tuple[Task, str, int | None, dt.datetime]]
    jobs: Sequence[Job]
    incidents: Sequence[Incident]
    choices: Sequence[AdHocChoice]  # The ad-hoc sub-processes, with the steps that can be started.
    history: InstanceHistory
    job_kinds: Mapping[str, LazyString]
    job_states: Mapping[str, LazyString]

    @property
    def is_running(self) -> bool:
        """Whether the instance is active."""
        return self.instance.state is InstanceState.ACTIVE

    @property
    def is_paused(self) -> bool:
        """Whether the instance is suspended."""
        return self.instance.state is InstanceState.SUSPENDED


@dataclass(frozen=True, slots=True)
class InstanceAction:
    """An administrator's action on an instance, with its success message."""

    # Called with the unit of work, the instance's ID and the reason.
    do: Callable[[UnitOfWork, str, str], object]
    success_message: LazyString
    needs_reason: bool = True


INSTANCE_ACTIONS: Final[dict[str, InstanceAction]] = {
    "suspend": InstanceAction(
        lambda uow, instance_id, reason: uow.instances.suspend(instance_id, reason=reason),
        _l("Paused: nobody can finish a step until you resume it. Due dates stay, and reminders are still sent."),
    ),
    "resume": InstanceAction(
        lambda uow, instance_id, _reason: uow.instances.resume(instance_id),
        _l("Resumed. Anything that fell due during the pause is processed now."),
        needs_reason=False,
    ),
    "cancel": InstanceAction(
        lambda uow, instance_id, reason: uow.instances.cancel(instance_id, reason=reason),
        _l("Ended permanently. What was done is kept in the history."),
    ),
}


class HistoryQuery(Query):
    """Whether the history shows all entries or only the main ones."""

    lines = Parameter(str)


@blueprint.get("/processes/instances/<instance_id>")
@requires_admin_or_auditor
@describe_route(_l("A case of a process"), expect.RECORD_ADMINS_AND_AUDITORS)
def instance(instance_id: str) -> str:
    """Show the page of an instance."""
    with reading() as read:
        return _render_instance_page(read, instance_id)


@blueprint.get("/processes/instances/<instance_id>/data")
@requires_admin_or_auditor
@describe_route(_l("Download the complete data"), expect.RECORD_ADMINS_AND_AUDITORS)
def download_data(instance_id: str) -> Response:
    """Send an instance's complete variables, or with `entry` the complete details of one history entry."""
    number = int_cursor("entry", strict=True)
    with reading() as read:
        process_instance = read.instances.get(instance_id)
        values = process_instance.variables
        if number is not None:
            entries = read.history.of_instance(instance_id, limit=1, after=min(number, _LAST_ENTRY) - 1)
            entry = next((candidate for candidate in entries if candidate.seq == number), None) or abort(404)
            values = entry.details
    content = write_variables(masked_variables(process_instance.process_id, values))
    return download(content, f"instance-{process_instance.id}.json", "application/json")


@blueprint.post("/processes/instances/<instance_id>/<any(suspend, resume, cancel):action_name>")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Pause, resume or end a case"), expect.RECORD_ADMINS)
def instance_action(instance_id: str, action_name: str) -> str | tuple[str, int] | Response:
    """Pause, resume or end an instance, and record the reason in its history."""
    action = INSTANCE_ACTIONS.get(action_name) or abort(404)
    form = ReasonForm(instance=action_name)
    if not action.needs_reason:
        return _perform(instance_id, action_name, "")
    status = None
    try:
        if saved := form.attempt(lambda: _perform(instance_id, action_name, form.reason)):
            return saved.result
    except (InstanceNotActive, RepairRefused) as error:
        status = http_status_for_error(error)
        form.add_error("reason", describe_form_refusal(error, status))
    with reading() as read:
        return _render_instance_page(read, instance_id, form), status or form.status


def _perform(instance_id: str, action_name: str, reason: str) -> Response:
    """Perform an action, or request a second person's approval for it."""
    action = INSTANCE_ACTIONS[action_name]
    plan = RepairPlan(instance_id, (RepairStep(RepairAct.END),))
    with reading() as read:
        needs_approval = action_name == "cancel" and needs_second_approver(read.session, plan)
    if needs_approval:
        approval_request = request_repair_approval(plan, reason)
        return redirect(url_for("processes.repair_request", request_id=approval_request.id), code=303)
    if action_name == "resume":
        transact(lambda uow: action.do(uow, instance_id, reason))
    else:
        transact_with_what_follows(
            lambda uow: action.do(uow, instance_id, reason), question=_confirmation_question(action_name, instance_id)
        )
    flash(str(action.success_message), "done")
    return redirect(url_for("processes.instance", instance_id=instance_id), code=303)


def _confirmation_question(action: str, instance_id: str) -> Question:
    """Return the question that is asked before other users' work is cancelled or paused."""
    back_url = url_for("processes.instance", instance_id=instance_id)
    if action == "cancel":
        return Question(str(_("End this case permanently?")), str(_("End permanently")), back_url)
    return Question(str(_("Pause this case?")), str(_("Pause")), back_url)


def _render_instance_page(read: Reading, instance_id: str, refused: ReasonForm | None = None) -> str:
    after = int_cursor("after") or 0
    lines = HistoryQuery().lines
    forms = {
        action_name: refused if refused and refused.instance == action_name else ReasonForm(instance=action_name)
        for action_name in ("suspend", "cancel")
    }
    page = build_page(read, instance_id, after=after, all_entries=lines == "all")
    return render_template(
        "processes/instance.html", page=page, now=read.now, refused=refused, reason_forms=forms, history_filter=lines
    )


def build_page(read: Reading, instance_id: str, *, after: int, all_entries: bool) -> InstancePage:
    """Collect the data for the page of an instance.

    Raises:
        InstanceNotFound: No instance has this ID.
    """
    process_instance = read.instances.get(instance_id)
    definition = read.deployments.get(process_instance.definition_id)
    steps = steps_of(read.deployments.xml(process_instance.definition_id), process_instance.process_id)
    incidents = read.incidents.find(instance_id=instance_id, limit=MAX_SHOWN)
    progress = find_instance_position(read, instance_id, late=stuck_elements(incidents))
    process = read.deployments.process(process_instance.definition_id)
    names = element_names(process)
    key = process_instance.business_key
    known_values = known_values_of_bundle(read.deployments.bundle(process_instance.definition_id))
    entries = _load_history(read, instance_id, after, all_entries=all_entries)
    return InstancePage(
        instance=process_instance,
        result=request_results(read, [process_instance]).get(process_instance.id),
        subject=composition().panels.subjects(read, [key]).get(key) if key else None,
        process_name=translated(definition.name) or definition.key,
        started_by=directory()
        .names_of(read.session, [process_instance.started_by])
        .get(process_instance.started_by, ""),
        may_cancel_request=process_instance.process_id not in SHIPPED
        and may_cancel_case(read, process_instance.id, current_user.actor),
        parent=read.instances.get(process_instance.parent_id) if process_instance.parent_id else None,
        children=_child_instances(read, instance_id),
        steps=steps,
        step_names=names,
        tokens=progress.marks,
        stages=labelled_stages(process),
        done=progress.done,
        skipped=progress.skipped,
        here=progress.here,
        data=instance_data(
            process_instance, known_values.of_all_steps(), partial(skipped_variable_label, read, process_instance)
        ),
        tasks=_open_tasks(read, instance_id),
        jobs=read.jobs.find(instance_id=instance_id, limit=MAX_SHOWN),
        incidents=incidents,
        choices=read.optional_work.choices(instance_id),
        history=describe_history(
            read, entries, names, known_values, process_id=process_instance.process_id, limit=ENTRIES_PER_PAGE
        ),
        job_kinds=JOB_KINDS,
        job_states=JOB_STATES,
    )


def _child_instances(read: Reading, instance_id: str) -> list[tuple[InstanceRow, str]]:
    children = build_instance_rows(read, read.instances.find(parent_id=instance_id, limit=MAX_SHOWN))
    definition_ids = {child.instance.definition_id for child in children}
    names = {definition_id: translated(read.deployments.get(definition_id).name) for definition_id in definition_ids}
    return [(child, names[child.instance.definition_id] or child.instance.process_id) for child in children]


def _load_history(read: Reading, instance_id: str, after: int, *, all_entries: bool) -> list[HistoryEntry]:
    kinds = None if all_entries else MAIN_HISTORY_KINDS
    return read.history.of_instance(instance_id, limit=ENTRIES_PER_PAGE + 1, after=after, kinds=kinds)


def _open_tasks(read: Reading, instance_id: str) -> list[tuple[Task, str, int | None, dt.datetime]]:
    count_days = directory().day_counter(read.session, read.now)
    tasks = read.tasks.find(TaskFilter(instance_id=instance_id), limit=MAX_SHOWN)
    holders = describe_task_holders(read, tasks)
    arrival_times = task_arrival_times(read.session, tasks)
    days = {
        task.id: count_days(late_from(task.due_at, arrival_times[task.id]), unit_of(task.candidate_groups))
        for task in tasks
    }
    return [(task, holders[task.id], days[task.id], arrival_times[task.id]) for task in tasks]
