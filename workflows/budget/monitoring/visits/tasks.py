"""Gives each office one task for its due checks, and records the answers to checks and follow-ups.

A check asks whether a project's outputs are in use, one and three years after its completion. A follow-up is a task
that visitors give to the project's office after a site visit.

Checks that fall due while an office's task is open join it. A check that opened a year ago or more gets no new task.
"""

from __future__ import annotations

import datetime as dt
from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import Final

from sqlalchemy import select
from sqlalchemy.orm import Session

from saanphaen import engine
from saanphaen.engine import Prepared, UnitOfWork
from saanphaen.workflows.budget.ledger import follow_up
from saanphaen.workflows.budget.ledger.command_support import (
    MAX_TEXT,
    audit_columns,
    checked_text,
    lock_year,
    reschedule_checks,
)
from saanphaen.workflows.budget.ledger.models import BudgetYear, CheckSchedule
from saanphaen.workflows.budget.monitoring.reports.tasks import staffed_positions
from saanphaen.workflows.budget.monitoring.visits.checks import CompletionCheck, load_completion_checks, years_after
from saanphaen.workflows.budget.monitoring.visits.errors import IncompleteCheck
from saanphaen.workflows.budget.monitoring.visits.models import CheckRequest, Visit
from saanphaen.workflows.budget.monitoring.visits.states import UsageVerdict
from saanphaen.workflows.budget.monitoring.year_end.review import update_review_task
from saanphaen.workflows.core.calendar.local_time import day_of, moment_of
from saanphaen.workflows.core.database.handler_context import ActorContext
from saanphaen.workflows.core.form_values import mapping, text
from saanphaen.workflows.core.jobs.scheduled import ScheduledJob
from saanphaen.workflows.core.places.calendar_areas import proposed_due_day
from saanphaen.workflows.organization.assignees import COMPLETION_CHECK, VISIT_FOLLOW_UP
from saanphaen.workflows.organization.structure.installation_scope import planner_of
from saanphaen.workflows.processes.bindings.binding import ActionEffects, Binding
from saanphaen.workflows.processes.contracts import Action, Ground, Reason, single_task_contract
from saanphaen.workflows.processes.final_steps import Dependent, built_on

CHECK: Final = Action("check.record", "check_completed")
FOLLOW_UP: Final = Action("visit.follow_up", "follow_up_visit")
_CHECK_STEP_REASON: Final = Reason(
    Ground.RECORD,
    "This step records whether finished projects are in use. Without it, they would be asked about every day.",
    "ขั้นตอนนี้ใช้บันทึกว่าโครงการที่แล้วเสร็จถูกใช้ประโยชน์หรือไม่ หากไม่มี ระบบจะขอผลการตรวจซ้ำทุกวัน",
)
_FOLLOW_UP_STEP_REASON: Final = Reason(
    Ground.RECORD,
    "This step passes on what the visitors asked for, and records the result.",
    "ขั้นตอนนี้แจ้งสิ่งที่ผู้ตรวจขอให้ดำเนินการ และใช้บันทึกผล",
)
VARIABLE: Final = "checks"
"""The task variable with a `verdict` and a `finding` for the key of each check."""
_TIME_TO_ANSWER: Final = dt.timedelta(days=60)
_NOT_NEEDED: Final = "ไม่มีโครงการที่ต้องตรวจในงานนี้แล้ว"
_NEXT_DUE_YEAR: Final = (
    select(CheckSchedule.check_at, CheckSchedule.year_id)
    .where(CheckSchedule.check_at.is_not(None))
    .order_by(CheckSchedule.check_at)
    .limit(1)
)


class CheckTasks(ScheduledJob):
    """Opens and cancels completion check tasks, independently of the year's process, which ends earlier."""

    next_due = Prepared(_NEXT_DUE_YEAR)

    def run(self, uow: UnitOfWork) -> int:
        """Update one year's tasks.

        This runs after every report, so it also notifies the year's process of new payments.
        """
        row = uow.session.execute(_NEXT_DUE_YEAR).first()
        if row is None:
            return 0
        requests = select(CheckRequest).filter_by(year_id=row.year_id, is_open=True)
        with uow.as_system():
            follow_up.lock_year_process(uow, row.year_id)
            for instance_id in uow.session.scalars(requests.with_only_columns(CheckRequest.process_instance_id)).all():
                # Lock the instance before the year, as completing a task does.
                uow.instances.hold(str(instance_id))
            year = lock_year(uow, row.year_id)
            _update_tasks(uow, year, uow.session.scalars(requests).all())
            if year.process_instance_id:
                follow_up.synchronize_year_process(uow, year)
                update_review_task(uow, year)
        uow.session.flush()
        return 1


