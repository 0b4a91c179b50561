"""The page on which a writer picks an indicator's baseline (its starting value) from the data catalogue.

The writer chooses a measure (something that is counted), then one of its series (an area and category), and then a
period.
"""

from __future__ import annotations

from collections.abc import Sequence
from http import HTTPStatus
from typing import Final, NamedTuple

from flask import abort, flash, redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session

from saanphaen.engine import UnitOfWork
from saanphaen.web.core.composition import current_or_new_reading, reading
from saanphaen.web.core.forms.confirmations import confirm_outcome
from saanphaen.web.core.inputs import Code, Parameter, QueryOrAction
from saanphaen.web.core.pagination import Page, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.plans.editions.baselines import usable_catalogues
from saanphaen.web.plans.working_copy import load_workspace
from saanphaen.web.plans.writing.baseline_form import BaselineForm
from saanphaen.web.plans.writing.inputs import record_id
from saanphaen.web.plans.writing.page import WorkspaceView
from saanphaen.web.plans.writing.views import blueprint, visible_plan_key
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.data.calculations.formulas import Formula
from saanphaen.workflows.data.models import Measure
from saanphaen.workflows.plans.content.baselines import choices, commands
from saanphaen.workflows.plans.content.baselines.catalogue import CatalogueValue
from saanphaen.workflows.plans.content.checks.cited_baselines import has_expired
from saanphaen.workflows.plans.content.objects.kinds import Indicator
from saanphaen.workflows.plans.content.storage.working_copy import new_uid

_PAGE_SIZE: Final = 20

blueprint.add_app_template_global(BaselineForm)


class BaselineQuery(QueryOrAction):
    """The indicator or its parent, and the place in the catalogue."""

    uid = Code()
    parent = Code()
    text = Code(limit=200, name="q")
    measure = Parameter(record_id, default=0)
    series = Parameter(record_id, default=0)
    calculation = Code()


class _BaselineOptions(NamedTuple):
    """One page of catalogue values from which to choose a baseline."""

    level: str  # measures, series or periods
    page: Page
    values: Sequence[CatalogueValue]
    formulas: Sequence[Formula | None] = ()


@blueprint.get("/baseline")
@signed_in
@describe_route(_l("Choose from the data catalogue"), expect.PLAN_STAFF)
def baseline_form(cycle: str, unit: str) -> ResponseReturnValue:
    """List values for the indicator `uid`, or for a new one below `parent`."""
    query = BaselineQuery()
    return _render_baseline_picker(cycle, unit, query.uid, query.parent or None)


@blueprint.post("/baseline")
@signed_in
@describe_route(_l("Update the baseline"), expect.DRAFT_EDITORS.not_found)
def baseline(cycle: str, unit: str) -> ResponseReturnValue:
    """Set a baseline from the catalogue, add an indicator with such a baseline, or unlink a baseline."""
    plan = visible_plan_key(cycle, unit)
    form = BaselineForm(plan)
    parent = form.parent or None

    def save(uow: UnitOfWork) -> tuple[str, bool]:
        uid = form.uid or new_uid()
        if form.unlink:
            is_changed = commands.unlink(uow, plan, uid)
        elif form.uid:
            is_changed = commands.set_baseline_from_catalogue(uow, plan, uid, form.value)
        else:
            commands.add_indicator(uow, plan, uid, form.value, parent=parent)
            is_changed = True
        return uid, is_changed

    saved = form.submit(save)
    if saved is None:
        return _render_baseline_picker(cycle, unit, form.uid, parent, form)
    uid, is_changed = saved.result
    if form.unlink:
        confirm_outcome(is_changed, _("The link is removed. Enter the source of the baseline."))
    else:
        confirm_outcome(is_changed, _("The baseline, year, unit and source now come from the data catalogue."))
    if form.return_page == "findings":
        kind = form.finding_kind or None
        return redirect(url_for("findings.index", cycle=cycle, unit=unit, kind=kind), code=303)
    return redirect(url_for(".part", cycle=cycle, unit=unit, uid=uid), code=303)


@blueprint.app_template_global()
def suggested_baselines(unit: str, body: Indicator) -> list[CatalogueValue]:
    """Return the values to offer for an indicator whose baseline is typed or missing."""
    with current_or_new_reading() as read:
        return choices.suggest_baselines(read.session, usable_catalogues(unit), body, body.area or unit)


def _render_baseline_picker(
    cycle: str, unit: str, uid: str, parent: str | None, rejected_form: BaselineForm | None = None
) -> ResponseReturnValue:
    with reading() as read:
        workspace_view = WorkspaceView(read, load_workspace(read, cycle, unit, allow_assigned_parts=True))
        item = workspace_view.content.items.get(uid or parent or "")
        body = item.body if uid and item else Indicator()
        if ((uid or parent) and item is None) or not isinstance(body, Indicator):
            # "due" is the warning style.
            flash(_("This part has been removed, or is not given to your office."), "due")
            return redirect(url_for(".index", cycle=cycle, unit=unit), code=303)
        is_unchecked = rejected_form is not None and rejected_form.refusal is None  # The command has not run.
        if is_unchecked and not workspace_view.may_change(item):
            abort(HTTPStatus.FORBIDDEN)
        options = _baseline_options(read.session, workspace_view.space.document.unit, body)
        page = render_template(
            "writing/baseline.html",
            # The page shows the present baseline, so it carries that version after a refusal too.
            form=BaselineForm(workspace_view.space.document.plan_key, body.baseline),
            errors=rejected_form.errors if rejected_form else (),
            desk=workspace_view,
            item=item,
            body=body,
            search_text=BaselineQuery().text,
            target={"uid": uid} if uid else {"parent": parent},
            expired={value.key for value in options.values if has_expired(value, day_of(read.now))},
            **options._asdict(),
        )
    return page, rejected_form.status if rejected_form else HTTPStatus.OK


def _baseline_options(session: Session, unit: str, body: Indicator) -> _BaselineOptions:
    """Return the measures, a measure's series or a series' periods, depending on what the URL selects."""
    query = BaselineQuery()
    catalogues = usable_catalogues(unit)
    area = body.area or unit
    measure = session.get(Measure, query.measure)
    if measure is None or measure.catalogue not in catalogues:
        measures = choices.ranked_measures(session, catalogues, body, query.text)
        page = offset_page("page", len(measures), size=_PAGE_SIZE)
        latest = choices.representative_values(session, page.slice(measures), area)
        return _BaselineOptions(
            "measures", page, choices.fit_values_to_indicators(session, [(body, value) for value in latest])
        )
    series = choices.ranked_series(session, measure.id, area)
    series_id = series[0] if len(series) == 1 else query.series
    if series_id in series:
        by_formula = choices.values_by_formula(session, measure, series_id)
        by_code = {formula.code if formula else "published": values for formula, values in by_formula.items()}
        values = by_code.get(query.calculation) or next(iter(by_formula.values()))
        page = offset_page("page", len(values), size=_PAGE_SIZE)
        return _BaselineOptions("periods", page, page.slice(values), list(by_formula))
    page = offset_page("page", len(series), size=_PAGE_SIZE)
    latest = choices.latest_values_in_order(session, page.slice(series))
    return _BaselineOptions(
        "series", page, choices.fit_values_to_indicators(session, [(body, value) for value in latest])
    )
