"""A lone province whose summary has more rows and longer names than it can show."""

import datetime as dt
from decimal import Decimal

from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow
from saanphaen.workflows.budget.monitoring.indicators import plans_in_force
from saanphaen.workflows.budget.monitoring.national.commands import record_report, set_targets
from saanphaen.workflows.budget.monitoring.national.figures import SpendingFigures
from saanphaen.workflows.budget.monitoring.national.targets import TargetSlot
from saanphaen.workflows.budget.monitoring.signals.recompute import recompute_signals
from saanphaen.workflows.budget.project_changes import commands
from saanphaen.workflows.budget.project_changes.proposals import ChangeRequest, ProjectEdit
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import fiscal_year
from saanphaen.workflows.core.places.geography import clusters, provinces
from saanphaen.workflows.plans.content.objects.kinds import Indicator
from saanphaen.workflows.plans.content.objects.tree import Item
from saanphaen.workflows.plans.content.objects.values import YearValue
from saanphaen.workflows.plans.models import Consultation, Effect, Opinion, OpinionGroup
from tests.support.budget.ledger import MILLION, funded_year
from tests.support.budget.progress import report
from tests.support.budget.spending import register_indicators
from tests.support.participation.partnerships import deliver, pledge, recorded

LONG = "ปรับปรุงระบบประปาภูเขาและฝายชะลอน้ำเพื่อการเกษตร บ้านน้ำพาง หมู่ที่ 4 ตำบลน้ำพาง อำเภอแม่จริม จังหวัดน่าน " * 2


def record_control(uow, scope="TH-55"):
    """Record yesterday's national figures. Nan has used 40%, and two provinces more."""
    day = day_of(uow.now) - dt.timedelta(days=1)
    paid = dict.fromkeys((*provinces(), *clusters()), 20) | {"TH-55": 50, "TH-50": 90, "TH-57": 70}
    units = {unit: SpendingFigures(200 * MILLION, 30 * MILLION, amount * MILLION) for unit, amount in paid.items()}
    record_report(uow, scope, fiscal_year(day), day, units)
    set_targets(
        uow, scope, fiscal_year(day), {TargetSlot(month, "all", "used"): Decimal(60) for month in range(1, 13)}, "มติ"
    )


def record_spending(uow, year, days_ago=0, committed=MILLION // 2):
    """Record that every activity of a `funded_year` has paid one million baht."""
    lines = [
        NewLine(uid, 5 * MILLION, paid=MILLION, committed=committed, shares={key: 5 * MILLION})
        for uid, key in year.activities.items()
    ]
    day = day_of(uow.now) - dt.timedelta(days=days_ago)
    record_statement(uow, year.id, NewStatement(StatementKind.SPENDING, day, lines))


def crowded_year(office, name=LONG):
    """Fund 40 projects: 30 are late, 5 finished and 5 unreported. Four have a pending change."""
    values = (YearValue(year=2025, target=Decimal(225_000), actual=Decimal(214_600)),)
    bodies = [
        Indicator(name=f"{name}{n}", unit="บาท", direction="up" if n else "down", values=values) for n in range(3)
    ]
    register_indicators(
        office, *(Item(uid=f"i{n}", parent="issue", body=indicator) for n, indicator in enumerate(bodies))
    )
    rows = [
        ProjectRow(f"p{n}", f"{name}{n}", [ActivityRow(f"a{n}", f"งาน {n}", 5 * MILLION)], owner_name=name)
        for n in range(40)
    ]
    with office.engine.unit_of_work(office.actor("planner")) as uow:
        today = day_of(uow.now)
        year = funded_year(uow, office.unit, fiscal_year(today), rows=rows)
        record_spending(uow, year, days_ago=2)
        record_control(uow)
        for n in range(35):
            report(uow, year, f"p{n}", percent=50 if n < 30 else 100, expected_end=today - dt.timedelta(days=n + 1))
        for n in range(4):
            commands.send_change(
                uow, ChangeRequest(year.id, [ProjectEdit(f"p{n}", budgets={f"a{n}": 4 * MILLION})], "ราคากลางลดลง")
            )
        support = recorded(uow, office.unit, pledge(uow, days=-1, amount=250 * MILLION), pledge(uow, in_kind=True))
        deliver(uow, support, 125 * MILLION)
        _publish_promises(uow, office.unit, name, ("p0", "a1", "p30", "p39", "absent"))
    with office.engine.unit_of_work() as uow:
        recompute_signals(uow, [year.id])
    return year


def _publish_promises(uow, unit, topic, uids):
    def add(model, **values):
        texts = (column.name for column in model.__table__.c if column.type.python_type is str and not column.nullable)
        blank = {name: "" for name in texts if model.__table__.c[name].server_default is None}
        uow.session.add(row := model(**blank | values))
        uow.session.flush()
        return row.id

    year = fiscal_year(day_of(uow.now))
    plan = plans_in_force(uow.session, [unit], year)[unit]
    consultation_id = add(Consultation, document_id=plan.id, round=1, opened_at=uow.now, published_at=uow.now)
    for uid in uids:
        group = add(
            OpinionGroup, consultation_id=consultation_id, topic=topic, disposition="accepted", reason="บรรจุในแผนแล้ว"
        )
        add(Opinion, consultation_id=consultation_id, group_id=group, given_at=uow.now)
        add(Effect, group_id=group, kind="project", uid=uid, year=year - 543)
