"""The spending pages, including the import of the Comptroller General's weekly report.

That report is the control total with which a unit's own ledger is compared. Routes without a budget year take
`fiscal_year` and `scope`, which is a province, a cluster or the nation, from the query.
"""

from __future__ import annotations

from typing import Any, Final, Self

from flask import Blueprint, abort, redirect, render_template, url_for
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l
from sqlalchemy.orm import Session
from typing_extensions import override
from werkzeug.wrappers import Response

from saanphaen.engine import UnitOfWork
from saanphaen.web.budget.layout import load_readable_year
from saanphaen.web.budget.ledger.reader_roles import READERS
from saanphaen.web.budget.monitoring.spending import page
from saanphaen.web.budget.monitoring.spending.forms import SLOTS, TargetsForm
from saanphaen.web.budget.monitoring.withdrawal_figures import report_figures
from saanphaen.web.core.composition import Reading, current_access, reading
from saanphaen.web.core.forms.confirmations import confirm_edit
from saanphaen.web.core.http.downloads import download_sheet
from saanphaen.web.core.http.request_limits import takes_files
from saanphaen.web.core.inputs import Action, Code, OneOf, Parameter, Query, SearchText
from saanphaen.web.core.pagination import int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import requires_role, signed_in
from saanphaen.web.core.text.imports.interpretation import value_label
from saanphaen.web.core.text.imports.spending import spending_message
from saanphaen.web.imports import flow, pages
from saanphaen.web.imports.importer import SHEET_ENDINGS, Importer, ImportPage, UploadOptions
from saanphaen.workflows.budget.ledger.breakdown import budget_breakdown
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess
from saanphaen.workflows.budget.ledger.years import find_year
from saanphaen.workflows.budget.monitoring.national import imports
from saanphaen.workflows.budget.monitoring.national.commands import NATIONAL_ROLES, lock_scope, may_record, set_targets
from saanphaen.workflows.budget.monitoring.national.figures import (
    NationalReport,
    compare_with_control,
    latest_report,
    national_spending_history,
)
from saanphaen.workflows.budget.monitoring.national.targets import MONTHS, load_spending_targets
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import fiscal_month_end, fiscal_year
from saanphaen.workflows.core.places.geography import NATION, clusters, provinces
from saanphaen.workflows.imports.models import ImportKind, StoredImport
from saanphaen.workflows.imports.readers.interpretation.choices import Aspect
from saanphaen.workflows.imports.readers.values.scales import MONEY_UNITS
from saanphaen.workflows.imports.store import ParsedFile, outcome_of

blueprint: Final = Blueprint("spending", __name__)
set_access_heading(blueprint, "budget")
_RECORDING_ROLES = ("province_strategy", "cluster_office", *NATIONAL_ROLES)

# The accepted fiscal years, in the Buddhist era.
_YEARS: Final = range(2500, 2700)


class SpendingQuery(Query):
    """The unit whose figures are shown, and the figure that ranks the units."""

    scope = Code()
    measure = OneOf(page.MEASURES, default=next(iter(page.MEASURES)))
    expense = OneOf(page.EXPENSES, default=next(iter(page.EXPENSES)))


class ReportOptions(UploadOptions):
    """The sheet, date and unit of money to use instead of those that the reader finds."""

    sheet = SearchText()
    as_of = SearchText()
    money_unit = OneOf(MONEY_UNITS)


class ReportAnswers(Action):
    """The tick with which the user confirms the doubtful figures of a report."""

    confirmed = Parameter(str, default="")


