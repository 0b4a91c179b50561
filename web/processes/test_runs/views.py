"""The pages on which one person tests a draft by playing every role and moving the date. No real data changes.

Only the script of a test run is stored: its start data and the tester's moves. Every request replays it. Forms carry
the stored run's `mark`, which reveals a change from another window. Messages flashed as "due" are displayed as
warnings.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Callable
from typing import Final

from flask import flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user
from werkzeug.wrappers import Response

from saanphaen.engine import Awaited, DeploymentRejected, Draft
from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import requires_role
from saanphaen.web.core.task_forms import BoundForm
from saanphaen.web.core.text.formatting import bangkok_date
from saanphaen.web.processes.blueprint import blueprint
from saanphaen.web.processes.tasks.assignees import describe_task_holders
from saanphaen.web.processes.tasks.page_sections.panel_answers import with_own_last_answers
from saanphaen.web.processes.tasks.submission import TaskSubmission
from saanphaen.web.processes.test_runs.forms import (
    AdvanceTimeForm,
    DraftTestMove,
    DraftTestQuery,
    DraftTestTarget,
    VariablesForm,
    answer_with_examples,
    submit_with_examples,
    task_form,
)
from saanphaen.web.processes.test_runs.paths import PlayTarget, script_to_target
from saanphaen.web.processes.test_runs.start_form import DraftTestStartForm
from saanphaen.workflows.core.calendar import OFFICE_OPENS, moment_of
from saanphaen.workflows.organization.roles import ADMINISTRATOR
from saanphaen.workflows.simulation.test_runs.autoplay import play_to_end
from saanphaen.workflows.simulation.test_runs.environment import environment_for_draft
from saanphaen.workflows.simulation.test_runs.runner import DraftTestRun, MoveRefused, RefusalReason, play_script
from saanphaen.workflows.simulation.test_runs.script import (
    AdvanceClock,
    MessageMove,
    OptionalStepMove,
    Script,
)
from saanphaen.workflows.simulation.test_runs.storage import (
    StoredTestRun,
    begin_test_run,
    change_test_run,
    find_test_run,
)
from saanphaen.workflows.simulation.test_runs.stubs import MESSAGES

ViewResponse = str | Response | tuple[str, int]
DraftTestAction = Callable[[Reading, DraftTestRun, StoredTestRun], str | None]
"""An action in a test run. It returns a page if the input has errors, and otherwise None."""


@blueprint.get("/processes/drafts/<int:draft_id>/try")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Your test run of a draft"), expect.RECORD_ADMINS)
def try_draft(draft_id: int) -> ViewResponse:
    """Show the state of a draft's test run, one of its tasks or messages, or the start form."""
    from saanphaen.web.processes.test_runs.page import build_test_run_page, explain_refused_move

    query = DraftTestQuery()
    with reading() as read:
        draft = read.drafts.get(draft_id)
        stored_run = find_test_run(read.session, draft_id, current_user.person_id)
        if stored_run is None or query.begin:
            form = DraftTestStartForm(read, draft, stored_run.script if stored_run else None)
            return render_template("processes/try_begin.html", draft=draft, form=form)
        try:
            with play_script(environment_for_draft(read, draft_id), stored_run.script) as test_run:
                if query.shows_task:
                    return _show_task(read, test_run, stored_run)
                if query.shows_message:
                    return _show_message(test_run, stored_run)
                page = build_test_run_page(read, draft, stored_run, test_run)
                return render_template("processes/try.html", page=page, mark=stored_run.script_hash)
        except MoveRefused as refused:
            flash(explain_refused_move(refused), "due")
            return _redirect_to_test_run(draft_id)
        except DeploymentRejected:
            return _redirect_to_draft_errors(draft_id)


@blueprint.post("/processes/drafts/<int:draft_id>/try")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Start a test run of a draft"), expect.RECORD_ADMINS)
def begin_draft_test_run(draft_id: int) -> ViewResponse:
    """Start a test run with the chosen date and data, or along the path to a target. It replaces the previous one."""
    target = PlayTarget()
    if target.play_finding or target.play_step:
        return _play_to_target(draft_id, target)
    with reading() as read:
        draft = read.drafts.get(draft_id)
        form = DraftTestStartForm(read, draft)
        if not form.validate():
            return render_template("processes/try_begin.html", draft=draft, form=form), 422
        script = form.script(read)
    return _begin(draft, script)


