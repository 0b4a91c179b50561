"""The list of a plan's indicators, and the page on which a planner records an actual value."""

from __future__ import annotations

from decimal import Decimal
from typing import Final

from flask import Blueprint, flash, redirect, render_template, request, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from web.budget.layout import YearFrame, add_tab, writable_frame, year_frame
from web.budget.monitoring.indicators import labels
from web.core.composition import Reading, reading, transact
from web.core.forms.page_forms import add_error, choice_field, choices, page_form, schema, text_field
from web.core.pagination import offset_page
from web.core.permissions.route_guards import signed_in
from web.core.task_forms import BoundForm, TaskForm
from web.core.text.imports.spreadsheets import year_words
from workflows.budget.ledger.errors import BudgetChanged
from workflows.budget.monitoring.actuals import find_indicator, open_years, record_actual, year_summaries
from workflows.budget.monitoring.indicators import IndicatorStatus, Point, indicators_for
from workflows.data.errors import UnconfirmedJump

blueprint: Final = Blueprint("plan_indicators", __name__, url_prefix="/budget/<int:year_id>/indicators")
add_tab("plan_indicators.index", _l("Indicators"), 35, area="monitoring")


@blueprint.get("")
@signed_in
def index(year_id: int) -> str:
    """List the indicators of the plan in force by development issue."""
    with reading() as read:
        frame = year_frame(read, year_id)
        plan = indicators_for(read.session, [frame.year.unit], frame.year.fiscal_year).get(frame.year.unit)
        every, show = plan.rows if plan else [], request.args.get("show", "")
        groups = {
            name: [one for one in every if one.state in states] for name, (_label, states) in labels.FILTERS.items()
        }
        rows = groups.get(show, every)
        page = offset_page("page", len(rows))
        return render_template(
            "monitoring/indicators/index.html", frame=frame, plan=plan, rows=page.slice(rows), page=page, words=labels,
            groups=groups, show=show,
        )  # fmt: skip


@blueprint.get("/values")
@signed_in
def show(year_id: int) -> Response | str:
    """Show the indicator named by `uid`. If a revision has removed it, show the list."""
    with reading() as read:
        frame = year_frame(read, year_id)
        if (row := _indicator(read, frame)) is None:
            return redirect(url_for(".index", year_id=year_id), 303)
        source = (row.actual.source if row.actual else "") or row.body.source
        is_open = frame.may_write and open_years(read, row)
        return _page(read, frame, row, _form(read, row).open({"source": source[:300]}) if is_open else None)


@blueprint.post("/values")
@signed_in
def record(year_id: int) -> Response | tuple[str, int]:
    """Record a value. One that differs more than tenfold from the others must be sent a second time."""
    with reading() as read:
        frame = writable_frame(read, year_id)
        if (row := _indicator(read, frame)) is None:
            raise BudgetChanged
        key = (frame.year.unit, frame.year.fiscal_year, row.uid)
        form = _form(read, row).submit({}, request.form.to_dict(flat=False))
        if form.errors:
            return _page(read, frame, row, form), 422
    values, typed = form.values, str(form.values["number"])
    point = Point(int(str(values["year"])), Decimal(typed), str(values["source"]), bool(values.get("provisional")))
    try:
        transact(lambda uow: record_actual(uow, *key, point, confirmed=request.form.get("checked") == typed))
    except UnconfirmedJump:
        add_error(form, "number", _("This differs more than tenfold from a stored value. If it is right, save again."))
        with reading() as read:
            return _page(read, year_frame(read, year_id), row, form, checked=typed), 422
    flash(_("The value was saved in the data catalogue."), "done")
    return redirect(url_for(".show", year_id=year_id, uid=row.uid), 303)


def _indicator(read: Reading, frame: YearFrame) -> IndicatorStatus | None:
    return find_indicator(read.session, frame.year.unit, frame.year.fiscal_year, request.args.get("uid", ""))


def _form(read: Reading, row: IndicatorStatus) -> TaskForm:
    years = choices([(str(year), year_words(year)) for year in open_years(read, row)])
    number = {"type": "number", "key": "number", "label": _("Actual value"), "description": row.body.unit}
    fields = (
        choice_field("year", _("Year"), values=years),
        {**number, "validate": {"required": True}},
        text_field("source", _("Source")),
        {"type": "checkbox", "key": "provisional", "label": _("This value is provisional")},
    )
    return page_form(read, schema("actual", *fields))


def _page(read: Reading, frame: YearFrame, row: IndicatorStatus, form: BoundForm | None, checked: str = "") -> str:
    return render_template(
        "monitoring/indicators/show.html", frame=frame, tab="plan_indicators.index", row=row, form=form,
        checked=checked, words=labels, summaries=year_summaries(read.session, row),
    )  # fmt: skip
