"""Simulates one province's fiscal year: budget, partnership, quarterly reports, a change and evaluation.

The money is recorded in statements, which are dated lists of budget lines. Committed money is under contract but not
yet paid.
"""

from __future__ import annotations

import datetime as dt

from sqlalchemy import select

from saanphaen.engine import UnitOfWork
from saanphaen.workflows.budget.evaluation.commands import conclude_evaluation, save_judgement, save_lesson
from saanphaen.workflows.budget.evaluation.figures import OVERALL
from saanphaen.workflows.budget.evaluation.scopes import EvaluationScope
from saanphaen.workflows.budget.ledger.balances import load_year_position
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearProject
from saanphaen.workflows.budget.ledger.statements import NewLine, NewStatement, record_statement
from saanphaen.workflows.budget.ledger.states import LineMeaning, StatementKind
from saanphaen.workflows.budget.ledger.years import activities_of
from saanphaen.workflows.budget.monitoring.reports.form_input import CHANGED
from saanphaen.workflows.budget.monitoring.reports.queries import projects_for_request
from saanphaen.workflows.budget.monitoring.reports.states import Milestone
from saanphaen.workflows.budget.monitoring.reports.tasks import RECORD, REPORT
from saanphaen.workflows.budget.monitoring.year_end.commands import settle_year
from saanphaen.workflows.budget.project_changes.commands import send_change
from saanphaen.workflows.budget.project_changes.proposals import ChangeRequest, ProjectEdit
from saanphaen.workflows.core.money import MILLION_BAHT
from saanphaen.workflows.simulation.demo.data_catalogue import UNIT
from saanphaen.workflows.simulation.lifecycle.simulation import SOURCE, YEAR, Simulation
from saanphaen.workflows.simulation.replay.participation import partnerships


def budget(simulation: Simulation) -> None:
    """Record the budget bill, the budget act and the allotment, each of which funds every request."""
    for day, kind in (
        ("2026-06-04", StatementKind.BILL),
        ("2026-10-02", StatementKind.ACT),
        ("2026-10-19", StatementKind.ALLOTMENT),
    ):
        with simulation.working_on(day, f"record_{kind}") as uow:
            activities = activities_of(uow.session, _year_id(uow)).values()
            amounts = {activity: activity.requested or 0 for activity in activities}
            lines = [
                NewLine(activity.name, amount, shares={activity.id: amount}) for activity, amount in amounts.items()
            ]
            is_letter = kind == StatementKind.ALLOTMENT
            record_statement(
                uow, _year_id(uow), NewStatement(kind, simulation.today, lines, SOURCE, is_partial=is_letter)
            )


def partnership(simulation: Simulation) -> None:
    """Agree on a co-investment in a project, and record that the partners delivered."""
    partnership_id, task = partnerships.propose(simulation.engine, UNIT, simulation.actor())
    simulation.approve_in_meeting("2026-10-28", task.element_id)
    simulation.go_to("2026-11-03")
    partnerships.sign(simulation.engine, partnership_id, simulation.actor())
    simulation.go_to("2026-12-15")
    partnerships.deliver_and_close(simulation.engine, partnership_id, simulation.actor())


def first_half(simulation: Simulation) -> None:
    """Report the first two quarters."""
    _report_quarter(simulation, "2027-01-06", Milestone.PROCURING, paid=5, committed=20)
    _report_quarter(simulation, "2027-04-05", Milestone.STARTED, paid=30, committed=45)


def change(simulation: Simulation) -> None:
    """Reduce the largest activity by one million baht, and record the allotment letter that follows the transfer."""
    with simulation.acting() as uow:
        activity = max(activities_of(uow.session, _year_id(uow)).values(), key=lambda activity: activity.requested or 0)
        project = uow.session.get_one(YearProject, activity.project_id)
        edit = ProjectEdit(project.uid, budgets={activity.uid: (activity.requested or 0) - MILLION_BAHT})
        send_change(uow, ChangeRequest(_year_id(uow), [edit], "ราคากลางลดลง (สมมติ)"))
    simulation.complete("2027-04-20", "bureau_opinion", "approve", document_number="นร 0731/88")
    simulation.complete("2027-04-28", "committee_decision", "approve", document_number="2/2570")
    simulation.complete("2027-05-06", "record_transfer", "approve", document_number="นร 0731/131")
    with simulation.acting() as uow:
        line = NewLine(activity.name, -MILLION_BAHT, shares={activity.id: -MILLION_BAHT}, meaning=LineMeaning.FOLLOWS)
        letter = NewStatement(StatementKind.ALLOTMENT, simulation.today, [line], "นร 0731/140", is_partial=True)
        record_statement(uow, _year_id(uow), letter)


def second_half(simulation: Simulation) -> None:
    """Report the last two quarters, and let the unused money lapse."""
    _report_quarter(simulation, "2027-07-05", Milestone.HALF, paid=60, committed=40)
    _report_quarter(simulation, "2027-10-05", Milestone.FINISHED, paid=100, committed=0)
    with simulation.working_on("2027-10-07", "record_settlement") as uow:
        settle_year(uow, _year_id(uow))


def evaluation(simulation: Simulation) -> None:
    """Evaluate the year and the five-year plan."""
    simulation.go_to("2027-10-20")
    year = EvaluationScope(UNIT, YEAR, YEAR)
    plan = EvaluationScope(UNIT, YEAR - 4, YEAR)
    with simulation.acting() as uow:
        save_judgement(uow, year, OVERALL, "ทุกโครงการแล้วเสร็จภายในปีงบประมาณ (สมมติ)")
        save_lesson(uow, plan, "prices", OVERALL, "ทบทวนราคากลางก่อนยื่นคำของบประมาณ (สมมติ)")
        conclude_evaluation(uow, plan)
    simulation.complete("2027-10-20", "evaluate")


def _year_id(uow: UnitOfWork) -> int:
    return uow.session.scalars(select(BudgetYear.id).filter_by(unit=UNIT, fiscal_year=YEAR)).one()


def _report_quarter(simulation: Simulation, day: str, milestone: Milestone, *, paid: int, committed: int) -> None:
    """Record spending as percentages of each budget, and complete every owner's report task."""
    simulation.go_to(day)
    with simulation.acting() as uow:
        year_id = _year_id(uow)
        lines: list[NewLine] = []
        answers: dict[str, dict[str, str]] = {}
        balances = load_year_position(uow.session, year_id)
        for activity in activities_of(uow.session, year_id).values():
            amount = balances.activity_or_pool(activity.id).budget or 0
            spent = amount * paid // 100
            contracted = amount * committed // 100
            lines.append(NewLine(activity.name, amount, shares={activity.id: amount}, paid=spent, committed=contracted))
            answers[str(activity.project_id)] = {
                "answer": CHANGED,
                "milestone": milestone.value,
                "expected_end": "2027-09-15",
            }
        quarter_end = simulation.today.replace(day=1) - dt.timedelta(days=1)
        record_statement(uow, year_id, NewStatement(StatementKind.SPENDING, quarter_end, lines, SOURCE))
    for task in simulation.engine.tasks(element_id=RECORD.step):
        with simulation.engine.reading() as read:
            request = REPORT.record_of_task(read.session, task)
            assert request is not None
            keys = [str(row.project.id) for row in projects_for_request(read.session, request, simulation.today)]
        simulation.complete(day, RECORD.step, progress={key: answers[key] for key in keys})
