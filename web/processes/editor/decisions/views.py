"""The pages for creating, editing, trying, importing and exporting the decision tables of a process draft.

A `Grid` is one DMN table. The editor autosaves, and merges a user's edits with those that others saved meanwhile. The
origin (`came` in templates) is the diagram step from which the user opened the editor.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import PurePath
from typing import TYPE_CHECKING, Final

from flask import flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.datastructures import MultiDict
from werkzeug.exceptions import NotFound
from werkzeug.wrappers import Response

from saanphaen.engine import (
    DecisionGrids,
    DeploymentRejected,
    DraftNotEditable,
    DraftState,
    Grid,
    GridColumn,
    GridRule,
    Limits,
    new_decision,
    read_decisions,
)
from saanphaen.web.core.composition import Reading, composition, reading
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.inputs import Action, Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.record_forms import Choice, Form, Text
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.drafts.file_pages import (
    ChangedMeanwhile,
    Changes,
    FileAction,
    Files,
    StepReassigned,
    assign_to_origin_step,
    autosave_response,
    is_background_request,
    origin_step_setting,
    read_origin_params,
    save_file_changes,
)
from saanphaen.web.processes.drafts.uploads import read_upload
from saanphaen.web.processes.editor.concurrent_edits import BASELINE_INPUT, MergedInputs
from saanphaen.web.processes.editor.decisions.concurrent_edits import (
    compare_cell_values,
    initial_table_inputs,
    merge_table_inputs,
)
from saanphaen.web.processes.editor.decisions.submitted_grid import (
    SubmittedForm,
    apply_submitted_values,
    column_for,
    table_hash,
)
from saanphaen.web.processes.text.diagrams import step_names_by_setting
from saanphaen.web.processes.text.expressions.known_values import KnownValue, known_values_of_draft
from saanphaen.web.processes.text.tables.cells import TEXT
from saanphaen.web.processes.versions.exports import send_process_file
from saanphaen.workflows.organization.roles import ADMINISTRATOR

if TYPE_CHECKING:
    from saanphaen.web.processes.editor.decisions.page import TablePage

ViewResult = Response | str | tuple[str, int]
SUFFIX: Final = ".dmn"
_ANCHORS: Final = {"rule": "rules-end", "inputs": "columns", "outputs": "columns"}
"""The page anchor to open after each action that adds a rule or column."""


@dataclass(frozen=True, slots=True)
class DecisionFileRow:
    """A decision file in the list: its tables, its other decisions, and the steps that use any of them."""

    name: str
    tables: Sequence[Grid]
    others: Sequence[str]
    steps: Sequence[str]
    is_readable: bool


class DecisionQuery(Query):
    """The decision to edit, or the name of the file to download."""

    decision = Code()
    name = Code()


class DecisionRemoval(Action):
    """The file to remove."""

    name = Code()


class NewTableForm(Form):
    """Creates a decision table."""

    name_prefix = "v:"

    name = Text(_l("Decision name"), limit=200)
    asks: Choice[str] = Choice(_l("First input"), hint=_l("You can add more later."))
    answers = Text(_l("Name of the first result"), limit=200)

    def __init__(self, variables: Sequence[KnownValue]) -> None:
        super().__init__()
        self.change("asks", choices={value.name: value.label for value in variables})


@blueprint.get("/processes/drafts/<int:draft_id>/decisions")
@requires_role(ADMINISTRATOR)
@describe_route(_l("The decisions of a draft"), expect.RECORD_ADMINS)
def draft_decisions(draft_id: int) -> str:
    """List the decisions of a draft, with the steps that call them."""
    return _render_list(draft_id)


@blueprint.get("/processes/drafts/<int:draft_id>/decision")
@requires_role(ADMINISTRATOR)
@describe_route(_l("The table of a decision"), expect.RECORD_ADMINS)
def draft_decision(draft_id: int) -> ViewResult:
    """Show a decision as a grid."""
    from saanphaen.web.processes.editor.decisions.page import open_table_page

    with reading() as read:
        try:
            page = open_table_page(read, draft_id, DecisionQuery().decision)
        except NotFound:
            return _redirect_to_list(draft_id)
        return page.render()


@blueprint.post("/processes/drafts/<int:draft_id>/decision")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Change or try the table of a decision"), expect.RECORD_ADMINS)
def save_decision(draft_id: int) -> ViewResult:
    """Save a table's submitted values, and optionally change its rules and columns or try it."""
    from saanphaen.web.processes.editor.decisions.actions import TABLE_ACTIONS, ActionParams, paste_warning
    from saanphaen.web.processes.editor.decisions.page import find_table, open_table_page

    form_data = request.form
    decision_key = form_data.get("decision", "")
    action, _colon, target = form_data.get("act", "").partition(":")
    # On autosave, htmx also sends the last pressed button.
    action = action if action in TABLE_ACTIONS and not is_background_request() else ""
    # The form carries hashes of the table: `since` from when the page was opened, `draft_version` from its last save,
    # and `over` for a conflicting state that the user chose to overwrite.
    seen_hash = form_data.get("over") or form_data.get("draft_version", "")
    with reading() as read:
        variables = {value.name: value for value in known_values_of_draft(read, draft_id).before_decision(decision_key)}

    warning = ""
    has_acted = False
    merged: MergedInputs | None = None

    def change(files: Files) -> Changes:
        nonlocal warning, merged, has_acted
        table = find_table(files, decision_key)
        if table is None:
            raise ChangedMeanwhile
        name, grids, grid = table
        merged = merge_table_inputs(form_data, grid, variables) if BASELINE_INPUT in form_data else None
        edited = apply_submitted_values(_merged_form_data(form_data, merged), grid, variables)
        if merged is None:
            is_conflict = edited != grid and table_hash(grid, variables) != seen_hash
        else:
            is_conflict = bool(merged.conflicts) and table_hash(grid, variables) != form_data.get("over")
        if is_conflict:
            raise ChangedMeanwhile
        params = ActionParams(target, form_data, variables)
        warning = paste_warning(edited, params) if action == "paste" else ""
        typed, edited = edited, TABLE_ACTIONS[action].do(edited, params)
        has_acted = edited != typed
        if edited == grid:
            return {}
        grids.write(edited)
        return {name: grids.written()}

    try:
        # Successive saves from one page, without an action, are undone together.
        joins_undo = not action and seen_hash != form_data.get("since", "")
        is_changed = save_file_changes(draft_id, change, joins_previous_undo=joins_undo)
    except (ChangedMeanwhile, DraftNotEditable):
        return _conflict_response(draft_id, decision_key, merged)
    if is_background_request() or action == "try":
        with reading() as read:
            page = open_table_page(read, draft_id, decision_key, test_values=form_data if action == "try" else None)
            return page.render() if action == "try" else _saved_response(page, merged)
    if warning:
        # The category "due" displays the message as a warning.
        flash(warning, "due")
    elif TABLE_ACTIONS[action].success_message:
        # A plain save often finds everything stored by autosave, and is confirmed all the same.
        done = str(TABLE_ACTIONS[action].success_message) if has_acted else _("Saved.")
        confirm_edit(has_acted or is_changed or not action, done)
    anchor = _ANCHORS.get(action, f"{action}-{target}" if target else None)
    url = url_for(
        "processes.draft_decision", draft_id=draft_id, decision=decision_key, **read_origin_params(), _anchor=anchor
    )
    return redirect(url, code=303)


