"""The list editor, which shows a draft's steps as pages and forms for users who cannot or prefer not to draw."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import (
    DiagramSteps,
)
from saanphaen.web.core.composition import reading
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.drafts.file_pages import autosave_response, is_background_request
from saanphaen.web.processes.editor.concurrent_edits import (
    BASELINE_INPUT,
    Inputs,
    baseline_for,
    compare_field_values,
    displayed_inputs,
    merge_inputs,
)
from saanphaen.web.processes.editor.steps.actions import (
    STEP_ACTIONS,
    FormData,
    StepAction,
    save_step_change,
    submitted_values,
)
from saanphaen.web.processes.editor.steps.forms import step_settings_from_form
from saanphaen.web.processes.editor.steps.page import open_steps_page
from saanphaen.web.processes.inputs import StepQuery
from saanphaen.workflows.organization.roles import ADMINISTRATOR


@blueprint.get("/processes/drafts/<int:draft_id>/steps")
@requires_role(ADMINISTRATOR)
@describe_route(_l("The steps of a draft as a list"), expect.RECORD_ADMINS)
def draft_steps(draft_id: int) -> str:
    """List the steps of a draft in the order in which they come."""
    with reading() as read:
        return open_steps_page(read, draft_id, StepQuery().file).render_list()


@blueprint.get("/processes/drafts/<int:draft_id>/step")
@requires_role(ADMINISTRATOR)
@describe_route(_l("A step of a draft"), expect.RECORD_ADMINS)
def draft_step(draft_id: int) -> str:
    """Show one step with everything that can be changed about it."""
    with reading() as read:
        page = open_steps_page(read, draft_id, StepQuery().file)
        return page.render_step(page.row_of_step(StepQuery().step))


@blueprint.post("/processes/drafts/<int:draft_id>/step")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Set a step's assignee and due date"), expect.RECORD_ADMINS)
def save_step(draft_id: int) -> Response | tuple[str, int]:
    """Save a step's name, assignment, form and due date.

    A background request made while the user types saves nothing, and only reports which fields are hidden.
    """
    form_data = submitted_values().to_dict()
    with reading() as read:
        page = open_steps_page(read, draft_id, form_data.get("file", ""), validate=not is_background_request())
        row = page.row_of_step(form_data.get("step", ""))
        inputs: Inputs = submitted_values().to_dict(flat=False)
        if is_background_request():
            return autosave_response("step-form", hidden=page.submitted_step_form(row, inputs).hidden_boxes)
        conflicts = frozenset[str]()
        message = _l("Saved.")
        stored_form = page.stored_step_form(row)
        # The baseline records the values with which the page was opened, so others' changes can be merged in.
        if BASELINE_INPUT in form_data and page.editable:
            merged = merge_inputs(form_data[BASELINE_INPUT], inputs, displayed_inputs(stored_form))
            inputs = merged.inputs
            conflicts = merged.conflicts
            form_data |= {
                "seen": page.hash_of_step(row.step.id),
                BASELINE_INPUT: baseline_for(displayed_inputs(stored_form)),
            }
            message = _l("Saved and merged with other people's changes") if merged.changed_by_other else message
        bound = page.submitted_step_form(row, inputs)
        if conflicts:
            differences = compare_field_values(bound, stored_form, conflicts)
            return page.render_step(row, form=bound, error_message=page.conflict_message(), conflicts=differences), 409
        if bound.errors:
            return page.render_step(row, form=bound), 422

    def change(steps: DiagramSteps, _form_data: FormData) -> str:
        # The form shows the name in the reader's language, which must not replace the stored one.
        if (new_name := str(bound.values.get("name") or "")) != translated(row.step.name):
            steps.rename(row.step.id, new_name)
        for name, value in step_settings_from_form(
            row.step, bound.values, page.results(row), shared=page.is_shared
        ).items():
            if name not in page.dialog_settings(row):
                steps.assign(row.step.id, name, value)
        return ""

    return save_step_change(draft_id, form_data, StepAction(change, message), form=bound)


@blueprint.post(f"/processes/drafts/<int:draft_id>/steps/<any({', '.join(STEP_ACTIONS)}):action_name>")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Add, move, connect or remove steps"), expect.RECORD_ADMINS)
def change_steps(draft_id: int, action_name: str) -> Response | tuple[str, int]:
    """Change which steps there are and how they follow each other."""
    return save_step_change(draft_id, {**submitted_values().to_dict(), "act": action_name}, STEP_ACTIONS[action_name])
