"""The views in which an administrator chooses a repair, previews it, and applies or requests it.

A repair is a manual change to a running process instance, such as skipping a step or correcting a variable. In this
module, `plan` is the description of that change (`RepairPlan`). Messages flashed as "due" are displayed as warnings.
"""

from __future__ import annotations

from flask import flash, redirect, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import (
    RepairAct,
    RepairPlan,
    RepairRefused,
    RepairVerdict,
    UnitOfWork,
)
from saanphaen.web.core.composition import reading, transact
from saanphaen.web.core.forms.repair_fields import MAX_NAME_LENGTH
from saanphaen.web.core.inputs import Action, Code, Parameter, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.approvals import request_repair_approval
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.task_forms.process_variables import describe_variables
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.repairs.forms import ACTIONS_ENDING_STEPS, InstanceRepairForm
from saanphaen.web.processes.repairs.page import (
    decision_step_ids,
    forms_of_skippable_steps,
    render_repair_page,
    steps_with_undecided_deadline,
)
from saanphaen.web.processes.repairs.preview import correction_warnings, preview_repair_plan
from saanphaen.web.processes.repairs.values import InstanceValues
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.plans.access.masked_variables import masked_variables
from saanphaen.workflows.processes.repairs import get_repair_request, needs_second_approver
from saanphaen.workflows.processes.repairs.task_reassignment import offer_unassignable_tasks


class RepairQuery(Query):
    """The earlier request, incident or missing value from which the form is filled in."""

    again = Parameter(int)
    incident = Parameter(int, default=0)
    value = Code(limit=MAX_NAME_LENGTH)


class RepairConfirmation(Action):
    """The button that applies a repair, with the state and the repair that were previewed."""

    do = Code()
    revision = Parameter(int)
    seen = Code()


@blueprint.get("/processes/instances/<instance_id>/repair")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Repair options for a case"), expect.RECORD_ADMINS)
def repair(instance_id: str) -> str:
    """Show the repair form, filled in from an earlier request, an incident or a missing value, if any."""
    with reading() as read:
        query = RepairQuery()
        earlier_request_id = query.again
        form = InstanceRepairForm(act=RepairAct.RETRY if query.incident else None, incident=query.incident)
        if missing_name := query.value:
            form.act = RepairAct.SET
            form.name = missing_name
            InstanceValues.load(read, read.instances.get(instance_id)).pick(read, form)
        if earlier_request_id is not None:
            tokens = read.instances.tokens(instance_id)
            earlier_request = get_repair_request(read.session, earlier_request_id)
            form = InstanceRepairForm.from_request(earlier_request, tokens)
            if form.act is RepairAct.SET:
                InstanceValues.load(read, read.instances.get(instance_id)).pick(
                    read, form, earlier_request.plan.steps[0].variables
                )
            form.detect_skipped_decision(tokens, decision_step_ids(read, instance_id))
        # An earlier answer for which no step form has a field goes into the free name-and-value input.
        if form.skipped_answers:
            field_names = {
                name
                for step_form in forms_of_skippable_steps(read, instance_id, form).values()
                for name in step_form.names
            }
            form.name = next((name for name in form.skipped_answers if name not in field_names), "")
        instance = read.instances.get(instance_id)
        form.prefill_value(
            describe_variables(masked_variables(instance.process_id, {**instance.variables, **form.skipped_answers}))
        )
        return render_repair_page(read, instance_id, form)


@blueprint.post("/processes/instances/<instance_id>/repair")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Preview or apply a repair"), expect.RECORD_ADMINS)
def carry_out_repair(instance_id: str) -> str | tuple[str, int] | Response:
    """Preview a repair, apply it, or request a second person's approval."""
    form = InstanceRepairForm.from_submission()
    confirmation = RepairConfirmation()
    is_confirmed = confirmation.do == "repair"
    with reading() as read:
        form.detect_skipped_decision(read.instances.tokens(instance_id), decision_step_ids(read, instance_id))
        form.check()
        if form.act is RepairAct.SET:
            InstanceValues.load(read, read.instances.get(instance_id)).check(read, form)
        form.answer(forms_of_skippable_steps(read, instance_id, form, only_chosen=True))
        if form.errors:
            return render_repair_page(read, instance_id, form), 422
    # Apply the user's default choice to every deadline that has no choice of its own.
    if form.default_time_choice is not None and form.act in ACTIONS_ENDING_STEPS:
        form.times |= dict.fromkeys(
            steps_with_undecided_deadline(preview_repair_plan(form.plan(instance_id))), form.default_time_choice
        )
    plan = form.plan(instance_id, confirmation.revision)
    if is_confirmed:
        form.check_reason()
    # `seen` identifies the repair that was previewed. Only that repair may be applied.
    if not is_confirmed or form.errors or confirmation.seen != form.preview_key(instance_id):
        return _render_preview(instance_id, form, changed=is_confirmed and not form.errors)
    with reading() as read:
        needs_approval = needs_second_approver(read.session, plan)
        warnings = correction_warnings(read, plan)
    try:
        if needs_approval:
            approval_request = request_repair_approval(plan, form.reason)
            return redirect(url_for("processes.repair_request", request_id=approval_request.id), code=303)
        transact(lambda uow: _carry_out(uow, plan, form.reason))
    except RepairRefused as refused:
        return _render_preview(instance_id, form, refused=refused.verdict)
    flash(_("Done. See the history for details."), "done")
    for warning in warnings:
        flash(warning, "due")
    return redirect(url_for("processes.instance", instance_id=instance_id), code=303)


def _carry_out(uow: UnitOfWork, plan: RepairPlan, reason: str) -> None:
    uow.repairs.carry_out(plan, reason=reason)
    offer_unassignable_tasks(uow, plan.instance_id, reason=reason)


def _render_preview(
    instance_id: str, form: InstanceRepairForm, *, changed: bool = False, refused: RepairVerdict | None = None
) -> str | tuple[str, int]:
    """Render the preview of a repair for the instance's current state.

    `changed` means that the input differs from the last preview. `refused` is the verdict of a failed attempt.
    """
    verdict = preview_repair_plan(form.plan(instance_id))
    if refused is not None and verdict.possible:
        flash(_("The case has moved on since you looked. This is what would happen now."), "due")
    elif changed:
        flash(_("Your selection has changed. Preview the repair again, then apply it."), "due")
    with reading() as read:
        page = render_repair_page(read, instance_id, form, verdict)
    is_valid = verdict.possible and not form.errors and not changed and refused is None
    return page if is_valid else (page, 422)
