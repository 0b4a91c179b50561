"""Describes the plans that nobody can advance and the tasks that nobody can do, with reasons and remedies.

The incidents page lists them. A task's `groups` are the positions (role@unit) that may do it. A vacancy is remedied by
an appointment or by an acting order, which lets a substitute work in the position.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from flask import url_for
from flask_babel import gettext as _

from saanphaen.web.core.composition import Reading, composition, directory
from saanphaen.web.core.display.acting_orders import no_signer_message, requester_left_message
from saanphaen.web.core.display.instance_labels import title_of_plan_or_instance
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.core.withdrawals.kinds import withdrawal_url
from saanphaen.web.organization.accounts.unattended_tasks import UnattendedTask, find_unattended_tasks
from saanphaen.web.processes.repairs.values import InstanceValues
from saanphaen.workflows.notifications.new_tasks.unsignable import (
    excludes_all_candidates,
    find_unsignable_tasks,
    has_lost_requester,
)
from saanphaen.workflows.organization.delegation.coverage_gaps import find_tasks_of_absent_people
from saanphaen.workflows.organization.directory.vacancies import filter_existing_positions
from saanphaen.workflows.organization.positions.capacities import filter_filled_positions
from saanphaen.workflows.organization.roles import split_group
from saanphaen.workflows.plans.tracking.waiting_for import PendingStep, WaitKind, find_pending_steps
from saanphaen.workflows.processes.repairs.task_reassignment import missing_assignment_variables

if TYPE_CHECKING:
    import datetime as dt

    from saanphaen.engine import Task

MAX_SHOWN: Final = 50


@dataclass(frozen=True, slots=True)
class StrandedPlanRow:
    """A plan or case that nobody can advance."""

    title: str
    url: str
    since: dt.datetime | None
    reason: str
    remedy: str
    remedy_url: str
    remedy_is_post: bool  # whether the remedy is an immediate action (POST) instead of a link
    reassign_url: str = ""  # the page for reassigning the task, as an alternative to the remedy
    order_url: str = ""  # the page for recording an acting order for a vacant position


@dataclass(frozen=True, slots=True)
class UnattendedTaskRow:
    """A task that nobody can do, although its plan can still continue."""

    task: UnattendedTask
    candidate_titles: str
    reason: str
    remedy: str
    remedy_url: str
    reassign_url: str = ""
    order_url: str = ""


@dataclass(frozen=True, slots=True)
class StrandedWork:
    """The numbers of stranded plans and unattended tasks, and the rows shown for each."""

    total: int
    lines: Sequence[StrandedPlanRow]
    unattended_total: int
    unattended: Sequence[UnattendedTaskRow]


def read_stranded_work(read: Reading) -> StrandedWork:
    """Return the stranded plans and the unattended tasks. Plans without a task come before those with a vacancy."""
    unreported = (step for step in find_pending_steps(read, filter_filled_positions) if step.is_unreported)
    pending_steps = sorted(unreported, key=lambda step: step.wait_kind is WaitKind.VACANT)
    unsignable_tasks = find_unsignable_tasks(read)
    listed_ids = {*(step.task_id for step in pending_steps), *(task.id for task in unsignable_tasks)}
    absent_peoples_tasks = [task for task in find_tasks_of_absent_people(read) if task.id not in listed_ids]
    listed_ids.update(task.id for task in absent_peoples_tasks)
    all_tasks = find_unattended_tasks(read, demo=composition().settings.demo, excluded_task_ids=listed_ids)
    # A task for named people, or for no position at all, blocks its instance.
    blocking_tasks = [task for task in all_tasks if task.persons or not task.groups]
    tasks = [task for task in all_tasks if task.groups and not task.persons]
    groups = {group for step in pending_steps[:MAX_SHOWN] for group in step.groups}
    groups.update(group for task in tasks[:MAX_SHOWN] for group in task.groups)
    titles = directory().group_titles(read.session, groups)
    existing_positions = filter_existing_positions(read.session, groups)

    plan_rows = [_unsignable_task_row(read, task) for task in unsignable_tasks[:MAX_SHOWN]]
    plan_rows += [_absent_people_row(read, task) for task in absent_peoples_tasks[:MAX_SHOWN]]
    plan_rows += [
        _unavailable_assignee_row(read, task) if task.persons else _no_position_row(read, task.task_id)
        for task in blocking_tasks[:MAX_SHOWN]
    ]
    for step in pending_steps[:MAX_SHOWN]:
        step_titles = [titles[group] for group in step.groups]
        plan_rows.append(_stranded_plan_row(read, step, step_titles, existing_positions))
    task_rows = [
        UnattendedTaskRow(task, ", ".join(titles[group] for group in task.groups), *_reason_and_remedy(task))
        for task in tasks[:MAX_SHOWN]
    ]
    return StrandedWork(
        total=len(pending_steps) + len(blocking_tasks) + len(unsignable_tasks) + len(absent_peoples_tasks),
        lines=plan_rows,
        unattended_total=len(tasks),
        unattended=task_rows,
    )


def _reassign_url(instance_id: str, task_id: str) -> str:
    return url_for("operations.choose_doer", instance_id=instance_id, task=task_id)


def _appoint_url(position: str) -> str:
    return url_for("staffing.show", position=position, appoint=1, _anchor="appoint")


def _order_url(position: str) -> str:
    return url_for("staffing.show", position=position, order=1, _anchor="order")


def _unsignable_task_row(read: Reading, task: Task) -> StrandedPlanRow:
    """Return the row for a task that no available person may sign."""
    instance = read.instances.get(task.instance_id)
    page_url = url_for("processes.instance", instance_id=instance.id)
    if has_lost_requester(read, task):
        return StrandedPlanRow(
            title_of_plan_or_instance(read, instance),
            page_url,
            task.created_at,
            requester_left_message(task.name),
            _("Cancel the case"),
            withdrawal_url("case", int(instance.root_id)),
            remedy_is_post=False,
        )
    position = task.candidate_groups[0]
    reason = no_signer_message(
        task.name,
        directory().group_title(read.session, position),
        has_excluded=excludes_all_candidates(read, task),
    )
    remedy_url = url_for("staffing.show", position=position, order=1)
    remedy = _("Record an acting order")
    return StrandedPlanRow(
        title_of_plan_or_instance(read, instance),
        page_url,
        task.created_at,
        reason,
        remedy,
        remedy_url,
        remedy_is_post=False,
    )


def _absent_people_row(read: Reading, task: Task) -> StrandedPlanRow:
    """Return the row for a task that waits for people who are all away."""
    reason = _("“%(step)s” waits for people who are away, and no substitute has taken it over.", step=task.name)
    instance = read.instances.get(task.instance_id)
    remedy, remedy_url = _("Assign"), _reassign_url(task.instance_id, task.id)
    if task.candidate_groups and not task.assignee:
        remedy, remedy_url = _("Record an acting order"), _order_url(task.candidate_groups[0])
    page_url = url_for("processes.instance", instance_id=instance.id)
    return StrandedPlanRow(
        title_of_plan_or_instance(read, instance),
        page_url,
        task.created_at,
        reason,
        remedy,
        remedy_url,
        remedy_is_post=False,
    )


def _unavailable_assignee_row(read: Reading, task: UnattendedTask) -> StrandedPlanRow:
    """Return the row for a task whose assignees are unknown, have left or cannot sign in."""
    names = directory().names_of(read.session, task.persons)
    reason = _(
        "“%(step)s” has no assignee: it waits for %(names)s, who is unknown, has left or cannot sign in.",
        step=task.name,
        names=", ".join(names.get(person, person) for person in task.persons),
    )
    instance = read.instances.get(task.instance_id)
    remedy_url = _reassign_url(task.instance_id, task.task_id)
    page_url = url_for("processes.instance", instance_id=instance.id)
    return StrandedPlanRow(
        title_of_plan_or_instance(read, instance),
        page_url,
        task.since,
        reason,
        _("Assign"),
        remedy_url,
        remedy_is_post=False,
    )


def _reason_and_remedy(task: UnattendedTask) -> tuple[str, ...]:
    """Return the reason, the remedy and its URLs, in the order of the fields of `UnattendedTaskRow`."""
    unit = split_group(task.groups[0])[1]
    if not task.position_exists:
        remedy_url = url_for("processes.repair", instance_id=task.instance_id)
        return *_no_such_position(), remedy_url, _reassign_url(task.instance_id, task.task_id)
    if task.is_vacant:
        remedy_url = _appoint_url(task.groups[0])
        return _("Nobody holds this position."), _("Appoint somebody"), remedy_url, "", _order_url(task.groups[0])
    if task.account is None:
        return _("Whoever holds it has no account."), _("Invite people"), url_for("inviting.show", area=unit)
    reason = _("Whoever holds it cannot sign in: the invitation is not used yet, or the account is closed.")
    return reason, _("View the account"), url_for("users.show", account_id=task.account)


def _no_position_row(read: Reading, task_id: str) -> StrandedPlanRow:
    """Return the row for a task without a position. The remedy is to fill in the variable that determines it."""
    task = read.tasks.get(task_id)
    instance = read.instances.get(task.instance_id)
    empty_variables = missing_assignment_variables(
        read.deployments.process(task.definition_id).elements[task.element_id], task.variables
    )
    if empty_variables:
        name = InstanceValues.load(read, instance).label(empty_variables[0])
        reason = _(
            "“%(step)s” has no assignee: “%(name)s” determines the assignee and is empty.", step=task.name, name=name
        )
        remedy = _("Fill in “%(name)s”", name=name)
    else:
        reason = _("“%(step)s” has no assignee: the step names no position for this case.", step=translated(task.name))
        remedy = _("Repair the case")
    page_url = url_for("processes.instance", instance_id=instance.id)
    remedy_url = url_for("processes.repair", instance_id=instance.id, value=next(iter(empty_variables), None))
    return StrandedPlanRow(
        title=title_of_plan_or_instance(read, instance),
        url=page_url,
        since=task.created_at,
        reason=reason,
        remedy=remedy,
        remedy_url=remedy_url,
        remedy_is_post=False,
        reassign_url=_reassign_url(instance.id, task.id),
    )


def _no_such_position() -> tuple[str, str]:
    reason = _("There is no such position: the process, or a value of this case, names it wrongly.")
    return reason, _("Repair the case")


def _stranded_plan_row(
    read: Reading, pending_step: PendingStep, titles: Sequence[str], existing_positions: Collection[str]
) -> StrandedPlanRow:
    if pending_step.wait_kind is WaitKind.VACANT and not pending_step.groups:
        return _no_position_row(read, pending_step.task_id)
    page_url = url_for("plans.plan", cycle=pending_step.cycle, unit=pending_step.unit)
    if pending_step.wait_kind is WaitKind.VACANT and not any(
        group in existing_positions for group in pending_step.groups
    ):
        reason, remedy = _no_such_position()
        full_reason = f"“{pending_step.step}” · {', '.join(titles)}: {reason}"
        instance_id = read.tasks.get(pending_step.task_id).instance_id
        remedy_url = url_for("processes.repair", instance_id=instance_id)
        reassign_url = _reassign_url(instance_id, pending_step.task_id)
        return StrandedPlanRow(
            title=pending_step.title,
            url=page_url,
            since=pending_step.since,
            reason=full_reason,
            remedy=remedy,
            remedy_url=remedy_url,
            remedy_is_post=False,
            reassign_url=reassign_url,
        )
    if pending_step.wait_kind is WaitKind.VACANT:
        vacant = next(group for group in pending_step.groups if group in existing_positions)
        reason = _(
            "“%(step)s” is waiting for %(position)s, and nobody holds this position.",
            step=pending_step.step,
            position=", ".join(titles),
        )
        return StrandedPlanRow(
            title=pending_step.title,
            url=page_url,
            since=pending_step.since,
            reason=reason,
            remedy=str(_("Appoint somebody")),
            remedy_url=_appoint_url(vacant),
            remedy_is_post=False,
            order_url=_order_url(vacant),
        )
    if pending_step.wait_kind is WaitKind.STOPPED:
        reason = _("The case cannot continue by itself.")
        return StrandedPlanRow(
            pending_step.title,
            page_url,
            pending_step.since,
            reason,
            _("View and repair"),
            page_url,
            remedy_is_post=False,
        )
    reason = _("The plan was handed in, and no committee is reviewing it.")
    # The intake collects submitted plans for the national review.
    remedy_url = url_for("cycles.open_intake", code=pending_step.cycle)
    return StrandedPlanRow(
        pending_step.title,
        page_url,
        pending_step.since,
        reason,
        str(_("Open the intake now")),
        remedy_url,
        remedy_is_post=True,
    )
