"""Takes back one progress report, and asks for it again if it is due."""

from __future__ import annotations

import datetime as dt
from collections import Counter
from collections.abc import Collection
from dataclasses import dataclass

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from saanphaen.engine import NotAuthorized, UnitOfWork
from saanphaen.workflows.budget.evaluation.models import Evaluation
from saanphaen.workflows.budget.ledger import follow_up
from saanphaen.workflows.budget.ledger.command_support import checked_text, log_year_event
from saanphaen.workflows.budget.ledger.models import BudgetYear, Movement, YearActivity, YearEnd, YearProject
from saanphaen.workflows.budget.ledger.permissions import BudgetAccess, budget_access_of
from saanphaen.workflows.budget.ledger.spans import load_spans
from saanphaen.workflows.budget.ledger.states import LedgerAction
from saanphaen.workflows.budget.ledger.withdrawing import withdrawing
from saanphaen.workflows.budget.monitoring.reports.models import ProgressReport
from saanphaen.workflows.budget.monitoring.reports.recording import append_withdrawals
from saanphaen.workflows.budget.monitoring.reports.status import reports_in_force
from saanphaen.workflows.budget.monitoring.reports.tasks import lock_report_tasks, update_report_tasks
from saanphaen.workflows.budget.monitoring.signals.models import Signal, SignalDecision
from saanphaen.workflows.budget.monitoring.visits.models import Visit
from saanphaen.workflows.budget.withdrawals.errors import ReportIsPartOfSheet
from saanphaen.workflows.budget.withdrawals.rule import projects_of
from saanphaen.workflows.budget.withdrawals.sheets import sheet_of
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.organization.positions.capacities import split_capacity


class ReportInUse(DomainError):
    """Expected a report on which nobody has built, but a later report, decision or check depends on it."""

    code = "progress_report_in_use"
    user_message = N_(
        "A later report, decision or check depends on this report. "
        "Send a new report, or ask a planner to withdraw this one."
    )


class ReportWithdrawals:
    """Says which reports of a unit one user can withdraw. The number of its queries does not grow with the reports."""

    def __init__(self, session: Session, access: BudgetAccess, unit: str) -> None:
        self._session = session
        self._access = access
        self._unit = unit
        self._later_work: dict[int, _LaterWork] = {}

    def why_not(self, report: ProgressReport) -> DomainError | NotAuthorized | None:
        """Return why the user cannot withdraw a report that is in force. Planners always can.

        Anybody else must hold the author's position in the office that still owns the project. It checks permission.
        """
        access = self._access
        if access.may_write(self._unit):
            return None
        is_author = split_capacity(report.capacity)[0] in access.groups
        project = self._session.get_one(YearProject, report.project_id) if is_author else None
        if project is None or project.owner not in access.offices:
            message = "Only a report's author and the planning office may withdraw it."
            return NotAuthorized(message, act="keep_budget", unit=self._unit)
        if project.id not in self._later_work:
            self._later_work[project.id] = _load_later_work(self._session, access, project)
        return ReportInUse() if self._later_work[project.id].builds_on(report) else None


def withdraw_report(uow: UnitOfWork, report_id: int, reason: str, wrong_repeats: Collection[str] = ()) -> None:
    """Withdraw a report. Only planners may once someone has built on it. Repeating this changes nothing.

    Another position's report, a movement of the project's money, an assigned warning, a check after completion and a
    concluded evaluation all build on a report. Its photographs stay.
    """
    session = uow.session
    report = session.get_one(ProgressReport, report_id)
    follow_up.lock_year_process(uow, report.year_id)
    year = lock_report_tasks(uow, report.year_id)
    project = session.get_one(YearProject, report.project_id, populate_existing=True)
    refusal = ReportWithdrawals(session, budget_access_of(uow), year.unit).why_not(report)
    if not isinstance(refusal, NotAuthorized) and not is_report_in_force(session, report):
        return
    if refusal:
        raise refusal
    reason = checked_text(reason, "reason")
    statements = sheet_of(session, report).statements
    if project.id in projects_of(session, statements):
        raise ReportIsPartOfSheet(name=statements[0].file_name)
    with follow_up.asking_again(uow, year), withdrawing(uow, [report], reason, wrong_repeats):
        append_withdrawals(uow, year.id, [report_id], reason)
    log_year_event(uow, year.id, LedgerAction.REPORT_WITHDRAWN, " · ".join(filter(None, [project.name, reason])))
    with uow.as_system():
        update_report_tasks(uow, year)


def is_report_in_force(session: Session, report: ProgressReport) -> bool:
    """Return whether a report counts."""
    query = select(ProgressReport.id).filter_by(id=report.id).where(reports_in_force([report.year_id]))
    return session.scalar(query) is not None


@dataclass(frozen=True, slots=True)
class _LaterWork:
    """The work on a project that builds on all reports before it."""

    last_foreign_report_id: int
    assessed_at: list[dt.datetime]
    movements: list[Movement]

    def builds_on(self, report: ProgressReport) -> bool:
        moved: Counter[tuple[int | None, str]] = Counter()  # A movement that has been reversed adds up to zero.
        for movement in self.movements:
            if movement.recorded_at >= report.recorded_at:
                moved[movement.source_id, movement.kind] += movement.amount
        is_assessed = any(moment >= report.recorded_at for moment in self.assessed_at)
        return self.last_foreign_report_id > report.id or is_assessed or any(moved.values())


def _load_later_work(session: Session, access: BudgetAccess, project: YearProject) -> _LaterWork:
    span = load_spans(session, [project.year_id]).work.get(project.id)
    year_ids = {year.id: year.year_id for year in span.years} if span else {project.id: project.year_id}
    reports = select(ProgressReport.id, ProgressReport.capacity)
    reports = reports.where(ProgressReport.project_id.in_(year_ids), reports_in_force(set(year_ids.values())))
    foreign_ids = [row.id for row in session.execute(reports) if split_capacity(row.capacity)[0] not in access.groups]
    movements = select(Movement).where(Movement.source_id.in_(select(YearActivity.id).filter_by(project_id=project.id)))
    return _LaterWork(
        max(foreign_ids, default=0), _assessment_times(session, project), list(session.scalars(movements))
    )


def _assessment_times(session: Session, project: YearProject) -> list[dt.datetime]:
    """Return when the year end, evaluations, checks after completion and assignments of warnings were recorded."""
    year = session.get_one(BudgetYear, project.year_id)
    last_decision_id = select(func.max(YearEnd.id)).filter_by(year_id=year.id).correlate(None).scalar_subquery()
    year_end = select(YearEnd.recorded_at).where(YearEnd.id == last_decision_id, ~YearEnd.is_reversal)
    evaluations = select(Evaluation.recorded_at).where(
        Evaluation.unit == year.unit,
        Evaluation.first_year <= year.fiscal_year,
        Evaluation.last_year >= year.fiscal_year,
        Evaluation.concluded_on.is_not(None),
    )
    checks = select(Visit.recorded_at).filter_by(project_id=project.id, withdrawn=False)
    checks = checks.where(Visit.check_years.is_not(None))
    assignments = select(SignalDecision.recorded_at, SignalDecision.item_keys).filter_by(cancelled=False).join(Signal)
    assignments = assignments.where(Signal.year_id == year.id, SignalDecision.position != "")
    assigned_at = [moment for moment, keys in session.execute(assignments) if str(project.id) in keys]
    return [*assigned_at, *session.scalars(year_end.union_all(evaluations, checks))]
