"""Upgrades snapshots in the older format, which lacks statuses and combines returned and lapsed money.

A release stores a JSON snapshot of a budget year's projects and money for the public site.
"""

from __future__ import annotations

import datetime as dt
from collections import Counter
from typing import Any

import orjson
from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen.workflows.budget.ledger.breakdown import BudgetBreakdown, sum_breakdowns
from saanphaen.workflows.budget.ledger.models import BudgetYear, Movement, YearActivity
from saanphaen.workflows.budget.ledger.states import MovementKind, ProjectState
from saanphaen.workflows.budget.monitoring.project_status import decide_status
from saanphaen.workflows.budget.monitoring.releases.models import DeliveryRelease
from saanphaen.workflows.budget.monitoring.reports.status import ReportedStatus
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import fiscal_year_end


def current_content(session: Session, release: DeliveryRelease) -> str:
    """Return a release's JSON in the current format. The stored text and the released amounts do not change."""
    if '"returned_or_lapsed":' not in release.content:
        return release.content
    snapshot = orjson.loads(release.content)
    returned = _returned_by_project(session, release)
    year_end = fiscal_year_end(session.get_one(BudgetYear, release.year_id).fiscal_year)
    for project in snapshot["projects"]:
        for activity in project["activities"]:
            returned[project["id"]] -= _split_returned_and_lapsed(activity["money"], returned[project["id"]])
        _add_status(project, day_of(release.recorded_at), year_end)
    _split_returned_and_lapsed(snapshot["outside"], returned.total())
    return orjson.dumps(snapshot).decode()


def _returned_by_project(session: Session, release: DeliveryRelease) -> Counter[int | None]:
    """Return the money that each project had returned at the time of the release.

    Today's ledger can supply this, because movements never change.
    """
    query = (
        select(YearActivity.project_id, Movement.amount)
        .outerjoin_from(Movement, YearActivity, YearActivity.id == Movement.source_id)
        .where(Movement.year_id == release.year_id, Movement.kind == MovementKind.RETURN)
        .where(Movement.recorded_at <= release.recorded_at)
    )
    returned: Counter[int | None] = Counter()
    for project_id, satang in session.execute(query):
        returned[project_id] += satang
    return returned


def _split_returned_and_lapsed(money: dict[str, Any], returned: int) -> int:
    """Count up to `returned` satang as returned and the rest as lapsed, and return the returned part."""
    both = money.pop("returned_or_lapsed") or 0
    returned = min(both, returned)
    money.update(returned=returned, lapsed=both - returned)
    return returned


def _add_status(project: dict[str, Any], released_on: dt.date, year_end: dt.date) -> None:
    project["cancelled"] = project["status"] == ProjectState.CANCELLED
    project["milestone"] = None if project["cancelled"] else project["status"]
    progress = None
    if project["reported_on"]:
        day = dt.date.fromisoformat(project["reported_on"])
        end = dt.date.fromisoformat(project["expected_end"]) if project["expected_end"] else year_end
        progress = ReportedStatus(
            0,
            day,
            milestone=project["milestone"],
            percent=project["percent"],
            days_late=int(project["late"]),
            stale=day <= end < released_on,
        )
    money = sum_breakdowns(BudgetBreakdown(**activity["money"]) for activity in project["activities"])
    project["status"] = decide_status(
        ProjectState.CANCELLED if project["cancelled"] else ProjectState.ACTIVE, money, progress
    )
    if not project["status"].is_running:
        project.update(late=False, expected_end=None)
