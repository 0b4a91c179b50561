"""The public CSV and JSON files on the progress and spending of a fiscal year's projects.

They are built from a released year, which is a snapshot that the unit has published. Their URLs stay the same from one
release to the next.
"""

from __future__ import annotations

from collections.abc import Iterator
from decimal import Decimal
from typing import Any, Final

import orjson
from flask import Response
from flask_babel import lazy_gettext as _l

from saanphaen.web.budget.monitoring.releases.labels import district_name
from saanphaen.web.core.composition import reading
from saanphaen.web.core.http.downloads import download, download_sheet
from saanphaen.web.core.permissions import expect
from saanphaen.web.core.permissions.access_expectations import describe_route
from saanphaen.web.core.permissions.route_guards import public
from saanphaen.web.public.blueprint import blueprint, cacheable_response
from saanphaen.web.public.delivery.views import YEAR_PATH, requested_release
from saanphaen.web.public.output_masking import masked
from saanphaen.workflows.budget.ledger.breakdown import EXCESSES, MAIN_PARTS, PARTS, BudgetBreakdown
from saanphaen.workflows.budget.ledger.states import ProjectState
from saanphaen.workflows.budget.monitoring.releases.queries import ReleasedYear
from saanphaen.workflows.budget.monitoring.releases.snapshot import OUTSIDE, ReleasedProject, holds_money
from saanphaen.workflows.budget.monitoring.reports.states import Milestone
from saanphaen.workflows.budget.monitoring.reports.status import COMPLETE
from saanphaen.workflows.core.money import to_fixed_baht
from saanphaen.workflows.core.numbers import format_plain
from saanphaen.workflows.core.spreadsheets import ExportSheet, Value

_PROGRESS: Final = ("percent", "late", "reported_on", "expected_end", "finished_on", "outputs", "spending_on")
_CONTRACT: Final = ("number", "contractor", "signed_on", "ends_on", "cancelled_on")
_LAST_COLUMNS: Final = ("returned_baht", "lapsed_baht", "project_status")  # The others keep their positions.
_SPAN_COLUMNS: Final = ("planned_end", "original_planned_end")
_Row = dict[str, Any]


@blueprint.get(f"{YEAR_PATH}/<any(projects, districts):table>.csv")
@public
@describe_route(_l("Download for Excel (CSV)"), expect.PUBLIC_PLAN)
def delivery_csv(unit: str, fiscal_year: int, table: str) -> Response:
    """Send a row for each activity or each district. Either table adds up to the year's total."""
    with reading() as read:
        release = masked(requested_release(read.session, unit, fiscal_year))
    rows = [
        _release_fields(release) | row for row in (_activity_rows if table == "projects" else _district_rows)(release)
    ]
    columns = sorted(
        rows[0], key=lambda name: (name in _SPAN_COLUMNS, name.removesuffix("_baht") in EXCESSES, name in _LAST_COLUMNS)
    )
    cells = ([_cell(row.get(name)) for name in columns] for row in rows)
    return cacheable_response(
        download_sheet(ExportSheet(f"{table}-{release.unit}-{fiscal_year}", columns, cells), "csv")
    )


@blueprint.get(f"{YEAR_PATH}.json")
@public
@describe_route(_l("Download released data as JSON"), expect.PUBLIC_PLAN)
def delivery_json(unit: str, fiscal_year: int) -> Response:
    """Send the total, the districts and the projects."""
    with reading() as read:
        release = masked(requested_release(read.session, unit, fiscal_year))
    projects = [
        _project_fields(project)
        | _baht_fields(project.money())
        | {"activities": _project_activities(project), "contracts": _project_contracts(project)}
        for project in release.snapshot.projects
    ]
    body = {
        "total": _baht_fields(release.snapshot.total),
        "districts": list(_district_rows(release)),
        "projects": projects,
    }
    data = orjson.dumps(_release_fields(release) | body, default=lambda number: orjson.Fragment(format_plain(number)))
    return cacheable_response(
        download(data, f"delivery-{release.unit}-{fiscal_year}.json", "application/json", inline=True)
    )


def _release_fields(release: ReleasedYear) -> _Row:
    dates = {"budget_on": release.snapshot.budget_on, "spending_on": release.snapshot.spending_on}
    return {"unit": release.unit, "fiscal_year": release.fiscal_year, "released_on": release.day, **dates}


def _baht_fields(money: BudgetBreakdown) -> _Row:
    return {f"{name}_baht": to_fixed_baht(getattr(money, name)) for name in ("budget", *MAIN_PARTS, *PARTS, *EXCESSES)}


def _district_fields(code: str, money: BudgetBreakdown) -> _Row:
    return {"district": code, "district_name": district_name(code), **_baht_fields(money)}


def _project_fields(project: ReleasedProject) -> _Row:
    progress: _Row = {"status": ProjectState.CANCELLED if project.cancelled else project.milestone}
    progress |= {name: getattr(project, name) for name in _PROGRESS}
    progress["project_status"] = project.status
    progress["planned_end"] = project.span.end if project.span else None
    progress["original_planned_end"] = project.span.original_end if project.span else None
    if progress["status"] is None and project.percent is not None:
        started = Milestone.HALF if 2 * project.percent >= COMPLETE else Milestone.STARTED
        progress["status"] = started if project.percent else Milestone.NOT_STARTED
    if not (project.late or project.expected_end):
        progress["late"] = None
    return {"project_id": project.id, "project": project.name, "owner": project.owner, **progress}


def _project_activities(project: ReleasedProject) -> list[_Row]:
    return [
        {"activity": activity.name, **_district_fields(activity.district, activity.money)}
        for activity in project.activities
    ]


def _project_contracts(project: ReleasedProject) -> list[_Row]:
    return [
        {
            **{name: getattr(contract, name) or None for name in _CONTRACT},
            "value_baht": to_fixed_baht(contract.value),
            "shares": [{"fiscal_year": year, "amount_baht": to_fixed_baht(satang)} for year, satang in contract.shares],
        }
        for contract in project.contracts
    ]


def _district_rows(release: ReleasedYear) -> Iterator[_Row]:
    return (_district_fields(*district) for district in release.snapshot.districts.items())


def _activity_rows(release: ReleasedYear) -> Iterator[_Row]:
    for project in release.snapshot.projects:
        yield from (_project_fields(project) | activity_row for activity_row in _project_activities(project))
    # Add the money that belongs to none of the listed projects, so that the rows add up to the total.
    if holds_money(release.snapshot.outside):
        yield _district_fields(OUTSIDE, release.snapshot.outside)


def _cell(value: Value) -> Value:
    """Write dates and booleans as the JSON file does."""
    return value if value is None or isinstance(value, str | Decimal) else str(value).lower()
