"""The pages that propose restoring ("putting back") an earlier version of a process unchanged.

Scenarios are saved test runs. Those that expect the changes of later versions no longer apply afterwards.
"""

from __future__ import annotations

from flask import flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import DeploymentRejected, Draft, StateConflict, UnitOfWork
from saanphaen.web.core.composition import reading
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.changes.versions import changes_between
from saanphaen.web.processes.drafts.approvers import find_draft_approvers
from saanphaen.web.processes.drafts.titles import rollback_title
from saanphaen.web.processes.drafts.whole_versions import submit_version
from saanphaen.web.processes.test_runs.scenario_labels import scenarios_undone_by_rollback
from saanphaen.web.processes.text.findings import describe_problems
from saanphaen.web.processes.versions.forms import RestoreForm
from saanphaen.web.processes.versions.page import show_history
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.simulation.test_runs.scenarios import inherit_scenarios


@blueprint.get("/processes/<int:definition_id>/put-back")
@requires_role(ADMINISTRATOR)
@describe_route(_l("What going back to an earlier version changes"), expect.RECORD_ADMINS)
def undone(definition_id: int) -> str:
    """Preview what restoring a version would undo, including the scenarios that would no longer apply."""
    return _render_preview(definition_id, _restore_form(definition_id))


def _restore_form(definition_id: int) -> RestoreForm:
    with reading() as read:
        return RestoreForm(read.proposals.scheduled(read.deployments.get(definition_id).key))


def _render_preview(definition_id: int, form: RestoreForm, refusal: DeploymentRejected | None = None) -> str:
    """Render the preview, with the findings of `refusal` if the proposal has just been refused."""
    from saanphaen.web.processes.deadline_impact.page import impact_view

    with reading() as read:
        definition = read.deployments.get(definition_id)
        newest = read.deployments.latest(definition.key)
        bundle = read.deployments.bundle(definition_id)
        changes = changes_between(read, read.deployments.bundle(newest.id), bundle)
        files = read.deployments.files(definition_id)
        problems = describe_problems(refusal.problems if refusal else read.deployments.check_proposed(files), files)
        try:
            scenarios = scenarios_undone_by_rollback(read, definition_id)
        except DeploymentRejected:  # Submitting the form reports this error.
            scenarios = []
        return render_template(
            "processes/put_back.html",
            definition=definition,
            newest=newest,
            changes=changes,
            deadlines=impact_view(read, [bundle]) if changes else None,
            scenarios=scenarios,
            problems=problems,
            form=form,
            is_refused=refusal is not None,
            approvers=find_draft_approvers(read),
        )


@blueprint.post("/processes/<int:definition_id>/put-back")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Propose to go back to an earlier version"), expect.RECORD_ADMINS)
def put_back(definition_id: int) -> Response | tuple[str, int]:
    """Propose restoring a version."""
    form = _restore_form(definition_id)
    if not form.validate():
        with reading() as read:
            return show_history(read, definition_id, form), 422

    def propose(uow: UnitOfWork) -> Draft:
        version = uow.deployments.get(definition_id)
        proposal = uow.proposals.roll_back(
            definition_id, title=rollback_title(version), note=form.reason, keep_scheduled=form.kept_draft_ids
        )
        inherit_scenarios(uow, proposal, back_to=version.deployment_id)
        return proposal

    try:
        draft = submit_version(propose)
    except StateConflict:
        flash(_("New cases use this version already; nothing was proposed."), "due")
        return redirect(url_for("processes.version", definition_id=definition_id), code=303)
    except DeploymentRejected as refusal:
        return _render_preview(definition_id, form, refusal), 422
    return redirect(url_for("processes.draft", draft_id=draft.id), code=303)
