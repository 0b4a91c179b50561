"""A run is put right by hand: what is to be done is chosen, seen before, and then done or asked of a second person."""

from __future__ import annotations

from typing import Any

from flask import flash, redirect, request, url_for
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from engine import (
    RepairAct,
    RepairPlan,
    RepairRefused,
    RepairVerdict,
    UnitOfWork,
)
from web.core.composition import reading, transact
from web.core.forms.repair_fields import LONGEST_NAME
from web.core.http.double_submit import was_done
from web.core.permissions.approvals import ask_second_person
from web.core.permissions.route_guards import requires_role
from web.core.task_forms.process_variables import described
from web.processes.blueprint import blueprint
from web.processes.repairs.forms import ENDS_SOMETHING, TypedRun
from web.processes.repairs.page import deciding_steps, repair_page, undecided_times, unsaid_in
from web.processes.repairs.preview import preview, what_stays
from web.processes.repairs.values import RunValues
from workflows.organization.roles import ADMINISTRATOR
from workflows.plans.access.masked_variables import masked_variables
from workflows.processes.repairs import needs_second, request_of
from workflows.processes.repairs.task_reassignment import offer_anew


@blueprint.get("/processes/runs/<instance_id>/repair")
@requires_role(ADMINISTRATOR)
def repair(instance_id: str) -> str:
    """Ask what is to be done with a run; an earlier request, a stuck case or a lacking value fills the form in."""
    with reading() as read:
        earlier, stuck = request.args.get("again", type=int), request.args.get("incident", 0, type=int)
        typed = TypedRun(act=RepairAct.RETRY if stuck else None, incident=stuck)
        if lacking := request.args.get("value", "")[:LONGEST_NAME]:
            typed.act, typed.name = RepairAct.SET, lacking
            RunValues.of(read, read.instances.get(instance_id)).pick(read, typed)
        if earlier is not None:
            tokens = read.instances.tokens(instance_id)
            asked = request_of(read.session, earlier)
            typed = TypedRun.again(asked, tokens)
            if typed.act is RepairAct.SET:
                RunValues.of(read, read.instances.get(instance_id)).pick(read, typed, asked.plan.steps[0].variables)
            typed.look_at(tokens, deciding_steps(read, instance_id))
        if typed.said:
            known = {name for one in unsaid_in(read, instance_id, typed).values() for name in one.names}
            typed.name = next((name for name in typed.said if name not in known), "")
        run = read.instances.get(instance_id)
        typed.fill_in(described(masked_variables(run.process_id, {**run.variables, **typed.said})))
        return repair_page(read, instance_id, typed)


@blueprint.post("/processes/runs/<instance_id>/repair")
@requires_role(ADMINISTRATOR)
def carry_out_repair(instance_id: str) -> str | tuple[str, int] | Response:
    """Show what would come of a repair, do it, or ask a second person for it."""
    typed, acts = TypedRun.sent(request.form), request.form.get("do") == "repair"
    with reading() as read:
        typed.look_at(read.instances.tokens(instance_id), deciding_steps(read, instance_id))
        typed.check()
        if typed.act is RepairAct.SET:
            RunValues.of(read, read.instances.get(instance_id)).check(read, typed)
        typed.answer(unsaid_in(read, instance_id, typed, only_chosen=True))
        if typed.errors:
            return repair_page(read, instance_id, typed), 422
    if typed.usual is not None and typed.act in ENDS_SOMETHING:
        typed.times |= dict.fromkeys(undecided_times(preview(typed.plan(instance_id))), typed.usual)
    plan = typed.plan(instance_id, request.form.get("revision", type=int))
    if acts:
        typed.check_reason()
    if not acts or typed.errors or request.form.get("seen") != typed.seal(instance_id):
        return _preview(instance_id, typed, changed=acts and not typed.errors)
    with reading() as read:
        asks, stays = needs_second(read.session, plan), what_stays(read, plan)
    try:
        if asks:
            asked = ask_second_person(plan, typed.reason)
            return redirect(url_for("processes.repair_request", request_id=asked.id), code=303)
        transact(lambda uow: _carry_out(uow, plan, typed.reason))
    except RepairRefused as refused:
        if not _was_done(plan, typed.reason):
            return _preview(instance_id, typed, refused=refused.verdict)
    flash(_("Done. See the history for details."), "done")
    for words in stays:
        flash(words, "due")
    return redirect(url_for("processes.instance", instance_id=instance_id), code=303)


def _carry_out(uow: UnitOfWork, plan: RepairPlan, reason: str) -> None:
    uow.repairs.carry_out(plan, reason=reason)
    offer_anew(uow, plan.instance_id, reason=reason)


def _was_done(plan: RepairPlan, reason: str) -> bool:
    """Tell whether this very repair has been done since its page was made: the same form was sent twice."""
    (step,) = plan.steps
    if step.act is RepairAct.END:
        return was_done(plan.instance_id, "instance_cancelled", reason=reason)
    if not was_done(plan.instance_id, "instance_repaired", reason=reason):
        return False
    with reading() as read:
        (latest,) = read.history.latest(plan.instance_id, limit=1, kinds=("instance_repaired",))
    steps: Any = latest.details["steps"]
    done = [(one["act"], one.get("to", "")) for one in steps]
    return latest.seq > (plan.revision or 0) and done == [(step.act, step.to)]


def _preview(
    instance_id: str, typed: TypedRun, *, changed: bool = False, refused: RepairVerdict | None = None
) -> str | tuple[str, int]:
    """Show what would come of it as the run stands now; `changed` since it was seen, or refused when it was to be."""
    verdict = preview(typed.plan(instance_id))
    if refused is not None and verdict.possible:
        flash(_("The case has moved on since you looked. This is what would happen now."), "due")
    elif changed:
        flash(_("Your selection has changed. Preview the repair again, then apply it."), "due")
    with reading() as read:
        page = repair_page(read, instance_id, typed, verdict)
    is_well = verdict.possible and not typed.errors and not changed and refused is None
    return page if is_well else (page, 422)
