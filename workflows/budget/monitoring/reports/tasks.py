"""Gives each office one task for its missing progress reports, and records the answers to that task.

A task is assigned to a position, which is a role at an office. The planners, whose office code is empty here, report
for the offices that have no staff.

For the latest year of unfinished work, an imported sheet answers the task only if it also states progress.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from typing import Any, Final

from sqlalchemy import CompoundSelect, func, select, union_all

from saanphaen import engine
from saanphaen.engine import Prepared, UnitOfWork
from saanphaen.workflows.budget.ledger.command_support import lock_year
from saanphaen.workflows.budget.ledger.models import BudgetYear, YearEvent
from saanphaen.workflows.budget.monitoring.reports.form_input import read_report_form
from saanphaen.workflows.budget.monitoring.reports.models import ReportRequest, ReportSchedule
from saanphaen.workflows.budget.monitoring.reports.queries import ReportScope, all_progress, request_scope
from saanphaen.workflows.budget.monitoring.reports.recording import NewReport, append_reports
from saanphaen.workflows.core.calendar.local_time import day_of
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.core.errors import N_, DomainError
from saanphaen.workflows.core.fiscal_years import buddhist_year
from saanphaen.workflows.core.form_values import mapping
from saanphaen.workflows.core.jobs.scheduled import ScheduledJob
from saanphaen.workflows.organization.assignees import PROGRESS_REPORT
from saanphaen.workflows.organization.models import Unit
from saanphaen.workflows.organization.permissions import OWNER_ROLES
from saanphaen.workflows.organization.positions.capacities import filter_filled_positions
from saanphaen.workflows.organization.roles import group
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.processes.bindings.binding import ActionEffects, Binding
from saanphaen.workflows.processes.contracts import Action, Ground, Reason, single_task_contract

RECORD: Final = Action("report.record", "report_progress")
_REPORT_STEP_REASON: Final = Reason(
    Ground.RECORD,
    "This step records the reports. To stop asking for them, "
    "remove the step that requests them in the budget year's process.",
    "ขั้นตอนนี้ใช้บันทึกรายงาน หากไม่ต้องการขอรายงาน ให้ลบขั้นตอนขอรายงานในกระบวนการติดตามปีงบประมาณ",
)
VARIABLE: Final = "progress"
"""The task variable with the answers by project id. Each has the keys of `form_input.INPUTS` and the amounts."""
# The reasons for cancelling a task: "a task for the new period replaces it" and "no project is left to report".
_REPLACED: Final = "มีงานรายงานของรอบใหม่แทนแล้ว"
_NOT_NEEDED: Final = "ไม่มีโครงการที่ต้องรายงานในงานนี้แล้ว"
_NEXT_DUE_YEAR: Final[CompoundSelect[*tuple[Any, ...]]] = (
    union_all(
        select(ReportSchedule.check_at.label("at"), ReportSchedule.year_id).where(ReportSchedule.check_at.is_not(None)),
        select(YearEvent.recorded_at, ReportSchedule.year_id).where(
            YearEvent.year_id == ReportSchedule.year_id, YearEvent.id > ReportSchedule.last_event
        ),
    )
    .order_by("at")
    .limit(1)
)


class IncompleteReport(DomainError):
    """An answer is missing or invalid. The facts `project_id`, `field` and `problem` say which."""

    code = "progress_report_incomplete"
    user_message = N_("A project has no valid answer. Open the report again and complete it.")


class ReportTasks(ScheduledJob):
    """Opens and closes the tasks after a new period, a report, or a change to the projects or their money."""

    next_due = Prepared(_NEXT_DUE_YEAR)

    def run(self, uow: UnitOfWork) -> int:
        """Bring the tasks of one year up to date."""
        row = uow.session.execute(_NEXT_DUE_YEAR).first()
        if row is None:
            return 0
        with uow.as_system():
            update_report_tasks(uow, lock_report_tasks(uow, row.year_id))
        uow.session.flush()
        return 1


def lock_report_tasks(uow: UnitOfWork, year_id: int) -> BudgetYear:
    """Lock the instances of a year's report tasks and then the year, as completing a task does."""
    for request in _running_requests(uow, year_id):
        uow.instances.hold(REPORT.instance_id(request))
    return lock_year(uow, year_id)


