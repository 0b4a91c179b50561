"""Keeping a draft while somebody types, and what another window or person has saved meanwhile."""

from __future__ import annotations

import json

from flask import Response, abort, make_response, render_template, request
from flask_login import current_user

from engine import Task, TaskAlreadyClaimed, TaskNotActive, UnitOfWork
from web.core.composition import composition, directory, unit_of_work
from web.core.http.request_limits import takes_long_form
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import visible_task
from web.processes.tasks.concurrent_edits import meet
from web.processes.tasks.form_drafts import store
from web.processes.tasks.form_drafts.merging import base_of
from web.processes.tasks.form_drafts.others_drafts import is_anothers
from web.processes.tasks.form_drafts.rows import rows_of
from web.processes.tasks.form_drafts.unsent_answers import keep_unsent, told_end, went_with_it
from web.processes.tasks.page import read_form
from web.processes.tasks.views import blueprint
from workflows.processes.claiming import claim_for_work


@blueprint.post("/tasks/<task_id>/draft")
@takes_long_form
@signed_in
def draft(task_id: str) -> Response:
    """Claim the task and save what is typed; answer with the state of the draft and the fields that are hidden."""
    force = request.args.get("force") == "1"
    with unit_of_work() as uow:
        task = visible_task(uow, current_user, task_id)
        was_mine = task.assignee == current_user.person_id
        try:
            task = claim_for_work(uow, task_id) if task.ended_at is None else task
        except TaskAlreadyClaimed:
            return _held_by_colleague(uow, uow.tasks.get(task_id))
        except TaskNotActive:
            task = uow.tasks.get(task_id)
        if task.ended_at is not None:
            return _keep_after_the_end(uow, task)
        form = read_form(uow, task)
        if form is None:
            return make_response("")
        typed = form.keep_declared(request.form.to_dict(flat=False))
        variables = composition().panels.variables(uow, task)
        bound = form.open(variables, typed)
        rows = rows_of(bound)
        person, met = current_user.person_id, None
        version = store.sent_version(request.form)
        over = is_anothers(uow, task, form, store.find_draft(uow.session, task_id), person)
        try:
            try:
                saved = store.save_draft(
                    uow.session, task_id, typed, person_id=person, version=version, force=over, now=uow.now, rows=rows
                )
            except store.StaleDraft as stale:
                met = meet(uow, task, form, typed, stale.present, keep="mine" if force else "")
                if met.lines:
                    return make_response(render_template("tasks/_draft_state.html", difference=met, task=task))
                saved = store.save_draft(
                    uow.session,
                    task_id,
                    met.typed,
                    person_id=person,
                    version=version,
                    force=True,
                    now=uow.now,
                    rows=rows,
                )
        except store.DraftTooLarge:
            abort(413)
        hidden = bound.hidden_boxes
        now = uow.now
    joined = met if met is not None and met.brings_news else None
    state = {"draft": saved, "joined": joined, "base": base_of(typed), "claimed": not was_mine}
    answer = make_response(render_template("tasks/_draft_state.html", now=now, task=task, **state))
    # A page that does not show all of the draft keeps its old version: what it sends next is joined again.
    told = {"form": f"task-form-{task_id}", "version": version if joined else saved.version, "hidden": hidden}
    answer.headers["HX-Trigger"] = json.dumps({"draft-saved": told})
    return answer


def _held_by_colleague(uow: UnitOfWork, task: Task) -> Response:
    """Say who was faster. Nothing is saved, and the page keeps what was typed."""
    holder = directory().names_of(uow.session, [task.assignee or ""]).get(task.assignee or "", "")
    answer = make_response(render_template("tasks/_draft_state.html", taken_by=holder, task=task), 403)
    answer.headers["HX-Reswap"] = "innerHTML"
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
        is_saved = keep_unsent(uow, task, typed, 0)
    except store.DraftTooLarge:
        abort(413)
    state = {"is_saved": is_saved, "can_send": composition().panels.fallback(uow, task)}
    return make_response(render_template("tasks/_draft_state.html", ended=told_end(uow, task, me), task=task, **state))
