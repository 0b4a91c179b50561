"""Binds a budget year to the process `follow-up-year`, which reminds the planners of what the ledger still lacks.

The budget documents (bill, act and allotment) can be recorded whenever they arrive. The ledger notifies the process,
and never waits for it. A `YearPosition` holds the year's balances.

The process cannot go back to a step whose result is withdrawn, so the process `budget-reentry` asks for it again.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager
from typing import Any, Final, cast

from sqlalchemy import select

from saanphaen.engine import JobKind, Prepared, Task, TaskFilter, TaskState, UnitOfWork
from saanphaen.workflows.budget.ledger.balances import YearPosition, load_year_position
from saanphaen.workflows.budget.ledger.command_support import lock_year
from saanphaen.workflows.budget.ledger.lines import year_is_in_use
from saanphaen.workflows.budget.ledger.models import BudgetYear, ReentryRequest
from saanphaen.workflows.budget.ledger.states import StatementKind
from saanphaen.workflows.core.calendar import day_of
from saanphaen.workflows.core.fiscal_years import fiscal_year_end, fiscal_year_start
from saanphaen.workflows.core.jobs.scheduled import ScheduledJob
from saanphaen.workflows.organization.assignees import BUDGET_REENTRY, FOLLOW_UP_YEAR
from saanphaen.workflows.processes.bindings.binding import Binding
from saanphaen.workflows.processes.contracts import Action, Contract, FixedRole, Ground, Reason, Required

DOCUMENTS: Final = (StatementKind.BILL, StatementKind.ACT, StatementKind.ALLOTMENT)
# For each kind of statement, the documents that need no reminder once it is recorded.
_DOCUMENTS_COVERED_BY: Final[dict[str, tuple[StatementKind, ...]]] = {
    StatementKind.BILL: DOCUMENTS[:1],
    StatementKind.ACT: DOCUMENTS[:2],
    StatementKind.ALLOTMENT: DOCUMENTS,
    StatementKind.REGISTERED: DOCUMENTS,
}
_NEXT_UNSTARTED_YEAR: Final = (
    select(BudgetYear.opened_at, BudgetYear.id)
    .where(BudgetYear.process_instance_id.is_(None), year_is_in_use())
    .order_by(BudgetYear.opened_at)
    .limit(1)
)

RECORD_DOCUMENT: Final = {Action(f"year.record_{kind}", f"record_{kind}"): kind for kind in DOCUMENTS}
# Settlement carries unpaid money over or lets it lapse, expiry ends or extends the carry-over, and closing balances the
# year.
RECORD_YEAR_END: Final = tuple(
    Action(f"year.record_{step}", f"record_{step}") for step in ("settlement", "expiry", "closing")
)
REVIEW_YEAR_END: Final = Action("year.review_year_end", "record_again")  # Only `budget-reentry` asks for this.
REVIEW_AMOUNTS: Final = Action("year.review_amounts", "review_amounts")  # It asks for this once after an upgrade.
_REQUESTED_ACTIONS: Final = (REVIEW_YEAR_END, REVIEW_AMOUNTS)
EVALUATE: Final = Action("year.evaluate", "evaluate")
_REQUEST_REPORTS: Final = Action("progress.request", "request_reports")
_AWAIT_MONTH: Final = Action("year.await_month", "month_over")
_ENDLESS_LOOP_REASON: Final = Reason(
    Ground.RECORD,
    "Without this wait, the process would ask for reports in an endless loop.",
    "หากไม่มีการรอนี้ ระบบจะขอรายงานซ้ำไม่รู้จบ",
)
_LEDGER_ROLE_REASON: Final = Reason(
    Ground.MONEY,
    "Only the planning office may write in the budget ledger.",
    "เฉพาะหน่วยจัดทำแผนเท่านั้นที่บันทึกทะเบียนงบประมาณได้",
)
CONTRACT: Final = Contract(
    FOLLOW_UP_YEAR,
    (*RECORD_DOCUMENT, *RECORD_YEAR_END, EVALUATE, _REQUEST_REPORTS, _AWAIT_MONTH),
    (
        *(FixedRole(action, _LEDGER_ROLE_REASON) for action in (*RECORD_DOCUMENT, *RECORD_YEAR_END)),
        Required(_AWAIT_MONTH, _ENDLESS_LOOP_REASON, before=(_REQUEST_REPORTS,), after=_REQUEST_REPORTS),
    ),
)
YEAR: Final[Binding[BudgetYear]] = Binding(CONTRACT, BudgetYear.process_instance_id)

_RECORD_AGAIN: Final = Action("year.record_again", "record_again")
EVALUATE_AGAIN: Final = Action("year.evaluate_again", "evaluate_again")
_YEAR_END_DUE: Final = "working-days:15"  # For a step that the year's process never opened.
_RECORDED_AGAIN: Final = "บันทึกรายการอีกครั้งแล้ว"  # "The entry has been recorded again."
_UPGRADED: Final = "ปรับรุ่นระบบ"  # "The system has been upgraded."
REENTRY: Final[Binding[ReentryRequest]] = Binding(
    Contract(
        BUDGET_REENTRY,
        (_RECORD_AGAIN, EVALUATE_AGAIN, REVIEW_AMOUNTS),
        tuple(FixedRole(action, _LEDGER_ROLE_REASON) for action in (_RECORD_AGAIN, REVIEW_AMOUNTS)),
    ),
    ReentryRequest.process_instance_id,
)


class StartFollowUp(ScheduledJob):
    """Starts the process of a year that a service task opened, because a handler cannot start one."""

    next_due = Prepared(_NEXT_UNSTARTED_YEAR)

    def run(self, uow: UnitOfWork) -> int:
        """Start the process of one year."""
        row = uow.session.execute(_NEXT_UNSTARTED_YEAR).first()
        if row is not None:
            synchronize_year_process(uow, lock_year(uow, row.id))
        return int(row is not None)


def first_day(year: BudgetYear) -> dt.date:
    """Return the 1 October on which a fiscal year begins."""
    return fiscal_year_start(year.fiscal_year)


def last_day(year: BudgetYear) -> dt.date:
    """Return the 30 September on which a fiscal year ends."""
    return fiscal_year_end(year.fiscal_year)


def carry_over_limits(year: BudgetYear) -> tuple[dt.date, dt.date]:
    """Return the last day of a carry-over after six months, and after its longest extension."""
    following = last_day(year).year + 1
    return dt.date(following, 3, 31), dt.date(following, 9, 30)


def is_closed(year: BudgetYear, position: YearPosition, today: dt.date) -> bool:
    """Return whether a year is over and all its money is paid, returned or lapsed."""
    return today > last_day(year) and position.balanced


def lock_year_process(uow: UnitOfWork, year_id: int) -> None:
    """Lock a year's process instance.

    The steps of the process lock the instance before the year, so commands that advance it must use the same order.
    """
    if instance_id := uow.session.scalar(select(BudgetYear.process_instance_id).where(BudgetYear.id == year_id)):
        uow.instances.hold(str(instance_id))


def synchronize_year_process(uow: UnitOfWork, year: BudgetYear) -> None:
    """Start a locked year's process if it has none, and notify it of the steps that are already done."""
    key = f"budget-{year.id}"
    position = load_year_position(uow.session, year.id)
    with uow.as_system():
        if year.process_instance_id is None:
            variables = {"year_key": key, "year_starts": f"{first_day(year)}T08:30:00+07:00"}
            YEAR.start(uow, year, year.unit, f"งบประมาณ พ.ศ. {year.fiscal_year}", variables)
        message_id = f"{key}-{year.process_instance_id}"  # A year that is registered again has a new instance.
        done = _completed_steps(uow, year, position)
        for step in done:
            uow.messages.correlate(f"budget-{step}-recorded", key, message_id=message_id)
    close_reentries(uow, year, {f"year.record_{step}" for step in done})
    if year.was_closed:
        for action in RECORD_YEAR_END:
            if action.step.removeprefix("record_") not in done:
                ask_again(uow, year, action)
    year.was_closed = "closing" in done


