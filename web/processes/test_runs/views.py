"""The pages on which one person tests a draft by playing every role and moving the date. No real data changes.

A test run can also continue by itself. Everybody then answers at noon of the last day, with example values and the
first choice.
"""

from __future__ import annotations

import dataclasses
import datetime as dt
from collections.abc import Callable
from typing import Final

from flask import flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import Awaited, DeploymentRejected
from web.core.composition import Reading, reading, transact
from web.core.permissions.route_guards import requires_role
from web.core.task_forms import BoundForm
from web.core.text.formatting import bangkok_date
from web.processes.blueprint import blueprint
from web.processes.tasks.assignees import holders_of
from web.processes.test_runs.forms import answered, begin_form, beginning_of, data_of, day_form, message_form, task_form
from web.processes.test_runs.page import key_of, read_key, trial_page, why_not
from workflows.core.calendar import OFFICE_OPENS, moment_of
from workflows.organization.roles import ADMINISTRATOR
from workflows.simulation.test_runs.environment import lend
from workflows.simulation.test_runs.runner import MOST_MOVES, Hindrance, MoveRefused, Trial, noon_of, played
from workflows.simulation.test_runs.script import Answer, Choice, Date, LastDay, Message, Move, Script
from workflows.simulation.test_runs.storage import Kept, begin_trial, change_trial, find_trial
from workflows.simulation.test_runs.stubs import MESSAGES

Answered = str | Response | tuple[str, int]
Act = Callable[[Reading, Trial, Kept], str | None]
"""Does something in a trial; answers a page that must be mended first, else None."""


def go_on(trial: Trial) -> None:
    """Play on until the run has ended, or waits for something that only a person can say.

    Raises:
        MoveRefused: It cannot go on as it stands.
    """
    for _move in range(MOST_MOVES):
        move = None if trial.is_over else _next(trial)
        if move is None:
            return
        trial.do(move)


def _next(trial: Trial) -> Move | None:
    """Return what happens next when everybody takes the time there is, None where nothing does."""
    if waiting := trial.tasks:
        answer, task = min(waiting, key=lambda each: each[1].due_at or trial.now)
        if task.due_at is not None and noon_of(task.due_at) > trial.now:
            return LastDay(element_id=answer.element_id, place=answer.place)
        return _by_example(trial, answer)
    if expected := trial.expected:
        first = expected[0]
        values = MESSAGES.get(first.name, {})
        return Message(name=first.name, key=first.correlation_key, values=values, signal=first.kind == "signal")
    following = trial.next_move
    return following[1] if following else None


def _by_example(trial: Trial, answer: Answer) -> Answer:
    task = trial.task(answer)
    bound = answered(task_form(trial, task), task.variables, None, bangkok_date(trial.now))
    if bound.errors:
        raise MoveRefused(Hindrance.OWN_ANSWER)
    outcome = str(bound.outcome.value) if bound.outcome else None
    return dataclasses.replace(answer, values=dict(bound.values), outcome=outcome)


@blueprint.get("/processes/drafts/<int:draft_id>/try")
@requires_role(ADMINISTRATOR)
def try_draft(draft_id: int) -> Answered:
    """Show how the trial of a draft stands, one task or message of it, or the form with which a trial begins."""
    with reading() as read:
        draft, kept = read.drafts.get(draft_id), find_trial(read.session, draft_id, current_user.person_id)
        if kept is None or request.args.get("begin"):
            form = begin_form(read, kept.script if kept else None)
            return render_template("processes/try_begin.html", draft=draft, form=form)
        try:
            with played(lend(read, draft_id), kept.script) as trial:
                if "task" in request.args:
                    return _show_task(read, trial, kept)
                if "message" in request.args:
                    return _show_message(read, trial, kept)
                page = trial_page(read, draft, kept, trial)
                return render_template("processes/try.html", page=page, mark=kept.mark)
        except MoveRefused as refused:
            flash(why_not(refused), "due")
            return _to_trial(draft_id)
        except DeploymentRejected:
            return _to_be_mended(draft_id)


