"""The list editor: the steps of a draft as pages and forms, for whoever cannot draw, or would rather not."""

from __future__ import annotations

from flask import request
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from engine import (
    DiagramSteps,
)
from web.core.composition import reading
from web.core.permissions.route_guards import requires_role
from web.processes.blueprint import blueprint
from web.processes.drafts.file_pages import beside, by_itself
from web.processes.editor.concurrent_edits import BEGAN, Inputs, began_with, both_values, inputs_of, put_together
from web.processes.editor.steps.actions import ACTS, Act, Sent, keep_change
from web.processes.editor.steps.forms import settings_from
from web.processes.editor.steps.page import open_page
from workflows.organization.roles import ADMINISTRATOR


@blueprint.get("/processes/drafts/<int:draft_id>/steps")
@requires_role(ADMINISTRATOR)
def draft_steps(draft_id: int) -> str:
    """List the steps of a draft in the order in which they come."""
    with reading() as read:
        return open_page(read, draft_id, request.args.get("file", "")).listed()


@blueprint.get("/processes/drafts/<int:draft_id>/step")
@requires_role(ADMINISTRATOR)
def draft_step(draft_id: int) -> str:
    """Show one step with everything that can be changed about it."""
    with reading() as read:
        page = open_page(read, draft_id, request.args.get("file", ""))
        return page.shown(page.line(request.args.get("step", "")))


@blueprint.post("/processes/drafts/<int:draft_id>/step")
@requires_role(ADMINISTRATOR)
def save_step(draft_id: int) -> Response | tuple[str, int]:
    """Keep what a step is called, who does it, with which form and until when.

    While somebody fills it in, it is only told which fields are needed now.
    """
    sent = request.form.to_dict()
    with reading() as read:
        page = open_page(read, draft_id, sent.get("file", ""), checked=not by_itself())
        line = page.line(sent.get("step", ""))
        typed: Inputs = request.form.to_dict(flat=False)
        if by_itself():
            return beside("step-form", hidden=page.submitted(line, typed).hidden_boxes)
        clashes, done = frozenset[str](), _l("Saved.")
        present = page.opened(line)
        if BEGAN in sent and page.editable:
            together = put_together(sent[BEGAN], typed, inputs_of(present))
            typed, clashes = together.inputs, together.clashes
            sent |= {"seen": page.seal(line.step.id), BEGAN: began_with(inputs_of(present))}
            done = _l("Saved and merged with other people's changes") if together.taken else done
        bound = page.submitted(line, typed)
        if clashes:
            lines = both_values(bound, present, clashes)
            return page.shown(line, form=bound, refused=page.clashed(), lines=lines), 409
        if bound.errors:
            return page.shown(line, form=bound), 422

    def change(steps: DiagramSteps, _sent: Sent) -> str:
        steps.rename(line.step.id, str(bound.values.get("name") or ""))
        for name, value in settings_from(line.step, bound.values, page.results(line), shared=page.is_shared).items():
            steps.assign(line.step.id, name, value)
        return ""

    return keep_change(draft_id, sent, Act(change, done), form=bound)


@blueprint.post(f"/processes/drafts/<int:draft_id>/steps/<any({', '.join(ACTS)}):act>")
@requires_role(ADMINISTRATOR)
def change_steps(draft_id: int, act: str) -> Response | tuple[str, int]:
    """Change which steps there are and how they follow each other."""
    return keep_change(draft_id, {**request.form.to_dict(), "act": act}, ACTS[act])
