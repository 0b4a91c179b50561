"""Taking back a re-issue of a date: choose it, look at what moves, confirm; refused once something has come of it."""

from __future__ import annotations

from functools import partial

from flask import flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import Reading, directory, reading
from web.core.forms.confirm_effects import NotShown, Question, told_effects, transact_with_what_follows
from web.core.forms.confirm_questions import Questions, confirming
from web.core.forms.page_forms import add_error, choices
from web.core.permissions.route_guards import signed_in
from web.core.task_forms import BoundForm
from web.core.text.formatting import date_time, short_date
from web.core.text.translated_names import translated
from web.plans.cycles.forms import withdrawal_form
from web.plans.cycles.rescheduling import open_cycle
from web.plans.cycles.views import blueprint
from workflows.plans.models import Cycle, CycleDue, CycleReissue
from workflows.plans.process.action_preview import of_reissue
from workflows.plans.process.undo_reschedule import Came, DateFollowed, Followed, latest_reissues, withdraw_reissue
from workflows.plans.queries import CyclePage
from workflows.processes.calendar_steps import CALENDAR_NAMES


@blueprint.get("/<code>/calendar/withdraw")
@signed_in
def withdraw(code: str) -> str:
    """Ask which re-issue is taken back, and why."""
    with reading() as read:
        row, page = open_cycle(read, code)
        chosen = {"reissue": request.args.get("reissue", "")}
        return _page(page, withdrawal_form(read).open(_choices(read, row, page) | chosen))


@blueprint.post("/<code>/calendar/withdraw")
@signed_in
def withdraw_submit(code: str) -> str | tuple[str, int] | Response:
    """Show what moves when a re-issue is taken back, or take it back."""
    with reading() as read:
        row, page = open_cycle(read, code)
        bound = withdrawal_form(read).submit(_choices(read, row, page), request.form.to_dict(flat=False))
        if bound.errors:
            return _page(page, bound), 422
    number, reason = int(str(bound.values["reissue"])), str(bound.values["reason"])

    def act(uow: UnitOfWork) -> None:
        withdraw_reissue(uow, code, number, reason=reason)

    try:
        transact_with_what_follows(act, further=partial(of_reissue, code), always=True)
    except NotShown as unseen:
        with reading() as read:
            told = told_effects(read, unseen.effects)
            question = Question(_("Undo a schedule change"), _("Undo the schedule change"))
            asking = render_template("confirm.html", question=question, shown=told, **confirming(bound, Questions()))
            return asking, 409 if told.changed else 200
    except DateFollowed as refused:
        with reading() as read:
            add_error(bound, "reissue", _followed(read, refused.followed))
            return _page(page, bound), 422
    flash(_("The change has been undone and the previous date restored."), "done")
    return redirect(url_for("cycles.calendar", code=code), code=303)


def _followed(read: Reading, followed: Followed) -> str:
    who = directory().names_of(read.session, [followed.by or ""]).get(followed.by or "", "")
    facts = {"name": translated(followed.name), "who": who, "when": date_time(followed.at)}
    if followed.what is Came.ANOTHER_DATE:
        return str(_("This can no longer be undone: the date was rescheduled on %(when)s. %(who)s", **facts).strip())
    if followed.what is Came.DONE:
        return str(_("This can no longer be undone: “%(name)s” was finished on %(when)s. %(who)s", **facts).strip())
    return str(_("This can no longer be undone: the inputs of “%(name)s” were closed on %(when)s.", **facts))


def _choices(read: Reading, row: Cycle, page: CyclePage) -> dict[str, object]:
    titles = {unit.unit: translated(unit.title) for unit in page.units}
    found = latest_reissues(read.session, row)
    return {"reissues": choices([(str(one.id), _told(one, date, titles.get(date.unit, ""))) for one, date in found])}


def _told(reissue: CycleReissue, date: CycleDue, unit: str) -> str:
    """Return a re-issue in words: of which step, for whom, from when to when."""
    days = _("from %(old)s to %(new)s", old=short_date(reissue.old_due), new=short_date(reissue.new_due))
    return " · ".join(filter(None, (translated(CALENDAR_NAMES.get(date.step, date.step)), unit, str(days))))


def _page(page: CyclePage, bound: BoundForm) -> str:
    return render_template("cycles/withdraw.html", cycle=page.summary, form=bound)
