"""Views for listing, inspecting, repairing, retrying and closing incidents.

An incident is a failure that stops part of a process instance. A repair sets one of the instance's variables, or one
entry within it. The form's hidden field `seen` is a hash of the variables that the page showed. The flash categories
"done" and "late" are the styles for success and error.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from flask import Blueprint, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import (
    DecidedByOthers,
    Incident,
    IncidentState,
    InstanceState,
    InvalidVariables,
    JobKind,
    RepairAct,
    RepairPlan,
    RepairRefused,
    RepairStep,
    TaskFilter,
    UnitOfWork,
)
from saanphaen.web.core.composition import Reading, directory, reading, transact
from saanphaen.web.core.display.diagrams import find_instance_position, steps_of
from saanphaen.web.core.display.incident_links import rescue_url
from saanphaen.web.core.display.instance_labels import element_names, stuck_elements
from saanphaen.web.core.error_pages.user_messages import user_message
from saanphaen.web.core.forms.repair_fields import MAX_NAME_LENGTH, TypedRepair
from saanphaen.web.core.inputs import Action, Code, Parameter, Query
from saanphaen.web.core.pagination import int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.approvals import request_repair_approval
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.record_forms.versions import digest
from saanphaen.web.core.task_forms.process_variables import KIND_NAMES, describe_variables
from saanphaen.web.processes.repairs.values import InstanceValues
from saanphaen.web.processes.tasks.assignees import MAX_NAMED, join_with_remaining_count
from saanphaen.web.processes.text.expressions.instance_data import instance_data
from saanphaen.web.processes.text.repairs import describe_repair_obstacle
from saanphaen.workflows.install import BINDINGS
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.organization.safeguards.two_person_rule import actions_needing_approval
from saanphaen.workflows.plans.access.masked_variables import masked_variables
from saanphaen.workflows.processes.repairs import needs_second_approver
from saanphaen.workflows.processes.repairs.closing_incidents import can_close_incident
from saanphaen.workflows.processes.repairs.task_reassignment import offer_unassignable_tasks

if TYPE_CHECKING:
    from saanphaen.web.administration.operations.incidents import IncidentRow

_LOOKUP_LIMIT: Final = 50
blueprint = Blueprint("operations", __name__)
set_access_heading(blueprint, "administration")


class IncidentQuery(Query):
    """The variable to repair."""

    variable = Code(limit=MAX_NAME_LENGTH)


class RepairAction(Action):
    """The hidden value and the button of the repair form."""

    seen = Parameter(str)
    then = Code()


class ValuesChanged(Exception):
    """Expected the values of the plan that the page showed, but they have changed."""


@blueprint.get("/operations")
@requires_role(ADMINISTRATOR)
@describe_route(_l("List incidents"), expect.ADMINS)
def index() -> str:
    """List the open incidents, and show the state of the workers."""
    from saanphaen.web.administration.operations.incidents import load_incidents_page

    with reading() as read:
        page = load_incidents_page(read, after=int_cursor("after", strict=True))
        return render_template("operations/index.html", page=page, now=read.now)


@blueprint.get("/operations/<int:incident_id>")
@requires_role(ADMINISTRATOR)
@describe_route(_l("View an incident"), expect.RECORD_ADMINS)
def show(incident_id: int) -> str:
    """Show one incident with its cause, its step, the instance's data and the repair form."""
    with reading() as read:
        return _render(read, incident_id, TypedRepair(name=IncidentQuery().variable))


@blueprint.post("/operations/<int:incident_id>/retry")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Retry a failed step"), expect.RECORD_ADMINS)
def retry(incident_id: int) -> Response:
    """Retry the failed step. If that needs two-person approval, redirect to the form that asks for a reason."""
    with reading() as read:
        instance_id = read.incidents.get(incident_id).instance_id
        if instance_id is not None and "retry_incident" in actions_needing_approval(read.session):
            return redirect(url_for("processes.repair", instance_id=instance_id, incident=incident_id), code=303)
    return _retry(incident_id)


