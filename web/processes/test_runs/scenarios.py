"""Saves test runs as scenarios, and replays them before a draft is proposed or approved.

A test run is a simulation of a process draft, and its script is the list of the tester's moves. A scenario is a saved
script with its accepted result. An administrator decides whether to accept a changed result. Messages flashed as "due"
are warnings, and those flashed as "late" are errors.
"""

from __future__ import annotations

from http import HTTPStatus

from flask import flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import DeploymentRejected, UnitOfWork
from saanphaen.web.core.composition import reading, transact
from saanphaen.web.core.error_pages.refused_forms import render_refusal
from saanphaen.web.core.inputs import Action, Parameter
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.test_runs.forms import (
    ScenarioForm,
)
from saanphaen.web.processes.test_runs.views import find_unchanged_test_run
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.simulation.test_runs.draft_approval import why_not_propose
from saanphaen.workflows.simulation.test_runs.environment import environment_for_draft
from saanphaen.workflows.simulation.test_runs.runner import play_script
from saanphaen.workflows.simulation.test_runs.scenarios import (
    accept_outcome,
    hash_files,
    outcome_of,
    play_scenarios,
    remove_scenario,
    save_scenario,
    scenarios_of,
    store_outcomes,
)
from saanphaen.workflows.simulation.test_runs.storage import StoredTestRun, begin_test_run


def replay_scenarios(draft_id: int) -> DomainError | None:
    """Replay a draft's scenarios and store their results. Return the refusal that a changed result causes, if any.

    Raises:
        DeploymentRejected: The draft fails validation.
    """
    with reading() as read:
        if not scenarios_of(read.session, draft_id):
            return None
        files_hash = hash_files(read.drafts.files(draft_id))
        outcomes = play_scenarios(read, draft_id)

    def record_outcomes(uow: UnitOfWork) -> DomainError | None:
        store_outcomes(uow.session, outcomes, files_hash)
        return why_not_propose(uow, draft_id)

    return transact(record_outcomes)


class ScenarioAction(Action):
    """A scenario, and the version of its result that the user saw."""

    scenario = Parameter(int, default=0)
    seen = Parameter(str)


@blueprint.post("/processes/drafts/<int:draft_id>/try/keep")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Save your test run as a scenario"), expect.RECORD_ADMINS.conflict)
def keep_scenario(draft_id: int) -> Response | tuple[str, int]:
    """Save the current test run and its result as a named scenario."""
    form = ScenarioForm(instance="scenario")
    person = current_user.person_id
    with reading() as read:
        stored_run = find_unchanged_test_run(read, draft_id)
    if stored_run is None:
        return _conflict_page(draft_id, _("The test run has changed in another window: check the current status."))
    try:
        with reading() as read:
            files_hash = hash_files(read.drafts.files(draft_id))
            with play_script(environment_for_draft(read, draft_id), stored_run.script) as test_run:
                # Keep only the moves that could be replayed.
                script = stored_run.script.truncated(len(test_run.applied_moves))
                outcome = outcome_of(test_run, script)
    except DeploymentRejected:
        return _conflict_page(draft_id, _("Fix the errors before starting a test run."))
    if not form.validate():
        return _render_refusal(stored_run, form)
    name = " ".join(form.name.split())
    if not form.submit(
        lambda uow: save_scenario(
            uow.session, draft_id, name, script, outcome, files_hash=files_hash, person_id=person, now=uow.now
        )
    ):
        return _render_refusal(stored_run, form)
    flash(_("Saved as a scenario. It is replayed before the draft is proposed and before it is approved."), "done")
    return redirect(url_for("processes.draft", draft_id=draft_id, _anchor="scenarios"), code=303)


@blueprint.post("/processes/drafts/<int:draft_id>/scenarios/<any(play, accept, open, remove):action_name>")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Replay, accept or remove scenarios of a draft"), expect.RECORD_ADMINS)
def scenario_action(draft_id: int, action_name: str) -> Response:
    """Replay all scenarios, or accept one's new result, open it as a test run or remove it."""
    scenario_id = ScenarioAction().scenario
    person = current_user.person_id
    with reading() as read:
        draft = read.drafts.get(draft_id)
        chosen = next(
            (scenario for scenario in scenarios_of(read.session, draft_id) if scenario.id == scenario_id), None
        )
    if action_name == "play":
        _replay_and_report(draft_id)
    elif chosen is None:
        flash(_("This item no longer exists. Check the current status."), "due")
    elif action_name == "accept":
        seen_version = ScenarioAction().seen
        if not transact(
            lambda uow: accept_outcome(
                uow.session, draft_id, scenario_id, person_id=person, now=uow.now, seen_version=seen_version
            )
        ):
            flash(_("Somebody has changed some of this in the meantime. Review it again, then save."), "late")
    elif action_name == "remove":
        transact(lambda uow: remove_scenario(uow.session, draft_id, scenario_id))
    else:
        script = chosen.script
        revision = draft.revision
        transact(lambda uow: begin_test_run(uow.session, draft_id, person, script, revision=revision, now=uow.now))
        return redirect(url_for("processes.try_draft", draft_id=draft_id), code=303)
    return redirect(url_for("processes.draft", draft_id=draft_id, _anchor="scenarios"), code=303)


def _conflict_page(draft_id: int, message: str) -> tuple[str, int]:
    """Show the typed name on a page of its own, because the test run that the form belonged to is gone."""
    back = url_for("processes.try_draft", draft_id=draft_id)
    return render_refusal(message, HTTPStatus.CONFLICT, back), HTTPStatus.CONFLICT


def _render_refusal(stored_run: StoredTestRun, form: ScenarioForm) -> tuple[str, int]:
    from saanphaen.web.processes.test_runs.page import build_test_run_page

    draft_id = stored_run.draft_id
    with reading() as read, play_script(environment_for_draft(read, draft_id), stored_run.script) as test_run:
        page = build_test_run_page(read, read.drafts.get(draft_id), stored_run, test_run, scenario=form)
        return render_template("processes/try.html", page=page, mark=stored_run.script_hash), form.status


def _replay_and_report(draft_id: int) -> None:
    try:
        refusal = replay_scenarios(draft_id)
    except DeploymentRejected:
        flash(_("Fix the errors before starting a test run."), "due")
        return
    if refusal:
        flash(_("Some scenarios give different results. The changes are shown below."), "due")
    else:
        flash(_("All scenarios give their accepted results."), "done")
