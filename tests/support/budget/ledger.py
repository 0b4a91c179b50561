"""Makes budget years through the product's own commands."""

import datetime as dt
from dataclasses import dataclass

from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.states import ScreeningOutcome, StatementKind
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow, activities_of, open_year, set_screening

MILLION = 100_000_000  # satang in a million baht
DAY = dt.date(2024, 10, 1)
PROJECTS = {
    "road": ("โครงการพัฒนาเส้นทางท่องเที่ยว", {"paving": ("ปรับปรุงถนนลาดยาง", 6), "lights": ("ติดตั้งไฟส่องสว่าง", 2)}),
    "water": ("โครงการพัฒนาแหล่งน้ำ", {"weir": ("ก่อสร้างฝายน้ำล้น", 4)}),
    "market": ("โครงการส่งเสริมตลาดชุมชน", {"fair": ("จัดงานแสดงสินค้า", 1)}),
    "craft": ("โครงการพัฒนาหัตถกรรม", {"course": ("อบรมช่างเซรามิก", 3)}),
}
STANDBY = ("fair", "course")


@dataclass(frozen=True)
class Year:
    """The ids of a year, of its projects and activities by uid, and of its act."""

    id: int
    projects: dict
    activities: dict
    act_id: int | None


def project_rows(owner=""):
    """Return four ranked projects. `owner` owns the first, and the second is a flagship."""
    return [
        ProjectRow(
            uid,
            name,
            [ActivityRow(key, text, millions * MILLION) for key, (text, millions) in activities.items()],
            issue_name="การท่องเที่ยวและเศรษฐกิจชุมชน",
            owner=owner if uid == "road" else "",
            rank=rank,
            part=1,
            flagship=uid == "water",
        )
        for rank, (uid, (name, activities)) in enumerate(PROJECTS.items(), 1)
    ]


def funded_year(uow, unit="TH-52", fiscal_year=2568, *, rows=None, owner="", standby=STANDBY, act=True):
    """Open a screened year whose act funds every activity in full, except the Y2 activities in `standby`."""
    rows = rows or project_rows(owner)
    year = open_year(uow, unit, fiscal_year, rows)
    stored = activities_of(uow.session, year.id)
    results = {
        uid: (ScreeningOutcome.Y2 if uid in standby else ScreeningOutcome.Y1, activity.requested)
        for uid, activity in stored.items()
    }
    set_screening(uow, year.id, results, on=DAY)
    funded = [activity for uid, activity in stored.items() if uid not in standby]
    lines = [
        NewLine(activity.name, activity.requested, shares={activity.id: activity.requested}) for activity in funded
    ]
    act_id = record_statement(uow, year.id, NewStatement(StatementKind.ACT, DAY, lines)).statement.id if act else None
    projects = {row.uid: stored[row.activities[0].uid].project_id for row in rows}
    return Year(year.id, projects, {uid: activity.id for uid, activity in stored.items()}, act_id)