@blueprint.post("/processes/drafts/<int:draft_id>/decisions")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Create a table"), expect.RECORD_ADMINS)
def begin_decision(draft_id: int) -> ViewResult:
    """Create a decision table, and assign it to the step from which the user came."""
    from saanphaen.web.processes.editor.forms.field_keys import key_from_label

    origin_params = read_origin_params()
    decision_key = ""
    with reading() as read:
        variables = _variables_at_origin(read, draft_id, origin_params)
    form = NewTableForm(variables)
    if not form.validate():
        return _render_list(draft_id, new_table_form=form), form.status
    input_column = next(column_for(value) for value in variables if value.name == form.asks)
    output_column = GridColumn(label=form.answers, text=form.answers, type=TEXT)

    def begin(files: Files) -> Changes:
        nonlocal decision_key
        taken = {PurePath(name).stem for name in files} | {
            decision_id for name in files for decision_id in _decision_ids_in(files, name)
        }
        decision_key = key_from_label(form.name, taken)
        grids = DecisionGrids(new_decision(decision_key, form.name))
        (empty,) = grids.grids()
        rule = GridRule(inputs=("",), outputs=("",))
        grids.write(replace(empty, inputs=(input_column,), outputs=(output_column,), rules=(rule,)))
        return {
            f"{decision_key}{SUFFIX}": grids.written(),
            **assign_to_origin_step(files, origin_params, "decision", decision_key),
        }

    try:
        save_file_changes(draft_id, begin)
    except StepReassigned as conflict:
        return _render_list(draft_id, new_table_form=form, error_message=str(conflict)), 409
    flash(_("Table created. Now add its rules."), "done")
    return redirect(
        url_for("processes.draft_decision", draft_id=draft_id, decision=decision_key, **origin_params), code=303
    )


