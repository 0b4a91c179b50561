"""Gives each office one task for its due checks, and records the answers to checks and follow-ups."""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

import engine
from engine import Actor, Prepared, UnitOfWork
from workflows.budget.context import Acting
from workflows.budget.models import BudgetYear
from workflows.budget.writing import MAX_TEXT, checked_text, lock_year, stamp
from workflows.calendar.moments import day_of, moment_of
from workflows.definitions import task_of_an_office
from workflows.duties import TimedDuty
from workflows.matters import LONGEST_SUBJECT, matter_key
from workflows.monitoring.reports.models import CheckSchedule
from workflows.monitoring.reports.recording import reschedule_checks
from workflows.monitoring.reports.tasks import staffed_positions
from workflows.monitoring.visits.checks import CompletionCheck, checks_of, years_after
from workflows.monitoring.visits.errors import IncompleteCheck
from workflows.monitoring.visits.models import CheckRequest, Visit
from workflows.monitoring.visits.queries import visit_of_follow_up
from workflows.monitoring.visits.states import Verdict
from workflows.organization.doers import COMPLETION_CHECK, VISIT_FOLLOW_UP
from workflows.organization.scope import planner_of
from workflows.organization.units import get_unit
from workflows.plans.values import mapping, text
from workflows.process_listeners import for_processes
from workflows.shipped.commands import deploy_if_missing

CHECK_STEP: Final = "check_completed"
FOLLOW_UP_STEP: Final = "follow_up_visit"
VARIABLE: Final = "checks"
"""The task variable with a `verdict` and a `finding` for the key of each check."""
_TIME_TO_ANSWER: Final = dt.timedelta(days=60)
_NOT_NEEDED: Final = "ไม่มีโครงการที่ต้องตรวจในงานนี้แล้ว"
_NEXT: Final = (
    select(CheckSchedule.check_at, CheckSchedule.year_id)
    .where(CheckSchedule.check_at.is_not(None))
    .order_by(CheckSchedule.check_at)
    .limit(1)
)


class CheckTasks(TimedDuty):
    """Opens and cancels the tasks. It does not depend on the year's own process, which ends earlier."""

    next_due = Prepared(_NEXT)

    def run(self, uow: UnitOfWork) -> int:
        """Bring the tasks of one year up to date."""
        row = uow.session.execute(_NEXT).first()
        if row is None:
            return 0
        requests = select(CheckRequest).filter_by(year_id=row.year_id, is_open=True)
        with uow.as_system():
            for key in uow.session.scalars(requests.with_only_columns(CheckRequest.process_instance_id)).all():
                uow.instances.hold(str(key))  # before the year, as when a task is completed
            _update_tasks(uow, lock_year(uow, row.year_id), uow.session.scalars(requests).all())
        uow.session.flush()
        return 1


def start_task(uow: UnitOfWork, process: str, unit: str, subject: str, *, position: str, due_on: dt.date) -> int:
    """Start a process with one dated task, and return the instance's id."""
    key = matter_key(" ".join(subject.split())[:LONGEST_SUBJECT], get_unit(uow.session, unit).name_th)
    with uow.as_system():
        deploy_if_missing(uow, process, task_of_an_office)
        variables = {"unit": unit, "position": position, "due": due_on.isoformat()}
        return int(uow.instances.start(process, variables, key).id)


