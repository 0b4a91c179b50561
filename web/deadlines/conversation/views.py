"""The views that show a task's conversation and add to it."""

from __future__ import annotations

from flask import Blueprint, abort, flash, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_login import current_user

from saanphaen.engine import NotAuthorized, StateConflict
from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.display.acting_orders import describe_forwarding
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import Form
from saanphaen.web.core.stored_files import damaged_file_response, open_stored, send_bytes
from saanphaen.web.core.text.formatting import long_date
from saanphaen.web.deadlines.conversation import forms
from saanphaen.web.deadlines.conversation.days_off import with_day_off_note
from saanphaen.web.deadlines.conversation.entries import describe_notes
from saanphaen.web.deadlines.conversation.thread import TaskThread, describe_give_back_refusal, visible_thread
from saanphaen.workflows.deadlines.conversation import return_requests
from saanphaen.workflows.deadlines.conversation.commands import answer_question
from saanphaen.workflows.deadlines.conversation.errors import NoteAlreadyAnswered
from saanphaen.workflows.deadlines.conversation.models import NoteKind
from saanphaen.workflows.deadlines.conversation.queries import answers_to, readable_note
from saanphaen.workflows.deadlines.conversation.time_requests import decline_time, grant_time
from saanphaen.workflows.deadlines.conversation.time_rules import Extension

blueprint = Blueprint("conversation", __name__)
set_access_heading(blueprint, "tasks")


@blueprint.get("/conversations/<int:task_id>")
@signed_in
@describe_route(_l("The conversation on a task"), expect.RUNNING_PLAN_VIEWERS)
def show(task_id: int) -> str:
    """Show a task's thread without its form."""
    with reading() as read:
        return render_template("conversation/show.html", thread=visible_thread(read, task_id))


@blueprint.post("/conversations/<int:task_id>/comment")
@signed_in
@takes_files
@describe_route(_l("Write a comment"), expect.RUNNING_PLAN_STAFF_AND_SUPERIORS.checked)
def comment(task_id: int) -> ResponseReturnValue:
    """Add a comment."""
    with reading() as read:
        form = _writable_thread(read, task_id).comment_form
    if form.submit(form.write):
        return _back_to_thread(task_id, _("Your comment has been sent."))
    return render_thread_form(task_id, form, "conversation/comment.html")


@blueprint.route("/conversations/<int:task_id>/question", methods=["GET", "POST"])
@signed_in
@takes_files
@describe_route(
    _l("Ask a colleague"), expect.RUNNING_PLAN_STAFF_AND_SUPERIORS, post=expect.RUNNING_PLAN_STAFF_AND_SUPERIORS.checked
)
def ask(task_id: int) -> ResponseReturnValue:
    """Ask one colleague a question."""
    with reading() as read:
        form = forms.QuestionForm(_writable_thread(read, task_id).task)
    if form.submit(form.write):
        return _back_to_thread(task_id, _("Your question has been sent."))
    return render_thread_form(task_id, form, "conversation/ask.html")


@blueprint.route("/conversations/<int:task_id>/return-request", methods=["GET", "POST"])
@signed_in
@describe_route(
    _l("Ask to have it back"),
    expect.RUNNING_PLAN_STAFF_AND_SUPERIORS,
    post=expect.RUNNING_PLAN_STAFF_AND_SUPERIORS.checked,
)
def ask_back(task_id: int) -> ResponseReturnValue:
    """Ask the holder of a task for the work that the user has sent."""
    with reading() as read:
        text = _("Please return this to me, because I need to correct it.")
        form = forms.ReturnRequestForm(_writable_thread(read, task_id).task, {"text": text})
    if form.submit(lambda uow: return_requests.request_return(uow, form.task.id, form.text)):
        return _back_to_thread(task_id, _("You have asked to have the work back."))
    return render_thread_form(task_id, form, "conversation/ask_back.html")


