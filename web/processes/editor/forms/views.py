"""The pages for creating and editing the task forms of a process draft.

The editor autosaves, and merges a user's edits with those that others saved meanwhile. The origin (`came` in templates)
is the diagram step from which the user opened the editor.
"""

from __future__ import annotations

import json
from collections.abc import Collection, Sequence
from dataclasses import replace
from itertools import chain, count
from typing import TYPE_CHECKING, Any, Final

from flask import abort, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.engine import DraftNotEditable, DraftState, form_ids
from saanphaen.web.core.composition import reading
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.inputs import Code, Parameter, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.task_forms import BoundForm, DifferentLine
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.drafts.file_pages import (
    ChangedMeanwhile,
    Changes,
    FileAction,
    Files,
    StepReassigned,
    assign_to_origin_step,
    autosave_response,
    change_steps_using,
    is_background_request,
    origin_step_setting,
    read_origin_params,
    save_file_changes,
)
from saanphaen.web.processes.editor.concurrent_edits import BASELINE_INPUT, Inputs, MergedInputs
from saanphaen.web.processes.editor.forms.document import FormDocument
from saanphaen.web.processes.editor.forms.form_properties import FormName, FormProperties, write_form_properties
from saanphaen.web.processes.text.diagrams import step_names_by_setting
from saanphaen.workflows.organization.roles import ADMINISTRATOR

if TYPE_CHECKING:
    from saanphaen.web.processes.editor.forms.page import FormPage

ViewResult = Response | str | tuple[str, int]
_EMPTY_FORM: Final = {"type": "default", "schemaVersion": 17, "components": []}


class FormQuery(Query):
    """The form to edit, and the field that is open in it."""

    form = Code()
    field = Code()


class FormChange(FileAction):
    """The form to change, and the state of it that the user saw."""

    form = Code()
    baseline = Parameter(str, name=BASELINE_INPUT)
    over = Code()


@blueprint.get("/processes/drafts/<int:draft_id>/forms")
@requires_role(ADMINISTRATOR)
@describe_route(_l("The forms of a draft"), expect.RECORD_ADMINS)
def draft_forms(draft_id: int) -> str:
    """List the forms of a draft, with the steps that use them."""
    return _render_list(draft_id)


@blueprint.get("/processes/drafts/<int:draft_id>/form")
@requires_role(ADMINISTRATOR)
@describe_route(_l("A form of a draft, and how people see it"), expect.RECORD_ADMINS)
def draft_form(draft_id: int) -> str:
    """Show the form editor with a preview."""
    from saanphaen.web.processes.editor.forms.page import open_form_page

    with reading() as read:
        return open_form_page(read, draft_id, FormQuery().form, FormQuery().field).render()


@blueprint.post("/processes/drafts/<int:draft_id>/form/preview")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Test a form"), expect.RECORD_ADMINS)
def preview_form(draft_id: int) -> Response:
    """Report which fields of the preview are hidden for the entered values. Nothing is stored."""
    from saanphaen.web.processes.editor.forms.actions import submitted_inputs
    from saanphaen.web.processes.editor.forms.page import open_form_page

    with reading() as read:
        preview = open_form_page(read, draft_id, FormQuery().form).preview(submitted_inputs())
    return autosave_response("form-preview", hidden=[] if preview is None else preview.hidden_boxes)


