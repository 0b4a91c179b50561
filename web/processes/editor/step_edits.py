"""The requests with which the canvas and the list editor insert, change and remove a step."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING

from flask import flash, jsonify, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import (
    ChangeRefused,
    DeploymentRejected,
    DiagramSteps,
    Draft,
    DraftChanged,
    DraftNotEditable,
    DraftState,
    LimitExceeded,
    UnitOfWork,
)
from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.inputs import Code
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.record_forms import Form
from saanphaen.web.core.text.escalation import current_role_names, load_role_names
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.drafts.file_pages import read_origin_params
from saanphaen.web.processes.drafts.step_notes import step_notes
from saanphaen.web.processes.editor.building_blocks import read_total_before
from saanphaen.web.processes.editor.diagram_submission import DiagramSubmission, read_submitted_files
from saanphaen.web.processes.editor.steps.actions import REFUSALS
from saanphaen.web.processes.editor.steps.page import open_steps_page
from saanphaen.web.processes.editor.views import diagram_translations, requested_diagram_name
from saanphaen.web.processes.inputs import StepQuery
from saanphaen.web.processes.text.choices import load_picker_choices
from saanphaen.web.processes.text.expressions.condition_form import operator_label, value_label
from saanphaen.web.processes.text.versions import describe_due_dates, dialog_summaries
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.organization.staffing.added_roles import add_role

if TYPE_CHECKING:
    from saanphaen.web.processes.editor.step_dialog.inputs import StepForm, StepRequest
    from saanphaen.workflows.processes.step_edits import Edit, NewStep


class NewStepQuery(StepQuery):
    """Whether the dialog changes the selected step, or inserts one before or after it."""

    act = Code()


@blueprint.get("/processes/drafts/<int:draft_id>/step-edit")
@requires_role(ADMINISTRATOR)
@describe_route(_l("The form for a new step"), expect.RECORD_ADMINS.checked)
def step_dialog(draft_id: int) -> Response | tuple[Response, int]:
    """Return the dialog's fields for the selected step, or for a new one beside it."""
    from saanphaen.web.processes.editor.step_dialog.choices import NEW_ROLE, StepChoices
    from saanphaen.web.processes.editor.step_dialog.sentences import describe_step

    with reading() as read:
        files = read.drafts.files(draft_id)
    query = NewStepQuery()
    try:
        choices = StepChoices(files, requested_diagram_name(files, query.file), query.step, query.act)
    except (ChangeRefused, DeploymentRejected) as error:
        return _error_response(error)
    html = render_template(
        "processes/_step_fields.html",
        choices=choices,
        sentences=describe_step(choices.initial, choices),
        origin={"draft_id": draft_id, **read_origin_params()},
        new_role=NEW_ROLE,
        operator_label=operator_label,
        value_label=value_label,
        describe_due_dates=describe_due_dates,
    )
    return jsonify(html=html)


@blueprint.post("/processes/drafts/<int:draft_id>/step-edit")
@requires_role(ADMINISTRATOR)
@takes_files
@describe_route(_l("Insert or remove a step in the diagram"), expect.RECORD_ADMINS)
def edit_step(draft_id: int) -> Response | tuple[Response, int]:
    """Insert, change or remove a step, or only say what the step would do."""
    from saanphaen.web.processes.editor.step_dialog.inputs import StepRequest

    asked = StepRequest()
    try:
        if asked.preview:
            return _preview(draft_id, asked)
        return _edit_stored_draft(draft_id, asked) if asked.store else _edit_sent_diagram(draft_id, asked)
    except DraftChanged as error:
        with reading() as read:
            page = open_steps_page(read, draft_id, DiagramSubmission().file, validate=False)
            return jsonify(code=error.code, message=page.concurrent_change_message(), revision=page.draft.revision), 409
    except (ChangeRefused, DeploymentRejected, DraftNotEditable, LimitExceeded) as error:
        return _error_response(error)


