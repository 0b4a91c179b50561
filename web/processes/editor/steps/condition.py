"""The page of a condition in the list editor: when a way is taken, or what a step waits for."""

from __future__ import annotations

from flask import flash, redirect, request, url_for
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from engine import (
    DiagramSteps,
)
from web.core.composition import reading
from web.core.permissions.route_guards import requires_role
from web.processes.blueprint import blueprint
from web.processes.editor.steps.actions import REFUSALS, Act, Sent, keep_change
from web.processes.editor.steps.page import open_page
from workflows.organization.roles import ADMINISTRATOR


@blueprint.get("/processes/drafts/<int:draft_id>/condition")
@requires_role(ADMINISTRATOR)
def draft_condition(draft_id: int) -> Response | str:
    """Show when a way is taken, or what a step waits for; a condition that is not there any more leads to its step."""
    place = request.args.get("condition", "")
    with reading() as read:
        page = open_page(read, draft_id, request.args.get("file", ""))
        line = page.line(request.args.get("step", ""))
        form = page.condition(line, place)
        return page.asked(line, place, form.open()) if form is not None else _to_step(draft_id, page.file, line.step.id)


@blueprint.post("/processes/drafts/<int:draft_id>/condition")
@requires_role(ADMINISTRATOR)
def save_condition(draft_id: int) -> Response | tuple[str, int]:
    """Keep a condition; where a value was added to it, the page comes again to say what that is compared with."""
    sent = request.form.to_dict()
    place = sent.get("condition", "")
    with reading() as read:
        page = open_page(read, draft_id, sent.get("file", ""))
        line = page.line(sent.get("step", ""))
        form = page.condition(line, place)
        if form is None:
            flash(str(REFUSALS["unknown"]), "late")
            return _to_step(draft_id, page.file, line.step.id)
        bound = form.submit(request.form.to_dict(flat=False))
        if bound.errors:
            return page.asked(line, place, bound), 422
        text, otherwise = form.condition_in(bound.values)

    def change(steps: DiagramSteps, _sent: Sent) -> str:
        if place in line.step.asks:
            steps.assign(line.step.id, place, text)
        else:
            steps.rename(place, str(bound.values.get("name") or ""))
            steps.decide(place, text, otherwise=otherwise)
        return line.step.id

    onward = "processes.draft_condition" if bound.values.get("more") else "processes.draft_step"
    return keep_change(draft_id, {**sent, "written": text}, Act(change, _l("Saved."), onward), form=bound)


def _to_step(draft_id: int, file: str, step: str) -> Response:
    return redirect(url_for("processes.draft_step", draft_id=draft_id, file=file, step=step), code=303)
