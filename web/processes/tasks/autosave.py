"""Saves a task's draft while the user types, and merges what another window or user has saved."""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Final

from flask import Response, abort, make_response, render_template
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.engine import Task, TaskAlreadyClaimed, TaskNotActive, UnitOfWork
from saanphaen.web.core.composition import composition, directory, unit_of_work
from saanphaen.web.core.http.request_limits import takes_long_form
from saanphaen.web.core.inputs import OneOf, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.permissions.visibility import visible_task
from saanphaen.web.processes.tasks.concurrent_edits import keep_late_input, merge_with_stored_draft
from saanphaen.web.processes.tasks.form_drafts.others_drafts import save_form_draft
from saanphaen.web.processes.tasks.form_drafts.removed_answers import (
    inputs_of_any_version,
    removed_inputs,
    texts_missing_from_page,
)
from saanphaen.web.processes.tasks.form_drafts.rows import identify_answered_rows
from saanphaen.web.processes.tasks.form_drafts.unsent_answers import (
    describe_task_end,
    was_submitted_with_task,
)
from saanphaen.web.processes.tasks.form_loading import read_form
from saanphaen.web.processes.tasks.submission import TaskSubmission
from saanphaen.web.processes.tasks.views import blueprint
from saanphaen.workflows.processes.claiming import claim_for_work
from saanphaen.workflows.processes.tasks.draft_merging import merge_base_of
from saanphaen.workflows.processes.tasks.drafts import DraftTooLarge, StaleDraft, find_draft

_HOLDER_CHANGED: Final = "holder-changed"  # The page then loads its buttons to claim and release again.


class AutosaveQuery(Query):
    """Whether the user's answers replace those that conflict with them."""

    force = OneOf(["1"])


@blueprint.post("/tasks/<task_id>/draft")
@takes_long_form
@signed_in
@describe_route(_l("Save a task draft"), expect.TASK_AUTOSAVE)
def draft(task_id: str) -> Response:
    """Claim the task and save its draft. Respond with the draft's state and the hidden fields."""
    with unit_of_work() as uow:
        task = visible_task(uow, current_user, task_id)
        try:
            return _claim_and_save(uow, task)
        except DraftTooLarge:
            abort(413)


def _claim_and_save(uow: UnitOfWork, task: Task) -> Response:
    was_mine = task.assignee == current_user.person_id
    try:
        task = claim_for_work(uow, task.id) if task.ended_at is None else task
    except TaskAlreadyClaimed:
        return _held_by_colleague(uow, uow.tasks.get(task.id))
    except TaskNotActive:
        task = uow.tasks.get(task.id)
    return _save_after_task_ended(uow, task) if task.ended_at else _save(uow, task, is_claimed_now=not was_mine)


def _save(uow: UnitOfWork, task: Task, *, is_claimed_now: bool) -> Response:
    """Save the answers, merged with any newer draft. If both changed a field, ask the user to choose instead."""
    form = read_form(uow, task)
    answers = inputs_of_any_version(uow, task, form, TaskSubmission().answers)
    if form is None:
        keep_late_input(uow, task, answers)  # A migration may have removed the whole form.
        return make_response("")
    own = find_draft(uow.session, task.id, current_user.person_id)
    answers = texts_missing_from_page(uow, task, form, own, TaskSubmission().answers | answers) | answers
    bound = form.open(composition().panels.variables(uow, task), answers)
    rows = identify_answered_rows(bound)
    version = TaskSubmission().draft_version
    events: dict[str, object] = {_HOLDER_CHANGED: {}} if is_claimed_now else {}
    unseen_merge = None
    try:
        saved = save_form_draft(uow, task, form, answers, version, rows=rows)
    except StaleDraft as stale:
        keep = "mine" if AutosaveQuery().force else ""
        merge = merge_with_stored_draft(uow, task, form, answers, stale.present, keep=keep)
        if merge.lines:
            if merge.is_with_colleague:
                keep_late_input(uow, task, answers)
            choice = render_template("tasks/_draft_state.html", difference=merge, claimed=is_claimed_now, task=task)
            return _announcing(make_response(choice), events)
        saved = save_form_draft(uow, task, form, merge.merged_answers, version, rows=rows, force=True)
        unseen_merge = merge if merge.has_unseen_answers else None
    state = {"draft": saved, "joined": unseen_merge, "base": merge_base_of(answers), "claimed": is_claimed_now}
    response = make_response(render_template("tasks/_draft_state.html", now=uow.now, task=task, **state))
    # A page that does not show the whole draft keeps its old version, so its next save is merged again.
    page_version = version if unseen_merge else saved.version
    event = {"form": f"task-form-{task.id}", "version": page_version, "hidden": bound.hidden_boxes}
    return _announcing(response, {"draft-saved": event, **events})


def _announcing(response: Response, events: Mapping[str, object]) -> Response:
    """Have the page fire events when it receives a response."""
    if events:
        response.headers["HX-Trigger"] = json.dumps(events)
    return response


def _held_by_colleague(uow: UnitOfWork, task: Task) -> Response:
    """Report which colleague claimed the task first, and keep the input for the user to read."""
    answers = inputs_of_any_version(uow, task, read_form(uow, task), TaskSubmission().answers)
    is_saved = keep_late_input(uow, task, answers)
    holder = directory().names_of(uow.session, [task.assignee or ""]).get(task.assignee or "", "")
    response = make_response(
        render_template("tasks/_draft_state.html", taken_by=holder, is_saved=is_saved, task=task), 409
    )
    response.headers["HX-Reswap"] = "innerHTML"
    return _announcing(response, {_HOLDER_CHANGED: {}})


def _save_after_task_ended(uow: UnitOfWork, task: Task) -> Response:
    """Save the input for a task that has ended elsewhere, and warn the user before they type more."""
    person_id = current_user.person_id
    if person_id != task.completed_by and not task.is_offered_to(person_id, current_user.actor.groups):
        raise TaskNotActive
    form = read_form(uow, task)
    answers = inputs_of_any_version(uow, task, form, TaskSubmission().answers)
    if not removed_inputs(form, answers) and (form is None or was_submitted_with_task(uow, task, form, answers)):
        return make_response("")
    is_saved = keep_late_input(uow, task, answers)
    state = {"is_saved": is_saved, "can_send": composition().panels.fallback(uow, task)}
    return make_response(
        render_template("tasks/_draft_state.html", ended=describe_task_end(uow, task, person_id), task=task, **state)
    )
