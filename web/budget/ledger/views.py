"""The list of budget years, and a year's overview and history."""

from __future__ import annotations

from flask import Blueprint, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import func, select
from werkzeug.wrappers import Response

from saanphaen.engine import Task
from saanphaen.web.budget import labels as money_labels
from saanphaen.web.budget.layout import load_readable_year
from saanphaen.web.budget.ledger import labels, projects, statements
from saanphaen.web.budget.ledger.reader_roles import READER_ROLES
from saanphaen.web.core.composition import Reading, current_access, directory, reading
from saanphaen.web.core.inputs import Button, Query
from saanphaen.web.core.pagination import cursor_page, int_cursor, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import requires_role, signed_in
from saanphaen.web.core.task_panels.registry import Panels
from saanphaen.web.core.task_panels.slots import Contribution
from saanphaen.web.core.text.years import format_year
from saanphaen.web.data.labels import area_label
from saanphaen.web.processes.tasks.waiting_block import waiting_block
from saanphaen.workflows.budget.ledger.balances import load_year_position, load_year_positions
from saanphaen.workflows.budget.ledger.follow_up import RECORD_DOCUMENT, YEAR, requested_step
from saanphaen.workflows.budget.ledger.models import BudgetYear, LedgerStatement, Withdrawal, YearEvent
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import fiscal_year
from saanphaen.workflows.plans.models import Document

blueprint = Blueprint("budget", __name__, url_prefix="/budget")
set_access_heading(blueprint, "budget")
blueprint.record_once(lambda state: state.app.jinja_env.globals.update(budget_words=labels, budget_unit=area_label))
blueprint.record_once(lambda state: state.app.jinja_env.globals.update(money_labels=money_labels))
projects.add_routes(blueprint)
statements.add_routes(blueprint)


class YearsQuery(Query):
    """Whether the user asked for the list of years."""

    has_year = Button(name="year")


@blueprint.get("")
@requires_role(*READER_ROLES)
@describe_route(_l("Budget"), expect.STAFF_AND_PROJECT_OWNERS)
def index() -> Response | str:
    """List the units' budgets of one fiscal year. Someone who sees only one unit goes straight to its current year."""
    access = current_access(BudgetAccess)
    with reading() as read:
        visible_years = read.session.scalars(select(BudgetYear).where(access.years()).order_by(BudgetYear.unit)).all()
        fiscal_years = sorted({year.fiscal_year for year in visible_years}, reverse=True)
        requested_year = int_cursor("year") or fiscal_year(day_of(read.now))
        selected_year = min(fiscal_years, key=lambda number: abs(number - requested_year), default=None)
        has_single_unit = len({year.unit for year in visible_years}) == 1
        years = [year for year in visible_years if year.fiscal_year == selected_year]
        if has_single_unit and not YearsQuery().has_year:
            endpoint = ".overview" if access.may_read(years[0].unit) else ".projects"
            return redirect(url_for(endpoint, year_id=years[0].id), 303)
        if has_single_unit:
            years = sorted(visible_years, key=lambda year: -year.fiscal_year)
            fiscal_years = []
        readable_ids = [year.id for year in years if access.may_read(year.unit)]
        positions = load_year_positions(read.session, readable_ids, all_sheets=False)
        known_stages = [
            stage
            for stage in labels.STAGES
            if any(getattr(position.total, stage) is not None for position in positions.values())
        ]
        return render_template(
            "budget/index.html",
            years=years,
            fiscal_years=fiscal_years,
            selected_year=selected_year,
            positions=positions,
            names=[*known_stages, "budget"],
        )


@blueprint.get("/<int:year_id>")
@signed_in
@describe_route(_l("Overview"), expect.UNIT_READERS)
def overview(year_id: int) -> str:
    """Show a year's money from the request to the allotments, and all its statements."""
    with reading() as read:
        frame = load_readable_year(read, year_id)
        position = load_year_position(read.session, year_id)
        plan_url = ""
        if frame.year.document_id:
            cycle, unit = read.session.get_one(Document, frame.year.document_id).plan_key.split("/")
            plan_url = url_for("plans.plan", cycle=cycle, unit=unit)
        page = offset_page(
            "page", read.session.scalar(select(func.count()).where(LedgerStatement.year_id == year_id)) or 0
        )
        query = select(LedgerStatement, Withdrawal).outerjoin(Withdrawal).where(LedgerStatement.year_id == year_id)
        query = (
            query.order_by(LedgerStatement.as_of.desc(), LedgerStatement.id.desc()).offset(page.offset).limit(page.size)
        )
        return render_template(
            "budget/overview.html",
            frame=frame,
            position=position,
            plan_url=plan_url,
            # Shows the steps for which the year's process is waiting.
            block=waiting_block(read, YEAR, frame.year),
            rows=read.session.execute(query).all(),
            page=page,
        )


@blueprint.get("/<int:year_id>/history")
@signed_in
@describe_route(_l("History"), expect.UNIT_READERS)
def history(year_id: int) -> str:
    """List who changed a year's records, newest first."""
    with reading() as read:
        frame = load_readable_year(read, year_id)
        query = select(YearEvent).where(YearEvent.year_id == year_id).order_by(YearEvent.id.desc())
        if before := int_cursor("before"):
            query = query.where(YearEvent.id < before)
        events, page = cursor_page("before", read.session.scalars(query.limit(51)).all(), 50, lambda event: event.id)
        names = directory().names_of(read.session, {event.recorded_by for event in events})
        return render_template("budget/history.html", frame=frame, events=events, page=page, names=names)


def install_panels(panels: Panels) -> None:
    """Link a year's tasks to the pages that record their documents, or to the year."""
    panels.contribute(_document_slots, order=10, details=[])
    panels.contribute(_added_step_slots, order=10, details=[])


def _added_step_slots(read: Reading, task: Task) -> Contribution | None:
    """Link a task that an office added to the diagram to its budget year."""
    year = YEAR.record_of_task(read.session, task)
    if year is None or YEAR.action_of(read, task) or not current_access(BudgetAccess).may_read(year.unit):
        return None
    label = _("Budget for fiscal year %(year)s", year=format_year(year.fiscal_year))
    return Contribution("tasks/slots/record.html", {"label": label, "url": url_for("budget.overview", year_id=year.id)})


def _document_slots(read: Reading, task: Task) -> Contribution | None:
    """Link a task that asks for the bill, the act or an allotment to the pages that record it."""
    if (step := requested_step(read, task, RECORD_DOCUMENT)) is None:
        return None
    year, action = step
    if not current_access(BudgetAccess).may_write(year.unit):
        return None
    return Contribution("budget/slots/document.html", {"year_id": year.id, "kind": RECORD_DOCUMENT[action]})