def _preview(draft_id: int, asked: StepRequest) -> Response:
    """Return the sentences and the deadline impact for the dialog's inputs, or what is wrong with them."""
    from saanphaen.web.processes.deadline_impact.page import due_date_verdict
    from saanphaen.web.processes.editor.step_dialog.choices import NEW_ROLE, StepChoices
    from saanphaen.web.processes.editor.step_dialog.inputs import StepForm
    from saanphaen.web.processes.editor.step_dialog.sentences import describe_step

    with reading() as read:
        files = read.drafts.files(draft_id)
    file = requested_diagram_name(files, DiagramSubmission().file)
    choices = StepChoices(files, file, asked.step, asked.act)
    form = StepForm(choices, is_preview=True)
    if not form.validate():
        return jsonify(sentences=[form.first_message])
    settings = form.settings()
    sentences = describe_step(settings, choices, form.name_th)
    if NEW_ROLE in settings.roles:
        settings = form.settings(new_role=choices.stand_in_for_new_role(form.level, settings) or NEW_ROLE)
    if NEW_ROLE in settings.roles or not (settings.role or choices.current_assignee) or settings.notice == "":
        return jsonify(sentences=sentences, impact="")
    tried = form.attempt(lambda: _insert_or_change(files, file, asked, replace(settings, name=settings.name or "…")))
    if tried is None:
        return jsonify(sentences=[form.first_message])
    if not settings.name:  # The verdict names the step.
        return jsonify(sentences=sentences, impact="")
    with reading() as read:
        verdict = due_date_verdict(read, read.drafts.bundles(draft_id, instead=tried.result.files))
    return jsonify(sentences=sentences, impact=render_template("processes/_step_impact.html", verdict=verdict))


def _edit_stored_draft(draft_id: int, asked: StepRequest) -> Response | tuple[Response, int]:
    """Save an edit from the list editor, unless somebody has changed the draft since its page was opened."""
    submission = DiagramSubmission()
    with reading() as read:
        draft = _editable_draft(read, draft_id)
        files = read.drafts.files(draft_id)
    if draft.revision != submission.revision:
        raise DraftChanged(revision=draft.revision)

    def save(uow: UnitOfWork, edit: Edit) -> None:
        uow.drafts.save(draft_id, edit.changes, revision=draft.revision, undoable=True)

    edit = _make_edit(files, requested_diagram_name(files, submission.file), asked, save)
    if isinstance(edit, Form):
        return _form_error_response(edit)
    confirm_edit(any(files.get(name) != content for name, content in edit.changes.items()), _("Saved."))
    with reading() as read:
        for note in step_notes(read, read.drafts.bundles(draft_id), only_step_id=edit.step):
            flash(note.text, "due")
    return jsonify(url=url_for("processes.draft_step", draft_id=draft_id, file=submission.file, step=edit.step))


def _edit_sent_diagram(draft_id: int, asked: StepRequest) -> Response | tuple[Response, int]:
    """Return the edited files to the canvas, which then saves them. Only a new role is stored here."""
    _revision, sent_files = read_submitted_files()
    file = requested_diagram_name(sent_files, DiagramSubmission().file)
    with reading() as read:
        draft = _editable_draft(read, draft_id)
        stored_files = read.drafts.files(draft_id)
    edit = _make_edit({**stored_files, **sent_files}, file, asked, lambda _uow, _edit: None)
    if isinstance(edit, Form):
        return _form_error_response(edit)
    files = edit.files
    forms = edit.changes.keys() - {file}
    with reading() as read:
        bundles = read.drafts.bundles(draft_id, instead=files)
        notes = step_notes(read, bundles, only_step_id=edit.step) if edit.step else []
        removed = [translated(step.name) or _("an unnamed step") for step in edit.removed]
        return jsonify(
            xml=files[file].decode(),
            step=edit.step,
            added={name: files[name].decode() for name in forms if name in files},
            removed={name: edit.original[name].decode(errors="replace") for name in forms if name not in files},
            choices=load_picker_choices(read, files, draft.process_id),
            levels={code: str(role.level) for code, role in current_role_names().roles.items()},
            summaries=dialog_summaries(bundles, files),
            translations=diagram_translations(files[file]),
            html=render_template("processes/_step_notes.html", notes=notes, removed=removed).strip(),
        )


