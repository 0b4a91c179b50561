"""The canvas actions that insert and remove a step. They return the edited files, which the editor then saves."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from flask import jsonify, render_template
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from engine import ChangeRefused, DeploymentRejected, DraftNotEditable, DraftState, UnitOfWork
from web.core.composition import reading, transact
from web.core.http.request_limits import takes_files
from web.core.inputs import Action, Code
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import requires_role
from web.core.text.escalation import current_role_names, load_role_names, role_display_name
from web.core.text.translated_names import translated
from web.processes.blueprint import blueprint
from web.processes.drafts.step_notes import step_notes
from web.processes.editor.diagram_submission import DiagramSubmission, read_submitted_files
from web.processes.editor.steps.actions import REFUSALS
from web.processes.editor.views import diagram_translations, requested_diagram_name
from web.processes.inputs import StepQuery
from web.processes.roles import LEVELS, describe_role_error
from web.processes.text.choices import load_picker_choices
from web.processes.text.expressions.diagram_values import CYCLE
from workflows.core.calendar.durations import read_duration
from workflows.organization.assignees import ACTION_PLAN, PLANNING_PROCESSES, PROCESSES_FOR_BOTH_LEVELS
from workflows.organization.positions.role_names import RoleNameTaken
from workflows.organization.roles import ADMINISTRATOR, READ_ONLY_ROLES
from workflows.organization.staffing.added_roles import RoleInvalid, add_role
from workflows.processes.calendar_steps import ACTION_CALENDAR, CALENDAR, CalendarStep
from workflows.processes.step_edits import (
    CORRECTION,
    MAX_DAYS,
    MAX_NAME,
    Edit,
    NewStep,
    SelectedStep,
    StepEditRefused,
    group_templates_by_level,
    insert_step,
    remove_step,
    selected_candidate_group,
)

# The option of the role list that creates a new role.
NEW_ROLE: Final = "+"


class NewStepQuery(StepQuery):
    """Whether a new step goes before or after the selected one."""

    act = Code()


class StepEdit(Action):
    """The step to insert or remove. The editor's dialog stays open and shows a refusal at its field."""

    act = Code()
    step = Code()
    name = Code()
    kind = Code()
    return_to = Code()
    due = Code()
    due_kind = Code()
    role = Code()
    name_th = Code()
    name_en = Code()
    level = Code()


@blueprint.get("/processes/drafts/<int:draft_id>/step-edit")
@requires_role(ADMINISTRATOR)
@describe_route(_l("The form for a new step"), expect.RECORD_ADMINS.checked)
def step_dialog(draft_id: int) -> Response | tuple[Response, int]:
    """Return the fields for a new step before or after the selected one."""
    with reading() as read:
        files = read.drafts.files(draft_id)
    query = NewStepQuery()
    before = query.act == "before"
    try:
        selected_step = SelectedStep(files, requested_diagram_name(files, query.file), query.step)
        targets = selected_step.return_targets(before=before)
    except (ChangeRefused, DeploymentRejected) as error:
        return _error_response(error)
    names = {
        key: translated(element.name) or _("an unnamed step") for key, element in selected_step.process.elements.items()
    }
    levels = group_templates_by_level(selected_step)
    roles = [code for level in levels for code, role in current_role_names().roles.items() if role.level is level]
    html = render_template(
        "processes/_step_fields.html",
        before=before,
        selected=names[selected_step.step.id],
        has_assignee=bool(selected_candidate_group(selected_step)),
        roles={code: role_display_name(code) for code in roles if code not in READ_ONLY_ROLES},
        is_for_provinces_and_clusters=selected_step.process.id in PROCESSES_FOR_BOTH_LEVELS,
        new_role=NEW_ROLE,
        levels={level: label for level, label in LEVELS.items() if level in levels},
        calendar_steps=_calendar_of(selected_step.process.id),
        return_targets={
            target: _("A new correction step") if target == CORRECTION else names[target] for target in targets
        },
    )
    return jsonify(html=html)


