"""The page that sets what an automatic step returns in a test run (a simulation of a process draft).

A test run calls no real services, so each automatic step returns an example unless the tester overrides it.
"""

from __future__ import annotations

import dataclasses
import re
from collections.abc import Mapping
from typing import Final

from flask import redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import DeploymentRejected
from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.display.instance_labels import element_names
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.test_runs.forms import (
    DraftTestMove,
    VariablesForm,
)
from saanphaen.web.processes.test_runs.views import find_unchanged_test_run, redirect_to_changed_test_run
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.simulation.test_runs.environment import environment_for_draft
from saanphaen.workflows.simulation.test_runs.runner import DraftTestRun, play_script
from saanphaen.workflows.simulation.test_runs.storage import StoredTestRun, change_test_run, find_test_run

_NAME: Final = re.compile(r"[^\W\d]\w*")


@blueprint.get("/processes/drafts/<int:draft_id>/try/system/<element_id>")
@requires_role(ADMINISTRATOR)
@describe_route(_l("View system responses in your test run"), expect.RECORD_ADMINS)
def system_answer(draft_id: int, element_id: str) -> str | Response:
    """Show the form that changes what an automatic step returns in the test run."""
    with reading() as read:
        read.drafts.get(draft_id)  # An unknown draft gives the same error as on other pages.
        stored_run = find_test_run(read.session, draft_id, current_user.person_id)
        step_result = _replay_step_result(read, stored_run, element_id) if stored_run is not None else None
        if stored_run is None or step_result is None:
            return _redirect_to_test_run(draft_id)
        return _render_page(stored_run, element_id, step_result[0], VariablesForm(_("Response data"), step_result[1]))


@blueprint.post("/processes/drafts/<int:draft_id>/try/system/<element_id>")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Set system responses in your test run"), expect.RECORD_ADMINS)
def choose_system_answer(draft_id: int, element_id: str) -> str | Response | tuple[str, int]:
    """Save the data that an automatic step returns, or reset it to the example."""
    with reading() as read:
        stored_run = find_unchanged_test_run(read, draft_id)
        if stored_run is None:
            return redirect_to_changed_test_run(draft_id)
        answers = {**stored_run.script.answers}
        # The `usual` button restores the example.
        if DraftTestMove().usual:
            answers.pop(element_id, None)
        else:
            form = VariablesForm(_("Response data"), {})
            if not form.validate():
                step_result = _replay_step_result(read, stored_run, element_id)
                return _render_page(stored_run, element_id, step_result[0] if step_result else element_id, form), 422
            answers[element_id] = form.variables
    script = dataclasses.replace(stored_run.script, answers=answers)
    if not transact(lambda uow: change_test_run(uow.session, stored_run, script, now=uow.now)):
        return redirect_to_changed_test_run(draft_id)
    return _redirect_to_test_run(draft_id)


def _render_page(stored_run: StoredTestRun, element_id: str, name: str, form: VariablesForm) -> str:
    context = {"draft_id": stored_run.draft_id, "mark": stored_run.script_hash, "element_id": element_id, "name": name}
    return render_template("processes/try_system.html", form=form, **context)


def _replay_step_result(
    read: Reading, stored_run: StoredTestRun, element_id: str
) -> tuple[str, Mapping[str, object]] | None:
    """Return a step's name and result, or None if the test run has not reached the step."""
    try:
        with play_script(environment_for_draft(read, stored_run.draft_id), stored_run.script) as test_run:
            return _step_result(test_run, element_id) if element_id in test_run.stub_results else None
    except DeploymentRejected:
        return None


def _step_result(test_run: DraftTestRun, element_id: str) -> tuple[str, Mapping[str, object]]:
    """Return a step's name and result. For an empty result, list the variables that its outputs read."""
    result = test_run.stub_results[element_id]
    process = next(process for process in test_run.processes if element_id in process.elements)
    matches = (_NAME.search(mapping.source.text) for mapping in process.elements[element_id].outputs)
    return element_names(process)[element_id], result or {match[0]: None for match in matches if match}


def _redirect_to_test_run(draft_id: int) -> Response:
    return redirect(url_for("processes.try_draft", draft_id=draft_id), code=303)