@blueprint.post("/processes/drafts/<int:draft_id>/try")
@requires_role(ADMINISTRATOR)
def begin_draft_trial(draft_id: int) -> Answered:
    """Begin a trial on a day, with data; it takes the place of the one before."""
    with reading() as read:
        draft = read.drafts.get(draft_id)
        form = begin_form(read, None, request.form.to_dict(flat=False))
        script = None if form.errors else _beginning(read, form)
        if script is None or form.errors:
            return render_template("processes/try_begin.html", draft=draft, form=form), 422
    person, revision = current_user.person_id, draft.revision
    transact(lambda uow: begin_trial(uow.session, draft_id, person, script, revision=revision, now=uow.now))
    return _to_trial(draft_id)


@blueprint.post("/processes/drafts/<int:draft_id>/try/<any(answer, wait, send, choose, go_on):act>")
@requires_role(ADMINISTRATOR)
def play_trial(draft_id: int, act: str) -> Answered:
    """Answer a task, begin an optional one, let time go on or a message arrive, or let all go on by example."""
    with reading() as read:
        kept = in_hand(read, draft_id)
        if kept is None:
            return look_again(draft_id)
        try:
            with played(lend(read, draft_id), kept.script) as trial:
                before = len(trial.done)
                shown = _do(ACTS[act], read, trial, kept)
                done = tuple(each.move for each in trial.done)
        except DeploymentRejected:
            return _to_be_mended(draft_id)
    if shown is not None:
        return shown, 422
    if len(done) == before:  # what could not be played again is given up only for something new
        return _to_trial(draft_id)
    return _keep(draft_id, kept, dataclasses.replace(kept.script, moves=done))


@blueprint.post("/processes/drafts/<int:draft_id>/try/back")
@requires_role(ADMINISTRATOR)
def turn_trial_back(draft_id: int) -> Answered:
    """Take the last moves of a trial back, or all of them."""
    with reading() as read:
        kept = in_hand(read, draft_id)
    if kept is None:
        return look_again(draft_id)
    return _keep(draft_id, kept, kept.script.upto(request.form.get("moves", 0, type=int)))


def _beginning(read: Reading, form: BoundForm) -> Script:
    day, data = beginning_of(read, form)
    return Script(begins=moment_of(day, OFFICE_OPENS), variables=data)


# -- what is done in a trial ------------------------------------------------------------------------------------------


def _do(act: Act, read: Reading, trial: Trial, kept: Kept) -> str | None:
    """Do an act; what hinders it is told, and what was done until then is kept."""
    try:
        return act(read, trial, kept)
    except MoveRefused as refused:
        flash(why_not(refused), "due")
        return None


def _answer(read: Reading, trial: Trial, kept: Kept) -> str | None:
    wanted = read_key(request.form.get("task", ""))
    task = trial.task(wanted)
    form = task_form(trial, task)
    typed = form.keep_declared(request.form.to_dict(flat=False))
    if request.form.get("examples"):
        bound = answered(form, task.variables, typed, bangkok_date(trial.now))
    else:
        bound = form.submit(task.variables, typed)
    if bound.errors:
        return _show_task(read, trial, kept, bound)
    outcome = str(bound.outcome.value) if bound.outcome else None
    trial.do(dataclasses.replace(wanted, values=dict(bound.values), outcome=outcome))
    return None


def _wait(read: Reading, trial: Trial, kept: Kept) -> str | None:
    if request.form.get("next"):
        following = trial.next_move
        if following is None:
            raise MoveRefused(Hindrance.PAST)
        trial.do(following[1])
        return None
    form = day_form(trial, request.form.to_dict(flat=False))
    if form.errors:
        page = trial_page(read, read.drafts.get(kept.draft_id), kept, trial, day=form)
        return render_template("processes/try.html", page=page, mark=kept.mark)
    day = form.values["day"]
    assert isinstance(day, dt.date)
    trial.do(Date(until=moment_of(day, OFFICE_OPENS)))
    return None