def update_report_tasks(uow: UnitOfWork, year: BudgetYear) -> None:
    """Stop the requests that are outdated or no longer needed, and start the missing ones."""
    session = uow.session
    schedule = session.get(ReportSchedule, year.id, with_for_update=True, populate_existing=True)
    if schedule is None:
        return
    schedule.check_at = None
    schedule.last_event = session.scalar(select(func.max(YearEvent.id)).where(YearEvent.year_id == year.id))
    to_request = _positions_owing_reports(uow, year)
    for request in _running_requests(uow, year.id):
        is_current = request.period_end == schedule.period_end
        if REPORT.has_completed(uow, request, RECORD):  # Only customised steps or a returned task remain.
            if is_current and request.task_id:
                to_request.pop(request.office, None)
        elif is_current and request.office in to_request:
            del to_request[request.office]
        else:
            REPORT.stop(uow, request, _REPLACED if request.office in to_request else _NOT_NEEDED)
    for office, position in sorted(to_request.items()):
        _start_request(
            uow, year, ReportRequest(year_id=year.id, period_end=schedule.period_end, office=office), position
        )


def _running_requests(read: UnitOfWork, year_id: int) -> list[ReportRequest]:
    query = select(ReportRequest).filter_by(year_id=year_id).order_by(ReportRequest.id)
    return REPORT.running(read, read.session.scalars(query.execution_options(populate_existing=True)).all())


def _positions_owing_reports(uow: UnitOfWork, year: BudgetYear) -> dict[str, str]:
    """Return the positions that owe a report, by office.

    A report counts for a period if it is dated on or after the period's last day.
    """
    owners = {row.project.owner for row in all_progress(uow.session, year.id, day_of(uow.now)) if row.waiting}
    staffed = staffed_positions(uow, owners)
    return staffed | ({"": planner_of(year.unit)} if owners - staffed.keys() else {})


def staffed_positions(uow: UnitOfWork, owners: Collection[str]) -> dict[str, str]:
    """Return each office's position by office code, omitting the positions that nobody holds."""
    offices = select(Unit).where(Unit.code.in_(owners), Unit.kind.in_(OWNER_ROLES), Unit.closed_at.is_(None))
    positions = {group(OWNER_ROLES[office.kind], office.code): office.code for office in uow.session.scalars(offices)}
    return {positions[position]: position for position in filter_filled_positions(uow.session, positions, uow.now)}


def _start_request(uow: UnitOfWork, year: BudgetYear, request: ReportRequest, position: str) -> None:
    end = request.period_end
    subject = f"งบประมาณ พ.ศ. {year.fiscal_year} รอบ {end.day}/{end.month}/{buddhist_year(end)}"
    REPORT.start(uow, request, year.unit, subject, {"position": position})


def _link_task(_acting: ActorContext, request: ReportRequest, event: engine.events.TaskEvent) -> None:
    request.task_id = event.task_id


def _unlink_task(_acting: ActorContext, request: ReportRequest, event: engine.events.TaskEvent) -> None:
    if request.task_id == event.task_id:
        request.task_id = None


def answered_reports(
    scope: ReportScope, event: engine.events.TaskCompleted, today: dt.date, *, require_all: bool
) -> list[NewReport]:
    """Return the reports with which a task was completed, or raise `IncompleteReport`."""
    answers = mapping(event.variables.get(VARIABLE))
    answered = {key for key, values in answers.items() if mapping(values).get("answer")}
    projects = scope.recordable(answered)
    unrecordable = answered - {str(row.project.id) for row in projects}
    for row in scope.owned:
        if str(row.project.id) in unrecordable:
            raise IncompleteReport(project_id=row.project.id, field="answer", problem="not_funded")
    reply = read_report_form(projects, answers, today, require_all=require_all)
    for (project_id, name), problem in reply.problems.items():
        raise IncompleteReport(project_id=project_id, field=name, problem=problem)
    return reply.reports


def _record_answers(acting: ActorContext, request: ReportRequest, event: engine.events.TaskCompleted) -> None:
    """Append the reports, or raise `IncompleteReport` if the task is completed without valid answers."""
    today = day_of(acting.now)
    lock_year(acting, request.year_id)
    scope = request_scope(acting.session, request, today)
    reports = answered_reports(scope, event, today, require_all=True)
    append_reports(acting, request.year_id, reports, {report.project_id: event.due_at for report in reports})
    _unlink_task(acting, request, event)


# Connects the process to the `ReportRequest` row, so that the events of its task update the row.
REPORT: Final[Binding[ReportRequest]] = Binding(
    single_task_contract(PROGRESS_REPORT, RECORD, _REPORT_STEP_REASON),
    ReportRequest.process_instance_id,
    {RECORD: ActionEffects(opened=_link_task, completed=_record_answers, cancelled=_unlink_task)},
)
