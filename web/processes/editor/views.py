"""The page of the diagram editor for process drafts, and the requests that it sends while somebody draws.

A save is merged with what others have saved in the meantime. The editor asks the user only if both have changed the
same step.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from typing import Final

from flask import abort, jsonify, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import (
    Bundle,
    DeploymentRejected,
    Draft,
    DraftChanged,
    DraftNotEditable,
    DraftState,
    InvalidArgument,
    LimitExceeded,
    Problem,
    UnitOfWork,
    in_utf_8,
    with_layout,
)
from saanphaen.web.core.composition import Reading, directory, reading, transact
from saanphaen.web.core.display.stages import labelled_stages
from saanphaen.web.core.forms.people_picker import Offices
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.inputs import Code, OneOf
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.installation_scope import serves_one_province
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.text.escalation import current_role_names, diagram_for_reader
from saanphaen.web.core.text.formatting import date_time
from saanphaen.web.core.text.template_texts import language
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.drafts.archives import pack_archive
from saanphaen.web.processes.drafts.comments import load_draft_comments
from saanphaen.web.processes.drafts.titles import copy_title
from saanphaen.web.processes.editor.building_blocks import READY_BLOCKS, blocks_for_editor, ready_blocks_for
from saanphaen.web.processes.editor.diagram_submission import (
    DiagramSubmission,
    read_original_diagram,
    read_submitted_files,
)
from saanphaen.web.processes.editor.function_help import describe_functions
from saanphaen.web.processes.editor.quick_fixes import with_remedies
from saanphaen.web.processes.editor.whole_view import render_whole_view
from saanphaen.web.processes.editor.xml_comments import with_stored_comments
from saanphaen.web.processes.inputs import StepQuery
from saanphaen.web.processes.text.choices import load_picker_choices
from saanphaen.web.processes.text.diagrams import diagrams_in, element_names_in, lane_names
from saanphaen.web.processes.text.editor_labels import editor_translations
from saanphaen.web.processes.text.expressions.editor_values import EditorValues
from saanphaen.web.processes.text.expressions.known_values import KnownValues, known_values_of_draft
from saanphaen.web.processes.text.fixed_steps import editor_contract
from saanphaen.web.processes.text.grouped_findings import grouped_findings
from saanphaen.web.processes.text.lanes import Lanes, analyse_lanes
from saanphaen.web.processes.text.versions import dialog_summaries
from saanphaen.web.processes.versions.exports import send_process_file
from saanphaen.workflows.core.calendar.durations import UNITS
from saanphaen.workflows.organization.assignees import PLANNING_PROCESSES, PROCESSES_FOR_BOTH_LEVELS
from saanphaen.workflows.organization.roles import ADMINISTRATOR, IN_PROVINCES
from saanphaen.workflows.organization.translations.sources import source_texts
from saanphaen.workflows.processes.definitions import building_block_files
from saanphaen.workflows.processes.drafts.comments import copy_comments
from saanphaen.workflows.processes.lane_roles import with_current_lane_names
from saanphaen.workflows.processes.stages.marks import declares_stages
from saanphaen.workflows.simulation.test_runs.scenarios import copy_scenarios

_LINKED_PAGES: Final = ("form", "forms", "decision", "decisions")
"""The form and decision pages to which the editor links."""


class SameSteps(Exception):
    """Expected changes of different steps, but both have changed these."""

    def __init__(self, names: Sequence[str]) -> None:
        super().__init__(self.__doc__)
        self.names = names


def save_merged(
    uow: UnitOfWork, draft_id: int, files: Mapping[str, bytes], *, file: str, before: bytes, winner: str
) -> Draft:
    """Save a diagram, merged with the changes that others have saved since the user loaded it.

    Args:
        uow: The unit of work.
        draft_id: The ID of the draft.
        files: The diagram and any forms sent with it. Forms that the draft already has are not replaced.
        file: The name of the diagram in `files`.
        before: The diagram on which the user's edits are based.
        winner: Whose change wins a conflict, `own` or `theirs`. Empty if the user has not chosen yet.

    Raises:
        SameSteps: Both users changed the same property or path, and no winner was chosen.
        DraftChanged: The diagrams cannot be merged, or a third user saved first.
    """
    from saanphaen.engine import merge_diagrams

    draft = uow.drafts.get(draft_id)
    stored_files = uow.drafts.files(draft_id)
    if file not in files or file not in stored_files:
        raise DraftChanged(revision=draft.revision)
    content = files[file]
    if stored_files[file] != before:
        try:
            merged = merge_diagrams(before, content, stored_files[file], own_wins=winner == "own", file=file)
        except DeploymentRejected as error:
            raise DraftChanged(revision=draft.revision) from error
        if merged.clashes and not winner:
            names = (
                element_names_in({file: content})
                | element_names_in({file: stored_files[file]})
                | element_names_in({file: before})
            )
            raise SameSteps(list(dict.fromkeys(names[key] for key in merged.clashes if key in names)))
        content = merged.content
    new_files = {name: file_content for name, file_content in files.items() if name not in stored_files}
    changes = with_stored_comments({**new_files, file: content}, stored_files)
    return uow.drafts.save(draft_id, changes, revision=draft.revision)


class EditorQuery(StepQuery):
    """What the editor opens at first."""

    finding = Code()
    view = OneOf(("whole", "diagram", "tools"), default="")


@blueprint.get("/processes/drafts/<int:draft_id>/edit")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Diagram editor"), expect.RECORD_ADMINS)
def edit_draft(draft_id: int) -> str:
    """Open a draft in the diagram editor."""
    query = EditorQuery()
    with reading() as read:
        draft = read.drafts.get(draft_id)
        files = read.drafts.files(draft_id)
        diagrams = diagrams_in(files)
        file = requested_diagram_name(files, query.file)
        diagram = _displayable(files[file], file)
        problems = read.deployments.check_proposed(files)
        bundles = read.drafts.bundles(draft_id)
        editor_settings = {
            "file": file,
            "revision": draft.revision,
            "begunAt": draft.created_at.isoformat(),  # After a restore from a backup, another draft may get its ID.
            "editable": draft.state is DraftState.EDITING,
            "words": editor_translations(),
            "durations": UNITS,
            "functions": describe_functions(),
            "choices": load_picker_choices(read, files, draft.process_id),
            # The steps and settings that the editor must not change.
            "contract": editor_contract(read, draft.process_id or ""),
            # Whether provinces and clusters share the process.
            "shared": draft.process_id in PROCESSES_FOR_BOTH_LEVELS,
            "offices": {
                "url": url_for("picking.search"),
                # For each kind of office, a token that limits the office search to that kind.
                "among": {kind: Offices(read, (kind,)).sealed for kind in IN_PROVINCES},
            },
            "levels": {code: str(role.level) for code, role in current_role_names().roles.items()},
            # The process variables that expressions can use.
            "known": KnownValues([bundle.process for bundle in bundles], files).for_editor(),
            "summaries": dialog_summaries(bundles, files),
            "pieces": blocks_for_editor(),
            "translations": diagram_translations(diagram),
            "step": query.step,  # The step from whose form or table the user returns.
            "finding": query.finding,  # The finding that the user wants to fix.
            "pages": {name: url_for(f"processes.draft_{name}", draft_id=draft_id) for name in _LINKED_PAGES},
            "problems": with_remedies(grouped_findings(read, problems, files)),
            **_deadline_problem(read, draft_id, problems),
            "lanes": _describe_lanes(read, draft_id, files),
            "stages": _stage_buttons(bundles, file),
            "xml": with_current_lane_names(diagram, current_role_names()).decode("utf-8", "replace"),
        }
        return render_template(
            "processes/edit.html",
            draft=draft,
            diagrams=diagrams,
            file=file,
            settings=editor_settings,
            pieces=ready_blocks_for(next((bundle.process for bundle in bundles if bundle.file == file), None)),
            is_for_all=draft.process_id in PLANNING_PROCESSES and not serves_one_province(),
            comments=load_draft_comments(read, draft_id),
            whole=render_whole_view(read, draft_id, bundles, file),
            view=query.view or _first_view(query, bundles, file),
        )


@blueprint.post("/processes/drafts/<int:draft_id>/save")
@requires_role(ADMINISTRATOR)
@takes_files
@describe_route(_l("Save the diagram"), expect.RECORD_ADMINS)
def save_draft(draft_id: int) -> tuple[Response, int]:
    """Save the diagram, merged with others' changes. If both changed the same step, ask the user first."""
    from saanphaen.workflows.processes.step_edits import unused_forms

    revision, sent_files = read_submitted_files()
    with reading() as read:
        files = with_stored_comments(sent_files, read.drafts.files(draft_id))
    submission = DiagramSubmission()
    file = submission.file
    before = read_original_diagram()

    def save(uow: UnitOfWork) -> tuple[Draft, list[Problem], Mapping[str, bytes], EditorValues, Lanes]:
        if before is None or uow.drafts.get(draft_id).revision == revision:
            draft = uow.drafts.save(draft_id, files, revision=revision)
        else:  # The user's choice of winner applies only to the revision that they saw.
            has_seen_revision = uow.drafts.get(draft_id).revision == submission.seen
            winner = submission.winner if has_seen_revision else ""
            draft = save_merged(uow, draft_id, files, file=file, before=before, winner=winner)
        saved_files = uow.drafts.files(draft_id)
        # `drop` names the forms of removed steps. They are deleted unless another step uses them.
        dropped = saved_files.keys() & submission.drop.split("/")
        if dropped and (unused := dropped & unused_forms(saved_files)):
            draft = uow.drafts.save(draft_id, dict.fromkeys(unused), revision=draft.revision)
            saved_files = uow.drafts.files(draft_id)
        return (
            draft,
            uow.drafts.problems(draft_id),
            saved_files,
            known_values_of_draft(uow, draft_id).for_editor(),
            _describe_lanes(uow, draft_id, saved_files),
        )

    try:
        draft, problems, current_files, variables, lanes = transact(save)
    except (DraftChanged, DraftNotEditable, SameSteps) as error:
        with reading() as read:
            conflict = _conflict_details(read, read.drafts.get(draft_id))
        if isinstance(error, SameSteps):
            steps = ", ".join(f"“{name}”" for name in error.names) or _("the same part of the diagram")
            conflict["same"] = _("Both of you have changed %(steps)s. Everything else has been merged.", steps=steps)
        return jsonify(conflict), 409
    except (InvalidArgument, LimitExceeded):
        return jsonify(message=_("This cannot be saved: the file is too large or contains no diagram.")), 422
    merged = current_files[file].decode() if file in files and current_files[file] != files[file] else None
    with reading() as read:
        findings = with_remedies(grouped_findings(read, problems, current_files))
        deadline = _deadline_problem(read, draft_id, problems)
        bundles = read.drafts.bundles(draft_id)
        stages = _stage_buttons(bundles, file)
        whole = render_whole_view(read, draft_id, bundles, file)
    return jsonify(
        revision=draft.revision,
        problems=findings,
        known=variables,
        lanes=lanes,
        merged=merged,
        stages=stages,
        whole=whole,
        **deadline,
    ), 200