def _play_to_target(draft_id: int, target: PlayTarget) -> Response:
    with reading() as read:
        draft = read.drafts.get(draft_id)
        try:
            played = script_to_target(read, draft, target)
        except DeploymentRejected:
            return _redirect_to_draft_errors(draft_id)
    if played is None:
        flash(_("No path to this step was found in the current draft. Check the conditions before it."), "due")
        return redirect(url_for("processes.draft", draft_id=draft_id), code=303)
    script, has_arrived = played
    if has_arrived:
        flash(_("The test run has followed the path with sample answers."), "done")
    else:
        flash(
            _("Sample answers did not lead all the way to the step. Check the conditions, or continue by hand."), "due"
        )
    return _begin(draft, script)


def _begin(draft: Draft, script: Script) -> Response:
    person = current_user.person_id
    transact(lambda uow: begin_test_run(uow.session, draft.id, person, script, revision=draft.revision, now=uow.now))
    return _redirect_to_test_run(draft.id)


@blueprint.post("/processes/drafts/<int:draft_id>/try/<any(answer, wait, send, choose, go_on):action_name>")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Perform an action in your test run"), expect.RECORD_ADMINS)
def play_test_run(draft_id: int, action_name: str) -> ViewResponse:
    """Complete a task, start optional work, advance time, deliver a message, or continue automatically."""
    with reading() as read:
        stored_run = find_unchanged_test_run(read, draft_id)
        if stored_run is None:
            return redirect_to_changed_test_run(draft_id)
        try:
            with play_script(environment_for_draft(read, draft_id), stored_run.script) as test_run:
                moves_before = len(test_run.applied_moves)
                error_page = _perform(TEST_RUN_ACTIONS[action_name], read, test_run, stored_run)
                moves = tuple(played_move.move for played_move in test_run.applied_moves)
        except DeploymentRejected:
            return _redirect_to_draft_errors(draft_id)
    if error_page is not None:
        return error_page, 422
    # Moves that could not be replayed are discarded only when a new move is made.
    if len(moves) == moves_before:
        return _redirect_to_test_run(draft_id)
    return _save_script(draft_id, stored_run, dataclasses.replace(stored_run.script, moves=moves))


@blueprint.post("/processes/drafts/<int:draft_id>/try/back")
@requires_role(ADMINISTRATOR)
@describe_route(_l("Undo steps in your test run"), expect.RECORD_ADMINS)
def undo_test_run_steps(draft_id: int) -> ViewResponse:
    """Undo the last moves of a test run, or all of them."""
    with reading() as read:
        stored_run = find_unchanged_test_run(read, draft_id)
    if stored_run is None:
        return redirect_to_changed_test_run(draft_id)
    return _save_script(draft_id, stored_run, stored_run.script.truncated(DraftTestMove().moves))


# -- Actions --


def _perform(action: DraftTestAction, read: Reading, test_run: DraftTestRun, stored_run: StoredTestRun) -> str | None:
    """Perform an action. If a move is rejected, show why and keep the moves made until then."""
    from saanphaen.web.processes.test_runs.page import explain_refused_move

    try:
        return action(read, test_run, stored_run)
    except MoveRefused as refused:
        flash(explain_refused_move(refused), "due")
        return None


def _complete_task(read: Reading, test_run: DraftTestRun, stored_run: StoredTestRun) -> str | None:
    from saanphaen.web.processes.test_runs.page import parse_task_url_key

    answer = parse_task_url_key(DraftTestTarget().task)
    task = test_run.task(answer)
    form = task_form(test_run, task)
    inputs = form.keep_declared(TaskSubmission().answers)
    if DraftTestMove().examples:
        bound = submit_with_examples(form, task.variables, inputs, bangkok_date(test_run.now))
    else:
        bound = form.submit(task.variables, inputs)
    if bound.errors:
        return _show_task(read, test_run, stored_run, bound)
    outcome = str(bound.outcome.value) if bound.outcome else None
    test_run.do(dataclasses.replace(answer, values=dict(bound.values), outcome=outcome))
    return None


def _advance_time(read: Reading, test_run: DraftTestRun, stored_run: StoredTestRun) -> str | None:
    from saanphaen.web.processes.test_runs.page import build_test_run_page

    if DraftTestMove().next:
        following = test_run.next_clock_move
        if following is None:
            raise MoveRefused(RefusalReason.PAST)
        test_run.do(following[1])
        return None
    form = AdvanceTimeForm(test_run)
    if not form.validate():
        page = build_test_run_page(read, read.drafts.get(stored_run.draft_id), stored_run, test_run, day=form)
        return render_template("processes/try.html", page=page, mark=stored_run.script_hash)
    test_run.do(AdvanceClock(until=moment_of(form.day, OFFICE_OPENS)))
    return None


