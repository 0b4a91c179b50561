"""The table of a year's projects, and its export."""

from __future__ import annotations

from flask import Blueprint, render_template
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from werkzeug.wrappers import Response

from saanphaen.web.budget.labels import EXCESSES, PARTS, STATUSES
from saanphaen.web.budget.layout import YearFrame, load_readable_year
from saanphaen.web.budget.ledger.copy_sheet import copy_fields, copy_sheet
from saanphaen.web.budget.ledger.labels import AMOUNTS
from saanphaen.web.budget.ledger.project_actions import PROJECT_ACTIONS
from saanphaen.web.budget.ledger.project_page import correct, project
from saanphaen.web.budget.ledger.project_table import ProjectFilters, ProjectTable
from saanphaen.web.budget.ledger.schedule_page import schedule
from saanphaen.web.core.composition import Reading, reading
from saanphaen.web.core.http.downloads import download_sheet
from saanphaen.web.core.pagination import offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import signed_in
from saanphaen.web.core.text.plan_content import SCHEMES
from saanphaen.workflows.budget.ledger.balances import BudgetPosition, YearPosition
from saanphaen.workflows.budget.ledger.breakdown import budget_breakdown
from saanphaen.workflows.budget.ledger.spans import load_spans
from saanphaen.workflows.budget.monitoring.national.figures import latest_report
from saanphaen.workflows.budget.monitoring.national.targets import SpendingTarget, load_spending_targets
from saanphaen.workflows.budget.monitoring.overview import (
    MonitoringOverview,
    UnitMoney,
    money_from_ledger,
    money_from_national_report,
)
from saanphaen.workflows.budget.monitoring.project_rows import ProjectSummary
from saanphaen.workflows.budget.monitoring.signals.queries import open_signals, project_warnings
from saanphaen.workflows.budget.project_changes.proposals import why_not_request_change
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.money import to_baht
from saanphaen.workflows.core.places.area_names import thai_area_name
from saanphaen.workflows.core.spreadsheets import ExportSheet, Value


def add_routes(blueprint: Blueprint) -> None:
    """Add the pages about projects to the ledger's blueprint."""
    blueprint.get("/<int:year_id>/projects")(projects)
    blueprint.get("/<int:year_id>/projects.<any(csv, xlsx):kind>")(export)
    blueprint.get("/<int:year_id>/projects/<int:project_id>")(project)
    blueprint.post("/<int:year_id>/projects/<int:project_id>")(correct)
    blueprint.route("/<int:year_id>/projects/<int:project_id>/schedule", methods=["GET", "POST"])(schedule)
    blueprint.get("/<int:year_id>/projects/<int:project_id>/copy")(copy_fields)
    blueprint.get("/<int:year_id>/copy.xlsx")(copy_sheet)


@signed_in
@describe_route(_l("Projects"), expect.UNIT_READERS)
def projects(year_id: int) -> str:
    """Show each project's status and money, with the projects in trouble first."""
    with reading() as read:
        frame = load_readable_year(read, year_id, require_full_access=False)
        table = ProjectTable(read, frame)
        if action_key := ProjectFilters().action_key:
            return _render_choice(read, frame, table, action_key)
        page = offset_page("page", len(table.rows))
        signals = open_signals(read.session, [year_id], with_decisions=True)[year_id] if frame.reads_all else []
        warnings = project_warnings(signals, day_of(read.now))
        own = money_from_ledger(table.ledger) if table.is_whole_year else None
        return render_template(
            "budget/projects.html",
            frame=frame,
            table=table,
            groups=table.groups(page, warnings),
            budget_warnings=[signal for signal in signals if not signal.count and not signal.is_opportunity],
            target=_national_target(read, frame, table.ledger, own) if own else None,
            differing_control=_differing_control(read, frame, own) if own else None,
            may_use_leftover=bool(table.ledger.pool.available) and not why_not_request_change(frame.access, frame.year),
            page=page,
        )


@signed_in
@describe_route(_l("Projects"), expect.UNIT_READERS)
def export(year_id: int, kind: str) -> Response:
    """Download the same table in order of rank, with all amounts in baht."""
    with reading() as read:
        frame = load_readable_year(read, year_id, require_full_access=False)
        table = ProjectTable(read, frame)
        headings = [_("Project"), _("Rank"), _("Code"), _("Responsible office"), _("Development issue"), _("District")]
        headings += [_("Status"), *SCHEMES.values()]
        ends = {key: span.end for key, span in load_spans(read.session, [year_id]).work.items()}
        rows = [[*_details(row), *_amounts(table.ledger, row.position), ends.get(row.project.id)] for row in table.rows]
        gap = [None] * (len(headings) - 1)
        rows += [[name, *gap, *_amounts(table.ledger, position), None] for name, position in table.outside_projects]
        headings += [f"{label} ({_('baht')})" for label in AMOUNTS.values()]
        headings.append(_("Planned end"))
        return download_sheet(ExportSheet(f"budget-{frame.year.fiscal_year}-{frame.year.unit}", headings, rows), kind)


def _national_target(read: Reading, frame: YearFrame, ledger: YearPosition, own: UnitMoney) -> SpendingTarget | None:
    if own.used is None or ledger.settled:
        return None
    return load_spending_targets(read.session, frame.year.unit, frame.year.fiscal_year).at(own.as_of)


def _differing_control(read: Reading, frame: YearFrame, own: UnitMoney) -> UnitMoney | None:
    """Return the Comptroller General's figures if they differ from the unit's own."""
    year = frame.year
    control = money_from_national_report(latest_report(read.session, year.unit, year.fiscal_year), year.unit)
    overview = MonitoringOverview(year.unit, year.fiscal_year, control, indicators=None, own=own)
    return control if overview.comparable_differences else None


def _render_choice(read: Reading, frame: YearFrame, table: ProjectTable, action_key: str) -> str:
    """List the projects to which an action applies, each with a link to its form."""
    action = PROJECT_ACTIONS[action_key]
    rows = [row for row in table.rows if action.applies(read, frame, row.project)]
    page = offset_page("page", len(rows))
    return render_template(
        "budget/choose_project.html",
        frame=frame,
        action=action,
        action_key=action_key,
        query=table.query,
        rows=page.slice(rows),
        page=page,
    )


def _details(row: ProjectSummary) -> list[Value]:
    return [
        row.project.name,
        row.project.rank,
        row.project.code,
        row.project.owner_name,
        row.project.issue_name,
        thai_area_name(row.project.district),
        str(STATUSES[row.status]),
        *map(row.project.codes.get, SCHEMES),
    ]


def _amounts(ledger: YearPosition, position: BudgetPosition) -> list[Value]:
    money = budget_breakdown(ledger, position)
    return [to_baht(getattr(money if name in PARTS or name in EXCESSES else position, name)) for name in AMOUNTS]
