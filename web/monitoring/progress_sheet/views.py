"""The routes for registering a year, and for importing and downloading its sheet."""

from __future__ import annotations

from typing import Final

from flask import Blueprint, abort, request
from werkzeug.wrappers import Response

from web.budget.layout import writable_frame, year_frame
from web.core.composition import current_access, reading
from web.core.http.downloads import download_sheet
from web.core.http.request_limits import takes_files
from web.core.pagination import int_cursor
from web.core.route_guards import requires_role, signed_in
from web.imports import flow, pages
from web.monitoring.progress_sheet.access import ROLES
from web.monitoring.progress_sheet.importer import SheetImporter
from workflows.budget.permissions import BudgetAccess
from workflows.budget.years import FISCAL_YEARS
from workflows.calendar import day_of
from workflows.core.fiscal_years import fiscal_year
from workflows.monitoring.progress_sheet.prefilled import prefilled_sheet

blueprint: Final = Blueprint("progress_sheet", __name__, url_prefix="/budget")


@blueprint.get("/register")
@requires_role(*ROLES)
def register() -> str:
    """Ask for a fiscal year and its list."""
    return pages.upload_page(_own_importer())


@blueprint.post("/register")
@requires_role(*ROLES)
@takes_files
def read_file() -> Response | tuple[str, int]:
    """Read an uploaded sheet."""
    return flow.upload(_own_importer())


@blueprint.get("/<int:year_id>/sheet")
@signed_in
def upload(year_id: int) -> str:
    """Ask for the next sheet of a year."""
    with reading(hand_on=True) as read:
        year = writable_frame(read, year_id).year
        importer = SheetImporter(read, year.unit, year.fiscal_year)
    return pages.upload_page(importer)


@blueprint.post("/sheets/<int:import_id>")
@signed_in
def apply(import_id: int) -> Response | tuple[str, int]:
    """Import a previewed sheet."""
    with reading() as read:
        importer, stored = flow.open_import(read, import_id)
        if not isinstance(importer, SheetImporter):
            abort(404)
        is_valid = not (stored.is_preview and stored.content) or importer.accepts(read, stored)
    return flow.apply(importer, import_id) if is_valid else (pages.import_page(importer, import_id), 422)


@blueprint.get("/<int:year_id>/sheet.xlsx")
@signed_in
def download(year_id: int) -> Response:
    """Send the year's projects as a sheet to fill in."""
    with reading() as read:
        return download_sheet(prefilled_sheet(read.session, year_frame(read, year_id).year, day_of(read.now)), "xlsx")


def _own_importer() -> SheetImporter:
    access, year = current_access(BudgetAccess), int_cursor("year", request.form) or int_cursor("year") or 0
    unit = min(filter(access.may_write, access.homes), default="")
    with reading(hand_on=True) as read:
        return SheetImporter(read, unit, year if year in FISCAL_YEARS else fiscal_year(day_of(read.now)))