@contextmanager
def asking_again(uow: UnitOfWork, year: BudgetYear) -> Iterator[None]:
    """Ask for the documents and year-end steps that are done before the block, but missing after it."""
    before = _completed_steps(uow, year, load_year_position(uow.session, year.id))
    yield
    after = _completed_steps(uow, year, load_year_position(uow.session, year.id))
    for step in before:
        if step not in after and (action := _action_named(f"year.record_{step}")):
            ask_again(uow, year, action)


def ask_again(uow: UnitOfWork, year: BudgetYear, action: Action) -> None:
    """Give the planners a task for a step, unless they have one, have skipped it, or their diagram lacks the step.

    The task waits for the step's usual day, and has its earlier due date. The caller has locked the year's process.
    """
    instance_id = YEAR.instance_id(year)
    if not instance_id or YEAR.open_task(uow, year, action) or _running_reentries(uow, year, {action.name}):
        return
    process = uow.deployments.process(uow.instances.get(instance_id).definition_id)
    step = next((step for step in process.elements.values() if CONTRACT.action_at(process, step.id) == action), None)
    if step is None:
        return
    earlier = [
        task
        for state in (TaskState.COMPLETED, TaskState.CANCELLED)
        for task in uow.tasks.find(TaskFilter(instance_id=instance_id, element_id=step.id, state=state))
    ]
    if action != EVALUATE and any(task.state is TaskState.COMPLETED for task in earlier):
        return
    usual_due = _YEAR_END_DUE if action in RECORD_YEAR_END else None
    variables = {
        "is_evaluation": action == EVALUATE,
        "opens_at": uow.now.isoformat() if earlier else f"{_usual_day(year, action)}T08:30:00+07:00",
        "due": max((day_of(task.due_at).isoformat() for task in earlier if task.due_at), default=usual_due),
    }
    _start_reentry(uow, year, action, step.name or "", variables)


