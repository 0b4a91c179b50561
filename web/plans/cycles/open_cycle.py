"""The pages that open a planning cycle: a form, a preview and the confirmation. Input is kept between them.

A cycle is one round in which provinces and clusters (units) write their plans. `own_unit()` is the single unit that the
installation serves, and is empty in a national installation. Years are in the Buddhist Era.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass

from flask import abort, flash, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from flask_babel import ngettext
from flask_login import current_user
from sqlalchemy import select
from werkzeug.wrappers import Response

from saanphaen.engine import TaskFilter
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.forms.people_picker import manages_all_units
from saanphaen.web.core.inputs import Code, Query
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.installation_scope import own_unit
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text import labels
from saanphaen.web.core.text.formatting import fiscal_year
from saanphaen.web.core.text.translated_names import translated
from saanphaen.web.plans.cycles.forms import (
    ANNOUNCED,
    DRAFTED,
    OpeningForm,
)
from saanphaen.web.plans.cycles.unit_picker import UNITS_ID, Country, no_units_error, read_country
from saanphaen.web.plans.cycles.vacancies import provinces_without_data_offices, vacant_by_cluster
from saanphaen.web.plans.cycles.views import blueprint
from saanphaen.web.processes.tasks.assignees import MAX_NAMED, describe_candidate_positions, join_with_remaining_count
from saanphaen.workflows.core.places.geography import NATION
from saanphaen.workflows.install import units_for_cycle
from saanphaen.workflows.organization.bodies import DecisionBody, DecisionOutcome
from saanphaen.workflows.organization.positions.capacities import filter_filled_positions
from saanphaen.workflows.organization.roles import CYCLE_MANAGER
from saanphaen.workflows.organization.structure.installation_scope import plans_for_served_unit
from saanphaen.workflows.plans import commands
from saanphaen.workflows.plans.errors import CycleExists
from saanphaen.workflows.plans.models import Cycle, CycleUnit
from saanphaen.workflows.plans.process.join_open_cycle import why_not_join
from saanphaen.workflows.plans.queries import CycleSummary, cycles
from saanphaen.workflows.plans.schedule.cycle_permissions import may_open_cycle
from saanphaen.workflows.plans.schedule.cycles import USUAL_NOTICE_DAYS, NewCycle, find_cycle, why_not_open
from saanphaen.workflows.plans.schedule.periods import PLAN_YEARS, complete_period
from saanphaen.workflows.plans.states import CycleKind, CycleState, PlanLevel
from saanphaen.workflows.processes.calendar_steps import CALENDAR_NAMES

CRITERIA_POSITIONS = (CYCLE_MANAGER, "policy_committee@TH", "cabinet@TH")
"""The positions that draft a cycle's criteria and decide on them."""
NO_SOURCE_CYCLE = "nothing"
"""The value of the `from` parameter that starts without copying an earlier cycle."""


class OpeningQuery(Query):
    """The cycle from which the form takes its defaults."""

    source_code = Code(name="from")


@dataclass(frozen=True, slots=True)
class CycleDefaults:
    """The form's initial values, and the cycle from which they were taken."""

    values: Mapping[str, object]
    units: frozenset[str]
    last: CycleSummary | None


@blueprint.get("/new")
@signed_in
@describe_route(_l("The form for opening a cycle"), expect.CYCLE_OPENERS)
def new() -> str:
    """Show the form for a new cycle, with defaults from the last one."""
    with reading() as read:
        _ensure_may_open(read)
        country = read_country(read.session, read.now)
        defaults = _form_defaults(read, OpeningQuery().source_code)
        return _page(country, OpeningForm(read, defaults.values), chosen=defaults.units, defaults=defaults)


@blueprint.post("/new")
@signed_in
@describe_route(_l("Open a cycle"), expect.CYCLE_OPENERS)
def create() -> str | tuple[str, int] | Response:
    """Validate the form and show the preview, or open the cycle."""
    with reading() as read:
        _ensure_may_open(read)
        country = read_country(read.session, read.now)
        form = OpeningForm(read)
        chosen = country.chosen(form.units, [NATION] if own_unit() else form.areas)
        if form.act == "edit":
            form.reopen(read)
            return _page(country, form, chosen=frozenset(chosen))
        new_cycle = _validated_cycle(read, form, chosen)
        if new_cycle is None:
            return _page_with_errors(read, country, form, chosen), 422
        if form.act != "open":
            return _review(read, country, new_cycle, form.entries(read))
    saved = form.submit(lambda uow: commands.open_cycle(uow, new_cycle))
    with reading() as read:
        if saved is None:
            return _page_with_errors(read, country, form, chosen), form.status
        flash(_success_message(read, saved.result, new_cycle), "done")
        return redirect(_next_url(read, saved.result), code=303)