@blueprint.post("/processes/drafts/<int:draft_id>/step-edit")
@requires_role(ADMINISTRATOR)
@takes_files
@describe_route(_l("Insert or remove a step in the diagram"), expect.RECORD_ADMINS)
def edit_step(draft_id: int) -> Response | tuple[Response, int]:
    """Insert or remove a step in the diagram that was sent. Only a new role is stored here."""
    _revision, edited_files = read_submitted_files()
    file = requested_diagram_name(edited_files, DiagramSubmission().file)
    try:
        edit = transact(lambda uow: _apply_requested_edit(uow, draft_id, edited_files, file))
    except (ChangeRefused, DeploymentRejected, DraftNotEditable, StepEditRefused, RoleInvalid, RoleNameTaken) as error:
        return _error_response(error)
    files = edit.files
    forms = edit.changes.keys() - {file}
    with reading() as read:
        notes = (
            step_notes(read, read.drafts.bundles(draft_id, instead=files), only_step_id=edit.step) if edit.step else []
        )
        removed = [translated(step.name) or _("an unnamed step") for step in edit.removed]
        return jsonify(
            xml=files[file].decode(),
            step=edit.step,
            added={name: files[name].decode() for name in forms if name in files},
            removed={name: edit.original[name].decode(errors="replace") for name in forms if name not in files},
            choices=load_picker_choices(read, files, read.drafts.get(draft_id).process_id),
            levels={code: str(role.level) for code, role in current_role_names().roles.items()},
            translations=diagram_translations(files[file]),
            html=render_template("processes/_step_notes.html", notes=notes, removed=removed).strip(),
        )


def _calendar_of(process_id: str) -> tuple[CalendarStep, ...]:
    """Return the calendar steps that a due date in this process can refer to."""
    if process_id == ACTION_PLAN:
        return ACTION_CALENDAR
    return CALENDAR if process_id in PLANNING_PROCESSES else ()


def _apply_requested_edit(uow: UnitOfWork, draft_id: int, edited_files: Mapping[str, bytes], file: str) -> Edit:
    if uow.drafts.get(draft_id).state is not DraftState.EDITING:
        raise DraftNotEditable
    edit = StepEdit()
    files = {**uow.drafts.files(draft_id), **edited_files}
    step = edit.step
    role = edit.role
    if edit.act == "remove":
        return remove_step(files, file, step)
    if role == NEW_ROLE:
        role = add_role(uow.session, edit.name_th, edit.name_en, level=edit.level, actor=uow.actor, now=uow.now)
        load_role_names(uow.session)
    new_step = NewStep(
        name=edit.name,
        role=role,
        due=_read_due_date(edit),
        approval=edit.kind == "approval",
        return_to=edit.return_to,
    )
    before = step if edit.act == "before" else ""
    after = step if edit.act == "after" else ""
    return insert_step(files, file, new_step, before=before, after=after, names=current_role_names())


def _read_due_date(edit: StepEdit) -> str:
    """Return the submitted due date as `<kind>:<days>`, as a step of the planning cycle's calendar, or "" for none."""
    kind = edit.due_kind
    if not kind or kind.startswith(CYCLE):
        return kind
    duration = read_duration(edit.due)
    if duration is None:
        raise StepEditRefused(field="due")
    return f"{duration.kind or kind}:{duration.days}"


def _error_response(
    error: ChangeRefused | DeploymentRejected | DraftNotEditable | StepEditRefused | RoleInvalid | RoleNameTaken,
) -> tuple[Response, int]:
    field = str(error.facts.get("field", ""))
    if isinstance(error, ChangeRefused):
        message = str(REFUSALS[str(error.facts["why"])])
    elif isinstance(error, DraftNotEditable):
        message = _("This draft is read-only. Changes here are not saved.")
    elif isinstance(error, DeploymentRejected):
        message = _("This cannot be saved: the file is too large or contains no diagram.")
    elif isinstance(error, StepEditRefused):
        message = {
            "name": _("Enter a name of at most %(number)s characters.", number=MAX_NAME),
            "role": _("Choose a role from the list."),
            "due": _("Enter a number of days from 1 to %(number)s.", number=MAX_DAYS),
            "return_to": _("Work cannot be returned to this step. Choose another one."),
        }[field]
    else:
        message = describe_role_error(error)
    return jsonify(code=error.code, field=field, message=message), 409 if isinstance(error, DraftNotEditable) else 422
