"""The pages that undo a rescheduling ("reissue") in a planning cycle's calendar.

The first submission is rolled back with `NotShown`, and its effects are shown for confirmation. Undoing is refused with
`DateFollowed` once the new date has been acted on.
"""

from __future__ import annotations

from functools import partial

from flask import flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import Reading, directory, reading
from web.core.forms.confirm_effects import NotShown, Question, told_effects, transact_with_what_follows
from web.core.forms.confirm_questions import Questions, confirmation_context
from web.core.forms.page_forms import add_error, choices
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import signed_in
from web.core.task_forms import BoundForm
from web.core.text.formatting import date_time, short_date
from web.core.text.translated_names import translated
from web.plans.cycles.forms import withdrawal_form
from web.plans.cycles.rescheduling import load_reschedulable_cycle
from web.plans.cycles.views import blueprint
from workflows.plans.models import Cycle, CycleDue, CycleRescheduling
from workflows.plans.process.action_preview import rescheduling_effects
from workflows.plans.process.undo_reschedule import (
    ConsequenceKind,
    DateFollowed,
    ReschedulingConsequence,
    latest_reschedulings,
    undo_rescheduling,
)
from workflows.plans.queries import CyclePage
from workflows.processes.calendar_steps import CALENDAR_NAMES


@blueprint.get("/<code>/calendar/withdraw")
@signed_in
@describe_route(_l("Form for undoing a schedule change"), expect.CYCLE_MANAGERS)
def withdraw(code: str) -> str:
    """Show the form for choosing the rescheduling to undo, and the reason."""
    with reading() as read:
        cycle, page = load_reschedulable_cycle(read, code)
        chosen = {"reissue": request.args.get("reissue", "")}
        return _page(page, withdrawal_form(read).open(_choices(read, cycle, page) | chosen))


@blueprint.post("/<code>/calendar/withdraw")
@signed_in
@describe_route(_l("Undo a date change"), expect.CYCLE_MANAGERS.checked)
def withdraw_submit(code: str) -> str | tuple[str, int] | Response:
    """Preview the effects of undoing a rescheduling, or undo it once that is confirmed."""
    with reading() as read:
        cycle, page = load_reschedulable_cycle(read, code)
        bound = withdrawal_form(read).submit(_choices(read, cycle, page), request.form.to_dict(flat=False))
        if bound.errors:
            return _page(page, bound), 422
    rescheduling_id = int(str(bound.values["reissue"]))
    reason = str(bound.values["reason"])

    def undo(uow: UnitOfWork) -> None:
        undo_rescheduling(uow, code, rescheduling_id, reason=reason)

    try:
        transact_with_what_follows(undo, further=partial(rescheduling_effects, code), always=True)
    except NotShown as unseen:
        with reading() as read:
            effects = told_effects(read, unseen.effects)
            question = Question(_("Undo a schedule change"), _("Undo the schedule change"))
            confirmation = render_template(
                "confirm.html", question=question, shown=effects, **confirmation_context(bound, Questions())
            )
            return confirmation, 409 if effects.changed else 200
    except DateFollowed as refused:
        with reading() as read:
            add_error(bound, "reissue", _refusal_message(read, refused.followed))
            return _page(page, bound), 422
    flash(_("The change has been undone and the previous date restored."), "done")
    return redirect(url_for("cycles.calendar", code=code), code=303)


def _refusal_message(read: Reading, consequence: ReschedulingConsequence) -> str:
    actor_name = directory().names_of(read.session, [consequence.by or ""]).get(consequence.by or "", "")
    facts = {"name": translated(consequence.name), "who": actor_name, "when": date_time(consequence.at)}
    if consequence.event_kind is ConsequenceKind.ANOTHER_DATE:
        return str(_("This can no longer be undone: the date was rescheduled on %(when)s. %(who)s", **facts).strip())
    if consequence.event_kind is ConsequenceKind.DONE:
        return str(_("This can no longer be undone: “%(name)s” was finished on %(when)s. %(who)s", **facts).strip())
    return str(_("This can no longer be undone: the inputs of “%(name)s” were closed on %(when)s.", **facts))


def _choices(read: Reading, cycle: Cycle, page: CyclePage) -> dict[str, object]:
    titles = {unit.unit: translated(unit.title) for unit in page.units}
    changes = latest_reschedulings(read.session, cycle)
    return {
        "reissues": choices(
            [(str(change.id), _describe_change(change, date, titles.get(date.unit, ""))) for change, date in changes]
        )
    }


def _describe_change(rescheduling: CycleRescheduling, date: CycleDue, unit: str) -> str:
    """Describe a rescheduling by its step, its unit, and its old and new date."""
    days = _("from %(old)s to %(new)s", old=short_date(rescheduling.old_due), new=short_date(rescheduling.new_due))
    return " · ".join(filter(None, (translated(CALENDAR_NAMES.get(date.step, date.step)), unit, str(days))))


def _page(page: CyclePage, bound: BoundForm) -> str:
    return render_template("cycles/withdraw.html", cycle=page.summary, form=bound)