@blueprint.post("/operations/<int:incident_id>/resolve")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Close an incident"), expect.RECORD_ADMINS)
def resolve(incident_id: int) -> Response:
    """Close an incident that stops no case."""
    transact(lambda uow: uow.incidents.resolve(incident_id))
    flash(_("The incident is closed."), "done")
    return redirect(url_for("operations.index"), code=303)


@blueprint.post("/operations/<int:incident_id>/repair")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Repair the data of a case"), expect.RECORD_ADMINS)
def repair(incident_id: int) -> str | tuple[str, int] | Response:
    """Set a variable of the plan, with a reason, and try again if that was asked for."""
    form = TypedRepair()
    form.load_from_request()
    with reading() as read:
        instance_id = read.incidents.get(incident_id).instance_id
        instance_values = (
            InstanceValues.load(read, read.instances.get(instance_id)) if instance_id is not None else None
        )
        if instance_values is None:
            form.check_entry()
        else:
            instance_values.check(read, form)
            if not form.errors and not instance_values.are_unprotected(form.changes):
                form.refuse("name", user_message(DecidedByOthers))
    form.check_reason()
    if not form.errors and instance_id is not None and (response := _save_repair(incident_id, instance_id, form)):
        return response
    if form.errors:
        with reading() as read:
            return _render(read, incident_id, form, seen=RepairAction().seen), 422
    with reading() as read:
        incident = read.incidents.get(incident_id)
        if incident.state is not IncidentState.OPEN:  # The repair alone let the instance continue.
            flash(_resumption_message(read, incident), "done")
            return redirect(url_for("operations.index"), code=303)
    if RepairAction().then == "retry":
        return _retry(incident_id)
    name = instance_values.label(form.entry or form.name) if instance_values is not None else form.name
    flash(_("“%(name)s” is changed. Try the step again now.", name=name), "done")
    return redirect(url_for("operations.show", incident_id=incident_id), code=303)


def _retry(incident_id: int) -> Response:
    """Retry an incident's job, and show the user the next steps or the remaining problem."""
    from saanphaen.web.administration.operations.incidents import incident_rows

    incident = transact(lambda uow: uow.incidents.retry(incident_id))
    with reading() as read:
        open_incidents = read.incidents.find(instance_id=incident.instance_id, limit=1) if incident.instance_id else []
        if open_incidents:
            (row,) = incident_rows(read, open_incidents)
            flash(_("The retry failed: %(trouble)s", trouble=row.error_description), "late")
            return redirect(url_for("operations.show", incident_id=open_incidents[0].id), code=303)
        flash(_resumption_message(read, incident), "done")
    return redirect(url_for("operations.index"), code=303)


def _save_repair(incident_id: int, instance_id: str, form: TypedRepair) -> Response | tuple[str, int] | None:
    """Set the variable or request approval. Return the response for a request, or for a page that is out of date."""
    plan = _repair_plan(incident_id, instance_id, form)
    try:
        with reading() as read:
            _require_as_seen(read, instance_id, form)
            needs_approval = needs_second_approver(read.session, plan)
        if needs_approval:
            repair_request = request_repair_approval(plan, form.reason)
            return redirect(url_for("processes.repair_request", request_id=repair_request.id), code=303)
        transact(lambda uow: _set_variables(uow, instance_id, form))
    except ValuesChanged:
        message = _("This record has changed since you opened it. Check it, and save again.")
        form.refuse("entry" if form.entry else "value", message)
        with reading() as read:
            return _render(read, incident_id, form), 409
    except (InvalidVariables, RepairRefused) as error:
        _add_form_error(form, error, instance_id)
    return None


def _require_as_seen(read: Reading, instance_id: str, form: TypedRepair) -> None:
    """Raise `ValuesChanged` unless the page showed the present values, or the repair is already in place."""
    variables = read.instances.get(instance_id).variables
    is_in_place = all(name in variables and variables[name] == value for name, value in form.changes.items())
    if RepairAction().seen not in {None, digest(variables)} and not is_in_place:
        raise ValuesChanged