@blueprint.post("/conversations/<int:task_id>/return")
@signed_in
@describe_route(_l("Give the work back"), expect.RUNNING_PLAN_DRAFTERS)
def give_back(task_id: int) -> ResponseReturnValue:
    """Give the work back to the person who has asked for it, or say what prevents that."""
    with reading() as read:
        thread = visible_thread(read, task_id)
        if not thread.reader.is_holder:
            abort(403)
        url = thread.url
        if thread.return_request is None:
            flash(_("Nobody is asking to have this work back."), "due")
            return redirect(url, code=303)
        request_id = thread.return_request.id
    try:
        transact(lambda uow: return_requests.give_back(uow, str(task_id), request_id))
    except (StateConflict, NotAuthorized) as error:
        with reading() as read:
            flash(describe_give_back_refusal(read, thread.task, error), "due")
    else:
        flash(_("You have given the work back."), "done")
    return redirect(url, code=303)


@blueprint.route("/conversations/<int:task_id>/time-request", methods=["GET", "POST"])
@signed_in
@describe_route(_l("Ask for more time"), expect.RUNNING_PLAN_DRAFTERS, post=expect.RUNNING_PLAN_DRAFTERS.checked)
def request_more_time(task_id: int) -> ResponseReturnValue:
    """Give the cause of a delay, and ask for a later due date unless the deadline is fixed."""
    with reading() as read:
        thread = visible_thread(read, task_id)
        if not thread.reader.is_holder:
            abort(403)
        _offer_no_form_if_closed(thread)
        initial: dict[str, object] = {}
        if asked := thread.open_request:
            (shown,) = describe_notes(read, thread.task, [asked])
            initial = {"until": asked.until, "cause": asked.cause, "text": shown.text}
        form = forms.TimeRequestForm(thread.task, initial)
        if thread.rule.extension is Extension.FIXED:
            form.omit("until")
    if saved := form.submit(form.write):
        message = _("Your request for more time has been sent.") if form.until else _("The cause is recorded.")
        return _back_to_thread(task_id, with_day_off_note(message, form.until, saved.result))
    return render_thread_form(task_id, form, "conversation/request_time.html")


@blueprint.route("/conversations/<int:task_id>/time", methods=["GET", "POST"])
@signed_in
@describe_route(_l("Give more time"), expect.CYCLE_DATE_DECIDERS)
def give_time(task_id: int) -> ResponseReturnValue:
    """Extend the deadline, or lead to the page for orders if it needs one."""
    with reading() as read:
        thread = visible_thread(read, task_id)
        form = _time_answer_form(thread)
        if thread.rule.extension is Extension.BY_ORDER:
            return redirect(url_for("due_dates.show", task_id=task_id), code=303)
    saved = form.submit(
        lambda uow: grant_time(uow, form.task.id, form.until, form.text, request_id=form.request_id).until
    )
    if saved and saved.result:
        message = _("The task is now due on %(date)s.", date=long_date(saved.result))
        return _back_to_thread(task_id, with_day_off_note(message, form.until, saved.result))
    return _render_time_answer(task_id, form, "conversation/give_time.html")


@blueprint.route("/conversations/<int:task_id>/decline", methods=["GET", "POST"])
@signed_in
@describe_route(_l("Decline a request for time"), expect.CYCLE_DATE_DECIDERS, post=expect.CYCLE_DATE_DECIDERS.conflict)
def decline(task_id: int) -> ResponseReturnValue:
    """Decline the request that the page showed."""
    with reading() as read:
        thread = visible_thread(read, task_id)
        form = _time_answer_form(thread)
        if request.method == "GET" and thread.open_request is None:
            flash(_("No request for time awaits an answer."), "due")
            return redirect(thread.url, code=303)
    form.omit("until")
    if form.submit(lambda uow: decline_time(uow, form.task.id, form.request_id or 0, form.text)):
        return _back_to_thread(task_id, _("You have declined the request. The due date stays the same."))
    return _render_time_answer(task_id, form, "conversation/decline.html")


@blueprint.route("/conversations/<int:task_id>/reassign", methods=["GET", "POST"])
@signed_in
@describe_route(_l("Reassign a subordinate's task"), expect.PLANNERS_SUPERIORS, post=expect.PLANNERS_SUPERIORS.checked)
def reassign(task_id: int) -> ResponseReturnValue:
    """Give a subordinate's task to another person who may do it."""
    with reading() as read:
        thread = visible_thread(read, task_id)
        if not thread.reader.is_superior:
            abort(403)
        _offer_no_form_if_closed(thread)
    form = forms.SuperiorReassignForm(thread.task)
    if saved := form.submit(form.write):
        with reading() as read:
            forwarding = describe_forwarding(read, form.task.id, form.colleague)
        return _back_to_thread(task_id, forwarding or _("The task has been reassigned."), outcome=saved.result)
    return render_thread_form(task_id, form, "conversation/reassign.html")