@blueprint.post("/processes/drafts/<int:draft_id>/copy")
@requires_role(ADMINISTRATOR)
@takes_files
@describe_route(_l("Save the diagram as a separate draft"), expect.RECORD_ADMINS)
def copy_draft(draft_id: int) -> tuple[Response, int]:
    """Save the user's diagram as a separate draft, after someone else has changed the original."""
    _revision, changed = read_submitted_files()

    def copy(uow: UnitOfWork) -> Draft:
        draft = uow.drafts.get(draft_id)
        stored_files = uow.drafts.files(draft_id)
        files = {**stored_files, **with_stored_comments(changed, stored_files)}
        new_draft = uow.drafts.create(
            files, title=copy_title(draft), base_id=draft.base_id, authors={*uow.drafts.authors(draft_id), uow.actor.id}
        )
        copy_scenarios(uow.session, draft_id, new_draft.id)
        copy_comments(uow, draft_id, new_draft.id)
        return new_draft

    return jsonify(id=transact(copy).id), 200


@blueprint.get("/processes/drafts/<int:draft_id>/diagram.bpmn")
@requires_role(ADMINISTRATOR)
@describe_route(_l("The diagram of a draft"), expect.RECORD_ADMINS)
def draft_diagram(draft_id: int) -> Response:
    """Return a draft's diagram for display."""
    with reading() as read:
        files = read.drafts.files(draft_id)
        name = requested_diagram_name(files, StepQuery().file)
        return send_process_file(diagram_for_reader(_displayable(files[name], name)), name)


