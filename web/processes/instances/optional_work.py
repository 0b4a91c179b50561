"""Work that nobody has to do: those who would do it begin what a diagram leaves to choice, or say that it is done."""

from __future__ import annotations

from flask import abort, flash, redirect, request, url_for
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import InstanceNotActive, InstanceNotFound, InvalidArgument, StateConflict, TaskList, UnitOfWork
from web.core.composition import reading
from web.core.forms.confirm_effects import Question, transact_with_what_follows
from web.core.http.double_submit import key_of
from web.core.permissions.route_guards import opens, signed_in
from web.processes.blueprint import blueprint
from workflows.organization.authority import may, may_choose
from workflows.plans.process.action_preview import own_ended


@blueprint.post("/processes/runs/<instance_id>/choose")
@signed_in
def choose(instance_id: str) -> Response:
    """Begin one piece of optional work, or say that all of it is done where no piece is named.

    The form names the line of history that it was made after: it counts once. Tasks that would end are shown first.
    """
    if not may("activate", current_user.actor.groups) and not _has_a_part(instance_id):
        abort(403)
    ad_hoc, element, seen = (request.form.get(name, "") for name in ("ad_hoc", "element", "seen"))
    key = key_of(instance_id, ad_hoc, element, seen)
    back = url_for("tasks.inbox", tab=TaskList.TO_DO.value)
    if opens("processes.instance") and not request.form.get("inbox"):
        back = url_for("processes.instance", instance_id=instance_id)

    def act(uow: UnitOfWork) -> None:
        if element:
            uow.optional_work.activate(instance_id, ad_hoc, [element], idempotency_key=key)
        else:
            uow.optional_work.conclude(instance_id, ad_hoc, idempotency_key=key)

    question = Question(str(_("End this part, and withdraw its open tasks?")), str(_("End this part")), back)
    try:
        transact_with_what_follows(act, further=own_ended, question=question)
    except (InstanceNotActive, InvalidArgument, StateConflict):
        flash(_("Nothing was started: this work can no longer be chosen."), "late")
    else:
        begun = _("Started. Your choice is recorded in the history.")
        flash(begun if element else _("Marked as done and recorded in the history."), "done")
    return redirect(back, code=303)


def _has_a_part(instance_id: str) -> bool:
    """Tell whether optional work of a run is for the present position; others do not learn that there is such a run."""
    with reading() as read:
        try:
            run = read.instances.get(instance_id)
        except InstanceNotFound:
            return False
        process = read.deployments.process(run.definition_id)
    return may_choose(current_user.actor.groups, process, process.id, run.variables)
