"""Builds five budget years of every province and cluster, with invented, seeded figures.

Each year has 25 projects, a budget act, and a spending statement and progress reports for each quarter. There is one
national report per month. Statements and reports are inserted in bulk, because their commands would take many minutes.
"""

from __future__ import annotations

import datetime as dt
import random
from collections.abc import Mapping, Sequence
from typing import Any

from sqlalchemy import insert, select

from saanphaen.engine import SYSTEM, ProcessEngine, UnitOfWork
from saanphaen.workflows.budget.ledger.command_support import audit_columns
from saanphaen.workflows.budget.ledger.models import LedgerStatement, Share, StatementLine
from saanphaen.workflows.budget.ledger.states import ScreeningOutcome
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow, activities_of, open_year, set_screening
from saanphaen.workflows.budget.monitoring.national.commands import record_report
from saanphaen.workflows.budget.monitoring.national.figures import SpendingFigures
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import fiscal_month_end, fiscal_year
from saanphaen.workflows.core.places.geography import clusters, provinces
from tests.support.budget.ledger import MILLION

ALL_UNITS = (*provinces(), *clusters())
PROJECTS = 25
RESERVE_PROJECTS = 2
YEARS = 5


def build(engine: ProcessEngine, units: Sequence[str]) -> dict[tuple[str, int], int]:
    """Create the budget years up to the current date, and return their IDs by unit and fiscal year."""
    rng = random.Random(2569)
    years = {}
    for age in reversed(range(YEARS)):
        with engine.unit_of_work(SYSTEM) as uow:
            today = day_of(uow.now)
            year = fiscal_year(today) - age
            days = {
                month: min(today, fiscal_month_end(year, month))
                for month in range(1, 13)
                if fiscal_month_end(year, month - 1) < today
            }
            speeds = {unit: rng.uniform(0.6, 1.2) for unit in units}
            for month, day in days.items():
                figures = {unit: _figures(250 * MILLION, speed * month / 12) for unit, speed in speeds.items()}
                record_report(uow, "TH", year, day, figures)
        quarters = {month: day for month, day in days.items() if month % 3 == 0 or day == today}
        for unit in units:
            with engine.unit_of_work(SYSTEM) as uow:
                years[unit, year] = _create_budget_year(uow, unit, year, quarters, rng)
    return years


def _figures(budget: int, share: float) -> SpendingFigures:
    used = min(budget, int(budget * share))
    paid = min(used, int(used * share))
    return SpendingFigures(budget, used - paid, paid)


def _create_budget_year(
    uow: UnitOfWork, unit: str, year: int, quarters: Mapping[int, dt.date], rng: random.Random
) -> int:
    rows = [
        ProjectRow(
            f"p{rank}",
            f"โครงการพัฒนาแหล่งน้ำเพื่อการเกษตร แห่งที่ {rank}",
            [ActivityRow(f"a{rank}", f"ก่อสร้างฝาย แห่งที่ {rank}", rng.randint(1, 20) * MILLION)],
            issue_name=f"ประเด็นการพัฒนาที่ {rank % 4 + 1}",
            owner_name="โครงการชลประทานจังหวัด",
            rank=rank,
        )
        for rank in range(1, PROJECTS + 1)
    ]
    year_id = open_year(uow, unit, year, rows).id
    activities = list(activities_of(uow.session, year_id).values())
    start = fiscal_month_end(year, 0)
    speeds = {activity: rng.uniform(0.3, 1.4) for activity in activities[:-RESERVE_PROJECTS]}
    requested = {activity: activity.requested or 0 for activity in activities}
    # Screening result Y1 means funded, and Y2 means kept in reserve.
    results = {
        activity.uid: (ScreeningOutcome.Y1 if activity in speeds else ScreeningOutcome.Y2, requested[activity])
        for activity in activities
    }
    set_screening(uow, year_id, results, on=start)
    common = audit_columns(uow, year_id)
    _insert_statement(
        uow, common, "act", start, {activity: SpendingFigures(requested[activity], 0, 0) for activity in speeds}
    )
    for month, day in quarters.items():
        money = {activity: _figures(requested[activity], speed * month / 12) for activity, speed in speeds.items()}
        _insert_statement(uow, common, "spending", day, money)
        reports = [
            {
                "project_id": activity.project_id,
                "percent": min(100, int(speed * month * 10)),
                "expected_end": fiscal_month_end(year, 11) + dt.timedelta(days=int(max(0, 0.7 - speed) * month * 40)),
            }
            for activity, speed in speeds.items()
        ]
        uow.session.execute(
            insert(ProgressReport), [common | {"as_of": day, "source": "sheet"} | report for report in reports]
        )
    return year_id


def _insert_statement(
    uow: UnitOfWork, common: dict[str, Any], kind: str, day: dt.date, money: Mapping[Any, SpendingFigures]
) -> None:
    session = uow.session
    total = sum(figures.budget for figures in money.values())
    blank = dict.fromkeys(("reference", "file_name", "file_sha256", "sha256"), "")
    statement = LedgerStatement(**common, **blank, kind=kind, as_of=day, total=total, last_movement=0)
    session.add(statement)
    session.flush()
    lines = [
        {"statement_id": statement.id, "position": position, "key": activity.uid, "text": activity.name}
        | {"amount": figures.budget}
        | ({"committed": figures.committed, "paid": figures.paid} if kind == "spending" else {})
        | dict.fromkeys(("umbrella", "category", "code"), "")
        for position, (activity, figures) in enumerate(money.items(), 1)
    ]
    session.execute(insert(StatementLine), lines)
    ids = dict(session.execute(select(StatementLine.key, StatementLine.id).filter_by(statement_id=statement.id)).all())
    shares = [
        {"line_id": ids[activity.uid], "version": 1, "activity_id": activity.id, "amount": activity.requested}
        for activity in money
    ]
    session.execute(insert(Share), [common | share for share in shares])
