"""Views that show one deadline with its task's thread, remind its owner and record why it is late.

The flash categories "done", "due" and "late" are the styles for success, warning and error.
"""

from __future__ import annotations

from collections.abc import Mapping

from flask import abort, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import ngettext
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, reading, transact
from saanphaen.web.core.display.due_date_explanations import render_due_date_explanation
from saanphaen.web.core.http.preferences import safe_local_url
from saanphaen.web.core.inputs import Action, Code
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.partner_masking import mask_for_partner_by_key
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.record_forms import (
    Choice,
    EditForm,
    LongText,
)
from saanphaen.web.core.text import labels
from saanphaen.web.deadlines.conversation.forms import CommentForm
from saanphaen.web.deadlines.conversation.thread import TaskThread
from saanphaen.web.deadlines.conversation.views import render_thread_form
from saanphaen.web.deadlines.overview.filters import current_visible_units, may_act, unit_holidays_lookup
from saanphaen.web.deadlines.overview.list_rows import build_deadline_rows
from saanphaen.web.deadlines.overview.views import blueprint, deadline_url_prefix
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.deadlines.conversation.commands import lock_conversation
from saanphaen.workflows.deadlines.conversation.permissions import TASK_SIDE
from saanphaen.workflows.deadlines.conversation.queries import find_task_without_groups
from saanphaen.workflows.deadlines.conversation.time_requests import explain_delay
from saanphaen.workflows.deadlines.due_dates import find_deadline
from saanphaen.workflows.deadlines.overview import Cause, Lateness, WorkItem, find_work_item, remind
from saanphaen.workflows.deadlines.overview.delay_causes import MAX_NOTE_LENGTH
from saanphaen.workflows.deadlines.overview.errors import (
    AlreadyReminded,
    CauseRefused,
    DeadlineNotFound,
    NobodyToRemind,
)
from saanphaen.workflows.deadlines.overview.worklist import task_of_deadline


class Reminder(Action):
    """The page to which the user returns after sending a reminder."""

    next = Code()


class CauseForm(EditForm[WorkItem]):
    """Records why a step of the user's own office is late.

    The note explains the cause, so concurrent edits of the two are not merged.
    """

    merges = False

    cause = Choice(_l("Cause"), labels.DELAY_CAUSES)
    note = LongText(
        _l("Note"), limit=MAX_NOTE_LENGTH, required=False, height=2, hint=_l("what you are waiting for, and until when")
    )

    def write(self, uow: UnitOfWork) -> None:
        """Record the cause."""
        days_off = unit_holidays_lookup(uow.session)
        explain_delay(uow, current_visible_units(uow), self.record, self.cause, self.note, days_off_of=days_off)

    @override
    def values_of(self, work_item: WorkItem, /) -> Mapping[str, object]:
        return {"note": work_item.cause_note}

    @override
    def lock(self, uow: UnitOfWork) -> WorkItem:
        lock_conversation(uow, self.record.task_id)
        return _visible_work_item(uow, self.record.deadline_id)

    @override
    def check(self, _read: Reading, /) -> None:
        if self.cause == Cause.OTHER and not self.note:
            self.add_error("note", _("Describe the other cause in the note."))

    @override
    def show_refusal(self, error: DomainError) -> None:
        if isinstance(error, CauseRefused):
            self.problems.append(_("This step is not late, so there is no cause to record."))
        else:
            super().show_refusal(error)


@blueprint.get("/<int:deadline_id>")
@signed_in
@describe_route(_l("A due date with its history"), expect.RUNNING_PLAN_VIEWERS)
def show(deadline_id: int) -> str:
    """Show one deadline with its task's thread. If the task has ended, the page says who finished it."""
    with reading() as read:
        task_id = task_of_deadline(read.session, current_visible_units(read), deadline_id)
        if task_id is None:
            return render_template("conversation/show.html", thread=_thread_of_named_task(read, deadline_id))
        thread = TaskThread(read, read.tasks.get(task_id))
        if not thread.is_open or thread.task.due_at is None:
            return render_template("conversation/show.html", thread=thread)
        return _render(read, _visible_work_item(read, deadline_id), thread)