def _send(read: Reading, trial: Trial, kept: Kept) -> str | None:
    form = message_form(read, {}, request.form.to_dict(flat=False))
    values = {} if form.errors else data_of(form)
    if form.errors:
        return _show_message(read, trial, kept, form)
    awaited = _awaited(trial)
    signal = awaited.kind == "signal"
    trial.do(Message(name=awaited.name, key=awaited.correlation_key, values=values, signal=signal))
    return None


def _choose(_read: Reading, trial: Trial, _kept: Kept) -> None:
    trial.do(Choice(element_id=request.form.get("ad_hoc", ""), chosen=request.form.get("element", "")))


def _go_on(_read: Reading, trial: Trial, _kept: Kept) -> None:
    go_on(trial)


ACTS: Final[dict[str, Act]] = {"answer": _answer, "wait": _wait, "send": _send, "choose": _choose, "go_on": _go_on}


# -- what is shown ----------------------------------------------------------------------------------------------------


def _show_task(read: Reading, trial: Trial, kept: Kept, bound: BoundForm | None = None) -> str:
    """Show a task as whoever would have it sees it."""
    wanted = read_key(request.values.get("task", ""))
    task = trial.task(wanted)
    form = bound or task_form(trial, task).open(task.variables)
    depends = bool(form.hidden_boxes)
    for control in form.walk():
        control.hidden = False  # nothing here follows what is typed; what does not apply is left out later
    return render_template(
        "processes/try_task.html",
        draft_id=kept.draft_id,
        task=task,
        key=key_of(wanted),
        holder=holders_of(read, [task])[task.id],
        now=trial.now,
        form=form,
        depends=depends,
        mark=kept.mark,
    )


def _show_message(read: Reading, trial: Trial, kept: Kept, bound: BoundForm | None = None) -> str:
    """Show what a message would bring, to be changed before it arrives."""
    awaited = _awaited(trial)
    return render_template(
        "processes/try_message.html",
        draft_id=kept.draft_id,
        awaited=awaited,
        now=trial.now,
        form=bound or message_form(read, MESSAGES.get(awaited.name, {})),
        mark=kept.mark,
    )


def _awaited(trial: Trial) -> Awaited:
    """Return the message that a page is about."""
    wanted = (request.values.get("message", ""), request.values.get("key", ""))
    found = next((each for each in trial.awaited if (each.name, each.correlation_key) == wanted), None)
    if found is None:
        raise MoveRefused(Hindrance.NO_RECEIVER)
    return found


# -- where one is led -------------------------------------------------------------------------------------------------


def in_hand(read: Reading, draft_id: int) -> Kept | None:
    """Return the trial that a page was made of; None where it has changed since."""
    read.drafts.get(draft_id)  # told alike wherever there is none
    kept = find_trial(read.session, draft_id, current_user.person_id)
    return kept if kept is not None and kept.mark == request.form.get("mark") else None


def _keep(draft_id: int, kept: Kept, after: Script) -> Response:
    if not transact(lambda uow: change_trial(uow.session, kept, after, now=uow.now)):
        return look_again(draft_id)
    return _to_trial(draft_id)


def _to_trial(draft_id: int) -> Response:
    return redirect(url_for("processes.try_draft", draft_id=draft_id), code=303)


def look_again(draft_id: int) -> Response:
    """Lead back to a trial that has changed since the page was made."""
    flash(_("The test run has changed in another window: check the current status."), "due")
    return _to_trial(draft_id)


def _to_be_mended(draft_id: int) -> Response:
    flash(_("Fix the errors before starting a test run."), "due")
    return redirect(url_for("processes.draft", draft_id=draft_id), code=303)
