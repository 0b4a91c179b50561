"""The pages that list data requests, show the reply to one, and download its workbook.

A data request asks an office for statistics for the data catalogue of a province or cluster.
"""

from __future__ import annotations

from flask import Blueprint, Response, abort, g, render_template
from flask_babel import gettext as _
from flask_babel import lazy_gettext as _l

from saanphaen.engine import Task
from saanphaen.web.core.composition import Reading, current_access, current_or_new_reading, present_user, reading
from saanphaen.web.core.http.downloads import download
from saanphaen.web.core.pagination import cursor_page, int_cursor
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route, set_access_heading
from saanphaen.web.core.permissions.route_guards import requires_role, signed_in
from saanphaen.web.core.permissions.visibility import may_open_task
from saanphaen.web.data.catalogues import READER_ROLES, current_catalogue
from saanphaen.web.plans.data_requests.notes import note_text
from saanphaen.web.plans.data_requests.tables import build_period_tables, sheets_of
from saanphaen.web.plans.data_requests.task_page import grid_widget_for_task
from saanphaen.workflows.core.files.kinds import XLSX
from saanphaen.workflows.core.spreadsheets import as_workbook
from saanphaen.workflows.data.permissions import DataAccess
from saanphaen.workflows.organization.units import get_unit
from saanphaen.workflows.plans.data_requests.answers import CellAnswer
from saanphaen.workflows.plans.data_requests.grid import load_grid
from saanphaen.workflows.plans.data_requests.models import DataRequest
from saanphaen.workflows.plans.data_requests.queries import (
    PAGE_SIZE,
    current_values,
    disputed_numbers,
    readable_request,
    recent_requests,
    requests_of_plan,
)

blueprint = Blueprint("data_requests", __name__, url_prefix="/data/requests")
set_access_heading(blueprint, "data")


@blueprint.get("")
@requires_role(*READER_ROLES)
@describe_route(_l("Data requests"), expect.CATALOGUE_READERS)
def index() -> str:
    """List the requests of a catalogue, newest first."""
    with reading() as read:
        unit = current_catalogue(read)
        rows = recent_requests(read.session, unit, int_cursor("before"))
        requests, page = cursor_page("before", rows, PAGE_SIZE, lambda row: row[0].id)
        return render_template("data/requests/index.html", unit=unit, requests=requests, page=page)


@blueprint.get("/<int:request_id>")
@signed_in
@describe_route(_l("View the answers to a data request"), expect.MEASURE_READERS)
def show(request_id: int) -> str:
    """Show a request's answered and missing figures."""
    with reading() as read:
        data_request = _readable_request_or_404(read, request_id)
        rows = load_grid(read.session, data_request)
        is_open = data_request.closed_at is None and data_request.task_id is not None
        return render_template(
            "data/requests/show.html",
            asked=data_request,
            office=get_unit(read.session, data_request.office).name_th,
            tables=build_period_tables(rows),
            current=current_values(read.session, data_request, rows),
            answers={key: CellAnswer.from_stored(text) for key, text in data_request.answers.items()},
            disputed=disputed_numbers(read.session, data_request),
            note_text=note_text,
            may_edit=current_access(DataAccess).may_edit,
            may_record=is_open
            and data_request.plan_key
            and current_access(DataAccess).may_manage(data_request.catalogue),
            opens_task=is_open and may_open_task(read, present_user(), data_request.task_id or ""),
        )


@blueprint.get("/<int:request_id>/grid.xlsx")
@signed_in
@describe_route(_l("Download the table for Excel"), expect.MEASURE_READERS)
def workbook(request_id: int) -> Response:
    """Download the empty grid, to be filled in and loaded into the task."""
    with reading() as read:
        data_request = _readable_request_or_404(read, request_id)
        content = as_workbook(sheets_of(build_period_tables(load_grid(read.session, data_request))))
        name = f"{_('Requested figures')} {get_unit(read.session, data_request.office).name_th}.xlsx"
    return download(content, name, XLSX, ascii_name=f"data-request-{request_id}.xlsx")


@blueprint.app_template_global()
def answered_request(plan_key: str, office: str) -> dict[str, int] | None:
    """Return the id and counts of the request that an office answered for a plan, if the user may read it."""
    by_plan: dict[str, dict[str, dict[str, int]]] = g.setdefault("answered_requests", {})
    if plan_key not in by_plan:
        with current_or_new_reading() as read:
            by_plan[plan_key] = {
                data_request.office: {
                    "id": data_request.id,
                    "answered": data_request.answered,
                    "asked": data_request.asked,
                }
                for data_request, _name in requests_of_plan(read.session, plan_key)
                if data_request.answered_at and current_access(DataAccess).may_read(data_request.catalogue)
            }
    return by_plan[plan_key].get(office)


@blueprint.app_template_global()
def attached_grids(task: Task) -> list[str]:
    """Return the hashes of a task's attachments that are the workbook of its request."""
    with current_or_new_reading() as read:
        grid = grid_widget_for_task(read, task)
        return list(grid.attached_grids()) if grid else []


def _readable_request_or_404(read: Reading, request_id: int) -> DataRequest:
    return readable_request(read.session, request_id, current_access(DataAccess)) or abort(404)
