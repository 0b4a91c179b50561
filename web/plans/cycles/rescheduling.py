"""The pages that reschedule ("reissue") a step in a planning cycle's calendar, even after its date has passed.

The first submission is a trial run. It is rolled back with `NotShown`, and its effects are shown for confirmation.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from functools import partial

from flask import abort, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import ngettext
from werkzeug.wrappers import Response

from engine import UnitOfWork
from web.core.composition import Reading, directory, reading
from web.core.forms.confirm_effects import NotShown, told_effects, transact_with_what_follows
from web.core.forms.confirm_questions import confirmation_context, read_answers
from web.core.forms.page_forms import add_error, choices
from web.core.permissions import expect
from web.core.permissions.access_expectations import describe_route
from web.core.permissions.route_guards import signed_in
from web.core.task_forms import BoundForm
from web.core.text.formatting import long_date, short_date
from web.core.text.translated_names import translated
from web.plans.cycles.forms import ALL_UNITS, build_reschedule_form
from web.plans.cycles.views import blueprint, may_manage
from workflows.core.form_values import as_day
from workflows.plans import commands
from workflows.plans.models import Cycle
from workflows.plans.process.action_preview import rescheduling_effects
from workflows.plans.queries import CyclePage, cycle_page
from workflows.plans.schedule.cycles import get_cycle
from workflows.plans.schedule.rescheduling import ReschedulingPreview, preview
from workflows.plans.states import CycleState


@dataclass(frozen=True, slots=True)
class RequestedDateChange:
    """The validated values of the rescheduling form, with their preview."""

    values: Mapping[str, object]
    preview: ReschedulingPreview

    @property
    def unit(self) -> str:
        """The unit to which the change applies, or "" for all units."""
        return _unit(self.values)


@blueprint.get("/<code>/calendar/reissue")
@signed_in
@describe_route(_l("Rescheduling form"), expect.CYCLE_MANAGERS)
def reissue(code: str) -> str:
    """Show the form for rescheduling a step."""
    with reading() as read:
        cycle, page = load_reschedulable_cycle(read, code)
        initial = {"step": request.args.get("step", ""), "unit": request.args.get("unit") or ALL_UNITS}
        bound = build_reschedule_form(read).open(_choices(page) | initial)
        return _page(cycle, page, bound)


@blueprint.post("/<code>/calendar/reissue")
@signed_in
@describe_route(_l("Reschedule a step"), expect.CYCLE_MANAGERS)
def reissue_submit(code: str) -> str | tuple[str, int] | Response:
    """Preview the rescheduling, or apply it once it is confirmed."""
    form_data = request.form.to_dict(flat=False)
    with reading() as read:
        cycle, page = load_reschedulable_cycle(read, code)
        bound, questions = read_answers(build_reschedule_form(read), _choices(page), form_data)
        change = _validated_change(read, cycle, bound)
        if change is None:
            return _page(cycle, page, bound), 422
    try:
        moved = _apply_change(code, change)
    except NotShown as unseen:
        with reading() as read:
            cycle, page = load_reschedulable_cycle(read, code)
            effects = told_effects(read, unseen.effects)
            confirmation = render_template(
                "cycles/confirm_reissue.html",
                cycle=page.summary,
                form=bound,
                change=change,
                seen=change.preview,
                shown=effects,
                unit_titles={unit.unit: translated(unit.title) for unit in page.units},
                **confirmation_context(bound, questions),
            )
            if effects.changed:
                return confirmation, 409
            return confirmation, 422 if questions.are_open else 200
    flash(_success_message(change.preview, moved), "done")
    anchor = f"due-{change.preview.step}-{change.unit}" if change.unit else f"due-{change.preview.step}"
    return redirect(url_for("cycles.calendar", code=code, _anchor=anchor), code=303)


def _apply_change(code: str, change: RequestedDateChange) -> int:
    """Reschedule the step and return how many tasks moved.

    Raises:
        NotShown: The user has not seen the effects, or the effects have changed since.
    """
    values = change.values
    step = change.preview.step
    due = as_day(change.values["due"])

    def reschedule(uow: UnitOfWork) -> None:
        reason = str(values["reason"])
        order = str(values["order_ref"])
        commands.reissue_due(uow, code, step=step, due=due, reason=reason, order_ref=order, unit=change.unit)

    transact_with_what_follows(reschedule, further=partial(rescheduling_effects, code), always=True)
    return len(change.preview.moved)


def load_reschedulable_cycle(read: Reading, code: str) -> tuple[Cycle, CyclePage]:
    """Return a cycle whose dates this person may change now."""
    if not may_manage(read, code):
        abort(403)
    cycle = get_cycle(read.session, code)
    if cycle.state != CycleState.ISSUED:
        abort(409)
    return cycle, cycle_page(read.session, code, now=read.now, working_days=directory().working_days)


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
                (ALL_UNITS, _("all units without a date of their own")),
                *((unit.unit, translated(unit.title)) for unit in page.units),
            ]
        ),
    }


def _validated_change(read: Reading, cycle: Cycle, bound: BoundForm) -> RequestedDateChange | None:
    """Return the requested change, or None if the form has errors."""
    if bound.errors:
        return None
    values = bound.values
    result = preview(
        read.session, cycle, step=str(values["step"]), due=as_day(values["due"]), now=read.now, unit=_unit(values)
    )
    if result.new_due == result.old_due:
        add_error(
            bound, "due", _("The new date is the same as the current one: %(date)s.", date=long_date(result.old_due))
        )
        return None
    return RequestedDateChange(values, result)


def _unit(values: Mapping[str, object]) -> str:
    return "" if values["unit"] == ALL_UNITS else str(values["unit"])


def _page(cycle: Cycle, page: CyclePage, bound: BoundForm) -> str:
    return render_template("cycles/reissue.html", cycle=page.summary, code=cycle.code, form=bound)


def _success_message(result: ReschedulingPreview, moved: int) -> str:
    return " ".join(
        (
            _(
                "%(step)s: the date is now %(new)s instead of %(old)s.",
                step=translated(result.name),
                new=long_date(result.new_due),
                old=long_date(result.old_due),
            ),
            ngettext("%(num)d open task has moved.", "%(num)d open tasks have moved.", moved),
        )
    )
