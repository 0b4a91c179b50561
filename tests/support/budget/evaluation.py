"""A lone province with a plan for 2566-2570 and the budget year 2569."""

import datetime as dt
from decimal import Decimal

from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.plans.content.objects.kinds import Activity, Indicator, Issue, Project
from saanphaen.workflows.plans.content.objects.rows import file_of_items
from saanphaen.workflows.plans.content.objects.tree import Item, PlanFrame
from saanphaen.workflows.plans.content.objects.values import Direction, Kind, Link, Money, YearValue
from saanphaen.workflows.plans.registration.commands import RegisterPlan
from saanphaen.workflows.plans.registration.lists import ListReport, Lists
from saanphaen.workflows.plans.registration.period import FiscalYearRange
from tests.support.budget.ledger import MILLION, PROJECTS, funded_year
from tests.support.budget.progress import report

YEAR = EvaluationScope("TH-55", 2569, 2569)
PLAN = EvaluationScope("TH-55", 2566, 2570)
PLANNED = {
    "road": ("ถนนท่องเที่ยว", 2026),
    "same-name": (PROJECTS["water"][0], 2026),
    "never": ("สร้างพิพิธภัณฑ์", 2026),
    "early": ("ขุดลอกคลอง", 2023),
}


def register_old_plan(office, projects=PLANNED, period=None, indicators=2, book=None):
    """Register a plan with one issue. Only its first indicator has a result."""
    period = period or FiscalYearRange(2566, 2570)
    items = [Item(uid="issue", body=Issue(name="การท่องเที่ยวและเศรษฐกิจชุมชน"))]
    for number in range(indicators):
        values = (YearValue(year=2026, target=Decimal(1200), actual=None if number else Decimal("980.5")),)
        body = Indicator(name=f"รายได้กลุ่มที่ {number + 1}", unit="ล้านบาท", direction=Direction.UP, values=values)
        items.append(Item(uid=f"income{number}", parent="issue", body=body))
    for uid, (name, year) in projects.items():
        items.append(Item(uid=uid, body=Project(name=name, links=(Link(kind=Kind.ISSUE, uid="issue"),))))
        money = (Money(year=year, satang=10 * MILLION),)
        items.append(Item(uid=f"{uid}-work", parent=uid, body=Activity(name=name, money=money)))
    frame = PlanFrame(plan="", unit=office.unit, level="province", first_year=2023, last_year=2027, fiscal_year=2023)
    lists = Lists((ListReport("projects", "list.xlsx", "0" * 64, 1, ()),), file_of_items(frame, items).decode())
    letter = f"นร 1112/{len(projects)}"
    command = RegisterPlan(
        unit=office.unit,
        period=period,
        approved_on=dt.date(period.first - 544, 9, 1),
        letter=letter,
        scan=office.file(),
        book=book,
        lists=lists,
    )
    office.confirm(office.submit(command, by="admin"), by="planner")


def reported_year(office):
    """Open 2569, in which the road finishes late and nobody reports on the weir."""
    with office.engine.unit_of_work() as uow:
        year = funded_year(uow, office.unit, 2569)
        report(
            uow, year, "road", dt.date(2026, 1, 5), expected_end=dt.date(2026, 3, 1), obstacles="รอใช้ที่ป่า", risks="ฝนตก"
        )
        report(uow, year, "road", dt.date(2026, 6, 1), milestone="finished", obstacles="", outputs="ถนน 4 กม.")
        line = NewLine(
            "ถนน", 6 * MILLION, paid=5 * MILLION, committed=MILLION, shares={year.activities["paving"]: 6 * MILLION}
        )
        record_statement(uow, year.id, NewStatement(StatementKind.SPENDING, dt.date(2026, 6, 1), [line]))
    office.engine.run_due()
    return year