@blueprint.post("/processes/drafts/<int:draft_id>/form")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Change the fields of a form"), expect.RECORD_ADMINS)
def save_form(draft_id: int) -> ViewResult:
    """Save the open field's settings, and apply any action on the list of fields."""
    from saanphaen.web.processes.editor.forms.actions import (
        FORM_ACTIONS,
        apply_submission,
        read_submission,
        submitted_inputs,
        unsaved_values,
    )
    from saanphaen.web.processes.editor.forms.page import open_form_page

    submission = read_submission()
    with reading() as read:
        page = open_form_page(read, draft_id, submission.form, submission.field)
        if submission.field and page.open_component is None:
            return _conflict_response(page, unsaved_values())
        # The action "take" removes a field. If that is the open field, its submitted settings are ignored.
        is_removed = submission.action == "take" and submission.target == submission.field
        form_data = submitted_inputs()
        baseline = FormChange().baseline
        merged = page.merge(baseline, form_data) if baseline is not None and not is_removed else None
        bound = None if is_removed else page.bind_submitted_settings(form_data if merged is None else merged.inputs)
        # `over` is the hash of a conflicting state that the user has seen and chosen to overwrite.
        if merged is not None and merged.conflicts and FormChange().over != page.content_hash:
            return _conflict_response(page, page.compare_settings(bound, merged.conflicts), bound)
        new_field_error = submission.new_field_error(page.document)
        if new_field_error or (bound is not None and bound.errors):
            return (
                _autosave_failure(page, wrong=bound.errors)
                if bound is not None and is_background_request()
                else (
                    page.render(settings=bound, new_field=submission.new_field, label_error=new_field_error),
                    422,
                )
            )
    next_field = ""
    seen_hash = submission.seen_hash if merged is None else page.content_hash
    changed_by_others = frozenset[str]() if merged is None else merged.changed_by_other

    def change(files: Files) -> Changes:
        nonlocal next_field
        changes, next_field = apply_submission(
            files, replace(submission, seen_hash=seen_hash), None if bound is None else bound.values
        )
        return changes

    try:
        save_file_changes(
            draft_id,
            change,
            # Successive saves of one field by one user are undone together.
            joins_previous_undo=not submission.action
            and not changed_by_others
            and submission.seen_hash != submission.initial_hash,
        )
    except (ChangedMeanwhile, DraftNotEditable):
        with reading() as read:
            page = open_form_page(read, draft_id, submission.form, submission.field)
            return _conflict_response(page, page.compare_settings(bound), bound)
    if is_background_request():
        with reading() as read:
            return _saved_response(open_form_page(read, draft_id, submission.form, submission.field), merged, form_data)
    if FORM_ACTIONS[submission.action].done:
        flash(str(FORM_ACTIONS[submission.action].done), "done")
    if submission.action == "take":
        for name in page.referenced_keys(submission.target):
            # The category "due" displays the message as a warning.
            flash(_("Steps or tables still refer to “%(name)s”. Change them, or undo this.", name=name), "due")
    anchor = f"{submission.action}-{submission.target}" if submission.action in ("up", "down") else f"part-{next_field}"
    return _redirect_to_form(
        draft_id, submission.form, field=next_field or None, _anchor=anchor if next_field else None
    )


@blueprint.post("/processes/drafts/<int:draft_id>/forms")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Create a form"), expect.RECORD_ADMINS)
def begin_form(draft_id: int) -> ViewResult:
    """Create a form, and assign it to the step from which the user came."""
    form = FormName()
    with reading() as read:
        form.taken = form_ids(read.drafts.files(draft_id))
    if not form.validate():
        return _render_list(draft_id, new=form), 422
    name = form.name
    origin_params = read_origin_params()

    def begin(files: Files) -> Changes:
        if name in form_ids(files):
            raise ChangedMeanwhile
        content = f"{json.dumps({**_EMPTY_FORM, 'id': name}, ensure_ascii=False, indent=2)}\n".encode()
        return {_unused_file_name(files, name): content, **assign_to_origin_step(files, origin_params, "form", name)}

    try:
        save_file_changes(draft_id, begin)
    except StepReassigned as conflict:
        return _render_list(draft_id, new=form, error_message=str(conflict)), 409
    except ChangedMeanwhile:
        form.refuse_name()
        return _render_list(draft_id, new=form), 422
    flash(_("Form created. Now add its fields."), "done")
    return _redirect_to_form(draft_id, name)


