"""The view with which users start the optional work of an ad-hoc sub-process, or mark it as done."""

from __future__ import annotations

from flask import abort, flash, redirect, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import InstanceNotActive, InstanceNotFound, InvalidArgument, StateConflict, TaskList, UnitOfWork
from saanphaen.web.core.composition import reading
from saanphaen.web.core.forms.confirm_effects import Question, transact_with_what_follows
from saanphaen.web.core.inputs import Action, Code, Flag
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import opens, signed_in
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.workflows.organization.authority import may_choose_optional_work, may_perform
from saanphaen.workflows.plans.process.action_preview import own_cancelled_tasks


class OptionalWorkChoice(Action):
    """The step to start in an ad-hoc sub-process."""

    ad_hoc = Code()
    element = Code()
    is_from_inbox = Flag(name="inbox")


@blueprint.post("/processes/instances/<instance_id>/choose")
@signed_in
@describe_route(
    _l("Start optional work in any case (participants can do so in their own)"), expect.RECORD_ADMINS_AND_CYCLE_DESK
)
def choose(instance_id: str) -> Response:
    """Start one optional step or, if the form names no step, mark all optional work as done.

    The user first sees which tasks would end.
    """
    if not may_perform("activate", current_user.actor.groups) and not _may_choose_work(instance_id):
        abort(403)
    choice = OptionalWorkChoice()
    back_url = url_for("tasks.inbox", tab=TaskList.TO_DO.value)
    # Return to the instance's page if the user may open it and did not come from the inbox.
    if opens("processes.instance") and not choice.is_from_inbox:
        back_url = url_for("processes.instance", instance_id=instance_id)

    def apply_choice(uow: UnitOfWork) -> None:
        if choice.element:
            uow.optional_work.activate(instance_id, choice.ad_hoc, [choice.element])
        else:
            uow.optional_work.conclude(instance_id, choice.ad_hoc)

    question = Question(str(_("End this part, and cancel its open tasks?")), str(_("End this part")), back_url)
    try:
        transact_with_what_follows(apply_choice, further=own_cancelled_tasks, question=question)
    except (InstanceNotActive, InvalidArgument, StateConflict):
        # The category "late" displays the message as an error.
        flash(_("Nothing was started: this work can no longer be chosen."), "late")
    else:
        started_message = _("Started. Your choice is recorded in the history.")
        flash(started_message if choice.element else _("Marked as done and recorded in the history."), "done")
    return redirect(back_url, code=303)


def _may_choose_work(instance_id: str) -> bool:
    """Return whether the user's current position may choose optional work in an instance.

    An unknown instance also gives False, so that other users cannot learn which instances exist.
    """
    with reading() as read:
        try:
            instance = read.instances.get(instance_id)
        except InstanceNotFound:
            return False
        process = read.deployments.process(instance.definition_id)
    return may_choose_optional_work(current_user.actor.groups, process, process.id, instance.variables)
