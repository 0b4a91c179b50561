"""Demo data: Lampang's budget for the current fiscal year, with spending and progress reports.

The screening result Y1 means that a project is funded, and Y2 that it is a reserve. Committed money is under contract
but not yet paid, and a leftover is money that a project no longer needs. Amounts are stored in satang (1/100 baht).
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, Mapping
from dataclasses import replace
from decimal import Decimal
from typing import Final

from saanphaen.engine import ProcessEngine, UnitOfWork
from saanphaen.workflows.budget.contracts.commands import record_contract
from saanphaen.workflows.budget.ledger.contracts.values import ShareKey, Terms
from saanphaen.workflows.budget.ledger.follow_up import first_day, last_day
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearActivity
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.states import Expense, ScreeningOutcome, StatementKind
from saanphaen.workflows.budget.ledger.years import ActivityRow, ProjectRow, activities_of, open_year, set_screening
from saanphaen.workflows.budget.monitoring.national.commands import set_targets
from saanphaen.workflows.budget.monitoring.national.targets import TargetSlot, load_spending_targets
from saanphaen.workflows.budget.monitoring.releases.commands import publish_year_progress
from saanphaen.workflows.budget.monitoring.reports.recording import NewReport, Spending, record_reports
from saanphaen.workflows.budget.monitoring.reports.states import Milestone, ReportSource
from saanphaen.workflows.budget.monitoring.year_end.commands import release_leftover
from saanphaen.workflows.core.calendar.local_time import day_of
from saanphaen.workflows.core.fiscal_years import fiscal_year
from saanphaen.workflows.core.money import MILLION_BAHT
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.plans.content.objects.issue_numbers import issue_at_position
from saanphaen.workflows.simulation.demo.data_catalogue import UNIT
from saanphaen.workflows.simulation.replay.people import office_holder
from saanphaen.workflows.simulation.replay.sample_plans import Round, SampleSpec, invented_uid, load_sample, offices_of

# "Invented data"
_SOURCE: Final = "ข้อมูลสมมติ"
_TARGETS: Final = {"paid": (25, 50, 75, 95), "used": (40, 65, 85, 100)}  # percentages by quarter
_PERCENTS: Final = {Milestone.STARTED: 25, Milestone.HALF: 60, Milestone.FINISHED: 100}

_FundedActivities = Mapping[YearActivity, SampleSpec]  # By each project's first activity.


def add_budget_year(engine: ProcessEngine, now: dt.datetime) -> None:
    """Register the budget year as the planner. All records are dated between its first day and today."""
    specs = {invented_uid(UNIT, key): spec for key, spec in load_sample(f"{UNIT}-annual")["running"].items()}
    rows = [_project_row(uid, spec, rank) for rank, (uid, spec) in enumerate(specs.items(), 1)]
    results = {
        activity.uid: (ScreeningOutcome.Y1 if "milestone" in spec else ScreeningOutcome.Y2, activity.requested or 0)
        for uid, spec in specs.items()
        for activity in _activity_rows(uid, spec)
    }
    with engine.unit_of_work(office_holder(engine, planner_of(UNIT), now).actor) as uow:
        year = open_year(uow, UNIT, fiscal_year(day_of(now)), rows)
        set_screening(uow, year.id, results, on=first_day(year))
        activities = activities_of(uow.session, year.id)
        funded = {activities[uid]: spec for uid, spec in specs.items() if "milestone" in spec}
        _record_money(uow, year, funded)
        record_reports(uow, year.id, list(_reports(year, funded, day_of(now))))
        _record_contract(uow, year, *next(iter(funded.items())))
        _set_targets(uow, year)
        # Show the year's figures to the public.
        publish_year_progress(uow, year.id)


def _satang(spec: SampleSpec, name: str = "budget") -> int:
    """Convert an amount in the specification from millions of baht to satang."""
    return int(spec[name] * MILLION_BAHT)


def _project_row(uid: str, spec: SampleSpec, rank: int) -> ProjectRow:
    owner = f"{UNIT}-{spec['office']}"
    issue = load_sample(UNIT)[Round.DRAFT][spec["issue"]]
    return ProjectRow(
        uid,
        spec["name"],
        _activity_rows(uid, spec),
        issue_uid=invented_uid(UNIT, spec["issue"]),
        issue_name=issue_at_position(int(spec["issue"].removeprefix("i")), issue["name"]).label,
        owner=owner,
        owner_name=offices_of(UNIT)[owner],
        district=spec.get("district", ""),
        rank=rank,
    )


def _activity_rows(uid: str, spec: SampleSpec) -> list[ActivityRow]:
    """Return a project's only activity, or else equal parts, for which the sheet has one row."""
    names = spec.get("parts", [spec["name"]])
    uids = [uid, *(f"{uid}-{number}" for number in range(2, len(names) + 1))]
    return [ActivityRow(key, name, _satang(spec) // len(names)) for key, name in zip(uids, names, strict=True)]


def _record_money(uow: UnitOfWork, year: BudgetYear, funded: _FundedActivities) -> None:
    """Record the year's budget, spending and leftovers."""
    budget = []
    spending = []
    activities = activities_of(uow.session, year.id).values()
    for activity, spec in funded.items():
        amount = _satang(spec)
        expense = Expense.CAPITAL if spec.get("capital") else Expense.CURRENT
        shares = {part.id: part.requested or 0 for part in activities if part.project_id == activity.project_id}
        line = NewLine(spec["name"], amount, expense=expense, shares=shares)
        budget.append(line)
        spending.append(replace(line, paid=amount * spec["paid"] // 100, committed=amount * spec["committed"] // 100))
    record_statement(uow, year.id, NewStatement(StatementKind.REGISTERED, first_day(year), budget, _SOURCE))
    record_statement(uow, year.id, NewStatement(StatementKind.SPENDING, day_of(uow.now), spending, _SOURCE))
    leftover = {activity.id: _satang(spec, "released") for activity, spec in funded.items() if "released" in spec}
    release_leftover(uow, year.id, leftover, "ราคาตามสัญญาต่ำกว่าวงเงินที่ได้รับ (สมมติ)")


def _reports(year: BudgetYear, funded: _FundedActivities, today: dt.date) -> Iterator[NewReport]:
    """Yield two reports for each project. The late project postpones its end in the second."""
    for activity, spec in funded.items():
        first_report = NewReport(
            activity.project_id, first_day(year), expected_end=last_day(year), source=ReportSource.FORM
        )
        yield replace(first_report, milestone=Milestone.PREPARED)
        end = last_day(year) + dt.timedelta(days=spec.get("days_late", 0))
        paid = _satang(spec) * spec["paid"] // 100
        committed = _satang(spec) * spec["committed"] // 100
        yield replace(
            first_report,
            as_of=today,
            milestone=spec["milestone"],
            expected_end=today if spec["milestone"] == Milestone.FINISHED else end,
            outputs=spec.get("outputs"),
            obstacles=spec.get("obstacles"),
            percent=_PERCENTS.get(spec["milestone"]),
            spending={} if "parts" in spec else {activity.id: Spending(paid + committed, paid)},
        )


def _record_contract(uow: UnitOfWork, year: BudgetYear, activity: YearActivity, spec: SampleSpec) -> None:
    """Itemise a project's total as a contract that continues next year."""
    shares = {
        ShareKey(year.fiscal_year, activity.uid): _satang(spec) * (spec["paid"] + spec["committed"]) // 100,
        ShareKey(year.fiscal_year + 1, activity.uid): 4 * MILLION_BAHT,
    }
    terms = Terms(
        sum(shares.values()),
        signed_on=first_day(year),
        ends_on=last_day(year).replace(month=12),
        number=f"1/{year.fiscal_year}",
        contractor="ห้างหุ้นส่วนจำกัด ตัวอย่างการช่าง (สมมติ)",
        is_company=True,
        shares=shares,
    )
    record_contract(uow, activity.project_id, terms)


def _set_targets(uow: UnitOfWork, year: BudgetYear) -> None:
    """Invent spending targets, unless the real ones of that year are shipped."""
    if not load_spending_targets(uow.session, UNIT, year.fiscal_year).slots:
        targets = {
            TargetSlot(3 * quarter, "all", measure): Decimal(percent)
            for measure, percents in _TARGETS.items()
            for quarter, percent in enumerate(percents, 1)
        }
        set_targets(uow, UNIT, year.fiscal_year, targets, _SOURCE)
