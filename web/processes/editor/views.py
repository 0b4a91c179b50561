"""The page of the draft editor, and the requests that it sends while somebody draws.

A save is merged with what others have saved in the meantime. The editor asks the user only if both have changed the
same step.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from pathlib import PureWindowsPath
from typing import Final

from flask import abort, jsonify, render_template, request, url_for
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.exceptions import BadRequest
from werkzeug.wrappers import Response

from engine import (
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
    merge_diagrams,
    with_layout,
)
from web.core.composition import Reading, directory, reading, transact
from web.core.display.stages import labelled_stages
from web.core.forms.people_picker import Offices
from web.core.http.request_limits import takes_files
from web.core.permissions.installation_scope import serves_one_province
from web.core.permissions.route_guards import requires_role
from web.core.text.escalation import diagram_for_reader, present_names
from web.core.text.formatting import date_time
from web.core.text.template_texts import language
from web.core.text.translated_names import translated
from web.processes.blueprint import blueprint
from web.processes.deadline_impact.page import deadline_warning
from web.processes.drafts.archives import packed
from web.processes.drafts.comments import comments_of, copy_comments
from web.processes.editor.building_blocks import READY, drawn_pieces
from web.processes.editor.function_help import told_functions
from web.processes.editor.quick_fixes import with_remedies
from web.processes.text.choices import choices_of
from web.processes.text.diagrams import diagrams_in, lane_names, names_in
from web.processes.text.editor_labels import editor_words
from web.processes.text.expressions.editor_values import ToldValues
from web.processes.text.expressions.known_values import known_in
from web.processes.text.fixed_steps import editor_contract
from web.processes.text.grouped_findings import grouped_findings
from web.processes.text.lanes import Lanes, lanes_of
from web.processes.versions.exports import answer_file
from workflows.core.calendar.durations import UNITS
from workflows.organization.assignees import BOTH_LEVELS, PLANNING
from workflows.organization.positions.lane_roles import with_present_names
from workflows.organization.roles import ADMINISTRATOR, IN_PROVINCES
from workflows.organization.translations.sources import source_texts
from workflows.processes.definitions import ready_piece
from workflows.processes.step_edits import unused_forms
from workflows.simulation.test_runs.scenarios import copy_scenarios

_BESIDE: Final = ("form", "forms", "decision", "decisions")
"""The pages about what steps use, to which the editor leads."""


class SameSteps(Exception):
    """Expected changes of different steps, but both have changed these."""

    def __init__(self, names: Sequence[str]) -> None:
        super().__init__(self.__doc__)
        self.names = names


def save_merged(
    uow: UnitOfWork, draft_id: int, files: Mapping[str, bytes], *, file: str, before: bytes, winner: str
) -> Draft:
    """Save a diagram together with what others made of the one on which it was drawn.

    Args:
        uow: In which.
        draft_id: Of which draft.
        files: The diagram, and forms that came with it: those that the draft has by now stay as they are.
        file: Which of them is the diagram.
        before: On which it was drawn.
        winner: `own` or `theirs`, whose change is kept where both changed the same; empty where nobody has said.

    Raises:
        SameSteps: Both changed the same, and nobody has said whose change is kept.
        DraftChanged: They cannot be put together, or a third one was faster.
    """
    draft, present = uow.drafts.get(draft_id), uow.drafts.files(draft_id)
    if file not in files or file not in present:
        raise DraftChanged(revision=draft.revision)
    content = files[file]
    if present[file] != before:
        try:
            merged = merge_diagrams(before, content, present[file], own_wins=winner == "own", file=file)
        except DeploymentRejected as unreadable:
            raise DraftChanged(revision=draft.revision) from unreadable
        if merged.clashes and not winner:
            names = names_in({file: content}) | names_in({file: present[file]}) | names_in({file: before})
            raise SameSteps(list(dict.fromkeys(names[key] for key in merged.clashes if key in names)))
        content = merged.content
    brought = {name: one for name, one in files.items() if name not in present}
    return uow.drafts.save(draft_id, {**brought, file: content}, revision=draft.revision)


@blueprint.get("/processes/drafts/<int:draft_id>/edit")
@requires_role(ADMINISTRATOR)
def edit_draft(draft_id: int) -> str:
    """Open a draft in the editor of diagrams."""
    with reading() as read:
        draft = read.drafts.get(draft_id)
        files = read.drafts.files(draft_id)
        diagrams = diagrams_in(files)
        file = chosen_diagram(files, request.args.get("file", ""))
        problems = read.deployments.check_proposed(files)
        settings = {
            "file": file,
            "revision": draft.revision,
            "editable": draft.state is DraftState.EDITING,
            "words": editor_words(),
            "durations": UNITS,
            "functions": told_functions(),
            "choices": choices_of(read, files, draft.process_id),
            "contract": editor_contract(read, draft.process_id or ""),
            "shared": draft.process_id in BOTH_LEVELS,
            "offices": {
                "url": url_for("picking.search"),
                "among": {kind: Offices(read, (kind,)).sealed for kind in IN_PROVINCES},
            },
            "levels": {code: str(role.level) for code, role in present_names().roles.items()},
            "known": known_in(read, draft_id).told(),
            "pieces": drawn_pieces(),
            "translations": diagram_translations(files[file]),
            "step": request.args.get("step", ""),  # from whose form or table somebody comes back
            "finding": request.args.get("finding", ""),  # which somebody wants to mend
            "pages": {name: url_for(f"processes.draft_{name}", draft_id=draft_id) for name in _BESIDE},
            "problems": with_remedies(grouped_findings(read, problems, files)),
            "deadline": deadline_warning(read, draft_id, problems),
            "lanes": _lanes(read, draft_id, files),
            "stages": _stage_buttons(read, draft_id, file),
            "xml": with_present_names(files[file], present_names()).decode("utf-8", "replace"),
        }
        return render_template(
            "processes/edit.html",
            draft=draft,
            diagrams=diagrams,
            file=file,
            settings=settings,
            pieces=READY,
            is_for_all=draft.process_id in PLANNING and not serves_one_province(),
            comments=comments_of(read, draft_id),
            base=read.deployments.get(draft.base_id) if draft.base_id else None,
        )


@blueprint.post("/processes/drafts/<int:draft_id>/save")
@requires_role(ADMINISTRATOR)
@takes_files
def save_draft(draft_id: int) -> tuple[Response, int]:
    """Keep what was drawn, together with what others drew meanwhile; where that was the same step, ask first."""
    revision, files = sent_files()
    file, sent = request.form.get("file", ""), request.files.get("before")
    before = sent.stream.read() if sent is not None else None

    def save(uow: UnitOfWork) -> tuple[Draft, list[Problem], Mapping[str, bytes], ToldValues, Lanes]:
        if before is None or uow.drafts.get(draft_id).revision == revision:
            draft = uow.drafts.save(draft_id, files, revision=revision)
        else:  # an answer counts for what was seen when it was asked for
            seen = uow.drafts.get(draft_id).revision == request.form.get("seen", type=int)
            winner = request.form.get("winner", "") if seen else ""
            draft = save_merged(uow, draft_id, files, file=file, before=before, winner=winner)
        kept = uow.drafts.files(draft_id)
        dropped = kept.keys() & request.form.get("drop", "").split("/")
        if dropped and (unused := dropped & unused_forms(kept)):
            draft = uow.drafts.save(draft_id, dict.fromkeys(unused), revision=draft.revision)
            kept = uow.drafts.files(draft_id)
        return draft, uow.drafts.problems(draft_id), kept, known_in(uow, draft_id).told(), _lanes(uow, draft_id, kept)

    try:
        draft, problems, present, known, lanes = transact(save)
    except (DraftChanged, DraftNotEditable, SameSteps) as refused:
        with reading() as read:
            standing = _standing(read, read.drafts.get(draft_id))
        if isinstance(refused, SameSteps):
            steps = ", ".join(f"“{name}”" for name in refused.names) or _("the same part of the diagram")
            standing["same"] = _("Both of you have changed %(steps)s. Everything else has been merged.", steps=steps)
        return jsonify(standing), 409
    except (InvalidArgument, LimitExceeded):
        return jsonify(message=_("This cannot be saved: the file is too large or contains no diagram.")), 422
    merged = present[file].decode() if file in files and present[file] != files[file] else None
    with reading() as read:
        told = with_remedies(grouped_findings(read, problems, present))
        deadline = deadline_warning(read, draft_id, problems)
        stages = _stage_buttons(read, draft_id, file)
    return jsonify(
        revision=draft.revision,
        problems=told,
        deadline=deadline,
        known=known,
        lanes=lanes,
        merged=merged,
        stages=stages,
    ), 200


@blueprint.post("/processes/drafts/<int:draft_id>/copy")
@requires_role(ADMINISTRATOR)
@takes_files
def copy_draft(draft_id: int) -> tuple[Response, int]:
    """Keep what was drawn as a draft of its own, beside that of whoever was faster."""
    _revision, changed = sent_files()

    def copy(uow: UnitOfWork) -> Draft:
        draft = uow.drafts.get(draft_id)
        files = {**uow.drafts.files(draft_id), **changed}
        title = _("%(title)s (copy)", title=draft.title)[:200]
        kept = uow.drafts.create(
            files, title=title, base_id=draft.base_id, authors={*uow.drafts.authors(draft_id), uow.actor.id}
        )
        copy_scenarios(uow.session, draft_id, kept.id)
        copy_comments(uow, draft_id, kept.id)
        return kept

    return jsonify(id=transact(copy).id), 200


@blueprint.get("/processes/drafts/<int:draft_id>/diagram.bpmn")
@requires_role(ADMINISTRATOR)
def draft_diagram(draft_id: int) -> Response:
    """Answer the diagram of a draft to be looked at."""
    with reading() as read:
        files = read.drafts.files(draft_id)
        name = chosen_diagram(files, request.args.get("file", ""))
        drawn = files[name]
        with suppress(DeploymentRejected):  # the check says so
            drawn = in_utf_8(with_layout(drawn, name), name)
        return answer_file(diagram_for_reader(drawn), name)


@blueprint.get("/processes/drafts/<int:draft_id>/draft.zip")
@requires_role(ADMINISTRATOR)
def draft_archive(draft_id: int) -> Response:
    """Answer all files of a draft, which can be brought in again as a new version."""
    with reading() as read:
        return answer_file(packed(read.drafts.files(draft_id)), f"draft-{draft_id}.zip")


def chosen_diagram(files: Iterable[str], wanted: str = "") -> str:
    """Return the diagram that a page asks for, else the first; 404 where there is none."""
    diagrams = diagrams_in(files)
    if not diagrams or (wanted and wanted not in diagrams):
        abort(404)
    return wanted or diagrams[0]


def diagram_translations(diagram: bytes) -> dict[str, str]:
    """Return the English for the texts of a diagram and of the pieces that can be added to it."""
    if language() == "th":
        return {}
    bundles = [{"diagram.bpmn": with_present_names(diagram, present_names())}, *map(ready_piece, READY)]
    return {text: english for files in bundles for text in source_texts(files) if (english := translated(text)) != text}


def _stage_buttons(read: Reading, draft_id: int, file: str) -> str:
    bundles = (bundle for bundle in read.drafts.bundles(draft_id) if file in bundle.files)
    stages = [stage for bundle in bundles for stage in labelled_stages(bundle.process)]
    return render_template("processes/_stage_buttons.html", stages=stages)


def _lanes(read: Reading, draft_id: int, files: Mapping[str, bytes]) -> Lanes:
    shown = {name: with_present_names(files[name], present_names()) for name in diagrams_in(files)}
    return lanes_of((bundle.process for bundle in read.drafts.bundles(draft_id, instead=shown)), lane_names(shown))


def _standing(read: Reading, draft: Draft) -> dict[str, object]:
    return {
        "revision": draft.revision,
        "state": str(draft.state),
        "title": _("You have changed this draft in another window")
        if _is_own(draft)
        else _("Somebody else has changed this draft"),
        "by": changed_by(read, draft),
        "at": date_time(draft.changed_at),
    }


def changed_by(read: Reading, draft: Draft) -> str:
    """Return who has changed a draft last: a name, or that whoever asks did so themselves in another window."""
    if _is_own(draft):
        return str(_("You, in another window,"))
    return directory().names_of(read.session, {draft.changed_by}).get(draft.changed_by, draft.changed_by)


def _is_own(draft: Draft) -> bool:
    return draft.changed_by == str(current_user.actor.id)


def sent_files() -> tuple[int, dict[str, bytes]]:
    """Return what an editor sends: the revision on which it was drawn, and files by name.

    Raises:
        BadRequest: It is something else.
    """
    revision = request.form.get("revision", type=int)
    files = {file.filename or "": file.stream.read() for file in request.files.getlist("files")}
    if revision is None or not all(name and name == PureWindowsPath(name).name for name in files) or not files:
        raise BadRequest
    return revision, files