def _set_variables(uow: UnitOfWork, instance_id: str, form: TypedRepair) -> None:
    _require_as_seen(uow, instance_id, form)
    uow.instances.set_variables(instance_id, form.changes, reason=form.reason)
    offer_unassignable_tasks(uow, instance_id, reason=form.reason)


def _repair_plan(incident_id: int, instance_id: str, form: TypedRepair) -> RepairPlan:
    """Convert the form to a repair plan that can wait for two-person approval."""
    steps = [RepairStep(RepairAct.SET, variables=form.changes)]
    if RepairAction().then == "retry":
        steps.append(RepairStep(RepairAct.RETRY, incident=incident_id))
    return RepairPlan(instance_id, tuple(steps))


def _resumption_message(read: Reading, incident: Incident) -> str:
    if incident.instance_id is None:
        return str(_("The retry succeeded."))
    if read.instances.get(incident.instance_id).state is InstanceState.COMPLETED:
        return str(_("The process resumed and has finished."))
    task_filter = TaskFilter(instance_id=incident.instance_id)
    tasks = read.tasks.find(task_filter, limit=MAX_NAMED)
    jobs = read.jobs.find(instance_id=incident.instance_id, limit=_LOOKUP_LIMIT)
    if any(job.kind is JobKind.EXTERNAL and job.element_id == incident.element_id for job in jobs):
        return str(_("The job has been queued again. It will reappear here if no program picks it up within a minute."))
    if not tasks:
        return str(_("The process has resumed."))
    return str(
        _(
            "The process has resumed. Next: %(steps)s.",
            steps=join_with_remaining_count(read, [task.name for task in tasks], task_filter),
        )
    )


def _render(read: Reading, incident_id: int, form: TypedRepair, *, seen: str | None = None) -> str:
    from saanphaen.web.administration.operations.incidents import incident_rows

    incident = read.incidents.get(incident_id)
    (row,) = incident_rows(read, [incident])
    variables = (
        describe_variables(masked_variables(row.instance.process_id, row.instance.variables)) if row.instance else []
    )
    instance_values = InstanceValues.load(read, row.instance) if row.instance else None
    if instance_values is not None:
        instance_values.pick(read, form)
    form.prefill_value(variables)
    return render_template(
        "operations/case.html",
        data=instance_data(row.instance) if row.instance else None,
        incident_row=row,
        is_open=incident.state is IncidentState.OPEN,
        can_close=can_close_incident(read, BINDINGS, incident),
        may_repair=row.instance is not None and row.instance.state is InstanceState.ACTIVE,
        rescue_url=rescue_url(read, row.instance),
        resolved_by=_resolver_name(read, incident),
        variables=variables,
        values=instance_values.lines(read, form) if instance_values else (),
        label_of=instance_values.label if instance_values else None,
        repair=form,
        seen=seen or (digest(row.instance.variables) if row.instance else ""),
        kinds=KIND_NAMES,
        now=read.now,
        **_diagram_context(read, row),
    )


def _diagram_context(read: Reading, row: IncidentRow) -> dict[str, object]:
    if row.instance is None:
        return {"tokens": [], "steps": []}
    stuck = stuck_elements(read.incidents.find(instance_id=row.instance.id))
    xml = read.deployments.xml(row.instance.definition_id)
    return {
        "tokens": find_instance_position(read, row.instance.id, late=stuck).marks,
        "steps": steps_of(xml, row.instance.process_id),
    }


def _resolver_name(read: Reading, incident: Incident) -> str:
    if incident.resolved_by is None:
        return ""
    return directory().names_of(read.session, [incident.resolved_by]).get(incident.resolved_by, incident.resolved_by)


def _add_form_error(form: TypedRepair, error: InvalidVariables | RepairRefused, instance_id: str) -> None:
    if isinstance(error, InvalidVariables):
        form.refuse("entry" if form.entry else "value", _("This value cannot be stored: it is too large."))
        return
    with reading() as read:
        names = element_names(read.deployments.process(read.instances.get(instance_id).definition_id))
    form.refuse(
        "name",
        " ".join(dict.fromkeys(describe_repair_obstacle(obstacle, names) for obstacle in error.verdict.obstacles)),
    )
