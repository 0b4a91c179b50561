"""The Monitoring pages, which show one unit's summary or several units side by side.

A unit is a province or cluster. The summary shows the support from partner organisations on a line of its own, apart
from the state's money. A promise is a published answer to citizens that names a project.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from flask import Blueprint, abort, redirect, render_template, url_for
from flask_babel import force_locale
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy import func, select
from werkzeug.wrappers import Response

from saanphaen.web.budget.layout import YearFrame, load_readable_year
from saanphaen.web.budget.ledger.reader_roles import READER_ROLES, READERS
from saanphaen.web.budget.monitoring.overview import comparison, labels, lapsing, sections
from saanphaen.web.budget.monitoring.overview.money import money_section, rows_url
from saanphaen.web.budget.monitoring.overview.sections import SummaryLine
from saanphaen.web.core.composition import Reading, current_access, reading
from saanphaen.web.core.http.downloads import download_sheet
from saanphaen.web.core.inputs import OneOf, Query
from saanphaen.web.core.pagination import int_cursor, offset_page
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import requires_role, signed_in
from saanphaen.workflows.budget.ledger.breakdown import MAIN_PARTS
from saanphaen.workflows.budget.ledger.models import BudgetYear
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.monitoring.national.targets import load_spending_targets
from saanphaen.workflows.budget.monitoring.overview import (
    MonitoringOverview,
    load_monitoring_overviews,
    readable_units,
    years_with_data,
)
from saanphaen.workflows.core import calendar, fiscal_years
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.money import format_baht
from saanphaen.workflows.core.places.geography import NATION, clusters
from saanphaen.workflows.participation.partnerships import queries

blueprint = Blueprint("monitoring", __name__)
set_access_heading(blueprint, "monitoring")
blueprint.record_once(lambda state: state.app.jinja_env.globals.update(summary_words=labels))
# The accepted fiscal years, in the Buddhist era.
_YEARS: Final = range(2500, 2700)


class ComparisonQuery(Query):
    """The column that orders the units. A minus sign reverses the order."""

    sort = OneOf([sign + key for key in ("name", *comparison.SORT_KEYS) for sign in ("", "-")], default="-used")


@blueprint.get("/monitoring")
@requires_role(*READER_ROLES)
@describe_route(_l("Fiscal year"), expect.STAFF_AND_PROJECT_OWNERS)
def index() -> Response | str:
    """Compare the reader's units. With one unit, planners and agencies get its projects, and others its summary."""
    with reading() as read:
        units = readable_units(read.session, current_access(BudgetAccess))
        year = _chosen_year(read, units)
        if len(units) == 1:
            access = current_access(BudgetAccess)
            own_year = select(BudgetYear.id).filter_by(unit=units[0], fiscal_year=year).where(access.years())
            if access.may_write(units[0]) and (year_id := read.session.scalar(own_year)):
                return redirect(url_for("budget.projects", year_id=year_id), 303)
            return _render_summary(read, units[0], year)
        if not units:
            nearest = select(BudgetYear.id).where(current_access(BudgetAccess).years())
            if year_id := read.session.scalar(nearest.order_by(func.abs(BudgetYear.fiscal_year - year)).limit(1)):
                return redirect(url_for("budget.projects", year_id=year_id), 303)
        rows = _compared_units(read, units, year)
        day = max((money.as_of for row in rows if (money := row.money)), default=None)
        return render_template(
            "monitoring/overview/units.html",
            rows=[(row, row.money) for row in rows if row.has_figures],
            units_without_figures=[row.unit for row in rows if not row.has_figures],
            lacks_own_figures=any(
                current_access(BudgetAccess).may_write(row.unit) for row in rows if not row.has_figures
            ),
            year=year,
            years=_year_choices(read, units, year),
            order=ComparisonQuery().sort,
            target=load_spending_targets(read.session, _scope(), year).at(day) if day else None,
            rows_url=rows_url,
            main_parts={name: labels.AMOUNTS[name] for name in MAIN_PARTS},
        )


@blueprint.get("/monitoring/units.<any(csv, xlsx):kind>")
@requires_role(*READERS)
@describe_route(_l("Fiscal year"), expect.STAFF)
def export(kind: str) -> Response:
    """Download the comparison."""
    with reading() as read:
        units = readable_units(read.session, current_access(BudgetAccess))
        year = _chosen_year(read, units)
        return download_sheet(comparison.comparison_sheet(_compared_units(read, units, year), year), kind)


@blueprint.get("/budget/<int:year_id>/summary")
@signed_in
@describe_route(_l("Summary"), expect.UNIT_READERS)
def summary(year_id: int) -> str:
    """Show the summary of a budget year."""
    with reading() as read:
        year = load_readable_year(read, year_id).year
        return _render_summary(read, year.unit, year.fiscal_year)


@blueprint.get("/monitoring/<scope>/<int:fiscal_year>")
@signed_in
@describe_route(_l("Summary"), expect.UNIT_READERS)
def unit(scope: str, fiscal_year: int) -> str:
    """Show the summary of a unit, which need not have a budget year."""
    with reading() as read:
        return _render_summary(read, scope, fiscal_year)


