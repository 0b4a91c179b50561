"""Views that show one deadline with its history, remind its owner and record why it is late.

`clock_id` is the deadline's ID. The flash categories "done", "due" and "late" are the styles for success, warning and
error.
"""

from __future__ import annotations

from collections.abc import Mapping

from flask import abort, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import ngettext
from flask_login import current_user
from typing_extensions import override
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import Reading, reading, transact
from web.core.display.due_date_explanations import render_due_date_explanation
from web.core.http.preferences import safe_local_url
from web.core.inputs import Action, Code
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.partner_masking import mask_for_partner_by_key
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import may_open_task
from web.core.record_forms import (
    Choice,
    EditForm,
    Form,
    LongText,
)
from web.core.text import labels
from web.deadlines.due_dates.labels import describe_deadline_history
from web.deadlines.overview.filters import current_visible_units, may_act, unit_holidays_lookup
from web.deadlines.overview.list_rows import build_deadline_rows
from web.deadlines.overview.views import blueprint, deadline_url_prefix
from workflows.core.errors import DomainError
from workflows.deadlines.due_dates import find_deadline
from workflows.deadlines.overview import Cause, WorkItem, find_work_item, record_cause, remind
from workflows.deadlines.overview.delay_causes import MAX_NOTE_LENGTH, add_remark, lock_cause
from workflows.deadlines.overview.errors import AlreadyReminded, DeadlineNotFound, NobodyToRemind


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
        record_cause(uow, current_visible_units(uow), self.record.clock_id, self.cause, self.note, days_off_of=days_off)

    @override
    def values_of(self, work_item: WorkItem, /) -> Mapping[str, object]:
        return {"note": work_item.cause_note}

    @override
    def lock(self, uow: UnitOfWork) -> WorkItem:
        lock_cause(uow.session, self.record.clock_id)
        return _visible_work_item(uow, self.record.clock_id)

    @override
    def check(self, _read: Reading, /) -> None:
        if self.cause == Cause.OTHER and not self.note:
            self.add_error("note", _("Describe the other cause in the note."))

    @override
    def show_refusal(self, _error: DomainError) -> None:
        self.problems.append(_("This step is not late, so there is no cause to record."))


class RemarkForm(Form):
    """Adds a remark to the history of a late step of another office."""

    note = LongText(
        _l("Remark"),
        limit=MAX_NOTE_LENGTH,
        height=2,
        hint=_l("shown under your name; only the responsible office records the cause"),
    )

    def __init__(self, clock_id: int) -> None:
        super().__init__()
        self.clock_id = clock_id

    def write(self, uow: UnitOfWork) -> None:
        """Add the remark."""
        add_remark(
            uow, current_visible_units(uow), self.clock_id, self.note, days_off_of=unit_holidays_lookup(uow.session)
        )

    @override
    def show_refusal(self, _error: DomainError) -> None:
        self.problems.append(_("This step is not late, so there is no cause to record."))


@blueprint.get("/<int:clock_id>")
@signed_in
@describe_route(_l("A due date with its history"), expect.RUNNING_PLAN_VIEWERS)
def show(clock_id: int) -> str:
    """Show one deadline with its owner, its history and the cause of its delay."""
    with reading() as read:
        return _render(read, _visible_work_item(read, clock_id))


@blueprint.get("/<int:clock_id>/why")
@signed_in
@describe_route(_l("How a step's due date is calculated"), expect.RUNNING_PLAN_VIEWERS)
def due_sum(clock_id: int) -> str:
    """Explain how a due date was calculated."""
    with reading() as read:
        return render_due_date_explanation(
            read, find_deadline(read.session, _visible_work_item(read, clock_id).task_id)
        )


@blueprint.post("/<int:clock_id>/remind")
@signed_in
@describe_route(_l("Remind the owner of a due date"), expect.RUNNING_PLAN_STAFF_AND_SUPERIORS)
def remind_owner(clock_id: int) -> Response:
    """Remind the owner. A second attempt on the same day only shows a message."""
    try:
        recipients = transact(
            lambda uow: remind(uow, current_visible_units(uow), clock_id, days_off_of=unit_holidays_lookup(uow.session))
        )
    except AlreadyReminded:
        flash(_("Someone has already sent a reminder today. You can send another tomorrow."), "due")
    except NobodyToRemind:
        flash(_("Nobody holds this position, nor one above it: nobody could be reminded."), "late")
    else:
        flash(ngettext("%(num)d person was reminded.", "%(num)d people were reminded.", len(recipients)), "done")
    return redirect(safe_local_url(Reminder().next, url_for("deadlines.show", clock_id=clock_id)), code=303)


@blueprint.post("/<int:clock_id>/cause")
@signed_in
@describe_route(_l("Record a cause of delay"), expect.RUNNING_PLAN_STAFF_AND_SUPERIORS.checked)
def give_cause(clock_id: int) -> Response | tuple[str, int]:
    """Record the cause of a delay for the user's own office, or add a remark for another office."""
    with reading() as read:
        work_item = _visible_work_item(read, clock_id)
        is_own = may_act(read, "explain")(work_item.unit)
        if not is_own and not may_act(read, "remark")(work_item.unit):
            abort(403)
        form = CauseForm(work_item) if is_own else RemarkForm(clock_id)
    if not form.submit(form.write):
        with reading() as read:
            return _render(read, _visible_work_item(read, clock_id), form), form.status
    flash(_("The cause is recorded.") if is_own else _("The remark has been added to this deadline's history."), "done")
    return redirect(url_for("deadlines.show", clock_id=clock_id), code=303)


def _visible_work_item(read: Reading, clock_id: int) -> WorkItem:
    work_item = find_work_item(
        read.session,
        current_visible_units(read),
        clock_id,
        now=read.now,
        days_off_of=unit_holidays_lookup(read.session),
    )
    if work_item is None:
        raise DeadlineNotFound(clock_id=clock_id)
    return work_item


def _render(read: Reading, work_item: WorkItem, form: Form | None = None) -> str:
    if not (is_own := may_act(read, "explain")(work_item.unit)):
        work_item = mask_for_partner_by_key(read, work_item.business_key, work_item)
    deadline = find_deadline(read.session, work_item.task_id)
    if deadline is None:
        abort(404)
    (row,) = build_deadline_rows(read, [work_item])
    return render_template(
        "deadlines/step.html",
        line=row,
        item=work_item,
        deadline=deadline,
        history=describe_deadline_history(read, deadline),
        form=form or (CauseForm(work_item) if is_own else RemarkForm(work_item.clock_id)),
        now=read.now,
        may_act=may_act(read),
        is_own=is_own,
        opens_task=may_open_task(read, current_user, work_item.task_id),
        address_of=deadline_url_prefix(),
    )