@blueprint.post("/processes/drafts/<int:draft_id>/decisions/import")
@requires_role(ADMINISTRATOR)
@takes_files
@describe_route(_l("Import decisions into a draft"), expect.RECORD_ADMINS)
def import_decisions(draft_id: int) -> ViewResult:
    """Import decision files into a draft. A file with the same name is replaced, which can be undone."""
    upload = read_upload(newest_seen_id=0, config=composition().engine.config)
    readable = read_decisions(upload.files, Limits()).files
    invalid_names = [name for name in upload.files if not name.lower().endswith(SUFFIX) or name not in readable]
    if upload.errors or invalid_names:
        upload_error = upload.errors[0].message if upload.errors else ""
        message = upload_error or _("Not a decision (DMN) file: %(names)s", names=", ".join(invalid_names))
        return _render_list(draft_id, error_message=message), 422
    is_changed = save_file_changes(draft_id, lambda _files: upload.files, revision=FileAction().revision)
    confirm_edit(is_changed, _("Imported. This can be undone."))
    return _redirect_to_list(draft_id)


@blueprint.get("/processes/drafts/<int:draft_id>/decisions/file")
@requires_role(ADMINISTRATOR)
@describe_route(_l("A decision file of a draft"), expect.RECORD_ADMINS)
def decision_file(draft_id: int) -> Response:
    """Download a decision file of a draft, by default the first."""
    with reading() as read:
        files = {name: data for name, data in read.drafts.files(draft_id).items() if name.lower().endswith(SUFFIX)}
        name = DecisionQuery().name or next(iter(files), "")
        return send_process_file(files[name], name) if name in files else _redirect_to_list(draft_id)


@blueprint.post("/processes/drafts/<int:draft_id>/decisions/remove")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Remove a decision from a draft"), expect.RECORD_ADMINS.checked)
def remove_decision(draft_id: int) -> ViewResult:
    """Remove a decision file from a draft, unless a step uses it."""
    name = DecisionRemoval().name
    with reading() as read:
        files = read.drafts.files(draft_id)
    if name not in files or not name.lower().endswith(SUFFIX):
        return _render_list(draft_id, error_message=str(_("This file no longer exists. Nothing was changed."))), 422
    used = step_names_by_setting(files, "decision")
    if steps := [step for decision_key in _decision_ids_in(files, name) for step in used.get(decision_key, ())]:
        message = _("It is still used at: %(steps)s. Choose another decision there first.", steps=", ".join(steps))
        return _render_list(draft_id, error_message=message), 422
    save_file_changes(draft_id, lambda _files: {name: None}, revision=FileAction().revision)
    flash(_("Removed. This can be undone."), "done")
    return _redirect_to_list(draft_id)


