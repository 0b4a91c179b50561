"""Gives each office one task for its missing reports, and records the answers when the task is completed."""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection
from typing import Any, Final

from sqlalchemy import CompoundSelect, func, select, union_all
from sqlalchemy.orm import Session

import engine
from engine import Prepared, TaskFilter, UnitOfWork
from workflows.budget.context import Acting
from workflows.budget.models import BudgetYear, YearEvent
from workflows.budget.writing import lock_year
from workflows.calendar.moments import buddhist_year, day_of
from workflows.data.permissions import OWNER_ROLES
from workflows.definitions import task_of_an_office
from workflows.duties import TimedDuty
from workflows.errors import DomainError
from workflows.matters import matter_key
from workflows.monitoring.reports.answers import read_reply
from workflows.monitoring.reports.models import ReportRequest, ReportSchedule
from workflows.monitoring.reports.queries import open_requests, progress_of, projects_of, request_of
from workflows.monitoring.reports.recording import append_reports
from workflows.organization.capacities import filled
from workflows.organization.doers import PROGRESS_REPORT
from workflows.organization.models import Unit
from workflows.organization.roles import group
from workflows.organization.scope import planner_of
from workflows.organization.units import get_unit
from workflows.process_listeners import for_processes
from workflows.shipped.commands import deploy_if_missing

STEP: Final = "report_progress"
VARIABLE: Final = "progress"
"""The task variable with the answers by project id. Each has the keys of `answers.INPUTS`."""
_REPLACED: Final = "มีงานรายงานของรอบใหม่แทนแล้ว"
_NOT_NEEDED: Final = "ไม่มีโครงการที่ต้องรายงานในงานนี้แล้ว"
_NEXT: Final[CompoundSelect[*tuple[Any, ...]]] = (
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


class ReportTasks(TimedDuty):
    """Opens and closes the tasks after a new period, a report, or a change to the projects or their money."""

    next_due = Prepared(_NEXT)

    def run(self, uow: UnitOfWork) -> int:
        """Bring the tasks of one year up to date."""
        row = uow.session.execute(_NEXT).first()
        if row is None:
            return 0
        with uow.as_system():
            for request in open_requests(uow.session, row.year_id).values():
                uow.instances.hold(str(request.process_instance_id))  # before the year, as when a task is completed
            _update_tasks(uow, lock_year(uow, row.year_id))
        uow.session.flush()
        return 1


def _update_tasks(uow: UnitOfWork, year: BudgetYear) -> None:
    session = uow.session
    schedule = session.get_one(ReportSchedule, year.id, with_for_update=True, populate_existing=True)
    schedule.check_at = None
    schedule.last_event = session.scalar(select(func.max(YearEvent.id)).where(YearEvent.year_id == year.id))
    wanted = _positions(uow, year)
    for office, request in open_requests(session, year.id).items():
        if request.period_end == schedule.period_end and office in wanted:
            del wanted[office]
        else:
            uow.instances.cancel(
                str(request.process_instance_id), reason=_REPLACED if office in wanted else _NOT_NEEDED
            )
    for office, position in sorted(wanted.items()):
        _start(uow, year, ReportRequest(year_id=year.id, period_end=schedule.period_end, office=office), position)


def _positions(uow: UnitOfWork, year: BudgetYear) -> dict[str, str]:
    """Return the positions that owe a report, by office."""
    owners = {one.project.owner for one in progress_of(uow.session, year.id, day_of(uow.now)) if one.waiting}
    staffed = staffed_positions(uow, owners)
    return staffed | ({"": planner_of(year.unit)} if owners - staffed.keys() else {})


def staffed_positions(uow: UnitOfWork, owners: Collection[str]) -> dict[str, str]:
    """Return the position of each of these offices that somebody holds."""
    offices = select(Unit).where(Unit.code.in_(owners), Unit.kind.in_(OWNER_ROLES), Unit.closed_at.is_(None))
    positions = {group(OWNER_ROLES[one.kind], one.code): one.code for one in uow.session.scalars(offices)}
    return {positions[one]: one for one in filled(uow.session, positions, uow.now)}


def _start(uow: UnitOfWork, year: BudgetYear, request: ReportRequest, position: str) -> None:
    deploy_if_missing(uow, PROGRESS_REPORT, task_of_an_office)
    end = request.period_end
    subject = f"งบประมาณ พ.ศ. {year.fiscal_year} รอบ {end.day}/{end.month}/{buddhist_year(end)}"
    key = matter_key(subject, get_unit(uow.session, year.unit).name_th)
    instance = uow.instances.start(PROGRESS_REPORT, {"unit": year.unit, "position": position}, key)
    request.process_instance_id = int(instance.id)
    request.task_id = next((one.id for one in uow.tasks.find(TaskFilter(instance_id=instance.id), limit=1)), None)
    uow.session.add(request)


@for_processes(PROGRESS_REPORT)
def follow_reports(session: Session, event: object, now: dt.datetime) -> None:
    """Keep a request in step with its task. Raise `IncompleteReport` if it is completed without valid answers."""
    events = engine.events
    if not isinstance(event, events.TaskCreated | events.TaskCompleted | events.TaskCancelled | events.TaskReopened):
        return
    if (request := request_of(session, event.instance_id)) is None:
        return
    if isinstance(event, events.TaskCompleted) and event.element_id == STEP:
        acting, today = Acting(session, engine.Actor(event.actor, event.capacity), now), day_of(now)
        lock_year(acting, request.year_id)
        reply = read_reply(projects_of(session, request, today), event.variables.get(VARIABLE), today, complete=True)
        for (project_id, name), problem in reply.problems.items():
            raise IncompleteReport(project_id=project_id, field=name, problem=problem)
        append_reports(acting, request.year_id, reply.reports, {one.project_id: event.due_at for one in reply.reports})
    if isinstance(event, events.TaskCreated | events.TaskReopened):
        if event.element_id == STEP:
            request.task_id = event.task_id
    elif request.task_id == event.task_id:
        request.task_id = None
    session.flush()