@blueprint.post("/processes/drafts/<int:draft_id>/form/about")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Rename a form"), expect.RECORD_ADMINS)
def name_form(draft_id: int) -> ViewResult:
    """Save a form's name and submit texts. Renaming also updates the steps that use the form."""
    from saanphaen.web.processes.editor.forms.page import open_form_page

    with reading() as read:
        page = open_form_page(read, draft_id, FormChange().form)
        form = FormProperties(draft_id, page.name, page.document, form_ids(page.files))

    def change(files: Files) -> Changes:
        name = form.name
        names = form_ids(files)
        file = names.get(page.name) or abort(404)  # Someone has renamed the form in the meantime.
        document = FormDocument(files[file])
        write_form_properties(document, form.values)
        if name == page.name:
            return {file: document.written()} if document.changed else {}
        if name in names:
            abort(409)
        changed_diagrams = change_steps_using(
            files, "form", page.name, lambda steps, step: steps.assign(step, "form", name)
        )
        return {file: None, _unused_file_name(set(files) - {file}, name): document.written(), **changed_diagrams}

    if not (saved := form.attempt(lambda: save_file_changes(draft_id, change, form=form))):
        with reading() as read:
            return open_form_page(read, draft_id, page.name).render(about=form), form.status
    confirm_edit(saved.result, _("Saved."))
    return _redirect_to_form(draft_id, form.name)


@blueprint.post("/processes/drafts/<int:draft_id>/form/remove")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Remove a form from a draft"), expect.RECORD_ADMINS.checked)
def remove_form(draft_id: int) -> ViewResult:
    """Remove a form from a draft, unless a step uses it."""
    name = FormChange().form
    with reading() as read:
        files = read.drafts.files(draft_id)
        file = form_ids(files).get(name) or abort(404)
    if steps := step_names_by_setting(files, "form").get(name):
        message = _(
            "“%(form)s” is used at: %(steps)s. Choose another form there first.", form=name, steps=", ".join(steps)
        )
        return _render_list(draft_id, error_message=message), 422
    save_file_changes(draft_id, lambda _files: {file: None}, revision=FormChange().revision)
    flash(_("Removed. This can be undone."), "done")
    return redirect(url_for("processes.draft_forms", draft_id=draft_id, **read_origin_params()), code=303)


def _unused_file_name(taken: Collection[str], form: str) -> str:
    """Return an unused file name for a form. Other tools may name a file differently from its form."""
    names = (f"{form}{tail}.form" for tail in chain([""], map("_{}".format, count(2))))
    return next(name for name in names if name not in taken)


def _render_list(draft_id: int, *, new: FormName | None = None, error_message: str = "") -> str:
    from saanphaen.web.processes.editor.forms.page import read_form_documents

    with reading() as read:
        draft = read.drafts.get(draft_id)
        files = read.drafts.files(draft_id)
        used = step_names_by_setting(files, "form")
        forms = read_form_documents(files)
        return render_template(
            "processes/forms.html",
            draft=draft,
            editable=draft.state is DraftState.EDITING,
            can_undo=read.drafts.can_undo(draft_id),
            # In step order.
            forms={name: forms[name] for name in dict.fromkeys((*used, *forms)) if name in forms},
            steps_by_form=used,
            name_form=new or FormName(),
            refused=error_message,
            seen=FileAction(),
            assigned=origin_step_setting(files, read_origin_params(), "form"),
            came=read_origin_params(),
        )


def _conflict_response(
    page: FormPage, differences: Sequence[DifferentLine], bound: BoundForm | None = None
) -> ViewResult:
    """Report that someone else has changed the same field, and how that differs from the submitted values."""
    if is_background_request():
        return _autosave_failure(page, lines=differences)
    return page.render(settings=bound if page.open_component is not None else None, lines=differences), 409


def _saved_response(page: FormPage, merged: MergedInputs | None, form_data: Inputs) -> Response:
    """Confirm an autosave, and list the other user's changes that the open page does not show yet."""
    context: dict[str, object] = {}
    if merged is not None:
        others = (
            page.compare_settings(page.bind_submitted_settings(form_data), merged.changed_by_other)
            if merged.changed_by_other
            else []
        )
        context = {"began": merged.baseline_after_save(page.inputs), "others": others}
    html = render_template("processes/_form_state.html", page=page, came=read_origin_params(), **context)
    return autosave_response("form-editor", html, version=page.content_hash)


def _autosave_failure(page: FormPage, **context: object) -> Response:
    """Respond to an autosave with the reason why it failed."""
    return autosave_response(
        "form-editor", render_template("processes/_form_state.html", page=page, came=read_origin_params(), **context)
    )


def _redirect_to_form(draft_id: int, form: str, **url_params: Any) -> Response:
    return redirect(
        url_for("processes.draft_form", draft_id=draft_id, form=form, **read_origin_params(), **url_params), code=303
    )
