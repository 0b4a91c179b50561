"""Reassigns a task that nobody can do to a position or a person, or releases it to its step's own position."""

from __future__ import annotations

from dataclasses import dataclass

from flask import flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.engine import Instance
from saanphaen.web.administration.operations.views import blueprint
from saanphaen.web.core.composition import Reading, composition, directory, reading
from saanphaen.web.core.display.instance_labels import title_of_plan_or_instance
from saanphaen.web.core.forms.page_forms import POSITIONS
from saanphaen.web.core.forms.people_picker import People, Positions, anybody
from saanphaen.web.core.forms.repair_fields import reason_problem
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.record_forms import Form, LongText, Search
from saanphaen.web.organization.accounts.unattended_tasks import UnattendedTask, unattended_in
from saanphaen.workflows.core.form_values import MAX_REASON_LENGTH
from saanphaen.workflows.core.places.geography import NATION, cluster_of
from saanphaen.workflows.notifications.new_tasks.unassignable import people_named_by_task
from saanphaen.workflows.organization.assignees import UNIT_VARIABLE
from saanphaen.workflows.organization.delegation.coverage_gaps import find_tasks_of_absent_people
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.plans.signing.decision_steps import ReservedDecisionSteps
from saanphaen.workflows.processes.deploy_rules.required_steps import legally_protected_steps
from saanphaen.workflows.processes.repairs.task_reassignment import give_task


@dataclass(frozen=True, slots=True)
class ReassignmentPage:
    """The task to reassign and its process instance."""

    instance: Instance
    title: str
    task: UnattendedTask | None
    # empty if the step's positions do not exist in the organisation
    step_position_titles: str
    is_reserved: bool  # a body's decision or a legally required step, which administrators cannot reassign
    nearby_units: tuple[str, ...]


class TaskQuery(Query):
    """The task to reassign."""

    task = Code()


class ReassignmentForm(Form):
    """The new position or person, and the reason. A task that returns to its step's position needs none of them."""

    position = Search(_l("Position"), POSITIONS, required=False, one_of=True)
    person = Search(_l("Person"), required=False, one_of=True)
    reason = LongText(_l("Reason"), limit=MAX_REASON_LENGTH, required=False, one_of=True, height=2)

    def __init__(self, page: ReassignmentPage) -> None:
        super().__init__()
        self.page = page
        if page.step_position_titles:
            self.omit("position", "person", "reason")

    @override
    def people(self, read: Reading, /) -> People:
        return anybody(read, near=self.page.nearby_units)

    @override
    def positions(self, read: Reading, /) -> Positions:
        return Positions(read, homes=self.page.nearby_units)

    @override
    def check(self, _read: Reading, /) -> None:
        if self.page.step_position_titles:
            return
        if not (self.position or self.person):
            self.add_error("position", _("Choose a position or a person."))
        if problem := reason_problem(self.reason):
            self.add_error("reason", problem)


@blueprint.get("/operations/instances/<instance_id>/give")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Choose an assignee for an unassigned task"), expect.RECORD_ADMINS)
def choose_doer(instance_id: str) -> str:
    """Show the form for choosing a new assignee and giving a reason."""
    with reading() as read:
        page = _load_page(read, instance_id)
        return render_template("operations/give.html", page=page, form=ReassignmentForm(page))


@blueprint.post("/operations/instances/<instance_id>/give")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Assign an unassigned task"), expect.RECORD_ADMINS)
def give(instance_id: str) -> tuple[str, int] | Response:
    """Reassign the task to the chosen position or person."""
    with reading() as read:
        page = _load_page(read, instance_id)
    form = ReassignmentForm(page)
    if (task := page.task) is None:
        # "due" is the flash style for warnings.
        flash(_("No task needs this any more. Nothing was changed."), "due")
    elif page.is_reserved and not page.step_position_titles:
        return render_template("operations/give.html", page=page), 422
    elif not form.submit(
        lambda uow: give_task(uow, task.task_id, position=form.position, person=form.person, reason=form.reason)
    ):
        return form.render("operations/give.html", page=page)
    else:
        flash(_("“%(task)s” has been assigned.", task=task.name), "done")
    return redirect(url_for("operations.index"), code=303)


def _load_page(read: Reading, instance_id: str) -> ReassignmentPage:
    instance = read.instances.get(instance_id)
    tasks = unattended_in(read, instance_id, demo=composition().settings.demo)
    task_id = TaskQuery().task
    tasks += [
        UnattendedTask(
            task_id=task.id,
            name=task.name,
            groups=task.candidate_groups,
            since=task.created_at,
            instance_id=instance_id,
            position_exists=bool(task.candidate_groups),
            is_vacant=False,
            account=None,
            persons=people_named_by_task(task),
        )
        for task in find_tasks_of_absent_people(read)
        if task.instance_id == instance_id
    ]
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
        title=title_of_plan_or_instance(read, instance),
        task=task,
        step_position_titles=", ".join(position_titles),
        is_reserved=task is not None and read.tasks.get(task.task_id).element_id in reserved,
        nearby_units=nearby_units,
    )