def _next_url(read: Reading, code: str) -> str:
    """Return the URL of the new cycle or, for the planner of a unit's own installation, of its first task."""
    if plans_for_served_unit(read.session, current_user.actor.groups):
        for task in read.tasks.find(TaskFilter(business_key=code), limit=1):
            if task.is_offered_to(current_user.person_id, current_user.actor.groups):
                return url_for("tasks.show", task_id=task.id)
    return url_for("cycles.cycle", code=code)


def _success_message(read: Reading, code: str, new_cycle: NewCycle) -> str:
    task_filter = TaskFilter(business_key=code)
    step_names = [
        _(
            "%(step)s (with %(whom)s)",
            step=translated(task.name),
            whom=describe_candidate_positions(read, task.candidate_groups),
        )
        for task in read.tasks.find(task_filter, limit=MAX_NAMED)
        if task.candidate_groups
    ]
    steps = join_with_remaining_count(read, step_names, task_filter)
    return str(
        _(
            "The cycle %(name)s is open under the code %(code)s. Next: %(steps)s.",
            name=translated(new_cycle.name),
            code=code,
            steps=steps,
        )
    )


def _ensure_may_open(read: Reading) -> None:
    if not may_open_cycle(read.session, current_user.actor.groups):
        abort(403)


def _form_defaults(read: Reading, source_code: str) -> CycleDefaults:
    """Derive the form's defaults from the cycle `source_code`, or else from the latest cycle."""
    criteria = {"criteria": _usual_criteria(read)}
    earlier_cycles = [cycle for cycle in cycles(read.session) if cycle.kind != CycleKind.ACTION_PLAN]
    latest = next((cycle for cycle in earlier_cycles if cycle.state != CycleState.CANCELLED), None)
    last = next((cycle for cycle in earlier_cycles if cycle.code == source_code), latest)
    if last is None or source_code == NO_SOURCE_CYCLE:
        year = fiscal_year(read.now) + 1
        if own_unit():
            first, final = complete_period(read.session, own_unit(), CycleKind.REVISION, year)
            kind = CycleKind.REVISION if first < year <= final else CycleKind.NEW_PLAN
            return CycleDefaults(_default_values(year, kind, first, final), frozenset(), None)
        return CycleDefaults(
            criteria | _default_values(year, CycleKind.NEW_PLAN, year, year + PLAN_YEARS - 1), frozenset(), None
        )
    row = read.session.scalars(select(Cycle).where(Cycle.code == last.code)).one()
    year = max(last.fiscal_year, fiscal_year(read.now) if own_unit() else 0) + 1
    if last.state == CycleState.CANCELLED:  # The same cycle starts again.
        values = _default_values(last.fiscal_year, CycleKind(last.kind), last.plan_from, last.plan_to)
        if (was_announced := commands.was_opened_as_announced(read, row)) is not None:
            criteria = {"criteria": ANNOUNCED if was_announced else DRAFTED}
    elif year <= last.plan_to:
        values = _default_values(year, CycleKind.REVISION, last.plan_from, last.plan_to)
    else:
        values = _default_values(year, CycleKind.NEW_PLAN, last.plan_to + 1, last.plan_to + PLAN_YEARS)
    values |= criteria | {
        "cabinet_verb": row.cabinet_verb,
        "notice_days": row.notice_days,
        "ending_body": row.ending_body,
    }
    units = read.session.scalars(select(CycleUnit.unit).where(CycleUnit.cycle_id == row.id))
    return CycleDefaults(values, frozenset(units), last)


def _usual_criteria(read: Reading) -> str:
    """Return the default source of the criteria, which is a circular unless all deciding positions are filled."""
    filled_positions = filter_filled_positions(read.session, CRITERIA_POSITIONS, read.now)
    return DRAFTED if filled_positions == set(CRITERIA_POSITIONS) else ANNOUNCED