def _render_list(draft_id: int, *, new_table_form: NewTableForm | None = None, error_message: str = "") -> str:
    with reading() as read:
        draft = read.drafts.get(draft_id)
        files = read.drafts.files(draft_id)
        used = step_names_by_setting(files, "decision")
        return render_template(
            "processes/decisions.html",
            draft=draft,
            editable=draft.state is DraftState.EDITING,
            can_undo=read.drafts.can_undo(draft_id),
            lines=[_describe_file(files, name, used) for name in sorted(files) if name.lower().endswith(SUFFIX)],
            new_table_form=new_table_form or NewTableForm(_variables_at_origin(read, draft_id, read_origin_params())),
            refused=error_message,
            seen=FileAction(),
            assigned=origin_step_setting(files, read_origin_params(), "decision"),
            came=read_origin_params(),
        )


def _describe_file(files: Files, name: str, used: Mapping[str, Sequence[str]]) -> DecisionFileRow:
    steps = [step for decision_key in _decision_ids_in(files, name) for step in used.get(decision_key, ())]
    try:
        grids = DecisionGrids(files[name], name)
    except DeploymentRejected:
        return DecisionFileRow(name, (), (), steps, is_readable=False)
    return DecisionFileRow(name, grids.grids(), grids.others(), steps, is_readable=True)


def _decision_ids_in(files: Files, name: str) -> list[str]:
    """Return the IDs by which steps call the decisions in a file."""
    if not name.lower().endswith(SUFFIX):
        return []
    decision_file_model = read_decisions({name: files[name]}, Limits()).files.get(name)
    return [] if decision_file_model is None else [element.id for element in decision_file_model.own()]


def _variables_at_origin(read: Reading, draft_id: int, origin_params: Mapping[str, str]) -> Sequence[KnownValue]:
    """Return the variables available to a new table: those known at the originating step, or else at any step."""
    return known_values_of_draft(read, draft_id).at(origin_params.get("step", ""))


def _merged_form_data(form_data: SubmittedForm, merged: MergedInputs | None) -> SubmittedForm:
    if merged is None:
        return form_data
    return MultiDict([(name, text) for name, texts in merged.inputs.items() for text in texts])


def _conflict_response(draft_id: int, decision_key: str, merged: MergedInputs | None) -> ViewResult:
    """Report a concurrent edit, showing both values of each conflicting input."""
    from saanphaen.web.processes.editor.decisions.page import find_table, open_table_page

    with reading() as read:
        if find_table(read.drafts.files(draft_id), decision_key) is None:
            return _missing_table_response(draft_id)
        page = open_table_page(read, draft_id, decision_key, unsaved_input=_merged_form_data(request.form, merged))
        context: dict[str, object] = {"stale": True}
        if merged is not None and page.editable:
            page = replace(page, conflicting_inputs=merged.conflicts)
            context["lines"] = compare_cell_values(request.form, page.grid, page.variables, merged.conflicts)
            context["began"] = merged.baseline_with_conflicts(initial_table_inputs(page.grid, page.variables))
        return (
            autosave_response("grid-editor", _render_state(page, **context))
            if is_background_request()
            else (page.render(**context), 409)
        )


def _saved_response(page: TablePage, merged: MergedInputs | None) -> Response:
    """Confirm an autosave, and list the other user's changes that the open page does not show yet."""
    context: dict[str, object] = {}
    if merged is not None:
        context["began"] = merged.baseline_after_save(initial_table_inputs(page.grid, page.variables))
        context["others"] = compare_cell_values(request.form, page.grid, page.variables, merged.changed_by_other)
    return autosave_response("grid-editor", _render_state(page, **context), version=page.content_hash)


def _render_state(page: TablePage, **context: object) -> str:
    return render_template("processes/_decision_state.html", page=page, came=read_origin_params(), **context)


def _missing_table_response(draft_id: int) -> Response:
    message = _("This decision no longer exists. Nothing was changed.")
    if is_background_request():
        return autosave_response("grid-editor", message)
    flash(message, "due")
    return _redirect_to_list(draft_id)


def _redirect_to_list(draft_id: int) -> Response:
    return redirect(url_for("processes.draft_decisions", draft_id=draft_id, **read_origin_params()), code=303)
