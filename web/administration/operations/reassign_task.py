"""Reassigns a task that nobody can do to a position or a person, or releases it to its step's own position."""

from __future__ import annotations

from dataclasses import dataclass, replace

from flask import flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from engine import Instance, UnitOfWork
from web.administration.operations.views import blueprint
from web.core.composition import Reading, composition, directory, reading, transact
from web.core.forms.people_picker import Positions, anybody
from web.core.forms.repair_fields import reason_problem
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import requires_role
from web.core.task_forms.record_search import Lookup, look_up
from web.organization.accounts.unattended_tasks import UnattendedTask, unattended_in
from web.processes.repairs.page import instance_title
from workflows.organization.assignees import UNIT_VARIABLE
from workflows.organization.geography import NATION, cluster_of
from workflows.organization.positions.capacities import capacities_of
from workflows.organization.roles import ADMINISTRATOR, READ_ONLY_ROLES, split_group
from workflows.plans.signing.decision_steps import ReservedDecisionSteps
from workflows.processes.deploy_rules.required_steps import legally_protected_steps


@dataclass(frozen=True, slots=True)
class ReassignmentPage:
    """The task to reassign and the administrator's choices."""

    instance: Instance
    title: str
    task: UnattendedTask | None
    # empty if the step's positions do not exist in the organisation
    step_position_titles: str
    is_reserved: bool  # a body's decision or a legally required step, which administrators cannot reassign
    # The search fields for the new position and person.
    position: Lookup
    person: Lookup
    reason: str
    reason_error: str = ""

    @property
    def searched(self) -> bool:
        """Whether the form was submitted only to search for a position or person."""
        return self.position.searched or self.person.searched


@blueprint.get("/operations/runs/<instance_id>/give")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Choose an assignee for an unassigned task"), expect.RECORD_ADMINS)
def choose_doer(instance_id: str) -> str:
    """Show the form for choosing a new assignee and giving a reason."""
    with reading() as read:
        return render_template("operations/give.html", page=_load_page(read, instance_id))


@blueprint.post("/operations/runs/<instance_id>/give")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Assign an unassigned task"), expect.RECORD_ADMINS)
def give(instance_id: str) -> tuple[str, int] | Response:
    """Reassign the task to the chosen position or person."""
    with reading() as read:
        page = _load_page(read, instance_id)
        position = ""
        if page.task is not None and not page.step_position_titles:
            page, position = _validate(read, page)
            if not position:
                return render_template("operations/give.html", page=page), 422
    if (task := page.task) is None:
        # "due" is the flash style for warnings.
        flash(_("No task needs this any more. Nothing was changed."), "due")
    else:
        transact(lambda uow: _reassign(uow, task.task_id, position, page))
        flash(_("“%(task)s” has been assigned.", task=task.name), "done")
    return redirect(url_for("operations.index"), code=303)


def _load_page(read: Reading, instance_id: str) -> ReassignmentPage:
    instance = read.instances.get(instance_id)
    form_data = request.form.to_dict(flat=False)
    tasks = unattended_in(read, instance_id, demo=composition().settings.demo)
    task_id = request.args.get("task")
    # A task can be reassigned only if it is for named people, or if its position does not exist.
    task = next(
        (
            candidate
            for candidate in tasks
            if candidate.task_id == task_id and (candidate.persons or not candidate.position_exists)
        ),
        None,
    )
    position_titles = (
        directory().group_titles(read.session, task.groups).values() if task and task.position_exists else ()
    )
    reserved = ReservedDecisionSteps(legally_protected_steps).tasks(read.deployments.process(instance.definition_id))
    unit = str(instance.variables.get(UNIT_VARIABLE) or NATION)
    nearby_units = tuple(dict.fromkeys((unit, cluster_of(unit) or unit, NATION)))
    return ReassignmentPage(
        instance=instance,
        title=instance_title(read, instance),
        task=task,
        step_position_titles=", ".join(position_titles),
        is_reserved=task is not None and read.tasks.get(task.task_id).element_id in reserved,
        position=look_up(Positions(read, homes=nearby_units), "position", form_data, label=_("Position")),
        person=look_up(anybody(read, near=nearby_units), "person", form_data, label=_("Person")),
        reason=request.form.get("reason", "").strip(),
    )


def _validate(read: Reading, page: ReassignmentPage) -> tuple[ReassignmentPage, str]:
    """Return the page with its error messages, and the position to assign, which is empty if there are errors."""
    if page.searched or page.is_reserved:
        return page, ""
    page = replace(page, reason_error=reason_problem(page.reason))
    position = page.position.chosen.code if page.position.chosen else ""
    if page.person.chosen is not None:
        held_positions = [
            capacity.position for capacity in capacities_of(read.session, page.person.chosen.code, read.now)
        ]
        # By default, prefer one of the person's positions that can have tasks.
        position = position or min(held_positions, key=lambda code: split_group(code)[0] in READ_ONLY_ROLES, default="")
        if position not in held_positions:
            message = _("This person is in no position, or not in the chosen one. Choose another.")
            page = replace(page, person=replace(page.person, wrong=message))
    elif not (position or page.position.wrong or page.person.wrong):
        page = replace(page, position=replace(page.position, wrong=_("Choose a position or a person.")))
    if split_group(position)[0] in READ_ONLY_ROLES:
        message = _("This position is read-only and cannot have tasks. Choose another.")
        page = replace(page, position=replace(page.position, wrong=message))
    return page, "" if page.reason_error or page.position.wrong or page.person.wrong else position


def _reassign(uow: UnitOfWork, task_id: str, position: str, page: ReassignmentPage) -> None:
    """Give the task to the chosen position and person. Without a position, only release it from its assignee."""
    task = uow.tasks.offer(task_id, [position], reason=page.reason) if position else uow.tasks.hold(task_id)
    if position and page.person.chosen is not None:
        uow.tasks.assign(task_id, page.person.chosen.code, reason=page.reason)
    elif task.assignee is not None:
        uow.tasks.release(task_id)