def _deliver_message(_read: Reading, test_run: DraftTestRun, stored_run: StoredTestRun) -> str | None:
    form = VariablesForm(_("Message data"), {})
    if not form.validate():
        return _show_message(test_run, stored_run, form)
    awaited = _requested_message(test_run)
    signal = awaited.kind == "signal"
    test_run.do(MessageMove(name=awaited.name, key=awaited.correlation_key, values=form.variables, signal=signal))
    return None


def _choose_optional_work(_read: Reading, test_run: DraftTestRun, _stored_run: StoredTestRun) -> None:
    test_run.do(OptionalStepMove(element_id=DraftTestMove().ad_hoc, chosen=DraftTestMove().element))


def _continue_automatically(_read: Reading, test_run: DraftTestRun, _stored_run: StoredTestRun) -> None:
    play_to_end(test_run, answer_with_examples)


TEST_RUN_ACTIONS: Final[dict[str, DraftTestAction]] = {
    "answer": _complete_task,
    "wait": _advance_time,
    "send": _deliver_message,
    "choose": _choose_optional_work,
    "go_on": _continue_automatically,
}


# -- Pages --


def _show_task(read: Reading, test_run: DraftTestRun, stored_run: StoredTestRun, bound: BoundForm | None = None) -> str:
    """Show a task as its assignee would see it."""
    from saanphaen.web.processes.test_runs.page import parse_task_url_key, task_url_key

    answer = parse_task_url_key(DraftTestTarget().task)
    task = test_run.task(answer)
    declared = task_form(test_run, task)
    with test_run.reading() as simulated:
        form = bound or declared.open(with_own_last_answers(simulated, task, declared, task.variables))
    has_conditional_fields = bool(form.hidden_boxes)
    for control in form.walk():
        # This page does not react to input. Fields that do not apply are dropped on submission.
        control.hidden = False
    return render_template(
        "processes/try_task.html",
        draft_id=stored_run.draft_id,
        task=task,
        key=task_url_key(answer),
        holder=describe_task_holders(read, [task])[task.id],
        now=test_run.now,
        form=form,
        has_conditional_fields=has_conditional_fields,
        mark=stored_run.script_hash,
    )


def _show_message(test_run: DraftTestRun, stored_run: StoredTestRun, form: VariablesForm | None = None) -> str:
    """Show the data of a message, which the tester can edit before delivering it."""
    awaited = _requested_message(test_run)
    return render_template(
        "processes/try_message.html",
        draft_id=stored_run.draft_id,
        awaited=awaited,
        now=test_run.now,
        form=form or VariablesForm(_("Message data"), MESSAGES.get(awaited.name, {})),
        mark=stored_run.script_hash,
    )


def _requested_message(test_run: DraftTestRun) -> Awaited:
    """Return the awaited message that the request names."""
    name_and_key = (DraftTestTarget().message, DraftTestTarget().key)
    message = next(
        (awaited for awaited in test_run.awaited_events if (awaited.name, awaited.correlation_key) == name_and_key),
        None,
    )
    if message is None:
        raise MoveRefused(RefusalReason.NO_RECEIVER)
    return message


# -- Storage and redirects --


def find_unchanged_test_run(read: Reading, draft_id: int) -> StoredTestRun | None:
    """Return the test run that the submitted page showed, or None if it has changed since."""
    read.drafts.get(draft_id)  # An unknown draft gives the same error as on other pages.
    stored_run = find_test_run(read.session, draft_id, current_user.person_id)
    return stored_run if stored_run is not None and stored_run.script_hash == DraftTestMove().mark else None


def _save_script(draft_id: int, stored_run: StoredTestRun, script: Script) -> Response:
    if not transact(lambda uow: change_test_run(uow.session, stored_run, script, now=uow.now)):
        return redirect_to_changed_test_run(draft_id)
    return _redirect_to_test_run(draft_id)


def _redirect_to_test_run(draft_id: int) -> Response:
    return redirect(url_for("processes.try_draft", draft_id=draft_id), code=303)


def redirect_to_changed_test_run(draft_id: int) -> Response:
    """Redirect to a test run with a warning that it changed after the page was rendered."""
    flash(_("The test run has changed in another window: check the current status."), "due")
    return _redirect_to_test_run(draft_id)


def _redirect_to_draft_errors(draft_id: int) -> Response:
    flash(_("Fix the errors before starting a test run."), "due")
    return redirect(url_for("processes.draft", draft_id=draft_id), code=303)
