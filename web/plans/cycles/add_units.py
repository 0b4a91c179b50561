"""The pages that add provinces and clusters (units) to an open planning cycle, with a preview."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

from flask import abort, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import ngettext
from werkzeug.wrappers import Response

from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.error_pages.field_errors import specific_error_message
from saanphaen.web.core.forms.people_picker import manages_all_units
from saanphaen.web.core.inputs import Many, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.plans.cycles.forms import JoiningForm
from saanphaen.web.plans.cycles.unit_picker import UNITS_ID, Country, no_units_error, read_country
from saanphaen.web.plans.cycles.vacancies import provinces_without_data_offices, vacant_by_cluster
from saanphaen.web.plans.cycles.views import blueprint, may_manage
from saanphaen.workflows.budget.action_plans.process.opening import add_to_cycle
from saanphaen.workflows.core.errors import DomainError
from saanphaen.workflows.install import units_for_cycle
from saanphaen.workflows.plans.models import Cycle
from saanphaen.workflows.plans.process.join_open_cycle import missing_units, proposed_dates, why_not_join
from saanphaen.workflows.plans.schedule.cycles import get_cycle, units_of


class JoiningQuery(Query):
    """The units that a link selects."""

    units = Many(str, name="unit")


@dataclass(frozen=True, slots=True)
class JoiningOptions:
    """A cycle with the units that are not in it and their proposed dates. `refusal` says why none can join."""

    cycle: Cycle
    country: Country
    variables: Mapping[str, object]
    refusal: DomainError | None


@blueprint.get("/<code>/units")
@signed_in
@describe_route(_l("The form for adding units to a cycle"), expect.CYCLE_MANAGERS)
def ask_joining(code: str) -> str:
    """Show the form for choosing the units that join a cycle, and their due dates."""
    with reading() as read:
        options = _joining_options(read, code)
        chosen = options.country.chosen(JoiningQuery().units, ())
        return _page(options, JoiningForm(options.variables), chosen)


@blueprint.post("/<code>/units")
@signed_in
@describe_route(_l("Add units to the cycle"), expect.CYCLE_MANAGERS.checked)
def join(code: str) -> str | tuple[str, int] | Response:
    """Preview the effects of adding the chosen units, or add them if exactly these were previewed."""
    with reading() as read:
        options = _joining_options(read, code)
        form = JoiningForm(options.variables)
        form.validate()
        chosen = options.country.chosen(form.units, form.areas)
        previewed = form.previewed.split()
        if previewed and not chosen and options.country.codes.isdisjoint(previewed):
            flash(_("These units are in the cycle already."), "due")
            return redirect(url_for("cycles.cycle", code=code), code=303)
        if options.refusal:
            return _page(options, form, chosen), 409
        if not chosen:
            form.bound.errors = (no_units_error(), *form.bound.errors)
        if form.errors:
            return _page(options, form, chosen), 422
        if previewed != chosen:
            return _page(options, form, chosen, **_joining_preview(read, options, chosen))
        units = units_for_cycle(read.session, chosen, read.now)
    if not form.submit(lambda uow: add_to_cycle(uow, code, units, form.calendar)):
        with reading() as read:
            return _page(_joining_options(read, code), form, chosen), form.status
    flash(ngettext("%(num)d unit has joined the cycle.", "%(num)d units have joined the cycle.", len(units)), "done")
    return redirect(url_for("cycles.cycle", code=code), code=303)


def _joining_options(read: Reading, code: str) -> JoiningOptions:
    if not may_manage(read, code):
        abort(403)
    cycle = get_cycle(read.session, code)
    country = read_country(read.session, read.now)
    country = country.without(country.codes - missing_units(read.session, cycle, read.now))
    refusal = why_not_join(read, cycle)
    return JoiningOptions(cycle, country, {"calendar": proposed_dates(read.session, cycle, read.now)}, refusal)


def _joining_preview(read: Reading, options: JoiningOptions, chosen: Sequence[str]) -> dict[str, object]:
    """Return the preview, with the units' vacancies and the members that a joining cluster will not ask."""
    started_units = units_of(read.session, options.cycle) if options.variables["calendar"] else ()
    newcomers = set(chosen) - {unit.unit for unit in started_units}
    return {
        "joining": units_for_cycle(read.session, chosen, read.now),
        # Provinces that started before their joining cluster, which will not ask them for input.
        "ahead": [translated(unit.name) for unit in started_units if unit.cluster in newcomers],
        "vacant": vacant_by_cluster(read, options.country, chosen),
        "without_data_offices": provinces_without_data_offices(read, options.country, chosen),
        "may_appoint": manages_all_units(read),
    }


def _page(options: JoiningOptions, form: JoiningForm, chosen: Collection[str], **preview: object) -> str:
    return render_template(
        "cycles/join.html",
        cycle=options.cycle,
        country=options.country,
        refusal=options.refusal and specific_error_message(options.refusal),
        starts_at_once=bool(options.variables["calendar"]),
        form=form,
        chosen=frozenset(chosen),
        units_id=UNITS_ID,
        **preview,
    )