def ask_for_review(uow: UnitOfWork, year: BudgetYear) -> None:
    """Give the planners a task to review the year end, unless they have one."""
    if not _running_reentries(uow, year, {REVIEW_YEAR_END.name}):
        variables = {"is_evaluation": False, "opens_at": uow.now.isoformat(), "due": None}
        _start_reentry(uow, year, REVIEW_YEAR_END, "ทบทวนรายการสิ้นปี", variables)


def amounts_to_review(read: UnitOfWork, year: BudgetYear) -> list[dict[str, Any]]:
    """Return the changed amounts that the year's open task after an upgrade lists."""
    for request in _running_reentries(read, year, {REVIEW_AMOUNTS.name}):
        return cast("list[dict[str, Any]]", read.instances.get(str(request.process_instance_id)).variables["changes"])
    return []


def ask_to_review_amounts(uow: UnitOfWork, year: BudgetYear, lists: Mapping[str, object]) -> None:
    """Give the planners a task that lists what an upgrade has changed, or update the lists of their open task."""
    if requests := _running_reentries(uow, year, {REVIEW_AMOUNTS.name}):
        uow.instances.set_variables(str(requests[0].process_instance_id), lists, reason=_UPGRADED)
        return
    variables = {"is_evaluation": False, "is_upgrade": True, "opens_at": uow.now.isoformat(), "due": None}
    _start_reentry(uow, year, REVIEW_AMOUNTS, "งบประมาณ", {**variables, **lists})


def _start_reentry(
    uow: UnitOfWork, year: BudgetYear, action: Action, subject: str, variables: Mapping[str, object]
) -> None:
    request = ReentryRequest(year_id=year.id, action=action.name)
    REENTRY.start(uow, request, year.unit, f"{subject} พ.ศ. {year.fiscal_year}", variables)
    with uow.as_system():
        for timer in uow.jobs.find(instance_id=REENTRY.instance_id(request), kind=JobKind.TIMER):
            if timer.due_at <= uow.now:
                uow.jobs.run(timer.id)