class SpendingImporter(Importer):
    """Imports a report for the unit in which the user works."""

    kind = ImportKind.SPENDING
    title = _l("Import the Comptroller General's report")
    can_read_hidden = True
    file_extensions = SHEET_ENDINGS

    def __init__(self, scope: str = "") -> None:
        access = current_access(BudgetAccess)
        allowed = (unit for unit in ([scope] if scope else sorted(access.homes)) if may_record(access, unit))
        self.scope = next(allowed, "") or abort(404)

    @classmethod
    @override
    def for_scope(cls, _read: Reading, scope: str, /) -> Self:
        return cls(scope)

    @override
    def undo_figures(self, session: Session, stored: StoredImport, /) -> dict[str, str]:
        return report_figures(self.scope, outcome_of(stored)["fiscal_year"], session)

    @override
    def url(self, import_id: int | None = None, /) -> str:
        return url_for("imports.show", import_id=import_id) if import_id else url_for("spending.upload")

    @override
    def form(self, _read: Reading, /) -> ImportPage:
        money_units = {unit: value_label(Aspect.MONEY_UNIT, unit, self.kind) for unit in MONEY_UNITS}
        return ImportPage("monitoring/spending/upload.html", {"money_units": money_units, "sent": ReportOptions()})

    @override
    def read(self, read: Reading, _name: str, file: bytes, /) -> ParsedFile:
        sent = ReportOptions()
        return imports.read_report(
            file,
            self.scope,
            read.now,
            sheet_name=sent.sheet,
            money_unit=sent.money_unit,
            as_of=sent.as_of,
            with_hidden=sent.with_hidden,
        )

    @override
    def preview(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        from saanphaen.web.core.text.imports.spending_sources import describe_sources

        file, fiscal_year, report = imports.load_report_preview(stored)
        context = {
            "report": report,
            "sources": describe_sources(file),
            "year_number": fiscal_year,
            "spending": page,
            "latest": latest_report(read.session, self.scope, fiscal_year),
            "notices": [spending_message(code, text) for code, text in file.notices.items() if code not in file.doubts],
            "doubts": [spending_message(code, text) for code, text in file.doubts.items()],
        }
        return ImportPage("monitoring/spending/preview.html", context)

    @override
    def lock(self, uow: UnitOfWork, /) -> None:
        lock_scope(uow, self.scope)

    @override
    def apply(self, uow: UnitOfWork, stored: StoredImport, /) -> None:
        imports.apply_report(uow, stored, is_confirmed=bool(ReportAnswers().confirmed))

    @override
    def result(self, read: Reading, stored: StoredImport, /) -> ImportPage:
        outcome = outcome_of(stored)
        year = find_year(read.session, self.scope, outcome["fiscal_year"])
        return ImportPage("monitoring/spending/result.html", {"outcome": outcome, "year": year})


@blueprint.get("/budget/<int:year_id>/spending")
@signed_in
@describe_route(_l("Spending"), expect.UNIT_READERS)
def year(year_id: int) -> str:
    """Show the unit's own figures beside the Comptroller General's, the targets and the other units."""
    with reading() as read:
        frame = load_readable_year(read, year_id)
        key = (read.session, frame.year.unit, frame.year.fiscal_year)
        report = latest_report(*key)
        control = report.units.get(frame.year.unit) if report else None
        money = budget_breakdown(frame.ledger(read))
        return render_template(
            "monitoring/spending/year.html",
            frame=frame,
            spending=page,
            position=frame.ledger(read),
            money=money,
            report=report,
            control=control,
            compared=compare_with_control(money, control),
            history=national_spending_history(*key),
            targets=load_spending_targets(*key),
        )


@blueprint.get("/spending")
@requires_role(*READERS)
@describe_route(_l("Spending of all provinces and clusters"), expect.STAFF)
def units() -> str:
    """Rank all provinces and clusters."""
    query = SpendingQuery()
    with reading() as read:
        scope, year_number = _scope_and_year(read)
        return render_template(
            "monitoring/spending/units.html",
            report=latest_report(read.session, scope, year_number),
            measure=query.measure,
            expense=query.expense,
            **_context(read, scope, year_number),
        )


@blueprint.get("/spending/units.<any(csv, xlsx):kind>")
@requires_role(*READERS)
@describe_route(_l("Spending of all provinces and clusters"), expect.STAFF)
def export(kind: str) -> Response:
    """Download the ranking of all provinces and clusters."""
    query = SpendingQuery()
    with reading() as read:
        report = latest_report(read.session, *_scope_and_year(read)) or NationalReport(0, "", day_of(read.now), "", {})
        sheet = page.sheet(report, query.measure, query.expense)
        return download_sheet(sheet, kind)


@blueprint.get("/spending/targets")
@requires_role(*READERS)
@describe_route(_l("National spending targets"), expect.STAFF)
def targets() -> str:
    """Show a year's targets with their sources. Users who may revise them get a form."""
    with reading() as read:
        return _targets_page(read)


@blueprint.post("/spending/targets")
@requires_role(*_RECORDING_ROLES)
@describe_route(_l("Save the targets"), expect.SPENDING_RECORDERS.checked)
def save_targets() -> Response | tuple[str, int]:
    """Save the targets that the user has changed."""
    with reading() as read:
        scope, year_number = _scope_and_year(read)
        if not may_record(current_access(BudgetAccess), scope):
            abort(403)
        form = TargetsForm(scope, year_number, load_spending_targets(read.session, scope, year_number))

    if saved := form.submit(lambda uow: set_targets(uow, scope, year_number, form.changed(uow), form.values["source"])):
        confirm_edit(saved.result, _("The targets were saved."))
        return redirect(url_for(".targets", scope=scope, fiscal_year=year_number), 303)
    with reading() as read:
        return _targets_page(read, form), form.status


@blueprint.get("/spending/import")
@requires_role(*_RECORDING_ROLES)
@describe_route(_l("Import the Comptroller General's report"), expect.SPENDING_RECORDERS)
def upload() -> str:
    """Ask for the report."""
    return pages.upload_page(SpendingImporter())


@blueprint.post("/spending/import")
@requires_role(*_RECORDING_ROLES)
@takes_files
@describe_route(_l("Preview file"), expect.SPENDING_RECORDERS.checked)
def read_file() -> Response | tuple[str, int]:
    """Read an uploaded report."""
    return flow.upload(SpendingImporter())


@blueprint.post("/spending/import/<int:import_id>")
@signed_in
@describe_route(_l("Import the report"), expect.PRIVATE_TO_PLANNERS)
def apply(import_id: int) -> Response:
    """Record a previewed report."""
    return flow.apply(SpendingImporter(), import_id)


def _scope_and_year(read: Reading) -> tuple[str, int]:
    access = current_access(BudgetAccess)
    known_units = {*provinces(), *clusters()}
    scope = SpendingQuery().scope or min(access.homes & known_units, default=NATION)
    if scope != NATION and not (scope in known_units and access.may_read(scope)):
        abort(404)
    year_number = int_cursor("fiscal_year") or 0
    return scope, year_number if year_number in _YEARS else fiscal_year(day_of(read.now))


def _context(read: Reading, scope: str, year_number: int) -> dict[str, Any]:
    access = current_access(BudgetAccess)
    return {
        "scope": scope,
        "year_number": year_number,
        "spending": page,
        "may_record": may_record(access, scope),
        "year": find_year(read.session, scope, year_number),
        "targets": load_spending_targets(read.session, scope, year_number),
    }


def _targets_page(read: Reading, form: TargetsForm | None = None) -> str:
    scope, year_number = _scope_and_year(read)
    months = {fiscal_month_end(year_number, month): [slot for slot in SLOTS if slot.month == month] for month in MONTHS}
    context = _context(read, scope, year_number)
    form = form or TargetsForm(scope, year_number, context["targets"])
    return render_template("monitoring/spending/targets.html", months=months, form=form, **context)
