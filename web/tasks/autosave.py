"""Keeping a draft while somebody types, and what another window or person has saved meanwhile."""

from __future__ import annotations

import datetime as dt
import json
from dataclasses import dataclass

from flask import Response, abort, make_response, render_template, request
from flask_babel import gettext as _
from flask_login import current_user

from engine import NotAuthorized, Task, TaskNotActive, UnitOfWork
from web.core.composition import Reading, composition, directory, unit_of_work
from web.core.request_limits import takes_long_form
from web.core.route_guards import signed_in
from web.core.visibility import visible_task
from web.task_forms import DifferentLine, differing
from web.tasks import drafts
from web.tasks.kept import UNSENT, told_end, went_with_it
from web.tasks.page import describe_typed, read_form
from web.tasks.views import blueprint


@blueprint.post("/tasks/<task_id>/draft")
@takes_long_form
@signed_in
def draft(task_id: str) -> Response:
    """Keep what is typed; answers the words beside the form and which fields are hidden now."""
    force = request.args.get("force") == "1"
    with unit_of_work() as uow:
        task = visible_task(uow, current_user, task_id)
        if task.ended_at is not None:
            return _keep_after_the_end(uow, task)
        if task.assignee != current_user.person_id:
            raise NotAuthorized
        uow.tasks.check("save_draft", task)
        form = read_form(uow, task)
        if form is None:
            return make_response("")
        typed = form.keep_declared(request.form.to_dict(flat=False))
        variables = composition().panels.variables(uow, task)
        try:
            saved = drafts.save_draft(
                uow.session,
                task_id,
                typed,
                person_id=current_user.person_id,
                version=drafts.sent_version(request.form),
                force=force,
                now=uow.now,
            )
        except drafts.StaleDraft as stale:
            mine = describe_typed(form, variables, typed)
            theirs = describe_typed(form, variables, stale.present.typed)
            difference = _difference(uow, differing(mine, theirs), stale.present)
            return make_response(render_template("tasks/_draft_state.html", difference=difference, task=task))
        except drafts.DraftTooLarge:
            abort(413)
        hidden = form.open(variables, typed).hidden_boxes
        now = uow.now
    answer = make_response(render_template("tasks/_draft_state.html", draft=saved, now=now, task=task))
    told = {"form": f"task-form-{task_id}", "version": saved.version, "hidden": hidden}
    answer.headers["HX-Trigger"] = json.dumps({"draft-saved": told})
    return answer


def _keep_after_the_end(uow: UnitOfWork, task: Task) -> Response:
    """Keep what is typed into a task that has ended elsewhere, and say so while there is still time to stop."""
    me = current_user.person_id
    if me != task.completed_by and not task.is_offered_to(me, current_user.actor.groups):
        raise TaskNotActive
    form = read_form(uow, task)
    typed = form.keep_declared(request.form.to_dict(flat=False)) if form else {}
    if form is None or went_with_it(uow, task, form, typed):
        return make_response("")
    try:
        drafts.save_draft(uow.session, task.id, {**typed, **UNSENT}, person_id=me, version=0, force=True, now=uow.now)
    except drafts.DraftTooLarge:
        abort(413)
    return make_response(render_template("tasks/_draft_state.html", ended=told_end(uow, task, me), task=task))


@dataclass(frozen=True, slots=True)
class Difference:
    """What another window or person has saved meanwhile, against what is typed here."""

    whom: str
    at: dt.datetime
    lines: list[DifferentLine]


def _difference(read: Reading, lines: list[DifferentLine], present: drafts.Draft) -> Difference:
    if present.person_id == current_user.person_id:
        whom = str(_("Another of your windows"))
    else:
        whom = directory().names_of(read.session, [present.person_id]).get(present.person_id, "")
    return Difference(whom, present.updated_at, lines)
