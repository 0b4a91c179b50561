"""Away from the office: who does one's work from when to when, and coming back earlier."""

from __future__ import annotations

from functools import cache
from typing import Final

from flask import abort, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_login import current_user
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.acting import uncovered_words
from web.core.composition import Reading, directory, reading, transact
from web.core.page_forms import (
    ON_A_PAPER,
    add_error,
    date_field,
    folded,
    page_form,
    person_field,
    reason_field,
    schema,
    text_field,
    years_away,
)
from web.core.people_picker import holders_of
from web.core.preferences import select_locale
from web.core.route_guards import signed_in
from web.staffing.done_meanwhile import done_meanwhile
from web.staffing.forms import beyond_words
from web.staffing.periods import begins, ends
from web.staffing.views import blueprint
from web.task_forms import BoundForm, TaskForm
from web.task_forms.date_limits import YEAR
from web.task_forms.schema import FormSchema
from workflows.notifications.orders import tell_of_order
from workflows.organization.absences import absences_of, come_back, go_away, held_by, left_alone, orders_of, uncovered
from workflows.organization.errors import AbsenceRefused, OrderRefused, PeriodRefused
from workflows.organization.roles import role_of, split_group
from workflows.organization.substitutes import able_from_now_on
from workflows.plans.values import as_day

_FIELDS: Final = {
    "period": "end",
    "beyond": "end",
    "twice": "start",
    "substitute": "substitute",
    "both_away": "substitute",
    "number": "number",
}


@blueprint.get("/away")
@signed_in
def away() -> str:
    """Show when one is away and who does the work then, with the form for another absence."""
    with reading() as read:
        return _page(read, _form(read).open({}))


@blueprint.post("/away")
@signed_in
def go() -> str | tuple[str, int] | Response:
    """Hand one's work over from a day to another."""
    with reading() as read:
        bound = _form(read).submit({}, request.form.to_dict(flat=False))
        if bound.errors:
            return _page(read, bound), 422
    values, me = bound.values, current_user.person_id

    def act(uow: UnitOfWork) -> list[str]:
        start = begins(values["start"])
        if start <= uow.now < ends(values["start"]):
            start = uow.now  # whoever came back this morning can go again
        absence = go_away(
            uow.session, me, str(values["substitute"]), start=start, end=ends(values["end"]),
            reason=str(values["reason"]), number=str(values.get("number") or ""),
            dated=as_day(values["dated"]) if values.get("dated") else None,
            actor=current_user.actor, now=uow.now,
        )  # fmt: skip
        for order in orders_of(uow.session, [absence.id]):
            tell_of_order(uow.session, order, now=uow.now)
        alone = left_alone(uow.session, absence, max(start, uow.now))
        return list(directory().group_titles(uow.session, alone).values()) if alone else []

    try:
        alone = transact(act)
    except (AbsenceRefused, OrderRefused, PeriodRefused) as refused:
        why = str(refused.facts.get("why", "period" if isinstance(refused, PeriodRefused) else "substitute"))
        add_error(bound, _FIELDS.get(why, "substitute"), beyond_words(refused) if why == "beyond" else _refusal(why))
        with reading() as read:
            return _page(read, bound), 422
    flash(_("Saved. Your tasks, reminders and rights go over on the first day and come back after the last."), "done")
    if alone:
        said = _("Nobody does your work as %(positions)s: your colleague may not.", positions=", ".join(alone))
        flash(said, "due")
    return redirect(url_for("staffing.away"), code=303)


@blueprint.post("/away/<int:absence_id>/end")
@signed_in
def back(absence_id: int) -> Response:
    """Come back earlier, or call an absence off."""

    def act(uow: UnitOfWork) -> None:
        mine = {absence.id: absence.valid_to for absence in absences_of(uow.session, current_user.person_id)}
        if absence_id not in mine:
            abort(404)
        ends_at = mine[absence_id]
        if ends_at is not None and ends_at <= uow.now:
            abort(409)
        come_back(uow.session, absence_id, at=uow.now, reason=str(_("came back")), actor=current_user.actor)

    try:
        transact(act)
    except PeriodRefused:
        abort(409)
    flash(_("Welcome back: your work is yours again."), "done")
    return redirect(url_for("staffing.away"), code=303)


def _page(read: Reading, bound: BoundForm) -> str:
    mine = absences_of(read.session, current_user.person_id)
    names = directory().names_of(read.session, {absence.substitute_id for absence in mine}) if mine else {}
    done = done_meanwhile(read, mine)
    gaps = {
        one.id: (*days, uncovered_words(names.get(one.substitute_id, "–"), days[0]))
        for one in mine
        if (days := uncovered(read.session, one, read.now))
    }
    return render_template(
        "staffing/away.html", absences=mine, names=names, now=read.now, form=bound, done=done, gaps=gaps
    )


def _form(read: Reading) -> TaskForm:
    me = current_user.person_id
    held = held_by(read.session, me, read.now)
    able = able_from_now_on(read.session, held, read.now, without=[me])
    signs = any(role_of(split_group(position)[0]).sole for position in held)
    return page_form(read, _absence(select_locale(), signs=signs), people=holders_of(read, able, without=[me]))


@cache
def _absence(_locale: str, *, signs: bool) -> FormSchema:
    number = text_field("number", _("Number of the order"), required=signs, longest=100)
    order = [number, date_field("dated", _("Date of the order"), required=False, within=ON_A_PAPER)]
    first = {
        "earliest": [years_away(-60), years_away(-1, ask=True)],
        "latest": [years_away(10), years_away(1, ask=True)],
    }
    last = {"earliest": "=start", "latest": [years_away(10), {"day": "=start", "days": YEAR, "ask": True}]}
    return schema(
        "absence",
        date_field("start", _("First day"), within=first),
        date_field("end", _("Last day"), within=last),
        person_field(
            "substitute",
            _("Who does your work"),
            hint=_("Colleagues of your office; where you are alone, people of the office above."),
        ),
        reason_field(_("Reason"), hint=_("Colleagues may read it; for example: leave, training, field work.")),
        *(order if signs else map(folded, order)),
    )


def _refusal(why: str) -> str:
    texts = {
        "period": _("The last day must not be before the first, nor in the past."),
        "twice": _("You are away in these days already."),
        "both_away": _("This colleague is away then, too. Choose another."),
        "number": _("You head an office: enter the number of the order."),
    }
    return str(texts.get(why, _("This colleague cannot do your work. Choose another.")))