def close_reentries(uow: UnitOfWork, year: BudgetYear, action_names: Collection[str]) -> None:
    """End the requests for steps that are now done. A step that an office added to the diagram stays open."""
    for request in _running_reentries(uow, year, action_names):
        action = EVALUATE_AGAIN if request.action == EVALUATE.name else _RECORD_AGAIN
        if not (REENTRY.complete(uow, request, action, for_anyone=True) or REENTRY.open_tasks(uow, request)):
            REENTRY.stop(uow, request, _RECORDED_AGAIN)


def lock_reentries(uow: UnitOfWork, year: BudgetYear, action: Action) -> None:
    """Lock the requests for a step, before the records that their completion locks."""
    for request in _running_reentries(uow, year, {action.name}):
        uow.instances.hold(REENTRY.instance_id(request))


def requested_step(read: UnitOfWork, task: Task, among: Collection[Action]) -> tuple[BudgetYear, Action] | None:
    """Return the year and the step for which an open task asks, for the first time or again, if it is among these."""
    if task.ended_at:
        return None
    request = REENTRY.record_of_task(read.session, task)
    action = _action_named(request.action) if request else YEAR.action_of(read, task)
    if action is None or action not in among:
        return None
    year = read.session.get(BudgetYear, request.year_id) if request else YEAR.record_of_task(read.session, task)
    return (year, action) if year else None


def stop_if_unused(uow: UnitOfWork, year: BudgetYear, reason: str) -> None:
    """Cancel the process and the tasks of a locked year that is empty after an undo."""
    if year.process_instance_id and not uow.session.scalar(
        select(BudgetYear.id).filter_by(id=year.id).where(year_is_in_use())
    ):
        YEAR.stop(uow, year, reason)
        for request in _running_reentries(
            uow, year, {action.name for action in (*CONTRACT.actions, *_REQUESTED_ACTIONS)}
        ):
            REENTRY.stop(uow, request, reason)
        year.process_instance_id = None
        year.was_closed = False


def _usual_day(year: BudgetYear, action: Action) -> dt.date:
    """Return the day on which the shipped process opens a step."""
    start = first_day(year)
    days = {
        "record_bill": start.replace(month=6),
        "record_act": start,
        "record_allotment": start.replace(day=15),
        "record_expiry": start.replace(year=start.year + 2, month=4),
        "record_closing": start.replace(year=start.year + 2),
    }
    return days.get(action.step, start.replace(year=start.year + 1))


def _action_named(name: str) -> Action | None:
    return next((action for action in (*CONTRACT.actions, *_REQUESTED_ACTIONS) if action.name == name), None)


def _running_reentries(read: UnitOfWork, year: BudgetYear, action_names: Collection[str]) -> list[ReentryRequest]:
    query = select(ReentryRequest).filter_by(year_id=year.id).where(ReentryRequest.action.in_(action_names))
    requests = read.session.scalars(query).all() if action_names else ()
    return REENTRY.running(read, requests) if requests else []


def _completed_steps(uow: UnitOfWork, year: BudgetYear, position: YearPosition) -> list[str]:
    return [*_needless_documents(position), *_completed_year_end_steps(uow, year, position)]


def _needless_documents(position: YearPosition) -> tuple[StatementKind, ...]:
    """Return the documents that are recorded or superseded. Money that is being spent has been allotted.

    The share of an earlier year's contract proves nothing, because it counts as soon as the year has a budget.
    """
    has_new_commitments = (position.total.committed or 0) > position.contracts.from_earlier_years
    if position.basis and (position.total.paid or has_new_commitments or position.settled):
        return DOCUMENTS
    return max((_DOCUMENTS_COVERED_BY.get(kind, ()) for kind in position.statements), key=len, default=())


def _completed_year_end_steps(uow: UnitOfWork, year: BudgetYear, position: YearPosition) -> list[str]:
    if day_of(uow.now) <= last_day(year):
        return []
    done = {
        "settlement": position.settled,
        "expiry": position.balanced or (position.settled and position.extended_until),
        "closing": position.balanced,
    }
    return [step for step, is_done in done.items() if is_done]