@blueprint.get("/monitoring/<scope>/<int:fiscal_year>/sheet")
@signed_in
@describe_route(_l("Print one sheet"), expect.UNIT_READERS)
def sheet(scope: str, fiscal_year: int) -> Response:
    """Print the summary in Thai, as one page or as an image."""
    from saanphaen.web.budget.monitoring.overview.printed_sheet import build_briefing, download_briefing

    with reading() as read, force_locale("th"):
        overview = _load_overview(read, scope, fiscal_year)
        parts = _sections(read, overview, printed=True)
        if groups := lapsing.shown_groups(read, scope):
            parts["lapsing"] = lapsing.printed_section(groups)
        partners = partner_lines(read, overview)
        briefing = build_briefing(overview, money_section(read, overview), parts, partners, calendar.day_of(read.now))
    return download_briefing(briefing)


@blueprint.get("/budget/<int:year_id>/promises")
@signed_in
@describe_route(_l("Promises to citizens"), expect.UNIT_READERS)
def promises(year_id: int) -> str:
    """List a year's promises with their delivery."""
    with reading() as read:
        frame = load_readable_year(read, year_id)
        overview = _load_overview(read, frame.year.unit, frame.year.fiscal_year)
        rows = sections.promises_with_status(read, overview)
        page = offset_page("page", len(rows))
        values = {"rows": page.slice(rows), "page": page, "projects": overview.projects}
        return render_template("monitoring/overview/promises.html", frame=frame, **values)


def _load_overview(read: Reading, code: str, year: int) -> MonitoringOverview:
    if year not in _YEARS:
        abort(404)
    return load_monitoring_overviews(
        read.session, current_access(BudgetAccess), [code], year, calendar.day_of(read.now)
    )[0]


def _sections(
    read: Reading, overview: MonitoringOverview, *, printed: bool = False
) -> dict[str, sections.MonitoringSection]:
    """Return the sections of the summary, without those that have nothing to say."""
    candidates = {
        "decisions": sections.decisions_section(read, overview, printed=printed),
        "late": sections.late_projects_section(overview),
        "indicators": sections.indicators_section(overview),
        "promises": sections.promises_section(read, overview),
    }
    return {name: section for name, section in candidates.items() if section}


def _render_summary(read: Reading, code: str, year: int) -> str:
    overview = _load_overview(read, code, year)
    return render_template(
        "monitoring/overview/summary.html",
        overview=overview,
        frame=YearFrame(overview.year, current_access(BudgetAccess)) if overview.year else None,
        spending=money_section(read, overview),
        partners=partner_lines(read, overview),
        lapsing=lapsing.shown_groups(read, code),
        sections=_sections(read, overview),
        years=_year_choices(read, [code], year),
        has_ended=year < _current_year(read),
    )


def _current_year(read: Reading) -> int:
    return fiscal_years.fiscal_year(calendar.day_of(read.now))


def _chosen_year(read: Reading, units: Sequence[str]) -> int:
    """Return the requested year, or else the latest that has begun and has data."""
    if (year := int_cursor("year")) and year in _YEARS:
        return year
    current = _current_year(read)
    known_years = years_with_data(read.session, units) if units else ()
    return max((candidate for candidate in known_years if candidate <= current), default=current)


def _year_choices(read: Reading, units: Sequence[str], selected_year: int) -> list[int]:
    """Return up to five selectable years that are nearest to the selected one."""
    known_years = years_with_data(read.session, units) | {selected_year, _current_year(read)}
    return sorted(sorted(known_years, key=lambda year: abs(year - selected_year))[:5])


def _scope() -> str:
    """Return the user's cluster, or else the nation."""
    return min(current_access(BudgetAccess).homes & clusters().keys(), default=NATION)


def _compared_units(read: Reading, units: Sequence[str], year: int) -> list[MonitoringOverview]:
    rows = load_monitoring_overviews(
        read.session, current_access(BudgetAccess), units, year, calendar.day_of(read.now), scope=_scope()
    )
    return comparison.sorted_units(rows, ComparisonQuery().sort)


def partner_lines(read: Reading, overview: MonitoringOverview) -> list[SummaryLine]:
    """Return the totals of the year's commitments, and the number of late ones of any year."""
    unit = overview.unit
    lines = []
    url = url_for("partnerships.commitments", unit=unit, year=overview.fiscal_year)
    for totals in queries.totals_of(
        read.session, queries.in_signed_agreement(unit) & queries.in_year(unit, overview.fiscal_year)
    ):
        cash_text = _(
            "%(delivered)s of %(promised)s baht delivered",
            delivered=format_baht(totals.delivered),
            promised=format_baht(totals.promised),
        )
        in_kind_text = _(
            "Help in kind delivered: %(count)s of %(total)s", count=totals.fulfilled_count, total=totals.commitments
        )
        lines.append(SummaryLine(in_kind_text if totals.in_kind else cash_text, url))
    if late := queries.late_count(read.session, unit, day_of(read.now)):
        url = url_for("partnerships.commitments", unit=unit, late=1)
        lines.append(SummaryLine(_("Overdue commitments: %(count)s", count=late), url, tone="late"))
    return [SummaryLine(_("Partners, outside the budget")), *lines] if lines else []