def _update_tasks(uow: UnitOfWork, year: BudgetYear, requests: Sequence[CheckRequest]) -> None:
    today, asked = day_of(uow.now), {key for one in requests for key in one.checks}
    checks = [one for one in checks_of(uow.session, [year.id], today) if one.visit is None]
    due = [one for one in checks if one.is_due(today) and one.accepts(today)]
    due = [one for one in due if one.key in asked or today < years_after(one.opens_on, 1)]
    positions, wanted = staffed_positions(uow, {one.project.owner for one in due}), defaultdict(list)
    for check in due:
        wanted[positions.get(check.project.owner) or planner_of(year.unit)].append(check.key)
    for request in requests:
        if request.position in wanted:
            request.checks = wanted.pop(request.position)
        else:
            request.is_open = False
            uow.instances.cancel(str(request.process_instance_id), reason=_NOT_NEEDED)
    subject, due_on = f"งบประมาณ พ.ศ. {year.fiscal_year}", today + _TIME_TO_ANSWER
    for position, keys in sorted(wanted.items()):
        instance_id = start_task(uow, COMPLETION_CHECK, year.unit, subject, position=position, due_on=due_on)
        uow.session.add(CheckRequest(process_instance_id=instance_id, year_id=year.id, position=position, checks=keys))
    # An open task is compared daily, because a project's owner can change or gain an account.
    days = [today + dt.timedelta(days=1)] if due else [one.opens_on for one in checks if one.opens_on > today]
    uow.session.get_one(CheckSchedule, year.id).check_at = moment_of(min(days), dt.time(8, 30)) if days else None


def requested_checks(session: Session, request: CheckRequest, today: dt.date) -> list[CompletionCheck]:
    """Return the checks of a request. An open one leaves out those that were answered or moved in the meantime."""
    keys = set(request.checks)
    found = (one for one in checks_of(session, [request.year_id], today) if one.key in keys)
    return [one for one in found if one.is_due(today) or not request.is_open]


def invalid_answers(checks: Sequence[CompletionCheck], answers: object) -> Iterator[tuple[CompletionCheck, str]]:
    """Yield each check with the field that it lacks. Outputs that are not fully used need a finding."""
    for check in checks:
        verdict, finding = _answer(answers, check)
        if verdict not in set(Verdict):
            yield check, "verdict"
        elif len(finding) > MAX_TEXT or (not finding and verdict in (Verdict.PARTLY_USED, Verdict.NOT_USED)):
            yield check, "finding"


def _answer(answers: object, check: CompletionCheck) -> tuple[str, str]:
    answer = mapping(mapping(answers).get(check.key))
    return text(answer, "verdict"), text(answer, "finding").strip()


@for_processes(VISIT_FOLLOW_UP, COMPLETION_CHECK)
def follow_visits(session: Session, event: object, now: dt.datetime) -> None:
    """Keep requests and visits in step with their tasks. Raise `IncompleteCheck` if an answer is missing."""
    events = engine.events
    if not isinstance(event, events.TaskCreated | events.TaskCompleted | events.TaskCancelled | events.TaskReopened):
        return
    step = event.process_id, event.element_id
    if step == (VISIT_FOLLOW_UP, FOLLOW_UP_STEP) and (visit := visit_of_follow_up(session, event.instance_id)):
        visit.follow_up_result = text(event.variables, "comment") if isinstance(event, events.TaskCompleted) else None
        session.flush()
    elif event.process_id == COMPLETION_CHECK and (request := session.get(CheckRequest, int(event.instance_id))):
        if isinstance(event, events.TaskCancelled):
            request.is_open = False
        elif event.element_id == CHECK_STEP:
            if isinstance(event, events.TaskCompleted):
                _record(
                    Acting(session, Actor(event.actor, event.capacity), now), request, event.variables.get(VARIABLE)
                )
            request.is_open = not isinstance(event, events.TaskCompleted)
        session.flush()


def _record(acting: Acting, request: CheckRequest, answers: object) -> None:
    lock_year(acting, request.year_id)
    today = day_of(acting.now)
    checks = [one for one in requested_checks(acting.session, request, today) if one.is_due(today)]
    for check, field in invalid_answers(checks, answers):
        raise IncompleteCheck(project_id=check.project.id, field=field)
    for check in checks:
        verdict, finding = _answer(answers, check)
        visit = Visit(**stamp(acting, request.year_id), project_id=check.project.id, visited_on=today, visitors="")
        visit.check_years, visit.verdict, visit.finding = check.years, verdict, checked_text(finding, "finding")
        acting.session.add(visit)
    reschedule_checks(acting, request.year_id)