@blueprint.route("/notes/<int:note_id>", methods=["GET", "POST"])
@signed_in
@takes_files
@describe_route(_l("Read a note, or answer a question"), expect.PLANNERS_NOTE_READERS)
def note(note_id: int) -> ResponseReturnValue:
    """Show a question to the colleague who is asked, and take their answer. Other readers go to the thread."""
    with reading() as read:
        task, shown = readable_note(read, note_id, current_user.person_id, current_user.actor.groups)
        is_asked = shown.kind == NoteKind.QUESTION and shown.addressee == current_user.person_id
        thread = TaskThread(read, task)
        if not is_asked and thread.is_visible:
            return redirect(thread.url, code=303)
    form = forms.ColleagueAnswerForm()
    if form.submit(lambda uow: answer_question(uow, note_id, form.text, files=forms.attached(form.attachment))):
        flash(_("Your answer has been sent."), "done")
        return redirect(url_for("conversation.note", note_id=note_id), code=303)
    with reading() as read:
        answers = answers_to(read.session, shown)
        return form.render(
            "conversation/question.html",
            thread=TaskThread(read, task),
            entries=describe_notes(read, task, [shown, *answers]),
            may_answer=is_asked and shown.awaits_answer,
            is_unanswered=is_asked and all(answer.is_withdrawn for answer in answers) and not shown.is_withdrawn,
        )


@blueprint.get("/notes/<int:note_id>/files/<int:attachment_id>")
@signed_in
@describe_route(_l("Download a note's file"), expect.PLANNERS_NOTE_READERS)
def download(note_id: int, attachment_id: int) -> ResponseReturnValue:
    """Send a file to a reader of its note."""
    with reading() as read:
        task, shown = readable_note(read, note_id, current_user.person_id, current_user.actor.groups)
        (entry,) = describe_notes(read, task, [shown])
    file, name = next(((file, name) for file, name in entry.files if file.id == attachment_id), None) or abort(404)
    opened = open_stored(file)
    return send_bytes(file, *opened, name=name, inline=False) if opened else damaged_file_response(file.sha256)


def render_thread_form(task_id: int, form: Form, template: str) -> tuple[str, int]:
    """Render a form about a task on its own page."""
    with reading() as read:
        return form.render(template, thread=visible_thread(read, task_id))


def _render_time_answer(task_id: int, form: Form, template: str) -> tuple[str, int]:
    is_outdated = isinstance(form.refusal, NoteAlreadyAnswered)
    return render_thread_form(task_id, form, "conversation/outdated_answer.html" if is_outdated else template)


def _writable_thread(read: Reading, task_id: int) -> TaskThread:
    thread = visible_thread(read, task_id)
    if not thread.reader.sides:
        abort(403)
    _offer_no_form_if_closed(thread)
    return thread


def _offer_no_form_if_closed(thread: TaskThread) -> None:
    if request.method == "GET" and not thread.is_open:  # A submitted form keeps its text, and its command refuses.
        flash(_("This task has ended, so its conversation is closed."), "due")
        abort(redirect(thread.url, code=303))


def _time_answer_form(thread: TaskThread) -> forms.TimeAnswerForm:
    # An ended or paused task has no deciders. Its command explains that to somebody who answers too late.
    is_paused = thread.task.due_at is None and bool(thread.reader.sides)
    if thread.is_open and not is_paused and not thread.may_decide:
        abort(403)
    _offer_no_form_if_closed(thread)
    asked = thread.open_request
    return forms.TimeAnswerForm(thread.task, {"request_id": asked.id, "until": asked.until} if asked else {})


def _back_to_thread(task_id: int, message: str, *, outcome: bool = True) -> ResponseReturnValue:
    confirm_outcome(outcome, message)
    with reading() as read:
        return redirect(visible_thread(read, task_id).url, code=303)