@blueprint.get("/<int:deadline_id>/why")
@signed_in
@describe_route(_l("How a step's due date is calculated"), expect.RUNNING_PLAN_VIEWERS)
def due_sum(deadline_id: int) -> str:
    """Explain how a due date was calculated."""
    with reading() as read:
        return render_due_date_explanation(
            read, find_deadline(read.session, _visible_work_item(read, deadline_id).task_id)
        )


@blueprint.post("/<int:deadline_id>/remind")
@signed_in
@describe_route(_l("Remind the owner of a due date"), expect.RUNNING_PLAN_STAFF_AND_SUPERIORS)
def remind_owner(deadline_id: int) -> Response:
    """Remind the owner. A second attempt on the same day only shows a message."""
    try:
        recipients = transact(
            lambda uow: remind(
                uow, current_visible_units(uow), deadline_id, days_off_of=unit_holidays_lookup(uow.session)
            )
        )
    except AlreadyReminded:
        flash(_("Someone has already sent a reminder today. You can send another tomorrow."), "due")
    except NobodyToRemind:
        flash(_("Nobody holds this position, nor one above it: nobody could be reminded."), "late")
    else:
        flash(ngettext("%(num)d person was reminded.", "%(num)d people were reminded.", len(recipients)), "done")
    return redirect(safe_local_url(Reminder().next, url_for("deadlines.show", deadline_id=deadline_id)), code=303)


@blueprint.route("/<int:deadline_id>/cause", methods=["GET", "POST"])
@signed_in
@describe_route(
    _l("Record a cause of delay"),
    expect.RUNNING_PLAN_STAFF_AND_SUPERIORS,
    post=expect.RUNNING_PLAN_STAFF_AND_SUPERIORS.checked,
)
def give_cause(deadline_id: int) -> Response | tuple[str, int]:
    """Record the cause of a delay for the user's own office. Another office's note becomes a comment to it."""
    with reading() as read:
        work_item = _visible_work_item(read, deadline_id)
        is_own = may_act(read, "explain")(work_item.unit)
        if not is_own and not may_act(read, "remark")(work_item.unit):
            abort(403)
        thread = TaskThread(read, read.tasks.get(work_item.task_id))
        form = CauseForm(work_item) if is_own else _comment_to_holder(thread)
    if not is_own and form.validate() and work_item.lateness is not Lateness.LATE:
        form.problems.append(_("This step is not late, so there is no cause to record."))
    if not form.submit(form.write):
        template = "conversation/cause.html" if is_own else "conversation/comment.html"
        return render_thread_form(int(work_item.task_id), form, template)
    flash(_("The cause is recorded.") if is_own else _("Your comment has been sent."), "done")
    return redirect(url_for("deadlines.show", deadline_id=deadline_id), code=303)


def _thread_of_named_task(read: Reading, deadline_id: int) -> TaskThread:
    """Return the thread of a task that names only people. It is on no province's board, but escalations lead here."""
    task_id = find_task_without_groups(read.session, deadline_id)
    thread = TaskThread(read, read.tasks.get(task_id)) if task_id else None
    if thread is None or not thread.is_visible:
        raise DeadlineNotFound(clock_id=deadline_id)
    return thread


def _comment_to_holder(thread: TaskThread) -> CommentForm:
    """Return the comment form with this route's field name, addressed to the task's side by default."""
    form = thread.comment_form
    form.change("text", name="note")
    form.omit("attachment")
    if "readers" in form.fields:
        form.change("readers", required=False, empty=TASK_SIDE)
        form.initial["readers"] = TASK_SIDE
    return form


def _visible_work_item(read: Reading, deadline_id: int) -> WorkItem:
    work_item = find_work_item(
        read.session,
        current_visible_units(read),
        deadline_id,
        now=read.now,
        days_off_of=unit_holidays_lookup(read.session),
    )
    if work_item is None:
        raise DeadlineNotFound(clock_id=deadline_id)
    return work_item


def _render(read: Reading, work_item: WorkItem, thread: TaskThread) -> str:
    if not (is_own := may_act(read, "explain")(work_item.unit)):
        work_item = mask_for_partner_by_key(read, work_item.business_key, work_item)
    (row,) = build_deadline_rows(read, [work_item])
    return render_template(
        "deadlines/step.html",
        line=row,
        item=work_item,
        deadline=thread.deadline,
        thread=thread,
        now=read.now,
        may_act=may_act(read),
        is_own=is_own,
        address_of=deadline_url_prefix(),
    )
