"""The list editor's page for a condition, which says when a flow is taken or what a step waits for."""

from __future__ import annotations

from flask import flash, redirect, url_for
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import (
    DiagramSteps,
)
from saanphaen.web.core.composition import reading
from saanphaen.web.core.inputs import Code
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.editor.building_blocks import read_total_before
from saanphaen.web.processes.editor.steps.actions import (
    REFUSALS,
    FormData,
    StepAction,
    save_step_change,
    submitted_values,
)
from saanphaen.web.processes.editor.steps.page import open_steps_page
from saanphaen.web.processes.inputs import StepQuery
from saanphaen.workflows.core.job_types import PLAN_FACTS_PROCESSES
from saanphaen.workflows.organization.roles import ADMINISTRATOR


class ConditionQuery(StepQuery):
    """An outgoing path of the step, or one of the step's own conditions."""

    condition = Code()


@blueprint.get("/processes/drafts/<int:draft_id>/condition")
@requires_role(ADMINISTRATOR)
@describe_route(_l("View a path's condition"), expect.RECORD_ADMINS)
def draft_condition(draft_id: int) -> Response | str:
    """Show the form for a condition. If the condition no longer exists, redirect to its step."""
    query = ConditionQuery()
    condition_id = query.condition
    with reading() as read:
        page = open_steps_page(read, draft_id, query.file)
        row = page.row_of_step(query.step)
        form = page.condition_form(row, condition_id)
        return (
            page.render_condition(row, condition_id, form.open())
            if form is not None
            else _redirect_to_step(draft_id, page.file, row.step.id)
        )


@blueprint.post("/processes/drafts/<int:draft_id>/condition")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Set a path's condition"), expect.RECORD_ADMINS)
def save_condition(draft_id: int) -> Response | tuple[str, int]:
    """Save a condition. If the user added a variable, reopen the page to ask for its comparison."""
    form_data = submitted_values().to_dict()
    condition_id = form_data.get("condition", "")
    with reading() as read:
        page = open_steps_page(read, draft_id, form_data.get("file", ""))
        row = page.row_of_step(form_data.get("step", ""))
        form = page.condition_form(row, condition_id)
        if form is None:
            # The category "late" displays the message as an error.
            flash(str(REFUSALS["unknown"]), "late")
            return _redirect_to_step(draft_id, page.file, row.step.id)
        bound = form.submit(submitted_values().to_dict(flat=False))
        if bound.errors:
            return page.render_condition(row, condition_id, bound), 422
        text, is_default_flow = form.submitted_condition(bound.values)

    def change(steps: DiagramSteps, _form_data: FormData) -> str:
        # `asks` names the step's own condition settings. Any other condition ID is that of an outgoing flow.
        if condition_id in row.step.asks:
            steps.assign(row.step.id, condition_id, text)
        else:
            steps.rename(condition_id, str(bound.values.get("name") or ""))
            steps.decide(condition_id, text, otherwise=is_default_flow)
            if page.draft.process_id in PLAN_FACTS_PROCESSES:
                read_total_before(steps, condition_id)
        return row.step.id

    next_endpoint = "processes.draft_condition" if bound.values.get("more") else "processes.draft_step"
    return save_step_change(
        draft_id, {**form_data, "written": text}, StepAction(change, _l("Saved."), next_endpoint), form=bound
    )


def _redirect_to_step(draft_id: int, file: str, step: str) -> Response:
    return redirect(url_for("processes.draft_step", draft_id=draft_id, file=file, step=step), code=303)
