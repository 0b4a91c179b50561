"""What was drawn, in sentences: by two people at the same step, side by side; and what somebody has just undone."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from flask import jsonify, render_template, request
from werkzeug.exceptions import BadRequest
from werkzeug.wrappers import Response

from web.core.composition import Reading, reading
from web.core.http.request_limits import takes_files
from web.core.permissions.route_guards import requires_role
from web.processes.blueprint import blueprint
from web.processes.changes.diagram import Sentence
from web.processes.changes.drafts import changes_of, in_short
from web.processes.changes.versions import marks_of
from web.processes.editor.views import chosen_diagram, sent_files
from workflows.organization.roles import ADMINISTRATOR


@dataclass(frozen=True, slots=True)
class Side:
    """What one of the two changed since both had the same diagram."""

    changes: list[Sentence]
    xml: str

    @property
    def marks(self) -> dict[str, list[str]]:
        """The shapes that changed, by what became of them."""
        return marks_of(self.changes)


@blueprint.post("/processes/drafts/<int:draft_id>/meanwhile")
@requires_role(ADMINISTRATOR)
@takes_files
def compare_meanwhile(draft_id: int) -> str:
    """Show what was drawn here beside what somebody else has saved; nothing is written."""
    with reading() as read:
        kept = read.drafts.files(draft_id)
        file, began, drawn = _sent(kept)
        theirs, own = (_side(read, draft_id, file, began, content) for content in (kept[file], drawn))
        return render_template("processes/_meanwhile.html", theirs=theirs, own=own)


@blueprint.post("/processes/drafts/<int:draft_id>/told")
@requires_role(ADMINISTRATOR)
@takes_files
def tell_drawn(draft_id: int) -> Response:
    """Say in one line what a change of the diagram does, for whoever has undone it; nothing is written."""
    with reading() as read:
        file, began, drawn = _sent(read.drafts.files(draft_id))
        return jsonify(told=in_short(_side(read, draft_id, file, began, drawn).changes))


def _sent(kept: Iterable[str]) -> tuple[str, bytes, bytes]:
    """Return which diagram an editor tells of, what it was, and what it is."""
    _revision, files = sent_files()
    before = request.files.get("before")
    if before is None:
        raise BadRequest
    file, began = chosen_diagram(kept, request.form.get("file", "")), before.stream.read()
    return file, began, files.get(file, began)


def _side(read: Reading, draft_id: int, file: str, before: bytes, after: bytes) -> Side:
    return Side(changes_of(read, draft_id, {file: before}, {file: after}), after.decode("utf-8", "replace"))
