"""Describes diagram edits: two users' conflicting changes side by side, or a change that was just undone."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from flask import jsonify, render_template
from flask_babel import lazy_gettext as _l
from werkzeug.exceptions import BadRequest
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.changes.diagram import ChangeDescription
from saanphaen.web.processes.changes.drafts import describe_draft_changes, summarise_changes
from saanphaen.web.processes.changes.versions import changed_ids_by_kind
from saanphaen.web.processes.editor.diagram_submission import (
    DiagramSubmission,
    read_original_diagram,
    read_submitted_files,
)
from saanphaen.web.processes.editor.views import requested_diagram_name
from saanphaen.workflows.organization.roles import ADMINISTRATOR


@dataclass(frozen=True, slots=True)
class UserEdits:
    """One user's changes since both users had the same diagram."""

    changes: list[ChangeDescription]
    xml: str

    @property
    def marks(self) -> dict[str, list[str]]:
        """The IDs of the changed elements, grouped by the kind of change."""
        return changed_ids_by_kind(self.changes)


@blueprint.post("/processes/drafts/<int:draft_id>/meanwhile")
@requires_role(ADMINISTRATOR)
@takes_files
@describe_route(_l("Compare simultaneous edits to a draft"), expect.RECORD_ADMINS)
def compare_meanwhile(draft_id: int) -> str:
    """Show the user's diagram edits beside those that someone else has saved. Nothing is stored."""
    with reading() as read:
        stored_files = read.drafts.files(draft_id)
        file, original, edited = _read_submitted_diagram(stored_files)
        their_edits, own_edits = (
            _describe_edits(read, draft_id, file, original, content) for content in (stored_files[file], edited)
        )
        return render_template("processes/_meanwhile.html", their_edits=their_edits, own_edits=own_edits)


@blueprint.post("/processes/drafts/<int:draft_id>/told")
@requires_role(ADMINISTRATOR)
@takes_files
@describe_route(_l("What a change of a diagram does"), expect.RECORD_ADMINS)
def tell_drawn(draft_id: int) -> Response:
    """Summarise a diagram change in one line, for the user who has undone it. Nothing is stored."""
    with reading() as read:
        file, original, edited = _read_submitted_diagram(read.drafts.files(draft_id))
        return jsonify(told=summarise_changes(_describe_edits(read, draft_id, file, original, edited).changes))


def _read_submitted_diagram(stored_files: Iterable[str]) -> tuple[str, bytes, bytes]:
    """Return the file name, the original content and the edited content of the diagram that the editor sent."""
    _revision, files = read_submitted_files()
    original = read_original_diagram()
    if original is None:
        raise BadRequest
    file = requested_diagram_name(stored_files, DiagramSubmission().file)
    return file, original, files.get(file, original)


def _describe_edits(read: Reading, draft_id: int, file: str, before: bytes, after: bytes) -> UserEdits:
    return UserEdits(
        describe_draft_changes(read, draft_id, {file: before}, {file: after}), after.decode("utf-8", "replace")
    )
