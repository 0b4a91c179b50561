"""The page on which a planner reads an indicator and records its actual value."""

from __future__ import annotations

from typing import Final

from flask import Blueprint, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.budget.layout import YearFrame, load_readable_year, load_writable_year
from saanphaen.web.budget.monitoring.indicators import labels
from saanphaen.web.budget.monitoring.indicators.forms import ActualForm
from saanphaen.web.budget.monitoring.indicators.listing import IndicatorQuery, indicators_url
from saanphaen.web.core.composition import Reading, current_access, reading
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.workflows.budget.ledger.errors import BudgetChanged
from saanphaen.workflows.budget.monitoring.actuals import (
    find_indicator,
    record_actual,
    recordable_years,
    year_summaries,
)
from saanphaen.workflows.budget.monitoring.indicators import IndicatorStatus
from saanphaen.workflows.data.permissions import DataAccess

blueprint: Final = Blueprint("plan_indicators", __name__, url_prefix="/budget/<int:year_id>/indicators")
set_access_heading(blueprint, "budget")
blueprint.record_once(lambda state: state.app.jinja_env.globals.update(indicator_words=labels))


@blueprint.get("/values")
@signed_in
@describe_route(_l("Indicator"), expect.UNIT_READERS)
def show(year_id: int) -> Response | str:
    """Show the indicator named by `uid`. If a revision has removed it, show the list."""
    with reading() as read:
        frame = load_readable_year(read, year_id)
        if (row := _indicator(read, frame)) is None:
            return redirect(indicators_url(year_id), 303)
        is_open = frame.may_write and recordable_years(read, row)
        return _render_indicator(read, frame, row, ActualForm(read, frame.year, row) if is_open else None)


@blueprint.post("/values")
@signed_in
@describe_route(_l("Record an actual value"), expect.UNIT_PLANNERS.conflict)
def record(year_id: int) -> Response | tuple[str, int]:
    """Record a value. A value that differs more than tenfold from the others must be submitted twice."""
    with reading() as read:
        frame = load_writable_year(read, year_id)
        if (row := _indicator(read, frame)) is None:
            raise BudgetChanged
        key = (frame.year.unit, frame.year.fiscal_year, row.uid)
        form = ActualForm(read, frame.year, row)
    if saved := form.submit(lambda uow: record_actual(uow, *key, form.point(), confirmed=form.is_confirmed)):
        confirm_edit(saved.result, _("The value was saved in the data catalogue."))
        return redirect(url_for(".show", year_id=year_id, uid=row.uid), 303)
    with reading() as read:
        frame = load_readable_year(read, year_id)
        return _render_indicator(read, frame, _indicator(read, frame) or row, form), form.status


def _indicator(read: Reading, frame: YearFrame) -> IndicatorStatus | None:
    return find_indicator(read.session, frame.year.unit, frame.year.fiscal_year, IndicatorQuery().uid)


def _render_indicator(read: Reading, frame: YearFrame, row: IndicatorStatus, form: ActualForm | None) -> str:
    return render_template(
        "monitoring/indicators/show.html",
        frame=frame,
        row=row,
        form=form,
        words=labels,
        reads_catalogue=current_access(DataAccess).may_read(row.catalogue),
        summaries=year_summaries(read.session, row),
    )
