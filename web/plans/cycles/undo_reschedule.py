"""The pages that undo a rescheduling ("reissue") in a planning cycle's calendar.

The first submission is rolled back with `NotShown`, and its effects are shown for confirmation. Undoing is refused with
`DateFollowed` once the new date has been acted on.
"""

from __future__ import annotations

from functools import partial

from flask import flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import Reading, reading
from web.core.forms.confirm_effects import NotShown, Question, told_effects, transact_with_what_follows
from web.core.forms.confirm_questions import Questions, confirmation_context
from web.core.inputs import Code, Query
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import signed_in
from web.core.text.formatting import short_date
from web.core.text.translated_names import translated
from web.plans.cycles.forms import WithdrawalForm
from web.plans.cycles.rescheduling import load_reschedulable_cycle
from web.plans.cycles.views import blueprint
from workflows.plans.models import Cycle, CycleDue, CycleRescheduling
from workflows.plans.process.action_preview import rescheduling_effects
from workflows.plans.process.undo_reschedule import (
    latest_reschedulings,
    undo_rescheduling,
)
from workflows.plans.queries import CyclePage
from workflows.processes.calendar_steps import CALENDAR_NAMES


class WithdrawalQuery(Query):
    """The rescheduling that a link selects."""

    reissue = Code()


@blueprint.get("/<code>/calendar/withdraw")
@signed_in
@describe_route(_l("Form for undoing a schedule change"), expect.CYCLE_MANAGERS)
def withdraw(code: str) -> str:
    """Show the form for choosing the rescheduling to undo, and the reason."""
    with reading() as read:
        cycle, page = load_reschedulable_cycle(read, code)
        return _page(page, _form(read, cycle, page))


@blueprint.post("/<code>/calendar/withdraw")
@signed_in
@describe_route(_l("Undo a date change"), expect.CYCLE_MANAGERS.checked)
def withdraw_submit(code: str) -> str | tuple[str, int] | Response:
    """Preview the effects of undoing a rescheduling, or undo it once that is confirmed."""
    with reading() as read:
        cycle, page = load_reschedulable_cycle(read, code)
        form = _form(read, cycle, page)

    def undo(uow: UnitOfWork) -> None:
        undo_rescheduling(uow, code, int(form.reissue), reason=form.reason)

    try:
        saved = form.submit(
            undo,
            run=lambda act: transact_with_what_follows(act, further=partial(rescheduling_effects, code), always=True),
        )
    except NotShown as unseen:
        with reading() as read:
            effects = told_effects(read, unseen.effects)
            question = Question(_("Undo a schedule change"), _("Undo the schedule change"))
            confirmation = render_template(
                "confirm.html", question=question, shown=effects, **confirmation_context(form.bound, Questions())
            )
            return confirmation, 409 if effects.changed else 200
    if saved is None:
        return _page(page, form), form.status
    flash(_("The change has been undone and the previous date restored."), "done")
    return redirect(url_for("cycles.calendar", code=code), code=303)


def _form(read: Reading, cycle: Cycle, page: CyclePage) -> WithdrawalForm:
    titles = {unit.unit: translated(unit.title) for unit in page.units}
    changes = latest_reschedulings(read.session, cycle)
    choices = {str(change.id): _describe_change(change, date, titles.get(date.unit, "")) for change, date in changes}
    form = WithdrawalForm({"reissue": WithdrawalQuery().reissue})
    form.change("reissue", choices=choices)
    return form


def _describe_change(rescheduling: CycleRescheduling, date: CycleDue, unit: str) -> str:
    """Describe a rescheduling by its step, its unit, and its old and new date."""
    days = _("from %(old)s to %(new)s", old=short_date(rescheduling.old_due), new=short_date(rescheduling.new_due))
    return " · ".join(filter(None, (translated(CALENDAR_NAMES.get(date.step, date.step)), unit, str(days))))


def _page(page: CyclePage, form: WithdrawalForm) -> str:
    return render_template("cycles/withdraw.html", cycle=page.summary, form=form)