def _editable_draft(read: Reading, draft_id: int) -> Draft:
    draft = read.drafts.get(draft_id)
    if draft.state is not DraftState.EDITING:
        raise DraftNotEditable
    return draft


def _make_edit(
    files: Mapping[str, bytes], file: str, asked: StepRequest, save: Callable[[UnitOfWork, Edit], None]
) -> Edit | StepForm:
    """Make an edit, and run `save` in the transaction that adds any new role. Return the form if it has an error."""
    from saanphaen.web.processes.editor.step_dialog.choices import NEW_ROLE, StepChoices
    from saanphaen.web.processes.editor.step_dialog.inputs import StepForm
    from saanphaen.workflows.processes.step_edits import remove_step

    if asked.act in {"remove", "total"}:
        edit = (remove_step if asked.act == "remove" else _read_total)(files, file, asked.step)
        transact(lambda uow: save(uow, edit))
        return edit
    form = StepForm(StepChoices(files, file, asked.step, asked.act))

    def edit_and_save(uow: UnitOfWork) -> Edit:
        new_role = ""
        if NEW_ROLE in form.settings().roles:
            new_role = add_role(uow.session, form.name_th, form.name_en, level=form.level, actor=uow.actor, now=uow.now)
            load_role_names(uow.session)
        edit = _insert_or_change(files, file, asked, form.settings(new_role=new_role))
        save(uow, edit)
        return edit

    saved = form.submit(edit_and_save)
    return saved.result if saved else form


def _read_total(files: Mapping[str, bytes], file: str, gateway: str) -> Edit:
    """Insert the step that reads the plan's total before a gateway whose condition needs it."""
    from saanphaen.workflows.processes.step_edits import Edit

    diagram = DiagramSteps(files[file], file)
    read_total_before(diagram, gateway)
    return Edit(files, {file: diagram.written()}, gateway)


def _insert_or_change(files: Mapping[str, bytes], file: str, asked: StepRequest, settings: NewStep) -> Edit:
    from saanphaen.web.processes.editor.step_dialog.choices import CHANGE
    from saanphaen.workflows.processes.step_edits import change_step, insert_step

    if asked.act == CHANGE:
        return change_step(files, file, asked.step, settings, names=current_role_names())
    before = asked.step if asked.act == "before" else ""
    after = asked.step if asked.act == "after" else ""
    return insert_step(files, file, settings, before=before, after=after, names=current_role_names())


def _form_error_response(form: StepForm) -> tuple[Response, int]:
    from saanphaen.workflows.processes.step_edits import StepEditRefused

    errors = [{"field": field, "message": message} for field, message in form.input_errors]
    refusal = form.refusal
    code = StepEditRefused.code if refusal is None or isinstance(refusal, StepEditRefused) else refusal.code
    return jsonify(code=code, **errors[0], more_errors=errors[1:]), 422


def _error_response(
    error: ChangeRefused | DeploymentRejected | DraftNotEditable | LimitExceeded,
) -> tuple[Response, int]:
    if isinstance(error, ChangeRefused):
        message = str(REFUSALS[str(error.facts["why"])])
    elif isinstance(error, DraftNotEditable):
        message = _("This draft is read-only. Changes here are not saved.")
    else:
        message = _("This cannot be saved: the file is too large or contains no diagram.")
    return jsonify(code=error.code, field="", message=message), 409 if isinstance(error, DraftNotEditable) else 422
