"""Builds five budget years of every province and cluster, with invented, seeded figures.

Each year has 25 projects, an act, and a spending statement and reports for each quarter. The nation imports a report
each month. Statements and reports are inserted in bulk, because their commands would take many minutes.
"""

import datetime as dt
import random

from sqlalchemy import insert, select

from engine import SYSTEM
from tests.support.budget import MILLION
from workflows.budget.models import Line, Share, Statement
from workflows.budget.states import Outcome
from workflows.budget.writing import stamp
from workflows.budget.years import ActivityRow, ProjectRow, activities_of, open_year, set_screening
from workflows.calendar import day_of
from workflows.core.fiscal_years import fiscal_month_end, fiscal_year
from workflows.monitoring.national.commands import record_report
from workflows.monitoring.national.figures import Figures
from workflows.monitoring.reports.models import Report
from workflows.organization.geography import clusters, provinces

PROJECTS, STANDBY, YEARS = 25, 2, 5


def build(engine, units=None):
    """Return the ids of the years up to the clock's day, by unit and fiscal year."""
    chance, units, found = random.Random(2569), units or [*provinces(), *clusters()], {}
    for age in reversed(range(YEARS)):
        with engine.unit_of_work(SYSTEM) as uow:
            today = day_of(uow.now)
            year = fiscal_year(today) - age
            days = {
                month: min(today, fiscal_month_end(year, month))
                for month in range(1, 13)
                if fiscal_month_end(year, month - 1) < today
            }
            speeds = {unit: chance.uniform(0.6, 1.2) for unit in units}
            for month, day in days.items():
                figures = {unit: _figures(250 * MILLION, speed * month / 12) for unit, speed in speeds.items()}
                record_report(uow, "TH", year, day, figures)
        quarters = {month: day for month, day in days.items() if month % 3 == 0 or day == today}
        for unit in units:
            with engine.unit_of_work(SYSTEM) as uow:
                found[unit, year] = _year(uow, unit, year, quarters, chance)
    return found


def _figures(budget, share):
    used = min(budget, int(budget * share))
    paid = min(used, int(used * share))
    return Figures(budget, used - paid, paid)


def _year(uow, unit, year, quarters, chance):
    rows = [
        ProjectRow(
            f"p{rank}",
            f"โครงการพัฒนาแหล่งน้ำเพื่อการเกษตร แห่งที่ {rank}",
            [ActivityRow(f"a{rank}", f"ก่อสร้างฝาย แห่งที่ {rank}", chance.randint(1, 20) * MILLION)],
            issue_name=f"ประเด็นการพัฒนาที่ {rank % 4 + 1}",
            owner_name="โครงการชลประทานจังหวัด",
            rank=rank,
        )
        for rank in range(1, PROJECTS + 1)
    ]
    year_id = open_year(uow, unit, year, rows).id
    activities, start = list(activities_of(uow.session, year_id).values()), fiscal_month_end(year, 0)
    speeds = {one: chance.uniform(0.3, 1.4) for one in activities[:-STANDBY]}
    results = {one.uid: (Outcome.Y1 if one in speeds else Outcome.Y2, one.requested) for one in activities}
    set_screening(uow, year_id, results, on=start)
    common = stamp(uow, year_id)
    _statement(uow, common, "act", start, {one: Figures(one.requested, None, None) for one in speeds})
    for month, day in quarters.items():
        money = {one: _figures(one.requested, speed * month / 12) for one, speed in speeds.items()}
        _statement(uow, common, "spending", day, money)
        reports = [
            {
                "project_id": one.project_id,
                "percent": min(100, int(speed * month * 10)),
                "expected_end": fiscal_month_end(year, 11) + dt.timedelta(days=int(max(0, 0.7 - speed) * month * 40)),
            }
            for one, speed in speeds.items()
        ]
        uow.session.execute(insert(Report), [common | {"as_of": day, "source": "sheet"} | one for one in reports])
    return year_id


def _statement(uow, common, kind, day, money):
    session, total = uow.session, sum(one.budget for one in money.values())
    blank = dict.fromkeys(("reference", "file_name", "file_sha256", "sha256"), "")
    session.add(statement := Statement(**common, **blank, kind=kind, as_of=day, total=total, last_movement=0))
    session.flush()
    lines = [
        {"statement_id": statement.id, "position": place, "key": one.uid, "text": one.name}
        | {"amount": figures.budget, "committed": figures.committed, "paid": figures.paid}
        | dict.fromkeys(("umbrella", "category", "code"), "")
        for place, (one, figures) in enumerate(money.items(), 1)
    ]
    session.execute(insert(Line), lines)
    ids = dict(session.execute(select(Line.key, Line.id).filter_by(statement_id=statement.id)).all())
    shares = [{"line_id": ids[one.uid], "version": 1, "activity_id": one.id, "amount": one.requested} for one in money]
    session.execute(insert(Share), [common | one for one in shares])
