"""The CSV and JSON files of a released year. Their URLs stay the same from one release to the next."""

from __future__ import annotations

from collections.abc import Iterator
from decimal import Decimal
from typing import Any, Final

import orjson
from flask import Response

from web.budget.monitoring.releases.labels import district_name
from web.core.composition import reading
from web.core.http.downloads import download, download_sheet
from web.core.permissions.route_guards import public
from web.public.blueprint import blueprint, shared
from web.public.delivery.views import YEAR, requested_release
from web.public.gate import masked
from workflows.budget.ledger.breakdown import MAIN_PARTS, PARTS, Breakdown
from workflows.budget.ledger.states import State
from workflows.budget.monitoring.releases.queries import Released
from workflows.budget.monitoring.releases.snapshot import OUTSIDE, Project, holds_money
from workflows.budget.monitoring.reports.states import Milestone
from workflows.budget.monitoring.reports.status import COMPLETE
from workflows.core.money import to_fixed_baht
from workflows.core.numbers import format_plain
from workflows.core.spreadsheets import Sheet, Value

_PROGRESS: Final = ("percent", "late", "reported_on", "expected_end", "finished_on", "outputs", "spending_on")
_LAST_COLUMNS: Final = ("returned_baht", "lapsed_baht", "project_status")  # The others keep their positions.
_Row = dict[str, Any]


@blueprint.get(f"{YEAR}/<any(projects, districts):table>.csv")
@public
def delivery_csv(unit: str, fiscal_year: int, table: str) -> Response:
    """Send a row for each activity or each district. Either table adds up to the year's total."""
    with reading() as read:
        release = masked(requested_release(read.session, unit, fiscal_year))
    rows = [_head(release) | row for row in (_activities if table == "projects" else _districts)(release)]
    columns = sorted(rows[0], key=lambda name: name in _LAST_COLUMNS)
    cells = ([_cell(row.get(name)) for name in columns] for row in rows)
    return shared(download_sheet(Sheet(f"{table}-{release.unit}-{fiscal_year}", columns, cells), "csv"))


@blueprint.get(f"{YEAR}.json")
@public
def delivery_json(unit: str, fiscal_year: int) -> Response:
    """Send the total, the districts and the projects."""
    with reading() as read:
        release = masked(requested_release(read.session, unit, fiscal_year))
    projects = [
        _project(project) | _baht(project.money()) | {"activities": _parts(project)}
        for project in release.snapshot.projects
    ]
    body = {"total": _baht(release.snapshot.total), "districts": list(_districts(release)), "projects": projects}
    data = orjson.dumps(_head(release) | body, default=lambda number: orjson.Fragment(format_plain(number)))
    return shared(download(data, f"delivery-{release.unit}-{fiscal_year}.json", "application/json", inline=True))


def _head(release: Released) -> _Row:
    dates = {"budget_on": release.snapshot.budget_on, "spending_on": release.snapshot.spending_on}
    return {"unit": release.unit, "fiscal_year": release.fiscal_year, "released_on": release.day, **dates}


def _baht(money: Breakdown) -> _Row:
    amounts = {name: getattr(money, name) for name in ("budget", *MAIN_PARTS)}
    amounts["returned_or_lapsed"] = money.returned + money.lapsed
    amounts |= {name: getattr(money, name) for name in PARTS}
    return {f"{name}_baht": to_fixed_baht(satang) for name, satang in amounts.items()}


def _placed(code: str, money: Breakdown) -> _Row:
    return {"district": code, "district_name": district_name(code), **_baht(money)}


def _project(project: Project) -> _Row:
    progress: _Row = {"status": State.CANCELLED if project.cancelled else project.milestone}
    progress |= {name: getattr(project, name) for name in _PROGRESS}
    progress["project_status"] = project.status
    if progress["status"] is None and project.percent is not None:
        started = Milestone.HALF if 2 * project.percent >= COMPLETE else Milestone.STARTED
        progress["status"] = started if project.percent else Milestone.NOT_STARTED
    if not (project.late or project.expected_end):
        progress["late"] = None
    return {"project_id": project.id, "project": project.name, "owner": project.owner, **progress}


def _parts(project: Project) -> list[_Row]:
    return [
        {"activity": activity.name, **_placed(activity.district, activity.money)} for activity in project.activities
    ]


def _districts(release: Released) -> Iterator[_Row]:
    return (_placed(*district) for district in release.snapshot.districts.items())


def _activities(release: Released) -> Iterator[_Row]:
    for project in release.snapshot.projects:
        yield from (_project(project) | activity_row for activity_row in _parts(project))
    if holds_money(release.snapshot.outside):
        yield _placed(OUTSIDE, release.snapshot.outside)


def _cell(value: Value) -> Value:
    """Write dates and booleans as the JSON file does."""
    return value if value is None or isinstance(value, str | Decimal) else str(value).lower()