def _default_values(year: int, kind: CycleKind, first: int, last: int) -> dict[str, object]:
    return {
        "fiscal_year": str(year),
        "kind": kind.value,
        **({} if own_unit() else {"plan_from": str(first), "plan_to": str(last)}),
        "cabinet_verb": DecisionOutcome.APPROVE_WITH_OBSERVATIONS.value,
        "notice_days": str(USUAL_NOTICE_DAYS),
        "ending_body": DecisionBody.CABINET.value,
    }


def _validated_cycle(read: Reading, form: OpeningForm, chosen: Sequence[str]) -> NewCycle | None:
    """Return the cycle to open, or None after adding errors to the form."""
    new_cycle = _typed_cycle(read, form, chosen) if form.validate() else None
    if new_cycle is not None and (refusal := why_not_open(read.session, new_cycle)):
        form.refuse(refusal)
    if not chosen:
        form.bound.errors = (*form.bound.errors, no_units_error())
    return None if form.errors else new_cycle


def _typed_cycle(read: Reading, form: OpeningForm, chosen: Sequence[str]) -> NewCycle:
    kind = CycleKind(form.kind)
    first, last = complete_period(
        read.session, own_unit(), kind, form.fiscal_year, first=form.plan_from, last=form.plan_to
    )
    return NewCycle(
        fiscal_year=form.fiscal_year,
        kind=kind,
        plan_from=first,
        plan_to=last,
        units=units_for_cycle(read.session, chosen, read.now),
        cabinet_verb=DecisionOutcome(form.cabinet_verb),
        notice_days=form.notice_days,
        ending_body=DecisionBody(form.ending_body or DecisionBody.CABINET),
        announced=form.criteria == ANNOUNCED or bool(own_unit()),
        first_step=form.first_step,
    )


def _page_with_errors(read: Reading, country: Country, form: OpeningForm, chosen: Sequence[str]) -> str:
    """Show the form again. If the cycle exists and units can still join it, the page offers that instead."""
    existing = (
        find_cycle(read.session, str(form.refusal.facts["code"])) if isinstance(form.refusal, CycleExists) else None
    )
    joinable_code = existing.code if existing and not own_unit() and why_not_join(read, existing) is None else ""
    return _page(country, form, chosen=frozenset(chosen), joinable_code=joinable_code)


def _page(
    country: Country,
    form: OpeningForm,
    *,
    chosen: Collection[str],
    defaults: CycleDefaults | None = None,
    joinable_code: str = "",
) -> str:
    return render_template(
        "cycles/new.html",
        country=country,
        form=form,
        chosen=chosen,
        defaults=defaults,
        units_id=UNITS_ID,
        no_source_cycle=NO_SOURCE_CYCLE,
        joinable_code=joinable_code,
    )


def _review(read: Reading, country: Country, new_cycle: NewCycle, form_fields: Mapping[str, Sequence[str]]) -> str:
    """Render the preview of the new cycle."""
    chosen = {unit.unit for unit in new_cycle.units}
    provinces = sum(unit.level is PlanLevel.PROVINCE for unit in new_cycle.units)
    recorders = commands.criteria_recorder_groups(read.session, new_cycle, read.now) if new_cycle.announced else []
    return render_template(
        "cycles/new_review.html",
        new_cycle=new_cycle,
        first_step=CALENDAR_NAMES.get(new_cycle.first_step),
        recorders=describe_candidate_positions(read, recorders) if recorders else "",
        kind=labels.label(labels.CYCLE_KINDS, new_cycle.kind),
        cabinet_outcome=labels.label(labels.CABINET_OUTCOMES, new_cycle.cabinet_verb),
        ending=labels.label(labels.BODIES, new_cycle.ending_body),
        regions=[
            (region, [cluster for cluster in region.clusters if cluster.codes & chosen])
            for region in country.regions
            if region.codes & chosen
        ],
        chosen=chosen,
        vacant=vacant_by_cluster(read, country, chosen),
        without_data_offices=provinces_without_data_offices(read, country, chosen),
        may_appoint=manages_all_units(read),
        provinces=ngettext("%(num)d province", "%(num)d provinces", provinces),
        clusters=ngettext("%(num)d cluster", "%(num)d clusters", len(new_cycle.units) - provinces),
        form_fields=form_fields,
    )
