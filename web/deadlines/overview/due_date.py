"""One due date with its history: reminding its owner, and saying why it is late."""

from __future__ import annotations

from flask import abort, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import ngettext
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import Reading, reading, transact
from web.core.display.due_date_explanations import render_sum
from web.core.http.preferences import local_address
from web.core.permissions.partner_masking import under_key
from web.core.permissions.route_guards import signed_in
from web.core.permissions.visibility import opens_task
from web.core.text import labels
from web.deadlines.due_dates.labels import say_history
from web.deadlines.overview.filters import days_off_of, may_act, own_extent
from web.deadlines.overview.list_rows import lines_of
from web.deadlines.overview.views import address_of_steps, blueprint
from workflows.deadlines.due_dates import find_clock
from workflows.deadlines.overview import Cause, WorkItem, find_item, record_cause, remind
from workflows.deadlines.overview.delay_causes import LONGEST_NOTE, add_remark
from workflows.deadlines.overview.errors import AlreadyReminded, CauseRefused, DeadlineNotFound, NobodyToRemind


@blueprint.get("/<int:clock_id>")
@signed_in
def show(clock_id: int) -> str:
    """Show one due date: with whom, since when, what was done about it, and why it is late."""
    with reading() as read:
        return _render(read, clock_id, {}, "")


@blueprint.get("/<int:clock_id>/why")
@signed_in
def due_sum(clock_id: int) -> str:
    """Tell how a due date came about."""
    with reading() as read:
        return render_sum(read, find_clock(read.session, _item(read, clock_id).task_id))


@blueprint.post("/<int:clock_id>/remind")
@signed_in
def remind_owner(clock_id: int) -> Response:
    """Remind the owner; a second time on the same day tells so and does nothing."""
    try:
        told = transact(lambda uow: remind(uow, own_extent(uow), clock_id, days_off_of=days_off_of(uow.session)))
    except AlreadyReminded:
        flash(_("Someone has already sent a reminder today. You can send another tomorrow."), "due")
    except NobodyToRemind:
        flash(_("Nobody holds this position, nor one above it: nobody could be reminded."), "late")
    else:
        flash(ngettext("%(num)d person was reminded.", "%(num)d people were reminded.", len(told)), "done")
    return redirect(local_address(request.form.get("next"), url_for("deadlines.show", clock_id=clock_id)), code=303)


@blueprint.post("/<int:clock_id>/cause")
@signed_in
def give_cause(clock_id: int) -> Response | tuple[str, int]:
    """Write why a step of the own office is late; of others, add a remark."""
    typed = {"cause": request.form.get("cause", ""), "note": request.form.get("note", "")}
    with reading() as read:
        is_own = may_act(read, "explain")(_item(read, clock_id).unit)

    def write(uow: UnitOfWork) -> None:
        extent, days_off = own_extent(uow), days_off_of(uow.session)
        if is_own:
            record_cause(uow, extent, clock_id, typed["cause"], typed["note"], days_off_of=days_off)
        else:
            add_remark(uow, extent, clock_id, typed["note"], days_off_of=days_off)

    try:
        transact(write)
    except CauseRefused:
        with reading() as read:
            return _render(read, clock_id, typed, _trouble(typed, is_own=is_own)), 422
    flash(_("The cause is recorded.") if is_own else _("The remark has been added to this deadline's history."), "done")
    return redirect(url_for("deadlines.show", clock_id=clock_id), code=303)


def _trouble(typed: dict[str, str], *, is_own: bool) -> str:
    if is_own and typed["cause"] not in set(Cause):
        return str(_("Choose a cause."))
    if not is_own and not typed["note"].strip():
        return str(_("Write the remark."))
    if len(typed["note"]) > LONGEST_NOTE:
        return str(_("The note is longer than 500 characters: shorten it."))
    if typed["cause"] == Cause.OTHER and not typed["note"].strip():
        return str(_("Describe the other cause in the note."))
    return str(_("This step is not late, so there is no cause to record."))


def _item(read: Reading, clock_id: int) -> WorkItem:
    item = find_item(read.session, own_extent(read), clock_id, now=read.now, days_off_of=days_off_of(read.session))
    if item is None:
        raise DeadlineNotFound(clock_id=clock_id)
    return item


def _render(read: Reading, clock_id: int, typed: dict[str, str], trouble: str) -> str:
    item = _item(read, clock_id)
    if not (is_own := may_act(read, "explain")(item.unit)):
        item = under_key(read, item.business_key, item)
    clock = find_clock(read.session, item.task_id)
    if clock is None:
        abort(404)
    (line,) = lines_of(read, [item])
    return render_template(
        "deadlines/step.html",
        line=line,
        item=item,
        clock=clock,
        history=say_history(read, clock),
        typed=typed or {"cause": item.cause, "note": item.cause_note if is_own else ""},
        trouble=trouble,
        causes=labels.DELAY_CAUSES,
        now=read.now,
        may_act=may_act(read),
        is_own=is_own,
        opens_task=opens_task(read, current_user, item.task_id),
        address_of=address_of_steps(),
    )