@blueprint.get("/processes/drafts/<int:draft_id>/draft.zip")
@requires_role(ADMINISTRATOR)
@describe_route(_l("All files of a draft"), expect.RECORD_ADMINS)
def draft_archive(draft_id: int) -> Response:
    """Download all files of a draft as an archive, which can be uploaded again as a new version."""
    with reading() as read:
        return send_process_file(pack_archive(read.drafts.files(draft_id)), f"draft-{draft_id}.zip")


def requested_diagram_name(files: Iterable[str], requested_name: str = "") -> str:
    """Return the name of the requested diagram, by default the first. Respond with 404 if there is none."""
    diagrams = diagrams_in(files)
    if not diagrams or (requested_name and requested_name not in diagrams):
        abort(404)
    return requested_name or diagrams[0]


def diagram_translations(diagram: bytes) -> dict[str, str]:
    """Return the English translations of the texts in a diagram and in the building blocks."""
    if language() == "th":
        return {}
    bundles = [
        {"diagram.bpmn": with_current_lane_names(diagram, current_role_names())},
        *map(building_block_files, READY_BLOCKS),
    ]
    return {text: english for files in bundles for text in source_texts(files) if (english := translated(text)) != text}


def _displayable(diagram: bytes, name: str) -> bytes:
    """Return a diagram with a layout and in UTF-8. A proposed upload or a rollback may have neither."""
    with suppress(DeploymentRejected):  # Validation reports an unreadable diagram.
        return in_utf_8(with_layout(diagram, name), name)
    return diagram


