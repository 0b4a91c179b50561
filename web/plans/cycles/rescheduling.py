"""The pages that reschedule ("reissue") a step in a planning cycle's calendar, even after its date has passed.

The first submission is a trial run. It is rolled back, and its effects are shown for confirmation.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial

from flask import abort, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import ngettext
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import Reading, directory, reading
from saanphaen.web.core.forms.confirm_effects import ConfirmationNeeded, told_effects, transact_with_what_follows
from saanphaen.web.core.forms.confirm_questions import confirmation_context
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.formatting import long_date, short_date
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.plans.cycles.forms import (
    ALL_UNITS,
    ReschedulingForm,
)
from saanphaen.web.plans.cycles.views import blueprint, may_manage
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.models import Cycle
from saanphaen.workflows.plans.process.action_preview import rescheduling_effects
from saanphaen.workflows.plans.queries import CyclePage, cycle_page
from saanphaen.workflows.plans.schedule.cycles import get_cycle
from saanphaen.workflows.plans.schedule.rescheduling import (
    ReschedulingPreview,
    preview,
    why_not_reschedule,
    why_not_reschedule_plan,
)


class ReschedulingQuery(Query):
    """The step and the unit that a link selects."""

    step = Code()
    unit = Code()


@blueprint.get("/<code>/calendar/reissue")
@signed_in
@describe_route(_l("Rescheduling form"), expect.CYCLE_MANAGERS)
def reschedule(code: str) -> str:
    """Show the form for rescheduling a step."""
    with reading() as read:
        cycle, page = load_reschedulable_cycle(read, code)
        query = ReschedulingQuery()
        return _page(cycle, page, _form(page, {"step": query.step, "unit": query.unit or ALL_UNITS}))


@blueprint.post("/<code>/calendar/reissue")
@signed_in
@describe_route(_l("Reschedule a step"), expect.CYCLE_MANAGERS)
def reschedule_submit(code: str) -> str | tuple[str, int] | Response:
    """Preview the rescheduling, or apply it once it is confirmed."""
    with reading() as read:
        cycle, page = load_reschedulable_cycle(read, code)
        form = _form(page)
        questions = form.validate_for_preview(read)
        change = _validated_change(read, cycle, form)
        if change is None:
            return _page(cycle, page, form), 422
    try:
        saved = form.attempt(lambda: _apply_change(code, form))
    except ConfirmationNeeded as unseen:
        with reading() as read:
            cycle, page = load_reschedulable_cycle(read, code)
            effects = told_effects(read, unseen.effects)
            confirmation = render_template(
                "cycles/confirm_reschedule.html",
                cycle=page.summary,
                form=form.bound,
                unit_code=form.unit_code,
                seen=change,
                shown=effects,
                unit_titles={unit.unit: translated(unit.title) for unit in page.units},
                **confirmation_context(form.bound, questions),
            )
            if effects.changed:
                return confirmation, 409
            return confirmation, 422 if questions.are_open else 200
    if saved is None:
        return _page(cycle, page, form), form.status
    flash(_success_message(change, len(change.moved)), "done")
    anchor = f"due-{change.step}-{form.unit_code}" if form.unit_code else f"due-{change.step}"
    return redirect(url_for("cycles.calendar", code=code, _anchor=anchor), code=303)


def _apply_change(code: str, form: ReschedulingForm) -> None:
    """Reschedule the step.

    Raises:
        ConfirmationNeeded: The user has not seen the effects, or the effects have changed since.
    """

    def reschedule(uow: UnitOfWork) -> None:
        commands.reschedule_due_date(
            uow, code, step=form.step, due=form.due, reason=form.reason, order_ref=form.order_ref, unit=form.unit_code
        )

    transact_with_what_follows(reschedule, further=partial(rescheduling_effects, code), always=True)


def load_reschedulable_cycle(read: Reading, code: str) -> tuple[Cycle, CyclePage]:
    """Return a cycle whose dates this person may change now."""
    if not may_manage(read, code):
        abort(403)
    cycle = get_cycle(read.session, code)
    if refusal := why_not_reschedule(cycle):
        raise refusal
    return cycle, cycle_page(read.session, code, now=read.now, working_days=directory().working_days)


def _form(page: CyclePage, initial: Mapping[str, object] | None = None) -> ReschedulingForm:
    steps = {
        due.step: _("%(step)s, now %(date)s", step=translated(due.name), date=short_date(due.due))
        for due in page.calendar
        if not due.unit
    }
    units = {
        unit.unit: translated(unit.title) for unit in page.units if why_not_reschedule_plan(unit.plan_state) is None
    }
    form = ReschedulingForm(initial)
    form.change("step", choices=steps)
    form.change("unit", choices={ALL_UNITS: _("all units without a date of their own"), **units})
    return form


def _validated_change(read: Reading, cycle: Cycle, form: ReschedulingForm) -> ReschedulingPreview | None:
    """Return the preview of the requested change, or None if the form has errors."""
    if form.errors:
        return None
    try:
        return preview(read.session, cycle, step=form.step, due=form.due, now=read.now, unit=form.unit_code)
    except DomainError as refusal:
        form.refuse(refusal)
        return None


def _page(cycle: Cycle, page: CyclePage, form: ReschedulingForm) -> str:
    return render_template("cycles/reschedule.html", cycle=page.summary, code=cycle.code, form=form)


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
