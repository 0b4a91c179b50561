"""Giving a step another date: describe it, look at what moves, confirm; possible after the date has passed too."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from functools import partial

from flask import abort, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import ngettext
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import Reading, directory, reading
from web.core.forms.confirm_effects import NotShown, told_effects, transact_with_what_follows
from web.core.forms.confirm_questions import confirming, read_answers
from web.core.forms.page_forms import add_error, choices
from web.core.permissions.route_guards import signed_in
from web.core.task_forms import BoundForm
from web.core.text.formatting import long_date, short_date
from web.core.text.translated_names import translated
from web.plans.cycles.forms import EVERYONE, reissue_form
from web.plans.cycles.views import blueprint, may_manage
from workflows.core.form_values import as_day
from workflows.plans import commands
from workflows.plans.models import Cycle
from workflows.plans.process.action_preview import of_reissue
from workflows.plans.queries import CyclePage, cycle_page
from workflows.plans.schedule.cycles import get_cycle
from workflows.plans.schedule.rescheduling import Preview, preview
from workflows.plans.states import CycleState


@dataclass(frozen=True, slots=True)
class Wanted:
    """A re-issue as it was typed, checked."""

    values: Mapping[str, object]
    preview: Preview

    @property
    def unit(self) -> str:
        """The unit for which it holds; empty for all."""
        return _unit(self.values)


@blueprint.get("/<code>/calendar/reissue")
@signed_in
def reissue(code: str) -> str:
    """Ask for another date of a step."""
    with reading() as read:
        row, page = open_cycle(read, code)
        begin = {"step": request.args.get("step", ""), "unit": request.args.get("unit") or EVERYONE}
        bound = reissue_form(read).open(_choices(page) | begin)
        return _page(row, page, bound)


@blueprint.post("/<code>/calendar/reissue")
@signed_in
def reissue_submit(code: str) -> str | tuple[str, int] | Response:
    """Show what would move, or move it."""
    typed = request.form.to_dict(flat=False)
    with reading() as read:
        row, page = open_cycle(read, code)
        bound, questions = read_answers(reissue_form(read), _choices(page), typed)
        wanted = _wanted(read, row, bound)
        if wanted is None:
            return _page(row, page, bound), 422
    try:
        moved = _carry_out(code, wanted)
    except NotShown as unseen:
        with reading() as read:
            row, page = open_cycle(read, code)
            told = told_effects(read, unseen.effects)
            asking = render_template(
                "cycles/confirm_reissue.html",
                cycle=page.summary,
                form=bound,
                wanted=wanted,
                seen=wanted.preview,
                shown=told,
                titles={unit.unit: translated(unit.title) for unit in page.units},
                **confirming(bound, questions),
            )
            return asking, 409 if told.changed else 422 if questions.are_open else 200
    flash(_done(wanted.preview, moved), "done")
    place = f"due-{wanted.preview.step}-{wanted.unit}" if wanted.unit else f"due-{wanted.preview.step}"
    return redirect(url_for("cycles.calendar", code=code, _anchor=place), code=303)


def _carry_out(code: str, wanted: Wanted) -> int:
    """Re-issue the date and return how many tasks moved.

    Raises:
        NotShown: The page has not shown what would come of it, or something else would by now.
    """
    values, step, due = wanted.values, wanted.preview.step, as_day(wanted.values["due"])

    def act(uow: UnitOfWork) -> None:
        reason, order = str(values["reason"]), str(values["order_ref"])
        commands.reissue_due(uow, code, step=step, due=due, reason=reason, order_ref=order, unit=wanted.unit)

    transact_with_what_follows(act, further=partial(of_reissue, code), always=True)
    return len(wanted.preview.moved)


def open_cycle(read: Reading, code: str) -> tuple[Cycle, CyclePage]:
    """Return a cycle whose dates this person may change now."""
    if not may_manage(read, code):
        abort(403)
    row = get_cycle(read.session, code)
    if row.state != CycleState.ISSUED:
        abort(409)
    return row, cycle_page(read.session, code, now=read.now, working_days=directory().working_days)


def _choices(page: CyclePage) -> dict[str, object]:
    general = [due for due in page.calendar if not due.unit]
    return {
        "steps": choices(
            [
                (due.step, _("%(step)s, now %(date)s", step=translated(due.name), date=short_date(due.due)))
                for due in general
            ]
        ),
        "units": choices(
            [
                (EVERYONE, _("all units without a date of their own")),
                *((unit.unit, translated(unit.title)) for unit in page.units),
            ]
        ),
    }


def _wanted(read: Reading, row: Cycle, bound: BoundForm) -> Wanted | None:
    """Return what was typed when it can be done; else the form says why not."""
    if bound.errors:
        return None
    values = bound.values
    found = preview(
        read.session, row, step=str(values["step"]), due=as_day(values["due"]), now=read.now, unit=_unit(values)
    )
    if found.new_due == found.old_due:
        add_error(
            bound, "due", _("The new date is the same as the current one: %(date)s.", date=long_date(found.old_due))
        )
        return None
    return Wanted(values, found)


def _unit(values: Mapping[str, object]) -> str:
    return "" if values["unit"] == EVERYONE else str(values["unit"])


def _page(row: Cycle, page: CyclePage, bound: BoundForm) -> str:
    return render_template("cycles/reissue.html", cycle=page.summary, code=row.code, form=bound)


def _done(told: Preview, moved: int) -> str:
    return " ".join(
        (
            _(
                "%(step)s: the date is now %(new)s instead of %(old)s.",
                step=translated(told.name),
                new=long_date(told.new_due),
                old=long_date(told.old_due),
            ),
            ngettext("%(num)d open task has moved.", "%(num)d open tasks have moved.", moved),
        )
    )