def _first_view(query: EditorQuery, bundles: Sequence[Bundle], file: str) -> str:
    """Return the view on which the editor opens. A link to a step or a finding needs the properties panel."""
    if query.step or query.finding:
        return "tools"
    return "whole" if any(declares_stages(bundle.process) for bundle in bundles if bundle.file == file) else "diagram"


def _deadline_problem(read: Reading, draft_id: int, problems: Sequence[Problem]) -> dict[str, str]:
    """Return the warning about deadlines, and the step whose due date causes it. Either can be empty."""
    from saanphaen.web.processes.deadline_impact.page import deadline_warning

    warning = deadline_warning(read, draft_id, problems)
    return {"deadline": warning.text if warning else "", "deadline_step": warning.step_id if warning else ""}


def _stage_buttons(bundles: Sequence[Bundle], file: str) -> str:
    """Render the buttons for the diagram's stages, which are groups of consecutive steps."""
    stages = [stage for bundle in bundles if file in bundle.files for stage in labelled_stages(bundle.process)]
    return render_template("processes/_stage_buttons.html", stages=stages)


def _describe_lanes(read: Reading, draft_id: int, files: Mapping[str, bytes]) -> Lanes:
    """Return the role that owns each lane, and the steps that are in another role's lane."""
    diagrams = {name: with_current_lane_names(files[name], current_role_names()) for name in diagrams_in(files)}
    return analyse_lanes(
        (bundle.process for bundle in read.drafts.bundles(draft_id, instead=diagrams)), lane_names(diagrams)
    )


def _conflict_details(read: Reading, draft: Draft) -> dict[str, object]:
    if _was_changed_by_current_user(draft):
        title = _("You have changed this draft in another window")
    else:
        title = _("Somebody else has changed this draft")
    return {
        "revision": draft.revision,
        "state": str(draft.state),
        "title": title,
        "by": last_editor_name(read, draft),
        "at": date_time(draft.changed_at),
    }


def last_editor_name(read: Reading, draft: Draft) -> str:
    """Return the name of a draft's last editor, or a phrase saying that it was the user in another window."""
    if _was_changed_by_current_user(draft):
        return str(_("You, in another window,"))
    return directory().names_of(read.session, {draft.changed_by}).get(draft.changed_by, draft.changed_by)


def _was_changed_by_current_user(draft: Draft) -> bool:
    return draft.changed_by == str(current_user.actor.id)