def _update_tasks(uow: UnitOfWork, year: BudgetYear, requests: Sequence[CheckRequest]) -> None:
    today = day_of(uow.now)
    requested_keys = {key for request in requests for key in request.checks}
    checks = [check for check in load_completion_checks(uow.session, [year.id], today) if check.visit is None]
    due = [check for check in checks if check.is_due(today) and check.accepts(today)]
    # A check that is a year overdue gets no new task.
    due = [check for check in due if check.key in requested_keys or today < years_after(check.opens_on, 1)]
    positions = staffed_positions(uow, {check.project.owner for check in due})
    keys_by_position = defaultdict(list)
    for check in due:
        keys_by_position[positions.get(check.project.owner) or planner_of(year.unit)].append(check.key)
    for request in requests:
        if request.position in keys_by_position:
            request.checks = keys_by_position.pop(request.position)
        elif not CHECK_REQUEST.has_completed(uow, request, CHECK):  # a task that was returned stays open
            CHECK_REQUEST.stop(uow, request, _NOT_NEEDED)
            request.is_open = False
    subject = f"งบประมาณ พ.ศ. {year.fiscal_year}"
    due_on = proposed_due_day(uow.session, year.unit, uow.now, _TIME_TO_ANSWER)
    for position, keys in sorted(keys_by_position.items()):
        request = CheckRequest(year_id=year.id, position=position, checks=keys)
        CHECK_REQUEST.start(uow, request, year.unit, subject, {"position": position, "due": due_on.isoformat()})
    # An open task is compared daily, because a project's owner can change or gain an account.
    days = [today + dt.timedelta(days=1)] if due else [check.opens_on for check in checks if check.opens_on > today]
    uow.session.get_one(CheckSchedule, year.id).check_at = moment_of(min(days), dt.time(8, 30)) if days else None


def requested_checks(session: Session, request: CheckRequest, today: dt.date) -> list[CompletionCheck]:
    """Return the checks of a request. An open request omits checks that have since been answered or moved."""
    keys = set(request.checks)
    checks = (check for check in load_completion_checks(session, [request.year_id], today) if check.key in keys)
    return [check for check in checks if check.is_due(today) or not request.is_open]


def invalid_answers(checks: Sequence[CompletionCheck], answers: object) -> Iterator[tuple[CompletionCheck, str]]:
    """Yield each check with the field that it lacks. Outputs that are not fully used need a finding."""
    for check in checks:
        verdict, finding = _answer(answers, check)
        if verdict not in set(UsageVerdict):
            yield check, "verdict"
        elif len(finding) > MAX_TEXT or (not finding and verdict in (UsageVerdict.PARTLY_USED, UsageVerdict.NOT_USED)):
            yield check, "finding"


def _answer(answers: object, check: CompletionCheck) -> tuple[str, str]:
    answer = mapping(mapping(answers).get(check.key))
    return text(answer, "verdict"), text(answer, "finding").strip()


def _open_check(_acting: ActorContext, request: CheckRequest, _event: engine.events.TaskEvent) -> None:
    request.is_open = True


def _close_check(_acting: ActorContext, request: CheckRequest, _event: engine.events.InstanceEvent) -> None:
    request.is_open = False


def _record_checks(acting: ActorContext, request: CheckRequest, event: engine.events.TaskCompleted) -> None:
    """Record each check as a visit, or raise `IncompleteCheck` if an answer is missing."""
    answers = event.variables.get(VARIABLE)
    lock_year(acting, request.year_id)
    today = day_of(acting.now)
    checks = [check for check in requested_checks(acting.session, request, today) if check.is_due(today)]
    for check, field in invalid_answers(checks, answers):
        raise IncompleteCheck(project_id=check.project.id, field=field)
    for check in checks:
        verdict, finding = _answer(answers, check)
        visit = Visit(
            **audit_columns(acting, request.year_id), project_id=check.project.id, visited_on=today, visitors=""
        )
        visit.check_years = check.years
        visit.verdict = verdict
        visit.finding = checked_text(finding, "finding")
        acting.session.add(visit)
    reschedule_checks(acting, request.year_id)
    request.is_open = False


def _await_result(_acting: ActorContext, visit: Visit, _event: engine.events.TaskEvent) -> None:
    visit.follow_up_result = None


def _record_result(_acting: ActorContext, visit: Visit, event: engine.events.TaskCompleted) -> None:
    visit.follow_up_result = text(event.variables, "comment")


def _ensure_visit_stands(acting: ActorContext, visit: Visit, _event: engine.events.TaskReopened) -> None:
    lock_year(acting, visit.year_id)
    acting.session.refresh(visit)
    if visit.withdrawn:
        raise built_on(Dependent.RECORD)


CHECK_REQUEST: Final[Binding[CheckRequest]] = Binding(
    single_task_contract(COMPLETION_CHECK, CHECK, _CHECK_STEP_REASON),
    CheckRequest.process_instance_id,
    {CHECK: ActionEffects(opened=_open_check, completed=_record_checks, cancelled=_close_check)},
    ended=_close_check,
)
VISIT: Final[Binding[Visit]] = Binding(
    single_task_contract(VISIT_FOLLOW_UP, FOLLOW_UP, _FOLLOW_UP_STEP_REASON),
    Visit.process_instance_id,
    {FOLLOW_UP: ActionEffects(opened=_await_result, completed=_record_result, undone=_ensure_visit_stands)},
    can_resume=True,
)
